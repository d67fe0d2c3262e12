//! Finds the exchanges that are only about other keys than the failure's.
//!
//! A key is an argument of a call that starts with a lowercase letter and names no node, so
//! exchanges about numeric keys are never left out.

use std::collections::BTreeSet;

use super::super::Timeline;
use super::super::steps::{Input, whole_words};
use super::super::why::{keys_in, values};
use super::grouping::Grouping;

/// For each exchange, whether it is only about other keys than those of these calls. One that names
/// no key is about those of its cause.
pub fn about_other_keys(
    timeline: &Timeline<'_>,
    grouping: &Grouping,
    calls: &BTreeSet<usize>,
) -> Vec<bool> {
    let trace = &timeline.trace;
    let keys = Vec::from_iter(trace.calls.iter().map(|call| keys_in(trace, &call.request)));

    let cited = BTreeSet::from_iter(calls.iter().flat_map(|call| &keys[*call]).copied());
    let mut found = vec![false; grouping.exchanges.len()];
    if cited.is_empty() {
        return found;
    }

    // A transaction ties its keys together.
    let related = keys.iter().filter(|own| !own.is_disjoint(&cited));
    let related = BTreeSet::from_iter(related.flatten().copied());
    let all = BTreeSet::from_iter(keys.iter().flatten().copied());
    for (exchange, steps) in grouping.exchanges.iter().enumerate() {
        let text = traffic(timeline, steps);
        let named = &values(&text) & &all;
        found[exchange] = if named.is_empty() {
            let cause = grouping.cause(timeline, exchange);
            cause.is_some_and(|cause| found[cause])
        } else {
            named.is_disjoint(&related)
        };
    }
    found
}

/// The inputs, messages and answered requests of these steps.
fn traffic(timeline: &Timeline<'_>, steps: &[usize]) -> String {
    let trace = &timeline.trace;
    let message = |index: &usize| whole_words(&trace.messages[*index]);
    let request = |index: &usize| trace.calls[*index].request.clone();

    let mut texts = Vec::from_iter(match &timeline.steps[steps[0]].input {
        Input::Call(call) => Some(request(call)),
        Input::Message(received) => Some(message(received)),
        Input::Timer(timer) => Some(timer.clone()),
        _ => None,
    });
    for step in steps.iter().map(|step| &timeline.steps[*step]) {
        texts.extend(step.sent.iter().map(message));
        texts.extend(step.answered.iter().map(request));
    }
    texts.join(" ")
}
