//! Makes dense runs, and looks for a readable one among those that fail.

use super::experiment::{FaultChoice, Input, Watch};
use super::inquiry::{Ending, Found, Inquiry, Stop, without_story};
use super::merge::merge_losses;
use super::shrink::{Goal, shrink};
use crate::Random;
use crate::faults::Pattern;
use crate::plan::Fault;
use crate::record::READABLE_FAULTS;

/// The number of rounds in the first run, and in the longest ones.
const FEWEST_ROUNDS: u64 = 2;
const MOST_ROUNDS: u64 = 10;
/// Runs may have one more round after this many of them. Short ones have the best stories.
const RUNS_PER_LENGTH: u64 = 10;

/// The work that may go into finding a failure with fewer faults. A reader is waiting for it.
const SIMPLER_WORK: u64 = 1_500_000;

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

/// What similar runs have in common.
#[derive(Clone, Copy)]
struct Parameters {
    nodes: usize,
    rounds: u64,
    chances: u64,
}

/// Tries the dense run with this number.
pub(super) fn try_run(inquiry: &mut Inquiry<'_>, number: u64) -> Ending {
    let random = &mut Random::from_seed(inquiry.salt.part(number, 36));
    let (fewest, most) = (
        inquiry.experiment.fewest_nodes(),
        inquiry.experiment.most_nodes(),
    );
    let longest = MOST_ROUNDS.min(FEWEST_ROUNDS + number / RUNS_PER_LENGTH);
    let parameters = Parameters {
        // Three nodes need the fewest steps, but some bugs need more nodes to count.
        nodes: (*random.pick(&[3, 3, 3, 3, 3, 4, 5, 5])).clamp(fewest, most),
        rounds: random.within(longest / 2..longest + 1),
        chances: random.below(u64::MAX),
    };

    match try_with(inquiry, number, parameters) {
        Err(Stop::Failed(found))
            if inquiry.shrinks && !found.is_charted && without_story(&found.failure).is_none() =>
        {
            Err(Stop::Failed(simplest(inquiry, found, number, parameters)))
        }
        ending => ending,
    }
}

fn try_with(inquiry: &mut Inquiry<'_>, number: u64, parameters: Parameters) -> Ending {
    let Parameters {
        nodes,
        rounds,
        chances,
    } = parameters;
    let input = inquiry.nemesis_input(number, 34, Pattern::Dense { rounds, chances }, Some(nodes));
    let run = inquiry.next_schedule();
    let mut outcome = inquiry.run_within_allowance(&input, run, Watch::default());

    // A check may excuse a node during a partition, but not if it has only lost some messages.
    if let Some(plan) = &mut outcome.replay {
        merge_losses(inquiry, run, plan);
    }
    inquiry.ending(run, input, outcome)
}

/// Returns the failure with the fewest faults, among this one and those of similar, shorter runs.
///
/// Shrinking alone can seldom remove an early round, because that changes every later timeout.
fn simplest(
    inquiry: &mut Inquiry<'_>,
    found: Box<Found>,
    mut number: u64,
    parameters: Parameters,
) -> Box<Found> {
    let mut best = shrunk(inquiry, found);
    let limit = inquiry.work.spent + SIMPLER_WORK;

    while listed_faults(&best.input) > READABLE_FAULTS && inquiry.work.spent < limit {
        number += 1;
        let shorter = Parameters {
            rounds: FEWEST_ROUNDS + number % parameters.rounds.min(4),
            ..parameters
        };
        if let Err(Stop::Failed(other)) = try_with(inquiry, number, shorter)
            && other.failure.cause == best.failure.cause
        {
            let other = shrunk(inquiry, other);
            if listed_faults(&other.input) < listed_faults(&best.input) {
                best = other;
            }
        }
    }
    best
}

fn shrunk(inquiry: &mut Inquiry<'_>, mut found: Box<Found>) -> Box<Found> {
    let goal = Goal::Failure(found.failure.cause.clone());
    found.input = shrink(inquiry, found.run, found.input, goal);
    found
}

fn listed_faults(input: &Input) -> usize {
    let FaultChoice::Given(faults) = &input.faults else {
        return 0;
    };
    faults
        .iter()
        .filter(|fault| {
            !matches!(
                fault,
                Fault::Skew {
                    offset: 0,
                    drift: 0,
                    ..
                }
            )
        })
        .count()
}
