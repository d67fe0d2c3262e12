//! How primary-backup is graded. The suite sees what clients ask and what nodes answer, never a message between nodes, so
//! any design that keeps the promises passes.

use std::collections::BTreeSet;
use std::time::Duration;

use primary_backup::api::{Request, Response};
use primary_backup::{PRIMARY, Replica};
use simulator::{
    Detours, Faults, NodeId, Random, Scenario, Simulation, Time, Workload, ms, scenario, secs,
};

const BACKUPS: [NodeId; 2] = [NodeId::new(1), NodeId::new(2)];
/// Backups first: they are the nodes that lag behind, and a story ends at the first stale copy.
const NODES: [NodeId; 3] = [BACKUPS[0], BACKUPS[1], PRIMARY];

/// How many operations a long run has.
const MANY: usize = 300;
/// Names that a node may give to its notes about a value, and characters that it may put between the name and the key.
const NAMES: [&str; 5] = ["number", "version", "value", "key", "n"];
const MARKS: [&str; 6] = [".", ":", "/", "-", "_", " of "];

fn replicas() -> Scenario<Replica> {
    assert_eq!(PRIMARY, NodeId::new(0));
    scenario(Replica::new)
        .client_patience(secs(20))
        // The workloads say how far apart operations are.
        .spacing(Duration::ZERO)
        .witness("a write was acknowledged", |sim| {
            writes(sim).iter().any(|write| write.acknowledged.is_some())
        })
}

/// Two clients that write to the primary, each under a key of its own, and read from any node. A client waits for each
/// answer, so there is never more than one unanswered write to a key.
fn each_its_own_key(w: &mut Workload<Request>) {
    reads_and_writes(w, ms(10), |client, _| ["x", "y"][client].to_owned());
}

/// Two clients that write to the primary, mostly under the same key, and read from any node.
fn all_the_same_keys(w: &mut Workload<Request>) {
    reads_and_writes(w, ms(60), |_, random| {
        random.pick(&["x", "x", "x", "y"]).to_string()
    });
}

/// The same, but a long run has many clients and many keys, including keys that a node might use for its own notes.
fn few_or_many_keys(w: &mut Workload<Request>) {
    match w.size() {
        MANY => reads_and_writes(w, ms(2), |_, random| {
            let (name, mark) = (random.pick(&NAMES), random.pick(&MARKS));
            match random.below(3) {
                0 => random
                    .pick(&["", " ", "x", "X", "x ", "1", "01", "10"])
                    .to_string(),
                1 => format!("x{mark}{name}"),
                _ => format!("{name}{mark}x"),
            }
        }),
        _ => all_the_same_keys(w),
    }
}

/// Operations up to `apart` from each other, or at the same time.
fn reads_and_writes(
    w: &mut Workload<Request>,
    apart: Duration,
    key: impl Fn(usize, &mut Random) -> String,
) {
    let clients = if w.size() == MANY { 12 } else { 2 };
    for (number, value) in values(w).into_iter().enumerate() {
        let client = number % clients;
        let key = key(client, w.random());
        if number == 0 || w.random().chance(0.7) {
            w.ask(client, PRIMARY, Request::Put { key, value });
        } else {
            let node = *w.random().pick(&NODES);
            w.ask(client, node, Request::Get { key });
        }
        if w.random().chance(0.8) {
            let gap = w.random().below(apart.as_micros() as u64);
            w.wait(Duration::from_micros(gap));
        }
    }
}

/// In about half of the runs, no value is written twice, so a value shows which write it came from. Later values are not
/// always larger, so the size of a value shows nothing. In the other runs, values often repeat.
fn values(w: &mut Workload<Request>) -> Vec<u64> {
    let size = w.size() as u64;
    let mut values: Vec<u64> = (1..=size).collect();
    w.random().shuffle(&mut values);
    if (3..MANY as u64).contains(&size) && w.random().chance(0.5) {
        let few = [0, *w.random().pick(&[1, u64::MAX])];
        values.fill_with(|| *w.random().pick(&few));
    }
    values
}

