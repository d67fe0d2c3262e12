//! Records what happens, if a trace is wanted.
//!
//! The trace of a long run keeps the first 2,000 events, the callbacks of the last 1,000, and up to
//! 12 stretches of 250 where a fault begins or ends, and as many where a call arrives.
//! It also keeps every call, crash and restart,
//! and at most 30,000 messages. The field `gap` marks where events are missing. After the first
//! gap, states and messages are truncated to 16 KiB each, within a total of 8 MiB for the middle of
//! the run and 8 MiB for the end.

use crate::basics::{call_sites, cut, marks, pulse};
use crate::node::payload::Payload;
use crate::trace::{
    Client, EventKind, Failure, Fate, Gap, TRACE_FORMAT, Trace, TraceCall, TraceEvent,
    TraceMessage, TraceSpan, TraceSpanKind, TraceTimer, Write,
};
use crate::world::limits::Limits;
use crate::{NodeId, Time};
use formats::label::LONGEST;
use formats::order::OrderBy;

/// The number of messages after which a trace takes only those that a fault hits, and those of recorded callbacks. A long
/// run can have millions.
const MESSAGES: usize = 10_000;
/// After the beginning of a long run, this many events are recorded when a fault begins or ends, this many times,
/// and as often when a call arrives.
const WINDOW: usize = 250;
const WINDOWS: usize = 12;
/// This many events are recorded before each statement of a broken assertion.
const EVENTS_BEFORE_STATEMENT: u64 = 50;
/// The bytes of states and messages after the beginning. Both can grow for as long as a run lasts.
const BYTES: usize = 8 << 20;
/// Once a trace has seen this many bytes of text, it cuts long texts even in its beginning, and
/// takes only the messages that it needs.
const WHOLE_BYTES: usize = 32 << 20;
/// With states of more bytes than this, even a short run takes seconds to record.
const SLOW: usize = 4 << 10;
/// The bytes of writes that are recorded after their callback has used up the room for events.
const SPARE_BYTES: usize = 2 << 20;
/// The maximum number of timers of one callback.
const TIMERS: usize = 16;

/// A trace under construction.
pub(crate) struct Recorder {
    trace: Trace,
    limits: Limits,
    nodes: Vec<Followed>,
    /// Spans that have not ended yet.
    open: Vec<TraceSpan>,
    /// How many more events to record in a row, so that a message storm does not fill the memory.
    events_left: usize,
    windows_left: usize,
    call_windows_left: usize,
    /// `None` until something has been left out.
    bytes_left: Option<usize>,
    bytes_seen: usize,
    spare_bytes: usize,
    /// Whether the end of the run is near, where every callback is recorded.
    is_ending: bool,
    /// The event that a node is handling, if there was no room for it. It is added if it leads to an answer or a failure.
    skipped: Option<TraceEvent>,
    /// The number of callbacks in the trace.
    callbacks: usize,
    /// The number of the latest callback, if it is in the trace.
    pub callback: Option<usize>,
    /// Writes down a request or a response.
    pub words: fn(&dyn Payload) -> String,
}

/// What is known about a node.
#[derive(Clone, Default)]
struct Followed {
    /// Its last known state, so that a state is recorded only when it changes.
    state: String,
    /// The last event that it handled, as an index into the events.
    handled: Option<usize>,
    /// Whether the effects of its last callback are left out.
    is_lost: bool,
}

impl Recorder {
    pub fn new(nodes: Vec<String>, events: usize, limits: Limits) -> Recorder {
        Recorder {
            limits,
            nodes: vec![Followed::default(); nodes.len()],
            trace: Trace {
                format: TRACE_FORMAT,
                nodes,
                events: Vec::new(),
                messages: Vec::new(),
                calls: Vec::new(),
                spans: Vec::new(),
                violation: None,
                failure: Failure::default(),
                end: Time::ZERO,
                chart: None,
            },
            open: Vec::new(),
            events_left: events,
            windows_left: WINDOWS,
            call_windows_left: WINDOWS,
            bytes_left: None,
            bytes_seen: 0,
            spare_bytes: SPARE_BYTES,
            is_ending: false,
            skipped: None,
            callbacks: 0,
            callback: None,
            words: |payload| payload.label(LONGEST),
        }
    }

    pub fn add_node(&mut self, name: String) {
        self.nodes.push(Followed::default());
        self.trace.nodes.push(name);
    }

