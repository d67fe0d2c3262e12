//! A memory limit that is the same on every system: an allocator that refuses to exceed it.
//!
//! The memory limits of operating systems differ, and some systems have none. Here, a suite that needs too much memory
//! fails to allocate it at the same place on every machine.

use std::cell::Cell;

/// Whether allocations are counted. If the program has an allocator of its own, they are not, and there is no limit.
pub(crate) const IS_COUNTED: bool = cfg!(feature = "allocator");

thread_local! {
    /// The bytes that this thread may still allocate. They are counted per thread, because a scenario runs on one.
    pub(super) static LEFT: Cell<isize> = const { Cell::new(isize::MAX) };
}

/// Limits how much more this thread may allocate, beyond what it already has, to `bytes`.
pub(crate) fn limit(bytes: usize) {
    LEFT.set(isize::try_from(bytes).unwrap_or(isize::MAX));
}

/// Returns how many bytes this thread may still allocate.
pub(crate) fn left() -> usize {
    usize::try_from(LEFT.get()).unwrap_or(0)
}
