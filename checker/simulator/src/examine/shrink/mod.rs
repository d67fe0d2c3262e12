//! Shrinks a failing run with delta debugging over its faults and its operations.
//!
//! It shrinks one list and then the other until neither gets smaller, and then makes each remaining
//! fault milder. A smaller run counts only if it fails for the same cause, or exceeds the same
//! budget.

mod in_place;
mod inner_lists;

use super::budget::Budget;
use super::ddmin::{LONG_LIST, Progress, ddmin, shortest_prefix};
use super::experiment::{Cause, FaultChoice, Input, Operation, Outcome, Watch};
use super::inquiry::Inquiry;
use super::merge::{covering, merge_losses, sent_messages};
use super::unwanted::is_unwanted;
use crate::Time;
use crate::history::with_cheap_explanations;
use crate::plan::{Detour, Fault, MessageKey};
use crate::record::{READABLE_FAULTS, Run};
use crate::trace::Fate;
use crate::world::{Allowance, Kinds};

/// The maximum number of runs for shrinking.
const BUDGET: u64 = 4_000;
/// The maximum number of events in these runs. One run that floods the network for ten minutes has millions.
/// A planned fault costs about as much as an event, so it counts as one.
const EVENTS: u64 = 30_000_000;
/// The maximum work that large messages and writes may add to those events.
const DATA_WORK: u64 = 4_000_000;

/// A smaller run may have half as many events again as the best so far, and this many more. Most
/// that have more no longer fail, and would go on for a long time.
const SPARE_EVENTS: u64 = 5_000;

/// In a standard run, an operation counts as at least this many events. A failure that needs thousands cannot shrink much anyway.
const EVENTS_PER_OPERATION: u64 = 200;

/// With this many faults or fewer, it is not worth moving operations to remove more.
const FEW: usize = 2;
/// With this many operations or fewer, simplifying a run is cheap.
const FEW_OPERATIONS: usize = 8;
/// The work after which moving operations has stalled, if it has removed no fault.
const MOVING_WORK: u64 = 1_000_000;
/// The times to which operations are moved, in milliseconds.
const TIMES: [u64; 18] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12, 15, 20, 25, 30, 40, 60];
/// Later than anything that matters in a small run, in microseconds.
const MUCH_LATER: u64 = 160_000;

/// The loss of this many messages is tried in place of another fault.
const SUSPECTS: usize = 8;

/// How many other seeds are tried for each smaller run with torn writes.
const TEARS: u64 = 12;

/// What every smaller run must still do.
pub(crate) enum Goal {
    /// Fail for this cause.
    Failure(Cause),
    /// Exceed this budget.
    Excess(Budget),
}

impl Goal {
    fn is_reached(&self, outcome: &Outcome) -> bool {
        match (self, &outcome.failure) {
            (Goal::Failure(cause), Some(failure)) => failure.cause == *cause,
            (Goal::Failure(_), None) => false,
            (Goal::Excess(budget), _) => budget.is_shown_by(outcome),
        }
    }
}

/// Returns the smallest input found that still reaches the goal, as `input` does.
pub(crate) fn shrink(inquiry: &mut Inquiry<'_>, run: Run, input: Input, goal: Goal) -> Input {
    let mut shrinker = Shrinker {
        goal,
        run,
        left: BUDGET,
        last_event: inquiry.effort.events + EVENTS,
        data_limit: inquiry.work.spent_on_data() + DATA_WORK,
        allowance: Allowance::Unlimited,
        nodes: usize::MAX,
        stalled_faults: None,
        stalled_operations: None,
        inquiry,
    };
    let planned = match &input.faults {
        FaultChoice::Given(faults) => faults.clone(),
        FaultChoice::Seeded(_) | FaultChoice::Nemesis { .. } => {
            let watch = Watch {
                faults: true,
                ..Watch::default()
            };
            shrinker.inquiry.run(&input, run, watch).happened
        }
    };
    let mut best = Candidate {
        random: input.random,
        operations: input.operations.clone(),
        faults: planned,
        detour: input.detour,
        safety_only: input.safety_only,
        check_at: input
            .check_at
            .filter(|_| input.detour.is_some() || shrinker.inquiry.experiment.is_standard()),
    };
    if best.len() == (0, 0) && shrinker.run == Run::Script {
        // It has already failed twice, and its calls and faults are code.
        return input;
    }
    if !shrinker.reaches(&best) {
        // The random faults cannot be repeated as a plan, so the nodes are not deterministic. The caller notices.
        return input;
    }
    loop {
        let before = best.len();
        best = shrinker.fewer_faults(best);
        best = shrinker.fewer_operations(best);
        if shrinker.is_spent() {
            // Even without runs, going through the faults of a flood one by one would take minutes.
            return best.input();
        }
        if best.len() == before {
            break;
        }
    }

    best = shrinker.shorter_lists(best);

    // Removing a call can take away the chance to need fewer faults. With few calls, that comes first.
    if best.operations.len() > FEW_OPERATIONS {
        best = shrinker.fewer_in_place(best);
    }
    best = shrinker.simplified(best);
    let before = best.len();
    best = shrinker.fewer_in_place(best);
    if best.len() != before {
        best = shrinker.simplified(best);
    }

    best = shrinker.plainer(best);
    shrinker.smaller_values(best).input()
}

