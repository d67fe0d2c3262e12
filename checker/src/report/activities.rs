//! What a reader can do after a pass, and the one thing that the checker suggests.
//!
//! The suggestion is `live`, if the exercise has it. Otherwise, it is the cost target or the first
//! what-if, whichever comes first in `exercise.toml`, or else the next exercise.

use std::path::Path;

use course::experiments::Experiments;
use course::model::{Edition, Exercise};
use course::quiz;
use runner::grading::uses_connections;
use story::text::wrap;

use super::layout::{WIDTH, field, verbatim};
use crate::progress;

/// The file of an exercise that says how its nodes run live.
pub const LIVE_FILE: &str = "live.rs";

/// Something to try after a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Activity {
    Costs,
    WhatIf,
    Hunt,
    Sabotage,
    Live,
    Play,
    Quiz,
    /// The questions of the reader's latest step on a route, instead of a whole chapter's.
    RouteQuiz,
    Compare,
}

impl Activity {
    pub fn label(self) -> &'static str {
        match self {
            Activity::Costs => "Costs",
            Activity::WhatIf => "What if",
            Activity::Hunt => "Hunt",
            Activity::Sabotage => "Sabotage",
            Activity::Live => "Live",
            Activity::Play => "Play",
            Activity::Quiz | Activity::RouteQuiz => "Quiz",
            Activity::Compare => "Compare",
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Activity::Costs => "Measure your design, and compare it with others.",
            Activity::WhatIf => "Break an assumption, and predict whether your code fails.",
            Activity::Hunt => "Read the story of a failure, and name its bug.",
            Activity::Sabotage => "Break a copy of your code, and predict what fails.",
            Activity::Live => "Run your nodes as real processes, and kill or partition them.",
            Activity::Play => "Deliver or drop your nodes' messages yourself, in a browser.",
            Activity::Quiz => "Answer the chapter's questions.",
            Activity::RouteQuiz => "Answer questions on what you just read and built.",
            Activity::Compare => "Add `--diff` to see only how it differs from your code.",
        }
    }

    pub fn command(self, exercise: &Exercise) -> String {
        let Exercise { id, chapter, .. } = exercise;
        match self {
            Activity::Costs => format!("cargo checker debrief {id} --costs"),
            Activity::WhatIf => format!("cargo checker debrief {id} --what-if"),
            Activity::Hunt => format!("cargo checker hunt {id}"),
            Activity::Sabotage => format!("cargo checker sabotage {id}"),
            Activity::Live => format!("cargo checker live {id}"),
            Activity::Play => format!("cargo checker play {id}"),
            Activity::Quiz => format!("cargo checker quiz {chapter}"),
            Activity::RouteQuiz => "cargo checker quiz".to_owned(),
            Activity::Compare => format!("cargo checker solution {id}"),
        }
    }

    /// Its command, and below it the description.
    pub fn lines(self, exercise: &Exercise) -> Vec<String> {
        [
            verbatim(self.label(), &self.command(exercise)),
            field("", self.description()),
        ]
        .concat()
    }
}

/// The activity that teaches most about an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Suggestion {
    pub activity: Activity,
    /// Says what to try, in whole sentences.
    pub invitation: String,
}

/// All that an exercise offers after a pass.
pub(crate) struct Activities {
    pub offered: Vec<Activity>,
    /// `None` if the reader should simply go on to the next exercise.
    pub suggestion: Option<Suggestion>,
    /// A milestone's suggestion is part of the project, so it is made even at the end of a route, and says what follows it.
    pub is_milestone: bool,
}

impl Activities {
    pub fn read(root: &Path, edition: Edition, exercise: &Exercise) -> Activities {
        let experiments = &exercise.experiments;
        let runs_live = exercise.folder.join(LIVE_FILE).exists();
        let has_quiz = root.join(quiz::model::file(&exercise.chapter)).exists();

        let offered = [
            experiments.costs.as_ref().map(|_| Activity::Costs),
            experiments.what_ifs.first().map(|_| Activity::WhatIf),
            exercise
                .folder
                .join(quiz::hunt::FILE)
                .exists()
                .then_some(Activity::Hunt),
            Some(Activity::Sabotage),
            runs_live.then_some(Activity::Live),
            fits_a_board(root, exercise).then_some(Activity::Play),
            has_quiz.then_some(Activity::Quiz),
            (edition == Edition::Authors).then_some(Activity::Compare),
        ];
        let live = runs_live.then(|| Suggestion {
            activity: Activity::Live,
            invitation: "Next, run your nodes as real processes, and try to break them.".to_owned(),
        });

        Activities {
            offered: offered.into_iter().flatten().collect(),
            suggestion: live.or_else(|| first_experiment(experiments)),
            is_milestone: exercise.milestone.is_some(),
        }
    }

