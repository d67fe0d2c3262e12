//! A scenario: a cluster, the requests of its clients, the faults that may occur, and the promise that must hold
//! anyway.

use std::any::Any;
use std::hash::{Hash, Hasher};
use std::panic::Location;
use std::rc::Rc;
use std::time::Duration;

use formats::micros::micros;

use super::run::{Draw, Ready, Witness};
use super::simulation::{Always, Check, Contract};
use super::unchecked::Unchecked;
use crate::basics::panics::tidy;
use crate::examine::{Claims, Settings};
use crate::history::FixedHasher;
use crate::node::payload::view;
use crate::world::{Actor, Copying, Kinds, Lies, Limits, Make, Shell, WhatIf};
use crate::{Detours, Faults, Node, NodeId, Scope, Simulation, Workload, harness, ms, secs};

/// Creates a scenario whose nodes are built by `make`. Call it in a `#[test]` function: the scenario takes its name
/// from the function. See [`Scenario`] for an example.
#[track_caller]
pub fn scenario<N: Node>(make: impl Fn(NodeId) -> N + 'static) -> Scenario<N> {
    let make: Make = Rc::new(move |id| Box::new(Shell(make(id))) as Box<dyn Actor>);
    Scenario {
        unchecked: Unchecked::new(),
        claims: Claims::default(),
        make,
        settings: default_settings(),
        spacing: ms(10),
        patience: secs(1),
        workload: None,
        lies: None,
        always: Vec::new(),
        witnesses: Vec::new(),
        explored: None,
        detours: None,
        contract: None,
    }
}

#[track_caller]
fn default_settings() -> Settings {
    let name = harness::scenario_name();
    Settings {
        promise: name.replace('_', " "),
        scenario: name,
        noun: "operation".to_owned(),
        names: default_names(3),
        faults: Faults::none(),
        has_workload: false,
        is_written: false,
        sizes: (1, 12),
        seeds: 500,
        schedules: 1_500,
        witnesses: Vec::new(),
        messages_per_operation: None,
        many_operations: None,
        warm_up: 0,
        bounded: Vec::new(),
        is_bounded_for_each_kind: false,
        interruption: None,
        detours: None,
        tolerated_delay: 0,
        interleaved_runs: 0,
        extended_work: None,
        what_if: None,
        connection_notice: None,
        before_sending: None,
        inner_list: None,
        has_long_calls: false,
        reports_simplest_failure: false,
        fails_on_assertions: false,
        limits: Limits::default(),
        suite: tidy(Location::caller().file()),
    }
}

/// Describes a scenario, which [`Scenario::check`] runs. Create one with [`scenario()`].
///
/// ```
/// use simulator::{Call, Context, Faults, Node, NodeId, scenario};
///
/// /// Answers with the number of requests so far.
/// #[derive(Debug, Default)]
/// struct Counter {
///     asked: u64,
/// }
///
/// impl Node for Counter {
///     type Message = ();
///     type Timer = ();
///     type Request = ();
///     type Response = u64;
///
///     fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
///         self.asked += 1;
///         ctx.reply(call, self.asked);
///     }
///
///     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// }
///
/// scenario(|_| Counter::default())
///     .nodes(1)
///     .promise("no two clients are told the same number")
///     .operation_is_a("question")
///     .faults(Faults::none().pauses(1))
///     .workload(|w| {
///         for client in 0..w.size() {
///             w.ask(client, NodeId::new(0), ());
///         }
///     })
///     .operations(1, 4)
///     .always("nobody was asked more than four times", |sim| match sim.node(NodeId::new(0)) {
///         Some(counter) if counter.asked > 4 => Err(format!("it was {} times", counter.asked)),
///         _ => Ok(()),
///     })
///     .witness("a question was answered", |sim| sim.history().answered().count() > 0)
///     .check(|sim| {
///         let history = sim.history();
///         let mut told: Vec<u64> = history.answered().map(|(_, number, _)| *number).collect();
///         told.sort();
///         told.dedup();
///         assert_eq!(told.len(), history.answered().count(), "two were told the same");
///     });
/// ```
#[must_use = "nothing is tested before `check`"]
pub struct Scenario<N: Node> {
    unchecked: Unchecked,
    pub(super) claims: Claims,
    make: Make,
    pub(super) settings: Settings,
    pub(super) contract: Option<Rc<Contract<N>>>,
    spacing: Duration,
    patience: Duration,
    workload: Option<Draw<N>>,
    lies: Option<Lies>,
    always: Vec<Always<N>>,
    witnesses: Vec<Witness<N>>,
    explored: Option<(Scope, Copying)>,
    detours: Option<Detours<N>>,
}

