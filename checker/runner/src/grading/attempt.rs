//! Runs one test of a suite once, under supervision.
//!
//! A suite reports that it is alive for as long as its callbacks return, and may then take any
//! time. If it is silent for `patience-seconds` of CPU time, or asleep for four times as long, the
//! checker reruns it with the callbacks at that point logged, and reports only what that run shows.
//! Only Linux tells sleep from waiting for a processor. Outside a class, a suite also gets a minute
//! to start, because macOS and Windows scan new programs.
//!
//! Suites run with `RUST_BACKTRACE=0`, because symbolizing a backtrace takes longer than most
//! verdicts.

use std::ffi::OsString;
use std::fs::File;
use std::io;
use std::path::Path;
use std::process::ExitStatus;
use std::time::Duration;

use formats::analysis::ANALYSIS_VARIABLE;
use formats::assertion::ASSERTIONS_VARIABLE;
use formats::debrief::COSTS_VARIABLE;
use formats::extended_search::PART_VARIABLE;
use formats::record::{
    IGNORE_VARIABLE, JOURNAL_VARIABLE, MARKS_VARIABLE, MEMORY_VARIABLE, PLAN_VARIABLE,
    RECORD_VARIABLE, SCENARIO_VARIABLE, SECRET_VARIABLE, SEED_VARIABLE, SEEDS_VARIABLE,
    THOROUGH_VARIABLE, TOKEN_VARIABLE, TRACE_VARIABLE, UNSHRUNK_IF_VARIABLE, UNSHRUNK_VARIABLE,
};
use formats::run_kinds::ONLY_VARIABLE;
use formats::sample::SAMPLE_VARIABLE;
#[cfg(target_os = "linux")]
use rustix::process::{Pid, Resource, Rlimit, prlimit};
use tokio::io::AsyncRead;
use tokio::process::Command;
use tokio::sync::SemaphorePermit;
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};

use super::cpu_time;
use super::deferred::signal_file;
use super::event::Reached;
use super::options::Options;
use super::prints::Prints;
use super::secret::token;
use super::sleep::Sleep;
use super::usage::{Share, Usage};
use super::{Launch, SWITCH_VARIABLE};
use crate::processes::{Capture, Group, PIECE, drain, read_some};
use course::recordings::record::{Flaw, Record};

/// How often to read the record.
const TICK: Duration = Duration::from_millis(25);

/// The same in a class, where nobody watches the progress of a scenario.
const UNWATCHED_TICK: Duration = Duration::from_millis(60);

/// A process that is silent for longer than this lets others start. If every scenario has an endless loop, they all time out
/// together instead of one after the other.
const PERMIT_TIMEOUT: Duration = Duration::from_millis(250);

/// While a reader waits, a process lets others start after this long instead. One of those may fail
/// immediately. Any sooner, and endless loops would share the processors, and delay the first timeout.
const PERMIT_LEASE: Duration = Duration::from_secs(2);

/// A silent process that prints this many bytes is busy, even if it mostly waits for its pipe.
const FLOOD: usize = 1024 * 1024;

/// How often the progress is reported during a single long run.
const REPORT_EVERY: Duration = Duration::from_secs(1);

/// How many times longer a suite may be silent if its journal shows that no callback is running.
/// It is then probably checking or drawing a large run.
const PATIENCE_OUTSIDE_CALLBACKS: u32 = 4;

/// How long a test may take to give its first sign of life. macOS and Windows scan a new program before it starts.
const START_TIMEOUT: Duration = Duration::from_secs(60);

/// How long to wait for the outputs to close after the process has ended.
const DRAIN_TIMEOUT: Duration = Duration::from_millis(500);

/// The limit on address space, in multiples of the memory limit. It must also hold memory that the suite's own allocator
/// does not see.
#[cfg(target_os = "linux")]
const ADDRESS_SPACE: u64 = 4;

/// Which test to run, and how.
#[derive(Clone, Copy, Debug)]
pub struct Call<'a> {
    /// The suite's program.
    pub suite: &'a Path,
    /// Where to run it.
    pub cwd: &'a Path,
    /// The test function.
    pub test: &'a str,
    /// How to run it.
    pub options: &'a Options,
    /// The part of the extended search to run, instead of the test's own runs.
    pub part: Option<Part<'a>>,
}

impl<'a> Call<'a> {
    /// A call for the test's own runs.
    pub fn new(suite: &'a Path, cwd: &'a Path, test: &'a str, options: &'a Options) -> Call<'a> {
        Call {
            suite,
            cwd,
            test,
            options,
            part: None,
        }
    }
}

