//! The network: it carries each message to its receiver, unless a fault or a partition stops it.

mod connections;
mod copies;
mod held;
mod partitions;
mod slow_links;

pub(super) use copies::Copies;
pub(crate) use held::MessageFilter;
pub(super) use partitions::SCRIPTED;

use self::connections::{Connections, Received};
use self::held::Held;
use self::partitions::Partitions;
use self::slow_links::SlowLinks;
use super::nodes::Nodes;
use super::observers::{Kinds, Observers};
use super::scheduler::{Delivery, Event, LATENCY, LOOPBACK, Line, Scheduler};
use super::weather::{Treatment, Weather};
use crate::NodeId;
use crate::node::store::Handle;
use crate::plan::MessageKey;
use crate::trace::Fate;

/// The links between the nodes, and their faults.
///
/// Invariant: every message that is sent, and every duplicate, is delivered once or dropped from the
/// store, unless the run ends first. A message from a node to itself has no faults.
pub(crate) struct Network {
    weather: Weather,
    copies: Copies,
    pub(super) partitions: Partitions,
    pub slow_links: SlowLinks,
    connections: Connections,
    held: Option<Box<Held>>,
    /// Messages to nodes below this index go straight to their slots. It is 0 with liars or connections, so one comparison
    /// finds those, and receivers that do not exist.
    plain_receivers: usize,
    messages: u64,
    /// How many of those a node sent to itself.
    messages_to_self: u64,
}

/// The way of a message from one slot to another.
struct Route {
    from: NodeId,
    /// The two ends in the message's key.
    link: [NodeId; 2],
}

/// The callback that the arrival of a segment causes.
pub(super) enum Arrival {
    Message(Delivery),
    /// The receiver learns that this connection is broken.
    Break(u32),
}

impl Network {
    pub(super) fn new(nodes: usize, weather: Weather, copies: Copies) -> Network {
        Network {
            weather,
            copies,
            partitions: Partitions::default(),
            slow_links: SlowLinks::default(),
            connections: Connections::default(),
            held: None,
            plain_receivers: nodes,
            messages: 0,
            messages_to_self: 0,
        }
    }

    /// Returns the memory of the counts, for the next run.
    pub(super) fn take_copies(&mut self) -> Copies {
        let mut copies = std::mem::take(&mut self.copies);
        copies.clear();
        copies
    }

    /// Returns the number of messages that were sent.
    #[inline]
    pub fn messages(&self) -> u64 {
        self.messages
    }

    pub fn messages_between_nodes(&self) -> u64 {
        self.messages - self.messages_to_self
    }

    /// Goes back to an earlier number of messages, for an exploration.
    pub(super) fn rewind(&mut self, messages: u64) {
        self.messages = messages;
    }

    /// Sets what happens to the messages that are sent from now on.
    pub fn set_weather(&mut self, weather: Weather) {
        self.weather = weather;
    }

    /// Sends all messages between this many nodes over connections. A node learns of a break within
    /// `notice` microseconds.
    pub fn use_connections(&mut self, nodes: usize, notice: u64) {
        self.connections = Connections::new(nodes, notice);
        self.plain_receivers = 0;
    }

    pub fn uses_connections(&self) -> bool {
        self.connections.are_used()
    }

    /// Prepares for the messages of a liar, and for those of its second copy if that is new.
    pub(super) fn add_liar(&mut self, id: NodeId, twin: Option<NodeId>) {
        self.plain_receivers = 0;
        if let Some(twin) = twin {
            self.partitions.pair(id, twin);
        }
    }

