//! Lets mdBook use the checker as its preprocessor.
//!
//! The checker already contains all of that code. Compiling `book/preprocessor` would repeat a
//! minute of the first build.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::OnceLock;
use std::{env, fs};

use runner::stub::bare;
use tokio::process::Command;
use toml_edit::DocumentMut;

/// Tells the checker that mdBook has started it.
const ARGUMENT: &str = "--internal-preprocessor";

/// How `book.toml` starts the preprocessor that this program can stand in for, and all of its code.
const USUAL_COMMAND: &str = "cargo run --manifest-path preprocessor/Cargo.toml ";
const USUAL_CODE: &str = "fn main() -> std::process::ExitCode { course::book::run_preprocessor() }";

/// This program, if it understands [`ARGUMENT`]. Other programs link this library, too.
static PROGRAM: OnceLock<PathBuf> = OnceLock::new();

/// Acts as the preprocessor, if mdBook has started this program for that. Call it first in `main`.
pub fn preprocess_if_asked() -> Option<ExitCode> {
    if env::args_os().nth(1).is_some_and(|first| first == ARGUMENT) {
        return Some(course::book::run_preprocessor());
    }
    if let Ok(program) = env::current_exe() {
        let _ = PROGRAM.set(program);
    }
    None
}

/// Makes `mdbook` start this program, unless the course has a preprocessor of its own.
pub fn substitute(mdbook: &mut Command, root: &Path) {
    let program = PROGRAM.get().and_then(|program| program.to_str());
    if let Some(program) = program.filter(|_| has_usual_preprocessor(root)) {
        // mdBook splits the command as a POSIX shell would, even on Windows.
        let quoted = program.replace('\'', r"'\''");
        mdbook.env(
            "MDBOOK_PREPROCESSOR__FAULTLINE__COMMAND",
            format!("'{quoted}' {ARGUMENT}"),
        );
    }
}

fn has_usual_preprocessor(root: &Path) -> bool {
    let code = fs::read_to_string(root.join("book/preprocessor/src/main.rs")).unwrap_or_default();
    bare(&code) == bare(USUAL_CODE)
        && configured_command(root).is_some_and(|command| command.starts_with(USUAL_COMMAND))
}

fn configured_command(root: &Path) -> Option<String> {
    let text = fs::read_to_string(root.join("book/book.toml")).ok()?;
    let book: DocumentMut = text.parse().ok()?;
    let command = book.get("preprocessor")?.get("faultline")?.get("command")?;
    command.as_str().map(str::to_owned)
}
