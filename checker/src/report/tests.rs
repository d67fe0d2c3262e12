//! Snapshots of every report in every state.

use std::path::{Path, PathBuf};

use formats::analysis::Analysis;
use formats::folding::fold;
use formats::plan::Plan;
use formats::record::{Difference, Effort, Explored, Extent, Invocation, Place, Run, Story};
use insta::assert_snapshot;
use unicode_width::UnicodeWidthStr;

use super::{CompilerWarnings, Detail, Next, Report, as_json, as_junit};
use course::model::{Edition, Exercise, Kind, Scenario};
use runner::grading::Graded;
use runner::grading::outcome::{Crash, Outcome, ScenarioResult};
use runner::interface::CompileErrors;

const ROOT: &str = "/course";

const TESTS: [(&str, &str, u32); 3] = [
    ("one_primary", "at most one node is primary at a time", 3),
    (
        "acknowledged_writes_survive",
        "acknowledged writes survive a crash",
        4,
    ),
    (
        "reads_are_linearizable",
        "every read returns the latest write that was acknowledged, whichever node is asked",
        3,
    ),
];

pub(super) fn recorded(name: &str) -> Story {
    let file = format!(
        "{}/tests/fixtures/traces/{name}.json",
        env!("CARGO_MANIFEST_DIR")
    );
    let text = std::fs::read_to_string(file).unwrap();
    let value: serde_json::Value = serde_json::from_str(&text).unwrap();
    serde_json::from_value(value["story"].clone()).unwrap()
}

pub(super) fn exercise(kind: Kind) -> Exercise {
    let scenarios = TESTS.map(|(test, title, points)| Scenario {
        test: test.to_owned(),
        formerly: Vec::new(),
        title: title.to_owned(),
        stage: None,
        points,
        hint: hint().to_owned(),
    });
    Exercise {
        id: "primary-backup".to_owned(),
        chapter: "replication".to_owned(),
        title: "Primary and backup".to_owned(),
        summary: "Keep copies of a value on several nodes.".to_owned(),
        kind,
        minutes: 60,
        continues: None,
        page: None,
        milestone: None,
        former_titles: Vec::new(),
        failure_hints: Vec::new(),
        experiments: Default::default(),
        scenarios: scenarios.into(),
        mistakes: Vec::new(),
        hints: vec!["a".to_owned(), "b".to_owned(), "c".to_owned()],
        folder: PathBuf::from("/course/exercises/replication/primary-backup"),
        solution: PathBuf::from("/course/solutions/replication/primary-backup"),
    }
}

fn hint() -> &'static str {
    "When does the client hear `Stored`: before or after the backups have the write? Look at what happens between."
}

pub(super) fn results(outcomes: [Outcome; 3]) -> Vec<ScenarioResult> {
    let results = TESTS
        .iter()
        .zip(outcomes)
        .map(|((test, title, points), outcome)| ScenarioResult {
            test: (*test).to_owned(),
            title: (*title).to_owned(),
            points: *points,
            hint: hint().to_owned(),
            picture: picture(&outcome, test),
            source: Default::default(),
            outcome,
            effort: Effort {
                schedules: 1200,
                seeds: 500,
                shrinks: 34,
                events: 81_000,
                messages: 9_000,
                ..Effort::default()
            },
        });
    results.collect()
}

/// The path of a failure's picture. A failure with a diagram in the report has one.
fn picture(outcome: &Outcome, test: &str) -> Option<PathBuf> {
    let (Outcome::Broken(story) | Outcome::Storm(story)) = outcome else {
        return None;
    };
    let file = format!("/course/target/faultline/primary-backup-{test}.html");
    (!story.diagram.is_empty()).then(|| file.into())
}

