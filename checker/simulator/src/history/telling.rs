//! What all failed checks of a history have in common: a table of calls, and lines that fit the width.

use std::fmt::Debug;

use super::record::DebugHistory;
use super::{CallRecord, History};
use crate::Time;
use crate::trace::Client;

/// The maximum width of a line.
pub const COLUMNS: usize = 80;

/// Names the client with this number in a sentence.
pub fn caller(client: usize) -> String {
    Client::numbered(client).to_string()
}

/// Returns one line for each of these calls, which are given by their places in the history: the time, the caller, the
/// request and the answer. The marked call is always shown, along with as many of the latest calls as fit.
pub fn table<Q: Debug, R: Debug>(
    history: &History<Q, R>,
    calls: &[usize],
    marked: usize,
    most: usize,
) -> Vec<String> {
    let left_out = calls.len().saturating_sub(most);
    let mut shown = calls.to_vec();
    let mut surplus = left_out;
    shown.retain(|&call| {
        let is_surplus = surplus > 0 && call != marked;
        surplus -= usize::from(is_surplus);
        !is_surplus
    });
    let mut lines = Vec::new();
    if left_out > 0 {
        lines.push(format!("    … {left_out} earlier …"));
    }
    lines.extend(rows(&history.as_debug(), &shown, marked, 0).0);
    lines
}

/// Returns when the call at this place ran, and who sent it where: `1 ms – 5 ms, client 0 → n1`.
#[doc(hidden)]
pub fn circumstances<Q, R>(history: &History<Q, R>, place: usize) -> String {
    let call = history.call(place);
    let (called, answered) = times(call);
    let (client, node) = (caller(call.client), history.name(call.node));
    format!("{called} – {answered}, {client} → {node}")
}

/// Returns one line for each call, and whether the marked call's answer is there in full. If that answer is too long,
/// it is shown around the character `focus`. So are other long answers that agree with it up to there; those that leave
/// it earlier are shown where they do.
pub(super) fn rows(
    history: &DebugHistory,
    shown: &[usize],
    marked: usize,
    focus: usize,
) -> (Vec<String>, bool) {
    let answer = |place: usize| match history.call(place).outcome.response() {
        Some(response) => format!("{response:?}"),
        None => "no answer".to_owned(),
    };
    let wrong = if shown.contains(&marked) {
        answer(marked)
    } else {
        String::new()
    };

    let mut lines = Vec::new();
    let mut is_whole = true;
    for (&place, start) in shown.iter().zip(beginnings(history, shown, marked)) {
        let call = history.call(place);
        let answer = answer(place);
        let room = COLUMNS.saturating_sub(start.chars().count());
        let request = format!("{:?}", call.request);
        let most = (room / 2).max(room.saturating_sub(request.chars().count() + 3));
        let answer = if answer.chars().count() <= most {
            shortened(&answer, most)
        } else {
            is_whole &= place != marked;
            let focus = focus.min(common_start(&answer, &wrong));
            let start = if focus < most * 2 / 3 {
                0
            } else {
                focus - most / 2
            };
            window(&answer, start, most)
        };
        let request = shortened(&request, room.saturating_sub(answer.chars().count() + 3));
        lines.push(format!("{start}{request} → {answer}"));
    }
    (lines, is_whole)
}

/// Returns how the line of each of these calls begins: the mark, the times, the caller and the node.
#[doc(hidden)]
pub fn beginnings<Q, R>(history: &History<Q, R>, shown: &[usize], marked: usize) -> Vec<String> {
    let times: Vec<(String, String)> = shown
        .iter()
        .map(|&call| times(history.call(call)))
        .collect();
    let called_width = times
        .iter()
        .map(|(called, _)| called.chars().count())
        .max()
        .unwrap_or(0);
    let at_width = times
        .iter()
        .map(|(_, at)| at.chars().count())
        .max()
        .unwrap_or(0);

    let beginning = |(&place, (called, at)): (&usize, &(String, String))| {
        let call = history.call(place);
        let mark = if place == marked { '✗' } else { ' ' };
        format!(
            "  {mark} {called:>called_width$} – {at:>at_width$}  {} → {}  ",
            caller(call.client),
            history.name(call.node)
        )
    };
    shown.iter().zip(&times).map(beginning).collect()
}

fn times<Q, R>(call: &CallRecord<Q, R>) -> (String, String) {
    let at = call
        .outcome
        .answered_at()
        .map_or("?".to_owned(), |at| at.to_string());
    (call.called.to_string(), at)
}

/// Returns the text on one line, cut to at most this many characters.
pub fn shortened(text: &str, most: usize) -> String {
    let text: String = text
        .chars()
        .map(|c| if c == '\n' { ' ' } else { c })
        .collect();
    if text.chars().count() <= most {
        return text;
    }
    let mut cut: String = text.chars().take(most.saturating_sub(1)).collect();
    cut.push('…');
    cut
}

/// The same as [`shortened`], but without this many characters at the start.
pub fn window(text: &str, start: usize, most: usize) -> String {
    if start <= 1 {
        return shortened(text, most);
    }
    let rest: String = text.chars().skip(start).take(most).collect();
    shortened(&format!("…{rest}"), most)
}

/// Returns the number of characters with which both texts begin.
pub fn common_start(one: &str, other: &str) -> usize {
    let pairs = one.chars().zip(other.chars());
    pairs.take_while(|(one, other)| one == other).count()
}

/// A space at which no line is broken. It looks like any other space.
const NO_BREAK: char = '\u{a0}';

/// Formats a time for a text that is [`wrapped`].
pub fn moment(time: Time) -> String {
    time.to_string().replace(' ', &NO_BREAK.to_string())
}

/// Breaks the text between words, into lines that fit.
pub fn wrapped(text: &str) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = String::new();
    for word in text.split(' ').filter(|word| !word.is_empty()) {
        let width = line.chars().count();
        if width > 0 && width + 1 + word.chars().count() > COLUMNS {
            lines.push(std::mem::take(&mut line));
        }
        if !line.is_empty() {
            line.push(' ');
        }
        line.push_str(&shortened(word, COLUMNS));
    }
    lines.push(line);
    for line in &mut lines {
        *line = line.replace(['\n', NO_BREAK], " ");
    }
    lines
}
