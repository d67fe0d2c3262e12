//! A [`ScenarioRun`] keeps its notes in the bytes of its record.

use formats::notes::Notes;
use formats::record::{Line, Verdict};
use formats::released::record_notes;

use crate::grading::ScenarioRun;
use crate::grading::outcome::{Crash, Outcome};

impl ScenarioRun {
    /// What the suite has reported beside its verdict.
    pub fn notes(&self) -> Notes {
        let line = str::from_utf8(&self.record).unwrap_or_default();
        if self.has_passed() {
            record_notes::of_pass(line)
        } else {
            record_notes::of_failure(line)
        }
    }

    /// Makes the record state the current result, with these notes.
    pub(crate) fn rewrite_record(&mut self, notes: &Notes) {
        self.record = self.last_line(notes).unwrap_or_default().into_bytes();
    }

    /// The line that states the current result. `None` if the suite has recorded no verdict.
    pub(crate) fn last_line(&self, notes: &Notes) -> Option<String> {
        let verdict = match self.result.outcome.clone() {
            Outcome::Passed => Verdict::Passed,
            Outcome::Broken(story) => Verdict::Broken(*story),
            Outcome::Crashed(Crash::Panicked(story)) => Verdict::Crashed(*story),
            Outcome::Storm(story) => Verdict::Storm(*story),
            Outcome::NotImplemented { place, .. } => Verdict::NotImplemented(place),
            Outcome::NotDeterministic(difference) => Verdict::NotDeterministic(difference),
            Outcome::CourseFault { reason } if !self.record.is_empty() => {
                Verdict::SuiteFault(reason)
            }
            _ => return None,
        };
        let line = Line::Finished {
            token: String::new(),
            verdict: Box::new(verdict),
            effort: self.result.effort,
        };
        record_notes::write(&line, notes).ok()
    }
}
