//! Which known mistake a failure looks like, and so which hint helps.
//!
//! Every wrong implementation of an exercise names the hint that helps whoever makes the same mistake. The exercise's folder holds
//! how each of them fails, and not how it is written, so that the file can be handed out.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use formats::Family;
use formats::plan::Fault;
use formats::record::Story;
use serde::{Deserialize, Serialize};

use super::artifact::story;
use super::outcome::{Outcome, ScenarioResult};
use course::model::{Exercise, Kind};

/// The name of the file in the exercise's folder; `cargo checker wrong record` writes it.
pub const FILE: &str = "mistakes.json";

/// A mistake's hint is given if it fails at least so much like the learner's code, of 1. Below that, the scenario's hint is right as
/// often.
const CLEAR: f64 = 0.5;

/// The format of the file that this version writes and reads.
const FORMAT: u32 = 1;

/// The file.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    format: u32,
    mistakes: Vec<Mistake>,
}

/// How a known mistake fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mistake {
    /// The name of the hint that helps.
    pub hint: String,
    /// What its failures look like, by the tests that fail.
    pub failures: BTreeMap<String, Signs>,
}

/// What a failure looks like.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Signs {
    /// What kind of outcome it is.
    outcome: String,
    /// The promise that was broken.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    promise: String,
    /// The words that say how.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    said: String,
    /// The faults that it takes.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    faults: BTreeSet<Family>,
    /// How many operations it takes.
    operations: usize,
}

/// The words of hints that only make sense if one of these faults is in the story.
const MEANT: [(&[Family], &[&str]); 4] = [
    (&[Family::Crash], &["crash", "restart"]),
    (&[Family::Partition], &["cut off", "partition"]),
    (&[Family::Pause], &["pause"]),
    (
        &[Family::Loss, Family::Partition, Family::Crash],
        &[
            "is lost",
            "was lost",
            "be lost",
            "got lost",
            "get lost",
            "lost message",
        ],
    ),
];

impl Signs {
    /// What this outcome looks like; `None` if nothing failed.
    pub fn of(outcome: &Outcome) -> Option<Signs> {
        use super::outcome::Kind::{CourseFault, NoVerdict, NotImplemented, Passed};
        if matches!(
            outcome.kind(),
            Passed | NotImplemented | NoVerdict | CourseFault
        ) {
            return None;
        }
        let story = story(outcome);
        Some(Signs {
            outcome: outcome.kind().id().to_owned(),
            promise: story.map_or_else(String::new, |story| story.promise.clone()),
            said: story.map_or_else(String::new, |story| words(&story.broken)),
            faults: story.map_or_else(BTreeSet::new, faults),
            operations: story.map_or(0, |story| story.operations.len()),
        })
    }

    /// How much two failures look alike, from 0 to 1.
    fn likeness(&self, other: &Signs) -> f64 {
        let promise = self.outcome == other.outcome && self.promise == other.promise;
        (f64::from(u8::from(promise)) + 4.0 * self.story_likeness(other)) / 5.0
    }

    /// The same without their promises, for failures of different scenarios.
    fn story_likeness(&self, other: &Signs) -> f64 {
        if self.outcome != other.outcome {
            return 0.0;
        }
        let said = overlap(&set(&self.said), &set(&other.said));
        let faults = overlap(&self.faults, &other.faults);
        let (fewer, more) = (
            self.operations.min(other.operations),
            self.operations.max(other.operations),
        );
        let operations = (fewer + 1) as f64 / (more + 1) as f64;
        // What was said tells mistakes apart better than anything else.
        (2.0 * said + faults + operations) / 4.0
    }
}

/// What came of the scenarios that were run.
pub struct Seen {
    tests: BTreeSet<String>,
    failures: BTreeMap<String, Signs>,
}