/// A write, as its client saw it.
struct Write {
    key: String,
    value: u64,
    called: Time,
    acknowledged: Option<Time>,
}

/// All writes, in the order in which the primary received them.
fn writes(sim: &Simulation<Replica>) -> Vec<Write> {
    let history = sim.history();
    let write = |call: &simulator::history::CallRecord<Request, Response>| match &call.request {
        Request::Put { key, value } => Some(Write {
            key: key.clone(),
            value: *value,
            called: call.called,
            acknowledged: call.outcome.answered_at(),
        }),
        Request::Get { .. } => None,
    };
    history.calls().filter_map(write).collect()
}

/// The value in `node`'s answer.
fn value(node: NodeId, response: Response) -> Option<u64> {
    match response {
        Response::Value(value) => Some(value),
        Response::Nothing => None,
        Response::Stored => panic!(
            "Expected {node} to answer a `Get` with a value or `Nothing`; it answered with `Stored`."
        ),
    }
}

/// What `node` has under `key` now, unless it is down or crashes before it answers.
fn read(sim: &mut Simulation<Replica>, node: NodeId, key: &str) -> Option<Option<u64>> {
    let get = Request::Get {
        key: key.to_owned(),
    };
    match sim.is_up(node).then(|| sim.ask(node, get, Duration::ZERO)) {
        Some(Ok(response)) => Some(value(node, response)),
        Some(Err(_)) if sim.is_up(node) => {
            panic!("Expected {node} to answer a `Get` at once; it did not.")
        }
        _ => None,
    }
}

/// The value that a node has under `key` must not be older than a write that was acknowledged by then.
fn assert_fresh(writes: &[Write], node: NodeId, key: &str, value: Option<u64>, at: Time) {
    let of_key = || {
        writes
            .iter()
            .filter(|write| write.key == key && write.called <= at)
    };
    let source = value.map(|value| {
        // If it was written more than once, there is no telling which write this is. Assume the newest.
        let source = of_key().rfind(|write| write.value == value);
        source.unwrap_or_else(|| {
            panic!("Expected {node} to have only values that clients wrote; it has {key}={value} at {at}.")
        })
    });
    // Two writes that reached the primary at the same time may have arrived in either order.
    let newer = |write: &&Write| source.is_none_or(|source| source.called < write.called);
    let acknowledged = |write: &Write| {
        write
            .acknowledged
            .filter(|acknowledged| *acknowledged <= at)
    };
    let mut missed = of_key()
        .filter(newer)
        .filter_map(|write| Some((write.value, acknowledged(write)?)));
    if let Some((missing, since)) = missed.next_back() {
        match source {
            Some(Write { value, .. }) => {
                panic!(
                    "Expected {node} to have {key}={missing} or a newer value at {at}, because that write was acknowledged \
                     at {since}; it has the older {key}={value}."
                )
            }
            None => panic!(
                "Expected {node} to have a value under `{key}` at {at}, because {key}={missing} was acknowledged at \
                 {since}; it has nothing."
            ),
        }
    }
}

/// No client read a value older than a write that was acknowledged by then, and no client had to wait for an answer.
fn every_read_was_fresh(sim: &mut Simulation<Replica>) {
    let writes = writes(sim);
    for call in sim.history().calls() {
        let Request::Get { key } = &call.request else {
            continue;
        };
        let node = call.node;
        match call.outcome.response() {
            Some(response) if call.outcome.answered_at() == Some(call.called) => {
                assert_fresh(&writes, node, key, value(node, *response), call.called);
            }
            Some(_) => panic!("Expected {node} to answer a `Get` at once; it did not."),
            // It may have crashed before it answered. Then it has to answer now.
            None => {
                read(sim, node, key);
            }
        }
    }
}

/// The keys that clients wrote.
fn keys(sim: &Simulation<Replica>) -> BTreeSet<String> {
    writes(sim).into_iter().map(|write| write.key).collect()
}

