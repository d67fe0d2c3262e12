//! Makes dense runs, and looks for a readable one among those that fail.

use super::kind::Trial;
use crate::Random;
use crate::examine::experiment::{FaultChoice, Input, Outcome, Watch};
use crate::examine::inquiry::{Ending, Found, Inquiry, Stop, without_story};
use crate::examine::merge::merge_losses;
use crate::faults::{DenseOutline, Pattern};
use crate::history::with_cheap_explanations;
use crate::plan::Fault;
use crate::record::Run;
use crate::world::Allowance;

/// The number of rounds in the first run, and in the longest ones.
const FEWEST_ROUNDS: u64 = 2;
const MOST_ROUNDS: u64 = 10;
/// Runs may have one more round after this many of them. Short ones have the best stories.
const RUNS_PER_LENGTH: u64 = 10;

/// A run with more events than this is slow to shrink.
const SHORT_RUN: u64 = 6_000;
/// The work that may go into finding a shorter failure, and again into one with fewer faults.
/// A reader is waiting for it.
const SIMPLER_WORK: u64 = 1_500_000;
/// That search ends sooner after this many attempts without progress, or with this few faults.
const ATTEMPTS: u32 = 600;
const FEW_FAULTS: usize = 5;

/// A dense run that has failed.
struct FailedRun {
    /// What the nemesis was given.
    input: Input,
    events: u64,
    /// The failure of its plan.
    found: Box<Found>,
}

impl FailedRun {
    fn faults(&self) -> usize {
        let FaultChoice::Given(faults) = &self.found.input.faults else {
            return 0;
        };
        faults
            .iter()
            .filter(|fault| !matches!(fault, Fault::LoseUnsynced { .. }))
            .count()
    }
}

/// Tries a dense run, which chooses the size of its cluster itself.
pub(super) fn try_run(inquiry: &mut Inquiry<'_>, trial: Trial) -> Ending {
    let input = input_of(inquiry, trial);
    let run = inquiry.next_trial();
    let outcome = inquiry.run_within_allowance(&input, run, Watch::default());
    let events = outcome.events;

    match ending(inquiry, run, &input, outcome) {
        Err(Stop::Failed(found))
            if inquiry.shrinks()
                && !found.is_charted
                && without_story(&found.failure).is_none() =>
        {
            let [_, _, _, simplifying] = trial.seeds(inquiry.salt);
            let random = &mut Random::from_seed(simplifying);
            let short = shorter(
                inquiry,
                trial,
                FailedRun {
                    input,
                    events,
                    found,
                },
                random,
            );
            Err(Stop::Failed(simplest(inquiry, short, random).found))
        }
        ending => ending,
    }
}

fn input_of(inquiry: &Inquiry<'_>, mut trial: Trial) -> Input {
    let [_, _, shape] = trial.seeds(inquiry.salt);
    let random = &mut Random::from_seed(shape);
    // Three nodes need the fewest steps, but some bugs need more nodes to count.
    let nodes = inquiry
        .experiment
        .nearest_size(*random.pick(&[3, 3, 3, 3, 3, 3, 4, 5, 5, 5]));
    let longest = MOST_ROUNDS.min(FEWEST_ROUNDS + trial.number / RUNS_PER_LENGTH);
    let outline = DenseOutline::with_rounds(random.within(longest / 2..longest + 1));
    trial.nodes = Some(nodes);
    trial.nemesis_input(inquiry.salt, Pattern::Dense(outline))
}

fn ending(inquiry: &mut Inquiry<'_>, run: Run, input: &Input, mut outcome: Outcome) -> Ending {
    // A check may excuse a node during a partition, but not if it has only lost some messages.
    if let Some(plan) = &mut outcome.replay {
        merge_losses(inquiry, run, plan);
    }
    inquiry.ending(run, input.clone(), outcome)
}

/// Returns the failure of a run, if it has one with a story within this many events.
fn failure_within(
    inquiry: &mut Inquiry<'_>,
    run: Run,
    input: Input,
    events: u64,
) -> Option<FailedRun> {
    inquiry.effort.shrinks += 1;
    let watch = Watch {
        allowance: Allowance::Events(events),
        ..Watch::default()
    };
    let outcome = with_cheap_explanations(|| inquiry.run(&input, run, watch));
    if without_story(outcome.failure.as_ref()?).is_some() {
        return None;
    }

    let events = outcome.events;
    match with_cheap_explanations(|| ending(inquiry, run, &input, outcome)) {
        Err(Stop::Failed(found)) => Some(FailedRun {
            input,
            events,
            found,
        }),
        _ => None,
    }
}

/// Replaces a long failure with a short one, if a similar run or any other has one.
///
/// Nodes whose states have diverged often end in a loop of messages. That is slow to shrink, and
/// says less than a wrong response.
fn shorter(
    inquiry: &mut Inquiry<'_>,
    trial: Trial,
    long: FailedRun,
    random: &mut Random,
) -> FailedRun {
    let limit = inquiry.work.cost() + SIMPLER_WORK;
    while long.events > SHORT_RUN && inquiry.work.cost() < limit {
        let input = if random.chance(0.5) {
            simplified(long.input.clone(), random)
        } else {
            input_of(inquiry, trial.kind.trial(random.below(u64::MAX)))
        };
        if let Some(short) = failure_within(inquiry, long.found.run, input, SHORT_RUN) {
            return short;
        }
    }
    long
}

/// Looks for a failure with fewer faults, by leaving out rounds and actions.
///
/// Shrinking a plan can seldom remove an early round, because that changes every later timeout. The
/// nemesis follows those changes.
fn simplest(inquiry: &mut Inquiry<'_>, mut best: FailedRun, random: &mut Random) -> FailedRun {
    let limit = inquiry.work.cost() + SIMPLER_WORK;
    let most_events = 2 * best.events;
    let mut attempts_left = ATTEMPTS;

    while attempts_left > 0 && best.faults() > FEW_FAULTS && inquiry.work.cost() < limit {
        attempts_left -= 1;
        let input = simplified(best.input.clone(), random);
        let Some(other) = failure_within(inquiry, best.found.run, input, most_events) else {
            continue;
        };

        if other.faults() < best.faults() {
            attempts_left = ATTEMPTS;
        }
        if other.faults() <= best.faults() {
            best = other;
        }
    }
    best
}

fn simplified(mut input: Input, random: &mut Random) -> Input {
    if let FaultChoice::Nemesis {
        pattern: Pattern::Dense(outline),
        ..
    } = &mut input.faults
    {
        *outline = outline.simplified(random);
    }
    // Without a round, other nodes may have to time out first.
    if random.chance(0.7) {
        input.random = random.below(u64::MAX);
    }
    input
}
