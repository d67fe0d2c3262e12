//! One node: its process while it is up, and everything that survives its crashes.

use std::any::Any;

use formats::order::OrderBy;

use super::actor::Actor;
use super::clock::Clock;
use super::contents::Contents;
use super::timers::Timers;
use crate::NodeId;
use crate::basics::memory;
use crate::basics::random::combine;
use crate::node::context::{Action, Own};
use crate::node::disk::{CrashAtSync, Left};
use crate::node::store::Store;
use crate::world::scheduler::Event;

/// How to copy and hash nodes of one type. The event loop does not know the type, so the code that does provides these
/// functions.
#[derive(Clone, Copy)]
pub(crate) struct Copying {
    pub copy: fn(&dyn Any) -> Box<dyn Actor>,
    pub hash: fn(&dyn Any) -> u64,
}

/// A planned crash at one of a node's next syncs.
#[derive(Clone, Copy)]
pub(crate) struct PlannedCrash {
    /// The index of the planned fault.
    pub fault: usize,
    pub down: Option<u64>,
    pub losing: bool,
}

/// A sync during a callback: a place for a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SyncPoint {
    /// The time of the sync, in microseconds.
    pub at: u64,
    pub node: NodeId,
    /// Counts the node's syncs at this time; 1 is the first.
    pub sync: u32,
    /// Whether the node sent anything since the sync before. If so, a crash here that loses unsynced writes undoes
    /// state that others have already heard about.
    pub said_before: bool,
    /// Whether a crash here can keep only a part of the writes.
    pub may_tear: bool,
    /// Whether the callback sent or synced anything afterward. If so, a crash right after this sync keeps the written
    /// state hidden from the others.
    pub more_after: bool,
}

impl SyncPoint {
    /// Returns the crashes at this sync that differ from all other crashes, each as whether it loses unsynced writes.
    pub fn crashes(self) -> impl Iterator<Item = bool> {
        let losing = (self.said_before || self.may_tear).then_some(true);
        losing.into_iter().chain(self.more_after.then_some(false))
    }
}

/// The slot of a node: everything that survives its crashes, and the node itself while it is up.
pub(crate) struct Slot {
    pub(super) actor: Option<Box<dyn Actor>>,
    /// What the node's callbacks read and write through their context.
    pub own: Own,
    pub timers: Timers,
    pub clock: Clock,
    /// The events that wait for the node, while it is paused.
    pub(super) deferred: Option<Vec<Event>>,
    planned_crash: Option<PlannedCrash>,
    /// A time, and how many syncs there were at that time.
    synced: (u64, u32),
}

impl Slot {
    pub(super) fn new(mut own: Own, is_traced: bool) -> Slot {
        if is_traced {
            own.is_traced = true;
            own.disk.record();
        }
        Slot {
            actor: None,
            own,
            timers: Timers::default(),
            clock: Clock::default(),
            deferred: None,
            planned_crash: None,
            synced: (0, 0),
        }
    }

    #[inline(always)]
    pub fn is_up(&self) -> bool {
        self.actor.is_some()
    }

    pub fn is_paused(&self) -> bool {
        self.deferred.is_some()
    }

    /// Returns whether a crash of this node could lose any of its writes.
    pub fn has_unsynced(&self) -> bool {
        self.own.disk.has_unsynced()
    }

    /// Returns how often the node has changed something on its disk.
    pub fn writes(&self) -> u64 {
        self.own.disk.writes()
    }

    /// Returns whether the node has read its clock since an exploration last went back.
    pub fn has_read_clock(&self) -> bool {
        self.own.has_read_clock.get()
    }

    /// Makes a paused node handle its timers and client requests first when it resumes, and then the
    /// messages that arrived during the pause.
    pub fn put_messages_last(&mut self) {
        if let Some(deferred) = &mut self.deferred {
            deferred.order_by_key(|event| matches!(event, Event::Deliver(_)));
        }
    }

    /// Makes the node crash at one of its next syncs: number `sync`.
    pub fn plan_crash(&mut self, sync: u32, crash: PlannedCrash) {
        self.own.disk.set_crash(Some(CrashAtSync {
            sync: sync.max(1),
            losing: crash.losing,
            left: None,
        }));
        self.planned_crash = Some(crash);
    }