/// A part of an extended search.
#[derive(Clone, Copy, Debug)]
pub struct Part<'a> {
    /// Its number, counted from one.
    pub number: u64,
    /// What all parts of the search have used. Limits apply to their sum.
    pub usage: &'a Usage,
}

/// How closely to observe the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// As fast as possible, for as long as there is progress.
    Plain,
    /// Each callback is recorded for a while, after the first `after` runs.
    Journal {
        /// The number of runs that are known to be harmless.
        after: u64,
    },
}

/// How it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// By itself.
    Exited(ExitStatus),
    /// It was killed because it wrote nothing for too long.
    Silent,
    /// It was killed because it slept for longer than this.
    Overslept(Duration),
    /// It was killed because its extended search had used up its processor time.
    OutOfTime,
    /// It was killed because its record was no longer valid.
    InvalidRecord,
}

/// The result of running a test once.
#[derive(Debug)]
pub struct Attempt {
    /// How it ended.
    pub end: End,
    /// Its record.
    pub record: Record,
    /// Its standard output.
    pub stdout: Capture,
    /// Its standard error.
    pub stderr: Capture,
    /// What its marked runs printed to each of the two.
    pub prints: [Prints; 2],
}

/// What is reported while a test runs.
#[derive(Clone, Copy, Debug)]
pub enum Sign {
    /// It has made progress.
    Reached(Reached),
    /// It has been silent for the time limit, and not for want of a processor. It may yet go on.
    Stalled,
}

/// A permit to run, which limits how many processes run at the same time.
pub type JobPermit<'t> = Option<SemaphorePermit<'t>>;

/// Runs one test. Tells `on_sign` how it is doing, and releases `permit` early if it is slow.
///
/// # Errors
/// If the process cannot be started or its record cannot be read.
pub async fn attempt(
    call: Call<'_>,
    mode: Mode,
    permit: &mut JobPermit<'_>,
    on_sign: &dyn Fn(Sign),
) -> io::Result<Attempt> {
    let options = call.options;
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("record");
    let token = token()?;
    let mut group = start(call, mode, &path, &token).await?;
    limit_memory(&group, options.memory);
    if options.has_low_priority {
        lower_priority(&group);
    }
    let (mut stdout, mut stderr) = group.outputs();
    let (mut printed, mut complained) = (Capture::default(), Capture::default());
    let (mut out_prints, mut err_prints) = (Prints::default(), Prints::default());
    let mut on_output = |bytes: &[u8]| {
        printed.push(bytes);
        out_prints.push(bytes);
    };
    let mut on_error = |bytes: &[u8]| {
        complained.push(bytes);
        err_prints.push(bytes);
    };
    // A record names a test without its modules.
    let function = call.test.rsplit("::").next().unwrap_or(call.test);
    let mut record = Record::new(path, token, function.to_owned());

    let unshared = Usage::default();
    let usage = call.part.map_or(&unshared, |part| part.usage);
    let (mut slept, mut computed) = (Share::of(&usage.sleep), Share::of(&usage.processor));
    let processor_limit = call.part.and(options.extended_search_limit);

    let begun = Instant::now();
    let mut last_progress = begun;
    let mut used = cpu_time::used(group.id());
    let mut is_starting = matches!(options.launch, Launch::Test);
    let (mut printed_in_silence, mut has_stalled) = (0_usize, false);
    let mut sleep = Sleep::start();
    let (mut reported, mut reported_at) = (Reached::default(), begun);
    let mut ticks = interval(match options.launch {
        Launch::Test => TICK,
        Launch::Confined(_) => UNWATCHED_TICK,
    });
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let (mut out_buffer, mut err_buffer) = (vec![0; PIECE], vec![0; PIECE]);
    let end = loop {
        tokio::select! {
            status = group.wait() => break End::Exited(status?),
            count = read(&mut stdout, &mut out_buffer) => {
                // Libtest prints a line before any code of the suite runs.
                if std::mem::take(&mut is_starting) {
                    last_progress = Instant::now();
                }
                printed_in_silence += count;
                on_output(&out_buffer[..count]);
            }
            count = read(&mut stderr, &mut err_buffer) => {
                printed_in_silence += count;
                on_error(&err_buffer[..count]);
            }
            _ = ticks.tick() => {
                // Read first: if this process itself did not get to run for a while, the test was not silent.
                if record.read_on()? {
                    is_starting = false;
                    last_progress = Instant::now();
                    used = cpu_time::used(group.id());
                    (printed_in_silence, has_stalled) = (0, false);
                }
                let is_slow = if options.lets_others_start {
                    begun.elapsed() >= PERMIT_LEASE
                } else {
                    last_progress.elapsed() >= PERMIT_TIMEOUT
                };
                if is_slow {
                    *permit = None;
                }
                if record.reached != reported || last_progress >= reported_at + REPORT_EVERY {
                    (reported, reported_at) = (record.reached, last_progress);
                    on_sign(Sign::Reached(reported));
                }
                if record.flaw == Some(Flaw::TooLong) {
                    break End::InvalidRecord;
                }
                let silence = last_progress.elapsed();
                if silence >= options.patience && (!is_starting || silence >= START_TIMEOUT) {
                    let now = cpu_time::used(group.id());
                    let meanwhile = now.zip(used).map(|(now, used)| now.saturating_sub(used));
                    let mut patience = options.patience;
                    if mode != Mode::Plain && record.entering().is_none() {
                        patience *= PATIENCE_OUTSIDE_CALLBACKS;
                    }
                    let asleep_for = options.patience * options.idle;
                    let is_idle = !cpu_time::is_waiting_for_the_machine(group.id());
                    let is_asleep = silence >= asleep_for && is_idle;
                    let is_over = is_asleep || cpu_time::is_timed_out(silence, meanwhile, patience);

                    // A loop that sleeps or prints takes far longer than the limit to be killed.
                    if !has_stalled && (is_over || is_idle || printed_in_silence >= FLOOD) {
                        has_stalled = true;
                        on_sign(Sign::Stalled);
                    }
                    if is_over {
                        break End::Silent;
                    }
                }
                if let Some(limit) = options.sleep && slept.update(sleep.total(group.id())) > limit {
                    break End::Overslept(limit);
                }
                if let Some(limit) = processor_limit
                    && computed.update(cpu_time::used(group.id()).unwrap_or_default()) > limit
                {
                    break End::OutOfTime;
                }
            }
        }
    };
    group.kill();
    // A process that left the group can still hold the outputs open, so do not wait for them forever.
    let rest = async { tokio::join!(drain(&mut stdout, on_output), drain(&mut stderr, on_error)) };
    let _ = timeout(DRAIN_TIMEOUT, rest).await;
    let _ = timeout(DRAIN_TIMEOUT, group.wait()).await;
    record.read_on()?;
    record.close();
    Ok(Attempt {
        end,
        record,
        stdout: printed,
        stderr: complained,
        prints: [out_prints, err_prints],
    })
}

