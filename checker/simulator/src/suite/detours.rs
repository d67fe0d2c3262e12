//! How a suite describes the detours of a scenario, and how one is run.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;

use super::simulation::{Check, Remembering, remembering};
use crate::basics::random::combine;
use crate::examine::{DetourSettings, Operation};
use crate::plan::Detour;
use crate::world::{Caller, Leaving};
use crate::{Faults, Node, NodeId, Random, Simulation};

/// Runs that leave a scenario where the nodes do something rare. Pass them to
/// [`Scenario::detours`](crate::Scenario::detours).
///
/// A detour repeats a run without faults up to one callback, in the workload or in the middle of the check. There, the
/// search takes over: it crashes the node at a sync, loses its answer, cuts it off, sends it old messages and new requests.
/// Later detours begin at callbacks of earlier ones, also while nodes recover. At last, all faults end at once, and the last
/// check judges the run. So its deadlines count from the real end of the last fault.
///
/// ```
/// use simulator::{Call, Context, Detours, Faults, Node, NodeId, Simulation, scenario};
///
/// /// Hands out numbers, none of them twice.
/// #[derive(Debug, Default)]
/// struct Tickets;
///
/// impl Node for Tickets {
///     type Message = ();
///     type Timer = ();
///     type Request = ();
///     type Response = u64;
///
///     fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, (): ()) {
///         let next: u64 = ctx.disk().read("next").unwrap_or(0);
///         ctx.disk().write("next", &(next + 1));
///         ctx.disk().sync();
///         ctx.reply(call, next);
///     }
///
///     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// }
///
/// fn all_differ(sim: &mut Simulation<Tickets>) {
///     let mut numbers: Vec<u64> = sim.history().answered().map(|(_, number, _)| *number).collect();
///     numbers.sort();
///     assert!(numbers.windows(2).all(|pair| pair[0] != pair[1]), "the numbers were {numbers:?}");
/// }
///
/// let crashes = Faults::none().crashes(1).lose_unsynced();
/// scenario(|_| Tickets)
///     .nodes(1)
///     .workload(|w| w.ask(0, NodeId::new(0), ()))
///     .detours(Detours::new(crashes, all_differ).requests(|_, _, _| Some(())).runs(100))
///     .check(all_differ);
/// ```
pub struct Detours<N: Node> {
    pub(super) settings: DetourSettings,
    pub(super) requests: Option<Requests<N>>,
    pub(super) always: Vec<Remembering<N>>,
    /// Whether they come from a specification, whose requests they then use.
    pub(super) is_derived: bool,
    check: Check<N>,
}

type Requests<N> = Box<dyn Fn(&mut Random, NodeId, usize) -> Option<<N as Node>::Request>>;

impl<N: Node> Detours<N> {
    /// Creates detours with these kinds of faults, and with this last check. It must hold whatever happened before, and
    /// cannot rely on the scenario's own check having begun or ended.
    ///
    /// Of `faults`, the kinds count, and the nodes that may crash or pause. The number of crashes says how many nodes may be
    /// down at once. Lengths count only with [`Faults::never_longer`]; otherwise, a fault can last seconds, and a duplicate
    /// can be of any age. A duplicate also arrives during a partition. Clocks are never wrong.
    pub fn new(faults: Faults, check: impl Fn(&mut Simulation<N>) + 'static) -> Self {
        Detours {
            settings: DetourSettings {
                faults,
                runs: 500,
                many_operations: None,
                promise: None,
            },
            requests: None,
            always: Vec::new(),
            is_derived: false,
            check: Box::new(check),
        }
    }

    /// Sets the promise that a failed detour breaks. Default: that of the scenario.
    pub fn promise(mut self, words: &str) -> Self {
        self.settings.promise = Some(words.to_owned());
        self
    }

    /// Sets the number of runs. Default: 500.
    pub fn runs(mut self, count: u64) -> Self {
        self.settings.runs = count;
        self
    }

    /// Ends the search with a run of this many operations, and with detours at the kinds of callbacks that only that run has.
    /// This reaches checkpoints and compactions. Default: no such run.
    pub fn many_operations(mut self, count: usize) -> Self {
        self.settings.many_operations = Some(count);
        self
    }

    /// Sets the requests that clients send during a detour. `request` gets a node and a number that no other request of the
    /// detour has, and returns `None` if that node takes no requests. Each call has a client of its own, which never gives
    /// up. Default: those of the specification in its standard scenario, and otherwise none.
    pub fn requests(
        mut self,
        request: impl Fn(&mut Random, NodeId, usize) -> Option<N::Request> + 'static,
    ) -> Self {
        self.requests = Some(Box::new(request));
        self
    }

    /// Adds a promise that must hold after every event, like those of [`Scenario::always`](crate::Scenario::always), which
    /// hold during detours, too. `holds` has a memory that lasts for the whole run; that of a check ends when it is left.
    pub fn always<T: Default + 'static>(
        mut self,
        title: &str,
        holds: fn(&mut T, &Simulation<N>) -> Result<(), String>,
    ) -> Self {
        self.always.push(remembering(title, holds));
        self
    }

    /// Runs `scenario` until it is left, then the detour, then the last check.
    pub(super) fn take(
        &self,
        sim: &mut Simulation<N>,
        detour: Detour,
        operations: &[Operation],
        scenario: &dyn Fn(&mut Simulation<N>),
    ) {
        sim.world.scheduler.leave_at(detour.at.as_micros());
        if let Err(panic) = catch_unwind(AssertUnwindSafe(|| scenario(sim)))
            && !panic.is::<Leaving>()
        {
            resume_unwind(panic);
        }
        sim.world.scheduler.begin_detour();
        let mut mended = Some(detour.mended);
        let calls = operations.iter().filter(|it| it.client.is_none());
        for call in calls.map(Some).chain([None]) {
            let at = call.map_or(detour.until, |call| call.at);
            if let Some(mended) = mended.take_if(|mended| *mended <= at) {
                sim.pass_until(mended.as_micros());
                sim.world.end_script();
            }
            sim.pass_until(at.as_micros());
            if let Some(Operation { node, request, .. }) = call {
                sim.world
                    .call_now(*node, Rc::clone(request), Caller::Detour);
            }
        }
        if mended.is_some() {
            sim.world.end_script();
        }
        while sim.world.now() < sim.world.scheduler.late_until() {
            sim.pass_until(sim.world.scheduler.late_until());
        }
        sim.world.end_detour();
        sim.world.random = combine(sim.world.random, detour.random.into());
        (self.check)(sim);
    }
}
