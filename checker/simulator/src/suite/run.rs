//! Makes one run of a scenario that a suite has described.

use std::rc::Rc;
use std::time::Duration;

use formats::micros::micros;
use serde_json::Value;

use super::cluster_size::{ClusterSizes, resized};
use super::simulation::{Always, Check, Contract};
use crate::basics::json::from_json;
use crate::basics::panics::{Caught, catch, suite_is_at_fault};
use crate::basics::safety::{self, Property};
use crate::examine::{
    Activity, Cause, Claims, Experiment, Explorable, Failure, FaultChoice, Input, Journaling,
    Operation, Outcome, Settings, Watch, classify,
};
use crate::faults::{LoadLimits, Nemesis, Pattern, missing_node};
use crate::history::with_step_limit;
use crate::node::payload::Payload;
use crate::node::store::{Store, Typed};
use crate::node::storm::Storm;
use crate::plan::Fault;
use crate::trace::SCRIPT;
use crate::world::{
    Copying, Eventful, Lies, Limits, Make, Overrun, Setup, Treatments, Weather, World, ignored,
    shorten_outages,
};
use crate::{Blame, Detours, Node, NodeId, Random, Scope, Simulation, Time, Workload, secs};

/// How long after the last operation a fault can still begin, in microseconds.
const AFTERMATH: u64 = 100_000;
/// How long after the last operation the state that nodes hold is measured.
const AFTERWARDS: Duration = secs(2);
/// The time before which faults begin in a scenario without operations, in microseconds.
const NO_WORKLOAD: u64 = 200_000;
/// Calls that wait for this many events after the last fault may be stuck.
const STUCK_EVENTS: u64 = 1_000;
/// The steps of a check in an overloaded run. A harder history is replaced by a smaller one.
const OVERLOAD_STEPS: u64 = 100_000;
/// The events that an overloaded run may have beyond those of any other.
const OVERLOAD_EVENTS: u64 = 200_000;

pub(super) type Draw<N> = Box<dyn Fn(&mut Workload<<N as Node>::Request>)>;
pub(super) type Witness<N> = Box<dyn Fn(&Simulation<N>) -> bool>;

/// A fully described scenario.
pub(crate) struct Ready<N: Node> {
    pub(super) claims: Claims,
    pub(super) make: Make,
    pub(super) settings: Settings,
    pub(super) spacing: Duration,
    pub(super) patience: u64,
    pub(super) workload: Option<Draw<N>>,
    pub(super) lies: Option<Lies>,
    pub(super) always: Rc<[Always<N>]>,
    pub(super) witnesses: Vec<Witness<N>>,
    pub(super) explored: Option<(Scope, Copying)>,
    pub(super) detours: Option<Detours<N>>,
    pub(super) contract: Option<Rc<Contract<N>>>,
    pub(super) check: Check<N>,
}

impl<N: Node> Ready<N> {
    /// Returns the contract, if the scenario has its standard runs.
    fn standard(&self) -> Option<&Contract<N>> {
        self.contract.as_deref().filter(|it| it.is_standard)
    }

