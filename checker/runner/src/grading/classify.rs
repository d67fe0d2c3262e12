//! Finds out why a suite ended without a verdict.

use std::process::ExitStatus;

use formats::record::Invocation;

use super::attempt::Attempt;
use super::outcome::Crash;

/// How many of the last lines of output to show.
const TAIL_LINES: usize = 8;

/// How many characters of each line to show.
const LINE: usize = 200;

/// Signals that safe code never causes in its own process.
const OUTSIDE: [&str; 4] = ["SIGHUP", "SIGINT", "SIGKILL", "SIGTERM"];

/// Output of libtest and the runtime that does not help the reader.
const NOISE: [&str; 8] = [
    formats::record::MARK,
    "note: run with `RUST_BACKTRACE",
    "running 1 test",
    "test result:",
    "failures:",
    "test ",
    "note: Some details are omitted",
    "error: test failed",
];

/// Why a suite ended without a verdict.
#[derive(Clone, Debug, PartialEq)]
pub enum Ending {
    /// The learner's code crashed the process.
    Crash(Cause),
    /// The suite is at fault.
    Course(String),
    /// It was killed from outside with this signal, by a person or by a system that is out of memory.
    Outside(String),
    /// The cause is unknown.
    Unknown(String),
}

/// What crashed the process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The stack overflowed.
    StackOverflow,
    /// An allocation failed.
    OutOfMemory,
    /// The process exited by itself.
    Exit(i32),
    /// A signal killed it that its own code had caused.
    Signal(String),
}

impl Cause {
    /// The crash, with the callback that was running. `memory` is the memory limit in bytes.
    pub fn at(self, at: Option<Invocation>, memory: u64) -> Crash {
        match self {
            Cause::StackOverflow => Crash::StackOverflow(at),
            Cause::OutOfMemory => Crash::OutOfMemory { limit: memory, at },
            Cause::Exit(code) => Crash::Exited { code, at },
            Cause::Signal(by) => Crash::Killed { by, at },
        }
    }
}

/// Finds out why `attempt` ended with `status` and without a valid verdict.
pub fn classify(test: &str, status: ExitStatus, attempt: &Attempt) -> Ending {
    let (stdout, stderr) = (attempt.stdout.text(), attempt.stderr.text());
    let record = &attempt.record;
    if stdout.contains("running 0 tests") && record.is_empty() {
        return Ending::Course(format!(
            "the suite has no test `{test}`: `exercise.toml` names it, but `tests/grade.rs` does not define it"
        ));
    }
    if record.is_opened() {
        if stderr.contains("has overflowed its stack") {
            return Ending::Crash(Cause::StackOverflow);
        }
        if stderr
            .lines()
            .any(|line| line.starts_with("memory allocation of ") && line.contains(" failed"))
        {
            return Ending::Crash(Cause::OutOfMemory);
        }
        if let Some(signal) = signal(status) {
            // A faster machine might have finished, so this is no verdict on the code.
            if signal == "SIGXCPU" {
                return Ending::Unknown(out_of_time(test));
            }
            return match OUTSIDE.contains(&signal.as_str()) {
                true => Ending::Outside(signal),
                false => Ending::Crash(Cause::Signal(signal)),
            };
        }
    }
    if let Some(flaw) = &record.flaw {
        return Ending::Unknown(format!("the suite ended without a verdict: {flaw}"));
    }
    // The test harness prints a result only if the test function returned, not if the code ended the process.
    let returned = stdout.contains("\ntest result: ");
    let words = output_tail(&stderr, &stdout);
    match status.code() {
        Some(0) if returned => Ending::Course(format!(
            "the test `{test}` passed without recording a verdict; in `tests/grade.rs`, end it with a call to a scenario's `run` or `check`"
        )),
        Some(code) if record.is_opened() && !returned => Ending::Crash(Cause::Exit(code)),
        _ if record.is_opened() => Ending::Unknown(format!(
            "the suite failed outside any run{}",
            quoted(&words)
        )),
        _ => Ending::Unknown(format!(
            "the suite ended during startup, with {}{}",
            in_words(status),
            quoted(&words)
        )),
    }
}

/// Why a test that has reached its limit on processor time has no verdict.
pub fn out_of_time(test: &str) -> String {
    format!(
        "`{test}` used up its processor time; grade it on a faster machine, or set its points with an override"
    )
}

/// The name of the signal that killed the process.
#[cfg(unix)]
fn signal(status: ExitStatus) -> Option<String> {
    use std::os::unix::process::ExitStatusExt;
    status.signal().map(|signal| match signal {
        1 => "SIGHUP".to_owned(),
        2 => "SIGINT".to_owned(),
        4 => "SIGILL".to_owned(),
        6 => "SIGABRT".to_owned(),
        8 => "SIGFPE".to_owned(),
        9 => "SIGKILL".to_owned(),
        11 => "SIGSEGV".to_owned(),
        15 => "SIGTERM".to_owned(),
        24 => "SIGXCPU".to_owned(),
        other => format!("signal {other}"),
    })
}

/// This system has no signals: a killed process has an exit code like any other. Exit codes for processor faults and aborts
/// have the two highest bits set.
#[cfg(not(unix))]
fn signal(status: ExitStatus) -> Option<String> {
    let code = status.code()? as u32;
    (code >> 30 == 3).then(|| format!("the system (code 0x{code:08X})"))
}

fn in_words(status: ExitStatus) -> String {
    match (status.code(), signal(status)) {
        (_, Some(signal)) => signal,
        (Some(code), None) => format!("exit code {code}"),
        (None, None) => "no exit code".to_owned(),
    }
}

fn quoted(words: &str) -> String {
    if words.is_empty() {
        String::new()
    } else {
        format!(":\n{words}")
    }
}

/// The last lines of standard error without noise; if there are none, those of standard output.
pub fn output_tail(stderr: &str, stdout: &str) -> String {
    let telling = |text: &str| {
        let lines: Vec<String> = text
            .lines()
            .map(str::trim_end)
            .filter(|line| !line.is_empty() && !NOISE.iter().any(|noise| line.starts_with(noise)))
            .map(|line| line.chars().take(LINE).collect())
            .collect();
        lines[lines.len().saturating_sub(TAIL_LINES)..].join("\n")
    };
    let complaint = telling(stderr);
    if complaint.is_empty() {
        telling(stdout)
    } else {
        complaint
    }
}
