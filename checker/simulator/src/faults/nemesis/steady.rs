//! Runs in which calls keep arriving at one pace while something waits, for longer than its deadline.
//!
//! A pace just faster than a timer finds the timer that every call resets. A pace of a few round
//! trips finds the call that every later one overtakes, or forces to start over. Such a pace takes
//! thousands of calls, so it goes on only for as long as a call really waits.

use super::Nemesis;
use super::clients::Wanted;
use crate::NodeId;
use crate::world::LATENCY;

/// Traffic with at most this many beats outlasts the deadline even if no call waits, because the
/// nodes may owe other work.
const AFFORDABLE_BEATS: u64 = 250;
/// Faster traffic has this many beats in which to make a call wait.
const TRIAL_BEATS: u64 = 48;
/// One more call joins the traffic after this many beats, unless the last such call still waits.
const BEATS_PER_EXTRA_CALL: u64 = 8;

/// One of the clients that take turns in the traffic.
struct Client {
    node: NodeId,
    wanted: Wanted,
    last_call: Option<usize>,
}

impl Nemesis<'_> {
    pub fn steady_traffic(&mut self) {
        if self.random.chance(0.7) {
            self.complete_call(&self.nodes.clone(), Wanted::Any);
        }

        let (busy, present) = self.begin_waiting();
        // A contract may limit how much an absent node has to catch up on.
        if present.len() == self.nodes.len() {
            self.limits.requests = self.limits.requests.max(self.limits.steady_requests);
        }
        let length = self.limits.longest_deadline * 9 / 8;
        let period = self.draw_period(length);
        let mut clients = self.draw_clients(busy);
        self.keep_calling(&mut clients, period, length, &present);
        self.read_all();
    }

    /// Makes a call that may need a retry or a failover. Returns its node, and the nodes that no
    /// lasting fault hits.
    fn begin_waiting(&mut self) -> (NodeId, Vec<NodeId>) {
        let mut present = self.nodes.clone();
        let faulty = self.any_node();
        let is_brief = self.random.chance(0.5);
        if is_brief {
            self.strike(faulty);
        } else if present.len() > 2 && self.random.chance(0.5) {
            self.lose(faulty);
            present = self.others(faulty);
        }

        self.random.shuffle(&mut present);
        let mut nodes = present.iter();
        let called = nodes.find(|node| self.try_call(**node, Wanted::Any).is_some());
        if is_brief {
            self.wait_up_to(&[4 * LATENCY, 16 * LATENCY]);
            self.end_outages();
        }
        (*called.unwrap_or(&present[0]), present)
    }

    fn draw_period(&mut self, length: u64) -> u64 {
        let shortest = length.div_ceil(self.limits.requests as u64);
        let timers = self.target.world().pending_timers();
        let mut lengths = Vec::from_iter(timers.map(|timer| timer.length));
        lengths.retain(|timer| (shortest + LATENCY..length).contains(timer));
        lengths.sort_unstable();
        lengths.dedup();

        if !lengths.is_empty() && self.random.chance(0.4) {
            // A timeout may be random, and clients may take turns at different nodes.
            let timer = *self.random.pick(&lengths);
            let period = *self.random.pick(&[timer, timer, timer * 3 / 4, timer / 2]);
            return (period - LATENCY / 2).max(shortest);
        }
        // Whole latencies keep their phase to the nodes' messages.
        let longest = *self.random.pick(&[2 * shortest + 8 * LATENCY, length / 4]);
        let period = self.random.at_any_scale(shortest, longest.max(shortest));
        period.next_multiple_of(LATENCY)
    }

    fn draw_clients(&mut self, busy: NodeId) -> Vec<Client> {
        let most = self.limits.clients.unwrap_or(self.nodes.len());
        let count = most
            .saturating_sub(1)
            .clamp(1, *self.random.pick(&[1, 2, 4, 5]));
        let node = self.mostly(busy);
        let is_at_one_node = self.random.chance(0.7);
        let example = self.draw_request(node, None);
        let uniform = example.map_or(Wanted::Any, |request| Wanted::Like(request.shape()));
        let style = self.random.below(6);

        let draw = |_| Client {
            node: if is_at_one_node {
                node
            } else {
                self.any_node()
            },
            wanted: match style {
                0 => Wanted::Any,
                1 => Wanted::Read,
                2 | 3 => uniform,
                _ => Wanted::Drawn(self.random.below(u64::MAX)),
            },
            last_call: None,
        };
        (0..count).map(draw).collect()
    }

    /// Lets the clients take turns for a while. Then they go on for as long as a call from that
    /// time still waits, up to `length`.
    fn keep_calling(
        &mut self,
        clients: &mut [Client],
        period: u64,
        length: u64,
        present: &[NodeId],
    ) {
        let is_closed_loop = clients.len() > 1 && self.random.chance(0.5);
        let start = self.now();
        let outlasting = length / period + 1;
        let planned = if outlasting <= AFFORDABLE_BEATS {
            outlasting
        } else {
            TRIAL_BEATS
        };

        let mut extra_call = None;
        let mut watched_calls = 0;
        for beat in 0..planned + outlasting {
            let calls = self.target.world().calls().len();
            if beat <= planned {
                watched_calls = calls;
            }
            let is_done = beat >= planned && !self.has_waiting_call(watched_calls, present);
            if is_done || calls >= self.limits.requests {
                return;
            }

            let is_extra_due = beat < planned && beat % BEATS_PER_EXTRA_CALL == 1;
            if is_extra_due && extra_call.is_none_or(|call| self.has_succeeded(call).is_some()) {
                self.wait_up_to(&[0, period / 2]);
                let wanted = *self.random.pick(&[Wanted::Any, Wanted::Read]);
                let node = self.mostly(clients[0].node);
                extra_call = self.try_call(node, wanted);
            }

            let client = &mut clients[beat as usize % clients.len()];
            self.take_turn(client, is_closed_loop);
            let next = start + (beat + 1) * period;
            let left = next.saturating_sub(self.now());
            self.idle(left);
        }
    }

    /// Returns whether one of the run's first `count` calls waits at one of these nodes.
    fn has_waiting_call(&mut self, count: usize, nodes: &[NodeId]) -> bool {
        self.collect_answers();
        let calls = self.target.world().calls();
        let mut waiting = self.waiting.iter();
        waiting.any(|call| *call < count && nodes.contains(&calls[*call].node))
    }

    fn take_turn(&mut self, client: &mut Client, is_closed_loop: bool) {
        match client.last_call.map(|call| self.has_succeeded(call)) {
            Some(None) if is_closed_loop => return,
            Some(Some(false)) => client.node = self.any_node(),
            _ => {}
        }
        // Some contracts have no reads.
        client.last_call = self
            .try_call(client.node, client.wanted)
            .or_else(|| self.try_call(client.node, Wanted::Any));
        if client.last_call.is_none() && self.idle_client(client.node).is_some() {
            client.node = self.any_node();
        }
    }
}
