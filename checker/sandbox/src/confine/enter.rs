//! The work of the helper: it gives up rights and becomes another program.

use std::ffi::OsString;
use std::io;
use std::path::Path;

use super::Confinement;
#[cfg(unix)]
use super::{Level, Purpose, calls, files, limits, moves, user};

/// Gives up all rights beyond `confinement` and becomes `program`. Returns only if that fails.
#[cfg(unix)]
pub fn enter(
    confinement: &Confinement,
    record: Option<&Path>,
    program: &Path,
    arguments: &[OsString],
) -> io::Error {
    use std::os::unix::process::CommandExt;
    let mut command = std::process::Command::new(program);
    let kept = match record.map(inheritable).transpose() {
        Ok(kept) => kept,
        Err(error) => return error,
    };
    if let Some((_, number)) = &kept {
        command.arg(number.to_string());
    }
    command.args(arguments);
    if let Err(error) = give_up(confinement) {
        return error;
    }
    if confinement.level == Level::Sandbox
        && confinement.purpose == Purpose::Compile
        && files::landlock_abi() == Some(1)
        && let Some(folder) = confinement.write.first()
        && let Err(error) = moves::by_copying(&mut command, folder)
    {
        return error;
    }
    command.exec()
}

#[cfg(unix)]
fn give_up(confinement: &Confinement) -> io::Result<()> {
    if confinement.level >= Level::Limits {
        limits::give_up(&confinement.limits)?;
    }
    match confinement.level {
        Level::Process | Level::Limits => return Ok(()),
        Level::Unprivileged if confinement.purpose == Purpose::Judge => {}
        Level::Unprivileged => user::give_up(&confinement.write)?,
        Level::Sandbox => files::give_up(confinement)?,
    }
    // seccomp comes last, because it refuses the system calls of the other steps.
    calls::give_up(confinement.purpose)
}

/// Opens the record so that this process keeps it when it becomes another program. Returns the file and its number.
#[cfg(unix)]
fn inheritable(record: &Path) -> io::Result<(std::fs::File, i32)> {
    use rustix::io::{FdFlags, fcntl_setfd};
    use std::os::fd::AsRawFd;
    let file = std::fs::OpenOptions::new().append(true).open(record)?;
    fcntl_setfd(&file, FdFlags::empty())?;
    let number = file.as_raw_fd();
    Ok((file, number))
}

/// On other systems, a process cannot become another program.
#[cfg(not(unix))]
pub fn enter(
    _confinement: &Confinement,
    _record: Option<&Path>,
    _program: &Path,
    _arguments: &[OsString],
) -> io::Error {
    io::Error::new(
        io::ErrorKind::Unsupported,
        "submissions can only be graded on Linux and macOS",
    )
}
