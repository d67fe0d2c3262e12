//! Puts a step into the words of a table: its input, and its effects. A value has one spelling, however little room there is.
//!
//! Nested fields keep their names, except in types whose names end in `Id`.

use std::sync::PoisonError;

use formats::Time;
use formats::order::OrderBy;
use formats::trace::{Fate, TraceMessage, TraceSpanKind};

use super::change_words::change;
use super::changes::{Change, LONGEST, changes, elide, fields, unchanged_inside};
use super::message_words::words;
use super::row::{self, named};
use super::steps::{Input, Step};
use super::writes::Writes;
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
    /// A statement of a broken assertion.
    Suspect,
}

/// Which effects a row keeps if it has no room for all, from the most important.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// A reply, a print, or something that a fault hit.
    Essential,
    /// The first change and the first message, a write that no change shows, and all that a
    /// repeated message changes.
    Leading,
    Ordinary,
    /// Handles of calls, timers, and the disk of a node that never crashes.
    Routine,
}

/// One thing that a step did.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Effect {
    /// What kind of thing it is.
    pub style: Style,
    /// Its words.
    pub text: String,
    pub(super) priority: Priority,
}

impl Effect {
    fn new(style: Style, priority: Priority, text: impl Into<String>) -> Effect {
        Effect {
            style,
            text: text.into(),
            priority,
        }
    }
}

/// The words of a row.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Cells {
    /// The time in milliseconds, or `end`.
    pub time: String,
    /// The name of the node; empty for a fault of the network.
    pub node: String,
    /// Whether the row is the failure, a statement of a broken assertion, a fault, or none of these.
    pub style: Style,
    /// What came in, or what the fault does.
    pub input: String,
    /// Its changes, then its output.
    pub effects: Vec<Effect>,
    /// The fields that the suspect left as they were, because a mistake is often a change that is missing.
    pub unchanged: Vec<String>,
}

impl Cells {
    pub(super) fn of_row(row: &Row) -> Cells {
        let parts = [
            (Style::Change, &row.changes),
            (Style::Output, &row.effects),
            (Style::Faint, &row.timers),
            (Style::Printed, &row.printed),
            (Style::Faint, &row.again),
        ];
        let effects = parts.into_iter().flat_map(|(style, texts)| {
            texts
                .iter()
                .map(move |text| Effect::new(style, Priority::Ordinary, text))
        });
        Cells {
            time: milliseconds(row.at),
            node: row.node.clone(),
            style: match row {
                Row { is_wrong: true, .. } => Style::Wrong,
                Row { is_fault: true, .. } => Style::Fault,
                _ => Style::Plain,
            },
            input: row.input.clone(),
            effects: effects.collect(),
            unchanged: Vec::new(),
        }
    }
}

/// How the receivers of a message are written.
#[derive(Clone, Copy)]
pub enum Notation {
    /// `→ n1  Vote`, for tables.
    Arrows,
    /// `sends Vote to n1`, for sentences.
    Words,
}

/// A change is rare if a run has it at most this often.
const RARE: usize = 2;
/// A row has at most this many changes, and as many replies and messages.
const MOST: usize = 12;
/// A row lists this many keys of a disk.
const KEYS: usize = 6;
/// A number with this many digits is probably a random id.
const ID_DIGITS: usize = 12;

