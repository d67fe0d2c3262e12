//! Chooses the rows of a table, and how many lines each gets.

use std::collections::BTreeMap;

use super::cells::{Cells, Priority, Style, milliseconds};
use super::layout::{Columns, Line, StyledLine, mark};
use super::steps::Input;
use super::{ROWS, Timeline};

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
            columns: timeline.columns(width, &rows),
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
        let needed = Vec::from_iter(timeline.needed_rows());
        let steps = timeline.shown().iter().filter(|step| needed.contains(step));
        let all = Vec::from_iter(steps.map(|&step| (step, timeline.cells(step))));
        table.grow(timeline, &all, Priority::Leading, usize::MAX);
        table.share(timeline, &all, room);
        table
    }

    /// Adds the most important steps before `end` that fit into `room` more lines.
    pub fn fill(&mut self, timeline: &Timeline<'_>, end: usize, room: usize) {
        let steps = timeline
            .shown()
            .iter()
            .copied()
            .filter(|step| *step < end && !self.rows.contains_key(step));
        let all = Vec::from_iter(steps.take(ROWS).map(|step| (step, timeline.cells(step))));
        self.share(timeline, &all, self.height(timeline).saturating_add(room));
    }

    /// Gives these rows more and more of their effects, until the table has `limit` lines.
    fn share(&mut self, timeline: &Timeline<'_>, all: &[(usize, Cells)], limit: usize) {
        for least in [Priority::Leading, Priority::Ordinary, Priority::Routine] {
            self.grow(timeline, all, least, limit);
        }
        for (step, row) in all {
            if self.height(timeline) >= limit {
                break;
            }
            self.try_height(
                timeline,
                *step,
                self.columns.lines(row, ' ', usize::MAX).len(),
                limit,
            );
        }
    }

    /// The lines that the marked rows need.
    pub fn height_of_marked(&self, timeline: &Timeline<'_>) -> usize {
        let rows = timeline
            .marked()
            .into_iter()
            .map(|step| timeline.cells(step));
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
        let loops = timeline.loops(&self.steps()).len();
        self.rows
            .values()
            .copied()
            .fold(loops, usize::saturating_add)
    }

    fn steps(&self) -> Vec<usize> {
        self.rows.keys().copied().collect()
    }

    /// Whether it leaves out steps that do not just repeat its rows.
    pub fn has_gap(&self, timeline: &Timeline<'_>) -> bool {
        timeline
            .folds(&self.rows.keys().copied().collect())
            .iter()
            .any(|fold| fold.follows_gap)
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
        let loops = timeline.loops(&self.steps());
        self.rows.range(first..).map(move |(&step, &height)| {
            let row = timeline.cells(step);
            let own_loop = loops.iter().find(|it| it.steps.contains(&step));
            let mark = match own_loop.filter(|_| row.style == Style::Plain) {
                Some(it) if it.steps[0] == step => '┌',
                Some(_) => '│',
                None => mark(row.style, self.follows_gap(timeline, step)),
            };

            let mut lines = self.columns.lines(&row, mark, height);
            let ended = own_loop.filter(|it| it.steps.last() == Some(&step));
            lines.extend(ended.map(|it| self.columns.end_of_loop(&it.words)));
            (step, lines)
        })
    }

    fn follows_gap(&self, timeline: &Timeline<'_>, step: usize) -> bool {
        let mut hidden = (0..step).rev().take_while(|it| !self.rows.contains_key(it));
        timeline.steps[step].follows_gap
            || hidden.any(|it| timeline.steps[it].input != Input::Start)
    }

    /// The heading and all rows.
    pub fn lines(&self, timeline: &Timeline<'_>) -> Vec<StyledLine> {
        let rows = self.rows_from(timeline, 0).flat_map(|(_, lines)| lines);
        [self.heading()].into_iter().chain(rows).collect()
    }
}

impl Timeline<'_> {
    /// Whether a small screen has room for all its rows. Other runs are told in [`Exchanges`](super::Exchanges).
    pub fn is_short(&self) -> bool {
        self.is_short
    }

    pub(super) fn fits_into_table(&self) -> bool {
        let (width, height) = SHORT;
        self.needed_rows().nth(height).is_none()
            && Table::of_short_run(self, width, 0).height(self) <= height
    }

    /// The columns that suit these rows.
    pub(super) fn columns(&self, width: usize, rows: &[Cells]) -> Columns {
        let last = self.steps[..self.recorded].last();
        let latest = last.map(|step| milliseconds(step.at)).unwrap_or_default();
        Columns::new(width, &latest, &self.trace.nodes, rows)
    }

    /// The row of a step in an open exchange, with the effects that fit into `height` lines.
    pub fn opened_row(&self, step: usize, width: usize, height: usize) -> Vec<StyledLine> {
        let row = self.cells(step);
        let mark = match row.style {
            Style::Wrong | Style::Suspect => mark(row.style, false),
            _ => '·',
        };
        self.columns(width, &[]).lines(&row, mark, height)
    }

    /// A table of the most important rows, in at most `height` lines. It has a heading if a line is left.
    pub fn table(&self, width: usize, height: usize) -> Vec<StyledLine> {
        let mut table = Table::new(self, width);
        table.fill(self, usize::MAX, height.min(3 * ROWS));
        let lines = table.lines(self);
        let skipped = usize::from(lines.len() > height);
        lines.into_iter().skip(skipped).take(height).collect()
    }

    /// Like [`Timeline::table`], with one color per line.
    pub fn within(&self, width: usize, height: usize) -> Vec<Line> {
        self.table(width, height)
            .into_iter()
            .map(Line::from)
            .collect()
    }
}
