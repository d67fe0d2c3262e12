//! Exercises in which learners write the faults: a plan that breaks a given wrong design, while a correct design keeps
//! working under the same plan.

use std::cell::OnceCell;
use std::panic::Location;
use std::rc::Rc;
use std::time::Duration;

use serde_json::Value;

use crate::FaultKind;
use crate::basics::json::from_json;
use crate::basics::panics::{catch, tidy};
use crate::examine::{
    Cause, Experiment, Failure, FaultChoice, Input, Operation, Outcome, Settings, Watch, classify,
};
use crate::faults::Faults;
use crate::history::History;
use crate::node::payload::Payload;
use crate::node::store::Typed;
use crate::plan::Fault;
use crate::suite::run::{finish, world};
use crate::suite::scenario::default_names;
use crate::world::{Actor, Limits, Make, Shell, World};
use crate::{Node, NodeId, Simulation, Time, harness, secs};
use formats::micros::{micros, micros_in_words};

/// Creates a scenario that judges a plan of faults instead of a node. Under the plan, the nodes that `wrong` makes must
/// break their promise. The nodes that `right` makes must keep it and keep working.
///
/// Both designs get the same requests at the same times, and both are judged by what clients saw. Nothing is random and
/// nothing is shrunk: the plan is judged as written, with one run per design.
///
/// ```
/// use simulator::plan::Fault;
/// use simulator::{Call, Context, FaultKind, Node, NodeId, Time, break_it, ms};
///
/// const N0: NodeId = NodeId::new(0);
///
/// /// Hands out numbers and remembers the last one. A careful node also writes it to its disk.
/// #[derive(Debug)]
/// struct Numbers {
///     careful: bool,
///     last: u64,
/// }
///
/// impl Node for Numbers {
///     type Message = ();
///     type Timer = ();
///     type Request = ();
///     type Response = u64;
///
///     fn on_start(&mut self, ctx: &mut Context<Self>) {
///         self.last = ctx.disk().read("last").unwrap_or(0);
///     }
///
///     fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
///         self.last += 1;
///         if self.careful {
///             ctx.disk().write("last", &self.last);
///             ctx.disk().sync();
///         }
///         ctx.reply(call, self.last);
///     }
///
///     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// }
///
/// let judged = |plan: fn() -> Vec<Fault>| {
///     std::panic::catch_unwind(move || {
///         break_it(|_| Numbers { careful: false, last: 0 }, |_| Numbers { careful: true, last: 0 })
///             .nodes(1)
///             .promise("your plan makes the node that forgets hand out a number twice")
///             .ask(Time::ZERO + ms(5), N0, ())
///             .ask(Time::ZERO + ms(50), N0, ())
///             .lasting(ms(100))
///             .most_faults(1)
///             .only(&[FaultKind::Crash, FaultKind::Pause])
///             .holds(|history| {
///                 let mut handed_out: Vec<u64> = history.answered().map(|(_, number, _)| *number).collect();
///                 handed_out.dedup();
///                 match handed_out.len() == history.answered().count() {
///                     true => Ok(format!("the numbers were {handed_out:?}")),
///                     false => Err("a number was handed out twice".to_owned()),
///                 }
///             })
///             .lives(|history| match history.answered().count() {
///                 2 => Ok(()),
///                 _ => Err("somebody got no number".to_owned()),
///             })
///             .check(plan);
///     })
/// };
///
/// assert!(judged(|| vec![Fault::Crash { node: N0, at: Time::from_micros(20_000), down: Some(5_000), sync: None }]).is_ok());
/// // This plan breaks neither design.
/// assert!(judged(Vec::new).is_err());
/// // This plan breaks the right design, too.
/// assert!(judged(|| vec![Fault::Crash { node: N0, at: Time::ZERO, down: None, sync: None }]).is_err());
/// ```
#[track_caller]
pub fn break_it<W, R>(
    wrong: impl Fn(NodeId) -> W + 'static,
    right: impl Fn(NodeId) -> R + 'static,
) -> BreakIt<W, R>
where
    W: Node,
    R: Node<Request = W::Request, Response = W::Response>,
{
    let name = harness::scenario_name();
    BreakIt {
        settings: Settings {
            promise: name.replace('_', " "),
            scenario: name,
            noun: "operation".to_owned(),
            names: default_names(3),
            faults: Faults::none(),
            has_workload: false,
            is_written: true,
            sizes: (0, 0),
            seeds: 0,
            schedules: 1,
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
        },
        wrong: Rc::new(move |id| Box::new(Shell(wrong(id))) as Box<dyn Actor>),
        right: Rc::new(move |id| Box::new(Shell(right(id))) as Box<dyn Actor>),
        asks: Vec::new(),
        lasting: secs(1),
        most: usize::MAX,
        kinds: None,
        holds: Box::new(|_| Ok(String::new())),
        lives: Box::new(|_| Ok(())),
        of: std::marker::PhantomData,
    }
}

