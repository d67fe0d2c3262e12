//! Runs in which a call, a message, a recovery or a fault comes just before or after a timer fires.
//!
//! Such a race has a window of a few milliseconds, so events at random times seldom hit it. The
//! timer can be that of any node, including one that the exercise supplies.

use super::clients::Wanted;
use super::{MS, Nemesis, SECOND};
use crate::NodeId;
use crate::world::{LATENCY, MessageFilter, PendingTimer};

/// The wait for a timer ends after this many events, because the nodes may keep resetting it.
const WAITING_EVENTS: u64 = 600;
/// What an event causes can take this many messages to reach the node with the timer.
const HOPS: u64 = 10;
/// A timer that is meant never to fire would take the run to the end of simulated time.
const LONGEST_TIMER: u64 = 5_000 * SECOND;

/// What is moved to the timer.
#[derive(Clone, Copy)]
enum Moved {
    Call,
    Recovery,
    Messages,
    Fault,
}

impl Nemesis<'_> {
    pub fn events_near_timers(&mut self) {
        self.target
            .world()
            .network
            .filter_messages(MessageFilter::default());
        // Without sessions, leases or locks, nothing can expire.
        if self.random.chance(0.6) {
            self.call_all();
            self.wait_up_to(&[50 * MS, 100 * MS]);
        }

        for _ in 0..*self.random.pick(&[1, 1, 2, 3]) {
            self.race_a_timer();
            self.wait(2 * HOPS * LATENCY);
        }
        if self.random.chance(0.5) {
            self.read_all();
        }
    }

    fn race_a_timer(&mut self) {
        let moved = *self.random.pick(&[
            Moved::Call,
            Moved::Call,
            Moved::Call,
            Moved::Recovery,
            Moved::Messages,
            Moved::Fault,
        ]);
        let called = self.call_any();
        let node = self.mostly(called);
        self.wait_up_to(&[3 * LATENCY, 2 * HOPS * LATENCY]);
        self.provoke_a_timeout(node, moved);

        let owner = self.await_timer().unwrap_or(node);
        match moved {
            Moved::Call if self.random.chance(0.3) => self.call_all(),
            Moved::Call => {
                let mut nodes = [node, owner, called];
                if self.random.chance(0.4) {
                    self.random.shuffle(&mut nodes);
                }
                // A supplied node may take no calls.
                nodes
                    .into_iter()
                    .find(|node| self.try_call(*node, Wanted::Any).is_some());
            }
            Moved::Recovery => {
                self.end_outages();
                if self.random.chance(0.5) {
                    self.call(node);
                }
            }
            Moved::Messages => {
                self.end_outages();
                self.stop_holding();
            }
            Moved::Fault => {
                let node = self.mostly(owner);
                if self.random.chance(0.5) || !self.restart(node) {
                    self.strike(node);
                }
            }
        }

        if self.random.chance(0.5) {
            self.wait(HOPS * LATENCY);
            self.end_outages();
        }
    }

    /// Most timers fire only if something has gone wrong.
    fn provoke_a_timeout(&mut self, node: NodeId, moved: Moved) {
        match moved {
            Moved::Messages if self.may_filter() => {
                let mut filter = self.holding_filter();
                filter.holds_copies = false;
                filter.separate(&[node], &self.others(node));
                self.target.world().network.filter_messages(filter);
            }
            Moved::Messages | Moved::Recovery => self.lose(node),
            Moved::Call | Moved::Fault => match self.random.below(4) {
                0 | 1 => _ = self.restart(node),
                2 => self.strike(node),
                _ => {}
            },
        }
    }

    fn stop_holding(&mut self) {
        self.target
            .world()
            .network
            .filter_messages(MessageFilter::default());
        self.release_all();
    }

    /// Lets time pass until just before or after a timer fires. Returns its node.
    fn await_timer(&mut self) -> Option<NodeId> {
        let scale = self.draw_timer_scale()?;
        let any_lead = self.random.within(1..HOPS * LATENCY);
        // Each action takes a free microsecond, so even the closest needs some room.
        let closest = LATENCY / 50;
        let lead = *self.random.pick(&[closest, any_lead, any_lead]);

        let mut timer = self.approach_timer(scale, lead)?;
        // A later one may be the last of a limited number of retries.
        if self.random.chance(0.25) {
            for _ in 0..self.random.within(1..6) {
                timer = self.approach_timer(scale, lead)?;
            }
        }
        if lead == closest && self.random.chance(0.5) {
            let lag = self.random.at_any_scale(closest, 3 * LATENCY);
            self.idle(lead + lag);
        }
        Some(timer.node)
    }

    /// Chooses by orders of magnitude, so that one expiry counts as much as the heartbeats of all
    /// nodes. It prefers the longest, because other runs seldom get near those.
    fn draw_timer_scale(&mut self) -> Option<u32> {
        let timers = self.target.world().pending_timers();
        let reachable = timers.filter(|timer| timer.length <= LONGEST_TIMER);
        let mut scales = Vec::from_iter(reachable.map(scale_of));
        scales.sort_unstable();
        scales.dedup();
        let longest = *scales.last()?;
        let any = *self.random.pick(&scales);
        Some(*self.random.pick(&[longest, any]))
    }

    /// Lets time pass until a timer of this scale is due in `lead`.
    fn approach_timer(&mut self, scale: u32, lead: u64) -> Option<PendingTimer> {
        let last_event = self.target.world().scheduler.events() + WAITING_EVENTS;
        while self.target.world().scheduler.events() < last_event {
            let now = self.now();
            let timers = self.target.world().pending_timers();
            let timer = timers
                .filter(|timer| scale_of(*timer) == scale && timer.due > now + lead)
                .min_by_key(|timer| (timer.due, timer.id))?;

            let moment = timer.due - lead;
            while self.target.world().scheduler.events() < last_event && self.step_until(moment) {}
            let is_reached = self.now() >= moment;
            if is_reached && self.target.world().pending_timers().any(|it| it == timer) {
                return Some(timer);
            }
        }
        None
    }
}

fn scale_of(timer: PendingTimer) -> u32 {
    timer.length.max(1).ilog2()
}
