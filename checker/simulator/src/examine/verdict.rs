//! The complete examination of a scenario: search for a failure, shrink it, and tell its story.

use super::ddmin::LONG_LIST;
use super::experiment::{Cause, Experiment, FaultChoice, Watch};
use super::inquiry::{Ending, Found, Inquiry, MakeJournal, Order, Stop, Which, without_story};
use super::kinds::schedule;
use super::kinds::seeds::{seeded, try_seed};
use super::repeat::{matched, planned, scripted};
use super::shrink::{Goal, shrink};
use super::tell::{Finding, tell};
use super::{charted, determinism, extended, plan_flaws};
use crate::basics::map_order;
use crate::basics::panics::catch;
use crate::basics::stack;
use crate::plan::Plan;
use crate::record::{Effort, Line, Notes, READABLE_FAULTS, Run, Verdict};

/// The search for a story with fewer faults ends after this many other failing runs, or this many events.
const OTHER_FAILURES: usize = 3;
const OTHER_EVENTS: u64 = 3_000_000;

/// How much a story asks of its reader. Stories are ordered from the easiest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Size {
    /// Whether it has too many operations to follow.
    is_long: bool,
    faults: usize,
}

impl Size {
    fn of(verdict: &Verdict) -> Option<Size> {
        let (Verdict::Broken(story) | Verdict::Crashed(story)) = verdict else {
            return None;
        };
        Some(Size {
            is_long: story.plan.operations.len() > LONG_LIST,
            faults: story.faults.len(),
        })
    }

    fn is_readable(self) -> bool {
        !self.is_long && self.faults <= READABLE_FAULTS
    }
}

/// The result of an examination.
pub(crate) struct Examined {
    pub verdict: Verdict,
    pub effort: Effort,
    pub notes: Notes,
    /// What a search has done, in one line, if it has passed.
    pub summary: Option<String>,
}

impl From<(Verdict, Effort)> for Examined {
    fn from((verdict, effort): (Verdict, Effort)) -> Examined {
        Examined {
            verdict,
            effort,
            notes: Notes::default(),
            summary: None,
        }
    }
}

/// Examines `experiment` according to `order`. Returns the verdict and the effort that it took.
pub(crate) fn examine<'a>(
    experiment: &'a dyn Experiment,
    order: &Order,
    progress: &'a mut dyn FnMut(Line),
    journal: Option<(u64, MakeJournal<'a>)>,
) -> (Verdict, Effort) {
    let examined = examine_with_note(experiment, order, progress, journal);
    (examined.verdict, examined.effort)
}

/// Like [`examine`], with the notes on the search.
pub(crate) fn examine_with_note<'a>(
    experiment: &'a dyn Experiment,
    order: &Order,
    progress: &'a mut dyn FnMut(Line),
    journal: Option<(u64, MakeJournal<'a>)>,
) -> Examined {
    let journal = journal.as_ref().map(|(after, make)| (*after, make));
    map_order::ignore(false);
    let usual = examine_once(experiment, order, progress, journal);
    // Maps of unknown types may be why runs differ, or why a plan misses its messages.
    let differs = matches!(usual.verdict, Verdict::NotDeterministic(_));
    if (differs || usual.effort.unmatched > 0) && map_order::ignore(true) {
        let again = examine_once(experiment, order, progress, journal);
        if differs || again.effort.unmatched < usual.effort.unmatched {
            return again;
        }
    }
    map_order::ignore(false);
    usual
}

