//! Decides how much work a search spends on wasteful nodes, and remembers what it left out.
//!
//! Waste must not hide a bug, so the search gives up as little as it can. An expensive run keeps
//! its calls and faults, and gets shorter outages. Whole runs are skipped only after a large
//! budget, evenly across all kinds of runs, and never in a class. A long script can also set a limit
//! of its own, with `Simulation::limit_work`.
//!
//! If data dominates a standard run, the search repeats it and then leaves the cluster idle, for as
//! long as its traffic grows.
//!
//! A pass that was cut short or wasteful has a note, in the field `cost-note` of the record's last
//! line. `verify` prints any that a solution gets.
//!
//! A run that exceeds its limit is repeated with outages a quarter as long. Once data has added 4
//! million to the work of shrinking, the smallest run so far is shown.

use formats::cost_note::CostNote;

use super::experiment::{Experiment, FaultChoice, Input, Outcome, Watch};
use crate::basics::random::mix;
use crate::basics::{remote, work};
use crate::world::{Allowance, Overrun, shorten_outages};

/// The work that a run may do before its outages are shortened.
const RUN_WORK: u64 = 2_000_000;
/// After this many shortened runs, a run with a long outage gets only a part of that.
const FULL_ATTEMPTS: u64 = 2;
const REDUCED_RUN_WORK: u64 = RUN_WORK / 10;

/// The work that a search may do before it skips runs, and how much more for each planned run.
const SEARCH_WORK: u64 = 20_000_000;
const SEARCH_WORK_PER_RUN: u64 = 15_000;
/// Beyond that, it makes one in this many runs.
const SAMPLED: u64 = 10;

/// A search with less work than this gets no note, unless it was cut short.
const NOTABLE_WORK: u64 = 3_000_000;
/// Nodes are wasteful if their data costs this many times as much as their events, or if each has
/// an event more often than once in this many microseconds.
const WASTEFUL_DATA: u64 = 3;
const WASTEFUL_PERIOD: u64 = 4_000;

/// The first run that is checked for growing traffic has this much work.
const FIRST_SUSPECT_WORK: u64 = 5_000;

/// About how many events take as long as the grader spends on a run, and on a call.
const RUN_OVERHEAD: u64 = 30;
const CALL_OVERHEAD: u64 = 10;

/// The work of one search.
#[derive(Default)]
pub(crate) struct WorkBudget {
    /// The work of all runs so far.
    pub spent: u64,
    events: u64,
    /// The cost of setting up runs, and of drawing and checking their calls, in events.
    overhead: u64,
    /// The cost at which a part of the extended search ends.
    pub cost_limit: Option<u64>,
    node_time: u64,
    /// The work after which runs are skipped, if they may be.
    limit: Option<u64>,
    runs_beyond_limit: u64,
    shortened_runs: u64,
    pub skipped_runs: u64,
    most_expensive: Option<PassedRun>,
    /// The work of the last run that was checked for growing traffic.
    last_suspect: u64,
}

struct PassedRun {
    input: Input,
    outage_limit: Option<u64>,
    work: u64,
}

impl WorkBudget {
    pub fn new(planned_runs: u64, may_skip: bool) -> WorkBudget {
        let limit = planned_runs
            .saturating_mul(SEARCH_WORK_PER_RUN)
            .saturating_add(SEARCH_WORK);
        WorkBudget {
            limit: may_skip.then_some(limit),
            ..WorkBudget::default()
        }
    }

    /// Counts any run.
    pub fn add(&mut self, outcome: &Outcome) {
        self.spent += outcome.work();
        self.events += outcome.events;
        self.overhead += RUN_OVERHEAD + CALL_OVERHEAD * outcome.calls;
        self.node_time = self.node_time.saturating_add(outcome.node_time);
    }

