//! Commands for authors and instructors, and `play`. They are separate packages, compiled when you first run one of their commands.
//!
//! This program parses the command line itself, so help and completions need no build. It then replaces itself with the
//! other program, which gets the same arguments and the same working directory.

use std::cell::OnceCell;
use std::env;
use std::io;
use std::path::Path;
use std::process::Command;

use course::error::{Error, Result};
use course::exit::Exit;
use course::model::Edition;

use crate::cargo::{Call, Output, call};
use crate::grading::Event;
use crate::processes::{block_on, failed};
use crate::program::meanwhile;
use crate::report::Bar;

/// A package of commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Room {
    /// For authors of exercises.
    Authoring,
    /// For instructors who grade a class.
    Class,
    /// For students who hand in their work. It is the same package.
    Submit,
    /// For readers who play the network.
    Play,
}

impl Room {
    /// The name of its package, of its program, and of its folder in `checker`.
    fn name(self) -> &'static str {
        match self {
            Room::Authoring => "authoring",
            Room::Class | Room::Submit => "class",
            Room::Play => "play",
        }
    }

    fn people(self) -> &'static str {
        match self {
            Room::Authoring => "authors",
            Room::Class => "instructors",
            Room::Submit => "students",
            Room::Play => "players",
        }
    }
}

/// Builds the package that `command` belongs to, and runs it. On Unix this returns only on failure.
///
/// # Errors
/// If this edition of the course does not include the package, or if it does not build.
pub fn enter(room: Room, command: &str) -> Result<Exit> {
    let root = course::find_root()?;
    let package = room.name();
    let is_withheld = room == Room::Class && course::read(&root)?.edition == Edition::Students;
    if is_withheld || !root.join("checker").join(package).is_dir() {
        return Err(Error::Usage(format!(
            "`{command}` is for {} and not part of this edition of the course\n\
             Run it in the folder that the course was exported from.",
            room.people()
        )));
    }
    let arguments = ["build", "--package", package, "--bin", package];
    let building = format!("Building the commands for {}.", room.people());
    let mut output = build(Call::new(&root, &arguments), &building)?;
    let built = output.packages.remove(package).unwrap_or_default();
    let Some(program) = built.program("bin", package).filter(|_| output.succeeded) else {
        output.packages.insert(package.to_owned(), built);
        return Err(Error::DoesNotBuild {
            messages: output.complaints(),
        });
    };
    hand_over(&program, package)
}

/// Calls cargo. If it has something to build, prints `building` and shows its progress.
pub(crate) fn build(wanted: Call, building: &str) -> Result<Output> {
    let bar = OnceCell::new();
    block_on(call(wanted, &|doing| {
        let bar = bar.get_or_init(|| {
            meanwhile(building);
            Bar::new()
        });
        bar.take_in(&Event::Cargo(doing));
    }))?
}

/// Replaces this program with that of `package`, which gets the same arguments.
pub(crate) fn hand_over(program: &Path, package: &str) -> Result<Exit> {
    let mut program = Command::new(program);
    program.args(env::args_os().skip(1));
    become_it(&mut program).map_err(|error| failed(&format!("start `{package}`"), error))
}

#[cfg(unix)]
fn become_it(program: &mut Command) -> io::Result<Exit> {
    use std::os::unix::process::CommandExt;
    Err(program.exec())
}

/// Other systems cannot replace a process, so this waits for the child and exits with its code.
#[cfg(not(unix))]
fn become_it(program: &mut Command) -> io::Result<Exit> {
    let status = program.status()?;
    std::process::exit(status.code().unwrap_or(i32::from(Exit::NoVerdict.code())))
}
