//! Decisions that come after the work has been graded.

use std::fs;

use super::*;

const STRICT: &str = "--due 2026-10-01~23:59~America/New_York --count on-time";

#[derive(Clone)]
pub struct Upload {
    pub number: usize,
    /// Separated by spaces.
    pub students: String,
    /// Such as `10-01 12:00`.
    pub time: String,
    pub code: Option<String>,
}

/// Writes a download from Gradescope.
pub fn gradescope(office: &Office, folder: &str, uploads: &[Upload]) {
    let mut list = String::new();
    for upload in uploads {
        let name = format!("submission_{}", upload.number);
        match &upload.code {
            Some(code) => office.write(&format!("{folder}/{name}/lib.rs"), code),
            None => office.write(&format!("{folder}/{name}/README.md"), "Not yet."),
        }
        list += &format!("{name}:\n  :submitters:\n");
        for student in upload.students.split(' ') {
            list += &format!("  - :name: {student}\n    :email: {student}@example.edu\n");
        }
        list += &format!("  :created_at: 2026-{}:00.000000000 -04:00\n", upload.time);
    }
    office.write(&format!("{folder}/submission_metadata.yml"), list);
}

/// Ada and Bo are three days late. Di and Ed have a draft on time, and the rest a day late.
fn class(draft: &str, finished: &str) -> Office {
    let upload = |number, students: &str, day: &str, code: &str| Upload {
        number,
        students: students.to_owned(),
        time: format!("{day} 12:00"),
        code: Some(code.to_owned()),
    };
    let uploads = [
        upload(1, "ada", "10-04", finished),
        upload(2, "bo", "10-04", finished),
        upload(3, "di ed", "09-30", draft),
        upload(4, "di ed", "10-02", finished),
    ];
    let office = Office::new();
    gradescope(&office, "1", &uploads);
    office
}

/// The same, graded, with work that takes no time. See [`Office::counted`].
fn graded_class() -> Office {
    let office = class(&broken("draft"), &broken("final"));
    office.ask(&format!("@1 {STRICT}"), 0);
    office
}

fn extend(office: &Office, student: &str, day: u8) -> String {
    office.ask(
        &format!("decide {student}@example.edu --due 2026-10-0{day}~America/New_York"),
        0,
    )
}

impl Office {
    /// Deletes the rows of `decisions.csv` that contain this text.
    pub fn delete_decisions(&self, text: &str) {
        let rows = self.read("grades/decisions.csv");
        if rows.contains(text) {
            let others = rows.split_inclusive('\n').filter(|row| !row.contains(text));
            self.write("grades/decisions.csv", others.collect::<String>());
        }
    }

    /// The mark of each student's [`broken`] work, or `-` if none was graded.
    fn counted(&self) -> String {
        let mark = |line: &Line| {
            let work = class::gradebook::kept(&self.path("grades"), line.basis.file.as_ref()?)?;
            Some(work.root.split('"').nth(1)?.to_owned())
        };
        let marks = self
            .lines()
            .into_iter()
            .map(|line| mark(&line).unwrap_or("-".to_owned()));
        marks.collect::<Vec<_>>().join(" ")
    }

    /// Pastes the first command that a run has suggested into a shell.
    fn follow(&self, said: &str) {
        let (_, rest) = said.split_once("cargo checker ").unwrap();
        let end = rest.find("/grades").unwrap() + "/grades".len();
        let script = format!("\"$0\" {}", rest[..end].replace(" \\ ", " "));
        let (code, said) = self.run(&["sh", "-c", &script], "");
        assert_eq!(code, 0, "{script}: {said}");
    }

    fn page(&self, student: &str) -> String {
        self.read(&format!("grades/feedback/ask-again/{student}.html"))
    }
}

#[test]
fn a_regrade_applies_an_extension_and_its_withdrawal_without_the_download() {
    let office = class(&broken("draft"), &full());
    office.ask(&format!("@1 {STRICT}"), 0);
    fs::remove_dir_all(office.path("1")).unwrap();

    let said = extend(&office, "ada", 9);
    assert_says(&said, "Not regraded yet: ada@example.edu, in");
    assert!(!said.contains("up to date"), "{said}");
    office.follow(&said);
    assert_eq!(
        office.grades()[..2],
        ["ada@example.edu,3", "bo@example.edu,0"]
    );

    office.delete_decisions("ada");
    assert_says(&office.ask("--regrade", 0), "3 points before, 0 now");
    assert_says(&office.ask("decide", 0), "up to date");
}

