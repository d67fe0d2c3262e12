//! Every kind of event, message and trouble is drawn, and no row is wider than it may be.

use formats::Time;
use formats::diagram::{WIDTH, draw, draw_within};
use formats::trace::{
    Client, EventKind as What, Fate, Note, TRACE_FORMAT, Trace, TraceCall, TraceEvent,
    TraceMessage, TraceSpan, TraceSpanKind, Write,
};

fn at(milliseconds: u64) -> Time {
    Time::from_micros(milliseconds * 1_000)
}

fn event(time: u64, node: Option<usize>, what: What) -> TraceEvent {
    TraceEvent {
        at: at(time),
        node,
        what,
        state: None,
        timers: Vec::new(),
        gap: None,
    }
}

fn message(from: usize, to: usize, sent: u64, fate: Fate, label: &str) -> TraceMessage {
    TraceMessage {
        from,
        to,
        sent: at(sent),
        fate,
        label: label.to_owned(),
        contents: label.to_owned(),
        copy_of: None,
        delayed: None,
        cause: None,
    }
}

fn everything() -> Trace {
    let late = TraceMessage {
        delayed: Some(9_000),
        ..message(0, 1, 1, Fate::Delivered(at(11)), "Copy x=1")
    };
    let again = TraceMessage {
        copy_of: Some(0),
        delayed: Some(10_000),
        ..message(0, 1, 1, Fate::Delivered(at(12)), "Copy x=1")
    };
    Trace {
        format: TRACE_FORMAT,
        nodes: ["n0", "n1", "n2", "n3"].map(str::to_owned).to_vec(),
        events: vec![
            event(0, Some(0), What::Start),
            event(0, Some(0), What::Request { call: 0 }),
            event(11, Some(1), What::Deliver { message: 0 }),
            event(
                11,
                Some(1),
                What::Write(Write::whole("x", Some("1".to_owned()))),
            ),
            event(11, Some(1), What::Sync),
            event(12, Some(1), What::Deliver { message: 1 }),
            event(
                13,
                Some(0),
                What::Timer {
                    timer: "Retry".to_owned(),
                },
            ),
            event(14, Some(0), What::Note(Note::Noted("waits".to_owned()))),
            event(
                15,
                Some(2),
                What::Crash {
                    lost: vec!["x".to_owned()],
                },
            ),
            event(20, Some(2), What::Restart),
            event(21, Some(0), What::Deliver { message: 5 }),
            event(22, None, What::Heal),
            event(23, Some(0), What::Reply { call: 0 }),
            event(
                24,
                None,
                What::Violation {
                    text: "n2 holds nothing".to_owned(),
                },
            ),
        ],
        messages: vec![
            late,
            again,
            message(0, 2, 2, Fate::Lost, "Copy x=1"),
            message(2, 0, 3, Fate::Cut(at(4)), "Have number=1 of=everything"),
            message(0, 2, 15, Fate::NodeDown(at(16)), "Copy x=1"),
            message(0, 0, 21, Fate::Delivered(at(21)), "Self"),
            message(0, 1, 23, Fate::InFlight, "Never seen"),
        ],
        calls: vec![TraceCall {
            client: Client::Planned(0),
            node: 0,
            called: at(0),
            answered: Some(at(23)),
            request: "Put x=1".to_owned(),
            response: Some("Stored".to_owned()),
        }],
        spans: vec![
            TraceSpan {
                from: at(3),
                until: at(9),
                events_before: 0,
                events_until: 0,
                what: TraceSpanKind::Cut {
                    from: vec![0],
                    to: vec![2],
                    both_ways: true,
                },
            },
            TraceSpan {
                from: at(10),
                until: at(14),
                events_before: 0,
                events_until: 0,
                what: TraceSpanKind::Paused { node: 2 },
            },
            TraceSpan {
                from: at(15),
                until: at(20),
                events_before: 0,
                events_until: 0,
                what: TraceSpanKind::Down { node: 2 },
            },
        ],
        violation: Some(at(24)),
        failure: Default::default(),
        chart: None,
        end: at(24),
    }
}

#[test]
fn everything_that_happens_is_drawn() {
    insta::assert_snapshot!(draw(&everything()).join("\n"));
}

#[test]
fn no_row_is_too_wide_however_many_nodes_there_are() {
    for nodes in 1..=12 {
        let mut trace = everything();
        trace.nodes = (0..nodes.max(4))
            .map(|node| format!("server-{node}"))
            .collect();
        for node in 4..nodes {
            trace.messages.push(message(
                node,
                0,
                2,
                Fate::Lost,
                "A rather long message about nothing",
            ));
        }
        for line in draw(&trace) {
            assert!(line.chars().count() <= WIDTH, "{nodes} nodes: {line:?}");
        }
        for width in [0, 100, 116] {
            for line in draw_within(&trace, width) {
                assert!(
                    line.chars().count() <= width.max(WIDTH),
                    "{nodes} nodes in {width}: {line:?}"
                );
            }
        }
    }
}

/// The trace with these events alone, all at the first node, a millisecond each.
fn only(events: impl Iterator<Item = What>) -> Trace {
    let events = events.zip(0..);
    Trace {
        events: events
            .map(|(what, time)| event(time, Some(0), what))
            .collect(),
        messages: Vec::new(),
        calls: Vec::new(),
        spans: Vec::new(),
        ..everything()
    }
}

