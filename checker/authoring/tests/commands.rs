//! What authors do: a new exercise is sound, and a broken solution becomes a patch.

#[cfg(unix)]
mod guide;
mod incident;
mod libraries;
mod warnings;

use serde_json::Value;
use std::io::{BufRead, BufReader};
use std::process::Stdio;

use testkit::Course;

/// A course without exercises around the real simulator. Its folder stays, so that a second run compiles less.
fn empty_course(name: &str) -> Course {
    let course = Course::kept(env!("CARGO_TARGET_TMPDIR"), name);
    libraries::share_with(&course);
    course
        .write("course.toml", COURSE)
        .write(
            "book/src/SUMMARY.md",
            "# Summary\n\n[Welcome](welcome.md)\n",
        )
        .write("book/src/welcome.md", "# Welcome\n");
    course
}

const COURSE: &str = "\
# Chapters in the order in which they are taken.
format = 1
title = \"A course\"

[[chapter]]
id = \"queues\"
title = \"Queues\"
exercises = []
";

#[test]
fn a_new_exercise_passes_verify() {
    let course = empty_course("first");
    let told = course.run(&["new", "queues/first-exercise"]);
    assert!(told.starts_with("exit code 0\n"), "{told}");

    // To stay quick, this test leaves an extended search only to the smaller scenario.
    let suite = "exercises/queues/first-exercise/tests/grade.rs";
    course.replace(
        suite,
        ".seeds(1_500)",
        ".seeds(1_500)\n        .extended_search(0)",
    );
    let told = course.run(&["verify"]);
    assert!(told.starts_with("exit code 0\n"), "{told}");
    assert!(told.contains("of 1 exercise: all passed"), "{told}");
}

#[test]
fn a_finished_exercise_becomes_a_project_as_the_error_says() {
    let course = empty_course("converted");
    course.run(&["new", "queues/finished"]);
    let extend = || course.run(&["new", "queues/extended", "--project", "finished"]);
    assert!(extend().contains("make it the first milestone"));

    let [api, contract, manifest] = ["src/api.rs", "contract.md", "exercise.toml"]
        .map(|file| format!("exercises/queues/finished/{file}"));
    let text = course.read(&api);
    let (promises, types) = text.split_once("\n\n").unwrap();
    let milestone = "\n[milestone]\nproject = \"finished\"\n";
    course
        .write(&contract, promises.replace("//! ", "").replace("//!", ""))
        .write(&api, format!("//! The requests and responses.\n\n{types}"))
        .write(&manifest, course.read(&manifest) + milestone);

    for told in [extend(), course.run(&["verify", "--only", "files"])] {
        assert!(told.starts_with("exit code 0\n"), "{told}");
    }
}

/// This is a part of the next test, whose build it shares.
fn verify_counts_what_standard_runs_catch_and_notices_an_ignored_request() {
    let course = empty_course("new");
    course.run(&["new", "queues/counted"]);
    insta::assert_snapshot!("new-standard", course.run(&["verify", "--standard"]));

    let suite = "exercises/queues/counted/tests/grade.rs";
    course
        .replace(
            suite,
            ".despite_faults()",
            ".only(|it| *it == Request::Ask)",
        )
        .replace(
            suite,
            "history.calls()",
            "history.answered().map(|it| it.0)",
        )
        .write(
            suite,
            course.read(suite).replace(".standard()", ".scenario()"),
        );
    let told = course.run(&["verify", "--only=verdicts"]);
    assert!(told.contains("ignores every `Tell`"), "{told}");
    assert!(!told.contains("ignores every `Ask`"), "{told}");
    let told = course.run(&["verify", "--standard"]);
    assert!(told.starts_with("exit code 2\n"), "{told}");
}

/// This is a part of the next test, too.
fn a_new_project_is_sound() {
    let course = empty_course("new");
    course.run(&["new", "queues/store", "--project=store"]);
    course.run(&[
        "new",
        "logs/store-two",
        "--project=store",
        "--new-chapter=Logs",
    ]);
    let told = course.run(&["verify", "store-two", "--only=verdicts"]);
    assert!(told.contains("of 1 exercise: all passed"), "{told}");

    // The first milestone may ignore the requests of the second, but no others.
    course
        .replace(
            "exercises/queues/store/src/api.rs",
            "    Ask,",
            "    Ask, Later, Never,",
        )
        .replace(
            "exercises/logs/store-two/exercise.toml",
            "[milestone]",
            "[milestone]\nrequests = [\"Later\"]",
        )
        .replace(
            "solutions/queues/store/src/lib.rs",
            "Request::Ask =>",
            "_ =>",
        );
    let specification = "exercises/queues/store/tests/specification/mod.rs";
    course
        .replace(specification, "Request::Ask =>", "_ =>")
        .replace(specification, "(Request::Ask, answer)", "(_, answer)");
    for folder in ["wrong", "right", "zero"] {
        course.remove(&format!("solutions/queues/store/{folder}"));
    }
    let told = course.run(&["verify", "store", "--only=verdicts"]);
    assert!(
        told.contains("`Never`") && !told.contains("`Later`"),
        "{told}"
    );
}

