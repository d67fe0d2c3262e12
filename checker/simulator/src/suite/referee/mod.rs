//! Exercises in which learners write the scenario: it must catch a wrong design, and raise no false alarm.

mod whole_workload;

use std::cell::Cell;
use std::panic::panic_any;
use std::rc::Rc;
use std::time::Duration;

use crate::basics::panics::catch;
use crate::examine::{Cause, Experiment, Order, Which, classify, examine, trace};
use crate::harness::orders::{USUAL_SALT, is_untrusted};
use crate::harness::{self, Reporter};
use crate::history::History;
use crate::record::{Effort, Line, Run, Verdict};
use crate::{Faults, Miss, Node, NodeId, Task, Workload, scenario, task};
use whole_workload::WholeWorkload;

/// The number of nodes of every design.
const NODES: usize = 3;
/// The maximum number of requests in a run, and so of clients. Longer histories can take too long to check.
const REQUESTS: usize = 16;
const SCHEDULES: u64 = 300;
const SEEDS: u64 = 1_700;

/// Creates a scenario that judges a learner's scenario. `truth` panics unless a history keeps the designs' promise.
///
/// The learner's check must reject a history of the wrong design, and no history of any design that `truth` accepts. It
/// sees only histories, so it cannot recognize a design by its name, and rejecting one by its timing is a false alarm.
/// Every design runs 2,000 times on three nodes, with at most 16 requests per run. A course's secret does not change these
/// runs: a scenario that catches a bug at home also catches it when it is graded.
///
/// The suite of the exercise `referee` is a complete example.
#[track_caller]
pub fn referee<Q, A>(truth: fn(&History<Q, A>)) -> Referee<Q, A> {
    Referee {
        task: task("write a scenario that stays within the limits of the contract"),
        truth,
        right: Vec::new(),
    }
}

/// Describes a scenario that judges a learner's scenario. Create one with [`referee()`].
pub struct Referee<Q, A> {
    task: Task,
    truth: fn(&History<Q, A>),
    right: Vec<Design<Q, A>>,
}

/// The part of a scenario that decides what happens in its runs.
pub struct Runs<Q> {
    /// Returns the faults that may occur.
    pub faults: fn() -> Faults,
    /// Adds the requests of a run. Only [`Workload::wait`] puts time between them.
    pub workload: fn(&mut Workload<Q>),
}

/// A design for a [`referee()`]: its name and its nodes.
pub struct Design<Q, A> {
    name: String,
    experiment: Prepare<Q, A>,
}

type Prepare<Q, A> = Box<dyn Fn(Faults, Draw<Q>, Check<Q, A>) -> Box<dyn Experiment>>;
type Draw<Q> = Box<dyn Fn(&mut Workload<Q>)>;
type Check<Q, A> = Box<dyn Fn(&History<Q, A>)>;

impl<Q: 'static, A: 'static> Design<Q, A> {
    /// Creates a design whose nodes are built by `make`.
    pub fn new<N>(name: &str, make: impl Fn(NodeId) -> N + Copy + 'static) -> Self
    where
        N: Node<Request = Q, Response = A>,
    {
        Design {
            name: name.to_owned(),
            experiment: Box::new(move |faults, workload, check| {
                let described = scenario(make)
                    .nodes(NODES)
                    .operation_is_a("call")
                    .spacing(Duration::ZERO)
                    .schedules(SCHEDULES)
                    .seeds(SEEDS)
                    .faults(faults)
                    .workload(workload);
                Box::new(described.ready(move |sim| check(&sim.history())))
            }),
        }
    }
}

impl<Q: 'static, A: 'static> Referee<Q, A> {
    /// Adds a design that keeps the promise.
    pub fn right(mut self, design: Design<Q, A>) -> Self {
        self.right.push(design);
        self
    }

