//! How far a story goes if the check blames a response, and what its rows keep.

use formats::evidence::{Evidence, FailureKind};
use formats::trace::{EventKind, TraceSpan, TraceSpanKind};

use super::marks_tests::Run;
use super::tests::text;
use super::*;

/// `n0` responds to a call at 3 ms. `n1` then changes at 4 ms, and `n2` at 5 ms.
fn blamed_response(message: &str) -> Run {
    let mut run = Run::new("saved: 0");
    run.answers("Edit", "")
        .receives(1, "Save", "saved: 1")
        .receives(2, "Other", "saved: 2");
    run.fails_with(message);
    let evidence = Evidence::new(FailureKind::WrongAnswer, vec![0], vec![0]);
    run.0.failure.evidence = Some(evidence);
    run
}

/// The table of a run, after checking that its exchanges go just as far.
fn table(run: &Run) -> String {
    let timeline = run.timeline();
    let last = Exchanges::of(&timeline).displayed().max();
    assert_eq!(last, timeline.focus.last);
    text(Table::of_short_run(&timeline, 80, 0).lines(&timeline))
}

#[test]
fn what_has_nothing_to_do_with_a_wrong_response_is_only_counted() {
    let table = table(&blamed_response("Expected Denied; got Done."));
    assert!(
        table.ends_with("replies Done\n ⋮ 2 later events\n"),
        "{table}"
    );
}

#[test]
fn a_story_reaches_the_callback_that_breaks_an_invariant() {
    let mut run = blamed_response("Expected nothing to be saved.");
    run.0.failure.outlasts_response = true;
    assert!(table(&run).ends_with("saved 0 → 2\n"), "{}", table(&run));
}

#[test]
fn a_story_reaches_a_time_that_the_check_names() {
    let table = table(&blamed_response("Expected no change; n1 saved it at 4 ms."));
    assert!(
        table.ends_with("saved 0 → 1\n ⋮ 1 later event\n"),
        "{table}"
    );
}

#[test]
fn a_story_reaches_what_the_call_changes_at_other_nodes() {
    let mut run = blamed_response("Expected no change.");
    (run.0.messages[0].from, run.0.messages[0].cause) = (0, Some(3));
    let table = table(&run);
    assert!(
        table.ends_with("saved 0 → 1\n ⋮ 1 later event\n"),
        "{table}"
    );
}

#[test]
fn a_story_reaches_a_cited_call_that_gets_no_response() {
    let mut run = blamed_response("No order fits.");
    let mut call = run.0.calls[0].clone();
    (call.node, call.answered, call.response) = (2, None, None);
    run.0.calls.push(call);
    run.0.events[6].what = EventKind::Request { call: 1 };
    run.0.failure.evidence.as_mut().unwrap().calls.push(1);
    assert!(table(&run).ends_with("saved 0 → 2\n"), "{}", table(&run));
}

#[test]
fn a_gap_above_the_wrong_row_is_marked() {
    let mut run = Run::new("count: 0");
    run.receives(1, "First", "count: 1").answers("Get", "");
    run.fails_with("");
    run.0.failure.evidence = Some(Evidence::new(FailureKind::WrongAnswer, vec![0], vec![0]));
    let only_row = text(Table::glance(&run.timeline(), 80, 1));
    assert!(only_row.starts_with("⋮✗"), "{only_row}");
}

/// A reorganization changes many fields, and the failing row only `mempool`.
fn reorganization() -> Run {
    let fields = |value: u64, mempool: u64| {
        let others = (0..14).map(|field| format!("field_{field}: {}", value * 1_000_000_007));
        format!("{}, mempool: {mempool}", Vec::from_iter(others).join(", "))
    };
    let mut run = Run::new(&fields(1, 0));
    run.receives(0, "Publish", &fields(2, 1))
        .answers("Mine", &fields(2, 0));
    run.fails_with("");
    run.0.failure.evidence = Some(Evidence::new(FailureKind::WrongAnswer, vec![0], vec![0]));
    run
}

#[test]
fn a_row_keeps_the_changes_that_the_failure_is_about() {
    let run = reorganization();
    let timeline = run.timeline();
    let table = Table::of_short_run(&timeline, 80, 0).with_relevant_changes(&timeline);
    let exchanges = Exchanges::of(&timeline);
    let exchange = exchanges.lines(&timeline, exchanges.containing(3), 80);
    for told in [text(table.lines(&timeline)), text(exchange)] {
        assert!(
            told.contains("mempool 0 → 1") && !told.contains("field_9"),
            "{told}"
        );
    }
}

#[test]
fn an_unabridged_row_has_every_change_in_full() {
    let mut run = reorganization();
    let long = format!("{:?}", Vec::from_iter(0..200));
    run.receives(
        1,
        &format!("Copy({long})"),
        &format!("log: Entries({long})"),
    );
    let timeline = run.timeline().unabridged();
    let table = Table::whole(&timeline, 5_000, 0..timeline.step_count());
    let told = text(table.lines(&timeline));
    assert_eq!(told.matches("→ 2000000014").count(), 14, "{told}");
    assert_eq!(told.matches(&long).count(), 2, "{told}");
}

#[test]
fn nodes_are_not_called_reconnected_while_another_partition_remains() {
    let mut run = Run::new("");
    for _ in 0..4 {
        run.receives(2, "Ping", "");
    }
    let partition = |from: usize, until: usize| TraceSpan {
        from: run.0.events[from].at,
        until: run.0.events[until].at,
        events_before: from,
        events_until: until,
        what: TraceSpanKind::Cut {
            from: vec![0],
            to: vec![1],
            both_ways: true,
        },
    };
    run.0.spans = vec![partition(3, 5), partition(4, 6)];

    let timeline = run.timeline();
    let inputs = (0..timeline.step_count()).map(|step| timeline.cells(step).input);
    let ends = Vec::from_iter(inputs.filter(|input| input.contains("n0 and n1")));
    assert_eq!(
        ends,
        [
            "one cut between n0 and n1 ends; another remains",
            "n0 and n1 reconnected"
        ]
    );
}
