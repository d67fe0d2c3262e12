//! Measures the course's simulator beside turmoil, madsim, stateright and AnySystem on the same work, and its checker
//! beside rustlings, and prints one table, as text and as Markdown.
//!
//! `cargo run --release --manifest-path checker/dev/benches/peers/Cargo.toml` builds what it needs and takes about half an
//! hour; with `-- --write` the Markdown goes into the book, and with `-- --warm` nothing is built from nothing, which
//! leaves that column empty. Everything but the verdict is CPU time, and all is taken in turns in one run,
//! so that a busy machine slows all alike.
//!
//! AnySystem links Python: set `PYO3_PYTHON` if the first `python3` has no shared library.

mod bugs;
mod compile;
mod cost;
mod exploration;
mod machine;
mod program;
mod table;
mod throughput;
mod tool;
mod verdict;
mod workspace;

use std::path::Path;
use std::process::ExitCode;

use cost::Result;
use table::{Report, Section};
use workspace::Workspace;

/// Where the Markdown goes, seen from the root of the course.
const PAGE: &str = "book/src/peers-table.md";
const SAVE_PAGE: &str = "book/src/peers-save-table.md";
const USAGE: &str = "usage: peers [--write] [--warm] [--save]
  --write  put the Markdown into the book
  --warm   keep what was built before, and do not measure building from nothing
  --save   measure only the last table, from a save to the verdict
Run it without arguments to see the table first.";

fn main() -> ExitCode {
    let (mut write, mut warm, mut only_save) = (false, false, false);
    for argument in std::env::args().skip(1) {
        match argument.as_str() {
            "--write" => write = true,
            "--warm" => warm = true,
            "--save" => only_save = true,
            _ => {
                eprintln!("{USAGE}");
                return ExitCode::from(2);
            }
        }
    }
    match run(write, warm, only_save) {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            eprintln!("error: {problem}");
            ExitCode::from(2)
        }
    }
}

fn run(write: bool, warm: bool, only_save: bool) -> Result<()> {
    let workspace = Workspace::copy_of(Path::new(env!("CARGO_MANIFEST_DIR")))?;
    if !only_save {
        report(&workspace, write.then_some(PAGE), &|| {
            let compiled = compile::measure(&workspace, warm)?;
            Ok(vec![
                throughput::measure(&compiled.programs)?,
                compiled.section,
                bugs::measure(&compiled.programs)?,
                exploration::measure(&workspace)?,
            ])
        })?;
    }
    report(&workspace, write.then_some(SAVE_PAGE), &|| {
        Ok(vec![verdict::measure(&workspace)?])
    })
}

/// Measures some sections, prints them, and writes them to the page with this name, if any.
fn report(
    workspace: &Workspace,
    name: Option<&str>,
    measure: &dyn Fn() -> Result<Vec<Section>>,
) -> Result<()> {
    let before = machine::load();
    let mut report = Report::default();
    for section in measure()? {
        report.add(section);
    }
    report.note(machine::describe(workspace, &before)?);
    println!("{}", report.text());
    println!("{}", report.markdown());
    if let Some(name) = name {
        let page = workspace.course.join(name);
        if let Some(folder) = page.parent() {
            std::fs::create_dir_all(folder)?;
        }
        std::fs::write(&page, report.markdown())?;
        println!("Written to {name}. Read it, then commit it.");
    }
    Ok(())
}
