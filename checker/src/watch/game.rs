//! Hunt, sabotage, experiments and the debugger, started with a key, and `play`, started from a picture.

use std::env;
use std::process::Command;

use crate::cli::{DebriefArgs, HuntArgs, SabotageArgs};
use crate::color::Color;
use crate::commands;
use crate::quiz::ask::at_desk;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use runner::processes::{block_on, failed};

/// Something to do between two gradings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Game {
    Hunt,
    Sabotage,
    Costs,
    WhatIf,
    /// `replay --debug`, with these options.
    Debugger(Vec<String>),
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
                    match run_checker(&[
                        "play",
                        &exercise,
                        "--scenario",
                        &scenario,
                        "--at",
                        &at.to_string(),
                    ]) {
                        // It leaves nothing to read.
                        Ok(Exit::AllPassed) => return Ok(()),
                        failed => failed,
                    }
                }
                Game::Debugger(options) => {
                    let words = exercise.iter().chain(&options).map(String::as_str);
                    match run_checker(&Vec::from_iter(
                        ["replay", "--debug"].into_iter().chain(words),
                    )) {
                        Ok(Exit::AllPassed) => return Ok(()),
                        failed => failed,
                    }
                }
                Game::Costs | Game::WhatIf => {
                    let args = DebriefArgs {
                        exercise,
                        costs: self == Game::Costs,
                        what_if: self == Game::WhatIf,
                    };
                    commands::experiment(course, &args, color, desk)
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

fn run_checker(words: &[&str]) -> Result<Exit> {
    let status = Command::new(env::current_exe()?).args(words).status();
    let status = status.map_err(|error| failed(&format!("start `{}`", words[0]), error))?;
    // A Ctrl-C in the meantime was meant for that program, so it must not end watch mode.
    let _ = block_on(tokio::task::yield_now());
    Ok(if status.success() {
        Exit::AllPassed
    } else {
        Exit::NoVerdict
    })
}