impl<N: Node> Scenario<N> {
    /// Sets the number of nodes. Default: 3. Diagrams call them `n0`, `n1`, …
    pub fn nodes(mut self, count: usize) -> Self {
        self.settings.names = default_names(count);
        self
    }

    /// Sets the names of the nodes in diagrams, and with them the number of nodes.
    pub fn names(mut self, names: &[&str]) -> Self {
        self.settings.names = names.iter().map(|name| (*name).to_owned()).collect();
        self
    }

    /// Sets the promise under test: a sentence that learners read when the promise is broken. Default: the scenario's
    /// name.
    ///
    /// A scenario without one stands for its whole specification, and fails if it leaves the faults
    /// or a promise of that unused.
    pub fn promise(mut self, words: &str) -> Self {
        self.claims.has_own_promise = true;
        self.settings.promise = words.to_owned();
        self
    }

    /// Sets what reports call one operation, such as `write` or `payment`. Default: `operation`.
    pub fn operation_is_a(mut self, noun: &str) -> Self {
        self.settings.noun = noun.to_owned();
        self
    }

    /// Sets which faults may occur. Default: none.
    pub fn faults(mut self, faults: Faults) -> Self {
        self.settings.faults = faults;
        self.claims.drops_faults = false;
        self
    }

    /// Sends all messages over connections. See [`Specification::connections`](crate::Specification::connections).
    pub fn connections(mut self, notice_within: Duration) -> Self {
        self.settings.connection_notice = Some(micros(notice_within));
        self
    }

    /// Breaks an assumption in every run, for `cargo checker debrief --what-if`. This changes the effect of the faults
    /// that the scenario declares or scripts, and adds none. Such a scenario cannot be explored. Default: none.
    pub fn what_if(mut self, what_if: WhatIf) -> Self {
        self.settings.what_if = Some(what_if);
        self
    }

    /// Sets the requests that clients send. The closure is called for every run, each time with different random
    /// numbers and a size of its own.
    pub fn workload(mut self, workload: impl Fn(&mut Workload<N::Request>) + 'static) -> Self {
        self.settings.has_workload = true;
        self.workload = Some(Box::new(workload));
        self
    }

    /// Sets the request that a liar's second copy gets for each request to the liar, if any. Those calls are not in the history.
    /// See [`Faults::liars`] and [`Simulation::lie`]. Such a scenario can have no exploration and no detours. Default: the same request.
    pub fn lies(mut self, other: fn(&N::Request) -> Option<N::Request>) -> Self {
        self.lies = Some(Rc::new(move |request| Some(Rc::new(other(view(request))?))));
        self
    }

    /// Lets the nodes run this long before the first operation, for example to elect a leader. Crashes, pauses, partitions and
    /// the faults of the systematic search come after this time, so that they hit the operations. Default: 0.
    pub fn warm_up(mut self, duration: Duration) -> Self {
        self.settings.warm_up = micros(duration);
        self
    }

    /// Sets the minimum and maximum number of operations in a run. Default: 1 to 12.
    pub fn operations(mut self, fewest: usize, most: usize) -> Self {
        self.settings.sizes = (fewest, most.max(fewest));
        self
    }

    /// Sets the longest random gap between two consecutive operations. Default: 10 ms.
    pub fn spacing(mut self, most: Duration) -> Self {
        self.spacing = most;
        self
    }

    /// Sets how long a client waits for an answer before the outcome counts as unknown. Default: 1 second. If a fault
    /// lasts five seconds or more, clients wait until it ends, and this long after that.
    pub fn client_patience(mut self, patience: Duration) -> Self {
        self.patience = patience;
        self
    }

    /// Sets the number of random runs. Default: 500.
    pub fn seeds(mut self, count: u64) -> Self {
        self.settings.seeds = count;
        self
    }

    /// After a random run has failed, tries up to 100 more seeds, and reports the failure of that kind with the fewest faults.
    /// Use it if the check itself makes random calls and faults, because shrinking cannot remove those.
    pub fn simplest_failure(mut self) -> Self {
        self.settings.reports_simplest_failure = true;
        self
    }

