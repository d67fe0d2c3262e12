//! The suspect and the rows around it, in small runs that are written out here.

use formats::Time;
use formats::assertion::{BrokenAssertion, Form, Statement};
use formats::trace::{
    Client, EventKind, Fate, TRACE_FORMAT, TraceCall, TraceEvent, TraceMessage, Write,
};

use super::tests::{glance, text};
use super::*;

/// A failing run of three nodes, with one step per millisecond. Steps 0 to 2 start the nodes.
pub struct Run(pub Trace);

impl Run {
    pub fn new(fields: &str) -> Run {
        let mut run = Run(Trace {
            format: TRACE_FORMAT,
            nodes: ["n0", "n1", "n2"].map(String::from).into(),
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            failure: Default::default(),
            end: Time::from_micros(0),
            chart: None,
        });
        for node in 0..3 {
            run.event(node, EventKind::Start, fields);
        }
        run
    }

    /// Without `fields`, the state stays as it is.
    pub fn event(&mut self, node: usize, what: EventKind, fields: &str) -> &mut Run {
        if let EventKind::Write(_) | EventKind::Sync | EventKind::Reply { .. } = what {
            self.0.end = self.0.events.last().unwrap().at;
        }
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

    pub fn receives(&mut self, node: usize, contents: &str, fields: &str) -> &mut Run {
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
        self.event(node, EventKind::Deliver { message }, fields)
    }

    pub fn answers(&mut self, request: &str, fields: &str) -> &mut Run {
        let call = self.0.calls.len();
        self.0.calls.push(TraceCall {
            client: Client::Planned(0),
            node: 0,
            called: self.0.end,
            answered: Some(self.0.end),
            request: request.into(),
            response: Some("Done".into()),
        });
        self.event(0, EventKind::Request { call }, fields)
            .event(0, EventKind::Reply { call }, "")
    }

    fn syncs(&mut self) -> &mut Run {
        self.event(0, EventKind::Write(Write::whole("state", None)), "")
            .event(0, EventKind::Sync, "")
    }

    fn restarts(&mut self, fields: &str) -> &mut Run {
        self.event(0, EventKind::Crash { lost: Vec::new() }, "")
            .event(0, EventKind::Restart, fields)
    }

    pub fn timeline(&self) -> Timeline<'_> {
        Timeline::of(&self.0).unwrap()
    }

    /// Ends the run with an assertion whose statements are in these callbacks of `n0`.
    fn breaks(&mut self, form: Form, callbacks: [usize; 2]) -> &mut Run {
        let [first, last] = callbacks.map(|callback| Statement {
            node: 0,
            at: Time::ZERO,
            callback: Some(callback),
            value: callback.to_string(),
            file: "src/lib.rs".into(),
            line: 40,
        });
        let assertion = BrokenAssertion {
            form,
            name: "vote".into(),
            key: "()".into(),
            earlier: vec![first],
            last,
            ends_run: true,
        };
        self.fails_with("");
        self.0.failure.assertion = Some(assertion);
        self
    }

    pub fn fails_with(&mut self, message: &str) {
        let text = message.to_owned();
        self.event(0, EventKind::Violation { text }, "");
        self.0.events.last_mut().unwrap().node = None;
    }
}

#[test]
fn a_change_that_a_restart_undoes_is_shown_but_not_marked() {
    let mut run = Run::new("vote: 0, leader: 0");
    run.receives(0, "Ask", "vote: 1, leader: 0").syncs();
    run.receives(0, "Ping", "vote: 1, leader: 1")
        .restarts("vote: 0, leader: 0");
    assert!(run.timeline().shown().contains(&3));
    assert_eq!(run.timeline().suspect(), None);
}

#[test]
fn a_restart_that_reads_another_value_shows_it_first() {
    let mut run = Run::new("leader: 0, log: []");
    run.receives(0, "Append", "leader: 1, log: [2]").syncs();
    run.restarts("leader: 0, log: [1, 2]");
    assert_eq!(run.timeline().cells(5).effects[0].text, "log [2] → [1, 2]");
}

