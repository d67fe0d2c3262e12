//! What tables show of recorded runs.

use std::collections::BTreeSet;

use formats::trace::{EventKind, Fate, Write};

use super::steps::Input;
use super::tests::{ALL, glance, recorded, text};
use super::*;

fn without_spaces(text: &str) -> String {
    text.replace([' ', '\n', '│'], "")
}

#[test]
fn a_row_has_its_whole_input_and_counts_the_effects_that_it_omits() {
    for name in ALL.into_iter().chain(["leads/old-leader", "leads/orphan"]) {
        let trace = recorded(name);
        let timeline = Timeline::of(&trace).unwrap();
        for (width, height) in [(50, 8), (80, 12), (160, 40)] {
            let mut table = Table::new(&timeline, width);
            let steps = timeline.shown().iter().take(height);
            table.rows = steps.map(|step| (*step, height / 8)).collect();
            for (step, lines) in table.rows_from(&timeline, 0) {
                let shown = without_spaces(&text(lines));
                let (before, after) = shown.split_once("[+").unwrap_or((&shown, "0]"));
                let (count, after) = after.split_once(']').unwrap();
                let has = |text: &str| [before, after].concat().contains(&without_spaces(text));

                let cells = timeline.cells(step);
                let missing = cells.effects.iter().filter(|it| !has(&it.text));
                assert!(has(&cells.input), "{shown}");
                assert_eq!(missing.count().to_string(), count, "{shown}");
            }
        }
    }
}

#[test]
fn why_skips_the_rounds_of_a_loop_and_a_table_has_one_round() {
    let trace = recorded("leads/timeout");
    let timeline = Timeline::of(&trace).unwrap();
    let timers = (0..timeline.step_count())
        .filter(|it| matches!(timeline.steps[*it].input, Input::Timer(_)));
    let rounds = timers
        .map(|it| timeline.loops.rounds(it))
        .max_by_key(|it| it.len())
        .unwrap();
    assert!(rounds.len() > 4);
    assert!(timeline.why(rounds[rounds.len() - 1]).unwrap() <= rounds[0]);

    let firsts = BTreeSet::from_iter(
        timeline.shown()[1..]
            .iter()
            .map(|it| timeline.loops.first(*it)),
    );
    assert_eq!(firsts.len(), timeline.shown().len() - 1);
    assert_eq!(timeline.loops.among(&timeline.steps, &rounds[..1]).len(), 1);
    assert!(timeline.loops.among(&timeline.steps, rounds).is_empty());
}

#[test]
fn a_crash_at_a_sync_is_shown_inside_its_callback() {
    let mut trace = recorded("crash-and-restart");
    let says_so =
        |trace: &Trace| glance(&Timeline::of(trace).unwrap(), 100, 70).contains("crashes here");
    assert!(!says_so(&trace));

    let crash = trace
        .events
        .iter()
        .position(|it| matches!(it.what, EventKind::Crash { .. }))
        .unwrap();
    let mut write = trace.events[crash].clone();
    write.what = EventKind::Write(Write::whole("x", None));
    let mut timer = write.clone();
    timer.what = EventKind::Timer {
        timer: "Flush".into(),
    };
    trace.events.splice(crash..crash, [timer, write]);
    for cause in trace
        .messages
        .iter_mut()
        .filter_map(|it| it.cause.as_mut())
        .filter(|it| **it >= crash)
    {
        *cause += 2;
    }
    assert!(says_so(&trace));
}

#[test]
fn a_message_that_only_one_receiver_misses_names_that_receiver() {
    let mut trace = recorded("leads/second-round");
    let [first, second] = [0, 1].map(|it| trace.messages[it].clone());
    assert_eq!(
        (first.cause, first.contents),
        (second.cause, second.contents)
    );
    trace.messages[0].fate = Fate::Lost;

    let timeline = Timeline::of(&trace).unwrap();
    let step = timeline
        .steps
        .iter()
        .position(|it| it.sent.contains(&0))
        .unwrap();
    let output = timeline.details(step).output.concat();
    assert!(
        output.contains(&format!("(lost for {}", trace.nodes[first.to])),
        "{output}"
    );
}
