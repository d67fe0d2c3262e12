//! The facts of a failure in a trace of format 2, which hid them in its violations.

use formats::assertion::BrokenAssertion;
use formats::evidence::Evidence;
use formats::trace::PanicSite;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{Object, objects, set};

/// Marks the wrong call in a list of calls.
const WRONG: char = '✗';

/// The search for a cycle takes quadratic time, and no message with one has this many bytes.
const LONGEST_MESSAGE: usize = 16 * 1024;

/// Removes the facts from the events of a trace, and returns them as its `failure`.
pub(super) fn take_failure(trace: &mut Object) -> Object {
    let mut failure = Object::new();
    set(&mut failure, "breaks-safety", take_unsafe_mark(trace));

    let requests = objects(trace, "calls").filter_map(|call| call.get("request")?.as_str());
    let requests = Vec::from_iter(requests.map(str::to_owned));
    for event in objects(trace, "events") {
        let what = event.get("what").filter(|what| what["kind"] == "violation");
        let Some(message) = what.and_then(|what| what["text"].as_str()) else {
            continue;
        };

        if let Some(node) = event.get("node").and_then(Value::as_u64) {
            set(&mut failure, "panic-site", take_panic_site(event, node));
        } else {
            set(
                &mut failure,
                "aside",
                message.lines().find(|line| is_aside(line)),
            );
            set(&mut failure, "cycle", cycle_in(message, &requests));
            failure.extend(take_evidence(event).unwrap_or_default());
        }
    }
    failure
}

/// An extra last violation said that the failure breaks a safety promise.
fn take_unsafe_mark(trace: &mut Object) -> bool {
    let is_mark = |event: &mut Value| {
        event["what"] == json!({ "kind": "violation", "text": "safety" })
            && event["gap"] == json!({ "kind": "before", "state": "" })
    };
    let events = trace.get_mut("events").and_then(Value::as_array_mut);
    events.is_some_and(|events| events.pop_if(is_mark).is_some())
}

/// The site was JSON in the `gap` of the violation at the node.
fn take_panic_site(event: &mut Object, node: u64) -> Option<Value> {
    let gap = event.remove("gap")?;
    let mut site = object_in(&gap["state"])?;
    set(&mut site, "node", node);
    Some(Value::Object(site)).filter(holds::<PanicSite>)
}

/// The evidence was JSON in the `state` of the check's violation, with the assertion and the cycle
/// among its fields. Returns the fields of the failure.
fn take_evidence(event: &mut Object) -> Option<Object> {
    let mut evidence = object_in(&event.insert("state".to_owned(), Value::Null)?)?;
    let mut failure = Object::new();
    if let Some(cycle) = evidence.remove("cycle") {
        set(&mut failure, "cycle", cycle);
    }

    let assertion = evidence.remove("assertion");
    set(
        &mut failure,
        "assertion",
        assertion.filter(holds::<BrokenAssertion>),
    );
    let evidence = Some(Value::Object(evidence));
    set(&mut failure, "evidence", evidence.filter(holds::<Evidence>));
    Some(failure)
}

fn object_in(text: &Value) -> Option<Object> {
    match formats::json::read_value(text.as_str()?).ok()? {
        Value::Object(object) => Some(object),
        _ => None,
    }
}

/// Damaged facts were ignored, so they must not keep the trace from opening.
fn holds<T: DeserializeOwned>(value: &Value) -> bool {
    serde_json::from_str::<T>(&value.to_string()).is_ok()
}

fn is_aside(line: &str) -> bool {
    line.starts_with("The other ") && line.contains(" not explain it, whether or not ")
}

/// Up to 0.1.3, only the message had the dependency cycle of an isolation anomaly.
fn cycle_in(message: &str, requests: &[String]) -> Vec<Value> {
    if message.len() > LONGEST_MESSAGE {
        return Vec::new();
    }

    let edges = message
        .lines()
        .filter_map(|line| dependency(line, message, requests));
    let edges = Vec::from_iter(edges);
    let mut pairs = edges.iter().zip(edges.iter().cycle().skip(1));
    let is_cycle = edges.len() > 1 && pairs.all(|((_, next), (other, _))| other["name"] == *next);
    if !is_cycle {
        return Vec::new();
    }
    edges.into_iter().map(|(edge, _)| edge).collect()
}

/// Reads a line like `T1 is before T2: …`, and the line that introduces `T1`. Also returns `T2`.
fn dependency<'m>(line: &'m str, message: &str, requests: &[String]) -> Option<(Value, &'m str)> {
    let (name, rest) = line.split_once(" is before ")?;
    let (next, reason) = rest.split_once(": ")?;
    let introduction = format!("  {name}: ");
    let (call, operations) = message
        .lines()
        .find_map(|line| line.split_once(&introduction))?;

    let call = call.trim_start_matches([' ', WRONG]);
    let dependency = json!({
        "name": name,
        "operations": completed(operations, requests).unwrap_or(operations),
        "call": call.replace("–  ", "– ").replace("s  ", "s, "),
        "reason": reason,
    });
    Some((dependency, next))
}

/// Returns the only request that begins with operations that the message has cut off.
fn completed<'r>(operations: &str, requests: &'r [String]) -> Option<&'r str> {
    let start = operations.strip_suffix('…')?;
    let requests = requests
        .iter()
        .map(|request| request.trim_matches(['[', ']']));
    let mut matching = requests.filter(|request| request.starts_with(start));
    matching.next().filter(|_| matching.next().is_none())
}