#[test]
fn a_new_exercise_is_sound() {
    a_new_project_is_sound();
    verify_counts_what_standard_runs_catch_and_notices_an_ignored_request();
    let course = empty_course("new");
    insta::assert_snapshot!("new-node", course.run(&["new", "queues/outlet"]));
    let function = [
        "new",
        "logs/gaps",
        "--kind",
        "function",
        "--title",
        "Gaps in a log",
        "--new-chapter",
        "Logs",
    ];
    insta::assert_snapshot!("new-function", course.run(&function));
    let listed = [
        course.read("course.toml"),
        course.read("book/src/SUMMARY.md"),
    ]
    .concat();
    insta::assert_snapshot!("new-listed", listed);

    let told = course.run(&["verify"]);
    assert!(told.starts_with("exit code 0\n"), "{told}");
    // The solution's line counts runs and events, which are the templates' own.
    insta::assert_snapshot!("new-verified", told);
    let secrets = ["verify", "outlet", "--secrets", "5"];
    insta::assert_snapshot!("new-secrets", course.run(&secrets));
    insta::assert_snapshot!("new-recorded", course.run(&["wrong", "record"]));
    let told = course.run(&["verify", "gaps"]);
    assert!(told.contains("✓ hints: the records of"), "{told}");
    a_hunt_has_one_right_answer(&course);
    a_run_on_a_page_is_compared(&course);
    a_patch_can_apply_to_another_design(&course);
    a_broken_solution_becomes_a_patch(&course);
    incident::follow(&empty_course("new"));
}

fn a_patch_can_apply_to_another_design(course: &Course) {
    let patch = "solutions/queues/outlet/wrong/shows-the-smallest.patch";
    let right = course.read("solutions/queues/outlet/right/all-numbers.rs");
    let diff = authoring::variants::patch::diff_of(&right, &right.replace(".last()", ".first()"));
    let text = format!(
        "Bug: shows the smallest\nCaught-by: every_node_learns_the_largest_number\nDesign: all-numbers\n{diff}"
    );
    course.write(patch, &text);
    let expect = |arguments: &[&str], words: &str| {
        let told = course.run(arguments);
        assert!(told.contains(words), "{told}");
    };
    expect(
        &["verify", "outlet", "--only=verdicts"],
        "✓ wrong/shows-the-smallest",
    );
    expect(&["wrong", "refresh", "outlet"], "exit code 0");
    assert_eq!(course.read(patch), text);
    course.replace(patch, "all-numbers", "../src/lib");
    expect(&["record", "outlet"], "has no design `../src/lib`");
    course.remove(patch);
}

/// Goes on with the course of the other test, so that nothing has to be built twice.
fn a_hunt_has_one_right_answer(course: &Course) {
    let patch = "solutions/queues/outlet/wrong/takes-the-last.patch";
    let file = "exercises/queues/outlet/hunt.json";
    let unmarked = course.read(patch);
    course.write(
        patch,
        format!("Hunt: The smaller number comes last.\n{unmarked}"),
    );
    let record = || course.run(&["record", "outlet"]);
    let mut told = vec![record(), record()];
    let recorded = course.read(file);
    assert_eq!(recorded.matches("ith that bug").count(), 3, "{recorded}");
    course.write(file, in_format_1(&recorded));
    let verified = course.run(&["verify", "outlet", "--only", "stories"]);
    assert!(
        verified.contains("✓ hunt") && !verified.contains("✗ recordings"),
        "{verified}"
    );
    course.replace(patch, "comes last", "wins");
    told.push(course.run(&["record", "outlet", "--check"]));

    let mut hunt: Value = serde_json::from_str(&course.read(file)).unwrap();
    let case = &mut hunt["cases"][0];
    let survivors = case["survivors"].as_array().unwrap().iter();
    told.extend(survivors.map(|bug| format!("survivor: {}\n", bug["slug"].as_str().unwrap())));
    case["survivors"][0] = case["culprit"].clone();
    course.write(file, serde_json::to_string(&hunt).unwrap());
    let verified = course.run(&["verify", "outlet"]);
    let (_, failed) = verified.split_once("✗ hunt").expect(&verified);
    told.extend(failed.split("  ✓").next().map(str::to_owned));

    course.write(patch, unmarked);
    told.push(record());
    insta::assert_snapshot!("new-hunt", told.concat());
}

