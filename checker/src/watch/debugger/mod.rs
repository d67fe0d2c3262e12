//! A failure as a table with a cursor. This file has what the keys do, `view` the screen, `summary` the words around
//! the table, and `pane` the selected row.

mod pane;
mod summary;
#[cfg(test)]
mod tests;
mod view;

use std::collections::BTreeMap;
use std::path::PathBuf;

use crossterm::event::KeyCode;
use formats::analysis::Analysis;
use formats::order::OrderBy;
use story::timeline::{ROWS, Table, Timeline};

use crate::report::Sources;
use crate::terminal::plain;
pub use summary::Summary;

/// The most lines of a row that a key reveals.
const REVEALED: usize = 3;

/// A run, and where the reader is in it.
pub struct Debugger {
    timeline: Timeline<'static>,
    sources: Sources,
    /// An analysis that came while the table was in use.
    postponed: Option<Analysis>,
    table: Table,
    /// The chosen rows, while the table has all.
    chosen: Option<BTreeMap<usize, usize>>,
    /// The width and the lines that the rows were chosen for.
    size: (usize, usize),
    /// The selected step, and the first one on the screen.
    cursor: usize,
    top: usize,
    /// The selected field of the step's node.
    field: Option<String>,
    /// Where each `w` came from.
    history: Vec<(usize, Option<String>)>,
    /// Whether the reader has used the table. From then on, only a key changes its rows.
    pub is_in_use: bool,
    /// Why the last key did nothing.
    remark: &'static str,
}

impl Debugger {
    /// `None` if the timeline has no rows.
    pub fn new(timeline: Timeline<'static>, sources: Sources) -> Option<Debugger> {
        Some(Debugger {
            cursor: timeline.starting_point()?,
            table: Table::default(),
            timeline,
            sources,
            postponed: None,
            chosen: None,
            size: (0, 0),
            top: 0,
            field: None,
            history: Vec::new(),
            is_in_use: false,
            remark: "",
        })
    }

    /// Takes in the analysis of its trace. The rows change only until the table is in use.
    pub fn learn(&mut self, analysis: &Analysis) {
        self.sources.learn(analysis);
        if self.is_in_use || plain::is_on() {
            self.timeline.learn_call_sites(analysis);
            self.postponed = Some(analysis.clone());
        } else {
            self.timeline.learn(analysis);
            self.start_over();
        }
    }

    fn start_over(&mut self) {
        if let Some(analysis) = self.postponed.take() {
            self.timeline.learn(&analysis);
        }
        self.cursor = self.timeline.starting_point().unwrap_or(self.cursor);
        (self.top, self.size) = (0, (0, 0));
        (self.is_in_use, self.chosen) = (false, None);
        self.history.clear();
    }

    /// Responds to a key. Returns `false` if it is not one of the table's.
    pub fn press(&mut self, key: KeyCode) -> bool {
        const PAGE: isize = 6;
        self.remark = "";
        match key {
            KeyCode::Up | KeyCode::Char('k') => self.step(-1),
            KeyCode::Down | KeyCode::Char('j') => self.step(1),
            KeyCode::PageUp => self.step(-PAGE),
            KeyCode::PageDown => self.step(PAGE),
            KeyCode::Home => self.step(isize::MIN),
            KeyCode::End => self.step(isize::MAX),
            KeyCode::Right | KeyCode::Tab => self.pick_field(true),
            KeyCode::Left | KeyCode::BackTab => self.pick_field(false),
            KeyCode::Char('w') => self.why(),
            KeyCode::Char('u') | KeyCode::Backspace => match self.history.pop() {
                Some(place) => (self.cursor, self.field) = place,
                None => self.remark = "There is no jump to undo.",
            },
            KeyCode::Char('m') => self.reveal_next(),
            KeyCode::Char('a') => match self.chosen.take() {
                Some(chosen) => self.table.rows = chosen,
                None => {
                    let all = (0..self.timeline.step_count()).map(|step| (step, REVEALED));
                    self.chosen = Some(std::mem::replace(&mut self.table.rows, all.collect()));
                }
            },
            KeyCode::Esc if self.field.is_some() => self.field = None,
            KeyCode::Esc => {
                self.start_over();
                return true;
            }
            _ => return false,
        }
        self.is_in_use = true;
        self.table.rows.entry(self.cursor).or_insert(REVEALED);
        true
    }

    fn step(&mut self, by: isize) {
        let steps = Vec::from_iter(self.table.rows.keys().copied());
        let place = steps
            .partition_point(|step| *step < self.cursor)
            .saturating_add_signed(by);
        self.cursor = *steps.get(place).or(steps.last()).unwrap_or(&self.cursor);
        self.field = None;
    }

    /// After the last field, none is selected.
    fn pick_field(&mut self, is_forward: bool) {
        let mut fields = self.timeline.fields(self.cursor);
        if fields.is_empty() {
            self.remark = "This row has no fields.";
        }
        // This is their order in the pane.
        fields.order_by_key(|field| !field.is_changed);
        if !is_forward {
            fields.reverse();
        }
        let place = fields
            .iter()
            .position(|field| Some(&field.name) == self.field.as_ref());
        self.field = fields
            .get(place.map_or(0, |place| place + 1))
            .map(|field| field.name.clone());
    }

    /// A field stays selected, so that `w` again goes to the change before.
    fn why(&mut self) {
        let target = match self.selected_field() {
            Some(field) => field.writer,
            None => self.timeline.why(self.cursor),
        };
        self.jump(target, "No recorded row led to this one.");
    }

    fn reveal_next(&mut self) {
        let rows = self.chosen.as_mut().unwrap_or(&mut self.table.rows);
        let next = self
            .timeline
            .shown()
            .iter()
            .copied()
            .find(|step| !rows.contains_key(step));
        rows.extend(next.map(|step| (step, REVEALED)));
        self.jump(next, "No other row stands out. Press a for all rows.");
        self.field = None;
    }

    fn jump(&mut self, target: Option<usize>, otherwise: &'static str) {
        match target {
            Some(step) => self.history.push((
                std::mem::replace(&mut self.cursor, step),
                self.field.clone(),
            )),
            None => self.remark = otherwise,
        }
    }

    fn selected_field(&self) -> Option<story::timeline::Field> {
        let name = self.field.as_ref()?;
        self.timeline
            .fields(self.cursor)
            .into_iter()
            .find(|field| field.name == *name)
    }

    /// The number of the selected row, as `replay --row` takes it. `None` if it is not a callback.
    pub fn callback_row(&self) -> Option<usize> {
        self.timeline
            .details(self.cursor)
            .handler
            .map(|_| self.cursor + 1)
    }

    /// The file and the line to edit for the selected row.
    pub fn place(&self) -> (PathBuf, u32) {
        self.sources.place(&self.timeline.details(self.cursor))
    }

    /// Chooses the rows for this width and this many lines, unless the reader is using others.
    fn resize(&mut self, width: usize, room: usize) {
        if std::mem::replace(&mut self.size, (width, room)) == (width, room) {
            return;
        }
        let old = std::mem::replace(&mut self.table, Table::new(&self.timeline, width));
        if self.is_in_use {
            self.table.rows = old.rows;
        } else {
            self.table
                .fill(&self.timeline, usize::MAX, room.min(3 * ROWS));
            self.table.rows.entry(self.cursor).or_insert(REVEALED);
        }
    }
}
