//! The simulator's instructions per message. Unlike a time, this count shows a small change even on
//! a busy machine.
//!
//! It runs the replicated writes of the comparison with other simulators under callgrind, in the
//! reader's profile, and divides the instructions of the whole process by the messages sent. For
//! the count of each function, run `callgrind_annotate target/callgrind.out` afterward.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;
use std::process::Command;

use simulator::record::{Line, RECORD_VARIABLE, SEEDS_VARIABLE};

use crate::measure::{Result, built, cargo, output};
use crate::table::Table;

const ROW: &str = "instructions per message, simulator, learner's profile";
const SEEDS: &str = "1000";

/// Runs the replicated writes of the comparison with other simulators under callgrind.
///
/// # Errors
/// If the workload does not build or does not finish, or if valgrind is installed and fails.
pub fn measure(root: &Path, table: &mut Table) -> Result<()> {
    if !has_valgrind() {
        table.figure(ROW, "not counted: needs valgrind");
        return Ok(());
    }

    output(cargo(root).args(["build", "--package", "bench-simulated"]))?;
    let target = root.join("target");
    let (record, profile) = (
        target.join("bench-record.json"),
        target.join("callgrind.out"),
    );
    let _ = fs::remove_file(&record);
    output(
        Command::new("valgrind")
            .current_dir(&target)
            .args(["--tool=callgrind", "--callgrind-out-file=callgrind.out"])
            .arg(built(root, "debug", "bench-writes"))
            .args(["writes", SEEDS])
            .env(RECORD_VARIABLE, &record)
            .env(SEEDS_VARIABLE, SEEDS),
    )?;

    let instructions = instructions_in(&fs::read_to_string(&profile)?)
        .ok_or_else(|| format!("{} has no total of instructions", profile.display()))?;
    let messages = messages_in(&fs::read_to_string(&record)?)
        .ok_or_else(|| format!("{} has no finished run with messages", record.display()))?;
    table.figure(ROW, format!("{:.0}", instructions as f64 / messages as f64));
    Ok(())
}

fn has_valgrind() -> bool {
    let started = Command::new("valgrind").arg("--version").output();
    !started.is_err_and(|error| error.kind() == ErrorKind::NotFound)
}

fn instructions_in(profile: &str) -> Option<u64> {
    let total = profile
        .lines()
        .find_map(|line| line.strip_prefix("summary:"))?;
    total.split_whitespace().next()?.parse().ok()
}

fn messages_in(record: &str) -> Option<u64> {
    match serde_json::from_str(record.lines().last()?) {
        Ok(Line::Finished { effort, .. }) if effort.messages > 0 => Some(effort.messages),
        _ => None,
    }
}
