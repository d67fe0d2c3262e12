//! The runs by which each kind of implementation is judged.

use crate::variants::{Kind, Program};
use checker::grading::{self, ScenarioRun};
use course::error::Result;

/// The results of a variant's runs.
pub struct Observed {
    /// Its scenarios, with the default seeds.
    pub first: Vec<ScenarioRun>,
    /// The first of these scenarios, or all of them, once more, if the bytes must be the same.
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
        observed.again = program.run(&scenarios[..scenarios.len().min(1)], |_| {})?;
    }
    if let Kind::Solution = kind {
        observed.again = program.run(&scenarios, |_| {})?;
        let secret = grading::fresh_secret()?;
        let runs = program.run(&scenarios, |settings| {
            settings.secret = Some(secret.clone())
        })?;
        observed.fresh = Some(Fresh { secret, runs });
    }
    Ok(observed)
}
