//! The steps at which a lasting fault begins and ends. Crashes and restarts are events instead.

use formats::fault_words::Edge;
use formats::trace::{Note, Trace};

use super::{Input, Step};

pub fn steps(trace: &Trace) -> Vec<Step> {
    let mut steps = Vec::new();
    for (index, span) in trace.spans.iter().enumerate() {
        let step = |at, event, words| Step::new(at, event, span.what.node(), Input::Fault(words));
        if let Some(Edge { mut label, .. }) = Edge::beginning(trace, span) {
            if let Some(note) = trace.note_on(span).and_then(Note::on_fault) {
                label = format!("{label} ({note})");
            }
            steps.push(Step {
                span: Some(index),
                ..step(span.from, span.events_before, label)
            });
        }
        steps.extend(
            Edge::end(trace, span).map(|end| step(span.until, span.events_until, end.label)),
        );
    }
    steps
}
