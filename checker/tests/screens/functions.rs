//! The table of a function shows the reader's own state, and a block keeps only the transfers that matter.

use std::slice;

use checker::report::story::{Told, told};
use checker::report::{Brief, Detail, Next};
use formats::record::Story;
use runner::grading::{self, Outcome};
use story::words::uncolored;

use super::assert_has;
use super::verdict::{exercise, patched, with_suite};

const PROBES: &str = "an_open_breaker_probes_the_server_after_the_wait";

/// The code of a planted bug.
fn planted(id: &str, bug: &str) -> String {
    let exercise = exercise(id);
    let patch = exercise.solution.join(format!("wrong/{bug}.patch"));
    patched(exercise, &exercise.solution_file(), &patch)
}

/// The story with which this code breaks the promise of a scenario.
fn story(id: &str, code: &str, test: &str) -> Story {
    let exercise = exercise(id);
    let scenarios = slice::from_ref(exercise.scenario(test).unwrap());
    let mut results = with_suite(exercise, code, |suite, options| {
        grading::run_suite(suite, &exercise.folder, scenarios, &options, &|_| {}).unwrap()
    });
    match results.remove(0).outcome {
        Outcome::Broken(story) => *story,
        other => panic!("{other:?}"),
    }
}

fn report(story: &Story, detail: Detail) -> String {
    let lines = told(
        exercise("circuit-breaker"),
        story,
        Told::Promise,
        Next::Done,
        detail,
    );
    uncolored(&lines.join("\n"))
}

#[test]
#[ignore = "slow: builds a design"]
fn a_breaker_shows_the_success_that_it_carries_over() {
    let code = planted("circuit-breaker", "successes-survive-a-reopening");
    let story = story("circuit-breaker", &code, PROBES);
    let closes_early = "100 ms would succeed allowed allowed half-open, 1 tried, 1 ok \
        actual state: state Open(until=100 ms) → Closed(ended=[]); changes 3 → 5; succeeded 1 → 0";

    let report = report(&story, Detail::Rows);
    assert_has(&report, "time call expected actual expected state");
    // The first probe counts, and the one that fails does not reset the count.
    assert_has(
        &report,
        "succeeded 0 → 1 50 ms would fail allowed allowed open until 100 ms \
         actual state: state HalfOpen(tried=1) → Open(until=100 ms); changes 2 → 3 50 ms",
    );
    assert_has(&report, closes_early);

    let screen = Brief {
        function: story.table.as_ref(),
        ..Brief::default()
    };
    let screen = screen.lines(80, 14);
    assert_has(&screen.join("\n"), closes_early);
    assert_has(&screen.join("\n"), "100 ms would fail refused allowed");
    assert!(screen.len() <= 14 && screen.iter().all(|line| line.chars().count() <= 80));
}

#[test]
#[ignore = "slow: builds a design"]
fn a_breaker_without_debug_still_compiles_and_gets_a_table() {
    let code = planted("circuit-breaker", "successes-survive-a-reopening");
    let code = code.replace("#[derive(Debug)]\npub struct Breaker", "pub struct Breaker");

    assert_has(
        &report(&story("circuit-breaker", &code, PROBES), Detail::Rows),
        "100 ms would fail refused allowed open until 150 ms \
         The actual state is not shown, because its type does not implement `Debug`.",
    );
}

#[test]
#[ignore = "slow: builds a design"]
fn only_the_full_report_has_every_row_of_a_long_table() {
    let code = planted("circuit-breaker", "knows-the-last-thousand");
    let test = "the_breaker_opens_when_too_many_calls_fail";
    let story = story("circuit-breaker", &code, test);
    let recorded = story.table.as_ref().unwrap().rows.len();

    let [short, all] = [Detail::Rows, Detail::All].map(|detail| report(&story, detail));
    let rows = |report: &str| report.matches("\n  0 ms  ").count();
    assert!(
        rows(&short) <= 20 && short.contains("rows not shown)"),
        "{short}"
    );
    assert!(rows(&all) == recorded && !all.contains('⋮'), "{all}");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_block_keeps_only_the_transfers_that_the_failure_needs() {
    let code = planted("longest-chain", "dependent-transfers-do-not-go-back");
    let story = story(
        "longest-chain",
        &code,
        "abandoned_transfers_are_mined_again",
    );

    let transfers =
        story.plan.operations.iter().filter_map(|operation| {
            Some(operation.request["Publish"]["transfers"].as_array()?.len())
        });
    assert_eq!(transfers.sum::<usize>(), 2, "{story}");
}
