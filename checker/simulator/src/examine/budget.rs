//! Limits how many messages operations may take. No single event exceeds the limit, so it is checked after all runs
//! have kept their promise, and shown with a run that exceeds it.

use super::experiment::{Cause, Failure, FaultChoice, Input, Outcome, Settings};
use crate::record::Run;
use crate::world::{Kinds, Spent};

/// The promise of a budget.
const PROMISE: &str = "nodes send no more messages than they need";

/// The messages that the runs have taken so far.
#[derive(Default)]
pub(crate) struct Costs {
    spent: Spent,
    runs: u64,
    busiest: Option<Busiest>,
}

/// The run with the most messages per answered operation.
struct Busiest {
    run: Run,
    input: Input,
    each: f64,
}

/// An exceeded budget, and a run that shows it.
pub(crate) struct Excess {
    pub run: Run,
    pub input: Input,
    pub budget: Budget,
}

/// An exceeded budget, in messages per answered operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    most: f64,
    /// The average over all runs, and the number of runs.
    average: f64,
    runs: u64,
    /// The value for the run that shows the excess.
    worst: f64,
}

impl Costs {
    /// Adds the messages of a run.
    pub fn add(&mut self, settings: &Settings, run: Run, input: &Input, outcome: &Outcome) {
        self.spent.add(outcome.spent);
        self.runs += 1;
        let each = outcome.spent.each();
        if settings.messages_per_operation.is_some()
            && outcome.spent.answered > 0
            && self.busiest.as_ref().is_none_or(|other| other.each < each)
        {
            let input = input.clone();
            self.busiest = Some(Busiest { run, input, each });
        }
    }

    /// Returns the budget if it is exceeded.
    pub fn excess(&self, settings: &Settings) -> Option<Excess> {
        let average = self.spent.each();
        let most = settings.messages_per_operation?;
        let busiest = self.busiest.as_ref().filter(|_| average > most)?;
        Some(Excess {
            run: busiest.run,
            input: busiest.input.clone(),
            budget: Budget {
                most,
                average,
                runs: self.runs,
                worst: busiest.each,
            },
        })
    }
}

impl Excess {
    /// Returns whether this run alone proves that the budget is exceeded, whatever the others took. The budget is an
    /// average, and faults cost messages, so only a run without faults is held to it on its own.
    pub fn is_proof(&self) -> bool {
        matches!(&self.input.faults, FaultChoice::Given(faults) if faults.is_empty())
    }
}

impl Budget {
    /// Returns whether a run shows the excess. A run without faults that still takes too many messages is the best
    /// example. Otherwise, the run must be at least half as bad as the worst one, so that readers see the problem.
    pub fn is_shown_by(self, outcome: &Outcome) -> bool {
        if outcome.failure.is_some() {
            return false;
        }
        let each = outcome.spent.each();
        let is_calm = outcome.kinds == Kinds::default();
        outcome.spent.answered > 0 && each > self.most && (is_calm || each >= self.worst / 2.0)
    }

    /// Describes the excess with the numbers of a run that shows it.
    pub fn failure(self, settings: &Settings, outcome: &Outcome) -> Failure {
        let noun = &settings.noun;
        let Spent { messages, answered } = outcome.spent;
        // Rounded up, so that an average above the limit does not look like one within it.
        let average = (self.average * 10.0).ceil() / 10.0;
        let whose = match self.runs {
            1 => "in this run:".to_owned(),
            runs => format!("the average of {runs} runs; in this one:"),
        };
        let text = format!(
            "Expected at most {} messages per answered {noun}; the nodes sent {average:.1}\n\
             ({whose} {messages} messages, {answered} answered)",
            self.most
        );
        Failure {
            cause: Cause::Excess(PROMISE),
            text,
            place: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answered_one(messages: u64, kinds: Kinds) -> Outcome {
        let answered = 1;
        Outcome {
            spent: Spent { messages, answered },
            kinds,
            ..Outcome::default()
        }
    }

    #[test]
    fn a_run_shows_too_many_messages_if_nothing_excuses_them_or_if_they_are_very_many() {
        let budget = Budget {
            most: 4.0,
            average: 6.0,
            runs: 9,
            worst: 40.0,
        };
        let calm = Kinds::default();
        for (messages, kinds, shown) in [
            (4, calm, false),
            (5, calm, true),
            (19, Kinds::LOSS, false),
            (20, Kinds::LOSS, true),
        ] {
            let outcome = answered_one(messages, kinds);
            assert_eq!(budget.is_shown_by(&outcome), shown, "{messages} {kinds:?}");
        }
        let nothing_answered = Outcome {
            spent: Spent {
                messages: 50,
                answered: 0,
            },
            ..Outcome::default()
        };
        assert!(!budget.is_shown_by(&nothing_answered));
    }
}
