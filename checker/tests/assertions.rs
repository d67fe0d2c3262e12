//! A broken assertion is shown wherever the reader looks, and costs nothing. The reader's own tests
//! open like scenarios.

#![cfg(unix)]

mod first_course;

use std::path::Path;
use std::process::Command;

use serde_json::Value;
use testkit::{Course, Tmux};

const ASK: &str = "ctx.send(SERVER, Message::Ask);";
/// False, because a kiosk asks again later.
const ASSERTION: &str = "ctx.assert_agreed(\"asked at\", (), ctx.now());";
const HEADLINE: &str = "Your assertion that \"asked at\" has only one value is broken.";

const OWN_TESTS: &str = "
use ask_again::{Peer, api::Request};
use simulator::{NodeId, Scenario, ms, scenario};

fn cluster() -> Scenario<Peer> {
    scenario(|id| if id.index() == 0 { Peer::server(5) } else { Peer::kiosk() }).nodes(2)
}

mod outage {
    use super::*;

    #[test]
    fn my_call_is_answered() {
        cluster().check(|sim| {
            sim.isolate(NodeId::new(0));
            assert!(sim.ask(NodeId::new(1), Request::HowMuch, ms(900)).is_ok(), \"no answer\");
        });
    }
}

#[test]
fn my_strict_test() {
    cluster().fail_on_assertions().without_witnesses().check(|sim| {
        sim.isolate(NodeId::new(0));
        let _ = sim.ask(NodeId::new(1), Request::HowMuch, ms(900));
    });
}

#[test]
fn my_plain_test() {}
";

struct Reader {
    course: Course,
    folder: String,
    solution: String,
}

fn target() -> &'static Path {
    Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap()
}

impl Reader {
    fn new(name: &str) -> Reader {
        let (course, _) = first_course::copy(name);
        let solution = course.read(&format!("solutions/{name}/ask-again/src/lib.rs"));
        let reader = Reader {
            course,
            folder: format!("exercises/{name}/ask-again"),
            solution: runner::stub::without_api_path(&solution),
        };
        reader.write("src/lib.rs", &reader.solution);
        reader
    }

    fn write(&self, file: &str, text: &str) {
        self.course.write(&format!("{}/{file}", self.folder), text);
    }

    fn add_assertion(&self) {
        assert!(self.solution.contains(ASK));
        self.write(
            "src/lib.rs",
            &self.solution.replace(ASK, &format!("{ASSERTION} {ASK}")),
        );
    }

    /// Makes the exercise a project, with a guide whose second step is far from both of its ends.
    fn add_guide(&self) {
        let filler = "Text.\n\n".repeat(30);
        let guide = format!(
            "# Path 1: asking\n\n## Step 1: Begin\n\n{filler}## Step 2: Ask\n\n<details class=\"spoiler\">\n\n\
             So **ask only once**<!-- asserted: asked at -->.\n\n</details>\n\n{filler}{filler}"
        );
        let contents = "# Summary\n\n- [Ask again](why-distribute/ask-again.md)\n- [Path 1: asking](paths/path-1.md)\n";
        let page = "# Ask again\n\nFollow [the guide](../paths/path-1.md).\n";
        self.write("contract.md", "Ask again.\n");
        self.course
            .write("book/src/SUMMARY.md", contents)
            .write("book/src/why-distribute/ask-again.md", page)
            .write("book/src/paths/path-1.md", guide);
    }

    /// Returns what a command prints, which must end with this exit code.
    #[track_caller]
    fn run(&self, line: &str, code: i32) -> String {
        let (program, arguments) = match line.strip_prefix("cargo ") {
            Some(arguments) => (env!("CARGO"), arguments),
            None => (env!("CARGO_BIN_EXE_checker"), line),
        };
        let mut command = Command::new(program);
        command
            .args(arguments.split(' '))
            .current_dir(self.course.path(""));
        let output = command.env("CARGO_TARGET_DIR", target()).output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert_eq!(output.status.code(), Some(code), "{printed}");
        printed
    }

