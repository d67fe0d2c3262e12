//! Lost machines, under a quorum register whose replacements abstain for a while and fetch nothing.

use std::time::Duration;

use formats::trace::EventKind;

use super::quorum::{Again, Bug, Message, Register, Request, Response};
use super::{broken, replay, verdict};
use crate::examine::{Experiment, limit_to};
use crate::plan::Fault;
use crate::record::Verdict;
use crate::{
    Call, Context, Deadline, Faults, Node, NodeId, Simulation, Specification, ms, secs,
    specification,
};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);
const N2: NodeId = NodeId::new(2);

#[derive(Debug)]
struct Abstainer {
    register: Register,
    /// How long a replacement abstains. Only abstaining forever is safe.
    patience: Option<Duration>,
    is_abstaining: bool,
    incarnation: u32,
}

impl Abstainer {
    fn forward(
        &mut self,
        ctx: &mut Context<Self>,
        callback: impl FnOnce(&mut Register, &mut Context<Register>),
    ) {
        if !self.is_abstaining {
            ctx.delegate(Some, |ctx| callback(&mut self.register, ctx));
        }
    }
}

impl Node for Abstainer {
    type Message = Message;
    /// `None` ends the abstention.
    type Timer = Option<Again>;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.forward(ctx, Register::on_start);
        self.incarnation = ctx.incarnation();
        self.is_abstaining = self.incarnation > 0 && ctx.disk().read("done") != Some(true);
        if let Some(patience) = self.patience.filter(|_| self.is_abstaining) {
            ctx.set_timer(patience, None);
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        self.forward(ctx, |register, ctx| register.on_request(ctx, call, request));
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        self.forward(ctx, |register, ctx| register.on_message(ctx, from, message));
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Option<Again>) {
        if let Some(again) = timer {
            return self.forward(ctx, |register, ctx| register.on_timer(ctx, again));
        }
        self.is_abstaining = false;
        ctx.disk().write("done", &true);
        ctx.disk().sync();
    }

    fn is_rebuilding(&self) -> bool {
        self.is_abstaining
    }
}

fn contract(patience: Option<Duration>) -> Specification<Abstainer> {
    specification(move |id| Abstainer {
        register: Register::with(Bug::None)(id),
        patience,
        is_abstaining: false,
        incarnation: 0,
    })
    .nodes(3)
    .requests(|_| Some(Request::Write(1)))
    .reads(|_| Some(Request::Read))
    .safety(no_write_is_lost)
}

fn no_write_is_lost(sim: &Simulation<Abstainer>) {
    let history = sim.history();
    let writes = history
        .answered()
        .filter(|(_, response, _)| **response == Response::Written);
    let Some(written) = writes.map(|(.., at)| at).min() else {
        return;
    };
    for (call, response, _) in history.answered() {
        let is_lost = call.called > written && *response == Response::Value(0);
        assert!(!is_lost, "the write is lost");
    }
}

fn search(patience: Option<Duration>) -> impl Experiment {
    let faults = Faults::none().loss(0.1).delay(ms(1)..ms(20));
    contract(patience)
        .faults(faults.partitions(1).crashes(1).machine_losses(3))
        .standard()
        .without_witnesses()
        .seeds(60)
        .ready(Simulation::recover)
}

fn passes(contract: Specification<Abstainer>, script: fn(&mut Simulation<Abstainer>)) {
    let verdict = verdict(&contract.scenario().ready(script)).0;
    assert!(matches!(verdict, Verdict::Passed), "{verdict}");
}

#[test]
fn a_replacement_has_an_empty_disk_and_a_higher_incarnation() {
    passes(contract(None), |sim| {
        let incarnation = |sim: &Simulation<Abstainer>| sim.node(N1).unwrap().incarnation;
        sim.ask(N1, Request::Write(1), secs(1)).unwrap();
        sim.reboot(N1);
        assert_eq!((incarnation(sim), sim.disk_usage(N1).len()), (0, 2));

        sim.replace(N1);
        sim.reboot(N1);
        assert_eq!((incarnation(sim), sim.disk_usage(N1).len()), (1, 0));

        sim.crash(N1);
        sim.replace(N1);
        assert_eq!(incarnation(sim), 2);
    });
}