/// Starts the suite with its orders.
pub(super) async fn start(
    call: Call<'_>,
    mode: Mode,
    record: &Path,
    token: &str,
) -> io::Result<Group> {
    let orders = orders(call, mode, token);
    match &call.options.launch {
        Launch::Test => Group::spawn(test(call, &orders, record), None).await,
        Launch::Confined(confine) => {
            File::create_new(record)?;
            let mut command = confine.command(call.suite, record)?;
            command.current_dir(call.cwd).env("RUST_BACKTRACE", "0");
            let scenario = (SCENARIO_VARIABLE, OsString::from(call.test));
            let lines: String = orders
                .into_iter()
                .chain([scenario])
                // A confined program gets no paths, so all values are text.
                .map(|(name, value)| format!("{name}={}\n", value.to_string_lossy()))
                .collect();
            Group::spawn(command.into(), Some(lines.as_bytes())).await
        }
    }
}

/// The orders for the suite, under the names that [`formats::record`] defines.
fn orders(call: Call<'_>, mode: Mode, token: &str) -> Vec<(&'static str, OsString)> {
    let options = call.options;
    let plan = options.plan.as_deref().map(|plan| {
        // The suite runs in another folder, so the path must be absolute.
        std::path::absolute(plan)
            .unwrap_or_else(|_| plan.to_owned())
            .into_os_string()
    });
    let trace = options.trace.as_deref().map(OsString::from);
    let journal = match mode {
        Mode::Plain => None,
        Mode::Journal { after } => Some(after),
    };
    let number = |number: Option<u64>| number.map(|number| OsString::from(number.to_string()));
    let signals = options.shrinking_signals.as_ref();
    let signal = signals.map(|folder| signal_file(folder, call.test));
    let orders = [
        (TOKEN_VARIABLE, Some(OsString::from(token))),
        (MEMORY_VARIABLE, number(Some(options.memory))),
        (SEEDS_VARIABLE, number(options.seeds)),
        (SEED_VARIABLE, number(options.seed)),
        (PART_VARIABLE, number(call.part.map(|part| part.number))),
        (PLAN_VARIABLE, plan),
        (TRACE_VARIABLE, trace),
        (SECRET_VARIABLE, options.secret.as_ref().map(OsString::from)),
        (
            IGNORE_VARIABLE,
            options.ignored_request.as_ref().map(OsString::from),
        ),
        (
            ANALYSIS_VARIABLE,
            options.analysis.as_ref().map(OsString::from),
        ),
        (COSTS_VARIABLE, options.costs.as_ref().map(OsString::from)),
        (SAMPLE_VARIABLE, options.samples.then(|| "1".into())),
        (ONLY_VARIABLE, options.run_kind.as_ref().map(OsString::from)),
        (ASSERTIONS_VARIABLE, Some(options.assertions.name().into())),
        (JOURNAL_VARIABLE, number(journal)),
        (THOROUGH_VARIABLE, options.is_thorough.then(|| "1".into())),
        (UNSHRUNK_VARIABLE, (!options.shrinks).then(|| "1".into())),
        (UNSHRUNK_IF_VARIABLE, signal.map(OsString::from)),
        (MARKS_VARIABLE, options.keeps_prints.then(|| "1".into())),
        (SWITCH_VARIABLE, number(options.switch.map(|it| it as u64))),
    ];
    orders
        .into_iter()
        .filter_map(|(name, value)| Some((name, value?)))
        .collect()
}

