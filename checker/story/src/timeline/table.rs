//! Chooses the rows of a table, and how many lines each gets.

use std::collections::BTreeMap;

use super::layout::{Columns, Mark, StyledLine};
use super::narrator::{Cells, Priority, Style};
use super::rows::{Gap, Row, Rows, needed};
use super::{ROWS, Timeline};
use crate::text::count;

/// The most lines of a table for a glance.
const TALLEST: usize = 3 * ROWS;
/// The callbacks of a short run fit into this many columns and lines.
const SHORT: (usize, usize) = (80, 18);

/// Some steps of a timeline, laid out in columns.
#[derive(Clone, Debug, Default)]
pub struct Table {
    columns: Columns,
    /// The steps that have a row, and the most lines of each.
    pub rows: BTreeMap<usize, usize>,
}

impl Table {
    /// A table of this width, without rows.
    pub fn new(timeline: &Timeline<'_>, width: usize) -> Table {
        let first = timeline.shown().iter().take(ROWS / 2);
        let rows = Vec::from_iter(first.map(|step| timeline.cells(*step)));
        Table {
            columns: Columns::new(&timeline.steps, width, &rows),
            rows: BTreeMap::new(),
        }
    }

    /// A table of these steps, with nothing omitted.
    pub fn whole(
        timeline: &Timeline<'_>,
        width: usize,
        steps: impl Iterator<Item = usize>,
    ) -> Table {
        Table {
            rows: steps.map(|step| (step, usize::MAX)).collect(),
            ..Table::new(timeline, width)
        }
    }

    /// A table of a whole short run. It takes more than `room` lines only if its rows need them.
    pub fn of_short_run(timeline: &Timeline<'_>, width: usize, room: usize) -> Table {
        let mut table = Table::new(timeline, width);
        let needed = Vec::from_iter(needed(&timeline.steps, &timeline.focus, &timeline.loops));
        let steps = timeline.shown().iter().filter(|step| needed.contains(step));
        let all = Vec::from_iter(steps.map(|&step| (step, timeline.cells(step))));
        table.grow(timeline, &all, Priority::Leading, usize::MAX);
        table.share(timeline, &all, room);
        table
    }

    /// Whether a small screen has room for a table of the whole run.
    pub(super) fn fits_small_screen(timeline: &Timeline<'_>) -> bool {
        let (width, height) = SHORT;
        let mut steps = needed(&timeline.steps, &timeline.focus, &timeline.loops);
        steps.nth(height).is_none()
            && Table::of_short_run(timeline, width, 0).height(timeline) <= height
    }

    /// Gives each row the lines for all its changes to fields that the failure is about.
    #[must_use]
    pub fn with_relevant_changes(mut self, timeline: &Timeline<'_>) -> Table {
        let all = Vec::from_iter(self.rows.keys().map(|&step| (step, timeline.cells(step))));
        self.grow(timeline, &all, Priority::Relevant, usize::MAX);
        self
    }

    /// The most important rows of any run, in at most `height` lines. There is a heading if a line is left.
    pub fn glance(timeline: &Timeline<'_>, width: usize, height: usize) -> Vec<StyledLine> {
        let steps = timeline.shown().iter().take(ROWS);
        let all = Vec::from_iter(steps.map(|&step| (step, timeline.cells(step))));
        let filled = |room: usize| {
            let mut table = Table::new(timeline, width);
            table.share(timeline, &all, room.min(TALLEST));
            table.lines(timeline)
        };

        let mut lines = filled(height);
        // The count of later steps needs a line, too.
        if lines.len() > height + 1 {
            lines = filled(height.saturating_sub(1));
        }
        let skipped = usize::from(lines.len() > height);
        lines.into_iter().skip(skipped).take(height).collect()
    }

    /// Gives these rows more and more of their effects, until the table has `limit` lines.
    fn share(&mut self, timeline: &Timeline<'_>, all: &[(usize, Cells)], limit: usize) {
        for least in [
            Priority::Leading,
            Priority::Relevant,
            Priority::Ordinary,
            Priority::Routine,
        ] {
            self.grow(timeline, all, least, limit);
        }
        for (step, row) in all {
            if self.height(timeline) >= limit {
                break;
            }
            self.try_height(
                timeline,
                *step,
                self.columns.lines(row, Mark::default(), usize::MAX).len(),
                limit,
            );
        }
    }

