//! Runs without a script: a short history, then steady trains of requests, and a few faults that overlap them.
//!
//! No number here comes from a known bug. Each count, pace and duration is drawn across all the scales that the contract
//! allows, because a design can have its timeouts and the sizes of its tables anywhere among them.
//!
//! These are the nemesis's only runs with simultaneous calls or slow links. Up to 64 calls, every
//! scale is equally likely, and each doubling beyond that is half as likely as the one before. With
//! `max_rate`, about one in eight keeps up the highest rate.

use super::trains::Train;
use super::{MS, Nemesis};
use crate::NodeId;
use crate::world::LATENCY;

/// Up to this many calls, all scales are equally likely.
const COMMON_CALLS: u64 = 64;

impl Nemesis<'_> {
    pub(super) fn generated(&mut self) {
        self.begin();

        // Starvation shows only if the load outlasts every deadline.
        let outlasting = self.limits.longest_deadline * 5 / 4;
        let length = if self.random.chance(0.6) {
            outlasting
        } else {
            self.random.at_any_scale(5 * LATENCY, outlasting)
        };
        let mut trains = match self.limits.shortest_period {
            Some(period) if length == outlasting && self.random.chance(0.2) => {
                self.draw_fastest_trains(period)
            }
            _ => self.draw_trains(length),
        };

        // The trains begin during the first fault, or before it.
        let faults = *self.random.pick(&[0, 1, 1, 1, 2, 3]);
        if faults == 0 || self.random.chance(0.5) {
            self.start_trains(&mut trains);
        }
        for _ in 0..faults {
            let node = self.await_moment(length / faults);
            let duration = self.begin_any_fault(node, length);
            self.start_trains(&mut trains);
            self.call_any();
            self.wait(duration);
            if self.random.chance(0.8) {
                self.end_outages();
            }
        }

        self.wait(length);
        self.trains.clear();
        self.read_all();
    }

    /// Draws trains that together make any allowed number of calls in this time.
    fn draw_trains(&mut self, length: u64) -> Vec<Train> {
        let calls = self.draw_count();
        self.size = calls as usize;

        let mut nodes = self.nodes.clone();
        if self.random.chance(0.6) {
            nodes = vec![self.call_any()];
        }
        let together = *self.random.pick(&[1, 1, 1, 1, 2, 3]);
        let per_beat = (nodes.len() * together) as u64;
        let period = (length * per_beat).div_ceil(calls);
        // Round periods keep their phase to the nodes' timers.
        let period = period.next_multiple_of(*self.random.pick(&[1, MS]));
        self.trains_to(nodes, period, together)
    }

    /// Draws a number of calls. A run with twice as many takes at least twice as long, so large ones get rarer as they grow.
    fn draw_count(&mut self) -> u64 {
        let mut most = COMMON_CALLS;
        while most < self.limits.requests as u64 && self.random.chance(0.5) {
            most *= 2;
        }
        self.random
            .at_any_scale(4, most.min(self.limits.requests as u64))
    }

    /// Draws trains to all nodes that keep up the contract's highest rate.
    fn draw_fastest_trains(&mut self, period: u64) -> Vec<Train> {
        self.size = self.limits.requests;
        let mut trains = self.trains_to(self.nodes.clone(), period, 1);
        // Requests without a limit may have to be more frequent, to keep up with those that have one.
        for train in &mut trains {
            train.together = *self.random.pick(&[1, 3]);
        }
        trains
    }

    fn trains_to(&mut self, nodes: Vec<NodeId>, period: u64, together: usize) -> Vec<Train> {
        let is_uniform = self.random.chance(0.7);
        let mut trains = Vec::new();
        for node in nodes {
            let example = self.draw_request(node, None).filter(|_| is_uniform);
            trains.push(Train {
                node,
                next: 0,
                period,
                together,
                shape: example.map(|request| request.shape()),
            });
        }
        trains
    }

    fn start_trains(&mut self, trains: &mut Vec<Train>) {
        for mut train in trains.drain(..) {
            train.next = self.now() + self.random.below(train.period);
            self.trains.push(train);
        }
    }

    /// Waits for a rare callback, or for any part of this time. Returns a node for the next fault.
    fn await_moment(&mut self, longest: u64) -> NodeId {
        let length = self.random.at_any_scale(LATENCY / 2, longest);
        let odds = *self.random.pick(&[0.0, 0.3]);
        let node = self.run_for(length, odds);
        node.unwrap_or_else(|| self.any_node())
    }

    /// Begins a fault whose effect lasts for any part of `length`. Returns when to end it.
    fn begin_any_fault(&mut self, node: NodeId, length: u64) -> u64 {
        let duration = self.random.at_any_scale(2 * LATENCY, length);
        match self.random.below(8) {
            0..2 => self.lose(node),
            2..5 => self.strike(node),
            5 => self.crash_at_sync(node),
            _ => {
                // Only a few messages are held, but for as long as any other fault lasts.
                let age = *self.random.pick(&[duration, length]);
                self.hold_messages(age);
                return self.random.at_any_scale(2 * LATENCY, 16 * LATENCY);
            }
        }
        duration
    }
}
