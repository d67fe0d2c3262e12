//! Commands for authors and instructors, `play`, and the generated problems of `quiz`. They are
//! separate packages, compiled when you first run one of their commands.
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

use crate::program::meanwhile;
use crate::report::Bar;
use runner::cargo::{Call, Output, call};
use runner::grading::Event;
use runner::processes::{block_on, failed};

/// A package of commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Package {
    /// For authors of exercises.
    Authoring,
    /// For instructors who grade a class.
    Class,
    /// For students who hand in their work. It is the same package.
    Submit,
    /// For readers who play the network.
    Play,
    /// For `quiz --practice` and `quiz --export exam`.
    Practice,
}

impl Package {
    /// The name of its folder in `checker`.
    fn folder(self) -> &'static str {
        match self {
            Package::Authoring => "authoring",
            Package::Class | Package::Submit => "class",
            Package::Play => "play",
            Package::Practice => "practice",
        }
    }

    /// The name of its package and of its program.
    fn name(self) -> &'static str {
        match self {
            Package::Practice => "faultline-practice",
            _ => self.folder(),
        }
    }

    fn audience(self) -> &'static str {
        match self {
            Package::Authoring => "authors",
            Package::Class => "instructors",
            Package::Submit | Package::Practice => "students",
            Package::Play => "players",
        }
    }

    /// What to say while it is built.
    fn building(self) -> String {
        match self {
            Package::Practice => "Building the problem generator.".to_owned(),
            _ => format!("Building the commands for {}.", self.audience()),
        }
    }

    /// What to say if this course does not have it.
    fn missing(self, command: &str) -> String {
        match self {
            Package::Practice => "\
                this copy of the course cannot generate problems: `checker/practice` is missing\n\
                Restore that folder, or run `cargo checker update`."
                .to_owned(),
            _ => format!(
                "`{command}` is for {} and not part of this edition of the course\n\
                 Run it in the folder that the course was exported from.",
                self.audience()
            ),
        }
    }
}

/// Builds the package that `command` belongs to, and runs it. On Unix this returns only on failure.
///
/// # Errors
/// If this edition of the course does not include the package, or if it does not build.
pub fn exec(package: Package, command: &str) -> Result<Exit> {
    let root = course::find_root()?;
    let is_withheld =
        package == Package::Class && course::read(&root)?.edition == Edition::Students;
    if is_withheld || !root.join("checker").join(package.folder()).is_dir() {
        return Err(Error::Usage(package.missing(command)));
    }

    let name = package.name();
    let arguments = ["build", "--package", name, "--bin", name];
    let mut output = build(Call::new(&root, &arguments), &package.building())?;
    let built = output.packages.remove(name).unwrap_or_default();
    let Some(program) = built.program("bin", name).filter(|_| output.succeeded) else {
        output.packages.insert(name.to_owned(), built);
        return Err(Error::DoesNotBuild(output.complaints()));
    };
    exec_program(&program, name)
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
pub(crate) fn exec_program(program: &Path, package: &str) -> Result<Exit> {
    let mut program = Command::new(program);
    program.args(env::args_os().skip(1));
    replace_process(&mut program).map_err(|error| failed(&format!("start `{package}`"), error))
}

#[cfg(unix)]
pub(crate) fn replace_process(program: &mut Command) -> io::Result<Exit> {
    use std::os::unix::process::CommandExt;
    Err(program.exec())
}

/// Other systems cannot replace a process, so this waits for the child and exits with its code.
#[cfg(not(unix))]
pub(crate) fn replace_process(program: &mut Command) -> io::Result<Exit> {
    let status = program.status()?;
    std::process::exit(status.code().unwrap_or(i32::from(Exit::NoVerdict.code())))
}
