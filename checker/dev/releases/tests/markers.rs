//! What 0.1.7 kept in markers and sentences opens as fields, and its plans replay the same runs.
//!
//! The fixtures in `3d876aa/markers` are the plans and records of `src/bin/markers.rs`, built with
//! the simulator of that release.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use course::diagnostics::source::Source;
use course::recordings::read_trace;
use course::recordings::record::{Finished, Record};
use formats::plan::Fault;
use formats::record::{Run, Story, Verdict};
use formats::trace::{Client, EventKind, ListPart, Note, Trace};
use releases::fixture;
use serde_json::Value;

/// The cases that have a plan.
const REPLAYS: [&str; 11] = [
    "cluster-size",
    "detour",
    "disconnect",
    "lists",
    "lost-machine",
    "many-faults",
    "panic",
    "slow-link",
    "torn-write",
    "unfit-plan",
    "what-if",
];

fn file(case: &str, kind: &str) -> PathBuf {
    fixture("3d876aa", &format!("markers/{case}.{kind}"))
}

fn json_lines(path: &Path) -> Vec<Value> {
    let text = fs::read_to_string(path).unwrap();
    let lines = text.lines();
    lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

fn scenario_in(record: &Path) -> String {
    json_lines(record)[0]["scenario"]
        .as_str()
        .unwrap()
        .to_owned()
}

fn read(path: &Path) -> Record {
    let mut record = Record::new(path.to_owned(), String::new(), scenario_in(path));
    record.read_on().unwrap();
    record.close();
    assert_eq!(record.flaw, None, "{}", path.display());
    record
}

fn then(case: &str) -> Finished {
    read(&file(case, "record.jsonl")).finished.unwrap()
}

/// Runs the scenario of a case with today's simulator, under the stored plan if there is one.
fn now(case: &str) -> Finished {
    let record = tempfile::NamedTempFile::new().unwrap();
    let mut suite = Command::new(env!("CARGO_BIN_EXE_markers"));
    suite
        .env(
            "FAULTLINE_SCENARIO",
            scenario_in(&file(case, "record.jsonl")),
        )
        .env("FAULTLINE_RECORD", record.path())
        .env("FAULTLINE_ASSERTIONS", "check");
    if REPLAYS.contains(&case) {
        suite.env("FAULTLINE_PLAN", file(case, "plan.json"));
    }

    assert!(suite.output().unwrap().status.success());
    read(record.path()).finished.unwrap()
}

/// A verdict without what depends on the place of the source or on the compiler.
fn portable(mut verdict: Verdict) -> Verdict {
    if let Verdict::Broken(story) | Verdict::Crashed(story) = &mut verdict {
        story.place = None;
        // It is only a drawing of the trace.
        story.diagram.clear();
        let failure = &mut story.trace.as_mut().unwrap().failure;
        if let Some(site) = &mut failure.panic_site {
            site.functions.clear();
        }
        if let Some(assertion) = &mut failure.assertion {
            for statement in assertion.earlier.iter_mut().chain([&mut assertion.last]) {
                (statement.file, statement.line) = (String::new(), 0);
            }
        }
    }
    verdict
}

fn story(case: &str) -> Story {
    match then(case).verdict {
        Verdict::Broken(story) | Verdict::Crashed(story) => story,
        other => panic!("{case}: {other}"),
    }
}

fn trace(case: &str) -> Trace {
    story(case).trace.unwrap()
}

fn has_event(case: &str, is_it: impl Fn(&EventKind) -> bool) -> bool {
    trace(case).events.iter().any(|event| is_it(&event.what))
}

#[test]
fn each_plan_and_script_makes_the_same_run_and_story_as_then() {
    for case in REPLAYS.into_iter().chain(["script", "not-deterministic"]) {
        let (then, now) = (then(case), now(case));

        assert_eq!(portable(now.verdict), portable(then.verdict), "{case}");
        assert_eq!(now.effort, then.effort, "{case}");
        assert_eq!(now.notes, then.notes, "{case}");
    }
}

#[test]
fn a_trace_opens_alike_from_a_file_of_its_own() {
    for case in REPLAYS.into_iter().filter(|case| *case != "unfit-plan") {
        let last = json_lines(&file(case, "record.jsonl")).pop().unwrap();
        let stored = last["verdict"]["detail"]["trace"].to_string();

        assert_eq!(read_trace(&Source::new(case, &stored)), Ok(trace(case)));
    }
}

#[test]
fn the_markers_of_plans_become_faults() {
    let faults = |case| story(case).plan.faults;

    assert!(matches!(faults("slow-link")[..], [Fault::SlowLink { .. }]));
    assert!(matches!(
        faults("cluster-size")[..],
        [Fault::ClusterSize { .. }]
    ));
    assert!(matches!(
        faults("lost-machine")[..],
        [Fault::LoseMachine { .. }]
    ));
    assert_eq!(story("detour").plan.operations[1].client, None);
}

#[test]
fn the_markers_of_traces_become_events() {
    let is_note = |note: Note| move |what: &EventKind| *what == EventKind::Note(note.clone());
    let writes = |part| move |what: &EventKind| matches!(what, EventKind::Write(write) if write.key == "log" && write.part == Some(part));

    assert!(has_event("lost-machine", |what| *what == EventKind::MachineLoss));
    assert!(has_event("lost-machine", is_note(Note::Rebuilt)));
    assert!(has_event(
        "disconnect",
        |what| matches!(what, EventKind::Disconnect { peer } if peer == "n1")
    ));
    assert!(has_event(
        "what-if",
        is_note(Note::BrokenAssumption("disk erased".to_owned()))
    ));
    assert!(has_event("torn-write", |what| matches!(
        what,
        EventKind::Note(Note::TornWrite(_))
    )));
    assert!(has_event("lists", writes(ListPart::Entry(0))));
    assert!(has_event("lists", writes(ListPart::Tail(0))));
    assert_eq!(trace("detour").calls[1].client, Client::Detour(1));
    assert_eq!(trace("script").calls[0].client, Client::Check(0));
}

#[test]
fn the_facts_of_a_failure_become_fields() {
    let failure = trace("lists").failure;
    assert_eq!(failure.evidence.unwrap().calls, [3, 2, 0]);
    assert_eq!(failure.assertion.unwrap().name, "count");
    assert!(failure.aside.unwrap().starts_with("The other call"));

    let site = trace("panic").failure.panic_site.unwrap();
    assert_eq!(
        (site.node, &*site.state),
        (1, "count=1 is_rebuilding=false")
    );

    let (marked, unmarked) = (trace("unsafe"), trace("script"));
    assert!(marked.failure.breaks_safety && !unmarked.failure.breaks_safety);
    assert_eq!(marked.events, unmarked.events);
}

#[test]
fn the_sentences_of_records_become_fields() {
    assert_eq!(story("script").fault_count, 8);
    assert_eq!(
        story("many-faults").brief_faults(),
        ["n1 crashes at 5 ms and restarts at 8 ms (and 7 more like it)"]
    );
    assert!(matches!(then("unfit-plan").verdict, Verdict::UnfitPlan(_)));
    assert_eq!(then("notes").notes.search.unwrap().unused_sizes, [5]);

    let entered = read(&file("journal", "record.jsonl")).entering().unwrap();
    assert_eq!(
        (entered.node.as_deref(), entered.run),
        (Some("n0"), Some(Run::Script))
    );
}
