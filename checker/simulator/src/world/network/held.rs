//! Lets the nemesis decide the fate of a message only when it arrives, and deliver old ones later.
//!
//! A plan lists each of these messages as lost, delayed or duplicated.

use std::collections::VecDeque;

use crate::NodeId;
use crate::basics::random::{combine, threshold};
use crate::plan::MessageKey;
use crate::world::bits::{bit, bits};
use crate::world::observers::Observers;
use crate::world::scheduler::{Delivery, Event, LATENCY, Scheduler};
use crate::world::weather::Treatment;

/// How many messages of one shape are held for a link. Otherwise, most would be heartbeats.
const HELD_OF_A_SHAPE: usize = 2;

/// Which messages are stopped as they arrive, and which are held for later.
#[derive(Clone, Copy, Default)]
pub(crate) struct MessageFilter {
    /// No message passes between these two groups of nodes, which are sets of bits.
    sides: [u64; 2],
    /// Decides which shapes of messages the next two shares apply to.
    pub seed: u64,
    /// The share of shapes that pass between the sides anyway.
    pub passing_shapes: f64,
    /// The share of shapes that are stopped on every link.
    pub stopped_shapes: f64,
    /// Whether a stopped message is held. Otherwise, it is lost.
    pub holds_stopped: bool,
    /// Whether a copy is held of each message that passes.
    pub holds_copies: bool,
}

impl MessageFilter {
    /// Stops the messages between these groups.
    pub fn separate(&mut self, one: &[NodeId], other: &[NodeId]) {
        self.sides = [bits(one), bits(other)];
    }

    fn stops(&self, key: MessageKey, shape: u64) -> bool {
        let of_sender = combine(combine(self.seed, shape), bit(key.from));
        if of_sender < threshold(self.stopped_shapes) {
            return true;
        }

        let ends = bit(key.from) | bit(key.to);
        let crosses = self.sides.iter().all(|side| side & ends != 0);
        crosses && combine(of_sender, bit(key.to)) >= threshold(self.passing_shapes)
    }
}

/// The messages that the nemesis controls.
#[derive(Default)]
pub(super) struct Held {
    pub filter: MessageFilter,
    /// The keys of the messages in flight, and when they are due.
    in_flight: VecDeque<(MessageKey, u64)>,
    messages: Vec<HeldMessage>,
}

struct HeldMessage {
    key: MessageKey,
    shape: u64,
    /// When it was due, in microseconds.
    due: u64,
    delivery: Delivery,
    is_copy: bool,
}

impl HeldMessage {
    fn lose(&self, scheduler: &mut Scheduler, observers: &mut Observers) {
        scheduler.store.drop_message(self.delivery.message);
        let treatment = Treatment {
            lost: !self.is_copy,
            ..Treatment::default()
        };
        observers.history.hit_message(self.key, treatment);
    }

    /// Keeps deadlines from counting the time since the message was sent.
    fn report_unreliable(&self, now: u64, observers: &mut Observers) {
        observers.add_unreliable(self.due - LATENCY..now);
    }
}

impl Held {
    #[inline(never)]
    pub fn track(&mut self, key: MessageKey, due: u64) {
        self.in_flight.push_back((key, due));
    }

    pub fn has_messages_in_flight(&self) -> bool {
        !self.in_flight.is_empty()
    }

    pub fn keys(&self) -> Vec<MessageKey> {
        self.messages.iter().map(|message| message.key).collect()
    }

    /// Applies the filter to an event. Returns whether it was a message that must not arrive.
    pub fn filter_out(
        &mut self,
        event: Event,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) -> bool {
        let Event::Deliver(delivery) = event else {
            return false;
        };
        let arriving = (
            delivery.from,
            delivery.to,
            delivery.contents,
            scheduler.now(),
        );
        let mut in_flight = self.in_flight.iter();
        let index =
            in_flight.position(|(key, due)| (key.from, key.to, key.contents, *due) == arriving);
        let Some((key, due)) = index.and_then(|index| self.in_flight.remove(index)) else {
            return false;
        };

        let filter = self.filter;
        let shape = scheduler.store.shape_of_message(delivery.message);
        let is_stopped = filter.stops(key, shape);
        let mut message = HeldMessage {
            key,
            shape,
            due,
            delivery,
            is_copy: !is_stopped,
        };

        if is_stopped {
            message.report_unreliable(scheduler.now(), observers);
            if filter.holds_stopped {
                self.hold(message, scheduler, observers);
            } else {
                message.lose(scheduler, observers);
            }
        } else if filter.holds_copies {
            message.delivery.message = scheduler.store.copy_message(delivery.message);
            self.hold(message, scheduler, observers);
        }
        is_stopped
    }

    fn hold(&mut self, message: HeldMessage, scheduler: &mut Scheduler, observers: &mut Observers) {
        let kind = |message: &HeldMessage| (message.key.from, message.key.to, message.shape);
        let mut similar =
            (0..self.messages.len()).filter(|index| kind(&self.messages[*index]) == kind(&message));
        let similar: [_; HELD_OF_A_SHAPE] = std::array::from_fn(|_| similar.next());

        // Any of them may give way, so that some held messages get very old.
        let choice = combine(message.due, message.key.contents) % HELD_OF_A_SHAPE as u64;
        let is_full = similar.iter().all(Option::is_some);
        let replaced = similar[choice as usize].filter(|_| is_full);

        self.messages.push(message);
        if let Some(index) = replaced {
            self.messages.remove(index).lose(scheduler, observers);
        }
    }

    /// Lets a message arrive now, if it is still held.
    pub fn release(
        &mut self,
        key: MessageKey,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let Some(index) = self.messages.iter().position(|message| message.key == key) else {
            return;
        };
        let message = self.messages.remove(index);

        let mut treatment = Treatment::default();
        if message.is_copy {
            treatment.copy_after = Some(scheduler.now() - message.due);
        } else {
            treatment.delay = scheduler.now() - message.due;
        }
        observers.history.hit_message(key, treatment);
        message.report_unreliable(scheduler.now(), observers);
        scheduler.push_now(Event::Deliver(message.delivery));
    }

    pub fn lose_all(&self, scheduler: &mut Scheduler, observers: &mut Observers) {
        for message in &self.messages {
            message.lose(scheduler, observers);
        }
    }
}
