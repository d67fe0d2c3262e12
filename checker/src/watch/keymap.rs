//! The keys of each screen, and the lists of them that `?` shows. A key means the same on every
//! screen that has it.

use crossterm::event::KeyCode::{self, Char};

use crate::report::Activity;

/// What a key asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Move(Move),
    /// Goes to the previous or the next field or page.
    Previous,
    Next,
    /// Opens what is selected.
    Open,
    /// Takes back the last step.
    Back,
    Why,
    AllRows,
    Report,
    Browser,
    Debug,
    NextFailure,
    Hint,
    Edit,
    Page,
    /// Types a digit of a fold's number.
    Unfold,
    Introduction,
    Warnings,
    NextExercise,
    List,
    /// Goes to the exercise that the footer offers.
    Accept,
    CheckAgain,
    Try(Activity),
    Help,
    Quit,
}

/// A move up or down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    Up,
    Down,
    PageUp,
    PageDown,
    Top,
    Bottom,
}

impl Move {
    /// The number of lines or rows to move down, if a page has this many.
    pub fn distance(self, page: usize) -> isize {
        match self {
            Move::Up => -1,
            Move::Down => 1,
            Move::PageUp => -page.cast_signed(),
            Move::PageDown => page.cast_signed(),
            Move::Top => isize::MIN,
            Move::Bottom => isize::MAX,
        }
    }
}

/// The kinds of screens that differ in their keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keymap {
    /// A story with a cursor.
    Story,
    Chart,
    /// Any other screen while a scenario fails.
    Failure,
    /// Any other screen while none does.
    Text,
    List,
    Book,
}

/// Which `?` lists a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    First,
    Second,
}

/// Keys that belong together.
struct Binding {
    keys: &'static [(KeyCode, Action)],
    /// `None` if the screen names the key whenever it is of use.
    entry: Option<Entry>,
}

/// An entry of the help.
#[derive(Clone, Copy)]
struct Entry {
    level: Level,
    label: &'static str,
    text: &'static str,
}

const fn first(keys: Keys, label: &'static str, text: &'static str) -> Binding {
    listed(Level::First, keys, label, text)
}

const fn second(keys: Keys, label: &'static str, text: &'static str) -> Binding {
    listed(Level::Second, keys, label, text)
}

const fn listed(level: Level, keys: Keys, label: &'static str, text: &'static str) -> Binding {
    let entry = Some(Entry { level, label, text });
    Binding { keys, entry }
}

const fn unlisted(keys: Keys) -> Binding {
    Binding { keys, entry: None }
}

type Keys = &'static [(KeyCode, Action)];

const UP_AND_DOWN: Keys = &[
    (KeyCode::Up, Action::Move(Move::Up)),
    (Char('k'), Action::Move(Move::Up)),
    (KeyCode::Down, Action::Move(Move::Down)),
    (Char('j'), Action::Move(Move::Down)),
    (KeyCode::PageUp, Action::Move(Move::PageUp)),
    (KeyCode::PageDown, Action::Move(Move::PageDown)),
    (Char(' '), Action::Move(Move::PageDown)),
    (KeyCode::Home, Action::Move(Move::Top)),
    (KeyCode::End, Action::Move(Move::Bottom)),
];

const SIDEWAYS: Keys = &[
    (KeyCode::Left, Action::Previous),
    (KeyCode::BackTab, Action::Previous),
    (KeyCode::Right, Action::Next),
    (KeyCode::Tab, Action::Next),
];

const DIGITS: Keys = &[
    (Char('0'), Action::Unfold),
    (Char('1'), Action::Unfold),
    (Char('2'), Action::Unfold),
    (Char('3'), Action::Unfold),
    (Char('4'), Action::Unfold),
    (Char('5'), Action::Unfold),
    (Char('6'), Action::Unfold),
    (Char('7'), Action::Unfold),
    (Char('8'), Action::Unfold),
    (Char('9'), Action::Unfold),
];

const OPEN: Keys = &[(KeyCode::Enter, Action::Open)];
const BACK: Keys = &[
    (KeyCode::Esc, Action::Back),
    (KeyCode::Backspace, Action::Back),
];
const BROWSER: Keys = &[(Char('o'), Action::Browser)];
const REPORT: Keys = &[(Char('d'), Action::Report)];

const STORY: &[Binding] = &[
    first(UP_AND_DOWN, "↑ ↓", "select a row"),
    first(
        &[(Char('w'), Action::Why)],
        "w",
        "why? Go to the row's cause",
    ),
    second(OPEN, "enter", "open the row"),
    second(BACK, "esc", "go back one step"),
    second(SIDEWAYS, "← →", "select a field, for w to trace"),
];

const CHART: &[Binding] = &[first(OPEN, "enter", "follow one failed call")];

const SCROLLING: &[Binding] = &[first(UP_AND_DOWN, "↑ ↓", "scroll")];