#[derive(Clone)]
struct Candidate {
    random: u64,
    operations: Vec<Operation>,
    faults: Vec<Fault>,
    detour: Option<Detour>,
    safety_only: bool,
    check_at: Option<Time>,
}

impl Candidate {
    fn len(&self) -> (usize, usize) {
        (self.operations.len(), self.faults.len())
    }

    fn with_faults(&self, faults: &[Fault]) -> Candidate {
        Candidate {
            faults: faults.to_vec(),
            operations: self.operations.clone(),
            ..*self
        }
    }

    fn with_operations(&self, operations: &[Operation]) -> Candidate {
        Candidate {
            faults: self.faults.clone(),
            operations: operations.to_vec(),
            ..*self
        }
    }

    /// Returns whether a story only summarizes its operations, so that polishing them is wasted.
    fn has_many_operations(&self) -> bool {
        self.operations.len() > LONG_LIST
    }

    /// Returns it with the operations and faults of a plan.
    fn changed_to(&self, plan: Input) -> Candidate {
        let mut changed = self.clone();
        changed.operations = plan.operations;
        if let FaultChoice::Given(faults) = plan.faults {
            changed.faults = faults;
        }
        changed
    }

    fn input(&self) -> Input {
        let (random, operations) = (self.random, self.operations.clone());
        Input {
            random,
            operations,
            faults: FaultChoice::Given(self.faults.clone()),
            check_at: self.check_at,
            detour: self.detour,
            safety_only: self.safety_only,
        }
    }
}

struct Shrinker<'a, 'b> {
    goal: Goal,
    run: Run,
    left: u64,
    last_event: u64,
    data_limit: u64,
    allowance: Allowance,
    /// The size of the cluster so far. It would grow if a plan lost its `Fault::ClusterSize`.
    nodes: usize,
    /// The lengths at which the two lists stalled, if they did.
    stalled_faults: Option<usize>,
    stalled_operations: Option<usize>,
    inquiry: &'a mut Inquiry<'b>,
}

impl Shrinker<'_, '_> {
    fn is_spent(&self) -> bool {
        self.left == 0
            || self.inquiry.effort.events > self.last_event
            || self.inquiry.work.spent_on_data() > self.data_limit
            || self.inquiry.is_over_budget()
            || is_unwanted()
    }

    /// Returns the work of all runs so far, in events.
    fn work(&self) -> u64 {
        self.inquiry.effort.events + self.inquiry.work.spent_on_data()
    }

    fn reaches(&mut self, candidate: &Candidate) -> bool {
        self.attempt(candidate, Watch::default()).0
    }

