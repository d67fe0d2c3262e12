//! Builds, verdicts and the book's outline are reused, but never after a change that could affect them.
#![cfg(unix)]

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

use testkit::Scratch;

const PASSED: i32 = 0;
const BROKEN: i32 = 1;
const EXERCISE: &str = "exercises/basics/answer";

/// A course that logs which programs start. The reader's answer comes from a module. The path replaces the checker.
struct Observed(Scratch, Option<PathBuf>);

impl Observed {
    fn new() -> Observed {
        let course = Observed(Scratch::new(60), None);
        let log = course.0.root().join("log");
        let script = format!(
            "#!/bin/sh\necho cargo >> {log:?}\nexec {:?} \"$@\"\n",
            env!("CARGO")
        );
        course.0.write("cargo", &script);
        fs::set_permissions(
            course.0.root().join("cargo"),
            fs::Permissions::from_mode(0o755),
        )
        .unwrap();
        let note = format!(
            r#"std::io::Write::write_all(&mut std::fs::File::options().append(true).open({log:?}).unwrap(), b"suite\n").unwrap()"#
        );
        course.write(
            "src/lib.rs",
            &format!("mod value;\npub fn answer() -> u32 {{ {note}; value::get() }}\n"),
        );
        // The first build writes the lock file, and so is not recorded.
        for _ in 0..2 {
            course.answer("42");
            course.expect(PASSED, "cargo suite");
        }
        course.expect(PASSED, "");
        course
    }

    fn write(&self, file: &str, text: &str) {
        self.0.write(&format!("{EXERCISE}/{file}"), text);
    }

    fn replace(&self, file: &str, old: &str, new: &str) {
        let text = fs::read_to_string(self.0.root().join(EXERCISE).join(file)).unwrap();
        assert!(text.contains(old), "{text}");
        self.write(file, &text.replace(old, new));
    }

    fn answer(&self, body: &str) {
        self.write(
            "src/value.rs",
            &format!("pub fn get() -> u32 {{ {body} }}\n"),
        );
    }

    /// The exit code, the programs that started, and the report.
    fn run(&self, options: &[&str], variables: &[(&str, &str)]) -> (i32, String, String) {
        // A file that changes in the tick of the clock in which a build begins counts as changed during the build.
        let changed = || {
            self.0.write("log", "\n");
            self.0
                .root()
                .join("log")
                .metadata()
                .unwrap()
                .modified()
                .unwrap()
        };
        let before = changed();
        while changed() == before {}
        let mut command = self.0.checker(&["run", "answer"]);
        if let Some(program) = &self.1 {
            command = with_program(&command, program);
        }
        command
            .args(options)
            .env("CARGO", self.0.root().join("cargo"));
        let output = command.envs(variables.iter().copied()).output().unwrap();
        let log = fs::read_to_string(self.0.root().join("log")).unwrap();
        let mut started = Vec::from_iter(log.split_whitespace());
        started.dedup();
        (
            output.status.code().unwrap(),
            started.join(" "),
            String::from_utf8(output.stdout).unwrap(),
        )
    }

    #[track_caller]
    fn expect(&self, code: i32, started: &str) -> String {
        let seen = self.run(&[], &[]);
        assert_eq!((seen.0, &*seen.1), (code, started), "{}", seen.2);
        seen.2
    }

    fn clear_cache(&self) {
        fs::remove_dir_all(self.0.root().join("target/faultline/cache")).unwrap();
    }
}

fn with_program(original: &Command, program: &Path) -> Command {
    let mut command = Command::new(program);
    command.args(original.get_args());
    command.current_dir(original.get_current_dir().unwrap());
    for (name, value) in original.get_envs() {
        match value {
            Some(value) => command.env(name, value),
            None => command.env_remove(name),
        };
    }
    command
}

#[test]
fn a_changed_module_or_suite_is_compiled_without_cargo() {
    let course = Observed::new();
    course.answer("41");
    let report = course.expect(BROKEN, "suite");
    let plan = course
        .0
        .root()
        .join("target/faultline/answer-it_stays_right.plan.json");
    fs::remove_file(&plan).unwrap();
    assert_eq!(course.expect(BROKEN, ""), report);
    assert!(plan.exists());
    course.replace("tests/grade.rs", ", 42)", ", 41)");
    course.expect(PASSED, "suite");
}

