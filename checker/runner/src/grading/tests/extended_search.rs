//! Tests of how the parts of extended searches are scheduled and counted.

use super::*;
use crate::grading::grader;

/// What a grading did.
struct Observed {
    runs: Vec<ScenarioRun>,
    /// The parts in the order in which they started, with 0 for own runs.
    started: String,
    announced: Vec<Outcome>,
}

fn observe(tests: &[&str], options: &Options) -> Observed {
    let folder = tempfile::tempdir().unwrap();
    if options.jobs > 1 {
        fs::write(folder.path().join("concurrent"), "").unwrap();
    }

    let announced = RefCell::new(Vec::new());
    let on_event = |event| {
        if let Event::Failed(failure) = event {
            announced.borrow_mut().push(failure.outcome);
        }
    };
    let scenarios = Vec::from_iter(tests.iter().copied().map(scenario));
    let runs = grader::run_all(suite().0, folder.path(), &scenarios, options, &on_event);

    Observed {
        runs: block_on(runs).unwrap(),
        started: fs::read_to_string(folder.path().join("log")).unwrap(),
        announced: announced.into_inner(),
    }
}

fn with_jobs(jobs: usize) -> Options {
    Options { jobs, ..options() }
}

#[test]
fn the_lowest_failing_part_decides_even_if_it_is_the_slowest() {
    let [one, four] = [1, 4].map(|jobs| observe(&["breaks_in_two_parts"], &with_jobs(jobs)));
    assert_eq!(one.runs, four.runs);
    assert_eq!(one.started, "0 1 2 ");

    let result = &four.runs[0].result;
    let story = crate::grading::story(&result.outcome).unwrap();
    assert_eq!(story.broken, "part 2, shrunk: true");
    assert_eq!(story.run, Run::Schedule { schedule: 3 });
    assert_eq!(result.effort.events, 3 * EFFORT.events);
    assert_eq!(four.announced, std::slice::from_ref(&result.outcome));
}

#[test]
fn low_parts_come_first_and_a_pass_combines_their_notes() {
    let observed = observe(&["passes_two_parts"; 2], &with_jobs(1));
    assert_eq!(observed.started, "0 0 1 1 2 2 ");

    let run = &observed.runs[0];
    assert_eq!(run.parts_left(), 0);
    assert_eq!(run.notes.search.clone().unwrap().unused_faults, ["pauses"]);
    assert_eq!(run.notes.cost.clone().unwrap().skipped_runs, 3);
}

#[test]
fn a_reader_with_a_failure_waits_for_no_part() {
    let observed = observe(&["breaks_in_two_parts", "breaks"], &with_jobs(1));
    assert_eq!(observed.started, "0 ");
    assert_eq!(
        observed.runs[0].parts_left(),
        formats::extended_search::MOST_PARTS
    );
}

#[cfg(unix)]
#[test]
fn in_a_class_a_shallow_bug_hides_no_deep_one() {
    use crate::grading::{Confine, Launch};

    /// Turns the orders on standard input into the variables that the fake suite reads.
    #[derive(Debug)]
    struct Shell;

    impl Confine for Shell {
        fn command(&self, program: &Path, record: &Path) -> std::io::Result<Command> {
            let script = r#"export $(cat); exec "$0" --exact "$FAULTLINE_SCENARIO""#;
            let mut shell = Command::new("sh");
            shell.args(["-c", script]).arg(program);
            shell.env("FAULTLINE_RECORD", record);
            Ok(shell)
        }
    }

    let options = Options {
        launch: Launch::Confined(std::sync::Arc::new(Shell)),
        ..with_jobs(1)
    };
    let runs = observe(&["breaks_in_two_parts", "breaks"], &options).runs;
    assert!(matches!(runs[0].result.outcome, Outcome::Broken(_)));
}

#[test]
fn a_part_without_a_verdict_is_explained_and_never_passes() {
    let runs = observe(
        &["exits_in_a_part", "has_no_verdict_in_a_part"],
        &with_jobs(4),
    )
    .runs;
    let Outcome::Crashed(Crash::Exited { at: Some(at), .. }) = &runs[0].result.outcome else {
        panic!("{runs:?}");
    };
    assert_eq!(at.run, Some(Run::Schedule { schedule: 7 }));
    assert!(matches!(runs[1].result.outcome, Outcome::NoVerdict { .. }));
    assert!(runs.iter().all(|run| !run.is_recorded));
}

#[cfg(target_os = "linux")]
#[test]
fn the_parts_share_one_limit_on_processor_time() {
    let (suite, folder) = suite();
    let scenarios = [scenario("computes_in_every_part")];
    let options = Options {
        // No single part can reach this limit, and all together need a hundred times as much.
        extended_search_limit: Some(Duration::from_millis(200)),
        ..with_jobs(1)
    };

    let runs = block_on(grader::run_all(
        suite,
        folder,
        &scenarios,
        &options,
        &|_| {},
    ))
    .unwrap();
    let Outcome::NoVerdict { reason } = &runs[0].result.outcome else {
        panic!("{runs:?}");
    };
    assert!(reason.contains("used up its processor time"), "{reason}");
}
