//! `run --scenario`: runs one scenario, or one of the reader's own tests. It changes no progress.

use std::io::Write;
use std::slice;

use super::settings;
use crate::cli::{Format, RunArgs};
use crate::color::Color;
use crate::commands::{chosen, destination, warn};
use crate::report::{self, Bar, Next, Report};
use crate::{progress, shared_crates};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Course;
use runner::grading::{self, Build, Graded, OwnTest, cancellable};
use runner::interface::with_required_edits;
use runner::processes::block_on;

/// Runs the scenario or test with this name, and prints the result in the chosen format.
///
/// # Errors
/// If the exercise or the scenario does not exist, or the course does not build.
pub fn run_scenario(
    course: &Course,
    args: &RunArgs,
    name: &str,
    color: Color,
    out: &mut dyn Write,
) -> Result<Exit> {
    let root = &course.root;
    let exercise = match &args.exercise {
        Some(name) => destination(course, name)?,
        None => chosen(course, None, &progress::read(root)?)?,
    };
    let own_test = OwnTest::named(exercise, Some(name), None)?;
    let with_own_test = own_test.as_ref().map(|test| test.exercise(exercise));
    let (exercise, scenario) = match &with_own_test {
        Some(exercise) => (exercise, &exercise.scenarios[0]),
        None => (exercise, course::select_scenario(exercise, name)?),
    };

    let settings = settings(course, args, color)?;
    shared_crates::synchronize(course, exercise)?;
    warn(course, exercise);
    let bar = Bar::new();
    let show = |event| bar.take_in(&event);
    let build = match &own_test {
        Some(test) => block_on(test.build(root, &[], settings.color, &show))??,
        None => grading::build(root, &exercise.id, settings.color, &show)?,
    };
    let graded = match build {
        Build::Ready { suite } => {
            let scenarios = slice::from_ref(scenario);
            block_on(cancellable::grade_built(
                root, exercise, &suite, scenarios, &settings, &show,
            ))?
        }
        Build::DoesNotCompile { messages } => Graded::DoesNotCompile {
            messages: with_required_edits(root, exercise, messages),
        },
        Build::Broken { messages } => return Err(Error::DoesNotBuild { messages }),
    };
    drop(bar);
    if let Some(test) = &own_test {
        test.expect_verdict(&graded)?;
    }

    let report = Report {
        root,
        exercise,
        graded: &graded,
        edition: course.edition,
        next: Next::Done,
    };
    let text = match args.format {
        Format::Text => report::one_scenario(&report),
        Format::Json => report::json(&report),
        Format::Junit => report::junit(&report),
    };
    out.write_all(text.as_bytes())?;
    Ok(grading::exit(&graded))
}
