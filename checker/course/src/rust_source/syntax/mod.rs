//! Finds the items, functions and match arms of Rust code from its tokens alone, so the code need
//! not compile.

pub mod file;
pub mod matches;
pub mod outline;
