//! A reader's progress: `.faultline/progress.toml` in the course's folder.
//!
//! The file is small, readable, and easy to copy between machines. Its keys are the ids of exercises and quiz questions, so
//! it stays valid when these are added or removed. It is edited in place, never rewritten from scratch: entries that this
//! version does not know are kept.

pub(crate) mod date;
mod document;
mod lock;
mod milestones;
mod model;
mod parse;
mod practice;
mod route;
mod standing;
mod store;

pub use date::{Day, TODAY};
pub use document::edit;
pub use lock::lock;
pub use model::{Card, MilestoneRecord, Progress, Record};
pub use parse::{PROGRESS_FORMAT, parse};
pub use practice::{missed_practice, record_practice};
pub use standing::{Standing, is_untouched, stamp};
pub use store::{folder, read, update};
