//! Compiles a batch.
//!
//! Cargo cannot give the options of a quick build to one package alone, and would compile the simulator again with them. So
//! this calls the compiler itself, with the libraries that cargo has built.

use std::env::consts::EXE_SUFFIX;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use super::batch::{Files, ROOT};
use course::error::Result;
use course::model::Exercise;
use runner::cargo::{Output, tool};
use runner::processes::failed;
use runner::rustc::{self, BuildTarget, Extern, Invocation, Libraries, OPTIONS};
use runner::scratch::write_if_changed;

/// Compiles the files of a batch in `folder`, unless that has been done. Returns the executable, or the compiler's
/// errors, which are also left in `folder`. `built` comes from a build of any package of the exercise.
/// `speed` has the options that decide how much is optimized.
///
/// # Errors
/// If the folder cannot be written, the compiler cannot be started, or the reader interrupts it.
pub fn compile_batch(
    exercise: &Exercise,
    files: &Files,
    folder: &Path,
    built: &Output,
    platform: &BuildTarget,
    speed: &[&str],
) -> Result<Result<PathBuf, String>> {
    let libraries = Libraries::of(built);
    let externs = externs(exercise, &libraries);
    let options = ["--test", "-o", "draft"];

    let mut hasher = DefaultHasher::new();
    // Not the folders of the libraries, which depend on what else was built.
    (files, OPTIONS, speed, options, &externs, platform.options()).hash(&mut hasher);
    for (_, file) in &externs {
        // Cargo builds a library again if the compiler has changed, or anything that the library is made of.
        let modified = fs::metadata(file).and_then(|file| file.modified());
        modified.ok().hash(&mut hasher);
    }
    let program = folder.join(format!("{:016x}{EXE_SUFFIX}", hasher.finish()));
    if program.is_file() {
        return Ok(Ok(program));
    }

    // If this fails, writing fails too.
    let _ = fs::remove_dir_all(folder);
    for (name, contents) in files {
        write_if_changed(&folder.join(name), contents)?;
    }
    let invocation = Invocation {
        file: ROOT,
        optimization: speed,
        options: &options,
        target: platform,
        externs: &externs,
        folders: &libraries.folders,
    };
    let mut command = Command::new(tool("rustc"));
    command.args(invocation.arguments());
    let compiled = rustc::run(command, folder, Duration::MAX)?.and_then(|ended| {
        if ended.status.is_some_and(|status| status.success()) {
            // An interrupted build must not leave half a program under that name.
            fs::rename(folder.join("draft"), &program).map(|()| Ok(program))
        } else {
            fs::write(folder.join("errors.txt"), &ended.stderr).map(|()| Err(ended.stderr))
        }
    });
    compiled.map_err(|error| failed("run rustc", error))
}

/// The libraries in the exercise's manifest. If one is missing here, the batch does not compile.
fn externs(exercise: &Exercise, libraries: &Libraries) -> Vec<Extern> {
    let manifest = fs::read_to_string(exercise.folder.join("Cargo.toml")).unwrap_or_default();
    let names = rustc::dependencies(&manifest.parse().unwrap_or_default());
    names
        .iter()
        .flat_map(|name| libraries.externs(name))
        .collect()
}