    /// The run has had this many events. Near its end, every callback is recorded.
    pub fn reach(&mut self, events: u64, now: u64) {
        let limits = self.limits;
        if let Some((start, end)) = limits.traced_period {
            self.windows_left = 0;
            self.call_windows_left = 0;
            self.events_left = if (start..=end).contains(&now) {
                limits.traced_events
            } else {
                0
            };
        } else if events >= limits.traced_from && !self.is_ending {
            self.is_ending = true;
            self.events_left = self.events_left.max(limits.traced_events);
            self.bytes_left = self.bytes_left.map(|_| BYTES);
        }

        // A callback is recorded only if its message was, so this begins a little earlier.
        let is_near =
            |statement: &u64| (events..events + EVENTS_BEFORE_STATEMENT).contains(statement);
        if limits.traced_statements.iter().flatten().any(is_near) {
            self.events_left = self.events_left.max(WINDOW / 2);
            self.bytes_left = self.bytes_left.map(|left| left.max(SLOW));
        }
    }

    fn has_room(&self) -> bool {
        (self.events_left > 0 || self.is_ending) && self.bytes_left != Some(0)
    }

    /// Makes room for the response to a fault.
    fn open_window(&mut self) {
        if self.events_left < WINDOW / 2 && self.windows_left > 0 {
            self.windows_left -= 1;
            self.events_left = WINDOW;
        }
    }

    /// Returns as much of a text as there is room for.
    fn spend(&mut self, text: String) -> String {
        if text.len() > SLOW {
            pulse::now();
        }
        let Some(left) = &mut self.bytes_left else {
            return self.whole_or_cut(text);
        };
        *left = left.saturating_sub(text.len());
        cut::text(&text)
    }

    fn whole_or_cut(&mut self, text: String) -> String {
        self.bytes_seen = self.bytes_seen.saturating_add(text.len());
        if self.bytes_seen > WHOLE_BYTES {
            cut::text(&text)
        } else {
            text
        }
    }

    /// Records an event if there is room for it. `state` returns the present state of its node.
    pub fn event(
        &mut self,
        at: Time,
        node: Option<NodeId>,
        what: EventKind,
        state: impl FnOnce() -> String,
    ) {
        use EventKind::*;
        let is_late =
            matches!(what, Deliver { message } if self.trace.messages[message].delayed.is_some());
        if is_late || matches!(what, Heal) {
            self.open_window();
        }
        // Heartbeats can use up the beginning of a run before its calls arrive.
        if matches!(what, Request { .. })
            && self.events_left < WINDOW / 2
            && self.call_windows_left > 0
        {
            self.call_windows_left -= 1;
            self.events_left = WINDOW;
        }
        // Events that stories mention are always recorded, however long the run was.
        let is_outcome = matches!(what, Reply { .. } | Violation { .. });
        let is_landmark = is_late
            || matches!(
                what,
                Crash { .. } | MachineLoss | Restart | Request { .. } | Heal
            );
        let mut event = TraceEvent::new(at, node.map(NodeId::index), what);
        if let Some(node) = node.filter(|_| event.what.begins_callback()) {
            if !self.has_room() {
                self.miss(node);
                event.gap = Some(Gap::Around);
                if !is_landmark {
                    self.skipped = Some(event);
                    return;
                }
            } else if std::mem::take(&mut self.nodes[node.index()].is_lost) {
                let state = self.spend(state());
                // The picture has no other way to learn of the state.
                self.nodes[node.index()].state.clear();
                event.gap = Some(Gap::Before { state });
            }
            self.nodes[node.index()].handled = Some(self.trace.events.len());
            self.callback = Some(self.callbacks);
            self.callbacks += 1;
            call_sites::enter(Some(self.trace.events.len()));
            marks::mark(&self.trace.events.len());
        } else if !is_outcome && !is_landmark {
            let is_followed = node.is_none_or(|node| self.follows(node));
            if !is_followed || self.events_left == 0 && !self.takes_without_room(&event.what) {
                return;
            }
        }
        self.events_left = self.events_left.saturating_sub(1);
        let cause = self.skipped.take().filter(|_| is_outcome);
        self.callbacks += usize::from(cause.is_some());
        self.trace.events.extend(cause.into_iter().chain([event]));
    }

    /// Without its last writes, a callback would seem to sync values that it has overwritten.
    fn takes_without_room(&mut self, what: &EventKind) -> bool {
        const BYTES_PER_EVENT: usize = 200;
        let EventKind::Write(Write { key, value, .. }) = what else {
            return *what == EventKind::Sync;
        };
        let bytes = BYTES_PER_EVENT + key.len() + value.as_ref().map_or(0, String::len);
        self.spare_bytes = self.spare_bytes.saturating_sub(bytes);
        self.spare_bytes > 0
    }

    /// Records an event outside a callback, however long the run is.
    pub fn force(&mut self, at: Time, node: NodeId, what: EventKind) {
        let event = TraceEvent::new(at, Some(node.index()), what);
        self.trace.events.push(event);
    }