    /// Judges whether the learner's `runs` and `check` catch the design `wrong`. If it keeps its promise in all these runs,
    /// the story comes from `evidence`, under which it must break it.
    ///
    /// # Panics
    /// If the wrong design slips through, or if the check raises a false alarm. This fails the test.
    pub fn check(
        self,
        wrong: Design<Q, A>,
        evidence: Runs<Q>,
        runs: Runs<Q>,
        check: fn(&History<Q, A>),
    ) {
        let examine = |_: &Order, reporter| {
            let mut trial = Trial {
                referee: &self,
                reporter,
                effort: Effort::default(),
            };
            let verdict = self
                .task
                .guarded(|| match trial.catches(&wrong, &runs, check) {
                    Ok(true) => Verdict::Passed,
                    Ok(false) => trial.explain(&wrong, &runs, &evidence, check),
                    Err(verdict) => *verdict,
                });
            (verdict, trial.effort)
        };
        let passing = |order: &Order| {
            let (workload, check) = (Box::new(runs.workload), Box::new(check));
            let experiment = (self.right.first()?.experiment)((runs.faults)(), workload, check);
            trace(&*experiment, order)
        };
        harness::report(&self.task.scenario, examine, passing);
    }
}

/// The searches that lead to one verdict. The first that finds something ends the trial: its verdict is the error.
struct Trial<'r, Q, A> {
    referee: &'r Referee<Q, A>,
    reporter: Reporter,
    effort: Effort,
}

impl<Q: 'static, A: 'static> Trial<'_, Q, A> {
    /// Looks for a false alarm in the runs of all designs. Returns whether the check raised a true one.
    fn catches(
        &mut self,
        wrong: &Design<Q, A>,
        runs: &Runs<Q>,
        check: fn(&History<Q, A>),
    ) -> Result<bool, Box<Verdict>> {
        let truth = self.referee.truth;
        let caught = Rc::new(Cell::new(false));
        for design in self.referee.right.iter().chain([wrong]) {
            if caught.get() {
                let text = "a design that is meant to be right broke its promise";
                return Err(Box::new(Verdict::SuiteFault(text.to_owned())));
            }
            let (caught, reporter, name) = (
                Rc::clone(&caught),
                self.reporter.clone(),
                design.name.clone(),
            );
            let experiment = self.prepare(design, runs, move |history| {
                let Some(said) = reporter.announcing("check", || objection(check, history)) else {
                    return;
                };
                assert!(
                    catch(|| truth(history)).is_err(),
                    "False alarm: `{name}` keeps its promise in this run.\nBut your check says: {said}"
                );
                caught.set(caught.get() || objection(truth, history).is_some());
});
            self.search(NO_FALSE_ALARM, &WholeWorkload::of(experiment))?;
        }
        Ok(caught.get())
    }

    /// Finds out why the wrong design slipped through: because of the learner's check, or because of the runs.
    fn explain(
        &mut self,
        wrong: &Design<Q, A>,
        runs: &Runs<Q>,
        evidence: &Runs<Q>,
        check: fn(&History<Q, A>),
    ) -> Verdict {
        let truth = self.referee.truth;
        let no_check: fn(&History<Q, A>) = |_| ();
        for (runs, check, [promise, why]) in [
            (runs, check, OVERLOOKED),
            (evidence, no_check, NEVER_EXPOSED),
        ] {
            let name = wrong.name.clone();
            let experiment = self.prepare(wrong, runs, move |history| {
                // The check must accept the shrunk run, too.
                if let Some(said) = objection(truth, history)
                    && objection(check, history).is_none()
                {
                    panic!("`{name}` slipped through.\n{why}\n{said}");
                }
            });
            if let Err(verdict) = self.search(promise, &*experiment) {
                return *verdict;
            }
        }
        let text = format!(
            "`{}` keeps its promise even in the runs of its evidence",
            wrong.name
        );
        Verdict::SuiteFault(text)
    }

    /// Returns the experiment in which `check` judges these runs of a design.
    fn prepare(
        &self,
        design: &Design<Q, A>,
        runs: &Runs<Q>,
        check: impl Fn(&History<Q, A>) + 'static,
    ) -> Box<dyn Experiment> {
        let faults = self.reporter.announcing("faults", runs.faults);
        refuse(faults.flaw(NODES));
        let (reporter, workload) = (self.reporter.clone(), runs.workload);
        let draw = move |drawn: &mut Workload<Q>| {
            reporter.announcing("workload", || workload(drawn));
            refuse(flaw(drawn));
        };
        (design.experiment)(faults, Box::new(draw), Box::new(check))
    }

    /// Looks for a small run that fails, and tells it as a story about this promise.
    fn search(&mut self, promise: &str, experiment: &dyn Experiment) -> Result<(), Box<Verdict>> {
        match self.examine(experiment) {
            // These are about all runs together, such as a declared fault that never happened. That is allowed here.
            Verdict::Passed | Verdict::SuiteFault(_) => Ok(()),
            Verdict::Broken(story) if story.run == Run::Example => Ok(()),
            mut verdict => {
                if let Verdict::Broken(story) = &mut verdict {
                    story.promise = promise.to_owned();
                    story.plan.scenario = self.referee.task.scenario.clone();
                    // The place is in this file, and the number of a run does not say which search it belongs to.
                    (story.place, story.run) = (None, Run::Script);
                }
                Err(Box::new(verdict))
            }
        }
    }

    /// Examines an experiment, and counts its runs after those of the earlier ones.
    fn examine(&mut self, experiment: &dyn Experiment) -> Verdict {
        let before = self.effort.schedules + self.effort.seeds;
        let all = (self.referee.right.len() as u64 + 1) * (SCHEDULES + SEEDS);
        let mut report = self.reporter.progress();
        let mut progress = |line| {
            if let Line::Progress { done, .. } = line {
                let done = before + done;
                report(Line::Progress {
                    done,
                    of: all.max(done),
                });
            }
        };
        let order = Order {
            which: Which::All { seeds: None },
            salt: USUAL_SALT,
            is_untrusted: is_untrusted(),
        };
        let (verdict, effort) = examine(experiment, &order, &mut progress, None);
        self.effort.schedules += effort.schedules;
        self.effort.seeds += effort.seeds;
        self.effort.shrinks += effort.shrinks;
        self.effort.events += effort.events;
        self.effort.messages += effort.messages;
        verdict
    }
}

