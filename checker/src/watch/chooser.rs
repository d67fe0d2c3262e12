//! The list of exercises, to choose one from.

use super::page::{Page, fold};
use crate::progress::Progress;
use crate::report::{Listing, Marked};
use course::model::{Course, Exercise};

/// All exercises, and the one that the arrow points at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chooser {
    listing: Listing,
    /// An index of the listing's ids, of which there is at least one.
    row: usize,
    /// How to follow a route, if the course has one and the reader follows none.
    advice: Option<String>,
}

impl Chooser {
    /// Points at `exercise`.
    pub fn new(course: &Course, progress: &Progress, exercise: &Exercise) -> Chooser {
        let listing = Listing::new(course, progress, &Vec::from_iter(course.exercises()));
        let row = listing.ids().iter().position(|id| *id == exercise.id);
        let route = course
            .routes
            .first()
            .filter(|_| progress.route(course).is_none());
        Chooser {
            advice: route.map(|it| {
                format!(
                    "For a shorter route, run `cargo checker list --route {}`.",
                    it.id
                )
            }),
            row: row.unwrap_or(0),
            listing,
        }
    }

    /// Moves the arrow by this many exercises, as far as there are any.
    pub fn step(&mut self, by: isize) {
        let last = self.listing.ids().len() - 1;
        self.row = self.row.saturating_add_signed(by).min(last);
    }

    /// The id that the arrow points at.
    pub fn chosen(&self) -> &str {
        self.listing.ids()[self.row]
    }

    /// The list, with the arrow in the middle of the screen.
    pub fn page(&self, width: usize, height: usize) -> Page {
        let Marked { lines, arrow } = self.listing.lines(self.chosen());
        let above = Page::new(&lines[..arrow], width);
        let mut page = Page::new(&lines, width);
        page.pinned = fold(&self.listing.total, width);
        page.pinned
            .extend(self.advice.iter().flat_map(|it| fold(it, width)));
        let middle = height.saturating_sub(page.pinned.len()) / 2;
        page.scroll(
            above.lines.len().saturating_sub(middle).cast_signed(),
            height,
        );
        page
    }
}
