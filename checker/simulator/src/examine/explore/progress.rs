//! The limits on how a run in progress may continue, apart from the run itself.

use crate::NodeId;
use crate::basics::random::combine;
use crate::world::{Pending, Place, World};

/// How long after the previous event a late or spontaneous event happens, in microseconds.
pub(super) const STEP: u64 = 1_000;

/// Something that happens in a run, with its time in microseconds.
pub(super) enum TimedEvent {
    Event {
        /// The place it would have had without any delay.
        place: Place,
        event: Pending,
        at: u64,
    },
    /// An event that happens only after all delays have ended.
    Postponed {
        place: Place,
        event: Pending,
        at: u64,
    },
    Lost {
        event: Pending,
    },
    Doubled {
        event: Pending,
    },
    Crash {
        node: NodeId,
        losing: bool,
        at: u64,
        /// Set if the node crashes in the middle of a callback.
        sync: Option<u32>,
    },
    Restart {
        node: NodeId,
        at: u64,
    },
}

/// How much of the budgets is spent, and which event happened last.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    pub faults: u32,
    pub timeouts: u32,
    /// The place of the latest event. Events that were due before it are now late.
    pub last: Place,
    /// Messages that the network has duplicated, and their duplicates. Neither can be lost or duplicated again.
    pub doubled: Vec<u64>,
}

impl Progress {
    /// Adds the spent budgets to the hash of the world: states with different budgets are different.
    pub fn digest(&self, world: u64) -> u64 {
        let spent = u64::from(self.faults) << 32 | u64::from(self.timeouts);
        world.wrapping_add(combine(1, spent))
    }
}

/// Ends all delays: late events happen a moment from now, in the order in which they were due. Calls `late` for each of
/// them, with its new time.
pub(super) fn settle(world: &mut World, progress: &Progress, late: Tell<'_>) {
    let soon = world.now() + STEP / 2;
    let held_up = world
        .pending()
        .into_iter()
        .filter(|(place, event)| *place < progress.last && *event != Pending::GivingUp);
    for (index, (place, event)) in held_up.enumerate() {
        let at = soon + index as u64;
        late(world, TimedEvent::Postponed { place, event, at });
        world.scheduler.postpone(place.sequence, at);
    }
}

/// Called with each event before it happens.
pub(super) type Tell<'a> = &'a mut dyn FnMut(&World, TimedEvent);

/// Ignores all events.
pub(super) fn ignore(_: &World, _: TimedEvent) {}
