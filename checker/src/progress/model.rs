//! Progress, as the rest of the program uses it.

use std::collections::{BTreeMap, BTreeSet};

use course::model::{Exercise, Scenario};
use course::quiz::hunt::Case;

use super::date::{self, Day};

/// A reader's progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The id of the exercise that was chosen last.
    pub current: Option<String>,
    /// The id of the route that the reader follows.
    pub route: Option<String>,
    /// Records by exercise id. Ids that are not in the course are kept.
    pub exercises: BTreeMap<String, Record>,
    /// Answers by question id. Ids that are not in any quiz are kept.
    pub quiz: BTreeMap<String, Card>,
    /// The exercise that was current until a route led away from it.
    pub before_route: Option<String>,
    /// The questions that were missed, and then answered right before they were due. They stay in
    /// the first box.
    pub corrected: BTreeSet<String>,
    /// The kinds of generated problems whose last answer was wrong.
    pub missed_practice: BTreeSet<String>,
    /// By the id of the exercise.
    pub milestones: BTreeMap<String, MilestoneRecord>,
}

/// What is recorded only for milestones.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MilestoneRecord {
    /// The design that the code started from, in words, unless the reader's own has passed, too.
    pub passed_from: Option<String>,
    /// The earliest step that failed when it was last graded.
    pub step: Option<u64>,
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
