//! Finds the steps that a reader looks for first, because the words of the failure lead to them.
//!
//! Weights miss these when they look like routine, or when many faults compete with them.

use std::collections::{BTreeMap, BTreeSet};

use formats::diagram::singled_out;
use formats::trace::{Fate, Trace, TraceMessage, TraceSpanKind, is_check};

use super::aftermath::{aftermath, received};
use super::blame::Blame;
use super::changes::Change;
use super::steps::{Input, Step, at_event, last_change};

/// The leads of the first kind that a failure has, and then the aftermath of a single fault.
pub fn leads(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    if trace.violation.is_none() {
        return Vec::new();
    }
    let steps = &steps[..blame.wrong.map_or(steps.len(), |wrong| wrong + 1)];
    let found = [
        misled(trace, steps, blame),
        unheeded(trace, steps, blame),
        Vec::from_iter(rested_on(steps, blame)),
        Vec::from_iter(passed_on(trace, steps, blame)),
        heard_before_timeout(trace, steps, blame).map_or_else(Vec::new, Vec::from),
        turns(steps, blame),
        in_a_crowd(trace, steps),
        Vec::from_iter(settled_on(trace, steps, blame)),
        Vec::from_iter(never_repeated(trace, steps)),
    ];
    let first = found.into_iter().find(|leads| !leads.is_empty());
    let mut leads = first.unwrap_or_default();
    let damage = aftermath(trace, steps, blame).filter(|step| !leads.contains(step));
    leads.extend(damage);
    leads
}

/// A liar has divided the honest nodes that the failure names: where each came to what the failure mentions, or else how far
/// it got. Among many votes that look alike, weights cannot find the deciding one.
fn misled(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    let liars = Vec::from_iter(trace.spans.iter().filter_map(|span| match span.what {
        TraceSpanKind::Lying { node, .. } => Some(node),
        _ => None,
    }));
    if liars.is_empty() {
        return Vec::new();
    }
    let is_mentioned = |change: &Change| {
        let field = change.path.rsplit('.').next();
        blame.text.split(is_sign).any(|word| Some(word) == field)
    };
    let deciding = |&node: &usize| {
        let is_it =
            |step: &Step<'_>| step.node == Some(node) && step.changes.iter().any(is_mentioned);
        steps.iter().rposition(is_it).or(last_change(steps, node))
    };
    let honest = blame.nodes.iter().filter(|node| !liars.contains(node));
    honest.filter_map(deciding).collect()
}

/// Two nodes give different answers at the same time: the first message that each ignores, of those in which the other
/// could tell what it has in the end.
fn unheeded(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    let calls = || blame.calls.iter().map(|call| &trace.calls[*call]);
    let differ = |from: usize, to: usize| {
        calls().filter(|one| one.node == from).any(|one| {
            calls().any(|other| {
                (other.node, &other.request, other.answered) == (to, &one.request, one.answered)
                    && other.response != one.response
            })
        })
    };
    let first_at = |node: &usize| {
        let since = last_change(steps, *node).map_or(0, |change| change + 1);
        (since..steps.len()).find(|index| {
            let step = &steps[*index];
            let Input::Message(message) = step.input else {
                return false;
            };
            let message = &trace.messages[message];
            let sender = || message.cause.and_then(|cause| at_event(steps, cause));
            (message.to == *node && step.is_whole && !step.has_spoken())
                && differ(message.from, *node)
                && sender() >= last_change(steps, message.from)
        })
    };
    blame.nodes.iter().filter_map(first_at).collect()
}

