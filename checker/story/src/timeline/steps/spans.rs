//! The steps at which a lasting fault begins and ends. Crashes and restarts are events instead.

use formats::micros::micros_in_words;
use formats::trace::{Note, Trace, TraceSpan, TraceSpanKind};

use super::{Input, Step};

/// The larger side of a partition is not listed if it has more nodes than this.
const LISTED_NODES: usize = 4;

pub fn steps(trace: &Trace) -> Vec<Step> {
    let mut steps = Vec::new();
    for (index, span) in trace.spans.iter().enumerate() {
        let Some((mut begins, ends)) = words(trace, &span.what) else {
            continue;
        };
        if let Some(note) = trace.note_on(span).and_then(Note::on_fault) {
            begins = format!("{begins} ({note})");
        }

        let step = |at, event, words| Step::new(at, event, span.what.node(), Input::Fault(words));
        steps.push(Step {
            span: Some(index),
            ..step(span.from, span.events_before, begins)
        });
        if let Some(ends) = ends.filter(|_| has_ended(trace, span)) {
            steps.push(step(span.until, span.events_until, ends));
        }
    }
    steps
}

pub fn has_ended(trace: &Trace, span: &TraceSpan) -> bool {
    span.until < trace.end || span.events_until < trace.events.len()
}

/// The words for the beginning of a fault, and for its end if that gets a step.
fn words(trace: &Trace, fault: &TraceSpanKind) -> Option<(String, Option<String>)> {
    Some(match fault {
        TraceSpanKind::Down { .. } => return None,
        TraceSpanKind::Paused { .. } => ("is paused".to_owned(), Some("resumes".to_owned())),
        TraceSpanKind::Cut {
            from,
            to,
            both_ways,
        } => {
            let (from, to) = (side(trace, from, to), side(trace, to, from));
            let begins = if *both_ways {
                format!("{from} cut off from {to}")
            } else {
                format!("nothing from {from} reaches {to}")
            };
            (begins, Some(format!("{from} and {to} reconnected")))
        }
        TraceSpanKind::Skewed { offset, drift, .. } => (clock(*offset, *drift), None),
        TraceSpanKind::Lying { heard_by, .. } => match heard_by[..] {
            [] => ("is silent".to_owned(), None),
            _ => (format!("speaks only to {}", names(trace, heard_by)), None),
        },
    })
}

fn side(trace: &Trace, nodes: &[usize], opposite: &[usize]) -> String {
    let is_the_rest = nodes.len() + opposite.len() == trace.nodes.len();
    if is_the_rest && nodes.len() > opposite.len().max(LISTED_NODES) {
        "all others".to_owned()
    } else {
        names(trace, nodes)
    }
}

fn names(trace: &Trace, nodes: &[usize]) -> String {
    Vec::from_iter(nodes.iter().map(|node| &*trace.nodes[*node])).join(",")
}

fn clock(offset: i64, drift: i32) -> String {
    let by = micros_in_words(offset.unsigned_abs());
    match (offset, drift) {
        (0, ..0) => "has a slow clock".to_owned(),
        (0, _) => "has a fast clock".to_owned(),
        (1.., _) => format!("has a clock that is {by} ahead"),
        (..0, _) => format!("has a clock that is {by} behind"),
    }
}
