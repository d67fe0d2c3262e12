//! Calls among nine nodes find a key locked, because a partition has stalled its transaction.

use simulator::{NodeId, Random, Simulation, ms, secs};

use super::clients::{CLIENTS, read_with_latest_token};
use super::scripts::{
    DESPITE_ONE_FAILURE, between_steps, call_in_isolation, key_and_holders, random_key,
    token_is_served,
};
use crate::Database;
use crate::api::{Request, Step};
use crate::specification::{call, read_written_keys};

type Sim = Simulation<Database>;

fn all_but(sim: &Sim, nodes: &[NodeId]) -> Vec<NodeId> {
    Vec::from_iter(sim.nodes().into_iter().filter(|node| !nodes.contains(node)))
}

/// Returns a key that may sort before or after this one, and may be on any shard.
fn other_key(random: &mut Random) -> String {
    format!("{}{}", random.pick(&["a", "z"]), random_key(random))
}

fn put_both(client: u64, number: u64, keys: [&String; 2]) -> Request {
    let steps = keys.map(|key| Step::Put(key.clone(), format!("{client}.{number}")));
    Request::Transaction((client, number), steps.to_vec())
}

/// Starts a transaction, and cuts a key's holders off from the rest at any of its steps.
fn stall_a_transaction(sim: &mut Sim, random: &mut Random, keys: [&String; 2], holders: &[NodeId]) {
    let called = *random.pick(&sim.nodes());

    // The first transaction shows how long this design takes.
    let start = sim.now();
    call(sim, called, put_both(0, 1, keys));
    let millis = sim.now().since(start).as_millis() as u64;
    sim.run_for(ms(50));

    sim.request(called, put_both(0, 2, keys));
    sim.run_for(between_steps(random, millis + 1));
    sim.partition(holders, &all_but(sim, holders));
}

/// A session write may have to wait. One holder sees it arrive, but not take effect, and then gets
/// its token.
pub fn write_behind_a_lock(sim: &mut Sim) {
    let mut random = sim.random();
    let (key, holders @ [behind, writer, _]) = key_and_holders(sim, &mut random);
    let other = other_key(&mut random);
    stall_a_transaction(sim, &mut random, [&key, &other], &holders);

    let value = random.chance(0.7).then(|| "new".to_owned());
    sim.request(writer, Request::SessionWrite(key.clone(), value));
    sim.run_for(ms(random.within(1..800)));

    sim.mend();
    sim.isolate(behind);
    sim.await_answers();
    let read = read_with_latest_token(key);
    if random.chance(0.3) {
        let node = *random.pick(&sim.others(behind));
        token_is_served(sim, node, read.clone(), DESPITE_ONE_FAILURE);
    }
    call_in_isolation(sim, behind, read);
}

/// The transaction may have taken effect elsewhere. The holders restart, and are asked for the key
/// while they recover its lock.
pub fn read_behind_a_lock(sim: &mut Sim) {
    let mut random = sim.random();
    let (key, holders) = key_and_holders(sim, &mut random);
    let other = other_key(&mut random);
    stall_a_transaction(sim, &mut random, [&key, &other], &holders);

    let outsider = *random.pick(&all_but(sim, &holders));
    let _ = sim.ask(outsider, Request::Get(other), ms(50));
    // If a read ignores the lock even without a restart, the story should have none.
    sim.run_for(ms(1));
    let _ = sim.ask(holders[0], Request::Get(key.clone()), ms(20));
    sim.check_promises();

    restart_on_slow_links(sim, &mut random, &holders);
    let reads = holders.map(|node| {
        sim.run_for(between_steps(&mut random, 50));
        sim.request(node, Request::Get(key.clone()))
    });

    // A story should end at the wrong response.
    let is_answered = |sim: &Sim| reads.iter().any(|read| sim.response(*read).is_some());
    let _ = sim.run_until(is_answered, secs(2));
    sim.check_promises();
    sim.run_for(ms(500));
    sim.recover();
}

/// Transactions line up for one key, whose holders cannot respond to them. The holders restart, and
/// get the same requests again while they recover.
pub fn line_up_behind_a_lock(sim: &mut Sim) {
    let mut random = sim.random();
    let (key, holders) = key_and_holders(sim, &mut random);
    let outsiders = all_but(sim, &holders);
    sim.run_for(ms(500));

    sim.cut(&holders, &outsiders);
    for client in 0..random.within(3..CLIENTS + 1) {
        let transaction = put_both(client, 1, [&key, &other_key(&mut random)]);
        sim.request(*random.pick(&outsiders), transaction);
    }
    sim.run_for(ms(random.within(5..300)));
    restart_on_slow_links(sim, &mut random, &holders);
    sim.run_for(secs(2));

    // As the transactions get their turns, only some of the responses reach them.
    for _ in 0..10 {
        sim.mend();
        let patience = ms(random.within(20..100));
        if sim
            .run_until(|sim| sim.waiting().is_empty(), patience)
            .is_ok()
        {
            break;
        }
        sim.cut(&holders, &outsiders);
        sim.run_for(ms(random.within(50..200)));
    }
    sim.heal();
    sim.await_answers();
    read_written_keys(sim, outsiders[0]);
}

/// Slow links stretch the time in which a node has recovered only a part of its state.
fn restart_on_slow_links(sim: &mut Sim, random: &mut Random, nodes: &[NodeId]) {
    let extra = ms(random.within(20..70));
    for &from in nodes {
        for &to in nodes.iter().filter(|to| **to != from) {
            sim.delay(from, to, extra);
        }
        sim.reboot(from);
    }
}