    fn sizes(&self) -> ClusterSizes<'_> {
        let (usual, contract) = (self.settings.names.len(), self.standard());
        ClusterSizes {
            usual,
            most: contract.map_or(usual, |contract| contract.most_nodes.max(usual)),
            others: contract.map_or(&[], |contract| &contract.other_sizes),
        }
    }

    fn play(&self, sim: &mut Simulation<N>, input: &Input) {
        self.start(&mut sim.world, input);
        if let Some(before) = self.settings.warm_up.checked_sub(1) {
            let eventful = sim.world.observers.eventful.take();
            sim.pass_until(before);
            sim.world.observers.eventful = eventful.map(|_| Eventful::default());
        }
        // A board only replays plans, so this keeps the nemesis out of the book's modules.
        if !cfg!(target_family = "wasm")
            && let FaultChoice::Nemesis { seed, pattern, .. } = input.faults
            && let Some(Contract { clients, .. }) = self.standard()
        {
            let target = &mut (&mut *sim, clients);
            Nemesis::new(
                target,
                &self.settings.faults,
                clients.limits,
                self.patience,
                seed,
            )
            .run(pattern);
            sim.world.phases.nemesis_ended = Some(sim.world.now());
            sim.pass_until(sim.world.now());
        }
        if let Some(at) = input.check_at {
            sim.pass_until(at.as_micros());
        }
        if sim.checks_only_safety {
            return sim.end_overload();
        }
        if self.is_standard()
            && (input.check_at.is_some() || sim.world.phases.nemesis_ended.is_some())
        {
            Self::check_if_stuck(sim);
        }
        self.finish(sim);
    }

    /// Checks the responses so far if the waiting calls take long. Nodes that have given a wrong
    /// response often go on to exchange messages forever, which would bury it.
    fn check_if_stuck(sim: &mut Simulation<N>) {
        let last_event = sim.world.scheduler.events() + STUCK_EVENTS;
        while sim.world.clients.have_unfinished_calls() && sim.step(u64::MAX) {
            if sim.world.scheduler.events() >= last_event {
                return sim.check_promises();
            }
        }
    }

    fn start(&self, world: &mut World, input: &Input) {
        world.start();
        for operation in &input.operations {
            // A detour makes its own calls.
            let Some(client) = operation.client else {
                continue;
            };
            expect_known_ids(client, operation.node, world.nodes.count());
            let request = Rc::clone(&operation.request);
            let at = operation.at.as_micros();
            world.plan_call(client, operation.node, at, self.patience, request);
        }
    }

    /// Lets all calls end, then judges the run.
    fn finish(&self, sim: &mut Simulation<N>) {
        if !sim.has_invariants() {
            sim.world.run_calls();
        } else {
            while sim.world.clients.have_unfinished_calls() && sim.step(u64::MAX) {}
        }
        sim.world.end_workload();
        if let Some(end) = sim.world.observers.history.silent_until() {
            sim.world.phases.waited_until = Some(end);
            sim.pass_until(end.max(sim.world.now()));
        }
        let at = (sim.world.now(), sim.world.calls().len());
        sim.world.inspected.set(false);
        #[cfg(feature = "play")]
        {
            sim.world.phases.is_checking = true;
        }
        if let Some(sightings) = &mut sim.world.observers.sightings {
            sightings.is_checking = true;
        }
        (self.check)(sim);
        if self.contract.is_some() {
            sim.check_promises();
        }
        if (sim.world.now(), sim.world.calls().len()) != at {
            sim.world.inspected.set(true);
        }
    }
}

impl<N: Node> Experiment for Ready<N> {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn draw(&self, size: usize, seed: u64) -> Vec<Operation> {
        let Some(workload) = &self.workload else {
            let draw = |it: &Contract<N>| {
                it.clients
                    .workload(&self.settings, size, seed, micros(self.spacing))
            };
            return self.standard().map(draw).unwrap_or_default();
        };
        let mut drawn = Workload::new(size, seed, self.spacing);
        drawn.wait(Duration::from_micros(self.settings.warm_up));
        workload(&mut drawn);
        drawn
            .operations
            .into_iter()
            .map(|operation| Operation {
                client: Some(operation.client),
                node: operation.node,
                at: operation.at,
                request: Rc::new(operation.request),
            })
            .collect()
    }

    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String> {
        match from_json::<N::Request>(request) {
            Ok(request) => Ok(Rc::new(request)),
            Err(problem) => Err(problem.to_string()),
        }
    }

    fn request(
        &self,
        random: &mut Random,
        node: NodeId,
        earlier: &[Operation],
    ) -> Option<Rc<dyn Payload>> {
        let detours = self.detours.as_ref()?;
        if let Some(draw) = &detours.requests {
            return Some(Rc::new(draw(random, node, earlier.len())?));
        }
        let contract = self.contract.as_deref();
        let contract = contract.filter(|it| it.is_standard || detours.is_derived)?;
        contract.clients.detour_request(earlier, random, node)
    }

