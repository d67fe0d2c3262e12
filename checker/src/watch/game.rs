//! Hunt and sabotage, started with a key, and `play`, started from a picture.

use std::env;
use std::process::Command;

use crate::cli::{HuntArgs, SabotageArgs};
use crate::color::Color;
use crate::commands;
use crate::quiz::ask::at_desk;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use runner::processes::failed;

/// Something to do between two gradings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Game {
    Hunt,
    Sabotage,
    /// `play`, from this time in the last failure of a scenario.
    Network {
        exercise: String,
        scenario: String,
        at: u64,
    },
}

impl Game {
    /// Runs its command. Then waits, so that the reader can read the last lines before watch mode clears the screen.
    pub fn play(self, course: &Course, exercise: &Exercise, color: Color) -> Result<()> {
        let exercise = Some(exercise.id.clone());
        at_desk(|desk| {
            let result = match self {
                Game::Network {
                    exercise,
                    scenario,
                    at,
                } => {
                    let mut play = Command::new(env::current_exe()?);
                    play.args([
                        "play",
                        &exercise,
                        "--scenario",
                        &scenario,
                        "--at",
                        &at.to_string(),
                    ]);
                    match play.status() {
                        // It leaves nothing to read.
                        Ok(status) if status.success() => return Ok(()),
                        Ok(_) => Ok(Exit::NoVerdict),
                        Err(error) => Err(failed("start `play`", error)),
                    }
                }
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
