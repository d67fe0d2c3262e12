//! Makes dense runs, and looks for a readable one among those that fail.

use super::experiment::{FaultChoice, Input, Watch};
use super::inquiry::{Ending, Found, Inquiry, Stop, without_story};
use super::merge::merge_losses;
use crate::Random;
use crate::faults::{DenseOutline, Pattern};
use crate::history::with_cheap_explanations;
use crate::plan::Fault;
use crate::record::Run;

/// The number of rounds in the first run, and in the longest ones.
const FEWEST_ROUNDS: u64 = 2;
const MOST_ROUNDS: u64 = 10;
/// Runs may have one more round after this many of them. Short ones have the best stories.
const RUNS_PER_LENGTH: u64 = 10;

/// The work that may go into finding a failure with fewer faults. A reader is waiting for it.
const SIMPLER_WORK: u64 = 1_500_000;
/// That search ends sooner after this many attempts without progress, or with this few faults.
const ATTEMPTS: u32 = 600;
const FEW_FAULTS: usize = 5;

/// Makes the dense runs among the own runs of a standard scenario with this many seeds.
pub(super) fn search(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    if !inquiry.experiment.is_standard() {
        return Ok(());
    }
    for number in 1..=inquiry.experiment.settings().interleaved_runs_for(seeds) {
        if !inquiry.work.skips_run() {
            try_run(inquiry, number)?;
        }
    }
    Ok(())
}

/// Tries the dense run with this number.
pub(super) fn try_run(inquiry: &mut Inquiry<'_>, number: u64) -> Ending {
    let random = &mut Random::from_seed(inquiry.salt.part(number, 36));
    // Three nodes need the fewest steps, but some bugs need more nodes to count.
    let nodes = inquiry
        .experiment
        .nearest_size(*random.pick(&[3, 3, 3, 3, 3, 3, 4, 5, 5, 5]));
    let longest = MOST_ROUNDS.min(FEWEST_ROUNDS + number / RUNS_PER_LENGTH);
    let outline = DenseOutline::with_rounds(random.within(longest / 2..longest + 1));

    let input = inquiry.nemesis_input(number, 34, Pattern::Dense(outline), Some(nodes));
    let run = inquiry.next_schedule();
    match try_input(inquiry, run, &input) {
        Err(Stop::Failed(found))
            if inquiry.shrinks && !found.is_charted && without_story(&found.failure).is_none() =>
        {
            Err(Stop::Failed(simplest(inquiry, found, input, random)))
        }
        ending => ending,
    }
}

fn try_input(inquiry: &mut Inquiry<'_>, run: Run, input: &Input) -> Ending {
    let mut outcome = inquiry.run_within_allowance(input, run, Watch::default());

    // A check may excuse a node during a partition, but not if it has only lost some messages.
    if let Some(plan) = &mut outcome.replay {
        merge_losses(inquiry, run, plan);
    }
    inquiry.ending(run, input.clone(), outcome)
}

/// Looks for the same failure with fewer faults, by leaving rounds and actions out of `input`.
///
/// Shrinking a plan can seldom remove an early round, because that changes every later timeout. The
/// nemesis follows those changes.
fn simplest(
    inquiry: &mut Inquiry<'_>,
    mut best: Box<Found>,
    mut input: Input,
    random: &mut Random,
) -> Box<Found> {
    let limit = inquiry.work.cost() + SIMPLER_WORK;
    let mut attempts_left = ATTEMPTS;

    while attempts_left > 0 && fault_count(&best) > FEW_FAULTS && inquiry.work.cost() < limit {
        attempts_left -= 1;
        inquiry.effort.shrinks += 1;
        let simpler = simplified(input.clone(), random);
        let ending = with_cheap_explanations(|| try_input(inquiry, best.run, &simpler));

        if let Err(Stop::Failed(other)) = ending
            && other.failure.cause == best.failure.cause
            && fault_count(&other) <= fault_count(&best)
        {
            if fault_count(&other) < fault_count(&best) {
                attempts_left = ATTEMPTS;
            }
            (best, input) = (other, simpler);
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

fn fault_count(found: &Found) -> usize {
    let FaultChoice::Given(faults) = &found.input.faults else {
        return 0;
    };
    faults
        .iter()
        .filter(|fault| !matches!(fault, Fault::LoseUnsynced { .. }))
        .count()
}
