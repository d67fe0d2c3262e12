//! Today's programs, used as readers and instructors used a release, and with the files that they kept.
#![cfg(unix)]

mod desk;

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use desk::{Desk, ID, text};
use releases::{
    ALL_FIXTURES_SINCE, ATTEMPTS_SINCE, GRADING_SINCE, LAST_RELEASE, RELEASES, decisions, fixture,
    program, show, since, term,
};
use serde_json::Value;

fn stored(release: &str, name: &str) -> String {
    text(fixture(release, name))
}

/// The JSON values at the start of a text.
fn values(text: &str) -> Vec<Value> {
    let values = serde_json::Deserializer::from_str(text).into_iter();
    values.map_while(Result::ok).collect()
}

/// The paths of all fields, with their types, and with the values that scripts branch on.
fn fields(value: &Value, path: &str) -> BTreeSet<String> {
    let is_a_choice = [".status", ".outcome", ".exit-code"].map(|end| path.ends_with(end));
    match value {
        Value::Object(object) => object
            .iter()
            .flat_map(|(key, value)| fields(value, &format!("{path}.{key}")))
            .collect(),
        Value::Array(array) => array
            .iter()
            .flat_map(|value| fields(value, &format!("{path}[]")))
            .collect(),
        Value::Null => BTreeSet::new(),
        _ if is_a_choice.contains(&true) => [format!("{path} = {value}")].into(),
        Value::Bool(_) => [format!("{path}: flag")].into(),
        Value::Number(_) => [format!("{path}: number")].into(),
        Value::String(_) => [format!("{path}: text")].into(),
    }
}

/// Which fields a plan or a trace has depends on the run that the search finds. `files.rs` checks their formats.
fn assert_fields(now: &str, release: &str, name: &str) {
    let [now, then] = [now, &stored(release, name)].map(|text| fields(&values(text)[0], ""));
    let is_of_a_run =
        |field: &&String| field.contains(".plan.faults[]") || field.contains(".trace.");
    let gone: Vec<_> = then
        .difference(&now)
        .filter(|field| !is_of_a_run(field))
        .collect();
    assert!(gone.is_empty(), "{name} of {release} had {gone:#?}");
}

#[test]
fn reports_keep_their_fields_and_commands_their_exit_codes() {
    let desk = Desk::new();
    let check = |name: &str, code| {
        let report = desk.run("run request-reply --format json", code);
        assert_fields(&report, LAST_RELEASE, name);
    };
    check("stub.json", 1);
    desk.edit("not Rust");
    check("malformed.json", 3);
    desk.edit(&stored(LAST_RELEASE, "submission.rs"));
    check("broken.json", 1);
    desk.edit(&term::solution(LAST_RELEASE, ID));
    desk.run("run request-reply", 0);
    desk.run("run no-such-exercise", 2);
    desk.write("course.toml", "not TOML");
    desk.run("list", 4);
}

/// The fields that hold text for people, which may be reworded.
const WORDING: [&str; 3] = [".output", ".suspect.reason", "report.messages"];

/// The numbers of formats, which rise with a step in the changelog.
const FORMATS: &str = ".format";

/// The fields that depend on which failing run the search finds, or on where its story starts.
const SEARCH: [&str; 12] = [
    ".effort",
    ".hint",
    ".told",
    ".story.broken",
    ".story.diagram",
    ".faults",
    ".operations",
    ".story.place.text",
    ".story.plan.random",
    ".story.run",
    ".story.trace",
    ".suspect.event",
];

/// The places at which `now` lacks a value of `then`.
fn differences(now: &Value, then: &Value, path: &str, unpinned: &[&str]) -> Vec<String> {
    match (now, then) {
        _ if now == then || unpinned.iter().any(|end| path.ends_with(end)) => Vec::new(),
        (Value::Object(_), Value::Object(then)) => then
            .iter()
            .flat_map(|(key, then)| {
                differences(&now[key], then, &format!("{path}.{key}"), unpinned)
            })
            .collect(),
        (Value::Array(now), Value::Array(then)) if now.len() == then.len() => now
            .iter()
            .zip(then)
            .flat_map(|(now, then)| differences(now, then, &format!("{path}[]"), unpinned))
            .collect(),
        _ => vec![format!("{path}: expected {then}, got {now}")],
    }
}

