//! Shared by all programs: how they start, how they exit, and what they print while the user waits.

use std::env;
use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use course::error::Result;
use course::exit::Exit;

use crate::cli::Appearance;
use crate::color::{self, Color};
use crate::terminal::plain;

/// Runs a command, prints its error if it fails, and returns the program's exit code.
pub fn run(appearance: Appearance, carry_out: impl FnOnce(Color) -> Result<Exit>) -> ExitCode {
    if appearance.plain {
        plain::turn_on();
    }
    let color = color::choose(appearance.color);
    let exit = match carry_out(color) {
        Ok(exit) => exit,
        // The reader of the output has closed the pipe, as in `cargo checker list | head -1`.
        Err(error) if error.is_broken_pipe() => Exit::AllPassed,
        Err(error) => {
            // If this fails too, there is no way to report it.
            let _ = writeln!(
                io::stderr().lock(),
                "{}",
                plain::text(&error.render(color.stderr))
            );
            error.exit()
        }
    };
    // Windows cannot replace a process, so there cargo waits for this one, and calls any other exit code than 0 an error.
    if cfg!(windows) && exit != Exit::AllPassed && env::var_os("CARGO_MANIFEST_DIR").is_some() {
        meanwhile("(Cargo's error below only repeats the exit code. Nothing has crashed.)");
    }
    exit.into()
}

/// Tells a person at a terminal what the program is doing. Prints nothing if standard error is not a terminal.
pub fn meanwhile(doing: &str) {
    if io::stderr().is_terminal() {
        // A failure to print does not affect the result.
        let _ = writeln!(io::stderr(), "{doing}");
    }
}