/// Every node that is up has every acknowledged write now, or a newer one.
fn every_copy_is_fresh(sim: &mut Simulation<Replica>) {
    let writes = writes(sim);
    for key in keys(sim) {
        for node in NODES {
            if let Some(value) = read(sim, node, &key) {
                assert_fresh(&writes, node, &key, value, sim.now());
            }
        }
    }
}

/// All nodes have the same values now.
fn every_copy_is_the_same(sim: &mut Simulation<Replica>) {
    let in_words = |value: Option<Option<u64>>| {
        value
            .flatten()
            .map_or("nothing".to_owned(), |value| value.to_string())
    };
    for key in keys(sim) {
        let primary = read(sim, PRIMARY, &key);
        for backup in BACKUPS {
            let copy = read(sim, backup, &key);
            let (one, other) = (in_words(copy), in_words(primary));
            assert!(
                copy == primary,
                "Expected {backup} to have {other} under `{key}`, like {PRIMARY}; it has {one}."
            );
        }
    }
}

/// If nothing goes wrong, a write takes one message to each backup and one back. Twice as many are allowed.
fn no_message_is_wasted(sim: &mut Simulation<Replica>) {
    let (writes, messages) = (writes(sim).len() as u64, sim.messages());
    let enough = 8 * writes;
    assert!(
        messages <= enough,
        "Expected at most {enough} messages for the writes so far; nodes sent {messages}."
    );
}

/// A waiting write costs few messages, whether the primary sends it again to one backup or to both.
fn waiting_costs_little(sim: &mut Simulation<Replica>) {
    const ENOUGH: u64 = 200;
    let before = sim.messages();
    let (key, value) = ("x".to_owned(), 0);
    sim.crash(BACKUPS[0]);
    sim.request(PRIMARY, Request::Put { key, value });
    sim.run_for(secs(1));
    let messages = sim.messages() - before;
    assert!(
        messages <= ENOUGH,
        "Expected at most {ENOUGH} messages in one second while a write waits; nodes sent {messages}."
    );
}

/// For this long, looks at a backup whenever it has just restarted, before the primary can have resent what the backup
/// lost in the crash.
fn every_copy_is_fresh_after_a_restart(sim: &mut Simulation<Replica>, within: Duration) {
    let end = sim.now() + within;
    let left = |sim: &Simulation<Replica>| end.since(sim.now());
    let is_down = |sim: &Simulation<Replica>| BACKUPS.iter().any(|backup| !sim.is_up(*backup));
    while sim.run_until(is_down, left(sim)).is_ok()
        && sim.run_until(|sim| !is_down(sim), left(sim)).is_ok()
    {
        every_copy_is_fresh(sim);
    }
}

/// Every write must be acknowledged: no matter how many messages are lost, sooner or later one gets through.
fn every_write_is_acknowledged(sim: &mut Simulation<Replica>) {
    sim.heal();
    sim.run_for(secs(1));
    writes_are_acknowledged(sim, sim.now());
}

/// All faults ended a second ago. The writes that had reached the primary by `until` must be acknowledged.
fn writes_are_acknowledged(sim: &Simulation<Replica>, until: Time) {
    let writes = writes(sim);
    let unanswered = writes
        .iter()
        .filter(|write| write.called <= until && write.acknowledged.is_none());
    let unanswered: Vec<String> = unanswered
        .map(|write| format!("{}={}", write.key, write.value))
        .collect();
    assert!(
        unanswered.is_empty(),
        "Expected {PRIMARY} to acknowledge every write within 1 s after all faults ended; it did not acknowledge {}.",
        unanswered.join(", ")
    );
}

#[test]
fn a_write_reaches_every_copy() {
    replicas()
        .promise(
            "on a network that works, every write is acknowledged, and can be read from every node",
        )
        .workload(each_its_own_key)
        .operations(1, 6)
        .seeds(100)
        .check(|sim| {
            no_message_is_wasted(sim);
            every_copy_is_fresh(sim);
            every_read_was_fresh(sim);
            every_write_is_acknowledged(sim);
            every_copy_is_fresh(sim);
            waiting_costs_little(sim);
        });
}

