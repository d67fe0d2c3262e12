//! Treats a run in progress as one of many states: it can be stored, compared, and continued with any pending event.

use std::any::Any;
use std::rc::Rc;

use formats::order::OrderBy;

use super::calls::Clients;
use super::lateness::Lateness;
use super::meter::Meter;
use super::queue::{Event, Place, Queue};
use super::{Actor, Slot, Standing, Status, Weather, World};
use crate::basics::random::{combine, mix};
use crate::plan::{MessageKey, TimerKey};
use crate::{NodeId, Time};

/// How to copy and hash nodes of one type. The event loop does not know the type, so the code that does provides these
/// functions.
#[derive(Clone, Copy)]
pub(crate) struct Copying {
    pub copy: fn(&dyn Any) -> Box<dyn Actor>,
    pub hash: fn(&dyn Any) -> u64,
}

/// A run at one point in time, which can be continued more than once. Parts that a step did not change are shared with
/// the previous state.
pub(crate) struct State {
    slots: Vec<Rc<Kept>>,
    queue: Queue,
    clients: Rc<Clients>,
    now: u64,
    timers: u32,
    fingerprint: u64,
    messages: u64,
    calls_changed: u64,
}

/// A node at one point in time, with a hash of its complete state.
struct Kept {
    slot: Slot,
    digest: u64,
}

/// A pending event, with everything that is needed to choose one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pending {
    Message {
        from: NodeId,
        to: NodeId,
        contents: u64,
        traced: u32,
    },
    Timer {
        node: NodeId,
        id: u32,
    },
    Call {
        call: usize,
        node: NodeId,
    },
    /// A client stops waiting for an answer.
    GivingUp,
}

impl Pending {
    /// Returns the node at which the event happens.
    pub fn node(self) -> Option<NodeId> {
        match self {
            Pending::Message { to: node, .. }
            | Pending::Timer { node, .. }
            | Pending::Call { node, .. } => Some(node),
            Pending::GivingUp => None,
        }
    }
}

impl State {
    /// Returns a hash of a node's complete state.
    pub fn digest_of(&self, node: NodeId) -> u64 {
        self.slots[node.index()].digest
    }
}

impl World {
    /// Stores the current state. `before` is the state from which this run continued, and the node that the step since
    /// then affected, if any. That node goes back to `before`, which saves a copy.
    pub fn keep(&mut self, copying: Copying, before: Option<(&State, Option<NodeId>)>) -> State {
        let slots = self.slots.iter_mut().enumerate().map(|(index, slot)| {
            let slot = match before {
                None => slot.copy(copying),
                Some((state, Some(touched))) if touched.index() == index => {
                    let mut slot = std::mem::replace(slot, state.slots[index].slot.copy(copying));
                    slot.own.actions = Vec::new();
                    slot
                }
                Some((state, _)) => return Rc::clone(&state.slots[index]),
            };
            let digest = slot.digest(copying);
            Rc::new(Kept { slot, digest })
        });
        State {
            slots: slots.collect(),
            queue: self.queue.clone(),
            clients: match before {
                Some((state, _)) if state.calls_changed == self.calls_changed => {
                    Rc::clone(&state.clients)
                }
                _ => Rc::new(self.clients.clone()),
            },
            now: self.now,
            timers: self.timers,
            fingerprint: self.fingerprint,
            messages: self.messages,
            calls_changed: self.calls_changed,
        }
    }

    /// Goes back to a state, whatever happened since.
    pub fn go_back(&mut self, state: &State, copying: Copying) {
        for (slot, kept) in self.slots.iter_mut().zip(&state.slots) {
            *slot = kept.slot.copy(copying);
        }
        self.network.weather = Weather::Calm;
        self.network.mend_all();
        self.standing = Standing::default();
        self.lateness = None;
        self.paused = 0;
        self.events = 0;
        self.meter = Meter::start();
        // Invalidate this, because the calls of another state may have changed the same number of times.
        self.calls_changed = u64::MAX;
        self.step_back(state, copying, None);
    }

    /// Goes from one state, which the run is in, to another. Neighbors in a search share most of their parts.
    pub fn switch(&mut self, from: &State, to: &State, copying: Copying) {
        for (slot, (from, to)) in self.slots.iter_mut().zip(from.slots.iter().zip(&to.slots)) {
            if !Rc::ptr_eq(from, to) {
                *slot = to.slot.copy(copying);
            }
        }
        if !Rc::ptr_eq(&from.clients, &to.clients) {
            self.calls_changed = u64::MAX;
        }
        self.step_back(to, copying, None);
    }

