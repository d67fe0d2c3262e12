//! A failure as a table with a cursor. This file has what the keys do, `rows` what the cursor
//! moves through, `view` the screen, `summary` the words around
//! the table, and `pane` the selected row.

mod pane;
mod rows;
mod summary;
#[cfg(test)]
mod tests;
mod view;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use formats::analysis::Analysis;
use formats::order::OrderBy;
use story::timeline::{Exchanges, ROWS, Table, Timeline};

use super::keymap::Action;
use crate::report::Sources;
pub use summary::Summary;

/// The most lines of a row that a key reveals.
const REVEALED: usize = 3;

/// A run, and where the reader is in it.
pub struct Debugger {
    timeline: Timeline<'static>,
    sources: Sources,
    /// The exchanges of a long run, and those that show their callbacks.
    exchanges: Option<Exchanges>,
    open: BTreeSet<usize>,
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
    /// Where the reader was before each jump, and before opening each exchange.
    history: Vec<Bookmark>,
    /// Whether the reader has used the table. From then on, only a key changes its rows.
    pub is_in_use: bool,
    /// Why the last key did nothing.
    remark: &'static str,
}

/// What going back restores.
struct Bookmark {
    cursor: usize,
    field: Option<String>,
    open: BTreeSet<usize>,
}

impl Debugger {
    /// `None` if the timeline has no rows.
    pub fn new(timeline: Timeline<'static>, sources: Sources) -> Option<Debugger> {
        Some(Debugger {
            cursor: first_cursor(&timeline)?,
            exchanges: (!timeline.is_short()).then(|| Exchanges::of(&timeline)),
            table: Table::default(),
            timeline,
            sources,
            open: BTreeSet::new(),
            chosen: None,
            size: (0, 0),
            top: 0,
            field: None,
            history: Vec::new(),
            is_in_use: false,
            remark: "",
        })
    }

    /// Takes in the lines of code of its callbacks.
    pub fn learn(&mut self, analysis: &Analysis) {
        self.sources.learn(analysis);
        self.timeline.learn_call_sites(analysis);
    }

    fn start_over(&mut self) {
        self.cursor = first_cursor(&self.timeline).unwrap_or(self.cursor);
        self.open.clear();
        (self.top, self.size) = (0, (0, 0));
        (self.is_in_use, self.chosen) = (false, None);
    }

    /// Responds to a key. Returns `false` if the table has no use for it.
    pub fn press(&mut self, action: Action) -> bool {
        const PAGE: usize = 6;
        self.remark = "";
        match action {
            Action::Move(direction) => self.step(direction.distance(PAGE)),
            Action::Next => self.pick_field(true),
            Action::Previous => self.pick_field(false),
            Action::Open if self.is_closed(self.cursor) => {
                self.set_bookmark();
                self.open_exchange();
            }
            Action::Why => self.why(),
            Action::AllRows => match self.chosen.take() {
                Some(chosen) => self.table.rows = chosen,
                None => {
                    let all = (0..self.timeline.step_count()).map(|step| (step, REVEALED));
                    self.chosen = Some(std::mem::replace(&mut self.table.rows, all.collect()));
                }
            },
            Action::Back if self.is_in_use => {
                self.go_back();
                return true;
            }
            _ => return false,
        }
        self.is_in_use = true;
        self.reveal_cursor();
        true
    }

    fn set_bookmark(&mut self) {
        self.history.push(Bookmark {
            cursor: self.cursor,
            field: self.field.clone(),
            open: self.open.clone(),
        });
    }

    /// Takes back the choice of a field, a jump or an opening, or else returns to the first screen.
    fn go_back(&mut self) {
        let earlier_field = self.history.last().and_then(|it| it.field.as_ref());
        if self.field.is_some() && self.field.as_ref() != earlier_field {
            self.field = None;
        } else if let Some(earlier) = self.history.pop() {
            (self.cursor, self.field, self.open) = (earlier.cursor, earlier.field, earlier.open);
            self.reveal_cursor();
        } else {
            self.start_over();
        }
    }

    fn step(&mut self, by: isize) {
        let steps = self.steps();
        let place = steps.iter().position(|step| *step == self.cursor);
        let place = place.unwrap_or(0).saturating_add_signed(by);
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
        match target {
            Some(step) => {
                self.set_bookmark();
                self.cursor = step;
            }
            None => self.remark = "No recorded row led to this one.",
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
            if self.timeline.is_short() {
                self.table = Table::of_short_run(&self.timeline, width, room.min(3 * ROWS));
            }
            self.reveal_cursor();
        }
    }
}

/// If time runs out in a long run, its end shows the loop or the state that it is stuck in.
fn first_cursor(timeline: &Timeline<'_>) -> Option<usize> {
    if !timeline.is_short() && timeline.has_timed_out() && timeline.suspect().is_none() {
        return Some(timeline.step_count() - 1);
    }
    timeline.starting_point()
}
