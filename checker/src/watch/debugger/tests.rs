use std::borrow::Cow;

use formats::trace::Trace;
use story::words::uncolored;
use unicode_width::UnicodeWidthStr;

use super::*;
use crate::report::Observation;
use crate::watch::keymap::Move;
use Action::{AllRows, Back, Next, Open, Why};

const UP: Action = Action::Move(Move::Up);
const DOWN: Action = Action::Move(Move::Down);
const TOP: Action = Action::Move(Move::Top);
const BOTTOM: Action = Action::Move(Move::Bottom);

fn recorded(name: &str) -> Trace {
    let file = format!(
        "{}/tests/fixtures/traces/{name}.json",
        env!("CARGO_MANIFEST_DIR")
    );
    let mut value: serde_json::Value =
        serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    serde_json::from_value(value["story"]["trace"].take()).unwrap()
}

/// A run of Paxos with more rows than a screen has.
const LONG: &str = "leads/second-round";

fn open(name: &str) -> Debugger {
    let timeline = Timeline::new(Cow::Owned(recorded(name)), &Analysis::default()).unwrap();
    let mut debugger = Debugger::new(timeline, Sources::default()).unwrap();
    screen(&mut debugger, &[]);
    debugger
}

fn summary() -> Summary {
    Summary {
        observation: Observation {
            headline: "Broken".into(),
            rest: "It is.".into(),
        },
        hint: "Why? ".repeat(30) + "Explain.",
        ..Summary::default()
    }
}

fn sized(debugger: &mut Debugger, width: usize, height: usize) -> Vec<String> {
    debugger
        .screen(&summary(), width, height, height)
        .iter()
        .map(|line| uncolored(line))
        .collect()
}

fn screen(debugger: &mut Debugger, keys: &[Action]) -> Vec<String> {
    keys.iter().for_each(|key| assert!(debugger.press(*key)));
    sized(debugger, 80, 23)
}

fn cursor(lines: &[String]) -> usize {
    lines
        .iter()
        .position(|line| line.starts_with('>'))
        .unwrap_or_else(|| panic!("{lines:#?}"))
}

#[test]
fn why_reveals_the_writer_of_the_wrong_value_then_senders_and_undo_returns() {
    let mut debugger = open(LONG);
    let (first, rows) = (screen(&mut debugger, &[]), debugger.steps().len());
    debugger.cursor = debugger.timeline.ranked()[0];
    let mut path = vec![debugger.cursor];
    screen(&mut debugger, &[Why]);
    let changes = debugger.timeline.details(debugger.cursor).changes.concat();
    assert!(changes.ends_with("→ (2.0, 10)"), "{changes}");

    for _ in 0..2 {
        path.push(debugger.cursor);
        let received = debugger.timeline.details(debugger.cursor).input;
        cursor(&screen(&mut debugger, &[Why]));
        let (sender, (message, from)) = (
            debugger.timeline.details(debugger.cursor),
            received.split_once(" from ").unwrap(),
        );
        assert!(
            from.starts_with(&sender.node) && sender.output.concat().contains(message),
            "{sender:?}"
        );
    }
    assert!(debugger.steps().len() > rows);
    while let Some(step) = path.pop() {
        debugger.press(Back);
        assert_eq!(debugger.cursor, step);
    }
    assert_eq!(screen(&mut debugger, &[Back]), first);
    assert!(!debugger.press(Back));
}

#[test]
fn why_follows_a_field_through_all_its_changes_to_the_start() {
    let mut debugger = open(LONG);
    debugger.cursor = debugger.timeline.ranked()[0];
    let node = debugger.timeline.details(debugger.cursor).node;
    assert!((0..9).any(|_| debugger.press(Next) && debugger.field.as_deref() == Some("round")));
    for expected in ["round 1 → 2", "round 0 → 1", "starts"] {
        debugger.press(Why);
        let row = debugger.timeline.details(debugger.cursor);
        assert!(
            row.node == node && format!("{row:?}").contains(expected),
            "{row:?}"
        );
    }
}

#[test]
fn an_exchange_opens_into_its_callbacks_with_their_state_and_closes_again() {
    let mut debugger = open(LONG);
    let closed = screen(&mut debugger, &[TOP]);
    assert!(closed.concat().contains(": Promise"), "{closed:#?}");
    assert!(!closed.concat().contains("Changes"), "{closed:#?}");

    let opened = screen(&mut debugger, &[Open, DOWN]);
    assert!(opened[cursor(&opened)].contains("← n"), "{opened:#?}");
    assert!(
        opened.concat().contains("Changes   promised"),
        "{opened:#?}"
    );
    assert!(
        !debugger.press(Open),
        "a callback opens on a screen of its own"
    );
    assert_eq!(screen(&mut debugger, &[Back]), closed);
}

#[test]
fn the_first_screen_counts_the_rows_above_and_below_it() {
    let mut debugger = open(LONG);
    let at_the_end = sized(&mut debugger, 80, 14).concat();
    assert!(at_the_end.contains(" earlier rows"), "{at_the_end}");
    assert!(!at_the_end.contains('↓'), "{at_the_end}");

    debugger.cursor = debugger.steps()[0];
    let at_the_start = sized(&mut debugger, 80, 14).concat();
    assert!(at_the_start.contains(" later rows"), "{at_the_start}");
    assert!(!at_the_start.contains('↑'), "{at_the_start}");
}

