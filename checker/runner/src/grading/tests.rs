//! Tests of everything a suite can do to the process that runs it. The suite is `tests/fixtures/fake_suite.rs`.

mod extended_search;

use std::cell::RefCell;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::Duration;

use formats::record::{Effort, Invocation, Place, Run};

use super::outcome::{Crash, Outcome};
use super::scenario::ScenarioRun;
use super::{Event, Options, run_recorded};
use course::model::{Grading, Scenario};

use crate::processes::block_on;

const EFFORT: Effort = Effort {
    detours: 0,
    schedules: 1,
    seeds: 500,
    shrinks: 2,
    events: 3,
    messages: 4,
    explored: None,
    unmatched: 0,
};
const MEMORY: u64 = 256 << 20;

/// The built suite and the folder that it runs in.
fn suite() -> (&'static Path, &'static Path) {
    static BUILT: OnceLock<(PathBuf, PathBuf)> = OnceLock::new();
    let (suite, folder) = BUILT.get_or_init(|| {
        let folder = tempfile::tempdir().unwrap().keep();
        let suite = folder.join(format!("suite{}", env::consts::EXE_SUFFIX));
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/fake_suite.rs");
        let status = Command::new(env::var_os("RUSTC").unwrap_or("rustc".into()))
            .args(["--test", "--edition", "2024", "-o"])
            .args([&suite, &source])
            .status()
            .unwrap();
        assert!(status.success());
        fs::write(
            folder.join("here.rs"),
            "impl Node for Replica {\n    fn on_request() {\n        todo!()\n    }\n}\n",
        )
        .unwrap();
        (suite, folder)
    });
    (suite, folder)
}

/// For suites that end by themselves, however busy the machine is.
fn options() -> Options {
    Options::new(&Grading {
        unconfirmed: Vec::new(),
        seeds: None,
        patience: Duration::from_secs(120),
        memory: MEMORY,
    })
}

/// For suites that never end by themselves.
fn impatient() -> Options {
    Options {
        patience: Duration::from_secs(1),
        ..options()
    }
}

fn scenario(test: &str) -> Scenario {
    Scenario {
        test: test.to_owned(),
        formerly: Vec::new(),
        title: "a title".to_owned(),
        stage: None,
        points: 2,
        hint: "a hint".to_owned(),
    }
}

fn run_one(test: &str, options: &Options) -> ScenarioRun {
    let (suite, folder) = suite();
    run_recorded(suite, folder, &[scenario(test)], options, &|_| {})
        .unwrap()
        .remove(0)
}

fn outcome(test: &str) -> Outcome {
    run_one(test, &options()).result.outcome
}

fn outcome_of_silence(test: &str) -> Outcome {
    run_one(test, &impatient()).result.outcome
}

fn stuck() -> Invocation {
    let owned = str::to_owned;
    Invocation {
        node: Some(owned("n1")),
        callback: owned("on_message"),
        with: owned("Put { x: 1 }"),
        at: Some(owned("40 ms")),
        run: Some(Run::Seed { seed: 17, of: 500 }),
    }
}

