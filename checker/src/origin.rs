//! Records that a project's program started from one of the course's designs.
//!
//! The record is a comment in `lib.rs`, so it follows the code through git, backups, `reset` and `submit`.

use std::fmt;
use std::fs;

use course::model::{CONTRACT_FILE, Exercise};
use serde::Serialize;

/// The design that a program started from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Origin {
    /// The name that it was adopted by: `solution` or its alias, or the name of its file in `right/`.
    pub design: String,
    /// The id of the milestone that the design solves.
    pub milestone: String,
}

impl Origin {
    /// The origin that the reader's code states. There is none outside a project.
    pub fn of(exercise: &Exercise) -> Option<Origin> {
        if !exercise.folder.join(CONTRACT_FILE).exists() {
            return None;
        }

        let code = fs::read(exercise.learner_file()).ok()?;
        Origin::parse(&String::from_utf8_lossy(&code))
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Origin { design, milestone } = self;
        write!(
            f,
            "the course's design `{design}` for milestone `{milestone}`"
        )
    }
}