    /// Like [`Activities::read`], with the quiz that fits the reader's route.
    pub fn for_reader(root: &Path, edition: Edition, exercise: &Exercise) -> Activities {
        let mut activities = Activities::read(root, edition, exercise);
        let mut offered = activities.offered.iter_mut();
        if let Some(quiz) = offered.find(|activity| **activity == Activity::Quiz)
            && is_on_short_route(root, exercise)
        {
            *quiz = Activity::RouteQuiz;
        }
        activities
    }

    /// Stops offering `play` if a grading has shown that a board does not work.
    pub fn withdraw_unplayable(&mut self, root: &Path, exercise: &Exercise) {
        if !fits_a_board(root, exercise) {
            self.offered.retain(|activity| *activity != Activity::Play);
        }
    }

    /// Whether the pass itself names the quiz. A milestone's page has no questions of its own.
    pub fn suggests_quiz(&self) -> bool {
        self.is_milestone && self.offered.contains(&Activity::RouteQuiz)
    }

    /// Whether the reader is led to the costs after the suggestion.
    pub fn costs_follow(&self) -> bool {
        let suggested = self.suggestion.as_ref().map(|it| it.activity);
        self.is_milestone
            && suggested == Some(Activity::Live)
            && self.offered.contains(&Activity::Costs)
    }

    /// The last lines that `run` prints after a pass.
    pub fn after_run(&self, exercise: &Exercise) -> Vec<String> {
        let mut lines = verbatim("More", &format!("cargo checker debrief {}", exercise.id));
        lines.push(String::new());

        match &self.suggestion {
            Some(Suggestion {
                activity,
                invitation,
            }) => {
                lines.extend(wrap(&format!("Passed. {invitation}"), WIDTH));
                lines.push(format!("Run `{}`.", activity.command(exercise)));
            }
            None => lines.push("Passed. Continue with `cargo checker`.".to_owned()),
        }

        if self.costs_follow() {
            lines.extend(verbatim("Then", &Activity::Costs.command(exercise)));
        }
        if self.suggests_quiz() {
            lines.extend(verbatim("Quiz", &Activity::RouteQuiz.command(exercise)));
        }
        if self.is_milestone && self.suggestion.is_some() {
            lines.extend(field("Move on", "cargo checker, and press n"));
        }
        lines
    }
}

fn is_on_short_route(root: &Path, exercise: &Exercise) -> bool {
    let progress = progress::read(root).unwrap_or_default();
    progress.route.is_some()
        && course::read(root)
            .is_ok_and(|course| progress.short_route_with(&course, exercise).is_some())
}

/// The experiment that the author has put first in the manifest.
fn first_experiment(experiments: &Experiments) -> Option<Suggestion> {
    if experiments.begins_with_what_if {
        experiments.what_ifs.first().map(|what_if| Suggestion {
            activity: Activity::WhatIf,
            invitation: format!("Next question: {}", what_if.title),
        })
    } else {
        experiments.costs.as_ref().map(|costs| Suggestion {
            activity: Activity::Costs,
            invitation: format!("Optional target: {}", costs.target),
        })
    }
}

/// A board cannot show connections. Until the suite has reported them, `play` itself says so.
fn fits_a_board(root: &Path, exercise: &Exercise) -> bool {
    exercise.kind.has_nodes() && !uses_connections(root, exercise)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pass_ends_with_the_one_action_that_fits_the_exercise() {
        let course = course::read(&testkit::root()).unwrap();
        let ending = |id| {
            let exercise = course::select(&course, id).unwrap();
            let activities = Activities::read(&course.root, course.edition, exercise);
            activities.after_run(exercise)[2..].join("\n")
        };

        assert_eq!(
            ending("request-reply"),
            "Passed. Continue with `cargo checker`."
        );
        assert_eq!(
            ending("primary-backup"),
            "Passed. Optional target: Replicate a burst with at most 20 messages.\n\
             Run `cargo checker debrief primary-backup --costs`."
        );
        assert_eq!(
            ending("paxos"),
            "Passed. Next question: What if a node restarts with an empty disk?\n\
             Run `cargo checker debrief paxos --what-if`."
        );
        assert_eq!(
            ending("replicated-kv"),
            "Passed. Next, run your nodes as real processes, and try to break them.\n\
             Run `cargo checker live replicated-kv`."
        );
    }
}
