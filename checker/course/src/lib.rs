//! A course: `course.toml` and one `exercise.toml` per exercise, validated and read into [`model`]; its quizzes, the pages
//! of its book, and the plans and records of runs.
//!
//! This crate builds nothing and starts no processes, so `list` and `hint` answer immediately, and the book's preprocessor
//! does not need to compile anything else.

pub mod book;
pub mod error;
pub mod exercise;
pub mod exit;
pub mod form;
pub mod hunt;
pub mod id;
pub mod leftovers;
pub mod lexer;
pub mod manifest;
pub mod markers;
pub mod model;
pub mod modules;
pub mod plan;
pub mod problem;
pub mod quiz;
mod read;
pub mod record;
pub mod releases;
mod root;
pub mod route;
mod select;
pub mod source;
pub mod suite;
pub mod table;
pub mod unique;

pub use read::{edition, read, read_exercise};
pub use root::{COURSE_FILE, find_root};
pub use select::{Either, find, select, select_chapter, select_either, select_scenario};

// Released paths of items that have moved.
#[doc(hidden)]
pub use story::{text, timeline, words};
#[doc(hidden)]
pub mod picture {
    pub use story::picture::*;
    pub use story::{can_be_drawn, escape};
}
