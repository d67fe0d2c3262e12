//! What kinds of callbacks a run has. The search leaves a scenario at those that it has seldom seen.

use std::ops::Range;

use crate::NodeId;
use crate::basics::random::{combine, mix};
use crate::node::context::Action;
use crate::node::store::Handle;
use crate::plan::MessageKey;
use crate::world::nodes::{Callback, Slot};
use crate::world::scheduler::Scheduler;

/// Only the beginning of a run is recorded: every detour has to repeat all that comes before it.
const MOST_EVENTS: u64 = 4_000;

/// The callbacks and messages of a run.
#[derive(Default)]
pub(crate) struct Sightings {
    /// Callbacks before this time, in microseconds, are known already.
    since: u64,
    /// Nothing is recorded after this many events.
    last_event: u64,
    pub callbacks: Vec<Sighting>,
    /// The messages that the network took, in order.
    pub sent: Vec<Sent>,
    /// The sender and the shape of the message that is being delivered.
    input: Option<(NodeId, u64)>,
    nodes: Vec<Past>,
    /// Whether the scenario's check has begun.
    pub is_checking: bool,
    /// Whether the last check of a detour has begun. No plan can leave that one.
    pub is_over: bool,
}

/// What is known of a node after its latest callback.
#[derive(Clone, Copy, Default)]
struct Past {
    /// How often it had written to its disk.
    writes: u64,
    signature: u64,
    before: u64,
}

/// A callback.
#[derive(Clone)]
pub(crate) struct Sighting {
    /// Its time, in microseconds.
    pub at: u64,
    pub node: NodeId,
    /// The sender of its message, or the node itself.
    pub from: NodeId,
    /// Equal for callbacks of one kind: they take and send messages of the same shapes, and write and sync as often.
    pub signature: u64,
    /// The latest signature of the node that was another one.
    pub before: u64,
    /// The numbers of its syncs among those of the node at this time.
    pub syncs: Range<u32>,
    /// The shape of its message, or else the number of its [`Callback`].
    pub input: u64,
    /// How often it changed the disk.
    pub writes: u64,
    /// How many messages it sends, up to 255.
    pub sends: u8,
    /// Whether it leaves writes that are not synced.
    pub is_dirty: bool,
    /// The number of events before it.
    pub events: u64,
    pub is_checking: bool,
}

/// A message.
#[derive(Clone, Copy)]
pub(crate) struct Sent {
    pub at: u64,
    pub key: MessageKey,
    pub shape: u64,
}

impl Sightings {
    /// Records the messages of these slots from now on, and their callbacks from `since` on.
    pub fn since(since: u64, slots: usize) -> Sightings {
        Sightings {
            since,
            last_event: MOST_EVENTS,
            nodes: vec![Past::default(); slots],
            ..Sightings::default()
        }
    }

    /// Records callbacks however long the run gets.
    pub fn unlimited(self) -> Sightings {
        Sightings {
            last_event: u64::MAX,
            ..self
        }
    }

    #[cold]
    pub(super) fn add_send(&mut self, key: MessageKey, message: Handle, scheduler: &Scheduler) {
        if scheduler.events() < MOST_EVENTS {
            let (at, shape) = (scheduler.now(), scheduler.store.shape_of_message(message));
            self.sent.push(Sent { at, key, shape });
        }
    }

    #[cold]
    pub(super) fn add_delivery(&mut self, from: NodeId, message: Handle, scheduler: &Scheduler) {
        if scheduler.now() >= self.since {
            self.input = Some((from, scheduler.store.shape_of_message(message)));
        }
    }

    /// Records a callback that has returned, before its actions take effect.
    #[cold]
    pub(super) fn add_callback(
        &mut self,
        node: NodeId,
        callback: Callback,
        slot: &Slot,
        scheduler: &Scheduler,
    ) {
        let (now, events) = (scheduler.now(), scheduler.events());
        let writes = slot.writes();
        let past = &mut self.nodes[node.index()];
        let written = writes - std::mem::replace(&mut past.writes, writes);
        let (from, input) = self.input.take().unwrap_or((node, callback as u64));
        if now < self.since || self.is_over || events >= self.last_event {
            return;
        }
        // A set, as bits: how many nodes get a message, and how many calls an answer, makes no new kind.
        let outputs = slot.own.actions.iter().fold(0, |outputs, action| {
            let shape = match *action {
                Action::Send { message, .. } => scheduler.store.shape_of_message(message),
                Action::Reply { response, .. } => !slot.own.responses[response].shape(),
                Action::SetTimer { .. } => 1,
                Action::CancelTimer { .. } => 2,
                Action::Note(_) => return outputs,
            };
            outputs | 1 << (mix(shape) % 64)
        });
        let syncs = slot.own.disk.syncs().len() as u32;
        let first = slot.syncs_at(now) + 1;
        let is_dirty = slot.has_unsynced();
        let is_exposed = is_dirty && slot.own.actions.iter().any(Action::is_output);
        let sends = slot
            .own
            .actions
            .iter()
            .filter(|action| matches!(action, Action::Send { .. }));
        let disk = u64::from(is_exposed) << 16 | written.min(3) << 8 | u64::from(syncs.min(3));
        let signature = combine(combine(input, outputs), disk);
        if signature != past.signature {
            (past.before, past.signature) = (past.signature, signature);
        }
        self.callbacks.push(Sighting {
            at: now,
            node,
            from,
            signature,
            before: past.before,
            syncs: first..first + syncs,
            input,
            writes: written,
            sends: u8::try_from(sends.count()).unwrap_or(u8::MAX),
            is_dirty,
            events,
            is_checking: self.is_checking,
        });
    }
}
