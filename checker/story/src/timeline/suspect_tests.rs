//! The suspect and the rows around it, in small runs that are written out here.

use formats::Time;
use formats::trace::{Fate, TRACE_FORMAT, TraceCall, TraceEvent, TraceEventKind, TraceMessage};

use super::tests::text;
use super::*;

/// A failing run of three nodes, with one event per millisecond. Steps 0 to 2 start the nodes.
struct Run(Trace);

impl Run {
    fn new(fields: &str) -> Run {
        let mut run = Run(Trace {
            format: TRACE_FORMAT,
            nodes: ["n0", "n1", "n2"].map(String::from).into(),
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            end: Time::from_micros(0),
            chart: None,
        });
        for node in 0..3 {
            run.event(node, TraceEventKind::Start, fields);
        }
        run
    }

    /// Without `fields`, the state stays as it is.
    fn event(&mut self, node: usize, what: TraceEventKind, fields: &str) -> &mut Run {
        self.0.events.push(TraceEvent {
            at: self.0.end,
            node: Some(node),
            what,
            state: (!fields.is_empty()).then(|| format!("Node {{ {fields} }}")),
            timers: Vec::new(),
            gap: None,
        });
        self.0.end = Time::from_micros(self.0.end.as_micros() + 1_000);
        self.0.violation = Some(self.0.end);
        self
    }

    fn receives(&mut self, node: usize, contents: &str, fields: &str) -> &mut Run {
        let message = self.0.messages.len();
        self.0.messages.push(TraceMessage {
            from: 2,
            to: node,
            sent: self.0.end,
            fate: Fate::Delivered(self.0.end),
            label: contents.into(),
            contents: contents.into(),
            copy_of: None,
            delayed: None,
            cause: None,
        });
        self.event(node, TraceEventKind::Deliver { message }, fields)
    }

    fn answers(&mut self, request: &str, fields: &str) -> &mut Run {
        let call = self.0.calls.len();
        self.0.calls.push(TraceCall {
            client: 0,
            node: 0,
            called: self.0.end,
            answered: Some(self.0.end),
            request: request.into(),
            response: Some("Done".into()),
        });
        self.event(0, TraceEventKind::Request { call }, fields)
            .event(0, TraceEventKind::Reply { call }, "")
    }

    fn syncs(&mut self) -> &mut Run {
        let (key, value) = ("state".into(), None);
        self.event(0, TraceEventKind::Write { key, value }, "")
            .event(0, TraceEventKind::Sync, "")
    }

    fn restarts(&mut self, fields: &str) -> &mut Run {
        self.event(0, TraceEventKind::Crash { lost: Vec::new() }, "")
            .event(0, TraceEventKind::Restart, fields)
    }

    fn timeline(&self) -> Timeline<'_> {
        Timeline::of(&self.0).unwrap()
    }

    fn suspect(&self) -> usize {
        self.timeline().suspect().unwrap().step
    }

    /// The timeline with these suspects, if the failure names `n0`.
    fn suspecting(&self, steps: &[usize]) -> Timeline<'_> {
        let mut timeline = self.timeline();
        timeline.blame.nodes = vec![0];
        timeline.suspects = Vec::from_iter(steps.iter().map(|&step| Suspect { step, reason: "" }));
        timeline.shown = timeline.order_of_rows(None);
        timeline
    }
}

#[test]
fn an_unsaved_change_is_suspected_instead_of_the_restart_that_undoes_it() {
    let mut run = Run::new("vote: 0");
    run.receives(0, "Ask", "vote: 1").restarts("vote: 0");
    assert_eq!(run.timeline().shown()[1..3], [3, 5]);
    assert_eq!(run.suspect(), 3);
}

#[test]
fn a_restart_that_reads_nothing_stays_the_suspect_and_the_saved_change_follows() {
    let mut run = Run::new("vote: 0, leader: 0");
    run.receives(0, "Ask", "vote: 1, leader: 0").syncs();
    run.receives(0, "Ping", "vote: 1, leader: 1")
        .restarts("vote: 0, leader: 0");
    assert_eq!(run.timeline().loss(6).map(|it| it.writer), Some(3));
    assert_eq!(run.timeline().shown()[1..3], [6, 3]);
}

