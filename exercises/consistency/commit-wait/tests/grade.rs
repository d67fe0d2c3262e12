//! How commit-wait is graded. The suite sees only requests and responses, so any design that keeps the promises passes.
//!
//! A read needs a timestamp that a `Put` has returned, so no workload that is drawn in advance has reads.

mod clients;
mod promises;

use std::time::Duration;

use commit_wait::Shard;
use commit_wait::api::{DEADLINE, MOST_CALLS, Request, SKEW};
use simulator::{
    Deadline, Faults, Generator, NodeId, Scenario, Simulation, Specification, Workload, ms,
    specification,
};

use clients::{Clients, script, timestamp};

const TICK: Duration = Duration::from_micros(1);
const TWO_DAYS: Duration = Duration::from_secs(2 * 24 * 60 * 60);
/// One key of each shard.
const KEYS: [char; 3] = ['x', 'y', 'z'];
/// Two keys of one shard.
const NEIGHBORS: [char; 2] = ['x', 'u'];
/// Two keys of each shard.
const MORE_KEYS: [char; 6] = ['x', 'y', 'z', 'u', 'v', 'w'];
const CALM_KEYS: [char; 5] = ['x', 'x', 'u', 'y', 'z'];

fn shard_of(key: char) -> NodeId {
    NodeId::new(key as usize % 3)
}

fn contract() -> Specification<Shard> {
    specification(Shard::new)
        .names(&["s0", "s1", "s2"])
        .requests(|g| Some(Request::Put(key(g), g.value())))
        .reads(read)
        .clients(MOST_CALLS as usize)
        .max_requests(2_000)
        .faults(skewed().partitions(1).one_way_partitions(1))
        .safety(|sim| promises::judge(&sim.history()))
        .deadline(Deadline::new("every call is answered within 25 ms", DEADLINE).despite_faults())
        .eventually(Duration::ZERO, script(react_to_answers))
}

/// A call can begin in the microsecond of an answer, or days later. Generated requests do neither.
fn react_to_answers(clients: &mut Clients<'_>) {
    let keys = clients.two_keys();
    match clients.random.below(20) {
        // This is rare, because waiting is costly if shards talk.
        0 => {
            clients.idle(TWO_DAYS);
            for key in KEYS {
                clients.put(key);
            }
            clients.rest();
            clients.look_back(&KEYS, 4);
        }
        1..3 => clients.live_on(keys),
        3..6 => clients.overtake(keys),
        6..11 => clients.tie(NEIGHBORS, Duration::ZERO),
        11..13 => clients.tie(keys, SKEW - TICK),
        _ => clients.burst(keys, 4),
    }
}

/// A key of the shard that gets the request. The first ones are letters.
fn key(g: &mut Generator<Shard>) -> char {
    let of_first_shard = match (g.key().saturating_sub(1) % 10_000) as u32 {
        number @ ..8 => u32::from('x') - 3 * number,
        number => 0xF_0000 + 3 * number,
    };
    char::from_u32(of_first_shard + g.node().index() as u32).expect("this is not a surrogate")
}

/// A read, often of a key that was written, and mostly as of one of the latest timestamps.
fn read(g: &mut Generator<Shard>) -> Option<Request> {
    let any = g.number() as u64 + 1;
    let oldest = *g.random().pick(&[1, 1, 3, any]);
    let age = g.random().below(oldest) as usize;
    let known = g.responses().rev().filter_map(|it| timestamp(*it));
    let at = known.take(age + 1).last()?;
    match g.retry() {
        Some(&Request::Put(key, _)) if shard_of(key) == g.node() => Some(Request::ReadAt(key, at)),
        _ => Some(Request::ReadAt(key(g), at)),
    }
}

/// Without a workload of its own, a scenario is a script that varies from seed to seed.
fn shards() -> Scenario<Shard> {
    contract()
        .scenario()
        .operation_is_a("write")
        .spacing(Duration::ZERO)
        .workload(|_| ())
        .schedules(0)
}

fn skewed() -> Faults {
    Faults::none().skew(SKEW - TICK)
}

