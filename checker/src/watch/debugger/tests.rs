use std::borrow::Cow;

use formats::analysis::Sample;
use formats::selection::features_of_run;
use formats::trace::Trace;
use story::words::uncolored;
use unicode_width::UnicodeWidthStr;

use super::*;
use crate::report::Observation;
use KeyCode::{Char, Down, End, Esc, Home, Right, Up};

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

fn sized(debugger: &mut Debugger, width: usize, height: usize) -> Vec<String> {
    let summary = Summary {
        observation: Observation {
            headline: "Broken".into(),
            rest: "It is.".into(),
        },
        hint: "Why? ".repeat(30) + "Explain.",
        ..Summary::default()
    };
    debugger
        .screen(&summary, width, height, height)
        .iter()
        .map(|line| uncolored(line))
        .collect()
}

fn screen(debugger: &mut Debugger, keys: &[KeyCode]) -> Vec<String> {
    keys.iter().for_each(|key| assert!(debugger.press(*key)));
    sized(debugger, 80, 23)
}

fn cursor(lines: &[String]) -> usize {
    lines
        .iter()
        .position(|line| line.starts_with('>'))
        .unwrap_or_else(|| panic!("{lines:#?}"))
}

/// An analysis in which every `nth` feature occurs only in failing runs.
fn analysis(nth: usize) -> Analysis {
    let mut analysis = Analysis::default();
    analysis.features = features_of_run(&recorded(LONG));
    let counts =
        (0..analysis.features.len()).map(|index| if index % nth == 0 { [0, 9] } else { [90, 1] });
    analysis.samples.push(Sample {
        runs: [90, 9],
        with_feature: counts.collect(),
    });
    analysis
}

#[test]
fn why_reveals_the_writer_of_the_wrong_value_then_senders_and_undo_returns() {
    let mut debugger = open(LONG);
    let (first, rows) = (screen(&mut debugger, &[]), debugger.table.rows.len());
    debugger.cursor = debugger.timeline.ranked()[0];
    let mut path = vec![debugger.cursor];
    screen(&mut debugger, &[Char('w')]);
    let changes = debugger.timeline.details(debugger.cursor).changes.concat();
    assert!(changes.ends_with("→ (2.0, 10)"), "{changes}");

    for _ in 0..2 {
        path.push(debugger.cursor);
        let received = debugger.timeline.details(debugger.cursor).input;
        cursor(&screen(&mut debugger, &[Char('w')]));
        let (sender, (message, from)) = (
            debugger.timeline.details(debugger.cursor),
            received.split_once(" from ").unwrap(),
        );
        assert!(
            from.starts_with(&sender.node) && sender.output.concat().contains(message),
            "{sender:?}"
        );
    }
    assert!(debugger.table.rows.len() > rows);
    while let Some(step) = path.pop() {
        debugger.press(Char('u'));
        assert_eq!(debugger.cursor, step);
    }
    assert!(
        screen(&mut debugger, &[Char('u')])
            .concat()
            .contains("no jump to undo")
    );
    assert_eq!(screen(&mut debugger, &[Esc]), first);
}

#[test]
fn why_follows_a_field_through_all_its_changes_to_the_start() {
    let mut debugger = open(LONG);
    debugger.cursor = debugger.timeline.ranked()[0];
    let node = debugger.timeline.details(debugger.cursor).node;
    assert!((0..9).any(|_| debugger.press(Right) && debugger.field.as_deref() == Some("round")));
    for expected in ["round 1 → 2", "round 0 → 1", "starts"] {
        debugger.press(Char('w'));
        let row = debugger.timeline.details(debugger.cursor);
        assert!(
            row.node == node && format!("{row:?}").contains(expected),
            "{row:?}"
        );
    }
}

#[test]
#[ignore = "slow: opens a long run forty times"]
fn an_analysis_changes_the_rows_unless_the_table_is_in_use() {
    let mut changed = 0;
    for nth in 5..25 {
        let mut debugger = open(LONG);
        let before = screen(&mut debugger, &[]);
        debugger.learn(&analysis(nth));
        let after = screen(&mut debugger, &[]);
        assert_eq!(debugger.cursor, debugger.timeline.ranked()[0]);
        assert!(after.last().unwrap().ends_with("Explain."), "{after:#?}");
        changed += usize::from(after != before);

        let mut debugger = open(LONG);
        let before = screen(&mut debugger, &[Up]);
        debugger.learn(&analysis(nth));
        assert_eq!(screen(&mut debugger, &[]), before);
        assert_eq!(screen(&mut debugger, &[Esc]), after);
    }
    assert!(changed > 0);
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
                Esc,
                Up,
                Char('w'),
                Char('a'),
                Home,
                Down,
                End,
                Char('a'),
                Char('m'),
                Right,
                Esc,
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
