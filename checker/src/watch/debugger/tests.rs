use formats::analysis::{CallSite, Sample};
use formats::selection::features_of_run;
use story::words::uncolored;
use unicode_width::UnicodeWidthStr;

use super::*;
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
    let sources = Sources {
        root: "course".into(),
        file: "course/src/lib.rs".into(),
        panic: None,
    };
    let mut debugger = Debugger::new(recorded(name), &Analysis::default(), sources).unwrap();
    screen(&mut debugger, &[]);
    debugger
}

fn sized(debugger: &mut Debugger, width: usize, height: usize) -> Vec<String> {
    let summary = Summary {
        title: "Broken".into(),
        broken: "It is.".into(),
        hint: "Why?".into(),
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
fn why_reveals_the_sender_and_undo_returns() {
    let mut debugger = open(LONG);
    let (first, rows) = (screen(&mut debugger, &[]), debugger.table.rows.len());
    let mut path = Vec::new();
    for _ in 0..4 {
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
fn suspects_move_neither_the_cursor_nor_a_table_in_use() {
    let mut changed = 0;
    for nth in 5..25 {
        let mut debugger = open(LONG);
        let before = screen(&mut debugger, &[]);
        debugger.learn(&analysis(nth));
        let after = screen(&mut debugger, &[]);
        assert_eq!(cursor(&after), cursor(&before));
        changed += usize::from(after != before);

        let mut debugger = open(LONG);
        let before = screen(&mut debugger, &[Up]);
        debugger.learn(&analysis(nth));
        assert_eq!(screen(&mut debugger, &[]), before);
    }
    assert!(changed > 0);
}

#[test]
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

#[test]
fn a_row_leads_to_its_own_call_site_or_else_to_its_handler() {
    let folder = tempfile::tempdir().unwrap();
    let (root, file) = (folder.path().to_owned(), folder.path().join("lib.rs"));
    std::fs::write(
        &file,
        "fn on_message(\nMessage::AcceptedAll => {}\nMessage::Accepted(b) => {}\n",
    )
    .unwrap();
    let sources = Sources {
        root,
        file: file.clone(),
        panic: None,
    };
    let debugger = open(LONG);
    let mut row = debugger.timeline.details(debugger.cursor);
    assert_eq!(sources.place(&row), (file.clone(), 3));
    for (file, line) in [("/elsewhere/library.rs", 9), ("lib.rs", 2)] {
        row.call_sites.push(CallSite {
            callback: 0,
            method: "send".into(),
            file: file.into(),
            line,
        });
    }
    assert_eq!(sources.place(&row), (file, 2));
}
