//! The signs by which a hint recognizes a failure. They need neither rows nor a ranking.

use std::borrow::Cow;
use std::collections::BTreeSet;

use formats::trace::Trace;

use super::cause::Cause;
use super::focus::Focus;
use super::loops::outline;
use super::steps::Steps;

/// What a [`Timeline`](super::Timeline) says about a failure as a whole, at a fraction of its cost.
#[non_exhaustive]
pub struct Signs {
    /// All its callbacks up to the failure, without values and without the names of fields, which
    /// every reader chooses anew.
    pub outlines: BTreeSet<String>,
    /// The known pattern that fits, if any.
    pub cause: Option<Cause>,
    /// Whether the promise broke in a callback, rather than at the end of the run.
    pub has_wrong_row: bool,
}

impl Signs {
    /// `None` if the trace has no timeline.
    pub fn of(trace: &Trace) -> Option<Signs> {
        let (steps, blame) = Steps::of(Cow::Borrowed(trace))?;
        let focus = Focus::of(&steps, blame);
        let until_wrong = &steps[..focus.wrong.map_or(steps.len(), |wrong| wrong + 1)];
        let outlines = until_wrong.iter().filter_map(|step| outline(trace, step));
        Some(Signs {
            outlines: outlines.collect(),
            has_wrong_row: focus.wrong.is_some() && !focus.has_timed_out,
            cause: focus.cause,
        })
    }
}
