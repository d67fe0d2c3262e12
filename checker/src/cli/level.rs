//! The levels of isolation.

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

/// How strictly a submission is isolated. Each level stops all that those before it stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// A separate process, which can do anything that the person running the checker can do.
    Process,
    /// The same, with limits on processor time, memory and files; it is killed together with its child processes.
    Limits,
    /// The same, as the user `nobody`, without the network, other processes and signals. It can read what every user can.
    /// For Linux without Landlock; needs root.
    Unprivileged,
    /// Limits, and the system denies it files, the network, other processes and signals. Linux only.
    Sandbox,
}

impl Level {
    /// Its name.
    pub fn words(self) -> &'static str {
        match self {
            Level::Process => "process",
            Level::Limits => "limits",
            Level::Unprivileged => "unprivileged",
            Level::Sandbox => "sandbox",
        }
    }
}