fn assert_values(now: &str, release: &str, name: &str) {
    // The test's chapter has another name.
    let then = stored(release, name);
    let [now, then] = [now, &then].map(|text| values(&text.replace("why-distribute", "released")));
    let search = SEARCH.iter().filter(|_| name == "broken.json");
    let unpinned: Vec<&str> = WORDING
        .iter()
        .chain(search)
        .chain([&FORMATS])
        .copied()
        .collect();
    let changed = differences(&now[0], &then[0], "report", &unpinned);
    assert!(changed.is_empty(), "{name} of {release}: {changed:#?}");

    let scenarios = then[0]["scenarios"].as_array().into_iter().flatten();
    for (index, scenario) in scenarios.enumerate() {
        if !scenario["timeline"]["suspect"].is_null() {
            assert_suspect(&now[0]["scenarios"][index]);
        }
    }
}

/// `suspect` is the callback to read first. The releases' submission neither panics nor breaks an
/// assertion, so that is the one with the wrong response.
fn assert_suspect(scenario: &Value) {
    let timeline = &scenario["timeline"];
    assert_ne!(timeline["suspect"]["reason"].as_str().unwrap(), "");

    let trace = &scenario["detail"]["story"]["trace"];
    let event = &trace["events"][timeline["suspect"]["event"].as_u64().unwrap() as usize];
    let kind = event["what"]["kind"].as_str().unwrap();
    assert!(
        ["start", "request", "deliver", "timer"].contains(&kind),
        "{event} is not a callback"
    );

    let mut rows = timeline["rows"].as_array().unwrap().iter();
    let wrong = rows.find(|row| row["is-wrong"] == true).unwrap();
    let node = &trace["nodes"][event["node"].as_u64().unwrap() as usize];
    assert_eq!((&event["at"], node), (&wrong["at"], &wrong["node"]));
}

#[test]
fn the_same_exercise_and_code_give_the_same_values() {
    let desk = Desk::new();
    let release = LAST_RELEASE;
    let folder = format!("exercises/why-distribute/{ID}");
    for file in releases::files(release, &folder) {
        desk.write(
            &file.replace("why-distribute", "released"),
            &show(release, &file),
        );
    }
    let check = |name, code| {
        assert_values(
            &desk.run("run request-reply --format json", code),
            release,
            name,
        );
    };
    check("stub.json", 1);
    desk.edit("not Rust");
    check("malformed.json", 3);
    desk.edit(&stored(release, "submission.rs"));
    check("broken.json", 1);
}

#[test]
fn a_second_assignment_adds_to_the_totals() {
    let release = ALL_FIXTURES_SINCE;
    let folder = tempfile::tempdir().unwrap();
    let printed = term::grade(|| program("class"), release, folder.path()).unwrap();
    assert!(!printed[0].contains("gradebook now has"), "{printed:?}");
    assert!(printed[1].contains("gradebook now has"), "{printed:?}");
    let written = |name| text(folder.path().join("grades").join(name));
    assert_eq!(written("grades.csv"), stored(release, "term/grades.csv"));
    let score = |text: String| values(&text)[0]["score"].as_f64().unwrap();
    assert_eq!(
        score(written("gradescope/ada.json")),
        score(stored(release, "term/gradescope/ada.json"))
    );
}

