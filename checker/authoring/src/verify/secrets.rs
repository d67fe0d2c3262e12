//! Measures how rare the known bugs are: which run of a suite finds each of them, with many secrets.
//!
//! The seeds decide which runs a verdict is based on. If a bug is found only by luck, some learners get a wrong
//! verdict. So every bug should be found with every secret, and usually long before the last run.

use std::cmp::Reverse;
use std::io::Write;

use colored::Colorize;
use simulator::record::{Effort, Extent, Run};

use super::judge::{Caught, caught};
use crate::variants::{self, Program, Variant};
use checker::program::meanwhile;
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise, Scenario};
use runner::grading::{Outcome, ScenarioResult};
use runner::pool;
use story::text::count;

/// The percentage of secrets with which a bug must be found soon.
const MOST: usize = 95;
/// A bug is found soon if it takes less than this part of the budget, in thousandths.
const SOON: u64 = 333;

/// The number of secrets after which only the best scenario goes on, as long as it finds the bug soon.
const TRIAL: u32 = 3;

/// How one scenario searches for one wrong implementation.
struct Search {
    scenario: Scenario,
    /// The runs that the scenario makes if it finds nothing.
    budget: Effort,
    /// The number of secrets so far.
    secrets: u32,
    /// For each secret with which the bug was found, the run that found it; sorted.
    found: Vec<Found>,
    /// The number of secrets with which a call never returned.
    hangs: u32,
}

impl Search {
    /// Goes on until this many secrets have been tried, unless the bug always hangs: each time takes many seconds.
    fn extend(
        &mut self,
        secrets: u32,
        run: impl Fn(&Scenario, u32) -> Result<ScenarioResult>,
    ) -> Result<()> {
        while !self.is_over(secrets) {
            let result = run(&self.scenario, self.secrets)?;
            self.hangs += u32::from(matches!(result.outcome, Outcome::NeverReturns(_)));
            self.found.extend(Found::of(&result, &self.budget));
            self.secrets += 1;
        }
        self.found.sort_unstable();
        Ok(())
    }

    fn is_over(&self, secrets: u32) -> bool {
        self.secrets >= secrets || (self.hangs, self.secrets) == (TRIAL, TRIAL)
    }

    /// The run by which the bug was found with [`MOST`] percent of the secrets; `None` if fewer found it at all.
    fn most_by(&self) -> Option<Found> {
        let most = (self.secrets as usize * MOST).div_ceil(100);
        self.found.get(most.max(1) - 1).copied()
    }

    /// Whether the bug was found with every secret, and usually soon.
    fn is_good(&self) -> bool {
        let is_soon = |by: Found| by.spent < SOON;
        self.found.len() == self.secrets as usize && self.most_by().is_some_and(is_soon)
    }

    /// The best search has the smallest rank.
    fn rank(&self) -> impl Ord + use<> {
        // An exploration takes as long as thousands of runs.
        let is_slow = self.most_by().is_some_and(|by| by.run.is_none());
        (
            !self.is_good(),
            Reverse(self.found.len()),
            is_slow,
            self.most_by(),
        )
    }
}

/// When a bug was found.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Found {
    /// The part of the budget that was spent in vain, in thousandths.
    spent: u64,
    /// What the budget counts, the number that found the bug, and the budget. `None` if luck has no part in it: a complete
    /// exploration found the bug, a script, or a judgment of all runs together.
    run: Option<(&'static str, u64, u64)>,
}

impl Found {
    fn of(result: &ScenarioResult, budget: &Effort) -> Option<Found> {
        let found_by = match caught(&result.outcome) {
            Caught::Not => return None,
            Caught::With(story) => Some(story.run),
            Caught::Without(_) => None,
        };
        let effort = &result.effort;
        let run = match found_by {
            Some(Run::Explored { state }) => budget
                .explored
                .filter(|explored| explored.extent != Extent::Everything)
                .map(|explored| ("state", state.max(1), explored.states)),
            Some(Run::Detour { detour }) => Some(("detour", detour, budget.detours)),
            Some(Run::Example | Run::Plan | Run::Script) => None,
            // The search went on, so this run is only the example of a cost that is too high on average.
            Some(Run::Seed { seed, .. }) if seed < effort.seeds => None,
            Some(Run::Schedule { schedule: number } | Run::Trial { trial: number })
                if number < effort.schedules =>
            {
                None
            }
            _ => Some(("run", runs(effort).max(1), runs(budget))),
        };
        let spent = run.map_or(0, |(_, number, of)| (number - 1) * 1_000 / of.max(1));
        Some(Found { spent, run })
    }
}