    /// Records that a disk has lost its writes from this time on, as writes of the earlier values. Pictures derive the
    /// contents of a disk from its writes.
    pub fn undo_writes(&mut self, node: NodeId, from: Time, now: Time) {
        let own = self
            .trace
            .events
            .iter()
            .filter(|it| it.node == Some(node.index()));
        let writes = own.filter_map(|event| match &event.what {
            EventKind::Write(write) => Some((event.at, write)),
            _ => None,
        });
        let mut undone = Vec::new();
        for (_, lost) in writes.clone().filter(|(at, _)| *at >= from) {
            let earlier = writes.clone().rfind(|(at, other)| {
                *at < from && other.key == lost.key && other.part == lost.part
            });
            let restoring = Write {
                key: lost.key.clone(),
                part: lost.part,
                value: earlier.and_then(|(_, write)| write.value.clone()),
            };
            let write = TraceEvent::new(now, Some(node.index()), EventKind::Write(restoring));
            if !undone.contains(&write) {
                undone.push(write);
            }
        }
        self.trace.events.append(&mut undone);
        self.force(now, node, EventKind::Sync);
    }

    /// Notes that a callback of `node` is left out.
    pub fn miss(&mut self, node: NodeId) {
        call_sites::enter(None);
        self.callback = None;
        self.bytes_left.get_or_insert(BYTES);
        let node = &mut self.nodes[node.index()];
        (node.handled, node.is_lost) = (None, true);
    }

    /// Returns whether the node's last callback began with a mark.
    pub fn is_marked(&self, node: NodeId) -> bool {
        self.nodes[node.index()].handled.is_some()
    }

    /// Returns whether the effects of the node's last callback are recorded.
    pub fn follows(&self, node: NodeId) -> bool {
        !self.nodes[node.index()].is_lost
    }

    /// Records the state of `node` at its latest event, if it changed.
    pub fn state(&mut self, node: NodeId, state: String) {
        let state = self.spend(state);
        let known = &mut self.nodes[node.index()].state;
        if *known == state {
            return;
        }
        let mut events = self.trace.events.iter_mut();
        if let Some(latest) = events.rfind(|event| event.node == Some(node.index())) {
            known.clone_from(&state);
            latest.state = Some(state);
        }
    }

    /// Records that the last callback of `node` set or canceled a timer.
    pub fn timer(&mut self, node: NodeId, timer: String, after: Option<u64>) {
        let handled = self.nodes[node.index()].handled;
        let timers = handled.map(|event| &mut self.trace.events[event].timers);
        if let Some(timers) = timers.filter(|timers| timers.len() < TIMERS) {
            timers.push(TraceTimer { timer, after });
        }
    }

    /// Returns whether there is room for another message. Stories name the messages that faults hit, so there is more room
    /// for those.
    pub fn takes_message(&self, is_hit: bool) -> bool {
        if !self.has_room() && self.bytes_seen > WHOLE_BYTES * (1 + usize::from(is_hit)) {
            return false;
        }
        let messages = self.trace.messages.len();
        messages < MESSAGES * (1 + usize::from(is_hit))
            || self.has_room() && messages < MESSAGES * 3
    }

    pub fn message(
        &mut self,
        from: NodeId,
        to: NodeId,
        sent: Time,
        contents: String,
        label: String,
    ) -> usize {
        let contents = match self.has_room() {
            true => self.spend(contents),
            false => self.whole_or_cut(contents),
        };
        self.trace.messages.push(TraceMessage {
            from: from.index(),
            to: to.index(),
            sent,
            fate: Fate::InFlight,
            label,
            contents,
            copy_of: None,
            delayed: None,
            cause: self.nodes[from.index()].handled,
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
        client: Client,
        node: NodeId,
        called: Time,
        request: &dyn Payload,
    ) -> usize {
        self.trace.calls.push(TraceCall {
            client,
            node: node.index(),
            called,
            answered: None,
            request: (self.words)(request),
            response: None,
        });
        self.trace.calls.len() - 1
    }

    pub fn answer(&mut self, call: usize, at: Time, response: &dyn Payload) {
        if let Some(call) = self.trace.calls.get_mut(call) {
            call.answered = Some(at);
            call.response = Some((self.words)(response));
        }
    }

    pub fn open(&mut self, from: Time, what: TraceSpanKind) {
        self.open_window();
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
        if !closed.is_empty() {
            self.open_window();
        }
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
        self.trace
            .spans
            .order_by_key(|span| (span.from, span.until));
        self.trace.end = end;
        self.trace
    }
}
