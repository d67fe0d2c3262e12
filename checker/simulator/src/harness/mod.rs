//! Runs a scenario: by itself, as a test, or for a checker that gives orders in environment variables and reads the
//! results from a record file. No other part of the simulator touches files, arguments or environment variables.

mod assertions;
pub mod driver;
mod failure;
pub(crate) mod graded;
pub(crate) mod orders;
mod picture;
#[cfg(feature = "play")]
mod probe;
pub mod remote;
mod reporter;
mod rerun;

pub use orders::or_five;
pub(crate) use orders::scenario_name;
pub(crate) use reporter::Reporter;

use std::io::Write;
use std::path::Path;

use formats::analysis::ANALYSIS_VARIABLE;
use formats::breakpoint::BREAKPOINT_VARIABLE;
use formats::run_kinds::ONLY_VARIABLE;
use formats::sample::SAMPLE_VARIABLE;

use self::orders::{Orders, order};
use self::reporter::Record;
use self::rerun::{NTH_VARIABLE, Test};
use crate::basics::{cut, marks, memory, pulse, safety};
use crate::examine::{
    Examined, Experiment, Order, Which, analyze, examine, examine_with_note, run_to_breakpoint,
    sampled_run, trace,
};
use crate::plan::Plan;
use crate::record::{
    Effort, IGNORE_VARIABLE, JOURNAL_VARIABLE, Line, MARK, MARKS_VARIABLE, MEMORY_VARIABLE,
    RECORD_FORMAT, RECORD_VARIABLE, Story, TOKEN_VARIABLE, TRACE_VARIABLE, Verdict,
};
use crate::trace::Trace;
use crate::world::assertions::with_mode;
use crate::world::ignored;

/// The default memory limit of a suite, in bytes.
pub(crate) const USUAL_MEMORY: usize = 1 << 30;

const NOT_WEIGHED: &str = "\
without the simulator's feature `allocator`,
      state is measured by its `Debug` text, and what that omits is not checked";

const UNMATCHED: &str = "\
passes, but the plan has faults for messages or timers
      that the code no longer has; run the test without the plan, too";

/// Says why a pass means less than usual. Libtest would hide `eprintln!` in a test that passes.
fn note(scenario: &str, text: &str) {
    let _ = writeln!(std::io::stderr(), "note: {scenario}: {text}");
}

/// Examines the scenario and reports the result: in the record file if there is one, and with a panic if the promise
/// was broken, like any test.
pub(crate) fn conclude(experiment: &dyn Experiment) {
    // A browser always asks, which keeps the search out of the book's modules.
    #[cfg(feature = "play")]
    if probe::answer_if_asked(experiment) {
        return;
    }
    let scenario = &experiment.settings().scenario;
    if !memory::IS_COUNTED && !experiment.settings().bounded.is_empty() {
        note(scenario, NOT_WEIGHED);
    }
    let judge = |order: &Order, reporter: Reporter| {
        if let Some(file) = orders::trusted_path(ANALYSIS_VARIABLE) {
            write_analysis(experiment, order, &file);
            // This must never count as a pass.
            let reason = format!("nothing is graded while `{ANALYSIS_VARIABLE}` is set");
            return (Verdict::SuiteFault(reason), Effort::default()).into();
        }
        if let Some(breakpoint) = orders::trusted_path(BREAKPOINT_VARIABLE)
            && run_to_breakpoint(experiment, order, &breakpoint.to_string_lossy()).is_some()
        {
            println!("The run has ended.");
            // Judging it would hit the reader's breakpoints again. This must never count as a pass.
            std::process::exit(1);
        }
        examine_with_note(
            experiment,
            order,
            &mut reporter.progress(),
            reporter.journal(),
        )
    };
    let passing = |order: &Order| trace(experiment, order);
    with_mode(orders::assertion_mode(), || {
        report_with(scenario, judge, passing, Some(experiment))
    });
}

/// Hands measured costs to the checker, or prints them if there is none.
pub(crate) fn report_costs(lines: &str) {
    match orders::trusted_path(formats::debrief::COSTS_VARIABLE) {
        // If this fails, the checker finds no figures, and says so.
        Some(file) => drop(std::fs::write(file, lines)),
        None => print!("{lines}"),
    }
}

/// Replaces the features in the file with their analysis.
fn write_analysis(experiment: &dyn Experiment, order: &Order, file: &Path) {
    let analysis = formats::json::write_analysis(&analyze(experiment, order));
    // If this fails, the story is shown without its analysis.
    let _ = std::fs::write(file, analysis.unwrap_or_default());
}

/// Reports the verdict of `judge`. If the scenario passes and a trace is wanted, it comes from `passing`.
pub(crate) fn report(
    scenario: &str,
    judge: impl FnOnce(&Order, Reporter) -> (Verdict, Effort),
    passing: impl FnOnce(&Order) -> Option<Trace>,
) {
    report_with(
        scenario,
        |order, reporter| judge(order, reporter).into(),
        passing,
        None,
    );
}