fn runs(effort: &Effort) -> u64 {
    effort.schedules + effort.seeds
}

/// Lists for every wrong implementation in which run its best scenario finds it, with this many secrets.
///
/// # Errors
/// If cargo cannot be used, or the output cannot be written.
pub fn run(
    course: &Course,
    exercises: &[&Exercise],
    secrets: u32,
    out: &mut dyn Write,
) -> Result<Exit> {
    let mut variants = Vec::new();
    for exercise in exercises {
        variants.push(Variant::solution(course, exercise)?);
        variants.extend(Variant::all_wrong(course, exercise)?);
    }
    let programs = variants::programs(course, variants)?;
    meanwhile(&format!(
        "Searching for {} with {}.",
        count((programs.len() - exercises.len()) as u64, "bug"),
        count(secrets, "secret")
    ));
    let mut rare = 0;
    let mine = programs.chunk_by(|one, other| one.variant.exercise.id == other.variant.exercise.id);
    for (solution, wrong) in mine.filter_map(<[_]>::split_first) {
        let exercise = solution.variant.exercise;
        writeln!(out, "{}", exercise.id.bold())?;
        let solved = pool::map(&exercise.scenarios, |scenario| {
            solution.run_one(scenario, |options| options.shrinks = false)
        })?;
        let searched = pool::map(wrong, |program| best_search(program, &solved, secrets))?;
        for (program, search) in wrong.iter().zip(searched) {
            if let Some(search) = search {
                tell(&program.variant, &search, out)?;
                rare += u64::from(!search.is_good());
            }
        }
        writeln!(out)?;
    }
    if rare == 0 {
        writeln!(
            out,
            "Every bug is found with every secret, and usually early."
        )?;
        return Ok(Exit::AllPassed);
    }
    writeln!(
        out,
        "{} found too rarely or too late. Make the workload or the faults of a scenario trigger {} more often.",
        match rare {
            1 => "1 bug is".to_owned(),
            _ => format!("{rare} bugs are"),
        },
        if rare == 1 { "it" } else { "them" }
    )?;
    Ok(Exit::CourseBroken)
}

/// Prints one line: how often the bug was found, and by which run.
fn tell(variant: &Variant, search: &Search, out: &mut dyn Write) -> Result<()> {
    let sign = if search.is_good() {
        "✓".green()
    } else {
        "✗".red()
    };
    let Search {
        budget, secrets, ..
    } = search;
    let when = match search.most_by() {
        Some(Found {
            run: Some((kind, number, of)),
            ..
        }) => format!("usually by {kind} {number} of {of}"),
        Some(_) => "whatever the number of runs".to_owned(),
        None => format!("in {} runs each", runs(budget)),
    };
    let (found, name, scenario) = (search.found.len(), variant.name(), &search.scenario.test);
    writeln!(
        out,
        "  {sign} {found:3} of {secrets} secrets, {when}: {name} ({scenario})"
    )?;
    Ok(())
}

/// Searches for a wrong implementation with the scenarios that must catch it, until one of them is good enough. `solved`
/// has the results of the solution, which makes all runs.
fn best_search(
    program: &Program,
    solved: &[ScenarioResult],
    secrets: u32,
) -> Result<Option<Search>> {
    let run = |scenario: &Scenario, secret: u32| {
        program.run_one(scenario, |options| {
            options.shrinks = false;
            options.secret = Some(format!("secret {secret}"));
        })
    };
    let mut searches = Vec::new();
    for scenario in program.variant.scenarios() {
        let solved = solved.iter().find(|result| result.test == scenario.test);
        let mut search = Search {
            scenario,
            budget: solved.map(|result| result.effort).unwrap_or_default(),
            secrets: 0,
            found: Vec::new(),
            hangs: 0,
        };
        search.extend(TRIAL.min(secrets), run)?;
        searches.push(search);
    }
    searches.sort_by_key(Search::rank);
    for (place, search) in searches.iter_mut().enumerate() {
        // A scenario that has missed the bug once cannot be good enough.
        if place == 0 || search.found.len() == search.secrets as usize {
            search.extend(secrets, run)?;
        }
        if search.is_good() {
            break;
        }
    }
    searches.retain(|search| search.is_over(secrets));
    Ok(searches.into_iter().min_by_key(Search::rank))
}
