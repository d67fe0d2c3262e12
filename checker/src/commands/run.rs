//! `run`: grades an exercise once.

use std::io::Write;

use super::deep::search_on;
use super::{chosen, offer, warn};
use crate::cli::{Format, RunArgs};
use crate::color::Color;
use crate::grading::{self, Graded, Settings};
use crate::progress;
use crate::report::{self, Bar, Next, Report};
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise};

/// Grades an exercise and prints the result in the chosen format.
///
/// # Errors
/// If the exercise does not exist, the course does not build, or progress cannot be read or written.
pub fn run(course: &Course, args: &RunArgs, color: Color, out: &mut dyn Write) -> Result<Exit> {
    // Read progress first, so that a malformed file is reported before the reader waits for a build.
    let exercise = chosen(
        course,
        args.exercise.as_deref(),
        &progress::read(&course.root)?,
    )?;
    let settings = Settings {
        seeds: args.seeds.or(course.grading.seeds),
        secret: args.fresh.then(grading::fresh_secret).transpose()?,
        color: color.stdout && args.format == Format::Text,
        ..Settings::new(&course.grading)
    };
    warn(course, exercise);
    let bar = Bar::new();
    let graded = grading::grade(&course.root, exercise, &settings, &|event| {
        bar.take_in(&event)
    })?;
    drop(bar);
    if args.seeds.is_none() && args.deep.is_none() {
        remember(course, exercise, &graded)?;
    }
    let report = Report {
        root: &course.root,
        exercise,
        graded: &graded,
        edition: course.edition,
        next: Next::Done,
    };
    if let (Some(seconds), Graded::Ran(results)) = (args.deep, &graded)
        && grading::exit(&graded) == Exit::AllPassed
    {
        return search_on(&report, results, settings, seconds, out);
    }
    let text = match args.format {
        Format::Text => report::text(&report) + &offer(course, exercise, &graded),
        Format::Json => report::json(&report),
        Format::Junit => report::junit(&report),
    };
    out.write_all(text.as_bytes())?;
    Ok(grading::exit(&graded))
}

/// Saves the result, unless the code does not compile. Results of runs with `--seeds` or `--deep` are not saved, because they
/// prove less or more than the course asks for.
fn remember(course: &Course, exercise: &Exercise, graded: &Graded) -> Result<()> {
    if let Graded::Ran(results) = graded {
        let (earned, _) = grading::points(results);
        progress::update(&course.root, |progress| {
            progress.attempted(exercise, earned)
        })?;
    }
    Ok(())
}
