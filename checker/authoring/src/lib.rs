//! The tools for authors: new exercises and new names, wrong implementations as patches, the proof that an exercise is sound, the
//! recorded runs that pages and questions show, schemas for editors, and the students' edition.
//!
//! `commands` uses `wrong`, which uses `verify`, which uses `record`, which uses `variants`; none uses an earlier one.

pub mod commands;
pub mod export;
mod git;
mod ids;
mod milestones;
pub mod record;
pub mod rename;
pub mod scaffold;
pub mod schema;
pub mod variants;
pub mod verify;
pub mod wrong;
