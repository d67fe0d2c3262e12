//! Ends a run in which nodes do too much.

use std::panic::panic_any;

use formats::label::{compact, shorten};

use super::context::Own;
use super::store::Store;

/// The panic payload of a run that exceeds its limits.
pub(crate) struct Storm(pub String);

/// Ends the run because one callback did too much.
#[cold]
pub(crate) fn storm(own: &Own, store: &dyn Store) -> ! {
    let latest = own
        .show_latest(store)
        .map(|action| shorten(&compact(&action, ""), 60));
    panic_any(Storm(format!(
        "a single callback took {} actions without returning; the latest: {}",
        own.actions.len(),
        latest.unwrap_or_default()
    )))
}
