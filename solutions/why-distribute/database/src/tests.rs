use simulator::{Simulation, scenario, secs};

use super::*;

pub const DEADLINE: Duration = secs(5);
pub const N0: NodeId = NodeId::new(0);
pub const N1: NodeId = NodeId::new(1);

/// Runs a script on a simulated cluster, with no faults but those that the script causes.
pub fn simulate(nodes: usize, script: fn(&mut Simulation<Database>)) {
    let cluster = scenario(|_| Database::default()).nodes(nodes);
    cluster.seeds(5).check(script);
}

pub fn ask(sim: &mut Simulation<Database>, node: NodeId, request: Request) -> Response {
    sim.ask(node, request, DEADLINE).expect("no response")
}

pub fn put(value: &str) -> Request {
    Request::Put("x".into(), value.into())
}

pub fn get() -> Request {
    Request::Get("x".into())
}

pub fn value(text: &str) -> Response {
    Response::Value(Some(text.into()))
}

#[test]
fn an_acknowledged_write_survives_a_power_failure() {
    simulate(3, |sim| {
        ask(sim, N1, put("a"));
        for node in sim.nodes() {
            sim.reboot(node);
        }
        assert_eq!(ask(sim, N0, get()), value("a"));
    });
}

#[test]
fn a_write_after_a_restart_is_not_mistaken_for_an_old_one() {
    simulate(3, |sim| {
        ask(sim, N1, put("a"));
        sim.reboot(N1);
        ask(sim, N1, put("b"));
        assert_eq!(ask(sim, N0, get()), value("b"));
    });
}

#[test]
fn a_write_waits_for_a_partition_to_heal() {
    simulate(3, |sim| {
        sim.isolate(N1);
        let write = sim.request(N1, put("a"));
        sim.run_for(secs(1));
        assert_eq!(sim.response(write), None);

        sim.mend();
        sim.run_for(secs(3));
        assert_eq!(sim.response(write), Some(Response::Done));
    });
}