const NO_FALSE_ALARM: &str = "your check accepts every correct history";
/// The two ways to slip through, each as the promise that the learner has broken, and how.
const OVERLOOKED: [&str; 2] = [
    "your check notices a bug that your runs expose",
    "Your check accepts every run that shows its bug, such as this one.",
];
const NEVER_EXPOSED: [&str; 2] = [
    "your workload and faults expose the bug",
    "None of your runs exposes its bug. Here is a run that does.",
];

/// Returns what a check says if it rejects a history. A check that cannot decide does not reject it.
fn objection<Q, A>(check: fn(&History<Q, A>), history: &History<Q, A>) -> Option<String> {
    let failure = classify(catch(|| check(history)).err()?, false, "");
    match failure.cause {
        Cause::Suite => None,
        Cause::NotImplemented => {
            // Reach the `todo!` again, this time for the run to report it.
            check(history);
            None
        }
        _ => Some(failure.text),
    }
}

/// Returns why a workload cannot be run, if it cannot.
fn flaw<Q>(workload: &Workload<Q>) -> Option<String> {
    let count = workload.operations.len();
    if count > REQUESTS {
        return Some(format!(
            "A run of your workload has {count} requests; at most {REQUESTS} are allowed."
        ));
    }
    workload.operations.iter().find_map(|operation| {
        let (client, node) = (operation.client, operation.node);
        if node.index() >= NODES {
            return Some(format!("Your workload sends a request to {node}, but there are only {NODES} nodes, counted from n0."));
        }
        (client >= REQUESTS).then(|| format!("Your workload has a client {client}; use numbers below {REQUESTS}."))
    })
}

/// Ends the trial if there is a flaw. It unwinds, because workloads are drawn deep inside the search.
fn refuse(flaw: Option<String>) {
    if let Some(text) = flaw {
        panic_any(Miss::from(text));
    }
}