#[test]
fn an_acknowledged_write_is_on_every_node() {
    replicas()
        .promise("when a write is acknowledged, every node has it")
        .workload(each_its_own_key)
        .faults(
            Faults::none()
                .loss(0.2)
                .partitions(1)
                .partition_for(ms(50)..secs(3)),
        )
        .operations(2, 6)
        .check(|sim| {
            every_copy_is_fresh(sim);
            every_read_was_fresh(sim);
        });
}

#[test]
fn a_write_survives_lost_messages() {
    replicas()
        .promise("even if messages are lost, every write is eventually acknowledged, and every node has it")
        .workload(each_its_own_key)
        .faults(Faults::none().loss(0.25))
        .operations(1, 5)
        .check(|sim| {
            every_write_is_acknowledged(sim);
            every_copy_is_fresh(sim);
        });
}

#[test]
fn late_messages_change_nothing() {
    replicas()
        .promise("a late or duplicated message never leaves a node with an older value")
        .workload(all_the_same_keys)
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(20)..ms(400)),
        )
        .operations(2, 8)
        .seeds(2_000)
        .check(|sim| {
            every_read_was_fresh(sim);
            every_copy_is_fresh(sim);
            sim.run_for(secs(1));
            every_copy_is_fresh(sim);
        });
}

#[test]
fn acknowledged_writes_survive_a_crash() {
    replicas()
        .promise("a backup that restarts after a crash has every acknowledged write")
        .workload(each_its_own_key)
        .faults(
            Faults::none()
                .crashes_of(2, BACKUPS)
                .down_for(ms(5)..ms(1_500))
                .lose_unsynced()
                .loss(0.1)
                .duplication(0.3)
                .delay(ms(0)..ms(4)),
        )
        .operations(1, 6)
        .seeds(1_500)
        .check(|sim| {
            every_copy_is_fresh_after_a_restart(sim, secs(2));
            every_copy_is_fresh(sim);
            every_read_was_fresh(sim);
        });
}

#[test]
fn an_overtaken_write_stays_old() {
    replicas()
        .promise("a backup knows that a write is old, even if a value was written twice or the backup has restarted")
        .workload(|w| {
            for (client, value) in [1, 2, 1].into_iter().enumerate() {
                let key = "x".to_owned();
                w.ask(client, PRIMARY, Request::Put { key, value });
                w.wait(ms(3));
            }
        })
        .operations(1, 1)
        .faults(Faults::none().duplication(0.2).delay(ms(5)..ms(400)))
        .schedules(100)
        .seeds(100)
        .check(|sim| {
            sim.crash(BACKUPS[0]);
            sim.restart(BACKUPS[0]);
            sim.run_for(secs(1));
            every_copy_is_fresh(sim);
            every_copy_is_the_same(sim);
        });
}

#[test]
fn similar_keys_stay_apart() {
    replicas()
        .promise("a restarted backup has the value of every key, however similar the keys are")
        .workload(|w| {
            let pairs = NAMES.iter().flat_map(|name| MARKS.map(|mark| (name, mark)));
            let similar =
                pairs.flat_map(|(name, mark)| [format!("x{mark}{name}"), format!("{name}{mark}x")]);
            for (key, value) in similar.chain(["x".to_owned()]).zip(1_000..) {
                w.ask(0, PRIMARY, Request::Put { key, value });
            }
        })
        .schedules(0)
        .seeds(1)
        .check(|sim| {
            sim.crash_losing_unsynced(BACKUPS[0]);
            sim.restart(BACKUPS[0]);
            every_copy_is_fresh(sim);
        });
}

