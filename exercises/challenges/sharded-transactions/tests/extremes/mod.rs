//! Scripts with long transactions, long series of transactions, and the slowest network.

use sharded_transactions::api::{GAP, GATEWAYS, Key, PROMPTLY, Step, Transaction};
use simulator::{NodeId, Random, ms};

use super::clients::{Reach, Source, any_gateways};
use super::promises::{DELAY, PATIENCE, Sim, all_were_answered, commits, power_cut};

/// The values of these scripts are above all others in a run.
const FIRST_VALUE: u64 = 100_000;

/// Chooses this share of the runs, independently of all other draws and variants.
pub fn is_chosen(sim: &Sim, share: f64) -> bool {
    Random::from_seed(!sim.random().below(u64::MAX)).chance(share)
}

/// Sends a transaction with up to 300 steps to a calm store.
pub fn a_long_transaction(sim: &mut Sim, reach: Reach) {
    let random = &mut sim.random();
    let keys = match reach {
        Reach::OneShard => *random.pick(&["a", "abcdefghijkl"]),
        Reach::ManyShards => *random.pick(&["amx", "abcdefghijklmnopqrstuvwxyz"]),
    };
    let keys = Vec::from_iter(keys.chars());
    let mut source = Source::on(Vec::new(), reach, FIRST_VALUE);

    let mut steps = Vec::new();
    for _ in 0..*random.pick(&[20, 80, 300, 300]) {
        let key = *random.pick(&keys);
        steps.push(if random.chance(0.1) {
            Step::Read(key)
        } else {
            source.append(key)
        });
    }
    let when = "with the store healthy and no competition";
    commits(sim, *random.pick(&GATEWAYS), Transaction { steps }, when);
    sim.run_for(GAP);
}

/// Sends a few transactions while every message is late, by up to the longest delay.
pub fn every_message_is_late(sim: &mut Sim, reach: Reach) {
    let random = &mut sim.random();
    let delay = *random.pick(&[DELAY / 2, DELAY, DELAY]);
    for from in sim.nodes() {
        for to in sim.others(from) {
            sim.delay(from, to, delay);
        }
    }

    let mut source = Source::on(Source::new(random, reach).keys, reach, FIRST_VALUE);
    let mut calls = Vec::new();
    for _ in 0..random.within(1..4) {
        calls.push(sim.request(*random.pick(&GATEWAYS), source.any(random)));
    }
    let are_answered = |sim: &Sim| calls.iter().all(|call| sim.response(*call).is_some());
    let _ = sim.run_until(are_answered, PATIENCE);
    all_were_answered(sim);
    sim.recover();
}

/// Returns the keys of transactions that share no key, and the keys of a series on their shards.
fn divide_the_keys(reach: Reach) -> (Vec<Vec<Key>>, Vec<Key>) {
    let (firsts, seconds) = ("abdefghijkl".chars(), "npqrstuvwxy".chars());
    match reach {
        Reach::OneShard => (firsts.map(|key| vec![key]).collect(), vec!['c']),
        Reach::ManyShards => {
            let pairs = firsts.zip(seconds).map(|(one, other)| vec![one, other]);
            (pairs.collect(), vec!['c', 'o', 'z'])
        }
    }
}

/// Sends an append to each group of keys, one after the other, and then loses the gateway. Each of
/// the transactions is then at another step.
fn strand(
    sim: &mut Sim,
    random: &mut Random,
    source: &mut Source,
    lost: NodeId,
    groups: &[Vec<Key>],
) {
    let gap = ms(*random.pick(&[1, 1, 1, 3]));
    for keys in groups {
        let steps = keys.iter().map(|key| source.append(*key)).collect();
        sim.request(lost, Transaction { steps });
        sim.run_for(gap);
    }

    if random.chance(0.3) {
        sim.pause(lost);
    } else {
        sim.isolate(lost);
    }
}

/// A gateway is away while the other one commits a steady series. The series outlasts the recovery,
/// and may push the stranded transactions out of every table of recent ones.
pub fn a_series_passes_a_lost_gateway(sim: &mut Sim, reach: Reach) {
    let random = &mut sim.random();
    let [lost, other] = any_gateways(random);
    let (groups, keys) = divide_the_keys(reach);
    let mut source = Source::on(keys, reach, FIRST_VALUE);
    strand(sim, random, &mut source, lost, &groups);

    let when = format!(
        "although {} is away, which it does not need",
        sim.name(lost)
    );
    for _ in 0..*random.pick(&[60, 600, 600]) {
        commits(sim, other, source.append_to_all(random), &when);
        sim.run_for(GAP);
    }

    // Only stage 3, whose transactions span shards, frees the keys of a lost gateway.
    if reach == Reach::ManyShards && random.chance(0.7) {
        for keys in &groups {
            let steps = keys.iter().copied().map(Step::Read).collect();
            sim.request(other, Transaction { steps });
        }
        let due = sim.now() + PROMPTLY;
        while sim.now() <= due {
            commits(sim, other, source.append_to_all(random), &when);
            sim.run_for(GAP);
        }
    }
    if random.chance(0.3) {
        power_cut(sim);
    }
    sim.recover();
}
