//! Today's commands use the files that a release kept for a reader or an instructor.
#![cfg(unix)]

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::Path;

use checker::submission::MilestoneList;
use releases::{WORK_FILES_SINCE, fixture, program, run, show, since, unpack, write};
use tempfile::TempDir;

fn text(path: &Path) -> String {
    fs::read_to_string(path).unwrap()
}

/// The last commit of this project, without git.
fn copy_of_the_course() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    unpack("HEAD", &[], folder.path());
    folder
}

/// Runs a program of today's in `course`, and returns what it prints.
fn run_in(course: &Path, package: &str, arguments: &str) -> String {
    let mut command = program(package);
    run(command.args(arguments.split(' ')).current_dir(course), 0).unwrap()
}

#[test]
fn a_submission_keeps_its_milestones() {
    for release in since(WORK_FILES_SINCE) {
        let file = File::open(fixture(release, "submission.zip")).unwrap();
        let mut archive = zip::ZipArchive::new(file).unwrap();
        let name = MilestoneList::beside("exercises/why-distribute/database/src/lib.rs").unwrap();
        let list = io::read_to_string(archive.by_name(&name).unwrap()).unwrap();
        assert_eq!(
            MilestoneList::parse(&list).unwrap(),
            ["database", "database-replicated"]
        );
    }
}

#[test]
fn a_remembered_selection_opens_whole() {
    for release in since(WORK_FILES_SINCE) {
        let (course, students) = (copy_of_the_course(), tempfile::tempdir().unwrap());
        let (file, stored) = (
            course.path().join("export.toml"),
            fixture(release, "export.toml"),
        );
        fs::copy(&stored, &file).unwrap();

        // This writes the selection again, as it was read.
        let export = format!("export --remember --students {}", students.path().display());
        run_in(course.path(), "authoring", &export);
        assert_eq!(text(&file), text(&stored));

        let exported = course::read(students.path()).unwrap();
        let ids = Vec::from_iter(exported.exercises().map(|exercise| &exercise.id));
        assert_eq!(ids, ["raft-election", "raft-log"]);
    }
}

#[test]
fn a_backup_is_listed_with_its_time_and_can_be_restored() {
    for release in since(WORK_FILES_SINCE) {
        let course = copy_of_the_course();
        let files: BTreeMap<String, String> =
            serde_json::from_str(&text(&fixture(release, "backup.json"))).unwrap();
        let backup = course.path().join(".faultline/backups/database-1");
        for (name, text) in &files {
            write(&backup.join(name), text).unwrap();
        }

        let index: serde_json::Value = serde_json::from_str(&files[".backup.json"]).unwrap();
        let time = index["time"].as_str().unwrap().replace('T', " ");
        // Without a name, the command lists the backups in an error.
        let mut list = program("checker");
        list.args(["solution", "database", "--restore"]);
        let list = list.current_dir(&course).output().unwrap().stderr;
        let list = String::from_utf8(list).unwrap();
        assert!(list.contains(time.trim_end_matches('Z')), "{list}");

        let restore = "solution database --restore database-1 --yes";
        run_in(course.path(), "checker", restore);
        let code = course
            .path()
            .join("exercises/why-distribute/database/src/lib.rs");
        assert_eq!(text(&code), files["src/lib.rs"]);
    }
}

#[test]
fn a_supplied_file_is_restored_from_the_originals() {
    let contract = "exercises/why-distribute/request-reply/src/api.rs";
    for release in since(WORK_FILES_SINCE) {
        let course = copy_of_the_course();
        let originals = course.path().join(".faultline-originals.json");
        fs::copy(fixture(release, "originals.json"), originals).unwrap();
        write(&course.path().join(contract), "// Edited.\n").unwrap();

        run_in(
            course.path(),
            "checker",
            "reset request-reply src/api.rs --yes",
        );
        assert_eq!(text(&course.path().join(contract)), show(release, contract));
    }
}

#[test]
fn a_gradebook_still_tells_an_edited_table_from_its_own() {
    for release in since(WORK_FILES_SINCE) {
        let term = fixture(release, "term");
        for (edit, expected_copies) in [("", 0), ("cy,3,3,6\n", 1)] {
            let out = tempfile::tempdir().unwrap();
            for name in ["grades.jsonl", "roster.json", "written.json"] {
                fs::copy(term.join(name), out.path().join(name)).unwrap();
            }
            let table = text(&term.join("grades.csv")) + edit;
            write(&out.path().join("grades.csv"), &table).unwrap();

            let mut merge = program("class");
            merge.args(["grade", "merge"]).arg(&term);
            merge.arg("--course-secret").arg(fixture(".", "secret"));
            run(merge.arg("--out").arg(out.path()), 0).unwrap();

            let names = fs::read_dir(out.path())
                .unwrap()
                .map(|entry| entry.unwrap().file_name());
            let copies = names.filter(|name| name.to_string_lossy().starts_with("grades-edited-"));
            assert_eq!(copies.count(), expected_copies, "{release}");
        }
    }
}
