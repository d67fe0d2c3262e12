//! Answers questions about a scenario instead of grading it: what it allows, and how the run of a plan looks at one moment.
//!
//! The page on which readers play the network needs nothing else from a suite. Its steps are changes to a plan, and its
//! rules are in `book/theme/play/game.js`. Questions and answers are JSON.

use serde_json::{Value, json};

use crate::examine::{Cause, Experiment, Failure, planned};
use crate::plan::PLAN_FORMAT;
use crate::world::assertions::with_mode;
use crate::world::snapshot;
use formats::assertion::Mode;
use formats::label::LONGEST;

/// How many workloads show what the clients of a scenario ask, and about how many operations each has.
const SAMPLES: (u64, usize) = (24, 12);

/// Runs the `plan` of a question, and looks at it after so many `events` or `at` that time, whichever comes first. If the
/// question has no plan, describes the scenario.
fn answer(experiment: &dyn Experiment, question: &str) -> String {
    let answer = match serde_json::from_str::<Value>(question) {
        Ok(_) if experiment.settings().connection_notice.is_some() => {
            Err("a board cannot show connections; step through a failure with `cargo checker replay` instead".to_owned())
        }
        Ok(question) if question["plan"].is_null() => Ok(describe(experiment)),
        Ok(question) => run(experiment, &question),
        Err(error) => Err(error.to_string()),
    };
    let answer = answer.unwrap_or_else(|error| json!({ "error": error }));
    answer.to_string()
}

fn describe(experiment: &dyn Experiment) -> Value {
    let settings = experiment.settings();
    let mut workloads = Vec::new();
    for seed in 0..SAMPLES.0 {
        let mut operations = Vec::new();
        for operation in experiment.draw(SAMPLES.1, seed) {
            operations.push(json!({
                "client": operation.client,
                "node": operation.node,
                "request": operation.request.json(),
                "label": operation.request.label(LONGEST),
            }));
        }
        workloads.push(operations);
    }
    json!({
        "format": PLAN_FORMAT,
        "scenario": settings.scenario,
        "promise": settings.promise,
        "invariants": experiment.invariants(),
        "names": *settings.names,
        "faults": settings.faults.describe(),
        "explored": experiment.is_explored(),
        "isAttack": settings.is_written,
        "warmUp": settings.warm_up,
        "workloads": workloads,
    })
}

fn run(experiment: &dyn Experiment, question: &Value) -> Result<Value, String> {
    // From text, as everywhere else: reading a plan from a `Value` would compile the reader once more.
    let plan = question["plan"].to_string();
    let plan = formats::json::read_plan(&plan).map_err(|error| error.to_string())?;
    let input = planned(experiment, &plan).map_err(|verdict| verdict.to_string())?;
    let limit = |name: &str| question[name].as_u64().unwrap_or(u64::MAX);
    snapshot::order(limit("events"), limit("at"));
    Ok(ended(with_mode(Mode::Check, || {
        experiment.run_played(&input)
    })))
}

/// The answer for a run that has ended.
fn ended(failure: Option<Failure>) -> Value {
    let failure = failure.map(|Failure { cause, text, place }| {
        let (kind, invariant) = match cause {
            Cause::Always(index, _) => ("broken", Some(index)),
            Cause::Panic(..) => ("panic", None),
            Cause::Storm => ("storm", None),
            Cause::NotImplemented => ("todo", None),
            Cause::Suite => ("undecided", None),
            _ => ("broken", None),
        };
        let place = place.map(|place| format!("{}:{}", place.file, place.line));
        json!({ "kind": kind, "invariant": invariant, "text": text, "place": place })
    });
    let (snapshot, events) = snapshot::collect();
    let mut answer = json!({ "failure": failure, "events": events });
    answer["snapshot"] = snapshot;
    answer
}

/// Replaces the question in the file that `play` has named with its answer. Returns `false` if there is no such file.
#[cfg(not(target_family = "wasm"))]
pub(crate) fn answer_if_asked(experiment: &dyn Experiment) -> bool {
    let Some(file) = crate::harness::orders::trusted_path(crate::record::PROBE_VARIABLE) else {
        return false;
    };
    crate::basics::memory::limit(crate::harness::USUAL_MEMORY);
    let question = std::fs::read_to_string(&file).unwrap_or_default();
    // If this fails, the answer is missing, which its reader will notice.
    let _ = std::fs::write(file, answer(experiment, &question));
    true
}

/// In WebAssembly, the host has the question and takes the answer. A panic cannot be caught there, so the panic hook gives
/// the answer, and every question needs a new instance.
#[cfg(target_family = "wasm")]
pub(crate) fn answer_if_asked(experiment: &dyn Experiment) -> bool {
    #[link(wasm_import_module = "faultline")]
    unsafe extern "C" {
        safe fn question_length() -> usize;
        fn read_question(into: *mut u8);
        safe fn write_answer(text: *const u8, length: usize);
    }
    let reply = |text: String| write_answer(text.as_ptr(), text.len());
    let mut question = vec![0; question_length()];
    // SAFETY: the host writes as many bytes as it has just announced.
    unsafe { read_question(question.as_mut_ptr()) };
    // The first call installs a hook, which must not replace this one.
    let _ = crate::basics::panics::catch(|| ());
    let suite = experiment.settings().suite.clone();
    std::panic::set_hook(Box::new(move |panic| {
        let place = crate::basics::panics::place(panic);
        let failure = crate::examine::classify_payload(place, panic.payload(), false, &suite);
        let proof = proof(&failure);
        let mut answer = ended(Some(failure));
        if let Some(calls) = proof {
            answer["failure"]["proof"] = calls;
        }
        reply(answer.to_string());
    }));
    reply(answer(experiment, &String::from_utf8_lossy(&question)));
    true
}

/// The calls that prove an answer wrong, if the check has named them. A board with positions reports the failure as soon as
/// these have happened, and only the book has such boards.
#[cfg(target_family = "wasm")]
fn proof(failure: &Failure) -> Option<Value> {
    use crate::basics::blame::{Blame, BlamedCall};
    use crate::evidence::FailureKind;

    let blame = Blame::take(Some(&failure.text))?;
    if blame.kind != FailureKind::WrongAnswer {
        return None;
    }

    let describe = |call: &BlamedCall| match call {
        BlamedCall::Recorded(call) => Some(json!({
            "node": call.node,
            "called": call.called,
            "isAnswered": call.response.is_some(),
        })),
        BlamedCall::AnsweredAt(..) | BlamedCall::LastPeek(_) => None,
    };
    blame.calls.iter().map(describe).collect()
}
