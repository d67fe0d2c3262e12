//! A verdict is about the code on disk, whatever its dates, the environment, other copies of the
//! course and earlier compilers have done.
//!
//! `SEED` chooses the edits, restored files and canceled builds.
#![cfg(unix)]

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

use checker::linked::{Built, Program};
use runner::grading::{self, Build, cancellable};
use runner::processes::block_on;
use rustix::process::{Pid, Signal, kill_process};
use testkit::{Scratch, Tmux};

const EXERCISE: &str = "exercises/basics/answer";
const CODE: &str = "exercises/basics/answer/src/lib.rs";

/// The scratch course's suite wants this answer, and reports any other.
const RIGHT: u32 = 42;

fn code(body: impl std::fmt::Display) -> String {
    format!("pub mod api;\npub fn answer() -> u32 {{ {body} }}\n")
}

/// Writes a file as `mv` or `cp -p` restores a backup: it is older than every build.
fn restore(course: &Scratch, file: &str, text: &str) {
    course.write(file, text);
    let file = File::open(course.root().join(file)).unwrap();
    let long_ago = SystemTime::UNIX_EPOCH + Duration::from_secs(1_000_000_000);
    file.set_modified(long_ago).unwrap();
}

fn append(course: &Scratch, file: &str, text: &str) {
    let before = fs::read_to_string(course.root().join(file)).unwrap_or_default();
    course.write(file, &(before + text));
}

fn write_script(course: &Scratch, file: &str, text: &str) {
    course.write(file, text);
    fs::set_permissions(course.root().join(file), fs::Permissions::from_mode(0o755)).unwrap();
}

/// A course whose builds are recorded from the first one on, because it has its lock file.
fn course() -> Scratch {
    let course = Scratch::with_stubs();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.arg("generate-lockfile").current_dir(course.root());
    assert!(cargo.output().unwrap().status.success());
    course
}

/// The answer that the suite got, according to the command's report.
#[track_caller]
fn answer_in(mut command: Command) -> u32 {
    let output = command.output().unwrap();
    if output.status.success() {
        return RIGHT;
    }

    let report = String::from_utf8_lossy(&output.stdout);
    let Some((_, rest)) = report.split_once("it is ") else {
        panic!("no verdict: {output:?}");
    };
    let mut words = rest.split(|letter: char| !letter.is_ascii_digit());
    words.next().unwrap().parse().unwrap()
}

fn run_command(course: &Scratch, variables: &[(&str, &str)]) -> Command {
    let mut command = course.checker(&["run", "answer"]);
    command.envs(variables.iter().copied());
    command
}

#[track_caller]
fn grade(course: &Scratch, variables: &[(&str, &str)]) -> u32 {
    answer_in(run_command(course, variables))
}

/// Grades with an environment that no earlier grading had.
#[track_caller]
fn grade_in_a_new_terminal(course: &Scratch) -> u32 {
    grade(course, &[("WINDOWID", &format!("{:?}", Instant::now()))])
}