    fn cluster_sizes(&self) -> Vec<usize> {
        self.sizes().all()
    }

    fn has_crashes_and_rejections(&self) -> bool {
        let contract = self.contract.as_ref();
        contract.is_some_and(|contract| contract.clients.has_rejections)
            && self
                .settings()
                .faults
                .declared()
                .has(crate::world::Kinds::CRASH)
    }

    fn claims(&self) -> Option<&Claims> {
        Some(&self.claims)
    }

    fn mistake(&self) -> Option<String> {
        let nodes = self.settings.names.len();
        if nodes == 0 {
            return Some("it has no nodes\nAdd `.nodes(3)`.".to_owned());
        }
        let mut bounded = self.settings.bounded.iter();
        if let Some(missing) = bounded.find(|node| node.index() >= nodes) {
            return Some(missing_node("state_is_bounded_at", *missing, nodes));
        }
        self.settings.faults.mistake(nodes)
    }

    fn has_specification(&self) -> bool {
        self.contract.is_some()
    }

    fn is_standard(&self) -> bool {
        self.standard().is_some()
    }

    fn load_limits(&self) -> Option<LoadLimits> {
        Some(self.standard()?.clients.limits)
    }

    #[cfg(feature = "play")]
    fn invariants(&self) -> Vec<String> {
        let of_contract = self.contract.iter().flat_map(|it| &it.remembering);
        let all = self
            .always
            .iter()
            .cloned()
            .chain(of_contract.map(|begin| begin()));
        all.map(|always| always.title).collect()
    }

    #[cfg(feature = "play")]
    fn is_explored(&self) -> bool {
        self.explored.is_some()
    }

    fn explorable(&self) -> Option<Box<dyn Explorable + '_>> {
        // This keeps the exploration out of the book's modules.
        if cfg!(target_family = "wasm") {
            return None;
        }
        let (scope, copying) = self.explored?;
        let scenario = self;
        Some(Box::new(Exploration {
            scenario,
            scope,
            copying,
        }))
    }

    fn run(&self, input: &Input, watch: Watch) -> Outcome {
        if input.safety_only {
            with_step_limit(OVERLOAD_STEPS, || self.make_run(input, watch))
        } else {
            self.make_run(input, watch)
        }
    }
}