impl Timeline<'_> {
    /// The words of a step's row.
    pub fn cells(&self, index: usize) -> Cells {
        let (step, row) = (&self.steps[index], self.row(index));
        let mut cells = Cells::of_row(&row);
        cells.input = short_ids(&self.input(step));

        let printed = row
            .printed
            .iter()
            .map(|line| Effect::new(Style::Printed, Priority::Essential, line));
        let statements = self.statements(index).into_iter();
        let statements =
            statements.map(|words| Effect::new(Style::Suspect, Priority::Essential, words));
        cells.effects = [
            Vec::from_iter(statements),
            self.changes(index),
            self.output(step, &row, Notation::Arrows),
        ]
        .concat();
        for effect in &mut cells.effects {
            effect.text = short_ids(&effect.text);
        }
        if cells.effects.is_empty()
            && step.is_whole
            && !step.is_fault()
            && step.input != Input::Start
        {
            cells.effects.push(Effect::new(
                Style::Faint,
                Priority::Leading,
                "no change, no output",
            ));
        }
        cells.effects.extend(printed);

        if self.is_suspect(index) || self.marks_suspect && self.last_ignored == Some(index) {
            cells.unchanged = self.unchanged(index);
        }
        if self.is_marked(index) && !row.is_wrong {
            cells.style = Style::Suspect;
        }
        // The check may look long after the deadline that it reports.
        if index == self.recorded {
            (cells.time, cells.node) = ("end".to_owned(), String::new());
        }
        cells
    }

    /// The fields that a step left as they were, even inside a struct that it changed. Empty ones and handles of calls come last.
    pub(super) fn unchanged(&self, index: usize) -> Vec<String> {
        let step = &self.steps[index];
        if !step.is_whole {
            return Vec::new();
        }

        let mut all = Vec::new();
        for (field, (name, value)) in self.fields(index).iter().zip(fields(&step.state)) {
            if field.is_changed {
                all.extend(unchanged_inside(&name, value, &step.changes));
            } else {
                all.push(format!("{}={}", field.name, field.value));
            }
        }
        all.order_by_key(|it| it.ends_with("=[]") || it.ends_with("={}") || it.contains("Call("));
        all.iter()
            .map(|it| short_ids(&named(&self.trace, it)))
            .collect()
    }

    pub(super) fn input(&self, step: &Step) -> String {
        let trace = &self.trace;
        let text = match (&step.input, step.span) {
            (Input::Message(message), _) => {
                let message = &trace.messages[*message];
                let sent = milliseconds(message.sent);
                let remark = match (message.copy_of, message.delayed) {
                    (Some(_), _) => format!(" (copy, sent at {sent})"),
                    (None, Some(_)) => format!(" (late, sent at {sent})"),
                    (None, None) => String::new(),
                };
                format!(
                    "← {}  {}{remark}",
                    trace.nodes[message.from],
                    words(message)
                )
            }
            (Input::Restart, _) if !step.changes_machine => "restarts after a crash".to_owned(),
            (_, Some(span)) if trace.spans[span].until < trace.end => {
                let until = milliseconds(trace.spans[span].until);
                format!("{} until {until} ms", row::input(trace, step))
            }
            (Input::Crash(_), _) => row::input(trace, step).replace('`', ""),
            _ => row::input(trace, step),
        };
        named(trace, &text)
    }

    /// If a step is a restart, the fields to which it gives other values than the node's first start did.
    fn restored_fields(&self, index: usize) -> Vec<String> {
        let step = &self.steps[index];
        let mut restored = Vec::new();
        if step.input == Input::Restart
            && let Some((_, start)) = self.before(index).find(|(_, it)| it.input == Input::Start)
            && !start.state.is_empty()
        {
            restored.extend(
                changes(&start.state, &step.state)
                    .into_iter()
                    .map(|it| it.field),
            );
        }
        restored
    }

    fn goes_back_often(&self, field: &str) -> bool {
        let known = self.goes_back_often.lock();
        let mut known = known.unwrap_or_else(PoisonError::into_inner);
        *known.entry(field.to_owned()).or_insert_with(|| {
            let changes = self.steps.iter().flat_map(|step| &step.changes);
            let mut setbacks = changes.filter(|change| change.goes_back && change.field == field);
            setbacks.nth(RARE).is_some()
        })
    }

    /// What a restart reads from the disk comes first, then a value that seldom
    /// goes back, and nested fields and removals last.
    pub(super) fn changes(&self, index: usize) -> Vec<Effect> {
        let step = &self.steps[index];
        let is_bookkeeping = |it: &Change| {
            if matches!(step.input, Input::Call(_)) {
                it.has_handle()
            } else {
                !step.answered.is_empty() && (it.has_handle() || it.after.is_none())
            }
        };
        let mut restored = self.restored_fields(index);
        // After an interrupted callback, these are usually just that callback's own changes.
        if !restored.is_empty() && self.before(index).take(2).any(|(_, it)| it.is_interrupted) {
            restored.clear();
        }
        let mut changes = Vec::from_iter(&step.changes);
        changes.retain(|it| !self.is_of_supplied_node(step, it));
        changes.order_by_key(|it| {
            (
                is_bookkeeping(it),
                !restored.contains(&it.field),
                it.path.contains("]."),
                !it.goes_back || self.goes_back_often(&it.field),
                it.after.is_none(),
                it.path.contains('.'),
            )
        });

        let mut effects = Vec::new();
        for it in changes.iter().take(MOST) {
            let priority = match effects.len() {
                _ if is_bookkeeping(it) && it.has_handle() => Priority::Routine,
                0 => Priority::Leading,
                _ if self.handles_repeat(step) => Priority::Leading,
                _ => Priority::Ordinary,
            };
            effects.push(Effect::new(
                Style::Change,
                priority,
                named(&self.trace, &change(it)),
            ));
        }
        if changes.len() > MOST {
            effects.push(remark(format!("({} changes in all)", changes.len())));
        }
        if !step.is_whole && step.follows_gap && changes.is_empty() {
            effects.push(remark("(changes not recorded)".to_owned()));
        }
        effects
    }

    /// `row` is that of the step.
    pub(super) fn output(&self, step: &Step, row: &Row, notation: Notation) -> Vec<Effect> {
        let mut output = self.disk(step);
        output.extend(self.responses(step));
        output.extend(self.sends(step, notation));
        if step.sent.len() > MOST {
            output.push(remark(format!("({} messages in all)", step.sent.len())));
        }
        output.extend(row.timers.iter().cloned().map(remark));

        output.extend(step.interruption());
        for effect in &mut output {
            effect.text = named(&self.trace, &effect.text);
        }
        output
    }

    pub(super) fn responses(&self, step: &Step) -> Vec<Effect> {
        let mut output = Vec::new();
        let cited = step
            .answered
            .iter()
            .skip(MOST)
            .filter(|call| self.blame.calls.contains(call));
        for index in step.answered.iter().take(MOST).chain(cited) {
            let call = &self.trace.calls[*index];
            let mut reply = format!("replies {}", call.response.as_deref().unwrap_or_default());
            if step.input != Input::Call(*index) {
                reply += &format!(" to {}", call.request);
            }
            let is_essential = self.blame.calls.contains(index) || step.answered.len() == 1;
            let priority = if is_essential {
                Priority::Essential
            } else {
                Priority::Ordinary
            };
            output.push(Effect::new(Style::Output, priority, reply));
        }
        if step.answered.len() > MOST {
            output.push(remark(format!(
                "({} responses in all)",
                step.answered.len()
            )));
        }
        output
    }

    /// Some keys of a disk, with what was written to them.
    pub(super) fn written(&self, keys: &[String], writes: &Writes) -> String {
        self.writes_in_words(keys, writes, self.shows_written_values())
    }

    /// In a table, values would crowd out other effects, and usually matter only after a crash.
    fn shows_written_values(&self) -> bool {
        let mut spans = self.trace.spans.iter();
        !self.is_short || spans.any(|span| matches!(span.what, TraceSpanKind::Down { .. }))
    }

    fn writes_in_words(&self, keys: &[String], writes: &Writes, shows_values: bool) -> String {
        let key = |key: &String| {
            let values = writes.words(key);
            if values.is_empty() || !shows_values {
                key.clone()
            } else {
                elide(&values.join(", "), LONGEST)
            }
        };
        let mut listed = Vec::from_iter(keys.iter().take(KEYS).map(key));
        if keys.len() > KEYS {
            listed.push(format!("and {} more", keys.len() - KEYS));
        }
        listed.join(", ")
    }

    pub(super) fn disk(&self, step: &Step) -> Vec<Effect> {
        let crashes_later = self.trace.spans.iter().any(|it| {
            it.from >= step.at
                && matches!(it.what, TraceSpanKind::Down { node } if Some(node) == step.node)
        });
        let is_only_record = self.stores_only_on_disk(step);
        let [synced, unsynced] = match (crashes_later, is_only_record || self.handles_repeat(step))
        {
            (true, true) => [Priority::Leading, Priority::Essential],
            (true, false) => [Priority::Ordinary, Priority::Essential],
            (false, true) => [Priority::Leading; 2],
            (false, false) => [Priority::Routine; 2],
        };
        let shows_values = is_only_record || self.shows_written_values();
        let written = |keys, writes| self.writes_in_words(keys, writes, shows_values);

        let mut effects = Vec::new();
        if !step.synced.is_empty() {
            effects.push(Effect::new(
                Style::Faint,
                synced,
                format!("syncs {}", written(&step.synced, &step.synced_writes)),
            ));
        }
        if !step.unsynced.is_empty() {
            effects.push(Effect::new(
                Style::Output,
                unsynced,
                format!(
                    "writes {} (no sync)",
                    written(&step.unsynced, &step.unsynced_writes)
                ),
            ));
        }
        effects
    }

    /// One effect for each distinct message, with all its receivers.
    fn sends(&self, step: &Step, notation: Notation) -> Vec<Effect> {
        let mut groups: Vec<Vec<&TraceMessage>> = Vec::new();
        for index in step.sent.iter().take(MOST) {
            let message = &self.trace.messages[*index];
            match groups
                .iter_mut()
                .find(|it| it[0].contents == message.contents)
            {
                Some(group) => group.push(message),
                None => groups.push(vec![message]),
            }
        }

        let mut effects = Vec::new();
        for group in groups {
            let (words, to, fates) = (words(group[0]), self.receivers(&group), self.fates(&group));
            let text = match notation {
                Notation::Arrows => format!("→ {to}  {words}{fates}"),
                Notation::Words => format!("sends {words} to {to}{fates}"),
            };
            let style = if fates.is_empty() {
                Style::Output
            } else {
                Style::Fault
            };
            let priority = match effects.len() {
                _ if group.iter().any(|it| it.fate == Fate::Lost) => Priority::Essential,
                0 => Priority::Leading,
                _ => Priority::Ordinary,
            };
            effects.push(Effect::new(style, priority, text));
        }
        effects
    }

    fn receivers(&self, messages: &[&TraceMessage]) -> String {
        Vec::from_iter(messages.iter().map(|it| &*self.trace.nodes[it.to])).join(", ")
    }

    /// What the network did to the copies of a message. It names receivers unless it did the same to all.
    fn fates(&self, messages: &[&TraceMessage]) -> String {
        let remarks = ["late", "lost"].map(|word| {
            let hit = Vec::from_iter(messages.iter().copied().filter(|it| fate(it) == word));
            match hit.len() {
                0 => String::new(),
                count if count == messages.len() => format!(" ({word})"),
                _ => format!(" ({word} for {})", self.receivers(&hit)),
            }
        });
        remarks.concat()
    }
}

