//! Reads Rust files without compiling them.

mod attributes;
pub mod declarations;
pub mod functions;
pub mod lexer;
mod marker_words;
pub mod markers;
mod misspelled_markers;
pub mod modules;
mod paths;
pub mod suite;
pub mod syntax;
pub mod test_code;