    /// Makes `cargo test` fail if a node breaks one of its own assertions, such as
    /// [`assert_agreed`](crate::Context::assert_agreed). Default: the test prints it, and passes. A
    /// grade never depends on this.
    pub fn fail_on_assertions(mut self) -> Self {
        self.settings.fails_on_assertions = true;
        self
    }

    /// Sets the number of systematic runs, which try a few faults in every possible place. Default: 1,500.
    pub fn schedules(mut self, count: u64) -> Self {
        self.settings.schedules = count;
        self
    }

    /// Limits the messages that nodes may send per answered operation of the workload, on average over all runs.
    /// Default: no limit.
    ///
    /// Counting stops when the last operation of a run is answered or given up: later messages, and those caused by the
    /// check, do not count. Operations that need no messages, such as reads of a local replica, count as operations
    /// too. Nodes send more messages under faults, so measure what the solution needs under the same faults, and allow
    /// about twice that.
    pub fn messages_per_operation(mut self, most: f64) -> Self {
        self.settings.messages_per_operation = Some(most);
        self
    }

    /// Sets the number of operations for a few especially long runs. Choose enough for counters to wrap, tables to fill
    /// up, and old entries to be discarded. Default: no long runs.
    pub fn many_operations(mut self, count: usize) -> Self {
        self.settings.many_operations = Some(count);
        self
    }

    /// Requires that the state of these nodes does not grow with the number of operations. Use it only if the contract
    /// says so. Default: no nodes.
    ///
    /// When all operations are over, a run with [`Scenario::many_operations`] (1,000 if unset) is compared with one
    /// that has a tenth as many. The comparison is made without faults, with one node down the whole time if the
    /// scenario declares crashes, and with the declared faults. State means the memory that a node has allocated, and
    /// its disk. Growth of more than two bytes per operation breaks the promise. Without the feature `allocator`, the
    /// length of a node's `Debug` text stands in for its memory.
    pub fn state_is_bounded_at(mut self, nodes: impl IntoIterator<Item = NodeId>) -> Self {
        self.settings.bounded = nodes.into_iter().collect();
        self
    }

    /// Also makes the comparison of [`Scenario::state_is_bounded_at`] for each kind of request alone: only reads, only
    /// writes. Requests are of one kind if they have the same variants. A node may clean up only when one kind arrives.
    pub fn also_for_each_kind_of_request(mut self) -> Self {
        self.settings.is_bounded_for_each_kind = true;
        self
    }

    /// Also makes the comparison of [`Scenario::state_is_bounded_at`] when every call's node is cut off in the middle of the
    /// call, for this long. A node may forget to clean up after a call that it gives up on.
    pub fn also_with_interrupted_calls(mut self, outage: Duration) -> Self {
        self.settings.interruption = Some(outage);
        self
    }

    /// Adds a promise that must hold after every single event. `holds` returns an error that says what is wrong. It
    /// should inspect nodes only through what their contract lets them report.
    pub fn always(
        mut self,
        title: &str,
        holds: impl Fn(&Simulation<N>) -> Result<(), String> + 'static,
    ) -> Self {
        self.always.push(Always {
            title: title.to_owned(),
            holds: Rc::new(holds),
        });
        self
    }

    /// Adds a condition that shows that a run was worth judging, such as "a write was acknowledged". It must hold at
    /// the end of at least half of the random runs, or the scenario does not pass: a node that does nothing breaks no
    /// promise, but keeps none either.
    pub fn witness(mut self, title: &str, seen: impl Fn(&Simulation<N>) -> bool + 'static) -> Self {
        assert!(
            self.witnesses.len() < 64,
            "a scenario has at most 64 witnesses"
        );
        self.settings.witnesses.push(title.to_owned());
        self.witnesses.push(Box::new(seen));
        self.claims.has_chosen_witnesses = true;
        self
    }

    /// Removes the witnesses so far, including a specification's demand that a request of the workload succeeds in half of
    /// the runs. Use it if crashes can interrupt most calls of a slow but correct design, and the check itself requires
    /// successful responses. It also lets a scenario pass in which no call gets a response.
    pub fn without_witnesses(mut self) -> Self {
        self.settings.witnesses.clear();
        self.witnesses.clear();
        self.claims.has_chosen_witnesses = true;
        self
    }