#[test]
fn an_extension_before_the_deadline_of_the_class_holds_and_is_named() {
    const WARNING: &str = "Warning: ada@example.edu has until 2026-10-03";
    let office = graded_class();
    assert!(!extend(&office, "ada", 3).contains("Warning"));

    let said = office.ask("@1 --due 2026-10-05~America/New_York", 0);
    assert_eq!(office.counted(), "- final final final");
    assert_says(&said, WARNING);
    assert_says(&extend(&office, "ada", 3), WARNING);

    office.follow(&said);
    assert!(!office.ask("--regrade", 0).contains("Warning"));
    assert_eq!(office.counted(), "final final final final");
}

#[test]
fn an_extension_for_one_member_of_a_team_holds_and_the_others_are_named() {
    const WARNING: &str = "does not cover the rest of their team: ed@example.edu.";
    let office = graded_class();
    assert_says(&extend(&office, "di", 3), WARNING);

    let said = office.ask("@1", 0);
    assert_eq!(office.counted(), "- - final draft");
    assert_says(&said, WARNING);
    assert_says(
        &office.page("ed@example.edu"),
        "your attempt of 2026-09-30 12:00:00 -04:00.</p><ul><li>A newer attempt (2026-10-02 \
         12:00:00 -04:00) does not count, because it was handed in after the deadline.",
    );
    assert_says(
        &office.page("di@example.edu"),
        "a later attempt replaced it",
    );

    office.follow(&said);
    assert!(!office.ask("--regrade", 0).contains("Warning"));
    assert_eq!(office.counted(), "- - final final");
}

#[test]
fn a_suggested_command_works_for_any_name() {
    let office = Office::new();
    office.write(
        "grades/decisions.csv",
        "student,exercise,due\n,,2026-10-05\n",
    );
    office.follow(&office.ask("decide Al~O'Neil~$HOME --due 2026-10-03", 0));
    assert!(
        !office
            .ask("decide bo --due 2026-10-09", 0)
            .contains("Warning")
    );
}

#[test]
fn results_without_their_attempts_ask_for_the_download() {
    let office = graded_class();
    // Releases up to 0.1.4 did not write this file.
    let forget = || fs::remove_file(office.path("grades/attempts.json")).unwrap();
    forget();
    assert!(!office.ask("--regrade", 0).contains("DOWNLOAD"));

    assert_says(&extend(&office, "ada", 9), "Download needed: ada");
    extend(&office, "di", 3);
    assert_says(
        &office.ask("--regrade", 5),
        "Download needed: ada@example.edu; di@example.edu, in",
    );

    // The extensions were there before the upgrade.
    forget();
    let said = office.ask("--regrade", 5);
    assert_says(&said, "Download needed: ada@example.edu, in");
    assert_says(&said, "Check: di@example.edu, in");
    assert!(!office.ask("@1 --regrade", 0).contains("DOWNLOAD"));
    assert_eq!(office.counted(), "final - final draft");

    // Ada may have an attempt that was on time, so she does not get a zero.
    forget();
    office.delete_decisions("ada");
    assert_says(&office.ask("--regrade", 5), "Download needed: ada");
    assert_eq!(office.counted(), "final - final draft");
}

#[test]
fn lost_work_is_named_and_a_damaged_list_of_attempts_changes_nothing() {
    let office = graded_class();
    fs::remove_dir_all(office.path("grades/work")).unwrap();
    extend(&office, "ada", 9);
    assert_says(
        &office.ask("--regrade", 5),
        "Download needed: ada@example.edu, in",
    );

    let before = office.lines();
    office.write("grades/attempts.json", "{\"format\": 1");
    assert_says(&office.ask("@1", 2), "attempts.json` is damaged");
    assert_eq!(office.lines(), before);
}

#[test]
fn a_merge_keeps_the_attempts_that_are_sealed() {
    let office = class(&broken("draft"), &broken("final"));
    for shard in 1..=2 {
        office.grade(
            &format!("@1 {STRICT} --exercise ask-again --shard {shard}/2 --out @part-{shard}"),
            0,
        );
    }
    office.grade("merge @part-1 @part-2 --out @grades", 0);
    office.ask("--regrade --count latest", 0);
    assert_eq!(office.counted(), "final final final final");

    fs::remove_dir_all(office.path("grades")).unwrap();
    for file in ["part-1/attempts.json", "part-2/attempts.json"] {
        office.write(file, office.read(file).replace("10-04", "09-04"));
    }
    office.grade("merge @part-1 @part-2 --out @grades", 0);
    office.ask("--regrade", 0);
    assert_eq!(office.counted(), "- - draft draft");
}

#[test]
fn a_regrade_brings_back_no_removed_student_and_no_reassigned_attempt() {
    let office = graded_class();
    office.ask("@1 --owners @owners.csv --dry-run", 0);
    office.assign(|path| (path == "submission_4").then(|| "di@example.edu".to_owned()));
    office.ask("@1 --owners @owners.csv", 0);
    let lines = office.read("grades/grades.jsonl");
    office.write("grades/grades.jsonl", lines.split_once('\n').unwrap().1);

    office.ask("--regrade --count latest", 0);
    assert_eq!(office.counted(), "final final draft");
}

