//! The systematic part of the search: a few faults in every possible place, on the smallest workloads.
//!
//! Most bugs need one or two faults and one or two operations. Trying those first finds these bugs quickly, and the
//! failures found are already small. Nodes need neither `Clone` nor `Hash` for it. There are many pairs of faults, so
//! they take turns with random runs.

use std::collections::VecDeque;
use std::mem::discriminant;

use super::experiment::{FaultChoice, Input, Journaling, Watch};
use super::inquiry::{Ending, Found, Inquiry};
use crate::faults::{Eventful, Faults};
use crate::plan::Fault;
use crate::random::Random;
use crate::record::Run;

/// The number of workloads on which faults are placed.
const WORKLOADS: u64 = 8;

/// A workload, and the places for a first fault in it.
pub(crate) struct Ground {
    input: Input,
    /// What happens in the workload without faults.
    calm: Eventful,
    first: Vec<Vec<Fault>>,
    /// For each first fault, the faults that hit the nodes' response to it.
    second: Vec<Vec<Vec<Fault>>>,
}

/// The maximum number of very long faults to try.
const SILENCES: usize = 40;
/// No more long faults are tried after this many events: ten minutes of heartbeats take a while to simulate.
const SILENT_EVENTS: u64 = 600_000;

/// Tries each workload without faults, then with one fault in every place, then with one that lasts very long. Keeps
/// the workloads for [`Pairs`].
pub(crate) fn single_faults(inquiry: &mut Inquiry<'_>, grounds: &mut Vec<Ground>) -> Ending {
    let budget = inquiry.experiment.settings().schedules;
    if budget == 0 {
        return Ending::Clean;
    }
    for input in workloads(inquiry) {
        let run = next(inquiry);
        match inquiry.try_twice(run, input.clone()) {
            Ending::Clean => {}
            found => return found,
        }
        let outcome = inquiry.run(&input, run, WATCHING);
        let mut calm = outcome.eventful.unwrap_or_default();
        thin(&mut calm);
        let settings = inquiry.experiment.settings();
        grounds.push(Ground {
            input,
            first: one_of_each(settings.faults.placements(&calm, settings.names.len())),
            second: Vec::new(),
            calm,
        });
    }
    match one_fault(inquiry, grounds, budget) {
        Ending::Clean => silences(inquiry, grounds),
        found => found,
    }
}

/// Records where faults can be placed.
const WATCHING: Watch = Watch {
    trace: false,
    faults: false,
    eventful: true,
    state: false,
    journal: Journaling::Silent,
};

/// The part of the budget that single faults may use. In a run with many retries, late faults are much like early ones,
/// and pairs find more.
const SINGLE: f64 = 0.6;

/// Tries one fault in every place. The workloads take turns, so that none uses up the budget.
fn one_fault(inquiry: &mut Inquiry<'_>, grounds: &mut [Ground], budget: u64) -> Ending {
    let lengths = grounds.iter().map(|ground| ground.first.len());
    for index in 0..lengths.max().unwrap_or(0) {
        for ground in grounds.iter_mut() {
            let Some(faults) = ground.first.get(index) else {
                continue;
            };
            if inquiry.effort.schedules as f64 >= budget as f64 * SINGLE {
                return Ending::Clean;
            }
            let run = next(inquiry);
            let (ending, eventful) = inquiry.try_watched(run, with(&ground.input, faults));
            if !matches!(ending, Ending::Clean) {
                return ending;
            }
            let settings = inquiry.experiment.settings();
            let new = eventful.unwrap_or_default().beyond(&ground.calm, RESPONSES);
            let placements = settings.faults.placements(&new, settings.names.len());
            ground.second.push(one_of_each(placements));
        }
    }
    Ending::Clean
}

