//! The rules that fold more and more of a story while it is too long.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use formats::order::OrderBy;

use super::super::narrator::Narrator;
use super::super::steps::{Input, Step};
use super::super::words::keys_in;
use super::folding::{Fold, Folds};
use super::grouping::Grouping;
use super::kept::{kept, with_message_faults};
use super::keys::{about_other_keys, changes_any, keys_of};
use super::similarity::Likeness;
use super::worth::{Worth, worth};

/// Each rule applies if those before it leave more than this many lines. The later ones can hide
/// a step that matters, so a long story is better than using them early.
const RULES: [(usize, Rule); 16] = [
    (0, Rule::Frequent(Likeness::OtherNumbers, 24)),
    (30, Rule::QuietTimers),
    (40, Rule::Stall(Likeness::OtherChanges)),
    (40, Rule::KeysOfCheck),
    (40, Rule::Startup),
    (50, Rule::Frequent(Likeness::OtherNumbers, 8)),
    (60, Rule::Stall(Likeness::SameKinds)),
    (70, Rule::Frequent(Likeness::OtherChanges, 6)),
    (70, Rule::Frequent(Likeness::SameKinds, 24)),
    (80, Rule::Frequent(Likeness::OtherNumbers, 4)),
    (80, Rule::Preparation),
    (80, Rule::Frequent(Likeness::SameKinds, 10)),
    (90, Rule::BriefRestarts),
    (100, Rule::Frequent(Likeness::SameKinds, 5)),
    (LONGEST, Rule::OtherKeys),
    (LONGEST, Rule::Frequent(Likeness::SameKinds, 3)),
];

/// Beyond this many lines, a story even loses faults and changes to the keys of its failure.
const LIMIT: usize = 200;
/// The most lines that it has otherwise. With what surrounds them, a report has about 150.
const LONGEST: usize = 115;
/// If time runs out, the states at the end take about this many of those lines.
const END_STATE: usize = 20;

/// An exchange that occurs this often is a turn of a loop.
const TURNS: usize = 3;
/// If at most this many exchanges change the keys of the failure, none stands for another.
const FEW_CHANGES: usize = 24;
/// Likewise for alike exchanges with a note, such as one on an election.
const FEW_NOTES: usize = 7;
/// In a run with at most this many calls, none is folded for being early.
const FEW_CALLS: usize = 12;
/// Each attempt to make room folds one in so many of the remaining exchanges.
const BATCHES: usize = 10;

#[derive(Clone, Copy)]
enum Rule {
    /// If at least this many exchanges are alike, only the first and the last are shown.
    Frequent(Likeness, usize),
    /// A timer that changes nothing, such as a heartbeat or a retry, is shown once per outcome.
    QuietTimers,
    /// While time runs out, what a node does again and again is shown once.
    Stall(Likeness),
    /// Folds the keys that neither the failure nor a planned call names.
    KeysOfCheck,
    /// Also folds those of planned calls, although shrinking could not do without these.
    OtherKeys,
    /// If the failure is about keys, folds what precedes the first call and the first fault.
    Startup,
    /// Folds what precedes the first call that is planned or names a key of the failure.
    Preparation,
    /// A restart only names the fields whose changes are long.
    BriefRestarts,
}

/// Folds a run. `fits` says whether the shown exchanges take at most so many lines.
pub fn choose(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    fits: &dyn Fn(&Folds, usize) -> bool,
) -> Folds {
    let mut kept = kept(narrator, grouping);
    let folds = Folds::of(narrator, grouping, &kept);
    kept.extend(with_message_faults(narrator, grouping));

    let mut effects = vec![Vec::new(); grouping.exchanges.len()];
    for exchange in 0..grouping.exchanges.len() {
        if let Some(cause) = grouping.cause(narrator, exchange) {
            effects[cause].push(exchange);
        }
    }

    let mut folder = Folder {
        narrator,
        grouping,
        folds,
        kept,
        effects,
        keys: keys_of(&narrator.steps.trace, &narrator.focus.calls),
        key_changes: OnceCell::new(),
    };
    for (most, rule) in RULES {
        if fits(&folder.folds, most) {
            break;
        }
        folder.apply(rule);
    }

    let room = if narrator.focus.has_timed_out {
        LONGEST - END_STATE
    } else {
        LONGEST
    };
    folder.make_room(Worth::Unusual, &|folds| fits(folds, room));
    folder.make_room(Worth::Kept, &|folds| fits(folds, LIMIT));
    folder.folds
}

