//! The costs that the debriefs of all milestones compare.

use simulator::{Cost, Scenario, Simulation, secs, specification};

use crate::Database;
use crate::api::{Request, Response};

type Figures = Vec<(&'static str, f64)>;

#[track_caller]
pub fn cluster(nodes: usize) -> Scenario<Database> {
    specification(|_| Database::default())
        .nodes(nodes)
        .max_events_per_second(4_000 * nodes as u32)
        .scenario()
}

fn write(number: u64) -> Request {
    Request::Put(format!("k{number}"), "1".to_owned())
}

fn read(number: u64) -> Request {
    Request::Get(format!("k{number}"))
}

fn is_success(response: &Response) -> bool {
    *response != Response::Value(None)
}

pub fn of_calls(sim: &mut Simulation<Database>) -> Figures {
    // Elections at the start are not a cost of the calls.
    sim.run_for(secs(2));

    // Calls can be cheaper at some nodes, such as a leader, so every node gets its turn.
    let [writes, reads] = [write, read].map(|request| {
        let nodes = sim.nodes().into_iter();
        Vec::from_iter(nodes.map(|node| sim.cost_per_call(node, request, is_success)))
    });
    let mean = |costs: &[Cost], figure: fn(&Cost) -> f64| {
        costs.iter().map(figure).sum::<f64>() / costs.len() as f64
    };

    vec![
        ("messages per write", mean(&writes, |cost| cost.messages)),
        ("messages per read", mean(&reads, |cost| cost.messages)),
        ("ms per 10 reads", 10.0 * mean(&reads, |cost| cost.millis)),
        ("syncs per write", mean(&writes, |cost| cost.syncs)),
    ]
}

pub fn of_calls_and_failures(sim: &mut Simulation<Database>) -> Figures {
    let mut figures = of_calls(sim);

    let mut longest: f64 = 0.0;
    for node in sim.nodes() {
        let start = sim.now();
        sim.crash(node);
        sim.complete(sim.others(node)[0], [write(0)], is_success);
        longest = longest.max(sim.now().since(start).as_secs_f64() * 1_000.0);
        sim.restart(node);
        sim.run_for(secs(1));
    }

    figures.push(("ms after a crash", longest));
    figures
}
