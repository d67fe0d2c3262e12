//! The text that readers see if a history is not linearizable, or not sequentially consistent.

use std::cmp::Reverse;

use formats::order::OrderBy;

use super::evidence::{Evidence, Promise};
use super::record::DebugHistory;
use super::telling::{COLUMNS, caller, common_start, rows, shortened, window, wrapped};

/// The maximum number of calls to show.
const MOST_CALLS: usize = 5;
/// The maximum number of possible answers to show.
const MOST_ANSWERS: usize = 4;
/// The width of a long answer on a line of its own. With its label, it fits where a report indents the text.
const WINDOW: usize = 58;

pub(super) fn tell(facts: &Evidence, history: &DebugHistory) -> String {
    let headline = wrapped(&headline(facts));
    let remarks = remarks(facts, history);
    let response = history.call(facts.unexplained).outcome.response();
    let response = response.map_or(String::new(), |response| format!("{response:?}"));
    let difference = Difference::new(facts.answer.as_ref().unwrap_or(&response), &facts.possible);
    let focus = difference.place_in(&response);
    let mut calls = nearest_first(facts, history);
    let table = |calls: &[usize], most: usize| {
        let mut shown = calls[..most.min(calls.len())].to_vec();
        shown.order_by(Ord::cmp);
        let mut lines = Vec::new();
        let left_out = calls.len() - shown.len();
        if left_out > 0 {
            let are_earlier = facts.enough.ends_with(&shown);
            let which = if are_earlier { "earlier" } else { "more" };
            lines.push(format!("    … {left_out} {which} …"));
        }
        let (rows, is_whole) = rows(history, &shown, facts.unexplained, focus);
        lines.extend(rows);
        (lines, is_whole)
    };

    let (mut lines, is_whole) = table(&calls, MOST_CALLS);
    // There are no possible answers only if the search for them took too many steps.
    let mut answers = Vec::from_iter((!facts.possible.is_empty()).then(|| possible_answers(facts)));
    if !is_whole || answers.iter().any(|line| line.chars().count() > COLUMNS) {
        answers = difference.lines(facts.possible.len());
        difference.move_writers_up(&mut calls[1..], history);
        let most_lines = if facts.promise == Promise::Linearizability {
            9
        } else {
            10
        };
        let room =
            most_lines - (headline.len() + answers.len() + remarks.len()).min(most_lines - 2);
        let most = if calls.len() <= room { room } else { room - 1 };
        lines = table(&calls, most.min(MOST_CALLS)).0;
    }
    [headline, lines, answers, remarks].concat().join("\n")
}

/// Returns the calls of the proof in the order in which they get a line: the unexplained one, then the latest. A long
/// proof is one that could not be reduced, so many of its calls do not matter. There, those that ended last before the
/// unexplained one began go first.
pub(super) fn nearest_first(facts: &Evidence, history: &DebugHistory) -> Vec<usize> {
    let began = history.call(facts.unexplained).called;
    let is_long = facts.enough.len() > 2 * MOST_CALLS;
    let mut calls = facts.enough.clone();
    calls.order_by_key(|&call| {
        let ended = history.call(call).outcome.answered_at();
        let before = ended.filter(|&ended| is_long && ended <= began);
        Reverse((call == facts.unexplained, before, call))
    });
    calls
}

/// Returns the length of the longest piece of `around` that includes the place `at` and occurs in the text.
fn longest_shared(text: &str, around: &[char], at: usize) -> usize {
    // For each end of a piece, how far back it agrees with the text so far.
    let mut lengths = vec![0; around.len() + 1];
    let mut longest = 0;
    for character in text.chars() {
        for end in (1..=around.len()).rev() {
            lengths[end] = if around[end - 1] == character {
                lengths[end - 1] + 1
            } else {
                0
            };
            if (end - lengths[end]..end).contains(&at) {
                longest = longest.max(lengths[end]);
            }
        }
    }
    longest
}

/// Where a wrong answer leaves the possible answer that is most like it.
struct Difference<'a> {
    answer: &'a str,
    closest: Option<&'a str>,
    /// The number of characters before that place. If no possible answer is known, the place is the end, because that
    /// is where a growing value has its news.
    at: usize,
}