/// Describes a scenario that judges a plan, which [`BreakIt::check`] runs. Create one with [`break_it()`], which has a
/// complete example.
pub struct BreakIt<W: Node, R> {
    settings: Settings,
    wrong: Make,
    right: Make,
    asks: Vec<Ask<W::Request>>,
    lasting: Duration,
    most: usize,
    kinds: Option<Vec<FaultKind>>,
    holds: Holds<W::Request, W::Response>,
    lives: Lives<W::Request, W::Response>,
    of: std::marker::PhantomData<R>,
}

/// A request to a node, and its time.
struct Ask<Q> {
    at: Time,
    node: NodeId,
    request: Q,
}

type Holds<Q, A> = Box<dyn Fn(&History<Q, A>) -> Result<String, String>>;
type Lives<Q, A> = Box<dyn Fn(&History<Q, A>) -> Result<(), String>>;
type Plan = Box<dyn Fn() -> Vec<Fault>>;

impl<W, R> BreakIt<W, R>
where
    W: Node,
    R: Node<Request = W::Request, Response = W::Response>,
{
    /// Sets the number of nodes. Default: 3.
    pub fn nodes(mut self, count: usize) -> Self {
        self.settings.names = default_names(count);
        self
    }

    /// Sets the names of the nodes in diagrams, and with them the number of nodes.
    pub fn names(mut self, names: &[&str]) -> Self {
        self.settings.names = names.iter().map(|name| (*name).to_owned()).collect();
        self
    }

    /// Sets what the plan must do: a sentence that learners read when the plan does not do it. Default: the scenario's
    /// name.
    pub fn promise(mut self, words: &str) -> Self {
        self.settings.promise = words.to_owned();
        self
    }

    /// Sends a request to this node at this time. Each node has its own client, which waits for its answer, however
    /// long that takes, before it sends the next request.
    pub fn ask(mut self, at: Time, node: NodeId, request: W::Request) -> Self {
        self.asks.push(Ask { at, node, request });
        self
    }

    /// Sets how long a run takes. Default: 1 second. Requests without an answer by then stay unanswered.
    pub fn lasting(mut self, duration: Duration) -> Self {
        self.lasting = duration;
        self
    }

    /// Sets how many faults a plan may have. Default: no limit.
    pub fn most_faults(mut self, most: usize) -> Self {
        self.most = most;
        self
    }

    /// Sets which kinds of faults a plan may have. Default: all kinds.
    pub fn only(mut self, kinds: &[FaultKind]) -> Self {
        self.kinds = Some(kinds.to_vec());
        self
    }

    /// Sets the check of the promise, which the wrong nodes must break and the right ones must keep. It returns what it
    /// saw: as an error if the promise is broken, and otherwise as an explanation of why it held.
    pub fn holds(
        mut self,
        holds: impl Fn(&History<W::Request, W::Response>) -> Result<String, String> + 'static,
    ) -> Self {
        self.holds = Box::new(holds);
        self
    }

    /// Sets the check of progress: what the right nodes must get done under the plan. It returns an error that says
    /// what they failed to do. A plan that stops every node has broken nothing.
    pub fn lives(
        mut self,
        lives: impl Fn(&History<W::Request, W::Response>) -> Result<(), String> + 'static,
    ) -> Self {
        self.lives = Box::new(lives);
        self
    }

    /// Judges the plan.
    ///
    /// # Panics
    /// If the plan does not do what it should, which fails the test.
    pub fn check(self, plan: impl Fn() -> Vec<Fault> + 'static) {
        harness::conclude(&self.ready(plan));
    }

    pub(crate) fn ready(self, plan: impl Fn() -> Vec<Fault> + 'static) -> Ready<W, R> {
        Ready {
            described: self,
            plan: Box::new(plan),
            written: OnceCell::new(),
        }
    }
}

