//! Finds the items of Rust code from its tokens alone, so the code need not compile.

pub mod file;
pub mod outline;