    /// Sends a message. Its `from` is the sender's slot.
    #[inline(always)]
    pub(super) fn send(
        &mut self,
        delivery: Delivery,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let Delivery {
            from,
            to,
            message,
            contents,
            ..
        } = delivery;
        if to.index() < self.plain_receivers {
            let route = Route {
                from,
                link: [from, to],
            };
            self.transmit(route, delivery, scheduler, observers);
        } else if to.index() >= nodes.count() {
            scheduler.store.drop_message(message);
        } else if self.connections.are_used() && to != from {
            self.send_on_connection(from, to, message, contents, scheduler, observers);
        } else {
            self.send_to_listeners([from, to], message, contents, nodes, scheduler, observers);
        }
    }

    /// Sends a message from the slot `from` to every copy of `to` that hears it.
    #[cold]
    #[inline(never)]
    fn send_to_listeners(
        &mut self,
        [from, to]: [NodeId; 2],
        message: Handle,
        contents: u64,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let sender = nodes[from].own.id;
        for to in nodes
            .liars
            .listeners(from, sender, to)
            .into_iter()
            .flatten()
        {
            let link = [from, to].map(|slot| nodes.in_keys(slot));
            let copy = scheduler.store.copy_message(message);
            let delivery = Delivery::new(sender, to, copy, contents);
            self.transmit(Route { from, link }, delivery, scheduler, observers);
        }
        scheduler.store.drop_message(message);
    }

    /// Decides what happens to a message, and schedules its arrival. The two early returns spare most
    /// messages the rest.
    #[inline(always)]
    fn transmit(
        &mut self,
        route: Route,
        mut delivery: Delivery,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let Route { from, link } = route;
        let Delivery {
            to,
            message,
            contents,
            ..
        } = delivery;
        self.messages += 1;
        observers.message_is_sent(to, contents, scheduler.now());
        if from == to {
            self.messages_to_self += 1;
            delivery.traced = observers.trace_message([from, to], message, false, scheduler);
            return scheduler.push_after(LOOPBACK, Event::Deliver(delivery));
        }

        let is_plain =
            !observers.need_keys() && self.partitions.is_empty() && self.slow_links.is_empty();
        if is_plain && matches!(self.weather, Weather::Calm) {
            // In this case, it does not matter which of several equal messages this is.
            return send_on_time(delivery, scheduler);
        }

        let key = self.key(link[0], link[1], contents);
        let mut treatment = self.weather.treatment(key);
        if scheduler.has_detour() {
            treatment = confine(treatment, scheduler);
        }
        if is_plain && !treatment.is_fault() && self.held.is_none() {
            return send_on_time(delivery, scheduler);
        }

        observers.message_has_key(key, Some(scheduler.now()));
        delivery.traced =
            observers.message_is_treated(key, [from, to], message, treatment.is_fault(), scheduler);
        observers.history.hit_message(key, treatment);
        self.apply(treatment, from, key, delivery, scheduler, observers);
    }

    /// Loses, delays or duplicates a message from the slot `from`, as its treatment and its link demand.
    #[inline(always)]
    fn apply(
        &mut self,
        treatment: Treatment,
        from: NodeId,
        key: MessageKey,
        delivery: Delivery,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let now = scheduler.now();
        let slowness = self.slow_links.extra(from, delivery.to);
        let usual_arrival = now + LATENCY.saturating_add(slowness);
        if treatment.is_fault() || slowness > self.slow_links.tolerated {
            // A plan does not list the delay of a lost message.
            let extra = if treatment.lost {
                0
            } else {
                treatment.longest_delay()
            };
            observers.add_unreliable(now..usual_arrival + extra);
        }

        if treatment.lost {
            return discard(delivery, Fate::Lost, scheduler, observers);
        }
        if self.partitions.is_cut(from, delivery.to) {
            return discard(delivery, Fate::Cut(scheduler.time()), scheduler, observers);
        }

        let at = usual_arrival + treatment.delay;
        match &mut self.held {
            Some(held) => held.track(key, at),
            None => observers.message_is_in_flight(key, delivery.message, scheduler),
        }
        let lateness = treatment.delay + self.slow_links.unexplained(slowness);
        observers.set_delay(delivery.traced, lateness);
        if treatment.delay == 0 && slowness == 0 {
            scheduler
                .queue
                .push_in_line(Line::Messages, at, Event::Deliver(delivery));
        } else {
            scheduler.queue.push(at, Event::Deliver(delivery));
        }

        if let Some(after) = treatment.copy_after {
            let duplicate = Delivery {
                message: scheduler.store.copy_message(delivery.message),
                traced: observers.trace_duplicate(delivery.traced, after),
                passes_cuts: scheduler.has_detour(),
                ..delivery
            };
            scheduler
                .queue
                .push(usual_arrival + after, Event::Deliver(duplicate));
        }
    }

