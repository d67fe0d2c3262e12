//! Measures each kind of run in the standard scenarios: which planted bugs it catches, at what cost, and which only it catches.
//!
//! `cargo run -p authoring --example search_table -- tuning|judging EXERCISE…`
//!
//! The bugs are split by the hash of their names. Tune the search with the first half, and report the second.
//!
//! Delete a kind only if it catches nothing alone in either half, and the simulator's own tests
//! pass without it. Those tests have bugs that no exercise plants, such as a session that expires
//! after five minutes. Deleting one of the kinds that share the seeds would also change the runs
//! that a class's secret gives. Systematic and plain random runs catch the fewest bugs per event,
//! so cut them first if a standard scenario is too slow.

use std::env;
use std::process::ExitCode;

use authoring::variants::{self, Program, Variant};
use authoring::verify::standard::standard_scenarios;
use checker::cli::Appearance;
use checker::color::When;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise, Scenario};
use formats::hash::fnv;
use runner::grading::Outcome;
use runner::pool;
use simulator::run_kinds;

const USAGE: &str = "give `tuning` or `judging`, then exercises";

/// What one kind of run has cost and found.
#[derive(Default)]
struct Row {
    /// The events that it takes with the solutions.
    events: u64,
    caught: usize,
    /// The bugs that no other kind catches.
    alone: Vec<String>,
}

#[derive(Default)]
struct Table {
    rows: Vec<Row>,
    bugs: usize,
    missed: usize,
}

fn main() -> ExitCode {
    let appearance = Appearance {
        color: When::Auto,
        plain: false,
    };
    checker::program::run(appearance, |_| {
        let half = match env::args().nth(1).as_deref() {
            Some("tuning") => 0,
            Some("judging") => 1,
            _ => return Err(Error::Usage(USAGE.to_owned())),
        };
        let course = course::read(&course::find_root()?)?;
        let mut table = Table::default();
        table.rows.resize_with(run_kinds().len(), Row::default);
        for id in env::args().skip(2) {
            table.measure(&course, course::select(&course, &id)?, half)?;
        }
        table.print();
        Ok(Exit::AllPassed)
    })
}

impl Table {
    fn measure(&mut self, course: &Course, exercise: &Exercise, half: u64) -> Result<()> {
        // All bugs are built, because `verify` shares that batch.
        let mut all = vec![Variant::solution(course, exercise)?];
        all.extend(Variant::all_wrong(course, exercise)?);
        let mut bugs = variants::programs(course, all)?;
        let solution = bugs.remove(0);
        let scenarios = standard_scenarios(&solution)?;
        bugs.retain(|bug| (fnv(bug.variant.slug.as_bytes()) >> 32) % 2 == half);

        let costs = pool::map(&run_kinds(), |kind| events(&solution, &scenarios, kind))?;
        for (row, events) in self.rows.iter_mut().zip(costs) {
            row.events += events;
        }

        let found = pool::map(&bugs, |bug| catching_kinds(bug, &scenarios))?;
        for (bug, kinds) in bugs.iter().zip(found) {
            self.bugs += 1;
            self.missed += usize::from(kinds.is_empty());
            for kind in &kinds {
                self.rows[*kind].caught += 1;
            }
            if let [only] = kinds[..] {
                let name = format!("{}/{}", exercise.id, bug.variant.slug);
                self.rows[only].alone.push(name);
            }
        }
        Ok(())
    }

    fn print(&self) {
        println!("kind                million events  caught  per million  only this kind");
        for (kind, row) in run_kinds().iter().zip(&self.rows) {
            let millions = row.events as f64 / 1e6;
            let rate = row.caught as f64 / millions.max(1e-6);
            let (caught, alone) = (row.caught, row.alone.len());
            println!("{kind:20}{millions:14.2}{caught:8}{rate:13.1}{alone:16}");
        }
        println!(
            "\nNo standard run catches {} of {} bugs.\n",
            self.missed, self.bugs
        );
        for (kind, row) in run_kinds().iter().zip(&self.rows) {
            for bug in &row.alone {
                println!("only {kind}: {bug}");
            }
        }
    }
}

fn events(solution: &Program, scenarios: &[Scenario], kind: &str) -> Result<u64> {
    let results = scenarios.iter().map(|it| solution.run_only(it, kind));
    results.map(|result| Ok(result?.effort.events)).sum()
}

/// The indexes of the kinds of runs that catch a bug.
fn catching_kinds(bug: &Program, scenarios: &[Scenario]) -> Result<Vec<usize>> {
    let mut kinds = Vec::new();
    for (index, kind) in run_kinds().iter().enumerate() {
        // The last scenario usually has the most faults.
        for scenario in scenarios.iter().rev() {
            if bug.run_only(scenario, kind)?.outcome != Outcome::Passed {
                kinds.push(index);
                break;
            }
        }
    }
    Ok(kinds)
}
