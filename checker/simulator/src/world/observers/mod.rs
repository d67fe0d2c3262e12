//! Everything that watches a run: the fingerprint, the trace, the lists of faults, and what the search
//! learns from a run. The other parts report what happens, and need not know who is watching.
//!
//! Callbacks and calls are reported here, messages and timers in `messages.rs`, and faults in
//! `faults.rs`.

mod eventful;
mod fault_history;
mod fault_log;
mod faults;
mod journal;
mod messages;
mod recorder;
mod sightings;
mod targets;
mod torn;

pub(crate) use eventful::Eventful;
pub(crate) use fault_history::{FaultHistory, Kinds};
pub(crate) use fault_log::FaultLog;
pub use fault_log::FaultState;
pub(crate) use journal::{Announcement, Journal};
pub(crate) use sightings::{Sent, Sighting, Sightings};
pub(crate) use targets::{Position, Target, TargetKey, Targets};

use self::recorder::Recorder;
use super::limits::Limits;
use super::nodes::{Callback, Nodes, Slot, SyncPoint};
use super::scheduler::Scheduler;
use crate::basics::{call_sites, marks};
use crate::node::context::Action;
use crate::node::payload::Payload;
use crate::plan::MessageKey;
use crate::trace::{Client, EventKind, Note, Trace};
use crate::{NodeId, Time};

/// What a run records. Only the fingerprint and the history of faults are always kept.
///
/// Invariant: observing does not change a run. Methods get the nodes and the scheduler only by shared
/// reference, so a run has the same events and the same fingerprint, whatever is recorded.
pub(crate) struct Observers {
    fingerprint: u64,
    pub history: FaultHistory,
    /// When faults began and ended, if the scenario has a specification.
    fault_log: Option<FaultLog>,
    recorder: Option<Box<Recorder>>,
    /// The keys of the messages in the trace, with their indices there.
    keys: Vec<(MessageKey, u32)>,
    /// Whether the trace has states and timers. A snapshot has only those of its own moment.
    records_states: bool,
    journal: Option<Journal>,
    /// Where faults could have been placed, if that is recorded.
    pub eventful: Option<Eventful>,
    /// The kinds of callbacks, if they are recorded.
    pub sightings: Option<Box<Sightings>>,
    /// The messages and timers that faults hit, if they are recorded.
    targets: Option<Box<Targets>>,
}

/// What observers need to know of a call.
#[derive(Clone, Copy)]
pub(super) struct ObservedCall {
    /// Its index among the calls of the run.
    pub index: usize,
    pub node: NodeId,
    /// Whether a story shows it. Most peeks are hidden.
    pub is_shown: bool,
    /// Its index among the calls of the trace, if it is there.
    pub traced: Option<usize>,
}

/// What the fingerprint includes. The numbers are part of the hash.
#[derive(Clone, Copy)]
enum Tag {
    Delivery = 1,
    Timer = 2,
    Send = 3,
    Start = 4,
    Request = 5,
    Reply = 6,
    Stop = 7,
    Disconnect = 9,
}

impl Observers {
    pub(super) fn new(lists_faults: bool, limits: &Limits, journal: Option<Journal>) -> Observers {
        Observers {
            fingerprint: 0,
            history: FaultHistory::new(lists_faults, limits.outage),
            fault_log: None,
            recorder: None,
            keys: Vec::new(),
            records_states: true,
            journal,
            eventful: None,
            sightings: None,
            targets: None,
        }
    }

    pub(super) fn start_trace(&mut self, nodes: &Nodes, limits: Limits) {
        let recorder = Recorder::new(nodes.names().to_vec(), limits.traced_events, limits);
        self.recorder = Some(Box::new(recorder));
    }

    /// Starts the trace of a snapshot, which replaces any other, and has room for this many events.
    #[cfg(feature = "play")]
    pub(super) fn start_snapshot(&mut self, nodes: &Nodes, events: usize, limits: Limits) {
        let recorder = Recorder::new(nodes.names().to_vec(), events, limits);
        self.recorder = Some(Box::new(recorder));
        self.records_states = false;
    }

