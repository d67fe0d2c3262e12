//! A class that a release began to grade can be resumed and audited.
//!
//! Nothing is graded here, because `grade` compiles the simulator once more. `sessions.rs` merges the same results.

use std::fs;

use class::ledger::{JOURNAL, Ledger};
use class::line::Line;
use class::merge;
use class::seal::{Secret, digest};
use releases::{GRADING_SINCE, RELEASES, fixture};

fn secret() -> Secret {
    Secret::read(&fixture(".", "secret")).unwrap()
}

fn lines(release: &str) -> Vec<Line> {
    let lines = merge::read(&fixture(release, "grades.jsonl"), &secret()).unwrap();
    assert_eq!(lines.len(), 2);
    lines
}

#[test]
fn a_journal_keeps_every_result() {
    for release in RELEASES {
        let folder = tempfile::tempdir().unwrap();
        fs::copy(
            fixture(release, "grades.jsonl"),
            folder.path().join(JOURNAL),
        )
        .unwrap();
        let ledger = Ledger::open(folder.path(), &secret()).unwrap();
        for line in lines(release) {
            assert_eq!(ledger.known(&line.student, &line.exercise), Some(&line));
        }
    }
}

#[test]
fn a_secret_gives_each_student_the_same_word() {
    for line in lines(GRADING_SINCE) {
        let word = secret().seeds(&line.exercise, &line.student);
        assert!(digest(word.as_bytes()).starts_with(&line.basis.seeds));
    }
}

#[test]
fn an_audit_across_versions_compares_only_points() {
    let [then, now] = ["4a2e31e", "ede3515"].map(lines);
    assert_ne!(then[1], now[1]);
    assert!(now[1].confirms(&then[1]));
    let mut other = now[1].clone();
    other.points += 1;
    assert!(!other.confirms(&then[1]));
    let mut other = now[1].clone();
    other.finding = now[0].finding.clone();
    assert!(!other.confirms(&now[1]));
}
