//! Writes a story with different folds, to see how long it is.

use std::cell::RefCell;
use std::collections::BTreeMap;

use super::super::layout::Columns;
use super::super::narrator::{Cells, Narrator};
use super::effects::State;
use super::folding::Folds;
use super::grouping::Grouping;
use super::parts::{self, Part};
use super::repeated_values;
use super::text::Writer;

/// The width at which the length of a story is judged.
const USUAL_WIDTH: usize = 80;
/// A story of at most this many lines spells out a value each time.
const IN_FULL: usize = 24;

/// An exchange, which steps show their state, and whether restarts are brief.
type BodyKey = (usize, State, bool);

pub struct Drafts<'d> {
    narrator: Narrator<'d>,
    grouping: &'d Grouping,
    room: usize,
    /// The row of the first step of each exchange that a draft has needed.
    rows: RefCell<BTreeMap<usize, Cells>>,
    bodies: RefCell<BTreeMap<BodyKey, Vec<Part>>>,
    /// The height of each draft, by its shown exchanges and whether its restarts are brief.
    heights: RefCell<BTreeMap<(Vec<usize>, bool), usize>>,
}

impl<'d> Drafts<'d> {
    pub fn new(narrator: Narrator<'d>, grouping: &'d Grouping) -> Drafts<'d> {
        Drafts {
            narrator,
            grouping,
            room: Columns::new(narrator.steps, USUAL_WIDTH, &[]).body_width(),
            rows: RefCell::default(),
            bodies: RefCell::default(),
            heights: RefCell::default(),
        }
    }

    /// Whether the shown exchanges take at most so many lines.
    pub fn fits(&self, folds: &Folds, most: usize) -> bool {
        // Every exchange takes a line, so a story with too many need not be written.
        let shown = Vec::from_iter(folds.shown());
        if shown.len() > most {
            return false;
        }

        let mut heights = self.heights.borrow_mut();
        let height = heights.entry((shown, folds.has_brief_restarts));
        *height.or_insert_with(|| self.height(&self.shortened(folds, State::WhereNeeded))) <= most
    }

    /// The words of the shown exchanges, with every value spelled out.
    pub fn in_full(&self, folds: &Folds, state: State) -> Vec<Vec<Part>> {
        let (narrator, grouping) = (self.narrator, self.grouping);
        let writer = Writer {
            narrator,
            grouping,
            folds,
            state,
        };

        let (mut rows, mut bodies) = (self.rows.borrow_mut(), self.bodies.borrow_mut());
        let story = folds.shown().map(|exchange| {
            let row = rows.entry(exchange);
            let row = row.or_insert_with(|| narrator.cells(grouping.first(exchange)));
            let body = bodies.entry((exchange, state, folds.has_brief_restarts));
            let body = body.or_insert_with(|| writer.body(exchange, row));
            writer.parts(exchange, row, body.clone())
        });
        story.collect()
    }

    /// The words of the shown exchanges, as the reader gets them.
    pub fn shortened(&self, folds: &Folds, state: State) -> Vec<Vec<Part>> {
        let mut story = self.in_full(folds, state);
        if self.height(&story) > IN_FULL {
            repeated_values::shorten(&self.narrator.steps.trace, &mut story);
        }
        story
    }

    pub fn height(&self, story: &[Vec<Part>]) -> usize {
        let rows = story.iter().map(|row| parts::lines(row, self.room));
        rows.map(|lines| lines.len()).sum()
    }
}