    #[inline(always)]
    pub(super) fn is_tracing(&self) -> bool {
        self.recorder.is_some()
    }

    /// Ends the recording and returns the trace, if there is one.
    pub(super) fn finish_trace(&mut self, end: Time) -> Option<Trace> {
        Some(self.recorder.take()?.finish(end))
    }

    /// Lets the trace have the whole `Debug` texts of requests and responses, instead of their labels.
    pub fn record_verbatim(&mut self) {
        if let Some(recorder) = &mut self.recorder {
            recorder.words = |payload| payload.debug();
        }
    }

    pub fn record_long_calls(&mut self) {
        const LONGEST: usize = 160;
        if let Some(recorder) = &mut self.recorder {
            recorder.words = |payload| payload.label(LONGEST);
        }
    }

    /// Returns how the trace words a request or a response, if there is a trace.
    pub(super) fn words(&self) -> Option<fn(&dyn Payload) -> String> {
        self.recorder.as_ref().map(|recorder| recorder.words)
    }

    /// Returns the number of the latest callback, if it is in the trace.
    pub(super) fn traced_callback(&self) -> Option<usize> {
        self.recorder.as_ref()?.callback
    }

    /// Returns a hash of everything that happened. Two runs of the same plan must have the same hash.
    pub fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    /// Goes back to an earlier fingerprint, for an exploration.
    pub(super) fn rewind(&mut self, fingerprint: u64) {
        self.fingerprint = fingerprint;
    }

    /// Adds something to the fingerprint. This takes only one multiplication, because it happens twice for every
    /// message.
    #[inline(always)]
    fn imprint(&mut self, tag: Tag, node: NodeId, contents: u64, now: u64) {
        const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
        let place = (now << 16 | (tag as u64) << 8 | node.index() as u64).rotate_left(32);
        self.fingerprint = (self.fingerprint.rotate_left(7) ^ contents ^ place).wrapping_mul(ODD);
    }

    /// Adds an event to the trace, if there is one with room for it.
    pub(super) fn note(
        &mut self,
        node: Option<NodeId>,
        what: EventKind,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        let Some(recorder) = &mut self.recorder else {
            return;
        };
        recorder.reach(scheduler.events(), scheduler.now());
        let slot = node.map(|node| &nodes[node]);
        let state = || slot.and_then(Slot::state).unwrap_or_default();
        recorder.event(scheduler.time(), node, what, state);
    }

    /// Adds a note to the trace, however long the run is.
    pub(super) fn force_note(&mut self, node: NodeId, note: Note, now: Time) {
        if let Some(recorder) = &mut self.recorder {
            recorder.force(now, node, EventKind::Note(note));
        }
    }

    fn announce(&self, node: &str, callback: Callback, with: &str, at: Time) {
        if let Some(journal) = &self.journal {
            let callback = callback.name();
            journal(Announcement::Entering {
                node,
                callback,
                with,
                at,
            });
        }
    }

    /// Reports that `on_start` is about to run.
    pub(super) fn node_starts(&mut self, node: NodeId, nodes: &Nodes, scheduler: &Scheduler) {
        self.imprint(Tag::Start, node, 0, scheduler.now());
        if self.journal.is_some() {
            self.announce(nodes.name(node), Callback::Start, "", scheduler.time());
        }
    }

    /// Reports that `on_disconnect` is about to run.
    pub(super) fn node_disconnects(
        &mut self,
        node: NodeId,
        peer: NodeId,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        let name = nodes.name(peer);
        self.note(
            Some(node),
            EventKind::Disconnect {
                peer: name.to_owned(),
            },
            nodes,
            scheduler,
        );
        self.imprint(Tag::Disconnect, node, peer.index() as u64, scheduler.now());
        self.announce(
            nodes.name(node),
            Callback::Disconnect,
            name,
            scheduler.time(),
        );
    }

