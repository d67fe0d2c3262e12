//! Decides which exchanges are counted instead of displayed.
//!
//! Exact repeats, idle timers, unconnected nodes and whatever follows the failure are always
//! folded. The `rules` fold more, but only while the story is too long.

use std::collections::{BTreeMap, BTreeSet};

use super::super::narrator::Narrator;
use super::grouping::Grouping;
use super::similarity::{Classes, Likeness};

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
    /// It changes nothing, and at most replies to a message of a repeat.
    ReplyToRepeat,
    IdleTimer,
    /// The story is too long even so.
    NoRoom,
    AfterFailure,
}

/// What is folded in a run.
pub struct Folds {
    /// By exchange. `Into` always names an exchange that is shown.
    pub reasons: Vec<Option<Fold>>,
    /// For each exchange, those that are folded into it.
    pub repeats: Vec<Vec<usize>>,
    pub classes: Classes,
    /// Whether a restart only names the fields whose changes are long.
    pub has_brief_restarts: bool,
}

impl Folds {
    /// The folds that apply to a story of any length. Those of `kept` repeat no other exchange.
    pub fn of(narrator: Narrator<'_>, grouping: &Grouping, kept: &BTreeSet<usize>) -> Folds {
        let mut folds = Folds {
            reasons: irrelevant(narrator, grouping),
            repeats: vec![Vec::new(); grouping.exchanges.len()],
            classes: Classes::of(narrator, grouping),
            has_brief_restarts: false,
        };
        folds.fold_exact_repeats(narrator, grouping, kept);
        folds
    }

    pub fn shown(&self) -> impl Iterator<Item = usize> {
        (0..self.reasons.len()).filter(|exchange| self.is_shown(*exchange))
    }

    pub fn is_shown(&self, exchange: usize) -> bool {
        self.reasons[exchange].is_none()
    }

    /// The number of an exchange's repeats that differ from it.
    pub fn variations(&self, exchange: usize) -> usize {
        let differs =
            |repeat: &&usize| self.classes.likeness(exchange, **repeat) != Likeness::Equal;
        self.repeats[exchange].iter().filter(differs).count()
    }

    /// Folds these exchanges, together with those that they stand for.
    pub fn fold_all(&mut self, exchanges: &[usize], fold: Fold) {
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

    /// Folds the shown exchanges that `applies` to. Of their repeats, those that it does not apply
    /// to stay in the story, and the first of these gets a row.
    pub fn fold_where(&mut self, fold: Fold, applies: impl Fn(usize) -> bool) {
        for exchange in Vec::from_iter(self.shown().filter(|exchange| applies(*exchange))) {
            let repeats = BTreeSet::from_iter(std::mem::take(&mut self.repeats[exchange]));
            let (folded, staying): (Vec<_>, Vec<_>) =
                repeats.into_iter().partition(|repeat| applies(*repeat));
            self.fold_all(&[exchange], fold);
            self.fold_all(&folded, fold);

            if let [first, others @ ..] = &staying[..] {
                self.reasons[*first] = None;
                self.fold_all(others, Fold::Into(*first));
            }
        }
    }

    /// A series of repeats ends when one of its nodes has a fault, or when the same messages get
    /// another outcome. Otherwise, a reader could not tell which outcome came last.
    fn fold_exact_repeats(
        &mut self,
        narrator: Narrator<'_>,
        grouping: &Grouping,
        kept: &BTreeSet<usize>,
    ) {
        let trace = &narrator.steps.trace;
        let (mut latest, mut faults) = (BTreeMap::new(), BTreeMap::new());
        for exchange in Vec::from_iter(self.shown()) {
            let first = &narrator.steps[grouping.first(exchange)];
            if first.is_fault() {
                faults.insert(first.node, exchange);
            }

            let sent = first.sent.iter().map(|sent| &trace.messages[*sent]);
            let sent = Vec::from_iter(sent.map(|message| (message.to, &message.contents)));
            let opening = (first.node, first.input_text(trace), sent);
            let earlier = latest.entry(opening).or_insert(exchange);

            let mut steps = grouping.exchanges[exchange].iter();
            let has_fault =
                steps.any(|step| faults.get(&narrator.steps[*step].node) > Some(earlier));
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
}

/// The folds that depend neither on repetition nor on the length of the story.
fn irrelevant(narrator: Narrator<'_>, grouping: &Grouping) -> Vec<Option<Fold>> {
    let (connected, waiting) = (&narrator.focus.connected, &narrator.focus.waiting);
    let reason = |exchange: usize| {
        let index = grouping.first(exchange);
        let step = &narrator.steps[index];
        // A timer that does nothing can be the reason why time runs out.
        let may_stall = match waiting.first() {
            Some(&call) => index > call && step.node == narrator.steps[call].node,
            None => narrator.focus.has_timed_out,
        };

        if narrator.focus.follows_failure(index) {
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