#[test]
fn both_statements_come_first() {
    let mut run = Run::new("vote: 0");
    run.receives(0, "Ask(1)", "vote: 1").restarts("vote: 0");
    run.receives(1, "Ping", "vote: 9")
        .receives(0, "Ask(2)", "vote: 2");
    let timeline = run.breaks(Form::Agreed, [3, 6]).timeline();
    assert_eq!(timeline.shown()[..2], [7, 3]);
    assert_eq!(timeline.marked(), [3, 7]);

    let table = glance(&timeline, 80, 2);
    assert!(
        table.contains("line 40 states 3") && table.contains("line 40 states 6"),
        "{table}"
    );
    assert!(!glance(&timeline.without_suspect(), 80, 9).contains("states"));
}

#[test]
fn the_record_of_a_quorum_has_a_row_but_no_mark() {
    let mut run = Run::new("votes: 0");
    run.receives(0, "Ask", "").receives(0, "Vote", "votes: 1");
    let timeline = run.breaks(Form::Quorum(2), [3, 4]).timeline();
    assert_eq!(
        (&timeline.shown()[..2], timeline.marked()),
        (&[4, 3][..], &[4][..])
    );
}

#[test]
fn a_panic_is_marked() {
    let mut run = Run::new("vote: 0");
    run.receives(1, "Ask", "").event(
        1,
        EventKind::Violation {
            text: String::new(),
        },
        "",
    );
    assert_eq!(run.timeline().marked(), [3]);
    assert_eq!(run.timeline().without_suspect().suspect(), None);
}

#[test]
fn unchanged_fields_include_those_of_a_changed_struct_and_end_with_empty_ones() {
    let state =
        |phase| format!("queue: [], ops: {{1: Op {{ phase: {phase}, heard: 2 }}}}, term: 3");
    let mut run = Run::new(&state(0));
    run.receives(0, "Ack", &state(1));
    let timeline = run.timeline();
    let step = &timeline.steps[3];
    assert_eq!(
        changes::unchanged(&step.state, &step.changes),
        ["ops[1].heard=2", "term=3", "queue=[]"]
    );
}

#[test]
fn a_node_that_ignores_a_message_shows_its_state() {
    let mut run = Run::new("fence: 7");
    run.receives(1, "Save", "");
    let has_state = |timeline: Timeline<'_>| glance(&timeline, 80, 9).contains("fence=7");
    assert!(has_state(run.timeline()));
    assert!(!has_state(run.timeline().without_suspect()));
}

#[test]
fn a_crash_among_exchanges_says_what_was_synced_last() {
    let mut run = Run::new("vote: 0");
    run.restarts("").receives(0, "Ask", "vote: 1").syncs();
    run.receives(0, "Ask", "vote: 2").restarts("vote: 1");

    let timeline = run.timeline();
    let exchanges = Exchanges::of(&timeline);
    let lines = exchanges
        .shown()
        .flat_map(|exchange| exchanges.lines(&timeline, exchange, 80));
    let told = text(lines.collect());
    assert!(told.contains("3 n0  crashes\n"), "{told}");
    assert!(told.contains("crashes; last sync at 5 ms: state"), "{told}");
}

#[test]
fn a_removal_and_a_reply_share_a_line_rather_than_hide() {
    let mut run = Run::new("items: {1: 2}");
    run.answers("Remove(1)", "items: {}");
    let table = glance(&run.timeline(), 80, 2);
    assert!(
        table.contains("items[1] removed (was 2); replies Done\n"),
        "{table}"
    );
}

#[test]
fn a_tall_suspect_leaves_room_for_the_next_rows() {
    let state = |value| {
        let fields = (0..9).map(|it| format!("field_{it}_with_a_name_that_fills_a_line: {value}"));
        Vec::from_iter(fields).join(", ")
    };
    let mut run = Run::new(&state(0));
    run.receives(1, "Second", "")
        .receives(2, "Third", "")
        .receives(0, "Ask", &state(1));
    let table = glance(&run.breaks(Form::Agreed, [5, 5]).timeline(), 80, 6);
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
    // A crash at the time of the callback has struck at its sync.
    run.0.end = run.0.events.last().unwrap().at;
    run.restarts("paid: 1, issued: 0");

    let timeline = run.timeline();
    assert_eq!(timeline.cells(6).effects[0].text, "issued 1 → 0");
}
