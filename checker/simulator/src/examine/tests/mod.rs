//! The examination as a whole, on nodes that are broken in ways we know.

mod analysis;
mod any_design;
mod assertions;
mod budgets;
mod charts;
mod combined;
mod confirmation;
mod connections;
mod deadlines;
mod dense;
mod detours;
mod edited_plans;
mod evidence;
mod explored;
mod extended;
mod extremes;
mod generated;
mod in_place;
mod journal;
mod long_runs;
mod machine_losses;
mod nodes;
mod outcomes;
mod overload;
mod overtaking;
mod panic_sites;
mod peeks;
pub(super) mod quorum;
mod rare_moments;
mod replays;
mod requests;
mod scripts;
mod simplified;
mod standard;
mod time_and_faults;
mod torn_writes;
mod undecided;
mod untested;
mod waste;
mod what_if;
mod written;

use super::experiment::{FaultChoice, Input, Watch};
use super::inquiry::Inquiry;
use super::shrink::{Goal, shrink};
use super::{Experiment, Outcome};
use super::{Order, Which, examine};
use crate::basics::salt::Salt;
use crate::plan::Plan;
use crate::record::{Effort, Run, Story, Verdict};

const SALT: Salt = Salt::Open(7);

pub(super) fn verdict(experiment: &dyn Experiment) -> (Verdict, Effort) {
    let order = Order {
        which: Which::All { seeds: None },
        salt: SALT,
        is_untrusted: false,
    };
    examine(experiment, &order, &mut |_| {}, None)
}

/// The smallest input that fails for the same cause.
fn shrunk(experiment: &dyn Experiment, input: Input) -> Input {
    let failure = experiment.run(&input, Watch::default()).failure.unwrap();
    let order = Order {
        which: Which::All { seeds: None },
        salt: SALT,
        is_untrusted: false,
    };
    let progress = &mut |_| {};
    let inquiry = &mut Inquiry::new(experiment, &order, 1, progress, None);
    shrink(inquiry, Run::Plan, input, Goal::Failure(failure.cause))
}

/// The verdict of fewer or more seeds than the scenario's own number.
fn verdict_of_seeds(experiment: &dyn Experiment, seeds: u64) -> Verdict {
    let order = Order {
        which: Which::All { seeds: Some(seeds) },
        salt: SALT,
        is_untrusted: false,
    };
    examine(experiment, &order, &mut |_| {}, None).0
}

/// The verdict of one seed.
fn verdict_of_seed(experiment: &dyn Experiment, seed: u64) -> Verdict {
    let order = Order {
        which: Which::Seed(seed),
        salt: SALT,
        is_untrusted: false,
    };
    examine(experiment, &order, &mut |_| {}, None).0
}

fn replay(experiment: &dyn Experiment, plan: Plan) -> Verdict {
    let order = Order {
        which: Which::Plan(plan),
        salt: SALT,
        is_untrusted: false,
    };
    examine(experiment, &order, &mut |_| {}, None).0
}

fn broken(experiment: &dyn Experiment) -> Story {
    match verdict(experiment).0 {
        Verdict::Broken(story) => story,
        other => panic!("it should have been broken, but was: {other}"),
    }
}

fn panicked(experiment: &dyn Experiment) -> Story {
    match verdict(experiment).0 {
        Verdict::Crashed(story) => story,
        other => panic!("a node should have panicked, but the verdict was: {other}"),
    }
}

/// One run with the faults that this seed draws.
fn seeded(experiment: &dyn Experiment, seed: u64) -> (Input, Outcome) {
    let operations = experiment.draw(experiment.settings().size(seed), seed);
    let input = Input {
        random: seed,
        operations,
        faults: FaultChoice::Seeded(seed),
        check_at: None,
        detour: None,
        safety_only: false,
    };
    let outcome = experiment.run(
        &input,
        Watch {
            faults: true,
            ..Watch::default()
        },
    );
    (input, outcome)
}
