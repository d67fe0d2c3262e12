//! The order in which runs are tried: [`first_runs`], then [`last_runs`], and then each [`part`] of
//! the extended search.
//!
//! The search has two aims that need different orders. To find a failure, it tries runs that differ
//! as much as possible. Once it has one, it starts again with the simplest runs, because their
//! stories are the easiest to read.

use std::cell::RefCell;

use formats::order::OrderBy;

use super::KINDS;
use super::kind::{Generator, Kind, Trial};
use super::seeds::{SIMPLER_WORK, kind_of, random_run, try_any_seed, try_seed};
use super::systematic::{Ground, Schedules, grounds};
use crate::basics::random::Random;
use crate::examine::experiment::Experiment;
use crate::examine::explore::{explore, walk};
use crate::examine::extended::{self, PART_WORK};
use crate::examine::inquiry::{Ending, Found, Inquiry, Stop, without_story};

/// How many of ten systematic runs may have a single fault. In a run with many retries, late faults
/// are much like early ones, and pairs find more.
const SINGLES: u64 = 6;

/// The work with which a kind of the extended search is measured.
const WORK_PER_SEED: u64 = 1_000;

/// The budget of a confirmation's first runs and of its exploration, and that of each other kind.
const SAMPLE_WORK: u64 = 20_000;
const SAMPLE_WORK_PER_KIND: u64 = 3_000;
/// Nodes could waste that budget on a few runs, so it makes one in this many first runs anyway,
/// within these bounds. A scenario with few runs usually has long ones.
const SAMPLED_SHARE: u64 = 20;
const FEWEST_SAMPLED: u64 = 6;
const MOST_REQUIRED: u64 = 24;
/// The number of the seed that shuffles a confirmation's seeds.
const SAMPLE_ORDER_SEED: u64 = 302;

thread_local! {
    static ONLY: RefCell<Option<String>> = const { RefCell::new(None) };
}

fn applicable(experiment: &dyn Experiment) -> impl Iterator<Item = &'static Kind> {
    KINDS.iter().filter(move |kind| (kind.applies)(experiment))
}

/// Returns the number of first and last runs in a search with this many seeds.
pub(crate) fn expected_runs(experiment: &dyn Experiment, seeds: u64) -> u64 {
    let settings = experiment.settings();
    let first = if settings.is_script() {
        1
    } else {
        settings.schedules + seeds
    };
    let last = applicable(experiment).map(|kind| (kind.last_runs)(experiment, seeds));
    first + last.sum::<u64>()
}

/// Searches with the scenario's systematic runs, this many seeds, and its exploration.
pub(crate) fn first_runs(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    let grounds = grounds(inquiry)?;
    match in_turns(inquiry, &grounds, seeds, &|seed| seed) {
        Ok(()) => explore(inquiry),
        Err(Stop::Failed(found)) if found.is_charted => Err(Stop::Failed(found)),
        Err(Stop::Failed(found))
            if inquiry.shrinks() && without_story(&found.failure).is_none() =>
        {
            simplest_first(inquiry, &grounds, &found)?;
            Err(Stop::Failed(found))
        }
        stopped => stopped,
    }
}

