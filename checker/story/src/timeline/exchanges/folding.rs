//! Decides which exchanges are counted instead of displayed.
//!
//! Exact repeats, idle timers, unconnected nodes and whatever follows the failure are always
//! folded. The [`RULES`] fold more, but only while the story is too long.

use std::collections::{BTreeMap, BTreeSet};

use formats::event::ClientKind;

use super::super::Timeline;
use super::super::steps::Input;
use super::grouping::Grouping;
use super::keys::about_other_keys;
use super::similarity::{Classes, Likeness};

/// Each rule applies if those before it leave more than this many lines. The later ones can hide
/// a step that matters, so a long story is better than using them early.
const RULES: [(usize, Rule); 11] = [
    (0, Rule::Frequent(Likeness::OtherNumbers, 24)),
    (60, Rule::Frequent(Likeness::OtherNumbers, 8)),
    (60, Rule::KeysOfCheck),
    (110, Rule::Frequent(Likeness::OtherNumbers, 4)),
    (110, Rule::Frequent(Likeness::OtherChanges, 6)),
    (110, Rule::Frequent(Likeness::SameKinds, 48)),
    (240, Rule::OtherKeys),
    (240, Rule::Frequent(Likeness::SameKinds, 24)),
    (240, Rule::Frequent(Likeness::SameKinds, 10)),
    (360, Rule::Frequent(Likeness::SameKinds, 4)),
    (480, Rule::Last(100)),
];

/// A call that the failure cites keeps this many of the exchanges that its messages lead to.
const FOLLOWED: usize = 6;

#[derive(Clone, Copy)]
enum Rule {
    /// If at least this many exchanges are alike, only the first and the last are shown.
    Frequent(Likeness, usize),
    /// Folds the keys that neither the failure nor a planned call names.
    KeysOfCheck,
    /// Also folds those of planned calls, although shrinking could not do without these.
    OtherKeys,
    /// Only this many exchanges are shown, apart from the evidence.
    Last(usize),
}

/// Why an exchange is not displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fold {
    /// The row of this earlier exchange counts it.
    Into(usize),
    /// A node starts, and sends nothing.
    Start,
    Early,
    /// No chain of messages connects its nodes with a call or with the failure.
    OtherNodes,
    OtherKeys,
    IdleTimer,
    AfterFailure,
}

/// What is folded in a run.
pub struct Folds {
    /// By exchange. `Into` always names an exchange that is shown.
    pub reasons: Vec<Option<Fold>>,
    /// For each exchange, those that are folded into it.
    pub repeats: Vec<Vec<usize>>,
    pub classes: Classes,
}

impl Folds {
    /// `fits` says whether the shown exchanges take at most so many lines.
    pub fn choose(
        timeline: &Timeline<'_>,
        grouping: &Grouping,
        fits: &dyn Fn(&Folds, usize) -> bool,
    ) -> Folds {
        let kept = kept(timeline, grouping);
        let mut folds = Folds {
            reasons: irrelevant(timeline, grouping),
            repeats: vec![Vec::new(); grouping.exchanges.len()],
            classes: Classes::of(timeline, grouping),
        };
        folds.fold_exact_repeats(timeline, grouping, &kept);

        for (most, rule) in RULES {
            if fits(&folds, most) {
                break;
            }
            let mut shown = Vec::from_iter(folds.shown());
            match rule {
                Rule::Frequent(likeness, least) => folds.fold_frequent(likeness, least, &kept),
                Rule::KeysOfCheck | Rule::OtherKeys => {
                    let mut calls = timeline.blame.calls.clone();
                    if matches!(rule, Rule::KeysOfCheck) && !calls.is_empty() {
                        let all = &timeline.trace.calls;
                        let is_planned =
                            |call: &usize| ClientKind::of(all[*call].client) == ClientKind::Planned;
                        calls.extend((0..all.len()).filter(is_planned));
                    }
                    let is_other = about_other_keys(timeline, grouping, &calls);
                    shown.retain(|exchange| is_other[*exchange] && !kept.contains(exchange));
                    folds.fold_all(&shown, Fold::OtherKeys);
                }
                Rule::Last(count) => {
                    shown.truncate(shown.len().saturating_sub(count));
                    shown
                        .retain(|exchange| !grouping.evidence.contains(&grouping.first(*exchange)));
                    folds.fold_all(&shown, Fold::Early);
                }
            }
        }
        folds
    }

    pub fn shown(&self) -> impl Iterator<Item = usize> {
        (0..self.reasons.len()).filter(|exchange| self.is_shown(*exchange))
    }

    pub fn is_shown(&self, exchange: usize) -> bool {
        self.reasons[exchange].is_none()
    }

