//! The systematic runs: one or two faults in every possible place, on the smallest workloads.
//!
//! Most bugs need one or two faults and one or two operations, so these runs find them, and their failures are already
//! small. Nodes need neither `Clone` nor `Hash` for it.

use std::collections::VecDeque;
use std::mem::discriminant;

use formats::order::OrderBy;

use crate::basics::random::Random;
use crate::examine::experiment::{FaultChoice, Input, Settings, Watch};
use crate::examine::inquiry::{Ending, Inquiry, Stop};
use crate::faults::Faults;
use crate::plan::Fault;
use crate::record::Run;
use crate::world::Eventful;

/// The number of workloads on which faults are placed.
const WORKLOADS: u64 = 8;
/// How many of them a confirmation takes.
const CONFIRMED_WORKLOADS: usize = 3;

/// The maximum number of very long faults to try.
const SILENCES: usize = 40;
/// No more long faults are tried after this many events: ten minutes of heartbeats take a while to simulate.
const SILENT_EVENTS: u64 = 600_000;
/// How much of the nodes' response to a first fault is considered for the second one: this many messages, moments and
/// syncs.
const RESPONSES: usize = 6;
/// The share of pairs whose second fault hits the response to the first one, because that is where a second fault finds
/// most bugs. The other pairs hit events that happen anyway.
const RESPONDING: f64 = 0.75;

/// A workload, and the places for a first fault in it.
pub(super) struct Ground {
    input: Input,
    /// What happens in the workload without faults.
    calm: Eventful,
    /// The faults, those of each kind in the order of time.
    first: Vec<Vec<Fault>>,
}

impl Ground {
    pub fn new(input: Input, mut calm: Eventful, settings: &Settings) -> Ground {
        thin(&mut calm);
        let first = placements(&calm, settings);
        Ground { input, calm, first }
    }

    fn with(&self, faults: &[Fault]) -> Input {
        Input {
            faults: FaultChoice::Given(faults.to_vec()),
            ..self.input.clone()
        }
    }
}

/// Tries the smallest workloads without faults, and returns where faults can hit them.
pub(super) fn grounds(inquiry: &mut Inquiry<'_>) -> Result<Vec<Ground>, Stop> {
    let mut grounds = Vec::new();
    let mut workloads = workloads(inquiry);
    if inquiry.is_confirming {
        // Each costs three runs. The last ones are the largest.
        workloads.drain(..workloads.len().saturating_sub(CONFIRMED_WORKLOADS));
    }
    for (input, number) in workloads.into_iter().zip(1..) {
        inquiry.effort.schedules += 1;
        let run = Run::Schedule { schedule: number };
        inquiry.try_twice(run, input.clone())?;
        let watch = Watch {
            eventful: true,
            ..Watch::default()
        };
        let calm = inquiry.run(&input, run, watch).eventful.unwrap_or_default();
        grounds.push(Ground::new(input, calm, inquiry.experiment.settings()));
    }
    Ok(grounds)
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

/// A first fault: the index of its ground, and its index there.
type Single = (usize, usize);

/// A single fault that the nodes have survived.
struct Survived {
    single: Single,
    /// The untried faults that hit the nodes' response to it.
    second: VecDeque<Vec<Fault>>,
}

/// The runs that are left to try. Each method that tries one returns `None` if it had none.
pub(super) struct Schedules<'a> {
    grounds: &'a [Ground],
    singles: VecDeque<Single>,
    silences: VecDeque<(usize, Fault)>,
    silent_events: u64,
    survived: VecDeque<Survived>,
    random: Random,
    /// The number of runs so far, including one without faults for each ground.
    pub tried: u64,
}

impl<'a> Schedules<'a> {
    /// Begins with the earliest faults, whose stories are the shortest.
    pub fn earliest_first(grounds: &'a [Ground], declared: &Faults) -> Schedules<'a> {
        let on = |number: usize| (0..grounds[number].first.len()).map(move |index| (number, index));
        let mut singles: Vec<Single> = (0..grounds.len()).flat_map(on).collect();
        let mut silences = VecDeque::new();
        for &(number, index) in &singles {
            if silences.len() < SILENCES
                && let [fault] = grounds[number].first[index].as_slice()
                && let Some(silence) = declared.lasting(fault).map(|fault| (number, fault))
                // A crash has two lengths, which are the same here.
                && !silences.contains(&silence)
            {
                silences.push_back(silence);
            }
        }
        singles.order_by_key(|(_, index)| *index);
        Schedules {
            grounds,
            singles: singles.into(),
            silences,
            silent_events: 0,
            survived: VecDeque::new(),
            random: Random::from_seed(2),
            tried: grounds.len() as u64,
        }
    }

    /// Tries early faults on all workloads, and later ones on fewer and fewer. Workloads are much alike, so the same
    /// budget then reaches several times as far into a run. That matters most for nodes that send many messages.
    pub fn spread(mut self) -> Schedules<'a> {
        let count = self.grounds.len();
        let rank = |&(number, index): &Single| {
            // The kinds of faults alternate, too, and no workload may always get the same kind.
            let turn = (number + index + index / count) % count;
            (index + 1) * (turn + 1)
        };
        self.singles.make_contiguous().order_by_key(rank);
        self
    }

