//! Puts an exchange into words: what set it off, and then each message with its replies.

use std::collections::{BTreeMap, BTreeSet};

use formats::Time;
use formats::label::Value;
use formats::list::joined;
use formats::order::OrderBy;
use formats::trace::Fate;

use super::super::changes::{elide, length};
use super::super::narrator::{Cells, Narrator, Style};
use super::super::steps::Input;
use super::super::words::{fate, milliseconds, named, short_ids, values, whole_words};
use super::abbreviation::{with_compact_id, without_echo, without_empty_fields, without_wrapper};
use super::effects::{self, State};
use super::folding::Folds;
use super::grouping::Grouping;
use super::keys::keys_of;
use super::parts::Part;
use super::similarity::Likeness;
use crate::padding::without_padding;
use crate::text::count;

/// The maximum length of a message.
const MESSAGE: usize = 250;
/// An exchange lists this many different messages, and as many replies to each.
const LISTED: usize = 8;
/// If it has more, this many of each kind stand for the rest.
const EXAMPLES: usize = 2;
/// A reader finds a message that is at most this many exchanges above.
const NEARBY: usize = 4;
/// A message that takes more microseconds than this has its time of arrival.
const SLOW: u64 = 2_000;

pub struct Writer<'w> {
    pub narrator: Narrator<'w>,
    pub grouping: &'w Grouping,
    pub folds: &'w Folds,
    pub state: State,
}