/// The numbers of rows that a screen counts as above it and below it.
fn counted(lines: &[String]) -> [usize; 2] {
    let text = lines.join("\n");
    [" earlier row", " later row"].map(|noun| {
        let number = text
            .split_once(noun)
            .and_then(|(before, _)| before.rsplit(' ').next());
        number.map_or(0, |number| number.parse().unwrap())
    })
}

#[test]
fn every_screen_counts_the_rows_that_it_hides() {
    for name in [LONG, "loss", "crash-and-restart", "leads/timeout"] {
        let mut debugger = open(name);
        for height in 6..24 {
            let first = sized(&mut debugger, 80, height);
            let rows = debugger.steps();
            let earlier = rows.iter().filter(|step| **step < debugger.top).count();
            assert_eq!(counted(&first)[0], earlier, "{first:#?}");
            let is_marked = first[cursor(&first)..].concat().contains('✗');
            assert!(is_marked || counted(&first)[1] > 0, "{first:#?}");

            // The same holds while the reader scrolls, with a pane or without.
            debugger.press(TOP);
            let at_the_top = sized(&mut debugger, 80, height);
            debugger.press(BOTTOM);
            let at_the_bottom = sized(&mut debugger, 80, height);
            let has_scrolled = debugger.top != rows[0];
            let is_cut = at_the_top.concat().contains('↓');
            assert!(is_cut || !has_scrolled, "{at_the_top:#?}");
            assert_eq!(
                counted(&at_the_bottom)[0] > 0,
                has_scrolled,
                "{at_the_bottom:#?}"
            );
            debugger.press(Back);
        }
    }
}

#[test]
fn a_story_fits_only_where_nothing_of_it_is_hidden() {
    let mut debugger = open("loss");
    let least = (0..99).find(|height| debugger.fits(&summary(), 80, *height));
    let least = least.unwrap();

    let whole = sized(&mut debugger, 80, least).concat();
    assert!(!whole.contains(['↑', '↓']), "{whole}");
    assert_ne!(sized(&mut debugger, 80, least - 1).concat(), whole);
    assert!(!open(LONG).fits(&summary(), 80, 14));
}

/// A coordinator adds the words of lines 10..12 twice, once from each of two workers.
fn adds_twice() -> Debugger {
    let trace = include_str!("../../../tests/fixtures/adds-twice.trace.json");
    let trace = Cow::Owned(serde_json::from_str(trace).unwrap());
    let timeline = Timeline::new(trace, &Analysis::default()).unwrap();
    Debugger::new(timeline, Sources::default()).unwrap()
}

#[test]
fn the_first_screen_has_both_results_for_lines_that_are_counted_twice() {
    let shown = screen(&mut adds_twice(), &[]).join("\n");
    assert!(shown.contains("← worker-5"), "{shown}");
    assert!(shown.contains("20.3 worker-4"), "{shown}");
    assert!(!shown.contains("lines counted"), "{shown}");
    assert!(!shown.contains("harbor"), "{shown}");
}

#[test]
fn no_screen_opens_in_the_middle_of_a_row() {
    let mut shortened = 0;
    for height in 12..40 {
        let lines = sized(&mut adds_twice(), 80, height);
        let is_of_row = |line: &&String| ["   ", " ⋮", ">"].iter().any(|it| line.starts_with(it));
        let mut rows = lines.iter().filter(is_of_row);

        let first = rows.next().unwrap();
        let time = first.trim_start_matches([' ', '>', '✗']);
        assert!(time.starts_with(char::is_numeric), "{lines:#?}");
        shortened += rows.filter(|line| line.ends_with("of this row")).count();
    }
    assert!(shortened > 0);
}

#[test]
fn a_folded_step_gets_a_row_when_the_cursor_is_left_on_it() {
    let mut debugger = open("leads/timeout");
    let rows = debugger.steps();
    screen(&mut debugger, &[AllRows, TOP]);
    assert!(!rows.contains(&debugger.cursor));

    let lines = screen(&mut debugger, &[AllRows]);
    assert!(lines[cursor(&lines)].contains("starts"), "{lines:#?}");
    screen(&mut debugger, &[Back]);
    assert_eq!(debugger.steps(), rows);
}

#[test]
fn faults_are_the_last_thing_that_a_small_screen_drops() {
    for height in 2..12 {
        let lines = sized(&mut open("loss"), 80, height);
        assert!(
            lines.iter().any(|line| line.starts_with("Faults: ")),
            "{lines:#?}"
        );
    }
}

#[test]
#[ignore = "slow: draws hundreds of screens"]
fn the_cursor_stays_on_a_screen_of_any_size() {
    for name in [LONG, "loss", "crash-and-restart", "leads/orphan"] {
        let mut debugger = open(name);
        for (width, height) in [(80, 23), (40, 9), (120, 50), (1, 1), (20, 3), (0, 0)] {
            for key in [
                Back, UP, Open, Why, AllRows, TOP, DOWN, BOTTOM, AllRows, Next, Back,
            ] {
                debugger.press(key);
                let lines = sized(&mut debugger, width, height);
                assert!(lines.len() <= height);
                if width >= 40 {
                    cursor(&lines);
                    assert!(lines.iter().all(|line| line.width() <= width), "{lines:#?}");
                }
            }
        }
    }
}