    /// Sets the number of *detours*: runs that leave the scenario where the nodes do something rare, and go on with any faults
    /// and requests that the [`Specification`](crate::Specification) allows. Each ends with [`Simulation::recover`]. They come
    /// after all other runs have passed. Default: 300 in a standard scenario, and otherwise none.
    ///
    /// [`Generator::unique`](crate::Generator::unique) knows nothing of the numbers in a workload or a script. If numbers must
    /// not repeat, use those that it leaves free.
    ///
    /// # Panics
    /// If the scenario was not made from a specification.
    #[track_caller]
    pub fn detour_runs(mut self, count: u64) -> Self {
        let Some(detours) = self.detours.take() else {
            panic!("`detour_runs` needs a specification; begin with `specification(..).scenario()`")
        };
        self.detours(detours.runs(count))
    }

    /// Adds this many *dense* runs to a [standard](crate::Specification::standard) scenario's own runs, so that `cargo test`
    /// makes them, too. In each, one majority after another is interrupted in the middle of its work, and old messages
    /// arrive. They find bugs in failover without knowing the design. Declare partitions, loss and delay for them.
    ///
    /// They come last, and their number grows with the seeds that the checker asks for. Default: none.
    pub fn interleaved_runs(mut self, count: u64) -> Self {
        self.settings.interleaved_runs = count;
        self
    }

    /// Sets about how many events the *extended search* of a [standard](crate::Specification::standard)
    /// scenario has. The checker runs it after a pass, and `cargo test` does not. Nodes that are
    /// expensive in the scenario's own runs get up to twice as many. With 0, there is none.
    ///
    /// Default: 4,000 for each seed.
    pub fn extended_search(mut self, events: u64) -> Self {
        self.settings.extended_work = Some(events);
        self
    }

    /// Replaces the detours with hand-built ones, for a scenario without a specification or with a
    /// last check of its own. Otherwise, [`Scenario::detour_runs`] is enough.
    pub fn detours(mut self, detours: Detours<N>) -> Self {
        self.settings.detours = Some(detours.settings.clone());
        self.detours = Some(detours);
        self
    }

    /// Runs the scenario. In every run, each operation is answered or given up; the run then goes to `check`, whose
    /// assertions are the promise. A scenario without operations and faults is a script that runs once.
    ///
    /// # Panics
    /// If the promise is broken, which fails the test. So does a run that cannot be judged, and a
    /// scenario that has checked nothing.
    pub fn check(self, check: impl Fn(&mut Simulation<N>) + 'static) {
        harness::conclude(&self.ready(check));
    }

    pub(crate) fn ready(self, check: impl Fn(&mut Simulation<N>) + 'static) -> Ready<N> {
        self.ready_boxed(Box::new(check))
    }

    /// This is compiled once per suite, not once per check.
    fn ready_boxed(mut self, check: Check<N>) -> Ready<N> {
        self.unchecked.dismiss();
        let has_budget = self.settings.messages_per_operation.is_some();
        self.claims.constant_promises += self.always.len()
            + usize::from(has_budget)
            + usize::from(!self.settings.bounded.is_empty());

        assert!(
            self.lies.is_none()
                || self.explored.is_none() && self.detours.iter().all(|it| it.settings.runs == 0),
            "a scenario with `lies` can have neither `explore` nor `detours`"
        );
        assert!(
            self.settings.what_if.is_none() || self.explored.is_none(),
            "a scenario with `what_if` cannot have `explore`"
        );
        assert!(
            self.settings.before_sending.is_none() || self.explored.is_none(),
            "a scenario with `before_sending` cannot have `explore`"
        );
        assert!(
            !self.settings.faults.may_tear() || self.explored.is_none(),
            "a scenario with `torn_writes` cannot have `explore`"
        );
        let loses_machines = self.settings.faults.declared().has(Kinds::MACHINE_LOSS);
        assert!(
            !loses_machines || self.explored.is_none(),
            "a scenario with `machine_losses` cannot have `explore`"
        );
        let has_liars = self.lies.is_some() || self.settings.faults.declared().has(Kinds::LIE);
        assert!(
            self.settings.connection_notice.is_none() || self.explored.is_none() && !has_liars,
            "a scenario with `connections` can have neither `explore` nor liars"
        );
        Ready {
            claims: self.claims,
            make: self.make,
            settings: self.settings,
            spacing: self.spacing,
            patience: micros(self.patience),
            workload: self.workload,
            lies: self.lies,
            always: self.always.into(),
            witnesses: self.witnesses,
            explored: self.explored,
            detours: self.detours,
            contract: self.contract,
            check,
        }
    }
}