#[test]
fn a_replacement_is_unavailable_until_it_has_rebuilt() {
    // The call is ignored, which only a rebuild excuses.
    let deadline = Deadline::new("calls are answered", secs(1));
    let excused = deadline.when(|faults, node| faults.is_running(node));
    passes(contract(Some(secs(5))).deadline(excused), |sim| {
        sim.ask(N0, Request::Write(1), secs(1)).unwrap();
        sim.replace(N1);
        sim.request(N1, Request::Read);
        sim.run_for(secs(4));
        assert_eq!(sim.rebuilding(), Some(N1));
        assert!(sim.fault_changes().last().unwrap().1.is_rebuilding(N1));
        sim.check_promises();

        sim.run_for(ms(1_500));
        assert_eq!(sim.rebuilding(), None);
        assert!(sim.fault_changes().last().unwrap().1.is_healthy());
    });
}

#[test]
fn a_script_cannot_lose_a_second_machine_during_a_rebuild() {
    let script = contract(None).scenario().ready(|sim| {
        sim.replace(N1);
        sim.replace(N2);
    });
    let Verdict::SuiteFault(text) = verdict(&script).0 else {
        panic!("the suite should be at fault");
    };
    assert!(text.contains("`replace(n2)` needs"), "{text}");
}

#[test]
fn a_script_delays_the_messages_of_a_link() {
    passes(contract(None), |sim| {
        sim.isolate(N2);
        sim.delay(N1, N0, ms(5));
        sim.ask(N0, Request::Read, secs(1)).unwrap();
        assert_eq!(sim.now().as_micros() / 1_000, 14);

        sim.delay(N1, N0, ms(0));
        sim.ask(N0, Request::Read, secs(1)).unwrap();
        assert_eq!(sim.now().as_micros() / 1_000, 18);
    });
}

#[test]
fn the_search_loses_no_second_machine_during_a_rebuild() {
    let verdict = verdict(&search(None)).0;
    assert!(matches!(verdict, Verdict::Passed), "{verdict}");
}

#[test]
fn each_way_to_choose_faults_loses_machines() {
    for kind in ["systematic", "random", "rare-callbacks", "replacements"] {
        limit_to(Some(kind.to_owned()));
        let experiment = contract(Some(ms(1)))
            .safety(|sim| {
                let is_original = |node| sim.node(node).is_none_or(|it| it.incarnation == 0);
                assert!(
                    sim.nodes().into_iter().all(is_original),
                    "a machine is lost"
                );
            })
            .faults(Faults::none().machine_losses(1))
            .standard()
            .seeds(40)
            .ready(Simulation::recover);
        assert_eq!(broken(&experiment).faults.len(), 1, "{kind}");
    }
}

#[test]
fn a_forgotten_write_is_found_shrunk_and_told() {
    limit_to(Some("replacements".to_owned()));
    let experiment = search(Some(ms(30)));
    let story = broken(&experiment);

    let faults = &story.plan.faults;
    assert!(faults.len() <= 3, "{faults:?}");
    assert!(
        faults
            .iter()
            .any(|it| matches!(it, Fault::LoseMachine { .. }))
    );
    let sentences = story.faults.join("\n");
    assert!(sentences.contains("loses its machine at"), "{sentences}");
    assert!(
        sentences.contains("a replacement rebuilds from"),
        "{sentences}"
    );

    let trace = story.trace.unwrap();
    let is_loss = |event: &crate::trace::TraceEvent| event.what == EventKind::MachineLoss;
    let loss = trace.events.iter().position(is_loss).unwrap();
    assert!((loss..trace.events.len()).any(|index| trace.starts_replacement(index)));
    assert!(matches!(
        replay(&experiment, story.plan),
        Verdict::Broken(_)
    ));
}
