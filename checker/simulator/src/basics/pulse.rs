//! Signs of life from a long run. Without them, the checker would suspect a callback that never returns.

use std::cell::RefCell;

/// The number of steps of a search between two signs of life.
const STEPS: u64 = 1 << 10;

thread_local! {
    static LISTENER: RefCell<Option<Box<dyn Fn()>>> = const { RefCell::new(None) };
}

/// Sets the function that runs on this thread call. They do so often, so it must be cheap.
pub(crate) fn listen(listener: impl Fn() + 'static) {
    LISTENER.set(Some(Box::new(listener)));
}

/// Gives a sign of life if one is due after this many steps of a search.
#[inline]
pub(crate) fn beat(steps: u64) {
    if steps.is_multiple_of(STEPS) {
        now();
    }
}

/// Gives a sign of life.
pub(crate) fn now() {
    LISTENER.with_borrow(|listener| listener.iter().for_each(|listener| listener()));
}
