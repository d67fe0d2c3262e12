//! Records the runs that pages and questions show.

use std::io;

use simulator::plan::Plan;
use simulator::record::Story;
use simulator::trace::Trace;

use super::files::Texts;
use super::lines::lines;
use super::wanted::{Runs, Wanted};
use crate::variants::Program;
use crate::variants::replay::traced;
use course::book::play::plan_file;
use course::diagnostics::problem::{Code, Problem};
use course::error::{Error, Result};
use course::model::Scenario;
use course::recordings::reference::{Reference, Run};
use runner::grading::{Outcome, story};
use runner::pool;

const SOLUTION: &str = "solution";

/// The traces of these runs, and the plans that boards need.
///
/// # Errors
/// All runs that do not end as their reference says.
pub fn texts(runs: &Runs, programs: &[&Program]) -> Result<Texts> {
    let runs: Vec<_> = runs.iter().collect();
    let recorded = pool::map(&runs, |&(reference, place)| {
        let recorder = Recorder {
            reference,
            place,
            programs,
        };
        match recorder.texts() {
            Ok(texts) => Ok((texts, Vec::new())),
            Err(Error::Problems(problems)) => Ok((Texts::new(), problems)),
            Err(error) => Err(error),
        }
    })?;
    let (texts, problems): (Vec<_>, Vec<_>) = recorded.into_iter().unzip();
    let mut problems = problems.concat();
    if problems.is_empty() {
        return Ok(texts.into_iter().flatten().collect());
    }
    problems.sort_by_key(Problem::key);
    Err(problems.into())
}

/// A trace as it is committed: without timers, which no figure draws.
pub(super) fn lean(mut trace: Trace) -> Trace {
    for event in &mut trace.events {
        event.timers.clear();
    }
    trace
}

struct Recorder<'r> {
    reference: &'r Reference,
    place: &'r Wanted,
    programs: &'r [&'r Program<'r>],
}

impl Recorder<'_> {
    fn texts(&self) -> Result<Texts> {
        if self.place.is_recorded {
            self.trace_and_plan()
        } else {
            Ok(Texts::new())
        }
    }

    fn text(&self, trace: Option<Trace>) -> Result<String> {
        let trace = trace.map(lean).ok_or_else(|| self.no_trace())?;
        let json = serde_json::to_string(&trace).map_err(io::Error::from)?;
        Ok(lines(&json))
    }

    fn trace_and_plan(&self) -> Result<Texts> {
        let (trace, plan) = match &self.reference.run {
            Run::Wrong { slug, seed } => {
                let story = self.failure(slug, *seed)?;
                (story.trace, Some(story.plan))
            }
            Run::Right { seed } => (self.success(SOLUTION, Some(seed.unwrap_or(1)), None)?, None),
            Run::Design { name, seed } => {
                let design = format!("right/{name}");
                (self.success(&design, Some(seed.unwrap_or(1)), None)?, None)
            }
            Run::RightUnder { slug } => (
                self.success(SOLUTION, None, Some(&self.failure(slug, None)?.plan))?,
                None,
            ),
        };
        let mut texts = Texts::from([(self.reference.file(), self.text(trace)?)]);
        if self.place.needs_plan {
            let json = serde_json::to_string(&plan).map_err(io::Error::from)?;
            texts.insert(plan_file(self.reference), json + "\n");
        }
        Ok(texts)
    }

    /// The smallest run that breaks the promise of the scenario.
    fn failure(&self, slug: &str, seed: Option<u64>) -> Result<Story> {
        let (program, scenario) = self.find(&format!("wrong/{slug}"))?;
        let result = match seed {
            None => {
                program
                    .usual(std::slice::from_ref(scenario))?
                    .remove(0)
                    .result
            }
            Some(_) => program.run_one(scenario, |options| options.seed = seed)?,
        };
        if result.outcome != Outcome::Passed {
            return story(&result.outcome)
                .cloned()
                .ok_or_else(|| self.no_trace());
        }
        let tests = program.variant.scenarios().into_iter().map(|it| it.test);
        let help = match seed {
            Some(_) => "omit `seed=`, or choose a seed that breaks it".to_owned(),
            None => format!(
                "show it in a scenario that catches it: {}",
                Vec::from_iter(tests).join(", ")
            ),
        };
        let test = &scenario.test;
        Err(self.problem(
            &format!("`{slug}` does not break `{test}`, so there is no failure to show"),
            &help,
        ))
    }

    /// A run of the correct implementation with this name.
    fn success(&self, name: &str, seed: Option<u64>, plan: Option<&Plan>) -> Result<Option<Trace>> {
        let (program, scenario) = self.find(name)?;
        match traced(program, scenario, seed, plan)? {
            (Outcome::Passed, trace) => Ok(trace),
            _ => {
                let help = format!("run `cargo checker verify {}`", self.reference.exercise);
                Err(self.problem(&format!("`{name}` does not pass in this run"), &help))
            }
        }
    }

    /// The program of the implementation with this name, and the scenario of the run.
    fn find(&self, name: &str) -> Result<(&Program<'_>, &Scenario)> {
        let Reference {
            exercise, scenario, ..
        } = self.reference;
        let mut programs = self.programs.iter();
        let program =
            programs.find(|it| it.variant.exercise.id == *exercise && it.variant.name() == name);
        let found = program.and_then(|it| Some((*it, it.variant.exercise.scenario(scenario)?)));
        // The reference was valid a moment ago.
        found.ok_or_else(|| {
            Error::Usage(
                "the course changed while it was being read\nRun the command again.".to_owned(),
            )
        })
    }

    fn no_trace(&self) -> Error {
        let help = "show another wrong implementation, or another scenario";
        self.problem("this run leaves no recording to show", help)
    }

    fn problem(&self, message: &str, help: &str) -> Error {
        self.place
            .problem(Code::DanglingId, message)
            .help(help)
            .into()
    }
}
