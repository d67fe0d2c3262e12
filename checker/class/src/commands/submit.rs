//! `submit`: packs a student's work into one file, and compiles it as a class does.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Write};
use std::path::Path;

use super::grade::chosen;
use super::summary::say;
use crate::compile::{Build, Stop};
use crate::judge::{course_fault, scratch};
use crate::submission::{Contents, Finder, Taken, Work, zip};
use crate::toolchain::Toolchain;
use crate::{given, machine};
use checker::cli::SubmitArgs;
use checker::stub::stub_of;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use course::modules::joined;
use course::text::count;

/// Writes the file to hand in, even if a class would give some of it no points.
///
/// # Errors
/// If there is no work to hand in, or the file cannot be written.
pub fn submit(course: &Course, args: &SubmitArgs, out: &mut dyn Write) -> Result<Exit> {
    let exercises = chosen(course, &args.exercises)?;
    let mut finder = Finder::new(course, &exercises)?;
    let source =
        |exercise: &Exercise| format!("exercises/{}/{}/src", exercise.chapter, exercise.id);
    let own = |exercise: &&Exercise| (String::new(), source(exercise) + "/lib.rs");
    finder.chosen = exercises.iter().map(own).collect();
    let found = finder.find(
        "",
        &Contents::at(&course.root.join("exercises"), "exercises"),
    );
    let mut exit = Exit::AllPassed;
    let mut works = Vec::new();
    for (exercise, found) in exercises.into_iter().zip(found) {
        match found.taken {
            Taken::Work(work) if !found.is_stub => works.push((exercise, work)),
            Taken::Refused(reason) | Taken::Unreadable(reason) => {
                say(out, &format!("✗ {} is left out: {reason}", exercise.id))?;
                exit = Exit::Broken;
            }
            _ if args.exercises.is_empty() => {}
            _ => {
                say(
                    out,
                    &format!(
                        "✗ {} is left out: you have not changed its `src/lib.rs`",
                        exercise.id
                    ),
                )?;
                exit = Exit::Broken;
            }
        }
    }
    if works.is_empty() {
        return Err(Error::Usage(
            "there is no work to hand in\nRun `cargo checker` to start an exercise.".to_owned(),
        ));
    }
    let mut files = BTreeMap::new();
    for (exercise, work) in &works {
        files.insert(source(exercise) + "/lib.rs", work.root.as_str());
        for (file, text) in &work.others {
            files.extend(joined(&source(exercise), file).map(|path| (path, text.as_str())));
        }
    }
    // First of all: a deadline does not wait for the compiler.
    write(&args.out, &files).map_err(|error| {
        Error::system(
            format!("write `{}`", args.out.display()),
            error,
            "Name another file with `--out`.",
        )
    })?;
    let exercises: Vec<&Exercise> = works.iter().map(|(exercise, _)| *exercise).collect();
    let toolchain = Toolchain::at_home(course, &exercises)?;
    for (exercise, work) in &works {
        exit = exit.max(check(course, &toolchain, exercise, work, out)?);
    }
    let number = count(works.len() as u64, "exercise");
    say(
        out,
        &format!(
            "Hand in `{}`. It has your work on {number}.",
            args.out.display()
        ),
    )?;
    if exit != Exit::AllPassed {
        writeln!(
            out,
            "What is marked with ✗ would get no points. Fix it, and submit again."
        )?;
    }
    Ok(exit)
}

fn write(path: &Path, files: &BTreeMap<String, &str>) -> io::Result<()> {
    let bytes = zip::pack(files)?;
    match fs::read(path) {
        Ok(old) if !old.is_empty() && !old.starts_with(b"PK") => {
            Err(io::Error::other("it exists, and is not a zip archive"))
        }
        _ => fs::write(path, bytes),
    }
}

/// Compiles the work with the exercise's original files, under the rules of a class, and prints the result.
fn check(
    course: &Course,
    toolchain: &Toolchain,
    exercise: &Exercise,
    work: &Work,
    out: &mut dyn Write,
) -> Result<Exit> {
    let mut material = toolchain.material(course, exercise)?;
    let files = given::exported(exercise).unwrap_or_default();
    let is_changed = |(file, text): &(&String, &String)| {
        let now = fs::read_to_string(exercise.folder.join(file)).unwrap_or_default();
        !now.lines().eq(text.lines())
    };
    let changed: Vec<&str> = files
        .iter()
        .filter(is_changed)
        .map(|(file, _)| file.as_str())
        .collect();
    if let Some(manifest) = files.get("Cargo.toml") {
        let keys = manifest
            .lines()
            .filter_map(|line| line.split(['.', ' ', '=']).next());
        let keys: Vec<String> = keys.map(|key| key.replace('-', "_")).collect();
        material.externs.retain(|(name, _)| keys.contains(name));
    }
    let (first, second) = (scratch(course)?, scratch(course)?);
    let build = |tree| Build::new(toolchain, exercise, &material, tree, None);
    let contract = build(first.path()).contract(&stub_of(course, exercise)?);
    let id = &exercise.id;
    let exit = match build(second.path()).submission(&contract.map_err(course_fault)?, work) {
        Ok(_) => {
            writeln!(out, "✓ {id} compiles, and keeps the rules of a class")?;
            Exit::AllPassed
        }
        Err(Stop::Refused(reason)) => {
            say(out, &format!("✗ {id} would be refused: {reason}"))?;
            Exit::Broken
        }
        Err(Stop::Failed(messages) | Stop::Exhausted(messages)) => {
            writeln!(
                out,
                "{}\n✗ {id} would not compile in a class",
                checker::outdated::with_advice(messages).trim_end()
            )?;
            Exit::DoesNotCompile
        }
        Err(Stop::Unknown(reason)) => {
            return Err(machine::fault(
                format!("check {id}, but the file to hand in is written"),
                &reason,
            ));
        }
        Err(Stop::System(error)) => return Err(error),
    };
    for file in changed {
        writeln!(
            out,
            "  You have changed `{file}`. A class uses the original."
        )?;
    }
    Ok(exit)
}
