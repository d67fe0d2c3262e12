//! Finds the callbacks that are most likely the mistake. Unlike the rows of a story, they need not explain the run.
//!
//! The weights are rounded from a fit to planted bugs. `docs/stories.md` says how to measure a change.

use std::collections::{BTreeMap, BTreeSet};

use super::blame::Blame;
use super::features::is_repeated_input;
use super::suspects::{DECAY, closeness, ochiai};
use crate::analysis::Analysis;
use crate::callbacks::Callback;
use crate::order::OrderBy;
use crate::trace::{Trace, TraceEventKind, TraceSpanKind};

/// A callback that may be the mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Candidate {
    /// Its number.
    pub callback: usize,
    /// Its most specific sign, as a clause.
    pub reason: &'static str,
}

/// What a fact about a callback adds to its score, and its words. A sign without words is never given as the reason.
struct Sign(f64, &'static str);

const PANICS: Sign = Sign(100.0, "the run ends inside it");
const RESTARTS_DIFFERENTLY: Sign = Sign(3.5, "the restart changes the node's state");
const INTERRUPTED: Sign = Sign(1.7, "a crash interrupts it");
const WRITE_IS_LOST: Sign = Sign(1.5, "a crash loses what it writes");
const TIMER_ENDS: Sign = Sign(1.2, "a timer fires, and no timer is set");
const APPLIED_AGAIN: Sign = Sign(1.0, "a repeated input changes the state");
const LATE: Sign = Sign(0.8, "it handles a delayed message");
const DEVIATES: Sign = Sign(1.1, "earlier inputs of this kind had other effects");
const ANSWERS_CITED_CALL: Sign = Sign(0.4, "it answers a call that the failure cites");
const FIRST_TYPICAL: Sign = Sign(1.2, "");
const AFTER_A_FAULT: Sign = Sign(1.3, "");
/// A shrunk run ends soon after the mistake, so the mistake seldom happens again.
const LAST_OF_ITS_SHAPE: Sign = Sign(1.1, "");
const AT_BLAMED_NODE: Sign = Sign(0.6, "");
const PROVIDED: Sign = Sign(-10.0, "");

/// The weights of being typical of failing runs, and of leading to the failure. Both are measured from 0 to 1.
const STATISTICS: f64 = 2.3;
const CLOSENESS: f64 = 1.6;
/// From this value on, a callback is about as typical of failing runs as any.
const TYPICAL: f64 = 0.9;

struct Run<'r> {
    trace: &'r Trace,
    callbacks: &'r [Callback<'r>],
    features: &'r [Vec<u64>],
    blame: &'r Blame,
    /// The first callback with each feature.
    first: BTreeMap<u64, usize>,
    /// The callbacks that a crash interrupts.
    interrupted: BTreeSet<usize>,
    provided: BTreeSet<usize>,
}

