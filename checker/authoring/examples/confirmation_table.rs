//! Measures confirmation alone: what a forger still loses if the first step always says "passed".
//!
//! `cargo run -p authoring --example confirmation_table -- right|wrong ONE-IN EXERCISE…`
//!
//! `right` confirms the right designs, which must all pass. `wrong` confirms the planted bugs, each
//! in the scenarios that its patch names. Both take one in `ONE-IN`, by the hash of their names.

use std::env;
use std::process::ExitCode;
use std::time::Instant;

use authoring::variants::{Kind, Variant};
use checker::cli::Appearance;
use checker::color::When;
use course::error::{Error, Result};
use course::exit::Exit;
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use formats::hash::fnv;
use runner::grading::Outcome;
use runner::pool;
use sandbox::compile::{Build, Sources, course_fault};
use sandbox::confirmation::Judge;
use sandbox::time_limit::TimeLimit;
use sandbox::toolchain::Toolchain;

const USAGE: &str = "give `right` or `wrong`, a number, then exercises";
const SECRET: &str = "not the usual seeds";

fn main() -> ExitCode {
    let appearance = Appearance {
        color: When::Auto,
        plain: false,
    };
    checker::program::run(appearance, |_| {
        let arguments = Vec::from_iter(env::args().skip(1));
        let usage = || Error::Usage(USAGE.to_owned());
        let [which, one_in, ids @ ..] = arguments.as_slice() else {
            return Err(usage());
        };
        let one_in: u64 = one_in.parse().ok().filter(|it| *it > 0).ok_or_else(usage)?;

        let course = course::read(&course::find_root()?)?;
        let exercises = ids.iter().map(|id| course::select(&course, id));
        let exercises = exercises.collect::<Result<Vec<_>>>()?;
        let toolchain = Toolchain::at_home(&course, &exercises)?;

        let passes = pool::map(&exercises, |exercise| {
            let mut variants = match which.as_str() {
                "right" => right_designs(exercise)?,
                "wrong" => Variant::all_wrong(&course, exercise)?,
                _ => return Err(usage()),
            };
            variants
                .retain(|variant| (fnv(variant.package.as_bytes()) >> 32).is_multiple_of(one_in));
            confirm(&course, &toolchain, exercise, &variants)
        })?
        .concat();

        let passed = passes.iter().filter(|passes| **passes).count();
        println!("{passed} of {} passed their confirmation", passes.len());
        Ok(Exit::AllPassed)
    })
}

fn right_designs(exercise: &Exercise) -> Result<Vec<Variant<'_>>> {
    let mut designs = Vec::new();
    for file in exercise.other_designs() {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let code = Inlined::read(exercise, &file)?.source;
        designs.push(Variant::new(exercise, Kind::Right, &name, &code.text));
    }
    Ok(designs)
}

/// Prints a line for each variant, and returns whether it has passed.
fn confirm(
    course: &Course,
    toolchain: &Toolchain,
    exercise: &Exercise,
    variants: &[Variant],
) -> Result<Vec<bool>> {
    let material = toolchain.material(course, exercise)?;
    let Ok(judge) = Judge::of(course, toolchain, exercise, &material)? else {
        println!("{}: no confirmation", exercise.id);
        return Ok(Vec::new());
    };

    let mut passes = Vec::new();
    for variant in variants {
        let tree = tempfile::tempdir()?;
        let build = Build::new(toolchain, exercise, &material, tree.path(), None);
        let confirmation = judge.prepare(build, Sources::single(&variant.code));
        let confirmation = confirmation.map_err(course_fault)?.without_shrinking();

        let (began, mut outcome) = (Instant::now(), Outcome::Passed);
        for scenario in variant.scenarios() {
            if outcome == Outcome::Passed {
                let secret = Some(SECRET.to_owned());
                outcome = confirmation
                    .run(course, &scenario, secret, TimeLimit::default())?
                    .outcome;
            }
        }

        let (name, seconds) = (variant.name(), began.elapsed().as_secs_f32());
        println!(
            "{} {name}, {seconds:.1} s: {}",
            exercise.id,
            outcome.kind().words()
        );
        passes.push(outcome == Outcome::Passed);
    }
    Ok(passes)
}
