//! Converts between our own types and those of earlier releases, which cannot grow.
//!
//! Released functions keep their paths as hidden re-exports. Where a released type has only bytes
//! or a sentence for a fact, the methods that write and recognize it are defined here.

pub mod compile_errors;
pub mod grading;
mod hints;
pub mod last_grading;
pub mod process_options;
mod record;
