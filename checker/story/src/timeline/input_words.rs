//! The words for a step's node and input, and for its timers and prints.

use formats::label::label;
use formats::micros::micros_in_words;
use formats::trace::{Trace, TraceMessage};

use super::steps::{Input, Step};
use super::words::{keys, words};
use crate::escape::visible;

/// Empty for a fault of the network.
pub fn node_name(trace: &Trace, step: &Step) -> String {
    let name = step.node.map(|node| visible(&trace.nodes[node]));
    name.unwrap_or_default()
}

/// What came in, or what the fault does.
pub fn input(trace: &Trace, step: &Step) -> String {
    if let Some(words) = &step.broken_assumption {
        return format!("crashes ({words})");
    }
    match &step.input {
        Input::Start => "starts".to_owned(),
        Input::Restart if step.changes_machine => "is replaced, with an empty disk".to_owned(),
        Input::Crash(_) if step.changes_machine => "loses its machine".to_owned(),
        Input::Restart if step.changes.is_empty() => "restarts as it was".to_owned(),
        Input::Restart => "restarts".to_owned(),
        Input::Call(call) => format!("call {}", trace.calls[*call].request),
        Input::Disconnect(peer) => format!("disconnected from {peer}"),
        Input::Timer(timer) => format!("timer {timer}"),
        Input::Crash(lost) if lost.is_empty() => "crashes".to_owned(),
        Input::Crash(lost) => format!("crashes, and loses its unsynced {}", keys(lost)),
        Input::Fault(words) => words.clone(),
        Input::Message(index) => arrival(trace, step, *index, &words(&trace.messages[*index])),
    }
}

/// The `words` of the message that a step receives, with its sender and what happened to it.
pub fn arrival(trace: &Trace, step: &Step, received: usize, words: &str) -> String {
    let message = &trace.messages[received];
    let remark = match (message.copy_of, message.delayed) {
        (Some(_), _) => format!(" (a duplicate; sent at {})", message.sent),
        (None, Some(_)) => format!(" (late; sent at {})", message.sent),
        (None, None) => String::new(),
    };
    let since = if has_crashed_since(trace, message, step) {
        " (which has crashed since)"
    } else {
        ""
    };
    format!("{words} from {}{since}{remark}", trace.nodes[message.from])
}

fn has_crashed_since(trace: &Trace, message: &TraceMessage, step: &Step) -> bool {
    let between = message
        .cause
        .and_then(|cause| trace.events.get(cause..step.event));
    between
        .unwrap_or_default()
        .iter()
        .any(|event| event.node == Some(message.from) && event.what.takes_down())
}

/// The timers that a step sets or cancels.
pub fn timers(step: &Step) -> impl Iterator<Item = String> {
    step.final_timers().map(|timer| match timer.after {
        Some(after) => format!("sets {} in {}", label(&timer.timer), micros_in_words(after)),
        None => format!("cancels {}", label(&timer.timer)),
    })
}

/// The lines that a step prints or notes.
pub fn printed(step: &Step) -> impl Iterator<Item = &str> {
    step.notes.iter().flat_map(|note| note.lines())
}
