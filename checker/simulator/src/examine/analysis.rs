//! Makes more runs of a program that has failed, to find out what distinguishes its failing runs from its passing ones.
//!
//! It samples both the failed scenario and the exercise's last one. Behavior is then ranked by its
//! Ochiai coefficient.

use formats::analysis::{Analysis, CallSite, Sample};
use formats::callbacks::{beginning_at, callbacks};
use formats::sample::SampledRun;
use formats::selection::features_of_run;

use super::experiment::{Cause, Experiment, Outcome, Watch};
use super::inquiry::{LAST_EVENTS, Order, Which, for_story};
use super::kinds::seeds::seeded;
use super::repeat::{planned, trace};
use crate::basics::panics::tidy;
use crate::basics::{call_sites, pulse};
use crate::evidence::{Evidence, FailureKind};
use crate::record::Verdict;
use crate::trace::Trace;
use crate::world::Allowance;

/// A sample tries this many runs, or fewer if they have this many events in all.
const RUNS: u64 = 300;
const EVENTS: u64 = 400_000;
/// A trace costs far more than its run. This many events are traced in passing runs, and as many in failing ones.
const TRACED_EVENTS: usize = 15_000;
/// This many bytes of recorded states cost as much as one more event.
const EVENT_BYTES: usize = 500;

/// Finds the call sites of the order's plan, and counts these features in the scenario's random runs. Calls `report` after each
/// of the two, because a new run may hang or end the process.
pub(crate) fn analyze(
    experiment: &dyn Experiment,
    order: &Order,
    features: Vec<u64>,
    report: &dyn Fn(&Analysis),
) {
    let mut analysis = Analysis::default();
    analysis.features = features;
    if let Which::Plan(plan) = &order.which
        && let Ok(input) = planned(experiment, plan)
    {
        let untraced = experiment.run(&input, Watch::default());
        let run = |watch| call_sites::record(|| experiment.run(&input, watch));
        let (mut outcome, mut sites) = run(for_story(&untraced));
        if let Some((evidence, period)) = failed_call(&outcome) {
            (outcome, sites) = run(Watch {
                trace: true,
                traced_period: Some(period),
                shown_peeks: untraced.blamed_peeks,
                ..Watch::default()
            });
            analysis.failed_call = outcome.trace.as_mut().and_then(|trace| {
                evidence.store(trace);
                formats::json::write_trace(trace).ok()
            });
        }
        analysis.call_sites = outcome
            .trace
            .as_ref()
            .map_or_else(Vec::new, |trace| by_callback(trace, &sites));
        report(&analysis);
    }
    if !experiment.settings().is_script() && !analysis.features.is_empty() {
        analysis
            .samples
            .push(sample(experiment, order, &analysis.features));
        report(&analysis);
    }
}

/// Repeats the run that this verdict on one seed is about, and notes its call sites.
pub(crate) fn sampled_run(
    experiment: &dyn Experiment,
    order: &Order,
    verdict: &Verdict,
) -> Option<SampledRun> {
    let which = match verdict {
        Verdict::Passed => order.which.clone(),
        Verdict::Broken(story) | Verdict::Crashed(story) => Which::Plan(story.plan.clone()),
        _ => return None,
    };
    let order = Order { which, ..*order };
    let (trace, sites) = call_sites::record(|| trace(experiment, &order));
    let trace = trace?;
    let call_sites = by_callback(&trace, &sites);
    Some(SampledRun::new(trace, call_sites))
}

/// Traces the same parts of a run with this many events as its story would, but no peeks.
fn like_a_story(events: u64) -> Watch {
    Watch {
        trace: true,
        traced_from: Some(events.saturating_sub(LAST_EVENTS)),
        ..Watch::default()
    }
}

fn by_callback(trace: &Trace, sites: &[call_sites::Site]) -> Vec<CallSite> {
    let callbacks = callbacks(trace);
    let sites = sites.iter().filter_map(|(event, method, place)| {
        Some(CallSite {
            callback: beginning_at(&callbacks, *event)?,
            method: (*method).to_owned(),
            file: tidy(place.file()),
            line: place.line(),
        })
    });
    sites.collect()
}

/// If the run has a chart: the call that the check blames, or else the slowest of the judged period; and when it was open.
fn failed_call(outcome: &Outcome) -> Option<(Evidence, (u64, u64))> {
    let (chart, trace) = outcome.chart.as_ref().zip(outcome.trace.as_ref())?;
    let period = |call: usize| {
        let call = &trace.calls[call];
        (
            call.called.as_micros(),
            call.answered.unwrap_or(trace.end).as_micros(),
        )
    };
    let evidence = Evidence::of(trace)
        .filter(|it| !it.calls.is_empty())
        .or_else(|| {
            let is_judged = |call: &usize| {
                chart
                    .judged
                    .iter()
                    .all(|it| it.contains(&trace.calls[*call].called))
            };
            let slowest = (0..trace.calls.len())
                .filter(is_judged)
                .max_by_key(|call| period(*call).1 - period(*call).0)?;
            Some(Evidence::new(
                FailureKind::MissedDeadline,
                vec![slowest],
                vec![trace.calls[slowest].node],
            ))
        })?;
    let period = period(evidence.calls[0]);
    Some((evidence, period))
}

fn sample(experiment: &dyn Experiment, order: &Order, features: &[u64]) -> Sample {
    let mut sample = Sample {
        runs: [0; 2],
        with_feature: vec![[0; 2]; features.len()],
    };
    let (mut events, mut traced, mut seen) = (0, [0; 2], Vec::new());
    for seed in 1..=RUNS {
        if events > EVENTS || traced.iter().all(|it| *it > TRACED_EVENTS) {
            break;
        }
        pulse::now();
        let input = seeded(experiment, order.salt, seed);
        let watch = Watch {
            allowance: Allowance::Data(EVENTS),
            ..Watch::default()
        };
        let outcome = experiment.run(&input, watch);
        events += outcome.work();
        let failed = match outcome.failure.map(|it| it.cause) {
            Some(Cause::Suite | Cause::NotImplemented) => continue,
            cause => usize::from(cause.is_some()),
        };
        if traced[failed] > TRACED_EVENTS
            || outcome.events > TRACED_EVENTS as u64
            || seen.contains(&outcome.fingerprint)
        {
            continue;
        }
        seen.push(outcome.fingerprint);
        let Some(trace) = experiment.run(&input, like_a_story(outcome.events)).trace else {
            break;
        };
        let states = trace.events.iter().flat_map(|event| &event.state);
        traced[failed] += trace.events.len() + states.map(String::len).sum::<usize>() / EVENT_BYTES;
        sample.runs[failed] += 1;
        for feature in features_of_run(&trace) {
            if let Ok(index) = features.binary_search(&feature) {
                sample.with_feature[index][failed] += 1;
            }
        }
    }
    sample
}
