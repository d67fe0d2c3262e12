//! The story of a hunt, in the lines that its question leaves free.

use super::Brief;
use course::model::Kind;
use course::quiz::hunt::{Case, Picture};
use formats::released::record_text::is_call;
use story::timeline::Timeline;

/// The story in at most `height` lines. It names no cause or suspect, because that is the question.
pub fn hunted(kind: Kind, case: &Case, width: usize, height: usize) -> Vec<String> {
    let (trace, table) = match &case.picture {
        Picture::Trace(trace) => (Some(trace), &[][..]),
        Picture::Text(lines) => (None, &lines[..]),
    };
    let timeline = trace.and_then(Timeline::of).map(Timeline::without_suspect);
    // The rows show the calls.
    let faults: Vec<String> = case
        .steps
        .iter()
        .filter(|step| !is_call(step))
        .cloned()
        .collect();
    let is_function = kind == Kind::Function;
    let brief = Brief {
        promise: ("Promise", &case.promise),
        broken: ("Broken", &case.broken),
        faults: if is_function { &[] } else { &faults },
        inputs: if is_function { &case.steps } else { &[] },
        timeline: timeline.as_ref(),
        charted: trace.filter(|trace| trace.chart.is_some()),
        table,
        ..Brief::default()
    };
    brief.lines(width, height)
}
