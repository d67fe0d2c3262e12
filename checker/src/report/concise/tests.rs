use course::model::Kind;
use formats::plan::Fault;
use formats::record::{Run, Story};
use runner::grading::{Graded, Outcome};

use crate::report::tests::{
    not_implemented, one_failure, recorded, replay, results, stuck, text, with_report,
};
use crate::report::{Detail, Next};

fn run(graded: &Graded) -> String {
    with_report(graded, Kind::Node, Next::Done, text)
}

fn broken(story: Story) -> Graded {
    one_failure(Outcome::Broken(Box::new(story)))
}

fn has_label(report: &str, label: &str) -> bool {
    let start = format!("  {label}");
    report.lines().any(|line| line.starts_with(&start))
}

#[test]
fn a_run_starts_with_the_failure_and_ends_with_the_hint_the_points_and_one_step() {
    let failure = || Outcome::Broken(Box::new(recorded("duplicate")));
    let graded = Graded::ran(results([Outcome::Passed, failure(), failure()]));
    let report = run(&graded);

    assert!(report.starts_with("✗ The answer to this call"), "{report}");
    assert!(has_label(&report, "Replay    cargo checker replay primary"));
    assert!(
        report.ends_with(
            "what happens between.
  Stuck?    cargo checker hint primary-backup

primary-backup: 3/10 points; 1 more scenario fails (see `replay`)
Edit exercises/replication/primary-backup/src/lib.rs and run again.
"
        ),
        "{report}"
    );
}

#[test]
fn replay_and_class_feedback_keep_what_run_leaves_out() {
    let graded = broken(Story {
        run: Run::Seed { seed: 3, of: 9 },
        ..recorded("duplicate")
    });
    let replayed = with_report(&graded, Kind::Node, Next::Done, |report| {
        replay(report, Detail::Diagram)
    });
    let feedback = with_report(&graded, Kind::Node, Next::Elsewhere, text);

    for detail in ["Checked", "Found by", "arrives twice", "sends `Add(1)`"] {
        assert!(!run(&graded).contains(detail), "{detail}");
        assert!(replayed.contains(detail) && feedback.contains(detail));
    }
    assert!(has_label(&replayed, "Picture") && !has_label(&run(&graded), "Picture"));
}

#[test]
fn a_long_story_has_its_headline_once() {
    let story = recorded("seven-nodes");
    let beginning = Vec::from_iter(story.broken.split(' ').take(4)).join(" ");
    let report = run(&broken(story));
    assert_eq!(report.matches(&beginning).count(), 1, "{report}");
}

#[test]
fn faults_that_have_rows_are_not_listed() {
    for name in ["duplicate", "loss", "partition", "crash-and-restart"] {
        let report = run(&broken(recorded(name)));
        assert!(!has_label(&report, "Fault"), "{report}");
    }
}

#[test]
fn a_fault_that_no_row_shows_is_said_once() {
    let mut unrecorded = recorded("duplicate");
    let late = "the timer `Retry` of stub-a fires 5 ms late";
    unrecorded.faults.push(late.to_owned());
    unrecorded.fault_count += 1;
    assert_eq!(run(&broken(unrecorded)).matches(late).count(), 1);

    assert!(has_label(&run(&broken(recorded("skew"))), "Fault"));

    let mut in_sync = recorded("crash-and-restart");
    in_sync.plan.faults = vec![Fault::Crash {
        node: formats::NodeId::new(0),
        at: formats::Time::ZERO,
        down: None,
        sync: Some(1),
    }];
    assert!(has_label(&run(&broken(in_sync)), "Fault"));
}

#[test]
fn a_call_without_a_row_is_listed() {
    let mut story = recorded("duplicate");
    let calls = &mut story.trace.as_mut().unwrap().calls;
    let mut lost = calls[0].clone();
    lost.request = "Add(77)".to_owned();
    calls.push(lost);

    let report = run(&broken(story));
    assert!(has_label(&report, "Besides"), "{report}");
    assert!(report.contains("`Add(77)`"), "{report}");
    assert!(!report.contains("sends `Add(1)`"), "{report}");
}

#[test]
fn a_failure_that_replay_cannot_list_is_named() {
    let graded = Graded::ran(results([
        not_implemented(),
        not_implemented(),
        Outcome::NeverReturns(stuck()),
    ]));
    let report = run(&graded);

    assert!(
        report.contains("  Also      takes too long: reads_are_linearizable\n"),
        "{report}"
    );
    assert!(report.contains("; 2 more scenarios fail\n"), "{report}");
    assert!(!report.contains("replay"), "{report}");
}
