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
}

impl Package {
    /// The name of its package, of its program, and of its folder in `checker`.
    fn name(self) -> &'static str {
        match self {
            Package::Authoring => "authoring",
            Package::Class | Package::Submit => "class",
            Package::Play => "play",
        }
    }

    fn audience(self) -> &'static str {
        match self {
            Package::Authoring => "authors",
            Package::Class => "instructors",
            Package::Submit => "students",
            Package::Play => "players",
        }
    }
}

/// Builds the package that `command` belongs to, and runs it. On Unix this returns only on failure.
///
/// # Errors
/// If this edition of the course does not include the package, or if it does not build.
pub fn exec(package: Package, command: &str) -> Result<Exit> {
    let root = course::find_root()?;
    let name = package.name();
    let is_withheld =
        package == Package::Class && course::read(&root)?.edition == Edition::Students;
    if is_withheld || !root.join("checker").join(name).is_dir() {
        return Err(Error::Usage(format!(
            "`{command}` is for {} and not part of this edition of the course\n\
             Run it in the folder that the course was exported from.",
            package.audience()
        )));
    }
    let building = format!("Building the commands for {}.", package.audience());
    build_and_exec(&root, name, &building)
}

/// Like [`exec`], for `quiz --practice` and `quiz --export exam`. [`Package`] is a released type,
/// and cannot get a variant for them.
///
/// # Errors
/// If this copy of the course does not include their package, or if it does not build.
pub fn exec_practice() -> Result<Exit> {
    let root = course::find_root()?;
    if !root.join("checker/practice").is_dir() {
        return Err(Error::Usage(
            "this copy of the course cannot generate problems: `checker/practice` is missing\n\
             Restore that folder, or run `cargo checker update`."
                .to_owned(),
        ));
    }
    build_and_exec(
        &root,
        "faultline-practice",
        "Building the problem generator.",
    )
}

/// Builds and runs the program that has the same name as its package.
fn build_and_exec(root: &Path, name: &str, building: &str) -> Result<Exit> {
    let arguments = ["build", "--package", name, "--bin", name];
    let mut output = build(Call::new(root, &arguments), building)?;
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