    /// Folds these exchanges, together with those that they stand for.
    fn fold_all(&mut self, exchanges: &[usize], fold: Fold) {
        for &exchange in exchanges {
            let mut all = std::mem::take(&mut self.repeats[exchange]);
            all.push(exchange);
            for folded in &all {
                self.reasons[*folded] = Some(fold);
            }
            if let Fold::Into(earlier) = fold {
                self.repeats[earlier].extend(all);
            }
        }
    }

    /// A series of repeats ends when one of its nodes has a fault, or when the same messages get
    /// another outcome. Otherwise, a reader could not tell which outcome came last.
    fn fold_exact_repeats(
        &mut self,
        timeline: &Timeline<'_>,
        grouping: &Grouping,
        kept: &BTreeSet<usize>,
    ) {
        let trace = &timeline.trace;
        let (mut latest, mut faults) = (BTreeMap::new(), BTreeMap::new());
        for exchange in Vec::from_iter(self.shown()) {
            let first = &timeline.steps[grouping.first(exchange)];
            if first.is_fault() {
                faults.insert(first.node, exchange);
            }

            let sent = first.sent.iter().map(|sent| &trace.messages[*sent]);
            let sent = Vec::from_iter(sent.map(|message| (message.to, &message.contents)));
            let opening = (first.node, first.input_text(trace), sent);
            let earlier = latest.entry(opening).or_insert(exchange);

            let mut steps = grouping.exchanges[exchange].iter();
            let has_fault =
                steps.any(|step| faults.get(&timeline.steps[*step].node) > Some(earlier));
            let is_repeat = *earlier < exchange
                && self.classes.likeness(*earlier, exchange) == Likeness::Equal
                && !first.involves_client()
                && !has_fault;
            if is_repeat && !kept.contains(&exchange) {
                self.fold_all(&[exchange], Fold::Into(*earlier));
            } else {
                *earlier = exchange;
            }
        }
    }

    fn fold_frequent(&mut self, likeness: Likeness, least: usize, kept: &BTreeSet<usize>) {
        let mut classes: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for exchange in self.shown() {
            let class = self.classes.class(exchange, likeness);
            classes.entry(class).or_default().push(exchange);
        }

        for alike in classes.values().filter(|alike| alike.len() >= least) {
            let but_last = &alike[..alike.len() - 1];
            for series in but_last.chunk_by(|_, next| !kept.contains(next)) {
                self.fold_all(&series[1..], Fold::Into(series[0]));
            }
        }
    }
}

/// The exchanges that no other can stand for: faults, the evidence, and the cited calls.
fn kept(timeline: &Timeline<'_>, grouping: &Grouping) -> BTreeSet<usize> {
    let is_cited = |call: &usize| timeline.blame.calls.contains(call);
    let mut kept = BTreeSet::new();
    let (mut call_of, mut followed) = (Vec::new(), BTreeMap::new());
    for exchange in 0..grouping.exchanges.len() {
        let index = grouping.first(exchange);
        let (first, cause) = (&timeline.steps[index], grouping.cause(timeline, exchange));
        if first.is_fault() || first.is_interrupted {
            kept.insert(exchange);
        }
        if grouping.evidence.contains(&index) || first.answered.iter().any(is_cited) {
            kept.insert(exchange);
            kept.extend(cause);
        }

        let call = match first.input {
            Input::Call(call) => Some(call),
            _ => cause.and_then(|cause| call_of[cause]),
        };
        call_of.push(call);
        if let Some(call) = call.filter(is_cited) {
            let count = followed.entry(call).or_insert(0);
            *count += 1;
            if *count <= FOLLOWED {
                kept.insert(exchange);
            }
        }
    }
    kept
}

/// The folds that depend neither on repetition nor on the length of the story.
fn irrelevant(timeline: &Timeline<'_>, grouping: &Grouping) -> Vec<Option<Fold>> {
    let connected = timeline.connected_nodes();
    let waiting = timeline.steps_of_waiting_call();
    let reason = |exchange: usize| {
        let index = grouping.first(exchange);
        let step = &timeline.steps[index];
        // A timer that does nothing can be the reason why time runs out.
        let may_stall = match waiting.first() {
            Some(&call) => index > call && step.node == timeline.steps[call].node,
            None => timeline.has_timed_out(),
        };

        if timeline.follows_failure(index) {
            Some(Fold::AfterFailure)
        } else if grouping.evidence.contains(&index) || step.is_fault() {
            None
        } else if step.is_silent_start() && !grouping.lost_writes.contains(&index) {
            Some(Fold::Start)
        } else if step.node.is_some_and(|node| !connected.contains(&node)) {
            Some(Fold::OtherNodes)
        } else if step.is_idle_timer() && !may_stall {
            Some(Fold::IdleTimer)
        } else {
            None
        }
    };
    (0..grouping.exchanges.len()).map(reason).collect()
}
