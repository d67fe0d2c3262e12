//! Retries that come after more time, clients and calls than a design is likely to remember.

use simulator::{NodeId, Random, Simulation, Workload, secs};

use super::scripts::random_key;
use crate::Database;
use crate::api::Request;
use crate::specification::{call, key_of, read_written_keys};

/// The contract limits none of these, so each is just above the round numbers that a design might
/// choose: an hour, 256 receipts for one key, and 1,024 in all.
const SECONDS_OF_SILENCE: u64 = 3_600;
const CLIENTS_OF_ONE_KEY: usize = 256;
pub const ALL_CLIENTS: usize = 1_024;

/// Sends the first client's request, but only in a scenario's long runs, which have
/// `many_operations(ALL_CLIENTS)`. One such run is enough, and chance could not promise one.
pub fn first_request(w: &mut Workload<Request>) {
    if w.size() == ALL_CLIENTS {
        let key = random_key(w.random());
        w.ask(0, NodeId::new(0), Request::Increment((1, 1), key, 1));
    }
}

/// Follows [`first_request`]. Each client sends one request, so none of them may expire.
pub fn retry_after_many_clients(sim: &mut Simulation<Database>) {
    let mut random = sim.random();
    let mut requests = Vec::from_iter(sim.calls().map(|(_, request, _)| request.clone()));
    let key = key_of(&requests[0]).to_owned();

    sim.run_for(secs(SECONDS_OF_SILENCE + random.within(60..120)));
    for clients in [1, CLIENTS_OF_ONE_KEY, ALL_CLIENTS] {
        let has_one_key = clients <= CLIENTS_OF_ONE_KEY;
        for _ in requests.len()..clients + random.within(1..10) as usize {
            // These ids differ only in their upper half.
            let client = 1 + ((requests.len() as u64) << 32);
            let key = if has_one_key {
                key.clone()
            } else {
                format!("other{}", random.below(100))
            };
            let request = Request::Increment((client, 1), key, 1);
            call(sim, *random.pick(&sim.nodes()), request.clone());
            requests.push(request);
        }
        retry_some(sim, &mut random, &requests);
    }
}

/// A full table may drop its oldest receipt, its newest, or any other.
fn retry_some(sim: &mut Simulation<Database>, random: &mut Random, requests: &[Request]) {
    let ends = requests.first().into_iter().chain(requests.last());
    let others = [(); 2].map(|()| random.pick(requests));
    for request in ends.chain(others) {
        call(sim, *random.pick(&sim.nodes()), request.clone());
    }
    read_written_keys(sim, *random.pick(&sim.nodes()));
}
