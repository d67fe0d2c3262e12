//! The timeline of a run: for each callback, what came in, which fields changed, and what went out.
//!
//! `steps` groups the events of a trace, with the `changes` of each callback; [`formats::selection`] ranks them, and `suspect`
//! marks those with evidence against them. A short run is a `table` of its steps, and any other is
//! told in `exchanges`.
//!
//! `cells` puts a step into words, with the `emphasis` of each effect. `layout` sets those in
//! lines, and `table` chooses the rows for a screen, with `loops` folded.
//! `details` has all of one step, `why` the step that explains it, `row` its form in JSON, and `cause` looks for known patterns.
//! `signs` has what a hint needs.
//!
//! A run is short if its callbacks and faults fit into 18 lines of 80 columns. A row always shows a
//! write that no field shows, and all that a repeated message changes. It omits the state of a
//! supplied node, which is recognized by a `Debug` text in words, beside nodes that have fields.
//! A row has a line of code only if its callback sent, replied, used its disk, set a timer,
//! asserted or panicked.

mod cause;
mod cells;
mod change_words;
mod changes;
mod coverage;
mod details;
mod emphasis;
#[cfg(test)]
mod emphasis_tests;
mod end_state;
mod exchanges;
mod failure;
mod faults;
mod layout;
mod loops;
mod message_words;
mod order;
mod panic_site;
mod repeats;
mod row;
mod signs;
mod step_changes;
mod steps;
mod suspect;
#[cfg(test)]
mod suspect_tests;
mod table;
#[cfg(test)]
mod table_tests;
#[cfg(test)]
mod tests;
mod why;
mod writes;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock};

use formats::analysis::{Analysis, CallSite};
use formats::assertion::BrokenAssertion;
use formats::selection::{Blame, Item, Selection};
use formats::trace::{Trace, TraceSpanKind};

pub use cause::Cause;
pub use cells::{Cells, Effect, Style};
pub use change_words::describe_changes;
pub use changes::elide;
pub use details::{Details, Field};
pub use exchanges::Exchanges;
pub use layout::{Density, Line, StyledLine, Tone, hanging, lines};
pub use loops::Loop;
pub use row::Row;
pub use signs::Signs;
pub use suspect::Suspect;
pub use table::Table;

use signs::Run;
use steps::{Input, Step};

/// The number of rows in a story that has all the room that it needs.
pub const ROWS: usize = 24;

/// Begins the text of a note that the reader's code printed.
pub const PRINTED: &str = "printed: ";

/// A run, ready to be shown in any number of rows. Its *steps* are numbered in order: the callbacks, the beginnings and ends of
/// faults, and the end of the run if the promise broke there and not in a callback.
pub struct Timeline<'t> {
    trace: Cow<'t, Trace>,
    steps: Vec<Step>,
    /// The number of steps without the end of the run.
    recorded: usize,
    blame: Blame,
    /// The step in which the promise broke.
    wrong: Option<usize>,
    /// The last step that the failure can depend on.
    last_relevant: Option<usize>,
    /// The last step before that which ignores a message or a call. Only its state can say why.
    last_ignored: Option<usize>,
    /// The step of each callback.
    callbacks: Vec<usize>,
    /// For each step, the first that does the same kind of thing.
    shapes: OnceLock<Vec<usize>>,
    /// Whether a field often goes back, for the fields that a row has asked about.
    goes_back_often: Mutex<BTreeMap<String, bool>>,
    /// The steps that deserve a row, from the most important.
    ranked: OnceLock<Vec<usize>>,
    /// What the ranking takes into account.
    analysis: Analysis,
    repetitions: loops::Repetitions,
    /// The messages that their receiver has handled before.
    repeated_messages: OnceLock<BTreeSet<usize>>,
    assertion: Option<BrokenAssertion>,
    suspect: Option<Suspect>,
    /// The call that got a wrong response or none.
    failed_call: Option<usize>,
    marks_suspect: bool,
    is_short: bool,
    /// The order in which steps get a row in a table.
    shown: OnceLock<Vec<usize>>,
    writers: OnceLock<details::Writers>,
    call_sites: Vec<CallSite>,
    rows: OnceLock<Vec<Row>>,
    /// All its callbacks up to the failure, without values and without the names of fields, which every reader chooses anew.
    pub outlines: BTreeSet<String>,
    /// The known pattern that fits, if any. See [`Timeline::observation`].
    pub cause: Option<Cause>,
}

