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
        // These two are consumed even if nothing is recorded, or they would count for the next callback.
        let past = &mut self.nodes[node.index()];
        let writes = slot.writes() - std::mem::replace(&mut past.writes, slot.writes());
        let (from, input) = self.input.take().unwrap_or((node, callback as u64));
        if now < self.since || self.is_over || events >= self.last_event {
            return;
        }

        let input_and_outputs = combine(input, kinds_of_outputs(slot, scheduler));
        let signature = combine(input_and_outputs, use_of_disk(slot, writes));
        if signature != past.signature {
            (past.before, past.signature) = (past.signature, signature);
        }

        let first_sync = slot.syncs_at(now) + 1;
        let is_send = |action: &&Action| matches!(action, Action::Send { .. });
        let sends = slot.own.actions.iter().filter(is_send).count();
        self.callbacks.push(Sighting {
            at: now,
            node,
            from,
            signature,
            before: past.before,
            syncs: first_sync..first_sync + slot.own.disk.syncs().len() as u32,
            input,
            writes,
            sends: u8::try_from(sends).unwrap_or(u8::MAX),
            is_dirty: slot.has_unsynced(),
            events,
            is_checking: self.is_checking,
        });
    }
}

/// The shapes that a callback sends, and what it does with timers. This is a set, as bits, so that
/// sending a message to more nodes, or replying to more calls, does not make a new kind of callback.
fn kinds_of_outputs(slot: &Slot, scheduler: &Scheduler) -> u64 {
    // Any two numbers would do, because a shape is a hash.
    const SETS_TIMER: u64 = 1;
    const CANCELS_TIMER: u64 = 2;

    let mut kinds = 0;
    for action in &slot.own.actions {
        let shape = match *action {
            Action::Send { message, .. } => scheduler.store.shape_of_message(message),
            // Inverted, to keep a response apart from a message of the same shape.
            Action::Reply { response, .. } => !slot.own.responses[response].shape(),
            Action::SetTimer { .. } => SETS_TIMER,
            Action::CancelTimer { .. } => CANCELS_TIMER,
            Action::Note(_) => continue,
        };
        kinds |= 1 << (mix(shape) % 64);
    }
    kinds
}

/// How a callback that wrote this often has used the disk, with one byte for each aspect.
fn use_of_disk(slot: &Slot, writes: u64) -> u64 {
    // Larger counts are all alike, or each size of a batch would be a new kind of callback.
    const MANY: u64 = 3;

    let syncs = slot.own.disk.syncs().len() as u64;
    let has_output_before_sync =
        slot.has_unsynced() && slot.own.actions.iter().any(Action::is_output);
    u64::from(has_output_before_sync) << 16 | writes.min(MANY) << 8 | syncs.min(MANY)
}