/// The accused node's last change to a field that the failure mentions, unless it changed as the promise broke.
fn rested_on(steps: &[Step<'_>], blame: &Blame) -> Option<usize> {
    if blame.wrong.is_some_and(|wrong| steps[wrong].has_changed()) {
        return None;
    }
    let words: BTreeSet<&str> = blame.text.split(is_sign).collect();
    let is_mentioned = |change: &Change| !change.field.is_empty() && words.contains(&*change.field);
    let node = Some(blame.accused?);
    steps
        .iter()
        .rposition(|step| step.node == node && step.changes.iter().any(is_mentioned))
}

/// The wrong answer only passes on a message: the step that sent that from what its node had, without a change.
fn passed_on(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Option<usize> {
    let wrong = &steps[blame.wrong?];
    let Input::Message(message) = wrong.input else {
        return None;
    };
    let message = &trace.messages[message];
    let call = &trace.calls[*wrong.answered.first()?];
    // The check's calls only look at what has gone wrong before.
    let answer = call.response.as_ref().filter(|_| !is_check(call.client))?;
    let sender = at_event(steps, message.cause?)?;
    (message.label.contains(answer) && !steps[sender].has_changed()).then_some(sender)
}

/// One call of a crowd fails: where it begins, and where it is answered. The others look just as interesting.
fn in_a_crowd(trace: &Trace, steps: &[Step<'_>]) -> Vec<usize> {
    let Some(call) = singled_out(trace) else {
        return Vec::new();
    };
    let is_its = |step: &usize| {
        steps[*step].input == Input::Call(call) || steps[*step].answered.contains(&call)
    };
    (0..steps.len()).filter(is_its).collect()
}

/// The wrong answer ends a second round trip, which only confirms its value: the step that ended the first, and picked it.
fn settled_on(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Option<usize> {
    let wrong = &steps[blame.wrong?];
    let answer = trace.calls[*wrong.answered.first()?].response.as_ref()?;
    let value = answer.split_once('(')?.1.strip_suffix(')')?;
    let sender = |message: &TraceMessage| at_event(steps, message.cause?);
    let asked = received(trace, &steps[sender(received(trace, wrong)?)?])?;
    let picked = sender(asked).filter(|step| received(trace, &steps[*step]).is_some())?;
    let has_value = asked.label.split(is_sign).any(|word| word == value);
    (has_value && steps[picked].node == wrong.node).then_some(picked)
}

/// The only step that changes its node, and sends what a partition drops and nobody sends again. No fault names that message.
fn never_repeated(trace: &Trace, steps: &[Step<'_>]) -> Option<usize> {
    let mut later = BTreeSet::new();
    let last = trace.messages.iter().rev().filter(|it| {
        later.insert(format!("{} {} {}", it.from, it.to, it.label))
            && matches!(it.fate, Fate::Cut(_))
    });
    let mut senders = last.filter_map(|message| {
        at_event(steps, message.cause?)
            .filter(|step| steps[*step].at == message.sent && steps[*step].has_changed())
    });
    senders.next().filter(|_| senders.next().is_none())
}

/// The run ends at a timeout that has come again and again: the message just before it, if that had no effect, and the
/// timeout.
fn heard_before_timeout(trace: &Trace, steps: &[Step<'_>], blame: &Blame) -> Option<[usize; 2]> {
    let (last, earlier) = steps.split_last()?;
    let is_timeout = matches!(last.input, Input::Timer(_)) && last.has_changed();
    let is_named = blame.nodes.contains(&last.node?);
    if blame.wrong.is_some() || Some(last.at) != trace.violation || !is_timeout || !is_named {
        return None;
    }
    let heard = earlier.iter().rposition(|step| step.node == last.node)?;
    let step = &steps[heard];
    let is_idle = !step.has_changed() && !step.has_spoken() && step.timers.is_empty();
    (matches!(step.input, Input::Message(_)) && step.is_whole && is_idle)
        .then_some([heard, earlier.len()])
}

/// If the reader's plan has missed its aim, no step is wrong, and the question is what the faults did: the first steps after
/// one in which a node becomes what it has never been, as in `role StandingBy → Primary` or `primary true → false`.
fn turns(steps: &[Step<'_>], blame: &Blame) -> Vec<usize> {
    if !blame.text.starts_with("the plan ") {
        return Vec::new();
    }
    let first_fault = steps.iter().position(Step::is_fault).unwrap_or(usize::MAX);
    let mut had = BTreeSet::new();
    // For each node and field, its turn, and whether that is final. A node may pass through one role while it waits for the
    // message that gives it another.
    let mut turns = BTreeMap::new();
    for (index, step) in steps.iter().enumerate() {
        for change in &step.changes {
            let (Some(before), Some(after)) = (word(&change.before), word(&change.after)) else {
                continue;
            };
            let field = (step.node, &change.path);
            had.insert((field, before));
            let is_new = had.insert((field, after)) && index > first_fault && !step.is_fault();
            match turns.get_mut(&field) {
                None if is_new => drop(turns.insert(field, (index, false))),
                Some((turn, false)) if is_new && matches!(step.input, Input::Message(_)) => {
                    *turn = index
                }
                Some((_, is_final)) => *is_final |= before != after,
                None => {}
            }
        }
    }
    let turns: BTreeSet<usize> = turns.into_values().map(|(turn, _)| turn).collect();
    turns.into_iter().collect()
}

/// The variant or name that a value begins with. Numbers and collections have none.
fn word(value: &Option<String>) -> Option<&str> {
    let word = value.as_deref()?.split(is_sign).next()?;
    word.starts_with(char::is_alphabetic).then_some(word)
}

fn is_sign(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}