fn examine_once<'a>(
    experiment: &'a dyn Experiment,
    order: &Order,
    progress: &'a mut dyn FnMut(Line),
    journal: Option<(u64, &'a MakeJournal<'a>)>,
) -> Examined {
    let settings = experiment.settings();
    let seeds = match &order.which {
        Which::All { seeds } => seeds.unwrap_or(settings.seeds),
        Which::UntilFound | Which::Thorough | Which::Part { .. } | Which::Confirmation { .. } => {
            settings.seeds
        }
        Which::Seed(_) | Which::Plan(_) | Which::Untold(_) | Which::Shrunk(_) => 1,
    };
    let expected = schedule::expected_runs(experiment, seeds);
    let mut inquiry = Inquiry::new(experiment, order, expected, progress, journal);
    let verdict = inquiry.verdict(&order.which, seeds);
    let breaking_run = inquiry.breaking_run.take();
    let mut notes = Notes {
        assertion: breaking_run.and_then(|run| run.note(experiment)),
        ..Notes::default()
    };
    if verdict == Verdict::Passed && !inquiry.is_confirming {
        notes.cost = inquiry.work.note(experiment);
        notes.search =
            extended::note(&inquiry, &order.which, seeds).filter(|_| !schedule::is_limited());
        notes.uses_connections = settings.connection_notice.is_some();
        notes.has_crashes_and_rejections = experiment.has_crashes_and_rejections();
    }
    let summary = || {
        inquiry
            .coverage
            .describe(experiment.claims(), inquiry.effort.explored)
    };
    Examined {
        summary: (verdict == Verdict::Passed).then(summary),
        verdict,
        effort: inquiry.effort,
        notes,
    }
}

