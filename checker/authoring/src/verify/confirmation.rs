//! Checks that a solution passes its confirmation, as a student's work must in a class.

use checker::program::meanwhile;
use course::error::{Error, Result};
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use runner::grading::{Outcome, story};
use runner::pool;
use runner::stub::without_api_path;
use sandbox::compile::{Build, Sources, Stop};
use sandbox::confirmation::{Judge, Unconfirmable};
use sandbox::time_limit::TimeLimit;
use sandbox::toolchain::{Toolchain, boundary_folder};

use super::check::{Checks, Found, Line, failed, line};

const NAME: &str = "confirmation";

/// Adds a line to the checks of each exercise that a class can be graded on.
pub fn check_all(course: &Course, checks: &mut [Checks]) -> Result<()> {
    let mut checks = Vec::from_iter(checks.iter_mut());
    let has_judges = cfg!(unix) && boundary_folder(course).is_some();
    // Only Unix has judges, and only a suite that uses the simulator can be one.
    checks.retain(|checks| {
        has_judges
            && checks.lines.iter().all(|line| !line.failed())
            && uses_simulator(checks.exercise)
    });
    if checks.is_empty() {
        return Ok(());
    }

    meanwhile("Confirming the solutions, with a process for each node.");
    let exercises = Vec::from_iter(checks.iter().map(|checks| checks.exercise));
    let toolchain = Toolchain::at_home(course, &exercises)?;
    let lines = pool::map(&exercises, |exercise| check(course, &toolchain, exercise))?;
    for (checks, line) in checks.into_iter().zip(lines) {
        checks.lines.push(line);
    }
    Ok(())
}

fn uses_simulator(exercise: &Exercise) -> bool {
    let manifest = std::fs::read_to_string(exercise.folder.join("Cargo.toml")).unwrap_or_default();
    let dependencies = manifest
        .parse()
        .map(|manifest| runner::rustc::dependencies(&manifest));
    dependencies.is_ok_and(|names| names.iter().any(|name| name == "simulator"))
}

fn check(course: &Course, toolchain: &Toolchain, exercise: &Exercise) -> Result<Line> {
    let material = toolchain.material(course, exercise)?;
    let judge = match Judge::of(course, toolchain, exercise, &material)? {
        Ok(judge) => judge,
        // Readers lose nothing by it, and `grade` does not go on in silence.
        Err(Unconfirmable(reason)) => {
            let consequence =
                "it has none, so `grade` refuses it unless `course.toml` allows that:";
            let reasons = [consequence].into_iter().chain(reason.split('\n'));
            return Ok(Line {
                name: NAME.to_owned(),
                found: Found::Warns(reasons.map(str::to_owned).collect()),
            });
        }
    };

    let advice = "Check that you can write to the temporary folder.";
    let tree =
        tempfile::tempdir().map_err(|error| Error::system("create a folder", error, advice))?;
    let build = Build::new(toolchain, exercise, &material, tree.path(), None);
    let solution = without_api_path(&Inlined::solution(exercise)?.source.text);
    let confirmation = match judge.prepare(build, Sources::single(&solution)) {
        Ok(confirmation) => confirmation,
        Err(Stop::System(error)) => return Err(error),
        Err(stop) => return Ok(failed(NAME, stop.words())),
    };

    let mut reasons = Vec::new();
    for scenario in &exercise.scenarios {
        let result = confirmation.run(course, scenario, None, TimeLimit::default())?;
        if result.outcome != Outcome::Passed {
            let headline = match (&result.outcome, story(&result.outcome)) {
                (_, Some(story)) => story.broken.lines().next().unwrap_or_default(),
                (Outcome::NoVerdict { reason }, None) => reason,
                (other, None) => other.kind().words(),
            };
            reasons.push(format!(
                "the solution fails `{}` when each node is a process of its own: {headline}",
                scenario.test
            ));
        }
    }
    Ok(line(
        NAME,
        reasons,
        "the solution passes with a process for each node",
    ))
}