    /// Goes back to the state before the latest step, which affected one node or none.
    pub fn step_back(&mut self, state: &State, copying: Copying, touched: Option<NodeId>) {
        if let Some(node) = touched {
            self.slots[node.index()] = state.slots[node.index()].slot.copy(copying);
        }
        self.queue.clone_from(&state.queue);
        if self.calls_changed != state.calls_changed {
            self.clients.clone_from(&state.clients);
        }
        self.now = state.now;
        self.timers = state.timers;
        self.fingerprint = state.fingerprint;
        self.messages = state.messages;
        self.calls_changed = state.calls_changed;
        self.inside = None;
    }

    /// Returns whether the latest step, which delivered a message to this node, changed nothing except that the message
    /// is gone.
    pub fn did_nothing(&self, node: NodeId, before: &State, copying: Copying) -> bool {
        let kept = &before.slots[node.index()];
        (self.messages, self.calls_changed) == (before.messages, before.calls_changed)
            && self.slots[node.index()].digest(copying) == kept.digest
    }

    /// Returns a hash of everything that the future of the run depends on, and of nothing else: not of the time, and
    /// not of the path to this state. Among a million states, the probability that any two have the same hash is about
    /// 10⁻⁷. It is a sum, so that the change of one part does not depend on the others.
    pub fn digest(&self, copying: Copying, before: Option<(&State, Option<NodeId>)>) -> u64 {
        let slots = self
            .slots
            .iter()
            .enumerate()
            .fold(0_u64, |sum, (index, slot)| {
                let slot = match before {
                    Some((state, touched)) if touched != Some(NodeId::new(index)) => {
                        state.slots[index].digest
                    }
                    _ => slot.digest(copying),
                };
                sum.wrapping_add(slot)
            });
        // The order in which two messages were sent makes no difference to what can happen to them.
        let messages = self
            .queue
            .waiting()
            .fold(0_u64, |sum, (_, event)| match event {
                Event::Deliver(delivery) => {
                    let link = (delivery.from.index() as u64) << 32 | delivery.to.index() as u64;
                    sum.wrapping_add(mix(combine(delivery.contents, link)))
                }
                _ => sum,
            });
        slots
            .wrapping_add(messages)
            .wrapping_add(self.digest_of_calls())
    }

    /// Returns a hash of everything about the calls that a check can see: which were made, the outcome of each, and
    /// which had been answered before which others began.
    pub fn digest_of_calls(&self) -> u64 {
        let calls = self.calls();
        calls.iter().fold(0, |digest, call| {
            let status = match &call.status {
                Status::Pending => 1,
                Status::Unreachable => 2,
                Status::Unknown => 3,
                Status::Answered { response, .. } => combine(4, response.fingerprint()),
            };
            let before = call.called.map_or(0, |called| {
                let others = calls.iter().enumerate();
                others.fold(1, |before, (index, other)| match &other.status {
                    Status::Answered { at, .. } if *at < called => combine(before, index as u64),
                    _ => before,
                })
            });
            combine(digest, combine(status, before))
        })
    }

    /// Returns the events that can happen next, in the order in which they would happen by themselves.
    pub fn pending(&self) -> Vec<(Place, Pending)> {
        let waiting = self.queue.waiting();
        let mut pending = Vec::with_capacity(waiting.size_hint().0);
        waiting.for_each(|(place, event)| {
            pending.extend(self.choice(event).map(|event| (place, event)))
        });
        pending.order_by_key(|(place, _)| *place);
        pending
    }

    /// Returns the event with this number, if it is still pending.
    pub fn waiting(&self, sequence: u64) -> Option<(Place, Pending)> {
        let mut waiting = self.queue.waiting();
        let (place, event) = waiting.find(|(place, _)| place.sequence == sequence)?;
        Some((place, self.choice(event)?))
    }

    /// Returns the first client that gives up by then.
    pub fn next_giving_up(&self, until: u64) -> Option<Place> {
        let waiting = self.queue.waiting();
        let giving_up = waiting.filter(|(place, event)| {
            place.at <= until
                && matches!(event, Event::GiveUp { .. })
                && self.choice(event).is_some()
        });
        giving_up.map(|(place, _)| place).min()
    }