impl<N: Node> Ready<N> {
    fn make_run(&self, input: &Input, watch: Watch) -> Outcome {
        let detour = self.detours.as_ref().zip(input.detour);
        let mut always = Rc::clone(&self.always);
        let of_contract = self.contract.iter().flat_map(|it| &it.remembering);
        for begin in of_contract.chain(detour.iter().flat_map(|it| &it.0.always)) {
            always = always.iter().cloned().chain([begin()]).collect();
        }
        let (settings, size_fault) = resized(&self.settings, self.sizes(), input);
        let mut sim = Simulation::new(
            world(
                &settings,
                &self.make,
                Box::new(Typed::<N>::default()),
                input,
                &watch,
            ),
            always,
        );
        sim.world.nodes.liars.lies.clone_from(&self.lies);
        sim.world.clients.adapter = settings.before_sending.as_ref().map(|create| create());
        sim.world.network.slow_links.tolerated = settings.tolerated_delay;
        sim.contract.clone_from(&self.contract);
        sim.checks_only_safety = input.safety_only && self.contract.is_some();
        if self.contract.is_some() {
            sim.world
                .observers
                .start_fault_log(&sim.world.nodes, sim.world.scheduler.now());
        }
        sim.world.clients.shown_peeks.clone_from(&watch.shown_peeks);
        if watch.verbatim {
            sim.world.observers.record_verbatim();
        } else if settings.has_long_calls {
            sim.world.observers.record_long_calls();
        }
        if let Some(since) = watch.sightings {
            sim.world.sight_from(since);
        }
        if let Some(positions) = &watch.targets {
            sim.world.observers.watch_targets(positions.clone());
        }
        // A statement may share memory with its node, which would change the node's measured size.
        if !watch.state {
            sim.world.enable_assertions();
        }
        let mut contents = None;
        let mut activity = Activity::default();
        let mut result = catch(|| {
            if let Some((detours, detour)) = detour {
                detours.take(&mut sim, detour, &input.operations, &|sim| {
                    self.play(sim, input)
                });
                if self.contract.is_some() {
                    sim.check_promises();
                }
                activity = sim.activity();
                return (0, Vec::new());
            }
            if watch.state {
                self.start(&mut sim.world, input);
                sim.world.run_calls();
                sim.run_for(AFTERWARDS);
                contents = watch
                    .contents_of
                    .map(|node| sim.world.inspect()[NodeId::new(node)].contents());
                return (0, sim.world.nodes.weigh());
            }
            self.play(&mut sim, input);
            // What the witnesses look at does not count as checked.
            activity = sim.activity();
            let seen = self.witnesses.iter().enumerate();
            let witnessed = seen
                .filter(|(_, seen)| seen(&sim))
                .fold(0, |bits, (index, _)| bits | 1 << index);
            (witnessed, Vec::new())
        });
        // Retries for a whole crowd can look like a storm, but must not hide a wrong response.
        let is_storm = |caught: &Caught| caught.payload.is::<Storm>();
        if sim.checks_only_safety
            && sim.world.nodes.inside().is_none()
            && result.as_ref().is_err_and(is_storm)
        {
            result = catch(|| sim.check_promises()).map(|()| (0, Vec::new()));
        }
        if !cfg!(target_family = "wasm") && result.is_err() {
            result = catch(|| sim.world.check_interrupted_callback()).and(result);
        }
        if let Some(contract) = &self.contract {
            ignored::learn_refusal(&|| contract.clients.first_refusal(&sim.world));
        }
        let is_outside_contract = (result.is_err() || sim.world.assertions.conflict().is_some())
            && self.contract.as_ref().is_some_and(|contract| {
                !(contract.assumption)(&sim) || !contract.clients.keeps_rates(&sim.world)
            });
        if is_outside_contract {
            sim.world.assertions.take_conflict();
        }
        match result {
            Ok((witnessed, held)) => Outcome {
                activity,
                witnessed,
                held,
                contents,
                chart: sim.chart,
                ..finish(sim.world, None)
            },
            Err(_) if is_outside_contract => finish(sim.world, None),
            Err(caught) => {
                let is_inside = sim.world.nodes.inside().is_some();
                let failure = classify(caught, is_inside, &self.settings.suite);
                // A chart would hide the callback that panicked, or that broke an invariant.
                let is_asserted = matches!(failure.cause, Cause::Assertion(..));
                Outcome {
                    replay: nemesis_plan(&mut sim.world, input, size_fault),
                    chart: sim.chart.filter(|_| is_asserted),
                    ..finish(sim.world, Some(failure))
                }
            }
        }
    }
}

/// A scenario to be explored.
struct Exploration<'a, N: Node> {
    scenario: &'a Ready<N>,
    scope: Scope,
    copying: Copying,
}

impl<N: Node> Explorable for Exploration<'_, N> {
    fn scope(&self) -> Scope {
        self.scope
    }

    fn copying(&self) -> Copying {
        self.copying
    }

    fn world(&self, input: &Input, watch: Watch) -> Box<World> {
        let input = Input {
            faults: FaultChoice::Given(Vec::new()),
            ..input.clone()
        };
        Box::new(world(
            &self.scenario.settings,
            &self.scenario.make,
            Box::new(Typed::<N>::keeping()),
            &input,
            &watch,
        ))
    }

    fn start(&self, world: &mut World, input: &Input) {
        self.scenario.start(world, input);
    }

    fn holds(&self, world: Box<World>) -> (Box<World>, Option<Failure>) {
        let Ready {
            always, settings, ..
        } = self.scenario;
        if always.is_empty() {
            return (world, None);
        }
        let sim = Simulation::new(*world, Rc::clone(always));
        let failure = catch(|| sim.must_hold())
            .err()
            .map(|caught| classify(caught, false, &settings.suite));
        (Box::new(sim.world), failure)
    }

    fn conclude(&self, world: Box<World>) -> (Box<World>, Option<Failure>) {
        let scenario = self.scenario;
        let mut sim = Simulation::new(*world, Rc::clone(&scenario.always));
        sim.contract.clone_from(&scenario.contract);
        let failure = catch(|| scenario.finish(&mut sim)).err().map(|caught| {
            let inside = sim.world.nodes.inside().is_some();
            classify(caught, inside, &scenario.settings.suite)
        });
        (Box::new(sim.world), failure)
    }
}