    /// Reports a call that the trace shows. Returns its index there, if there is a trace.
    #[inline]
    pub(super) fn call_is_made(
        &mut self,
        client: Client,
        node: NodeId,
        request: &dyn Payload,
        now: Time,
    ) -> Option<usize> {
        Some(self.recorder.as_mut()?.call(client, node, now, request))
    }

    /// Reports that `on_request` is about to run.
    #[inline]
    pub(super) fn request_arrives(
        &mut self,
        call: ObservedCall,
        request: &dyn Payload,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        let node = call.node;
        if let Some(traced) = call.traced {
            self.note(
                Some(node),
                EventKind::Request { call: traced },
                nodes,
                scheduler,
            );
        } else if let Some(recorder) = &mut self.recorder {
            // The lines that answer a check's question do not belong to the callback before it.
            recorder.callback = None;
            call_sites::enter(None);
        }

        self.imprint(Tag::Request, node, call.index as u64, scheduler.now());
        if let Some(journal) = &self.journal {
            if !call.is_shown {
                journal(Announcement::Hidden);
            }
            self.announce(
                nodes.name(node),
                Callback::Request,
                &request.debug(),
                scheduler.time(),
            );
        }
    }

    /// Reports the response to a call whose client is still waiting.
    #[inline]
    pub(super) fn call_is_answered(
        &mut self,
        call: ObservedCall,
        response: &dyn Payload,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        self.imprint(
            Tag::Reply,
            call.node,
            response.fingerprint(),
            scheduler.now(),
        );
        if let (Some(recorder), Some(traced)) = (&mut self.recorder, call.traced) {
            recorder.answer(traced, scheduler.time(), response);
            self.note(
                Some(call.node),
                EventKind::Reply { call: traced },
                nodes,
                scheduler,
            );
        }
    }

    #[inline(always)]
    pub(super) fn callback_begins(&mut self, node: NodeId, now: u64) {
        if let Some(eventful) = &mut self.eventful {
            eventful.moments.push((now, node));
        }
    }

    /// Reports a callback that has returned, before its actions take effect.
    #[inline(always)]
    pub(super) fn callback_returns(
        &mut self,
        node: NodeId,
        callback: Callback,
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        if let Some(sightings) = &mut self.sightings {
            sightings.add_callback(node, callback, &nodes[node], scheduler);
        }
        if let Some(journal) = &self.journal {
            journal(Announcement::Left);
        }
    }

    #[inline]
    pub(super) fn node_has_synced(&mut self, syncs: &[SyncPoint]) {
        if let Some(eventful) = &mut self.eventful {
            eventful.syncs.extend(syncs);
        }
    }

    /// Returns the recorder, if it takes the state and the timers of this node.
    fn recorder_of(&mut self, node: NodeId) -> Option<&mut Recorder> {
        let recorder = self.recorder.as_deref_mut()?;
        (self.records_states && recorder.follows(node)).then_some(recorder)
    }

    /// Records the state in which a callback has left its node.
    pub(super) fn record_state(&mut self, node: NodeId, slot: &Slot) {
        if let Some(recorder) = self.recorder_of(node)
            && let Some(state) = slot.state()
        {
            recorder.state(node, state);
        }
    }

    /// Records an action if it sets or cancels a timer.
    pub(super) fn record_timer(&mut self, node: NodeId, action: Action, scheduler: &Scheduler) {
        let (timer, after) = match action {
            Action::SetTimer { after, timer } => (timer, Some(after)),
            Action::CancelTimer { timer } => (timer, None),
            _ => return,
        };
        if let Some(recorder) = self.recorder_of(node) {
            recorder.timer(node, scheduler.store.show_timer(timer), after);
        }
    }

    /// Marks where the output of a traced callback ends.
    pub(super) fn record_callback_end(&self, node: NodeId) {
        if self.recorder.as_ref().is_some_and(|it| it.is_marked(node)) {
            marks::mark(&"-");
        }
    }
}
