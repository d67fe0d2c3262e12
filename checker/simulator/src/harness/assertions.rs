//! Reports the broken assertions of nodes if no checker does.

use std::io::Write;

use formats::assertion::{AssertionNote, Mode};

use super::rerun::Test;
use super::{failure, story};
use crate::examine::{Experiment, Order, Which, examine};
use crate::record::Verdict;
use crate::trace::Trace;
use crate::world::assertions::with_mode;

pub(super) fn is_in(verdict: &Verdict) -> bool {
    let trace = story(verdict).and_then(|story| story.trace.as_ref());
    trace.and_then(Trace::broken_assertion).is_some()
}

/// Returns the story of the noted run, as a failure. A plan that the user gave is not shrunk.
pub(super) fn explain(
    experiment: &dyn Experiment,
    order: Order,
    note: &AssertionNote,
) -> Option<Verdict> {
    let which = match order.which {
        Which::Plan(plan) => Which::Plan(plan),
        _ => Which::Shrunk(note.plan.clone()),
    };
    let order = Order { which, ..order };
    let (verdict, _) = with_mode(Mode::Stop, || {
        examine(experiment, &order, &mut |_| {}, None)
    });
    is_in(&verdict).then_some(verdict)
}

/// Prints that story for a test that passes, whose `println!` libtest would hide.
pub(super) fn print_after_pass(test: &Test, scenario: &str, explained: &Verdict) {
    let files = failure::follow_up(test, explained, &|_| true);
    let _ = write!(
        std::io::stderr(),
        "note: {scenario}: passes, but breaks an assertion of its nodes\n\n{explained}\n{files}"
    );
}
