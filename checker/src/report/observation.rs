//! What the check saw, as the headline of a failure. The title of a scenario or of its promise often names a fault that the
//! smallest run no longer has.

use formats::record::{Run, Story};
use story::observation::Observed;

use super::story::Told;

/// A headline, and the rest of what the check said.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Observation {
    pub headline: String,
    pub rest: String,
}

impl Observation {
    pub fn of(story: &Story, told: Told) -> Observation {
        let headline = match (told, &story.place, story.run) {
            (Told::Promise, _, Run::Written | Run::Answer) => format!("Task: {}", story.promise),
            (Told::Promise, ..) => return Observation::of_check(story),
            (Told::Panic, Some(place), _) => format!("Panic at {}:{}", place.file, place.line),
            (Told::Panic, ..) => "Panic".to_owned(),
            (Told::Storm, ..) => "Message storm".to_owned(),
        };
        Observation {
            headline,
            rest: story.broken.clone(),
        }
    }

    /// The assertion that the run broke on its way to the failure.
    pub fn of_earlier_assertion(story: &Story) -> Option<Observation> {
        let trace = story.trace.as_ref()?;
        trace.broken_assertion().filter(|broken| !broken.ends_run)?;
        let Observed { headline, rest, .. } = Observed::of_assertion(trace)?;
        Some(Observation { headline, rest })
    }

    fn of_check(story: &Story) -> Observation {
        let Observed { headline, rest, .. } = Observed::of(&story.broken, story.trace.as_ref());
        Observation { headline, rest }
    }
}
