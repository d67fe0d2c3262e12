//! The runs that a seed repeats: random runs, and those of the nemesis that take even seeds.

use super::KINDS;
use super::kind::{Generator, Kind, Trial};
use crate::basics::salt::Salt;
use crate::examine::experiment::{Experiment, FaultChoice, Input, Watch};
use crate::examine::inquiry::{Ending, Found, Inquiry, NODE_STREAM, Stop, without_story};
use crate::faults::Pattern;
use crate::record::Run;
use crate::world::Allowance;

/// How many of the first runs are repeated, to check that they are deterministic. A confirmation
/// repeats one in this many.
const REPEATED: u64 = 8;

/// A run with more work than this takes very long.
const LONG: u64 = 50_000;
/// How many random runs to try for a shorter one that fails.
const NEXT: u64 = 30;

/// The limits on runs and events in the search for the simplest failure. A reader is waiting for
/// it.
const SIMPLER_RUNS: u64 = 100;
const SIMPLER_EVENTS: u64 = 100_000;

/// The limit on the work of each part of that search.
pub(super) const SIMPLER_WORK: u64 = 3_000_000;

/// Returns the kind that takes a seed, and its pattern if the nemesis makes the run.
pub(super) fn kind_of(experiment: &dyn Experiment, seed: u64) -> (&'static Kind, Option<Pattern>) {
    let takers = KINDS.iter().filter_map(|kind| match kind.generator {
        Generator::EvenSeeds(pattern) if seed.is_multiple_of(2) => {
            Some((kind, Some(pattern(seed / 2)?)))
        }
        Generator::Random => Some((kind, None)),
        _ => None,
    });
    takers
        .rev()
        .find(|(kind, _)| (kind.applies)(experiment))
        .expect("random runs take any seed")
}

/// Returns the input of the run with this seed.
pub(crate) fn seeded(experiment: &dyn Experiment, salt: Salt, seed: u64) -> Input {
    let (kind, pattern) = kind_of(experiment, seed);
    if let Some(pattern) = pattern {
        return kind.trial(seed).nemesis_input(salt, pattern);
    }

    let number = if experiment.is_standard() {
        seed.div_ceil(2)
    } else {
        seed
    };
    let [workload, faults] = kind.trial(number).seeds(salt);
    Input {
        // The systematic runs use this stream, too. Another one would change the runs that a class's secret gives.
        random: salt.part(number, NODE_STREAM),
        operations: experiment.draw(experiment.settings().size(number), workload),
        faults: FaultChoice::Seeded(faults),
        check_at: None,
        detour: None,
        safety_only: false,
    }
}

/// Tries the run with this seed.
pub(crate) fn try_seed(inquiry: &mut Inquiry<'_>, seed: u64, of: u64) -> Ending {
    let input = seeded(inquiry.experiment, inquiry.salt, seed);
    inquiry.effort.seeds += 1;
    let run = Run::Seed { seed, of };
    let is_repeated = if inquiry.is_confirming {
        inquiry.effort.seeds % REPEATED == 1
    } else {
        seed <= REPEATED
    };
    if is_repeated {
        inquiry.try_twice(run, input)
    } else {
        inquiry.try_once(run, input)
    }
}

/// Tries a run like those of the scenario's own seeds, whichever kind takes it.
pub(super) fn try_any_seed(inquiry: &mut Inquiry<'_>, trial: Trial) -> Ending {
    let seed = 1 + inquiry.salt.seed(trial.number) % 1_000_000;
    let mut input = seeded(inquiry.experiment, inquiry.salt, seed);
    if let FaultChoice::Nemesis { nodes, .. } = &mut input.faults {
        *nodes = trial.nodes;
    }
    let run = inquiry.next_trial();
    inquiry.try_once(run, input)
}

/// Tries the random run with this seed. If it fails and took very long, one of the next ones that
/// fails sooner takes its place: shrinking takes hundreds of runs, and each would take as long.
pub(super) fn random_run(inquiry: &mut Inquiry<'_>, seed: u64, seeds: u64) -> Ending {
    let wants_simplest = inquiry.experiment.settings().reports_simplest_failure;
    let attempt = |inquiry: &mut Inquiry<'_>, seed| {
        let before = inquiry.work.spent;
        let ending = try_seed(inquiry, seed, seeds);
        (ending, inquiry.work.spent - before)
    };
    match attempt(inquiry, seed) {
        (Err(Stop::Failed(found)), _) if found.is_charted || !inquiry.shrinks() => {
            Err(Stop::Failed(found))
        }
        (Err(Stop::Failed(found)), _)
            if wants_simplest && without_story(&found.failure).is_none() =>
        {
            let simplest = simplest_seed(inquiry, &found, seed, seeds);
            try_seed(inquiry, simplest, seeds)?;
            Err(Stop::Failed(found))
        }
        (long @ Err(Stop::Failed(_)), LONG..) => {
            let mut spent = 0;
            for next in seed + 1..=seeds.min(seed + NEXT) {
                match attempt(inquiry, next) {
                    (short @ Err(Stop::Failed(_)), ..LONG) => return short,
                    (_, work) => spent += work,
                }
                if spent > SIMPLER_WORK {
                    break;
                }
            }
            long
        }
        (ending, _) => ending,
    }
}

/// Returns the seed from `first` on that fails like `found` with the fewest faults, and then with
/// the fewest events.
fn simplest_seed(inquiry: &mut Inquiry<'_>, found: &Found, first: u64, of: u64) -> u64 {
    let last_event = inquiry.effort.events + SIMPLER_EVENTS;
    let work_limit = inquiry.work.spent + SIMPLER_WORK;
    let mut failures = Vec::new();
    for seed in first..=of.min(first + SIMPLER_RUNS) {
        let watch = Watch {
            faults: true,
            allowance: Allowance::Data(SIMPLER_WORK),
            ..Watch::default()
        };
        let input = seeded(inquiry.experiment, inquiry.salt, seed);
        let outcome = inquiry.run(&input, Run::Seed { seed, of }, watch);
        if outcome
            .failure
            .is_some_and(|it| it.cause == found.failure.cause)
        {
            let faults = outcome.happened.len() + outcome.scripted.len();
            failures.push((faults, outcome.events, seed));
        }
        if inquiry.effort.events > last_event || inquiry.work.spent > work_limit {
            break;
        }
    }
    failures.into_iter().min().map_or(first, |(.., seed)| seed)
}
