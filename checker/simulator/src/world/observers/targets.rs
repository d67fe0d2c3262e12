//! The messages and timers that faults hit, and those that another run has in the same positions.

use crate::node::store::Handle;
use crate::plan::{MessageKey, TimerKey};
use crate::world::scheduler::Scheduler;
use crate::{NodeId, Time};

/// When a message was sent, and on which link. A timer is on the link from its node to itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Position {
    from: NodeId,
    to: NodeId,
    at: u64,
}

/// How a plan names a message or a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TargetKey {
    Message(MessageKey),
    Timer(TimerKey),
}

/// A message or a timer that a fault hits, or could hit.
#[derive(Clone, Debug)]
pub(crate) struct Target {
    pub key: TargetKey,
    pub position: Position,
    /// Its `Debug` text.
    pub text: String,
}

/// What a run reveals about the targets of its faults.
#[derive(Debug, Default)]
pub(crate) struct Targets {
    watched: Vec<Position>,
    /// The targets that were hit or in a watched position, in order.
    pub seen: Vec<Target>,
    /// When each call was made. A client that waits for a response makes its next call late.
    pub called: Vec<Option<Time>>,
}

impl Targets {
    /// Records the targets that faults hit, and those in these positions.
    pub(super) fn watching(watched: Vec<Position>) -> Targets {
        Targets {
            watched,
            ..Targets::default()
        }
    }

    /// Notes a message that is being sent, or a timer that is being set.
    #[cold]
    pub(super) fn add(
        &mut self,
        key: TargetKey,
        value: Handle,
        is_hit: bool,
        scheduler: &Scheduler,
    ) {
        let (from, to) = match key {
            TargetKey::Message(message) => (message.from, message.to),
            TargetKey::Timer(timer) => (timer.node, timer.node),
        };
        let position = Position {
            from,
            to,
            at: scheduler.now(),
        };

        if is_hit || self.watched.contains(&position) {
            let text = match key {
                TargetKey::Message(_) => scheduler.store.show_message(value),
                TargetKey::Timer(_) => scheduler.store.show_timer(value),
            };
            self.seen.push(Target {
                key,
                position,
                text,
            });
        }
    }
}