fn story(faults: &[&str], operations: &[&str]) -> Box<Story> {
    let owned = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
    Box::new(Story {
        promise: "a write answered `Stored` is on every live replica".to_owned(),
        broken: "n2 holds x=1, but x=2 was acknowledged at 38 ms".to_owned(),
        place: Some(Place {
            file: "exercises/replication/primary-backup/tests/grade.rs".to_owned(),
            line: 77,
            text: "assertion failed".to_owned(),
        }),
        run: Run::Seed { seed: 17, of: 500 },
        faults: owned(faults),
        fault_count: faults.len(),
        folded_faults: fold(&Vec::from_iter(
            faults.iter().map(|line| (line, (*line).to_owned())),
        )),
        operations: owned(operations),
        rows: 2,
        table: None,
        operation_noun: "write".to_owned(),
        diagram: vec![
            "  time  client       n0           n1           n2".to_owned(),
            "0.0 ms    ├─Put x=2──▶│            │            │".to_owned(),
            "0.0 ms    │           ├─Replicate─▶│            │".to_owned(),
        ],
        plan: Plan {
            format: formats::plan::PLAN_FORMAT,
            scenario: "acknowledged_writes_survive".to_owned(),
            random: 7,
            operations: Vec::new(),
            faults: Vec::new(),
            check_at: None,
            detour: None,
            safety_only: false,
            random_text: None,
            five_nodes: false,
        },
        trace: None,
    })
}

fn usual_story() -> Box<Story> {
    story(
        &["n0 → n2: the 2nd message is lost", "n0 crashes at 40 ms"],
        &[
            "client 0 sends `Put x=1` to n0 at 0 ms",
            "client 0 sends `Put x=2` to n0 at 30 ms",
        ],
    )
}

pub(super) fn stuck() -> Invocation {
    Invocation {
        node: Some("n1".to_owned()),
        callback: "on_message".to_owned(),
        with: "Replicate { key: \"x\", value: 1 } from n0".to_owned(),
        at: Some("40 ms".to_owned()),
        run: Some(Run::Seed { seed: 17, of: 500 }),
    }
}

pub(super) fn not_implemented() -> Outcome {
    Outcome::NotImplemented {
        place: Place {
            file: "exercises/replication/primary-backup/src/lib.rs".to_owned(),
            line: 42,
            text: "not yet implemented: store the value, then tell the backups".to_owned(),
        },
        function: Some("Replica::on_request".to_owned()),
    }
}

/// One failure of each kind, by name.
fn failures() -> Vec<(&'static str, Outcome)> {
    let at = Some(stuck());
    let panic = Story {
        broken: "index out of bounds: the len is 3 but the index is 3".to_owned(),
        place: Some(Place {
            file: "exercises/replication/primary-backup/src/lib.rs".to_owned(),
            line: 51,
            text: String::new(),
        }),
        run: Run::Schedule { schedule: 4 },
        ..*story(&[], &["client 0 sends `Put x=1` to n0 at 0 ms"])
    };
    let storm = Story {
        broken: "10,000 messages within 2 ms, and 3 more for each that arrives".to_owned(),
        place: None,
        run: Run::Script,
        ..*story(&["n0 → n1: the 1st message arrives twice"], &[])
    };
    vec![
        ("broken", Outcome::Broken(usual_story())),
        ("not-implemented", not_implemented()),
        (
            "not-deterministic",
            Outcome::NotDeterministic(Difference {
                run: Run::Seed { seed: 1, of: 500 },
                first: "n0 sends Replicate { key: \"x\", value: 1 } to n1 at 3 ms".to_owned(),
                second: "n0 sends Replicate { key: \"y\", value: 2 } to n1 at 3 ms".to_owned(),
                cause: None,
            }),
        ),
        ("never-returns", Outcome::NeverReturns(stuck())),
        ("storm", Outcome::Storm(Box::new(storm))),
        (
            "panicked",
            Outcome::Crashed(Crash::Panicked(Box::new(panic))),
        ),
        (
            "stack-overflow",
            Outcome::Crashed(Crash::StackOverflow(at.clone())),
        ),
        (
            "out-of-memory",
            Outcome::Crashed(Crash::OutOfMemory {
                limit: 1 << 30,
                at: at.clone(),
            }),
        ),
        (
            "exited",
            Outcome::Crashed(Crash::Exited {
                code: 0,
                at: at.clone(),
            }),
        ),
        (
            "killed",
            Outcome::Crashed(Crash::Killed {
                by: "SIGABRT".to_owned(),
                at,
            }),
        ),
        (
            "exited-nowhere",
            Outcome::Crashed(Crash::Exited { code: 7, at: None }),
        ),
        (
            "no-verdict",
            Outcome::NoVerdict {
                reason: "the suite ended without a verdict: line 3 of its record cannot be read"
                    .to_owned(),
            },
        ),
        (
            "course-fault",
            Outcome::CourseFault {
                reason: "messages may be lost, but none ever was".to_owned(),
            },
        ),
    ]
}

