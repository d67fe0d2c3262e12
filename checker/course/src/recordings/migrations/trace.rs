//! Traces of format 2, which had no events for disconnects, lost machines or the kinds of notes.

use formats::trace::{Client, TRACE_FORMAT};
use serde_json::{Value, json};

use super::failure::take_failure;
use super::{objects, set};

/// The format that [`migrate_trace`] reads.
pub const TRACE_FORMAT_2: u64 = 2;

/// Begins the text of a timer that stands for a disconnect.
const DISCONNECT: &str = "disconnected from ";
/// The only lost key of a crash that stands for the loss of the machine.
const MACHINE: &str = "(the whole machine)";
/// The text of the note at the end of a rebuild.
const REBUILT: &str = "the rebuild ends here";
/// How the other kinds of notes begin.
const NOTE_PREFIXES: [(&str, &str); 3] = [
    ("printed: ", "printed"),
    ("what if: ", "broken-assumption"),
    ("torn write: ", "torn-write"),
];

/// Migrates a trace, if it has format 2.
pub fn migrate_trace(trace: &mut Value) {
    if trace["format"] != TRACE_FORMAT_2 {
        return;
    }
    let Some(trace) = trace.as_object_mut() else {
        return;
    };

    set(trace, "format", TRACE_FORMAT);
    let failure = take_failure(trace);
    set(trace, "failure", failure);

    for event in objects(trace, "events") {
        if let Some(what) = event.get("what").and_then(migrated_event) {
            set(event, "what", what);
        }
    }
    for call in objects(trace, "calls") {
        if let Some(number) = call.get("client").and_then(Value::as_u64) {
            set(call, "client", json!(Client::numbered(number as usize)));
        }
    }
}

/// `None` if the event has not changed.
fn migrated_event(what: &Value) -> Option<Value> {
    match what["kind"].as_str()? {
        "timer" => {
            let peer = what["timer"].as_str()?.strip_prefix(DISCONNECT)?;
            Some(json!({ "kind": "disconnect", "peer": peer }))
        }
        "crash" if what["lost"] == json!([MACHINE]) => Some(json!({ "kind": "machine-loss" })),
        "note" => Some(note(what["text"].as_str()?)),
        "write" => {
            let (key, part) = part_of_list(what["key"].as_str()?)?;
            Some(json!({ "kind": "write", "key": key, "part": part, "value": what["value"] }))
        }
        _ => None,
    }
}

fn note(text: &str) -> Value {
    if text == REBUILT {
        return json!({ "kind": "note", "note": "rebuilt" });
    }
    let mut prefixes = NOTE_PREFIXES.into_iter();
    let prefixed = prefixes.find_map(|(prefix, kind)| Some((kind, text.strip_prefix(prefix)?)));
    let (kind, text) = prefixed.unwrap_or(("noted", text));
    json!({ "kind": "note", "note": kind, "text": text })
}

/// Splits `log[3]` or `log[3..]` into the key and its part.
fn part_of_list(key: &str) -> Option<(&str, Value)> {
    let (list, position) = key.strip_suffix(']')?.rsplit_once('[')?;
    let (kind, digits) = match position.strip_suffix("..") {
        Some(digits) => ("tail", digits),
        None => ("entry", position),
    };
    let index: usize = digits.parse().ok()?;

    // A key like `log[03]` is the node's own.
    (index.to_string() == digits).then(|| (list, json!({ kind: index })))
}
