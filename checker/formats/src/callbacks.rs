//! Groups the events of a trace into callbacks, and links each to the one that led to it.

use std::collections::BTreeMap;

use crate::event::EventKind;
use crate::trace::{Gap, Trace};

/// A callback in a trace. Callbacks are numbered in order. Unlike the index of an event, that number does not change when
/// the checker adds what a run printed.
#[derive(Clone, Debug, Default)]
pub struct Callback<'t> {
    /// The index of its first event.
    pub event: usize,
    /// The index of its node.
    pub node: usize,
    /// The callback that sent its message or set its timer.
    pub source: Option<usize>,
    /// The node's state before it; empty at the start.
    pub before: &'t str,
    /// The node's state after it.
    pub after: &'t str,
    /// The messages that it sent, without the network's duplicates.
    pub sent: Vec<usize>,
    /// The calls that it answered.
    pub answered: Vec<usize>,
    /// If it used the disk: whether it ended with a sync.
    pub is_synced: Option<bool>,
    /// Whether it made the last write before a crash that lost some.
    pub is_write_lost: bool,
    /// Whether it printed or noted anything.
    pub has_note: bool,
}

/// Returns the callbacks of a trace, in order.
pub fn callbacks(trace: &Trace) -> Vec<Callback<'_>> {
    use EventKind::*;
    let mut all: Vec<Callback<'_>> = Vec::new();
    let mut latest: Vec<Option<usize>> = vec![None; trace.nodes.len()];
    let mut timers = BTreeMap::new();
    for (index, event) in trace.events.iter().enumerate() {
        let Some(node) = event.node else { continue };
        if event.what.begins_callback() {
            if event.gap.is_some() {
                timers.retain(|(owner, _), _| *owner != node);
            }
            let source = match &event.what {
                Deliver { message } => trace.messages[*message]
                    .cause
                    .and_then(|it| beginning_at(&all, it)),
                Timer { timer } => timers.remove(&(node, timer.as_str())),
                _ => None,
            };
            for set in &event.timers {
                timers.insert((node, set.timer.as_str()), all.len());
            }
            let before = match &event.gap {
                Some(Gap::Before { state }) => state,
                _ => latest[node].map_or("", |last| all[last].after),
            };
            latest[node] = Some(all.len());
            all.push(Callback {
                event: index,
                node,
                source,
                before,
                after: before,
                ..Callback::default()
            });
        }
        let Some(callback) = latest[node].map(|last| &mut all[last]) else {
            continue;
        };
        callback.after = event.state.as_deref().unwrap_or(callback.after);
        match &event.what {
            Reply { call } => callback.answered.push(*call),
            Write { .. } => callback.is_synced = Some(false),
            Sync => callback.is_synced = Some(true),
            Note(note) => callback.has_note |= note.on_fault().is_none(),
            Crash { lost } if !lost.is_empty() => {
                if let Some(writer) = all
                    .iter_mut()
                    .rfind(|it| it.node == node && it.is_synced.is_some())
                {
                    writer.is_write_lost = true;
                }
            }
            _ => {}
        }
    }
    for (index, message) in trace.messages.iter().enumerate() {
        let cause = message.cause.filter(|_| message.copy_of.is_none());
        if let Some(sender) = cause.and_then(|event| beginning_at(&all, event)) {
            all[sender].sent.push(index);
        }
    }
    all
}

/// Returns the number of the callback that begins with this event.
pub fn beginning_at(callbacks: &[Callback<'_>], event: usize) -> Option<usize> {
    callbacks.binary_search_by_key(&event, |it| it.event).ok()
}
