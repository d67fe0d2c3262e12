//! Makes calls, and lets time pass.

use super::{MS, Nemesis, RequestSort};
use crate::basics::random::combine;
use crate::trace::Client;
use crate::world::Status;
use crate::{NodeId, Random};

/// Calls that keep coming.
#[derive(Clone, Copy)]
pub(super) struct Stream {
    node: NodeId,
    next: u64,
    period: u64,
    /// Whether it waits for each answer.
    is_closed_loop: bool,
    /// Whether its requests are mostly of one kind, such as writes.
    is_uniform: bool,
    last_call: Option<usize>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Wanted {
    Any,
    Read,
    /// If possible, a request of this shape.
    Like(u64),
    /// What this seed draws, so that a client repeats one operation on the same keys.
    Drawn(u64),
    Largest,
}

impl Nemesis<'_> {
    /// Lets time pass until a microsecond in which nothing else happens.
    pub(super) fn next_free_moment(&mut self) -> u64 {
        loop {
            let next = self.now() + 1;
            if !self.target.world().scheduler.has_event_by(next) {
                self.target.world().scheduler.advance_to(next);
                return next;
            }
            self.target.step(next);
        }
    }

    /// Returns a client that can call this node, unless the contract allows no more calls now.
    pub(super) fn idle_client(&mut self, node: NodeId) -> Option<usize> {
        let calls = self.target.world().calls();
        let index = Some(calls.len()).filter(|index| *index < self.limits.requests)?;
        let is_idle = |client: &usize| {
            self.waiting
                .iter()
                .all(|call| calls[*call].client != Client::Planned(*client))
        };
        match self.limits.clients {
            // Each waiting call has a client of its own.
            Some(count) if self.waiting.len() >= count => None,
            Some(count) => (index..index + count).map(|it| it % count).find(is_idle),
            None => Some(node.index()).filter(is_idle),
        }
    }

    /// Makes a call, unless the node takes none or the contract allows no more. Returns its index.
    pub(super) fn try_call(&mut self, node: NodeId, wanted: Wanted) -> Option<usize> {
        self.collect_answers();
        let client = self.idle_client(node)?;
        let index = self.target.world().calls().len();
        let sort = match wanted {
            Wanted::Read => RequestSort::Read,
            Wanted::Largest => RequestSort::Largest,
            Wanted::Any | Wanted::Like(_) | Wanted::Drawn(_) => RequestSort::Any,
        };
        let random = match wanted {
            Wanted::Drawn(seed) => &mut Random::from_seed(seed),
            _ => &mut self.random,
        };
        let mut draw = || self.target.request(random, node, self.size, sort);
        let mut request = draw()?;
        for _ in 0..16 {
            match wanted {
                Wanted::Like(shape) if shape != request.shape() => request = draw()?,
                _ => break,
            }
        }
        if !self.target.is_within_rate(&*request) {
            return None;
        }
        let at = self.next_free_moment();
        self.target
            .world()
            .plan_call(client, node, at, self.patience, request);
        self.target.step(at);
        self.waiting.push(index);
        Some(index)
    }

    pub(super) fn collect_answers(&mut self) {
        let calls = self.target.world().calls();
        let ended = self
            .waiting
            .extract_if(.., |call| calls[*call].ended.is_some());
        for call in Vec::from_iter(ended) {
            if self.has_succeeded(call) == Some(true) {
                self.server = Some(self.target.world().calls()[call].node);
            }
        }
    }

    /// Returns `None` while the node may still answer.
    pub(super) fn has_succeeded(&mut self, call: usize) -> Option<bool> {
        let call = &self.target.world().calls()[call];
        call.ended?;
        Some(
            matches!(call.status.clone(), Status::Answered { response, .. } if self.target.is_success(&*response)),
        )
    }

    pub(super) fn calls_waiting_at(&mut self, nodes: &[NodeId]) -> usize {
        let calls = self.target.world().calls();
        let waiting = self.waiting.iter().map(|call| &calls[*call]);
        waiting
            .filter(|call| call.ended.is_none() && nodes.contains(&call.node))
            .count()
    }

    pub(super) fn call(&mut self, node: NodeId) {
        self.try_call(node, Wanted::Any);
    }

    /// Calls a node that takes requests, often the one that served the last call. Returns it.
    pub(super) fn call_any(&mut self) -> NodeId {
        self.collect_answers();
        let mut nodes = self.nodes.clone();
        self.random.shuffle(&mut nodes);
        let server = self.server.filter(|_| self.random.chance(0.5));
        let called = server
            .iter()
            .chain(&nodes)
            .find(|node| self.try_call(**node, Wanted::Any).is_some());
        *called.unwrap_or(&nodes[0])
    }

