//! How gossip-membership is graded. The suite sees what clients ask and what nodes answer, never a message between nodes, so
//! any design that keeps the promises passes.

mod cluster;

use std::collections::BTreeSet;
use std::time::Duration;

use cluster::Cluster;
use gossip_membership::Member;
use gossip_membership::api::{
    DETECTED, FORGIVEN, HEALED, JOINED, MESSAGES_PER_SECOND, Request, Response,
};
use simulator::{Faults, NodeId, Random, Scenario, Simulation, Time, ms, scenario, secs};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);
const N2: NodeId = NodeId::new(2);
const N3: NodeId = NodeId::new(3);

fn members(nodes: usize) -> Scenario<Member> {
    scenario(Member::new).nodes(nodes)
}

/// The nodes on this node's list now.
fn list(sim: &mut Simulation<Member>, node: NodeId) -> BTreeSet<NodeId> {
    let Some(Response::Members(list)) = sim.peek(node, Request::Members) else {
        panic!(
            "Expected {node} to say at {} which nodes are on its list; it did not answer at once.",
            sim.now()
        )
    };
    assert!(
        list.contains(&node),
        "Expected {node} to be on its own list at {}; it is not.",
        sim.now()
    );
    list
}

/// The nodes that are running.
fn running(sim: &Simulation<Member>) -> Vec<NodeId> {
    let nodes = sim.nodes().into_iter();
    nodes.filter(|node| sim.is_up(*node)).collect()
}

fn assert_listed(sim: &Simulation<Member>, node: NodeId, list: &BTreeSet<NodeId>, other: NodeId) {
    assert!(
        list.contains(&other),
        "Expected {node} to list {other} at {}, because {other} is running; {other} is missing.",
        sim.now()
    );
}

fn assert_unlisted(sim: &Simulation<Member>, node: NodeId, list: &BTreeSet<NodeId>, other: NodeId) {
    assert!(
        !list.contains(&other),
        "Expected {other} to be off {node}'s list at {}, because it is down or unreachable; it is listed.",
        sim.now()
    );
}

/// Each of these nodes has all of them on its list, and no other node.
fn assert_lists(sim: &mut Simulation<Member>, nodes: &[NodeId]) {
    for &node in nodes {
        let list = list(sim, node);
        for &other in nodes {
            assert_listed(sim, node, &list, other);
        }
        for &other in list.iter().filter(|other| !nodes.contains(other)) {
            assert_unlisted(sim, node, &list, other);
        }
    }
}

/// From now on, for this long, every list has all running nodes, and no others.
fn lists_stay_right(sim: &mut Simulation<Member>, how_long: Duration) {
    let end = sim.now() + how_long;
    while sim.now() < end {
        let nodes = running(sim);
        assert_lists(sim, &nodes);
        sim.run_for(ms(250));
    }
}

/// For this long, every running node is on the lists of these nodes.
fn no_running_node_is_missed(sim: &mut Simulation<Member>, by: &[NodeId], how_long: Duration) {
    let end = sim.now() + how_long;
    while sim.now() < end {
        for &node in by {
            let list = list(sim, node);
            for other in running(sim) {
                assert_listed(sim, node, &list, other);
            }
        }
        sim.run_for(ms(100));
    }
}

/// Lets time pass, and checks how many messages the nodes send.
fn few_messages(sim: &mut Simulation<Member>, how_long: Duration) {
    let (before, start) = (sim.messages(), sim.now());
    sim.run_for(how_long);
    assert_few_messages(sim, running(sim).len(), before, start);
}

/// This many nodes have sent few enough messages since `start`, when `before` had been sent.
fn assert_few_messages(sim: &Simulation<Member>, nodes: usize, before: u64, start: Time) {
    let (sent, now) = (sim.messages() - before, sim.now());
    let enough = nodes as u64 * MESSAGES_PER_SECOND * now.since(start).as_millis() as u64 / 1_000;
    assert!(
        sent <= enough,
        "Expected {nodes} nodes to send at most {enough} messages between {start} and {now}; they sent {sent}."
    );
}

