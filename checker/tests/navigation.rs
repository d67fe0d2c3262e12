//! Finding one's way: names in the place of a command, routes, what to read, and the last screen.

use std::fs;

use testkit::{STUB, Scratch};

const PROGRESS: &str = ".faultline/progress.toml";
const PASSED: &str = "attempts = 1\nbest = 5\npassed-at = 2026-01-31T12:00:00Z\n";

/// `answer` and `second` in the chapter `basics`, and `third` in `more`. The route `short` leaves out `second`.
fn course() -> Scratch {
    let scratch = Scratch::with_stubs();
    let read = |file: &str| fs::read_to_string(scratch.root().join(file)).unwrap();
    for file in [
        "exercises/basics/second/Cargo.toml",
        "exercises/basics/second/exercise.toml",
        "exercises/basics/second/src/api.rs",
        "exercises/basics/second/src/lib.rs",
        "exercises/basics/second/tests/grade.rs",
        "solutions/basics/second/Cargo.toml",
        "solutions/basics/second/src/lib.rs",
    ] {
        let copy = file.replace("basics/second", "more/third");
        scratch.write(&copy, &read(file).replace("second", "third"));
    }
    let more = "\n[[chapter]]\nid = \"more\"\ntitle = \"More\"\nexercises = [\"third\"]\n\n\
                [[route]]\nid = \"short\"\ntitle = \"A short way\"\nsummary = \"Quick.\"\n\
                exercises = [\"answer\", \"third\"]\n";
    scratch.write("course.toml", &(read("course.toml") + more));
    let mut summary = String::new();
    for page in [
        "basics/index",
        "basics/one",
        "basics/answer",
        "basics/two",
        "basics/second",
        "more/three",
        "more/four",
        "more/third",
        "closing",
    ] {
        summary += &format!("- [On {page}]({page}.md)\r\n");
        let manifest = format!("exercises/{page}/exercise.toml");
        let mut text = "# A lesson\n\n**10 minutes.**\n";
        if scratch.root().join(&manifest).exists() {
            scratch.write(
                &manifest,
                &format!("page = \"{page}.md\"\n{}", read(&manifest)),
            );
            text = "# An exercise\n\n**Prerequisites.** [Four](../more/four.md).\n";
        }
        scratch.write(&format!("book/src/{page}.md"), text);
    }
    scratch.write("book/src/SUMMARY.md", &summary);
    scratch
}

/// The id that the arrow of `list` points at.
fn current(scratch: &Scratch) -> String {
    let list = scratch.run(&["list"]).stdout;
    let row = list.lines().find(|line| line.starts_with('→')).unwrap();
    let (_, title) = row.split_once(" The ").unwrap();
    title.split(' ').next().unwrap().to_owned()
}

#[test]
#[ignore = "slow: builds a course"]
fn a_name_in_the_place_of_a_command_goes_there() {
    let scratch = course();
    let second = scratch.run(&["sec", "--color", "never"]);
    assert_eq!(second.code, Some(1));
    let bearings = "
  Lessons   On basics/one · On basics/two
  Page      cargo checker book second
  Contract  exercises/basics/second/src/api.rs

The current exercise is now `second`, instead of `answer`.
";
    assert!(second.stdout.contains(bearings), "{}", second.stdout);
    assert!(second.stdout.ends_with("src/lib.rs and run again.\n"));
    assert!(!scratch.run(&["run", "second"]).stdout.contains("is now"));
    for (name, id) in [
        (&["more"][..], "third"),
        (&["basics/second"], "second"),
        (&["run", "mo"], "third"),
        (&["./exercises/basics/second/src/lib.rs"], "second"),
        (&["exercises\\more\\"], "third"),
    ] {
        assert_eq!(scratch.run(name).code, Some(1), "{name:?}");
        assert_eq!(current(&scratch), id, "{name:?}");
    }
}

