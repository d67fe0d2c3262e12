//! The model of a story: for each callback, what came in, which fields changed, and what went out.
//!
//! Each part is derived once, from the parts before it:
//!
//! 1. `steps` groups the events of a trace into callbacks and faults.
//! 2. `focus` finds what the failure is about, and `marks` the steps with evidence against them.
//! 3. `loops` finds what repeats, and `ranking` which steps get a row first.
//! 4. `narrator` puts a step into words, with the `emphasis` of each effect.
//! 5. `rows` marks what a choice of steps leaves out.
//!
//! Views only draw these. A short run is a `table`, any other is told in `exchanges`, and a picture
//! and a report in JSON list the same `rows` as a table.
//!
//! Every view keeps four rules, which `verify --strict` checks on all planted bugs. It reaches the
//! last step that the failure can depend on. It marks every omission, except for starts without
//! output, and an [unabridged](Timeline::unabridged) timeline has none. It says only what the trace
//! has. And a list in it shows about ten items.

mod cause;
mod change_words;
mod changes;
mod coverage;
mod details;
mod emphasis;
#[cfg(test)]
mod emphasis_tests;
mod end_state;
mod exchanges;
mod faults;
mod focus;
#[cfg(test)]
mod focus_tests;
mod input_words;
mod json_row;
mod layout;
mod loops;
mod marks;
#[cfg(test)]
mod marks_tests;
mod narrator;
mod panic_site;
mod ranking;
mod rows;
mod signs;
mod steps;
mod table;
#[cfg(test)]
mod table_tests;
#[cfg(test)]
mod tests;
mod why;
mod words;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::OnceLock;

use formats::analysis::Analysis;
use formats::trace::Trace;

pub use cause::Cause;
pub use change_words::describe_changes;
pub use changes::elide;
pub use details::{Details, Field};
pub use exchanges::Exchanges;
pub use json_row::JsonRow;
pub use layout::{StyledLine, hanging};
pub use marks::Suspect;
pub use narrator::{Cells, Effect, Style};
pub use panic_site::{stack_of_panic, state_at_panic};
pub use rows::{Gap, InLoop, Row, Rows};
pub use signs::Signs;
pub use table::Table;

use details::Writers;
use emphasis::Emphasis;
use focus::Focus;
use loops::Loops;
use marks::Marks;
use narrator::{Form, Narrator};
use ranking::Ranking;
use steps::Steps;

/// The number of rows in a story that has all the room that it needs.
pub const ROWS: usize = 24;

/// A run, ready to be shown in any number of rows. Its *steps* are numbered in order: the callbacks, the beginnings and ends of
/// faults, and the end of the run if the promise broke there and not in a callback.
pub struct Timeline<'t> {
    steps: Steps<'t>,
    focus: Focus,
    marks: Marks,
    loops: Loops,
    emphasis: Emphasis,
    form: Form,
    analysis: Analysis,
    // These compare all states, which takes long, and a story in exchanges needs neither.
    ranking: OnceLock<Ranking>,
    writers: OnceLock<Writers>,
}

