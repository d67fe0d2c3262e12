//! What the rows of a table show when they have no room to spare.

use formats::trace::{EventKind, Write};

use super::marks_tests::Run;
use super::tests::text;
use super::*;

/// The table of a run, with as few lines as its rows need.
fn tight_table(run: &Run) -> String {
    let timeline = run.timeline();
    let lines = Table::of_short_run(&timeline, 80, 0).lines(&timeline);
    text(lines)
}

fn stores(run: &mut Run, key: &str) {
    let write = Write::whole(key, Some("1".to_owned()));
    run.0.end = run.0.events.last().unwrap().at;
    run.event(0, EventKind::Write(write), "")
        .event(0, EventKind::Sync, "");
}

/// Makes the latest callback of `n0` send a message, which never arrives.
fn acknowledges(run: &mut Run) {
    let is_delivery = |kind: &EventKind| matches!(kind, EventKind::Deliver { .. });
    let mut message = run.0.messages.last().unwrap().clone();
    message.cause = run.0.events.iter().rposition(|it| is_delivery(&it.what));
    (message.from, message.to) = (0, 2);
    (message.label, message.contents) = ("Done".into(), "Done".into());
    message.fate = formats::trace::Fate::InFlight;
    run.0.messages.push(message);
}

const PUT: &str = r#"Forward((NodeId(1), 1), Put("l", "1"))"#;

#[test]
fn a_write_that_no_field_shows_is_never_omitted() {
    for fields in ["", "requests: 1"] {
        let mut run = Run::new("requests: 0");
        stores(run.receives(0, PUT, fields), "data/l");
        acknowledges(&mut run);

        let table = tight_table(&run);
        assert!(table.contains("syncs data/l=1"), "{table}");
    }
}

#[test]
fn a_write_that_repeats_a_change_in_memory_gives_way() {
    let mut run = Run::new("data: {}");
    let fields = r#"data: {"l": "a value that takes up most of its line"}"#;
    stores(run.receives(0, PUT, fields), "data/l");
    acknowledges(&mut run);

    let table = tight_table(&run);
    assert!(table.contains("data[l] = a value"), "{table}");
    assert!(!table.contains("syncs"), "{table}");
}

#[test]
fn all_that_a_repeated_message_changes_is_shown() {
    let fields = |count: u64| {
        let number = count * 1_000_000;
        format!("received: {number}, last_request: {number}, balance_of_account: {number}")
    };
    let mut run = Run::new(&fields(1));
    for count in [2, 3] {
        stores(run.receives(0, PUT, &fields(count)), "account");
        acknowledges(&mut run);
    }

    let table = tight_table(&run);
    let (_, repeat) = table.rsplit_once("Forward").unwrap();
    assert!(repeat.contains("account 2000000 → 3000000"), "{table}");
    assert!(repeat.contains("syncs account"), "{table}");
    assert!(!repeat.contains("[+"), "{table}");
}

#[test]
fn only_a_description_beside_nodes_with_fields_is_left_out() {
    for (worker, others, is_shown) in [
        ("Worker(Worker, # lines counted)", "Node { jobs: 0 }", false),
        ("Worker(Worker, # lines counted)", "Idle", true),
        ("Worker(#)", "Node { jobs: 0 }", true),
        (r#"Worker("line #")"#, "Node { jobs: 0 }", true),
    ] {
        let mut run = Run::new("");
        acknowledges(run.receives(0, "Count", ""));
        for (index, event) in run.0.events.iter_mut().enumerate() {
            event.state = Some(match event.node {
                Some(0) => worker.replace('#', &index.to_string()),
                _ => others.to_owned(),
            });
        }

        assert_eq!(tight_table(&run).contains("state "), is_shown, "{worker}");
        assert_eq!(run.timeline().details(3).changes.len(), 1);
    }
}