/// Blames the test if its workload has a client or a node that does not exist.
fn expect_known_ids(client: usize, node: NodeId, nodes: usize) {
    if node.index() >= nodes {
        suite_is_at_fault(&missing_node("workload", node, nodes));
    }
    if client >= SCRIPT {
        suite_is_at_fault(&format!(
            "`workload` has client {client}, but clients are numbered from 0 to {}",
            SCRIPT - 1
        ));
    }
}

/// Creates the world of a run, ready to start.
pub(crate) fn world(
    settings: &Settings,
    make: &Make,
    store: Box<dyn Store>,
    input: &Input,
    watch: &Watch,
) -> World {
    let (weather, mut timed) = match &input.faults {
        FaultChoice::Given(faults) => (Weather::Planned(Treatments::new(faults)), faults.clone()),
        FaultChoice::Nemesis { seed, pattern, .. } => {
            let (faults, nodes) = (&settings.faults, settings.names.len());
            let mut lasting = faults.clocks(*seed, nodes);
            match pattern {
                Pattern::Generated => {
                    lasting.extend(faults.slow_links(*seed, nodes, settings.tolerated_delay))
                }
                Pattern::Dense(outline) if !outline.has_clock_faults => lasting.clear(),
                Pattern::Survey => lasting.clear(),
                Pattern::InterruptedSurvey(interruption) => lasting = interruption.planned_faults(),
                _ => {}
            }
            (Weather::Planned(Treatments::new(&[])), lasting)
        }
        FaultChoice::Seeded(seed) => {
            let last = input
                .operations
                .last()
                .map(|operation| operation.at.as_micros());
            let horizon = last.map_or(NO_WORKLOAD, |last| last - settings.warm_up + AFTERMATH);
            let mut timed = settings.faults.timed(*seed, settings.names.len(), horizon);
            for fault in timed.iter_mut().filter(|_| settings.warm_up > 0) {
                let begins = fault.begins().unwrap_or(Time::ZERO);
                *fault = fault.beginning(begins + Duration::from_micros(settings.warm_up));
            }
            let requests = input.operations.iter().map(|it| (it.node, it.at));
            timed.extend(settings.faults.lies(*seed, settings.names.len(), requests));
            (Weather::Drawn(settings.faults.odds(*seed)), timed)
        }
    };
    if let Some(limit) = watch.outage_limit {
        shorten_outages(&mut timed, limit);
    }
    let mut world = World::new(Setup {
        names: Rc::clone(&settings.names),
        make: Rc::clone(make),
        store,
        random: input.random,
        weather,
        timed,
        what_if: settings.what_if,
        limits: Limits {
            traced_from: watch.traced_from.unwrap_or(u64::MAX),
            traced_period: watch.traced_period,
            traced_statements: watch.traced_statements,
            allowance: watch.allowance,
            outage: watch.outage_limit,
            events: settings.limits.events + u64::from(input.safety_only) * OVERLOAD_EVENTS,
            ..settings.limits
        },
        trace: watch.trace,
        list_faults: watch.faults
            || watch.trace
            || matches!(input.faults, FaultChoice::Nemesis { .. }),
        eventful: watch.eventful,
        journal: match &watch.journal {
            Journaling::Silent => None,
            Journaling::To(journal) => Some(Rc::clone(journal)),
        },
    });
    if let Some(notice) = settings.connection_notice {
        world.network.use_connections(world.nodes.count(), notice);
    }
    if settings.tears_writes(input.detour.is_some()) {
        world.nodes.allow_torn_writes(input.random);
    }
    world
}

