//! `rename` and `remove`: everything follows, nothing else changes, and all of it can be undone.

use std::process::Command;

use testkit::Course;

const SUMMARY: &str = "\
# Summary

- [Basics](basics/index.md)
  - [Doubling](basics/doubling.md)
  - [Doubts](basics/doubts.md)
- [Beyond](beyond/index.md)
  - [Tripling](beyond/tripling.md)
";

const PAGE: &str = "\
# Doubling

{{#exercise doubling}}

See [the chapter](index.md), [tripling](../beyond/tripling.md) and [this box](#exercise_doubling). Run `cargo checker
run doubling`, and write in `exercises/basics/doubling/src/lib.rs`. Doubling is easy, and `doubling` is a name.

{{#include img/two.svg}}
";

const INDEX: &str = "\
# Basics

{{#quiz basics}}

| page | what |
|---|---|
| [Doubling](doubling.md) | an exercise |
| [Doubts](doubts.md) | an exercise |

The run shows how [doubling](doubling.md#exercise_doubling) fails:

{{#trace doubling/small_numbers wrong=adds}}

After doubling come the basics of `basics`, and then doubling again.
";

const PROGRESS: &str = "\
format = 1
current = \"doubling\"

[exercise.doubling]
attempts = 3
best = 4
hints = 0
";

const LOCK: &str = "\
version = 4

[[package]]
name = \"doubling\"
version = \"0.1.0\"

[[package]]
name = \"doubling-solution\"
version = \"0.1.0\"

[[package]]
name = \"doubts\"
version = \"0.1.0\"
";

const TRACE: &str = r#"{"format":2,"nodes":["n0"],"calls":[],"spans":[],"violation":null,"end":2000,"events":[],"messages":[]}"#;

/// The small course in git, with a book, a quiz, a recorded run and the author's own progress.
fn course() -> Course {
    let course = Course::new();
    let quiz = include_str!("../../tests/fixtures/quiz/second.toml");
    let trace = "trace = \"doubling/small_numbers wrong=adds\"\ntags =";
    course
        .write(".gitignore", "/target\n/.faultline\n")
        .write(".faultline/progress.toml", PROGRESS)
        .write("Cargo.lock", LOCK)
        .write("book/src/SUMMARY.md", SUMMARY)
        .write("book/src/basics/index.md", INDEX)
        .write("book/src/basics/doubling.md", PAGE)
        .write("book/src/basics/doubts.md", "# Doubts\n")
        .write("book/src/basics/img/two.svg", "<svg/>\n")
        .write("book/src/beyond/index.md", "# Beyond\n")
        .write("book/src/beyond/tripling.md", "Like [doubling](../basics/doubling.md).\n")
        .write("book/traces/doubling/small_numbers--adds.json", TRACE)
        .write("exercises/basics/quiz.toml", quiz.replacen("tags =", trace, 1))
        .write(
            "docs/curriculum.md",
            "**Basics**\n\n| ideas | page | exercises |\n|---|---|---|\n| two | [basics/index.md](../book/src/basics/index.md) | doubling, doubts |\n",
        );
    git(&course, &["init", "-q"]);
    commit(&course);
    course
}

fn git(course: &Course, arguments: &[&str]) -> String {
    let mut git = Command::new("git");
    git.args(["-c", "user.name=a", "-c", "user.email=a@example.org"]);
    let output = git.args(arguments).current_dir(course.path("")).output();
    String::from_utf8(output.unwrap().stdout).unwrap()
}

fn commit(course: &Course) {
    git(course, &["add", "-A"]);
    git(course, &["commit", "-qm", "A course"]);
}

/// What git sees of the changes since the last commit: the files, and the lines that are new or gone in files that stay.
fn changes(course: &Course) -> String {
    git(course, &["add", "-A"]);
    let diff = |rest: &[&str]| git(course, &[&["diff", "--cached", "-M30%"], rest].concat());
    let lines = diff(&["-U0", "--no-color", "--diff-filter=d"]);
    let lines = lines.lines().filter(|line| {
        line.starts_with(['+', '-']) && !line.starts_with("--- ") && line != &"+++ /dev/null"
    });
    let lines: String = lines.map(|line| format!("{line}\n")).collect();
    let files = diff(&["--name-status"]);
    let files = files.lines().map(|line| {
        // How similar two files are does not matter.
        let (kind, paths) = line.split_once('\t').unwrap_or(("", line));
        format!("{} {}\n", &kind[..1], paths.replace('\t', " → "))
    });
    files.collect::<String>() + &lines
}

/// Every check holds but one: this course has no simulator, so its runs cannot be recorded.
fn assert_sound(course: &Course, exercise: &str) {
    let verified = course.run(&["verify", exercise]);
    let failed = verified.lines().filter(|line| line.contains('✗'));
    let failed: Vec<&str> = failed.map(str::trim).take(2).collect();
    let summary = "Fix the items marked ✗, then run the command again.";
    assert_eq!(failed[0], "✗ recordings: failed", "{verified}");
    assert!(failed[1].ends_with(summary), "{verified}");
}

/// Runs two commands, of which the second undoes the first. Returns what the first said and did.
fn there_and_back(there: &[&str], back: &[&str]) -> String {
    let course = course();
    let told = course.run(there);
    let changed = changes(&course);
    assert_sound(&course, back[1]);
    let told_back = course.run(back);
    assert_eq!(changes(&course), "", "{told_back}");
    assert_eq!(course.read(".faultline/progress.toml"), PROGRESS);
    format!("{told}\n{changed}")
}

#[test]
fn an_exercise_is_renamed_everywhere_and_back() {
    let told = there_and_back(
        &["rename", "doubling", "twice"],
        &["rename", "twice", "doubling"],
    );
    insta::assert_snapshot!("rename", told);
}

#[test]
fn an_exercise_moves_to_another_chapter_and_back() {
    let told = there_and_back(
        &["rename", "doubling", "beyond/two-times"],
        &["rename", "two-times", "basics/doubling"],
    );
    insta::assert_snapshot!("rename-moves", told);
}

#[test]
fn a_comment_that_reveals_an_exercise_follows_its_name() {
    let course = course();
    let comments = |id: &str| {
        format!(
            "<!-- reveals: doubts, {id} (doubling is shown) -->\n\
             // reveals: {id}\n\
             This reveals: doubling is easy.\n"
        )
    };
    course.write("notes.txt", comments("doubling"));

    course.run(&["rename", "doubling", "twice"]);
    assert_eq!(course.read("notes.txt"), comments("twice"));
}

#[test]
fn a_chapter_is_renamed_and_back() {
    let course = course();
    let told = course.run(&["rename", "basics", "first-steps"]);
    assert_sound(&course, "doubling");
    course.run(&["rename", "first-steps", "basics"]);
    assert_eq!(changes(&course), "");
    insta::assert_snapshot!("rename-chapter", told);
}

#[test]
fn what_is_removed_can_be_had_back() {
    let course = course();
    let mut told = course.run(&["remove", "doubling"]);
    told += &changes(&course);
    let kept = course.path(".faultline/backups/doubling-1/.");
    let copied = Command::new("cp")
        .arg("-r")
        .arg(kept)
        .arg(course.path(""))
        .status();
    assert!(copied.unwrap().success());
    assert_eq!(changes(&course), "");
    assert_eq!(course.read(".faultline/progress.toml"), PROGRESS);
    insta::assert_snapshot!("remove", told);
}

#[test]
fn an_exercise_that_continues_it_follows() {
    let course = course();
    let tripling = "exercises/beyond/tripling/exercise.toml";
    let parts = Course::in_parts();
    course
        .restore(&parts, "exercises/beyond")
        .restore(&parts, "solutions/beyond");
    commit(&course);
    let mut told = course.run(&["rename", "doubling", "twice"]);
    assert!(course.read(tripling).contains("\ncontinues = \"twice\"\n"));
    course.run(&["rename", "twice", "doubling"]);
    assert_eq!(changes(&course), "");
    told += &course.run(&["remove", "doubling"]);
    told += &course.run(&["stub", "--check"]);
    assert!(!course.read(tripling).contains("continues"));
    insta::assert_snapshot!("continues", told);
}

#[test]
fn what_is_not_committed_is_removed_only_by_force() {
    let course = course();
    course.write("exercises/basics/doubling/src/lib.rs", "mine");
    let refused = course.run(&["remove", "basics"]);
    assert!(course.path("exercises/basics").exists());
    let forced = course.run(&["remove", "basics", "--force"]);
    assert!(!course.path("exercises/basics").exists());
    let kept = ".faultline/backups/basics-1/exercises/basics/doubling/src/lib.rs";
    assert_eq!(course.read(kept), "mine");
    assert_eq!(course.read("docs/curriculum.md"), "");
    insta::assert_snapshot!("remove-forced", format!("{refused}\n{forced}"));
}

#[test]
fn names_that_cannot_be_are_refused_and_nothing_changes() {
    let course = course();
    course.write("solutions/beyond/left-over/notes.txt", "kept");
    commit(&course);
    let mut told = String::new();
    for arguments in [
        &["rename", "doublign", "twice"][..],
        &["rename", "doubl", "twice"],
        &["rename", "doubling", "Twice"],
        &["rename", "doubling", "doubts"],
        &["rename", "doubling", "doubling"],
        &["rename", "doubling", "beyond"],
        &["rename", "doubling", "beyon/twice"],
        &["rename", "doubling", "beyond/left-over"],
        &["rename", "basics", "beyond"],
        &["rename", "basics", "beyond/basics"],
        &["remove", "doubl"],
    ] {
        told += &format!("> {}\n{}\n", arguments.join(" "), course.run(arguments));
    }
    assert_eq!(changes(&course), "");
    insta::assert_snapshot!("rename-refused", told);
}

#[test]
fn what_was_done_by_hand_is_found_and_removed() {
    let course = course();
    course
        .remove("exercises/basics/doubling")
        .replace("course.toml", "\"doubling\", ", "")
        .write("book/traces/doubts/small_numbers--adds.json", "{}\n");
    let verified = course.run(&["verify", "doubts"]);
    let (_, left) = verified
        .split_once("\nleft over\n")
        .unwrap_or(("", &verified));
    let exported = course.run(&["export", "--students", "../students"]);
    let removed = course.run(&["remove", "basics/doubling"]);
    insta::assert_snapshot!("left-over", [left, &exported, &removed].join("\n"));
}

#[test]
fn questions_follow_their_page_and_outlive_it() {
    let course = Course::with_lessons();
    git(&course, &["init", "-q"]);
    for (command, lesson, times) in [
        (&["rename", "basics", "first"][..], "lesson = \"first/", 3),
        (
            &["rename", "doubts", "beyond/qualms"],
            "lesson = \"beyond/qualms.md",
            2,
        ),
        (&["remove", "qualms"], "lesson =", 1),
    ] {
        commit(&course);
        let told = course.run(command);
        let quiz = course.read("exercises/first/quiz.toml");
        assert_eq!(quiz.matches(lesson).count(), times, "{told}");
        assert_eq!(quiz.matches("[[questions]]").count(), 4);
        assert_eq!(pages::check::check(&course.path("")), Ok(()));
    }
}

#[test]
fn a_private_question_does_not_become_public_when_its_page_is_removed() {
    let course = Course::with_lessons();
    let page = "book/src/basics/doubts.md";
    course.write(page, format!("<!-- private -->\n{}", course.read(page)));
    git(&course, &["init", "-q"]);
    commit(&course);

    let told = course.run(&["remove", "doubts"]);
    let quiz = course.read("exercises/basics/quiz.toml");
    assert_eq!(quiz.matches("basics/doubts.md").count(), 2, "{told}");
    assert!(told.contains("exercises/basics/quiz.toml"), "{told}");
}
