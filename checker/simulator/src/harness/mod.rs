//! Runs a scenario: by itself, as a test, or for a checker that gives orders in environment variables and reads the
//! results from a record file.

pub mod driver;
#[cfg(unix)]
pub(crate) mod graded;
pub(crate) mod orders;
#[cfg(feature = "play")]
mod probe;

use std::cell::RefCell;
use std::fs::File;
use std::io::Write;
use std::panic::Location;
use std::path::Path;
use std::rc::Rc;
use std::thread;
use std::time::{Duration, Instant};

use self::orders::Orders;
use crate::basics::{cut, memory, pulse, salt::Salt};
use crate::examine::{Experiment, Order, Which, examine, trace};
use crate::plan::{PLAN_FORMAT, Plan};
use crate::record::{
    Effort, JOURNAL_VARIABLE, Line, MEMORY_VARIABLE, PLAN_VARIABLE, PROBE_VARIABLE, RECORD_FORMAT,
    SECRET_VARIABLE, SEED_VARIABLE, SEEDS_VARIABLE, THOROUGH_VARIABLE, TOKEN_VARIABLE,
    TRACE_VARIABLE, UNSHRUNK_VARIABLE, Verdict,
};
use crate::trace::Trace;
use crate::world::{Announcement, Journal};

/// The salt for all seeds if there is no secret. It never changes, so the same code always gets the same verdict.
pub(crate) const USUAL_SALT: Salt = Salt::Open(0x0fa1_71f1_e000_0001);
/// The default memory limit of a suite, in bytes.
pub(crate) const USUAL_MEMORY: usize = 1 << 30;

/// Returns the name of the running test function. It comes from the orders, or from the name of the thread, which
/// libtest sets to the name of the test.
#[track_caller]
pub(crate) fn scenario_name() -> String {
    if let Some(name) = orders::claim(Location::caller().file()) {
        return name;
    }
    let thread = thread::current();
    let path = thread.name().unwrap_or("main");
    path.rsplit("::").next().unwrap_or(path).to_owned()
}

/// Returns `usual` as the number of nodes, or 5 if a reader plays the scenario with five nodes or replays such a run.
/// Grading always uses `usual`.
pub fn or_five(usual: usize) -> usize {
    let file = orders::trusted_path(PROBE_VARIABLE).or_else(|| orders::trusted_path(PLAN_VARIABLE));
    let text = file.and_then(|file| std::fs::read_to_string(file).ok());
    let wanted = text.and_then(|text| serde_json::from_str::<serde_json::Value>(&text).ok());
    match wanted {
        Some(wanted) if wanted["five-nodes"] == true => 5,
        _ => usual,
    }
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
    let judge = |order: &Order, reporter: Reporter| {
        let journal = reporter
            .journal_after
            .map(|after| (after, reporter.record.clone().journal()));
        examine(experiment, order, &mut reporter.progress(), journal)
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

/// Tells the checker what a scenario is doing.
#[derive(Clone)]
pub(crate) struct Reporter {
    record: Record,
    /// The number of runs after which callbacks are announced, if they are.
    journal_after: Option<u64>,
}

impl Reporter {
    /// Calls a learner's function that is not a node's callback. If it never returns, the checker can name it.
    pub fn announcing<T>(&self, function: &str, call: impl FnOnce() -> T) -> T {
        if self.journal_after.is_none() {
            return call();
        }
        self.record.write(&Line::Entering {
            node: String::new(),
            callback: function.to_owned(),
            with: String::new(),
            at: String::new(),
            run: String::new(),
        });
        let result = call();
        self.record.write(&Line::Left);
        result
    }

    /// Reports progress, but no more often than the checker reads it. This is the only real clock here, and no verdict
    /// depends on it.
    pub fn progress(&self) -> impl FnMut(Line) + use<> {
        const PAUSE: Duration = Duration::from_millis(2);
        let record = self.record.clone();
        let mut last: Option<Instant> = None;
        move |line| {
            if record.is_open() && last.is_none_or(|last| last.elapsed() >= PAUSE) {
                last = Some(Instant::now());
                record.write(&line);
            }
        }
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

/// Reads the orders: which runs to make.
fn order(orders: &Orders) -> Result<Order, String> {
    let salt = match orders.get(SECRET_VARIABLE) {
        Some(secret) => Salt::secret(&secret),
        None => USUAL_SALT,
    };
    let which = if let Some(path) = orders.path(PLAN_VARIABLE) {
        Which::Plan(plan(&path)?)
    } else if let Some(seed) = orders.number(SEED_VARIABLE) {
        Which::Seed(std::cmp::max(seed, 1))
    } else if orders.get(UNSHRUNK_VARIABLE).is_some() {
        Which::UntilFound
    } else if orders.get(THOROUGH_VARIABLE).is_some() {
        Which::Thorough
    } else {
        Which::All {
            seeds: orders.number(SEEDS_VARIABLE),
        }
    };
    Ok(Order { which, salt })
}

fn plan(path: &Path) -> Result<Plan, String> {
    let text = std::fs::read_to_string(path);
    let path = path.display();
    let text = text.map_err(|problem| format!("{path} cannot be read: {problem}"))?;
    let plan: Plan = serde_json::from_str(&text)
        .map_err(|problem| format!("{path} holds no plan: {problem}"))?;
    if plan.format != PLAN_FORMAT {
        return Err(format!(
            "{path} has format {}, but this version reads format {PLAN_FORMAT}",
            plan.format
        ));
    }
    Ok(plan)
}

/// The record file, if one was requested.
#[derive(Clone)]
struct Record(Option<Rc<RefCell<File>>>);

impl Record {
    fn new(file: Option<File>) -> Record {
        Record(file.map(|file| Rc::new(RefCell::new(file))))
    }

    fn is_open(&self) -> bool {
        self.0.is_some()
    }

    fn write(&self, line: &Line) {
        let Some(file) = &self.0 else { return };
        if let Ok(mut text) = serde_json::to_string(line) {
            text.push('\n');
            // If a line is lost, there is no verdict, which the checker notices.
            let _ = file.borrow_mut().write_all(text.as_bytes());
        }
    }

    /// Announces callbacks in the record.
    fn journal(self) -> Box<dyn Fn(&str) -> Journal> {
        Box::new(move |run: &str| {
            let (record, run) = (self.clone(), run.to_owned());
            Rc::new(move |announcement: Announcement<'_>| {
                record.write(&match announcement {
                    Announcement::Entering {
                        node,
                        callback,
                        with,
                        at,
                    } => Line::Entering {
                        node: node.to_owned(),
                        callback: callback.to_owned(),
                        with: formats::label::shorten(with, 200),
                        at: at.to_string(),
                        run: run.clone(),
                    },
                    Announcement::Left => Line::Left,
                });
            })
        })
    }
}
