//! `confined` and `probe`: the commands with which this program starts itself.

use std::io::{ErrorKind, Write};
use std::path::Path;

use crate::cli::{ConfinedArgs, ProbeArgs};
use course::error::{Error, Result};
use course::exit::Exit;
use sandbox::confine::{self, Confinement, Level};

/// Becomes another program, with fewer rights.
///
/// # Errors
/// Always, if it returns: a right could not be given up, or the program could not be started.
pub fn confined(args: &ConfinedArgs) -> Result<Exit> {
    let confinement: Confinement = serde_json::from_str(&args.confinement)
        .map_err(|error| Error::Usage(format!("`--confinement` is malformed: {error}")))?;
    let (program, arguments) = args
        .program
        .split_first()
        .ok_or_else(|| Error::Usage("no program was named".to_owned()))?;
    let program = Path::new(program);
    let error = confine::enter(&confinement, args.record.as_deref(), program, arguments);
    let advice = match (confinement.level, error.kind()) {
        (Level::Unprivileged, ErrorKind::PermissionDenied) => {
            "Put the course and Rust into folders that the user `nobody` can read."
        }
        _ => "Grade on Linux 5.13 or later, or choose a lower level with `--isolation`.",
    };
    Err(Error::system(
        format!("start `{}` confined", program.display()),
        error,
        advice,
    ))
}

/// Tries forbidden actions, and prints those that succeeded.
///
/// # Errors
/// If it cannot print.
pub fn probe(args: &ProbeArgs, out: &mut dyn Write) -> Result<Exit> {
    confine::try_everything(&args.secret, args.port, out)?;
    Ok(Exit::AllPassed)
}
