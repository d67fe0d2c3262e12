//! Records what happens, if a trace is wanted.

use crate::node::payload::Payload;
use crate::trace::{
    Fate, TRACE_FORMAT, Trace, TraceCall, TraceEvent, TraceEventKind, TraceMessage, TraceSpan,
    TraceSpanKind,
};
use crate::{NodeId, Time};
use formats::label::LONGEST;

/// The number of messages after which a trace takes only those that a fault hits. A long run can have millions.
const MESSAGES: usize = 10_000;

/// A trace under construction.
pub(crate) struct Recorder {
    trace: Trace,
    /// The last known state of each node, so that a state is recorded only when it changes.
    states: Vec<String>,
    /// The last event that each node handled, as an index into the events.
    handled: Vec<Option<usize>>,
    /// Spans that have not ended yet.
    open: Vec<TraceSpan>,
    /// How many more events to record, so that a message storm does not fill the memory.
    events_left: usize,
    /// The event that a node is handling, if there was no room for it. It is added if it leads to an answer or a failure.
    skipped: Option<TraceEvent>,
}

impl Recorder {
    pub fn new(nodes: Vec<String>, events: usize) -> Recorder {
        let states = vec![String::new(); nodes.len()];
        let handled = vec![None; nodes.len()];
        let trace = Trace {
            format: TRACE_FORMAT,
            nodes,
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            end: Time::ZERO,
        };
        Recorder {
            trace,
            states,
            handled,
            open: Vec::new(),
            events_left: events,
            skipped: None,
        }
    }

    pub fn event(&mut self, at: Time, node: Option<NodeId>, what: TraceEventKind) {
        let handles = matches!(
            what,
            TraceEventKind::Start
                | TraceEventKind::Restart
                | TraceEventKind::Request { .. }
                | TraceEventKind::Deliver { .. }
                | TraceEventKind::Timer { .. }
        );
        // Events that stories mention are always recorded, however long the run was.
        let is_outcome = matches!(
            what,
            TraceEventKind::Reply { .. } | TraceEventKind::Violation { .. }
        );
        let is_landmark = match what {
            TraceEventKind::Crash { .. }
            | TraceEventKind::Restart
            | TraceEventKind::Request { .. }
            | TraceEventKind::Heal => true,
            TraceEventKind::Deliver { message } => self.trace.messages[message].delayed.is_some(),
            _ => is_outcome,
        };
        let is_recorded = self.events_left > 0 || is_landmark;
        if let (Some(node), true) = (node, handles) {
            self.handled[node.index()] = is_recorded.then_some(self.trace.events.len());
        }
        let event = TraceEvent {
            at,
            node: node.map(NodeId::index),
            what,
            state: None,
        };
        if is_recorded {
            self.events_left = self.events_left.saturating_sub(1);
            let cause = self.skipped.take().filter(|_| is_outcome);
            self.trace.events.extend(cause.into_iter().chain([event]));
        } else if handles {
            self.skipped = Some(event);
        }
    }

    /// Returns whether states are still recorded. After the last recorded event, there is no place for them.
    pub fn takes_states(&self) -> bool {
        self.events_left > 0
    }

    /// Records the state of `node` at its latest event, if it changed.
    pub fn state(&mut self, node: NodeId, state: String) {
        if self.states[node.index()] == state {
            return;
        }
        let latest = self
            .trace
            .events
            .iter_mut()
            .rev()
            .find(|event| event.node == Some(node.index()));
        if let Some(event) = latest {
            self.states[node.index()].clone_from(&state);
            event.state = Some(state);
        }
    }

    /// Returns whether there is room for another message. Stories name the messages that faults hit, so there is more room
    /// for those.
    pub fn takes_message(&self, is_hit: bool) -> bool {
        self.trace.messages.len() < MESSAGES * (1 + usize::from(is_hit))
    }

    pub fn message(
        &mut self,
        from: NodeId,
        to: NodeId,
        sent: Time,
        contents: String,
        label: String,
    ) -> usize {
        self.trace.messages.push(TraceMessage {
            from: from.index(),
            to: to.index(),
            sent,
            fate: Fate::InFlight,
            label,
            contents,
            copy_of: None,
            delayed: None,
            cause: self.handled[from.index()],
        });
        self.trace.messages.len() - 1
    }

    pub fn message_mut(&mut self, index: u32) -> Option<&mut TraceMessage> {
        self.trace.messages.get_mut(index as usize)
    }

    /// Records a duplicate of a message, made by the network.
    pub fn copy(&mut self, original: usize, delayed: u64) -> usize {
        let copy = TraceMessage {
            copy_of: Some(original),
            delayed: Some(delayed),
            fate: Fate::InFlight,
            ..self.trace.messages[original].clone()
        };
        self.trace.messages.push(copy);
        self.trace.messages.len() - 1
    }

    pub fn call(
        &mut self,
        client: usize,
        node: NodeId,
        called: Time,
        request: &dyn Payload,
    ) -> usize {
        self.trace.calls.push(TraceCall {
            client,
            node: node.index(),
            called,
            answered: None,
            request: request.label(LONGEST),
            response: None,
        });
        self.trace.calls.len() - 1
    }

    pub fn answer(&mut self, call: usize, at: Time, response: &dyn Payload) {
        if let Some(call) = self.trace.calls.get_mut(call) {
            call.answered = Some(at);
            call.response = Some(response.label(LONGEST));
        }
    }

    pub fn open(&mut self, from: Time, what: TraceSpanKind) {
        self.open.push(TraceSpan {
            from,
            until: Time::MAX,
            events_before: self.trace.events.len(),
            events_until: usize::MAX,
            what,
        });
    }

    /// Ends the open spans that `ended` selects.
    pub fn close(&mut self, until: Time, ended: impl Fn(&TraceSpanKind) -> bool) {
        let (closed, open) = std::mem::take(&mut self.open)
            .into_iter()
            .partition(|span| ended(&span.what));
        self.open = open;
        let closed: Vec<TraceSpan> = closed;
        let events_until = self.trace.events.len();
        let closed = closed.into_iter().map(|span| TraceSpan {
            until,
            events_until,
            ..span
        });
        self.trace.spans.extend(closed);
    }

    pub fn finish(mut self, end: Time) -> Trace {
        self.close(end, |_| true);
        self.trace.spans.sort_by_key(|span| (span.from, span.until));
        self.trace.end = end;
        self.trace
    }
}
