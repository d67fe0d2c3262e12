//! Migrations of the cases that no release's fixture has. `checker/dev/releases` tests the others.

use course::diagnostics::source::Source;
use course::recordings::migrations::{migrate_hunt, migrate_line};
use course::recordings::read_trace;
use formats::trace::{EventKind, Note, Write};
use serde_json::{Value, json};

fn trace_with(format: u32, what: Value, state: Value) -> Value {
    json!({
        "format": format, "nodes": ["n0"], "messages": [], "calls": [], "spans": [], "end": 1,
        "events": [{"at": 0, "node": null, "what": what, "state": state}],
    })
}

fn event(format: u32, what: Value) -> EventKind {
    let text = trace_with(format, what, Value::Null).to_string();
    let mut trace = read_trace(&Source::new("trace.json", &text)).unwrap();
    trace.events.remove(0).what
}

#[test]
fn only_the_earlier_format_gives_a_text_a_second_meaning() {
    let printed = json!({"kind": "note", "text": "printed: x"});
    let noted = json!({"kind": "note", "note": "noted", "text": "printed: x"});
    assert_eq!(
        event(2, printed),
        EventKind::Note(Note::Printed("x".to_owned()))
    );
    assert_eq!(
        event(3, noted),
        EventKind::Note(Note::Noted("printed: x".to_owned()))
    );

    let write = |key| json!({"kind": "write", "key": key, "value": null});
    let whole = |key| EventKind::Write(Write::whole(key, None));
    assert_eq!(event(2, write("log[03]")), whole("log[03]"));
    assert_eq!(event(3, write("log[3]")), whole("log[3]"));
}

#[test]
fn damaged_evidence_does_not_keep_a_trace_from_opening() {
    for state in ["not JSON", "7", r#"{"kind":"unheard-of","assertion":1}"#] {
        let violation = json!({"kind": "violation", "text": "wrong"});
        let text = trace_with(2, violation, state.into()).to_string();

        let trace = read_trace(&Source::new("trace.json", &text)).unwrap();

        assert!(trace.failure.is_empty(), "{state}");
    }
}

#[test]
fn a_trace_of_an_unknown_format_names_the_known_ones() {
    let text = trace_with(4, json!({"kind": "unheard-of"}), Value::Null).to_string();

    let problem = read_trace(&Source::new("trace.json", &text)).unwrap_err();

    assert_eq!(
        problem.message,
        "format 4 of traces is not supported; this checker reads formats 2 and 3"
    );
}

#[test]
fn the_fault_of_a_node_called_client_is_not_taken_for_a_call() {
    let fault = "client → server: `Ask` is lost";
    let calls = [
        "client 0 sends `Add` to client at 0 ms",
        "and 3 other calls",
    ];
    let mut hunt = json!({"format": 2, "cases": [{"steps": [fault, calls[0], calls[1]]}]});

    migrate_hunt(&mut hunt);

    assert_eq!(hunt["cases"][0]["faults"], json!([fault]));
    assert_eq!(hunt["cases"][0]["operations"], json!(calls));
}

#[test]
fn the_steps_of_a_function_become_its_inputs_above_a_table() {
    let plan = json!({"operations": [{}]});
    let case = json!({"steps": ["n0 adds milk"], "plan": plan, "picture": {"text": ["set"]}});
    let mut hunt = json!({"format": 1, "cases": [case]});

    migrate_hunt(&mut hunt);

    assert_eq!(hunt["cases"][0]["operations"], json!(["n0 adds milk"]));
    assert_eq!(hunt["cases"][0]["picture"], json!({"table": ["set"]}));
}

/// The pointers to a value and to everything in it.
fn pointers(value: &Value, path: &str) -> Vec<String> {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(fields) => fields
            .iter()
            .map(|(key, field)| (key.clone(), field))
            .collect(),
        Value::Array(items) => (0..)
            .map(|index: usize| index.to_string())
            .zip(items)
            .collect(),
        _ => Vec::new(),
    };
    let below = children
        .into_iter()
        .flat_map(|(key, child)| pointers(child, &format!("{path}/{key}")));
    below.chain([path.to_owned()]).collect()
}

#[test]
fn a_forged_record_is_migrated_without_a_panic() {
    let violation = json!({"kind": "violation", "text": "T1 is before T2: why"});
    let story = json!({
        "faults": ["the scenario adds 2 scripted faults"], "diagram": ["header"], "plan": {"format": 1},
        "trace": trace_with(2, violation, r#"{"cycle":[]}"#.into()),
    });
    let line = json!({
        "line": "finished", "verdict": {"outcome": "broken", "detail": story},
        "search": {"unused": ["3 nodes"]}, "assertion": {"plan": {}},
    });

    for pointer in pointers(&line, "") {
        for forgery in [json!(null), json!(7), json!("text"), json!([7]), json!({})] {
            let mut forged = line.clone();
            *forged.pointer_mut(&pointer).unwrap() = forgery;

            migrate_line(&mut forged);

            let is_last_line = !["", "/line"].contains(&&*pointer);
            assert_eq!(forged["notes"].is_object(), is_last_line, "{pointer}");
        }
    }
}