impl<'t> Timeline<'t> {
    /// `None` if the trace has no events, or cannot be drawn.
    pub fn of(trace: &'t Trace) -> Option<Timeline<'t>> {
        Timeline::new(Cow::Borrowed(trace), &Analysis::default())
    }

    /// Like [`Timeline::of`], with the lines of code that an analysis has found.
    pub fn new(trace: Cow<'t, Trace>, analysis: &Analysis) -> Option<Timeline<'t>> {
        let run = Run::of(&trace)?;
        let (signs, mut wrong) = (run.signs(&trace), run.wrong());
        let Run {
            mut steps,
            callbacks,
            blame,
        } = run;
        let recorded = steps.len();
        for step in &mut steps {
            // A trace credits what a check's unrecorded call sends to the callback before it.
            step.sent
                .retain(|message| trace.messages[*message].sent == step.at);
        }
        if let (Some(at), None) = (trace.violation, wrong) {
            let node = blame.nodes.first().copied();
            let mut end = Step::new(
                at,
                trace.events.len(),
                node,
                Input::Fault("the check fails".to_owned()),
            );
            if let Some(last) = steps
                .iter()
                .rfind(|it| it.node == node && !it.state.is_empty())
            {
                end.state = last.state.clone();
            }
            wrong = Some(recorded);
            steps.push(end);
        }
        let mut timeline = Timeline {
            repetitions: loops::Repetitions::of(&trace, &steps),
            repeated_messages: OnceLock::new(),
            shapes: OnceLock::new(),
            assertion: trace.broken_assertion().cloned(),
            suspect: None,
            failed_call: None,
            last_relevant: None,
            last_ignored: None,
            marks_suspect: true,
            is_short: true,
            shown: OnceLock::new(),
            goes_back_often: Mutex::default(),
            writers: OnceLock::new(),
            call_sites: analysis.call_sites.clone(),
            rows: OnceLock::new(),
            trace,
            steps,
            recorded,
            blame,
            wrong,
            callbacks,
            ranked: OnceLock::new(),
            analysis: analysis.clone(),
            outlines: signs.outlines,
            cause: signs.cause,
        };
        timeline.suspect = timeline.find_suspect();
        timeline.failed_call = timeline.find_failed_call();
        timeline.last_relevant = timeline.find_last_relevant();
        timeline.last_ignored = timeline.find_last_ignored();
        timeline.is_short = timeline.fits_into_table();
        Some(timeline)
    }

    /// Takes in the lines of code of an analysis.
    pub fn learn_call_sites(&mut self, analysis: &Analysis) {
        self.call_sites.clone_from(&analysis.call_sites);
    }

    #[doc(hidden)]
    pub fn learn(&mut self, analysis: &Analysis) {
        self.learn_call_sites(analysis);
    }

    /// This compares all states once more, and a story in exchanges has no use for it.
    fn rank(&self) -> Vec<usize> {
        let items = Selection::of(&self.trace, &self.analysis).ranked;
        let cited = self
            .cause
            .iter()
            .filter(|cause| cause.is_shown)
            .flat_map(|cause| cause.steps.iter().copied());
        let selected = items.iter().filter_map(|item| match *item {
            Item::Callback(number) => Some(self.callbacks[number]),
            Item::Span(span) => beginning(&self.trace, &self.steps, span),
        });
        // The row of a fault says when it ends, so the end gets its own only if there is room to spare.
        let ends = (0..self.wrong.unwrap_or(self.recorded))
            .filter(|step| matches!(self.steps[*step].input, Input::Fault(_)));
        let mut seen = BTreeSet::new();
        self.wrong
            .into_iter()
            .chain(cited)
            .chain(selected)
            .chain(ends)
            .filter(|step| seen.insert(*step))
            .collect()
    }

    /// A sentence on something in the run that often causes a failure.
    pub fn observation(&self) -> Option<&str> {
        let cause = self.cause.as_ref()?;
        cause.is_shown.then_some(&cause.words)
    }

    /// The number of steps.
    pub fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// The steps that deserve a row, from the most important. The first is where the promise broke, if it did.
    pub fn ranked(&self) -> &[usize] {
        self.ranked.get_or_init(|| self.rank())
    }

    /// A row for every callback and fault that the trace has, by step.
    pub fn all(&self) -> &[Row] {
        self.rows
            .get_or_init(|| (0..self.recorded).map(|step| self.row(step)).collect())
    }

    /// The `most` most important rows, in order. Those that repeat them are folded into them.
    pub fn rows(&self, most: usize) -> Vec<Row> {
        let chosen = self
            .ranked()
            .iter()
            .copied()
            .filter(|step| *step < self.recorded);
        let folds = self.folds(&chosen.take(most).collect());
        folds.iter().map(|fold| self.folded_row(fold)).collect()
    }

    fn row(&self, step: usize) -> Row {
        Row {
            is_wrong: self.wrong == Some(step),
            ..Row::of(&self.trace, &self.steps[step])
        }
    }
}

/// The step at which a span begins.
fn beginning(trace: &Trace, steps: &[Step], index: usize) -> Option<usize> {
    let span = &trace.spans[index];
    steps.iter().position(|step| match span.what {
        TraceSpanKind::Down { node } => {
            matches!(step.input, Input::Crash(_)) && (step.node, step.at) == (Some(node), span.from)
        }
        _ => step.span == Some(index),
    })
}
