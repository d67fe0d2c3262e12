//! The steps of a trace: one for each callback, crash, and beginning or end of a fault.

mod changes;
mod events;
mod spans;
mod writes;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;

use formats::Time;
use formats::callbacks::callbacks;
use formats::label::label;
use formats::order::OrderBy;
use formats::selection::Blame;
use formats::trace::{Trace, TraceSpanKind, TraceTimer};

use super::changes::is_cut;
use crate::validate::can_be_drawn;
use changes::StepChanges;
pub use writes::Writes;

/// A trace with its steps, in order. If the promise broke in no callback, the last step is the end of the run.
pub struct Steps<'t> {
    pub trace: Cow<'t, Trace>,
    all: Vec<Step>,
    /// The number of steps without the end of the run.
    recorded: usize,
    /// The step of each callback.
    callbacks: Vec<usize>,
}

impl<'t> Steps<'t> {
    /// The steps of a run, and where its failure points. `None` if it has no events, or cannot be drawn.
    pub fn of(trace: Cow<'t, Trace>) -> Option<(Steps<'t>, Blame)> {
        if trace.events.is_empty() || !can_be_drawn(&trace) {
            return None;
        }

        let (mut all, found) = (recorded_steps(&trace), callbacks(&trace));
        let numbers = found.iter().map(|callback| at_event(&all, callback.event));
        let callbacks: Vec<usize> = numbers.collect::<Option<_>>()?;
        for (callback, step) in found.iter().zip(&callbacks) {
            all[*step].source = callback.source.map(|source| callbacks[source]);
        }

        let (blame, recorded) = (Blame::of(&trace, &found), all.len());
        if let (Some(at), None) = (trace.violation, blame.wrong) {
            let node = blame.nodes.first().copied();
            let last = all
                .iter()
                .rfind(|it| it.node == node && !it.state.is_empty());
            let input = Input::Fault("the check fails".to_owned());
            all.push(Step {
                state: last.map(|last| Arc::clone(&last.state)).unwrap_or_default(),
                ..Step::new(at, trace.events.len(), node, input)
            });
        }

        let steps = Steps {
            trace,
            all,
            recorded,
            callbacks,
        };
        Some((steps, blame))
    }

    /// The steps without the end of the run.
    pub fn recorded(&self) -> &[Step] {
        &self.all[..self.recorded]
    }

    /// The step for the end of the run, if there is one.
    pub fn end(&self) -> Option<usize> {
        (self.recorded < self.all.len()).then_some(self.recorded)
    }

    pub fn is_end(&self, step: usize) -> bool {
        self.end() == Some(step)
    }

    pub fn of_callback(&self, number: usize) -> Option<usize> {
        self.callbacks.get(number).copied()
    }

    /// The step in which a call arrives.
    pub fn request(&self, call: usize) -> Option<usize> {
        self.iter().position(|step| step.input == Input::Call(call))
    }

    /// The step at which a span begins.
    pub fn beginning(&self, index: usize) -> Option<usize> {
        let span = &self.trace.spans[index];
        self.iter().position(|step| match span.what {
            TraceSpanKind::Down { node } => {
                matches!(step.input, Input::Crash(_))
                    && (step.node, step.at) == (Some(node), span.from)
            }
            _ => step.span == Some(index),
        })
    }

    /// The earlier steps of a step's node, from the latest.
    pub fn before(&self, index: usize) -> impl Iterator<Item = (usize, &Step)> {
        let node = self[index].node;
        self[..index]
            .iter()
            .enumerate()
            .rev()
            .filter(move |(_, it)| node.is_none() || it.node == node)
    }

    /// The step that sent the message which a step handles, if it is recorded.
    pub fn sender(&self, index: usize) -> Option<usize> {
        let step = &self[index];
        let Input::Message(message) = step.input else {
            return None;
        };
        let sent = self.trace.messages[message].sent;
        step.source
            .filter(|source| *source < index && self[*source].at == sent)
    }

    /// The last earlier step that changed a step's node.
    pub fn last_change(&self, index: usize) -> Option<usize> {
        self.before(index)
            .find(|(_, it)| it.has_changed())
            .map(|(index, _)| index)
    }

    /// Whether a step's node goes down then or later.
    pub fn crashes_after(&self, step: &Step) -> bool {
        self.trace.spans.iter().any(|span| {
            let is_own_crash =
                matches!(span.what, TraceSpanKind::Down { node } if Some(node) == step.node);
            is_own_crash && span.from >= step.at
        })
    }
}

impl Deref for Steps<'_> {
    type Target = [Step];

    fn deref(&self) -> &[Step] {
        &self.all
    }
}

/// What a step begins with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    Start,
    Restart,
    /// An index into the calls.
    Call(usize),
    /// An index into the messages.
    Message(usize),
    Timer(String),
    /// The connection to the peer with this name is broken.
    Disconnect(String),
    /// A crash, with the keys whose writes it lost.
    Crash(Vec<String>),
    /// Another fault begins or ends, in these words.
    Fault(String),
}

