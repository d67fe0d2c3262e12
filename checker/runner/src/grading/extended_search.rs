//! Schedules the parts of extended searches. See [`formats::extended_search`].
//!
//! Parts run concurrently, but count in the order of their numbers. So a result does not depend on
//! the number of processors, or on which part finishes first.

use std::cell::RefCell;
use std::path::Path;

use course::model::Scenario;
use formats::extended_search::MOST_PARTS;
use tokio::sync::{Semaphore, watch};

use super::Launch;
use super::attempt::{Call, Part};
use super::event::{Event, Reached};
use super::options::Options;
use super::part_results::add_part;
use super::scenario::{self, ScenarioRun, run_own};
use super::usage::Usage;
use crate::processes::join_all;

/// Runs all `scenarios` of a suite, several at the same time: first their own runs, and then their
/// extended searches. The results are in the same order.
pub async fn run_all(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    options: &Options,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    let own = run_own(suite, cwd, scenarios, options, on_event).await;
    run_extended(suite, cwd, scenarios, own, options, on_event).await
}

/// Adds their extended searches to the results of the `own` runs of `scenarios`.
///
/// If one of them has failed, only a class searches the others.
pub async fn run_extended(
    suite: &Path,
    cwd: &Path,
    scenarios: &[Scenario],
    own: Vec<ScenarioRun>,
    options: &Options,
    on_event: &dyn Fn(Event),
) -> Vec<ScenarioRun> {
    assert_eq!(scenarios.len(), own.len());
    if !is_wanted(&own, options) {
        return own;
    }

    let mut searches = Vec::new();
    for (index, (scenario, own)) in scenarios.iter().zip(own).enumerate() {
        searches.push(Search {
            call: Call::new(suite, cwd, &scenario.test, options),
            scenario,
            index,
            parts: own.parts_left(),
            total: RefCell::new(own),
            standing: watch::Sender::new(Standing::default()),
            usage: Usage::default(),
            on_event,
        });
    }
    for search in searches.iter().filter(|search| search.parts > 0) {
        search.report_progress();
    }

    // The semaphore is fair, so the parts start in this order.
    let permits = Semaphore::new(options.jobs.max(1));
    let mut parts = Vec::new();
    for number in 1..=MOST_PARTS {
        for search in searches.iter().filter(|search| number <= search.parts) {
            parts.push(search.run_unless_canceled(number, &permits));
        }
    }
    join_all(parts).await;

    let totals = searches.into_iter().map(|search| search.total.into_inner());
    totals.collect()
}

fn is_wanted(own: &[ScenarioRun], options: &Options) -> bool {
    if options.skips_extended_search {
        return false;
    }
    match options.launch {
        // The reader already has something to fix, and should not wait for more.
        Launch::Test => own.iter().all(ScenarioRun::has_passed),
        // Otherwise, a shallow bug would hide a deep one, and so earn points.
        Launch::Confined(_) => true,
    }
}

/// The extended search of one scenario.
struct Search<'s> {
    call: Call<'s>,
    scenario: &'s Scenario,
    /// The index that its events carry.
    index: usize,
    parts: u64,
    /// The result of the own runs, and of the parts that have been counted.
    total: RefCell<ScenarioRun>,
    standing: watch::Sender<Standing>,
    usage: Usage,
    on_event: &'s dyn Fn(Event),
}

/// What the parts of one search know about each other.
#[derive(Default)]
struct Standing {
    /// All parts up to this one have passed.
    passed: u64,
    /// The lowest part that is known to fail.
    failed: Option<u64>,
}

impl Search<'_> {
    async fn run_unless_canceled(&self, number: u64, permits: &Semaphore) {
        let is_canceled = |standing: &Standing| standing.failed.is_some_and(|part| part < number);
        tokio::select! {
            biased;
            () = self.wait_until(&is_canceled) => {}
            () = self.run_and_count(number, permits) => {}
        }
    }

    async fn run_and_count(&self, number: u64, permits: &Semaphore) {
        // The semaphore is never closed, so this always succeeds.
        let permit = permits.acquire().await.ok();
        let is_next = |standing: &Standing| standing.passed + 1 == number;

        // Shrinking can take far longer than a part, and is wasted if a lower part fails, too.
        let shrinks = self.call.options.shrinks && is_next(&self.standing.borrow());
        let mut run = self.run_part(number, shrinks).await;
        if run.has_passed() {
            drop(permit);
            self.wait_until(&is_next).await;
            add_part(&mut self.total.borrow_mut(), run);
            self.standing
                .send_modify(|standing| standing.passed = number);
            self.report_progress();
            return;
        }

        self.standing.send_modify(|standing| {
            standing.failed = Some(standing.failed.map_or(number, |part| part.min(number)));
        });
        self.wait_until(&is_next).await;

        // A hang or a crash leaves no record, and nothing to shrink.
        if self.call.options.shrinks && !shrinks && run.is_recorded {
            let shrunk = self.run_part(number, true).await;
            // Code that is not deterministic gets no second chance.
            if !shrunk.has_passed() {
                run = shrunk;
            }
        }
        add_part(&mut self.total.borrow_mut(), run);
        self.report_progress();
        let failure = self.total.borrow().result.clone();
        (self.on_event)(Event::Failed(Box::new(failure)));
    }

    async fn run_part(&self, number: u64, shrinks: bool) -> ScenarioRun {
        let mut options = self.call.options.clone();
        options.shrinks = shrinks;
        let call = Call {
            options: &options,
            part: Some(Part {
                number,
                usage: &self.usage,
            }),
            ..self.call
        };
        let on_event = |event| match event {
            Event::Reached { .. } => self.report_progress(),
            event => (self.on_event)(event),
        };

        // A slow part keeps its permit. Otherwise, a busy machine would start all of them.
        scenario::run(call, self.scenario, self.index, &mut None, &on_event).await
    }

    async fn wait_until(&self, holds: &dyn Fn(&Standing) -> bool) {
        // This fails only without a sender, and `self` has one.
        let _ = self.standing.subscribe().wait_for(holds).await;
    }

    fn report_progress(&self) {
        let done = if self.total.borrow().has_passed() {
            self.standing.borrow().passed
        } else {
            self.parts
        };
        (self.on_event)(Event::Reached {
            scenario: self.index,
            reached: Reached {
                done,
                of: self.parts,
                ..Reached::default()
            },
        });
    }
}
