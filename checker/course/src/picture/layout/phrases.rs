//! What the label of a row says, in few words.

use formats::Time;
use formats::trace::{Fate, Trace, TraceEventKind, TraceSpanKind};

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
        What::Begins(span) => match &trace.spans[span].what {
            TraceSpanKind::Paused { .. } => said("paused", Voice::Fault),
            TraceSpanKind::Skewed { offset, drift, .. } => {
                said(&clock(*offset, *drift), Voice::Fault)
            }
            TraceSpanKind::Cut {
                from,
                to,
                both_ways,
            } => {
                let (from, to) = (names(trace, from), names(trace, to));
                let text = if *both_ways {
                    format!("cut: {from} ╳ {to}")
                } else {
                    format!("cut one way: {from} ╳▶ {to}")
                };
                said(&text, Voice::Divider)
            }
            // The crash has a row, and so has the restart.
            TraceSpanKind::Down { .. } => said("", Voice::Note),
        },
        What::Ends(span) => match &trace.spans[span].what {
            TraceSpanKind::Paused { .. } => said("resumes", Voice::Note),
            TraceSpanKind::Skewed { .. } => said("clock right again", Voice::Note),
            TraceSpanKind::Cut { from, to, .. } => {
                let (from, to) = (names(trace, from), names(trace, to));
                said(&format!("reconnected: {from} – {to}"), Voice::Divider)
            }
            TraceSpanKind::Down { .. } => said("", Voice::Note),
        },
    }
}

/// What is wrong with a clock.
pub fn clock(offset: i64, drift: i32) -> String {
    let percent = f64::from(drift) / 10_000.0;
    let ahead = Time::from_micros(offset.unsigned_abs());
    match (offset, drift) {
        (0, 0) => "clock right".to_owned(),
        (0, 1..) => format!("clock {percent:.1}% fast"),
        (0, _) => format!("clock {:.1}% slow", -percent),
        (1.., 0) => format!("clock +{ahead}"),
        (_, 0) => format!("clock −{ahead}"),
        (1.., _) => format!("clock +{ahead}, {percent:+.1}%"),
        _ => format!("clock −{ahead}, {percent:+.1}%"),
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

/// `n0, n1`.
pub fn names(trace: &Trace, nodes: &[usize]) -> String {
    let names: Vec<&str> = nodes
        .iter()
        .map(|node| trace.nodes[*node].as_str())
        .collect();
    names.join(", ")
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