/// Returns the candidates among the callbacks up to the failure, from the likeliest, with one of each shape.
pub fn rank(
    trace: &Trace,
    callbacks: &[Callback<'_>],
    features: &[Vec<u64>],
    blame: &Blame,
    analysis: &Analysis,
) -> Vec<Candidate> {
    // No single callback causes an overload.
    if trace.violation.is_none() || analysis.failed_call.is_some() {
        return Vec::new();
    }
    let run = Run::new(trace, callbacks, features, blame, analysis);
    let [toward, _] = closeness(trace, callbacks, blame);
    let typical = run.typical(analysis);
    let first_typical = typical.iter().position(|it| *it >= TYPICAL);

    let mut eligible = Vec::new();
    for (number, features) in features.iter().enumerate() {
        let starts = trace.events[callbacks[number].event].what == TraceEventKind::Start;
        if !features.is_empty() && (!starts || blame.wrong == Some(number)) {
            eligible.push(number);
        }
    }
    let shape = |number: &usize| features[*number][0];
    eligible.order_by_key(shape);

    let mut best = Vec::new();
    for alike in eligible.chunk_by(|one, other| shape(one) == shape(other)) {
        let scored = alike.iter().map(|&callback| {
            let mut signs = run.signs(callback);
            signs.extend((first_typical == Some(callback)).then_some(FIRST_TYPICAL));
            signs.extend((alike.last() == Some(&callback)).then_some(LAST_OF_ITS_SHAPE));
            let score = CLOSENESS * toward[callback]
                + STATISTICS * typical[callback]
                + signs.iter().map(|it| it.0).sum::<f64>();
            let reason = match signs.iter().find(|it| !it.1.is_empty()) {
                Some(sign) => sign.1,
                None if is_telling(analysis, &features[callback]) => {
                    "this happens more often in failing runs"
                }
                None if toward[callback] > 0.0 => "it leads up to the failure",
                None => "no other callback stands out more",
            };
            (score, Candidate { callback, reason })
        });
        best.extend(scored.max_by(|one, other| one.0.total_cmp(&other.0)));
    }
    best.order_by(|one, other| {
        other
            .0
            .total_cmp(&one.0)
            .then(one.1.callback.cmp(&other.1.callback))
    });
    best.into_iter().map(|(_, candidate)| candidate).collect()
}

fn changes(callback: &Callback<'_>) -> bool {
    callback.before != callback.after && !callback.before.is_empty()
}

impl<'r> Run<'r> {
    fn new(
        trace: &'r Trace,
        callbacks: &'r [Callback<'r>],
        features: &'r [Vec<u64>],
        blame: &'r Blame,
        analysis: &Analysis,
    ) -> Run<'r> {
        let mut first = BTreeMap::new();
        for (number, features) in features.iter().enumerate() {
            for feature in features {
                first.entry(*feature).or_insert(number);
            }
        }

        let interrupted = trace.spans.iter().filter_map(|span| {
            let is_before_crash = |it: &Callback<'_>| {
                span.what == TraceSpanKind::Down { node: it.node } && it.event < span.events_before
            };
            let number = callbacks.iter().rposition(is_before_crash)?;
            let last = &callbacks[number];
            // A crash at a sync comes before the state is recorded.
            (trace.events[last.event].at == span.from && last.is_synced.is_some() && !changes(last))
                .then_some(number)
        });
        Run {
            trace,
            callbacks,
            features,
            blame,
            first,
            interrupted: interrupted.collect(),
            provided: provided_nodes(callbacks, analysis),
        }
    }

    /// How typical of failing runs each callback is, from 0 to 1.
    fn typical(&self, analysis: &Analysis) -> Vec<f64> {
        let ochiai = ochiai(analysis);
        let callbacks = self.features.iter().enumerate().map(|(number, features)| {
            let values = features.iter().filter_map(|feature| {
                let index = analysis.features.binary_search(feature).ok()?;
                let novelty = if self.first[feature] == number {
                    1.0
                } else {
                    DECAY
                };
                Some(ochiai[index] * novelty)
            });
            let starts = self.callbacks[number].before.is_empty();
            if starts {
                0.0
            } else {
                values.fold(0.0, f64::max).powi(2)
            }
        });
        let values = Vec::from_iter(callbacks);
        let highest = values.iter().copied().fold(f64::MIN_POSITIVE, f64::max);
        values.iter().map(|value| value / highest).collect()
    }

    /// The signs of a callback, from the most specific.
    fn signs(&self, number: usize) -> Vec<Sign> {
        use TraceEventKind::{Deliver, Restart, Timer, Violation};
        let (trace, callback, features) =
            (self.trace, &self.callbacks[number], &self.features[number]);
        let event = &trace.events[callback.event];
        let (changes, is_restart) = (changes(callback), event.what == Restart);
        let is_new = |feature: u64| self.first[&feature] == number;

        let panics = self.blame.wrong == Some(number)
            && trace.events[callback.event..]
                .iter()
                .any(|it| it.node.is_some() && matches!(it.what, Violation { .. }));
        let is_late =
            matches!(event.what, Deliver { message } if trace.messages[message].delayed.is_some());
        let is_last_timer = matches!(event.what, Timer { .. }) && event.timers.is_empty();
        let is_cited = callback
            .answered
            .iter()
            .any(|it| self.blame.calls.contains(it));
        let follows_fault = trace
            .spans
            .iter()
            .any(|it| it.events_before <= callback.event);

        let all = [
            (panics, PANICS),
            (is_restart && changes, RESTARTS_DIFFERENTLY),
            (self.interrupted.contains(&number), INTERRUPTED),
            (callback.is_write_lost, WRITE_IS_LOST),
            (is_last_timer, TIMER_ENDS),
            (changes && is_repeated_input(features), APPLIED_AGAIN),
            (is_late, LATE),
            (
                is_cited && self.blame.wrong != Some(number),
                ANSWERS_CITED_CALL,
            ),
            (is_new(features[2]) && !is_new(features[1]), DEVIATES),
            (follows_fault, AFTER_A_FAULT),
            (self.blame.nodes.contains(&callback.node), AT_BLAMED_NODE),
            (self.provided.contains(&callback.node), PROVIDED),
        ];
        all.into_iter()
            .filter_map(|(holds, sign)| holds.then_some(sign))
            .collect()
    }
}

/// Whether a sample has one of these features in a greater share of its failing runs than of its passing runs. The run that is
/// shown counts as one more failing run.
fn is_telling(analysis: &Analysis, features: &[u64]) -> bool {
    analysis.samples.iter().any(|sample| {
        let [passed, failed] = sample.runs.map(u64::from);
        let indexes = features
            .iter()
            .filter_map(|it| analysis.features.binary_search(it).ok());
        let mut counts =
            indexes.filter_map(|index| Some(sample.with_feature.get(index)?.map(u64::from)));
        counts.any(|with| (with[1] + 1) * passed > with[0] * (failed + 1))
    })
}

/// The nodes whose code is all in the exercise's contract or suite. The reader cannot change them.
fn provided_nodes(callbacks: &[Callback<'_>], analysis: &Analysis) -> BTreeSet<usize> {
    let (mut provided, mut own) = (BTreeSet::new(), BTreeSet::new());
    for site in &analysis.call_sites {
        let node = callbacks.get(site.callback).map(|it| it.node);
        let mut parts = site.file.rsplit(['/', '\\']);
        match parts.find(|it| ["api.rs", "tests", "src"].contains(it)) {
            Some("api.rs" | "tests") => provided.extend(node),
            _ => own.extend(node),
        }
    }
    &provided - &own
}