struct Folder<'f> {
    narrator: Narrator<'f>,
    grouping: &'f Grouping,
    folds: Folds,
    kept: BTreeSet<usize>,
    /// For each exchange, those that begin with one of its messages.
    effects: Vec<Vec<usize>>,
    /// The keys of the failure.
    keys: BTreeSet<&'f str>,
    key_changes: OnceCell<BTreeSet<usize>>,
}

impl<'f> Folder<'f> {
    fn apply(&mut self, rule: Rule) {
        let narrator = self.narrator;
        let cited = &narrator.focus.calls;
        match rule {
            Rule::Frequent(likeness, least) => self.fold_frequent(likeness, least),
            Rule::QuietTimers => {
                self.fold_quiet_timers();
                self.fold_replies_to_repeats();
            }
            Rule::Stall(likeness) if narrator.focus.has_timed_out => self.fold_stall(likeness),
            Rule::KeysOfCheck if !cited.is_empty() => {
                let planned =
                    (0..narrator.steps.trace.calls.len()).filter(|call| self.is_planned(*call));
                let calls = cited.iter().copied().chain(planned).collect();
                self.fold_other_keys(&keys_of(&narrator.steps.trace, &calls));
            }
            Rule::OtherKeys => self.fold_other_keys(&self.keys.clone()),
            Rule::Startup if !self.keys.is_empty() => {
                let first = self.all().find(|exchange| {
                    self.kept.contains(exchange) || self.first(*exchange).involves_client()
                });
                self.fold_before(first);
            }
            Rule::Preparation if !self.keys.is_empty() => {
                self.fold_before(self.all().find(|exchange| self.ends_preparation(*exchange)));
            }
            Rule::BriefRestarts => self.folds.has_brief_restarts = true,
            Rule::Stall(_) | Rule::KeysOfCheck | Rule::Startup | Rule::Preparation => {}
        }
    }

    fn all(&self) -> std::ops::Range<usize> {
        0..self.grouping.exchanges.len()
    }

