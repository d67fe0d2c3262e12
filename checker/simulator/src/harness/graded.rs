//! The main program of a suite whose nodes are not trusted.

use std::fs::File;
use std::io::{self, Read};
use std::panic::Location;
use std::process::ExitCode;
use std::thread;

use crate::harness::orders::{self, Handed};
use crate::record::SCENARIO_VARIABLE;

/// The stack size in bytes: twice what libtest gives a test, because unoptimized code needs more.
const TEST_STACK: usize = 4 << 20;

/// Runs one of `tests`: the one named in the orders on standard input.
///
/// `cargo checker grade` compiles a suite as a program with this function as its `main`, not as a test. Submitted code
/// then cannot find the name of the scenario in the arguments or the name of its thread, and cannot find the token of
/// the record anywhere. Orders are lines of the form `NAME=VALUE`, with the variables of [`crate::record`]. The record
/// is already open, and its file descriptor is the program's first argument. Only the record contains the result; the
/// exit code only says whether there was something to run. The requested scenario must begin in the file that calls
/// this function.
///
/// ```no_run
/// fn a_write_reaches_every_copy() { /* … */ }
///
/// fn main() -> std::process::ExitCode {
///     simulator::graded(&[("a_write_reaches_every_copy", a_write_reaches_every_copy)])
/// }
/// ```
#[track_caller]
pub fn graded(tests: &[(&str, fn())]) -> ExitCode {
    let suite = Location::caller().file();
    if !crate::basics::memory::IS_COUNTED {
        eprintln!(
            "grading needs the simulator's feature `allocator`; turn its default features on"
        );
        return ExitCode::from(2);
    }
    let Some(test) = prepare(tests, suite) else {
        eprintln!("only `cargo checker grade` runs this program");
        return ExitCode::from(2);
    };
    // The thread has no name. A failed scenario unwinds after it has reported why.
    let ended = thread::Builder::new().stack_size(TEST_STACK).spawn(test);
    let Ok(Ok(()) | Err(_)) = ended.map(thread::JoinHandle::join) else {
        eprintln!("the system did not start a thread");
        return ExitCode::from(2);
    };
    // Distinguishes this end from that of a program that was ended from within.
    println!("\ntest result: ended");
    ExitCode::SUCCESS
}

fn prepare(tests: &[(&str, fn())], suite: &'static str) -> Option<fn()> {
    let descriptor = std::env::args().nth(1)?.parse().ok()?;
    let record = inherited(descriptor)?;
    let mut text = String::new();
    io::stdin().read_to_string(&mut text).ok()?;
    let variables: std::collections::HashMap<String, String> = text
        .lines()
        .filter_map(|line| line.split_once('='))
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .collect();
    let scenario = variables.get(SCENARIO_VARIABLE)?.clone();
    let (_, test) = tests.iter().find(|(name, _)| *name == scenario)?;
    orders::hand_over(Handed {
        scenario,
        suite,
        variables,
        record,
    });
    Some(*test)
}

/// Returns the file behind an inherited descriptor, under a new number that no child process inherits.
#[cfg(unix)]
fn inherited(descriptor: i32) -> Option<File> {
    use std::os::fd::{FromRawFd, OwnedFd};
    if descriptor < 3 {
        return None;
    }
    // SAFETY: the parent process opened the descriptor for this program and passed its number; nothing else here knows
    // it.
    let given = unsafe { OwnedFd::from_raw_fd(descriptor) };
    let copy = given.try_clone();
    if copy.is_err() {
        // The descriptor was not ours to close.
        std::mem::forget(given);
    }
    Some(File::from(copy.ok()?))
}

/// Elsewhere, a suite cannot inherit its record. `submit` still compiles this program, but never runs it.
#[cfg(not(unix))]
fn inherited(_descriptor: i32) -> Option<File> {
    None
}
