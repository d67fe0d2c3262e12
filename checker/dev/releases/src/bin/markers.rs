//! A suite whose runs have every fact that plans of format 1, traces of format 2 and records of
//! format 1 kept in a marker or a sentence. `tests/markers.rs` compares its runs with those that it
//! made in 0.1.7, so its behavior must not change.
//!
//! `FAULTLINE_SCENARIO` selects the scenario. With an argument, it runs like a submission.

use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::{env, thread};

use serde::{Deserialize, Serialize};
use simulator::history::counter::Operation;
use simulator::history::{Counter, Meaning};
use simulator::{
    Call, Context, Deadline, Faults, Node, NodeId, Simulation, Specification, WhatIf, ms,
    specification,
};

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Request {
    Add,
    Read,
    Truncate,
    Panic,
    Vary,
}

/// Counts the additions that it hears of, and never repairs a count.
#[derive(Debug, Default)]
struct Replica {
    count: u64,
    is_rebuilding: bool,
}

impl Node for Replica {
    type Message = u64;
    type Timer = ();
    type Request = Request;
    type Response = u64;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        if ctx.incarnation() > 0 {
            self.is_rebuilding = true;
            ctx.set_timer(ms(2), ());
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        static RUNS: AtomicU64 = AtomicU64::new(0);
        match request {
            Request::Add => {
                self.count += 1;
                ctx.disk().append("log", &self.count);
                ctx.disk().write("count", &self.count);
                ctx.note("added");
                ctx.broadcast(self.count);
            }
            Request::Read => ctx.assert_agreed("count", (), self.count),
            Request::Truncate => ctx.disk().truncate("log", 0),
            Request::Panic => panic!("asked to panic"),
            Request::Vary => ctx.broadcast(RUNS.fetch_add(1, Ordering::Relaxed)),
        }
        ctx.reply(call, self.count);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, count: u64) {
        self.count = count;
    }

    fn on_timer(&mut self, _: &mut Context<Self>, (): ()) {
        self.is_rebuilding = false;
    }

    fn is_rebuilding(&self) -> bool {
        self.is_rebuilding
    }
}

fn is_linearizable(sim: &Simulation<Replica>) {
    let operation = |request: &Request| match request {
        Request::Add => Some(Operation::Add(1)),
        _ => Some(Operation::Read),
    };
    sim.history()
        .translate(operation, |_, count| Meaning::Answered(*count as i64))
        .assert_linearizable(Counter::starting_with(0));
}

fn contract() -> Specification<Replica> {
    specification(|_| Replica::default())
        .other_sizes(&[5])
        .requests(|_| Some(Request::Add))
        .faults(Faults::none().crashes(1).machine_losses(1))
        .deadline(Deadline::new("every call is answered", ms(100)))
}

fn counts() {
    let contract = contract().safety(is_linearizable);
    contract.standard().check(Simulation::recover);
}

fn counts_over_connections() {
    let contract = contract().safety(is_linearizable).connections(ms(5));
    contract.standard().check(Simulation::recover);
}

fn counts_with_torn_writes() {
    let scenario = contract().safety(is_linearizable).standard();
    let scenario = scenario.what_if(WhatIf::TornWrites);
    scenario.check(Simulation::recover);
}

fn counts_with_an_erased_disk() {
    let scenario = contract().safety(is_linearizable).standard();
    let scenario = scenario.what_if(WhatIf::DiskIsErased);
    scenario.check(Simulation::recover);
}

fn counts_in_a_script() {
    contract().safety(is_linearizable).scenario().check(|sim| {
        let [first, second] = [0, 1].map(NodeId::new);
        for _ in 0..8 {
            sim.crash(second);
            sim.restart(second);
        }
        let _ = sim.ask(first, Request::Add, ms(10));
        let _ = sim.ask(second, Request::Read, ms(10));
    });
}

fn varies() {
    contract().scenario().check(|sim| {
        let _ = sim.ask(NodeId::new(0), Request::Vary, ms(10));
    });
}

fn only_answers() {
    let scenario = contract().standard().seeds(1).schedules(0).detour_runs(0);
    scenario.check(Simulation::recover);
}

const SCENARIOS: [(&str, fn()); 7] = [
    ("counts", counts),
    ("counts_over_connections", counts_over_connections),
    ("counts_with_torn_writes", counts_with_torn_writes),
    ("counts_with_an_erased_disk", counts_with_an_erased_disk),
    ("counts_in_a_script", counts_in_a_script),
    ("varies", varies),
    ("only_answers", only_answers),
];

fn main() -> ExitCode {
    if env::args().len() > 1 {
        return simulator::graded(&SCENARIOS);
    }

    let wanted = env::var("FAULTLINE_SCENARIO").unwrap_or_default();
    let Some((_, scenario)) = SCENARIOS.into_iter().find(|(name, _)| *name == wanted) else {
        eprintln!("set FAULTLINE_SCENARIO to the name of a scenario");
        return ExitCode::FAILURE;
    };
    // A scenario takes its name from its thread, as in a test. Its verdict is in its record.
    let thread = thread::Builder::new().name(wanted).spawn(scenario);
    let _ = thread.expect("the system starts a thread").join();
    ExitCode::SUCCESS
}
