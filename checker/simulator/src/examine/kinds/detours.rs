//! The search for failures off a scenario's own path.
//!
//! It sorts all callbacks that it sees into kinds, and keeps one example of each. A detour repeats the run of a rare kind up
//! to that callback, and goes on with new faults. What happens then gives more examples, so a series of unlikely events is
//! reached one step at a time.
//!
//! Detours run after the rest of the search, so adding them never changes a failure that it finds.
//! A detour's final check waits for every delayed message.

use std::collections::HashMap;
use std::rc::Rc;

use super::kind::{Kind as RunKind, Trial};
use crate::Time;
use crate::basics::random::{Random, combine};
use crate::examine::experiment::{Cause, Experiment, FaultChoice, Input, Operation, Watch};
use crate::examine::inquiry::{Ending, Found, Inquiry, Stop};
use crate::examine::work_budget::as_made;
use crate::faults::{Episode, Faults, Turn};
use crate::history::FixedState;
use crate::plan::Detour;
use crate::record::Run;
use crate::world::{Sent, Sighting, Sightings};

/// One in this many runs is a new run of the scenario itself, and so are the first ones.
const FRESH: u64 = 10;
const FIRST: u64 = 4;
/// How often a run may turn. Every turn makes its story longer.
const DEEPEST: u32 = 6;
/// The rarest of this many kinds gets the next detour.
const RIVALS: usize = 3;
/// How many detours each kind of callback gets that only the long run shows.
const TRIES: u64 = 24;
/// How many times as many detours a thorough search takes.
const THOROUGH: u64 = 10;

/// A run that has passed.
struct Trail {
    input: Input,
    episode: Option<Episode>,
    sent: Vec<Sent>,
    depth: u32,
}

/// A kind of callback.
struct Kind {
    /// In how many runs it was seen, and the latest of them.
    runs: u64,
    latest: u64,
    /// How many detours began at it.
    turns: u64,
    trail: Rc<Trail>,
    sighting: Sighting,
}

#[derive(Default)]
struct Kinds {
    all: Vec<Kind>,
    by_signature: HashMap<u64, usize, FixedState>,
}

/// What the search has seen so far.
#[derive(Default)]
struct Seen {
    singles: Kinds,
    /// A pair is a callback together with the last one of another kind at the same node.
    pairs: Kinds,
}

/// Returns how many detours the scenario asks for.
pub(super) fn count(experiment: &dyn Experiment) -> u64 {
    let detours = experiment.settings().detours.as_ref();
    detours.map_or(0, |detours| detours.runs)
}

/// Takes the scenario's detours, if it has any.
pub(super) fn search(inquiry: &mut Inquiry<'_>, run_kind: &'static RunKind) -> Ending {
    let settings = inquiry.experiment.settings();
    let Some(detouring) = &settings.detours else {
        return Ok(());
    };
    let runs = detouring.runs * if inquiry.is_thorough { THOROUGH } else { 1 };
    let mut seen = Seen::default();
    for number in 1..=runs {
        if inquiry.work.is_used_up() {
            return Ok(());
        }
        if inquiry.work.skips_run() {
            continue;
        }
        let trial = run_kind.trial(number);
        let [choices] = trial.seeds(inquiry.salt);
        let random = &mut Random::from_seed(choices);
        let is_fresh =
            number <= FIRST || number.is_multiple_of(FRESH) || seen.singles.all.is_empty();
        let kinds = match random.chance(0.5) {
            true => &mut seen.singles,
            false => &mut seen.pairs,
        };
        let next = if is_fresh {
            let (fewest, most) = settings.sizes;
            let size = random.within(fewest as u64..most as u64 + 1);
            fresh(inquiry, trial, size as usize)
        } else {
            let kind = kinds.rare(0, random);
            turn(inquiry, &detouring.faults, kind, trial, random)
        };
        seen.take(inquiry, next, number, random)?;
    }
    let Some(size) = detouring.many_operations else {
        return Ok(());
    };
    // Only what a long run alone shows gets detours there, such as a checkpoint. Most designs have nothing of the kind.
    let (known, first) = (seen.singles.all.len(), inquiry.effort.detours + 1);
    for number in first..=first + runs / 8 {
        if inquiry.is_over_budget() {
            break;
        }
        let trial = run_kind.trial(number);
        let [choices] = trial.seeds(inquiry.salt);
        let random = &mut Random::from_seed(choices);
        let next = if number == first {
            fresh(inquiry, trial, size)
        } else if number - first <= TRIES * (seen.singles.all.len() - known) as u64 {
            let kind = seen.singles.rare(known, random);
            turn(inquiry, &detouring.faults, kind, trial, random)
        } else {
            break;
        };
        seen.take(inquiry, next, number, random)?;
    }
    Ok(())
}

