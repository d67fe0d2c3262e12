//! The order in which runs are tried.
//!
//! The search has two aims that need different orders. To find a failure, it tries runs that differ as much as possible.
//! Once it has one, it starts again with the simplest runs, because their stories are the easiest to read.

use super::experiment::{Input, Watch};
use super::explore::explore;
use super::inquiry::{Ending, Found, Inquiry, Stop, without_story};
use super::schedules::{Ground, Schedules};
use crate::record::Run;
use crate::world::Allowance;

/// The number of workloads on which faults are placed.
const WORKLOADS: u64 = 8;

/// How many of ten systematic runs may have a single fault. In a run with many retries, late faults are much like early
/// ones, and pairs find more.
const SINGLES: u64 = 6;

/// A run with more work than this takes very long.
const LONG: u64 = 50_000;
/// How many random runs to try for a shorter one that fails.
const NEXT: u64 = 30;

/// The limits on runs and events in the search for the simplest failure. A reader is waiting for it.
const SIMPLER_RUNS: u64 = 100;
const SIMPLER_EVENTS: u64 = 100_000;

/// The limit on the work of each part of that search.
const SIMPLER_WORK: u64 = 3_000_000;

/// Searches with the scenario's systematic runs, this many random runs, and its exploration.
pub(crate) fn search(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    let mut grounds = Vec::new();
    for (input, schedule) in workloads(inquiry).into_iter().zip(1..) {
        inquiry.effort.schedules += 1;
        let run = Run::Schedule { schedule };
        inquiry.try_twice(run, input.clone())?;
        let watch = Watch {
            eventful: true,
            ..Watch::default()
        };
        let calm = inquiry.run(&input, run, watch).eventful.unwrap_or_default();
        grounds.push(Ground::new(input, calm, inquiry.experiment.settings()));
    }
    match in_turns(inquiry, &grounds, seeds) {
        Ok(()) => explore(inquiry),
        Err(Stop::Failed(found)) if found.is_charted => Err(Stop::Failed(found)),
        Err(Stop::Failed(found)) if inquiry.shrinks && without_story(&found.failure).is_none() => {
            simplest_first(inquiry, &grounds, &found)?;
            Err(Stop::Failed(found))
        }
        stopped => stopped,
    }
}

/// Lets single faults, long faults, pairs of faults and random runs take turns. Each finds bugs that the others would take
/// long to find.
fn in_turns(inquiry: &mut Inquiry<'_>, grounds: &[Ground], seeds: u64) -> Ending {
    let settings = inquiry.experiment.settings();
    let mut schedules = Schedules::earliest_first(grounds, &settings.faults).spread();
    let turns = settings.schedules.saturating_sub(schedules.tried);
    let (mut turn, mut seed) = (0, 0);
    while turn < turns || seed < seeds {
        if seed < seeds && seed * turns <= turn * seeds {
            seed += 1;
            if !inquiry.work.skips_run() {
                random_run(inquiry, seed, seeds)?;
            }
            continue;
        }
        if inquiry.work.skips_run() {
            turn += 1;
            continue;
        }
        let ending = match turn % 10 {
            ..SINGLES => schedules.single(inquiry),
            SINGLES => schedules.silence(inquiry),
            _ => None,
        };
        ending.or_else(|| schedules.pair(inquiry)).transpose()?;
        turn += 1;
    }
    // Even a small budget must have its long faults.
    while schedules.silence(inquiry).transpose()?.is_some() {}
    Ok(())
}

/// Looks for a simpler failure than `found`. Such a run is already small, while a random run may need many faults even
/// after shrinking.
fn simplest_first(inquiry: &mut Inquiry<'_>, grounds: &[Ground], found: &Found) -> Ending {
    let settings = inquiry.experiment.settings();
    let mut schedules = Schedules::earliest_first(grounds, &settings.faults);
    let work_limit = inquiry.work.spent + SIMPLER_WORK;
    for _ in schedules.tried..(settings.schedules * SINGLES).div_ceil(10) {
        if inquiry.work.spent > work_limit {
            break;
        }
        schedules.single(inquiry).transpose()?;
    }
    while inquiry.work.spent <= work_limit && schedules.silence(inquiry).transpose()?.is_some() {}
    explore(inquiry)?;
    schedules.shuffle();
    for _ in schedules.tried..settings.schedules {
        if inquiry.work.spent > work_limit {
            break;
        }
        // Another mistake with two faults may be no simpler than this one.
        if let Some(Err(Stop::Failed(pair))) = schedules.pair(inquiry)
            && pair.failure.cause == found.failure.cause
        {
            return Err(Stop::Failed(pair));
        }
    }
    Ok(())
}

/// Tries the random run with this seed. If it fails and took very long, one of the next ones that fails sooner takes its
/// place: shrinking takes hundreds of runs, and each would take as long.
fn random_run(inquiry: &mut Inquiry<'_>, seed: u64, seeds: u64) -> Ending {
    let shrinks = inquiry.shrinks;
    let wants_simplest = shrinks && inquiry.experiment.settings().reports_simplest_failure;
    let mut attempt = |seed| {
        let before = inquiry.work.spent;
        let ending = inquiry.try_seed(seed, seeds);
        (ending, inquiry.work.spent - before)
    };
    match attempt(seed) {
        (Err(Stop::Failed(found)), _) if found.is_charted => Err(Stop::Failed(found)),
        (Err(Stop::Failed(found)), _)
            if wants_simplest && without_story(&found.failure).is_none() =>
        {
            let simplest = simplest_seed(inquiry, &found, seed, seeds);
            inquiry.try_seed(simplest, seeds)?;
            Err(Stop::Failed(found))
        }
        (long @ Err(Stop::Failed(_)), LONG..) if shrinks => {
            let mut spent = 0;
            for next in seed + 1..=seeds.min(seed + NEXT) {
                match attempt(next) {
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

/// Returns the seed from `first` on that fails like `found` with the fewest faults, and then with the fewest events.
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
        let outcome = inquiry.run(&inquiry.seeded(seed), Run::Seed { seed, of }, watch);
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

fn workloads(inquiry: &Inquiry<'_>) -> Vec<Input> {
    if inquiry.experiment.settings().schedules == 0 {
        return Vec::new();
    }
    if !inquiry.experiment.settings().has_workload {
        return vec![inquiry.smallest(1)];
    }
    let (fewest, most) = inquiry.experiment.settings().sizes;
    (1..=WORKLOADS)
        .map(|number| {
            let mut input = inquiry.smallest(number);
            let size = (fewest + number as usize / 2).min(most);
            input.operations = inquiry
                .experiment
                .draw(size, inquiry.salt.seed(100 + number));
            input
        })
        .collect()
}