/// Like [`report`]. If the scenario is an `experiment`, its plans can be replayed and its runs sampled.
fn report_with(
    scenario: &str,
    judge: impl FnOnce(&Order, Reporter) -> Examined,
    passing: impl FnOnce(&Order) -> Option<Trace>,
    experiment: Option<&dyn Experiment>,
) {
    let (orders, record) = Orders::take(scenario);
    let is_alone = !orders::is_untrusted() && orders.path(RECORD_VARIABLE).is_none();
    let test = is_alone.then(Test::begin);
    if let Some((test, nth)) = test.as_ref().zip(orders.number::<u64>(NTH_VARIABLE))
        && test.nth != nth
    {
        return;
    }
    #[cfg(feature = "allocator")]
    let _reuse = crate::basics::free_lists::BlockReuse::start();
    memory::limit(orders.number(MEMORY_VARIABLE).unwrap_or(USUAL_MEMORY));
    ignored::set(orders.get(IGNORE_VARIABLE));
    crate::examine::limit_to(orders.get(ONLY_VARIABLE));
    crate::examine::stop_shrinking_at(orders.path(formats::record::UNSHRUNK_IF_VARIABLE));
    if orders::is_untrusted() {
        safety::listen();
    }
    let record = Record::new(record);
    let token = orders.get(TOKEN_VARIABLE).unwrap_or_default();
    record.write(&Line::Started {
        format: RECORD_FORMAT,
        token: token.clone(),
        scenario: scenario.to_owned(),
    });
    let Examined {
        verdict,
        effort,
        notes,
        summary,
    } = match order(&orders) {
        Ok(order) => {
            pulse::listen(record.clone().signs_of_life());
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
            write_trace(&orders, &examined.verdict, || passing(&order));
            if let Some(experiment) = experiment.filter(|_| orders.get(SAMPLE_VARIABLE).is_some())
                && let Some(run) = sampled_run(experiment, &order, &examined.verdict)
            {
                record.write_sample(&run);
            }
            examined
        }
        Err(problem) => (Verdict::SuiteFault(problem), Effort::default()).into(),
    };
    memory::limit(usize::MAX);
    let verdict = crate::basics::remote::fault().map_or(verdict, Verdict::SuiteFault);
    let verdict = match orders::is_untrusted() {
        true => cut::verdict(verdict),
        false => verdict,
    };
    let passed = verdict == Verdict::Passed;
    if let (Some(test), Some(experiment), Some(note)) = (&test, experiment, &notes.assertion)
        && !assertions::is_in(&verdict)
        && let Ok(order) = order(&orders)
        && let Some(explained) = assertions::explain(experiment, order, note)
    {
        if !passed {
            println!("{explained}");
        } else if experiment.settings().fails_on_assertions {
            print!(
                "{explained}\n{}",
                failure::follow_up(test, &explained, &|_| true)
            );
            std::panic::resume_unwind(Box::new("an assertion was broken"));
        } else {
            assertions::print_after_pass(test, scenario, &explained);
        }
    }
    if !passed && !record.is_open() {
        println!("{verdict}");
    }
    if let Some(summary) = summary.filter(|_| is_alone) {
        // Libtest would hide `eprintln!`.
        let _ = writeln!(std::io::stderr(), "passed: {scenario}: {summary}");
    }
    if is_alone && passed && effort.unmatched > 0 {
        note(scenario, UNMATCHED);
    }
    if let Some(cost_note) = notes.cost.as_ref().filter(|_| is_alone) {
        note(scenario, &cost_note.to_string());
    }
    if let Some(test) = test.filter(|_| !passed) {
        let fails = |plan: Plan| {
            let Some((experiment, order)) = experiment.zip(order(&orders).ok()) else {
                return false;
            };
            let which = Which::Plan(plan);
            let (verdict, _) = examine(experiment, &Order { which, ..order }, &mut |_| {}, None);
            story(&verdict).is_some()
        };
        if let Some(load) = experiment.and_then(|it| failure::heavy_load(it, &verdict)) {
            println!("{load}");
        }
        print!("{}", failure::follow_up(&test, &verdict, &fails));
    }
    record.write(&Line::Finished {
        token,
        verdict: Box::new(verdict),
        effort,
        notes: Box::new(notes),
    });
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
        Verdict::NotImplemented(_)
        | Verdict::NotDeterministic(_)
        | Verdict::SuiteFault(_)
        | Verdict::UnfitPlan(_) => None,
    };
    if let Some(text) = seen.and_then(|seen| formats::json::write_trace(&seen).ok()) {
        // If this fails, the file is missing, which the reader of the trace will notice.
        let _ = std::fs::write(path, text);
    }
}

/// Returns the story in a verdict, if it has one.
fn story(verdict: &Verdict) -> Option<&Story> {
    match verdict {
        Verdict::Broken(story) | Verdict::Crashed(story) | Verdict::Storm(story) => Some(story),
        _ => None,
    }
}
