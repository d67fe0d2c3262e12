//! Three probes behind one interface, either simulated or as real processes.

use std::io::Write;

use live::resp::Client;
use simulator::{NodeId, Simulation, scenario, secs};

use crate::probe::Database;
use crate::probe::api::{Request, Response};
use crate::support::{FOREVER, Run, live, root};

/// How often an experiment may time out, as it can on a busy machine.
const ATTEMPTS: usize = 5;

pub trait Cluster {
    /// Runs an experiment at a node, and returns its result.
    fn ask(&mut self, node: usize, experiment: &str) -> String;

    /// Crashes a node, which loses its unsynced writes, and starts it again.
    fn crash_and_restart(&mut self, node: usize);

    fn cut_off(&mut self, node: usize);
}

pub fn in_the_simulator(test: fn(&mut dyn Cluster)) {
    scenario(|_| Database::default())
        .nodes(3)
        .seeds(1)
        .check(move |sim| test(sim));
}

pub fn on_a_real_network(test: fn(&mut dyn Cluster)) {
    let probe = root().join("checker/live/tests/guarantees/probe.rs");
    test(&mut Processes {
        run: Run::start(live("database").arg("--code").arg(probe)),
        clients: Default::default(),
    });
}

impl Cluster for Simulation<Database> {
    fn ask(&mut self, node: usize, experiment: &str) -> String {
        let request = Request::Get(experiment.to_owned());
        match Simulation::ask(self, NodeId::new(node), request, secs(1)) {
            Ok(Response::Value(Some(result))) => result,
            other => panic!("`{experiment}` returned {other:?}"),
        }
    }

    fn crash_and_restart(&mut self, node: usize) {
        self.crash_losing_unsynced(NodeId::new(node));
        self.restart(NodeId::new(node));
    }

    fn cut_off(&mut self, node: usize) {
        self.isolate(NodeId::new(node));
    }
}

struct Processes {
    run: Run,
    clients: [Option<Client>; 3],
}

impl Processes {
    fn press(&mut self, keys: &str, expected: &str) {
        let input = self.run.supervisor.0.stdin.as_mut().unwrap();
        input.write_all(keys.as_bytes()).unwrap();
        self.run.expect(expected);
    }
}

impl Cluster for Processes {
    fn ask(&mut self, node: usize, experiment: &str) -> String {
        let address = ([127, 0, 0, 1], self.run.port + node as u16).into();
        let client =
            self.clients[node].get_or_insert_with(|| Client::connect(address, FOREVER).unwrap());

        (0..ATTEMPTS)
            .map(|_| client.ask(&["GET", experiment]).unwrap())
            .find(|reply| !reply.starts_with("-TIMEOUT") && !reply.starts_with("-BUSY"))
            .unwrap_or_else(|| panic!("`{experiment}` got no response"))
    }

    fn crash_and_restart(&mut self, node: usize) {
        self.clients[node] = None;
        self.press(&format!("{node}kr"), &format!("n{node} is up"));
    }

    fn cut_off(&mut self, node: usize) {
        self.press(&format!("{node}c"), "is cut off");
    }
}
