//! What the rules fold, and what they must not hide.

use std::collections::BTreeMap;

use formats::evidence::FailureKind;
use formats::trace::{EventKind, Trace, Write};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

use super::super::Timeline;
use super::Exchanges;
use super::folding::Fold;
use super::scripted_runs::Script;
use super::tests::told;

/// n0 copies a write to n1, and then answers it.
fn put(script: &mut Script, key: &str) {
    script.call(0, &format!("Put({key}, 1)"));
    script.send(&format!("Copy {{ key: {key:?} }}"));
    script.send("Copied").reply("Done");
}

/// Ends a run with a wrong read of `x`.
fn with_wrong_read(mut script: Script) -> Trace {
    script.call(1, "Get(x)").reply("Value(None)");
    let read = script.trace.calls.len() - 1;
    script.fail(FailureKind::WrongAnswer, read)
}

/// The state of a store, in one of the shapes that programs give it.
fn store(values: &BTreeMap<String, u32>, shape: u64) -> String {
    let elements = |element: fn(&String, &u32) -> String| {
        Vec::from_iter(values.iter().map(|(key, value)| element(key, value))).join(", ")
    };
    match shape % 4 {
        0 => format!("Node {{ data: {values:?} }}"),
        1 => format!("Node {{ raft: Raft {{ store: Some(Store({values:?})) }} }}"),
        2 => format!(
            "Node {{ log: [{}] }}",
            elements(|key, value| format!("Put({key:?}, {value})"))
        ),
        _ => {
            let rows = elements(|key, value| format!("Row {{ key: {key:?}, seen: [{value}] }}"));
            format!("Node {{ rows: [{rows}] }}")
        }
    }
}

#[test]
fn a_step_that_changes_a_shown_key_is_never_folded_as_another_keys() {
    let (mut changing, mut folded) = (0, 0);
    for seed in 0..40 {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut values = BTreeMap::from([("x".to_owned(), 0)]);
        let mut script = Script::new(&store(&values, seed));

        // No message names `x`. Some change it anyway, in the middle of many other changes.
        let mut changes_x = Vec::new();
        for number in 1..60 {
            let key = format!(
                "{}{}",
                ["k", "x"][number as usize % 2],
                "a".repeat(number as usize % 7 + 1)
            );
            script.call(0, &format!("Put({key}, 1)"));
            script.send(&format!("Copy {{ key: {key:?} }}"));
            let event = script.trace.events.len() - 1;

            let before = values.get("x").copied();
            let mut writes_x = false;
            match random.random_range(0..16) {
                0 => drop(values.remove("x")),
                1 => drop(values.insert("x".to_owned(), number)),
                2 => values.values_mut().for_each(|value| *value = number),
                choice @ (3 | 4) => {
                    let (key, value) = [("data/x", "1"), ("snapshot", "{\"x\":1}")][choice - 3];
                    let write = Write::whole(key, Some(value.to_owned()));
                    script.event(EventKind::Write(write)).event(EventKind::Sync);
                    writes_x = true;
                }
                _ => {}
            }
            if writes_x || values.get("x").copied() != before {
                changes_x.push(event);
            }
            values.insert(key, number);
            script
                .state(&store(&values, seed))
                .send("Copied")
                .reply("Done");
        }

        let trace = with_wrong_read(script);
        let timeline = Timeline::of(&trace).unwrap();
        let exchanges = Exchanges::of(&timeline);
        for (index, step) in timeline.steps.iter().enumerate() {
            let reason = exchanges.folds.reasons[exchanges.containing(index)];
            folded += usize::from(reason == Some(Fold::OtherKeys));
            if changes_x.contains(&step.event) {
                changing += 1;
                assert_ne!(reason, Some(Fold::OtherKeys), "seed {seed}, step {index}");
            }
        }
    }
    assert!(changing > 300 && folded > 3_000, "{changing}, {folded}");
}

#[test]
fn a_snapshot_that_a_call_for_another_key_sets_off_is_shown() {
    let mut script = Script::new("Node");
    put(&mut script, "x");
    for number in 0..200 {
        put(&mut script, &format!("k{number}"));
        if number == 120 {
            script
                .call(0, "Put(y, 1)")
                .send("Snapshot { values: {\"y\": 1} }");
            script.send("Copied").reply("Done");
        }
    }

    let story = told(&with_wrong_read(script), 80);
    assert!(story.contains("Snapshot values={y=1}"), "{story}");
    assert!(story.lines().count() < 12, "{story}");
}

#[test]
fn many_writes_of_the_failures_key_are_summarized() {
    let mut script = Script::new("Node");
    for number in 0..200 {
        script.call(0, &format!("Put(x, {number})"));
        script
            .send(&format!("Copy({number})"))
            .send("Copied")
            .reply("Done");
    }

    let story = told(&with_wrong_read(script), 80);
    assert!(
        story.contains("Put(x, 199)") && story.contains("198 more"),
        "{story}"
    );
    assert!(story.lines().count() < 12, "{story}");
}

#[test]
fn a_missed_deadline_shows_one_turn_of_its_loop() {
    let mut script = Script::new("Node { round: 0 }");
    script.call(0, "Get(x)");
    for round in 1..23 {
        script
            .timer(0, "Retry")
            .state(&format!("Node {{ round: {round} }}"));
        script.send(&format!("Prepare({round})")).send("Promise");
        script
            .timer(1, "Compete")
            .state(&format!("Node {{ round: {round} }}"));
        script.send(&format!("Outbid({round})"));
    }

    let story = told(&script.fail(FailureKind::MissedDeadline, 0), 40);
    for part in ["call Get(x)", "Prepare(", "Outbid("] {
        assert_eq!(story.matches(part).count(), 1, "{story}");
    }
}

#[test]
fn a_heartbeat_is_shown_again_only_if_it_changes_a_node() {
    let mut script = Script::new("Node { committed: 0 }");
    put(&mut script, "x");
    for number in 0..20 {
        script
            .timer(0, "TimeToSendAnotherHeartbeatToAllFollowers")
            .send(&format!("Beat({number})"));
        if number == 9 {
            script.state("Node { committed: 1 }");
        }
        script.send("Alive");
    }

    let story = told(&with_wrong_read(script), 40);
    assert_eq!(story.matches("Beat(").count(), 2, "{story}");
    assert!(story.contains("Beat(9)"), "{story}");
}