fn test(call: Call<'_>, orders: &[(&str, OsString)], record: &Path) -> Command {
    let mut command = Command::new(call.suite);
    command
        .current_dir(call.cwd)
        .args(["--exact", call.test, "--nocapture"]);
    // The reader's environment must not change the verdict.
    for variable in [
        SEEDS_VARIABLE,
        SEED_VARIABLE,
        PART_VARIABLE,
        PLAN_VARIABLE,
        SECRET_VARIABLE,
        JOURNAL_VARIABLE,
        TRACE_VARIABLE,
        THOROUGH_VARIABLE,
        UNSHRUNK_VARIABLE,
        UNSHRUNK_IF_VARIABLE,
        MARKS_VARIABLE,
        IGNORE_VARIABLE,
        ANALYSIS_VARIABLE,
        SAMPLE_VARIABLE,
        ONLY_VARIABLE,
        formats::breakpoint::BREAKPOINT_VARIABLE,
    ] {
        command.env_remove(variable);
    }
    for variable in [
        "RUST_TEST_THREADS",
        "RUST_TEST_SHUFFLE",
        "RUST_TEST_NOCAPTURE",
        "RUST_MIN_STACK",
    ] {
        command.env_remove(variable);
    }
    command.env("RUST_BACKTRACE", "0");
    command.env(RECORD_VARIABLE, record);
    for (name, value) in orders {
        command.env(name, value);
    }
    command
}

/// This covers the whole group, because on Linux each thread has its own priority.
#[cfg(unix)]
fn lower_priority(group: &Group) {
    let id = group.id().and_then(|id| i32::try_from(id).ok());
    if let Some(id) = id.and_then(rustix::process::Pid::from_raw) {
        let _ = rustix::process::setpriority_pgrp(Some(id), 19);
    }
}

#[cfg(not(unix))]
fn lower_priority(_group: &Group) {}

/// Limits memory in case the suite's own allocator does not. If the system refuses, the allocator is the only limit.
#[cfg(target_os = "linux")]
fn limit_memory(group: &Group, memory: u64) {
    let id = group.id().and_then(|id| i32::try_from(id).ok());
    if let Some(id) = id.and_then(Pid::from_raw) {
        let limit = Some(memory.saturating_mul(ADDRESS_SPACE));
        let limit = Rlimit {
            current: limit,
            maximum: limit,
        };
        let _ = prlimit(Some(id), Resource::As, limit);
    }
}

/// Other systems cannot limit another process, so the suite's own allocator is the only limit.
#[cfg(not(target_os = "linux"))]
fn limit_memory(_group: &Group, _memory: u64) {}

/// Reads some bytes. At the end of the stream it never returns, so that `select!` continues with the other branches.
async fn read(from: &mut Option<impl AsyncRead + Unpin>, buffer: &mut [u8]) -> usize {
    match read_some(from, buffer).await {
        0 => std::future::pending().await,
        count => count,
    }
}