    /// The lines that the marked rows need.
    pub fn height_of_marked(&self, timeline: &Timeline<'_>) -> usize {
        let rows = timeline.marked().iter().map(|step| timeline.cells(*step));
        rows.map(|row| self.columns.height(&row, Priority::Essential))
            .sum()
    }

    /// Gives each of these rows the lines for its effects up to a priority, if they fit.
    fn grow(
        &mut self,
        timeline: &Timeline<'_>,
        rows: &[(usize, Cells)],
        least: Priority,
        limit: usize,
    ) {
        for (step, row) in rows {
            if self.rows.is_empty() || self.height(timeline) < limit {
                self.try_height(timeline, *step, self.columns.height(row, least), limit);
            }
        }
    }

    /// Raises the height of a row unless the table would exceed `limit`. The first row is always taken.
    fn try_height(&mut self, timeline: &Timeline<'_>, step: usize, height: usize, limit: usize) {
        let before = self.rows.clone();
        let own = self.rows.entry(step).or_default();
        *own = height.max(*own);
        if !before.is_empty() && self.height(timeline) > limit {
            self.rows = before;
        }
    }

    fn height(&self, timeline: &Timeline<'_>) -> usize {
        let loops = timeline
            .loops
            .among(&timeline.steps, &Vec::from_iter(self.rows.keys().copied()))
            .len();
        self.rows
            .values()
            .copied()
            .fold(loops, usize::saturating_add)
    }

    /// The names of the columns.
    pub fn heading(&self) -> StyledLine {
        self.columns.heading()
    }

    /// The step and the lines of each row from the step `first` on. Every line begins with a space, for a cursor.
    pub fn rows_from(
        &self,
        timeline: &Timeline<'_>,
        first: usize,
    ) -> impl Iterator<Item = (usize, Vec<StyledLine>)> {
        let Rows { rows, later } = timeline.rows(self.rows.keys().copied());
        let last = rows.last().map(|row| row.step);
        rows.into_iter()
            .filter(move |row| row.step >= first)
            .map(move |row| {
                let mut lines = self.lines_of(timeline, &row);
                if Some(row.step) == last && later > 0 {
                    let text = format!(" ⋮ {}", count(later as u64, "later event"));
                    lines.push(vec![(Style::Faint, text)]);
                }
                (row.step, lines)
            })
    }

    fn lines_of(&self, timeline: &Timeline<'_>, row: &Row) -> Vec<StyledLine> {
        let cells = timeline.cells(row.step);
        let bracket = row
            .in_loop
            .as_ref()
            .map(|own| if own.is_first { '┌' } else { '│' });
        let mut mark = Mark::of(cells.style, bracket, row.gap.is_some());
        // The line that closes a loop has marked its rounds, so they need no second column.
        mark.follows_gap &= mark.sign.is_none() || row.gap == Some(Gap::Steps);

        let mut lines = self.columns.lines(&cells, mark, self.rows[&row.step]);
        let repeats = row.in_loop.iter().filter_map(|own| own.repeats.as_ref());
        lines.extend(repeats.map(|words| self.columns.end_of_loop(words)));
        lines
    }

    /// The heading and all rows.
    pub fn lines(&self, timeline: &Timeline<'_>) -> Vec<StyledLine> {
        let rows = self.rows_from(timeline, 0).flat_map(|(_, lines)| lines);
        [self.heading()].into_iter().chain(rows).collect()
    }

    /// The row of a step in an open exchange, with the effects that fit into `height` lines.
    pub fn opened_row(
        timeline: &Timeline<'_>,
        step: usize,
        width: usize,
        height: usize,
    ) -> Vec<StyledLine> {
        let row = timeline.cells(step);
        let mark = Mark::of(row.style, Some('·'), false);
        Columns::new(&timeline.steps, width, &[]).lines(&row, mark, height)
    }
}
