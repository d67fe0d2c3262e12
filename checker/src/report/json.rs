//! The report for programs.

use formats::assertion::BrokenAssertion;
use formats::cost_note::CostNote;
use formats::evidence::Evidence;
use formats::record::{Difference, Effort, Invocation, Place, Story};
use serde::Serialize;

use super::Report;
use super::rule::broken_rule;
use super::story::pointing;
use crate::origin::Origin;
use course::exit::Exit;
use runner::grading::Graded;
use runner::grading::outcome::{Crash, Outcome, ScenarioResult};
use runner::grading::{Scan, assertions, earned, exit, points, primary_failure, story};
use story::timeline::{JsonRow, Timeline};
use story::words::uncolored;

/// The format of JSON reports. It increases when a field is renamed, removed or given another meaning, but not when one is
/// added.
pub const FORMAT: u32 = 2;

/// The whole result of an exercise as one JSON value.
pub(crate) fn as_json(report: &Report<'_>) -> String {
    pretty(&document(report))
}

/// The results of several exercises as one JSON value.
pub(crate) fn all_as_json(reports: &[Report<'_>], exit: Exit) -> String {
    pretty(&All {
        format: FORMAT,
        exit_code: exit.code(),
        exercises: reports.iter().map(document).collect(),
    })
}

fn document<'a>(report: &Report<'a>) -> Document<'a> {
    let (scenarios, (earned, possible), messages) = match report.graded {
        Graded::DoesNotCompile(errors) => (
            Vec::new(),
            (0, report.exercise.points()),
            Some(uncolored(&errors.to_string())),
        ),
        Graded::Ran { results, .. } => (
            results
                .iter()
                .map(|result| Scenario::new(report, result, earned(results, result)))
                .collect(),
            points(results),
            None,
        ),
    };
    let told = match report.graded {
        Graded::DoesNotCompile(_) => None,
        Graded::Ran { results, .. } => {
            primary_failure(report.exercise, results).map(|result| result.test.as_str())
        }
    };
    Document {
        format: FORMAT,
        exercise: &report.exercise.id,
        chapter: &report.exercise.chapter,
        title: &report.exercise.title,
        status: if messages.is_some() {
            "does-not-compile"
        } else {
            "graded"
        },
        exit_code: exit(report.graded).code(),
        score: Score { earned, possible },
        messages,
        told,
        warnings: Scan::of(report.root, report.exercise).warnings,
        started_from: report.origin(),
        broken_assertion: broken_assertion(report),
        scenarios,
    }
}

fn broken_assertion(report: &Report<'_>) -> Option<Assertion> {
    let Graded::Ran { results, .. } = report.graded else {
        return None;
    };
    let own_story = report.graded.assertion();
    let result = own_story.or(primary_failure(report.exercise, results))?;
    Some(Assertion {
        test: result.test.clone(),
        assertion: assertions::broken_in(result)?,
        rule: broken_rule(report.root, report.exercise, result).map(|rule| GuideRule {
            place: rule.place(),
            page: rule.page.path,
            is_invariant: rule.is_invariant,
            text: rule.text,
        }),
    })
}

/// The broken assertion that the text report shows.
#[derive(Serialize)]
struct Assertion {
    test: String,
    #[serde(flatten)]
    assertion: BrokenAssertion,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<GuideRule>,
}

/// What that assertion checks in a guide.
#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct GuideRule {
    text: String,
    is_invariant: bool,
    page: String,
    place: String,
}

fn pretty(document: &impl Serialize) -> String {
    // This cannot fail: all keys are strings and all numbers are finite.
    serde_json::to_string_pretty(document).map_or_else(
        |error| format!("{{\"error\":\"{error}\"}}\n"),
        |text| text + "\n",
    )
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct All<'a> {
    format: u32,
    exit_code: u8,
    exercises: Vec<Document<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct Document<'a> {
    format: u32,
    exercise: &'a str,
    chapter: &'a str,
    title: &'a str,
    status: &'a str,
    exit_code: u8,
    score: Score,
    #[serde(skip_serializing_if = "Option::is_none")]
    messages: Option<String>,
    /// The scenario whose failure the text report shows in full.
    #[serde(skip_serializing_if = "Option::is_none")]
    told: Option<&'a str>,
    /// Uses of real time or a logger in the code.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    started_from: Option<Origin>,
    #[serde(skip_serializing_if = "Option::is_none")]
    broken_assertion: Option<Assertion>,
    scenarios: Vec<Scenario<'a>>,
}

#[derive(Serialize)]
struct Score {
    earned: u32,
    possible: u32,
}

#[derive(Serialize)]
#[serde(rename_all = "kebab-case")]
struct Scenario<'a> {
    test: &'a str,
    title: &'a str,
    outcome: &'static str,
    score: Score,
    hint: &'a str,
    effort: Effort,
    /// Present if a pass was expensive or cut short.
    #[serde(skip_serializing_if = "Option::is_none")]
    cost_note: Option<CostNote>,
    /// The picture of the failure, relative to the course.
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    timeline: Option<Rows>,
    #[serde(skip_serializing_if = "Option::is_none")]
    evidence: Option<EvidenceWithEvent>,
    detail: Detail<'a>,
}