/// One client writes, and leaves time between its calls. In some runs, values repeat.
fn calm_writes(w: &mut Workload<Request>) {
    let values_repeat = w.random().chance(0.3);
    for number in 1..=w.size() as u64 {
        let key = *w.random().pick(&CALM_KEYS);
        let value = if values_repeat {
            *w.random().pick(&[0, u64::MAX])
        } else {
            number
        };
        w.ask(0, shard_of(key), Request::Put(key, value));
        w.wait(DEADLINE + ms(5));
    }
}

#[test]
fn a_read_finds_the_version_of_its_timestamp() {
    shards()
        .promise("ReadAt returns the newest version up to its timestamp")
        .workload(calm_writes)
        .operations(2, 8)
        .seeds(300)
        .check(script(|clients| clients.look_back(&CALM_KEYS, 4)));
}

#[test]
fn simultaneous_writes_get_timestamps_of_their_own() {
    shards()
        .promise("simultaneous Puts of a key get different timestamps")
        .workload(|w| {
            let values_repeat = w.random().chance(0.2);
            for client in 0..w.size() {
                let key = *w.random().pick(&['x', 'x', 'x', 'u']);
                let value = if values_repeat { 1 } else { 1 + client as u64 };
                w.ask(client, shard_of(key), Request::Put(key, value));
            }
        })
        .operations(2, 8)
        .many_operations(MOST_CALLS as usize)
        .seeds(200)
        .check(script(|clients| clients.look_back(&['x', 'u'], 3)));
}

#[test]
fn old_versions_stay_and_timestamps_keep_up() {
    shards()
        .promise("old versions stay readable, and timestamps stay near the true time")
        .seeds(70)
        .check(script(|clients| {
            let first = clients.put('x');
            let first = clients.finish(first);
            if clients.variants.chance(0.5) {
                // The first version is then not only old, but was also replaced long ago.
                let second = clients.put('x');
                clients.finish(second);
            }
            clients.idle(TWO_DAYS);
            if clients.variants.chance(0.15) {
                clients.write_thousands();
                clients.rest();
                if let Some(first) = first {
                    clients.read('x', first);
                }
                return clients.look_back(&['x'], 20);
            }

            let writes = *clients.random.pick(&[1, 1, 12, 12, 12, 1_100]);
            for number in 0..writes {
                let other = char::from(b'a' + clients.random.below(26) as u8);
                clients.put(if number % 16 < 12 { 'x' } else { other });
                // A longer run could exceed the simulator's limit on events, if the shards talk all the time.
                clients.sim.run_for(ms(if writes > 12 { 1 } else { 30 }));
            }
            clients.rest();
            if let Some(first) = first {
                clients.read('x', first);
            }
            clients.look_back(&MORE_KEYS, writes / 12);
        }));
}

#[test]
fn a_later_write_gets_a_larger_timestamp() {
    shards()
        .promise("a Put that begins after another's answer gets a larger timestamp")
        .faults(skewed())
        .workload(|w| {
            for client in 0..w.size() {
                let key = *w.random().pick(&KEYS);
                w.ask(client, shard_of(key), Request::Put(key, 1 + client as u64));
                // The shortest gap is less than a message takes.
                let gap = ms(1 + w.random().below(12));
                let gap = *w.random().pick(&[ms(1) / 2, gap]);
                w.wait(gap);
            }
        })
        .operations(2, 8)
        .seeds(1_500)
        .check(script(|_| ()));
}

#[test]
fn the_answer_to_a_read_never_changes() {
    shards()
        .promise("the answer for a key and a timestamp never changes")
        .faults(skewed())
        .seeds(3_000)
        .check(script(|clients| {
            let (keys, calls) = (clients.two_keys(), clients.random.within(3..5));
            if clients.variants.chance(0.15) {
                clients.overtake(keys);
            } else {
                clients.race(&keys, calls, |_| ());
            }
        }));
}

