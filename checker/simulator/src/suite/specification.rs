//! A contract, stated once. Scenarios are derived from it.

use std::panic::Location;
use std::rc::Rc;
use std::time::Duration;

use formats::micros::micros;

use super::clients::ClientRules;
use super::clients::adapter::{Adapt, TypedAdapter};
use super::clients::deadline::Deadline;
use super::clients::generator::{DrawRequest, Generator};
use super::clients::rate::Rate;
use super::clients::service::Service;
use super::simulation::{Contract, remembering};
use crate::basics::promise::break_promise_at;
use crate::examine::Claims;
use crate::faults::{RequestSort, Target};
use crate::node::payload::{Payload, view};
use crate::trace::SCRIPT;
use crate::world::{Kinds, LATENCY, World};
use crate::{
    Blame, Detours, Faults, Node, NodeId, Random, Scenario, Simulation, in_words, scenario, secs,
};

/// Begins the specification of nodes that are built by `make`. See [`Specification`] for an example.
#[track_caller]
pub fn specification<N: Node>(make: impl Fn(NodeId) -> N + 'static) -> Specification<N> {
    Specification {
        scenario: scenario(make),
        faults: Faults::none(),
        contract: Contract {
            clients: ClientRules::default(),
            safety: Vec::new(),
            remembering: Vec::new(),
            most_nodes: 0,
            other_sizes: Vec::new(),
            eventually: Vec::new(),
            assumption: |_| true,
            is_standard: false,
        },
    }
}

/// A contract: what clients may request, what may go wrong, and what the nodes promise anyway.
///
/// [`Specification::standard`] derives a search from it that fits any design. [`Specification::scenario`] begins a scenario
/// of your own. Both check safety and deadlines in every run.
///
/// ```
/// use simulator::{Call, Context, Deadline, Faults, Node, NodeId, Simulation, ms, specification};
///
/// /// Hands out numbers, none of them twice.
/// #[derive(Debug)]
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
/// specification(|_| Tickets)
///     .nodes(1)
///     .requests(|_| Some(()))
///     .faults(Faults::none().crashes(1))
///     .safety(|sim| {
///         let mut seen = std::collections::BTreeSet::new();
///         for (_, number, _) in sim.history().answered() {
///             assert!(seen.insert(*number), "Expected a new number; got {number} again.");
///         }
///     })
///     .deadline(Deadline::new("every call is answered in time", ms(100)))
///     .standard()
///     .check(Simulation::recover);
/// ```
#[must_use = "nothing is tested before `check`"]
pub struct Specification<N: Node> {
    scenario: Scenario<N>,
    faults: Faults,
    contract: Contract<N>,
}

type Requests<N> = fn(&mut Generator<N>) -> Option<<N as Node>::Request>;

impl<N: Node> Specification<N> {
    /// Sets the number of nodes. Default: 3.
    pub fn nodes(mut self, count: usize) -> Self {
        self.scenario = self.scenario.nodes(count);
        self
    }

    /// Lets some standard runs have more nodes: mostly one or two more, and a few times this many. Checks must work for every
    /// size in between. The added nodes continue the series of the last name: `w3` follows `w2`, and `stub-c` follows
    /// `stub-b`. After any other name, they are named by their numbers, as in `n4`.
    ///
    /// # Panics
    /// If the number is above 64.
    #[track_caller]
    pub fn max_nodes(mut self, most: usize) -> Self {
        assert!(most <= 64, "`max_nodes` takes at most 64, not {most}");
        self.contract.most_nodes = most;
        self
    }

    /// Adds cluster sizes to the [extended search](Scenario::extended_search), which already tries
    /// every size from [`nodes`](Self::nodes) to [`max_nodes`](Self::max_nodes).
    ///
    /// # Panics
    /// Unless each size is between 1 and 64.
    #[track_caller]
    pub fn other_sizes(mut self, sizes: &[usize]) -> Self {
        for size in sizes {
            assert!(
                (1..=64).contains(size),
                "`other_sizes` takes 1 to 64, not {size}"
            );
        }
        self.contract.other_sizes = sizes.to_vec();
        self
    }

