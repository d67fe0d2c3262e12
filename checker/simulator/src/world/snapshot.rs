//! Takes a snapshot of a run at one moment, and lets the run go on to its verdict.

use std::cell::Cell;

use serde_json::{Value, json};

use super::World;
use super::scheduler::Event;
use crate::Time;
use formats::label::{LONGEST, label};

/// The maximum number of events in the trace of a snapshot.
const TRACED_EVENTS: usize = 30_000;

// Not part of the world: where a panic aborts, only its hook is left to read them.
thread_local! {
    static ORDERED: Cell<Option<Moment>> = const { Cell::new(None) };
    static TAKEN: Cell<Value> = const { Cell::new(Value::Null) };
    static EVENTS: Cell<u64> = const { Cell::new(0) };
}

/// The moment after this many visible events, or at the end of this microsecond, whichever comes first.
#[derive(Clone, Copy)]
pub(super) struct Moment {
    events: u64,
    at: u64,
}

/// Asks for a snapshot of the next run.
pub(crate) fn order(events: u64, at: u64) {
    ORDERED.set(Some(Moment { events, at }));
}

/// Returns the snapshot, or null if the run ended too early, and the number of visible events in the whole run.
pub(crate) fn collect() -> (Value, u64) {
    (TAKEN.take(), EVENTS.take())
}

impl World {
    /// Prepares a new world for the snapshot, if one was ordered.
    pub(super) fn expect_snapshot(&mut self) {
        self.moment = ORDERED.take();
        if self.moment.is_some() {
            self.observers
                .start_snapshot(&self.nodes, TRACED_EVENTS, *self.meter.limits());
            self.plan.name_timers();
        }
    }

    /// Like [`World::step`], but takes the snapshot when its moment comes.
    #[cold]
    pub(super) fn step_watching(&mut self, moment: Moment, until: u64) -> bool {
        let next = self.scheduler.queue.peek().filter(|(at, _)| *at <= until);
        if moment.events == 0 {
            self.take_snapshot(self.now());
        } else if next.map_or(until, |(at, _)| at) > moment.at {
            self.take_snapshot(moment.at);
        }
        let is_visible = next.is_some_and(|(_, event)| self.is_visible(&event));
        let stepped = self.advance(until);
        EVENTS.set(EVENTS.get() + u64::from(is_visible));
        if EVENTS.get() == moment.events {
            self.take_snapshot(self.now());
        }
        stepped
    }

    /// Returns whether a reader would notice the event. Canceled timers, for example, stay in the queue.
    fn is_visible(&self, event: &Event) -> bool {
        match event {
            Event::Ask { call } => !self.calls()[*call].is_peek,
            Event::Begin { .. } | Event::End { .. } | Event::Restart { .. } => {
                !self.plan.is_healed()
            }
            _ => self.choice(event).is_some(),
        }
    }

    /// Takes the snapshot and ends the recording, unless that has been done.
    fn take_snapshot(&mut self, now: u64) {
        // Periods that have not ended yet end after the snapshot.
        let Some(trace) = self.observers.finish_trace(Time::from_micros(now + 1)) else {
            return;
        };
        let mut snapshot = json!({
            "now": now,
            "events": EVENTS.get(),
            "checking": self.phases.is_checking,
            "healed": self.plan.is_healed(),
            "happened": self.observers.history.happened(),
        });
        if !cfg!(target_family = "wasm")
            && let Some(conflict) = self.assertions.conflict()
        {
            let assertion = &conflict.assertion;
            let (demand, account) = (assertion.demand(), assertion.account(self.nodes.names()));
            snapshot["assertion"] = format!("You assert that {demand}, but:\n{account}").into();
        }
        if let Some(node) = self.nodes.rebuilding() {
            snapshot["rebuilding"] = node.index().into();
        }
        // As text, for which the code exists already.
        snapshot["trace"] = serde_json::to_string(&trace).unwrap_or_default().into();
        let nodes = self.nodes.slots().iter().map(|slot| {
            let is_doomed = slot.planned_crash().is_some();
            json!({ "state": slot.state(), "disk": slot.own.disk.describe(), "doomed": is_doomed })
        });
        snapshot["nodes"] = nodes.collect();
        let calls = self.calls().iter();
        let open = calls.filter(|call| !call.is_peek && call.is_pending());
        snapshot["busy"] = open.map(|call| json!(call.client)).collect();
        let mut pending = Vec::new();
        for (place, event) in self.scheduler.queue.waiting() {
            if self.is_visible(event) {
                let mut described = self.describe(event);
                described["at"] = place.at.into();
                described["sequence"] = place.sequence.into();
                pending.push(described);
            }
        }
        snapshot["pending"] = pending.into();
        TAKEN.set(snapshot);
    }

    fn describe(&self, event: &Event) -> Value {
        match *event {
            Event::Deliver(delivery) => {
                // The network's duplicate comes right after its original, and shares its key.
                let mut keys = self.observers.keys().iter();
                let key = keys.rfind(|(_, index)| *index <= delivery.traced);
                let key = key.filter(|_| delivery.from != self.nodes[delivery.to].own.id);
                json!({ "kind": "message", "message": delivery.traced, "key": key.map(|(key, _)| key) })
            }
            Event::Timer { node, id } => {
                let running = self.nodes[node].timers.get(id);
                let label =
                    running.map(|running| label(&self.scheduler.store.show_timer(running.timer)));
                json!({ "kind": "timer", "node": node, "label": label, "key": self.plan.timer_key(id) })
            }
            Event::Ask { call } => {
                let call = &self.calls()[call];
                json!({ "kind": "request", "node": call.node, "label": call.request.label(LONGEST) })
            }
            Event::GiveUp { .. } => json!({ "kind": "give-up" }),
            Event::Restart { node } => json!({ "kind": "restart", "node": node }),
            Event::Begin { .. } | Event::End { .. } => json!({ "kind": "fault" }),
            // A scenario with connections has no board.
            Event::Arrive { .. } | Event::Disconnect { .. } => Value::Null,
        }
    }
}
