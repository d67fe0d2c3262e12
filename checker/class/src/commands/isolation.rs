//! Tests the isolation, and says what it is worth.

use std::io::Write;

use course::error::{Error, Result};
use sandbox::confine::{self, Level};

/// Tests the isolation before anything is graded, and prints the result.
pub fn isolated(level: Level, out: &mut dyn Write) -> Result<()> {
    let probed = confine::probe(level).map_err(|error| {
        Error::Usage(format!(
            "the isolation level `{}` is not available on this machine: {error}\n{LESS}",
            level.words()
        ))
    })?;
    if !probed.leaks.is_empty() {
        let leaks: Vec<&str> = probed.leaks.iter().map(|leak| leak.words()).collect();
        return Err(Error::Usage(format!(
            "the isolation level `{}` does not work on this machine: a submission could {}\n{LESS}",
            level.words(),
            leaks.join(", ")
        )));
    }
    writeln!(
        out,
        "Isolation: {}. A test tried {} forbidden actions, and {} were refused.",
        level.words(),
        probed.tried,
        probed.refused.len()
    )?;
    match level {
        Level::Process | Level::Limits => writeln!(out, "{UNSAFE}")?,
        Level::Unprivileged => writeln!(out, "{READABLE}")?,
        Level::Sandbox => {
            let abi = confine::landlock_abi().unwrap_or_default();
            writeln!(out, "Landlock ABI {abi} {}.", guards(abi))?;
        }
    }
    out.flush()?;
    Ok(())
}

/// What this version of Landlock does, and what it leaves to seccomp.
fn guards(abi: u32) -> &'static str {
    match abi {
        ..=2 => "guards files; seccomp refuses truncation, TCP and signals",
        3 => "guards files; seccomp refuses TCP and signals",
        4 | 5 => "guards files and TCP; seccomp refuses signals",
        6.. => "guards files, TCP and signals",
    }
}

const LESS: &str = "\
Grade on Linux 5.13 or later, with Landlock enabled. Or ask for a lower level, after reading SECURITY.md:
`--isolation unprivileged` needs root, and a course and toolchain that the user `nobody` can read;
`--isolation limits` is only for a machine with nothing that a student must not see or change.";

const READABLE: &str = "\
Submissions can read whatever every user can. Keep the secret, the solutions and the class private: see SECURITY.md.";

const UNSAFE: &str = "\
Submissions can read and change everything that you can, and forge results: see SECURITY.md.";
