//! Scripts in which calls get ahead of one that is waiting. Each follows another script.

use simulator::{Pending, Random, Simulation, ms};

use crate::api::{Request, Step};
use crate::later_milestones::scripts::lose_one_step;
use crate::{CLIENTS, Database};

/// The requests of the script before have lower numbers.
const FIRST_NUMBER: u64 = 100;

/// Returns keys that no earlier script has used. Which of them share a shard varies.
fn new_keys<const N: usize>(random: &mut Random) -> [String; N] {
    let first = random.below(1_000);
    std::array::from_fn(|index| format!("s{}", first + 37 * index as u64))
}

fn add_one(client: u64, number: u64, keys: &[&String]) -> Request {
    let steps = keys.iter().map(|key| Step::Increment((*key).clone(), 1));
    Request::Transaction((client, FIRST_NUMBER + number), steps.collect())
}

/// Only one node is called, so the contract does not extend the time of a call that keeps losing.
pub fn call_during_steady_transfers(sim: &mut Simulation<Database>) {
    const TRANSFERS: u64 = 16;
    /// The client that makes the other calls.
    const OTHER: usize = CLIENTS - 1;

    let mut random = sim.random();
    let node = *random.pick(&sim.nodes());
    let [a, b, c, d] = &new_keys(&mut random);
    // Two busy pairs of keys may never be free at the same time.
    let (pairs, clients, period) = if random.chance(0.3) {
        ([[a, b], [c, d]], 4, 1)
    } else {
        ([[a, b]; 2], random.within(3..6), random.within(4..21))
    };

    let mut latest: [Option<Pending>; CLIENTS] = [None; CLIENTS];
    let is_waiting = |sim: &Simulation<Database>, call: Option<Pending>| {
        call.is_some_and(|call| sim.response(call).is_none())
    };

    // The transfers go on for as long as a call from the beginning still waits.
    let mut watched = latest;
    for number in 0.. {
        if number <= TRANSFERS {
            watched = latest;
        } else if !watched.iter().any(|call| is_waiting(sim, *call)) {
            break;
        }

        let client = number % clients;
        if !is_waiting(sim, latest[client as usize]) {
            let request = add_one(client, number, &pairs[client as usize % 2]);
            latest[client as usize] = Some(sim.request(node, request));
        }

        let offset = random.below(period);
        sim.run_for(ms(offset));
        if (clients..TRANSFERS).contains(&number) && !is_waiting(sim, latest[OTHER]) {
            let key = *random.pick(&pairs[0]);
            let request = match random.below(2) {
                _ if pairs[0] != pairs[1] => add_one(OTHER as u64, number, &[a, c]),
                0 => Request::Get(key.clone()),
                _ => Request::Put(key.clone(), "0".to_owned()),
            };
            latest[OTHER] = Some(sim.request(node, request));
        }
        sim.run_for(ms(period - offset));

        // Once per second, this fails if a call has missed its deadline.
        if number * period % 1_000 < period {
            sim.check_promises();
        }
    }
    sim.await_answers();
}

/// A transaction loses some messages. Before it resends them, later calls write its keys, or others.
pub fn overtake_a_transaction(sim: &mut Simulation<Database>) {
    let mut random = sim.random();
    let nodes = sim.nodes();
    let keys: [String; 9] = new_keys(&mut random);
    let (own, others) = keys.split_at(3);
    sim.run_for(ms(500));

    let steps = own.iter().map(|key| match random.below(2) {
        0 => Step::Get(key.clone()),
        _ => Step::Increment(key.clone(), 1),
    });
    let request = Request::Transaction((0, FIRST_NUMBER), steps.collect());
    sim.request(*random.pick(&nodes), request);
    lose_one_step(sim, &mut random, 10);

    for (client, keys) in [3, 5].into_iter().zip(others.chunks(3)) {
        let unrelated = add_one(client, 0, &Vec::from_iter(keys));
        sim.request(*random.pick(&nodes), unrelated);
    }
    let mut written = own.to_vec();
    random.shuffle(&mut written);
    for key in written {
        let put = sim.request(*random.pick(&nodes), Request::Put(key, "10".to_owned()));
        let _ = sim.run_until(|sim| sim.response(put).is_some(), ms(25));
        sim.run_for(ms(1));
    }
    sim.await_answers();

    let read = own.iter().cloned().map(Step::Get).collect();
    sim.request(nodes[0], Request::Transaction((4, FIRST_NUMBER), read));
    sim.await_answers();
}