impl Seen {
    /// What these results look like.
    pub fn of<'r>(results: impl IntoIterator<Item = &'r ScenarioResult>) -> Seen {
        let mut seen = Seen {
            tests: BTreeSet::new(),
            failures: BTreeMap::new(),
        };
        for result in results {
            seen.tests.insert(result.test.clone());
            if let Some(signs) = Signs::of(&result.outcome) {
                seen.failures.insert(result.test.clone(), signs);
            }
        }
        seen
    }

    /// The same as a known mistake.
    pub fn known(self, hint: &str) -> Mistake {
        Mistake {
            hint: hint.to_owned(),
            failures: self.failures,
        }
    }

    /// The name of the hint that helps with the failure of `test`: that of the known mistake that fails most like this code, if one
    /// clearly does, else that of the scenario. `None` if they speak of faults that are not in the story.
    pub fn hint<'k>(
        &self,
        exercise: &Exercise,
        known: &'k [Mistake],
        test: &'k str,
    ) -> Option<&'k str> {
        if matches!(exercise.kind, Kind::History | Kind::Scenario) {
            return self.hint_by_promise(exercise, known, test).or(Some(test));
        }
        let mut alike: Vec<(f64, &Mistake)> = known
            .iter()
            .map(|mistake| {
                (
                    self.likeness(mistake)
                        .midpoint(self.explains(mistake, test)),
                    mistake,
                )
            })
            .collect();
        alike.retain(|(likeness, _)| *likeness >= CLEAR);
        alike.sort_by(|(one, _), (other, _)| other.total_cmp(one));
        let names = alike
            .into_iter()
            .map(|(_, mistake)| mistake.hint.as_str())
            .chain([test]);
        let nothing = BTreeSet::new();
        let faults = self
            .failures
            .get(test)
            .map_or(&nothing, |signs| &signs.faults);
        // Where plans of faults are written, hints are about what is in the plan.
        let makes_sense = |name: &&str| {
            exercise.kind != Kind::Node
                || exercise.hint(name).is_some_and(|hint| fits(hint, faults))
        };
        names.into_iter().find(makes_sense)
    }

    /// How much the failure of `test` looks like any failure of a mistake, from 0 to 1. Code often has two bugs, and the
    /// hint must be about the one in the story.
    fn explains(&self, mistake: &Mistake, test: &str) -> f64 {
        let Some(told) = self.failures.get(test) else {
            return 0.0;
        };
        let alike = mistake
            .failures
            .values()
            .map(|signs| told.story_likeness(signs));
        alike.fold(0.0, f64::max)
    }

    /// The hint of a mistake that breaks the same promise, and no other. This is for exercises in which each scenario is a
    /// puzzle of its own: what fails in the others says nothing about this one.
    fn hint_by_promise<'k>(
        &self,
        exercise: &Exercise,
        known: &'k [Mistake],
        test: &str,
    ) -> Option<&'k str> {
        let promise = &self.failures.get(test)?.promise;
        let alike = known.iter().filter(|mistake| {
            mistake
                .failures
                .values()
                .all(|signs| signs.promise == *promise)
        });
        alike.map(|mistake| mistake.hint.as_str()).find(|hint| {
            exercise
                .scenarios
                .iter()
                .all(|scenario| scenario.test != *hint)
        })
    }

    /// How much of the way in which a mistake fails is seen here, from 0 to 1.
    fn likeness(&self, mistake: &Mistake) -> f64 {
        let run = mistake
            .failures
            .iter()
            .filter(|(test, _)| self.tests.contains(*test));
        let alike: Vec<f64> = run
            .map(|(test, signs)| {
                self.failures
                    .get(test)
                    .map_or(0.0, |seen| seen.likeness(signs))
            })
            .collect();
        alike.iter().sum::<f64>() / (alike.len().max(1) as f64)
    }
}

/// Gives each failure the hint that fits.
pub fn give_hints(exercise: &Exercise, results: &mut [ScenarioResult]) {
    let known = read(exercise);
    let seen = Seen::of(&*results);
    for result in results
        .iter_mut()
        .filter(|result| Signs::of(&result.outcome).is_some())
    {
        let hint = seen
            .hint(exercise, &known, &result.test)
            .and_then(|name| exercise.hint(name));
        result.hint = hint.unwrap_or_default().to_owned();
    }
}

/// The known mistakes of an exercise. None if nobody has recorded them, or not for this version: then each scenario has its hint.
pub fn read(exercise: &Exercise) -> Vec<Mistake> {
    let text = fs::read(exercise.folder.join(FILE)).unwrap_or_default();
    match serde_json::from_slice(&text) {
        Ok(Document {
            format: FORMAT,
            mut mistakes,
        }) => {
            for Mistake { hint, failures } in &mut mistakes {
                *hint = exercise.current_name(hint);
                let renamed = |(test, signs): (String, _)| (exercise.current_name(&test), signs);
                *failures = std::mem::take(failures).into_iter().map(renamed).collect();
            }
            mistakes
        }
        _ => Vec::new(),
    }
}

/// What [`read`] reads. Each mistake has a line of its own, so that a difference can be read.
///
/// # Errors
/// If a mistake cannot be written as JSON.
pub fn text(mistakes: &[Mistake]) -> serde_json::Result<String> {
    let lines: Vec<String> = mistakes
        .iter()
        .map(serde_json::to_string)
        .collect::<Result<_, _>>()?;
    Ok(format!(
        "{{\"format\": {FORMAT}, \"mistakes\": [\n{}\n]}}\n",
        lines.join(",\n")
    ))
}

/// The faults in the story: those of its plan, and those that the check makes itself, which only the trace has.
fn faults(story: &Story) -> BTreeSet<Family> {
    let planned = story.plan.faults.iter().map(Fault::family);
    let spans = story.trace.iter().flat_map(|trace| &trace.spans);
    let seen = spans.map(|span| span.what.family());
    planned.chain(seen).collect()
}

/// Whether a hint speaks only of faults that are in the story.
fn fits(hint: &str, seen: &BTreeSet<Family>) -> bool {
    let hint = hint.to_lowercase();
    MEANT.iter().all(|(faults, words)| {
        words.iter().all(|word| !hint.contains(word))
            || faults.iter().any(|fault| seen.contains(fault))
    })
}

