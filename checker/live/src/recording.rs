//! The plan under which the simulator makes the callbacks that a storm has recorded.
//!
//! In that plan, every message is delayed and every timer is late by just as much as it was. So each callback runs at its
//! recorded microsecond, and reads the same clock and the same random numbers.

use std::collections::BTreeMap;
use std::path::Path;

use runtime::node_ids;
use runtime::recording::{Callback, Cause, Did, TICK, micros, read};
use simulator::driver::LATENCY;
use simulator::plan::{Fault, MessageKey, TimerKey};
use simulator::{NodeId, Time};

/// The callbacks of all nodes.
pub struct Recording {
    callbacks: Vec<Vec<Callback>>,
    times: BTreeMap<Cause, Time>,
    /// A time after all of them.
    pub end: Time,
}

impl Recording {
    pub fn read(folder: &Path, node_count: usize) -> Recording {
        let nodes = node_ids(node_count).into_iter();
        let callbacks: Vec<_> = nodes.map(|node| read(folder, node)).collect();
        let all = || callbacks.iter().flatten();
        let times = all()
            .map(|callback| (callback.cause, callback.at))
            .collect();
        let end = all().map(|callback| callback.at).max().unwrap_or_default() + TICK;
        Recording {
            callbacks,
            times,
            end,
        }
    }

    /// When a node was called back for this cause, if ever.
    pub fn time(&self, cause: Cause) -> Option<Time> {
        self.times.get(&cause).copied()
    }

    pub fn into_faults(mut self) -> Vec<Fault> {
        let mut faults = Vec::new();
        for node in node_ids(self.callbacks.len()) {
            let callbacks = &mut self.callbacks[node.index()];
            let mut machine = 0;
            for index in 1..callbacks.len() {
                let Callback { at, cause, .. } = callbacks[index];
                let Cause::Start {
                    revision,
                    incarnation,
                } = cause
                else {
                    continue;
                };

                if incarnation > machine {
                    machine = incarnation;
                    faults.extend(replacement(node, callbacks[index - 1].at, at));
                } else {
                    faults.extend(crash(node, &mut callbacks[..index], at, revision));
                }
            }
            faults.extend(self.delays(node));
        }
        faults
    }

    /// The fates of a node's messages and timers. Pauses and partitions show in these, and need no faults of their own.
    fn delays(&self, node: NodeId) -> Vec<Fault> {
        let mut copies = BTreeMap::new();
        let mut copy = |key| *copies.entry(key).and_modify(|copy| *copy += 1).or_insert(0);
        let all = self.callbacks[node.index()]
            .iter()
            .flat_map(|callback| &callback.did);
        all.filter_map(|did| match *did {
            Did::Sync { .. } => None,
            Did::Send {
                origin,
                to,
                contents,
            } => {
                let message = MessageKey {
                    from: node,
                    to,
                    contents,
                    copy: copy((to, contents)),
                };
                Some(match self.time(Cause::Effect(origin)) {
                    Some(at) => Fault::Delay {
                        message,
                        extra: micros(at - (origin.at + LATENCY)),
                    },
                    None => Fault::Lose { message },
                })
            }
            Did::SetTimer { origin, due, timer } => {
                let timer = TimerKey {
                    node,
                    timer,
                    copy: copy((node, timer)),
                };
                let at = self.time(Cause::Effect(origin)).unwrap_or(self.end);
                Some(Fault::Late {
                    timer,
                    extra: micros(at - due),
                })
            }
        })
        .collect()
    }
}

/// The faults between a machine's last callback and the first one of its replacement. An idle node's
/// last callback can be during another node's rebuild, when the simulator would lose no machine. So
/// the node is only paused then, and lost at the last moment.
fn replacement(node: NodeId, last: Time, replaced: Time) -> [Fault; 2] {
    let pause = Fault::Pause {
        node,
        start: last + TICK,
        end: replaced,
        messages_last: false,
    };
    let lost = Time::from_micros(replaced.as_micros() - micros(TICK));
    [pause, machine_loss(node, lost, replaced)]
}

/// The loss of a machine, as a plan spells it.
pub fn machine_loss(node: NodeId, at: Time, replaced: Time) -> Fault {
    let down = Some(micros(replaced - at));
    Fault::LoseMachine { node, at, down }
}

/// The crash after these callbacks, from which the node came back with its disk at `found`. If the last callback made a later
/// revision, the node died in that sync, and the rest of the callback is struck from the recording.
fn crash(node: NodeId, before: &mut [Callback], restart: Time, found: u64) -> [Fault; 2] {
    let last = &mut before[before.len() - 1];
    let (mut at, mut sync) = (last.at + TICK, None);
    if let Some(lost) = last
        .did
        .iter()
        .position(|did| matches!(did, Did::Sync { revision } if *revision > found))
    {
        last.did.truncate(lost + 1);
        at = last.at;
        let then = before
            .iter()
            .filter(|callback| callback.at == at)
            .flat_map(|callback| &callback.did);
        sync = Some(then.filter(|did| matches!(did, Did::Sync { .. })).count() as u32);
    }
    let down = Some(micros(restart - at));
    [
        Fault::Crash {
            node,
            at,
            down,
            sync,
        },
        Fault::LoseUnsynced { node, at },
    ]
}
