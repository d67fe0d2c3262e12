//! A running copy of the student's program.
//!
//! A process that never responds leaves the judge silent, which the checker notices as it does at
//! home. This module limits what that would miss: many slow responses, and many processes.

use std::cell::{Cell, RefCell};
use std::io::{self, BufReader};
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::Child;
use std::rc::Rc;
use std::time::{Duration, Instant};

use formats::confirmation::SECONDS_VARIABLE;
use simulator::remote::{abandon, add_cost};

use super::launch::{launch, setting};
use crate::wire::{Error, Incoming, LARGEST_FRAME, Outgoing};

/// What a start and a call count toward a confirmation's budget, in events.
const START_COST: u64 = 150;
const CALL_COST: u64 = 1;

/// The most processes that may run at the same time.
const MOST_RUNNING: u32 = 256;

thread_local! {
    static RUNNING: Cell<u32> = const { Cell::new(0) };
    static LAST_NUMBER: Cell<u64> = const { Cell::new(0) };
    /// How much longer the judge may wait for responses.
    static TIME_LEFT: Cell<Duration> = Cell::new(time_limit());
    static COMMON: RefCell<Option<Rc<Process>>> = const { RefCell::new(None) };
}

/// Dropping it kills the process.
pub struct Process {
    child: RefCell<Child>,
    channel: RefCell<BufReader<UnixStream>>,
    has_ended: Cell<bool>,
    /// The latest call, with its response, if that call only looked at a node.
    pub last_look: RefCell<Option<(Look, Incoming)>>,
    /// The numbers of its values that the judge has dropped since the last call.
    pub dropped: Rc<RefCell<Vec<u64>>>,
    /// The version of the disk that it has a copy of.
    pub disk_version: Cell<Option<u64>>,
}

/// A method without arguments, and the number of the node that it was called on.
pub type Look = (&'static str, u64);

/// Returns a number that it has not returned before.
pub fn unique_number() -> u64 {
    LAST_NUMBER.set(LAST_NUMBER.get() + 1);
    LAST_NUMBER.get()
}

impl Process {
    pub fn start() -> Rc<Process> {
        if RUNNING.get() == MOST_RUNNING {
            abandon(&format!(
                "it needs more than {MOST_RUNNING} processes at once"
            ));
        }
        let started = UnixStream::pair().and_then(|(own, other)| Ok((own, launch(other)?)));
        let (channel, child) = match started {
            Ok(started) => started,
            Err(error) => abandon(&format!("a node's process did not start: {error}")),
        };

        RUNNING.set(RUNNING.get() + 1);
        add_cost(START_COST);
        Rc::new(Process {
            child: RefCell::new(child),
            channel: RefCell::new(BufReader::new(channel)),
            has_ended: Cell::new(false),
            last_look: RefCell::new(None),
            dropped: Rc::default(),
            disk_version: Cell::new(None),
        })
    }

    /// Returns the process for all that is not a node: plain functions, and values that meet.
    pub fn common() -> Rc<Process> {
        let running = COMMON.take().filter(|process| !process.has_ended.get());
        let process = running.unwrap_or_else(Process::start);
        COMMON.set(Some(Rc::clone(&process)));
        process
    }

    /// Sends a request, and waits for the response. The error says how the process has failed.
    pub fn exchange(&self, request: Outgoing) -> Result<Incoming, String> {
        if TIME_LEFT.get().is_zero() {
            let seconds = time_limit().as_secs();
            abandon(&format!("the code took more than {seconds} s"));
        }
        add_cost(CALL_COST);
        self.last_look.take();

        let began = Instant::now();
        let mut channel = self.channel.borrow_mut();
        let sent = request.send(channel.get_mut());
        let response = sent.and_then(|()| Incoming::receive(&mut *channel, LARGEST_FRAME));
        TIME_LEFT.set(TIME_LEFT.get().saturating_sub(began.elapsed()));

        response.map_err(|error| self.explain(&error))
    }

    /// Kills a process whose response is malformed, and returns what to tell its author. Whatever
    /// else it has sent must not be taken for the response to a later call.
    pub fn reject(&self, error: &Error) -> String {
        self.has_ended.set(true);
        let _ = self.child.borrow_mut().kill();
        format!("what the code sent cannot be deserialized: {error}")
    }

    fn explain(&self, error: &io::Error) -> String {
        let was_running = !self.has_ended.replace(true);
        let mut child = self.child.borrow_mut();
        // A process that has only closed its channel must not keep the judge waiting.
        let _ = child.kill();
        let status = child.wait().ok().filter(|_| was_running);

        if error.kind() == io::ErrorKind::FileTooLarge {
            let mebibytes = LARGEST_FRAME >> 20;
            return format!("one call sent or wrote more than {mebibytes} MiB");
        }
        match status.map(|status| (status.code(), status.signal())) {
            Some((Some(code), _)) => format!("the process exited with code {code}"),
            // The system does this when it runs out of memory, which may not be this code's fault.
            Some((_, Some(libc::SIGKILL))) => abandon("a node's process was killed"),
            Some((_, Some(signal))) => format!("the process crashed with signal {signal}"),
            _ => "the process has ended".to_owned(),
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let child = self.child.get_mut();
        let _ = child.kill();
        let _ = child.wait();
        RUNNING.set(RUNNING.get() - 1);
    }
}

fn time_limit() -> Duration {
    let seconds = setting(SECONDS_VARIABLE).ok().flatten();
    seconds.map_or(Duration::MAX, Duration::from_secs)
}
