//! Clients and their calls.

mod call;
mod evidence;

use std::collections::VecDeque;
use std::rc::Rc;

pub(crate) use call::{CallState, Status};

use super::nodes::Nodes;
use super::observers::{FaultHistory, ObservedCall, Observers};
use super::scheduler::{Event, Scheduler};
use crate::basics::random::combine;
use crate::node::payload::Payload;
use crate::trace::{Client, EventKind, Note, SCRIPT};
use crate::{Call, NodeId, Time};

/// Creates the adapter of a run.
pub(crate) type BeforeSending = Rc<dyn Fn() -> Box<dyn RequestAdapter>>;

/// Adapts the requests of a run to the calls that were made before them.
pub(crate) trait RequestAdapter {
    /// Returns the request to send instead, if any.
    fn adapt(&self, request: &dyn Payload) -> Option<Rc<dyn Payload>>;
    /// Remembers that the call with this index was made.
    fn add_call(&mut self, index: usize, request: Rc<dyn Payload>);
    /// Remembers the response that the client of that call got.
    fn add_response(&mut self, index: usize, response: Rc<dyn Payload>);
}

/// The client for which a script makes a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Caller {
    /// The script's main client, which waits for every answer.
    Script,
    /// A separate client that makes only this call, while other clients make theirs.
    Own,
    /// No client: the check inspects a node, and a story shows that only if its failure blames the call.
    Unseen,
    /// Like `Own`, for a call that the search has added to a detour, or that a liar's second copy gets.
    Detour,
}

/// All clients, and every call that they have made or will make.
///
/// Invariant: a client makes its planned calls in order, one at a time: only the first in its line has
/// been scheduled. A call ends once, and `unfinished` is the number of calls in all lines.
#[derive(Default)]
pub(crate) struct Clients {
    calls: Vec<CallState>,
    /// For each client, the line of its planned calls that have not ended.
    waiting: Vec<VecDeque<usize>>,
    unfinished: usize,
    /// When a client last made a call, in microseconds.
    last_called: u64,
    changes: u64,
    pub adapter: Option<Box<dyn RequestAdapter>>,
    /// The peeks that are traced as calls of the check, by their places among the calls.
    pub shown_peeks: Vec<usize>,
}

impl Clients {
    #[inline]
    pub fn calls(&self) -> &[CallState] {
        &self.calls
    }

    /// Returns whether a planned call has not ended yet.
    #[inline]
    pub fn have_unfinished_calls(&self) -> bool {
        self.unfinished > 0
    }

    /// Returns when a client last made a call, in microseconds, or 0 if none has.
    pub fn last_called(&self) -> u64 {
        self.last_called
    }

    /// Returns how many calls have begun, plus how many have ended.
    #[inline]
    pub fn changes(&self) -> u64 {
        self.changes
    }

    pub(super) fn answered_count(&self) -> u64 {
        let is_answered = |call: &&CallState| matches!(call.status, Status::Answered { .. });
        self.calls.iter().filter(is_answered).count() as u64
    }

    /// Returns whether a call was answered at this very moment.
    pub fn has_answer_at(&self, now: u64) -> bool {
        let now = Time::from_micros(now);
        let mut calls = self.calls.iter();
        calls.any(|call| matches!(call.status, Status::Answered { at, .. } if at == now))
    }

    /// Adds a call at the end of its client's line.
    #[inline]
    pub(super) fn plan(&mut self, call: CallState, nodes: &Nodes, scheduler: &mut Scheduler) {
        let (client, at) = (call.client.number(), call.earliest);
        assert!(
            client < SCRIPT,
            "clients are numbered from 0 to {}, not {client}",
            SCRIPT - 1
        );

        let call = self.add(call, nodes);
        if self.waiting.len() <= client {
            self.waiting.resize_with(client + 1, VecDeque::new);
        }
        self.waiting[client].push_back(call);
        self.unfinished += 1;
        if self.waiting[client].len() == 1 {
            scheduler.queue.push(at, Event::Ask { call });
        }
    }

    /// Adds a script's call, which waits in no line and never gives up. Returns its index.
    pub(super) fn add_scripted(
        &mut self,
        caller: Caller,
        node: NodeId,
        at: u64,
        request: Rc<dyn Payload>,
        nodes: &Nodes,
    ) -> usize {
        let client = match caller {
            Caller::Script | Caller::Unseen => Client::Check(0),
            Caller::Own => Client::Check(1 + self.calls.len()),
            Caller::Detour => Client::Detour(self.calls.len()),
        };
        let mut call = CallState::new(client, node, at, u64::MAX, request);
        call.is_peek = caller == Caller::Unseen;
        self.add(call, nodes)
    }

    #[inline]
    fn add(&mut self, call: CallState, nodes: &Nodes) -> usize {
        let (node, slots) = (call.node, nodes.slots().len());
        assert!(
            node.index() < slots,
            "a call is made to {node}, but there are only {slots} nodes"
        );
        self.calls.push(call);
        self.calls.len() - 1
    }

