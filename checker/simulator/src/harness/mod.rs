//! Runs a scenario: by itself, as a test, or for a checker that gives orders in environment variables and reads the
//! results from a record file. No other part of the simulator touches files, arguments or environment variables.

pub mod driver;
#[cfg(unix)]
pub(crate) mod graded;
pub(crate) mod orders;
#[cfg(feature = "play")]
mod probe;
mod reporter;

pub use orders::or_five;
pub(crate) use orders::scenario_name;
pub(crate) use reporter::Reporter;

use self::orders::{Orders, order};
use self::reporter::Record;
use crate::basics::{cut, marks, memory, pulse};
use crate::examine::{Experiment, Order, examine, trace};
use crate::record::{
    Effort, JOURNAL_VARIABLE, Line, MARK, MARKS_VARIABLE, MEMORY_VARIABLE, RECORD_FORMAT,
    TOKEN_VARIABLE, TRACE_VARIABLE, Verdict,
};
use crate::trace::Trace;

/// The default memory limit of a suite, in bytes.
pub(crate) const USUAL_MEMORY: usize = 1 << 30;

/// Examines the scenario and reports the result: in the record file if there is one, and with a panic if the promise
/// was broken, like any test.
pub(crate) fn conclude(experiment: &dyn Experiment) {
    // A browser always asks, which keeps the search out of the book's modules.
    #[cfg(feature = "play")]
    if probe::answer_if_asked(experiment) {
        return;
    }
    let scenario = &experiment.settings().scenario;
    let judge = |order: &Order, reporter: Reporter| {
        examine(
            experiment,
            order,
            &mut reporter.progress(),
            reporter.journal(),
        )
    };
    report(scenario, judge, |order| trace(experiment, order));
}

/// Reports the verdict of `judge`. If the scenario passes and a trace is wanted, it comes from `passing`.
pub(crate) fn report(
    scenario: &str,
    judge: impl FnOnce(&Order, Reporter) -> (Verdict, Effort),
    passing: impl FnOnce(&Order) -> Option<Trace>,
) {
    let (orders, record) = Orders::take(scenario);
    memory::limit(orders.number(MEMORY_VARIABLE).unwrap_or(USUAL_MEMORY));
    let record = Record::new(record);
    let token = orders.get(TOKEN_VARIABLE).unwrap_or_default();
    record.write(&Line::Started {
        format: RECORD_FORMAT,
        token: token.clone(),
        scenario: scenario.to_owned(),
    });
    let (verdict, effort) = match order(&orders) {
        Ok(order) => {
            let alive = record.clone();
            pulse::listen(move || alive.write(&Line::Running));
            if orders.get(MARKS_VARIABLE).is_some() {
                marks::listen(|word| {
                    println!("{MARK}{word}");
                    eprintln!("{MARK}{word}");
                });
            }
            let reporter = Reporter {
                record: record.clone(),
                journal_after: orders.number(JOURNAL_VARIABLE),
            };
            let examined = judge(&order, reporter);
            write_trace(&orders, &examined.0, || passing(&order));
            examined
        }
        Err(problem) => (Verdict::SuiteFault(problem), Default::default()),
    };
    memory::limit(usize::MAX);
    let verdict = match orders::is_untrusted() {
        true => cut::verdict(verdict),
        false => verdict,
    };
    let told = (!record.is_open()).then(|| verdict.to_string());
    let passed = verdict == Verdict::Passed;
    record.write(&Line::Finished {
        token,
        verdict: Box::new(verdict),
        effort,
    });
    if let Some(told) = told.filter(|_| !passed) {
        println!("{told}");
    }
    if !passed {
        // Everything has been reported, so unwind without printing a panic message.
        std::panic::resume_unwind(Box::new("the promise was broken"));
    }
}

/// Writes the trace of the requested run if one is wanted. It comes from the story, or from one more run if no promise
/// was broken.
fn write_trace(orders: &Orders, verdict: &Verdict, passing: impl FnOnce() -> Option<Trace>) {
    let Some(path) = orders.path(TRACE_VARIABLE) else {
        return;
    };
    let seen = match verdict {
        Verdict::Broken(story) | Verdict::Crashed(story) | Verdict::Storm(story) => {
            story.trace.clone()
        }
        Verdict::Passed => passing(),
        Verdict::NotImplemented(_) | Verdict::NotDeterministic(_) | Verdict::SuiteFault(_) => None,
    };
    if let Some(text) = seen.and_then(|seen| serde_json::to_string(&seen).ok()) {
        // If this fails, the file is missing, which the reader of the trace will notice.
        let _ = std::fs::write(path, text);
    }
}
