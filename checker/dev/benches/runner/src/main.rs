//! Measures the promises of speed and prints one table. Every promise is a ratio of two things that were measured in turns
//! in the same run, so that a slow or busy machine changes both.
//!
//! `cargo run -p benches`; it exits with 1 if a promise is not kept. With `-- EXERCISE`, only that exercise's counterexamples
//! are timed. With `-- --rustlings`, the same save is graded by rustlings as well, which is installed for that.
//! With `-- --instructions`, it only counts the simulator's instructions per message.

use std::env;
use std::process::ExitCode;

use benches::measure::Result;
use benches::rustlings::Rustlings;
use benches::table::Table;
use benches::{counterexamples, instructions, loops, save_to_verdict};

fn main() -> ExitCode {
    match run() {
        Ok(table) => {
            print!("{table}");
            if table.all_kept() {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            }
        }
        Err(problem) => {
            eprintln!("error: {problem}");
            ExitCode::from(2)
        }
    }
}

fn run() -> Result<Table> {
    let root = course::find_root()?;
    let mut table = Table::default();
    instructions::measure(&root, &mut table)?;
    if env::args().any(|argument| argument == "--instructions") {
        return Ok(table);
    }

    loops::measure(&root, &mut table)?;
    let rustlings = match env::args().any(|argument| argument == "--rustlings") {
        true => Some(Rustlings::install(&root)?),
        false => None,
    };
    save_to_verdict::measure(&root, rustlings.as_ref(), &mut table)?;
    let exercise = env::args().skip(1).find(|word| !word.starts_with('-'));
    counterexamples::measure(&root, exercise.as_deref(), &mut table)?;
    Ok(table)
}