#[test]
fn of_many_remarks_the_last_are_shown_and_the_rest_is_counted() {
    let lines =
        draw(&only((0..200).map(|number| {
            What::Note(Note::Noted(format!("note {number}")))
        })));
    assert!(lines[1].contains("note 170") && lines[1].starts_with('⋮'));
    assert!(lines[30].contains("note 199"), "{lines:#?}");
    assert!(lines[31].contains("(170 rows not shown)"));
}

#[test]
fn what_only_repeats_is_shown_four_times() {
    let lines = draw(&only((0..50).map(|_| What::Timer {
        timer: "Beat".to_owned(),
    })));
    assert!(lines[1].contains("Beat") && lines[4].contains("Beat"));
    assert!(lines[5].contains("(46 rows not shown)"), "{lines:#?}");
}

/// However much happens besides: a lost message, one that is late, a crash, a restart, a partition, a pause, a call.
#[test]
fn no_fault_and_no_call_is_ever_left_out() {
    let mut trace = everything();
    let busy = (0..500).map(|number| {
        let timer = format!("Beat {number}");
        event(number / 20, Some(0), What::Timer { timer })
    });
    trace.events.extend(busy);
    trace.events.sort_by_key(|event| event.at);
    let text = draw(&trace).join("\n");
    for needed in [
        "├───Put x=1───▶│",
        "├─────────Copy x=1────────✕",
        "├───Copy x=1──▶│",
        "n0 cut off from n2",
        "n0 and n2 reconnected",
        "paused",
        "resumes",
        "crash, losing x",
        "restart",
        "│◀───Stored────┤",
        "✗ n2 holds nothing",
    ] {
        assert!(text.contains(needed), "{needed} is missing:\n{text}");
    }
}

#[test]
fn a_late_message_is_shown_though_the_run_ends_before_it_arrives() {
    let mut trace = everything();
    trace.messages[0].fate = Fate::InFlight;
    trace
        .events
        .retain(|event| event.what != What::Deliver { message: 0 });
    let text = draw(&trace).join("\n");
    assert!(text.contains("├──Copy x=1─▷"), "{text}");
}

#[test]
fn of_many_nodes_those_are_shown_that_the_rows_speak_of() {
    let mut trace = everything();
    trace.nodes = (0..30).map(|node| format!("n{node}")).collect();
    trace.calls[0].node = 29;
    for event in &mut trace.events {
        if matches!(event.what, What::Request { .. } | What::Reply { .. }) {
            event.node = Some(29);
        }
    }
    let header = &draw(&trace)[0];
    let shown: Vec<&str> = header.split_whitespace().collect();
    assert_eq!(shown, ["time", "client", "n0", "n1", "n2", "n29"]);
}

#[test]
fn names_stand_apart_however_long_they_are() {
    let mut trace = everything();
    trace.nodes = (0..7).map(|node| format!("storage-{node}")).collect();
    for node in 4..7 {
        trace.messages.push(message(node, 0, 2, Fate::Lost, "Ping"));
    }
    let header = &draw(&trace)[0];
    let names: Vec<&str> = header.split_whitespace().collect();
    // Nothing happens at the fourth.
    let ends = ["time", "client", "-0", "-1", "-2", "-4", "-5", "-6"];
    assert_eq!(names.len(), ends.len(), "{header}");
    for (name, end) in names.iter().zip(ends) {
        assert!(name.ends_with(end), "{header}");
    }
}

#[test]
fn a_partition_has_its_row_between_the_events_of_the_same_moment() {
    let note = |text: &str| {
        let text = text.to_owned();
        event(5, Some(0), What::Note(Note::Noted(text)))
    };
    let cut = TraceSpan {
        from: at(5),
        until: at(9),
        events_before: 1,
        events_until: 2,
        what: TraceSpanKind::Cut {
            from: vec![0],
            to: vec![1],
            both_ways: true,
        },
    };
    let trace = Trace {
        events: vec![note("before"), note("after")],
        messages: Vec::new(),
        calls: Vec::new(),
        spans: vec![cut],
        ..everything()
    };
    let rows = draw(&trace);
    let place = |text: &str| rows.iter().position(|row| row.contains(text));
    assert!(place("before") < place("cut") && place("cut") < place("after"));
}

#[test]
fn a_label_that_does_not_fit_on_its_arrow_stands_beside_it() {
    let mut trace = everything();
    trace.messages[0].label = "RequestVote term=107".to_owned();
    let text = draw(&trace).join("\n");
    assert!(text.contains("─▶│ RequestVote term=107"), "{text}");
}

#[test]
fn the_event_that_last_changed_a_field_is_shown_however_old_it_is() {
    let timers = (0..50).map(|number| What::Timer {
        timer: format!("Beat({number})"),
    });
    let mut trace = only(timers.chain([What::Reply { call: 0 }]));
    trace.calls = everything().calls;
    for (beats, event) in trace.events.iter_mut().enumerate() {
        event.state = Some(format!("Node {{ beats: {beats}, leads: {} }}", beats >= 7));
    }
    let text = draw(&trace).join("\n");
    assert!(
        text.contains("Beat(7)") && !text.contains("Beat(8)"),
        "{text}"
    );
}

#[test]
fn a_call_that_never_reaches_its_node_has_a_row() {
    let mut trace = only([What::Sync].into_iter());
    trace.calls = everything().calls;
    let text = draw(&trace).join("\n");
    assert!(text.contains("Put x=1────────✕"), "{text}");
}