#[test]
#[ignore = "slow: builds a course"]
fn a_jump_into_a_chapter_needs_only_the_lessons_that_the_page_names() {
    let scratch = course();
    let page = "# An exercise\n\n**Prerequisites.** [One](one.md), [that](answer.md).\n";
    scratch.write("book/src/basics/second.md", page);
    let told = scratch.run(&["second", "--color", "never"]).stdout;
    assert!(told.contains("Lessons   On basics/one\n"), "{told}");
}

#[test]
fn a_wrong_name_gets_advice() {
    let scratch = course();
    for (words, advice) in [
        (&["rnu"][..], "a similar subcommand exists: 'run'"),
        (&["hnit", "second"], "a similar subcommand exists: 'hint'"),
        (&["secnod"], "did you mean `second`?"),
        (&["basisc"], "did you mean the chapter `basics`?"),
        (
            &["xyzzy"],
            "there is no command, exercise or chapter `xyzzy`",
        ),
        (&["second", "hint"], "or after a command"),
        (&["help", "second"], "unrecognized subcommand 'second'"),
        (
            &["reset", "basics"],
            "is a chapter; name one of its exercises:\n  answer",
        ),
        (&["list", "--route", "long"], "Choose one of: short, all."),
    ] {
        let output = scratch.run(words);
        assert_eq!(output.code, Some(2), "{output:?}");
        assert!(output.stderr.contains(advice), "{output:?}");
    }
    assert!(!scratch.root().join(PROGRESS).exists());
}

#[test]
fn a_new_first_exercise_throws_nobody_back() {
    let scratch = course();
    scratch.write(
        PROGRESS,
        &format!("format = 1\n[exercise.second]\n{PASSED}"),
    );
    assert_eq!(current(&scratch), "third");
}

#[test]
fn a_route_is_followed_until_it_is_left() {
    let scratch = course();
    scratch.answer("answer", "42");
    let progress = format!("format = 1\ncurrent = \"second\"\n[exercise.answer]\n{PASSED}");
    scratch.write(PROGRESS, &progress);
    let route = scratch.run(&["list", "--route", "short"]).stdout;
    insta::assert_snapshot!("route", route);
    assert_eq!(scratch.run(&["list"]).stdout, route);

    let followed = fs::read_to_string(scratch.root().join(PROGRESS)).unwrap();
    let all = scratch.run(&["list", "--route", "all"]).stdout;
    assert!(
        all.contains("65 minutes, reading included; you have 40 minutes to go"),
        "{all}"
    );
    assert_eq!(scratch.run(&["list"]).stdout, all);
    scratch.write(PROGRESS, &followed.replace("short", "gone"));
    let gone = scratch.run(&["list"]).stdout;
    assert!(
        gone.contains("1 of 3 passed") && gone.contains("route `gone`"),
        "{gone}"
    );
}

