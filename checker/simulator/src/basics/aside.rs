//! Remembers the line of a check's message that only a full report shows.
//!
//! A suite may put the message into a text of its own before it panics, so this is passed beside it.

use std::cell::RefCell;

thread_local! {
    static LATEST: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Remembers the aside of the message that has just been written.
pub(crate) fn note(line: Option<String>) {
    LATEST.set(line);
}

/// Returns that aside, if the run has failed with a message that has it.
pub(crate) fn take_from(message: &str) -> Option<String> {
    let aside = LATEST.take()?;
    message.lines().any(|line| line == aside).then_some(aside)
}
