//! Ends a run in which nodes do too much.

use std::panic::panic_any;

use formats::label::{compact, shorten};

/// The panic payload of a run that exceeds its limits.
pub(crate) struct Storm(pub String);

/// Ends the run because one callback did too much.
#[cold]
pub(crate) fn storm(actions: usize, latest: Option<String>) -> ! {
    let latest = latest.map(|action| shorten(&compact(&action, ""), 60));
    panic_any(Storm(format!(
        "a single callback took {actions} actions without returning; the latest: {}",
        latest.unwrap_or_default()
    )))
}
