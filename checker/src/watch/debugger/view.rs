//! The screen of a failure: the table between the words of its summary, or above the selected row once it is in use.

use colored::Colorize;
use story::text::count;
use story::timeline::{Style, StyledLine, Table};

use super::Debugger;
use super::summary::{Space, Summary};
use crate::report::{paint, sentences};
use crate::terminal::plain;

/// The least lines that the selected row gets below the table.
const PANE: usize = 8;
/// The words around a table get their usual space if they leave it this many lines, and ample space if they leave this many.
const SHORT_TABLE: usize = 5;
const TALL_TABLE: usize = 20;
/// What was observed and the faults get this many lines on any screen.
const LEAST_WORDS: usize = 3;
/// An exchange is so tall that a part of it is better than empty lines, if this many fit.
const SHORTENED_ROW: usize = 2;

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
        let (mut above, mut below) = self.surroundings(summary, width, usual);
        // The words leave a line for the selected row, and one to count the others.
        above.truncate(height.saturating_sub(2).max(LEAST_WORDS));
        let mut room = usual.saturating_sub(above.len() + below.len()).max(1);
        self.resize(width, room);

        let mut lines = above;
        if self.is_in_use {
            let left = height.saturating_sub(lines.len());
            let pane = if self.has_pane() {
                PANE.min(left / 2)
            } else {
                0
            };
            let most = if self.has_exchanges() { left } else { room };
            room = most.min(left - pane).max(1);
            below.clear();
        }

        let gap_above = lines.last_mut().filter(|line| line.is_empty());
        let gap_below = below.first_mut().filter(|line| line.is_empty());
        let rows = self.counted_rows(width, room, gap_above, gap_below);
        lines.extend(rows);
        if self.has_pane() {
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

    /// Whether this many lines have room for every row, with the usual words around them.
    pub fn fits(&mut self, summary: &Summary, width: usize, height: usize) -> bool {
        let words = self.above(summary, width, Space::Usual).len()
            + self.below(summary, width, Space::Usual).len();
        let room = height.saturating_sub(words);

        self.resize(width, usize::MAX);
        let steps = self.steps();
        steps.len() <= room && self.lines_of(&steps, width).concat().len() <= room
    }

    /// The rows that fit, and the numbers of those that do not. A number takes the empty line on
    /// its side of the table, or else a line of the table's room.
    fn counted_rows(
        &mut self,
        width: usize,
        room: usize,
        gap_above: Option<&mut String>,
        gap_below: Option<&mut String>,
    ) -> Vec<String> {
        let mut viewport = self.rows(width, room);
        let needs_line = viewport.earlier.is_some() && gap_above.is_none()
            || viewport.later.is_some() && gap_below.is_none();
        if needs_line && room > 1 {
            viewport = self.rows(width, room - 1);
        }

        let mut own_line = String::new();
        for (sign, gap) in [(viewport.earlier, gap_above), (viewport.later, gap_below)] {
            if let Some(sign) = sign {
                *gap.unwrap_or(&mut own_line) += &format!(" {}", sign.dimmed());
            }
        }
        viewport.lines.extend(needs_line.then_some(own_line));
        viewport.lines
    }

    /// A closed exchange has no pane, and the end of a long run lists its states itself.
    fn has_pane(&self) -> bool {
        let is_end = self.timeline.has_timed_out() && self.cursor + 1 == self.timeline.step_count();
        let is_complete = self.is_closed(self.cursor) || is_end && self.has_exchanges();
        self.is_in_use && (!is_complete || self.field.is_some() || !self.remark.is_empty())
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
        if self.is_in_use && self.has_exchanges() {
            return parts(Space::Cramped);
        }

        let (above, below) = parts(Space::Ample);
        let whole_table = if self.timeline.is_short() {
            let table = Table::of_short_run(&self.timeline, width, TALL_TABLE);
            table.lines(&self.timeline).len().min(TALL_TABLE)
        } else {
            TALL_TABLE
        };
        let marked_lines = Table::new(&self.timeline, width).height_of_marked(&self.timeline);
        // The whole table has a heading, which is not shown.
        let least_table = SHORT_TABLE.min(whole_table - 1).max(marked_lines);
        let choices = [
            (
                (
                    [summary.header.clone(), above.clone()].concat(),
                    below.clone(),
                ),
                whole_table,
            ),
            ((above, below), whole_table),
            (parts(Space::Usual), least_table),
        ];
        let fitting = choices
            .into_iter()
            .find(|((above, below), rows)| above.len() + rows + below.len() <= height);
        fitting.map_or_else(|| parts(Space::Cramped), |(parts, _)| parts)
    }

    fn plain_screen(&mut self, summary: &Summary, width: usize) -> Vec<String> {
        self.resize(width, 2 * TALL_TABLE);
        if self.has_pane() {
            return self.pane(width, usize::MAX);
        }

        let steps = if self.is_in_use {
            vec![self.cursor]
        } else {
            self.steps()
        };
        let rows = if self.has_exchanges() {
            let lines = self.lines_of(&steps, width).concat();
            Vec::from_iter(lines.iter().map(|line| paint(line)))
        } else {
            let rows = steps.iter().map(|step| self.timeline.details(*step));
            Vec::from_iter(rows.flat_map(|row| sentences(&row, width)))
        };
        if self.is_in_use {
            return rows;
        }
        [
            summary.header.clone(),
            self.above(summary, width, Space::Ample),
            rows,
            self.below(summary, width, Space::Ample),
        ]
        .concat()
    }

    /// The part of the rows around the cursor. It scrolls as little as it must.
    fn rows(&mut self, width: usize, room: usize) -> Viewport {
        let steps = self.steps();
        let place_of = |wanted: usize| steps.iter().position(|step| *step == wanted).unwrap_or(0);
        let selected = place_of(self.cursor);
        let near = selected.saturating_sub(room)..steps.len().min(selected + room);
        let mut lines: Vec<(usize, StyledLine)> = Vec::new();
        for (place, row) in near.clone().zip(self.lines_of(&steps[near], width)) {
            lines.extend(row.into_iter().map(|line| (place, line)));
        }

        let position = |wanted: usize| lines.partition_point(|(place, _)| *place < wanted);
        let cursor = position(selected)..position(selected + 1);
        // The first screen reaches from the cursor to the row marked ✗, if it can.
        let is_wrong =
            |(_, line): &(usize, StyledLine)| matches!(line[..], [(Style::Wrong, _), ..]);
        let wrong = lines.iter().rposition(is_wrong).filter(|_| !self.is_in_use);
        let end = wrong.filter(|line| (cursor.end..cursor.start + room).contains(line));
        let end = end.map_or(cursor.end, |line| position(lines[line].0 + 1));

        let mut first = position(place_of(self.top))
            .min(lines.len().saturating_sub(room))
            .max(end.saturating_sub(room))
            .min(cursor.start);
        if (1..cursor.start).contains(&first) && lines[first].0 == lines[first - 1].0 {
            let row = position(lines[first].0)..position(lines[first].0 + 1);
            if self.has_exchanges() && row.end - first >= SHORTENED_ROW {
                shorten_row(&mut lines[row.clone()], first - row.start);
            } else {
                first = row.end;
            }
        }
        let earlier = lines.get(first).map_or(0, |(place, _)| *place);
        self.top = steps.get(earlier).copied().unwrap_or(0);
        let last = lines.iter().skip(first).take(room).next_back();
        let later = last.map_or(0, |(place, _)| steps.len() - place - 1);
        let later = match (later, lines.len().saturating_sub(first + room)) {
            (0, cut) => sign('↓', cut, "more line"),
            (rows, _) => sign('↓', rows, "later row"),
        };

        let visible = lines.iter().enumerate().skip(first).take(room);
        let mut visible = Vec::from_iter(visible.map(|(index, (_, line))| {
            if index == cursor.start {
                with_cursor(line)
            } else {
                paint(line)
            }
        }));
        visible.resize(room.min(lines.len()), String::new());
        Viewport {
            lines: visible,
            earlier: sign('↑', earlier, "earlier row"),
            later,
        }
    }
}

/// The lines on the screen, and the signs for what is above and below them.
struct Viewport {
    lines: Vec<String>,
    earlier: Option<String>,
    later: Option<String>,
}

/// Makes a row whose first `hidden` lines are above the screen lose its end instead, because only
/// its first line says when and where it happens.
fn shorten_row(row: &mut [(usize, StyledLine)], hidden: usize) {
    row.rotate_right(hidden);
    if let Some((_, last)) = row.last_mut() {
        let omitted = count(hidden as u64 + 1, "more line");
        *last = vec![(Style::Faint, format!(" ⋮ {omitted} of this row"))];
    }
}

/// Counts what is off the screen, if anything is.
fn sign(arrow: char, hidden: usize, noun: &str) -> Option<String> {
    (hidden > 0).then(|| format!("{arrow} {}", count(hidden as u64, noun)))
}

/// The first line of the selected row. Its first two pieces are the time and the node.
fn with_cursor(line: &StyledLine) -> String {
    let (margin, rest) = line.split_at(2);
    let margin = String::from_iter(margin.iter().map(|(_, text)| text.as_str()));
    let selected = format!(">{}", &margin[1..margin.len() - 1]);
    format!("{} {}", selected.reversed().bold(), paint(rest))
}
