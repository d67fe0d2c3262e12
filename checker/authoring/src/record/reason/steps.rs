//! The callbacks of a run, reduced to what a diagram shows. Memory and disk are left out, because each design has its own
//! names for them.

use std::collections::BTreeMap;

use formats::Time;
use formats::callbacks::callbacks;
use formats::diagram::drawn;
use formats::label::{compact, label};
use formats::trace::{EventKind, Gap, Trace, TraceMessage};
use story::timeline::elide;

/// The maximum length of a value in a sentence.
const LONGEST: usize = 80;

/// The simulator records at least this many events before it leaves any out.
const RECORDED: usize = 2_000;

/// What identifies a callback in two runs.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    pub at: Time,
    pub node: usize,
    /// For a message, only its variant and its sender.
    kind: String,
    /// The number of earlier callbacks with the same time, node and kind.
    earlier: usize,
}

/// A callback.
pub struct Step {
    pub key: Key,
    /// Its node and its input, as a clause: `n0 restarts`.
    pub input: String,
    /// The timer that fired, if that is its input.
    pub timer: Option<String>,
    pub outputs: Vec<Output>,
    /// Whether its input has a row in the diagram.
    pub is_drawn: bool,
}

/// Something that a callback did.
pub struct Output {
    pub kind: Kind,
    pub text: String,
    /// The receiver of a message, or the request that an answer belongs to unless that is the callback's input.
    pub target: String,
    pub is_drawn: bool,
}

/// The kinds of output, from the most informative.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Answer,
    Message,
    Note,
}

/// The time before which a trace has every callback.
pub fn complete_until(trace: &Trace) -> Time {
    let last = trace.events.get(RECORDED - 1);
    last.map_or(trace.end, |event| event.at)
}

/// The callbacks whose outputs are all in the trace, in order.
pub fn steps(trace: &Trace) -> Vec<Step> {
    let (events, messages) = drawn(trace);
    let (mut steps, mut counts) = (Vec::new(), BTreeMap::new());
    let callbacks = callbacks(trace);
    for (number, callback) in callbacks.iter().enumerate() {
        let (event, node) = (&trace.events[callback.event], &trace.nodes[callback.node]);
        let next = callbacks.get(number + 1).map(|next| next.event);
        let end = next.unwrap_or(trace.events.len());
        let precedes_gap = next.is_none_or(|next| trace.events[next].gap.is_some());
        if event.gap == Some(Gap::Around) || end >= RECORDED && precedes_gap {
            continue;
        }
        let mut timer = None;
        let (kind, input) = match &event.what {
            EventKind::Request { call } => {
                let request = &trace.calls[*call].request;
                (
                    request.clone(),
                    format!("{node} receives the call {}", code(request)),
                )
            }
            EventKind::Deliver { message } => {
                let message = &trace.messages[*message];
                let (text, from) = (words(message), &trace.nodes[message.from]);
                let copy = message.copy_of.map_or("", |_| "a duplicate of ");
                let from = if from == node { "itself" } else { from };
                (
                    format!("{} from {from}", variant(&text)),
                    format!("{node} receives {copy}{} from {from}", code(&text)),
                )
            }
            EventKind::Timer { timer: text } => {
                let text = timer.insert(label(text));
                (
                    format!("timer {text}"),
                    format!("{node} handles the timer {}", code(text)),
                )
            }
            EventKind::Disconnect { peer } => (
                format!("disconnect {peer}"),
                format!("{node} is disconnected from {peer}"),
            ),
            EventKind::Restart => (String::new(), format!("{node} restarts")),
            _ => (String::new(), format!("{node} starts")),
        };
        let sent = callback.sent.iter().map(|index| Output {
            kind: Kind::Message,
            text: words(&trace.messages[*index]),
            target: trace.nodes[trace.messages[*index].to].clone(),
            is_drawn: messages.contains(index),
        });
        let own = (callback.event..end).filter(|index| {
            let other = &trace.events[*index];
            (other.at, other.node) == (event.at, event.node)
        });
        let others =
            own.filter_map(|index| output(trace, &event.what, index, events.contains(&index)));
        let count = counts.entry((event.at, node, kind.clone())).or_insert(0);
        steps.push(Step {
            key: Key {
                at: event.at,
                node: callback.node,
                kind,
                earlier: *count,
            },
            input,
            timer,
            outputs: sent.chain(others).collect(),
            is_drawn: events.contains(&callback.event),
        });
        *count += 1;
    }
    steps
}

fn output(trace: &Trace, input: &EventKind, event: usize, is_drawn: bool) -> Option<Output> {
    let (kind, text, target) = match &trace.events[event].what {
        EventKind::Reply { call } => {
            let is_input = *input == EventKind::Request { call: *call };
            let call = &trace.calls[*call];
            let request = if is_input { "" } else { &call.request };
            (Kind::Answer, call.response.clone()?, request.to_owned())
        }
        EventKind::Note(note) => (Kind::Note, note.to_string(), String::new()),
        _ => return None,
    };
    Some(Output {
        kind,
        text,
        target,
        is_drawn,
    })
}

/// Like the label of a message, but never shortened.
fn words(message: &TraceMessage) -> String {
    let name = variant(&message.contents);
    let is_wrapped = variant(&message.label) != name;
    compact(&message.contents, if is_wrapped { name } else { "" })
}

/// The first word of a value.
pub fn variant(text: &str) -> &str {
    text.split([' ', '(', '=']).next().unwrap_or_default()
}

/// A value in backticks, without its middle if it is long.
pub fn code(text: &str) -> String {
    format!("`{}`", elide(text, LONGEST).replace('`', "'"))
}
