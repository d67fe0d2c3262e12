//! Announces each callback before it runs, so that a callback that never returns can be named.

use std::rc::Rc;

use crate::Time;

/// Called before and after every callback.
pub(crate) type Journal = Rc<dyn Fn(Announcement<'_>)>;

/// What a journal reports.
pub(crate) enum Announcement<'a> {
    /// A callback is about to run.
    Entering {
        node: &'a str,
        callback: &'a str,
        with: &'a str,
        at: Time,
    },
    /// The function of an exercise without nodes is about to run, with this input.
    EnteringFunction { with: &'a str },
    /// The next callback handles a peek that the story does not show.
    Hidden,
    /// The callback has returned.
    Left,
}