    /// Returns whether a candidate reaches the goal, and the outcome of its run.
    fn attempt(&mut self, candidate: &Candidate, watch: Watch) -> (bool, Outcome) {
        if self.is_spent() {
            return (false, Outcome::default());
        }
        self.left -= 1;
        self.last_event = self
            .last_event
            .saturating_sub(candidate.faults.len() as u64);
        if self.inquiry.experiment.is_standard() {
            // Many nodes save all their state at each operation, which takes quadratic time.
            let count = candidate.operations.len() as u64;
            let cost = count * EVENTS_PER_OPERATION.max(count / 2);
            self.last_event = self.last_event.saturating_sub(cost);
        }
        self.inquiry.effort.shrinks += 1;
        let watch = Watch {
            allowance: self.allowance,
            ..watch
        };
        let outcome =
            with_cheap_explanations(|| self.inquiry.run(&candidate.input(), self.run, watch));

        let is_reached = self.goal.is_reached(&outcome) && outcome.nodes <= self.nodes;
        if is_reached {
            self.nodes = outcome.nodes;
            // A run that no longer fails early can go on to cost any amount.
            self.allowance = Allowance::EventsOrData {
                events: outcome.events * 3 / 2 + SPARE_EVENTS,
                data: 2 * outcome.data_work + DATA_WORK / 16,
            };
        }
        (is_reached, outcome)
    }

    /// Returns the fewest of `items` that `are_enough`, and their number if the list stalled there.
    fn fewest<T: Clone>(
        &mut self,
        items: Vec<T>,
        mut are_enough: impl FnMut(&mut Self, &[T]) -> bool,
    ) -> (Vec<T>, Option<usize>) {
        let mut progress = Progress::new(items.len(), self.work());
        let mut length = items.len();
        let mut items = ddmin(items, |rest| {
            if self.is_spent() || progress.has_stalled(self.work()) {
                return None;
            }
            let is_enough = are_enough(self, rest);
            if is_enough {
                length = rest.len();
            }
            progress.add_attempt(length, self.work());
            Some(is_enough)
        });
        if !progress.has_stalled(self.work()) {
            return (items, None);
        }

        let length = shortest_prefix(length, |length| are_enough(self, &items[..length]));
        items.truncate(length);
        (items, Some(length).filter(|length| *length > LONG_LIST))
    }

    fn fewer_faults(&mut self, mut best: Candidate) -> Candidate {
        if self.stalled_faults != Some(best.faults.len()) {
            let faults = std::mem::take(&mut best.faults);
            (best.faults, self.stalled_faults) = self.fewest(faults, |shrinker, faults| {
                shrinker.reaches(&best.with_faults(faults))
            });
        }
        best
    }

    fn fewer_operations(&mut self, mut best: Candidate) -> Candidate {
        if self.stalled_operations != Some(best.operations.len()) {
            let operations = std::mem::take(&mut best.operations);
            (best.operations, self.stalled_operations) = self
                .fewest(operations, |shrinker, rest| {
                    shrinker.reaches(&best.with_operations(rest))
                });
        }
        best
    }

    /// Makes the faults milder and the times plainer, and removes what is then no longer needed.
    fn simplified(&mut self, mut best: Candidate) -> Candidate {
        best = self.with_other_tears(best);
        if best.detour.is_some() {
            // Its operations are timed to the faults, and cannot be moved.
            best = self.shorter_detour(best);
            best = self.milder(best);
            best = self.shorter_detour(best);
        } else {
            best = self.merged(best);
            best = self.earlier_check(best);
            best = self.at_other_times(best);
            best = self.milder(best);
            best = self.earlier(best);
            best = self.rounded(best);
        }
        best = self.fewer_faults(best);
        self.fewer_operations(best)
    }

    /// Turns lost messages into partitions, and lengthens partitions to replace other faults.
    fn merged(&mut self, mut best: Candidate) -> Candidate {
        let declared = &self.inquiry.experiment.settings().faults;
        // The check of another scenario may rely on the declared number of partitions.
        let may_merge =
            self.inquiry.experiment.is_standard() && declared.may_partition_freely(false);
        if best.faults.len() <= READABLE_FAULTS || !may_merge {
            return best;
        }

        let mut plan = best.input();
        merge_losses(self.inquiry, self.run, &mut plan);
        let candidate = best.changed_to(plan);
        if self.reaches(&candidate) {
            best = candidate;
        }

        while let Some(fewer) = self.with_a_longer_partition(&best) {
            best = self.fewer_faults(fewer);
        }
        best
    }