/// Returns the input that repeats what the nemesis did, if the run had one.
fn nemesis_plan(world: &mut World, input: &Input, size_fault: Option<Fault>) -> Option<Box<Input>> {
    let FaultChoice::Nemesis { .. } = input.faults else {
        return None;
    };
    world.close_unplanned();
    let calls = world.calls().iter().filter(|call| call.client.is_planned());
    let operations = calls.map(|call| Operation {
        client: Some(call.client.number()),
        node: call.node,
        at: Time::from_micros(call.earliest),
        request: Rc::clone(&call.request),
    });
    Some(Box::new(Input {
        random: input.random,
        operations: operations.collect(),
        faults: FaultChoice::Given(
            [size_fault.as_slice(), world.observers.history.happened()].concat(),
        ),
        check_at: Some(Time::from_micros(
            world.phases.nemesis_ended.unwrap_or(world.now()),
        )),
        detour: None,
        safety_only: input.safety_only,
    }))
}

/// Returns the outcome of the run in `world`.
pub(crate) fn finish(mut world: World, failure: Option<Failure>) -> Outcome {
    if failure.as_ref().is_some_and(|it| it.cause == Cause::Storm) {
        world.meter.excuse_storm();
    }
    let failure = failure.filter(|_| world.meter.overrun() != Some(Overrun::Script));

    let checked = safety::take_checked();
    let text = failure.as_ref().map(|failure| failure.text.clone());
    let blame = Blame::take(text.as_deref());
    let mut outcome = Outcome {
        conflict: world.assertions.take_conflict(),
        blamed_peeks: blame
            .as_ref()
            .map_or_else(Vec::new, |it| world.clients.blamed_peeks(it)),
        happened: world.observers.history.happened().to_vec(),
        scripted: world.observers.history.scripted().to_vec(),
        kinds: world.observers.history.kinds(),
        nodes: world.nodes.count(),
        calls: world.calls().len() as u64,
        activity: Activity::default(),
        fingerprint: world.observers.fingerprint(),
        events: world.scheduler.events(),
        data_work: world.meter.data_work(),
        node_time: world.now().saturating_mul(world.nodes.count() as u64),
        waited_until: world.phases.waited_until.map(Time::from_micros),
        overrun: world.meter.overrun(),
        outage_limit: world.meter.limits().outage,
        messages: world.network.messages(),
        spent: world.phases.spent,
        held: Vec::new(),
        contents: None,
        witnessed: 0,
        keys: world.observers.take_keys(),
        eventful: world.observers.eventful.take(),
        targets: world.take_targets(),
        sightings: world.observers.sightings.take(),
        table: None,
        chart: None,
        replay: None,
        trace: world.into_trace(text, blame),
        failure,
    };

    if !cfg!(target_family = "wasm")
        && let (Some(conflict), Some(trace)) = (&outcome.conflict, &mut outcome.trace)
        && trace.ends_in_check()
    {
        trace.failure.assertion = Some(conflict.assertion.clone());
    }

    if let (Some(failure), Some(trace)) = (&outcome.failure, &mut outcome.trace)
        && matches!(failure.cause, Cause::Always(..))
        && let Some(blamed) = trace.evidence().and_then(|evidence| evidence.event(trace))
    {
        let mut later = trace.events[blamed + 1..].iter();
        trace.failure.outlasts_response = later.any(|event| event.what.begins_callback());
    }

    // Only a run with a trace becomes a story.
    if let (Some(failure), Some(trace)) = (&outcome.failure, &outcome.trace) {
        let blamed = || trace.evidence().map(|evidence| evidence.kind);
        match failure.cause {
            Cause::Always(..) => safety::note(&failure.text, Some(Property::Safety), blamed),
            Cause::Assertion(..) => safety::note(&failure.text, checked, blamed),
            _ => {}
        }
    }
    outcome
}