#[test]
fn an_extension_on_canvas_undoes_no_correction_and_can_be_withdrawn() {
    let office = Office::new();
    office.write("1/marshbo_LATE_1002_50002_lib.rs", broken("late"));
    office.write("1/vancedi_LATE_1003_50003_lib.rs", broken("late"));
    office.write("marshbo_1002/lib.rs", broken("mailed"));
    office.ask("@1 --count on-time", 0);
    office.ask("@marshbo_1002", 0);

    office.ask("decide marshbo_1002 vancedi_1003 --due 2026-10-09", 0);
    office.ask("@1", 0);
    assert_eq!(office.counted(), "mailed late");
    office.delete_decisions("2026-10-09");
    office.ask("--regrade", 0);
    assert_eq!(office.counted(), "mailed -");
}

#[test]
fn an_extension_that_admits_an_unclear_attempt_asks_for_a_look() {
    let office = Office::new();
    let unclear = zipped(&[("a.rs", broken("a")), ("b.rs", broken("b"))]);
    office.write("1/Lab_ada_attempt_2026-09-20-12-00-00_lib.rs", full());
    office.write("2/Lab_ada_attempt_2026-10-04-12-00-00_work.zip", unclear);
    office.ask(&format!("@1 {STRICT}"), 0);
    office.ask("@2", 0);

    office.ask("decide ada --due 2026-10-09", 0);
    assert_says(&office.ask("--regrade", 5), "Unclear: ada,");
    assert_eq!(office.grades(), ["ada,3"]);
    assert_says(&office.page("ada"), "because it was unclear");

    office.ask("@2 --take ada=work.zip/b.rs", 0);
    office.ask("--regrade", 0);
    assert_eq!(office.counted(), "b");
}

#[test]
fn a_regrade_keeps_the_marks_of_a_deadline_that_was_not_remembered() {
    let office = class(&broken("draft"), &broken("final"));
    office.ask("@1 --due 2026-10-03", 0);
    let before = office.lines();
    office.ask("--regrade", 0);
    assert_eq!(office.lines(), before);

    office.ask("@1 --due 2026-10-03", 0);
    assert_eq!(office.read("grades/replaced.jsonl"), "");
}

#[test]
fn a_worksheet_that_comes_later_marks_the_work_as_late() {
    let office = Office::new();
    office.write("1/Ada Quill_2001_assignsubmission_file/lib.rs", broken(""));
    office.write(
        "1.csv",
        worksheet(&["2001,Ada Quill,a@example.edu,,Friday, 2 October 2026, 9:02 AM"]),
    );
    office.ask("@1 --due 2026-10-01", 0);
    assert_says(
        &office.ask("@1 --due 2026-10-01 --roster @1.csv", 0),
        "Late: Ada Quill",
    );
}

#[test]
fn a_time_can_be_corrected_after_grading() {
    let office = graded_class();
    office.ask("@1 --owners @owners.csv --dry-run", 0);
    office.write(
        "owners.csv",
        office.read("owners.csv").replace("10-02", "09-02"),
    );
    office.ask("@1 --owners @owners.csv", 0);
    office.ask("--regrade --count latest", 0);
    assert_eq!(office.counted(), "final final draft draft");
}

#[test]
fn a_group_can_be_formed_and_dissolved_after_grading() {
    let office = Office::new();
    office.write("1/ada/lib.rs", broken("joint"));
    office.ask("@1/ada", 0);
    office.follow(&office.ask("decide ada bo --group blue", 0));
    assert_eq!(office.counted(), "joint joint");

    office.delete_decisions("blue");
    assert_says(&office.ask("--regrade", 0), "Withdrawn: bo,");
    assert_eq!(office.counted(), "joint");
}

#[test]
fn the_gradebooks_of_all_releases_survive_a_decision() {
    let fixtures = grading::root().join("checker/dev/releases/tests/fixtures");
    let releases = fs::read_dir(fixtures)
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let files = releases
        .flat_map(|release| ["grades.jsonl", "term/grades.jsonl"].map(|name| release.join(name)));
    let gradebooks: Vec<String> = files
        .filter_map(|file| fs::read_to_string(file).ok())
        .collect();
    assert!(gradebooks.len() >= 8);

    for released in gradebooks {
        let office = Office::new();
        office.write("grades/grades.jsonl", &released);
        assert_says(
            &office.grade("decide ada --due 2026-10-09 --out @grades", 0),
            "up to date",
        );
        assert_eq!(office.read("grades/grades.jsonl"), released);
    }
}
