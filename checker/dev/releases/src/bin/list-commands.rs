//! Prints everything that the help of a checker offers, one item per line.

use std::env;
use std::process::ExitCode;

fn main() -> ExitCode {
    match env::args_os()
        .nth(1)
        .map(|it| releases::commands::list(&it))
    {
        Some(Ok(text)) => {
            print!("{text}");
            return ExitCode::SUCCESS;
        }
        Some(Err(error)) => eprintln!("error: {error}"),
        None => eprintln!("Usage: list-commands PROGRAM"),
    }
    ExitCode::FAILURE
}