    fn with_a_longer_partition(&mut self, best: &Candidate) -> Option<Candidate> {
        let (sent, _) = sent_messages(self.inquiry, self.run, &best.input());
        for (kept, partition) in best.faults.iter().enumerate() {
            if self.is_spent() {
                break;
            }
            for (replaced, other) in best.faults.iter().enumerate() {
                let Some(longer) = covering(partition, other, &sent).filter(|_| kept != replaced)
                else {
                    continue;
                };
                let mut candidate = best.clone();
                candidate.faults[kept] = longer;
                candidate.faults.remove(replaced);
                if self.reaches(&candidate) {
                    return Some(candidate);
                }
            }
        }
        None
    }

    /// Removes operations and faults under other seeds. The seed decides how writes tear, so a run with fewer writes may
    /// need another one to tear in the same place.
    fn with_other_tears(&mut self, mut best: Candidate) -> Candidate {
        let settings = self.inquiry.experiment.settings();
        if !settings.tears_writes(best.detour.is_some()) {
            return best;
        }
        best.faults = ddmin(best.faults.clone(), |faults| {
            self.try_seeds(best.with_faults(faults), &mut best.random)
        });
        best.operations = ddmin(best.operations.clone(), |operations| {
            self.try_seeds(best.with_operations(operations), &mut best.random)
        });
        best
    }

    /// Answers [`ddmin`], and stores the seed under which the candidate reaches the goal.
    fn try_seeds(&mut self, mut candidate: Candidate, seed: &mut u64) -> Option<bool> {
        for other in [*seed].into_iter().chain(1..=TEARS) {
            candidate.random = other;
            if self.reaches(&candidate) {
                *seed = other;
                return Some(true);
            }
        }
        (!self.is_spent()).then_some(false)
    }

    /// Moves operations to times at which fewer messages need delays. An explored run makes all calls as early as it
    /// can and delays whatever is in the way. Often the same happens without delays if a client sends its request a
    /// little later.
    fn at_other_times(&mut self, mut best: Candidate) -> Candidate {
        while best.faults.len() > FEW && !best.has_many_operations() {
            let roomy = self.later(best.clone());
            let Some(fewer) = self.with_one_moved(&roomy) else {
                break;
            };
            best = fewer;
        }
        best
    }

    /// Moves one operation so that fewer faults are enough.
    fn with_one_moved(&mut self, best: &Candidate) -> Option<Candidate> {
        let work_limit = self.work() + MOVING_WORK;
        for index in 0..best.operations.len() {
            for at in TIMES {
                if self.work() > work_limit {
                    return None;
                }
                let mut candidate = best.clone();
                candidate.operations[index].at = Time::from_micros(at * 1_000);
                if self.reaches(&candidate) {
                    let fewer = self.fewer_faults(candidate);
                    if fewer.faults.len() < best.faults.len() {
                        return Some(fewer);
                    }
                }
            }
        }
        None
    }

    /// Leaves the scenario's check out, and ends the detour as early as it can.
    fn shorter_detour(&mut self, mut best: Candidate) -> Candidate {
        let Some(detour) = best.detour else {
            return best;
        };
        let after = |time: Time, micros| Time::from_micros(time.as_micros() + micros);
        let mut unchecked = best.clone();
        unchecked.check_at = Some(after(detour.at, 1));
        if self.reaches(&unchecked) {
            best = unchecked;
        }
        let begins = best.faults.iter().filter_map(Fault::begins);
        let last = begins.chain(best.operations.iter().map(|it| it.at));
        let last = last.fold(detour.at, Time::max);
        let ends = (0..14).map(|power| after(last, 1_000 << power));
        let shorter = ends
            .filter(|until| *until < detour.until)
            .find_map(|until| {
                let mut candidate = best.clone();
                candidate.detour.as_mut()?.until = until;
                self.reaches(&candidate).then_some(candidate)
            });
        shorter.unwrap_or(best)
    }

