//! The screen of a failure: what broke, the table, the selected row, and the hint.

use colored::Colorize;
use story::timeline::StyledLine;

use super::Debugger;
use crate::report::{abridged, clipped, layout::hanging, paint, sentences};
use crate::terminal::plain;

/// The lines of the pane at first, and once the table is in use.
const PANE: [usize; 2] = [2, 8];
/// A screen with fewer lines than this has no pane at first.
const SMALL: usize = 16;
const ALL: usize = usize::MAX;

/// The words around the table. Any of them can be empty.
#[derive(Default)]
pub struct Summary {
    /// Lines that stand above it if there is room.
    pub header: Vec<String>,
    /// The promise, or else what kind of failure it is.
    pub title: String,
    /// What went wrong.
    pub broken: String,
    pub warnings: String,
    pub hint: String,
}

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
        let cause = self
            .timeline
            .cause
            .as_ref()
            .map(|it| it.words.clone())
            .unwrap_or_default();
        let text = |label: &str, text: &str, most| match text {
            "" => Vec::new(),
            _ => clipped(hanging(label, "  ", text, width), width, most),
        };
        let above = |most: usize| {
            let title = text("✗ ", &summary.title, most - 1)
                .into_iter()
                .map(|line| line.red().bold().to_string());
            let warnings = text("  Warning: ", &summary.warnings, most)
                .into_iter()
                .map(|line| line.yellow().to_string());
            // A proof of two calls makes no sense with one.
            let most = most.saturating_add(usize::from(
                summary
                    .broken
                    .lines()
                    .filter(|line| line.starts_with(' '))
                    .count()
                    == 2,
            ));
            let broken = abridged(&summary.broken, width.saturating_sub(2), most);
            Vec::from_iter(title.chain(text("  ", &broken, most)).chain(warnings))
        };
        let below = |most| {
            let lines = [("Cause: ", &cause), ("Hint: ", &summary.hint)].map(|(label, words)| {
                let lines = text(label, words, most).into_iter();
                Vec::from_iter(lines.map(|line| line.replacen(label, &label.bold().to_string(), 1)))
            });
            lines.concat()
        };
        if plain::is_on() {
            self.resize(width, SMALL);
            let rows = self
                .table
                .rows
                .keys()
                .flat_map(|step| sentences(&self.timeline.details(*step), width));
            return match self.is_in_use {
                true => self.pane(width, ALL),
                false => [
                    summary.header.clone(),
                    above(ALL),
                    rows.collect(),
                    below(ALL),
                ]
                .concat(),
            };
        }
        let (mut top, mut bottom, pane) = match usual {
            ..SMALL => (above(2), below(1 + usize::from(usual > SMALL / 2)), 0),
            // Its rows are whole, so the pane would only repeat them.
            _ if self.timeline.is_short() => (above(usual / 6), below(usual / 6), 0),
            _ => (
                above(usual / 6),
                below(usual / 8),
                PANE[0] + usual.saturating_sub(24).min(12) / 2,
            ),
        };
        let room = usual
            .saturating_sub(top.len() + 1 + pane + bottom.len())
            .max(1);
        self.resize(width, room);
        // A short story leaves lines for whole texts, then for the header, then for the pane.
        let rows = self
            .table
            .rows_from(&self.timeline, 0)
            .take(room)
            .map(|(_, lines)| lines.len());
        let used = self.padding + rows.sum::<usize>();
        let mut spare = room.saturating_sub(used);
        let mut grow = |lines: &mut Vec<String>, more: Vec<String>| {
            if let Some(left) = (spare + lines.len()).checked_sub(more.len()) {
                (spare, *lines) = (left, more);
            }
        };
        grow(&mut bottom, below(ALL));
        grow(&mut top, above(ALL));
        grow(&mut top, [summary.header.clone(), above(ALL)].concat());
        top.push(paint(&self.table.heading()));
        let left = height.saturating_sub(top.len());
        let room = match self.is_in_use {
            true if used <= room
                && self.table.rows.len() <= room
                && used + self.pane(width, PANE[1]).len() <= left =>
            {
                used
            }
            true => left - PANE[1].min(left / 2),
            false => room,
        };
        top.extend(self.rows(room.max(1)));
        let left = height.saturating_sub(top.len() + if self.is_in_use { 0 } else { bottom.len() });
        top.extend(self.pane(width, left));
        if top.len() + bottom.len() < height {
            top.push(String::new());
        }
        if top.len() + bottom.len() <= height || !self.is_in_use {
            top.extend(bottom);
        }
        top.truncate(height);
        top
    }

    /// The part of the table around the cursor. It scrolls as little as it must.
    fn rows(&mut self, room: usize) -> Vec<String> {
        let earliest = self
            .table
            .rows
            .range(..=self.cursor)
            .rev()
            .take(room)
            .last()
            .map_or(0, |(step, _)| *step);
        let mut lines: Vec<(usize, StyledLine)> = vec![(ALL, Vec::new()); self.padding];
        for (step, row) in self
            .table
            .rows_from(&self.timeline, earliest)
            .take(2 * room)
        {
            lines.extend(row.into_iter().map(|line| (step, line)));
        }
        let position = |wanted: usize| {
            lines
                .iter()
                .position(|(step, _)| *step >= wanted && *step != ALL)
                .unwrap_or(lines.len())
        };
        let cursor = position(self.cursor)..position(self.cursor + 1);
        let mut first = if self.top == 0 { 0 } else { position(self.top) };
        first = first
            .min(lines.len().saturating_sub(room))
            .max(cursor.end.saturating_sub(room))
            .min(cursor.start);
        while (self.padding + 1..cursor.start).contains(&first)
            && lines[first].0 == lines[first - 1].0
        {
            first += 1;
        }
        self.top = lines
            .get(first)
            .map(|(step, _)| *step)
            .filter(|step| *step != ALL)
            .unwrap_or(0);
        let height = room.min(lines.len());
        let visible =
            lines
                .into_iter()
                .enumerate()
                .skip(first)
                .take(room)
                .map(|(index, (_, mut line))| {
                    if index != cursor.start {
                        return paint(&line);
                    }
                    let margin = String::from_iter(line.drain(..2).map(|(_, text)| text));
                    format!(
                        "{} {}",
                        format!(">{}", &margin[1..margin.len() - 1])
                            .reversed()
                            .bold(),
                        paint(&line)
                    )
                });
        let mut visible = Vec::from_iter(visible);
        visible.resize(height, String::new());
        visible
    }
}
