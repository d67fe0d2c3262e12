//! What an examination knows about code that runs in other processes: what it has cost, and whether
//! those processes have failed through no fault of the code.

use std::cell::{Cell, RefCell};
use std::sync::atomic::{AtomicBool, Ordering};

use super::pulse;

static IS_JUDGE: AtomicBool = AtomicBool::new(false);

thread_local! {
    static COST: Cell<u64> = const { Cell::new(0) };
    static FAULT: RefCell<Option<String>> = const { RefCell::new(None) };
}

pub(crate) fn set_judge() {
    IS_JUDGE.store(true, Ordering::SeqCst);
}

pub(crate) fn is_judge() -> bool {
    IS_JUDGE.load(Ordering::SeqCst)
}

/// In a judge, counts work that takes about as long as this many events. It is a sign of life, too.
pub fn add_cost(events: u64) {
    if is_judge() {
        COST.set(COST.get() + events);
        pulse::now();
    }
}

pub(crate) fn cost() -> u64 {
    COST.get()
}

/// Ends the run, and leaves the scenario without a verdict, whatever the other runs show.
pub fn abandon(reason: &str) -> ! {
    FAULT.with_borrow_mut(|fault| {
        fault.get_or_insert_with(|| reason.to_owned());
    });
    panic!("{reason}");
}

/// Returns the first reason that was passed to [`abandon`].
pub(crate) fn fault() -> Option<String> {
    FAULT.with_borrow(Clone::clone)
}