/// A fully described scenario that judges a plan.
pub(crate) struct Ready<W: Node, R> {
    described: BreakIt<W, R>,
    plan: Plan,
    /// The plan, or the failure of the function that returns it.
    written: OnceCell<Result<Vec<Fault>, Failure>>,
}

/// A run of one of the designs.
struct Played<Q, A> {
    world: World,
    /// What clients saw, unless the given nodes themselves failed.
    history: Result<History<Q, A>, Failure>,
}

impl<W, R> Ready<W, R>
where
    W: Node,
    R: Node<Request = W::Request, Response = W::Response>,
{
    fn written(&self) -> &Result<Vec<Fault>, Failure> {
        self.written.get_or_init(|| {
            let suite = &self.described.settings.suite;
            catch(|| (self.plan)()).map_err(|caught| classify(caught, false, suite))
        })
    }

    /// Runs the nodes that `make` makes under these faults.
    fn play<N>(
        &self,
        make: &Make,
        faults: &[Fault],
        watch: &Watch,
    ) -> Played<W::Request, W::Response>
    where
        N: Node<Request = W::Request, Response = W::Response>,
    {
        let described = &self.described;
        let input = Input {
            random: 0,
            operations: Vec::new(),
            faults: FaultChoice::Given(faults.to_vec()),
            check_at: None,
            detour: None,
            safety_only: false,
        };
        let store = Box::new(Typed::<N>::default());
        let world = world(&described.settings, make, store, &input, watch);
        let mut sim: Simulation<N> = Simulation::new(world, Rc::new([]));
        let played = catch(|| {
            sim.world.start();
            for Ask { at, node, request } in &described.asks {
                let (client, patience) = (node.index(), micros(described.lasting));
                let request = Rc::new(request.clone());
                sim.world
                    .plan_call(client, *node, at.as_micros(), patience, request);
            }
            sim.run_for(described.lasting);
            sim.history()
        });
        let history = played.map_err(|caught| Failure {
            cause: Cause::Suite,
            text: format!("a given node failed under this plan: {}", caught.place.text),
            place: Some(caught.place),
        });
        Played {
            world: sim.world,
            history,
        }
    }

    /// Returns which rule of the scenario the plan breaks, if any.
    fn against_the_rules(&self, faults: &[Fault]) -> Option<String> {
        let described = &self.described;
        let allowed = described.kinds.as_deref().unwrap_or(&FaultKind::ALL);
        let kinds: Vec<String> = allowed.iter().map(FaultKind::to_string).collect();
        for fault in faults {
            if let Fault::LoseMachine { node, .. } = fault {
                return Some(format!(
                    "{node} loses its machine; this scenario does not allow that"
                ));
            }
            match fault.kind() {
                Some(kind) if allowed.contains(&kind) => {}
                Some(kind) => {
                    return Some(format!(
                        "the plan has a {kind}; this scenario allows only: {}",
                        kinds.join(", ")
                    ));
                }
                None => {
                    return Some(format!(
                        "{fault:?} concerns a single message or a disk, and cannot be planned"
                    ));
                }
            }
        }
        match faults.len() {
            count if count > described.most => Some(format!(
                "the plan has {count} faults; at most {} are allowed",
                described.most
            )),
            _ => None,
        }
    }

    /// Returns why the plan cannot be carried out, if it cannot.
    fn impossible(&self, fault: &Fault) -> Option<String> {
        let described = &self.described;
        let (count, lasting) = (described.settings.names.len(), micros(described.lasting));
        if fault.nodes().iter().any(|node| node.index() >= count) {
            return Some(format!(
                "a fault names a node that does not exist: {fault:?}"
            ));
        }
        if let Some(flaw) = fault.flaw() {
            return Some(flaw);
        }
        fault.kind()?;
        (fault.begins()?.as_micros() >= lasting).then(|| {
            format!(
                "a fault begins after the end of the run, which lasts {}",
                micros_in_words(lasting)
            )
        })
    }
}