/// A callback with all that it did, or a fault.
#[derive(Clone, Debug)]
pub struct Step {
    pub at: Time,
    /// The index of its first event, or of the event that follows a fault.
    pub event: usize,
    pub node: Option<usize>,
    pub input: Input,
    /// The index of the span that it begins.
    pub span: Option<usize>,
    /// How its crash breaks an assumption of the contract.
    pub broken_assumption: Option<String>,
    /// Whether its crash takes the disk, too, or its restart is the start of a replacement.
    pub changes_machine: bool,
    /// The step that sent its message or set its timer.
    pub source: Option<usize>,
    pub changes: StepChanges,
    /// The keys that it wrote and then synced, or whose earlier writes it synced.
    pub synced: Vec<String>,
    /// The keys that it wrote and left unsynced.
    pub unsynced: Vec<String>,
    /// What it wrote before its last sync, and after it.
    pub synced_writes: Writes,
    pub unsynced_writes: Writes,
    /// Indices into the messages, without the network's duplicates.
    pub sent: Vec<usize>,
    /// Indices into the calls.
    pub answered: Vec<usize>,
    pub notes: Vec<String>,
    pub timers: Vec<TraceTimer>,
    /// Whether the trace has its changes.
    pub is_whole: bool,
    /// Whether its node crashed before it returned.
    pub is_interrupted: bool,
    /// Whether the trace lacks callbacks of its node before it.
    pub follows_gap: bool,
    /// The state of its node afterward.
    pub state: Arc<str>,
}

impl Step {
    pub fn new(at: Time, event: usize, node: Option<usize>, input: Input) -> Self {
        Step {
            at,
            event,
            node,
            input,
            span: None,
            broken_assumption: None,
            changes_machine: false,
            source: None,
            changes: StepChanges::default(),
            synced: Vec::new(),
            unsynced: Vec::new(),
            synced_writes: Writes::default(),
            unsynced_writes: Writes::default(),
            sent: Vec::new(),
            answered: Vec::new(),
            notes: Vec::new(),
            timers: Vec::new(),
            is_whole: true,
            is_interrupted: false,
            follows_gap: false,
            state: Arc::default(),
        }
    }

    /// Whether it is a fault or its end, rather than an ordinary callback.
    pub fn is_fault(&self) -> bool {
        matches!(
            self.input,
            Input::Crash(_) | Input::Fault(_) | Input::Restart
        )
    }

    /// Whether it changed its node's memory or disk.
    pub fn has_changed(&self) -> bool {
        !self.changes.is_empty() || self.has_written()
    }

    /// Whether it changed its node's disk.
    pub fn has_written(&self) -> bool {
        !(self.synced.is_empty() && self.unsynced.is_empty())
    }

    /// Whether it gets or answers a call.
    pub fn involves_client(&self) -> bool {
        matches!(self.input, Input::Call(_)) || !self.answered.is_empty()
    }

    /// Whether it is a first start without any output.
    pub fn is_silent_start(&self) -> bool {
        self.input == Input::Start && !self.has_spoken() && self.notes.is_empty()
    }

    /// Whether it is known to have no effect, apart from timers.
    pub fn is_idle(&self) -> bool {
        let has_effect = self.has_changed() || self.has_spoken() || !self.notes.is_empty();
        self.has_known_changes() && !has_effect
    }

    /// Whether the trace has all its changes, so that "no change" can be said of it.
    pub fn has_known_changes(&self) -> bool {
        self.is_whole && !is_cut(&self.state)
    }

    pub fn is_idle_timer(&self) -> bool {
        matches!(self.input, Input::Timer(_)) && self.is_idle()
    }

    /// The text of its message, request or timer, as the trace has it.
    pub fn input_text<'a>(&'a self, trace: &'a Trace) -> &'a str {
        match &self.input {
            Input::Call(call) => &trace.calls[*call].request,
            Input::Message(message) => &trace.messages[*message].contents,
            Input::Timer(text) | Input::Disconnect(text) | Input::Fault(text) => text,
            Input::Start | Input::Restart | Input::Crash(_) => "",
        }
    }

    /// What it did with each of its timers last.
    pub fn final_timers(&self) -> impl Iterator<Item = &TraceTimer> {
        let is_final = |(place, own): &(usize, &TraceTimer)| {
            self.timers[place + 1..]
                .iter()
                .all(|later| later.timer != own.timer)
        };
        self.timers
            .iter()
            .enumerate()
            .filter(is_final)
            .map(|(_, timer)| timer)
    }

    /// Whether it sent a message or an answer.
    pub fn has_spoken(&self) -> bool {
        !(self.sent.is_empty() && self.answered.is_empty())
    }
}

fn recorded_steps(trace: &Trace) -> Vec<Step> {
    let mut steps = events::steps(trace);
    for (index, message) in trace.messages.iter().enumerate() {
        let sender = message.cause.and_then(|cause| at_event(&steps, cause));
        // A trace credits what a check's unrecorded call sends to the callback before it.
        let is_own =
            |sender: &usize| message.copy_of.is_none() && steps[*sender].at == message.sent;
        if let Some(sender) = sender.filter(is_own) {
            steps[sender].sent.push(index);
        }
    }

    // A span's step has the index of the event that follows it, so it must come before that event's step.
    steps.extend(spans::steps(trace));
    steps.order_by_key(|step| (step.event, !matches!(step.input, Input::Fault(_)), step.at));
    steps
}

/// The timers that a node has running after these steps; `None` if some of its callbacks are missing.
pub fn timers(steps: &[Step], node: usize) -> Option<BTreeSet<String>> {
    let mut running = BTreeSet::new();
    for step in steps.iter().filter(|step| step.node == Some(node)) {
        match &step.input {
            _ if step.follows_gap => return None,
            Input::Timer(timer) => drop(running.remove(timer)),
            Input::Crash(_) => running.clear(),
            _ => {}
        }
        for TraceTimer { timer, after } in &step.timers {
            match after {
                Some(_) => running.insert(label(timer)),
                None => running.remove(&label(timer)),
            };
        }
    }
    Some(running)
}

/// The index of the callback that begins with this event.
fn at_event(steps: &[Step], event: usize) -> Option<usize> {
    let index = steps
        .partition_point(|step| step.event <= event)
        .checked_sub(1)?;
    (steps[index].event == event).then_some(index)
}
