//! Runs that are told as a chart. They keep all their calls: with fewer, there would be no overload to show.
//!
//! The plan of a charted failure contains only faults, because the check makes the calls again.

use formats::order::OrderBy;

use super::experiment::{FaultChoice, Input, Outcome, Watch};
use super::inquiry::{Found, Inquiry};
use crate::plan::Fault;
use crate::trace::{Trace, TraceSpanKind};

/// Returns the run without its random faults if it fails for the same cause then, and otherwise as it is.
pub(super) fn simplest(inquiry: &mut Inquiry<'_>, found: &Found) -> Input {
    let calm = Input {
        faults: FaultChoice::Given(Vec::new()),
        ..found.input.clone()
    };
    inquiry.effort.shrinks += 1;
    match inquiry.run(&calm, found.run, Watch::default()).failure {
        Some(failure) if failure.cause == found.failure.cause => calm,
        _ => found.input.clone(),
    }
}

/// Takes the trace out of an outcome. If the check made a chart, that gets the run's faults, and replaces its events.
pub(super) fn take_trace(outcome: &mut Outcome) -> Option<Trace> {
    let mut trace = outcome.trace.take()?;
    let Some(mut chart) = outcome.chart.take() else {
        return Some(trace);
    };
    for span in &trace.spans {
        chart = chart.band(&label(&span.what, &trace.nodes), span.from..span.until);
    }
    chart.bands.order_by_key(|band| band.during.start);
    chart.scattered.extend(scattered(&outcome.happened));
    trace.clear_events();
    trace.chart = Some(chart);
    Some(trace)
}

fn label(what: &TraceSpanKind, names: &[String]) -> String {
    let list = |nodes: &[usize]| Vec::from_iter(nodes.iter().map(|node| &*names[*node])).join(", ");
    match what {
        TraceSpanKind::Down { node } => format!("{} is down", names[*node]),
        TraceSpanKind::Paused { node } => format!("{} is paused", names[*node]),
        TraceSpanKind::Skewed { node, .. } => format!("the clock of {} is wrong", names[*node]),
        TraceSpanKind::Lying { node, .. } => format!("{} lies", names[*node]),
        TraceSpanKind::Cut {
            from,
            to,
            both_ways,
        } => match both_ways {
            true => format!("a partition cuts {} off from {}", list(from), list(to)),
            false => format!("messages from {} do not reach {}", list(from), list(to)),
        },
    }
}

/// Counts the faults that hit single messages and timers, in one sentence.
fn scattered(faults: &[Fault]) -> Option<String> {
    let count = |is_it: fn(&&Fault) -> bool, noun: &str, what: &str| match faults
        .iter()
        .filter(is_it)
        .count()
    {
        0 => None,
        1 => Some(format!("1 {noun} is {what}")),
        count => Some(format!("{count} {noun}s are {what}")),
    };
    let counts = [
        count(|it| matches!(it, Fault::Lose { .. }), "message", "lost"),
        count(
            |it| matches!(it, Fault::Duplicate { .. }),
            "message",
            "duplicated",
        ),
        count(
            |it| matches!(it, Fault::Delay { .. } | Fault::SlowLink { .. }),
            "message",
            "late",
        ),
        count(|it| matches!(it, Fault::Late { .. }), "timer", "late"),
    ];
    let counts: Vec<String> = counts.into_iter().flatten().collect();
    (!counts.is_empty()).then(|| counts.join(", "))
}
