//! Whether the rows of a story show all its faults and calls, so that a list would repeat them.

use std::collections::BTreeSet;

use formats::trace::{Fate, TraceSpanKind};

use super::Timeline;
use super::steps::{Input, Step};

impl Timeline<'_> {
    /// The number of faults that the steps in `rows` show. `None` if they leave out a fault of the
    /// trace, or an important detail of one. `text` is the text of those rows.
    #[doc(hidden)]
    pub fn faults_in_rows(&self, rows: &BTreeSet<usize>, text: &str) -> Option<usize> {
        let trace = &self.trace;
        // A row does not say how fast a clock runs, or when a replacement has rebuilt its data.
        let needs_sentence = trace.spans.iter().any(|span| {
            matches!(
                span.what,
                TraceSpanKind::Skewed { .. } | TraceSpanKind::Lying { .. }
            )
        });
        let is_unusual = |step: &Step| step.changes_machine || step.broken_assumption.is_some();
        if needs_sentence || self.steps.iter().any(is_unusual) {
            return None;
        }
        if self.hidden_before_failure(rows).any(Step::is_fault) {
            return None;
        }

        let shown = Vec::from_iter(rows.iter().filter_map(|row| self.steps.get(*row)));
        let mut faults = 0;
        for (index, message) in trace.messages.iter().enumerate() {
            if message.copy_of.is_some() || message.delayed.is_some() {
                shown.iter().find(|it| it.input == Input::Message(index))?;
                faults += 1;
            }
        }

        // A lost message is among the effects of its sender's row, which may have no room for it.
        // A table also calls a message lost if it runs into a partition or a node that is down.
        let fates = || trace.messages.iter().map(|message| message.fate);
        let lost = fates().filter(|fate| *fate == Fate::Lost).count();
        let blocked = fates().filter(|fate| matches!(fate, Fate::Cut(_) | Fate::NodeDown(_)));
        let expected = lost + if self.is_short { blocked.count() } else { 0 };
        if lost > 0 && text.matches("(lost").count() < expected {
            return None;
        }

        let beginnings = shown.iter().map(|step| match &step.input {
            Input::Crash(lost_writes) => 1 + usize::from(!lost_writes.is_empty()),
            _ => usize::from(step.span.is_some()),
        });
        Some(faults + lost + beginnings.sum::<usize>())
    }

    /// The calls that need no other mention: those that have one of these rows, with all that is
    /// known of their requests, and those that follow the failure.
    #[doc(hidden)]
    pub fn calls_in_rows(&self, rows: &BTreeSet<usize>) -> BTreeSet<usize> {
        let call_of = |step: &Step| match step.input {
            Input::Call(call) => Some(call),
            _ => None,
        };
        // A story has a longer text for the request of a planned call.
        let is_cut_short = |call: &usize| {
            let call = &self.trace.calls[*call];
            call.client.is_planned() && call.request.contains('…')
        };

        let hidden = BTreeSet::from_iter(self.hidden_before_failure(rows).filter_map(call_of));
        let arrived = self.steps.iter().filter_map(call_of);
        arrived
            .filter(|call| !hidden.contains(call) && !is_cut_short(call))
            .collect()
    }

    fn hidden_before_failure(&self, rows: &BTreeSet<usize>) -> impl Iterator<Item = &Step> {
        let end = self.wrong.map_or(self.recorded, |wrong| wrong + 1);
        let hidden = (0..end).filter(|step| !rows.contains(step));
        hidden.map(|step| &self.steps[step])
    }
}
