//! What reports say about each scenario, even if no suite ran.

use std::borrow::Cow;

use super::about::About;
use crate::line::{Finding, Line, lacks_verdict};
use crate::sanitize::shown;
use checker::report::layout::WIDTH;
use runner::grading::outcome::Kind;
use story::text::wrap;

/// The verdicts that reports distinguish.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// The promise was kept.
    Passed,
    /// The promise was not kept. The failure says how.
    Failed(Failure),
    /// Nothing was handed in.
    Missing,
    /// There was a file, but it is not graded.
    Refused,
    /// The file does not compile.
    DoesNotCompile,
    /// The work could not be judged, and that may not be the student's fault.
    Unjudged,
}

/// How a scenario can fail. An unknown name becomes [`Failure::Other`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Failure {
    /// A promise was broken.
    Broken,
    /// A `todo!()` was reached.
    NotImplemented,
    /// Two runs of the same plan differed.
    NotDeterministic,
    /// A callback did not return.
    NeverReturns,
    /// Messages or timers multiplied without end.
    Storm,
    /// The code panicked or crashed the process.
    Crashed,
    /// A failure from a later version, whose name this version does not know.
    Other,
}

impl Verdict {
    /// All verdicts, in the order in which they are shown.
    pub const ALL: [Verdict; 12] = [
        Verdict::Passed,
        Verdict::Failed(Failure::Broken),
        Verdict::Failed(Failure::NotImplemented),
        Verdict::Failed(Failure::NotDeterministic),
        Verdict::Failed(Failure::NeverReturns),
        Verdict::Failed(Failure::Storm),
        Verdict::Failed(Failure::Crashed),
        Verdict::Failed(Failure::Other),
        Verdict::DoesNotCompile,
        Verdict::Refused,
        Verdict::Missing,
        Verdict::Unjudged,
    ];

    /// The verdict for the `outcome` in a line.
    fn of(outcome: &str) -> Verdict {
        if lacks_verdict(outcome) {
            return Verdict::Unjudged;
        }
        let known = Verdict::ALL
            .into_iter()
            .find(|verdict| verdict.id() == outcome);
        known.unwrap_or(Verdict::Failed(Failure::Other))
    }

    fn kind(self) -> Option<Kind> {
        match self {
            Verdict::Passed => Some(Kind::Passed),
            Verdict::Failed(Failure::Broken) => Some(Kind::Broken),
            Verdict::Failed(Failure::NotImplemented) => Some(Kind::NotImplemented),
            Verdict::Failed(Failure::NotDeterministic) => Some(Kind::NotDeterministic),
            Verdict::Failed(Failure::NeverReturns) => Some(Kind::NeverReturns),
            Verdict::Failed(Failure::Storm) => Some(Kind::Storm),
            Verdict::Failed(Failure::Crashed) => Some(Kind::Crashed),
            Verdict::Unjudged => Some(Kind::NoVerdict),
            _ => None,
        }
    }

    /// The machine-readable name.
    pub fn id(self) -> &'static str {
        match self {
            Verdict::Missing => "missing",
            Verdict::Refused => "refused",
            Verdict::DoesNotCompile => "does-not-compile",
            _ => self.kind().map_or("failed", Kind::id),
        }
    }

    /// The name for people.
    pub fn words(self) -> &'static str {
        match self {
            Verdict::Missing => "not handed in",
            Verdict::Refused => "refused",
            Verdict::DoesNotCompile => "does not compile",
            _ => self.kind().map_or("failed", Kind::words),
        }
    }

    /// Whether a suite ran and reached a verdict.
    pub fn is_judged(self) -> bool {
        matches!(self, Verdict::Passed | Verdict::Failed(_))
    }
}

/// What reports say about one scenario.
#[derive(Clone, Debug)]
pub struct Row<'a> {
    /// The name of the test function, or the id of the exercise if its scenarios are unknown.
    pub test: &'a str,
    /// What it checks, in words.
    pub title: Cow<'a, str>,
    /// The points earned.
    pub points: u32,
    /// The points it is worth.
    pub possible: u32,
    /// The verdict.
    pub verdict: Verdict,
    /// The full story as it was recorded, or the note on an expensive pass. To show it, use [`Row::shown`].
    told: Cow<'a, str>,
    /// What it takes to break the promise.
    pub counterexample: Option<&'a str>,
}

impl Row<'_> {
    /// The full story or the note, cut and safe to show.
    pub fn shown(&self) -> String {
        shown(&self.told)
    }

    /// Whether there is anything to show.
    pub fn is_told(&self) -> bool {
        !self.told.is_empty()
    }
}

/// The verdict on the whole exercise, if no suite ran.
pub fn whole(line: &Line) -> Option<Verdict> {
    match &line.finding {
        Finding::Missing => Some(Verdict::Missing),
        Finding::Refused { .. } => Some(Verdict::Refused),
        Finding::DoesNotCompile { .. } => Some(Verdict::DoesNotCompile),
        Finding::Unclear { .. } | Finding::NoVerdict { .. } => Some(Verdict::Unjudged),
        Finding::Ran { .. } => None,
    }
}

/// Whether the platform marks the submission as late.
pub fn is_late(line: &Line) -> bool {
    line.sender
        .as_ref()
        .is_some_and(|sender| sender.late == Some(true))
}

/// One row per scenario of a line, in the order of the manifest. If no suite ran, the first row says why, and the
/// others refer to it.
pub fn rows<'a>(line: &'a Line, about: &'a About) -> Vec<Row<'a>> {
    if let Finding::Ran { scenarios } = &line.finding {
        return scenarios
            .iter()
            .map(|scenario| Row {
                test: &scenario.test,
                title: Cow::Borrowed(&scenario.title),
                points: scenario.points,
                possible: scenario.possible,
                verdict: Verdict::of(&scenario.outcome),
                told: match line.cost_note(&scenario.test) {
                    Some(note) if scenario.told.is_empty() => {
                        wrap(&note.to_string(), WIDTH).join("\n").into()
                    }
                    _ => Cow::from(&scenario.told),
                },
                counterexample: scenario.counterexample.as_deref(),
            })
            .collect();
    }
    let Some(verdict) = whole(line) else {
        return Vec::new();
    };
    let told = match &line.finding {
        Finding::Refused { reason }
        | Finding::Unclear { reason }
        | Finding::NoVerdict { reason } => Cow::from(reason),
        Finding::DoesNotCompile { messages } => Cow::from(messages),
        _ => Cow::from(format!("The submission has no file for {}.", line.exercise)),
    };
    let unknown = (
        line.exercise.as_str(),
        line.exercise.as_str(),
        line.possible,
    );
    let checks: Vec<(&str, &str, u32)> = match about.exercise(&line.exercise) {
        Some((_, asked)) if !asked.checks.is_empty() => asked
            .checks
            .iter()
            .map(|check| (check.test.as_str(), check.title.as_str(), check.possible))
            .collect(),
        _ => vec![unknown],
    };
    let first = checks.first().map_or("", |(test, ..)| *test);
    let elsewhere = format!("{}: see {first}.", verdict.words());
    checks
        .iter()
        .enumerate()
        .map(|(index, (test, title, possible))| Row {
            test,
            title: Cow::Borrowed(title),
            points: 0,
            possible: *possible,
            verdict,
            told: if index == 0 {
                told.clone()
            } else {
                Cow::from(elsewhere.clone())
            },
            counterexample: None,
        })
        .collect()
}
