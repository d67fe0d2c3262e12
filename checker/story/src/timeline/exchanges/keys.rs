//! Finds the exchanges that are only about other keys than the failure's.
//!
//! A key is an argument of a call that starts with a lowercase letter and names no node, so
//! exchanges about numeric keys are never left out.
//!
//! An exchange stays if it changes what a node stores about a shown key, has a rare kind of
//! message, or involves one of the run's few duplicated, late or lost messages. What a node stores
//! is read from its `Debug` text, so a key that is stored only as a hash is missed.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::Trace;

use super::super::narrator::Narrator;
use super::super::steps::Input;
use super::super::words::{keys_in, values, whole_words};
use super::grouping::Grouping;
use super::key_state::changes_keys;

/// A kind of message is rare if at most this many exchanges have it,
const RARE: usize = 8;
/// and there are at least this many calls for each of them.
const CALLS_PER_RARE: usize = 3;

/// The keys of these calls. A transaction ties its keys together, so those count, too.
pub fn keys_of<'t>(trace: &'t Trace, calls: &BTreeSet<usize>) -> BTreeSet<&'t str> {
    let keys = Vec::from_iter(trace.calls.iter().map(|call| keys_in(trace, &call.request)));
    let cited = BTreeSet::from_iter(calls.iter().flat_map(|call| &keys[*call]).copied());
    let related = keys.iter().filter(|own| !own.is_disjoint(&cited));
    related.flatten().copied().collect()
}

/// For each exchange, whether it is only about other keys than the `shown` ones. One that names no
/// key is about those of its cause.
///
/// A call for one key can set off work on others, such as a snapshot. So an exchange does not count
/// if it changes the state of a shown key, has a rare kind of message, or is the first with a
/// kind of message that only such exchanges have.
pub fn about_other_keys(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    shown: &BTreeSet<&str>,
) -> Vec<bool> {
    let trace = &narrator.steps.trace;
    let mut found = vec![false; grouping.exchanges.len()];
    if shown.is_empty() {
        return found;
    }

    let requests = trace.calls.iter().map(|call| &call.request);
    let all = BTreeSet::from_iter(requests.flat_map(|request| keys_in(trace, request)));
    for (exchange, steps) in grouping.exchanges.iter().enumerate() {
        let text = traffic(narrator, steps);
        let named = &values(&text) & &all;
        found[exchange] = if named.is_empty() {
            let cause = grouping.cause(narrator, exchange);
            cause.is_some_and(|cause| found[cause])
        } else {
            named.is_disjoint(shown)
        };
    }

    let message_names = |exchange: usize| {
        let steps = grouping.exchanges[exchange].iter();
        let sent = steps.flat_map(|step| &narrator.steps[*step].sent);
        BTreeSet::from_iter(sent.map(|message| &grouping.names[*message]))
    };
    let mut uses: BTreeMap<&String, usize> = BTreeMap::new();
    for name in (0..found.len()).flat_map(message_names) {
        *uses.entry(name).or_default() += 1;
    }
    let is_rare = |name: &String| uses[name] <= RARE.min(trace.calls.len() / CALLS_PER_RARE);

    let rest = (0..found.len()).filter(|exchange| !found[*exchange]);
    let mut known = BTreeSet::from_iter(rest.flat_map(message_names));
    for (exchange, is_other) in found.iter_mut().enumerate() {
        let names = message_names(exchange);
        let is_ordinary = names.is_subset(&known) && !names.iter().any(|name| is_rare(name));
        known.extend(names);
        *is_other = *is_other
            && is_ordinary
            && !changes_any(narrator, &grouping.exchanges[exchange], shown);
    }
    found
}

/// Whether one of these steps changes the state of one of the keys.
pub fn changes_any(narrator: Narrator<'_>, steps: &[usize], keys: &BTreeSet<&str>) -> bool {
    !keys.is_empty() && steps.iter().any(|step| changes_keys(narrator, *step, keys))
}

/// The inputs, messages and answered requests of these steps.
fn traffic(narrator: Narrator<'_>, steps: &[usize]) -> String {
    let trace = &narrator.steps.trace;
    let message = |index: &usize| whole_words(&trace.messages[*index]);
    let request = |index: &usize| trace.calls[*index].request.clone();

    let mut texts = Vec::from_iter(match &narrator.steps[steps[0]].input {
        Input::Call(call) => Some(request(call)),
        Input::Message(received) => Some(message(received)),
        Input::Timer(timer) => Some(timer.clone()),
        _ => None,
    });
    for step in steps.iter().map(|step| &narrator.steps[*step]) {
        texts.extend(step.sent.iter().map(message));
        texts.extend(step.answered.iter().map(request));
    }
    texts.join(" ")
}