#[test]
fn a_restart_that_reads_another_value_shows_it_first_and_points_at_the_writer() {
    let mut run = Run::new("leader: 0, log: []");
    run.receives(0, "Append", "leader: 1, log: [2]").syncs();
    run.restarts("leader: 0, log: [1, 2]");
    assert_eq!(run.suspect(), 3);
    assert_eq!(run.timeline().cells(5).effects[0].text, "log [2] → [1, 2]");
}

#[test]
fn a_restart_with_nothing_to_recover_is_not_the_suspect() {
    let mut run = Run::new("boots: 1");
    run.receives(1, "Ask", "").restarts("boots: 2");
    assert_eq!(run.suspect(), 3);
}

#[test]
fn the_same_message_precedes_the_second_suspect_and_the_same_variant_follows() {
    let mut run = Run::new("sum: 0");
    for (sum, message) in (1..).zip(["Add(1)", "Add(2)", "Other", "Add(1)"]) {
        run.receives(1, message, &format!("sum: {sum}"));
    }
    run.receives(2, "Ping", "");
    assert_eq!(run.suspecting(&[6, 7]).shown()[1..6], [6, 3, 7, 4, 5]);
}

#[test]
fn a_second_receiver_that_responds_alike_comes_last() {
    let mut run = Run::new("term: 0");
    run.receives(0, "Ping", "term: 1")
        .receives(1, "Ping", "term: 1")
        .receives(2, "Ping", "");
    assert_eq!(run.suspecting(&[3, 4, 5]).shown()[1..], [3, 5, 4]);
}

#[test]
fn the_loop_at_the_suspects_node_is_shown_with_the_change_before_it() {
    let mut run = Run::new("term: 0");
    run.receives(1, "Ask", "term: 1")
        .receives(1, "Tell", "term: 2");
    for _ in 0..4 {
        run.receives(1, "Retry", "").receives(0, "Ping", "");
    }
    assert_eq!(run.suspecting(&[3]).shown()[1..4], [3, 4, 5]);
}

#[test]
fn unchanged_fields_include_those_of_a_changed_struct_and_end_with_empty_ones() {
    let state =
        |phase| format!("queue: [], ops: {{1: Op {{ phase: {phase}, heard: 2 }}}}, term: 3");
    let mut run = Run::new(&state(0));
    run.receives(0, "Ack", &state(1));
    assert_eq!(
        run.timeline().cells(3).unchanged,
        ["ops[1].heard=2", "term=3", "queue=[]"]
    );
}

#[test]
fn a_runner_up_that_changes_nothing_shows_its_state() {
    let mut run = Run::new("fence: 7");
    run.receives(0, "Ask", "fence: 8").receives(1, "Save", "");
    let has_state = |timeline: Timeline<'_>| text(timeline.within(80, 9)).contains("fence=7");
    assert!(has_state(run.suspecting(&[3, 4])));
    assert!(!has_state(run.suspecting(&[3, 4]).without_suspect()));
}

#[test]
fn a_removal_and_a_reply_share_a_line_rather_than_hide() {
    let mut run = Run::new("items: {1: 2}");
    run.answers("Remove(1)", "items: {}");
    let table = text(run.suspecting(&[]).within(80, 2));
    assert!(table.contains("items −1=2; replies Done\n"), "{table}");
}

#[test]
fn a_tall_suspect_leaves_room_for_the_next_rows() {
    let state = |value| {
        let fields = (0..9).map(|it| format!("field_{it}_with_a_name_that_fills_a_line: {value}"));
        Vec::from_iter(fields).join(", ")
    };
    let mut run = Run::new(&state(0));
    run.receives(0, "Ask", &state(1))
        .receives(1, "Second", "")
        .receives(2, "Third", "");
    let table = text(run.suspecting(&[3, 4, 5]).within(80, 6));
    assert!(
        table.contains("Second") && table.contains("Third"),
        "{table}"
    );
}

#[test]
fn a_restart_after_an_interrupted_callback_shows_first_what_goes_back() {
    let mut run = Run::new("paid: 0, issued: 0");
    run.answers("Pay", "paid: 0, issued: 1").syncs();
    run.receives(0, "Charged", "").syncs();
    run.restarts("paid: 1, issued: 0");

    let mut timeline = run.timeline();
    timeline.steps[4].is_interrupted = true;
    assert_eq!(timeline.cells(6).effects[0].text, "issued 1 → 0");
}
