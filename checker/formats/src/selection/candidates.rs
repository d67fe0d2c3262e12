//! Finds the callbacks that are most likely the mistake. Unlike the rows of a story, they need not explain the run.
//!
//! The weights are rounded from a fit to planted bugs. `docs/stories.md` says how to measure a change.

use std::collections::{BTreeMap, BTreeSet};

use super::blame::Blame;
use super::features::{GOES_DOWN, is_repeated_input};
use super::suspects::{DECAY, closeness, ochiai};
use crate::analysis::Analysis;
use crate::callbacks::Callback;
use crate::order::OrderBy;
use crate::trace::{Trace, TraceEventKind, TraceSpanKind, is_check};

/// A callback that may be the mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Candidate {
    /// Its number.
    pub callback: usize,
    /// The strongest sign, as a clause.
    pub reason: &'static str,
}

/// What a fact about a callback adds to its score, and its words. A sign without words is never given as the reason.
struct Sign(f64, &'static str);

const PANICS: Sign = Sign(100.0, "the run ends inside it");
const WRITE_IS_LOST: Sign = Sign(2.0, "a crash loses what it writes");
const INTERRUPTED: Sign = Sign(2.5, "a crash interrupts it");
const VOLATILE: Sign = Sign(1.5, "it changes memory without a sync, and a crash follows");
const LAST_BEFORE_CRASH: Sign = Sign(1.0, "it is the node's last callback before a crash");
const RESTARTS_DIFFERENTLY: Sign = Sign(1.2, "the node comes back with another state");
const APPLIED_AGAIN: Sign = Sign(1.3, "a repeated input changes the state");
const LATE: Sign = Sign(1.3, "it handles a delayed message");
const TIMER_ENDS: Sign = Sign(1.0, "the timer fires, and no timer is set");
const GOES_BACK: Sign = Sign(0.7, "a number goes down");
const DEVIATES: Sign = Sign(0.5, "earlier inputs of this kind had other effects");
const FIRST_TYPICAL: Sign = Sign(0.8, "failing runs do this more often than passing runs");
const AT_BLAMED_NODE: Sign = Sign(0.6, "");
/// A node's last change usually just passes on what has gone wrong before.
const LAST_CHANGE: Sign = Sign(-1.0, "");
const ONLY_INSPECTED: Sign = Sign(-1.0, "");
const STARTS: Sign = Sign(-4.0, "");
const PROVIDED: Sign = Sign(-10.0, "");

/// The weights of being typical of failing runs, and of leading to the failure. Both are measured from 0 to 1.
const STATISTICS: f64 = 1.5;
const CLOSENESS: f64 = 1.5;
/// From this value on, a callback is about as typical of failing runs as any.
const TYPICAL: f64 = 0.9;

struct Run<'r> {
    trace: &'r Trace,
    callbacks: &'r [Callback<'r>],
    features: &'r [Vec<u64>],
    blame: &'r Blame,
    /// The first callback with each feature.
    first: BTreeMap<u64, usize>,
    /// The last callback that changes each node.
    last_changes: BTreeMap<usize, usize>,
    /// The last callbacks of nodes before their crashes, each with whether the crash came at the same moment.
    before_crashes: BTreeMap<usize, bool>,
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

    let mut by_shape: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (number, features) in features.iter().enumerate() {
        if let Some(shape) = features.first() {
            by_shape.entry(*shape).or_default().push(number);
        }
    }

    let mut best = Vec::new();
    for alike in by_shape.values() {
        let scored = alike.iter().zip(1..).map(|(&callback, nth)| {
            let mut signs = run.signs(callback);
            signs.extend((first_typical == Some(callback)).then_some(FIRST_TYPICAL));
            let rarity = (alike.len() as f64).sqrt().recip() - f64::from(nth).ln();
            let score = rarity
                + CLOSENESS * toward[callback]
                + STATISTICS * typical[callback]
                + signs.iter().map(|it| it.0).sum::<f64>();
            let reason = reason(&signs, toward[callback] > 0.0);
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

fn reason(signs: &[Sign], leads_to_failure: bool) -> &'static str {
    let worded = signs.iter().filter(|it| !it.1.is_empty());
    match worded.max_by(|one, other| one.0.total_cmp(&other.0)) {
        Some(sign) => sign.1,
        None if leads_to_failure => "it is among the callbacks that lead to the failure",
        None => "no other callback stands out more",
    }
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
        let (mut first, mut last_changes) = (BTreeMap::new(), BTreeMap::new());
        for (number, callback) in callbacks.iter().enumerate() {
            for feature in &features[number] {
                first.entry(*feature).or_insert(number);
            }
            if changes(callback) {
                last_changes.insert(callback.node, number);
            }
        }

        let end = blame
            .wrong
            .map_or(usize::MAX, |wrong| callbacks[wrong].event);
        let mut before_crashes = BTreeMap::new();
        for span in trace.spans.iter().filter(|it| it.events_before <= end) {
            if let TraceSpanKind::Down { node } = span.what
                && let Some(last) = callbacks
                    .iter()
                    .rposition(|it| it.node == node && it.event < span.events_before)
            {
                before_crashes.insert(last, trace.events[callbacks[last].event].at == span.from);
            }
        }

        let provided = provided_nodes(callbacks, analysis);
        Run {
            trace,
            callbacks,
            features,
            blame,
            first,
            last_changes,
            before_crashes,
            provided,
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
                is_telling(analysis, index).then_some(ochiai[index] * novelty)
            });
            values.fold(0.0, f64::max).powi(2)
        });
        callbacks.collect()
    }

    fn signs(&self, number: usize) -> Vec<Sign> {
        use TraceEventKind::{Deliver, Request, Restart, Start, Timer, Violation};
        let (trace, callback, features) =
            (self.trace, &self.callbacks[number], &self.features[number]);
        let event = &trace.events[callback.event];
        let (changes, is_restart) = (changes(callback), event.what == Restart);
        let is_new = |feature: u64| self.first[&feature] == number;

        let panics = self.blame.wrong == Some(number)
            && trace.events[callback.event..]
                .iter()
                .any(|it| it.node.is_some() && matches!(it.what, Violation { .. }));
        let crashes_later = self
            .before_crashes
            .range(number..)
            .any(|(it, _)| self.callbacks[*it].node == callback.node);
        let is_interrupted = self.before_crashes.get(&number) == Some(&true)
            && !changes
            && callback.is_synced.is_some();
        let is_late =
            matches!(event.what, Deliver { message } if trace.messages[message].delayed.is_some());
        let is_inspection =
            matches!(event.what, Request { call } if is_check(trace.calls[call].client));

        let all = [
            (panics, PANICS),
            (callback.is_write_lost && !is_interrupted, WRITE_IS_LOST),
            (is_interrupted, INTERRUPTED),
            (
                crashes_later && changes && !is_restart && callback.is_synced != Some(true),
                VOLATILE,
            ),
            (self.before_crashes.contains_key(&number), LAST_BEFORE_CRASH),
            (is_restart && changes, RESTARTS_DIFFERENTLY),
            (changes && is_repeated_input(features), APPLIED_AGAIN),
            (is_late, LATE),
            (
                matches!(event.what, Timer { .. }) && event.timers.is_empty(),
                TIMER_ENDS,
            ),
            (features.contains(&GOES_DOWN), GOES_BACK),
            (is_new(features[2]) && !is_new(features[1]), DEVIATES),
            (
                self.blame.nodes.first() == Some(&callback.node),
                AT_BLAMED_NODE,
            ),
            (
                self.last_changes.get(&callback.node) == Some(&number),
                LAST_CHANGE,
            ),
            (
                is_inspection && !changes && callback.sent.is_empty(),
                ONLY_INSPECTED,
            ),
            (event.what == Start, STARTS),
            (self.provided.contains(&callback.node), PROVIDED),
        ];
        all.into_iter()
            .filter_map(|(holds, sign)| holds.then_some(sign))
            .collect()
    }
}

/// Whether a sample has this feature in a greater share of its failing runs, with the one that is shown, than of its passing runs.
fn is_telling(analysis: &Analysis, index: usize) -> bool {
    analysis.samples.iter().any(|sample| {
        let [passed, failed] = sample.runs.map(u64::from);
        let counts = sample.with_feature.get(index).map(|it| it.map(u64::from));
        counts.is_some_and(|with| (with[1] + 1) * passed > with[0] * (failed + 1))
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