/// On macOS, cargo replaces the checker with a copy before every command.
#[test]
#[ignore = "slow: builds a course"]
fn a_copy_of_the_checker_reuses_a_verdict_and_another_checker_does_not() {
    let mut course = Observed::new();
    let folder = tempfile::tempdir().unwrap();
    let copy = folder.path().join("checker");
    course.1 = Some(copy.clone());
    // Both have the same size, and each time the same date.
    for (ending, started) in [("a", "cargo suite"), ("a", ""), ("b", "cargo suite")] {
        let _ = fs::remove_file(&copy);
        // If this process wrote the file, another test's child could inherit it, and it would be too busy to start.
        let script = r#"cp "$0" "$1" && printf "$2" >>"$1" && touch -t 202601010000 "$1""#;
        let mut shell = Command::new("sh");
        shell.args(["-c", script, env!("CARGO_BIN_EXE_checker")]);
        assert!(shell.arg(&copy).arg(ending).status().unwrap().success());
        course.expect(PASSED, started);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn new_files_and_files_with_old_times_count() {
    let course = Observed::new();
    course.answer(r#"include!("../../../../a number")"#);
    for (number, code) in [("41", BROKEN), ("42", PASSED), ("43", BROKEN)] {
        course.0.write("a number", number);
        let file = File::open(course.0.root().join("a number")).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
        course.expect(code, "suite");
    }
    // The same holds if cargo has to do the build.
    for (number, code) in [("42", PASSED), ("43", BROKEN)] {
        course.replace("Cargo.toml", "[lib]", "\n[lib]");
        course.0.write("a number", number);
        let file = File::open(course.0.root().join("a number")).unwrap();
        file.set_modified(SystemTime::UNIX_EPOCH).unwrap();
        course.expect(code, "cargo suite");
    }
    course.answer(r#"std::fs::read_to_string("data").map_or(42, |_| 41)"#);
    course.expect(PASSED, "suite");
    course.write("data", "");
    course.expect(BROKEN, "suite");
}

#[test]
#[ignore = "slow: builds a course"]
fn the_secret_the_seeds_and_the_manifests_count() {
    let course = Observed::new();
    course.answer(
        r#"42 - std::env::vars().filter(|it| it.0.starts_with("FAULTLINE_SE")).count() as u32"#,
    );
    for option in ["--fresh", "--seeds=7"] {
        course.expect(PASSED, "suite");
        assert_eq!(course.run(&[option], &[]).0, BROKEN);
    }
    course.expect(PASSED, "suite");
    course.replace("exercise.toml", "points = 3", "points = 7");
    assert!(course.expect(PASSED, "suite").contains("9/9 points"));
    course.replace("../../../course.toml", "[grading]", "[grading]\nseeds = 7");
    course.expect(BROKEN, "suite");
}

#[test]
#[ignore = "slow: builds a course"]
fn the_environment_and_cargos_settings_count() {
    let course = Observed::new();
    course.answer(
        r#"if cfg!(debug_assertions) && std::env::var("SPOIL").is_err() { 42 } else { 41 }"#,
    );
    course.expect(PASSED, "suite");
    for variable in [
        ("SPOIL", "1"),
        ("RUSTFLAGS", "-Cdebug-assertions=off"),
        ("CARGO_PROFILE_DEV_DEBUG_ASSERTIONS", "false"),
    ] {
        assert_eq!(course.run(&[], &[variable]).0, BROKEN, "{variable:?}");
        course.expect(PASSED, "cargo suite");
    }
    for file in [".cargo/config.toml", "Cargo.toml"] {
        let before = fs::read_to_string(course.0.root().join(file)).unwrap_or_default();
        course.0.write(
            file,
            &format!("{before}[profile.dev]\ndebug-assertions = false\n"),
        );
        course.expect(BROKEN, "cargo suite");
        course.0.write(file, &before);
        course.expect(PASSED, "cargo suite");
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn libraries_build_scripts_and_cargos_variables_are_left_to_cargo() {
    let course = Observed::new();
    course.answer(r#"if option_env!("CARGO_PKG_NAME") == Some("answer") { 42 } else { 41 }"#);
    course.expect(PASSED, "cargo suite");

    course
        .0
        .write("library/Cargo.toml", "[package]\nname = \"library\"\n");
    course.replace(
        "Cargo.toml",
        "[lib]",
        "[dependencies]\nlibrary.path = \"../../../library\"\n[lib]",
    );
    course.answer("library::ANSWER");
    for (number, code) in [(41, BROKEN), (42, PASSED), (43, BROKEN)] {
        course.0.write(
            "library/src/lib.rs",
            &format!("pub const ANSWER: u32 = {number};"),
        );
        course.expect(code, "cargo suite");
    }
    course.expect(BROKEN, "");
    course.write("build.rs", "fn main() {}");
    course.expect(BROKEN, "cargo suite");
    course.expect(BROKEN, "cargo");
}

#[test]
#[ignore = "slow: builds a course"]
fn compile_errors_are_the_same_as_with_cargo() {
    let course = Observed::new();
    for color in ["--color=never", "--color=always"] {
        course.answer("let unused = 1; true");
        let direct = course.run(&[color], &[]);
        course.clear_cache();
        let usual = course.run(&[color], &[]);
        assert_eq!([direct.1, usual.1], ["", "cargo"]);
        assert!(usual.2.contains("mismatched types"), "{}", usual.2);
        assert_eq!((direct.0, direct.2), (usual.0, usual.2));
        course.answer("42");
        course.expect(PASSED, "cargo suite");
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn damaged_entries_and_results_that_may_not_repeat_are_not_used() {
    let course = Observed::new();
    course.replace(
        "../../../target/faultline/cache/answer.verdicts",
        "500",
        "501",
    );
    course.expect(PASSED, "suite");
    for (body, code) in [
        ("std::process::exit(3)", BROKEN),
        ("std::time::Instant::now(); 42", PASSED),
    ] {
        course.answer(body);
        course.expect(code, "suite");
        course.expect(code, "suite");
    }
}

#[test]
fn the_list_follows_the_book() {
    let course = Scratch::new(60);
    course.write("book/src/SUMMARY.md", "- [Lesson](basics/lesson.md)\n");
    for (file, text, expected) in [
        (
            "book/src/basics/lesson.md",
            "**5 minutes.**\n",
            "about 15 minutes",
        ),
        (
            "book/src/basics/lesson.md",
            "**20 minutes.**\n",
            "about 30 minutes",
        ),
        ("book/traces/answer/old.json", "{}", "old.json is not shown"),
        (
            "solutions/basics/gone/Cargo.toml",
            "",
            "gone has no exercise",
        ),
    ] {
        course.write(file, text);
        let listed = course.run(&["list"]).stdout;
        assert!(listed.contains(expected), "{listed}");
        assert_eq!(course.run(&["list"]).stdout, listed);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn a_pass_without_its_extended_search_is_not_reused_as_a_full_pass() {
    use runner::grading::{Graded, Options, Outcome, grader};
    use runner::processes::block_on;

    // The first scenario fails only in its extended search, and the second immediately.
    let scratch = Scratch::new(60);
    let answer = r#"if std::env::args().any(|word| word == "it_stays_right") { 41 } else { 1003 }"#;
    scratch.answer("answer", answer);
    let course = course::read(scratch.root()).unwrap();
    let exercise = course::select(&course, "answer").unwrap();
    let usual = Options::new(&course.grading);
    let own_runs_only = Options {
        skips_extended_search: true,
        ..usual.clone()
    };
    let first_passes = async |scenarios: usize, options: &Options| {
        let (root, scenarios) = (&course.root, &exercise.scenarios[..scenarios]);
        match grader::grade_scenarios(root, exercise, scenarios, None, options, &|_| {}).await {
            Ok(Graded::Ran { results, .. }) => results[0].outcome == Outcome::Passed,
            other => panic!("{other:?}"),
        }
    };

    assert!(block_on(first_passes(2, &usual)).unwrap());
    assert!(!block_on(first_passes(1, &usual)).unwrap());
    assert!(block_on(first_passes(1, &own_runs_only)).unwrap());
    assert!(!block_on(first_passes(1, &usual)).unwrap());
}

#[test]
#[ignore = "slow: builds a course"]
fn an_inherited_part_does_not_replace_the_own_runs() {
    let scratch = Scratch::new(60);
    let answer = r#"if std::env::var_os("FAULTLINE_PART").is_some() { 42 } else { 41 }"#;
    scratch.answer("answer", answer);

    let mut run = scratch.checker(&["run", "answer"]);
    let output = run.env("FAULTLINE_PART", "1").output().unwrap();
    assert_eq!(output.status.code(), Some(BROKEN));
}

#[test]
#[ignore = "slow: builds a course"]
fn a_search_that_was_cut_short_is_reported_with_or_without_a_cache() {
    let course = Observed::new();
    course.answer("1004");
    let (_, _, first) = course.run(&[], &[]);
    assert!(first.contains("cut short"), "{first}");
    assert_eq!(course.run(&[], &[]), (PASSED, String::new(), first));

    let cache = "target/faultline/cache";
    fs::remove_dir_all(course.0.root().join(cache)).unwrap();
    course.0.write(cache, "not a folder");
    for (arguments, expected) in [
        (&["run", "answer"][..], "cut short"),
        (&["run", "answer", "--scenario=it_stays_right"], "cut short"),
        (&["run", "--all"], "cut short"),
        (&["run", "answer", "--format=json"], "cost-note"),
        (&["run", "answer", "--format=junit"], "cost-note"),
    ] {
        let output = course.0.checker(arguments).output().unwrap();
        let report = String::from_utf8(output.stdout).unwrap();
        assert!(report.contains(expected), "{arguments:?}: {report}");
    }
}

#[test]
#[ignore = "slow: runs the checker several times"]
fn a_build_without_cargo_keeps_the_names_for_the_stack_of_a_panic() {
    let course = Observed::new();
    course.answer(
        r#"#[inline(never)]
        fn named_function() -> String { std::backtrace::Backtrace::force_capture().to_string() }
        if named_function().contains("named_function") { 42 } else { 0 }"#,
    );
    course.expect(PASSED, "suite");
}
