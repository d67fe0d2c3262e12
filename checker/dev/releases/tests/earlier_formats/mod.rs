//! Writes migrated plans, traces and hunts back in the form in which 0.1.7 stored them. If that
//! has every value of a stored file, the migration has lost nothing.

use formats::trace::{Client, EventKind};
use serde::Deserialize;
use serde_json::{Value, json};

/// Undoes the migration of every plan, trace and case of a hunt in a value.
pub fn undo_migrations(value: &mut Value) {
    for_each_object(value, &|object| {
        if object["random"].is_number() && object["faults"].is_array() {
            undo_plan(object);
        } else if object["events"].is_array() {
            undo_trace(object);
        } else if object["culprit"].is_object() {
            let steps = ["faults", "operations"].map(|list| items(object, list).to_vec());
            object["steps"] = steps.concat().into();
            if object["picture"]["table"].is_array() {
                object["picture"]["text"] = object["picture"]["table"].take();
            }
        }
    });
}

/// Parses the JSON that stored traces have inside texts, where the order of its keys would count.
pub fn parse_embedded(value: &mut Value) {
    for_each_object(value, &|object| {
        if object["what"]["kind"] != "violation" {
            return;
        }
        let place = if object["node"].is_null() {
            "/state"
        } else {
            "/gap/state"
        };
        if let Some(field) = object.pointer_mut(place).filter(|field| field.is_string()) {
            *field = serde_json::from_str(field.as_str().unwrap()).unwrap();
        }
    });
}

fn for_each_object(value: &mut Value, change: &dyn Fn(&mut Value)) {
    match value {
        Value::Array(items) => items
            .iter_mut()
            .for_each(|item| for_each_object(item, change)),
        Value::Object(fields) => {
            fields
                .values_mut()
                .for_each(|field| for_each_object(field, change));
            change(value);
        }
        _ => {}
    }
}

fn items<'v>(object: &'v mut Value, list: &str) -> &'v mut [Value] {
    object[list].as_array_mut().unwrap()
}

fn undo_plan(plan: &mut Value) {
    plan["format"] = 1.into();
    for operation in items(plan, "operations") {
        operation["client"] = operation["client"].as_u64().unwrap_or(1_000).into();
    }
    for fault in items(plan, "faults") {
        *fault = match fault["fault"].as_str().unwrap() {
            "slow-link" => json!({
                "fault": "delay", "extra": fault["extra"],
                "message": {"from": fault["from"], "to": fault["to"], "contents": 0, "copy": u32::MAX},
            }),
            "lose-machine" => json!({
                "fault": "crash", "sync": u32::MAX,
                "node": fault["node"], "at": fault["at"], "down": fault["down"],
            }),
            "cluster-size" => {
                json!({"fault": "skew", "node": fault["last"], "offset": 0, "drift": 0})
            }
            _ => continue,
        };
    }
}

fn undo_trace(trace: &mut Value) {
    trace["format"] = 2.into();
    for call in items(trace, "calls") {
        call["client"] = Client::deserialize(&call["client"])
            .unwrap()
            .number()
            .into();
    }

    let failure = trace["failure"].take();
    for event in items(trace, "events") {
        event["what"] = match EventKind::deserialize(&event["what"]).unwrap() {
            EventKind::Disconnect { peer } => {
                json!({"kind": "timer", "timer": format!("disconnected from {peer}")})
            }
            EventKind::MachineLoss => json!({"kind": "crash", "lost": ["(the whole machine)"]}),
            EventKind::Note(note) => json!({"kind": "note", "text": note.to_string()}),
            EventKind::Write(write) => {
                json!({"kind": "write", "key": write.target(), "value": write.value})
            }
            EventKind::Violation { .. } => {
                embed(&failure, event);
                continue;
            }
            _ => continue,
        };
    }
}

fn embed(failure: &Value, violation: &mut Value) {
    if !failure["panic-site"].is_null() {
        violation["gap"] = json!({"kind": "before", "state": failure["panic-site"]});
    }
    if !failure["evidence"].is_null() {
        violation["state"] = failure["evidence"].clone();
        violation["state"]["cycle"] = failure["cycle"].clone();
    }
    if !failure["assertion"].is_null() {
        violation["state"]["assertion"] = failure["assertion"].clone();
    }
}