    fn json(&self) -> Value {
        let printed = self.run("run --format json", 0);
        serde_json::Deserializer::from_str(&printed)
            .into_iter()
            .next()
            .unwrap()
            .unwrap()
    }
}

#[track_caller]
fn assert_has(text: &str, wanted: &[&str]) {
    assert!(wanted.iter().all(|part| text.contains(part)), "{text}");
}

#[test]
#[ignore = "needs tmux"]
fn a_false_invariant_is_shown_first_and_changes_no_result() {
    let reader = Reader::new("assertions");
    let without = reader.json();
    reader.add_assertion();
    let mut with = reader.json();
    let assertion = with.as_object_mut().unwrap().remove("broken-assertion");
    assert_eq!(assertion.unwrap()["name"], "asked at");
    assert_eq!(with, without);

    // This verdict comes from the cache.
    for command in ["run", "replay", "run --deep=1"] {
        let printed = reader.run(command, 0);
        assert!(printed.starts_with(&format!("✗ {HEADLINE}")), "{printed}");
        assert_eq!(printed.matches(" states ").count(), 2, "{printed}");
        assert_has(&printed, &[ASSERTION]);
    }
    assert_has(
        &reader.run("cargo test --test grade", 0),
        &["breaks an assertion", " states "],
    );

    let variable = format!("CARGO_TARGET_DIR={}", target().display());
    let tmux = Tmux::watch(&reader.course.path(""), &[&variable]);
    tmux.shows(&[], &[HEADLINE, ASSERTION, "3/3 points"]);
    drop(tmux);

    reader.write("src/lib.rs", &reader.solution);
    assert!(!reader.run("run", 0).contains("assertion"));
}

#[test]
#[ignore = "needs tmux"]
fn a_broken_assertion_leads_to_its_rule_in_a_guide() {
    let reader = Reader::new("guided");
    reader.add_guide();
    reader.add_assertion();

    let printed = reader.run("run", 0);
    assert_has(
        &printed,
        &[
            "Rule      Ask only once.",
            "Guide     Path 1, step 2 states it.",
            "book/src/paths/path-1.md:69",
        ],
    );
    let rule = &reader.json()["broken-assertion"]["rule"];
    assert_eq!(rule["place"], "Path 1, step 2");

    let variable = format!("CARGO_TARGET_DIR={}", target().display());
    let tmux = Tmux::watch(&reader.course.path(""), &[&variable]);
    tmux.shows(&[], &["Rule: Ask only once.", "press p", "3/3 points"]);
    let page = tmux.shows(&["p"], &["So ask only once"]);
    assert!(page.starts_with("## Step 2: Ask"), "{page}");
}

#[test]
#[ignore = "slow"]
fn the_readers_own_tests_open_like_scenarios() {
    let reader = Reader::new("own-scenarios");
    reader.write("tests/mine.rs", OWN_TESTS);
    let printed = reader.run("cargo test --test mine", 101);
    assert_has(&printed, &["2 passed; 1 failed"]);

    let plan = printed
        .lines()
        .find_map(|line| line.strip_prefix("  Plan      "));
    std::fs::copy(plan.unwrap(), reader.course.path("plan.json")).unwrap();
    for command in [
        "replay",
        "replay --scenario my_call",
        "replay --plan plan.json",
        "run --scenario my_call",
    ] {
        assert_has(
            &reader.run(command, 1),
            &[
                "✗ no answer",
                "call HowMuch",
                "--scenario outage::my_call_is_answered",
            ],
        );
    }
    assert_has(
        &reader.run("run --scenario my_", 2),
        &["several of your tests"],
    );
    assert_has(
        &reader.run("run --scenario my_plain", 2),
        &["cargo test -p ask-again my_plain_test"],
    );

    assert_has(
        &reader.run("run --scenario a_call_survives_lost", 0),
        &["passes"],
    );
    assert!(!reader.course.path(".faultline/progress.toml").exists());

    reader.add_assertion();
    assert_has(
        &reader.run("cargo test --test mine my_strict", 101),
        &["Assertion \"asked at\""],
    );
    assert_has(
        &reader.run("run --scenario my_call", 1),
        &[&format!("! {HEADLINE}"), "✗ no answer"],
    );
}