/// A node that lists every address never misses one. So scenarios end with a crash, which every list must show.
fn a_crash_is_noticed(sim: &mut Simulation<Member>, node: NodeId) {
    sim.crash(node);
    sim.run_for(DETECTED);
    lists_stay_right(sim, ms(1_000));
}

#[test]
fn every_node_finds_all_the_others() {
    members(16)
        .promise(
            "soon after 16 nodes start, each has all the others on its list; they send few messages",
        )
        .check(|sim| {
            let mut cluster = Cluster::of(sim, &[]);
            cluster.watch(JOINED + secs(2));
            cluster.crash(&[N3]);
            cluster.watch(DETECTED + secs(1));
        });
}

#[test]
fn a_crashed_node_leaves_every_list() {
    members(5)
        .promise(
            "a node that crashes is soon off every list and stays off; all other nodes stay on",
        )
        .faults(
            Faults::none()
                .crashes(1)
                .down_for(secs(40)..secs(41))
                .loss(0.02),
        )
        .schedules(60)
        .seeds(50)
        .check(|sim| {
            sim.run_for(JOINED);
            if running(sim).len() == 5 {
                a_crash_is_noticed(sim, N1);
            } else {
                sim.run_for(DETECTED);
            }
            let before = running(sim);
            for _ in 0..8 {
                if running(sim) == before {
                    assert_lists(sim, &before);
                }
                sim.run_for(ms(250));
            }
        });
}

#[test]
fn a_briefly_silent_node_stays_on_every_list() {
    members(5)
        .promise("a node that is paused or cut off for a moment stays on every list, even if messages are lost")
        .faults(Faults::none().loss(0.05))
        .schedules(20)
        .seeds(60)
        .check(|sim| {
            sim.run_for(JOINED);
            let nodes = sim.nodes();
            sim.pause(N1);
            no_running_node_is_missed(sim, &[N0, N2, N3], FORGIVEN);
            sim.resume(N1);
            no_running_node_is_missed(sim, &nodes, ms(3_500));
            sim.partition(&[N2], &[N0, N1, N3, NodeId::new(4)]);
            no_running_node_is_missed(sim, &nodes, FORGIVEN);
            sim.mend();
            no_running_node_is_missed(sim, &nodes, ms(3_500));
            sim.heal();
            a_crash_is_noticed(sim, N3);
        });
}

#[test]
fn a_restarted_node_is_on_every_list_again() {
    members(5)
        .promise("a node that restarts after a crash is soon on every list, and has every running node on its own")
        .faults(Faults::none().loss(0.05))
        .schedules(10)
        .seeds(20)
        .check(|sim| {
            sim.run_for(JOINED);
            // Down once for a long time, and twice so briefly that the others may not have noticed.
            for (node, down) in [(N1, DETECTED), (N0, ms(300)), (N1, ms(1_500))] {
                sim.crash(node);
                sim.run_for(down);
                sim.restart(node);
                sim.run_for(JOINED);
                lists_stay_right(sim, ms(3_000));
            }
            a_crash_is_noticed(sim, N1);
        });
}

#[test]
fn a_frequently_suspected_node_rejoins_after_a_crash() {
    members(3)
        .promise(
            "a node that restarts is soon on every list, no matter how often it was suspected before",
        )
        .check(|sim| {
            sim.run_for(JOINED);
            // Fewer denials would show nothing: a restarted node receives about 80 messages in the time that it has.
            for _ in 0..110 {
                sim.partition(&[N1], &[N0, N2]);
                sim.run_for(ms(250));
                sim.mend();
                sim.run_for(ms(250));
            }
            sim.run_for(HEALED);
            a_crash_is_noticed(sim, N1);
            sim.restart(N1);
            sim.run_for(JOINED);
            lists_stay_right(sim, secs(1));
        });
}