impl<'t> Timeline<'t> {
    /// `None` if the trace has no events, or cannot be drawn.
    pub fn of(trace: &'t Trace) -> Option<Timeline<'t>> {
        Timeline::new(Cow::Borrowed(trace), &Analysis::default())
    }

    /// Like [`Timeline::of`], with the lines of code that an analysis has found.
    pub fn new(trace: Cow<'t, Trace>, analysis: &Analysis) -> Option<Timeline<'t>> {
        let (steps, blame) = Steps::of(trace)?;
        let focus = Focus::of(&steps, blame);
        let loops = Loops::of(&steps);
        let marks = Marks::of(&steps, &focus, &loops);
        let emphasis = Emphasis::of(&steps, &focus);

        let mut timeline = Timeline {
            steps,
            focus,
            marks,
            loops,
            emphasis,
            form: Form::Table,
            analysis: analysis.clone(),
            ranking: OnceLock::new(),
            writers: OnceLock::new(),
        };
        if !Table::fits_small_screen(&timeline) {
            timeline.form = Form::Exchanges;
        }
        Some(timeline)
    }

    /// The same rows without marks, for when finding the mistake is the reader's task, or the code has none.
    #[must_use]
    pub fn without_suspect(mut self) -> Self {
        self.marks = Marks::default();
        self
    }

    /// The same steps with all their effects, and with every value as long as it was recorded.
    #[must_use]
    pub fn unabridged(mut self) -> Self {
        self.form = Form::Unabridged;
        self
    }

    /// Takes in the lines of code of an analysis.
    pub fn learn_call_sites(&mut self, analysis: &Analysis) {
        self.analysis.call_sites.clone_from(&analysis.call_sites);
    }

    /// The number of steps.
    pub fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// Whether a small screen has room for all its rows. Other runs are told in [`Exchanges`].
    pub fn is_short(&self) -> bool {
        self.form == Form::Table
    }

    /// Whether the promise broke at the end of the run, rather than in a callback.
    pub fn has_timed_out(&self) -> bool {
        self.focus.has_timed_out
    }

    /// The callback that panics, or breaks an assertion. Most runs have none.
    pub fn suspect(&self) -> Option<&Suspect> {
        self.marks.suspect.as_ref()
    }

    /// The steps with a mark, in order.
    pub fn marked(&self) -> &[usize] {
        &self.marks.steps
    }

    /// The step at which to begin reading: the suspect, the wrong response, or the unanswered call.
    pub fn starting_point(&self) -> Option<usize> {
        let suspect = self.suspect().map(|suspect| suspect.step);
        suspect
            .or(self.focus.wrong.filter(|_| !self.has_timed_out()))
            .or(self.focus.failed_request)
            .or_else(|| self.shown().first().copied())
    }

    /// The steps that deserve a row, from the most important. The first is where the promise broke, if it did.
    pub fn ranked(&self) -> &[usize] {
        &self.ranking().steps
    }

    /// The steps of a table, from the most important, with one round of each loop.
    pub fn shown(&self) -> &[usize] {
        &self.ranking().rows
    }

    /// The rows of these steps, with what they leave out.
    pub fn rows(&self, chosen: impl IntoIterator<Item = usize>) -> Rows {
        Rows::of(&self.steps, &self.loops, &chosen.into_iter().collect())
    }

    /// The most important rows, as a report in JSON has them.
    pub fn json_rows(&self) -> Vec<JsonRow> {
        let recorded = self
            .shown()
            .iter()
            .filter(|step| !self.steps.is_end(**step));
        let rows = self.rows(recorded.take(ROWS).copied()).rows;
        Vec::from_iter(
            rows.iter()
                .map(|row| JsonRow::of(&self.steps, &self.focus, row)),
        )
    }

    /// The words of a step's row.
    pub fn cells(&self, step: usize) -> Cells {
        self.narrator().cells(step)
    }

    /// A step in full.
    pub fn details(&self, step: usize) -> Details {
        Details::of(self.narrator(), &self.analysis.call_sites, step)
    }

    /// The fields of a step's node afterward. There are none if a long run leaves them out.
    pub fn fields(&self, step: usize) -> Vec<Field> {
        let writers = self.writers.get_or_init(|| Writers::of(&self.steps));
        writers.fields(&self.steps, step)
    }

    /// The earlier step that best explains this one. Of a loop, this is the first round.
    pub fn why(&self, step: usize) -> Option<usize> {
        let earlier = why::explanation(&self.steps, &self.focus, step)?;
        Some(self.loops.first(earlier))
    }

    /// A sentence on something in the run that often causes a failure.
    pub fn observation(&self) -> Option<&str> {
        let cause = self.focus.cause.as_ref()?;
        cause.is_shown.then_some(&cause.words)
    }

    /// The faults that the failure can depend on, in order and in few words.
    pub fn faults(&self) -> Vec<String> {
        faults::in_brief(&self.steps, &self.focus)
    }

    /// A line with the last state of each node that matters most, and one that counts the others.
    pub fn states(&self) -> Vec<String> {
        end_state::states(&self.steps, &self.focus)
    }

    /// The number of faults that the rows of these steps show. `None` if they leave out a fault of
    /// the trace, or an important detail of one.
    pub fn faults_in_rows(&self, displayed: &BTreeSet<usize>) -> Option<usize> {
        coverage::faults(&self.steps, &self.focus, displayed)
    }

    /// The calls that need no other mention: those that have a row, and those that follow the failure.
    pub fn calls_in_rows(&self, displayed: &BTreeSet<usize>) -> BTreeSet<usize> {
        coverage::calls(&self.steps, &self.focus, displayed)
    }

    fn ranking(&self) -> &Ranking {
        let rank = || Ranking::of(&self.steps, &self.focus, &self.loops, &self.analysis);
        self.ranking.get_or_init(rank)
    }

    fn narrator(&self) -> Narrator<'_> {
        Narrator {
            steps: &self.steps,
            focus: &self.focus,
            marks: &self.marks,
            emphasis: &self.emphasis,
            form: self.form,
        }
    }
}
