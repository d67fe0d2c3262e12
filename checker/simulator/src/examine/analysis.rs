//! Repeats a run to find the lines of code of its callbacks, and for a chart, one failed call.

use formats::analysis::{Analysis, CallSite};
use formats::callbacks::{beginning_at, callbacks};
use formats::sample::SampledRun;

use super::experiment::{Experiment, Outcome, Watch};
use super::inquiry::{Order, Which, for_story};
use super::repeat::{planned, trace};
use crate::basics::call_sites;
use crate::basics::panics::tidy;
use crate::evidence::{Evidence, FailureKind};
use crate::record::Verdict;
use crate::trace::Trace;

/// Analyzes the run of the order's plan.
pub(crate) fn analyze(experiment: &dyn Experiment, order: &Order) -> Analysis {
    let mut analysis = Analysis::default();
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
                trace.failure.evidence = Some(evidence);
                formats::json::write_trace(trace).ok()
            });
        }
        analysis.call_sites = outcome
            .trace
            .as_ref()
            .map_or_else(Vec::new, |trace| by_callback(trace, &sites));
    }
    analysis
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
    let evidence = trace
        .evidence()
        .filter(|it| !it.calls.is_empty())
        .cloned()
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
