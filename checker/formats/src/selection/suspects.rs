//! Scores callbacks by what stands out in their run.

use std::collections::BTreeMap;

use super::blame::Blame;
use super::features::GOES_DOWN;
use crate::analysis::Analysis;
use crate::callbacks::Callback;
use crate::event::EventKind;
use crate::trace::{Fate, Trace};

/// What is left of a callback's closeness to the failure after one more message, timer or change.
const DECAY: f64 = 0.85;
/// What a callback loses for each earlier suspect with its kind of input, and once more if that has its shape.
const REPETITION: f64 = 0.75;
/// The most suspects in all, and of one shape.
const MOST: usize = 60;
const ALIKE: usize = 4;

/// Returns the numbers of callbacks, from the highest score.
pub fn rank(
    trace: &Trace,
    callbacks: &[Callback<'_>],
    features: &[Vec<u64>],
    blame: &Blame,
    analysis: &Analysis,
) -> Vec<usize> {
    let [toward, onward] = closeness(trace, callbacks, blame);
    let (mut counts, mut latest) = (BTreeMap::<u64, usize>::new(), BTreeMap::new());
    features
        .iter()
        .filter_map(|it| it.first())
        .for_each(|shape| *counts.entry(*shape).or_default() += 1);
    let mut scored = Vec::new();
    for (number, (callback, features)) in callbacks.iter().zip(features).enumerate() {
        let Some(shape) = features.first() else {
            continue;
        };
        let edges = trace
            .spans
            .iter()
            .flat_map(|span| [span.events_before, span.events_until]);
        let last_fault = edges
            .filter(|edge| *edge <= callback.event)
            .max()
            .unwrap_or(0);
        let is_new_since_fault = latest.get(shape).is_none_or(|event| *event < last_fault);
        let mut is_new = false;
        for feature in features {
            is_new |= latest.insert(*feature, callback.event).is_none();
        }
        let changes = callback.before != callback.after && !callback.before.is_empty();
        let is_quiet = !changes && callback.sent.is_empty() && !callback.has_note;
        let signs = [
            is_new,
            is_new_since_fault,
            changes,
            is_new && features.contains(&GOES_DOWN),
            is_hit(trace, callback),
            callback.is_write_lost,
            callback.has_note,
        ];
        let score = match trace.events[callback.event].what {
            // Under load, the rows follow one call.
            _ if analysis.failed_call.is_some() && onward[number] == 0.0 => continue,
            EventKind::Start if is_quiet && trace.events[callback.event].timers.is_empty() => {
                continue;
            }
            EventKind::Start => f64::MIN,
            // The check only looks at the node.
            EventKind::Request { call }
                if is_quiet
                    && trace.calls[call].client.is_check()
                    && !callback.answered.is_empty() =>
            {
                continue;
            }
            _ => {
                let rarity = (counts[shape] as f64).sqrt().recip();
                rarity
                    + toward[number]
                    + onward[number]
                    + signs.iter().filter(|it| **it).count() as f64
            }
        };
        scored.push((score, &features[..2], number, 0));
    }
    let mut ranked = Vec::new();
    while ranked.len() < MOST
        && let Some(&(_, chosen, best, _)) =
            scored.iter().min_by(|one, other| other.0.total_cmp(&one.0))
    {
        ranked.push(best);
        scored.retain_mut(|(score, kind, number, alike)| {
            *score -=
                (f64::from(kind[0] == chosen[0]) + f64::from(kind[1] == chosen[1])) * REPETITION;
            *alike += usize::from(*kind == chosen);
            *number != best && *alike < ALIKE
        });
    }
    ranked
}

/// Whether a fault hit the callback's input, a message that it sent, or what it wrote.
pub fn is_hit(trace: &Trace, callback: &Callback<'_>) -> bool {
    matches!(trace.events[callback.event].what, EventKind::Deliver { message } if trace.messages[message].delayed.is_some())
        || callback
            .sent
            .iter()
            .any(|it| trace.messages[*it].fate == Fate::Lost)
        || callback.is_write_lost
}

/// How directly each callback leads to the failure, and how directly it follows from a cited call, from 0 to 1.
fn closeness(trace: &Trace, callbacks: &[Callback<'_>], blame: &Blame) -> [Vec<f64>; 2] {
    let (mut toward, mut onward) = (vec![0.0_f64; callbacks.len()], Vec::new());
    for callback in callbacks {
        onward.push(match trace.events[callback.event].what {
            EventKind::Request { call } if blame.calls.contains(&call) => 1.0,
            _ => callback.source.map_or(0.0, |source| onward[source] * DECAY),
        });
    }
    // For each node, the closeness of its state.
    let mut states =
        Vec::from_iter((0..trace.nodes.len()).map(|node| f64::from(blame.nodes.contains(&node))));
    for (number, callback) in callbacks.iter().enumerate().rev() {
        let is_cited = blame.wrong == Some(number)
            || callback
                .answered
                .iter()
                .any(|call| blame.calls.contains(call));
        let (state, mut own) = (
            &mut states[callback.node],
            toward[number].max(f64::from(is_cited)),
        );
        if callback.before != callback.after {
            own = own.max(std::mem::take(state) * DECAY);
        }
        (toward[number], *state) = (own, state.max(own));
        if let Some(source) = callback.source {
            toward[source] = toward[source].max(own * DECAY);
        }
    }
    [toward, onward]
}