impl Writer<'_> {
    /// The words of an exchange, with every value in full. `row` is that of its first step, and
    /// `body` comes from [`Writer::body`].
    pub fn parts(&self, exchange: usize, row: &Cells, body: Vec<Part>) -> Vec<Part> {
        let mut parts = self.input(exchange, row);
        parts.extend(body);
        parts.extend(self.repeats(exchange));
        if self.grouping.last_of_call == Some(self.grouping.first(exchange))
            && let Some(call) = self.narrator.focus.failed_call
        {
            let trace = &self.narrator.steps.trace;
            let request = self.displayed(&trace.calls[call].request);
            // A gap hides the causes of the events after it.
            let text = if trace.events.iter().any(|event| event.gap.is_some()) {
                format!("(the last event that is known to follow from {request})")
            } else {
                format!("(the last recorded event that follows from {request})")
            };
            parts.push(Part {
                separator: None,
                ..Part::new(Style::Wrong, text)
            });
        }

        for part in parts.iter_mut().filter(|part| part.style != Style::Printed) {
            part.text = without_padding(&part.text);
        }
        parts
    }

    /// What an exchange changes and sends. This does not depend on which others are shown.
    pub fn body(&self, exchange: usize, row: &Cells) -> Vec<Part> {
        let first = self.grouping.first(exchange);
        let effects = effects::of_first_step(
            self.narrator,
            self.grouping,
            first,
            self.state,
            self.folds.has_brief_restarts,
        );
        let mut parts = Vec::from_iter(
            effects
                .into_iter()
                .map(|(style, text)| Part::new(style, text)),
        );
        let printed = row
            .effects
            .iter()
            .filter(|effect| effect.style == Style::Printed);
        parts.extend(printed.map(|line| Part::new(line.style, line.text.clone())));
        // After a change, the arrow of a message would read as another change.
        let separator = if parts.is_empty() { " " } else { "; " };
        parts.extend(self.messages(exchange, separator));
        if self.state >= State::AtReceivers {
            let later = effects::of_later_steps(self.narrator, self.grouping, exchange, self.state);
            parts.extend(later.into_iter().map(|text| Part {
                separator: None,
                indent: 3,
                ..Part::new(Style::Change, text)
            }));
        }

        for part in &mut parts {
            part.text = self.displayed(&part.text);
        }
        parts
    }

    fn displayed(&self, text: &str) -> String {
        short_ids(&named(&self.narrator.steps.trace, text))
    }

    /// What sets an exchange off.
    fn input(&self, exchange: usize, row: &Cells) -> Vec<Part> {
        let trace = &self.narrator.steps.trace;
        let part = |text: String| Part {
            indent: 0,
            ..Part::new(row.style, text)
        };
        if let Some(text) = self.short_input(exchange) {
            return vec![part(text)];
        }

        let index = match self.narrator.steps[self.grouping.first(exchange)].input {
            Input::Message(index) => index,
            Input::Timer(_) => return vec![part(with_compact_id(&row.input))],
            _ => return vec![part(row.input.clone())],
        };
        let message = &trace.messages[index];
        let mut parts = vec![Part {
            message: self.words(index, &whole_words(message)),
            ..part(self.displayed(&format!("← {}  ", trace.nodes[message.from])))
        }];

        let fault = message.copy_of.map(|_| "copy");
        if let Some(fault) = fault.or(self.grouping.is_late[index].then_some("late")) {
            let remark = format!("({fault}, sent at {})", milliseconds(message.sent));
            parts.push(Part {
                separator: Some(" "),
                ..Part::new(row.style, remark)
            });
        }
        parts
    }

    /// A message need not be repeated if it is nearby, and no other could be meant.
    fn short_input(&self, exchange: usize) -> Option<String> {
        let (trace, steps) = (&self.narrator.steps.trace, &self.narrator.steps);
        let first = self.grouping.first(exchange);
        let Input::Message(index) = steps[first].input else {
            return None;
        };
        let cause = self.grouping.cause(self.narrator, exchange)?;
        let since = (cause..exchange).filter(|other| self.folds.is_shown(*other));
        let since = Vec::from_iter(since.take(NEARBY + 1));
        let message = &trace.messages[index];
        if since.first() != Some(&cause) || since.len() > NEARBY || self.grouping.is_late[index] {
            return None;
        }

        let senders = since
            .iter()
            .flat_map(|other| &self.grouping.exchanges[*other]);
        let sent = senders.flat_map(|step| &steps[*step].sent);
        let name = &self.grouping.names[index];
        let alike = sent.filter(|sent| {
            let other = &trace.messages[**sent];
            (other.from, other.to) == (message.from, message.to)
                && self.grouping.names[**sent] == *name
        });
        if alike.count() > 1 {
            return None;
        }

        Some(named(
            trace,
            &format!("on {}'s {name}", trace.nodes[message.from]),
        ))
    }

    /// Each message of the first step, followed by its replies in the order in which they arrive.
    fn messages(&self, exchange: usize, separator: &'static str) -> Vec<Part> {
        let (steps, messages) = (&self.narrator.steps, &self.narrator.steps.trace.messages);
        let is_same =
            |one: &usize, other: &usize| messages[*one].contents == messages[*other].contents;
        let first = &steps[self.grouping.first(exchange)];

        let (mut parts, mut listed) = (Vec::new(), 0);
        // Below a reply, a message would seem to have waited for it.
        let mut sends = self.listed(Vec::from_iter(first.sent.chunk_by(is_same)));
        sends.order_by_key(|copies| !self.replies(exchange, copies).is_empty());
        for copies in sends {
            let request = whole_words(&messages[copies[0]]);
            let receivers = self.nodes(copies, |sent| messages[sent].to);
            parts.push(Part {
                separator: parts.is_empty().then_some(separator),
                ..self.message(format!("→ {receivers}"), &request, copies)
            });
            listed += copies.len();

            let replies = self.replies(exchange, copies);
            for alike in replies.chunk_by(is_same).take(LISTED) {
                let reply = without_echo(&whole_words(&messages[alike[0]]), &request);
                let senders = self.nodes(alike, |sent| messages[sent].from);
                parts.push(Part {
                    separator: Some("  "),
                    indent: 3,
                    ..self.message(format!("← {senders}"), &reply, alike)
                });
                listed += alike.len();
            }
        }

        let own = self.grouping.exchanges[exchange].iter();
        let all: usize = own.map(|step| steps[*step].sent.len()).sum();
        if all > listed {
            parts.push(Part::new(
                Style::Faint,
                count((all - listed) as u64, "more message"),
            ));
        }
        parts
    }

    /// Of too many messages, the first two of each kind, and those that name a key of the failure.
    fn listed<'m>(&self, mut sends: Vec<&'m [usize]>) -> Vec<&'m [usize]> {
        if sends.len() <= LISTED {
            return sends;
        }

        let trace = &self.narrator.steps.trace;
        let keys = keys_of(trace, &self.narrator.focus.calls);
        let mut seen: BTreeMap<&str, usize> = BTreeMap::new();
        let mut with_key = 0;
        sends.retain(|copies| {
            let alike = seen.entry(&self.grouping.names[copies[0]]).or_default();
            *alike += 1;
            let has_key = !values(&trace.messages[copies[0]].contents).is_disjoint(&keys);
            with_key += usize::from(has_key);
            *alike <= EXAMPLES || has_key && with_key <= EXAMPLES
        });
        sends.truncate(LISTED);
        sends
    }

    fn replies(&self, exchange: usize, requests: &[usize]) -> Vec<usize> {
        let Grouping {
            handler,
            exchange_of,
            ..
        } = self.grouping;
        let handlers = requests.iter().filter_map(|request| handler[*request]);
        let own = handlers.filter(|step| exchange_of[*step] == exchange);
        let replies = own.flat_map(|step| &self.narrator.steps[step].sent);
        let by_arrival = replies.map(|reply| (handler[*reply].unwrap_or(usize::MAX), *reply));
        BTreeSet::from_iter(by_arrival)
            .into_iter()
            .map(|(_, reply)| reply)
            .collect()
    }

    fn message(&self, route: String, words: &str, copies: &[usize]) -> Part {
        let messages = &self.narrator.steps.trace.messages;
        let is_hit = copies.iter().any(|copy| !fate(&messages[*copy]).is_empty());
        let style = if is_hit { Style::Fault } else { Style::Output };
        Part {
            message: self.words(copies[0], words),
            ..Part::new(style, format!("{route}: "))
        }
    }

    /// The words of a message, as a row shows them.
    fn words(&self, index: usize, words: &str) -> String {
        let mut words = without_padding(&without_empty_fields(words));
        if self.grouping.omits_wrapper[index] {
            words = without_wrapper(&words, &self.grouping.names[index]).unwrap_or(words);
        }
        if words.chars().count() > MESSAGE {
            let contents = Value::of(&self.narrator.steps.trace.messages[index].contents);
            words = elide(&words, MESSAGE) + &length(&contents);
        }
        self.displayed(&words)
    }

    /// Names a node for each of these messages, with what happened to its message.
    fn nodes(&self, copies: &[usize], node: impl Fn(usize) -> usize) -> String {
        let names = copies
            .iter()
            .map(|copy| self.narrator.steps.trace.nodes[node(*copy)].as_str());
        let remarks = Vec::from_iter(copies.iter().map(|copy| self.remark(*copy)));
        if let [Some(first), _, ..] = &remarks[..]
            && remarks.iter().all(|remark| *remark == remarks[0])
        {
            return format!("{} (all {first})", joined(names, " "));
        }

        let names = names.zip(remarks).map(|(name, remark)| match remark {
            Some(remark) => format!("{name}({remark})"),
            None => name.to_owned(),
        });
        joined(names, " ")
    }

    fn remark(&self, index: usize) -> Option<String> {
        let message = &self.narrator.steps.trace.messages[index];
        // A fault that begins while the message is in flight has its row further down.
        let blocked = |word: &str, at: Time| {
            let mut spans = self.narrator.steps.trace.spans.iter();
            if spans.any(|span| Some(span.events_before) > message.cause && span.from <= at) {
                format!("{word} at {}", milliseconds(at))
            } else {
                word.to_owned()
            }
        };

        let remark = match (message.fate, self.grouping.handler[index]) {
            (Fate::Lost, _) => "lost",
            (Fate::Cut(at), _) => return Some(blocked("cut", at)),
            (Fate::NodeDown(at), _) => return Some(blocked("down", at)),
            (Fate::InFlight, _) => "in flight",
            (Fate::Delivered(_), None) => "unrecorded",
            (Fate::Delivered(at), Some(step)) => {
                let is_slow = at.as_micros().saturating_sub(message.sent.as_micros()) > SLOW;
                let is_elsewhere = self.grouping.out_of_order.contains(&step)
                    || self.narrator.focus.follows_failure(step);
                return (is_slow || is_elsewhere).then(|| format!("at {}", milliseconds(at)));
            }
        };
        Some(remark.to_owned())
    }

    fn repeats(&self, exchange: usize) -> Option<Part> {
        let repeats = &self.folds.repeats[exchange];
        let last = self.grouping.first(*repeats.iter().max()?);
        let classes = &self.folds.classes;
        let likenesses = repeats
            .iter()
            .map(|other| classes.likeness(exchange, *other));
        let how = match likenesses.max()? {
            Likeness::Equal => "",
            Likeness::OtherNumbers => " with other numbers",
            Likeness::OtherChanges => " with other numbers or state",
            Likeness::SameKinds => " with other values or nodes",
        };

        let steps = &self.narrator.steps[self.grouping.first(exchange)..=last];
        let has_gap = steps[1..].iter().any(|step| step.follows_gap);
        let least = if has_gap { "+" } else { "" };
        let until = milliseconds(self.narrator.steps[last].at);
        let text = format!("↻ {}{least} more{how} until {until} ms", repeats.len());
        Some(Part {
            separator: Some("  "),
            ..Part::new(Style::Faint, text)
        })
    }
}