#[test]
fn the_results_of_a_term_give_the_same_reports() {
    for release in since(ALL_FIXTURES_SINCE) {
        let folder = tempfile::tempdir().unwrap();
        fs::copy(
            fixture(release, "term/roster.json"),
            folder.path().join("roster.json"),
        )
        .unwrap();
        let mut merge = program("class");
        merge.args(["grade", "merge"]).arg(fixture(release, "term"));
        merge.arg("--course-secret").arg(fixture(".", "secret"));
        releases::run(merge.arg("--out").arg(folder.path()), 0).unwrap();
        let written = |name| text(folder.path().join(name));
        for name in ["grades.jsonl", "grades.csv"] {
            assert_eq!(written(name), stored(release, &format!("term/{name}")));
        }
        assert_values(
            &written("gradescope/ada.json"),
            release,
            "term/gradescope/ada.json",
        );
    }
}

/// Merges a release's term into a copy of itself, and returns the `attempts.json` that this writes.
fn attempts_after_merge(release: &str) -> Value {
    let (term, folder) = (fixture(release, "term"), tempfile::tempdir().unwrap());
    for name in ["attempts.json", "grades.jsonl", "roster.json"] {
        fs::copy(term.join(name), folder.path().join(name)).unwrap();
    }

    let mut merge = program("class");
    merge.args(["grade", "merge"]).arg(term);
    merge.arg("--course-secret").arg(fixture(".", "secret"));
    releases::run(merge.arg("--out").arg(folder.path()), 0).unwrap();
    values(&text(folder.path().join("attempts.json"))).remove(0)
}

#[test]
fn a_gradebook_keeps_its_attempts_whole() {
    for release in since(ATTEMPTS_SINCE) {
        let before = values(&stored(release, "term/attempts.json")).remove(0);
        let after = attempts_after_merge(release);
        assert!(after["run"].as_u64() > before["run"].as_u64());
        assert_eq!(after["exercises"], before["exercises"]);

        // A merge silently ignores a part's attempts if their seal no longer matches.
        assert_eq!(after["seal"], before["seal"]);
    }
}

#[test]
fn an_owners_table_and_decisions_give_the_same_grades() {
    for release in since(decisions::SINCE) {
        let folder = tempfile::tempdir().unwrap();
        let class = decisions::Class::new(|| program("class"), release, folder.path()).unwrap();
        let grades = folder.path().join("grades");
        for name in decisions::FILES {
            let file = fixture(release, &format!("decided/{name}"));
            fs::copy(file, grades.join(name)).unwrap();
        }
        // Nothing says when Bob handed in, which a release may have ignored.
        let decided = stored(release, "decided/decisions.csv");
        if decided.contains(",hold,") {
            class.grade(&[], 0).unwrap();
        } else {
            class.grade(&[], 5).unwrap();
            class.record("bob cy --hold no").unwrap();
        }
        assert_eq!(
            text(grades.join("grades.csv")),
            stored(release, "decided/grades.csv")
        );

        let now = text(grades.join("decisions.csv"));
        for (now, then) in now.lines().zip(decided.lines()) {
            assert!(now.starts_with(then), "{release}: {now}");
        }
    }
}

/// A story without the command that replays it, which says where its plan is.
fn without_command(story: &str) -> Vec<&str> {
    story
        .lines()
        .filter(|line| line.trim() != "Replay" && !line.contains("cargo checker replay"))
        .collect()
}

#[test]
fn a_kept_plan_shows_its_failure_again() {
    let desk = Desk::new();
    for release in RELEASES {
        desk.edit(&stored(release, "submission.rs"));
        let plan = stored(release, "plan.json");
        let scenario = values(&plan)[0]["scenario"].as_str().unwrap().to_owned();
        desk.write("kept.json", &plan);
        let story = desk.run("replay request-reply --plan kept.json", 1);
        assert!(
            story.starts_with("✗ ") && story.contains("Expected"),
            "{story}"
        );
        desk.write("kept.json", &format!("\u{feff}{plan}"));
        assert_eq!(desk.run("replay request-reply --plan kept.json", 1), story);

        let saved = format!("target/faultline/{ID}-{scenario}.plan.json");
        desk.write(&saved, &plan);
        let by_name = format!("replay request-reply --scenario {scenario}");
        for command in ["replay request-reply", &by_name] {
            let again = desk.run(command, 1);
            assert!(!again.contains("kept.json"), "{again}");
            assert_eq!(without_command(&again), without_command(&story));
        }
        fs::remove_file(desk.folder.join(saved)).unwrap();
    }
}

