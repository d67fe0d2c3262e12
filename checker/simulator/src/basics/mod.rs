//! Small tools that know nothing about nodes or runs.

#[cfg(feature = "allocator")]
mod allocator;
pub(crate) mod aside;
pub(crate) mod blame;
pub(crate) mod call_sites;
pub(crate) mod cut;
pub(crate) mod fingerprint;
#[cfg(feature = "allocator")]
pub(crate) mod free_lists;
pub(crate) mod generated_numbers;
pub(crate) mod json;
pub(crate) mod large_parts;
pub(crate) mod map_order;
pub(crate) mod marks;
pub(crate) mod memory;
pub(crate) mod outline;
pub(crate) mod panics;
pub(crate) mod promise;
pub(crate) mod pulse;
pub(crate) mod random;
pub(crate) mod remote;
pub(crate) mod safety;
pub(crate) mod salt;
pub(crate) mod sorting;
pub(crate) mod stack;
pub(crate) mod work;
