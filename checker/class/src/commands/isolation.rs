//! Tests the isolation, and says what it is worth.

use std::io::Write;

use crate::confine::{self, Level};
use course::error::{Error, Result};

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
        "Isolation: {}. A test program tried {} forbidden actions, and {} were refused.",
        level.words(),
        probed.tried,
        probed.refused.len()
    )?;
    if level < Level::Sandbox {
        writeln!(out, "{UNSAFE}")?;
    }
    out.flush()?;
    Ok(())
}

const LESS: &str = "\
Grade on Linux 6.2 or later. Or use a lower level, `--isolation limits`, but only on a
machine with nothing that a student must not see or change: see SECURITY.md.";

const UNSAFE: &str = "\
Submissions can read and change everything that you can, and forge results: see SECURITY.md.";