#[test]
fn a_shard_that_is_cut_off_keeps_every_promise() {
    shards()
        .promise("every promise holds, even during a partition")
        .faults(skewed())
        .seeds(2_000)
        .check(script(|clients| {
            clients.change_the_network();
            if clients.random.chance(0.05) {
                clients.idle(TWO_DAYS);
            }
            let (keys, calls) = (clients.two_keys(), clients.random.within(2..5));
            clients.race(&keys, calls, Clients::sometimes_change_the_network);
        }));
}

#[test]
fn every_promise_holds_for_hours() {
    shards()
        .promise("every promise holds, however long a partition lasts")
        .faults(skewed())
        .seeds(1_500)
        .check(script(|clients| {
            let keys = clients.two_keys();
            clients.change_the_network();
            clients.live_on(keys);
        }));
}

#[test]
fn every_promise_holds_at_the_largest_skew() {
    shards()
        .promise("every promise holds, even if one clock is 9.999 ms ahead")
        .seeds(600)
        .check(script(|clients| {
            let mut keys = clients.two_keys();
            let is_rough = clients.random.chance(0.3);
            if clients.random.chance(0.3) {
                clients.change_the_network();
            }
            clients.drift(&keys[..1], &[]);
            if clients.variants.chance(0.1) {
                // A short run on a slow clock, for a short story.
                return clients.drift(&[], &keys[..1]);
            }
            if is_rough {
                // What the shards may have learned about each other's clocks goes out of date.
                let calls = clients.random.within(4..30);
                clients.race(&MORE_KEYS, calls, Clients::sometimes_change_the_network);
                clients.rest();
                keys.reverse();
                clients.drift(&keys[..1], &keys[1..]);
            }
            clients.sometimes_change_the_network();
            let most = if is_rough { MOST_CALLS - 2 } else { 3 };
            match *clients.random.pick(&[0, 1, 2, most]) {
                0 => clients.race(&keys, 4, Clients::sometimes_change_the_network),
                writes => clients.burst(keys, writes),
            }
        }));
}

#[test]
fn every_promise_holds_when_timestamps_tie() {
    shards()
        .promise("every promise holds, even if two keys get the same timestamp")
        .seeds(2_000)
        .check(script(|clients| {
            let keys = clients.two_keys();
            clients.sometimes_change_the_network();
            match clients.random.below(3) {
                0 => clients.tie(NEIGHBORS, Duration::ZERO),
                1 => clients.tie(keys, Duration::ZERO),
                _ => {
                    clients.drift(&keys[..1], &[]);
                    clients.tie(keys, SKEW - TICK);
                }
            }
        }));
}

#[test]
fn every_promise_holds_during_bursts_of_calls() {
    shards()
        .promise("every promise holds, even if calls are microseconds apart")
        .seeds(5_000)
        .check(script(|clients| {
            let keys = clients.two_keys();
            let keys = *clients.random.pick(&[keys, keys, keys, NEIGHBORS]);
            match clients.random.below(10) {
                0..6 => clients.drift(&keys[..1], &[]),
                6..8 => clients.drift(&keys[1..], &[]),
                _ => {}
            }
            // A design with messages takes other paths through its code during a partition.
            if clients.random.chance(0.5) {
                clients.change_the_network();
            }
            if clients.variants.chance(0.02) {
                // Up to four writes are in progress, too.
                let reads = *clients.random.pick(&[10, 40, MOST_CALLS - 4]);
                clients.overtake_with_reads(keys, reads);
            } else if clients.random.chance(0.2) {
                clients.stream(keys);
            } else {
                clients.crowd(keys);
            }
        }));
}

/// In `play`, a reader can send a key to any shard, which the contract does not allow.
fn keys_stay_on_their_shards(sim: &Simulation<Shard>) -> bool {
    sim.calls()
        .all(|(node, Request::Put(key, _) | Request::ReadAt(key, _), _)| shard_of(*key) == node)
}

#[test]
fn every_promise_holds_whatever_goes_wrong() {
    contract()
        .assuming(|sim| promises::reads_are_valid(&sim.history()) && keys_stay_on_their_shards(sim))
        .standard()
        .extended_search(12_000_000)
        .seeds(700)
        .schedules(0)
        .check(Simulation::recover);
}
