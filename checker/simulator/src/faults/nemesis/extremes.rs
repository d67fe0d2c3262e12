//! Runs that exceed the limits that a design may have: on waiting, on its tables, and on its counters.

use super::{MS, Nemesis, SECOND};
use crate::world::LATENCY;

impl Nemesis<'_> {
    /// A fault interrupts some work, and outlasts the limits that nodes may have on retries and backoff.
    pub fn long_outage(&mut self) {
        self.begin();
        let node = self.await_rare_callback();
        let node = self.mostly(node);
        self.lose(node);
        if self.random.chance(0.3) {
            self.call_any();
        }
        if self.random.chance(0.5) {
            // Another node loses its memory while it waits.
            let other = self.call_any();
            self.wait_up_to(&[5 * MS, 100 * MS, self.limits.longest_deadline]);
            self.restart(other);
        }
        self.wait(5 * SECOND);
        self.wait_up_to(&[2 * SECOND, 10 * SECOND, 10 * SECOND, 100 * SECOND]);
        // If the nodes are quiet, hours cost nothing.
        let seconds = *self.random.pick(&[0, 100, 5_000]);
        self.wait_within_budget(seconds, 500);
        if self.random.chance(0.5) {
            self.read_all();
        }
    }

    /// As many calls as the contract allows arrive together, often while a fault makes them wait.
    pub fn burst(&mut self) {
        self.begin();
        let clients = self.limits.clients.unwrap_or(self.nodes.len());
        self.size = self.limits.requests.min(clients);
        if self.random.chance(0.6) {
            self.strike_any();
        }
        for _ in 0..2 {
            let node = self.call_any();
            for _ in 0..self.size {
                self.call(node);
            }
            self.wait_up_to(&[5 * MS, 50 * MS, 50 * MS, self.limits.longest_deadline]);
        }
    }

    /// The most requests that the contract allows, with a node that misses many of them, and restarts near the end.
    pub fn large_run(&mut self) {
        self.size = self.limits.requests;
        let length = self.size as u64 * 2 * MS;
        self.start_streams(length);
        for percent in [self.random.below(60), 80, 85, 90, 95, 100] {
            // The time is bounded, because a fault may block all clients.
            for _ in 0..if self.outages.is_empty() { 500 } else { 75 } {
                if self.target.world().calls().len() as u64 * 100 < self.size as u64 * percent {
                    self.wait(length / 100);
                }
            }
            if !self.outages.is_empty() {
                self.end_outages();
            } else if self.random.chance(0.6) {
                self.strike_any();
            }
        }
    }

    /// A node is cut off in the middle of a call, for minutes even if it keeps retrying. This is too costly to do often.
    pub fn longest_outage(&mut self) {
        let node = self.call_any();
        self.wait(3 * LATENCY / 2);
        if !self.cut(vec![node], self.others(node), false) {
            self.lose(node);
        }
        self.wait_within_budget(1_000, 60_000);
    }

    /// Waits this many seconds, or until about this many events have happened.
    pub(super) fn wait_within_budget(&mut self, seconds: u64, events: u64) {
        let last_event = self.target.world().scheduler.events() + events;
        for _ in 0..seconds {
            if self.target.world().scheduler.events() < last_event {
                self.wait(SECOND);
            }
        }
    }

    /// The messages of a node's first calls arrive during later calls, whose numbers look the same or older in one byte.
    pub fn old_messages_after_wraparound(&mut self, distance: u64) {
        const PERIOD: u64 = 8 * LATENCY;
        const HELD: u64 = 4;
        let node = self.call_any();
        self.wait(PERIOD);
        let start = self.now();
        // There is one extra period, in which the others move on without the node.
        self.hold_messages((distance + 1) * PERIOD);
        for period in 0..=distance + HELD {
            if period == HELD {
                self.end_outages();
            }
            if period == distance {
                self.cut(vec![node], self.others(node), false);
                for other in self.others(node) {
                    self.call(other);
                }
            } else {
                if period == distance + 1 {
                    self.end_outages();
                    if distance == 256 && self.random.chance(0.8) {
                        // It hears the old answers, but cannot ask for new ones.
                        self.cut(vec![node], self.others(node), true);
                    }
                }
                self.call(node);
            }
            let left = (start + (period + 1) * PERIOD).saturating_sub(self.now());
            self.wait(left);
        }
    }
}
