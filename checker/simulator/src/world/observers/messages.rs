//! What observers learn about messages and timers.

use std::ops::Range;

use super::{Observers, Position, Tag, TargetKey, Targets};
use crate::NodeId;
use crate::node::store::Handle;
use crate::plan::{Fault, MessageKey, TimerKey};
use crate::trace::{EventKind, Fate};
use crate::world::nodes::{Callback, Nodes};
use crate::world::scheduler::{Delivery, Scheduler, UNTRACED};

impl Observers {
    /// Records the targets that faults hit, and those in these positions.
    pub fn watch_targets(&mut self, watched: Vec<Position>) {
        self.targets = Some(Box::new(Targets::watching(watched)));
    }

    pub fn take_targets(&mut self) -> Option<Box<Targets>> {
        self.targets.take()
    }

    /// Returns the keys of the messages in the trace, with their indices there.
    pub fn keys(&self) -> &[(MessageKey, u32)] {
        &self.keys
    }

    pub fn take_keys(&mut self) -> Vec<(MessageKey, u32)> {
        std::mem::take(&mut self.keys)
    }

    /// Returns the key of a message, if a trace is recorded.
    pub fn message_key(&self, traced: u32) -> Option<MessageKey> {
        let (key, _) = self.keys().iter().find(|(_, index)| *index == traced)?;
        Some(*key)
    }

    /// Returns whether any observer needs the key of every message, even of one without a fault.
    #[inline(always)]
    pub fn need_keys(&self) -> bool {
        self.recorder.is_some()
            || self.eventful.is_some()
            || self.sightings.is_some()
            || self.targets.is_some()
    }

    #[inline(always)]
    pub fn message_is_sent(&mut self, to: NodeId, contents: u64, now: u64) {
        self.imprint(Tag::Send, to, contents, now);
    }

    /// Reports a message that a fault could hit. One on a connection has no time.
    #[inline(always)]
    pub fn message_has_key(&mut self, key: MessageKey, sent_at: Option<u64>) {
        if let Some(eventful) = &mut self.eventful {
            eventful.messages.push(key);
            eventful.sent_at.extend(sent_at);
        }
    }

    /// Reports a message that the network has taken, for later faults to aim at.
    #[inline(always)]
    pub fn message_is_in_flight(
        &mut self,
        key: MessageKey,
        message: Handle,
        scheduler: &Scheduler,
    ) {
        if let Some(sightings) = &mut self.sightings {
            sightings.add_send(key, message, scheduler);
        }
    }

    /// Reports whether a fault hits a message between these two slots. Returns its index in the trace.
    #[inline(always)]
    pub fn message_is_treated(
        &mut self,
        key: MessageKey,
        ends: [NodeId; 2],
        message: Handle,
        is_hit: bool,
        scheduler: &Scheduler,
    ) -> u32 {
        if let Some(targets) = &mut self.targets {
            targets.add(TargetKey::Message(key), message, is_hit, scheduler);
        }
        let traced = self.trace_message(ends, message, is_hit, scheduler);
        if traced != UNTRACED {
            self.keys.push((key, traced));
        }
        traced
    }

    /// Adds a message to the trace, if there is one with room for it. Returns its index there.
    #[inline(always)]
    pub fn trace_message(
        &mut self,
        [from, to]: [NodeId; 2],
        message: Handle,
        is_hit: bool,
        scheduler: &Scheduler,
    ) -> u32 {
        match &mut self.recorder {
            Some(recorder) if recorder.takes_message(is_hit) => {
                let contents = scheduler.store.show_message(message);
                let label = scheduler.store.label_message(message);
                recorder.message(from, to, scheduler.time(), contents, label) as u32
            }
            _ => UNTRACED,
        }
    }

    /// Adds the duplicate of a message to the trace, if the message is there. Returns its index.
    #[inline(always)]
    pub fn trace_duplicate(&mut self, original: u32, after: u64) -> u32 {
        match &mut self.recorder {
            Some(recorder) if original != UNTRACED => {
                recorder.copy(original as usize, after) as u32
            }
            _ => UNTRACED,
        }
    }

    /// Records how late a message is, unless it is on time.
    #[inline(always)]
    pub fn set_delay(&mut self, traced: u32, delay: u64) {
        if delay > 0
            && let Some(message) = self.recorder.as_mut().and_then(|it| it.message_mut(traced))
        {
            message.delayed = Some(delay);
        }
    }

    pub fn set_fate(&mut self, traced: u32, fate: Fate) {
        if let Some(message) = self.recorder.as_mut().and_then(|it| it.message_mut(traced)) {
            message.fate = fate;
        }
    }

    /// Reports a time in which a message or a timer had a fault. Deadlines do not count it.
    #[inline]
    pub fn add_unreliable(&mut self, during: Range<u64>) {
        if let Some(log) = &mut self.fault_log {
            log.add_unreliable(during);
        }
    }

    /// Reports that `on_message` is about to run.
    #[inline(always)]
    pub fn message_arrives(&mut self, delivery: Delivery, nodes: &Nodes, scheduler: &Scheduler) {
        let Delivery {
            from, to, message, ..
        } = delivery;
        if self.recorder.is_some() {
            self.trace_arrival(to, delivery.traced, nodes, scheduler);
        }
        self.imprint(Tag::Delivery, to, delivery.contents, scheduler.now());
        if let Some(sightings) = &mut self.sightings {
            sightings.add_delivery(from, message, scheduler);
        }
        if self.journal.is_some() {
            let shown = scheduler.store.show_message(message);
            let with = format!("{shown} from {}", nodes.name(from));
            self.announce(nodes.name(to), Callback::Message, &with, scheduler.time());
        }
    }

    #[cold]
    fn trace_arrival(&mut self, node: NodeId, traced: u32, nodes: &Nodes, scheduler: &Scheduler) {
        if traced != UNTRACED {
            self.set_fate(traced, Fate::Delivered(scheduler.time()));
            let message = traced as usize;
            self.note(Some(node), EventKind::Deliver { message }, nodes, scheduler);
        } else if let Some(recorder) = &mut self.recorder {
            // The trace had no room for the message, so it leaves out the callback, too.
            recorder.reach(scheduler.events(), scheduler.now());
            recorder.miss(node);
        }
    }

    /// Reports a timer that is being set, and how late it will fire.
    pub fn timer_has_key(
        &mut self,
        key: TimerKey,
        timer: Handle,
        extra: u64,
        scheduler: &Scheduler,
    ) {
        if extra > 0 {
            self.history
                .add_if_listed(|| Fault::Late { timer: key, extra });
        }
        if let Some(targets) = &mut self.targets {
            targets.add(TargetKey::Timer(key), timer, extra > 0, scheduler);
        }
    }

    /// Reports that `on_timer` is about to run.
    #[inline(always)]
    pub fn timer_fires(
        &mut self,
        node: NodeId,
        timer: Handle,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        if self.recorder.is_some() {
            let timer = scheduler.store.show_timer(timer);
            self.note(Some(node), EventKind::Timer { timer }, nodes, scheduler);
        }
        self.imprint(Tag::Timer, node, 0, scheduler.now());
        if self.journal.is_some() {
            let timer = &scheduler.store.show_timer(timer);
            self.announce(nodes.name(node), Callback::Timer, timer, scheduler.time());
        }
    }
}
