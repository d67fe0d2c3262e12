//! The state that nodes are in when a run fails.

use std::collections::BTreeSet;

use formats::label::Value;

use super::changes::{elide, fields, plain};
use super::focus::Focus;
use super::steps::{Input, Steps, timers};
use super::words::{keys_in, named, short_ids, values};
use crate::text::count;

/// The state of this many nodes is shown, or of fewer if it takes this many characters.
const NODES: usize = 5;
const ENOUGH: usize = 1_000;
/// The maximum length of a node's fields, of one of them, and of its timers.
const STATE: usize = 900;
const FIELD: usize = 450;
const TIMERS: usize = 120;
/// A collection keeps as many entries as have this much `Debug` text, and at least one.
const COLLECTION: usize = 200;

/// The names and the last states of some nodes: those that the failure names, those that an
/// unanswered call has reached, and then their peers.
pub fn states(steps: &Steps<'_>, focus: &Focus) -> Vec<String> {
    let reached = focus.waiting.iter().rev();
    let (idle, active): (Vec<_>, Vec<_>) = reached
        .map(|step| &steps[*step])
        .partition(|step| step.is_idle());
    let mut nodes = focus.nodes.clone();
    nodes.extend(active.iter().chain(&idle).filter_map(|step| step.node));
    nodes.extend(&focus.connected);
    let mut seen = BTreeSet::new();
    nodes.retain(|node| seen.insert(*node));

    let (mut states, mut length) = (Vec::new(), 0);
    for node in nodes.iter().copied().take(NODES) {
        if length < ENOUGH
            && let Some(state) = last_state(steps, focus, node)
        {
            length += state.len();
            let name = named(&steps.trace, &steps.trace.nodes[node]);
            states.push(format!("{name}: {state}"));
        }
    }
    let others = nodes.len() - states.len();
    if others > 0 && !states.is_empty() {
        states.push(format!("{}: not shown", count(others as u64, "other node")));
    }
    states
}

/// The fields and the running timers of a node, as far as they are recorded.
fn last_state(steps: &Steps<'_>, focus: &Focus, node: usize) -> Option<String> {
    let (trace, steps) = (&steps.trace, steps.recorded());
    let last = steps
        .iter()
        .rfind(|step| step.node == Some(node) && !step.state.is_empty())?;
    if let Input::Crash(_) = last.input {
        return Some("is down".to_owned());
    }
    if !last.is_whole {
        return None;
    }

    let request = focus
        .failed_call
        .map_or("", |call| &trace.calls[call].request);
    let keys = keys_in(trace, request);
    let fields = fields(&last.state).into_iter().map(|(name, text)| {
        let mut value = Value::of(text);
        shorten_collections(&mut value, &keys);
        let value = elide(&plain(&value.detailed(&name)), FIELD);
        if name.is_empty() {
            value
        } else {
            format!("{name}={value}")
        }
    });
    let mut state = elide(&Vec::from_iter(fields).join(" "), STATE);

    match timers(steps, node).map(Vec::from_iter) {
        Some(running) if running.is_empty() => state += "; no timer is running",
        Some(running) => state += &format!("; timers: {}", elide(&running.join(", "), TIMERS)),
        None => {}
    }
    Some(short_ids(&named(trace, &state)))
}

/// Replaces entries of long lists, sets and maps with `…`. Those that name one of the keys are
/// kept first, and then the last ones.
fn shorten_collections(value: &mut Value<'_>, keys: &BTreeSet<&str>) {
    if value.name.is_empty() && value.bracket != Some('(') && value.text.len() > COLLECTION {
        let texts = Vec::from_iter(value.parts.iter().map(|(key, entry)| {
            format!("{} {}", key.as_ref().map_or("", |key| key.text), entry.text)
        }));
        let (others, named): (Vec<_>, Vec<_>) = (0..texts.len())
            .rev()
            .partition(|index| values(&texts[*index]).is_disjoint(keys));

        let mut length = 0;
        for (place, index) in named.into_iter().chain(others).enumerate() {
            length += texts[index].len();
            if place > 0 && length > COLLECTION {
                value.parts[index] = (None, Value::of("…"));
            }
        }
        value
            .parts
            .dedup_by(|one, other| one.1.text == "…" && one == other);
    }

    for (_, part) in &mut value.parts {
        shorten_collections(part, keys);
    }
}