#[test]
fn late_messages_do_not_revive_a_crashed_node() {
    members(4)
        .promise(
            "a crashed node stays off every list, even if late messages from it or about it arrive",
        )
        .faults(Faults::none().delay(secs(10)..secs(60)))
        .schedules(20)
        .seeds(36)
        .check(|sim| {
            sim.run_for(ms(1_500));
            // From here on, no message is delayed, but those delayed earlier still arrive.
            sim.heal();
            if sim.random().chance(0.5) {
                // Then n0 misses the last seconds of n1, so a late message can still be news to it.
                sim.partition(&[N0], &sim.nodes()[1..]);
                sim.run_for(HEALED);
                sim.crash(N1);
                sim.run_for(DETECTED);
                sim.mend();
                sim.run_for(HEALED + DETECTED);
            } else {
                sim.run_for(HEALED);
                lists_stay_right(sim, ms(500));
                a_crash_is_noticed(sim, N1);
            }
            lists_stay_right(sim, secs(50));
        });
}

#[test]
fn both_sides_of_a_partition_find_each_other_again() {
    members(7)
        .promise("during a partition each side lists only its own nodes, and once it heals every node lists all")
        .faults(Faults::none().loss(0.02))
        .schedules(10)
        .seeds(20)
        .check(|sim| {
            sim.run_for(JOINED);
            // The node at the first address, which some designs always contact, is down.
            sim.crash(N0);
            let nodes = running(sim);
            let (one, other) = nodes.split_at(2);
            sim.partition(one, other);
            sim.run_for(DETECTED);
            // The smaller side may miss its own nodes, because messages are lost.
            for &node in one {
                let list = list(sim, node);
                for &gone in other.iter().chain([&N0]) {
                    assert_unlisted(sim, node, &list, gone);
                }
            }
            assert_lists(sim, other);
            sim.mend();
            sim.run_for(HEALED);
            lists_stay_right(sim, ms(3_000));
            sim.heal();
            a_crash_is_noticed(sim, N3);
        });
}

#[test]
fn news_reaches_48_nodes_in_time_with_few_messages() {
    members(48)
        .promise(
            "48 nodes learn of everything as quickly as 5 do, without sending more messages per node",
        )
        .check(|sim| {
            Cluster::of(sim, &[]).settle();
            let nodes = sim.nodes();
            // Long enough for needless work to add up: the number of events in a run is limited.
            few_messages(sim, secs(18));
            assert_lists(sim, &nodes);
            let (one, other) = nodes.split_at(24);
            // Each side suspects the nodes of the other, and all of them have to deny it.
            sim.partition(one, other);
            sim.run_for(FORGIVEN);
            sim.mend();
            few_messages(sim, secs(1));
            no_running_node_is_missed(sim, &nodes, ms(2_500));
            sim.partition(one, other);
            sim.run_for(DETECTED);
            assert_lists(sim, one);
            assert_lists(sim, other);
            sim.mend();
            sim.run_for(HEALED);
            assert_lists(sim, &nodes);
            sim.crash(N1);
            sim.run_for(DETECTED);
            let nodes = running(sim);
            assert_lists(sim, &nodes);
            sim.restart(N1);
            few_messages(sim, JOINED);
            let nodes = running(sim);
            assert_lists(sim, &nodes);
            // Nearly half of the nodes crash at once, including the first and the last, and restart at once.
            let many = [&nodes[..11], &nodes[37..]].concat();
            let mut cluster = Cluster::of(sim, &[]);
            cluster.crash(&many);
            cluster.watch(DETECTED);
            cluster.restart(&many);
            cluster.watch(JOINED);
        });
}

/// A time of up to a second, so that faults meet the nodes' rounds in every phase.
fn moment(random: &mut Random) -> Duration {
    ms(random.below(1_000))
}

/// The length of an outage: often about as long as the nodes take to notice it, sometimes much longer.
fn outage(random: &mut Random) -> Duration {
    let seconds = *random.pick(&[0, 0, 1, 2, 3, 4, 6, 6, 12, 25]);
    secs(seconds) + moment(random)
}

/// Some of these nodes: at least one, and at most `most`.
fn some(random: &mut Random, mut nodes: Vec<NodeId>, most: usize) -> Vec<NodeId> {
    random.shuffle(&mut nodes);
    nodes.truncate(1 + random.below(most as u64) as usize);
    nodes.sort();
    nodes
}