/// The step at which to begin reading. Scripts expect one even if no row is marked.
#[derive(Serialize)]
struct Suspect {
    /// The index of its first event in the story's trace.
    event: usize,
    reason: &'static str,
}

impl Suspect {
    fn of(timeline: &Timeline<'_>) -> Option<Suspect> {
        let mut rows = timeline
            .starting_point()
            .into_iter()
            .chain(timeline.shown().iter().copied())
            .map(|step| timeline.details(step));
        Some(Suspect {
            event: rows.find(|row| row.handler.is_some())?.event,
            reason: timeline
                .suspect()
                .map_or(NO_EVIDENCE, |suspect| suspect.reason),
        })
    }
}

const NO_EVIDENCE: &str = "the story starts here; there is no evidence against any step";

/// What the check knew about its failure. The numbers are indexes into the story's trace.
#[derive(Serialize)]
struct EvidenceWithEvent {
    event: Option<usize>,
    #[serde(flatten)]
    evidence: Evidence,
}

/// The most important callbacks and faults of a story, and the sentence on its cause.
#[derive(Serialize)]
struct Rows {
    #[serde(skip_serializing_if = "Option::is_none")]
    suspect: Option<Suspect>,
    rows: Vec<JsonRow>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<String>,
}

/// Details of the outcome. Which fields are present depends on the outcome.
#[derive(Default, Serialize)]
#[serde(rename_all = "kebab-case")]
struct Detail<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    story: Option<&'a Story>,
    #[serde(skip_serializing_if = "Option::is_none")]
    place: Option<&'a Place>,
    #[serde(skip_serializing_if = "Option::is_none")]
    function: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    difference: Option<&'a Difference>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    limit: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    code: Option<i32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    by: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    at: Option<&'a Invocation>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'a str>,
}

impl<'a> Scenario<'a> {
    fn new(report: &Report<'a>, result: &'a ScenarioResult, earned: u32) -> Scenario<'a> {
        let trace = story(&result.outcome).and_then(|story| story.trace.as_ref());
        Scenario {
            test: &result.test,
            title: &result.title,
            outcome: result.outcome.kind().id(),
            score: Score {
                earned,
                possible: result.points,
            },
            hint: &result.hint,
            effort: result.effort,
            cost_note: report.graded.cost_notes().of(&result.test).cloned(),
            picture: result
                .picture
                .as_ref()
                .map(|picture| report.exercise.relative(report.root, picture)),
            timeline: trace
                .and_then(Timeline::of)
                .map(|it| pointing(report.exercise, it))
                .map(|timeline| Rows {
                    suspect: Suspect::of(&timeline).filter(|_| report.exercise.kind.has_nodes()),
                    rows: timeline.json_rows(),
                    cause: timeline.observation().map(str::to_owned),
                }),
            evidence: trace.and_then(|trace| {
                let evidence = trace.evidence()?.clone();
                Some(EvidenceWithEvent {
                    event: evidence.event(trace),
                    evidence,
                })
            }),
            detail: Detail::from(&result.outcome),
        }
    }
}

impl<'a> From<&'a Outcome> for Detail<'a> {
    fn from(outcome: &'a Outcome) -> Detail<'a> {
        let none = Detail::default();
        match outcome {
            Outcome::Passed => none,
            Outcome::Broken(story) | Outcome::Storm(story) => Detail {
                story: Some(story),
                ..none
            },
            Outcome::NotImplemented { place, function } => Detail {
                place: Some(place),
                function: function.as_deref(),
                ..none
            },
            Outcome::NotDeterministic(difference) => Detail {
                difference: Some(difference),
                ..none
            },
            Outcome::NeverReturns(stuck) => Detail {
                at: Some(stuck),
                ..none
            },
            Outcome::Crashed(crash) => match crash {
                Crash::Panicked(story) => Detail {
                    cause: Some("panic"),
                    story: Some(story),
                    ..none
                },
                Crash::StackOverflow(stuck) => Detail {
                    cause: Some("stack-overflow"),
                    at: stuck.as_ref(),
                    ..none
                },
                Crash::OutOfMemory { limit, at: stuck } => Detail {
                    cause: Some("out-of-memory"),
                    limit: Some(*limit),
                    at: stuck.as_ref(),
                    ..none
                },
                Crash::Exited { code, at: stuck } => Detail {
                    cause: Some("exit"),
                    code: Some(*code),
                    at: stuck.as_ref(),
                    ..none
                },
                Crash::Killed { by, at: stuck } => Detail {
                    cause: Some("killed"),
                    by: Some(by),
                    at: stuck.as_ref(),
                    ..none
                },
            },
            Outcome::NoVerdict { reason }
            | Outcome::CourseFault { reason }
            | Outcome::UnfitPlan { reason } => Detail {
                reason: Some(reason),
                ..none
            },
        }
    }
}
