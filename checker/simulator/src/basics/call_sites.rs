//! Records the lines of code at which nodes send, reply, use their disks and set timers. This is off except in one run of an analysis.

use std::cell::{Cell, RefCell};
use std::panic::Location;

/// The first event of a callback, the method that it called, and where.
pub(crate) type Site = (usize, &'static str, &'static Location<'static>);

thread_local! {
    static EVENT: Cell<Option<usize>> = const { Cell::new(None) };
    static SITES: RefCell<Option<Vec<Site>>> = const { RefCell::new(None) };
}

/// Makes a run with a trace, and returns its call sites, too.
pub(crate) fn record<T>(run: impl FnOnce() -> T) -> (T, Vec<Site>) {
    SITES.set(Some(Vec::new()));
    let outcome = run();
    EVENT.set(None);
    (outcome, SITES.take().unwrap_or_default())
}

/// Says with which event of the trace the next callback begins, if it is in the trace.
pub(crate) fn enter(event: Option<usize>) {
    EVENT.set(event.filter(|_| SITES.with_borrow(Option::is_some)));
}

/// Records that the caller's caller used this method.
#[track_caller]
#[inline]
pub(crate) fn note(method: &'static str) {
    if let Some(event) = EVENT.get() {
        push((event, method, Location::caller()));
    }
}

#[cold]
fn push(site: Site) {
    SITES.with_borrow_mut(|sites| {
        if let Some(sites) = sites.as_mut().filter(|sites| sites.last() != Some(&site)) {
            sites.push(site);
        }
    });
}