/// Nodes crash and restart, in some runs several times in a row.
fn crashes(cluster: &mut Cluster<'_>, random: &mut Random) {
    let running = cluster.running();
    let most = *random.pick(&[1, running.len() - 2]);
    let nodes = some(random, running, most);
    for _ in 0..*random.pick(&[0, 0, 1, 3]) {
        cluster.crash(&nodes);
        cluster.watch(moment(random));
        cluster.restart(&nodes);
        cluster.watch(moment(random));
    }
    cluster.crash(&nodes);
    cluster.watch(outage(random));
    cluster.restart(&nodes);
}

/// A partition. In some runs, a node crashes, restarts or pauses during it or right after it.
fn partition(cluster: &mut Cluster<'_>, random: &mut Random) {
    let running = cluster.running();
    let node = *random.pick(&running);
    let most = running.len() - 1;
    cluster.partition(&some(random, running, most));
    match random.below(6) {
        0 => {
            cluster.watch(DETECTED);
            cluster.pause(node);
            cluster.watch(HEALED);
        }
        1 | 2 => {
            cluster.watch(DETECTED);
            cluster.crash(&[node]);
            cluster.watch(outage(random));
            if random.chance(0.5) {
                cluster.restart(&[node]);
                cluster.watch(outage(random));
            }
        }
        _ => cluster.watch(outage(random)),
    }
    cluster.mend();
    cluster.watch(moment(random));
    if cluster.running().contains(&node) && random.chance(0.3) {
        cluster.crash(&[node]);
    }
    if !cluster.running().contains(&node) {
        cluster.watch(outage(random));
        cluster.restart(&[node]);
    }
}

/// One node is silent for as long and as often as the contract forgives.
fn silences(cluster: &mut Cluster<'_>, random: &mut Random) {
    let node = *random.pick(&cluster.running());
    for _ in 0..*random.pick(&[1, 5]) {
        match random.below(2) {
            0 => cluster.pause(node),
            _ => cluster.cut_off(node),
        }
        cluster.watch(HEALED - FORGIVEN + moment(random) / 10);
    }
}

#[test]
fn outages_in_any_order_leave_the_lists_right() {
    members(8)
        .promise("the lists follow every series of crashes, partitions and pauses in time, with few messages")
        .workload(|_| {})
        .schedules(0)
        .seeds(60)
        .check(|sim| {
            let mut random = sim.random();
            let absent = match random.chance(0.5) {
                true => some(&mut random, sim.nodes(), 6),
                false => Vec::new(),
            };
            let mut cluster = Cluster::of(sim, &absent);
            for _ in 0..2 {
                cluster.settle();
                cluster.watch(moment(&mut random));
                match (cluster.running().len(), random.below(5)) {
                    (3.., 0) => crashes(&mut cluster, &mut random),
                    (4.., 1..=3) => partition(&mut cluster, &mut random),
                    _ => silences(&mut cluster, &mut random),
                }
            }
            cluster.settle();
            cluster.restart(&absent);
            cluster.settle();
            // A design can become slow to notice a crash because of what it has been through.
            let nodes = cluster.running();
            cluster.crash(&[*random.pick(&nodes)]);
            cluster.watch(DETECTED);
        });
}

#[test]
fn partitions_of_ten_minutes_heal() {
    members(6)
        .promise("after a partition of ten minutes, both sides find each other, and nodes can still join and leave")
        .check(|sim| {
            let mut nodes = sim.nodes();
            sim.random().shuffle(&mut nodes);
            let (crashed, late, side) = (nodes[0], nodes[1], &nodes[2..4]);
            let mut cluster = Cluster::of(sim, &nodes[1..4]);
            cluster.settle();
            // Neither side is a single node, which has more reason to keep searching. The first time, they have never met.
            let split = |cluster: &mut Cluster<'_>, seconds| {
                cluster.partition(side);
                if !cluster.running().contains(&side[0]) {
                    cluster.restart(side);
                }
                cluster.watch(secs(seconds));
                cluster.mend();
                cluster.settle();
            };
            split(&mut cluster, 600);
            split(&mut cluster, 45);
            cluster.crash(&[crashed]);
            cluster.watch(DETECTED);
            split(&mut cluster, 600);
            for node in [late, crashed] {
                cluster.restart(&[node]);
                cluster.settle();
            }
            cluster.crash(&[nodes[2]]);
            cluster.watch(DETECTED);
        });
}
