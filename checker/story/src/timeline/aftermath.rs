//! Finds the step in which a single loss or crash does its damage. The failure often shows much later, and at another node.

use formats::trace::{Fate, Trace, TraceMessage};

use super::blame::Blame;
use super::steps::{Input, Step, at_event, last_change, variant};

/// That step, if the run fits a pattern.
pub fn aftermath(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Option<usize> {
    let lost = trace.messages.iter().filter(|it| it.fate == Fate::Lost);
    let crashes = steps
        .iter()
        .filter(|it| matches!(it.input, Input::Crash(_)));
    match (&Vec::from_iter(lost)[..], &Vec::from_iter(crashes)[..]) {
        ([lost], []) => answered_differently(trace, steps, lost).or_else(|| expired(steps, lost)),
        ([], [crash]) if blame.wrong.is_none() => orphaned(trace, steps, crash),
        _ => None,
    }
}

/// The message that a step handles.
pub fn received<'t>(trace: &'t Trace, step: &Step<'_>) -> Option<&'t TraceMessage> {
    match step.input {
        Input::Message(message) => Some(&trace.messages[message]),
        _ => None,
    }
}

/// The lost message is an answer, and the retry gets another kind of answer: the step in which that one arrives.
fn answered_differently(trace: &Trace, steps: &[Step<'_>], lost: &TraceMessage) -> Option<usize> {
    let question = |answer: &TraceMessage| {
        let asked = received(trace, &steps[at_event(steps, answer.cause?)?])?;
        (asked.from == answer.to).then_some((asked.from, asked.to, &asked.label))
    };
    let asked = question(lost)?;
    steps.iter().position(|step| {
        received(trace, step).is_some_and(|answer| {
            answer.cause > lost.cause
                && variant(&answer.label) != variant(&lost.label)
                && question(answer) == Some(asked)
        })
    })
}

/// The next change of the node that misses the message, if it drops something at a timeout, and tells no one.
fn expired(steps: &[Step<'_>], lost: &TraceMessage) -> Option<usize> {
    let is_next =
        |step: &Step<'_>| step.node == Some(lost.to) && step.at > lost.sent && step.has_changed();
    let next = steps.iter().position(is_next)?;
    let step = &steps[next];
    let drops = step.changes.iter().any(|change| change.after.is_none());
    (matches!(step.input, Input::Timer(_)) && drops && !step.has_spoken()).then_some(next)
}

/// A node's last change of the run, if it adds something for the node that crashes.
fn orphaned(trace: &Trace, steps: &[Step<'_>], crash: &Step<'_>) -> Option<usize> {
    let is_its =
        |message: &TraceMessage| Some(message.from) == crash.node && message.sent <= crash.at;
    let last_changes = (0..trace.nodes.len()).filter_map(|node| last_change(steps, node));
    let left_behind = last_changes.filter(|index| {
        let step = &steps[*index];
        received(trace, step).is_some_and(is_its)
            && step.changes.iter().all(|change| change.before.is_none())
    });
    left_behind.max()
}