    #[inline]
    fn observed(&self, index: usize) -> ObservedCall {
        let call = &self.calls[index];
        ObservedCall {
            index,
            node: call.node,
            is_shown: !call.is_peek || self.shown_peeks.contains(&index),
            traced: call.traced,
        }
    }

    fn adapt_request(&mut self, index: usize) {
        let Some(adapter) = &mut self.adapter else {
            return;
        };

        let call = &mut self.calls[index];
        if let Some(request) = adapter.adapt(&*call.request) {
            call.request = request;
        }
        adapter.add_call(index, Rc::clone(&call.request));
    }

    /// Makes a call. Returns the request that its node has to handle, or `None` if the node is down.
    #[inline]
    pub(super) fn make_call(
        &mut self,
        index: usize,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) -> Option<Rc<dyn Payload>> {
        self.adapt_request(index);
        self.changes += 1;
        let mut observed = self.observed(index);
        let call = &mut self.calls[index];
        call.called = Some(scheduler.time());
        call.arrival = self.changes;

        if !call.is_peek {
            self.last_called = self.last_called.max(scheduler.now());
        }
        if observed.is_shown {
            call.traced =
                observers.call_is_made(call.client, call.node, &*call.request, scheduler.time());
            observed.traced = call.traced;
        }

        if !nodes[call.node].is_up() {
            call.ended = Some(scheduler.now());
            self.finish(index, Status::Unreachable, scheduler);
            return None;
        }
        if call.patience < u64::MAX {
            scheduler.push_after(call.patience, Event::GiveUp { call: index });
        }
        observers.request_arrives(observed, &*call.request, nodes, scheduler);
        Some(Rc::clone(&call.request))
    }

    /// Takes the response of a node. It counts only for a call that was made to that node.
    pub(super) fn reply(
        &mut self,
        node: NodeId,
        call: Call,
        response: Rc<dyn Payload>,
        nodes: &Nodes,
        scheduler: &mut Scheduler,
        observers: &mut Observers,
    ) {
        let index = call.index();
        let Some(call) = self
            .calls
            .get_mut(index)
            .filter(|call| call.has_reached(node))
        else {
            return;
        };
        call.ended.get_or_insert(scheduler.now());
        if !call.is_pending() {
            if let Some(text) = observers
                .words()
                .and_then(|words| call.late_answer(&*response, words))
            {
                observers.note(
                    Some(node),
                    EventKind::Note(Note::Noted(text)),
                    nodes,
                    scheduler,
                );
            }
            return;
        }

        observers.call_is_answered(self.observed(index), &*response, nodes, scheduler);
        if let Some(adapter) = &mut self.adapter {
            adapter.add_response(index, Rc::clone(&response));
        }
        let at = scheduler.time();
        self.finish(index, Status::Answered { response, at }, scheduler);
    }

    #[inline]
    pub(super) fn give_up(
        &mut self,
        index: usize,
        history: &FaultHistory,
        scheduler: &mut Scheduler,
    ) {
        let call = &mut self.calls[index];
        if !call.is_pending() {
            return;
        }
        if let Some(end) = history.silent_until().filter(|end| *end > scheduler.now()) {
            // Clients wait until the end of a long fault. Otherwise, it would excuse every node from answering.
            let at = end.saturating_add(call.patience);
            scheduler.queue.push(at, Event::GiveUp { call: index });
        } else {
            call.given_up = Some(scheduler.time());
            self.finish(index, Status::Unknown, scheduler);
        }
    }

    /// Ends every call that was waiting for `node`, which has crashed.
    pub(super) fn hang_up(&mut self, node: NodeId, scheduler: &mut Scheduler) {
        for index in 0..self.calls.len() {
            let call = &mut self.calls[index];
            if call.has_reached(node) {
                call.ended.get_or_insert(scheduler.now());
                if call.is_pending() {
                    self.finish(index, Status::Unknown, scheduler);
                }
            }
        }
    }

    fn finish(&mut self, index: usize, status: Status, scheduler: &mut Scheduler) {
        self.changes += 1;
        let call = &mut self.calls[index];
        call.status = status;
        let Client::Planned(client) = call.client else {
            return;
        };
        self.unfinished -= 1;
        let waiting = &mut self.waiting[client];
        waiting.pop_front();
        if let Some(&next) = waiting.front() {
            let at = self.calls[next].earliest.max(scheduler.now());
            scheduler.queue.push(at, Event::Ask { call: next });
        }
    }

    /// Returns a copy of the calls for an exploration, without the settings of the run.
    pub(super) fn save(&self) -> Clients {
        let mut saved = Clients::default();
        saved.restore(self);
        saved
    }

    /// Goes back to the calls that were saved, and reuses the existing memory.
    pub(super) fn restore(&mut self, saved: &Clients) {
        self.calls.clone_from(&saved.calls);
        self.waiting.clone_from(&saved.waiting);
        self.unfinished = saved.unfinished;
        self.last_called = saved.last_called;
        self.changes = saved.changes;
    }

    /// Returns a hash of everything about the calls that a check can see: which were made, the outcome of each, and
    /// which had been answered before which others began.
    pub fn digest(&self) -> u64 {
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
}
