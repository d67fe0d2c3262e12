//! Records of format 1, which named runs in words, and had their notes beside the verdict.

use formats::record::{RECORD_FORMAT, Run};
use serde_json::{Value, json};

use super::{Object, migrate_plan, migrate_story, set, texts};

/// The format that [`migrate_line`] reads.
pub const RECORD_FORMAT_1: u32 = 1;

/// How the fault of a suite began if the saved plan was to blame.
const UNFIT: &str = "the saved plan cannot be replayed: ";

/// The keys of the notes in the last line, and their names now.
const NOTES: [(&str, &str); 5] = [
    ("cost-note", "cost"),
    ("search", "search"),
    ("assertion", "assertion"),
    ("uses-connections", "uses-connections"),
    ("has-crashes-and-rejections", "has-crashes-and-rejections"),
];

/// Migrates a line of a record of format 1.
pub fn migrate_line(line: &mut Value) {
    let Some(line) = line.as_object_mut() else {
        return;
    };
    match line.get("line").and_then(Value::as_str) {
        Some("started") => set(line, "format", RECORD_FORMAT),
        Some("entering") => migrate_invocation(line),
        Some("finished") => {
            if let Some(Value::Object(verdict)) = line.get_mut("verdict") {
                migrate_verdict(verdict);
            }
            let notes = take_notes(line);
            set(line, "notes", notes);
        }
        _ => {}
    }
}

/// A function had an empty name for its node.
fn migrate_invocation(line: &mut Object) {
    if line.get("node").is_some_and(|node| node == "") {
        line.remove("node");
        line.remove("at");
    }
    migrate_run(line);
}

fn migrate_verdict(verdict: &mut Object) {
    let outcome = verdict.get("outcome").cloned().unwrap_or_default();
    let Some(detail) = verdict.get_mut("detail") else {
        return;
    };
    match (outcome.as_str(), detail) {
        (Some("broken" | "crashed" | "storm"), story) => migrate_story(story),
        (Some("not-deterministic"), Value::Object(difference)) => migrate_difference(difference),
        (Some("suite-fault"), Value::String(reason)) if reason.starts_with(UNFIT) => {
            reason.drain(..UNFIT.len());
            set(verdict, "outcome", "unfit-plan");
        }
        _ => {}
    }
}

/// Each side had its event in the first line, and could have `callback: input` in a second.
fn migrate_difference(difference: &mut Object) {
    migrate_run(difference);
    // If both have a callback, that of the first counts.
    for side in ["second", "first"] {
        let text = difference.get(side).cloned().unwrap_or_default();
        let Some((event, cause)) = text.as_str().and_then(|text| text.split_once('\n')) else {
            continue;
        };

        set(difference, side, event);
        if let Some((callback, with)) = cause.split_once(": ") {
            set(
                difference,
                "cause",
                json!({ "callback": callback, "with": with }),
            );
        }
    }
}

fn migrate_run(parent: &mut Object) {
    if let Some(words) = parent.get("run").and_then(Value::as_str) {
        let run = json!(run_named(words));
        set(parent, "run", run);
    }
}

fn run_named(words: &str) -> Option<Run> {
    let number = |word: &str| word.parse().ok();
    Some(match Vec::from_iter(words.split(' '))[..] {
        ["seed", seed, "of", of] => Run::Seed {
            seed: number(seed)?,
            of: number(of)?,
        },
        ["schedule", schedule] => Run::Schedule {
            schedule: number(schedule)?,
        },
        ["explored", "state", state] => Run::Explored {
            state: number(state)?,
        },
        ["detour", detour] => Run::Detour {
            detour: number(detour)?,
        },
        ["the", "exploration"] => Run::Explored { state: 0 },
        ["the", "saved", "plan"] => Run::Plan,
        ["the", "script"] => Run::Script,
        ["the", "plan"] => Run::Written,
        ["the", "answer"] => Run::Answer,
        ["an", "example"] => Run::Example,
        _ => return None,
    })
}

fn take_notes(line: &mut Object) -> Object {
    let mut notes = Object::new();
    for (key, name) in NOTES {
        if let Some(note) = line.remove(key) {
            set(&mut notes, name, note);
        }
    }

    if let Some(plan) = notes
        .get_mut("assertion")
        .and_then(|note| note.get_mut("plan"))
    {
        migrate_plan(plan);
    }
    if let Some(Value::Object(search)) = notes.get_mut("search") {
        split_unused(search);
    }
    notes
}

/// One list had both the cluster sizes, as `4 nodes`, and the faults.
fn split_unused(search: &mut Object) {
    let (mut sizes, mut faults) = (Vec::<usize>::new(), Vec::new());
    for name in texts(search, "unused") {
        match name.strip_suffix(" nodes").map(str::parse) {
            Some(Ok(size)) => sizes.push(size),
            _ => faults.push(name),
        }
    }

    search.remove("unused");
    set(search, "unused-sizes", sizes);
    set(search, "unused-faults", faults);
}