#[test]
fn all_copies_agree_once_all_faults_are_over() {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(20)..ms(200))
        .partitions(1)
        .crashes_of(1, BACKUPS)
        .lose_unsynced();
    replicas()
        .promise("once all faults are over, all nodes have the same values: the last ones written")
        .workload(few_or_many_keys)
        .faults(faults)
        .operations(2, 8)
        .many_operations(MANY)
        .detours(detours())
        .check(|sim| {
            every_write_is_acknowledged(sim);
            every_copy_is_fresh(sim);
            every_copy_is_the_same(sim);
            // They must stay the same after a crash.
            for backup in BACKUPS {
                sim.crash_losing_unsynced(backup);
                sim.restart(backup);
            }
            every_copy_is_the_same(sim);
        });
}

/// Detours with every fault that the contract allows.
fn detours() -> Detours<Replica> {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .crashes_of(2, BACKUPS)
        .lose_unsynced();
    Detours::new(faults, last_check)
        .promise("whatever goes wrong, no acknowledged write is undone, and all nodes have the same values a second later")
        .requests(|random, node, number| {
            let key = random.pick(&["x", "x", "x", "y", "X"]).to_string();
            // The numbers differ from the values of workloads.
            let value = 1_000 + number as u64;
            Some(match random.below(4) {
                // No later write hides what became of a write with a key of its own.
                0 if node == PRIMARY => Request::Put { key: number.to_string(), value },
                1 | 2 if node == PRIMARY => Request::Put { key, value },
                _ => Request::Get { key },
            })
        })
        .runs(600)
        .many_operations(MANY)
}

fn last_check(sim: &mut Simulation<Replica>) {
    let random = &mut sim.random();
    // The primary has had no time to resend what a backup lost in a crash.
    sim.run_for(Duration::ZERO);
    every_read_was_fresh(sim);
    every_copy_is_fresh(sim);
    all_catch_up(sim);
    if random.chance(0.2) {
        writes_outlast_an_outage(sim, random);
    }
    if random.chance(0.015) {
        // More writes than three digits or a small log can hold, before the backups read their disks.
        for value in 20_000..21_100 {
            let key = "x".to_owned();
            let _ = sim.ask(PRIMARY, Request::Put { key, value }, secs(1));
        }
    }
    for backup in BACKUPS {
        sim.crash_losing_unsynced(backup);
        sim.restart(backup);
    }
    every_copy_is_the_same(sim);
}

/// All faults have just ended. A second later, every write so far is acknowledged, and all nodes have the same values.
fn all_catch_up(sim: &mut Simulation<Replica>) {
    let since = sim.now();
    sim.run_for(secs(1));
    writes_are_acknowledged(sim, since);
    if writes(sim).iter().any(|write| write.acknowledged.is_none()) {
        // A client that got a late answer has gone on with its next write.
        every_write_is_acknowledged(sim);
    }
    every_copy_is_fresh(sim);
    every_copy_is_the_same(sim);
}

/// A backup misses many writes, or is away for long. Both at once would take too many messages.
fn writes_outlast_an_outage(sim: &mut Simulation<Replica>, random: &mut Random) {
    let backup = *random.pick(&BACKUPS);
    match random.below(3) {
        0 => sim.crash_losing_unsynced(backup),
        1 => sim.cut(&[PRIMARY], &[backup]),
        _ => sim.cut(&[backup], &[PRIMARY]),
    }
    let count = if random.chance(0.06) {
        300
    } else {
        *random.pick(&[1, 1, 2, 20])
    };
    for number in 0..count {
        let (key, value) = (format!("k{}", number % 280), 10_000 + number);
        sim.request(PRIMARY, Request::Put { key, value });
        sim.run_for(Duration::from_micros(100));
    }
    sim.run_for(ms(random.below(6_000 / count)));
    if count == 1 && random.chance(0.15) {
        // Longer than a primary may want to keep things for a backup.
        sim.run_for(secs(90));
        let (key, value) = ("x".to_owned(), 15_000);
        sim.request(PRIMARY, Request::Put { key, value });
        sim.run_for(ms(100));
    }
    sim.heal();
    all_catch_up(sim);
}