impl Step {
    /// Says where a crash ended the callback, if one did.
    pub(super) fn interruption(&self) -> Option<Effect> {
        let when = if self.unsynced.is_empty() {
            "after"
        } else {
            "before"
        };
        let text = format!("crashes here, {when} a sync");
        self.is_interrupted
            .then(|| Effect::new(Style::Fault, Priority::Essential, text))
    }
}

fn remark(text: String) -> Effect {
    Effect::new(Style::Faint, Priority::Routine, text)
}

pub fn fate(message: &TraceMessage) -> &'static str {
    match message.fate {
        Fate::Lost | Fate::Cut(_) | Fate::NodeDown(_) => "lost",
        _ if message.delayed.is_some() => "late",
        Fate::Delivered(_) | Fate::InFlight => "",
    }
}

/// Keeps only the ends of random ids.
pub fn short_ids(text: &str) -> String {
    let pieces = text.split_inclusive(|letter: char| !letter.is_ascii_digit());
    let piece = |piece: &str| match piece.bytes().take_while(u8::is_ascii_digit).count() {
        digits @ ID_DIGITS.. => format!("…{}", &piece[digits - 3..]),
        _ => piece.to_owned(),
    };
    pieces.map(piece).collect()
}

/// A time in milliseconds, with a decimal only if it needs one and is short.
pub fn milliseconds(at: Time) -> String {
    match (at.as_micros() / 1_000, at.as_micros() % 1_000 / 100) {
        (whole @ ..100, tenths @ 1..) => format!("{whole}.{tenths}"),
        (whole, _) => whole.to_string(),
    }
}
