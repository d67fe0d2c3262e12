//! Progress, as the rest of the program uses it.

use std::collections::{BTreeMap, BTreeSet};

use course::hunt::Case;
use course::model::{Course, Exercise, Scenario};

use super::date::{self, Day};

/// A reader's progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The id of the exercise that was chosen last.
    pub current: Option<String>,
    /// Records by exercise id. Ids that are not in the course are kept.
    pub exercises: BTreeMap<String, Record>,
    /// Answers by question id. Ids that are not in any quiz are kept.
    pub quiz: BTreeMap<String, Card>,
}

/// The answers to one quiz question, and when it is due again.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Card {
    /// Identifies the version of the question that was answered last: see
    /// [`Question::stamp`](course::quiz::Question::stamp).
    pub question: String,
    /// How often it was answered.
    pub answered: u64,
    /// How often the answer was right.
    pub right: u64,
    /// Its Leitner box, counted from one: the higher the box, the longer until the question is due again.
    pub leitner_box: u8,
    /// When it is due again.
    pub due: Day,
}

/// A reader's progress in one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Record {
    /// How often it was graded.
    pub attempts: u64,
    /// The most points that it has earned.
    pub best: u32,
    /// When it first passed: a date and time in RFC 3339 format, in UTC.
    pub passed_at: Option<String>,
    /// The [`stamp`](super::stamp) of the files that passed last.
    pub passed_with: Option<String>,
    /// The stamp of the files that failed last, if they failed after the last pass.
    pub failed_with: Option<String>,
    /// How many hints of the ladder are open.
    pub hints: u64,
    /// The bugs found in its hunt, by the names of their patches.
    pub hunted: BTreeSet<String>,
    /// The scenarios that a sabotage broke as predicted, by the names of their tests.
    pub sabotaged: BTreeSet<String>,
}

impl Record {
    /// Whether it has ever passed.
    pub fn passed(&self) -> bool {
        self.passed_at.is_some()
    }

    /// How many of these cases are solved. Bugs that have left the hunt do not count.
    pub fn bugs_found(&self, cases: &[Case]) -> usize {
        let slugs = cases.iter().map(|case| &case.culprit.slug);
        slugs.filter(|slug| self.hunted.contains(*slug)).count()
    }

    /// How many of the exercise's scenarios were sabotaged.
    pub fn scenarios_sabotaged(&self, exercise: &Exercise) -> usize {
        let all = exercise.scenarios.iter();
        all.filter(|scenario| self.has_sabotaged(scenario)).count()
    }

    /// Whether a sabotage broke this scenario as predicted, under any of its names.
    pub fn has_sabotaged(&self, scenario: &Scenario) -> bool {
        scenario.names().any(|name| self.sabotaged.contains(name))
    }
}

impl Progress {
    /// The record of the exercise with this id.
    pub fn record(&self, id: &str) -> Record {
        self.exercises.get(id).cloned().unwrap_or_default()
    }

    /// The exercise to continue with: the one chosen last, or if it has passed, the next one that has not passed. After the
    /// end come those that were skipped, and last those before the reader's first: the course may have gained them later.
    /// `None` if all have passed.
    pub fn next<'c>(&self, course: &'c Course) -> Option<&'c Exercise> {
        let exercises: Vec<&Exercise> = course.exercises().collect();
        let is_current = |it: &&Exercise| Some(&it.id) == self.current.as_ref();
        let is_begun = |it: &&Exercise| {
            let record = self.record(&it.id);
            record.attempts > 0 || record.passed()
        };
        let starts = [
            exercises.iter().position(is_current),
            exercises.iter().position(is_begun),
            Some(0),
        ];
        let order = starts.into_iter().flatten().flat_map(|at| &exercises[at..]);
        order.copied().find(|it| !self.record(&it.id).passed())
    }

    /// The default exercise of commands: the one chosen last, whether it has passed or not. If none was chosen, the first
    /// that has not passed; if all have passed, the last. `None` only if the course has no exercises.
    pub fn current<'c>(&self, course: &'c Course) -> Option<&'c Exercise> {
        let chosen = course
            .exercises()
            .find(|exercise| Some(&exercise.id) == self.current.as_ref());
        chosen
            .or_else(|| self.next(course))
            .or_else(|| course.exercises().last())
    }

    /// Records that the exercise was graded and earned `points`.
    pub fn attempted(&mut self, exercise: &Exercise, points: u32) {
        let record = self.exercises.entry(exercise.id.clone()).or_default();
        record.attempts += 1;
        record.best = record.best.max(points);
        if points >= exercise.points() && record.passed_at.is_none() {
            record.passed_at = Some(date::now());
        }
    }

    /// Opens the next hint of the exercise's ladder and returns how many are open now.
    pub fn open_hint(&mut self, exercise: &Exercise) -> usize {
        let record = self.exercises.entry(exercise.id.clone()).or_default();
        record.hints = (record.hints + 1).min(exercise.hints.len() as u64);
        record.hints as usize
    }
}
