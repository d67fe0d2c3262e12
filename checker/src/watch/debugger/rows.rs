//! The rows that the cursor moves through: the callbacks of a table, or the exchanges of a long run.

use std::collections::BTreeSet;

use story::timeline::{Exchanges, Style, StyledLine, Table};

use super::{Debugger, REVEALED};
use crate::report::clipped;
use crate::report::layout::hanging;

/// The lines of state below the end of a run, until the reader opens it.
const STATE: usize = 3;

impl Debugger {
    /// The exchanges of a long run, unless the reader has asked for all callbacks.
    pub(super) fn exchanges(&self) -> Option<&Exchanges> {
        self.exchanges.as_ref().filter(|_| self.chosen.is_none())
    }

    /// Whether the rows are exchanges, which can be opened.
    pub fn has_exchanges(&self) -> bool {
        self.exchanges().is_some()
    }

    /// The steps that have a row, from top to bottom. A closed exchange has that of its first step.
    pub(super) fn steps(&self) -> Vec<usize> {
        let Some(exchanges) = self.exchanges() else {
            return self.table.rows.keys().copied().collect();
        };

        let mut steps = Vec::new();
        for exchange in &BTreeSet::from_iter(exchanges.shown()) | &self.open {
            let own = exchanges.steps(exchange);
            let count = if self.open.contains(&exchange) {
                own.len()
            } else {
                1
            };
            steps.extend(&own[..count]);
        }
        steps
    }

    /// Whether this step's row stands for its whole exchange.
    pub(super) fn is_closed(&self, step: usize) -> bool {
        self.exchanges()
            .is_some_and(|exchanges| !self.open.contains(&exchanges.containing(step)))
    }

    /// Gives the selected step a row if it has none.
    pub(super) fn reveal_cursor(&mut self) {
        let Some(exchanges) = self.exchanges() else {
            self.table.rows.entry(self.cursor).or_insert(REVEALED);
            return;
        };
        let exchange = exchanges.containing(self.cursor);
        if !self.steps().contains(&self.cursor) {
            self.open.insert(exchange);
        }
    }

    /// Opens the selected exchange into its callbacks.
    pub(super) fn open_exchange(&mut self) {
        let exchange = self.exchanges().map(|it| it.containing(self.cursor));
        self.open.extend(exchange);
    }

    /// The lines of each of these rows, which are adjacent.
    pub(super) fn lines_of(&self, steps: &[usize], width: usize) -> Vec<Vec<StyledLine>> {
        let timeline = &self.timeline;
        let Some(exchanges) = self.exchanges() else {
            let rows = self
                .table
                .rows_from(timeline, steps.first().copied().unwrap_or(0));
            return rows.take(steps.len()).map(|(_, lines)| lines).collect();
        };

        let last = self.steps().pop();
        let rows = steps.iter().map(|&step| {
            let mut lines = if self.is_closed(step) {
                exchanges.lines(timeline, exchanges.containing(step), width)
            } else {
                Table::opened_row(timeline, step, width, REVEALED)
            };
            if Some(step) == last {
                lines.extend(self.ending(exchanges, step, width));
            }
            lines
        });
        rows.collect()
    }

    /// What follows the last row: the state in which time ran out, and what no row counts.
    fn ending(&self, exchanges: &Exchanges, last: usize, width: usize) -> Vec<StyledLine> {
        let wrapped = |text: String| hanging("   ", "     ", &text, width);
        let mut states = Vec::new();
        if self.timeline.has_timed_out() {
            for state in self.timeline.states() {
                states.extend(wrapped(format!("State of {state}")));
            }
        }
        if self.is_closed(last) {
            states = clipped(states, width, STATE);
        }
        let mut lines = Vec::from_iter(states.into_iter().map(|line| vec![(Style::Plain, line)]));

        let omissions = exchanges.omissions(&self.timeline);
        if self.is_in_use && !omissions.is_empty() {
            let text = wrapped(format!("Not shown: {}", omissions.join("; ")));
            lines.extend(text.into_iter().map(|line| vec![(Style::Faint, line)]));
        }
        lines
    }
}