/// Sorts faults so that their kinds alternate: one of each kind, then another one of each kind, and so on.
fn one_of_each(placements: Vec<Vec<Fault>>) -> Vec<Vec<Fault>> {
    let mut kinds: Vec<VecDeque<Vec<Fault>>> = Vec::new();
    for faults in placements {
        let kind = |others: &&mut VecDeque<Vec<Fault>>| {
            discriminant(&others[0][0]) == discriminant(&faults[0])
        };
        match kinds.iter_mut().find(kind) {
            Some(others) => others.push_back(faults),
            None => kinds.push(VecDeque::from([faults])),
        }
    }
    let mut mixed = Vec::new();
    while !kinds.is_empty() {
        mixed.extend(kinds.iter_mut().filter_map(VecDeque::pop_front));
        kinds.retain(|others| !others.is_empty());
    }
    mixed
}

/// Tries the same faults in the same places, but longer than any timeout.
fn silences(inquiry: &mut Inquiry<'_>, grounds: &[Ground]) -> Ending {
    let declared = &inquiry.experiment.settings().faults;
    let mut long: Vec<(&Ground, Vec<Fault>)> = Vec::new();
    for ground in grounds.iter() {
        for faults in &ground.first {
            if let [fault] = faults.as_slice()
                && let Some(lasting) = declared.lasting(fault)
            {
                // A crash has two lengths, which are the same here.
                let is_known = |(other, faults): &(&Ground, Vec<Fault>)| {
                    std::ptr::eq(*other, ground) && faults[0] == lasting
                };
                if !long.iter().any(is_known) {
                    long.push((ground, vec![lasting]));
                }
            }
        }
    }
    let most = inquiry.effort.events + SILENT_EVENTS;
    for (ground, faults) in long.iter().take(SILENCES) {
        if inquiry.effort.events > most {
            break;
        }
        let run = next(inquiry);
        match inquiry.try_once(run, with(&ground.input, faults)) {
            Ending::Clean => {}
            found => return found,
        }
    }
    Ending::Clean
}

/// How much of the nodes' response to a first fault is considered for the second one: this many messages, moments and
/// syncs.
const RESPONSES: usize = 6;
/// The share of pairs whose second fault hits the response to the first one, because that is where a second fault finds
/// most bugs. The other pairs hit events that happen anyway.
const RESPONDING: f64 = 0.75;

/// Pairs of faults: every first fault with one second fault, then every first fault with another one, and so on.
pub(crate) struct Pairs {
    grounds: Vec<Ground>,
    /// The first faults: the index of their ground, and their index in it.
    firsts: Vec<(usize, usize)>,
    /// How many pairs have been drawn.
    drawn: usize,
    random: Random,
}

impl Pairs {
    pub fn new(grounds: Vec<Ground>) -> Pairs {
        let mut random = Random::from_seed(2);
        let on = |(number, ground): (usize, &Ground)| {
            (0..ground.second.len()).map(move |index| (number, index))
        };
        let mut firsts: Vec<(usize, usize)> = grounds.iter().enumerate().flat_map(on).collect();
        random.shuffle(&mut firsts);
        Pairs {
            grounds,
            firsts,
            drawn: 0,
            random,
        }
    }

    /// Returns the next pair, unless none of the pairs drawn is allowed by the scenario.
    fn next(&mut self, declared: &Faults) -> Option<Input> {
        const DRAWS: usize = 8;
        let (number, index) = *self.firsts.get(self.drawn % self.firsts.len().max(1))?;
        let turn = self.drawn / self.firsts.len();
        self.drawn += 1;
        let ground = &self.grounds[number];
        let first = &ground.first[index];
        let response = ground.second[index].get(turn);
        let response = response.filter(|_| self.random.chance(RESPONDING));
        let others = std::iter::repeat_with(|| self.random.pick(&ground.first)).take(DRAWS);
        let mut pairs = response.into_iter().chain(others).map(|second| {
            let new = second.iter().filter(|fault| !first.contains(fault));
            first.iter().chain(new).cloned().collect::<Vec<Fault>>()
        });
        let pair = pairs.find(|pair| pair.len() > first.len() && declared.allow(pair))?;
        Some(with(&ground.input, &pair))
    }
}

