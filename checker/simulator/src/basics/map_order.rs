//! Decides whether the order of a collection's elements is a part of its contents.
//!
//! It is for lists, and for every map that always gives the same order, because saved plans name messages by that hash.
//! Serde does not say which collections have no order, but it passes the standard ones whole, so their types do. Any
//! other map counts as ordered until two runs differ.
//!
//! The scenario then restarts and ignores the order of such maps. It does the same if a plan misses
//! a message.

use std::any::type_name;
use std::cell::Cell;

thread_local! {
    /// Whether the order of maps of unknown types is ignored.
    static IS_IGNORED: Cell<bool> = const { Cell::new(false) };
    /// Whether such a map was hashed.
    static IS_SEEN: Cell<bool> = const { Cell::new(false) };
}

/// Returns whether `T` is a hash table, or an iterator over one, whose order changes from run to run.
#[inline(always)]
pub fn is_random<T>() -> bool {
    // The compiler decides this pattern, so lists pay nothing.
    let name = type_name::<T>();
    matches!(name.as_bytes(), [b'&', b's' | b'h', ..] | [b's' | b'h', ..]) && is_random_table(name)
}

fn is_random_table(name: &str) -> bool {
    let name = name.trim_start_matches('&');
    let is_table = name.starts_with("std::collections::hash::") || name.starts_with("hashbrown::");
    let last = name.rsplit_once(',').map_or("", |(_, last)| last);
    let is_fixed = last.starts_with(" core::hash::BuildHasherDefault<") && !last.ends_with(">>>")
        || last.ends_with("::FxBuildHasher>");
    is_table && !is_fixed
}

/// Returns whether to ignore the order of a map of the type `T`.
#[inline(always)]
pub(crate) fn is_ignored_in<T>() -> bool {
    let is_tree = matches!(
        type_name::<T>().as_bytes(),
        [b'&', b'a', b'l', b'l', b'o', b'c', b':', ..]
    );
    !is_tree && (is_random::<T>() || is_ignored())
}

/// Returns whether to ignore the order of a map of an unknown type.
pub(crate) fn is_ignored() -> bool {
    IS_SEEN.set(true);
    IS_IGNORED.get()
}

/// Sets whether this thread ignores the order of maps of unknown types. Returns whether it has hashed one since the last
/// call.
pub(crate) fn ignore(is_ignored: bool) -> bool {
    IS_IGNORED.set(is_ignored);
    IS_SEEN.replace(false)
}
