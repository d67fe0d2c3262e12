//! A class that a release began to grade can be resumed and audited.
//!
//! `sessions.rs` merges the same results, and reads the stored roster.

use std::fs;

use class::ledger::{JOURNAL, Ledger};
use class::line::Line;
use class::seal::Secret;
use class::{gradebook, merge};
use releases::{
    ALL_FIXTURES_SINCE, GRADING_SINCE, RELEASES, WORK_FILES_SINCE, fixture, released, show, since,
    term,
};
use sandbox::given;
use sandbox::text::digest;

fn secret() -> Secret {
    Secret::read(&fixture(".", "secret")).unwrap()
}

fn lines(release: &str) -> Vec<Line> {
    let lines = merge::read(&fixture(release, "grades.jsonl"), &secret()).unwrap();
    assert_eq!(lines.len(), 2);
    lines
}

/// A seal is computed by serializing the line again, so this fails if a field moves.
#[test]
fn the_seals_of_every_release_verify() {
    let results = [
        ("grades.jsonl", &RELEASES[..]),
        ("term/grades.jsonl", since(ALL_FIXTURES_SINCE)),
        ("decided/grades.jsonl", since(WORK_FILES_SINCE)),
    ];
    for (name, releases) in results {
        for release in releases {
            let lines = gradebook::read_lines(&fixture(release, name)).unwrap();
            assert!(!lines.is_empty());
            for mut line in lines {
                assert!(secret().has_sealed(&line), "{name} of {release}");
                line.points += 1;
                assert!(!secret().has_sealed(&line), "{name} of {release}");
            }
        }
    }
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

#[test]
fn a_gradebook_keeps_the_work_that_was_graded() {
    for release in since(ALL_FIXTURES_SINCE) {
        let folder = fixture(release, "term");
        let lines = merge::read(&folder, &secret()).unwrap();
        for id in term::ASSIGNMENTS {
            let line = lines
                .iter()
                .find(|line| line.student == "ada" && line.exercise == id);
            let digest = line.unwrap().basis.file.as_ref().unwrap();
            assert_eq!(
                gradebook::kept(&folder, digest).unwrap().root,
                term::solution(release, id)
            );
        }
    }
}

#[test]
fn an_export_keeps_the_files_that_students_were_given() {
    for release in since(ALL_FIXTURES_SINCE) {
        let (_folder, course) = released(release);
        let exercise = course::select(&course, "request-reply").unwrap();
        fs::copy(
            fixture(release, "given.json"),
            exercise.folder.join("given.json"),
        )
        .unwrap();
        let files = ["Cargo.toml", "src/api.rs"].map(|name| {
            let path = format!("exercises/why-distribute/request-reply/{name}");
            (name.to_owned(), show(release, &path))
        });
        assert_eq!(given::exported(exercise), Some(files.into()));
    }
}