#[track_caller]
fn assert_no_verdict(test: &str, expected: &str) {
    match outcome(test) {
        Outcome::NoVerdict { reason } => assert_eq!(reason.trim_end(), expected),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_verdict_is_taken_as_it_is_recorded() {
    let passed = run_one("passes", &options());
    assert_eq!(
        (&passed.result.outcome, passed.result.effort),
        (&Outcome::Passed, EFFORT)
    );
    assert!(
        matches!(outcome("breaks"), Outcome::Broken(story) if story.run == Run::Seed { seed: 17, of: 500 })
    );
    assert!(matches!(
        outcome("panics_in_a_run"),
        Outcome::Crashed(Crash::Panicked(_))
    ));
    assert!(matches!(outcome("storms"), Outcome::Storm(_)));
    assert!(
        matches!(outcome("is_not_deterministic"), Outcome::NotDeterministic(found) if found.second == "n0 sends B")
    );
    assert_eq!(
        outcome("is_at_fault"),
        Outcome::CourseFault {
            reason: "no message was ever lost".to_owned()
        }
    );
}

#[test]
fn what_is_not_implemented_is_named() {
    let place = Place {
        file: "here.rs".to_owned(),
        line: 3,
        text: "answer".to_owned(),
    };
    let function = Some("Replica::on_request".to_owned());
    assert_eq!(
        outcome("is_not_implemented"),
        Outcome::NotImplemented { place, function }
    );
}

#[test]
#[ignore = "slow: writes a lot of output"]
fn what_happens_after_the_verdict_changes_nothing() {
    for test in ["passes_and_then_panics", "leaves_a_child_behind", "floods"] {
        assert_eq!(outcome(test), Outcome::Passed, "{test}");
    }
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_verdict_counts_even_if_the_process_does_not_end() {
    assert_eq!(outcome_of_silence("passes_and_then_hangs"), Outcome::Passed);
}

#[test]
fn two_runs_have_the_same_result() {
    let (first, second) = (run_one("breaks", &options()), run_one("breaks", &options()));
    assert!(first.is_recorded);
    assert_eq!(first, second);
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_callback_that_never_returns_is_named() {
    assert_eq!(outcome_of_silence("spins"), Outcome::NeverReturns(stuck()));
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_callback_that_returned_is_not_to_blame() {
    let Outcome::NoVerdict { reason } = outcome_of_silence("spins_after_a_callback_returned")
    else {
        panic!("n1 is blamed for what happens outside of it")
    };
    assert_eq!(
        reason,
        "the suite made no progress for 1 s, twice, outside any callback"
    );
    assert_eq!(
        outcome_of_silence("spins_in_a_callback_after_another_returned"),
        Outcome::NeverReturns(stuck())
    );
    assert_eq!(
        outcome("exits_after_a_callback_returned"),
        Outcome::Crashed(Crash::Exited { code: 3, at: None })
    );
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn silence_alone_is_no_verdict() {
    let Outcome::NoVerdict { reason } = outcome_of_silence("spins_outside") else {
        panic!()
    };
    assert_eq!(
        reason,
        "the suite made no progress for 1 s, twice, outside any callback"
    );
    assert_eq!(
        outcome_of_silence("spins_only_without_a_journal"),
        Outcome::Passed
    );
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn a_journal_moves_to_where_the_suite_falls_silent() {
    assert_eq!(outcome_of_silence("is_slow_in_two_places"), Outcome::Passed);
}

#[cfg(unix)]
#[test]
fn a_limit_on_processor_time_is_no_verdict() {
    assert_no_verdict(
        "runs_out_of_time",
        "`runs_out_of_time` used up its processor time; grade it on a faster machine, or set its points with an override",
    );
}

#[test]
fn what_takes_the_process_down_is_told_apart() {
    let at = Some(stuck());
    assert_eq!(
        outcome("overflows"),
        Outcome::Crashed(Crash::StackOverflow(at.clone()))
    );
    assert_eq!(
        outcome("exits_with_success"),
        Outcome::Crashed(Crash::Exited {
            code: 0,
            at: at.clone()
        })
    );
    if cfg!(unix) {
        let killed = |by: &str| Crash::Killed {
            by: by.to_owned(),
            at: at.clone(),
        };
        assert_eq!(outcome("aborts"), Outcome::Crashed(killed("SIGABRT")));
        assert_eq!(
            outcome("is_killed_once"),
            Outcome::Passed,
            "a process that is killed from outside gets a second chance"
        );
        let Outcome::NoVerdict { reason } = outcome("is_killed_again") else {
            panic!("a kill from outside says nothing about the code");
        };
        assert!(reason.contains("from outside, by SIGKILL"), "{reason}");
    }
}

/// On other systems, the fake suite has no memory limit, because it has no allocator of its own.
#[cfg(target_os = "linux")]
#[test]
fn too_large_an_allocation_is_told_apart() {
    let at = Some(stuck());
    assert_eq!(
        outcome("allocates"),
        Outcome::Crashed(Crash::OutOfMemory { limit: MEMORY, at })
    );
}

#[test]
fn a_place_is_named_only_if_both_runs_agree() {
    assert_eq!(
        outcome("exits_differently_the_second_time"),
        Outcome::Crashed(Crash::Exited { code: 7, at: None })
    );
}

#[test]
fn a_suite_that_never_begins_gives_no_verdict() {
    assert_no_verdict(
        "exits_before_it_begins",
        "the suite ended during startup, with exit code 0",
    );
    let Outcome::NoVerdict { reason } = outcome("panics_before_it_begins") else {
        panic!()
    };
    assert!(
        reason.starts_with("the suite ended during startup, with exit code 101:\n"),
        "{reason}"
    );
    assert!(reason.ends_with("\nthe plan cannot be read"), "{reason}");
    let Outcome::NoVerdict { reason } = outcome("panics_outside_of_a_run") else {
        panic!()
    };
    assert!(
        reason.starts_with("the suite failed outside any run:\n"),
        "{reason}"
    );
}

#[test]
#[ignore = "slow: writes a lot of output"]
fn a_record_that_is_not_whole_gives_no_verdict() {
    for (test, flaw) in [
        ("records_garbage", "line 3 of its record cannot be read"),
        ("records_twice", "its record continues after the verdict"),
        ("is_cut_short", "its record ends in the middle of a line"),
        (
            "forges_the_token",
            "its record was written by another process: the token is wrong",
        ),
        (
            "has_another_format",
            "its record has format 3, but this checker reads format 2: both must come from the same checkout",
        ),
    ] {
        assert_no_verdict(test, &format!("the suite ended without a verdict: {flaw}"));
    }
    assert_no_verdict(
        "records_without_end",
        "the suite was killed: its record grew beyond 256 MiB",
    );
}

#[test]
fn a_test_that_is_missing_or_records_nothing_is_the_courses_fault() {
    assert_eq!(
        outcome("is_missing"),
        Outcome::CourseFault {
            reason: "the suite has no test `is_missing`: `exercise.toml` names it, \
                     but `tests/grade.rs` does not define it"
                .to_owned()
        }
    );
    let Outcome::CourseFault { reason } = outcome("records_nothing") else {
        panic!()
    };
    assert!(reason.starts_with("the test `records_nothing` passed without recording a verdict"));
}

#[test]
fn a_suite_that_cannot_be_started_gives_no_verdict() {
    let run = run_recorded(
        Path::new("/no/such/suite"),
        Path::new("."),
        &[scenario("a")],
        &options(),
        &|_| {},
    );
    let Outcome::NoVerdict { reason } = &run.unwrap()[0].result.outcome else {
        panic!()
    };
    assert!(
        reason.starts_with("the suite could not be started or monitored: "),
        "{reason}"
    );
}

#[test]
fn a_suite_is_told_what_it_needs_to_know() {
    let all = Options {
        seeds: Some(5),
        seed: Some(7),
        plan: Some("plans/a.plan.json".into()),
        secret: Some("word".to_owned()),
        trace: Some("trace.json".into()),
        ..options()
    };
    let told = |options: &Options| match run_one("checks_its_environment", options).result.outcome {
        Outcome::CourseFault { reason } => reason,
        other => panic!("{other:?}"),
    };
    assert_eq!(
        told(&all),
        format!("5|7|a.plan.json|word|trace.json|{MEMORY}|0")
    );
    assert_eq!(told(&options()), format!("|||||{MEMORY}|0"));
}

#[test]
#[ignore = "slow: waits for a timeout"]
fn results_come_in_the_order_that_was_asked_for() {
    let (suite, folder) = suite();
    let tests = ["spins_outside", "passes", "breaks", "passes"];
    let scenarios: Vec<Scenario> = tests.into_iter().map(scenario).collect();
    let options = Options {
        jobs: 4,
        ..impatient()
    };
    let finished = RefCell::new(Vec::new());
    let runs = run_recorded(suite, folder, &scenarios, &options, &|event| {
        if let Event::Finished { scenario } = event {
            finished.borrow_mut().push(scenario);
        }
    });
    let names: Vec<String> = runs
        .unwrap()
        .into_iter()
        .map(|run| run.result.test)
        .collect();
    assert_eq!(names, tests);
    assert_eq!(
        finished.borrow().last(),
        Some(&0),
        "the slowest does not keep the others waiting"
    );
}

/// The two scenarios share one turn. If the first kept it, it would wait for the second until it timed out.
#[test]
#[ignore = "slow: waits for a timeout"]
fn who_falls_silent_no_longer_keeps_others_from_starting() {
    let (suite, folder) = suite();
    let scenarios = ["waits_for_the_other", "is_the_other"].map(scenario);
    let options = Options {
        jobs: 1,
        patience: Duration::from_secs(600),
        ..options()
    };
    let runs = run_recorded(suite, folder, &scenarios, &options, &|_| {}).unwrap();
    assert!(runs.iter().all(|run| run.result.outcome == Outcome::Passed));
}

/// Dropping a grading kills its processes and their descendants, so nothing keeps their record or outputs open.
#[cfg(target_os = "linux")]
#[test]
fn dropping_the_future_kills_the_whole_group() {
    let (suite, folder) = suite();
    let child_file = folder.join("child");
    // All tests share this process's environment, so a script passes the path on.
    let wrapper = folder.join("wrapper.sh");
    fs::write(
        &wrapper,
        format!(
            "#!/bin/sh\nCHILD_FILE={} exec {} \"$@\"\n",
            child_file.display(),
            suite.display()
        ),
    )
    .unwrap();
    let mut permissions = fs::metadata(&wrapper).unwrap().permissions();
    std::os::unix::fs::PermissionsExt::set_mode(&mut permissions, 0o755);
    fs::set_permissions(&wrapper, permissions).unwrap();

    let options = Options {
        patience: Duration::from_secs(600),
        ..options()
    };
    let scenarios = [scenario("starts_a_child_and_hangs")];
    block_on(async {
        let started = async {
            while !fs::read_to_string(&child_file).is_ok_and(|text| !text.is_empty()) {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        tokio::select! {
            _ = super::grader::run_all(&wrapper, folder, &scenarios, &options, &|_| {}) => panic!("it hangs"),
            () = started => {}
        }
    })
    .unwrap();
    let child = fs::read_to_string(&child_file).unwrap();
    let alive = || {
        fs::read_to_string(format!("/proc/{child}/stat"))
            .is_ok_and(|stat| !stat.contains(") Z ") && !stat.contains(") X "))
    };
    // The signal was sent, but the system can need a moment to deliver it.
    let deadline = std::time::Instant::now() + Duration::from_secs(30);
    while alive() {
        assert!(
            std::time::Instant::now() < deadline,
            "process {child} is still there"
        );
        std::thread::yield_now();
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow: waits for a program to start"]
fn a_slow_start_does_not_count_against_patience() {
    let (suite, folder) = suite();
    // Another process writes the script, because one that this process has had open may be busy.
    let script = format!("#!/bin/sh\nsleep 4\nexec '{}' \"$@\"", suite.display());
    let write = ["-c", "echo \"$0\" > slow; chmod +x slow", &script];
    assert!(
        Command::new("sh")
            .args(write)
            .current_dir(folder)
            .status()
            .unwrap()
            .success()
    );
    let options = Options {
        patience: Duration::from_secs(3),
        idle: 1,
        ..options()
    };
    let runs = run_recorded(
        &folder.join("slow"),
        folder,
        &[scenario("passes")],
        &options,
        &|_| {},
    )
    .unwrap();
    assert_eq!(runs[0].result.outcome, Outcome::Passed);
}