const FAILURE: &[Binding] = &[
    second(&[(Char('a'), Action::AllRows)], "a", "show all rows"),
    second(REPORT, "d", "diagram and other scenarios"),
    second(BROWSER, "o", "open the run in a browser"),
    second(&[(Char('g'), Action::Debug)], "g", "debug in gdb or lldb"),
    second(&[(Char('f'), Action::NextFailure)], "f", "next failure"),
];

const LIST: &[Binding] = &[
    first(UP_AND_DOWN, "↑ ↓", "choose an exercise"),
    first(OPEN, "enter", "open it"),
];

const BOOK: &[Binding] = &[
    first(DIGITS, "1-9", "open or close that fold"),
    first(SIDEWAYS, "← →", "previous or next page"),
    first(BROWSER, "o", "open the page in a browser"),
];

#[rustfmt::skip]
const EVERYWHERE: &[Binding] = &[
    first(&[(Char('h'), Action::Hint)], "h", "get a hint"),
    first(&[(Char('e'), Action::Edit)], "e", "edit the code"),
    first(&[(Char('p'), Action::Page)], "p", "read the exercise's page"),
    second(&[(Char('i'), Action::Introduction)], "i", "show the goal"),
    second(&[(Char('r'), Action::CheckAgain)], "r", "run the checks again"),
    second(&[(Char('n'), Action::NextExercise)], "n", "next exercise"),
    second(&[(Char('l'), Action::List)], "l", "list the exercises"),
    first(&[(Char('q'), Action::Quit)], "q", "quit"),
    unlisted(BACK),
    unlisted(BROWSER),
    unlisted(REPORT),
    unlisted(&[(Char('?'), Action::Help)]),
    unlisted(&[(Char('v'), Action::Warnings)]),
    unlisted(&[(Char('y'), Action::Accept)]),
    unlisted(AFTER_A_PASS),
];

/// The help of a pass lists those that the exercise offers.
const AFTER_A_PASS: Keys = &[
    (Char('c'), Action::Try(Activity::Costs)),
    (Char('x'), Action::Try(Activity::WhatIf)),
    (Char('b'), Action::Try(Activity::Hunt)),
    (Char('s'), Action::Try(Activity::Sabotage)),
];

/// The key that starts this activity, if it has one.
pub fn key_of(activity: Activity) -> Option<char> {
    let mut keys = AFTER_A_PASS.iter();
    let (key, _) = keys.find(|(_, action)| *action == Action::Try(activity))?;
    key.as_char()
}

impl Keymap {
    fn bindings(self) -> impl Iterator<Item = &'static Binding> {
        let own: &[&[Binding]] = match self {
            Keymap::Story => &[STORY, FAILURE],
            Keymap::Chart => &[CHART, SCROLLING, FAILURE],
            Keymap::Failure => &[SCROLLING, FAILURE],
            Keymap::Text => &[SCROLLING],
            Keymap::List => &[LIST],
            Keymap::Book => &[SCROLLING, BOOK],
        };
        own.iter().copied().flatten().chain(EVERYWHERE)
    }

    /// What this key asks for. `None` if the screen has no use for it.
    pub fn action(self, key: KeyCode) -> Option<Action> {
        let mut keys = self.bindings().flat_map(|binding| binding.keys);
        keys.find(|(own, _)| *own == key).map(|(_, action)| *action)
    }

    /// The keys up to this level, in two columns.
    pub fn help(self, level: Level) -> String {
        let entries = self.bindings().filter_map(|binding| binding.entry);
        let cells = entries
            .filter(|entry| entry.level <= level)
            .map(|Entry { label, text, .. }| format!("  {label:<7}{text:<31}"));
        let cells = Vec::from_iter(cells);

        let lines = cells.chunks(2).map(|pair| pair.concat());
        Vec::from_iter(lines.map(|line| line.trim_end().to_owned())).join("\n")
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    const ALL: [Keymap; 6] = [
        Keymap::Story,
        Keymap::Chart,
        Keymap::Failure,
        Keymap::Text,
        Keymap::List,
        Keymap::Book,
    ];

    #[test]
    fn no_key_has_two_meanings() {
        let mut meanings = HashMap::new();
        for keymap in ALL {
            for (key, action) in keymap.bindings().flat_map(|binding| binding.keys) {
                let known = meanings.entry(key).or_insert(action);
                assert_eq!(*known, action, "{key} in {keymap:?}");
            }
        }
    }

    #[test]
    fn the_help_names_the_key_that_it_explains() {
        for binding in ALL.into_iter().flat_map(Keymap::bindings) {
            if let (Some(entry), [(Char(letter), _)]) = (binding.entry, binding.keys) {
                assert_eq!(entry.label, letter.to_string());
            }
        }
    }

    #[test]
    fn the_help_of_every_screen_is_short_and_fits() {
        for keymap in ALL {
            assert!(keymap.help(Level::First).lines().count() <= 4, "{keymap:?}");
            let all = keymap.help(Level::Second);
            assert!(all.lines().count() <= 9, "{all}");
            assert!(all.lines().all(|line| line.chars().count() <= 80), "{all}");
        }
    }
}