#[test]
#[ignore = "slow: builds a course"]
fn the_last_pass_of_a_run_shows_what_was_built() {
    let scratch = course();
    let others = format!("format = 1\n[exercise.second]\n{PASSED}[exercise.third]\n{PASSED}");
    scratch.write(PROGRESS, &others);
    let code = STUB.replace("todo!(\"find the answer\")", "42");
    for folder in ["basics/answer", "basics/second", "more/third"] {
        scratch.write(&format!("exercises/{folder}/src/lib.rs"), &code);
    }
    let last = scratch.run(&["run", "answer"]).stdout;
    let (_, end) = last.split_once("You have finished").unwrap();
    assert!(
        end.starts_with(" A scratch course.\n3 exercises · 15 points"),
        "{end}"
    );
    assert!(
        end.contains("book/src/closing.md") && !end.contains("--route"),
        "{end}"
    );
    assert!(!scratch.run(&["run"]).stdout.contains("You have finished"));

    // A reader who starts over is not at the end.
    assert!(scratch.run(&["list"]).stdout.contains("All passed."));
    scratch.run(&["reset", "third", "--yes"]);
    assert!(scratch.run(&["list"]).stdout.contains("Continue with"));
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn watch_mode_goes_where_the_reader_likes() {
    let scratch = course();
    let tmux = testkit::Tmux::small(scratch.root(), &["more"]);
    insta::assert_snapshot!("stub", tmux.shows(&[], &["third: 0/5 points", "q quit"]));
    tmux.shows(
        &["l", "Up", "Up", "Up", "Down"],
        &["→ • new         second"],
    );
    tmux.shows(&["Enter"], &["exercise 2 of 3", "second: 0/5 points"]);

    scratch.answer("answer", "41");
    tmux.shows(&[], &["You saved answer. Press y", "second: 0/5 points"]);
    let story = tmux.shows(&["y"], &["it is 41", "answer: 0/5 points"]);
    assert!(
        !story.contains("Contract") && !story.contains("You saved"),
        "{story}"
    );
    tmux.shows(&["i"], &["Contract  exercises/basics/answer/src/api.rs"]);

    tmux.shows(&["Escape"], &["it is 41"]);
    scratch.write(
        "book/src/basics/answer.md",
        "<details><summary>Trap</summary>Hidden</details>",
    );
    assert!(
        !tmux
            .shows(&["p"], &["[1] Trap (folded)"])
            .contains("Hidden")
    );
    tmux.shows(&["1"], &["Hidden"]);
    tmux.shows(&["Left"], &["# A lesson"]);
    // This book cannot be built. Watch mode shows the message, and gets the keys back.
    let message = tmux.shows(&["o"], &["Press esc to return."]);
    assert!(!message.contains("it is 41"), "{message}");
    tmux.shows(&["Escape"], &["it is 41", "answer: 0/5 points"]);
    tmux.press(&["q"], "exit code 0");
    assert_eq!(current(&scratch), "answer");
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn a_route_is_walked_to_its_last_screen() {
    let scratch = course();
    scratch.run(&["list", "--route", "short"]);
    scratch.answer("answer", "42");
    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(
        &[],
        &["short route, 1 of 2", "Press n for the next exercise."],
    );
    tmux.shows(&["n"], &["short route, 2 of 2", "Lessons   On more/four\n"]);
    let code = fs::read_to_string(scratch.learner_file("answer")).unwrap();
    scratch.write("exercises/more/third/src/lib.rs", &code);
    tmux.shows(&[], &["third: 5/5", "Press n to see what you built."]);
    insta::assert_snapshot!(
        "finish",
        tmux.shows(&["n"], &["What you built", "closing page", "q quit"])
    );

    // The rest of the course is still there.
    tmux.shows(
        &["l", "End"],
        &["Not on your route", "→ • new         second"],
    );
    tmux.shows(
        &["Enter"],
        &["exercise 2 of 3", "Lessons   On basics/two\n"],
    );
    tmux.press(&["q"], "exit code 0");
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn the_first_pass_offers_the_project_with_one_key() {
    let scratch = course();
    let manifest = "exercises/more/third/exercise.toml";
    let text = fs::read_to_string(scratch.root().join(manifest)).unwrap();
    scratch.write(manifest, &(text + "\n[milestone]\nproject = \"third\"\n"));
    scratch.write("exercises/more/third/contract.md", "- It is 42.\n");
    scratch.answer("answer", "42");

    let offer = "Or go straight to \"A short way\":
  cargo checker list --route short
  cargo checker third
";
    let report = scratch.run(&["run"]);
    assert!(report.stdout.ends_with(offer), "{report:?}");

    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(&[], &["Or press y to go straight to \"A short way\"."]);
    tmux.shows(&["?"], &["y         Skip the other exercises. Quick."]);
    tmux.shows(&["y"], &["short route, 2 of 2", "third: 0/5 points"]);
    let again = tmux.shows(&["l", "Up", "Enter"], &["Passed. Press n"]);
    assert!(!again.contains("press y"), "{again}");
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn a_long_list_fits_a_terminal_and_is_complete_in_a_pipe() {
    let scratch = course();
    let mut outline = fs::read_to_string(scratch.root().join("course.toml")).unwrap();
    for number in 1..=6 {
        outline += &format!("[[chapter]]\nid = \"c{number}\"\ntitle = \"Later\"\nexercises = []\n");
    }
    scratch.write("course.toml", &outline);

    let tmux = testkit::Tmux::small(scratch.root(), &["list"]);
    insta::assert_snapshot!("short_list", tmux.shows(&[], &["exit code"]));
    let piped = scratch.run(&["list"]).stdout;
    assert!(
        piped.contains("The third") && !piped.contains("| more"),
        "{piped}"
    );
}

#[test]
fn leaving_a_route_returns_to_the_exercise_before_it() {
    let scratch = course();
    scratch.write(PROGRESS, "format = 1\ncurrent = \"second\"\n");
    for (route, is_back) in [
        ("short", false),
        ("short", false),
        ("all", true),
        ("all", true),
    ] {
        scratch.run(&["list", "--route", route]);
        assert_eq!(current(&scratch) == "second", is_back, "{route}");
    }
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn control_z_returns_to_the_shell_until_fg() {
    let scratch = course();
    // `set -m` gives a script job control.
    let shell = "set -m; \"$0\"; echo suspended; read -r typed; echo \"$typed\" > typed; fg";
    let tmux = testkit::Tmux::watch(scratch.root(), &["sh", "-c", shell]);
    tmux.shows(&[], &["answer: 0/5 points"]);
    tmux.shows(&["C-z"], &["suspended"]);
    scratch.answer("answer", "41");
    tmux.shows(&["quit", "Enter"], &["it is 41"]);
    assert_eq!(
        fs::read_to_string(scratch.root().join("typed")).unwrap(),
        "quit\n"
    );
    tmux.press(&["q"], "exit code 0");
}

#[test]
#[ignore = "slow: builds a course"]
fn habits_from_cargo_lead_somewhere() {
    let scratch = course();
    scratch.answer("answer", "41");
    let folder = scratch.root().join("exercises/basics/second");
    let told = scratch
        .checker(&["run"])
        .current_dir(folder)
        .output()
        .unwrap();
    assert!(told.stdout.ends_with(b"`cargo checker run .`\n"));
    assert!(scratch.run(&["replay"]).stdout.contains("it is 41"));
    assert!(
        scratch
            .run(&["test"])
            .stderr
            .contains("`cargo checker run` grades once")
    );
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn the_reader_can_read_on_during_the_extended_search() {
    const SO_FAR: &str = "Nothing has failed so far. A longer search is running.";
    const BAR: &str = "no failure so far, longer search: 0%";

    let scratch = course();
    scratch.write("book/src/basics/second.md", "# The next page\n");
    scratch.write("hold", "");
    scratch.answer("answer", "1003");
    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(&[], &[SO_FAR, "press p to read on", BAR]);
    tmux.shows(&["p", "Right", "Right"], &["The next page", BAR]);
    tmux.shows(&["Escape"], &[SO_FAR]);
    assert_eq!(current(&scratch), "answer");

    // A save does not wait for the search.
    scratch.answer("answer", "41");
    tmux.shows(&[], &["it is 41", "0/5 points"]);
    scratch.answer("answer", "1003");
    tmux.shows(&[], &[SO_FAR]);

    fs::remove_file(scratch.root().join("hold")).unwrap();
    let screen = tmux.shows(&[], &["it is 1003", "0/5 points"]);
    assert!(!screen.contains(SO_FAR), "{screen}");
}

/// Saves correct code whose extended search waits for the file `hold` to go, and starts watch mode.
/// Each part of the search adds a byte to the file `parts`.
#[cfg(unix)]
fn searching(scratch: &Scratch) -> testkit::Tmux {
    let body = r#"if std::env::var("FAULTLINE_PART").is_err() { return 1003; }
    let parts = std::fs::File::options().create(true).append(true).open("../../../parts");
    std::io::Write::write_all(&mut parts.unwrap(), b"x").unwrap();
    42"#;
    scratch.write("hold", "");
    scratch.answer("answer", body);
    let tmux = testkit::Tmux::watch(scratch.root(), &["FAULTLINE_SEARCH_SECONDS=0"]);
    tmux.shows(&[], &["Nothing has failed so far.", "longer search: 0%"]);
    tmux
}

/// Lets that search end.
#[cfg(unix)]
fn release(scratch: &Scratch) {
    fs::remove_file(scratch.root().join("hold")).unwrap();
}

/// Whether the search has run only once: it has one part per scenario.
#[cfg(unix)]
fn has_searched_once(scratch: &Scratch) -> bool {
    fs::read_to_string(scratch.root().join("parts")).unwrap() == "xx"
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn a_pass_is_announced_in_every_view_and_comes_before_the_next_exercise() {
    for (key, view) in [
        ("p", "# An exercise"),
        ("h", "A nudge."),
        ("l", "enter open"),
    ] {
        let scratch = course();
        let tmux = searching(&scratch);
        tmux.shows(&[key], &[view]);
        release(&scratch);
        tmux.shows(&[], &[view, "✓ Passed answer: 5/5 points. Press esc"]);

        tmux.shows(&["n"], &["answer: 5/5 points", "Passed. Press n"]);
        assert_eq!(current(&scratch), "answer");
        tmux.shows(&["n"], &["second: 0/5 points"]);
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn the_search_goes_on_when_the_reader_moves_on() {
    let scratch = course();
    let tmux = searching(&scratch);
    let file = scratch.learner_file("answer");
    fs::write(&file, fs::read_to_string(&file).unwrap() + "// Done.\n").unwrap();
    tmux.shows(&["n"], &["still being checked"]);
    let screen = tmux.shows(&["n"], &["second: 0/5 points"]);
    assert!(!screen.contains("longer search"), "{screen}");

    // Coming back does not start it over.
    tmux.shows(&["l", "Up", "Enter"], &["longer search: 0%"]);
    tmux.shows(&["n", "n"], &["second: 0/5 points"]);
    release(&scratch);
    tmux.shows(&[], &["✓ Passed answer: 5/5 points. Press y"]);
    assert_eq!(current(&scratch), "second");
    assert!(scratch.run(&["list"]).stdout.contains("✓"));

    tmux.shows(&["y"], &["answer: 5/5 points", "Passed. Press n"]);
    assert!(has_searched_once(&scratch));
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn a_search_that_was_left_behind_starts_again_after_a_restart() {
    let scratch = course();
    let tmux = searching(&scratch);
    tmux.shows(&["n", "n"], &["second: 0/5 points"]);
    tmux.shows(&["q"], &["exit code 0"]);
    drop(tmux);

    release(&scratch);
    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(&[], &["second: 0/5", "✓ Passed answer: 5/5 points."]);
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn a_comment_does_not_start_the_search_over() {
    let scratch = course();
    let tmux = searching(&scratch);
    let file = scratch.learner_file("answer");
    let code = fs::read_to_string(&file).unwrap();
    let is_passed_as_saved = || scratch.run(&["list"]).stdout.contains("✓ passed");

    fs::write(&file, format!("// During the search.\n{code}")).unwrap();
    tmux.shows(&["h"], &["A nudge."]);
    tmux.shows(&["Escape"], &["longer search: 0%"]);
    release(&scratch);
    tmux.shows(&[], &["5/5 points", "Passed. Press n"]);

    tmux.shows(&["h"], &["An idea."]);
    fs::write(&file, format!("// After the pass.\n\n{code}")).unwrap();
    tmux.shows(&[], &["✓ Passed answer"]);
    assert!(is_passed_as_saved() && has_searched_once(&scratch));

    fs::write(&file, format!("{code}/// Documents nothing.\n")).unwrap();
    tmux.shows(&[], &["answer does not compile"]);
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn a_failure_after_a_comment_has_the_new_line_numbers() {
    let scratch = course();
    scratch.write("hold", "");
    let body = r#"if std::env::var("FAULTLINE_PART").is_ok() { todo!() } 1003"#;
    scratch.answer("answer", body);
    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(&[], &["longer search: 0%"]);

    scratch.answer("answer", &format!("// One.\n// Two.\n{body}"));
    release(&scratch);
    tmux.shows(&[], &["src/lib.rs:6", "0/5 points"]);
}

#[test]
fn any_page_opens_as_text_but_exercises_keep_their_prefixes() {
    let scratch = course();
    let pages = [
        "ans",
        "more/one",
        "basics/one",
        "paths/index",
        "paths/leader-2",
    ];
    for page in pages {
        scratch.write(&format!("book/src/{page}.md"), &format!("On {page}."));
    }
    let entries = pages.map(|page| format!("- [A page]({page}.md)\n"));
    scratch.write("book/src/SUMMARY.md", &entries.concat());

    for (name, code, expected) in [
        ("ans", 0, "# An exercise"),
        ("ans.md", 0, "On ans."),
        ("more/one", 0, "On more/one."),
        ("book/src/basics/one.md", 0, "On basics/one."),
        ("paths", 0, "On paths/index."),
        ("lead", 0, "On paths/leader-2."),
        (
            "one",
            2,
            "matches several pages:\n  more/one.md\n  basics/one.md\n",
        ),
        ("laeder-2", 2, "did you mean `leader-2`?"),
        (
            "../../course.toml",
            2,
            "there is no exercise, chapter or page",
        ),
    ] {
        let output = scratch.run(&["book", "--text", name]);
        let text = output.stdout + &output.stderr;
        assert!(text.contains(expected), "{name}: {text}");
        assert_eq!(output.code, Some(code), "{name}");
    }
}

#[test]
fn a_printed_page_names_the_next_one_on_the_readers_route() {
    let scratch = course();
    let next = |name| {
        let text = scratch.run(&["book", "--text", name]).stdout;
        text.split_whitespace().last().unwrap().to_owned()
    };
    assert_eq!(next("answer"), "basics/two.md");

    scratch.run(&["list", "--route", "short"]);
    assert_eq!(next("answer"), "more/four.md");
    assert_eq!(next("more/four.md"), "more/third.md");
    // The route skips this page.
    assert_eq!(next("two"), "basics/second.md");
}

/// The course, with twelve folds on the page of `answer`.
fn with_many_folds() -> Scratch {
    let scratch = course();
    let fold = |number| format!("<details><summary>Layer</summary>Secret {number}.</details>\n\n");
    scratch.write(
        "book/src/basics/answer.md",
        &String::from_iter((1..=12).map(fold)),
    );
    scratch
}

#[test]
fn a_printed_page_says_how_to_open_its_folds() {
    let text = with_many_folds().run(&["book", "--text"]).stdout;
    assert!(!text.contains("Secret"), "{text}");
    assert!(text.contains("To open a fold"), "{text}");
}

#[cfg(unix)]
#[test]
#[ignore = "needs tmux"]
fn keys_open_any_fold_and_turn_the_pages_of_the_route() {
    let scratch = with_many_folds();
    scratch.run(&["list", "--route", "short"]);
    let tmux = testkit::Tmux::small(scratch.root(), &[]);
    tmux.shows(&[], &["answer: 0/5 points"]);

    tmux.shows(&["p"], &["[01] Layer (folded)", "01-12 unfold"]);
    tmux.shows(&["1", "0"], &["Secret 10.", "[01] Layer (folded)"]);
    // Any other key discards a first digit.
    tmux.shows(
        &["1", "Up", "0", "2"],
        &["Secret 2.", "[01] Layer (folded)"],
    );

    tmux.shows(&["Right"], &["Next on your route: On more/third."]);
    tmux.shows(&["Left"], &["[02] Layer (folded)"]);
}