/// Goes on with the course of the other test, so that nothing has to be built twice.
fn a_run_on_a_page_is_compared(course: &Course) {
    let scenario = "every_node_learns_the_largest_number";
    let trace = format!("\n{{{{#trace outlet/{scenario} wrong=one-is-enough}}}}\n");
    let page = "book/src/queues/outlet.md";
    course.write(page, course.read(page) + &trace);
    course.run(&["record", "outlet"]);
    let told = course.run(&["verify", "outlet"]);
    assert!(told.contains("✓ recordings: up to date"), "{told}");
    let recording = format!("book/traces/outlet/{scenario}--one-is-enough.json");
    course.replace(&recording, "Tell(1)", "Tell(2)");
    let told = course.run(&["verify", "outlet", "--only", "stories"]);
    assert!(told.starts_with("exit code 0\n"), "{told}");
    assert!(told.contains("! recordings"), "{told}");
    let told = course.run(&["verify", "outlet", "--strict"]);
    let (_, told) = told.split_once("\nbook\n").unwrap();
    insta::assert_snapshot!("new-stale-recording", told);
}

/// Goes on with the course of the other test, so that nothing has to be built twice.
fn a_broken_solution_becomes_a_patch(course: &Course) {
    let add = |rest: &[&str]| course.run(&[&["wrong", "add"], rest].concat());
    course.git(&["init", "-q"]);
    course.git(&["add", "exercises", "solutions", "course.toml"]);
    course.git(&["commit", "-qm", "A course"]);
    assert_eq!(
        add(&["waits", "--bug", "it waits"]),
        "exit code 2\n----- stderr -----\nerror: no solution differs from its committed version\nAdd the bug to the \
         `src/lib.rs` of a solution, then run the command again. Or edit\na copy of it, and add `--exercise EXERCISE --from FILE`.\n"
    );

    let solution = "solutions/logs/gaps/src/lib.rs";
    let committed = course.read(solution);
    course.replace(
        solution,
        "if number > self.complete {",
        "if number > self.complete + 1 {",
    );
    let told = add(&[
        "drops-the-next",
        "--bug",
        "it drops the very one that it waits for",
        "--breaks",
        "the number is never lower\nthan it has to be",
    ]);
    insta::assert_snapshot!("wrong-added", told);
    insta::assert_snapshot!(
        "wrong-patch",
        course.read("solutions/logs/gaps/wrong/drops-the-next.patch")
    );
    assert_eq!(course.read(solution), committed);

    // No bug: numbers that are complete are kept as well, and freed by nothing.
    course.replace(
        solution,
        "if number > self.complete {",
        "if number >= self.complete {",
    );
    insta::assert_snapshot!(
        "wrong-not-caught",
        add(&["keeps-one-more", "--bug", "it keeps one more"])
    );
    let edited = course.read(solution);
    assert_ne!(edited, committed, "an edit that is not caught stays");
    course.write(
        "elsewhere.rs",
        committed.replace("self.complete += 1;", "self.complete += one;"),
    );
    course.write(solution, &committed);
    let told = add(&[
        "one",
        "--bug",
        "one",
        "--exercise",
        "gaps",
        "--from",
        "elsewhere.rs",
    ]);
    assert!(told.starts_with("exit code 3\n"), "{told}");
    assert!(
        told.contains("✗ wrong/one: failed\n      it does not compile:"),
        "{told}"
    );
    assert!(
        told.ends_with("Nothing was written. Fix the code, then run the command again.\n"),
        "{told}"
    );
    for (arguments, advice) in [
        (
            ["Waits", "--bug", "x"],
            "Use lowercase letters, digits and single hyphens",
        ),
        (
            ["drops-the-next", "--bug", "x"],
            "Choose another name, or remove it first.",
        ),
    ] {
        course.write(solution, &edited);
        let told = add(&arguments);
        assert!(
            told.starts_with("exit code 2\n") && told.contains(advice),
            "{told}"
        );
    }
    assert_eq!(
        add(&["waits", "--bug", "x", "--breaks", "it waits"]),
        "exit code 2\n----- stderr -----\nerror: `exercises/logs/gaps/src/api.rs` has no promise with the words of `--breaks`\n\
         Quote all or part of one promise, word for word:\n  - All messages up to this number have arrived.\n  - The next \
         message has not arrived, so the number is never lower than it has to be.\n"
    );
}

#[test]
fn before_the_first_commit_a_bug_has_nothing_to_be_compared_with() {
    let course = Course::new();
    let add = ["wrong", "add", "waits", "--bug", "it waits"];
    let mut told = course.run(&add);
    course.git(&["init", "-q"]);
    course.git(&["add", "course.toml", "solutions/basics"]);
    course.git(&["commit", "-qm", "A course"]);
    told += &course.run(&add);
    insta::assert_snapshot!("wrong-uncommitted", told);
}