impl<'a> Difference<'a> {
    fn new(answer: &'a str, possible: &'a [String]) -> Difference<'a> {
        let distance = |other: &&str| {
            let (ours, theirs) = (answer.bytes(), other.bytes());
            let is_same = |(one, other): &(u8, u8)| one == other;
            let start = ours.clone().zip(theirs.clone()).take_while(is_same).count();
            let end = ours.rev().zip(theirs.rev()).take_while(is_same).count();
            let shared = (start + end).min(answer.len()).min(other.len());
            answer.len() + other.len() - 2 * shared
        };
        let closest = possible.iter().map(String::as_str).min_by_key(distance);
        Difference {
            answer,
            closest,
            at: common_start(answer, closest.unwrap_or(answer)),
        }
    }

    /// Returns the same place in the response, which may wrap the model's answer in other words.
    fn place_in(&self, response: &str) -> usize {
        // The quote or bracket that opens the value is the first thing that the two texts must have in common.
        let opening = |text: &str| {
            ['"', '[', '{', '(']
                .iter()
                .find_map(|&opening| text.chars().position(|c| c == opening))
        };
        (self.at + opening(response).unwrap_or(0)).saturating_sub(opening(self.answer).unwrap_or(0))
    }

    /// Moves the calls to the front that probably wrote what the two answers have at this place: those whose requests
    /// contain the most of it.
    fn move_writers_up(&self, calls: &mut [usize], history: &DebugHistory) {
        for text in self.closest.into_iter().chain([self.answer]) {
            let before = self.at.min(WINDOW / 2);
            let around: Vec<char> = text.chars().skip(self.at - before).take(WINDOW).collect();
            let shared = |call: usize| {
                longest_shared(
                    &format!("{:?}", history.call(call).request),
                    &around,
                    before,
                )
            };
            if let Some(place) = (0..calls.len()).min_by_key(|&place| Reverse(shared(calls[place])))
            {
                calls[..=place].rotate_right(1);
            }
        }
    }

    /// Returns the closest of this many possible answers above the wrong one, aligned.
    fn lines(&self, possible: usize) -> Vec<String> {
        let others = match possible {
            0 | 1 => String::new(),
            2 => " or 1 other".to_owned(),
            _ => format!(" or {} others", possible - 1),
        };
        let fits = |text: &str| text.chars().count() < COLUMNS - "Expected ".len();
        let are_whole =
            fits(self.answer) && fits(&format!("{}{others}", self.closest.unwrap_or("")));
        let before = if self.closest.is_some() {
            WINDOW / 3
        } else {
            WINDOW - 1
        };
        let shown = |text: &str, beside: usize| match self.at.saturating_sub(before) {
            _ if are_whole => shortened(text, COLUMNS),
            // It is not worth hiding a few characters.
            ..8 if self.closest.is_some() => shortened(text, WINDOW - beside),
            start => window(text, start, WINDOW - beside),
        };
        let got = shown(self.answer, 0);
        let stop = if got.ends_with('…') { "" } else { "." };
        match self.closest {
            Some(closest) => vec![
                format!("Expected {}{others},", shown(closest, others.len())),
                format!("but got  {got}{stop}"),
            ],
            None => vec![format!("It got {got}{stop}")],
        }
    }
}

/// Returns the remark on the calls that a proof of several calls does not list.
pub(super) fn on_other_calls(facts: &Evidence) -> Option<String> {
    match (facts.enough.len(), facts.calls - facts.enough.len()) {
        (..=1, _) | (_, 0) => None,
        (_, 1) => {
            Some("The other call does not explain it, whether or not it took effect.".to_owned())
        }
        (_, others) => Some(format!(
            "The other {others} calls do not explain it, whether or not they took effect."
        )),
    }
}

/// Returns the lines after the answers.
fn remarks(facts: &Evidence, history: &DebugHistory) -> Vec<String> {
    let mut lines = Vec::from_iter(on_other_calls(facts));
    if let Some(refused) = facts.happened_after_all {
        let call = history.call(refused);
        let answer = call
            .outcome
            .response()
            .map(|response| format!("{response:?}"))
            .unwrap_or_default();
        let request = shortened(&format!("{:?}", call.request), COLUMNS / 2);
        lines.extend(wrapped(&format!(
            "It fits if {}'s {request}, answered {}, took effect after all.",
            caller(call.client),
            shortened(&answer, COLUMNS / 2)
        )));
    }
    lines
}

fn headline(facts: &Evidence) -> String {
    let (enough, all) = (facts.enough.len(), facts.calls);
    let about = facts
        .key
        .as_ref()
        .map(|key| format!(" about key {}", shortened(key, 20)))
        .unwrap_or_default();
    match (enough, all - enough) {
        (1, 0) => format!("The answer to this call{about} is wrong:"),
        (1, 1) => format!("The answer to this call{about} is wrong, whatever the other call did:"),
        (1, others) => {
            format!(
                "The answer to this call{about} is wrong, whatever the other {others} calls did:"
            )
        }
        (_, others) if facts.promise == Promise::SequentialConsistency => {
            let of_all = if others == 0 {
                String::new()
            } else {
                format!(" of the {all}")
            };
            format!(
                "Not sequentially consistent: no order of these {enough}{of_all} calls that keeps each \
                 client's own order explains their answers, even if timing is ignored:"
            )
        }
        (_, 0) => format!("No order of these {enough} calls{about} explains their answers:"),
        (_, _) => {
            format!("No order of these {enough} of the {all} calls{about} explains their answers:")
        }
    }
}

fn possible_answers(facts: &Evidence) -> String {
    let which = if facts.enough.len() == 1 {
        ""
    } else {
        " for the call marked ✗"
    };
    let more = facts.possible.len().saturating_sub(MOST_ANSWERS);
    let mut answers = facts.possible[..facts.possible.len() - more].to_vec();
    if more > 0 {
        answers.push(format!("{more} others"));
    }
    let answers = match answers.split_last() {
        None => String::new(),
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} or {last}", others.join(", ")),
    };
    format!("Expected {answers}{which}.")
}
