//! All of a node's process that does not depend on the learner's types, and so is compiled only once.

use std::fs::File;
use std::io;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;
use std::{process, thread};

use mio::Token;
use simulator::driver::Changes;
use simulator::{NodeId, Time, ms};

use super::call_numbers::CallNumbers;
use super::log::Log;
use super::outbox::{Outbox, Step};
use crate::control::{self, Order, Report, Setup, Stop};
use crate::net::{Command, Errand, LARGEST_MESSAGE, MESSAGE, Service, Sockets};
use crate::ports::address;
use crate::recording::{self, Callback};
use crate::{Reply, node_ids, resp, system};

/// How often a node reports to the supervisor.
const REPORT_EVERY: Duration = ms(100);

pub enum Output {
    Message {
        to: NodeId,
        bytes: Vec<u8>,
        sent: Time,
    },
    /// With the time at which the command arrived, if it has succeeded.
    Answer(Token, Reply, Option<Time>),
    Relay(Errand),
}

pub struct Host<'a> {
    pub setup: Setup,
    pub log: Log,
    pub is_first_start: bool,
    pub outbox: Outbox<Changes, Output>,
    call_numbers: CallNumbers,
    sockets: Sockets,
    supervisor: &'a File,
    orders: Receiver<Order>,
    recording: Option<File>,
    dies_in_sync: bool,
    has_dropped_large_message: bool,
    latencies: Vec<u64>,
    next_report: Time,
}