impl Seen {
    /// Makes a run, and learns from its callbacks since that time.
    fn take(
        &mut self,
        inquiry: &mut Inquiry<'_>,
        (mut trail, since): (Trail, u64),
        number: u64,
        random: &mut Random,
    ) -> Ending {
        let run = Run::Detour { detour: number };
        let watch = Watch {
            sightings: (trail.depth < DEEPEST).then_some(since),
            ..Watch::default()
        };
        inquiry.effort.detours += 1;
        let outcome = inquiry.run_within_allowance(&trail.input, run, watch);
        trail.input = as_made(trail.input, &outcome);
        if outcome.failure.is_none() {
            inquiry.work.add_passed(&trail.input, &outcome);
            inquiry.coverage.add(&outcome);
        }
        match (outcome.failure, outcome.sightings) {
            (Some(failure), _) if failure.cause == Cause::Suite => {
                inquiry.note_unjudged(run, failure.text)?;
            }
            (Some(failure), _) => {
                let input = trail.input;
                return Err(Stop::Failed(Box::new(Found {
                    run,
                    input,
                    failure,
                    is_charted: false,
                })));
            }
            (None, Some(sightings)) => {
                let Sightings {
                    callbacks, sent, ..
                } = *sightings;
                trail.sent = sent;
                let trail = &Rc::new(trail);
                for seen in &callbacks {
                    let (example, pair) = ((trail, seen), combine(seen.signature, seen.before));
                    self.singles.learn(seen.signature, example, number, random);
                    self.pairs.learn(pair, example, number, random);
                }
            }
            (None, None) => {}
        }
        Ok(())
    }
}

/// Returns a run of the scenario without faults, and the time from which its callbacks count.
fn fresh(inquiry: &Inquiry<'_>, trial: Trial, size: usize) -> (Trail, u64) {
    let [_, random, workload] = trial.seeds(inquiry.salt);
    let settings = inquiry.experiment.settings();
    let input = Input {
        random,
        operations: inquiry.experiment.draw(size, workload),
        faults: FaultChoice::Given(Vec::new()),
        check_at: None,
        detour: None,
        safety_only: false,
    };
    let trail = Trail {
        input,
        episode: None,
        sent: Vec::new(),
        depth: 0,
    };
    (trail, settings.warm_up.max(1))
}

/// Returns a run that is like the example of `kind` up to its callback, and the time from which it differs.
fn turn(
    inquiry: &Inquiry<'_>,
    faults: &Faults,
    kind: &Kind,
    trial: Trial,
    random: &mut Random,
) -> (Trail, u64) {
    let (
        Kind {
            trail, sighting, ..
        },
        experiment,
    ) = (kind, inquiry.experiment);
    let earlier = trail.input.detour;
    let turn = Turn {
        earlier: trail.episode.as_ref(),
        sighting,
        sent: &trail.sent,
        nodes: experiment.settings().names.len(),
    };
    let (episode, calls) = faults.episode(&turn, random);
    let mut operations = trail.input.operations.clone();
    operations.retain(|operation| operation.at.as_micros() <= sighting.at);
    for (at, node) in calls {
        if let Some(request) = experiment.request(random, node, &operations) {
            operations.push(Operation {
                client: None,
                node,
                at: Time::from_micros(at),
                request,
            });
        }
    }
    let is_hit = episode.faults.iter().any(|(born, _)| *born == sighting.at);
    let left = Time::from_micros(sighting.at - u64::from(is_hit));
    // Without its later operations, the workload would end sooner, and the check would begin.
    let held_back = (!sighting.is_checking).then(|| Time::from_micros(sighting.at + 1));
    let [_, _, _, last_check] = trial.seeds(inquiry.salt);
    let input = Input {
        random: trail.input.random,
        operations,
        faults: FaultChoice::Given(episode.faults.iter().map(|it| it.1.clone()).collect()),
        check_at: earlier.map_or(held_back, |_| trail.input.check_at),
        detour: Some(Detour {
            at: earlier.map_or(left, |earlier| earlier.at.min(left)),
            mended: Time::from_micros(episode.mended),
            until: Time::from_micros(episode.until),
            random: last_check as u32,
        }),
        safety_only: false,
    };
    let trail = Trail {
        input,
        episode: Some(episode),
        sent: Vec::new(),
        depth: trail.depth + 1,
    };
    (trail, sighting.at + 1)
}

impl Kinds {
    /// Counts the kind of a callback, and may keep it as the example. Early ones are cheap to repeat and short to tell.
    fn learn(
        &mut self,
        signature: u64,
        example: (&Rc<Trail>, &Sighting),
        run: u64,
        random: &mut Random,
    ) {
        let (trail, sighting) = example;
        let index = *self.by_signature.entry(signature).or_insert(self.all.len());
        let Some(kind) = self.all.get_mut(index) else {
            self.all.push(Kind {
                runs: 1,
                latest: run,
                turns: 0,
                trail: Rc::clone(trail),
                sighting: sighting.clone(),
            });
            return;
        };
        if std::mem::replace(&mut kind.latest, run) != run {
            kind.runs += 1;
            let odds = if sighting.events < kind.sighting.events {
                3
            } else {
                12
            };
            if random.below(kind.runs.min(odds)) == 0 {
                (kind.trail, kind.sighting) = (Rc::clone(trail), sighting.clone());
            }
        }
    }

    /// Picks a kind from `first` on that was seldom seen and seldom tried. Several syncs in one callback make it more worth
    /// trying, and so do writes without a sync.
    fn rare(&mut self, first: usize, random: &mut Random) -> &Kind {
        let count = (self.all.len() - first) as u64;
        let rivals = [(); RIVALS].map(|()| first + random.below(count) as usize);
        let worn = |index: &usize| {
            let kind = &self.all[*index];
            let is_risky = kind.sighting.syncs.len() > 1 || kind.sighting.is_dirty;
            (kind.runs + 2 * kind.turns) * if is_risky { 1 } else { 3 }
        };
        let index = rivals.into_iter().min_by_key(worn).unwrap_or(0);
        self.all[index].turns += 1;
        &self.all[index]
    }
}
