//! Hunt and sabotage, started with a key.

use crate::cli::{HuntArgs, SabotageArgs};
use crate::color::Color;
use crate::commands;
use crate::quiz::ask::at_desk;
use course::error::{Error, Result};
use course::model::{Course, Exercise};

/// Something to do after a pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Game {
    Hunt,
    Sabotage,
}

impl Game {
    /// Runs its command. Then waits, so that the reader can read the last lines before watch mode clears the screen.
    pub fn play(self, course: &Course, exercise: &Exercise, color: Color) -> Result<()> {
        let exercise = Some(exercise.id.clone());
        at_desk(|desk| {
            let result = match self {
                Game::Hunt => commands::hunt(course, &HuntArgs { exercise }, desk),
                Game::Sabotage => {
                    commands::sabotage(course, &SabotageArgs { exercise }, color, desk)
                }
            };
            match result {
                Ok(_) => {}
                Err(Error::Interrupted) => return Err(Error::Interrupted),
                Err(error) => writeln!(desk.out, "{error}")?,
            }
            desk.line("\nPress Enter to return: ")?;
            Ok(())
        })
    }
}
