//! The stories of model-written designs with bugs. Each has the plan of its failure beside it, so that
//! a change to the search does not change the run.

mod causes;
mod decisive_steps;
mod functions;
mod small_stories;
#[path = "../../dev/corpus/verdict/mod.rs"]
#[expect(dead_code, reason = "these tests replay, and do not grade")]
mod verdict;

use std::cell::RefCell;
use std::slice;

use checker::report::{self, Next, Report};
use course::model::Edition;
use runner::grading::grader::grade_built;
use runner::grading::{self, Event, Graded, Scan};
use runner::processes::block_on;
use story::timeline::Timeline;
use story::words::uncolored;
use testkit::root;
use verdict::{exercise, patched, read, with_suite};

const RAFT: Option<&str> = Some("checker/dev/corpus/programs/database-replicated/raft-groups.rs");
const RAFT_WITH_TRANSACTIONS: Option<&str> =
    Some("checker/dev/corpus/programs/database-transactions/raft-groups-2pc.rs");

struct Shown {
    report: String,
    /// Every input, output and field.
    details: String,
}

/// Replays a case, and checks what holds for all: no row is blamed unless it panics, no assertion
/// is suggested, and the report has a readable length.
///
/// `design` is the program that the case patches, as a path from the project's root.
fn shown(id: &str, name: &str, design: Option<&str>) -> Shown {
    let (root, exercise) = (root(), exercise(id));
    let file = |extension| root.join(format!("checker/tests/screens/{id}/{name}.{extension}"));
    let code = match design {
        Some(design) => patched(exercise, &root.join(design), &file("patch")),
        None => read(&file("rs")),
    };
    let plan = formats::json::read_plan(&read(&file("plan.json"))).unwrap();
    let scenarios = slice::from_ref(exercise.scenario(&plan.scenario).unwrap());
    let mut results = with_suite(exercise, &code, |suite, mut options| {
        options.plan = Some(file("plan.json"));
        grading::run_suite(suite, &exercise.folder, scenarios, &options, &|_| {}).unwrap()
    });
    grading::give_hints(exercise, &Scan::default(), &mut results);

    let story = grading::story(&results[0].outcome).unwrap();
    let report = uncolored(&report::text(
        &Report {
            root: &root,
            exercise,
            graded: &Graded::ran(results.clone()),
            edition: Edition::Students,
            next: Next::Done,
        },
        &report::CompilerWarnings::default(),
        &[],
    ));
    assert!(report.lines().count() <= 550, "{report}");
    assert!(!report.contains("ctx.assert"), "{report}");

    if story.chart().is_some() {
        let details = String::new();
        return Shown { report, details };
    }

    let trace = story.trace.as_ref().unwrap();
    let timeline = Timeline::of(trace).unwrap();
    if trace.panic_site().is_none() {
        assert_eq!(timeline.suspect(), None);
    }
    let steps = (0..timeline.step_count()).take(1_000);
    let details =
        steps.map(|step| format!("{:?} {:?}\n", timeline.details(step), timeline.fields(step)));
    Shown {
        report,
        details: details.collect(),
    }
}

#[track_caller]
fn assert_has(text: &str, wanted: &str) {
    let unwrapped = Vec::from_iter(text.split_whitespace()).join(" ");
    assert!(unwrapped.contains(wanted), "no `{wanted}` in:\n{text}");
}

#[test]
#[ignore = "slow: builds a design"]
fn two_lost_messages_come_before_a_partition_that_cuts_two() {
    let exercise = exercise("ask-again");
    let patch = exercise.solution.join("wrong/asks-twice.patch");
    let code = patched(exercise, &exercise.solution_file(), &patch);

    let scenarios = &exercise.scenarios;
    let announced = RefCell::new(Vec::new());
    let note = |event| {
        if let Event::Failed(failure) = event {
            announced.borrow_mut().push(failure.test);
        }
    };
    let folder = tempfile::tempdir().unwrap();
    let result = with_suite(exercise, &code, |suite, options| {
        let graded = grade_built(folder.path(), exercise, suite, scenarios, &options, &note);
        block_on(graded).unwrap()
    });

    let Graded::Ran { results, .. } = result else {
        panic!("{result:?}");
    };
    let shown = grading::primary_failure(exercise, &results).unwrap();
    assert_eq!(shown.test, "a_call_survives_lost_messages");
    // A failure that was held back is still announced.
    assert_eq!(announced.take().len(), results.len());
}

#[test]
#[ignore = "slow: builds a design"]
fn a_lost_value_is_not_called_synced() {
    let shown = shown("database-stale-reads", "commit-index-not-synced", RAFT);
    assert_has(&shown.report, "writes raft/commit=2 (no sync)");
    assert!(!shown.details.contains("syncs raft/commit=2"));
}

#[test]
#[ignore = "slow: builds a design"]
fn the_step_that_read_a_stale_value_has_a_row() {
    let shown = shown("database-replicated", "read-index-before-own-commit", RAFT);
    assert_has(&shown.report, "on n2's Confirmed");
    assert_has(&shown.report, "→ n0: Reply(OpId(n0, 1, 1), Value(None))");
}

#[test]
#[ignore = "slow: builds a design"]
fn the_step_that_stored_a_wrong_value_has_a_row() {
    let shown = shown("database-replicated", "commits-past-the-batch", RAFT);
    assert_has(
        &shown.report,
        "commit=19 (16 in all) ← n2: Appended matched=16",
    );
    assert_has(&shown.details, "store.data[c] 15 → 8");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_stuck_call_shows_the_lock_on_its_key() {
    let shown = shown(
        "database-transactions",
        "late-prepare-locks-again",
        RAFT_WITH_TRANSACTIONS,
    );
    assert_has(&shown.report, "locks={k74b=(1, 2)");
}

#[test]
#[ignore = "slow: builds a design"]
fn nested_names_stay_and_a_follower_is_not_blamed() {
    let shown = shown(
        "database-transactions",
        "new-leader-resumes-nothing",
        RAFT_WITH_TRANSACTIONS,
    );
    assert_has(&shown.report, "locks={k69");
    assert!(shown.details.contains("Submit Prepare txn=") && shown.details.contains("locks={k69="));
    assert!(!shown.report.contains("neither changed nor answered"));
}

#[test]
#[ignore = "slow: builds a design"]
fn many_similar_calls_take_one_item() {
    let shown = shown("causal-broadcast", "drops-what-comes-early", None);
    assert_has(&shown.report, "52 like `Say(2)`, `Heard` ×3");
}
