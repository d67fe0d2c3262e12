//! How far an exhaustive exploration goes.

/// What [`Scenario::explore`](crate::Scenario::explore) tries: every order in which messages can arrive, timers can
/// fire and clients can send requests, within the limits set here.
///
/// An exploration proves the promise only within its scope, but there it is a proof. Most bugs show up in a small scope
/// if every run in it is tried. Keep it small: the number of states multiplies with every call, node and fault.
///
/// ```
/// use simulator::{Call, Context, Node, NodeId, Scope, scenario};
///
/// /// Stores the last value that a client sent.
/// #[derive(Clone, Debug, Default, Hash)]
/// struct Register {
///     value: u64,
/// }
///
/// impl Node for Register {
///     type Message = ();
///     type Timer = ();
///     type Request = u64;
///     type Response = u64;
///
///     fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, value: u64) {
///         let before = std::mem::replace(&mut self.value, value);
///         ctx.reply(call, before);
///     }
///
///     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// }
///
/// scenario(|_| Register::default())
///     .nodes(1)
///     .promise("whichever of three clients comes first, each value is handed out once")
///     .workload(|w| (0..3).for_each(|client| w.ask(client, NodeId::new(0), client as u64 + 1)))
///     // With messages and timers: `Scope::new().faults(1).timeouts(2)`.
///     .explore(Scope::new())
///     .check(|sim| {
///         let mut seen: Vec<u64> = sim.history().answered().map(|(_, before, _)| *before).collect();
///         seen.sort();
///         seen.dedup();
///         assert_eq!(seen.len(), 3);
///     });
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scope {
    pub(crate) faults: u32,
    pub(crate) timeouts: u32,
    pub(crate) operations: Option<usize>,
    pub(crate) workloads: u64,
    pub(crate) states: u64,
    /// Whether to deliver every message, including those that change nothing. Only used in tests.
    pub(crate) in_full: bool,
    /// Whether to remember what steps do. Only turned off in tests.
    pub(crate) remembers: bool,
}

impl Scope {
    /// Creates the smallest scope: one workload, no faults and no timeouts. Only the order of events varies.
    pub fn new() -> Scope {
        Scope {
            faults: 0,
            timeouts: 0,
            operations: None,
            workloads: 1,
            states: 400_000,
            in_full: false,
            remembers: true,
        }
    }

    /// Sets the maximum number of faults in a run, of the kinds that the scenario declares: loss, duplication and
    /// crashes. Default: 0.
    ///
    /// Delays need no budget: every message may take any time. This also covers partitions and pauses, which delay
    /// several messages. It does not cover clock skew.
    pub fn faults(mut self, most: u32) -> Scope {
        self.faults = most;
        self
    }

    /// Sets how many timers may fire in a run, each when it is due or any time later. Default: 0.
    pub fn timeouts(mut self, most: u32) -> Scope {
        self.timeouts = most;
        self
    }

    /// Sets the size of the workloads. Default: the smallest size that the scenario allows.
    pub fn operations(mut self, size: usize) -> Scope {
        self.operations = Some(size);
        self
    }

    /// Sets how many workloads to explore, one after the other. Default: 1.
    pub fn workloads(mut self, count: u64) -> Scope {
        self.workloads = count;
        self
    }

    /// Sets how many states to visit before the exploration stops and reports how far it got. Default: 400,000. It also
    /// stops when the memory limit of the suite is nearly reached.
    ///
    /// Choose a scope that needs less than half of the states with the solution: another correct design may need more.
    pub fn states(mut self, most: u64) -> Scope {
        self.states = most;
        self
    }
}

impl Default for Scope {
    fn default() -> Scope {
        Scope::new()
    }
}