impl<N: Node + Clone + Hash> Scenario<N> {
    /// Also tries everything that can happen within `scope`: every order in which messages arrive, timers fire and
    /// clients send requests. The search is breadth-first, so a failure that it finds is as short as possible. A run
    /// ends when all its calls have ended; messages still in flight then arrive in their usual order, and
    /// [`Scenario::check`] judges the run. So end the workload with the reads that could reveal the mistake.
    ///
    /// Nodes are copied with `Clone` and compared with `Hash`: the hash must cover everything that a node's future
    /// depends on. A node that stores times is never in the same state twice, so explore only nodes that do not read
    /// the clock. See [`Scope`] for an example.
    ///
    /// Only this method needs the two traits. If your node wraps a type that lacks them, implement them by hand, or
    /// remove this call: the scenario keeps all its other runs.
    pub fn explore(mut self, scope: Scope) -> Self {
        let copying = Copying {
            copy: copy::<N>,
            hash: hash::<N>,
        };
        self.explored = Some((scope, copying));
        self
    }
}

fn copy<N: Node + Clone>(node: &dyn Any) -> Box<dyn Actor> {
    Box::new(Shell(as_node::<N>(node).clone()))
}

fn hash<N: Node + Hash>(node: &dyn Any) -> u64 {
    let mut hasher = FixedHasher::default();
    as_node::<N>(node).hash(&mut hasher);
    hasher.finish()
}

fn as_node<N: Node>(node: &dyn Any) -> &N {
    node.downcast_ref()
        .expect("a scenario has nodes of one type")
}

/// Returns the names of nodes that were given none.
pub(crate) fn default_names(count: usize) -> Rc<[String]> {
    (0..count)
        .map(|index| NodeId::new(index).to_string())
        .collect()
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::{Call, Context, Time};

    const N0: NodeId = NodeId::new(0);

    /// Never answers.
    #[derive(Debug)]
    struct Mute;

    impl Node for Mute {
        type Message = ();
        type Timer = ();
        type Request = ();
        type Response = ();

        fn on_request(&mut self, _: &mut Context<Self>, _: Call, (): ()) {}

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
    }

    #[test]
    fn a_client_waits_until_it_gives_up_and_others_do_not_wait_for_it() {
        scenario(|_| Mute)
            .without_witnesses()
            .spacing(ms(0))
            .client_patience(ms(300))
            .workload(|w| {
                w.ask(0, N0, ());
                w.ask(0, N0, ());
                w.wait(ms(30));
                w.ask(1, N0, ());
            })
            .check(|sim| {
                let history = sim.history();
                let called = history.calls().map(|call| (call.client, call.called));
                let at = |millis| Time::ZERO + ms(millis);
                assert_eq!(
                    called.collect::<Vec<_>>(),
                    [(0, at(0)), (1, at(30)), (0, at(300))]
                );
                assert_eq!(sim.now(), at(600));
            });
    }

    #[test]
    fn operations_and_crashes_wait_for_the_warm_up() {
        let warm = Time::ZERO + ms(500);
        scenario(|_| Mute)
            .without_witnesses()
            .warm_up(ms(500))
            .workload(|w| w.ask(0, N0, ()))
            .faults(Faults::none().crashes(1))
            .always("nothing happens in the warm-up", move |sim| {
                let is_calm = sim.history().is_empty() && sim.is_up(N0);
                (is_calm || sim.now() >= warm)
                    .then_some(())
                    .ok_or_else(String::new)
            })
            .check(|_| ());
    }

    #[test]
    fn runs_are_as_many_and_as_large_as_was_said() {
        let runs = Rc::new(Cell::new(0));
        let counter = Rc::clone(&runs);
        scenario(|_| Mute)
            .without_witnesses()
            .workload(|w| (0..w.size()).for_each(|client| w.ask(client, N0, ())))
            .operations(3, 5)
            .schedules(0)
            .seeds(20)
            .check(move |sim| {
                counter.set(counter.get() + 1);
                assert!((3..=5).contains(&sim.history().len()));
            });
        // The first eight are made twice, to see whether they are the same.
        assert_eq!(runs.get(), 20 + 8);
    }
}