pub(super) fn with_report<T>(
    graded: &Graded,
    kind: Kind,
    next: Next,
    render: impl Fn(&Report<'_>) -> T,
) -> T {
    colored::control::set_override(false);
    let exercise = exercise(kind);
    render(&Report {
        root: Path::new(ROOT),
        exercise: &exercise,
        graded,
        edition: Edition::Authors,
        next,
    })
}

pub(super) fn text(report: &Report<'_>) -> String {
    super::text(report, &CompilerWarnings::default(), &[])
}

pub(super) fn replay(report: &Report<'_>, detail: Detail) -> String {
    super::replay(
        report,
        detail,
        &Analysis::default(),
        &CompilerWarnings::default(),
    )
}

fn junit(report: &Report<'_>) -> String {
    as_junit(&[*report])
}

pub(super) fn one_failure(outcome: Outcome) -> Graded {
    Graded::ran(results([Outcome::Passed, outcome, Outcome::Passed]))
}

/// Every line must fit, except commands, which stay whole so that they can be copied.
#[track_caller]
fn assert_fits(text: &str) {
    for line in text.lines().filter(|line| !line.contains("cargo checker")) {
        assert!(line.width() <= 80, "{} columns: {line}", line.width());
    }
}

#[test]
fn every_outcome_as_text() {
    for (name, outcome) in failures() {
        let text = with_report(&one_failure(outcome), Kind::Node, Next::Done, text);
        assert_fits(&text);
        assert_snapshot!(format!("text-{name}"), text);
    }
}

#[test]
fn every_outcome_as_json() {
    for (name, outcome) in failures() {
        let text = with_report(&one_failure(outcome), Kind::Node, Next::Done, as_json);
        assert_snapshot!(format!("json-{name}"), text);
    }
}

#[test]
fn every_outcome_as_junit() {
    for (name, outcome) in failures() {
        let text = with_report(&one_failure(outcome), Kind::Node, Next::Done, junit);
        assert_snapshot!(format!("junit-{name}"), text);
    }
}

/// Whole exercises, by name.
fn wholes() -> Vec<(&'static str, Graded)> {
    let broken = || Outcome::Broken(usual_story());
    vec![
        ("all-passed", Graded::ran(results([Outcome::Passed, Outcome::Passed, Outcome::Passed]))),
        ("untouched", Graded::ran(results([not_implemented(), not_implemented(), not_implemented()]))),
        ("all-broken", Graded::ran(results([broken(), Outcome::NeverReturns(stuck()), broken()]))),
        (
            "does-not-compile",
            Graded::DoesNotCompile(CompileErrors::without_advice("\u{1b}[1merror[E0308]\u{1b}[0m: mismatched types\n --> src/lib.rs:3:5\n  |\n3 |     <T>\n  |     ^^^\n\n".to_owned())),
        ),
    ]
}

#[test]
fn a_script_does_not_count_its_one_run() {
    let mut results = results([Outcome::Passed, Outcome::Passed, Outcome::Passed]);
    results[0].effort = Effort {
        schedules: 1,
        ..Effort::default()
    };
    let told = with_report(&Graded::ran(results), Kind::Node, Next::Done, text);
    assert_snapshot!("text-scripted", told);
}

#[test]
fn whole_exercises_as_text_json_and_junit() {
    for (name, graded) in wholes() {
        let told = with_report(&graded, Kind::Node, Next::Done, text);
        assert_fits(&told);
        assert_snapshot!(format!("text-{name}"), told);
        assert_snapshot!(
            format!("json-{name}"),
            with_report(&graded, Kind::Node, Next::Done, as_json)
        );
        assert_snapshot!(
            format!("junit-{name}"),
            with_report(&graded, Kind::Node, Next::Done, junit)
        );
    }
}

#[test]
fn whole_exercises_while_watching() {
    for (name, graded) in wholes() {
        let told = with_report(&graded, Kind::Node, Next::Watching, text);
        assert_fits(&told);
        assert_snapshot!(format!("watch-{name}"), told);
    }
}

/// A story that is told as a chart of four series.
fn overload() -> Box<Story> {
    let at = |millis| formats::Time::ZERO + formats::ms(millis);
    let every = |gap, until| (0..until).step_by(gap).map(at);
    let chart = formats::Chart::new(formats::ms(250), at(12_000))
        .rate("offered", "calls/s", every(25, 12_000))
        .rate("sent", "jobs/s", every(5, 12_000))
        .level("queue", "jobs", (0..12_000).map(|now| (at(now), now / 10)))
        .rate("succeeded", "calls/s", every(25, 2_000))
        .band("the backend is ten times slower", at(2_000)..at(7_000))
        .judged(at(9_000)..at(12_000));
    let mut story = story(&[&chart.faults()[0]], &[]);
    let trace = serde_json::json!({
        "format": 2, "nodes": ["n0"], "events": [], "messages": [], "calls": [], "spans": [],
        "violation": 12_000_000, "end": 12_000_000, "chart": chart,
    });
    story.trace = Some(serde_json::from_value(trace).unwrap());
    story
}

#[test]
fn an_overload_is_told_as_its_chart() {
    let graded = one_failure(Outcome::Broken(overload()));
    let text = with_report(&graded, Kind::Node, Next::Done, text);
    assert_fits(&text);
    let story = overload();
    let brief = super::Brief {
        promise: ("Promise", &story.promise),
        broken: ("Broken", &story.broken),
        aside: story.aside(),
        faults: story.brief_faults(),
        charted: story.trace.as_ref(),
        hint: hint(),
        ..Default::default()
    };
    let sizes = [(80, 19), (80, 12), (50, 8)];
    let screens = sizes.map(|(width, height)| brief.lines(width, height).join("\n"));
    assert_snapshot!("overload", text + "\n" + &screens.join("\n\n\n"));
}

#[test]
fn a_chart_comes_after_a_story_with_rows() {
    let stories = [overload(), usual_story(), overload()];
    let results = results(stories.map(Outcome::Broken));
    let failures = runner::grading::failures(&exercise(Kind::Node), &results).into_iter();
    let order = Vec::from_iter(failures.map(|result| &*result.test));
    assert_eq!(order, [1, 0, 2].map(|index| TESTS[index].0));
}

#[test]
fn an_earlier_stage_comes_first() {
    let mut exercise = exercise(Kind::Node);
    for (scenario, stage) in exercise.scenarios.iter_mut().zip([2, 10, 1]) {
        scenario.stage = Some(stage);
    }
    let results = results([
        Outcome::Broken(overload()),
        not_implemented(),
        not_implemented(),
    ]);

    let failures = runner::grading::failures(&exercise, &results).into_iter();

    let order = Vec::from_iter(failures.map(|result| &*result.test));
    assert_eq!(order, [2, 0, 1].map(|index| TESTS[index].0));
}

#[test]
fn what_worked_before_comes_first() {
    let stories = [usual_story(), usual_story(), overload()];
    let mut results = results(stories.map(Outcome::Broken));
    results[2].points = 0;
    assert_eq!(
        runner::grading::primary_failure(&exercise(Kind::Node), &results)
            .unwrap()
            .test,
        TESTS[2].0
    );
}

#[test]
fn a_function_has_no_faults_and_no_diagram() {
    let story = Story {
        promise: "merging is commutative".to_owned(),
        broken: "merge(a, b) is not merge(b, a)".to_owned(),
        operation_noun: "step".to_owned(),
        diagram: Vec::new(),
        ..*story(&[], &["a ticks", "b receives a"])
    };
    let graded = one_failure(Outcome::Broken(Box::new(story)));
    assert_snapshot!(
        "text-function",
        with_report(&graded, Kind::Function, Next::Done, text)
    );
}

#[test]
fn a_plan_that_a_learner_wrote_has_a_task_and_is_not_said_to_be_enough() {
    let mut written = Story {
        promise: "one partition makes it hand out a ticket twice".to_owned(),
        broken: "the plan breaks nothing: a handed out 9 tickets".to_owned(),
        run: Run::Written,
        ..*story(&["a and b are cut off from each other"], &[])
    };
    let told = |story: &Story| {
        let graded = one_failure(Outcome::Broken(Box::new(story.clone())));
        with_report(&graded, Kind::BreakIt, Next::Done, text)
    };
    let text = told(&written);
    let line = |start: &str| {
        let mut lines = text.lines().map(str::trim);
        lines.find(|line| line.starts_with(start))
    };
    assert_eq!(
        (line("Task"), line("Instead"), line("The plan")),
        (
            Some("Task      one partition makes it hand out a ticket twice"),
            Some("Instead   the plan breaks nothing: a handed out 9 tickets"),
            Some("The plan has one fault:")
        ),
        "{text}"
    );
    written.faults.clear();
    written.fault_count = 0;
    assert!(told(&written).contains("The plan has no faults."));
}

#[test]
fn a_replay_tells_what_still_fails() {
    let Graded::Ran { results, .. } = one_failure(Outcome::Broken(usual_story())) else {
        unreachable!()
    };
    let told = |results: &[ScenarioResult]| {
        let graded = Graded::ran(results.to_vec());
        with_report(&graded, Kind::Node, Next::Done, |report| {
            replay(report, Detail::Diagram)
        })
    };
    assert_snapshot!("replay-broken", told(&results));
    assert_snapshot!("replay-passes", told(&results[..1]));
}

#[test]
fn the_smallest_story_is_told() {
    let broken = |faults: &[&str], operations: &[&str]| Outcome::Broken(story(faults, operations));
    let two_faults = broken(&["a", "b"], &["c"]);
    let many_operations = broken(&["a"], &["c", "d", "e"]);
    let smallest = broken(&["a"], &["c", "d"]);
    let unwritten = Outcome::NotImplemented {
        place: Place {
            file: "src/lib.rs".to_owned(),
            line: 7,
            text: String::new(),
        },
        function: None,
    };
    let told = |outcomes: [&Outcome; 3]| {
        let results = results(outcomes.map(Outcome::clone));
        runner::grading::primary_failure(&exercise(Kind::Node), &results)
            .map(|told| told.outcome.clone())
    };
    let first = |outcomes| told(outcomes).unwrap();
    assert_eq!(first([&two_faults, &many_operations, &smallest]), smallest);
    assert_eq!(
        first([&Outcome::Passed, &two_faults, &many_operations]),
        many_operations
    );
    // A promise can be broken because something is not implemented yet.
    assert_eq!(first([&smallest, &unwritten, &Outcome::Passed]), unwritten);
    assert_eq!(
        told([&Outcome::Passed, &Outcome::Passed, &Outcome::Passed]),
        None
    );
}

#[test]
fn long_texts_are_broken_and_many_items_align() {
    let faults = ["n0 → n2: the 2nd message, which tells of everything that happened in the meantime, arrives 40 ms late";
        11];
    let story = Story {
        promise: "word ".repeat(40).trim_end().to_owned(),
        run: Run::Plan,
        ..*story(&faults, &["client 0 sends `Put x=1` to n0 at 0 ms"])
    };
    let told = with_report(
        &one_failure(Outcome::Broken(Box::new(story))),
        Kind::Node,
        Next::Done,
        text,
    );
    assert_fits(&told);
    assert_snapshot!("text-long", told);
}

#[test]
fn what_xml_cannot_hold_is_left_out_of_it() {
    let reason = "a \u{1b}[31mred\u{1b}[0m <tag> & \u{0} \u{8} \"quote\" \u{ffff} ]]>".to_owned();
    let told = with_report(
        &one_failure(Outcome::NoVerdict { reason }),
        Kind::Node,
        Next::Done,
        junit,
    );
    assert!(
        told.contains("a red &lt;tag&gt; &amp;   \"quote\"  ]]&gt;")
            || told.contains("a red &lt;tag&gt; &amp;   &quot;quote&quot;  ]]&gt;"),
        "{told}"
    );
    assert!(!told.contains(['\u{1b}', '\u{0}', '\u{8}', '\u{ffff}']));
}

#[test]
fn how_far_an_exploration_went_is_told() {
    let passed = |extent| {
        let mut results = results([Outcome::Passed, Outcome::Passed, Outcome::Passed]);
        results[0].effort.explored = Some(Explored {
            states: 13_792,
            steps: 25,
            extent,
        });
        let graded = Graded::ran(results);
        with_report(&graded, Kind::Node, Next::Done, text)
    };
    let everything = passed(Extent::Everything);
    assert!(
        everything.contains("1700 runs, all 13792 states · "),
        "{everything}"
    );
    let cut_short = passed(Extent::States);
    assert!(
        cut_short.contains("1700 runs, the first 13792 states · "),
        "{cut_short}"
    );
    let inconclusive = passed(Extent::Inconclusive);
    assert!(
        inconclusive.contains("1700 runs, exploration inconclusive · "),
        "{inconclusive}"
    );
}

#[test]
fn a_replay_warns_of_faults_that_matched_nothing() {
    let mut results = results([Outcome::Passed, Outcome::Passed, Outcome::Passed]);
    results.truncate(1);
    results[0].effort.unmatched = 2;
    let told = with_report(&Graded::ran(results), Kind::Node, Next::Done, |report| {
        replay(report, Detail::Diagram)
    });
    assert_snapshot!("replay-unmatched", told);
}

#[test]
fn one_symptom_under_several_promises_is_one_entry_headed_by_what_was_seen() {
    use formats::evidence::{Evidence, FailureKind};

    let failure = |line, kind| {
        let mut story = recorded("duplicate");
        story.promise = format!("promise {line}");
        story.place.as_mut().unwrap().line = line;
        story.trace.as_mut().unwrap().failure.evidence =
            Some(Evidence::new(kind, vec![1], vec![1]));
        Outcome::Broken(Box::new(story))
    };
    let report = Report {
        root: Path::new(ROOT),
        exercise: &exercise(Kind::Node),
        graded: &Graded::ran(results([
            failure(1, FailureKind::WrongAnswer),
            failure(1, FailureKind::MissedDeadline),
            failure(2, FailureKind::WrongAnswer),
        ])),
        edition: Edition::Authors,
        next: Next::Elsewhere,
    };
    assert_snapshot!("symptoms", story::words::uncolored(&text(&report)));
}

#[test]
fn a_long_grading_shows_its_first_failure_once() {
    use runner::grading::Event;

    let interim = super::Interim::new(true);
    let after = |seconds, event| {
        interim
            .lines_for(event, std::time::Duration::from_secs(seconds))
            .join("\n")
    };
    let progress = || Event::Reached {
        scenario: 0,
        reached: Default::default(),
    };
    let failures = results([(); 3].map(|()| Outcome::Broken(usual_story())));
    let failed = |index: usize| Event::Failed(Box::new(failures[index].clone()));

    assert_eq!(after(1, failed(1)) + &after(2, progress()), "");
    insta::assert_snapshot!("interim-failure", after(5, progress()));
    assert_eq!(after(6, failed(2)) + &after(7, progress()), "");
}
