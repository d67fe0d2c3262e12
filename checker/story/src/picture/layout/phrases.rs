//! What the label of a row says, in few words.

use formats::trace::{Fate, Trace, TraceEventKind};

use super::super::faults::edge;
use super::super::moments::What;
use super::axis::short;
use super::labels::Voice;

/// The words of a label.
pub(super) struct Phrase {
    pub(super) text: String,
    /// Follows the text, and stays when that is cut.
    pub(super) ending: String,
    pub(super) voice: Voice,
}

/// What the row of this moment says.
pub(super) fn phrase(trace: &Trace, what: What) -> Phrase {
    let ended = |text: &str, ending: &str, voice| Phrase {
        text: text.to_owned(),
        ending: ending.to_owned(),
        voice,
    };
    let said = |text: &str, voice| ended(text, "", voice);
    match what {
        What::Event(index) => match &trace.events[index].what {
            TraceEventKind::Request { call } => said(&trace.calls[*call].request, Voice::Call),
            TraceEventKind::Reply { call } => {
                let response = trace.calls[*call].response.as_deref();
                said(response.unwrap_or_default(), Voice::Call)
            }
            TraceEventKind::Deliver { message } => {
                let message = &trace.messages[*message];
                match (message.copy_of, message.delayed) {
                    (Some(_), _) => ended(&message.label, " · again", Voice::Fault),
                    (None, Some(late)) => {
                        let ending = format!(" · {} late", short(u128::from(late)));
                        ended(&message.label, &ending, Voice::Fault)
                    }
                    (None, None) => said(&message.label, Voice::Message),
                }
            }
            TraceEventKind::Timer { timer } => said(&compact(timer), Voice::Timer),
            TraceEventKind::Note { text } => said(text, Voice::Note),
            TraceEventKind::Crash { lost } if lost.is_empty() => said("crash", Voice::Fault),
            TraceEventKind::Crash { lost } => {
                said(&format!("crash, loses {}", lost.join(", ")), Voice::Fault)
            }
            TraceEventKind::Restart => said("restart", Voice::Note),
            TraceEventKind::Heal => said("all faults end", Voice::Divider),
            TraceEventKind::Violation { text } => said(&headline(text), Voice::Violation),
            // These have no row of their own.
            TraceEventKind::Start | TraceEventKind::Write { .. } | TraceEventKind::Sync => {
                said("", Voice::Note)
            }
        },
        What::Disk(first, last) => said(&disk_words(trace, first, last), Voice::Disk),
        What::Astray(index) => {
            let message = &trace.messages[index];
            let ending = match message.fate {
                Fate::Cut(_) => " · cut",
                Fate::NodeDown(_) => " · down",
                _ => " · lost",
            };
            ended(&message.label, ending, Voice::Fault)
        }
        What::Unreached(index) => ended(&trace.calls[index].request, " · no answer", Voice::Fault),
        What::Begins(span) | What::Ends(span) => {
            let edge = edge(trace, span, what);
            said(&edge.label, edge.voice)
        }
    }
}

/// What a node did to its disk in one callback: `write x=1, y=2; sync`.
pub fn disk_words(trace: &Trace, first: usize, last: usize) -> String {
    let mut text = String::new();
    for event in &trace.events[first..=last] {
        match &event.what {
            TraceEventKind::Write { key, value } => {
                text.push_str(if text.is_empty() { "write " } else { ", " });
                match value {
                    Some(value) => text.push_str(&format!("{key}={}", value.replace('"', ""))),
                    None => text.push_str(&format!("no {key}")),
                }
            }
            TraceEventKind::Sync if text.is_empty() => text.push_str("sync"),
            TraceEventKind::Sync => text.push_str("; sync"),
            _ => {}
        }
    }
    text
}

/// `Retry { number: 1 }` as `Retry number=1`.
fn compact(debug: &str) -> String {
    debug
        .replace(": ", "=")
        .replace([',', '"'], "")
        .replace("{ ", "")
        .replace(" }", "")
}

/// The first line of what was broken. What it announces does not follow here, so it ends like a sentence.
fn headline(text: &str) -> String {
    let first = text.lines().next().unwrap_or_default();
    match first.strip_suffix(':') {
        Some(sentence) => format!("{sentence}."),
        None => first.to_owned(),
    }
}
