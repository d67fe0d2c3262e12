//! Finds the earlier step that best explains a step.

use std::collections::BTreeSet;
use std::iter::successors;

use formats::trace::Trace;

use super::Timeline;
use super::message_words::whole_words;
use super::steps::{Input, Step};

/// A round of a loop has at most this many callbacks.
const ROUND: usize = 4;

impl Timeline<'_> {
    /// If a step only reports a value from its node's state, the step that stored that value. Otherwise, the step that sent its
    /// message or set its timer, or else its node's last change. Of a loop, this is the first round.
    pub fn why(&self, index: usize) -> Option<usize> {
        let mut step = self.writer(index).or_else(|| self.details(index).source)?;
        while let Some(earlier) = self.previous_round(step) {
            step = earlier;
        }
        Some(self.repetitions.first(step))
    }

    fn previous_round(&self, step: usize) -> Option<usize> {
        // Rounds that change a node in response to another are progress, not repetition.
        let is_routine = |it: &usize| {
            matches!(
                self.steps[*it].input,
                Input::Timer(_) | Input::Disconnect(_)
            ) || !self.steps[*it].has_changed()
        };
        let chain = successors(Some(step), |it| self.steps[*it].source).take_while(is_routine);
        chain
            .skip(1)
            .take(ROUND)
            .find(|it| *it < step && self.shapes()[*it] == self.shapes()[step])
    }

    /// The last change that gave the node a value which is in the step's output, but not in its input. For a restart, the
    /// last change that it undoes.
    pub(super) fn writer(&self, index: usize) -> Option<usize> {
        let step = &self.steps[index];
        let input = match step.input {
            Input::Restart => {
                let is_reset = |field: &String| step.changes.iter().any(|it| it.field == *field);
                let mut earlier = self.before(index);
                return earlier
                    .find(|(_, it)| it.changes.iter().any(|it| is_reset(&it.field)))
                    .map(|(index, _)| index);
            }
            _ if step.has_changed() && self.wrong != Some(index) => return None,
            Input::Call(call) => self.trace.calls[call].request.clone(),
            Input::Message(message) => whole_words(&self.trace.messages[message]),
            _ => return None,
        };
        let replies = step
            .answered
            .iter()
            .filter_map(|it| self.trace.calls[*it].response.clone());
        let messages = step
            .sent
            .iter()
            .map(|it| whole_words(&self.trace.messages[*it]));
        let output = Vec::from_iter(replies.chain(messages)).join(" ");
        let reported = &values(&output) - &values(&input);

        let stores = |step: &Step| {
            step.changes.iter().any(|change| {
                let [before, after] = [&change.before, &change.after]
                    .map(|it| values(it.as_deref().unwrap_or_default()));
                after
                    .difference(&before)
                    .any(|value| reported.contains(value))
            })
        };
        self.before(index)
            .find(|(_, it)| stores(it))
            .map(|(index, _)| index)
    }
}

/// The plain values in a text, without the names of its fields and types.
pub(super) fn values(text: &str) -> BTreeSet<&str> {
    let is_sign = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let words = text
        .split_inclusive(is_sign)
        .filter(|it| !it.ends_with(['=', '(']));
    words
        .map(|it| it.trim_end_matches(is_sign))
        .filter(|it| !it.is_empty())
        .collect()
}

/// The arguments of a request, except numbers, variants and nodes, which occur everywhere.
pub(super) fn keys_in<'t>(trace: &Trace, request: &'t str) -> BTreeSet<&'t str> {
    let mut words = values(request);
    words.retain(|word| {
        word.starts_with(char::is_lowercase)
            && !["true", "false"].contains(word)
            && !trace.nodes.iter().any(|name| name == word)
    });
    words
}