    pub(super) fn call_all(&mut self) {
        for node in self.nodes.clone() {
            self.call(node);
        }
    }

    pub(super) fn read(&mut self, node: NodeId) {
        self.try_call(node, Wanted::Read);
    }

    pub(super) fn read_all(&mut self) {
        for node in self.nodes.clone() {
            self.read(node);
        }
    }

    /// Starts streams that together make the run's calls in about this time.
    pub(super) fn start_streams(&mut self, length: u64) {
        let count = *self.random.pick(&[1, 2, 3, 6]);
        let period = (length * count).div_ceil(self.size as u64);
        // Round periods keep their phase to the nodes' timers.
        let period = period.next_multiple_of(*self.random.pick(&[1, MS]));
        let is_closed_loop = self.random.chance(0.5);
        for _ in 0..count {
            let stream = Stream {
                node: self.any_node(),
                next: self.now() + self.random.below(period),
                period,
                is_closed_loop,
                is_uniform: self.random.chance(0.3),
                last_call: None,
            };
            self.streams.push(stream);
        }
    }

    /// Makes the next call of a stream if it is due. Returns when to come back, unless the stream waits for an answer.
    fn serve_stream(&mut self, index: usize) -> Option<u64> {
        let mut stream = self.streams[index];
        let now = self.now();
        if now < stream.next {
            return Some(stream.next);
        }
        match stream.last_call.map(|call| self.has_succeeded(call)) {
            Some(None) if stream.is_closed_loop => return None,
            Some(Some(false)) => stream.node = self.any_node(),
            _ => {}
        }
        self.collect_answers();
        let calls = self.target.world().calls();
        let like = stream.last_call.filter(|_| stream.is_uniform);
        let wanted = like.map_or(Wanted::Any, |call| {
            Wanted::Like(calls[call].request.shape())
        });
        // A node that is stuck must not use up all clients.
        let backlog = self
            .waiting
            .iter()
            .filter(|call| calls[**call].node == stream.node)
            .count();
        if backlog * self.nodes.len() < self.limits.clients.unwrap_or(1) {
            stream.last_call = self.try_call(stream.node, wanted);
        }
        if stream.last_call.is_none() {
            stream.node = self.any_node();
        }
        stream.next = now + stream.period;
        self.streams[index] = stream;
        Some(stream.next)
    }

    pub(super) fn wait(&mut self, length: u64) {
        self.run_for(length, 0.0);
    }

    /// Waits for a random part of one of these times.
    pub(super) fn wait_up_to(&mut self, choices: &[u64]) {
        let longest = *self.random.pick(choices);
        let length = self.random.below(longest + 1);
        self.wait(length);
    }

    /// Usually gives the nodes some work. Then waits for a rare callback, and returns a node that took part in it.
    pub(super) fn await_rare_callback(&mut self) -> NodeId {
        self.take_rare_callback();
        if self.random.chance(0.25) {
            let node = self.any_node();
            self.crash_at_sync(node);
        }
        for _ in 0..*self.random.pick(&[0, 1, 1, 2]) {
            self.call_any();
        }
        let odds = *self.random.pick(&[0.2, 0.5]);
        let node = self.run_for(self.limits.longest_deadline / 4, odds);
        node.unwrap_or_else(|| self.any_node())
    }

    /// Lets time pass while clients go on. At each rare callback, it stops with this probability, and returns the node.
    pub(super) fn run_for(&mut self, length: u64, odds: f64) -> Option<NodeId> {
        let end = self.now() + length;
        while self.now() < end {
            if let Some(node) = self.take_rare_callback() {
                if self.random.chance(odds) {
                    return Some(node);
                }
                if self.probes > 0 {
                    self.probes -= 1;
                    self.read_all();
                    self.take_rare_callback();
                }
            }
            let mut until = end.min(self.end_overdue_outages());
            for index in 0..self.streams.len() {
                until = until.min(self.serve_stream(index).unwrap_or(end));
            }
            until = until.min(self.serve_trains());
            if !self.target.step(until) {
                self.target.world().scheduler.advance_to(until);
            }
        }
        None
    }

    /// Counts the callbacks since the last time. The nth of a kind at a node is rare with a probability of 1/n².
    pub(super) fn take_rare_callback(&mut self) -> Option<NodeId> {
        let mut rare = None;
        let sightings = self.target.world().observers.sightings.as_mut()?;
        for callback in sightings.callbacks.drain(..) {
            let count = self
                .seen
                .entry(combine(callback.signature, callback.node.index() as u64))
                .or_default();
            *count += 1;
            if self.random.below(*count * *count) == 0 {
                rare = Some(*self.random.pick(&[
                    callback.node,
                    callback.node,
                    callback.node,
                    callback.from,
                ]));
            }
        }
        rare
    }
}
