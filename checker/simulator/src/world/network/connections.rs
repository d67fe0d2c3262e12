//! Connections: messages between two nodes arrive in order and once, or their connection breaks.
//!
//! This changes the effect of ordinary faults, so the search, shrinking and plans need not know of it. The connections between
//! two nodes are numbered, and each node moves on to the next one when it learns of a break.

use std::collections::VecDeque;

use super::discard;
use crate::basics::random::combine;
use crate::trace::Fate;
use crate::world::observers::Observers;
use crate::world::scheduler::{Delivery, Event, LATENCY, Scheduler};
use crate::{NodeId, Random};

/// The connections of a run.
#[derive(Default)]
pub(super) struct Connections {
    /// The longest time until a node learns of a break, in microseconds.
    notice: u64,
    /// By node and peer. Empty if the run has no connections.
    ends: Vec<Vec<End>>,
}

/// One node's end of its connections with one peer.
#[derive(Clone, Default)]
struct End {
    /// The connection on which it sends.
    current: u32,
    /// All connections before this one are broken. Both ends have the same number.
    first_intact: u32,
    /// No message was sent on this connection or a later one. Both ends have the same number.
    first_unused: u32,
    /// What it has sent and has yet to arrive, in order.
    in_flight: VecDeque<Segment>,
}

#[derive(Clone, Copy)]
struct Segment {
    connection: u32,
    due: u64,
    /// `None` where the connection ends, because a message was lost or the sender crashed.
    delivery: Option<Delivery>,
}

/// What has reached the end of a connection.
pub(super) enum Received {
    /// A message on a connection that goes on.
    Message(Delivery),
    /// The receiver learns that this connection is broken, before it sees the next one.
    Break(u32),
    /// This connection has to break, and its message, if it carries one, cannot be delivered.
    Failure(u32, Option<Delivery>),
}

impl Connections {
    pub fn new(nodes: usize, notice: u64) -> Connections {
        let ends = vec![vec![End::default(); nodes]; nodes];
        Connections { notice, ends }
    }

    pub fn are_used(&self) -> bool {
        !self.ends.is_empty()
    }

    fn end(&mut self, node: NodeId, peer: NodeId) -> &mut End {
        &mut self.ends[node.index()][peer.index()]
    }

    /// Returns whether the connection on which `from` sends is broken, which it has yet to learn.
    pub fn is_broken(&mut self, from: NodeId, to: NodeId) -> bool {
        let end = self.end(from, to);
        end.current < end.first_intact
    }

    /// Sends a message, or without one, the end of the connection.
    pub fn enqueue(
        &mut self,
        [from, to]: [NodeId; 2],
        due: u64,
        delivery: Option<Delivery>,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let end = self.end(from, to);
        let connection = end.current;
        let due = end.in_flight.back().map_or(due, |last| last.due.max(due));
        end.in_flight.push_back(Segment {
            connection,
            due,
            delivery,
        });
        end.first_unused = end.first_unused.max(connection + 1);
        self.end(to, from).first_unused = end.first_unused;
        scheduler.queue.push(due, Event::Arrive { from, to });

        // A check may ask when the faults will be over before this break has happened.
        if delivery.is_none() {
            observers.add_unreliable(scheduler.now()..due.saturating_add(self.notice));
        }
    }

    /// Lets the oldest segment arrive. The event does not name a segment, because a pause can reorder events.
    pub fn receive(
        &mut self,
        from: NodeId,
        to: NodeId,
        is_reachable: bool,
        scheduler: &mut Scheduler,
    ) -> Option<Received> {
        let oldest = self.end(from, to).in_flight.front();
        let segment = *oldest.filter(|segment| segment.due <= scheduler.now())?;

        let current = self.end(to, from).current;
        if segment.connection > current && segment.delivery.is_some() && is_reachable {
            // The callback for the break is an event of its own, so the message arrives again.
            scheduler.push_now(Event::Arrive { from, to });
            return Some(Received::Break(segment.connection - 1));
        }

        self.end(from, to).in_flight.pop_front();
        let is_reset = segment.connection < current;
        Some(match segment.delivery {
            Some(delivery) if is_reachable && !is_reset => Received::Message(delivery),
            delivery => Received::Failure(segment.connection, delivery),
        })
    }

    /// Loses what is in flight on a connection, and lets both ends learn of the break. `seed` decides when.
    pub fn break_connection(
        &mut self,
        [one, other]: [NodeId; 2],
        connection: u32,
        seed: u64,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        for (node, peer) in [(one, other), (other, one)] {
            let end = self.end(node, peer);
            end.first_intact = connection + 1;
            let broken = end
                .in_flight
                .partition_point(|it| it.connection <= connection);
            let lost = Vec::from_iter(end.in_flight.drain(..broken).filter_map(|it| it.delivery));
            for delivery in lost {
                discard(delivery, Fate::Lost, scheduler, observers);
            }

            let at = scheduler
                .now()
                .saturating_add(self.time_to_notice(node, peer, connection, seed));
            observers.add_unreliable(scheduler.now()..at);
            scheduler.queue.push(
                at,
                Event::Disconnect {
                    node,
                    peer,
                    connection,
                },
            );
        }
    }

    /// Depends on nothing else that happens, so that it stays the same while a run shrinks.
    fn time_to_notice(&self, node: NodeId, peer: NodeId, connection: u32, seed: u64) -> u64 {
        let end = (node.index() as u64) << 48 | (peer.index() as u64) << 32 | u64::from(connection);
        let mut random = Random::from_seed(combine(seed, end));
        let longest = self.notice;
        let between = random.below(longest / LATENCY + 1) * LATENCY;
        *random.pick(&[0, between, between, longest])
    }

    /// Moves a node on from a broken connection. Returns `false` if it has moved on already.
    pub fn move_on(&mut self, node: NodeId, peer: NodeId, connection: u32) -> bool {
        let end = self.end(node, peer);
        if end.current > connection {
            return false;
        }
        end.current = end.first_intact.max(connection + 1);
        true
    }

    /// Ends the connections of a node that has crashed. What it has sent may still arrive.
    pub fn close(&mut self, node: NodeId, scheduler: &mut Scheduler, observers: &mut Observers) {
        for peer in (0..self.ends.len()).map(NodeId::new) {
            let end = self.end(node, peer);
            let next = end.first_unused;
            if end.first_intact.max(end.current) < next {
                end.current = next - 1;
                let due = scheduler.now() + LATENCY;
                self.enqueue([node, peer], due, None, scheduler, observers);
            }
            self.end(node, peer).current = next;
        }
    }
}
