//! The screen of a failure: the table between the words of its summary, or above the selected row once it is in use.

use colored::Colorize;
use story::timeline::{StyledLine, Table};

use super::Debugger;
use super::summary::{Space, Summary};
use crate::report::{paint, sentences};
use crate::terminal::plain;

/// The least lines that the selected row gets below the table.
const PANE: usize = 8;
/// The words around a table get their usual space if they leave it this many lines, and ample space if they leave this many.
const SHORT_TABLE: usize = 5;
const TALL_TABLE: usize = 20;

impl Debugger {
    /// The screen in at most `height` lines. The rows are chosen as if there were `usual` lines, so that a progress bar that
    /// comes and goes does not change them.
    pub fn screen(
        &mut self,
        summary: &Summary,
        width: usize,
        height: usize,
        usual: usize,
    ) -> Vec<String> {
        if plain::is_on() {
            return self.plain_screen(summary, width);
        }
        let (above, mut below) = self.surroundings(summary, width, usual);
        let mut room = usual.saturating_sub(above.len() + below.len()).max(1);
        self.resize(width, room);

        let mut lines = above;
        if self.is_in_use {
            let left = height.saturating_sub(lines.len());
            room = room.min(left - PANE.min(left / 2)).max(1);
        }
        lines.extend(self.rows(room));
        if self.is_in_use {
            below = self.pane(width, height.saturating_sub(lines.len()));
        }
        lines.extend(below);

        // The progress bar takes the place of an empty line.
        if lines.len() > height
            && let Some(empty) = lines.iter().rposition(String::is_empty)
        {
            lines.remove(empty);
        }
        lines.truncate(height);
        lines
    }

    /// The most words above and below that leave the table the lines that it needs.
    fn surroundings(
        &self,
        summary: &Summary,
        width: usize,
        height: usize,
    ) -> (Vec<String>, Vec<String>) {
        let parts = |space| {
            (
                self.above(summary, width, space),
                self.below(summary, width, space),
            )
        };
        let (above, below) = parts(Space::Ample);
        let whole_table = self.timeline.table(width, TALL_TABLE).len();
        let marked_lines = Table::new(&self.timeline, width).height_of_marked(&self.timeline);
        let choices = [
            (
                (
                    [summary.header.clone(), above.clone()].concat(),
                    below.clone(),
                ),
                whole_table,
            ),
            ((above, below), whole_table),
            (parts(Space::Usual), SHORT_TABLE.max(marked_lines)),
        ];
        let fitting = choices
            .into_iter()
            .find(|((above, below), rows)| above.len() + rows + below.len() <= height);
        fitting.map_or_else(|| parts(Space::Cramped), |(parts, _)| parts)
    }

    fn plain_screen(&mut self, summary: &Summary, width: usize) -> Vec<String> {
        self.resize(width, 2 * TALL_TABLE);
        if self.is_in_use {
            return self.pane(width, usize::MAX);
        }
        let rows = self
            .table
            .rows
            .keys()
            .flat_map(|step| sentences(&self.timeline.details(*step), width));
        [
            summary.header.clone(),
            self.above(summary, width, Space::Ample),
            rows.collect(),
            self.below(summary, width, Space::Ample),
        ]
        .concat()
    }

    /// The part of the table around the cursor. It scrolls as little as it must.
    fn rows(&mut self, room: usize) -> Vec<String> {
        let near = self.table.rows.range(..=self.cursor).rev().take(room);
        let earliest = near.last().map_or(0, |(step, _)| *step);
        let mut lines: Vec<(usize, StyledLine)> = Vec::new();
        for (step, row) in self
            .table
            .rows_from(&self.timeline, earliest)
            .take(2 * room)
        {
            lines.extend(row.into_iter().map(|line| (step, line)));
        }

        let position = |wanted: usize| lines.partition_point(|(step, _)| *step < wanted);
        let cursor = position(self.cursor)..position(self.cursor + 1);
        let mut first = position(self.top)
            .min(lines.len().saturating_sub(room))
            .max(cursor.end.saturating_sub(room))
            .min(cursor.start);
        while (1..cursor.start).contains(&first) && lines[first].0 == lines[first - 1].0 {
            first += 1;
        }
        self.top = lines.get(first).map_or(0, |(step, _)| *step);

        let visible = lines.iter().enumerate().skip(first).take(room);
        let mut visible = Vec::from_iter(visible.map(|(index, (_, line))| {
            if index == cursor.start {
                with_cursor(line)
            } else {
                paint(line)
            }
        }));
        visible.resize(room.min(lines.len()), String::new());
        visible
    }
}

/// The first line of the selected row. Its first two pieces are the time and the node.
fn with_cursor(line: &StyledLine) -> String {
    let (margin, rest) = line.split_at(2);
    let margin = String::from_iter(margin.iter().map(|(_, text)| text.as_str()));
    let selected = format!(">{}", &margin[1..margin.len() - 1]);
    format!("{} {}", selected.reversed().bold(), paint(rest))
}
