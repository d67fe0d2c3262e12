//! Broken assumptions. Each changes the effect of an ordinary fault, so the search, shrinking and plans need not know of them.
//!
//! `Scenario::what_if` changes no node's random numbers, and cannot be explored. In the trace, the
//! fault's span begins with a note that starts with `what if: `. Lost disk contents follow as
//! writes of the earlier values.

use std::collections::BTreeMap;
use std::time::Duration;

use formats::micros::{micros, micros_in_words};
use serde_json::Value;

use super::World;
use super::queue::Event;
use crate::{NodeId, Time};
use formats::event::{EventKind, Note};

/// An assumption that [`Scenario::what_if`](crate::Scenario::what_if) breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum WhatIf {
    /// Every pause also stops the node's clock and its timers, as when a machine is suspended.
    ClockStops,
    /// Every crash erases the node's disk.
    DiskIsErased,
    /// A sync returns this long before its writes are durable. A crash in that time loses them.
    SyncLies(Duration),
    /// A clock can be off by this bound or more. Declare a larger [`Faults::skew`](crate::Faults::skew); stories then
    /// point out the clocks that break the bound.
    ClockErrorExceeds(Duration),
    /// A crash that would lose all unsynced writes keeps some, as with [`Faults::torn_writes`](crate::Faults::torn_writes).
    TornWrites,
}

/// A broken assumption, and what a run must remember to apply it.
pub(super) struct BrokenAssumption {
    what_if: WhatIf,
    /// The contents of a disk after each callback that synced it, in time order.
    synced: Vec<(NodeId, u64, BTreeMap<String, Value>)>,
    /// The nodes whose clocks stand still, and since when.
    stopped: Vec<(NodeId, u64)>,
    /// The timers of those nodes: their ids, and the time that they have left.
    timers: Vec<(NodeId, u32, u64)>,
}

impl BrokenAssumption {
    pub fn new(what_if: WhatIf) -> Box<BrokenAssumption> {
        Box::new(BrokenAssumption {
            what_if,
            synced: Vec::new(),
            stopped: Vec::new(),
            timers: Vec::new(),
        })
    }
}

impl World {
    pub(super) fn what_if_synced(&mut self, node: NodeId) {
        if let Some(broken) = &mut self.broken_assumption
            && let WhatIf::SyncLies(_) = broken.what_if
        {
            let contents = self.slots[node.index()].own.disk.durable().clone();
            broken.synced.push((node, self.now, contents));
        }
    }

    /// Takes the disk of a node that has just crashed back to an earlier time.
    pub(super) fn what_if_crashed(&mut self, node: NodeId) {
        // A crash ends a pause.
        self.what_if_resumed(node);
        let Some(broken) = &mut self.broken_assumption else {
            return;
        };
        let (lost_from, words) = match broken.what_if {
            WhatIf::DiskIsErased => (0, "disk erased"),
            WhatIf::SyncLies(delay) => {
                (self.now.saturating_sub(micros(delay)), "synced writes lost")
            }
            WhatIf::ClockStops | WhatIf::ClockErrorExceeds(_) | WhatIf::TornWrites => return,
        };
        broken
            .synced
            .retain(|(owner, at, _)| *owner != node || *at < lost_from);
        let kept = broken.synced.iter().rfind(|(owner, ..)| *owner == node);
        let kept = kept
            .map(|(.., contents)| contents.clone())
            .unwrap_or_default();
        let durable = self.slots[node.index()].own.disk.durable();
        if *durable != kept {
            *durable = kept;
            self.name_assumption(node, words);
            if let Some(recorder) = &mut self.recorder {
                recorder.undo_writes(
                    node,
                    Time::from_micros(lost_from),
                    Time::from_micros(self.now),
                );
            }
        }
    }

    pub(super) fn what_if_paused(&mut self, node: NodeId) {
        let Some(broken) = self
            .broken_assumption
            .as_mut()
            .filter(|it| it.what_if == WhatIf::ClockStops)
        else {
            return;
        };
        broken.stopped.push((node, self.now));
        for running in &self.slots[node.index()].timers {
            let is_it =
                |event: &Event| matches!(event, Event::Timer { id, .. } if *id == running.id);
            let due = self.queue.waiting().find(|(_, event)| is_it(event));
            if let Some((place, _)) = due {
                self.queue.take(place.sequence);
                broken
                    .timers
                    .push((node, running.id, place.at.saturating_sub(self.now)));
            }
        }
        self.name_assumption(node, "clock stops");
    }

    pub(super) fn what_if_resumed(&mut self, node: NodeId) {
        let Some(broken) = &mut self.broken_assumption else {
            return;
        };
        for (_, since) in broken.stopped.extract_if(.., |(owner, _)| *owner == node) {
            let clock = &mut self.slots[node.index()].clock;
            clock.offset -= micros(clock.reading(self.now).since(clock.reading(since))) as i64;
        }
        for (_, id, left) in broken.timers.extract_if(.., |(owner, ..)| *owner == node) {
            self.queue.push(self.now + left, Event::Timer { node, id });
        }
    }

    pub(super) fn what_if_skewed(&mut self, node: NodeId, offset: i64) {
        if let Some(broken) = &self.broken_assumption
            && let WhatIf::ClockErrorExceeds(bound) = broken.what_if
            && offset.unsigned_abs() >= micros(bound).max(1)
        {
            self.name_assumption(
                node,
                &format!("breaks the {} bound", micros_in_words(micros(bound))),
            );
        }
    }

    /// Adds words to the fault whose span has just begun.
    fn name_assumption(&mut self, node: NodeId, words: &str) {
        if let Some(recorder) = &mut self.recorder {
            recorder.force(
                Time::from_micros(self.now),
                node,
                EventKind::Note(Note::BrokenAssumption(words)),
            );
        }
    }
}
