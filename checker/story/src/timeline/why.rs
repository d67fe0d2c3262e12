//! Finds the earlier step that best explains a step.

use std::iter::successors;

use super::focus::Focus;
use super::loops::outline;
use super::steps::{Input, Step, Steps};
use super::words::{values, whole_words};

/// A round of a loop has at most this many callbacks.
const ROUND: usize = 4;

/// If a step only reports a value from its node's state, the step that stored that value. Otherwise,
/// its [`source`], in the first round of a chain of timers.
pub fn explanation(steps: &Steps<'_>, focus: &Focus, index: usize) -> Option<usize> {
    let first = writer(steps, focus, index).or_else(|| source(steps, index))?;
    successors(Some(first), |step| previous_round(steps, *step)).last()
}

/// The step that sent a step's message or set its timer. For any other step, its node's last change.
pub fn source(steps: &Steps<'_>, index: usize) -> Option<usize> {
    match steps[index].input {
        Input::Message(_) | Input::Timer(_) => steps[index].source,
        _ => steps.last_change(index),
    }
}

fn previous_round(steps: &Steps<'_>, step: usize) -> Option<usize> {
    // Rounds that change a node in response to another are progress, not repetition.
    let is_routine = |it: &usize| {
        matches!(steps[*it].input, Input::Timer(_) | Input::Disconnect(_))
            || !steps[*it].has_changed()
    };
    let shape = |it: usize| {
        let step = &steps[it];
        let fields = Vec::from_iter(step.changes.iter().map(|it| (&it.field, it.goes_back)));
        (step.node, outline(&steps.trace, step), fields)
    };
    let chain = successors(Some(step), |it| steps[*it].source).take_while(is_routine);
    let mut earlier = chain.skip(1).take(ROUND);
    earlier.find(|it| *it < step && shape(*it) == shape(step))
}

/// The last change that gave the node a value which is in the step's output, but not in its input. For a restart, the
/// last change that it undoes.
fn writer(steps: &Steps<'_>, focus: &Focus, index: usize) -> Option<usize> {
    let step = &steps[index];
    let input = match step.input {
        Input::Restart => {
            let is_reset = |field: &String| step.changes.iter().any(|it| it.field == *field);
            let mut earlier = steps.before(index);
            return earlier
                .find(|(_, it)| it.changes.iter().any(|it| is_reset(&it.field)))
                .map(|(index, _)| index);
        }
        _ if step.has_changed() && focus.wrong != Some(index) => return None,
        Input::Call(call) => steps.trace.calls[call].request.clone(),
        Input::Message(message) => whole_words(&steps.trace.messages[message]),
        _ => return None,
    };
    let replies = step
        .answered
        .iter()
        .filter_map(|it| steps.trace.calls[*it].response.clone());
    let messages = step
        .sent
        .iter()
        .map(|it| whole_words(&steps.trace.messages[*it]));
    let output = Vec::from_iter(replies.chain(messages)).join(" ");
    let reported = &values(&output) - &values(&input);

    let stores = |step: &Step| {
        step.changes.iter().any(|change| {
            let [before, after] =
                [&change.before, &change.after].map(|it| values(it.as_deref().unwrap_or_default()));
            after
                .difference(&before)
                .any(|value| reported.contains(value))
        })
    };
    steps
        .before(index)
        .find(|(_, it)| stores(it))
        .map(|(index, _)| index)
}