/// Lets single faults, long faults, pairs of faults and random runs take turns. Each finds bugs
/// that the others would take long to find. `nth_seed` gives the order of the seeds, from 1.
fn in_turns(
    inquiry: &mut Inquiry<'_>,
    grounds: &[Ground],
    seeds: u64,
    nth_seed: &dyn Fn(u64) -> u64,
) -> Ending {
    let settings = inquiry.experiment.settings();
    let mut schedules = Schedules::earliest_first(grounds, &settings.faults).spread();
    let turns = settings.schedules.saturating_sub(schedules.tried);
    let (mut turn, mut seed) = (0, 0);
    while turn < turns || seed < seeds {
        if has_sampled_enough(inquiry) {
            return Ok(());
        }
        if seed < seeds && seed * turns <= turn * seeds {
            seed += 1;
            if !inquiry.work.skips_run() {
                random_run(inquiry, nth_seed(seed), seeds)?;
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
    while !has_sampled_enough(inquiry) && schedules.silence(inquiry).transpose()?.is_some() {}
    Ok(())
}

/// Makes the runs of a confirmation: first runs in a random order, paths of its exploration, and then
/// some runs of each kind.
pub(crate) fn sample(inquiry: &mut Inquiry<'_>) -> Ending {
    let experiment = inquiry.experiment;
    let seeds = experiment.settings().seeds;
    let mut order = Vec::from_iter(1..=seeds);
    Random::from_seed(inquiry.salt.seed(SAMPLE_ORDER_SEED)).shuffle(&mut order);

    let grounds = grounds(inquiry)?;
    inquiry.work.cost_limit = Some(inquiry.work.cost() + SAMPLE_WORK);
    in_turns(inquiry, &grounds, seeds, &|nth| order[nth as usize - 1])?;

    inquiry.work.cost_limit = Some(inquiry.work.cost() + SAMPLE_WORK);
    walk(inquiry)?;

    let is_extended = extended::parts(inquiry, seeds) > 0;
    for kind in applicable(experiment) {
        inquiry.work.cost_limit = Some(inquiry.work.cost() + SAMPLE_WORK_PER_KIND);
        match kind.generator {
            Generator::Systematic | Generator::Random => {}
            Generator::EvenSeeds(_) => {
                let takes = |seed: &&u64| std::ptr::eq(kind_of(experiment, **seed).0, kind);
                if let Some(seed) = order.iter().rev().find(takes) {
                    try_seed(inquiry, *seed, seeds)?;
                }
            }
            _ if is_extended && is_in_extended_search(experiment, kind) => {
                extended_runs_of(inquiry, kind, SAMPLE_WORK_PER_KIND)?;
            }
            _ if (kind.last_runs)(experiment, seeds) > 0 => make_trial(inquiry, kind.trial(1))?,
            _ => {}
        }
    }
    Ok(())
}

/// A few runs cannot show that nodes are idle or wasteful on average. While it seems so, a
/// confirmation goes on beyond its budget, up to all first runs.
fn has_sampled_enough(inquiry: &Inquiry<'_>) -> bool {
    if !inquiry.is_over_budget() {
        return false;
    }

    let (settings, effort) = (inquiry.experiment.settings(), inquiry.effort);
    let share = (settings.seeds + settings.schedules) / SAMPLED_SHARE;
    let required = share.clamp(FEWEST_SAMPLED, MOST_REQUIRED);
    effort.seeds + effort.schedules >= required && !inquiry.falls_short()
}

/// Looks for a simpler failure than `found`. Such a run is already small, while a random run may
/// need many faults even after shrinking.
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

/// Makes the runs that have the longest stories, and must not delay any other failure.
pub(crate) fn last_runs(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    applicable(inquiry.experiment).try_for_each(|kind| last_runs_of(inquiry, kind, seeds))
}

fn last_runs_of(inquiry: &mut Inquiry<'_>, kind: &'static Kind, seeds: u64) -> Ending {
    if let Generator::Search(search) = kind.generator {
        return search(inquiry, kind);
    }
    for number in 1..=(kind.last_runs)(inquiry.experiment, seeds) {
        if !inquiry.work.skips_run() {
            make_trial(inquiry, kind.trial(number))?;
        }
    }
    Ok(())
}

/// Makes one part of the extended search: the runs of the kind whose place it is, and then those
/// that every part has. Its seeds depend only on the secret and its number.
pub(crate) fn part(inquiry: &mut Inquiry<'_>, number: u64) -> Ending {
    let mut cycle = Vec::new();
    for kind in applicable(inquiry.experiment) {
        let places = (kind.places)(inquiry.experiment);
        cycle.extend(places.iter().map(|place| (*place, kind)));
    }
    cycle.order_by_key(|(place, _)| *place);
    let (_, kind) = cycle[((number - 1) % cycle.len() as u64) as usize];

    inquiry.salt = inquiry.salt.derived(number);
    extended_runs_of(inquiry, kind, PART_WORK)?;
    applicable(inquiry.experiment)
        .try_for_each(|kind| extended_runs_of(inquiry, kind, kind.work_in_each_part))
}

fn is_in_extended_search(experiment: &dyn Experiment, kind: &Kind) -> bool {
    let takes_part = kind.work_in_each_part > 0 || !(kind.places)(experiment).is_empty();
    experiment.is_standard() && takes_part
}

/// Makes runs of one kind until they have done this much work.
fn extended_runs_of(inquiry: &mut Inquiry<'_>, kind: &'static Kind, work: u64) -> Ending {
    if !is_in_extended_search(inquiry.experiment, kind) {
        return Ok(());
    }

    inquiry.work.cost_limit = Some(inquiry.work.cost() + work);
    let mut trial = kind.trial(0);
    while !inquiry.work.is_used_up() {
        trial.number += 1;
        trial.nodes = Some(cluster_size(inquiry, trial.number));
        make_trial(inquiry, trial)?;
    }
    Ok(())
}

/// Every third run takes the next of all allowed sizes. The others are small, and therefore fast.
fn cluster_size(inquiry: &Inquiry<'_>, number: u64) -> usize {
    if number.is_multiple_of(3) {
        let turn = inquiry.salt.seed(0) % 64 + number / 3;
        let sizes = inquiry.experiment.cluster_sizes();
        sizes[turn as usize % sizes.len()]
    } else {
        inquiry.experiment.nearest_size(3)
    }
}

fn make_trial(inquiry: &mut Inquiry<'_>, trial: Trial) -> Ending {
    match trial.kind.generator {
        Generator::Systematic | Generator::EvenSeeds(_) => {
            unreachable!("{} has only first runs", trial.kind.name)
        }
        Generator::Random => try_any_seed(inquiry, trial),
        Generator::Nemesis(pattern) => trial.try_pattern(inquiry, pattern),
        Generator::Trials(make) => make(inquiry, trial),
        Generator::Search(search) => {
            inquiry.salt = inquiry.salt.derived(trial.number);
            search(inquiry, trial.kind)
        }
    }
}

/// Limits the searches on this thread to the kind with this name, to measure what it finds and
/// costs.
pub(crate) fn limit_to(name: Option<String>) {
    ONLY.set(name);
}

pub(crate) fn is_limited() -> bool {
    ONLY.with_borrow(Option::is_some)
}

/// Searches with the kind that [`limit_to`] has set; `None` if there is none.
pub(crate) fn one_kind(inquiry: &mut Inquiry<'_>, seeds: u64) -> Option<Ending> {
    let name = ONLY.with_borrow(Clone::clone)?;
    let experiment = inquiry.experiment;
    let Some(kind) = applicable(experiment).find(|kind| kind.name == name) else {
        return Some(Ok(()));
    };

    Some(match kind.generator {
        Generator::Systematic => first_runs(inquiry, 0),
        Generator::Random | Generator::EvenSeeds(_) => (1..=seeds)
            .filter(|seed| std::ptr::eq(kind_of(experiment, *seed).0, kind))
            .try_for_each(|seed| try_seed(inquiry, seed, seeds)),
        _ if kind.is_measured_extended => extended_runs_of(inquiry, kind, seeds * WORK_PER_SEED),
        _ => last_runs_of(inquiry, kind, seeds),
    })
}