    /// Sets the names of the nodes, and with them their number.
    pub fn names(mut self, names: &[&str]) -> Self {
        self.scenario = self.scenario.names(names);
        self
    }

    /// Sets every fault that the contract allows. In standard runs, as in [detours](Scenario::detour_runs), the number of crashes says
    /// how many nodes may be down at once, and lengths count only with [`Faults::never_longer`]. Default: none.
    pub fn faults(mut self, faults: Faults) -> Self {
        self.faults = faults;
        self
    }

    /// Sends all messages between two nodes over a connection, as with TCP: they arrive in order and once, or it breaks.
    /// Default: each message travels on its own.
    ///
    /// A connection breaks when one of its nodes crashes, or when a message is lost, stopped by a partition, or finds its
    /// receiver down. A delay holds up the later messages, too. Each side learns of a break through [`Node::on_disconnect`]
    /// within `notice_within`, and before any message of the next connection. What it sends until then is lost. A node that
    /// restarts has no connections, and is not told of those that its crash broke.
    ///
    /// Such a scenario can have no exploration, liars or board.
    pub fn connections(mut self, notice_within: Duration) -> Self {
        self.scenario = self.scenario.connections(notice_within);
        self
    }

    /// Sets how a request is drawn. `draw` returns `None` if [`Generator::node`] takes none.
    pub fn requests(mut self, draw: Requests<N>) -> Self {
        self.contract.clients.requests = erase(draw);
        self
    }

    /// Sets how a request is drawn that only shows what a node knows. Reads are mixed with the other requests. They also go to
    /// every node during faults, after rare callbacks, and at the end. Default: none.
    pub fn reads(mut self, draw: Requests<N>) -> Self {
        self.contract.clients.reads = erase(draw);
        self
    }

    /// Sets how a request is drawn that is as large as the contract allows, such as a full batch.
    /// The extended search interrupts such requests with faults. Default: none.
    pub fn largest_requests(mut self, draw: Requests<N>) -> Self {
        self.contract.clients.largest = erase(draw);
        self.contract.clients.limits.has_largest_requests = true;
        self
    }

    /// Sets which responses mean that the work was done. After any other, a client tries another node. A scenario passes only
    /// if at least half of its runs have a success. Default: all responses.
    pub fn success(mut self, is_success: fn(&N::Response) -> bool) -> Self {
        self.contract.clients.is_success = Box::new(move |response| is_success(view(response)));
        self.contract.clients.has_rejections = true;
        self
    }

    /// Adds the promise that these nodes serve these requests: if there is no fault during such a call, its response must be a
    /// [`success`](Self::success). Without it, a node that rejects everything meets every deadline. Default: none must.
    #[track_caller]
    pub fn must_serve(mut self, applies: fn(NodeId, &N::Request) -> bool) -> Self {
        self.contract.clients.service = Some(Service {
            must_serve: Box::new(move |node, request| applies(node, view(request))),
            place: Location::caller(),
        });
        self
    }

    /// Limits clients to `most` of these requests in any `period`. Standard runs reach the limit, and a run that exceeds it does
    /// not fail. Default: no limit.
    ///
    /// # Panics
    /// If `most` is 0.
    #[track_caller]
    pub fn max_rate(
        mut self,
        most: usize,
        period: Duration,
        applies: fn(&N::Request) -> bool,
    ) -> Self {
        assert!(most > 0, "`max_rate` takes at least 1 request");
        let shortest = &mut self.contract.clients.limits.shortest_period;
        let between = micros(period).div_ceil(most as u64).max(1);
        *shortest = Some(shortest.map_or(between, |other| other.min(between)));

        self.contract.clients.rates.push(Rate {
            most,
            period: micros(period),
            applies_to: Box::new(move |request| applies(view(request))),
        });
        self
    }

    /// Sets how long every message on a link may take without that counting as a fault, so that deadlines still hold. If
    /// [`Faults::delay`] is declared, and [`Faults::never_longer`] is not, some standard runs have such links. Default: 1 ms.
    pub fn max_latency(mut self, most: Duration) -> Self {
        self.scenario.settings.tolerated_delay = micros(most).saturating_sub(LATENCY);
        self
    }