    /// Begins the check as early as it can.
    fn earlier_check(&mut self, best: Candidate) -> Candidate {
        let Some(latest) = best.check_at else {
            return best;
        };
        let last = best
            .faults
            .iter()
            .filter_map(Fault::begins)
            .max()
            .map_or(0, Time::as_micros);
        let times = (0..17).map(|power| Time::from_micros(last + (1_000 << power)));
        let times = [None]
            .into_iter()
            .chain(times.filter(|at| *at < latest).map(Some));
        let earlier = times
            .map(|check_at| Candidate {
                check_at,
                ..best.clone()
            })
            .find(|it| self.reaches(it));
        earlier.unwrap_or(best)
    }

    /// Makes late events much later if the run still reaches the goal, to get them out of the way.
    fn later(&mut self, mut best: Candidate) -> Candidate {
        for index in 0..best.faults.len() {
            let mut candidate = best.clone();
            match &mut candidate.faults[index] {
                Fault::Delay { extra, .. } | Fault::Late { extra, .. } if *extra < MUCH_LATER => {
                    *extra = MUCH_LATER;
                }
                _ => continue,
            }
            if self.reaches(&candidate) {
                best = candidate;
            }
        }
        best
    }

    /// Replaces each fault with milder ones, as long as the run still reaches the goal.
    fn milder(&mut self, mut best: Candidate) -> Candidate {
        for index in 0..best.faults.len() {
            while let Some(candidate) = best.faults[index].milder().into_iter().find_map(|milder| {
                let mut candidate = best.clone();
                candidate.faults[index] = milder;
                self.reaches(&candidate).then_some(candidate)
            }) {
                best = candidate;
            }
        }
        best
    }

    /// Replaces each partition with the loss of one message that it stops, if the scenario loses messages. A duplicate
    /// that is the only fault gives way to a loss, too: then the nodes' own retry makes the second copy.
    fn plainer(&mut self, mut best: Candidate) -> Candidate {
        let settings = self.inquiry.experiment.settings();
        let detours = settings.detours.as_ref().filter(|_| best.detour.is_some());
        let declared = detours.map_or(&settings.faults, |it| &it.faults).declared();
        if !declared.has(Kinds::LOSS) || self.is_spent() {
            return best;
        }
        for index in 0..best.faults.len() {
            let suspects = match best.faults[index] {
                Fault::Partition { .. } => {
                    self.messages(&best, |fate| matches!(fate, Fate::Cut(_)))
                }
                Fault::Duplicate { .. } if best.faults.len() == 1 => self.messages(&best, |_| true),
                _ => continue,
            };
            let plainer = suspects.into_iter().find_map(|message| {
                let mut candidate = best.clone();
                candidate.faults[index] = Fault::Lose { message };
                self.reaches(&candidate).then_some(candidate)
            });
            best = plainer.unwrap_or(best);
        }
        best
    }

    /// Returns the first messages of a run that have such a fate.
    fn messages(&mut self, candidate: &Candidate, is_it: fn(Fate) -> bool) -> Vec<MessageKey> {
        let watch = Watch {
            trace: true,
            ..Watch::default()
        };
        let outcome = self.inquiry.run(&candidate.input(), self.run, watch);
        let messages = outcome.trace.map_or_else(Vec::new, |trace| trace.messages);
        let keys = outcome.keys.into_iter();
        let keys = keys.filter(|(_, index)| is_it(messages[*index as usize].fate));
        keys.map(|(key, _)| key).take(SUSPECTS).collect()
    }

    /// Moves operations to whole milliseconds.
    fn rounded(&mut self, mut best: Candidate) -> Candidate {
        if best.has_many_operations() {
            return best;
        }
        for index in 0..best.operations.len() {
            let at = best.operations[index].at.as_micros();
            let mut candidate = best.clone();
            candidate.operations[index].at = Time::from_micros(at / 1_000 * 1_000);
            if !at.is_multiple_of(1_000) && self.reaches(&candidate) {
                best = candidate;
            }
        }
        best
    }

    /// Moves operations that are far apart closer to the beginning, if the run still reaches the goal.
    fn earlier(&mut self, best: Candidate) -> Candidate {
        let mut candidate = best.clone();
        for operation in &mut candidate.operations {
            operation.at = Time::ZERO;
        }
        if candidate
            .operations
            .iter()
            .zip(&best.operations)
            .any(|(new, old)| new.at != old.at)
            && self.reaches(&candidate)
        {
            return candidate;
        }
        best
    }
}
