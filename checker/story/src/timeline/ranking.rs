//! Which steps get a row first, if there is no room for all.

use std::collections::BTreeSet;

use formats::analysis::Analysis;
use formats::selection::{Item, Selection};

use super::ROWS;
use super::focus::Focus;
use super::loops::Loops;
use super::rows::needed;
use super::steps::{Input, Steps};

/// Two lists of steps, each from the most important.
pub struct Ranking {
    /// The steps that stand out in the run.
    pub steps: Vec<usize>,
    /// The evidence, then one round of each of those steps, and then the others that a table needs.
    pub rows: Vec<usize>,
}

impl Ranking {
    pub fn of(steps: &Steps<'_>, focus: &Focus, loops: &Loops, analysis: &Analysis) -> Ranking {
        let mut ranked = Vec::from_iter(focus.wrong.into_iter().chain(focus.last));
        let observed = focus.cause.iter().filter(|cause| cause.is_shown);
        ranked.extend(observed.flat_map(|cause| &cause.steps));
        let selected = Selection::of(&steps.trace, analysis).ranked.into_iter();
        ranked.extend(selected.filter_map(|item| match item {
            Item::Callback(number) => steps.of_callback(number),
            Item::Span(span) => steps.beginning(span),
        }));
        // The row of a fault says when it ends, so the end gets its own only if there is room to spare.
        let is_edge = |step: &usize| matches!(steps[*step].input, Input::Fault(_));
        ranked.extend((0..focus.last.unwrap_or(steps.len())).filter(is_edge));

        let mut rows = Vec::from_iter(focus.evidence().chain(focus.failed_request));
        rows.extend(ranked.iter().map(|step| loops.first(*step)));
        rows.extend(needed(steps, focus, loops).take(ROWS));
        Ranking {
            steps: without_repeats(ranked),
            rows: without_repeats(rows),
        }
    }
}

fn without_repeats(mut steps: Vec<usize>) -> Vec<usize> {
    let mut seen = BTreeSet::new();
    steps.retain(|step| seen.insert(*step));
    steps
}
