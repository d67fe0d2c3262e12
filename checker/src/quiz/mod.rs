//! Quizzes: asks them in the terminal and exports them to Anki.
//!
//! [`chapter`] and [`select`] decide what to ask today, [`ask`] asks it, and [`schedule`] decides when to ask again.
//! [`course::quiz`] defines questions and judges answers.

pub mod ask;
pub mod chapter;
mod layout;
pub(crate) mod lint;
pub(crate) mod results;
pub(crate) mod route;
pub mod schedule;
pub mod select;
pub(crate) mod step;
pub mod summary;