#[test]
fn names_that_cannot_be_are_refused_and_nothing_is_written() {
    let course = empty_course("refused");
    course.write("solutions/queues/left-over/notes.txt", "kept");
    let before = course.read("course.toml");
    let mut told = String::new();
    for arguments in [
        &["outlet"][..],
        &["queues/Outlet"],
        &["Queues/outlet"],
        &["queue/outlet"],
        &["elections/bully"],
        &["queues/outlet", "--new-chapter", "Queues"],
        &["queues/left-over"],
    ] {
        told += &format!("> new {}\n", arguments.join(" "));
        told += &course.run(&[&["new"], arguments].concat());
        told += "\n";
    }
    insta::assert_snapshot!("new-refused", told);
    assert_eq!(course.read("course.toml"), before);
    assert!(!course.path("exercises").exists());
}

#[test]
fn a_course_without_a_simulator_is_told_what_is_missing() {
    let told = Course::new().run(&["new", "basics/halving"]);
    insta::assert_snapshot!("new-without-simulator", told);
}

#[test]
fn stub_writes_what_differs_and_check_writes_nothing() {
    let course = Course::new();
    let file = "exercises/basics/doubts/src/lib.rs";
    let stub = course.read(file);
    course.write(file, "old");
    let checked = course.run(&["stub", "--check"]);
    assert_eq!(course.read(file), "old");
    let written = course.run(&["stub"]);
    assert_eq!(course.read(file), stub);
    let again = course.run(&["stub", "--check", "doubts"]);
    insta::assert_snapshot!("stub", format!("{checked}\n{written}\n{again}"));
}

#[test]
fn a_stub_is_formatted_even_if_a_region_shortens_a_literal() {
    let course = Course::new();
    let solution = "solutions/basics/doubts/src/lib.rs";
    let literal = "
/// A range.
pub fn all() -> std::ops::Range<u8> {
    std::ops::Range {
        start: 0,
        // BEGIN SOLUTION
        // STUB: end: 0,
        end: 9,
        // END SOLUTION
    }
}
";
    course.write(solution, course.read(solution) + literal);
    course.run(&["stub", "doubts"]);
    let stub = course.read("exercises/basics/doubts/src/lib.rs");
    assert!(stub.contains("Range { start: 0, end: 0 }"), "{stub}");
    let checked = course.run(&["stub", "--check", "doubts"]);
    assert!(checked.starts_with("exit code 0"), "{checked}");
}

#[test]
fn a_save_is_verified_again() {
    let course = Course::new();
    let mut command = course.command(&["verify", "doubling", "--watch"]);
    let mut running = command
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(running.stdout.take().unwrap())
        .lines()
        .map(Result::unwrap);
    let mut until_it_waits = || {
        let round: Vec<String> = lines
            .by_ref()
            .take_while(|line| !line.starts_with("Waiting"))
            .collect();
        round.iter().rev().find(|line| !line.is_empty()).cloned()
    };
    assert_eq!(
        until_it_waits().as_deref(),
        Some("19 checks of 1 exercise: all passed.")
    );
    course.replace(
        "exercises/basics/doubling/exercise.toml",
        "minutes = 10",
        "minute = 10",
    );
    let told = until_it_waits().unwrap();
    assert_eq!(
        told,
        "2 problems in 1 file. Fix them, then run the command again."
    );
    course.replace(
        "exercises/basics/doubling/exercise.toml",
        "minute = 10",
        "minutes = 10",
    );
    assert_eq!(
        until_it_waits().as_deref(),
        Some("19 checks of 1 exercise: all passed.")
    );
    course.replace(
        "solutions/basics/doubling/wrong/adds.patch",
        "Bug: ",
        "Bug: really, ",
    );
    assert_eq!(
        until_it_waits().as_deref(),
        Some("19 checks of 1 exercise: all passed.")
    );
    running.kill().unwrap();
    running.wait().unwrap();
}

/// A hunt as the first releases stored it: with one list of steps, and without reasons.
fn in_format_1(hunt: &str) -> String {
    let mut hunt: Value = serde_json::from_str(hunt).unwrap();
    for case in hunt["cases"].as_array_mut().unwrap() {
        let case = case.as_object_mut().unwrap();
        let lists = ["faults", "operations"].map(|list| case.remove(list).unwrap());
        let steps = lists.iter().flat_map(|list| list.as_array().unwrap());
        case.insert("steps".to_owned(), steps.cloned().collect());
    }
    serde_json::json!({ "format": 1, "cases": hunt["cases"] }).to_string()
}