impl Inquiry<'_> {
    fn verdict(&mut self, which: &Which, seeds: u64) -> Verdict {
        if let Some(mistake) = self.experiment.mistake() {
            return Verdict::SuiteFault(mistake);
        }
        if matches!(which, Which::All { .. } | Which::UntilFound)
            && let Some(ending) = schedule::one_kind(self, seeds)
        {
            return self.conclude(ending);
        }
        let ending = match which {
            Which::Plan(plan) | Which::Untold(plan) => return self.replay_saved(plan),
            Which::Shrunk(plan) => return self.replay(plan, true),
            Which::Confirmation { .. } => return self.confirm(),
            Which::Seed(seed) => self.one_seed(*seed),
            Which::Part { number, .. } => {
                let ending = schedule::part(self, *number);
                return self.conclude(ending);
            }
            _ if self.experiment.settings().is_script() => self.script(),
            Which::All { .. } | Which::UntilFound | Which::Thorough => {
                schedule::first_runs(self, seeds)
            }
        };
        match ending {
            Err(Stop::Failed(found)) if matches!(which, Which::Seed(_)) => self.judge(*found),
            Err(Stop::Failed(found)) => self.judge_simplest(*found, seeds),
            Err(Stop::Differed(run, input)) => determinism::explain(self, run, &input),
            Err(Stop::Unjudged) => self.unless_unjudged(),
            Ok(()) if matches!(which, Which::Seed(_)) => self.one_passed(),
            Ok(()) => match self.sum_up() {
                Verdict::Passed => {
                    let ending = schedule::last_runs(self, seeds);
                    match self.conclude(ending) {
                        Verdict::Passed => self.unless_untested(),
                        failed => failed,
                    }
                }
                failed => failed,
            },
        }
    }

    fn conclude(&mut self, ending: Ending) -> Verdict {
        match ending {
            Err(Stop::Failed(found)) => self.judge(*found),
            Ok(()) | Err(Stop::Differed(..) | Stop::Unjudged) => self.unless_unjudged(),
        }
    }

    pub(super) fn script(&mut self) -> Ending {
        let input = scripted(self.experiment, self.salt);
        self.effort.schedules += 1;
        let run = match self.experiment.settings().is_written {
            true => Run::Written,
            false => Run::Script,
        };
        self.try_twice(run, input)
    }

    fn one_seed(&mut self, seed: u64) -> Ending {
        let input = seeded(self.experiment, self.salt, seed);
        self.effort.seeds += 1;
        self.try_twice(
            Run::Seed {
                seed,
                of: self.experiment.settings().seeds,
            },
            input,
        )
    }

    /// Shrinks a failed run and tells its story.
    pub(super) fn judge(&mut self, found: Found) -> Verdict {
        if let Some(verdict) = without_story(&found.failure) {
            return verdict;
        }
        if self.experiment.settings().is_written || !self.shrinks() {
            return self.tell(found);
        }
        let goal = Goal::Failure(found.failure.cause.clone());
        let input = match found.is_charted {
            true => charted::simplest(self, &found),
            false => shrink(self, found.run, found.input, goal),
        };
        self.tell(Found { input, ..found })
    }

    /// Judges a failure that the search found. If a random run still needs many faults or operations
    /// after shrinking, tries later seeds: shrinking simplifies one run, and cannot find another way
    /// to the same failure.
    fn judge_simplest(&mut self, found: Found, seeds: u64) -> Verdict {
        let Run::Seed { seed: first, .. } = found.run else {
            return self.judge(found);
        };
        let cause = found.failure.cause.clone();
        let last_event = self.effort.events + OTHER_EVENTS;
        let data_limit = self.work.spent_on_data() + OTHER_EVENTS;
        let simplifies = self.shrinks() && !found.is_charted;
        let mut left = if simplifies { OTHER_FAILURES } else { 0 };
        let mut best = self.judge(found);
        for seed in first + 1..=seeds {
            let Some(smallest) = Size::of(&best).filter(|size| !size.is_readable()) else {
                break;
            };
            if left == 0
                || !self.shrinks()
                || self.effort.events > last_event
                || self.work.spent_on_data() > data_limit
            {
                break;
            }
            // Another long run would most likely stay long, too.
            if smallest.is_long && self.experiment.settings().size(seed) > LONG_LIST {
                continue;
            }
            if let Err(Stop::Failed(other)) = try_seed(self, seed, seeds)
                && other.failure.cause == cause
            {
                left -= 1;
                let other = self.judge(*other);
                if Size::of(&other).is_some_and(|size| size < smallest) {
                    best = other;
                }
            }
        }
        best
    }

    /// Repeats the shrunk run, this time with a trace.
    fn tell(&mut self, found: Found) -> Verdict {
        // A stack depends on the build, which the record of a submission must not.
        let wants_stack = matches!(found.failure.cause, Cause::Panic(..)) && !self.is_untrusted;
        let traced = stack::record_if(wants_stack, || self.traced(&found.input, found.run));
        match &traced.failure {
            Some(failure) if failure.cause == found.failure.cause => {}
            _ => return determinism::explain(self, found.run, &found.input),
        }
        let failure = traced.failure.clone().unwrap_or(found.failure);
        let cause = failure.cause.clone();
        let story = tell(Finding {
            settings: self.experiment.settings(),
            found: found.run,
            input: &found.input,
            failure,
            traced,
        });
        match cause {
            Cause::Always(..)
            | Cause::Assertion(..)
            | Cause::NodeAssertion(_)
            | Cause::Idle
            | Cause::Plan
            | Cause::Excess(_) => Verdict::Broken(story),
            Cause::Panic(..) | Cause::NotImplemented => Verdict::Crashed(story),
            Cause::Storm => Verdict::Storm(story),
            Cause::Suite => Verdict::SuiteFault(story.broken),
        }
    }

    /// Replays a plan that a person may have edited.
    fn replay_saved(&mut self, plan: &Plan) -> Verdict {
        match plan_flaws::unknown_id(self.experiment, plan) {
            // Setting up a run and telling its story both look nodes up by their ids.
            Some(flaw) => catch(|| self.replay(plan, false)).unwrap_or(Verdict::UnfitPlan(flaw)),
            None => self.replay(plan, false),
        }
    }

    /// Replays a plan, and nothing else.
    fn replay(&mut self, plan: &Plan, shrinks: bool) -> Verdict {
        let mut input = match planned(self.experiment, plan) {
            Ok(input) => input,
            Err(verdict) => return *verdict,
        };
        let watch = Watch {
            faults: true,
            ..Watch::default()
        };
        let outcome = self.run(&input, Run::Plan, watch);
        if !shrinks && let Some(flaw) = plan_flaws::behind(&outcome, self.experiment, plan) {
            return Verdict::UnfitPlan(flaw);
        }
        if !self.experiment.settings().is_written {
            let matched = matched(&plan.faults, &outcome.happened);
            self.effort.unmatched = (plan.faults.len() - matched.len()) as u64;
            input.faults = FaultChoice::Given(matched);
        }
        match self.ending(Run::Plan, input, outcome) {
            Err(Stop::Failed(found)) => match without_story(&found.failure) {
                Some(verdict) => verdict,
                None if shrinks => self.judge(*found),
                None => self.tell(*found),
            },
            Ok(()) | Err(Stop::Differed(..) | Stop::Unjudged) => self.one_passed(),
        }
    }
}
