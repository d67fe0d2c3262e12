//! Whether the rows of a story show all its faults and calls, so that a list would repeat them.

use std::collections::BTreeSet;

use formats::trace::{Fate, TraceSpanKind};

use super::focus::Focus;
use super::steps::{Input, Step, Steps};

/// Every view has room for the fates of this many messages of one step.
const FEW_MESSAGES: usize = 8;

pub fn faults(steps: &Steps<'_>, focus: &Focus, displayed: &BTreeSet<usize>) -> Option<usize> {
    let trace = &steps.trace;
    // A row does not explain a wrong clock or a lie, or say when a replacement has rebuilt its data.
    let needs_sentence = trace.spans.iter().any(|span| {
        matches!(
            span.what,
            TraceSpanKind::Skewed { .. } | TraceSpanKind::Lying { .. }
        )
    });
    let is_unusual = |step: &Step| step.changes_machine || step.broken_assumption.is_some();
    if needs_sentence || steps.iter().any(is_unusual) {
        return None;
    }
    if hidden(steps, focus, displayed).any(Step::is_fault) {
        return None;
    }

    let shown = Vec::from_iter(displayed.iter().map(|step| &steps[*step]));
    let mut faults = 0;
    for (index, message) in trace.messages.iter().enumerate() {
        if message.copy_of.is_some() || message.delayed.is_some() {
            shown.iter().find(|it| it.input == Input::Message(index))?;
            faults += 1;
        }
        if message.fate == Fate::Lost {
            let sender = shown.iter().find(|it| it.sent.contains(&index));
            sender.filter(|it| it.sent.len() <= FEW_MESSAGES)?;
            faults += 1;
        }
    }

    let beginnings = shown.iter().map(|step| match &step.input {
        Input::Crash(lost_writes) => 1 + usize::from(!lost_writes.is_empty()),
        _ => usize::from(step.span.is_some()),
    });
    Some(faults + beginnings.sum::<usize>())
}

pub fn calls(steps: &Steps<'_>, focus: &Focus, displayed: &BTreeSet<usize>) -> BTreeSet<usize> {
    let call_of = |step: &Step| match step.input {
        Input::Call(call) => Some(call),
        _ => None,
    };
    let arrived = BTreeSet::from_iter(steps.iter().filter_map(call_of));
    &arrived
        - &hidden(steps, focus, displayed)
            .filter_map(call_of)
            .collect()
}

/// The steps that the failure can depend on, but that are not displayed.
fn hidden<'s>(
    steps: &'s Steps<'_>,
    focus: &Focus,
    displayed: &BTreeSet<usize>,
) -> impl Iterator<Item = &'s Step> {
    let is_hidden = |step: &usize| !focus.follows_failure(*step) && !displayed.contains(step);
    (0..steps.len()).filter(is_hidden).map(|step| &steps[step])
}
