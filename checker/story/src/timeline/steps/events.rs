//! Groups the events of a trace into steps: one for each callback and each crash.

use std::collections::BTreeSet;
use std::sync::Arc;

use formats::label::label;
use formats::trace::{EventKind, Gap, Trace, TraceEvent};

use super::{Input, Step};

/// The callbacks and crashes in order, without the messages that they sent.
pub fn steps(trace: &Trace) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    let mut nodes = vec![Node::default(); trace.nodes.len()];
    for (index, event) in trace.events.iter().enumerate() {
        let Some(node) = event.node.map(|node| &mut nodes[node]) else {
            continue;
        };

        if let Some(input) = input(&event.what) {
            if let (Input::Crash(_), Some(last)) = (&input, node.step) {
                node.crash(&mut steps[last], event);
            }
            node.step = Some(steps.len());
            steps.push(node.begin_step(trace, index, input));
        }

        if let Some(step) = node.step.map(|step| &mut steps[step]) {
            node.add_effect(step, event);
            node.add_state(step, event);
        }
    }

    for step in &mut steps {
        remove_duplicates(&mut step.synced);
        remove_duplicates(&mut step.unsynced);
    }
    steps
}

/// What is known about a node so far.
#[derive(Clone, Default)]
struct Node {
    /// Its latest step.
    step: Option<usize>,
    /// Its state; empty before it has started.
    text: Arc<str>,
    /// The keys that it has written since its last sync.
    unsynced: Vec<String>,
}

impl Node {
    /// The step that begins with the event at `index`.
    fn begin_step(&mut self, trace: &Trace, index: usize, input: Input) -> Step {
        let event = &trace.events[index];
        if let Some(Gap::Before { state }) = &event.gap {
            self.text = state.as_str().into();
        }
        if event.gap.is_some() {
            // A callback that is left out may have synced them.
            self.unsynced.clear();
        }

        Step {
            timers: event.timers.clone(),
            is_whole: event.gap != Some(Gap::Around),
            follows_gap: event.gap.is_some(),
            changes_machine: event.what == EventKind::MachineLoss
                || trace.starts_replacement(index),
            state: Arc::clone(&self.text),
            ..Step::new(event.at, index, event.node, input)
        }
    }

    /// Loses the unsynced writes, and marks the node's `last` step if the crash cut it short.
    fn crash(&mut self, last: &mut Step, crash: &TraceEvent) {
        self.unsynced.clear();
        if may_be_cut_short(last, crash) {
            last.is_whole = false;
            // Only a callback that has used the disk can have crashed at a sync.
            last.is_interrupted = last.has_written() && !last.follows_gap;
        }
    }

    /// Adds a reply, a note or a use of the disk to the node's current step.
    fn add_effect(&mut self, step: &mut Step, event: &TraceEvent) {
        // A callback takes no time. What a check's unrecorded call notes or writes later belongs to no step.
        let is_in_step = step.at == event.at;
        match &event.what {
            EventKind::Note(note) if note.on_fault().is_some() => {
                if let Input::Crash(_) = step.input {
                    step.broken_assumption = note.on_fault();
                }
            }
            // These writes only restore the disk's earlier contents.
            _ if step.broken_assumption.is_some() => {}
            EventKind::Reply { call } => step.answered.push(*call),
            EventKind::Note(note) if is_in_step => step.notes.push(note.to_string()),
            EventKind::Write(write) => {
                self.unsynced.push(write.key.clone());
                if is_in_step {
                    step.unsynced.push(write.key.clone());
                    step.unsynced_writes.add(write.clone());
                }
            }
            EventKind::Sync if is_in_step => {
                step.unsynced.clear();
                step.synced_writes.append(&mut step.unsynced_writes);
                step.synced.append(&mut self.unsynced);
            }
            EventKind::Sync => self.unsynced.clear(),
            EventKind::Violation { .. } => step.is_whole = false,
            _ => {}
        }
    }

    /// Adds the state that the event has recorded, if any, to the node's current step.
    fn add_state(&mut self, step: &mut Step, event: &TraceEvent) {
        let Some(text) = &event.state else {
            return;
        };
        let before = std::mem::replace(&mut self.text, text.as_str().into());
        if !before.is_empty() {
            step.changes.add(before, Arc::clone(&self.text));
        }
        step.state = Arc::clone(&self.text);
    }
}

/// Whether the crash may have struck at a sync inside `step`, before its state was recorded.
fn may_be_cut_short(step: &Step, crash: &TraceEvent) -> bool {
    let can_strike_at_sync = crash.what != EventKind::MachineLoss;
    can_strike_at_sync && step.at == crash.at && step.changes.is_empty()
}

fn remove_duplicates(keys: &mut Vec<String>) {
    let mut seen = BTreeSet::new();
    keys.retain(|key| seen.insert(key.clone()));
}

fn input(what: &EventKind) -> Option<Input> {
    Some(match what {
        EventKind::Start => Input::Start,
        EventKind::Restart => Input::Restart,
        EventKind::Request { call } => Input::Call(*call),
        EventKind::Deliver { message } => Input::Message(*message),
        EventKind::Timer { timer } => Input::Timer(label(timer)),
        EventKind::Disconnect { peer } => Input::Disconnect(peer.to_owned()),
        EventKind::Crash { lost } => Input::Crash(lost.to_vec()),
        EventKind::MachineLoss => Input::Crash(Vec::new()),
        _ => return None,
    })
}
