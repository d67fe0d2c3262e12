//! Runs the suite on probes and mutants, and the deep search on the survivors.

use std::cell::Cell;
use std::fs;
use std::mem;
use std::path::PathBuf;
use std::slice;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use super::build::{Built, Mutant, unsound};
use super::design::Design;
use super::probe::Lines;
use crate::variants::Program;
use checker::program::meanwhile;
use course::error::Result;
use course::model::Course;
use runner::grading::Outcome;
use runner::grading::deep::{self, DeepFailure, Depth};
use runner::pool;
use runner::processes::failed;
use runner::scratch::write_if_changed;
use story::text::count;

/// How many times longer than its design a mutant may take. Some multiply their messages, and would run for minutes.
const SLOWER: u32 = 5;

/// What the probe of a design has shown.
pub struct Probed {
    /// The lines that no scenario reaches.
    pub unreached: Vec<Lines>,
    /// The time of each scenario.
    took: Vec<Duration>,
}

/// What became of a mutant.
pub enum Fate {
    /// A scenario fails it on the usual seeds.
    Caught,
    /// Its suite was stopped before any scenario had failed.
    TooSlow,
    /// Nothing fails it.
    Survives {
        /// Whether the deep search ended before it had tried every scenario.
        is_cut_short: bool,
    },
    /// Only the deep search fails it.
    Hole {
        /// The failure.
        found: Box<DeepFailure>,
        /// The file with its code.
        file: PathBuf,
        /// Whether the design without the change fails there, too.
        is_inherited: bool,
    },
}

/// Runs the probes of the designs.
///
/// # Errors
/// If a design fails, because then every mutant would seem caught.
pub fn designs(designs: &[Design], built: &Built) -> Result<Vec<Probed>> {
    let pairs: Vec<_> = designs.iter().zip(&built.probes).collect();
    let all = count(pairs.len() as u64, "design");
    meanwhile(&format!("Running the suite on {all}."));
    pool::map(&pairs, |(design, probe)| {
        // Marks that stay would count as reached. There are none the first time.
        let _ = fs::remove_dir_all(&design.folder);
        fs::create_dir_all(&design.folder)
            .map_err(|error| failed(&format!("create {}", design.folder.display()), error))?;
        let mut took = Vec::new();
        for scenario in &design.variant.exercise.scenarios {
            let begun = Instant::now();
            let runs =
                probe.run_own(slice::from_ref(scenario), |options| options.shrinks = false)?;
            if !runs[0].has_passed() {
                return Err(unsound(design, "pass"));
            }
            took.push(begun.elapsed());
        }
        let unreached = design.probe.unreached(&design.folder);
        Ok(Probed { unreached, took })
    })
}

/// Grades the mutants, and searches each survivor for up to `limit`.
///
/// # Errors
/// If the reader interrupts it, or if the file of a hole cannot be written.
pub fn mutants<'d>(
    course: &Course,
    designs: &[Design],
    built: &Built<'d>,
    probed: &[Probed],
    limit: Duration,
) -> Result<Vec<(Mutant<'d>, Fate)>> {
    let exercise = designs[0].variant.exercise;
    let all = count(built.mutants.len() as u64, "mutant");
    meanwhile(&format!("Running the suite on {all}."));
    let catches: Vec<_> = exercise
        .scenarios
        .iter()
        .map(|_| AtomicU32::new(0))
        .collect();
    pool::map(&built.mutants, |(mutant, program)| {
        match passes(course, program, &probed[mutant.design].took, &catches)? {
            Some(true) => {}
            Some(false) => return Ok((*mutant, Fate::Caught)),
            None => return Ok((*mutant, Fate::TooSlow)),
        }
        if limit.is_zero() {
            let is_cut_short = false;
            return Ok((*mutant, Fate::Survives { is_cut_short }));
        }
        let (design, line) = (&designs[mutant.design], mutant.change.line);
        let (name, line) = (design.variant.name(), design.lines(line, line));
        meanwhile(&format!("Searching deeper for a survivor: {name}:{line}."));
        let depth = Cell::new(Depth::default());
        let found = program.search(limit, &|reached| depth.set(reached))?;
        let is_verdict = |it: &DeepFailure| !matches!(it.result.outcome, Outcome::NoVerdict { .. });
        let Some(found) = found.filter(is_verdict) else {
            let is_cut_short = depth.get().rounds == 0;
            return Ok((*mutant, Fate::Survives { is_cut_short }));
        };
        let mut failing = exercise.scenarios.clone();
        failing.retain(|scenario| scenario.test == found.result.test);
        let original = &built.originals[mutant.design];
        let again = original.run_own(&failing, |options| deep::round(options, &found.secret))?;
        let file = design.folder.join(format!("hole-{}.rs", mutant.number));
        write_if_changed(&file, program.variant.code.as_bytes())?;
        let hole = Fate::Hole {
            found: Box::new(found),
            file,
            is_inherited: again.iter().any(|it| it.result.outcome != Outcome::Passed),
        };
        Ok((*mutant, hole))
    })
}

/// Runs scenarios until one fails. `None` if none has failed, but one took too long. `took` has the design's time for each
/// scenario, and `catches` how many mutants each has caught.
fn passes(
    course: &Course,
    program: &Program,
    took: &[Duration],
    catches: &[AtomicU32],
) -> Result<Option<bool>> {
    let mut left: Vec<usize> = (0..took.len()).collect();
    left.sort_by_cached_key(|&it| took[it] / (1 + catches[it].load(Ordering::Relaxed)));
    // Many mutants loop forever, so they get only the patience that a reader gets.
    let patience = course.grading.patience;
    let mut passed = Vec::new();
    // A mutant that is slow in one scenario often fails another at once, so all of them get a short turn first.
    for extra in [patience / 10, SLOWER * patience] {
        for index in mem::take(&mut left) {
            let scenario = &program.variant.exercise.scenarios[index];
            match program.run_own_within(scenario, patience, SLOWER * took[index] + extra)? {
                Some(own) if own.has_passed() => passed.push((scenario, own)),
                Some(_) => {
                    catches[index].fetch_add(1, Ordering::Relaxed);
                    return Ok(Some(false));
                }
                None if extra > patience => return Ok(None),
                None => left.push(index),
            }
        }
    }

    // These need no time limit: a mutant that gets here is not much slower than its design.
    for (scenario, own) in passed {
        let runs = program.run_extended(slice::from_ref(scenario), vec![own], |options| {
            options.shrinks = false;
            options.patience = patience;
        })?;
        if !runs[0].has_passed() {
            return Ok(Some(false));
        }
    }
    Ok(Some(true))
}
