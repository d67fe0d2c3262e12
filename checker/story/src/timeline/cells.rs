//! Puts a step into the words of a table, at several levels of brevity.

use std::collections::BTreeMap;

use formats::Time;
use formats::label::{condense, label};
use formats::order::OrderBy;
use formats::trace::{Fate, TraceMessage, TraceSpan, TraceSpanKind};

use super::changes::{Change, elide};
use super::row::named;
use super::steps::{Input, Step, variant, words};
use super::{Row, Timeline};

/// What a piece of text is, for its color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Style {
    /// An input.
    Plain,
    /// Times, rules, and what matters little.
    Faint,
    /// The name of a node.
    Node,
    /// A changed field.
    Change,
    /// A message or a reply.
    Output,
    /// A fault, or what it hit.
    Fault,
    /// Where the promise broke.
    Wrong,
    /// What the reader's code printed.
    Printed,
}

/// How much is left out. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Brevity {
    Whole,
    /// No handles of calls, values on the disk, or optional words and spaces.
    Compact,
    /// No long names of the fields of messages.
    Unnamed,
    /// No timers, removals while replying, or long former values.
    Terse,
    /// No contents of the messages that are sent.
    Bare,
    /// No receivers of messages that arrive, and hardly any former values.
    Minimal,
}

use Brevity::{Bare, Compact, Minimal, Terse, Unnamed, Whole};

pub const BREVITIES: [Brevity; 6] = [Whole, Compact, Unnamed, Terse, Bare, Minimal];

/// A value of more characters than this is long.
const LONG: usize = 12;
/// A change is rare if a run has it at most this often.
const RARE: usize = 2;
/// A row has at most this many changes, and as many replies and messages.
const MOST: usize = 12;

pub type Piece = (Style, String);

/// The words of a row at one level of brevity.
#[derive(Clone, Debug, Default)]
pub struct Cells {
    pub input: String,
    /// What follows the input and is never cut off, such as its sender.
    pub origin: String,
    pub changes: Vec<Piece>,
    pub output: Vec<Piece>,
}

impl Cells {
    pub fn with_short_numbers(mut self) -> Cells {
        let texts = self
            .changes
            .iter_mut()
            .chain(&mut self.output)
            .map(|(_, text)| text);
        texts
            .chain([&mut self.input])
            .for_each(|text| *text = short_numbers(text));
        self
    }

    /// The same with at most this many changes. The last one says if there are more.
    pub fn with_changes(&self, count: usize) -> Cells {
        let mut cells = self.clone();
        cells.changes.truncate(count);
        if let Some((_, last)) = cells
            .changes
            .last_mut()
            .filter(|_| count < self.changes.len())
        {
            last.push_str(" …");
        }
        cells
    }

    pub fn of_row(row: &Row) -> Cells {
        let pieces = |style, texts: &[String]| {
            Vec::from_iter(texts.iter().map(|text| (style, text.clone())))
        };
        Cells {
            input: row.input.clone(),
            origin: String::new(),
            changes: pieces(Style::Change, &row.changes),
            output: pieces(
                Style::Output,
                &[&row.effects[..], &row.timers, &row.again].concat(),
            ),
        }
    }
}

