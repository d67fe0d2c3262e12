//! Signs of life from a long run. Without them, the checker would suspect a callback that never returns.

use std::cell::RefCell;

/// The number of events between two signs of life. Ordinary runs are shorter.
const EVENTS: u64 = 1 << 14;

thread_local! {
    static LISTENER: RefCell<Option<Box<dyn Fn()>>> = const { RefCell::new(None) };
}

/// Sets the function that long runs on this thread call from time to time.
pub(crate) fn listen(listener: impl Fn() + 'static) {
    LISTENER.set(Some(Box::new(listener)));
}

/// Gives a sign of life if one is due after this many events of a run, or steps of a search.
#[inline]
pub(crate) fn beat(events: u64) {
    if events.is_multiple_of(EVENTS) {
        now();
    }
}

/// Gives a sign of life.
pub(crate) fn now() {
    LISTENER.with_borrow(|listener| listener.iter().for_each(|listener| listener()));
}
