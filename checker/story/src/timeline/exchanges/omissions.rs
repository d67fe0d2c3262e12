//! Says what no row displays or counts.

use std::collections::{BTreeMap, BTreeSet};

use formats::Time;
use formats::list::joined;

use super::super::narrator::Narrator;
use super::super::steps::Input;
use super::super::words::milliseconds;
use super::folding::{Fold, Folds};
use super::grouping::Grouping;
use crate::escape::visible;
use crate::text::count;

/// Any further calls that never arrive are only counted.
const NAMED_CALLS: usize = 3;

pub fn phrases(narrator: Narrator<'_>, grouping: &Grouping, folds: &Folds) -> Vec<String> {
    let mut by_reason: BTreeMap<Fold, Vec<usize>> = BTreeMap::new();
    for (steps, reason) in grouping.exchanges.iter().zip(&folds.reasons) {
        if let Some(reason) = reason {
            by_reason.entry(*reason).or_default().extend(steps);
        }
    }

    let folded = by_reason.iter();
    let folded = folded.filter_map(|(reason, steps)| folded_steps(narrator, *reason, steps));
    let all = folded
        .chain(unrecorded(narrator))
        .chain(lost_duplicates(narrator, grouping))
        .chain(lost_calls(narrator));
    all.map(|phrase| visible(&phrase)).collect()
}

fn folded_steps(narrator: Narrator<'_>, reason: Fold, steps: &[usize]) -> Option<String> {
    let steps = Vec::from_iter(steps.iter().map(|step| &narrator.steps[*step]));
    let subject = match reason {
        Fold::Into(_) | Fold::Start => return None,
        Fold::Early => "earlier exchanges".to_owned(),
        Fold::ReplyToRepeat => "replies to repeats".to_owned(),
        Fold::OtherKeys => "other keys".to_owned(),
        Fold::IdleTimer => "timers that change and send nothing".to_owned(),
        Fold::NoRoom => "other exchanges, at each ⋮".to_owned(),
        Fold::AfterFailure => "what follows the failure".to_owned(),
        Fold::OtherNodes => {
            let nodes = BTreeSet::from_iter(steps.iter().filter_map(|step| step.node));
            let names = nodes.iter().map(|node| &narrator.steps.trace.nodes[*node]);
            format!("the uninvolved {}", joined(names, " "))
        }
    };

    let calls = steps
        .iter()
        .filter(|step| matches!(step.input, Input::Call(_)));
    let counts = [
        (steps.len(), "event"),
        (calls.count(), "call"),
        (steps.iter().map(|step| step.sent.len()).sum(), "message"),
    ];
    let counts = counts.into_iter().filter(|(number, _)| *number > 0);
    let counts = Vec::from_iter(counts.map(|(number, noun)| count(number as u64, noun)));
    let period = period(steps.iter().map(|step| step.at))?;
    Some(format!("{subject} ({}, {period})", counts.join(", ")))
}

/// A long run has gaps, and a check can make a node send without a recorded call.
fn unrecorded(narrator: Narrator<'_>) -> Option<String> {
    let sent = BTreeSet::from_iter(narrator.steps.iter().flat_map(|step| &step.sent));
    let messages = narrator.steps.trace.messages.iter().enumerate();
    let others =
        messages.filter(|(index, message)| message.copy_of.is_none() && !sent.contains(index));
    let mut times = Vec::from_iter(others.map(|(_, message)| message.sent));
    let messages = match times.len() {
        0 => String::new(),
        number => format!("at least {}, ", count(number as u64, "message")),
    };

    let gaps = narrator.steps.windows(2).filter(|pair| pair[1].follows_gap);
    times.extend(gaps.flatten().map(|step| step.at));
    let period = period(times.into_iter())?;
    Some(format!(
        "events that were not recorded ({messages}{period})"
    ))
}

fn lost_duplicates(narrator: Narrator<'_>, grouping: &Grouping) -> Option<String> {
    let messages = narrator.steps.trace.messages.iter().zip(&grouping.handler);
    let lost = messages
        .filter(|(message, handler)| message.copy_of.is_some() && handler.is_none())
        .count();
    (lost > 0).then(|| {
        format!(
            "{} without a recorded arrival",
            count(lost as u64, "duplicate")
        )
    })
}

fn lost_calls(narrator: Narrator<'_>) -> Option<String> {
    let trace = &narrator.steps.trace;
    let mut lost = BTreeMap::from_iter(trace.calls.iter().enumerate());
    for step in narrator.steps.iter() {
        if let Input::Call(call) = step.input {
            lost.remove(&call);
        }
    }

    let mut named = Vec::from_iter(lost.values().take(NAMED_CALLS).map(|call| {
        let (node, at) = (&trace.nodes[call.node], milliseconds(call.called));
        format!("{} to {node} at {at} ms", call.request)
    }));
    if lost.len() > NAMED_CALLS {
        named.push("…".to_owned());
    }
    let calls = count(lost.len() as u64, "call");
    (!lost.is_empty()).then(|| format!("{calls} that never arrived ({})", named.join(", ")))
}

fn period(times: impl Iterator<Item = Time> + Clone) -> Option<String> {
    let [from, until] = [times.clone().min()?, times.max()?].map(milliseconds);
    Some(if from == until {
        format!("at {from} ms")
    } else {
        format!("{from}–{until} ms")
    })
}