impl Timeline<'_> {
    /// `row` is that of the step.
    pub(super) fn cells(&self, step: &Step, row: &Row, brevity: Brevity) -> Cells {
        let (input, origin) = self.input(step, row, brevity);
        let finish = |text: &str| match brevity {
            Whole => named(&self.trace, text),
            _ => named(&self.trace, text)
                .replace(", ", ",")
                .replace(" → ", "→"),
        };
        let all = |pieces: Vec<Piece>| {
            Vec::from_iter(pieces.iter().map(|(style, text)| (*style, finish(text))))
        };
        let (mut changes, output) = (
            all(changes(step, brevity, &self.change_counts)),
            all(self.output(step, row, brevity)),
        );
        if step.is_whole
            && step.changes.is_empty()
            && !step.is_fault()
            && step.input != Input::Start
            && output.is_empty()
        {
            changes.push((Style::Faint, "no change, no output".to_owned()));
        }
        if !step.is_whole && changes.is_empty() {
            changes.push((Style::Faint, "none recorded".to_owned()));
        }
        Cells {
            input: if step.is_fault() {
                input
            } else {
                finish(&input)
            },
            origin: named(&self.trace, &origin),
            changes,
            output,
        }
    }

    fn input(&self, step: &Step, row: &Row, brevity: Brevity) -> (String, String) {
        let trace = &self.trace;
        match (&step.input, step.span) {
            (Input::Message(message), _) => {
                let message = &trace.messages[*message];
                let remark = match (message.copy_of, message.delayed, brevity) {
                    (Some(_), _, Whole) => " (duplicate)",
                    (Some(_), ..) => " (copy)",
                    (_, Some(_), _) => " (late)",
                    _ => "",
                };
                (
                    phrase(&words(message), brevity),
                    format!(" from {}{remark}", trace.nodes[message.from]),
                )
            }
            (Input::Call(call), _) => (
                format!("call {}", phrase(&trace.calls[*call].request, brevity)),
                String::new(),
            ),
            (Input::Timer(timer), _) => {
                (format!("timer {}", phrase(timer, brevity)), String::new())
            }
            (Input::Restart, _) => ("restarts after a crash".to_owned(), String::new()),
            (_, Some(span)) if trace.spans[span].until < trace.end => (
                row.input.clone(),
                format!(" until {} ms", milliseconds(trace.spans[span].until)),
            ),
            _ => (row.input.replace('`', ""), String::new()),
        }
    }

    fn output(&self, step: &Step, row: &Row, brevity: Brevity) -> Vec<Piece> {
        let (trace, mut output) = (&self.trace, Vec::new());
        let keys = |keys: &[String]| {
            let key = |key: &String| match step.written.get(key).filter(|_| brevity == Whole) {
                Some(value) => format!("{key}={}", elide(&value.replace('"', ""), 5 * LONG)),
                None => key.clone(),
            };
            Vec::from_iter(keys.iter().take(MOST).map(key)).join(", ")
        };
        let crashes = |it: &TraceSpan| matches!(it.what, TraceSpanKind::Down { node } if Some(node) == step.node);
        let shows_disk =
            || brevity == Whole || step.changes.is_empty() || trace.spans.iter().any(crashes);
        if !step.synced.is_empty() && shows_disk() {
            output.push((
                Style::Faint,
                if brevity < Terse {
                    format!("syncs {}", keys(&step.synced))
                } else {
                    "syncs".to_owned()
                },
            ));
        }
        if !step.unsynced.is_empty() && shows_disk() {
            output.push((
                Style::Output,
                format!("writes {} (no sync)", keys(&step.unsynced)),
            ));
        }
        for index in step.answered.iter().take(MOST) {
            let call = &trace.calls[*index];
            let mut reply = format!(
                "replies {}",
                phrase(call.response.as_deref().unwrap_or_default(), brevity)
            );
            if step.input != Input::Call(*index) && brevity < Terse {
                reply += &format!(" to {}", phrase(&call.request, brevity));
            }
            output.push((Style::Output, reply));
        }
        output.extend(self.sends(step, brevity));
        if step.answered.len().max(step.sent.len()) > MOST {
            output.push((
                Style::Faint,
                format!("({} in all)", step.answered.len() + step.sent.len()),
            ));
        }
        if brevity == Whole || output.is_empty() && step.changes.is_empty() {
            output.extend(row.timers.iter().map(|timer| (Style::Faint, timer.clone())));
        } else if brevity < Terse {
            let timers = step.timers.iter().map(|it| {
                format!(
                    "{} {}",
                    it.after.map_or("cancels", |_| "sets"),
                    timer_name(&it.timer)
                )
            });
            output.extend(timers.map(|timer| (Style::Faint, timer)));
        }
        output.dedup();
        output
    }

    fn sends(&self, step: &Step, brevity: Brevity) -> Vec<Piece> {
        let mut groups: Vec<(String, Vec<&TraceMessage>)> = Vec::new();
        for message in step
            .sent
            .iter()
            .take(MOST)
            .map(|index| &self.trace.messages[*index])
        {
            let text = match brevity {
                Whole => format!("sends {}", words(message)),
                Bare | Minimal if message.label.starts_with(char::is_uppercase) => {
                    variant(&message.label).to_owned()
                }
                _ => phrase(&words(message), brevity),
            };
            match groups.iter_mut().find(|(other, _)| *other == text) {
                Some((_, messages)) => messages.push(message),
                None => groups.push((text, vec![message])),
            }
        }
        let piece = |(text, messages): (String, Vec<&TraceMessage>)| {
            let (mut receivers, mut style) = (Vec::new(), Style::Output);
            for remark in ["", " (late)", " (lost)"] {
                let alike = messages.iter().filter(|it| fate(it) == remark);
                let names = Vec::from_iter(alike.map(|it| &*self.trace.nodes[it.to]));
                if !names.is_empty() {
                    receivers.push(names.join(", ") + remark);
                    style = if remark.is_empty() {
                        style
                    } else {
                        Style::Fault
                    };
                }
            }
            match (brevity, receivers.len(), style) {
                (Minimal, _, Style::Output) => (style, text),
                (Minimal, 1, _) => (style, text + fate(messages[0])),
                (Minimal, ..) => (Style::Output, text),
                _ => (style, format!("{text} to {}", receivers.join(" and "))),
            }
        };
        groups.into_iter().map(piece).collect()
    }
}