/// Each word once, in alphabetical order.
fn words(text: &str) -> String {
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    let words: BTreeSet<&str> = words.filter(|word| !word.is_empty()).collect();
    words.into_iter().collect::<Vec<_>>().join(" ")
}

fn set(words: &str) -> BTreeSet<&str> {
    words.split(' ').collect()
}

/// The part of all that both have, from 0 to 1.
fn overlap<T: Ord>(one: &BTreeSet<T>, other: &BTreeSet<T>) -> f64 {
    match one.union(other).count() {
        0 => 1.0,
        all => one.intersection(other).count() as f64 / all as f64,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn signs(promise: &str, said: &str, faults: &[Family]) -> Signs {
        Signs {
            outcome: "broken".to_owned(),
            promise: promise.to_owned(),
            said: words(said),
            faults: faults.iter().copied().collect(),
            operations: 1,
        }
    }

    fn seen(failures: &[(&str, Signs)]) -> Seen {
        let failures = failures
            .iter()
            .map(|(test, signs)| ((*test).to_owned(), signs.clone()));
        Seen {
            tests: ["writes_last", "all_agree"].map(str::to_owned).into(),
            failures: failures.collect(),
        }
    }

    fn exercise() -> Exercise {
        let mistake = |id: &str, hint: &str| course::model::Mistake {
            id: id.to_owned(),
            hint: hint.to_owned(),
        };
        let scenario = |test: &str, hint: &str| course::model::Scenario {
            test: test.to_owned(),
            formerly: Vec::new(),
            title: String::new(),
            points: 1,
            hint: hint.to_owned(),
        };
        Exercise {
            id: "register".to_owned(),
            chapter: "replication".to_owned(),
            title: String::new(),
            summary: String::new(),
            kind: Kind::Node,
            minutes: 10,
            continues: None,
            page: None,
            scenarios: vec![
                scenario("writes_last", "What is left after a crash?"),
                scenario("all_agree", "Who has the newest value?"),
            ],
            mistakes: vec![
                mistake("counts-twice", "Who has answered?"),
                mistake("never-syncs", "What is on the disk after a restart?"),
            ],
            hints: Vec::new(),
            folder: "exercises/replication/register".into(),
            solution: "solutions/replication/register".into(),
        }
    }

    #[test]
    fn a_failure_gets_the_hint_of_the_mistake_that_fails_most_like_it() {
        let known = [
            seen(&[(
                "all_agree",
                signs(
                    "all agree",
                    "n1 answers 3, n2 answers 4",
                    &[Family::Duplicate],
                ),
            )])
            .known("counts-twice"),
            seen(&[
                (
                    "writes_last",
                    signs("writes last", "4 is gone", &[Family::Crash]),
                ),
                (
                    "all_agree",
                    signs("all agree", "n1 has lost 4", &[Family::Crash]),
                ),
            ])
            .known("never-syncs"),
        ];
        let hint = |failures: &[(&str, Signs)], test| {
            seen(failures)
                .hint(&exercise(), &known, test)
                .map(str::to_owned)
        };

        let copy = signs(
            "all agree",
            "n0 answers 7, n1 answers 1",
            &[Family::Duplicate],
        );
        assert_eq!(
            hint(&[("all_agree", copy)], "all_agree").as_deref(),
            Some("counts-twice")
        );
        let crash = [
            (
                "writes_last",
                signs("writes last", "7 is gone", &[Family::Crash]),
            ),
            (
                "all_agree",
                signs("all agree", "n0 has lost 7", &[Family::Crash]),
            ),
        ];
        assert_eq!(hint(&crash, "writes_last").as_deref(), Some("never-syncs"));
        let another = signs("all agree", "nobody ever said a word", &[Family::Pause]);
        assert_eq!(
            hint(&[("all_agree", another)], "all_agree").as_deref(),
            Some("all_agree")
        );
    }

    #[test]
    fn with_two_bugs_each_story_gets_the_hint_of_its_own() {
        let failures = [
            (
                "all_agree",
                signs("all agree", "n1 answers 3", &[Family::Duplicate]),
            ),
            (
                "writes_last",
                signs("writes last", "4 is gone", &[Family::Crash]),
            ),
        ];
        let known = [
            seen(&failures[..1]).known("counts-twice"),
            seen(&failures[1..]).known("never-syncs"),
        ];
        let hints = ["all_agree", "writes_last"]
            .map(|test| seen(&failures).hint(&exercise(), &known, test));
        assert_eq!(hints, [Some("counts-twice"), Some("never-syncs")]);
    }

    #[test]
    fn no_hint_speaks_of_a_fault_that_is_not_in_the_story() {
        let quiet = signs("writes last", "4 is gone", &[]);
        let failures = [("writes_last", quiet)];
        let known = [seen(&failures).known("never-syncs")];
        assert_eq!(
            seen(&failures).hint(&exercise(), &known, "writes_last"),
            None
        );
    }
}
