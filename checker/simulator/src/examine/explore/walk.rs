//! Samples an exploration with random paths. A confirmation cannot copy or compare its nodes, and
//! must not believe a student's `Hash`.

use super::progress::{Progress, ignore, settle};
use super::realize::realize;
use super::steps::{Step, steps, take};
use super::{attempt, workload};
use crate::basics::random::Random;
use crate::examine::experiment::{Explorable, Input, Settings, Watch};
use crate::examine::inquiry::{Ending, Inquiry};

/// After this many steps, the remaining events take their usual course.
const LONGEST: usize = 500;

/// The number of the seed that chooses the steps.
const SEED: u64 = 303;

/// Takes random paths within the scenario's scope, if it has one, until the budget is spent.
pub(crate) fn walk(inquiry: &mut Inquiry<'_>) -> Ending {
    let experiment = inquiry.experiment;
    let Some(explorable) = experiment.explorable() else {
        return Ok(());
    };
    let scope = explorable.scope();
    let mut random = Random::from_seed(inquiry.salt.seed(SEED));

    for number in (1..=scope.workloads).cycle() {
        if inquiry.is_over_budget() {
            break;
        }
        let input = workload(inquiry, &scope, number);
        let settings = experiment.settings();
        let (path, has_failed) = random_path(&*explorable, settings, &input, &mut random);
        inquiry.work.spent += 1 + path.len() as u64;

        if has_failed {
            let run = inquiry.next_trial();
            inquiry.try_twice(run, realize(&*explorable, &settings.suite, &input, &path))?;
        }
    }
    Ok(())
}

/// Takes one random path. Returns it, and whether it breaks a promise.
fn random_path(
    explorable: &dyn Explorable,
    settings: &Settings,
    input: &Input,
    random: &mut Random,
) -> (Vec<Step>, bool) {
    let (scope, suite) = (explorable.scope(), &settings.suite);
    let (mut path, mut progress) = (Vec::new(), Progress::default());
    let mut world = explorable.world(input, Watch::default());
    let mut failure = attempt(suite, &mut world, |world| explorable.start(world, input));

    while failure.is_none() {
        (world, failure) = explorable.holds(world);
        if failure.is_some() {
            break;
        }

        let possible = steps(&world, &progress, &scope, settings);
        let has_ended = possible.is_empty() || !world.clients.have_unfinished_calls();
        if has_ended || path.len() == LONGEST {
            settle(&mut world, &progress, &mut ignore);
            return (path, explorable.conclude(world).1.is_some());
        }

        let step = *random.pick(&possible);
        path.push(step);
        failure = attempt(suite, &mut world, |world| {
            take(world, &mut progress, step, &mut ignore)
        });
    }
    (path, true)
}
