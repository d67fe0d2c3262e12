//! Chooses the rows of a table, and how many lines each gets.

use std::collections::BTreeMap;

use super::cells::{BREVITIES, Brevity, milliseconds};
use super::layout::{Columns, Entry, Line, StyledLine};
use super::repeats::Fold;
use super::steps::Input;
use super::{ROWS, Timeline};

/// This many of the most important rows take a second line rather than lose changes.
const DETAILED: usize = 5;
/// The most lines of a row on a screen.
const TALLEST: usize = 4;
/// A row says how often it is repeated if that is at least this often.
const OFTEN: usize = 4;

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
        let entries = Vec::from_iter(
            timeline
                .ranked
                .iter()
                .take(ROWS / 2)
                .map(|step| timeline.entry(*step, &BREVITIES)),
        );
        let latest = timeline.steps[..timeline.recorded]
            .last()
            .map(|step| milliseconds(step.at))
            .unwrap_or_default();
        let columns = |percent| Columns::new(width, &latest, timeline.trace.nodes.iter(), percent);
        let lines = |percent: &usize| -> usize {
            let columns = columns(*percent);
            let height = |entry| match timeline.is_short() {
                true => {
                    columns.height(entry, Brevity::Whole, Brevity::Minimal, 0)
                        + columns.height(entry, Brevity::Whole, Brevity::Compact, usize::MAX)
                }
                false => [Brevity::Minimal, Brevity::Terse]
                    .map(|it| columns.height(entry, Brevity::Unnamed, it, 2).min(3))
                    .iter()
                    .sum(),
            };
            entries.iter().map(height).sum()
        };
        let best = [42, 45, 39, 48, 36]
            .into_iter()
            .min_by_key(lines)
            .unwrap_or_default();
        Table {
            columns: columns(best),
            rows: BTreeMap::new(),
        }
    }

    /// A table of these steps, with nothing shortened.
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

    /// Adds the most important steps before `end` that fit into `room` more lines. Lines that are left go to whole words.
    pub fn fill(&mut self, timeline: &Timeline<'_>, end: usize, mut room: usize) {
        let (columns, mut added) = (self.columns, Vec::new());
        let lines = |entry: &Entry, height| columns.lines(entry, height).len();
        for (place, &step) in timeline.ranked.iter().enumerate() {
            if room == 0 || step >= end || self.rows.contains_key(&step) {
                continue;
            }
            let entry = timeline.entry(step, &BREVITIES);
            let wanted = match place < DETAILED {
                true => columns.height(&entry, Brevity::Unnamed, Brevity::Bare, usize::MAX),
                false => columns.height(&entry, Brevity::Minimal, Brevity::Minimal, 1),
            };
            let height = (1..=wanted.min(2)).rfind(|height| lines(&entry, *height) <= room);
            if let Some(height) = height.or(self.rows.is_empty().then_some(1)) {
                room = room.saturating_sub(lines(&entry, height));
                self.rows.insert(step, height);
                added.push((step, entry));
            }
        }
        for brevity in [Brevity::Terse, Brevity::Compact, Brevity::Whole] {
            for (step, entry) in &added {
                if room == 0 {
                    return;
                }
                let height = columns
                    .height(entry, brevity, brevity, usize::MAX)
                    .min(TALLEST);
                let more = lines(entry, height).saturating_sub(lines(entry, self.rows[step]));
                if (1..=room).contains(&more) && lines(entry, height) >= height {
                    room -= more;
                    self.rows.insert(*step, height);
                }
            }
        }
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
        let folds = timeline.folds(&self.rows.keys().copied().collect());
        folds
            .into_iter()
            .filter(move |fold| fold.step >= first)
            .map(move |Fold { step, repeats, .. }| {
                let levels = if self.rows[&step] == usize::MAX {
                    &BREVITIES[..1]
                } else {
                    &BREVITIES
                };
                let mut entry = timeline.entry(step, levels);
                let hidden = (0..step).rev().take_while(|it| !self.rows.contains_key(it));
                entry.row.follows_gap |= hidden
                    .into_iter()
                    .any(|it| timeline.steps[it].input != Input::Start);
                if repeats.len() >= OFTEN {
                    // The count is dropped before any content is cut.
                    let mut counted = entry.cells.clone();
                    counted
                        .iter_mut()
                        .for_each(|cells| cells.origin += &format!(" ×{}", repeats.len() + 1));
                    entry.cells.splice(..0, counted);
                }
                (step, self.columns.lines(&entry, self.rows[&step]))
            })
    }

    /// The heading and all rows.
    pub fn lines(&self, timeline: &Timeline<'_>) -> Vec<StyledLine> {
        let rows = self.rows_from(timeline, 0).flat_map(|(_, lines)| lines);
        [self.heading()].into_iter().chain(rows).collect()
    }
}

impl Timeline<'_> {
    /// Whether a small screen has room for all its rows in whole words.
    pub fn is_short(&self) -> bool {
        self.ranked.len() <= DETAILED + 1
    }

    fn entry(&self, step: usize, levels: &[Brevity]) -> Entry {
        let row = self.row(step);
        let cells = levels.iter().map(|&brevity| {
            self.cells(&self.steps[step], &row, brevity)
                .with_short_numbers()
        });
        Entry {
            cells: cells.collect(),
            row,
        }
    }

    /// A table of the most important rows, in at most `height` lines. The heading is the first to go.
    pub fn table(&self, width: usize, height: usize) -> Vec<StyledLine> {
        let has_heading = height > 2;
        let mut table = Table::new(self, width);
        table.fill(
            self,
            usize::MAX,
            height.min(3 * ROWS) - usize::from(has_heading),
        );
        table
            .lines(self)
            .into_iter()
            .skip(usize::from(!has_heading))
            .take(height)
            .collect()
    }

    /// Like [`Timeline::table`], with one color per line.
    pub fn within(&self, width: usize, height: usize) -> Vec<Line> {
        self.table(width, height)
            .into_iter()
            .map(Line::from)
            .collect()
    }
}
