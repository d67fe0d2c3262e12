//! Lays out rows as lines of text.

use formats::Time;
use formats::label::shorten;

use super::Row;
use super::changes::elide;
use crate::text::{fit, wrap};

/// The width of the times.
const TIME: usize = 9;
/// The maximum width of the names of nodes.
const NAME: usize = 12;

/// The most lines of a tight row.
const TIGHT: usize = 3;

/// How much room each row has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Density {
    /// What a callback did begins on a line of its own, unless all fits on one.
    Roomy,
    /// Lines are filled, and a row has at most three. Timers are left out if they would take another line.
    Tight,
}

/// A line of a timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Its text.
    pub text: String,
    /// What it is part of.
    pub tone: Tone,
}

/// What a line is part of, for its color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// An ordinary callback.
    Plain,
    /// A fault.
    Fault,
    /// The callback in which the promise broke.
    Wrong,
    /// What the reader's code printed.
    Printed,
}

/// The rows in lines of at most `width` columns.
pub fn lines(rows: &[Row], width: usize, density: Density) -> Vec<Line> {
    let names = rows
        .iter()
        .map(|row| row.node.chars().count())
        .max()
        .unwrap_or(0)
        .min(NAME);
    let room = width.saturating_sub(1 + TIME + 2 + names + 2).max(NAME);
    let mut lines = Vec::new();
    for row in rows {
        let (mark, tone) = match row {
            Row { is_wrong: true, .. } => ('✗', Tone::Wrong),
            _ => (
                if row.follows_gap { '⋮' } else { ' ' },
                if row.is_fault {
                    Tone::Fault
                } else {
                    Tone::Plain
                },
            ),
        };
        let mut margin = format!(
            "{mark}{:>TIME$}  {}  ",
            clock(row.at),
            fit(&row.node, names)
        );
        let blank = " ".repeat(margin.chars().count());
        let said = body(row, room, density)
            .into_iter()
            .map(|text| (text, tone));
        let printed = row
            .printed
            .iter()
            .flat_map(|line| hanging(&format!("● {line}"), room));
        let most = if density == Density::Tight {
            2
        } else {
            usize::MAX
        };
        for (text, tone) in said.chain(printed.take(most).map(|text| (text, Tone::Printed))) {
            let text = std::mem::replace(&mut margin, blank.clone()) + &text;
            lines.push(Line { text, tone });
        }
    }
    lines
}

fn body(row: &Row, room: usize, density: Density) -> Vec<String> {
    let input = match row.node.is_empty() {
        true => format!("── {} ──", row.input),
        false => row.input.clone(),
    };
    let changes = Some(row.changes.join(", ")).filter(|changes| !changes.is_empty());
    let parts = |timers: &[String]| {
        [changes.as_slice(), &row.effects, timers, &row.again]
            .concat()
            .join("; ")
    };
    let flowing = |parts: &str| match parts.is_empty() {
        true => input.clone(),
        false => format!("{input}: {parts}"),
    };
    let (all, most) = (parts(&row.timers), parts(&[]));
    let whole = hanging(&flowing(&all), room);
    if whole.len() == 1 || all.is_empty() {
        return whole;
    }
    if density == Density::Roomy {
        // A line break next to an arrow, or in a time, is easy to misread.
        let glued = all
            .replace(" → ", "\0→\0")
            .replace(" ms", "\0ms")
            .replace(" ✕ ", "\0✕\0");
        let below = wrap(&glued, room - 2)
            .into_iter()
            .map(|line| shorten(&format!("  {}", line.replace('\0', " ")), room));
        return hanging(&format!("{input}:"), room)
            .into_iter()
            .chain(below)
            .collect();
    }
    let without_timers = hanging(&flowing(&most), room);
    if without_timers.len() <= TIGHT {
        return if whole.len() == without_timers.len() {
            whole
        } else {
            without_timers
        };
    }
    // One line each for what came in, what changed, and what went out. Which calls wait is of least interest.
    let changes = row
        .changes
        .iter()
        .filter(|change| !change.contains("Call("));
    let changes = Vec::from_iter(changes.map(String::as_str)).join(", ");
    let below = [changes, effects(row, room - 2)];
    let below = below.iter().filter(|part| !part.is_empty());
    let below = below.map(|part| format!("  {}", shorten(part, room - 2)));
    [elide(&input, room - 1) + ":"]
        .into_iter()
        .chain(below)
        .collect()
}

/// What went out. If it has too little room, a synced value gives way to the answers and messages after it, and all but
/// answers give way to a message that does not arrive.
fn effects(row: &Row, room: usize) -> String {
    let mut effects = [&row.effects[..], &row.again].concat();
    if effects.join("; ").chars().count() > room
        && let [synced, _, ..] = &row.effects[..]
        && let Some((key, rest)) = synced.split_once("`=")
        && key.starts_with("syncs ")
    {
        let more = if rest.contains('`') { ", …" } else { "" };
        effects[0] = format!("{key}`{more}");
    }
    let text = effects.join("; ");
    let is_lost = |effect: &String| effect.contains('✕');
    if text.contains('✕') && !shorten(&text, room).contains('✕') {
        effects.retain(|effect| is_lost(effect) || effect.starts_with("answers "));
        return format!("…; {}", effects.join("; "));
    }
    text
}

/// Wraps a text, and indents all lines but the first.
fn hanging(text: &str, room: usize) -> Vec<String> {
    if text.chars().count() <= room {
        return vec![text.to_owned()];
    }
    let lines = wrap(text, room.saturating_sub(2)).into_iter().enumerate();
    let indented = lines.map(|(index, line)| {
        if index == 0 {
            line
        } else {
            format!("  {line}")
        }
    });
    indented.map(|line| shorten(&line, room)).collect()
}

/// A time in at most [`TIME`] characters, as far as runs last.
fn clock(at: Time) -> String {
    match at.as_micros() {
        micros @ ..1_000_000 if micros % 1_000 < 100 => format!("{} ms", micros / 1_000),
        micros @ ..1_000_000 => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        micros => format!("{}.{:03} s", micros / 1_000_000, micros / 1_000 % 1_000),
    }
}