    pub(super) fn choice(&self, event: &Event) -> Option<Pending> {
        match event {
            Event::Deliver(delivery) => Some(Pending::Message {
                from: delivery.from,
                to: delivery.to,
                contents: delivery.contents,
                traced: delivery.traced,
            }),
            Event::Timer { node, id } => {
                // A timer that was canceled or replaced in the meantime has no effect.
                let running = &self.slots[node.index()].timers;
                let (node, id) = (*node, *id);
                running
                    .iter()
                    .any(|timer| timer.id == id)
                    .then_some(Pending::Timer { node, id })
            }
            Event::Ask { call } => Some(Pending::Call {
                call: *call,
                node: self.calls()[*call].node,
            }),
            Event::GiveUp { call } => {
                matches!(self.calls()[*call].status, Status::Pending).then_some(Pending::GivingUp)
            }
            Event::Begin { .. } | Event::End { .. } | Event::Restart { .. } => None,
            // A scenario with connections cannot be explored.
            Event::Arrive { .. } | Event::Disconnect { .. } => None,
        }
    }

    /// Returns whether this timer can be the next one to fire on its node. A timer that was set earlier, for the same
    /// time or less, fires earlier, however fast or slow the clock is.
    pub fn may_fire(&self, node: NodeId, id: u32) -> bool {
        let timers = &self.slots[node.index()].timers;
        let this = timers.iter().find(|timer| timer.id == id);
        this.is_some_and(|this| {
            let mut others = timers.iter();
            others.all(|other| other.id >= id || other.after > this.after)
        })
    }

    /// Returns how many of a node's running timers were set before this one.
    pub fn timers_before(&self, node: NodeId, id: u32) -> u64 {
        let timers = self.slots[node.index()].timers.iter();
        timers.filter(|other| other.id < id).count() as u64
    }

    /// Returns whether a node has read its clock since the run last went back.
    pub fn has_read_clock(&self, node: NodeId) -> bool {
        self.slots[node.index()].own.has_read_clock.get()
    }

    /// Makes a pending event happen at `at`.
    pub fn happen(&mut self, sequence: u64, at: u64) {
        if let Some((_, event)) = self.queue.take(sequence) {
            self.now = self.now.max(at);
            self.handle(event);
        }
    }

    /// Postpones a pending event until `at`.
    pub fn postpone(&mut self, sequence: u64, at: u64) {
        if let Some((_, event)) = self.queue.take(sequence) {
            self.queue.push(at, event);
        }
    }

    /// Loses a message in flight.
    pub fn lose(&mut self, sequence: u64) {
        self.queue.take(sequence);
    }

    /// Duplicates a message in flight. Returns the number of the duplicate.
    pub fn double(&mut self, sequence: u64) -> Option<u64> {
        self.queue.double(sequence)
    }

    /// Returns whether a call was answered at this very moment.
    pub fn has_just_answered(&self) -> bool {
        let now = Time::from_micros(self.now);
        let mut calls = self.calls().iter();
        calls.any(|call| matches!(call.status, Status::Answered { at, .. } if at == now))
    }

    /// Returns whether a crash of this node could lose any of its writes.
    pub fn has_unsynced(&self, node: NodeId) -> bool {
        self.slots[node.index()].own.disk.has_unsynced()
    }

    /// Starts to give keys to timers, which distinguish equal ones.
    pub fn name_timers(&mut self) {
        self.lateness = Some(Lateness::default());
    }

    /// Returns the key of a timer, if timers have keys.
    pub fn timer_key(&self, id: u32) -> Option<TimerKey> {
        self.lateness.as_ref()?.keys.get(&id).copied()
    }

    /// Returns the key of a message, if a trace is recorded.
    pub fn message_key(&self, traced: u32) -> Option<MessageKey> {
        let (key, _) = self.keys.iter().find(|(_, index)| *index == traced)?;
        Some(*key)
    }
}

impl Slot {
    fn copy(&self, copying: Copying) -> Slot {
        let actor = self.actor.as_ref();
        Slot {
            actor: actor.map(|actor| (copying.copy)(actor.node())),
            own: self.own.fork(),
            timers: self.timers.clone(),
            paused: None,
            clock: self.clock,
            doomed: None,
            synced: self.synced,
        }
    }

    fn digest(&self, copying: Copying) -> u64 {
        let node = self
            .actor
            .as_ref()
            .map_or(0, |actor| combine(1, (copying.hash)(actor.node())));
        // Timers are hashed in the order in which they were set, because it decides which can fire first. Equal timers
        // have the same handle, because the store of an explored run keeps all values.
        let mut timers: Vec<_> = self.timers.iter().collect();
        timers.order_by_key(|timer| timer.id);
        let timers = timers.into_iter().fold(0, |digest, timer| {
            combine(digest, combine(timer.timer.number(), timer.after))
        });
        let disk = self.own.disk.digest();
        combine(
            combine(combine(node, self.own.id.index() as u64), timers),
            combine(disk, self.own.random.digest()),
        )
    }
}
