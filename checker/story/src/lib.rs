//! Turns a recorded run into a [`timeline`] or a [`picture`].
//!
//! This crate knows nothing of courses and reads no files, so the simulator can draw pictures without a TOML or Markdown parser.

pub mod escape;
pub mod layout;
pub mod observation;
pub mod operations;
mod padding;
pub mod picture;
pub mod table;
pub mod text;
pub mod timeline;
mod validate;
pub mod words;

pub use validate::can_be_drawn;
