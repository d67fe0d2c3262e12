//! Treats a run in progress as one of many states: it can be stored, compared, and continued with any pending event.

use std::rc::Rc;

use formats::order::OrderBy;

use super::clients::Clients;
use super::nodes::{Copying, Slot};
use super::scheduler::{Event, Place, Queue};
use super::{Weather, World};
use crate::NodeId;
use crate::basics::random::{combine, mix};

/// A run at one point in time, which can be continued more than once. Parts that a step did not change are shared with
/// the previous state.
pub(crate) struct State {
    slots: Vec<Rc<Kept>>,
    queue: Queue,
    clients: Rc<Clients>,
    now: u64,
    last_timer_id: u32,
    fingerprint: u64,
    messages: u64,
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
        let slots = self
            .nodes
            .slots_mut()
            .iter_mut()
            .enumerate()
            .map(|(index, slot)| {
                let slot = match before {
                    None => slot.copy(copying),
                    Some((state, Some(touched))) if touched.index() == index => {
                        let mut slot =
                            std::mem::replace(slot, state.slots[index].slot.copy(copying));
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
            queue: self.scheduler.queue.clone(),
            clients: match before {
                Some((state, _)) if state.clients.changes() == self.clients.changes() => {
                    Rc::clone(&state.clients)
                }
                _ => Rc::new(self.clients.save()),
            },
            now: self.now(),
            last_timer_id: self.nodes.last_timer_id(),
            fingerprint: self.observers.fingerprint(),
            messages: self.network.messages(),
        }
    }

    /// Goes back to a state, whatever happened since.
    pub fn go_back(&mut self, state: &State, copying: Copying) {
        self.nodes
            .restore(state.slots.iter().map(|kept| kept.slot.copy(copying)));
        self.network.set_weather(Weather::Calm);
        self.network.partitions.mend_all();
        self.observers.history.reset();
        self.plan.reset();
        self.scheduler.reset_event_count();
        self.meter.restart();
        // The calls of another state may have changed the same number of times, which `step_back` would miss.
        self.clients.restore(&state.clients);
        self.step_back(state, copying, None);
    }

    /// Goes from one state, which the run is in, to another. Neighbors in a search share most of their parts.
    pub fn switch(&mut self, from: &State, to: &State, copying: Copying) {
        for (slot, (from, to)) in self
            .nodes
            .slots_mut()
            .iter_mut()
            .zip(from.slots.iter().zip(&to.slots))
        {
            if !Rc::ptr_eq(from, to) {
                *slot = to.slot.copy(copying);
            }
        }
        if !Rc::ptr_eq(&from.clients, &to.clients) {
            self.clients.restore(&to.clients);
        }
        self.step_back(to, copying, None);
    }

    /// Goes back to the state before the latest step, which affected one node or none.
    pub fn step_back(&mut self, state: &State, copying: Copying, touched: Option<NodeId>) {
        if let Some(node) = touched {
            self.nodes[node] = state.slots[node.index()].slot.copy(copying);
        }
        if self.clients.changes() != state.clients.changes() {
            self.clients.restore(&state.clients);
        }
        self.scheduler.rewind(state.now, &state.queue);
        self.nodes.rewind(state.last_timer_id);
        self.observers.rewind(state.fingerprint);
        self.network.rewind(state.messages);
    }

    /// Returns whether the latest step, which delivered a message to this node, changed nothing except that the message
    /// is gone.
    pub fn did_nothing(&self, node: NodeId, before: &State, copying: Copying) -> bool {
        let kept = &before.slots[node.index()];
        (self.network.messages(), self.clients.changes())
            == (before.messages, before.clients.changes())
            && self.nodes[node].digest(copying) == kept.digest
    }

    /// Returns a hash of everything that the future of the run depends on, and of nothing else: not of the time, and
    /// not of the path to this state. Among a million states, the probability that any two have the same hash is about
    /// 10⁻⁷. It is a sum, so that the change of one part does not depend on the others.
    pub fn digest(&self, copying: Copying, before: Option<(&State, Option<NodeId>)>) -> u64 {
        let slots = self
            .nodes
            .slots()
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
            .scheduler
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
            .wrapping_add(self.clients.digest())
    }

    /// Returns the events that can happen next, in the order in which they would happen by themselves.
    pub fn pending(&self) -> Vec<(Place, Pending)> {
        let waiting = self.scheduler.queue.waiting();
        let mut pending = Vec::with_capacity(waiting.size_hint().0);
        waiting.for_each(|(place, event)| {
            pending.extend(self.choice(event).map(|event| (place, event)))
        });
        pending.order_by_key(|(place, _)| *place);
        pending
    }

    /// Returns the event with this number, if it is still pending.
    pub fn waiting(&self, sequence: u64) -> Option<(Place, Pending)> {
        let mut waiting = self.scheduler.queue.waiting();
        let (place, event) = waiting.find(|(place, _)| place.sequence == sequence)?;
        Some((place, self.choice(event)?))
    }

    /// Returns the first client that gives up by then.
    pub fn next_giving_up(&self, until: u64) -> Option<Place> {
        let waiting = self.scheduler.queue.waiting();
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
                let (node, id) = (*node, *id);
                self.nodes[node]
                    .timers
                    .get(id)
                    .map(|_| Pending::Timer { node, id })
            }
            Event::Ask { call } => Some(Pending::Call {
                call: *call,
                node: self.calls()[*call].node,
            }),
            Event::GiveUp { call } => self.calls()[*call]
                .is_pending()
                .then_some(Pending::GivingUp),
            Event::Begin { .. } | Event::End { .. } | Event::Restart { .. } => None,
            // A scenario with connections cannot be explored.
            Event::Arrive { .. } | Event::Disconnect { .. } => None,
        }
    }

    /// Makes a pending event happen at `at`.
    pub fn happen(&mut self, sequence: u64, at: u64) {
        if let Some((_, event)) = self.scheduler.queue.take(sequence) {
            self.scheduler.advance_to(at);
            self.handle(event);
        }
    }
}