/// A run with more events than this takes very long.
const LONG: u64 = 50_000;
/// How many random runs to try for a shorter one that fails.
const NEXT: u64 = 30;

/// Alternates between pairs of faults, with the rest of the budget, and this many random runs. Each finds bugs that the
/// other would take long to find.
pub(crate) fn pairs_and_seeds(inquiry: &mut Inquiry<'_>, mut pairs: Pairs, seeds: u64) -> Ending {
    let budget = inquiry.experiment.settings().schedules;
    let most = budget.saturating_sub(inquiry.effort.schedules);
    let (mut tried, mut seed) = (0, 0);
    while tried < most || seed < seeds {
        let ending = if seed < seeds && seed * most <= tried * seeds {
            seed += 1;
            let before = inquiry.effort.events;
            match inquiry.try_seed(seed, seeds) {
                Ending::Failed(found) if inquiry.shrinks => {
                    let is_long = inquiry.effort.events - before > LONG;
                    let found = if is_long {
                        with_a_shorter_run(inquiry, seed, seeds, *found)
                    } else {
                        *found
                    };
                    let found = with_a_pair(inquiry, &mut pairs, most - tried, found);
                    Ending::Failed(Box::new(found))
                }
                ending => ending,
            }
        } else {
            tried += 1;
            let declared = &inquiry.experiment.settings().faults;
            let Some(input) = pairs.next(declared) else {
                continue;
            };
            let run = next(inquiry);
            inquiry.try_once(run, input)
        };
        if !matches!(ending, Ending::Clean) {
            return ending;
        }
    }
    Ending::Clean
}

/// Replaces a failing random run that took very long with one of the next ones, if a shorter one fails, too. Shrinking takes
/// hundreds of runs, and each would take as long.
fn with_a_shorter_run(inquiry: &mut Inquiry<'_>, seed: u64, seeds: u64, found: Found) -> Found {
    for seed in seed + 1..=seeds.min(seed + NEXT) {
        let before = inquiry.effort.events;
        if let Ending::Failed(next) = inquiry.try_seed(seed, seeds)
            && inquiry.effort.events - before <= LONG
        {
            return *next;
        }
    }
    found
}

/// Replaces the failing random run with one of the next pairs of faults, if one fails in the same way. Such a run is
/// already small, while a random run may need many faults even after shrinking.
fn with_a_pair(inquiry: &mut Inquiry<'_>, pairs: &mut Pairs, next: u64, found: Found) -> Found {
    for _ in 0..next {
        let declared = &inquiry.experiment.settings().faults;
        let Some(input) = pairs.next(declared) else {
            continue;
        };
        inquiry.effort.shrinks += 1;
        let outcome = inquiry.run(&input, found.run, Watch::default());
        match outcome.failure {
            Some(failure) if failure.cause == found.failure.cause => {
                return Found {
                    input,
                    failure,
                    ..found
                };
            }
            _ => {}
        }
    }
    found
}

fn workloads(inquiry: &Inquiry<'_>) -> Vec<Input> {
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

fn next(inquiry: &mut Inquiry<'_>) -> Run {
    inquiry.effort.schedules += 1;
    Run::Schedule {
        schedule: inquiry.effort.schedules,
    }
}

fn with(input: &Input, faults: &[Fault]) -> Input {
    Input {
        faults: FaultChoice::Given(faults.to_vec()),
        ..input.clone()
    }
}

/// Keeps the beginning of a run complete but only a part of the rest, because retries can go on forever.
fn thin(eventful: &mut Eventful) {
    const WHOLE: usize = 40;
    eventful.moments.dedup();
    let mut index = 0;
    eventful.moments.retain(|_| {
        index += 1;
        index <= WHOLE || index % 8 == 0
    });
    eventful.moments.truncate(2 * WHOLE);
    eventful.messages.truncate(2 * WHOLE);
    eventful.syncs.truncate(WHOLE);
}