    /// Sets how many events a run may have per simulated second, beyond its first 50,000, before it counts as a message storm.
    /// Raise it for a large cluster. Standard runs allow four times as many. Default: about 3,900, which is also the minimum.
    pub fn max_events_per_second(mut self, most: u32) -> Self {
        self.scenario.settings.limits.allow_per_second(most);
        self
    }

    /// Sets how many calls can wait at once. Default: 8.
    ///
    /// # Panics
    /// Unless the number is between 1 and 1,000.
    #[track_caller]
    pub fn clients(mut self, most: usize) -> Self {
        assert!(
            (1..=SCRIPT).contains(&most),
            "`clients` takes 1 to {SCRIPT}, not {most}"
        );
        self.contract.clients.limits.clients = Some(most);
        self
    }

    /// Gives each node one client, which waits for an answer before it calls again.
    pub fn one_client_per_node(mut self) -> Self {
        self.contract.clients.limits.clients = None;
        self
    }

    /// Sets the number of requests in the largest runs. Default: 50.
    ///
    /// # Panics
    /// Unless the number is between 1 and 40,000.
    #[track_caller]
    pub fn max_requests(mut self, most: usize) -> Self {
        assert!(
            (1..=40_000).contains(&most),
            "`max_requests` takes 1 to 40000, not {most}"
        );
        self.contract.clients.limits.requests = most;
        self
    }

    /// Lets steady traffic have this many requests while all nodes take part. It goes on for so
    /// long only if it keeps a call waiting, so this costs a correct design little. Default:
    /// [`max_requests`](Self::max_requests).
    ///
    /// # Panics
    /// If the number is above 40,000.
    #[track_caller]
    pub fn max_steady_requests(mut self, most: usize) -> Self {
        assert!(
            most <= 40_000,
            "`max_steady_requests` takes at most 40000, not {most}"
        );
        self.contract.clients.limits.steady_requests = most;
        self
    }

    /// Lets the runs in which work piles up around long faults have this many requests. Use it if
    /// the contract allows more than the other runs can afford. Default:
    /// [`max_requests`](Self::max_requests).
    ///
    /// # Panics
    /// If the number is above 40,000.
    #[track_caller]
    pub fn max_backlog(mut self, most: usize) -> Self {
        assert!(
            most <= 40_000,
            "`max_backlog` takes at most 40000, not {most}"
        );
        self.contract.clients.limits.backlog_requests = most;
        self
    }

    /// Adds a few standard runs in which this many calls wait at once, mostly at a node that is cut
    /// off while the others move on. Use it if safety must hold for more calls than the deadlines
    /// do. These runs check only [`safety`](Self::safety) and [`always`](Self::always), and end
    /// without the scenario's own check. Default: no such runs.
    ///
    /// # Panics
    /// Unless the number is between 1 and 1,000.
    #[track_caller]
    pub fn safe_with_clients(mut self, most: usize) -> Self {
        assert!(
            (1..=SCRIPT).contains(&most),
            "`safe_with_clients` takes 1 to {SCRIPT}, not {most}"
        );
        self.contract.clients.limits.safe_clients = Some(most);
        self
    }

    /// Like [`safe_with_clients`](Self::safe_with_clients), for runs of this many requests, with
    /// nearly as many [keys](Generator::key). Their faults come last. Default: no such runs.
    ///
    /// # Panics
    /// Unless the number is between 1 and 9,000.
    #[track_caller]
    pub fn safe_with_requests(mut self, most: usize) -> Self {
        assert!(
            (1..=9_000).contains(&most),
            "`safe_with_requests` takes 1 to 9000, not {most}"
        );
        self.contract.clients.limits.safe_requests = Some(most);
        self
    }

