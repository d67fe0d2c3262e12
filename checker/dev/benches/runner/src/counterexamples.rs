//! How long it takes to find and shrink a counterexample, for every wrong implementation.

use std::path::Path;
use std::time::{Duration, Instant};

use authoring::variants::{self, Variant};
use authoring::verify::judge::{Caught, caught};

use crate::measure::{Result, median};
use crate::table::Table;

const ROUNDS: usize = 3;
const LONGEST: Duration = Duration::from_secs(1);

/// Measures it for the exercise with this name, or for all.
///
/// # Errors
/// If something does not build.
pub fn measure(root: &Path, exercise: Option<&str>, table: &mut Table) -> Result<()> {
    let course = course::read(root)?;
    let exercises = match exercise {
        Some(name) => vec![course::select(&course, name)?],
        None => course.exercises().collect(),
    };
    let mut wrong = Vec::new();
    for exercise in exercises {
        wrong.extend(Variant::all_wrong(&course, exercise)?);
    }
    let (mut all, mut faults, mut operations) = (Vec::new(), Vec::new(), Vec::new());
    for program in variants::programs(&course, wrong)? {
        for scenario in program.variant.scenarios() {
            let name = format!("  {} · {}", program.variant.package, scenario.test);
            let timed = || -> Result<_> {
                let start = Instant::now();
                let result = program.run_one(&scenario, |_| {})?;
                Ok((start.elapsed(), result))
            };
            let (first, result) = timed()?;
            let Caught::With(story) = caught(&result.outcome) else {
                table.figure(name, result.outcome.kind().words());
                continue;
            };
            let mut times = vec![first];
            for _ in 1..ROUNDS {
                times.push(timed()?.0);
            }
            let took = median(times).unwrap_or(first);
            let told = format!(
                "{} ms, {} faults, {} operations, {} shrinks",
                took.as_millis(),
                story.faults.len(),
                story.operations.len(),
                result.effort.shrinks
            );
            table.figure(name, told);
            all.push(took);
            faults.push(story.faults.len());
            operations.push(story.operations.len());
        }
    }
    let slowest = all.iter().max().copied().unwrap_or_default();
    table.promise(
        format!("{} counterexamples, found and shrunk, slowest", all.len()),
        format!("{} ms", slowest.as_millis()),
        "at most 1 s",
        slowest <= LONGEST,
    );
    table.figure(
        "their size, median and largest",
        format!(
            "{}/{} faults, {}/{} operations",
            median(faults.clone()).unwrap_or(0),
            faults.iter().max().unwrap_or(&0),
            median(operations.clone()).unwrap_or(0),
            operations.iter().max().unwrap_or(&0)
        ),
    );
    Ok(())
}