    /// Takes in a run of the search that has passed.
    pub fn add_passed(&mut self, input: &Input, outcome: &Outcome) {
        self.shortened_runs += u64::from(outcome.outage_limit.is_some());
        self.skipped_runs += u64::from(outcome.overrun == Some(Overrun::Script));

        let work = outcome.work();
        if self
            .most_expensive
            .as_ref()
            .is_none_or(|other| other.work < work)
        {
            self.most_expensive = Some(PassedRun {
                input: input.clone(),
                outage_limit: outcome.outage_limit,
                work,
            });
        }
    }

    /// Returns the work of the nodes and of the grader so far.
    pub fn cost(&self) -> u64 {
        self.spent + self.overhead + remote::cost()
    }

    /// Returns whether this is a part of the extended search, and has done its share.
    pub fn is_used_up(&self) -> bool {
        self.cost_limit.is_some_and(|limit| self.cost() >= limit)
    }

    /// Returns the work that large data has added to that of the events.
    pub fn spent_on_data(&self) -> u64 {
        self.spent - self.events
    }

    /// Returns what the next run of the search may do.
    pub fn allowance(&self) -> Allowance {
        let long = if self.shortened_runs < FULL_ATTEMPTS {
            RUN_WORK
        } else {
            REDUCED_RUN_WORK
        };
        Allowance::WithOutage {
            ordinary: RUN_WORK,
            long,
        }
    }

    /// Decides whether to leave out the next run.
    pub fn skips_run(&mut self) -> bool {
        if self.limit.is_none_or(|limit| self.spent <= limit) {
            return false;
        }

        // The kinds of runs take turns, so a fixed stride could miss one of them entirely.
        self.runs_beyond_limit += 1;
        let skips = !mix(self.runs_beyond_limit).is_multiple_of(SAMPLED);
        self.skipped_runs += u64::from(skips);
        skips
    }

    /// Decides whether a run has so much data that its traffic may be growing. Each such run is
    /// far more expensive than the last, so there are only a few.
    pub fn suspects_growth(&mut self, outcome: &Outcome) -> bool {
        let is_suspect = outcome.data_work > outcome.events
            && outcome.data_work > FIRST_SUSPECT_WORK.max(4 * self.last_suspect);
        if is_suspect {
            self.last_suspect = outcome.data_work;
        }
        is_suspect
    }

    fn is_wasteful(&self) -> bool {
        let has_large_data = self.spent > WASTEFUL_DATA * self.events;
        let is_busy = self.node_time < WASTEFUL_PERIOD * self.events;
        self.spent > NOTABLE_WORK && (has_large_data || is_busy)
    }

    /// Returns the note on a search that has passed, if it was expensive or cut short.
    pub fn note(&self, experiment: &dyn Experiment) -> Option<CostNote> {
        let mut note = CostNote::default();
        (note.shortened_runs, note.skipped_runs) = (self.shortened_runs, self.skipped_runs);
        if !note.is_cut_short() && !self.is_wasteful() {
            return None;
        }

        if let Some(run) = &self.most_expensive {
            let watch = Watch {
                outage_limit: run.outage_limit,
                ..Watch::default()
            };
            let (_, breakdown) = work::with_breakdown(|| experiment.run(&run.input, watch));
            note.work = run.work;
            note.message = breakdown.messages.largest();
            if breakdown.writes.cost > breakdown.messages.cost {
                note.write = breakdown.writes.largest();
            }
        }
        Some(note)
    }
}

/// Returns an input that repeats this run by itself, even if its outages were shortened.
pub(super) fn as_made(mut input: Input, outcome: &Outcome) -> Input {
    if let Some(limit) = outcome.outage_limit {
        match &mut input.faults {
            FaultChoice::Given(faults) => shorten_outages(faults, limit),
            FaultChoice::Seeded(_) => input.faults = FaultChoice::Given(outcome.happened.clone()),
            // A failure of the nemesis brings its own plan.
            FaultChoice::Nemesis { .. } => return input,
        }
        input.check_at = input.check_at.max(outcome.waited_until);
    }
    input
}
