//! A report shows a small failure, and only what leads up to it.

use runner::grading::{self, ScenarioResult};
use testkit::root;

use super::verdict::{exercise, patched, read, with_suite};
use super::{assert_has, shown};

/// Runs these scenarios, and returns the number of calls in the story that `run` would show.
fn calls_shown(id: &str, code: &str, tests: &[&str]) -> usize {
    let exercise = exercise(id);
    let scenarios = tests.iter().map(|test| exercise.scenario(test).unwrap());
    let scenarios = Vec::from_iter(scenarios.cloned());
    let results: Vec<ScenarioResult> = with_suite(exercise, code, |suite, options| {
        grading::run_suite(suite, &exercise.folder, &scenarios, &options, &|_| {}).unwrap()
    });
    assert!(
        results
            .iter()
            .all(|it| grading::story(&it.outcome).is_some())
    );

    let failure = grading::primary_failure(exercise, &results).unwrap();
    let story = grading::story(&failure.outcome).unwrap();
    story.trace.as_ref().unwrap().calls.len()
}

#[test]
#[ignore = "slow: builds a design"]
fn a_read_without_write_back_takes_three_calls() {
    let exercise = exercise("database-replicated");
    let patch = exercise.solution.join("wrong/no-write-back.patch");
    let code = patched(exercise, &exercise.solution_file(), &patch);

    let tests = ["late_and_repeated_messages_do_no_harm"];
    assert_eq!(calls_shown(&exercise.id, &code, &tests), 3);
}

#[test]
#[ignore = "slow: builds a design"]
fn a_small_failure_is_shown_instead_of_hundreds_of_reads() {
    let file = "checker/tests/screens/revoked-access/follows-two-levels-of-groups.rs";
    let code = read(&root().join(file));

    let long = "reads_cause_few_permission_queries";
    let small = "permissions_work_on_a_quiet_day";
    assert!(calls_shown("revoked-access", &code, &[long]) > 100);
    assert!(calls_shown("revoked-access", &code, &[long, small]) < 20);
}

#[test]
#[ignore = "slow: builds a design"]
fn what_a_check_does_after_the_wrong_response_is_not_counted() {
    let design = Some("checker/tests/screens/database-stale-reads/new-leader-appends-no-entry.rs");
    let report = shown("database-stale-reads", "commit-index-not-saved", design).report;
    assert_has(&report, "Two faults and two operations are enough");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_panic_in_a_common_function_shows_its_caller_and_the_state() {
    let design = Some("checker/tests/screens/database-transactions/grants-are-never-forgotten.rs");
    let report = shown("database-consensus", "follower-behind-the-snapshot", design).report;

    let (_, state) = report.split_once("at the panic:").unwrap();
    assert_has(state, "base=End(");
    assert_has(state, "sent={");
    if cfg!(unix) {
        assert_has(state, "replicate");
    }
}