    /// Makes the node crash at this sync, in its next callback. It stays down.
    pub fn crash_in(&mut self, sync: SyncPoint, losing: bool) {
        let crash = PlannedCrash {
            fault: usize::MAX,
            down: None,
            losing,
        };
        self.plan_crash(sync.sync - self.syncs_at(sync.at), crash);
    }

    pub fn planned_crash(&self) -> Option<PlannedCrash> {
        self.planned_crash
    }

    /// Removes the planned crash, because the node has reached its sync.
    pub fn take_planned_crash(&mut self) -> Option<PlannedCrash> {
        self.planned_crash.take()
    }

    pub fn cancel_planned_crash(&mut self) {
        self.planned_crash = None;
        self.own.disk.set_crash(None);
    }

    /// Returns how often the node's finished callbacks have synced at this time.
    pub fn syncs_at(&self, now: u64) -> u32 {
        match self.synced {
            (at, count) if at == now => count,
            _ => 0,
        }
    }

    /// Adds the syncs of the callback that has just returned to `points`. Returns what is left if the
    /// node crashed at one.
    #[inline]
    pub(super) fn finish_syncs(
        &mut self,
        node: NodeId,
        now: u64,
        points: &mut Vec<SyncPoint>,
    ) -> Option<Left> {
        let (syncs, actions) = (self.own.disk.syncs(), &self.own.actions);
        let before = self.syncs_at(now);
        self.synced = (now, before + syncs.len() as u32);

        let is_seen = |actions: &[Action]| actions.iter().any(Action::is_output);
        let mut earlier = 0;
        for (index, &done) in syncs.iter().enumerate() {
            points.push(SyncPoint {
                at: now,
                node,
                sync: before + index as u32 + 1,
                said_before: is_seen(&actions[earlier..done]),
                may_tear: self.own.disk.may_tear(),
                more_after: index + 1 < syncs.len() || is_seen(&actions[done..]),
            });
            earlier = done;
        }

        self.own.disk.forget_syncs();
        let mut left = self.own.disk.take_crash()?;
        left.sync += before;
        Some(left)
    }

    /// Undoes the actions of a callback after the first `done`, because the node crashed there.
    pub fn take_back(&mut self, done: usize, store: &mut dyn Store) {
        for action in self.own.actions.drain(done..) {
            match action {
                Action::Send { message, .. } => store.drop_message(message),
                Action::SetTimer { timer, .. } | Action::CancelTimer { timer } => {
                    store.drop_timer(timer);
                }
                Action::Reply { .. } | Action::Note(_) => {}
            }
        }
    }

    /// Forgets the actions of a callback, once they have taken effect.
    #[inline(always)]
    pub fn clear_actions(&mut self) {
        self.own.actions.clear();
        self.own.responses.clear();
        self.own.notes.clear();
    }

    /// Returns the `Debug` text of the node, if it is up.
    pub fn state(&self) -> Option<String> {
        self.actor.as_ref().map(|actor| actor.debug())
    }

    pub fn contents(&self) -> Contents {
        Contents {
            state: self.state().unwrap_or_default(),
            disk: self.own.disk.texts(),
        }
    }

    /// Returns the length of the node's `Debug` text plus the size of its disk.
    pub(super) fn printed_size(&self) -> usize {
        self.state().map_or(0, |state| state.len()) + self.own.disk.size()
    }

    /// Drops the node, and returns the memory that this frees plus the size of its disk.
    pub(super) fn weigh(&mut self) -> usize {
        let before = memory::left();
        drop(self.actor.take());
        memory::left().saturating_sub(before) + self.own.disk.size()
    }

    /// Returns a copy for an exploration, which is neither paused nor about to crash.
    pub fn copy(&self, copying: Copying) -> Slot {
        let actor = self.actor.as_ref();
        Slot {
            actor: actor.map(|actor| (copying.copy)(actor.node())),
            own: self.own.fork(),
            timers: self.timers.clone(),
            clock: self.clock,
            deferred: None,
            planned_crash: None,
            synced: self.synced,
        }
    }

    /// Returns a hash of the node's complete state.
    pub fn digest(&self, copying: Copying) -> u64 {
        let actor = self.actor.as_ref();
        let node = actor.map_or(0, |actor| combine(1, (copying.hash)(actor.node())));
        let (id, timers) = (self.own.id.index() as u64, self.timers.digest());
        combine(
            combine(combine(node, id), timers),
            combine(self.own.disk.digest(), self.own.random.digest()),
        )
    }
}