#[test]
fn a_rounded_plan_never_passes_in_silence() {
    let desk = Desk::new();
    desk.edit(&stored(RELEASES[0], "submission.rs"));
    let original = values(&stored(RELEASES[0], "plan.json")).remove(0);
    let replay = |plan: &Value, code| {
        desk.write("kept.json", &plan.to_string());
        desk.run("replay request-reply --plan kept.json", code)
    };
    // As JavaScript prints it.
    let round =
        |number: &mut Value| *number = values(&number.as_f64().unwrap().to_string()).remove(0);
    let mut plan = original.clone();
    for fault in plan["faults"].as_array_mut().unwrap() {
        round(&mut fault["message"]["contents"]);
    }
    assert_ne!(plan, original);
    assert!(replay(&plan, 1).contains("arrives twice"));
    round(&mut plan["random"]);
    assert!(replay(&plan, 4).contains("the numbers in this plan were rounded"));
    plan["faults"] = Value::Array(Vec::new());
    assert!(replay(&plan, 0).contains("`random` in this plan looks rounded"));
}

#[test]
fn a_plan_that_is_saved_today_survives_rounding() {
    let desk = Desk::new();
    desk.edit(&stored(RELEASES[0], "submission.rs"));
    desk.write("kept.json", &stored(RELEASES[0], "plan.json"));
    let told = desk.run("replay request-reply --plan kept.json", 1);
    let kept: simulator::plan::Plan =
        serde_json::from_str(&stored(RELEASES[0], "plan.json")).unwrap();
    let mut plan = serde_json::json!(kept.for_file());
    let round =
        |number: &mut Value| *number = values(&number.as_f64().unwrap().to_string()).remove(0);
    round(&mut plan["random"]);
    round(&mut plan["faults"][0]["message"]["contents"]);
    let rounded: simulator::plan::Plan = serde_json::from_value(plan.clone()).unwrap();
    assert!(rounded.random != kept.random && rounded.seed() == kept.random);
    desk.write("kept.json", &plan.to_string());
    assert_eq!(desk.run("replay request-reply --plan kept.json", 1), told);
}

#[test]
fn a_secret_word_gives_the_same_seeds() {
    let desk = Desk::new();
    desk.edit(&stored(GRADING_SINCE, "submission.rs"));
    let story = |record: &str| Some(values(record).pop()?["verdict"]["detail"].take());
    let then = story(&stored(GRADING_SINCE, "record.jsonl")).unwrap();
    let record = desk.folder.join("record.jsonl");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.env("FAULTLINE_RECORD", &record);
    cargo.env("FAULTLINE_SECRET", "a-secret-word");
    cargo.env("FAULTLINE_SEED", then["run"]["seed"].to_string());
    let test = "test --package request-reply --test grade -- --exact a_call_is_carried_out_once";
    let (_, printed) = desk.output(cargo, test);
    let now = story(&fs::read_to_string(record).unwrap_or_default()).expect(&printed);
    assert!(then["plan"]["random"].is_u64());
    assert_eq!(now["plan"]["random"], then["plan"]["random"]);
}

#[test]
fn class_results_merge_to_the_same_gradebook() {
    let desk = Desk::new();
    desk.write("secret", &stored(".", "secret"));
    for release in RELEASES {
        desk.write("part/grades.jsonl", &stored(release, "grades.jsonl"));
        desk.run("grade merge part --course-secret secret", 0);
        let written = |name: &str| text(desk.folder.join("grades").join(name));
        for name in ["grades.jsonl", "grades.csv"] {
            assert_eq!(written(name), stored(release, name), "{name} of {release}");
        }
        assert_fields(&written("gradescope/ada.json"), release, "gradescope.json");
        assert_values(&written("gradescope/ada.json"), release, "gradescope.json");
    }
}
