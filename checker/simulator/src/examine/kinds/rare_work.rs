//! Interrupts the work that a design does only after many calls.

use super::kind::Trial;
use crate::Random;
use crate::examine::experiment::Watch;
use crate::examine::inquiry::{Ending, Inquiry};
use crate::faults::Pattern;

/// How many interruptions one survey gets. Another survey may show other work.
const INTERRUPTIONS: usize = 40;

/// Makes a survey, and repeats it with interruptions of its rare callbacks.
pub(super) fn try_survey(inquiry: &mut Inquiry<'_>, trial: Trial) -> Ending {
    let input = trial.nemesis_input(inquiry.salt, Pattern::Survey);
    let run = inquiry.next_trial();
    let mut outcome = inquiry.run_within_allowance(&input, run, Watch::default());
    let seen = outcome.sightings.take().unwrap_or_default();
    inquiry.ending(run, input, outcome)?;

    let [_, _, choices] = trial.seeds(inquiry.salt);
    let random = &mut Random::from_seed(choices);
    let interruptions = inquiry
        .experiment
        .settings()
        .faults
        .interruptions(&seen.callbacks, random);
    for interruption in interruptions.into_iter().take(INTERRUPTIONS) {
        if inquiry.work.is_used_up() {
            break;
        }
        trial.try_pattern(inquiry, Pattern::InterruptedSurvey(interruption))?;
    }
    Ok(())
}