    fn first(&self, exchange: usize) -> &'f Step {
        &self.narrator.steps[self.grouping.first(exchange)]
    }

    fn is_planned(&self, call: usize) -> bool {
        self.narrator.steps.trace.calls[call].client.is_planned()
    }

    fn ends_preparation(&self, exchange: usize) -> bool {
        let trace = &self.narrator.steps.trace;
        let Input::Call(call) = self.first(exchange).input else {
            return false;
        };
        self.is_planned(call) || !keys_in(trace, &trace.calls[call].request).is_disjoint(&self.keys)
    }

    /// Whether an exchange must have its own row.
    fn is_kept(&self, exchange: usize) -> bool {
        let key_changes = self.key_changes.get_or_init(|| {
            let changing = self.folds.shown().filter(|exchange| {
                changes_any(
                    self.narrator,
                    &self.grouping.exchanges[*exchange],
                    &self.keys,
                )
            });
            let found = BTreeSet::from_iter(changing.take(FEW_CHANGES + 1));
            Some(found)
                .filter(|found| found.len() <= FEW_CHANGES)
                .unwrap_or_default()
        });
        self.kept.contains(&exchange) || key_changes.contains(&exchange)
    }

    fn is_steady(&self, exchange: usize) -> bool {
        self.folds.repeats[exchange].len() - self.folds.variations(exchange) >= TURNS
    }

    /// Whether an exchange is what a blamed node repeats after the last fault, while time runs out.
    fn is_stuck(&self, exchange: usize) -> bool {
        let node = self.first(exchange).node;
        self.narrator.focus.has_timed_out
            && node.is_some_and(|node| self.narrator.focus.nodes.contains(&node))
            && self.is_steady(exchange)
            && Some(self.grouping.first(exchange)) > self.before_stall()
    }

    /// The last fault, or the call that waits if that is later.
    fn before_stall(&self) -> Option<usize> {
        let mut recorded = self.narrator.steps.recorded().iter();
        recorded
            .rposition(Step::is_fault)
            .max(self.narrator.focus.failed_request)
    }

    fn fold_frequent(&mut self, likeness: Likeness, least: usize) {
        let mut classes: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for exchange in self.folds.shown() {
            let class = self.folds.classes.class(exchange, likeness);
            classes.entry(class).or_default().push(exchange);
        }

        for alike in classes.values() {
            let variations = alike.iter().map(|shown| self.folds.variations(*shown));
            let count = alike.len() + variations.sum::<usize>();
            let has_note = !self.first(alike[0]).notes.is_empty();
            if count < least || has_note && count <= FEW_NOTES {
                continue;
            }

            let but_last = &alike[..alike.len() - 1];
            let series = but_last.chunk_by(|_, next| !self.is_kept(*next) && !self.is_stuck(*next));
            let series = Vec::from_iter(series);
            for series in series {
                self.folds.fold_all(&series[1..], Fold::Into(series[0]));
            }
        }
    }

    fn fold_quiet_timers(&mut self) {
        let mut turns: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        let mut restarts = BTreeMap::new();
        for exchange in self.folds.shown() {
            let first = self.first(exchange);
            if first.input == Input::Restart {
                restarts.insert(first.node, exchange);
            }
            if let Input::Timer(timer) = &first.input {
                let outcome = self.folds.classes.class(exchange, Likeness::SameKinds);
                let life = restarts.get(&first.node).copied();
                let own = turns.entry((first.node, life, timer, outcome));
                own.or_default().push(exchange);
            }
        }

        for mut turns in turns.into_values() {
            // The turn that repeats until time runs out shows where the run is stuck.
            if self.narrator.focus.has_timed_out && turns.len() > 1 {
                turns.pop();
            }
            let series = Vec::from_iter(turns.chunk_by(|_, next| self.is_quiet(*next)));
            for series in series {
                self.folds.fold_all(&series[1..], Fold::Into(series[0]));
            }
        }
    }

    /// Whether an exchange leads to nothing but replies, and only the receipt of a reply changes
    /// a node.
    fn is_quiet(&self, exchange: usize) -> bool {
        let Grouping { is_reply, .. } = self.grouping;
        let are_steps_quiet = self.grouping.exchanges[exchange].iter().all(|step| {
            let step = &self.narrator.steps[*step];
            let only_replies = step.sent.iter().all(|sent| is_reply[*sent]);
            let is_quiet = match step.input {
                Input::Timer(_) => !step.has_changed(),
                Input::Message(message) if is_reply[message] => !step.has_spoken(),
                Input::Message(_) => only_replies && !step.has_changed(),
                _ => false,
            };
            is_quiet && step.answered.is_empty() && step.notes.is_empty()
        });

        let mut effects = self.effects[exchange].iter();
        are_steps_quiet
            && !self.kept.contains(&exchange)
            && effects.all(|next| self.is_quiet(*next))
    }

    /// A message that another step overtakes has its own row, even if its sender's is folded.
    fn fold_replies_to_repeats(&mut self) {
        for exchange in Vec::from_iter(self.folds.shown()) {
            let cause = self.grouping.cause(self.narrator, exchange);
            let reason = cause.and_then(|cause| self.folds.reasons[cause]);
            if matches!(reason, Some(Fold::Into(_) | Fold::ReplyToRepeat))
                && self.folds.repeats[exchange].is_empty()
                && self.is_quiet(exchange)
            {
                self.folds.fold_all(&[exchange], Fold::ReplyToRepeat);
            }
        }
    }

    fn fold_stall(&mut self, likeness: Likeness) {
        let begin = self.before_stall();

        let mut turns: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for exchange in self.folds.shown() {
            if Some(self.grouping.first(exchange)) > begin {
                let class = self.folds.classes.class(exchange, likeness);
                let own = turns.entry((self.first(exchange).node, class));
                own.or_default().push(exchange);
            }
        }

        for turns in turns.values().filter(|turns| turns.len() >= TURNS) {
            let series = turns.chunk_by(|_, next| !self.is_kept(*next) && !self.is_steady(*next));
            for series in Vec::from_iter(series) {
                self.folds.fold_all(&series[1..], Fold::Into(series[0]));
            }
        }
    }

    fn fold_other_keys(&mut self, shown: &BTreeSet<&str>) {
        let is_other = about_other_keys(self.narrator, self.grouping, shown);
        self.folds.fold_where(Fold::OtherKeys, |exchange| {
            is_other[exchange] && !self.kept.contains(&exchange)
        });
    }

    /// Folds what precedes an exchange, apart from what is kept and what the rest depends on.
    fn fold_before(&mut self, end: Option<usize>) {
        let Some(end) = end else { return };
        let scene = self.scene_at(end);
        let has_few_calls = self.narrator.steps.trace.calls.len() <= FEW_CALLS;
        let is_folded = |exchange: &usize| {
            let first = self.first(*exchange);
            let has_row = self.is_kept(*exchange) && !first.is_fault()
                || has_few_calls && first.involves_client();
            !has_row && !scene.contains(exchange)
        };

        let folded = BTreeSet::from_iter((0..end).filter(is_folded));
        self.folds
            .fold_where(Fold::Early, |exchange| folded.contains(&exchange));
    }

    /// Folds exchanges up to a worth, from the least telling and the earliest, until the story fits.
    fn make_room(&mut self, most: Worth, fits: &dyn Fn(&Folds) -> bool) {
        if fits(&self.folds) {
            return;
        }
        let is_kept = |exchange: usize| {
            let steps = &self.grouping.exchanges[exchange];
            self.kept.contains(&exchange) || changes_any(self.narrator, steps, &self.keys)
        };
        let worth = worth(self.narrator, self.grouping, &self.folds, &is_kept);
        let mut candidates = Vec::from_iter(self.folds.shown().filter(|it| worth[*it] <= most));
        candidates.order_by_key(|exchange| worth[*exchange]);

        // Writing a draft takes long, so there are only a few.
        let mut rest = &candidates[..];
        while !rest.is_empty() && !fits(&self.folds) {
            let batch;
            (batch, rest) = rest.split_at(rest.len().div_ceil(BATCHES));
            self.folds.fold_all(batch, Fold::NoRoom);
        }
    }

    /// The faults that are in force at an exchange, and each node's last crash, restart and note.
    fn scene_at(&self, end: usize) -> BTreeSet<usize> {
        let (mut in_force, mut latest) = (BTreeSet::new(), BTreeMap::new());
        for exchange in 0..end {
            let step = self.first(exchange);
            if let Some(span) = step.span.map(|span| &self.narrator.steps.trace.spans[span]) {
                in_force.extend((span.until >= self.first(end).at).then_some(exchange));
            }

            let what = match step.input {
                Input::Crash(_) => "crash",
                Input::Restart => "restart",
                _ if !step.notes.is_empty() => "note",
                _ => continue,
            };
            latest.insert((step.node, what), exchange);
        }
        in_force.into_iter().chain(latest.into_values()).collect()
    }
}