    /// Returns the key of the next message with these contents on this link.
    #[inline(always)]
    fn key(&mut self, from: NodeId, to: NodeId, contents: u64) -> MessageKey {
        // The contents are already a hash, so one multiplication is enough to mix in the link.
        let link = (from.index() as u64) << 16 | to.index() as u64 | 1 << 32;
        let copy = self
            .copies
            .count(contents ^ link.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        MessageKey {
            from,
            to,
            contents,
            copy,
        }
    }

    #[inline(never)]
    fn send_on_connection(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: Handle,
        contents: u64,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        self.messages += 1;
        observers.message_is_sent(to, contents, scheduler.now());
        let key = self.key(from, to, contents);
        observers.message_has_key(key, None);
        observers.message_is_in_flight(key, message, scheduler);

        let mut treatment = self.weather.treatment(key);
        // The connection discards a duplicate, but the scenario has had its declared fault.
        if treatment.copy_after.take().is_some() {
            observers.history.add_kind(Kinds::DUPLICATION);
        }
        treatment = confine(treatment, scheduler);
        // A plan does not list the delay of a lost message.
        if treatment.lost {
            treatment.delay = 0;
        }

        let ends = [from, to];
        let mut delivery = Delivery::new(from, to, message, contents);
        observers.history.hit_message(key, treatment);
        delivery.traced =
            observers.message_is_treated(key, ends, message, treatment.is_fault(), scheduler);
        observers.set_delay(delivery.traced, treatment.delay);

        let slowness = self.slow_links.extra(from, to);
        let due = (scheduler.now() + LATENCY)
            .saturating_add(slowness)
            .saturating_add(treatment.delay);
        if treatment.is_fault() || slowness > self.slow_links.tolerated {
            observers.add_unreliable(scheduler.now()..due);
        }

        if self.connections.is_broken(from, to) {
            return discard(delivery, Fate::Lost, scheduler, observers);
        }
        let carried = if treatment.lost {
            discard(delivery, Fate::Lost, scheduler, observers);
            None
        } else if self.partitions.is_cut(from, to) {
            discard(delivery, Fate::Cut(scheduler.time()), scheduler, observers);
            None
        } else {
            Some(delivery)
        };
        self.connections
            .enqueue(ends, due, carried, scheduler, observers);
    }

    /// Returns whether a message reaches its receiver now. If it does not, this discards it.
    #[inline(always)]
    pub(super) fn admit(
        &self,
        delivery: Delivery,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) -> bool {
        let fate = if self.partitions.is_cut(delivery.from, delivery.to) && !delivery.passes_cuts {
            Fate::Cut(scheduler.time())
        } else if !nodes[delivery.to].is_up() {
            Fate::NodeDown(scheduler.time())
        } else {
            return true;
        };
        discard(delivery, fate, scheduler, observers);
        false
    }

    /// Lets the oldest segment of a connection arrive. `seed` decides when the nodes notice a break.
    pub(super) fn arrive(
        &mut self,
        [from, to]: [NodeId; 2],
        seed: u64,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) -> Option<Arrival> {
        let is_reachable = nodes.is_up(to) && !self.partitions.is_cut(from, to);
        match self
            .connections
            .receive(from, to, is_reachable, scheduler)?
        {
            Received::Message(delivery) => Some(Arrival::Message(delivery)),
            Received::Break(connection) => Some(Arrival::Break(connection)),
            Received::Failure(connection, delivery) => {
                // A message that gets through is lost nevertheless, because its receiver has moved on.
                if let Some(delivery) = delivery
                    && self.admit(delivery, nodes, scheduler, observers)
                {
                    discard(delivery, Fate::Lost, scheduler, observers);
                }
                self.connections.break_connection(
                    [from, to],
                    connection,
                    seed,
                    scheduler,
                    observers,
                );
                None
            }
        }
    }

    /// Moves a node on from a broken connection. Returns `false` if it has moved on already.
    pub(super) fn notice_break(&mut self, node: NodeId, peer: NodeId, connection: u32) -> bool {
        self.connections.move_on(node, peer, connection)
    }

    /// Ends the connections of a node that has crashed.
    pub(super) fn close_connections(
        &mut self,
        node: NodeId,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        self.connections.close(node, scheduler, observers);
    }

    /// Filters the messages that arrive from now on, if they were sent after the first such call.
    pub fn filter_messages(&mut self, filter: MessageFilter) {
        self.held.get_or_insert_default().filter = filter;
    }

    /// Returns whether a message is on its way to the filter.
    pub fn has_messages_in_flight(&self) -> bool {
        self.held
            .as_deref()
            .is_some_and(Held::has_messages_in_flight)
    }

    /// Returns the held messages, oldest first.
    pub fn held_messages(&self) -> Vec<MessageKey> {
        self.held.as_deref().map_or_else(Vec::new, Held::keys)
    }

    /// Applies the filter to an event. Returns whether it was a message that must not arrive.
    #[inline(always)]
    pub(super) fn filter_out(
        &mut self,
        event: Event,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) -> bool {
        match &mut self.held {
            Some(held) => held.filter_out(event, scheduler, observers),
            None => false,
        }
    }

    pub(super) fn release(
        &mut self,
        key: MessageKey,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        if let Some(held) = &mut self.held {
            held.release(key, scheduler, observers);
        }
    }

    pub(super) fn lose_held(&mut self, scheduler: &mut Scheduler, observers: &mut Observers) {
        if let Some(held) = self.held.take() {
            held.lose_all(scheduler, observers);
        }
    }
}

/// Sends a message that has no fault, and that nothing records.
#[inline(always)]
fn send_on_time(delivery: Delivery, scheduler: &mut Scheduler) {
    let at = scheduler.now() + LATENCY;
    scheduler
        .queue
        .push_in_line(Line::Messages, at, Event::Deliver(delivery));
}

/// Drops a message that will not arrive, and reports why.
#[inline(always)]
fn discard(delivery: Delivery, fate: Fate, scheduler: &mut Scheduler, observers: &mut Observers) {
    if matches!(fate, Fate::Cut(_)) {
        observers.history.add_kind(Kinds::PARTITION);
    }
    observers.set_fate(delivery.traced, fate);
    scheduler.store.drop_message(delivery.message);
}

/// Keeps the faults of a detour out of the time before it, where the scenario's check does not expect them. Only a
/// duplicate can be made earlier, because it arrives later.
#[cold]
fn confine(planned: Treatment, scheduler: &mut Scheduler) -> Treatment {
    let now = scheduler.now();
    let Some(detour) = scheduler.detour_mut() else {
        return planned;
    };

    let arrival = |extra: u64| (now + LATENCY).saturating_add(extra);
    let treatment = if detour.includes(now) {
        planned
    } else {
        Treatment {
            copy_after: planned
                .copy_after
                .filter(|extra| detour.includes(arrival(*extra))),
            ..Treatment::default()
        }
    };
    if treatment.longest_delay() > 0 {
        detour.wait_for(arrival(treatment.longest_delay()));
    }
    treatment
}