fn fate(message: &TraceMessage) -> &'static str {
    match message.fate {
        Fate::Lost | Fate::Cut(_) | Fate::NodeDown(_) => " (lost)",
        _ if message.delayed.is_some() => " (late)",
        Fate::Delivered(_) | Fate::InFlight => "",
    }
}

/// A message, request, response or timer.
fn phrase(text: &str, brevity: Brevity) -> String {
    if brevity < Unnamed {
        return text.to_owned();
    }
    // A short name costs little, and says what the other values are not. `condense` would remove it.
    let is_short = |word: &str| {
        word.split_once('=')
            .is_some_and(|(name, value)| name.len() <= "term".len() && value.parse::<u64>().is_ok())
    };
    let words = text.split(' ').map(|word| {
        if is_short(word) && brevity < Minimal {
            word.replace('=', "\0")
        } else {
            word.to_owned()
        }
    });
    condense(&Vec::from_iter(words).join(" "), LONG).replace('\0', "=")
}

/// A timer without its values, unless it has no name.
fn timer_name(timer: &str) -> String {
    match variant(timer) {
        "" => format!("timer {}", label(timer)),
        name => name.to_owned(),
    }
}

/// Keeps only the ends of long numbers, which are mostly random ids.
fn short_numbers(text: &str) -> String {
    let pieces = text.split_inclusive(|letter: char| !letter.is_ascii_digit());
    let piece = |piece: &str| match piece.bytes().take_while(u8::is_ascii_digit).count() {
        digits @ LONG.. => format!("…{}", &piece[digits - 3..]),
        _ => piece.to_owned(),
    };
    pieces.map(piece).collect()
}

/// What is cut off is at the end, so a value that seldom goes back comes first, and nested fields and removals last.
fn changes(step: &Step, brevity: Brevity, counts: &BTreeMap<String, [usize; 2]>) -> Vec<Piece> {
    let is_handle = |it: &Change| {
        it.before
            .iter()
            .chain(&it.after)
            .any(|value| value.contains("Call("))
    };
    let is_bookkeeping = |it: &Change| {
        (is_handle(it) || it.after.is_none()) && !step.answered.is_empty()
            || is_handle(it) && matches!(step.input, Input::Call(_))
    };
    let mut changes =
        Vec::from_iter(step.changes.iter().filter(|it| {
            brevity == Whole || brevity < Terse && !is_handle(it) || !is_bookkeeping(it)
        }));
    changes.order_by_key(|it| {
        (
            is_bookkeeping(it),
            it.path.contains("]."),
            counts[&it.field][usize::from(it.goes_back)] > RARE || !it.goes_back,
            it.after.is_none(),
            it.path.contains('.'),
        )
    });
    let mut pieces = Vec::from_iter(
        changes
            .iter()
            .take(MOST)
            .map(|it| (Style::Change, change(it, brevity))),
    );
    if changes.len() > MOST || changes.is_empty() && !step.changes.is_empty() {
        pieces.push((Style::Faint, "…".to_owned()));
    }
    pieces
}

pub fn change(change: &Change, brevity: Brevity) -> String {
    let path = match change.path.rsplit_once('.') {
        Some((_, last))
            if brevity >= Terse
                && change.path.len() > LONG + LONG / 3
                && !change.path.contains('[')
                && last.starts_with(char::is_alphabetic) =>
        {
            last
        }
        _ if change.path.is_empty() => "state",
        _ => &change.path,
    };
    match (&change.before, &change.after) {
        (Some(before), Some(after)) if brevity >= Terse && !change.goes_back => {
            let added = before.strip_suffix([']', '}']).and_then(|kept| {
                after
                    .strip_prefix(kept)?
                    .strip_prefix(", ")?
                    .strip_suffix([']', '}'])
            });
            match added {
                Some(added) => format!("{path} +{added}"),
                None if before.len() > if brevity == Minimal { LONG / 4 } else { LONG } => {
                    format!("{path} →{after}")
                }
                None => format!("{path} {before} → {after}"),
            }
        }
        (Some(before), Some(after)) => format!("{path} {before} → {after}"),
        (None, Some(after)) => format!("{path} +{after}"),
        (before, None) => format!("{path} −{}", before.as_deref().unwrap_or_default()),
    }
}

/// A time in milliseconds, with a decimal only if it needs one and is short.
pub fn milliseconds(at: Time) -> String {
    match (at.as_micros() / 1_000, at.as_micros() % 1_000 / 100) {
        (whole @ ..100, tenths @ 1..) => format!("{whole}.{tenths}"),
        (whole, _) => whole.to_string(),
    }
}