    /// Tries one fault.
    pub fn single(&mut self, inquiry: &mut Inquiry<'_>) -> Option<Ending> {
        let single = self.singles.pop_front()?;
        let ground = &self.grounds[single.0];
        let run = self.count(inquiry);
        let (ending, eventful) = inquiry.try_watched(run, ground.with(&ground.first[single.1]));
        let response = eventful.unwrap_or_default().beyond(&ground.calm, RESPONSES);
        let second = placements(&response, inquiry.experiment.settings()).into();
        self.survived.push_front(Survived { single, second });
        Some(ending)
    }

    /// Tries one fault that lasts longer than any timeout.
    pub fn silence(&mut self, inquiry: &mut Inquiry<'_>) -> Option<Ending> {
        if self.silent_events > SILENT_EVENTS {
            return None;
        }
        let (number, fault) = self.silences.pop_front()?;
        let (run, before) = (self.count(inquiry), inquiry.effort.events);
        let ending = inquiry.try_once(run, self.grounds[number].with(&[fault]));
        self.silent_events += inquiry.effort.events - before;
        Some(ending)
    }

    /// Gives every single fault so far the same chance to be in the next pairs. Otherwise, the latest come first.
    pub fn shuffle(&mut self) {
        let survived = self.survived.make_contiguous();
        survived.order_by_key(|survived| survived.single);
        self.random.shuffle(survived);
    }

    /// Tries a fault that the nodes have survived together with a second one, if the scenario allows any that is drawn.
    pub fn pair(&mut self, inquiry: &mut Inquiry<'_>) -> Option<Ending> {
        const DRAWS: usize = 8;
        let mut survived = self.survived.pop_front()?;
        let ground = &self.grounds[survived.single.0];
        let first = &ground.first[survived.single.1];
        let response = survived.second.pop_front();
        let response = response.filter(|_| self.random.chance(RESPONDING));
        self.survived.push_back(survived);
        let others = std::iter::repeat_with(|| self.random.pick(&ground.first)).take(DRAWS);
        let mut pairs = response.iter().chain(others).map(|second| {
            let new = second.iter().filter(|fault| !first.contains(fault));
            first.iter().chain(new).cloned().collect::<Vec<Fault>>()
        });
        let declared = &inquiry.experiment.settings().faults;
        let pair = pairs.find(|pair| pair.len() > first.len() && declared.allow(pair))?;
        let run = self.count(inquiry);
        Some(inquiry.try_once(run, ground.with(&pair)))
    }

    fn count(&mut self, inquiry: &mut Inquiry<'_>) -> Run {
        inquiry.effort.schedules += 1;
        self.tried += 1;
        Run::Schedule {
            schedule: self.tried,
        }
    }
}

/// Returns the faults that can hit these events: one of each kind, then another one of each kind, and so on.
fn placements(eventful: &Eventful, settings: &Settings) -> Vec<Vec<Fault>> {
    let mut kinds: Vec<VecDeque<Vec<Fault>>> = Vec::new();
    for faults in settings.faults.placements(eventful, settings.names.len()) {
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

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_small_budget_reaches_late_places_and_keeps_the_earliest() {
        let grounds = [(); 8].map(|()| Ground {
            input: Input {
                random: 0,
                operations: Vec::new(),
                faults: FaultChoice::Given(Vec::new()),
                check_at: None,
                detour: None,
                safety_only: false,
            },
            calm: Eventful::default(),
            first: vec![Vec::new(); 500],
        });
        let schedules = Schedules::earliest_first(&grounds, &Faults::none()).spread();
        let tried: BTreeSet<Single> = schedules.singles.into_iter().take(800).collect();
        let workloads = |place| tried.iter().filter(|(_, index)| *index == place).count();
        assert!((0..30).all(|place| workloads(place) == 8));
        // In the order of time, these 800 runs would end at place 100.
        assert!((0..280).all(|place| workloads(place) > 0));
    }
}
