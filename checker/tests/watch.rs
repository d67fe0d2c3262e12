//! Watch mode in a terminal: a pseudo-terminal, and an emulator that says what there is to see.
//!
//! Nothing here depends on how long anything takes. The tests wait for something to be on the screen; the deadline only
//! keeps a failure from hanging.

#![cfg(unix)]

mod terminal;

use std::io::{Read, Write};
use std::process::Child;
use std::sync::{Arc, Condvar, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use pty_process::Size;
use pty_process::blocking::{Pty, open};
use rustix::process::{Pid, Signal, kill_process};
use testkit::{STUB, Scratch};

const DEADLINE: Duration = Duration::from_secs(120);

/// The last key, by which one knows that a picture is complete.
const KEYS: &str = "  q quit";

/// Backspace works like esc, which a terminal would combine with the next key.
const BACK: &str = "\x7f";

struct Terminal {
    master: Arc<Pty>,
    child: Child,
    screen: Arc<(Mutex<Screen>, Condvar)>,
    settings_before: String,
}

struct Screen {
    parser: vt100::Parser,
    /// Everything that was ever on the screen, one picture after each piece of output.
    seen: Vec<String>,
    closed: bool,
}

impl Terminal {
    /// Starts watch mode in a terminal of 80 columns.
    fn start(scratch: &Scratch) -> Terminal {
        Terminal::searching(scratch, "0")
    }

    /// The same, with a search of this many seconds after a pass.
    fn searching(scratch: &Scratch, seconds: &str) -> Terminal {
        let (master, slave) = open().unwrap();
        master.resize(Size::new(40, 80)).unwrap();
        let settings_before = settings(&master);
        let child = terminal::checker()
            .current_dir(scratch.root())
            .env("FAULTLINE_SEARCH_SECONDS", seconds)
            .env("TERM", "xterm-256color")
            .env_remove("CARGO_TARGET_DIR")
            .spawn(slave)
            .unwrap();
        let screen = Screen {
            parser: vt100::Parser::new(40.try_into().unwrap(), 80.try_into().unwrap(), 0),
            seen: Vec::new(),
            closed: false,
        };
        let screen = Arc::new((Mutex::new(screen), Condvar::new()));
        let master = Arc::new(master);
        let output = Arc::clone(&master);
        let shared = Arc::clone(&screen);
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            loop {
                let count = (&*output).read(&mut buffer).unwrap_or(0);
                let mut screen = shared.0.lock().unwrap();
                screen.parser.process(&buffer[..count]);
                let picture = screen.parser.screen().contents();
                screen.seen.push(picture);
                screen.closed |= count == 0;
                shared.1.notify_all();
                if count == 0 {
                    return;
                }
            }
        });
        Terminal {
            master,
            child,
            screen,
            settings_before,
        }
    }

    /// Waits until the screen holds all of `texts`, and returns it.
    #[track_caller]
    fn wait_for(&self, texts: &[&str]) -> String {
        let deadline = Instant::now() + DEADLINE;
        let mut screen = self.screen.0.lock().unwrap();
        loop {
            let picture = screen.parser.screen().contents();
            if texts.iter().all(|text| picture.contains(text)) {
                return picture;
            }
            let left = deadline.saturating_duration_since(Instant::now());
            assert!(
                !left.is_zero() && !screen.closed,
                "waited for {texts:?}, but this is what there is:\n{picture}"
            );
            screen = self.screen.1.wait_timeout(screen, left).unwrap().0;
        }
    }

    fn resize(&self, cols: u16, rows: u16) {
        self.screen
            .0
            .lock()
            .unwrap()
            .parser
            .screen_mut()
            .set_size(rows.try_into().unwrap(), cols.try_into().unwrap());
        self.master.resize(Size::new(rows, cols)).unwrap();
    }

    /// Whether `text` was ever on the screen.
    fn saw(&self, text: &str) -> bool {
        self.screen
            .0
            .lock()
            .unwrap()
            .seen
            .iter()
            .any(|picture| picture.contains(text))
    }

    fn press(&mut self, keys: &str) {
        (&*self.master).write_all(keys.as_bytes()).unwrap();
    }

    fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.child), signal).unwrap();
    }

    /// Waits for the end and returns the exit code.
    #[track_caller]
    fn end(&mut self) -> i32 {
        until(|| self.child.try_wait().unwrap().is_some());
        self.child.wait().unwrap().code().unwrap()
    }

    #[track_caller]
    fn assert_given_back(&self) {
        assert_eq!(settings(&self.master), self.settings_before);
    }

    fn is_borrowed(&self) -> bool {
        settings(&self.master) != self.settings_before
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        // Only after a failed assertion is it still there.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Waits until something is so that no screen tells.
#[track_caller]
fn until(mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + DEADLINE;
    while !holds() {
        assert!(Instant::now() < deadline, "it never comes to pass");
        thread::sleep(Duration::from_millis(5));
    }
}

/// What `stty -a` would say.
fn settings(terminal: &Pty) -> String {
    format!("{:?}", rustix::termios::tcgetattr(terminal).unwrap())
}

#[test]
#[ignore = "slow: builds a course"]
fn the_next_part_is_offered() {
    let scratch = Scratch::new(60);
    let marked = STUB.replace("todo!(\"find the answer\")", MARKED);
    for exercise in ["answer", "second"] {
        scratch.write(&format!("solutions/basics/{exercise}/src/lib.rs"), &marked);
    }
    let manifest = "exercises/basics/second/exercise.toml";
    let text = std::fs::read_to_string(scratch.root().join(manifest)).unwrap();
    scratch.write(manifest, &format!("continues = \"answer\"\n{text}"));
    scratch.answer("answer", "42");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["`cargo checker continue second`.", KEYS]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

const MARKED: &str = "// BEGIN SOLUTION find the answer\n    42\n    // END SOLUTION";

#[test]
fn every_save_is_graded() {
    let scratch = Scratch::new(60);
    let mut terminal = Terminal::start(&scratch);
    let picture = terminal.wait_for(&["not implemented yet", "0/5 points", KEYS]);
    assert!(
        picture.starts_with(
            "The answer · exercise 1 of 2 · about 5 minutes\nexercises/basics/answer/src/lib.rs\n"
        ),
        "{picture}"
    );
    assert!(
        terminal.saw("Checking answer…"),
        "the first thing to see is what is being done"
    );

    scratch.answer("answer", "41");
    terminal.wait_for(&["it is 41", "answer: 0/5 points", KEYS]);
    scratch.answer("answer", "41 +");
    terminal.wait_for(&[
        "answer does not compile",
        "error: expected expression",
        KEYS,
    ]);
    scratch.answer("answer", "42");
    terminal.wait_for(&[
        "answer: 5/5 points",
        "Passed. Press n for the next exercise.",
        KEYS,
    ]);

    // It moves on only when told to, and remembers.
    terminal.press("n");
    terminal.wait_for(&["The second · exercise 2 of 2", "second: 0/5 points", KEYS]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
    terminal.assert_given_back();
    let progress =
        std::fs::read_to_string(scratch.root().join(".faultline/progress.toml")).unwrap();
    assert!(progress.contains("current = \"second\""), "{progress}");
}

/// The first code would hang until the end of the world: only giving up on it can bring the verdict on the second.
#[test]
#[ignore = "slow: builds a course"]
fn a_save_during_a_run_is_not_lost() {
    let scratch = Scratch::new(600);
    let told = scratch.root().join("told");
    scratch.answer(
        "answer",
        &format!("std::fs::write({told:?}, \"\").unwrap();\n    loop {{}}"),
    );
    let mut terminal = Terminal::start(&scratch);
    until(|| told.exists());
    scratch.answer("answer", "41");
    terminal.wait_for(&["it is 41", KEYS]);
    assert!(!terminal.saw("takes too long"));

    // During a build as well: whatever was being built, the last save counts.
    for body in ["1", "2", "3", "4", "42"] {
        scratch.answer("answer", body);
    }
    terminal.wait_for(&["answer: 5/5 points", KEYS]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

/// The build script of this course's simulator counts its starts, and waits until it may go on.
#[test]
#[ignore = "slow: builds a course"]
fn the_task_is_shown_and_saves_wait_while_the_simulator_compiles() {
    let scratch = Scratch::new(600);
    let [starts, go] = ["starts", "go"].map(|name| scratch.root().join(name));
    let script = format!(
        "fn main() {{
            let before = std::fs::read_to_string({starts:?}).unwrap_or_default();
            std::fs::write({starts:?}, before + \"x\").unwrap();
            while !std::fs::exists({go:?}).unwrap() {{
                std::thread::sleep(std::time::Duration::from_millis(10));
            }}
        }}"
    );
    scratch.write("checker/simulator/build.rs", &script);
    scratch.write("checker/simulator/src/lib.rs", "");
    scratch.write(
        "checker/simulator/Cargo.toml",
        "[package]\nname = \"simulator\"\nversion = \"0.1.0\"\nedition = \"2024\"\n",
    );
    let manifest = "exercises/basics/answer/Cargo.toml";
    let own = std::fs::read_to_string(scratch.root().join(manifest)).unwrap();
    scratch.write(
        manifest,
        &format!("{own}\n[dependencies]\nsimulator.path = \"../../../checker/simulator\"\n"),
    );
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["Goal      Answer.", "Compiling the simulator.", KEYS]);
    until(|| std::fs::read(&starts).is_ok_and(|starts| !starts.is_empty()));

    // The warning shows that the save was handled.
    scratch.answer("answer", "let _ = std::time::SystemTime::now();\n    41");
    terminal.wait_for(&["Warning", "Compiling the simulator.", KEYS]);
    scratch.write("go", "");
    terminal.wait_for(&["it is 41", KEYS]);
    assert_eq!(std::fs::read_to_string(&starts).unwrap(), "x");
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

#[test]
#[ignore = "slow: builds a course"]
fn an_endless_loop_is_named_and_keys_work_meanwhile() {
    let scratch = Scratch::new(2);
    let told = scratch.root().join("told");
    scratch.answer(
        "answer",
        &format!("std::fs::write({told:?}, \"\").unwrap();\n    loop {{}}"),
    );
    let mut terminal = Terminal::start(&scratch);
    until(|| told.exists());
    terminal.press("h");
    let hint = terminal.wait_for(&["A nudge.", KEYS]);
    assert!(
        hint.contains("Checking answer…"),
        "the loop goes on while the hint is read:\n{hint}"
    );
    terminal.press("l");
    terminal.wait_for(&["A scratch course", "→", KEYS]);
    terminal.press(BACK);
    terminal.wait_for(&[
        "`on_request` on n0 was still running at the time limit.",
        KEYS,
    ]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
    terminal.assert_given_back();
}

/// Only the first attempt is slow, and the second waits for a file.
#[test]
#[ignore = "slow: builds a course"]
fn the_first_timeout_is_reported_but_is_not_a_verdict() {
    let scratch = Scratch::new(2);
    let go = scratch.root().join("go");
    let body = format!(
        "use std::io::Write;
        while std::env::var(\"FAULTLINE_JOURNAL\").is_err() {{}}
        let record = std::env::var(\"FAULTLINE_RECORD\").unwrap();
        let mut record = std::fs::File::options().append(true).open(record).unwrap();
        while !std::fs::exists({go:?}).unwrap() {{
            record.write_all(b\"{{\\\"line\\\":\\\"left\\\"}}\\n\").unwrap();
            std::thread::park_timeout(std::time::Duration::from_millis(20));
        }}
        42"
    );
    scratch.answer("answer", &body);
    let terminal = Terminal::start(&scratch);
    terminal.wait_for(&["A run has reached the time limit", "Checking answer…"]);

    scratch.write("go", "");
    let screen = terminal.wait_for(&["5/5 points", "Passed.", KEYS]);
    assert!(!screen.contains("time limit"), "{screen}");
}

#[test]
#[ignore = "slow: builds a course"]
fn a_loop_that_sleeps_or_prints_is_reported_before_the_verdict() {
    for work in ["", "println!(\"{:60000}\", 0);"] {
        let scratch = Scratch::new(2);
        let pause = "std::thread::park_timeout(std::time::Duration::from_millis(10));";
        scratch.answer("answer", &format!("loop {{ {work} {pause} }}"));
        let terminal = Terminal::start(&scratch);
        terminal.wait_for(&["A run has reached the time limit", "Checking answer…"]);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn a_save_does_not_close_a_hint() {
    let scratch = Scratch::new(60);
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["0/5 points", KEYS]);
    terminal.press("h");
    terminal.wait_for(&["A nudge."]);

    for (code, announcement) in [
        ("41 +", "✗ answer does not compile. Press esc"),
        ("41", "✗ answer: 0/5 points. Press esc"),
        ("42", "✓ Passed answer: 5/5 points. Press esc"),
    ] {
        scratch.answer("answer", code);
        terminal.wait_for(&["A nudge.", announcement]);
    }
    terminal.press("\x1b");
    terminal.wait_for(&["Passed. Press n for the next exercise."]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_save_does_not_close_a_story() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "41");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["it is 41", "0/5 points"]);

    // It stays until there is something else to show, and is a key away from compile errors.
    scratch.answer("answer", "loop {}");
    terminal.wait_for(&["it is 41", "from before your last save", "Checking answer…"]);
    scratch.answer("answer", "41 +");
    terminal.wait_for(&["expected expression", "d last story"]);
    terminal.press("d");
    terminal.wait_for(&["it is 41", "Press esc to return."]);
    terminal.press(BACK);
    scratch.answer("answer", "40");
    terminal.wait_for(&["it is 40", "0/5 points"]);

    // While the reader steps through it, a new verdict is only announced.
    terminal.press("j?");
    let basics = terminal.wait_for(&["select a row", "Press ? again for all keys."]);
    assert!(!basics.contains("gdb"), "{basics}");
    terminal.press("?");
    terminal.wait_for(&["go back one step", "gdb"]);
    terminal.press("?");
    scratch.answer("answer", "39");
    terminal.wait_for(&["call Ask", "✗ answer: 0/5 points. Press esc"]);
    assert!(!terminal.saw("it is 39"));
    terminal.press("\x1b");
    terminal.wait_for(&["it is 39", "0/5 points"]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_progress_bar_shows_a_long_run() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "loop {}");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["2/1000 runs, 0/2 scenarios"]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

#[test]
fn ctrl_c_gives_the_terminal_back() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "loop {}");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["Checking answer…", KEYS]);
    assert!(terminal.is_borrowed());
    terminal.press("\u{3}");
    assert_eq!(terminal.end(), 0);
    terminal.assert_given_back();
}

#[test]
#[ignore = "slow: builds a course"]
fn a_request_to_end_gives_the_terminal_back() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "loop {}");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["Checking answer…", KEYS]);
    terminal.signal(Signal::TERM);
    assert_eq!(terminal.end(), 0);
    terminal.assert_given_back();
}

#[test]
#[ignore = "slow: builds a course"]
fn an_exercise_is_skipped_only_when_asked_twice() {
    let scratch = Scratch::new(60);
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["not implemented yet", KEYS]);
    terminal.press("n");
    terminal.wait_for(&["You have not passed this exercise yet.", KEYS]);
    terminal.press(BACK);
    terminal.wait_for(&["The answer · exercise 1 of 2", "not implemented yet", KEYS]);
    terminal.press("nn");
    terminal.wait_for(&["The second · exercise 2 of 2", "not implemented yet", KEYS]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

#[test]
#[ignore = "slow: builds a course"]
fn the_plan_that_failed_last_is_shown_before_the_search_ends() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "41");
    let terminal = Terminal::start(&scratch);
    terminal.wait_for(&["it is 41", "0/5 points"]);
    // A compile error in between does not make it forget the plan.
    scratch.answer("answer", "41 +");
    terminal.wait_for(&["does not compile"]);
    scratch.answer("answer", "1002");
    terminal.wait_for(&["it is 1002", "Checking answer…", KEYS]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_plan_that_fails_alone_is_shown_and_costs_no_points() {
    let scratch = Scratch::new(600);
    scratch.answer("answer", "41");
    let terminal = Terminal::start(&scratch);
    terminal.wait_for(&["it is 41", "0/5 points"]);
    scratch.answer("answer", "1001");
    terminal.wait_for(&[
        "it is 1001",
        "Only the replay of your last failure",
        "answer: 5/5 points",
    ]);
    assert_eq!(scratch.run(&["run", "answer"]).code, Some(0));
}

#[test]
#[ignore = "slow: builds a course"]
fn the_rest_is_a_key_away() {
    let scratch = Scratch::new(60);
    scratch.answer("answer", "11");
    let mut terminal = Terminal::start(&scratch);
    let first = terminal.wait_for(&["It is even.", "f failure 1/2"]);
    assert!(
        !first.contains("it stays right") && !first.contains("Replay"),
        "{first}"
    );
    terminal.press("f");
    terminal.wait_for(&["Do not forget it.", "f failure 2/2"]);
    terminal.press("h");
    terminal.wait_for(&[
        "Hint for this failure",
        "Do not forget it.",
        "A nudge.",
        "Press h for",
    ]);
    terminal.press(BACK);
    terminal.press("\r");
    terminal.wait_for(&["n0 at 0 ms: call Ask", "Press esc to return."]);
    terminal.press(BACK);
    terminal.resize(80, 14);
    terminal.wait_for(&["f failure 2/2", KEYS]);
    terminal.press(&format!("d{}", "j".repeat(60)));
    terminal.wait_for(&["✗ the answer is right", "Press esc to return."]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_key_and_a_resize_at_the_same_time_both_count() {
    let scratch = Scratch::new(60);
    scratch.answer("answer", "11");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["f failure 1/2"]);
    let widths = [
        (60, "points  f failure 1/2  h hint"),
        (80, "w why?  f failure"),
    ]
    .repeat(5);
    // The end of the analysis can draw a size before its resize is noticed, so no size comes twice.
    for ((cols, keys), rows) in widths.into_iter().zip(24..) {
        // As on a busy machine, both are waiting when the checker looks next. This key draws nothing.
        terminal.signal(Signal::STOP);
        terminal.press("x");
        terminal.resize(cols, rows);
        terminal.signal(Signal::CONT);
        terminal.wait_for(&[keys]);
    }
    // Here the resize sometimes comes first.
    for round in 0..400 {
        terminal.resize(80, 20 + round % 2);
        terminal.press("f");
        terminal.wait_for(&[&format!("f failure {}/2", 2 - round % 2)]);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn the_screen_follows_a_resize_and_survives_any_size() {
    let scratch = Scratch::new(60);
    scratch.answer("answer", "41");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["it is 41", "0/5 points"]);
    for (cols, rows) in [(2, 2), (200, 3), (5, 60)] {
        terminal.resize(cols, rows);
        terminal.press("hj\x7flj\x7fajw\r");
    }
    terminal.resize(40, 8);
    // Whether those keys reached the table depends on when each resize arrived.
    terminal.press(&BACK.repeat(4));
    terminal.wait_for(&[
        "it is 41",
        "call Ask",
        "Hint: It is even.",
        "0/5 points",
        "? help  q quit",
    ]);
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

#[test]
#[ignore = "slow: builds a course"]
fn an_introduction_shrinks_before_the_story_does() {
    let scratch = Scratch::new(60);
    scratch.answer("answer", "41");
    // As in an incident, the stub itself has a story.
    let marked = "// BEGIN SOLUTION\n    // STUB: 41\n    42\n    // END SOLUTION";
    let solution = STUB.replace("todo!(\"find the answer\")", marked);
    scratch.write("solutions/basics/answer/src/lib.rs", &solution);
    let manifest = "exercises/basics/answer/exercise.toml";
    let text = std::fs::read_to_string(scratch.root().join(manifest)).unwrap();
    scratch.write(manifest, &text.replace("Answer.", &"Answer. ".repeat(30)));

    let mut terminal = Terminal::start(&scratch);
    let story = ["it is 41", "call Ask", "Hint: It is even.", "0/5 points"];
    terminal.wait_for(&[&story[..], &["Goal      Answer."]].concat());

    terminal.resize(80, 15);
    let short = "Press i for the goal. Edit exercises/basics/answer/src/lib.rs\n✗";
    terminal.wait_for(&[&story[..], &["The answer · exercise 1 of 2", short]].concat());
    terminal.press("i");
    terminal.wait_for(&["Goal      Answer."]);
}

#[test]
#[ignore = "slow: builds a course"]
fn the_first_of_many_errors_is_shown_whole() {
    let scratch = Scratch::new(60);
    let body =
        Vec::from_iter((1..=9).map(|number| format!("let _: bool = {number};"))).join("\n    ");
    scratch.answer("answer", &format!("{body}\n    42"));
    let terminal = Terminal::start(&scratch);
    terminal.wait_for(&["9 errors"]);
    terminal.resize(80, 10);
    terminal.wait_for(&[
        "error[E0308]",
        "let _: bool = 1;",
        "expected due to this",
        "does not compile",
        "9 errors",
        KEYS,
    ]);
}

#[test]
#[ignore = "slow: builds a course"]
fn a_sleep_is_named_while_it_lasts() {
    let scratch = Scratch::new(600);
    scratch.answer(
        "answer",
        "std::thread::sleep(std::time::Duration::from_secs(500));\n    42",
    );
    let terminal = Terminal::start(&scratch);
    terminal.wait_for(&[
        "`thread::sleep`",
        "time is simulated",
        "src/lib.rs:4",
        "Checking answer…",
    ]);
}

/// Saving what is there already asks for nothing; the key does.
#[test]
#[ignore = "slow: builds a course"]
fn equal_contents_are_graded_again_only_when_asked() {
    let scratch = Scratch::new(60);
    let attempts = |number: u32| {
        let progress = std::fs::read_to_string(scratch.root().join(".faultline/progress.toml"));
        progress.is_ok_and(|text| text.contains(&format!("attempts = {number}\n")))
    };
    scratch.answer("answer", "41");
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["it is 41", "0/5 points", KEYS]);
    assert!(attempts(1));
    scratch.answer("answer", "41");
    terminal.press("r");
    until(|| attempts(2));
    scratch.answer("answer", "42");
    terminal.wait_for(&["answer: 5/5 points", KEYS]);
    assert!(attempts(3));
    terminal.press("q");
    assert_eq!(terminal.end(), 0);
}

#[test]
#[ignore = "slow: builds a course"]
fn the_search_goes_on_after_a_pass_and_takes_no_points() {
    let scratch = Scratch::new(60);
    scratch.answer(
        "answer",
        r#"42 - u32::from(std::env::var("FAULTLINE_SECRET").is_ok())"#,
    );
    let off = Terminal::start(&scratch);
    off.wait_for(&["Passed.", KEYS]);
    assert!(!off.saw("it is 41"));
    drop(off);
    let passed = scratch.run(&["list"]).stdout;

    let terminal = Terminal::searching(&scratch, "600");
    terminal.wait_for(&[
        "The search went on after your pass",
        "it is 41",
        "5/5 points",
    ]);
    assert_eq!(scratch.run(&["list"]).stdout, passed);
    scratch.answer("answer", "42");
    let screen = terminal.wait_for(&["Passed.", "more to try", KEYS]);
    assert!(
        !screen.contains("seeds") && !screen.contains("search"),
        "{screen}"
    );
    scratch.answer("answer", "40");
    terminal.wait_for(&["it is 40", "0/5 points"]);
    Terminal::searching(&scratch, "soon").wait_for(&["not a whole number"]);
}

#[test]
#[ignore = "slow: builds a course"]
fn steps_are_graded_in_order() {
    let scratch = Scratch::new(600);
    let manifest = "exercises/basics/answer/exercise.toml";
    let text = std::fs::read_to_string(scratch.root().join(manifest)).unwrap();
    let text = text.replace("points = 3", "stage = 2\npoints = 3");
    scratch.write(
        manifest,
        &text.replace("points = 2", "stage = 1\npoints = 2"),
    );

    // The first step ends only when it is told to, after the second has failed.
    let go = scratch.root().join("go");
    let answer = |first: u32, second: u32| {
        let body = format!(
            "if !std::env::args().any(|it| it == \"it_stays_right\") {{ return {second}; }}
            while !std::fs::exists({go:?}).unwrap() {{ std::thread::yield_now(); }}
            {first}"
        );
        scratch.answer("answer", &body);
    };
    answer(11, 21);
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["1/2 scenarios"]);
    scratch.write("go", "");
    terminal.wait_for(&["it is 11", "stage 1 of 2: 0/5 points", "h hint"]);
    assert!(!terminal.saw("it is 21"));

    // Looking ahead does not make the second step the current one.
    terminal.press("f");
    terminal.wait_for(&["it is 21", "stage 2 of 2: 0/5 points"]);
    std::fs::remove_file(&go).unwrap();
    answer(12, 22);
    terminal.wait_for(&["1/2 scenarios"]);
    scratch.write("go", "");
    terminal.wait_for(&["it is 12", "stage 1 of 2: 0/5 points"]);
    assert!(!terminal.saw("it is 22"));

    answer(42, 23);
    terminal.wait_for(&["it is 23", "stage 2 of 2: 2/5 points"]);
    let report = scratch.run(&["run"]).stdout;
    assert!(
        report.contains("  Tests     stage 2 of 2; the mistake can be anywhere\n")
            && report.contains("\nanswer: 2/5 points"),
        "{report}"
    );
}

#[test]
#[ignore = "slow: builds a course"]
fn help_explains_the_screen_that_is_showing_and_returns_to_it() {
    let scratch = Scratch::new(60);
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["0/5 points"]);
    let screens = [
        (Some("41 +"), "does not compile", "Fix the first error"),
        (Some("todo!()"), "0/5 points", "yet to write"),
        (
            Some("41"),
            "and 1 more with this symptom",
            "A row is a callback",
        ),
        (Some("42"), "Passed.", "cargo checker play answer"),
        (None, "enter open", "choose an exercise"),
    ];

    for (code, screen, help) in screens {
        match code {
            Some(code) => scratch.answer("answer", code),
            None => terminal.press("l"),
        }
        terminal.wait_for(&[screen, "h hint", KEYS]);
        terminal.press("?");
        terminal.wait_for(&[help, "Press esc to return."]);
        terminal.press(BACK);
        terminal.wait_for(&[screen, KEYS]);
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn a_key_for_something_that_the_exercise_lacks_causes_no_error() {
    let scratch = Scratch::new(60);
    scratch.answer("answer", "42");
    let mut terminal = Terminal::start(&scratch);

    for keys in ["c", "x", "b", "?c"] {
        terminal.wait_for(&["Passed.", KEYS]);
        terminal.press(keys);
        terminal.wait_for(&["Only some exercises have", "Press esc to return."]);
        terminal.press(BACK);
    }
    assert!(!terminal.saw("error"));
}

#[test]
#[ignore = "slow: builds a course"]
fn drawing_does_not_read_the_progress_file() {
    let scratch = Scratch::new(60);
    let mut terminal = Terminal::start(&scratch);
    terminal.wait_for(&["0/5 points", KEYS]);

    scratch.write(".faultline/progress.toml", "not TOML");
    terminal.press("i");
    terminal.wait_for(&["exercise 1 of 2", "Press esc to return."]);
}