impl<'a> Host<'a> {
    pub fn new(setup: Setup, supervisor: &'a File, service: Service) -> Result<Host<'a>, Stop> {
        let file = |kind| control::file(&setup.folder, setup.id, kind);
        let is_first_start = !file("disk").exists();
        let (log, was_torn) =
            Log::open(file("disk")).map_err(|error| disk_failed(&setup, error))?;
        let recording = setup
            .is_recorded
            .then(|| recording::append_to(&file("recording")));
        let recording = recording
            .transpose()
            .map_err(|error| disk_failed(&setup, error))?;
        let own = address(setup.first_port, setup.id);
        let mut sockets = Sockets::listen(own, service).map_err(|error| {
            let advice =
                out_of_files(&error).unwrap_or("Stop the program that is using this port.");
            Stop::system(format!("listen on {own}"), error, advice)
        })?;
        sockets.about.ports = ports(&setup, None);
        let waker = sockets.waker.clone();
        let (sender, orders) = channel();
        thread::spawn(move || {
            for order in control::read_lines(io::stdin()) {
                let _ = (sender.send(order), waker.wake());
            }
            // The supervisor is gone, however it ended. This works even if a callback never returns.
            process::exit(0);
        });
        let host = Host {
            call_numbers: CallNumbers::new(setup.id, &log),
            setup,
            log,
            is_first_start,
            outbox: Outbox::new(),
            sockets,
            supervisor,
            orders,
            recording,
            dies_in_sync: false,
            has_dropped_large_message: false,
            latencies: Vec::new(),
            next_report: Time::ZERO,
        };
        if was_torn {
            host.report(&Report::Note(
                "dropped a torn record at the end of its disk".to_owned(),
            ));
        }
        Ok(host)
    }

    pub fn now(&self) -> Time {
        self.setup.clock.now()
    }

    /// Returns a number that no other call of the cluster has, or `None` if none is left.
    pub fn new_call(&mut self) -> Result<Option<u32>, Stop> {
        self.call_numbers
            .take(&mut self.log)
            .map_err(|error| disk_failed(&self.setup, error))
    }

    /// Adds a message to the outbox, unless it is too large for its receiver.
    pub fn send(&mut self, to: NodeId, json: &str, sent: Time) {
        if MESSAGE.len() + json.len() <= LARGEST_MESSAGE {
            let bytes = resp::encode(&[MESSAGE, json]);
            self.outbox.output(Output::Message { to, bytes, sent });
        } else if !self.has_dropped_large_message {
            self.has_dropped_large_message = true;
            self.report(&Report::Note(format!(
                "dropped a message of over {} MiB; send it in parts",
                LARGEST_MESSAGE >> 20
            )));
        }
    }

    /// Waits for commands and messages, but not beyond `until`.
    pub fn receive(&mut self, until: Time) -> Vec<Command> {
        self.sockets.flush();
        let commands = self
            .sockets
            .receive(until.min(self.next_report) - self.now());
        self.follow_orders();
        commands
    }

    /// Returns once no order is waiting and the node is not paused.
    fn follow_orders(&mut self) {
        let mut is_paused = false;
        loop {
            let order = if is_paused {
                self.orders.recv().ok()
            } else {
                self.orders.try_recv().ok()
            };
            match order {
                Some(Order::Unreachable(nodes)) => self.setup.unreachable = nodes,
                Some(Order::Leader(leader)) => {
                    self.sockets.about.ports = ports(&self.setup, leader)
                }
                Some(Order::DieInSync) => self.dies_in_sync = true,
                Some(Order::Paused(wanted)) => is_paused = wanted,
                None => return,
            }
        }
    }

    /// In a recorded run, writes down a callback and then carries out its effects. So a crash always falls into the last
    /// recorded callback or after it, and no group commit closes a gap between an output and a sync.
    pub fn record(&mut self, callback: &Callback) -> Result<(), Stop> {
        let Some(recording) = &self.recording else {
            return Ok(());
        };
        control::write_line(recording, callback)
            .map_err(|error| disk_failed(&self.setup, error))?;
        let steps = self.outbox.take();
        self.carry_out(steps)
    }

    /// Carries out the effects of all callbacks since the last call.
    pub fn end_round(&mut self, leads: Option<u64>) -> Result<(), Stop> {
        let steps = self.outbox.take_grouped();
        self.carry_out(steps)?;
        if self.now() >= self.next_report {
            self.next_report = self.now() + REPORT_EVERY;
            let latencies = std::mem::take(&mut self.latencies);
            self.report(&Report::Status { leads, latencies });
        }
        Ok(())
    }

    pub fn report(&self, report: &Report) {
        // If the supervisor is gone, this process is about to end.
        let _ = control::write_line(self.supervisor, report);
    }

    fn carry_out(&mut self, steps: Vec<Step<Changes, Output>>) -> Result<(), Stop> {
        for step in steps {
            match step {
                Step::Commit(_) if self.dies_in_sync => system::kill_self(),
                // After a failed sync, nobody knows what is on the disk. The node must not go on.
                Step::Commit(syncs) => self
                    .log
                    .commit(syncs)
                    .map_err(|error| disk_failed(&self.setup, error))?,
                Step::Release(outputs) => self.release(outputs),
            }
        }
        Ok(())
    }

    fn release(&mut self, outputs: Vec<Output>) {
        let now = self.now();
        for output in outputs {
            match output {
                Output::Message { to, bytes, sent } => self.sockets.send(to, &bytes, sent),
                Output::Relay(errand) => self.sockets.relay(errand),
                Output::Answer(client, reply, asked) => {
                    self.sockets.answer(client, &reply);
                    self.latencies
                        .extend(asked.map(|asked| (now - asked).as_micros() as u64));
                }
            }
        }
        self.sockets.flush();
    }
}

/// The ports of all nodes, beginning with the leader's, or else with this node's.
fn ports(setup: &Setup, leader: Option<NodeId>) -> Vec<u16> {
    let port = |node| address(setup.first_port, node).port();
    let mut ports: Vec<u16> = node_ids(setup.node_count).into_iter().map(port).collect();
    ports.rotate_left(leader.unwrap_or(setup.id).index());
    ports
}

fn out_of_files(error: &io::Error) -> Option<&'static str> {
    system::is_out_of_files(error)
        .then_some("Allow more open files, as with `ulimit -n 1024`, and start a new run.")
}

fn disk_failed(setup: &Setup, error: io::Error) -> Stop {
    let (verb, advice) = match error.kind() {
        io::ErrorKind::InvalidData => (
            "read",
            "Synced data is lost, so the node must not rejoin. Quit, and start a new run.",
        ),
        _ => (
            "write",
            out_of_files(&error)
                .unwrap_or("Free some space for the folder `target`, then try again."),
        ),
    };
    Stop::system(format!("{verb} the disk of {}", setup.id), error, advice)
}
