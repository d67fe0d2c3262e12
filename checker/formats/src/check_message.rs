//! Guesses what the message of an author's check is about.
//!
//! A suite may fail with a plain `assert!` or `panic!`, which gives no [`Evidence`]. The message is
//! then all that is known. It only chooses what a story shows, never a verdict.
//!
//! [`Evidence`]: crate::evidence::Evidence

use std::ops::Range;

use crate::event::EventKind;
use crate::trace::{Trace, TraceCall};

/// Marks the wrong call in a list of calls.
const WRONG: char = '✗';

/// The message with which a run failed. It is empty if the run passed.
pub struct CheckMessage<'t> {
    trace: &'t Trace,
    text: &'t str,
    /// The lines of the text, with single spaces.
    lines: Vec<String>,
}

impl<'t> CheckMessage<'t> {
    /// Returns the message in a trace.
    pub fn of(trace: &'t Trace) -> CheckMessage<'t> {
        let mut events = trace.events.iter().rev();
        let text = events.find_map(|event| match &event.what {
            EventKind::Violation { text } => Some(text.as_str()),
            _ => None,
        });

        let text = text.unwrap_or_default();
        let lines = text
            .lines()
            .map(|line| Vec::from_iter(line.split_whitespace()).join(" "))
            .collect();
        CheckMessage { trace, text, lines }
    }

    /// Returns its text.
    pub fn text(&self) -> &'t str {
        self.text
    }

    /// Returns the last callback after the event `after` whose time it gives, as in `at 12 ms`.
    pub fn last_dated_event(&self, after: usize) -> Option<usize> {
        let text = self.lines.join(" ");
        let events = &self.trace.events;
        let is_dated = |index: &usize| {
            let event = &events[*index];
            let is_later = event.at > events[after].at && event.what.begins_callback();
            is_later && text.contains(&format!("at {}", event.at))
        };
        (after..events.len()).rfind(is_dated)
    }

    /// Returns the nodes that it names. It says what was expected, then a semicolon, then what
    /// happened; the nodes of that part come first.
    pub fn nodes(&self) -> Vec<usize> {
        let text = self.lines.join(" ");
        let (expected, actual) = text.split_once("; ").unwrap_or((&text, ""));
        format!("{actual} {expected}")
            .split(|letter: char| !letter.is_alphanumeric() && letter != '-')
            .filter_map(|name| self.trace.nodes.iter().position(|node| node == name))
            .collect()
    }

    /// Returns the call whose request it quotes, if there is exactly one.
    pub fn only_quoted_call(&self) -> Option<usize> {
        let text = self.lines.join(" ");
        let calls = &self.trace.calls;
        let mut quoted = (0..calls.len()).filter(|call| text.contains(&calls[*call].request));
        quoted.next().filter(|_| quoted.next().is_none())
    }

    /// Returns a test of whether it quotes a request or a response outside its list of calls.
    pub fn quotations(&self) -> impl Fn(&str) -> bool + use<> {
        let prose = Vec::from_iter(self.text.lines().filter(|line| !line.contains(" → ")));
        // Labels have no quotation marks.
        let prose = prose.join("\n").replace('"', "");
        move |label| label.contains(['(', ' ']) && prose.contains(label.trim_end_matches('…'))
    }

    /// Returns whether its list of calls has this one.
    pub fn lists(&self, call: &TraceCall) -> bool {
        self.lines.iter().any(|line| self.is_about(line, call))
    }

    /// Returns the event with the answer that its list of calls marks as wrong.
    pub fn marked_answer(&self) -> Option<usize> {
        let line = self.lines.iter().find(|line| is_marked_call(line))?;
        let events = self.trace.events.iter().enumerate().rev();
        let replies = events.filter_map(|(index, event)| match event.what {
            EventKind::Reply { call } => Some((index, &self.trace.calls[call])),
            _ => None,
        });

        // Several calls to a node can have the same times.
        replies
            .filter(|(_, call)| self.is_about(line, call))
            .min_by_key(|(_, call)| !line.contains(&call.request))
            .map(|(event, _)| event)
    }

    /// Returns whether a line like `4 ms – 8 ms client 1 → n3 …` is about this call.
    fn is_about(&self, line: &str, call: &TraceCall) -> bool {
        let answered = call.answered.map_or("?".to_owned(), |at| at.to_string());
        let times = format!("{} – {answered} ", call.called);
        let node = format!("→ {} ", self.trace.nodes[call.node]);
        line.trim_start_matches([WRONG, ' ']).starts_with(&times) && line.contains(&node)
    }
}

/// Returns `A` and `C` of a line like `Expected A, because B; C`, in which the reason is optional.
pub fn expected_and_actual(line: &str) -> Option<(&str, &str)> {
    let (expected, actual) = line.strip_prefix("Expected ")?.split_once("; ")?;
    Some((expected.split(", because ").next()?, actual))
}

/// Returns whether a line of a message belongs to its list of calls.
pub fn is_listed_call(line: &str) -> bool {
    line.starts_with(' ')
}

/// Returns whether it is the wrong call of that list.
pub fn is_marked_call(line: &str) -> bool {
    line.trim_start().starts_with(WRONG)
}

/// Returns where a message has the two lists or structs that it compares, each from its first
/// bracket on. It knows `Expected A; got B`, and the message of `assert_eq!`.
#[inline]
pub fn compared_values(message: &str) -> Option<[Range<usize>; 2]> {
    let middle = message.find("\n right: ").or_else(|| message.find("; "))?;
    let start = |from: usize, until: usize| Some(from + message[from..until].find(['[', '{'])?);
    Some([
        start(0, middle)?..middle,
        start(middle, message.len())?..message.len(),
    ])
}