impl<W, R> Experiment for Ready<W, R>
where
    W: Node,
    R: Node<Request = W::Request, Response = W::Response>,
{
    fn settings(&self) -> &Settings {
        &self.described.settings
    }

    fn draw(&self, _: usize, _: u64) -> Vec<Operation> {
        Vec::new()
    }

    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String> {
        match from_json::<W::Request>(request) {
            Ok(request) => Ok(Rc::new(request)),
            Err(problem) => Err(problem.to_string()),
        }
    }

    fn written_plan(&self) -> Option<Vec<Fault>> {
        Some(self.written().clone().unwrap_or_default())
    }

    /// On a board, the reader attacks the wrong design by hand, and no written plan is judged.
    #[cfg(feature = "play")]
    fn run_played(&self, input: &Input) -> Option<Failure> {
        let FaultChoice::Given(faults) = &input.faults else {
            return None;
        };
        let played = self.play::<W>(&self.described.wrong, faults, &Watch::default());
        let holds = |history| (self.described.holds)(&history).map_err(short);
        played.history.and_then(holds).err()
    }

    fn run(&self, input: &Input, watch: Watch) -> Outcome {
        let faults = match (&input.faults, self.written()) {
            (FaultChoice::Given(faults), _) if !faults.is_empty() => faults.clone(),
            (_, Ok(faults)) => faults.clone(),
            (_, Err(failure)) => return failed(failure.clone()),
        };
        if let Some(text) = faults.iter().find_map(|fault| self.impossible(fault)) {
            return failed(short(text));
        }
        let wrong = self.play::<W>(&self.described.wrong, &faults, &watch);
        let history = match wrong.history {
            Ok(history) => history,
            Err(failure) => return finish(wrong.world, Some(failure)),
        };
        if let Some(text) = self.against_the_rules(&faults) {
            return finish(wrong.world, Some(short(text)));
        }
        if let Ok(seen) = (self.described.holds)(&history) {
            let text = format!("the plan breaks nothing: {seen}");
            return finish(wrong.world, Some(short(text)));
        }
        let right = self.play::<R>(&self.described.right, &faults, &watch);
        let history = match right.history {
            Ok(history) => history,
            Err(failure) => return finish(right.world, Some(failure)),
        };
        if let Err(seen) = (self.described.holds)(&history) {
            // No plan should be able to do this, so its author is not to blame.
            let failure = Failure {
                cause: Cause::Suite,
                text: format!("the right design breaks under this plan, too: {seen}"),
                place: None,
            };
            return finish(right.world, Some(failure));
        }
        if let Err(seen) = (self.described.lives)(&history) {
            let text = format!(
                "the plan breaks the wrong design, but leaves the right one unable to work, too: {seen}\n\
                 (This run shows the right design.)"
            );
            return finish(right.world, Some(short(text)));
        }
        let right = finish(right.world, None);
        let wrong = finish(wrong.world, None);
        Outcome {
            fingerprint: wrong.fingerprint ^ right.fingerprint.rotate_left(1),
            events: wrong.events + right.events,
            messages: wrong.messages + right.messages,
            ..wrong
        }
    }
}

/// The failure of a plan that does not do what it should.
fn short(text: String) -> Failure {
    Failure {
        cause: Cause::Plan,
        text,
        place: None,
    }
}

/// The outcome if no run took place.
fn failed(failure: Failure) -> Outcome {
    Outcome {
        failure: Some(failure),
        events: 1,
        ..Outcome::default()
    }
}