#[test]
fn a_restored_file_is_graded_in_a_new_terminal() {
    let course = course();
    for answer in [RIGHT, 41, RIGHT] {
        restore(&course, CODE, &code(answer));
        assert_eq!(grade_in_a_new_terminal(&course), answer);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn the_backup_of_a_reset_is_graded_when_it_is_moved_back() {
    let course = course();
    course.answer("answer", "42");
    assert_eq!(grade_in_a_new_terminal(&course), RIGHT);
    assert_eq!(course.run(&["reset", "answer", "--yes"]).code, Some(0));
    assert_eq!(course.run(&["run", "answer"]).code, Some(1));

    let backups = walkdir::WalkDir::new(course.root().join(".faultline/backups"));
    let mut files = backups.into_iter().flatten().map(|file| file.into_path());
    let backup = files.find(|file| file.extension() == Some("rs".as_ref()));
    fs::rename(backup.unwrap(), course.root().join(CODE)).unwrap();
    assert_eq!(grade_in_a_new_terminal(&course), RIGHT);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_link_counts_with_the_contents_that_it_leads_to() {
    for linked in ["src/lib.rs", "src"] {
        let course = course();
        let link = course.root().join(EXERCISE).join(linked);
        for answer in [RIGHT, 41] {
            restore(&course, &format!("{answer}/src/lib.rs"), &code(answer));
            restore(&course, &format!("{answer}/src/api.rs"), "");
        }

        for answer in [RIGHT, 41, RIGHT] {
            let _ = fs::remove_file(&link).or_else(|_| fs::remove_dir_all(&link));
            symlink(course.root().join(format!("{answer}/{linked}")), &link).unwrap();
            assert_eq!(grade_in_a_new_terminal(&course), answer);
        }
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn libraries_and_the_inputs_of_build_scripts_count_too() {
    // The course's own libraries are in `checker`.
    for folder in ["library", "checker/library"] {
        let course = course();
        course.write(&format!("{folder}/Cargo.toml"), "package.name = 'library'");
        let dependency = format!("[dependencies]\nlibrary.path = '../../../{folder}'\n");
        append(&course, &format!("{EXERCISE}/Cargo.toml"), &dependency);
        course.write(CODE, &code("library::ANSWER"));
        for answer in [RIGHT, 41, RIGHT] {
            let library = format!("pub const ANSWER: u32 = {answer};");
            restore(&course, &format!("{folder}/src/lib.rs"), &library);
            assert_eq!(grade(&course, &[]), answer, "{folder}");
        }
    }

    let course = course();
    let script = r#"fn main() {
        println!("cargo::rerun-if-changed=number");
        let generated = std::env::var("OUT_DIR").unwrap() + "/number";
        std::fs::write(generated, std::fs::read("number").unwrap()).unwrap();
    }"#;
    course.write(&format!("{EXERCISE}/build.rs"), script);
    course.write(
        CODE,
        &code(r#"include!(concat!(env!("OUT_DIR"), "/number"))"#),
    );
    for answer in [RIGHT, 41, RIGHT] {
        restore(&course, &format!("{EXERCISE}/number"), &answer.to_string());
        assert_eq!(grade(&course, &[]), answer);
    }
}

/// Two courses with the same build folder, which `setting` names.
fn copies(setting: &str) -> [Scratch; 2] {
    let copies = [course(), course()];
    let shared = copies[0].root().join("shared");
    for copy in &copies {
        copy.write(".cargo/config.toml", &format!("{setting} = {shared:?}\n"));
    }
    copies
}

#[test]
#[ignore = "slow: builds a course"]
fn copies_that_share_a_build_folder_get_their_own_verdicts() {
    for setting in ["build.target-dir", "build.build-dir"] {
        let [solved, unsolved] = copies(setting);
        restore(&unsolved, CODE, &code(41));
        solved.write(CODE, &code(RIGHT));
        for _ in 0..2 {
            assert_eq!(grade(&solved, &[]), RIGHT, "{setting}");
            assert_eq!(grade(&unsolved, &[]), 41, "{setting}");
        }

        let progress = checker::progress::read(unsolved.root()).unwrap();
        assert!(!progress.record("answer").passed());
    }
}

fn passes(build: Build) -> bool {
    let Build::Ready { suite } = build else {
        panic!("{build:?}");
    };
    Command::new(suite).output().unwrap().status.success()
}

#[test]
#[ignore = "slow: builds a course"]
fn another_copy_cannot_replace_a_suite_while_it_runs() {
    let [solved, unsolved] = copies("build.target-dir");
    let build = |copy: &Scratch, answer: u32| {
        copy.write(CODE, &code(answer));
        grading::build(copy.root(), "answer", false, &|_| {}).unwrap()
    };
    let (first, second) = (build(&solved, RIGHT), build(&unsolved, 41));
    assert_eq!([passes(first), passes(second)], [true, false]);
}

#[test]
#[ignore = "slow: builds a course"]
fn replay_and_single_scenarios_use_the_code_on_disk() {
    let course = course();
    course.write(CODE, &code(40));
    assert_eq!(grade(&course, &[]), 40);

    let commands = [
        &["replay", "answer"][..],
        &["run", "answer", "--scenario=it_stays_right"],
        &["run", "answer", "--deep=1"],
    ];
    for (answer, arguments) in (50..).zip(commands) {
        restore(&course, CODE, &code(answer));
        let mut command = course.checker(arguments);
        command.env("WINDOWID", answer.to_string());
        assert_eq!(answer_in(command), answer, "{arguments:?}");
    }
}

/// `play`, `debrief`, `sabotage` and the debugger build like this.
#[test]
#[ignore = "slow: builds a course"]
fn a_build_with_other_options_uses_the_code_on_disk() {
    let course = course();
    let options = ["--config=profile.dev.debug=false"];
    for answer in [RIGHT, 41] {
        restore(&course, CODE, &code(answer));
        let build = cancellable::build_with(course.root(), "answer", &options, false, &|_| {});
        assert_eq!(passes(block_on(build).unwrap().unwrap()), answer == RIGHT);
    }
}

/// `live` builds like this.
#[test]
#[ignore = "slow: builds a course"]
fn a_linked_program_uses_the_code_and_the_adapter_on_disk() {
    let scratch = course();
    scratch.write("checker/room/Cargo.toml", "package.name = 'room'");
    scratch.write("checker/room/src/lib.rs", "");
    let adapter = scratch.root().join("adapter");
    let main =
        format!("fn main() {{ print!(\"{{}} {{}}\", answer::answer(), include!({adapter:?})); }}");
    let course = course::read(scratch.root()).unwrap();
    let program = Program {
        package: "room",
        exercise: course::select(&course, "answer").unwrap(),
        main: &main,
    };

    for (answer, adapted) in [(1, 1), (2, 1), (2, 2)] {
        restore(&scratch, CODE, &code(answer));
        restore(&scratch, "adapter", &adapted.to_string());
        let Built::Ready(program) = program.build(&course, None, false).unwrap() else {
            panic!("it does not compile");
        };
        let printed = Command::new(program).output().unwrap().stdout;
        assert_eq!(printed, format!("{answer} {adapted}").as_bytes());
    }
}

/// Compiles with `$compile`. If the course has a file `late`, the library is finished by `$detach`, and
/// only just before the next build links its suite, or else when that has not happened for a while.
const LATE_COMPILER: &str = r#"
wait_for() { for _ in $(seq 100); do [ -e "$1" ] || sleep 0.02; done; }
out=$(printf '%s\n' "$@" | sed -n '/^--out-dir$/{n;p;}')
finish() { touch started; wait_for linking; cp kept/* "$out"; touch finished; }
case "$*" in
*"--crate-name answer "*)
  $compile "$@" || exit
  if mv late kept 2>/dev/null; then
    cp "$out"/libanswer-* kept
    if [ "$detach" ]; then
      trap '' HUP; set -m; finish </dev/null >/dev/null 2>&1 & wait
    else
      finish
    fi
  fi ;;
*"--crate-name grade "*)
  if [ -e started ]; then touch linking; wait_for finished; fi
  exec $compile "$@" ;;
*) exec $compile "$@" ;;
esac
"#;

fn signal(checker: &std::process::Child, signal: Signal) {
    kill_process(Pid::from_child(checker), signal).unwrap();
}

/// Saves the right answer, cancels its build, and grades a wrong one.
fn grade_after_canceling(course: &Scratch, cancellation: Signal) -> u32 {
    course.write(CODE, &code(40));
    assert_eq!(grade(course, &[]), 40);

    fs::create_dir(course.root().join("late")).unwrap();
    course.write(CODE, &code(RIGHT));
    let mut command = run_command(course, &[]);
    let mut checker = command.stdout(Stdio::null()).spawn().unwrap();
    while checker.try_wait().unwrap().is_none() {
        if course.root().join("started").exists() {
            signal(&checker, cancellation);
        }
        sleep(Duration::from_millis(10));
    }

    course.write(CODE, &code(41));
    grade(course, &[])
}

#[test]
#[ignore = "slow: builds a course"]
fn a_wrapper_cannot_deliver_a_canceled_build() {
    for setting in ["build.rustc-wrapper", "build.rustc-workspace-wrapper"] {
        let course = course();
        let wrapper = format!("#!/usr/bin/env bash\ncompile= detach=yes{LATE_COMPILER}");
        write_script(&course, "wrapper", &wrapper);
        course.write(".cargo/config.toml", &format!("{setting} = './wrapper'"));
        assert_eq!(grade_after_canceling(&course, Signal::INT), 41, "{setting}");
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn the_compiler_of_a_killed_checker_cannot_deliver_its_build() {
    let course = course();
    let compiler = format!("#!/usr/bin/env bash\ncompile=rustc detach={LATE_COMPILER}");
    write_script(&course, "compiler", &compiler);
    course.write(".cargo/config.toml", "build.rustc = './compiler'");
    assert_eq!(grade_after_canceling(&course, Signal::KILL), 41);
    assert!(course.root().join("finished").exists());
}

#[test]
#[ignore = "slow: builds a course"]
fn a_file_that_is_replaced_during_its_build_is_built_again() {
    let course = course();
    let compiler = format!(
        "#!/bin/sh\nrustc \"$@\" || exit\n\
         if [ \"$2\" = answer ] && [ -e backup ]; then mv backup {CODE}; fi\n"
    );
    write_script(&course, "compiler", &compiler);
    course.write(".cargo/config.toml", "build.rustc = './compiler'");

    // Cargo makes the first build, and the checker repeats its commands for the second.
    for answer in [40, 41] {
        course.write(CODE, &code(RIGHT));
        restore(&course, "backup", &code(answer));
        assert_eq!(grade(&course, &[]), answer);
        assert_eq!(grade_in_a_new_terminal(&course), answer);
        course.write(CODE, &code(39));
        assert_eq!(grade(&course, &[]), 39);
    }
}

/// Otherwise, a reader would wait for a second build of everything that the checker is made of.
#[test]
#[ignore = "slow: builds a course"]
fn a_library_of_the_course_that_cargo_has_built_is_reused() {
    let course = course();
    course.write("checker/library/Cargo.toml", "package.name = 'library'");
    course.write("checker/library/src/lib.rs", "");
    let dependency = "[dependencies]\nlibrary.path = '../../../checker/library'\n";
    append(&course, &format!("{EXERCISE}/Cargo.toml"), dependency);
    let compiler = "#!/bin/sh\n[ \"$2\" = library ] && echo once >> builds\nexec rustc \"$@\"\n";
    write_script(&course, "compiler", compiler);
    course.write(".cargo/config.toml", "build.rustc = './compiler'");

    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["build", "--package=library"])
        .current_dir(course.root());
    assert!(
        cargo
            .env_remove("CARGO_TARGET_DIR")
            .output()
            .unwrap()
            .status
            .success()
    );
    course.write(CODE, &code(RIGHT));
    assert_eq!(grade(&course, &[]), RIGHT);

    // `cargo xtask share-build` copies libraries without their dep-info files.
    for file in walkdir::WalkDir::new(course.root().join("target/debug/build")) {
        let path = file.unwrap().into_path();
        if path.extension() == Some("d".as_ref()) {
            fs::remove_file(path).unwrap();
        }
    }
    for _ in 0..2 {
        assert_eq!(grade_in_a_new_terminal(&course), RIGHT);
    }
    assert_eq!(
        fs::read_to_string(course.root().join("builds")).unwrap(),
        "once\n"
    );
}

#[test]
#[ignore = "slow: builds a course"]
fn the_compiler_gives_its_advice_about_cargo_after_any_save() {
    let course = course();
    course.answer("answer", "42");
    assert_eq!(course.run(&["run", "answer"]).code, Some(0));
    append(&course, CODE, "use itertools::Itertools;\n");
    let report = course.run(&["run", "answer"]).stdout;
    assert!(report.contains("cargo add"), "{report}");
}

#[test]
#[ignore = "needs tmux"]
fn a_key_compiles_and_grades_again() {
    let course = course();
    // No cache can know about these files: one changes the build, and one the run.
    let compiler = "#!/bin/sh\nexec rustc \"$@\" $(cat options)\n";
    write_script(&course, "compiler", compiler);
    course.write("options", "");
    course.write("extra", "");
    course.write(".cargo/config.toml", "build.rustc = './compiler'");
    let extra = r#"std::fs::read("../../../extra").unwrap().len() as u32"#;
    course.write(
        CODE,
        &code(format!("{extra} + if cfg!(more) {{ 200 }} else {{ 100 }}")),
    );

    let terminal = Tmux::watch(course.root(), &[]);
    terminal.shows(&[], &["it is 100", "0/5 points"]);
    course.write("extra", "1");
    terminal.shows(&["r"], &["it is 101", "0/5 points"]);
    course.write("options", "--cfg more");
    terminal.shows(&["r"], &["it is 201", "0/5 points"]);

    // Now every build needs cargo.
    let body = r#"let _ = env!("CARGO"); if cfg!(more) { 300 } else { 400 }"#;
    course.write(CODE, &code(body));
    terminal.shows(&[], &["it is 300", "0/5 points"]);
    course.write("options", "");
    terminal.shows(&["r"], &["it is 400", "0/5 points"]);
}

#[test]
#[ignore = "needs tmux"]
fn watch_mode_follows_a_link() {
    let course = course();
    course.write("mine.rs", &code(RIGHT));
    fs::remove_file(course.root().join(CODE)).unwrap();
    symlink(course.root().join("mine.rs"), course.root().join(CODE)).unwrap();

    let terminal = Tmux::watch(course.root(), &[]);
    terminal.shows(&[], &["5/5 points"]);
    course.write("mine.rs", &code(41));
    terminal.shows(&[], &["it is 41", "0/5 points"]);
}

/// The files whose numbers add up to the answer in the random histories.
const TERMS: [&str; 3] = [
    "exercises/basics/answer/src/term.rs",
    "exercises/basics/answer/term.txt",
    "library/src/term.rs",
];

fn prepare_for_terms(course: &Scratch) {
    course.write("library/Cargo.toml", "package.name = 'library'");
    course.write(
        "library/src/lib.rs",
        r#"pub const TERM: u32 = include!("term.rs");"#,
    );
    let dependency = "[dependencies]\nlibrary.path = '../../../library'\n";
    append(course, &format!("{EXERCISE}/Cargo.toml"), dependency);
    let sum = r#"include!("term.rs") + include!("../term.txt") + library::TERM"#;
    course.write(CODE, &code(sum));
    for file in TERMS {
        course.write(file, "0");
    }
}

/// The verdicts of courses that have never been built, by the contents of their terms.
#[derive(Default)]
struct CleanBuilds(BTreeMap<[String; 3], u32>);

impl CleanBuilds {
    fn grade(&mut self, original: &Scratch) -> u32 {
        let terms = TERMS.map(|file| fs::read_to_string(original.root().join(file)).unwrap());
        *self.0.entry(terms).or_insert_with_key(|terms| {
            let clean = course();
            prepare_for_terms(&clean);
            for (file, text) in TERMS.iter().zip(terms) {
                clean.write(file, text);
            }
            grade(&clean, &[])
        })
    }
}

/// The same seed gives the same choices.
struct Choices(u64);

impl Choices {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 += 1;
        formats::hash::unstable(&self.0.to_le_bytes()) % limit
    }

    fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len() as u64) as usize]
    }

    /// Each term is 0 or its own part of the right answer, so every mix of versions has its own sum.
    fn change(&mut self, course: &Scratch) {
        let (file, part) = *self.pick(&[(TERMS[0], "32"), (TERMS[1], "8"), (TERMS[2], "2")]);
        let before = fs::read_to_string(course.root().join(file)).unwrap();
        let text = if before == part { "0" } else { part };
        if self.below(2) == 0 {
            course.write(file, text);
        } else {
            restore(course, file, text);
        }
    }

    fn command(&mut self, course: &Scratch) -> Command {
        let window = self.pick(&["1", "1", "1", "2"]);
        run_command(course, &[("WINDOWID", window)])
    }

    /// Ends a grading at some point of its build, like a save or a closed terminal.
    fn cancel(&mut self, course: &Scratch) {
        let mut command = self.command(course);
        command.stdout(Stdio::null()).stderr(Stdio::null());
        let mut checker = command.spawn().unwrap();
        sleep(Duration::from_millis(self.below(300)));
        signal(&checker, *self.pick(&[Signal::INT, Signal::KILL]));
        checker.wait().unwrap();
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn after_any_history_the_verdict_is_that_of_a_clean_build() {
    let seed: u64 = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut choices = Choices(seed << 32);
    let mut clean = CleanBuilds::default();
    let copies = copies("build.target-dir");
    copies.iter().for_each(prepare_for_terms);

    for round in 0..30 {
        for _ in 0..=choices.below(3) {
            let copy = choices.pick(&copies);
            choices.change(copy);
            if choices.below(3) == 0 {
                choices.cancel(copy);
            }
        }

        // One copy is graded, or both at the same time.
        let graded = *choices.pick(&[&copies[..1], &copies[1..], &copies[..]]);
        std::thread::scope(|scope| {
            for copy in graded {
                let (command, expected) = (choices.command(copy), clean.grade(copy));
                let place = format!("SEED={seed}, round {round}");
                scope.spawn(move || assert_eq!(answer_in(command), expected, "{place}"));
            }
        });
    }
}
