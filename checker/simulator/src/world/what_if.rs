//! Broken assumptions. Each changes the effect of an ordinary fault, so the search, shrinking and plans need not know of them.
//!
//! `Scenario::what_if` changes no node's random numbers, and cannot be explored. In the trace, the
//! fault's span begins with a note that starts with `what if: `. Lost disk contents follow as
//! writes of the earlier values.

use std::collections::BTreeMap;
use std::time::Duration;

use formats::micros::{micros, micros_in_words};
use serde_json::Value;

use super::nodes::Slot;
use super::observers::Observers;
use super::scheduler::{Event, Scheduler};
use crate::{NodeId, Time};
use formats::trace::Note;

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

/// The broken assumption of a run, if it has one, and what the run must remember to apply it.
pub(super) struct BrokenAssumption {
    what_if: Option<WhatIf>,
    /// The contents of a disk after each callback that synced it, in time order.
    synced: Vec<(NodeId, u64, BTreeMap<String, Value>)>,
    /// The nodes whose clocks stand still, and since when.
    stopped: Vec<(NodeId, u64)>,
    /// The timers of those nodes: their ids, and the time that they have left.
    timers: Vec<(NodeId, u32, u64)>,
}

impl BrokenAssumption {
    pub fn new(what_if: Option<WhatIf>) -> BrokenAssumption {
        BrokenAssumption {
            what_if,
            synced: Vec::new(),
            stopped: Vec::new(),
            timers: Vec::new(),
        }
    }

    #[inline]
    pub fn after_sync(&mut self, node: NodeId, slot: &mut Slot, now: u64) {
        if let Some(WhatIf::SyncLies(_)) = self.what_if {
            self.synced
                .push((node, now, slot.own.disk.durable().clone()));
        }
    }

    /// Takes the disk of a node that has just crashed back to an earlier time.
    pub fn after_crash(
        &mut self,
        node: NodeId,
        slot: &mut Slot,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let Some(what_if) = self.what_if else {
            return;
        };
        // A crash ends a pause.
        self.after_resume(node, slot, scheduler);

        let (lost_from, words) = match what_if {
            WhatIf::DiskIsErased => (0, "disk erased"),
            WhatIf::SyncLies(delay) => (
                scheduler.now().saturating_sub(micros(delay)),
                "synced writes lost",
            ),
            WhatIf::ClockStops | WhatIf::ClockErrorExceeds(_) | WhatIf::TornWrites => return,
        };
        self.synced
            .retain(|(owner, at, _)| *owner != node || *at < lost_from);
        let kept = self.synced.iter().rfind(|(owner, ..)| *owner == node);
        let kept = kept
            .map(|(.., contents)| contents.clone())
            .unwrap_or_default();
        let durable = slot.own.disk.durable();
        if *durable != kept {
            *durable = kept;
            let now = scheduler.time();
            observers.force_note(node, Note::BrokenAssumption(words.to_owned()), now);
            observers.writes_are_undone(node, Time::from_micros(lost_from), now);
        }
    }

    pub fn after_pause(
        &mut self,
        node: NodeId,
        slot: &Slot,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        if self.what_if != Some(WhatIf::ClockStops) {
            return;
        }

        self.stopped.push((node, scheduler.now()));
        for running in slot.timers.iter() {
            let is_it =
                |event: &Event| matches!(event, Event::Timer { id, .. } if *id == running.id);
            let due = scheduler.queue.waiting().find(|(_, event)| is_it(event));
            if let Some((place, _)) = due {
                scheduler.queue.take(place.sequence);
                self.timers
                    .push((node, running.id, place.at.saturating_sub(scheduler.now())));
            }
        }
        observers.force_note(
            node,
            Note::BrokenAssumption("clock stops".to_owned()),
            scheduler.time(),
        );
    }

    pub fn after_resume(&mut self, node: NodeId, slot: &mut Slot, scheduler: &mut Scheduler) {
        for (_, since) in self.stopped.extract_if(.., |(owner, _)| *owner == node) {
            slot.clock.set_back(since, scheduler.now());
        }
        for (_, id, left) in self.timers.extract_if(.., |(owner, ..)| *owner == node) {
            scheduler.push_after(left, Event::Timer { node, id });
        }
    }

    pub fn after_skew(&self, node: NodeId, offset: i64, now: Time, observers: &mut Observers) {
        if let Some(WhatIf::ClockErrorExceeds(bound)) = self.what_if
            && offset.unsigned_abs() >= micros(bound).max(1)
        {
            let words = format!("breaks the {} bound", micros_in_words(micros(bound)));
            observers.force_note(node, Note::BrokenAssumption(words), now);
        }
    }
}