    /// Sets a rule that clients follow, such as asking only about earlier writes. Shrinking removes requests, which can break
    /// such a rule. A run that breaks it does not fail. `holds` must not panic.
    pub fn assuming(mut self, holds: fn(&Simulation<N>) -> bool) -> Self {
        self.contract.assumption = holds;
        self
    }

    /// Lets a request depend on earlier responses, for example to pass on a token. Unlike [`Generator::responses`], this also
    /// works in runs that are drawn in advance or shrunk. Such a scenario cannot be explored.
    ///
    /// Just before each call, `adapt` gets its request and all earlier ones, oldest first, with the responses so far. It returns
    /// the request to send instead, or `None` to keep it. It must keep a request that it has already adapted to the same calls,
    /// because a replay starts from those.
    pub fn before_sending(mut self, adapt: Adapt<N::Request, N::Response>) -> Self {
        self.scenario.settings.before_sending =
            Some(Rc::new(move || Box::new(TypedAdapter::new(adapt))));
        self
    }

    /// Lets shrinking remove items from a list inside a request, such as the writes of a batch. `list` returns that list, if
    /// the request has one. The contract must allow the request with any of the items. Default: requests stay whole.
    pub fn shrink_inside<T: Clone + 'static>(
        mut self,
        list: fn(&mut N::Request) -> Option<&mut Vec<T>>,
    ) -> Self {
        self.scenario.settings.inner_list = Some(Rc::new(list));
        self
    }

    /// Lets stories show up to 160 characters of each request and response. Default: 36.
    pub fn long_calls_in_stories(mut self) -> Self {
        self.scenario.settings.has_long_calls = true;
        self
    }

    /// Adds a promise about the state of the nodes, which is checked after every event. See [`Scenario::always`].
    pub fn always(mut self, title: &str, holds: fn(&Simulation<N>) -> Result<(), String>) -> Self {
        self.scenario = self.scenario.always(title, holds);
        self
    }

    /// Like [`Self::always`], with a memory that lasts for one run, such as the leaders of earlier terms. An exploration
    /// does not check it.
    pub fn always_with<T: Default + 'static>(
        mut self,
        title: &str,
        holds: fn(&mut T, &Simulation<N>) -> Result<(), String>,
    ) -> Self {
        self.contract.remembering.push(remembering(title, holds));
        self
    }

    /// Adds a check of the answers so far, which panics if one is wrong. It can be called at any point of any run.
    pub fn safety(mut self, check: fn(&Simulation<N>)) -> Self {
        self.contract.safety.push(check);
        self
    }

    /// Adds a promise that calls are answered in time.
    pub fn deadline(mut self, deadline: Deadline<N>) -> Self {
        self.outlast(deadline.rule.length());
        self.contract.clients.deadlines.push(deadline.rule);
        self
    }

    /// Adds a check that must pass once there has been no fault and no new call for this long. [`Simulation::recover`] runs
    /// these checks, shortest time first. Their own calls do not start the time over. A detour can interrupt a check, and
    /// run it again later.
    pub fn eventually(
        mut self,
        within: Duration,
        check: impl Fn(&mut Simulation<N>) + 'static,
    ) -> Self {
        self.outlast(micros(within));
        let checks = &mut self.contract.eventually;
        checks.insert(
            checks.partition_point(|(other, _)| *other <= within),
            (within, Box::new(check)),
        );
        self
    }

    /// Adds the promise that nodes send nothing once there has been no fault and no new call for this long.
    #[track_caller]
    pub fn quiet_after(self, within: Duration) -> Self {
        let place = Location::caller();
        self.eventually(within, move |sim| {
            let before = sim.messages();
            if sim
                .run_until(|sim| sim.messages() > before, secs(60))
                .is_ok()
            {
                let text = format!(
                    "Expected no messages after {} without a fault or a call; one was sent at {}.",
                    in_words(within),
                    sim.now()
                );
                break_promise_at(
                    place,
                    "idle nodes send no messages",
                    Blame::wrong_step(&[]).attach_to(text),
                );
            }
        })
    }

    fn outlast(&mut self, deadline: u64) {
        let longest = &mut self.contract.clients.limits.longest_deadline;
        *longest = deadline.max(*longest);
    }

    /// Begins a scenario with these nodes and promises, but without requests or faults. Use it to teach one idea, or to
    /// script a situation that the standard runs do not reach.
    pub fn scenario(mut self) -> Scenario<N> {
        let contract = Rc::new(self.contract);
        self.scenario.claims = Claims {
            drops_faults: self.faults.declared() != Kinds::default(),
            ..contract.claims()
        };
        self.scenario.contract = Some(Rc::clone(&contract));
        // Even without runs, it can replay a saved detour.
        let mut detours = Detours::new(self.faults, Simulation::recover).runs(0);
        detours.is_derived = true;
        self.scenario
            .detours(detours)
            .witness("a request succeeded", move |sim| {
                contract.clients.has_success(&sim.world)
            })
    }

    /// Returns the scenario with the standard runs. Besides the usual search and detours on generated requests, every second
    /// seed is one of these:
    ///
    /// | run | finds, for example |
    /// |---|---|
    /// | faults right after rare callbacks, which may end and return, with reads at every node | a stale read during a failover |
    /// | a restart in the middle of a call, or messages that are held across hundreds of calls | a request number that is used twice |
    /// | attempts that are interrupted halfway, in changing majorities | a vote that is not saved |
    /// | periodic or closed-loop load for longer than every deadline | a timer that every request resets |
    /// | a burst from all [`clients`](Self::clients) | a table of waiting calls that overflows |
    /// | [`max_requests`](Self::max_requests) requests, with faults | a counter that wraps |
    /// | a long outage | backoff without a limit |
    ///
    /// Then comes one *generated* run for every four seeds: steady trains of requests at any pace, faults of any length that
    /// overlap them, simultaneous calls, and slow links. After a pass, the checker adds the
    /// [extended search](Scenario::extended_search), whose runs include these:
    ///
    /// | run | finds, for example |
    /// |---|---|
    /// | a call, message or restart just before or after a timer fires | a cleanup that races with an expiry |
    /// | steady traffic while a call waits, at the pace of a timer or of round trips | a call that later ones always overtake |
    /// | the most requests and the longest gaps, with overlapping faults | a backlog that drains too slowly |
    /// | the [`largest_requests`](Self::largest_requests), interrupted by faults | a recovery that handles only small batches |
    ///
    /// You can change any setting, such as [`Scenario::seeds`] (default: 640). End it with `.check(Simulation::recover)`.
    pub fn standard(mut self) -> Scenario<N> {
        self.contract.is_standard = true;
        let faults = self.faults.clone();
        let patience = 2 * Duration::from_micros(self.contract.clients.limits.longest_deadline);
        // Many calls can wait through a long fault, and each may have its own retries.
        let limits = &mut self.scenario.settings.limits;
        limits.events += 50 * self.contract.clients.limits.requests as u64;
        limits.rate *= 4;
        let mut scenario = self.scenario();
        scenario.settings.has_workload = true;
        scenario
            .faults(faults)
            .client_patience(patience)
            .seeds(640)
            .schedules(400)
            .detour_runs(300)
    }
}

fn erase<N: Node>(draw: Requests<N>) -> DrawRequest {
    Box::new(move |context| Some(Rc::new(draw(&mut Generator::new(context))?)))
}

impl<N: Node> Target for (&mut Simulation<N>, &ClientRules) {
    fn world(&mut self) -> &mut World {
        &mut self.0.world
    }

    fn step(&mut self, until: u64) -> bool {
        self.0.step(until)
    }

    fn request(
        &mut self,
        random: &mut Random,
        node: NodeId,
        size: usize,
        sort: RequestSort,
    ) -> Option<Rc<dyn Payload>> {
        self.1.next_request(&self.0.world, random, node, size, sort)
    }

    fn is_success(&self, response: &dyn Payload) -> bool {
        (self.1.is_success)(response)
    }

    fn is_within_rate(&self, request: &dyn Payload) -> bool {
        let mut rates = self.1.rates.iter();
        rates.all(|rate| rate.allows(&self.0.world, request))
    }
}
