//! Child processes. Each is killed with all its descendants as soon as nothing waits for it anymore.

mod capture;
mod group;
mod interruption;
mod join;
mod keyboard;

use std::io;

use course::error::Error;

pub use capture::{Capture, PIECE, drain, read_some};
pub use group::Group;
pub use interruption::{Interruption, block_on};
pub use join::join_all;
pub use keyboard::Keyboard;

/// The error for a program that could not be started or read from; `doing` says what failed, such as `start cargo`.
pub fn failed(doing: &str, error: io::Error) -> Error {
    let advice = "Run `cargo checker doctor` to see what is missing on this machine.";
    Error::system(doing, error, advice)
}
