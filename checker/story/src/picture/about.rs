//! The text above the picture on a page.

use std::ops::Deref;

use formats::record::Story;
use formats::trace::Trace;

use crate::operations::Operations;
use crate::words::lead_in;

/// The text above the picture on a page: the same story as in the terminal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct About {
    /// The exercise's id.
    pub exercise: String,
    /// What the scenario checks, in words.
    pub title: String,
    /// The outcome in words: `broken`, `passes`.
    pub outcome: String,
    /// Texts with their labels: the promise, and how it was broken.
    pub told: Vec<(String, String)>,
    /// How many faults and operations are enough to break the promise. Ends in a colon if a list follows.
    pub enough: String,
    /// The faults and operations that are enough.
    pub items: Vec<String>,
    /// Commands to run next, with their labels.
    pub commands: Vec<(String, String)>,
}

/// An exercise or a scenario, as a page names it.
pub trait Titled {
    /// Its name on the command line.
    fn id(&self) -> &str;
    /// Its title.
    fn title(&self) -> &str;
}

impl<P: Deref<Target: Titled>> Titled for P {
    fn id(&self) -> &str {
        (**self).id()
    }

    fn title(&self) -> &str {
        (**self).title()
    }
}

impl About {
    /// The text for a story; `seen` is the label of its failure: `Broken`, `Panic` or `Storm`.
    pub fn story(exercise: &str, test: &str, title: &str, story: &Story, seen: &str) -> About {
        let mut told = Vec::new();
        let mut tell = |label: &str, text: &str| told.push((label.to_owned(), text.to_owned()));
        let assertion = story.trace.as_ref().and_then(Trace::broken_assertion);
        if let Some(assertion) = &assertion {
            tell("Assertion", &assertion.demand());
        }
        if seen == "Broken" && !assertion.is_some_and(|broken| broken.ends_run) {
            tell("Promise", &story.promise);
        }
        tell(seen, &story.broken);
        if let Some(place) = &story.place {
            let label = if seen == "Broken" { "Checked" } else { "Where" };
            tell(label, &format!("{}:{}", place.file, place.line));
        }
        About {
            exercise: exercise.to_owned(),
            title: title.to_owned(),
            outcome: seen.to_lowercase(),
            told,
            enough: lead_in(story, true),
            items: story
                .faults
                .iter()
                .chain(&Operations::of(story).items)
                .cloned()
                .collect(),
            commands: commands(exercise, test),
        }
    }

    /// The text for a run that broke no promise.
    pub fn passing(exercise: &impl Titled, scenario: &impl Titled) -> About {
        About {
            exercise: exercise.id().to_owned(),
            title: scenario.title().to_owned(),
            outcome: "passes".to_owned(),
            told: vec![("Kept".to_owned(), "this run breaks no promise".to_owned())],
            commands: commands(exercise.id(), scenario.id()),
            ..About::default()
        }
    }
}

fn commands(exercise: &str, test: &str) -> Vec<(String, String)> {
    let command = |label: &str, text: String| (label.to_owned(), text);
    vec![
        command(
            "Replay",
            format!("cargo checker replay {exercise} --scenario {test}"),
        ),
        command("Stuck?", format!("cargo checker hint {exercise}")),
    ]
}
