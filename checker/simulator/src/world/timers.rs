//! The timers that are running, for faults and calls that are aimed at them.

use super::World;
use super::queue::Event;
use crate::NodeId;

/// A timer that has neither fired nor been canceled. Times are in microseconds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct PendingTimer {
    pub due: u64,
    pub node: NodeId,
    /// Later timers have higher ids.
    pub id: u32,
    /// The time from setting it until it fires, on its node's clock.
    pub length: u64,
}

impl World {
    /// Returns the running timers of all nodes, in no particular order.
    pub fn pending_timers(&self) -> impl Iterator<Item = PendingTimer> {
        self.queue.waiting().filter_map(|(place, event)| {
            let Event::Timer { node, id } = *event else {
                return None;
            };
            let mut running = self.slots[node.index()].timers.iter();
            Some(PendingTimer {
                due: place.at,
                node,
                id,
                length: running.find(|timer| timer.id == id)?.after,
            })
        })
    }
}
