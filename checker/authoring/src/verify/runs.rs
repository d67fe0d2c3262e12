//! The runs by which each kind of implementation is judged.
//!
//! To check that results are repeatable, `verify` runs the solution twice. It also repeats the
//! cheapest failure of each wrong implementation, unless that run hangs or exceeds 200,000 events.
//!
//! A patch gets the extended search if it passes the own runs of the scenarios that its header
//! names. The solution gets it twice, with the usual seeds and with fresh ones.

use std::slice;

use crate::variants::{Kind, Program};
use course::error::Result;
use runner::grading::{self, ScenarioRun};

/// A failure that took more events to find and shrink is not repeated: a few of those would take longer than all others.
const REPEATED_EVENTS: u64 = 200_000;

/// The results of a variant's runs.
pub struct Observed {
    /// Its scenarios, with the default seeds.
    pub first: Vec<ScenarioRun>,
    /// Some of these scenarios once more, if the bytes must be the same.
    pub again: Vec<ScenarioRun>,
    /// The same scenarios with seeds that nobody has seen before, if the seeds must not matter.
    pub fresh: Option<Fresh>,
}

/// The results with fresh seeds.
pub struct Fresh {
    /// The word from which the seeds were derived.
    pub secret: String,
    /// The results.
    pub runs: Vec<ScenarioRun>,
}

/// Like [`observe`], but only finds the failures of a wrong implementation. Shrinking them takes several times as long.
///
/// # Errors
/// If the reader interrupts it.
pub fn observe_unshrunk(program: &Program) -> Result<Observed> {
    if !matches!(program.variant.kind, Kind::Wrong(_)) {
        return observe(program);
    }
    let scenarios = program.variant.scenarios();
    Ok(Observed {
        first: program.run(&scenarios, |options| options.shrinks = false)?,
        again: Vec::new(),
        fresh: None,
    })
}

/// Makes the runs of an implementation.
///
/// # Errors
/// If the reader interrupts it.
pub fn observe(program: &Program) -> Result<Observed> {
    let (kind, scenarios) = (&program.variant.kind, program.variant.scenarios());
    let mut observed = Observed {
        first: program.usual(&scenarios)?,
        again: Vec::new(),
        fresh: None,
    };
    if let Kind::Wrong(_) = kind {
        // One failure shows that shrinking and telling repeat. The solution shows it for the runs of every scenario.
        let runs = scenarios.iter().zip(&observed.first);
        // A suite that was ended left no bytes to compare.
        let told = runs.filter(|(_, run)| run.is_recorded);
        // On its own, a pass would get the extended search that another failure has prevented.
        let complete = told.filter(|(_, run)| run.parts_left() == 0);
        let cheapest = complete.min_by_key(|(_, run)| run.result.effort.events);
        if let Some((scenario, run)) = cheapest
            && run.result.effort.events <= REPEATED_EVENTS
        {
            observed.again = program.run(slice::from_ref(scenario), |_| {})?;
        }
    }
    if let Kind::Solution = kind {
        // Extended searches take too long to repeat. Since `first` includes them, only repetitions
        // that differ from the own runs are left to be judged.
        let own = program.usual_own(&scenarios)?;
        observed.again = program.run_own(&scenarios, |_| {})?;
        observed.again.retain(|run| !own.contains(run));

        let secret = grading::fresh_secret()?;
        let runs = program.run(&scenarios, |options| options.secret = Some(secret.clone()))?;
        observed.fresh = Some(Fresh { secret, runs });
    }
    Ok(observed)
}
