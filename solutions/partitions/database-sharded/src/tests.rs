use simulator::{Disk, Simulation, scenario, secs};

use super::*;

const DEADLINE: Duration = secs(5);
const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

/// Runs a script on a simulated cluster, with no faults but those that the script causes.
fn simulate(nodes: usize, script: fn(&mut Simulation<Database>)) {
    let cluster = scenario(|_| Database::default()).nodes(nodes);
    cluster.seeds(5).check(script);
}

fn ask(sim: &mut Simulation<Database>, node: NodeId, request: Request) -> Response {
    sim.ask(node, request, DEADLINE).expect("no response")
}

fn put(value: &str) -> Request {
    Request::Put("x".into(), value.into())
}

fn get() -> Request {
    Request::Get("x".into())
}

fn value(text: &str) -> Response {
    Response::Value(Some(text.into()))
}

fn call_id(number: u64) -> CallId {
    CallId {
        node: 0,
        start: 1,
        number,
    }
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

#[test]
fn a_node_that_missed_a_write_learns_it_from_the_majority() {
    simulate(3, |sim| {
        sim.crash(N1);
        ask(sim, N0, put("a"));

        sim.crash(N0);
        sim.restart(N1);
        assert_eq!(ask(sim, N1, get()), value("a"));
    });
}

#[test]
fn only_three_of_nine_nodes_store_a_value() {
    simulate(9, |sim| {
        let size = 10_000;
        ask(sim, N0, put(&"a".repeat(size)));
        sim.run_for(secs(2));

        let mut holders = sim.nodes();
        holders.retain(|node| sim.disk_usage(*node).iter().any(|(_, bytes)| *bytes > size));
        assert_eq!(holders.len(), 3);
    });
}

#[test]
fn a_late_copy_does_not_bring_back_a_deleted_value() {
    let entry = |counter, id, value| Entry {
        version: Version { counter, id },
        value,
    };
    let mut disk = Disk::new();

    // The counter decides, although the older write has the higher id.
    copies::save_if_newer(&mut disk, "x", &entry(2, call_id(1), None));
    copies::save_if_newer(&mut disk, "x", &entry(1, call_id(2), Some("a".into())));
    assert_eq!(copies::load(&disk, "x").value, None);
}
