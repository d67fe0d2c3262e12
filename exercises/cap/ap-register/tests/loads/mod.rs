//! Runs with more nodes, writes or reads than the random workloads have.

use simulator::{Blame, NodeId, Random, Simulation, assert_kept, in_words, ms};

use crate::{
    AT_ONCE, CONVERGENCE, Replica, Request, all_agree_in_the_end, all_agree_while_clients_read,
    read,
};

type Sim = Simulation<Replica>;

/// More nodes than four bits can number.
pub const LARGE_CLUSTER: usize = 18;
/// The most writes that a node misses. If nodes resend each of them, more would be a message storm.
const LARGEST_BACKLOG: u64 = 2_200;
/// No workload or detour writes this value or one of the next thousands.
const FIRST_VALUE: u64 = 100_000;

/// Two nodes of a large cluster are cut off, and accept a write each. Their ids have the same
/// lowest bits, so a stamp with too little room for an id ties.
pub fn distant_nodes_write_concurrently(sim: &mut Sim, random: &mut Random) {
    let distance = *random.pick(&[8, 16, 16]);
    let first = random.below((LARGE_CLUSTER - distance) as u64) as usize;
    let mut rivals = [first, first + distance].map(NodeId::new);
    random.shuffle(&mut rivals);

    for (value, node) in (FIRST_VALUE..).zip(rivals) {
        sim.isolate(node);
        write(sim, node, value);
    }
    sim.run_for(ms(random.within(2..60)));
    all_agree_in_the_end(sim);
}

/// The nodes have to catch up on a write while each of them is read every few milliseconds.
pub fn reads_keep_coming_after_a_partition(sim: &mut Sim, random: &mut Random) {
    let writer = *random.pick(&sim.nodes());
    sim.isolate(writer);
    write(sim, writer, FIRST_VALUE);
    sim.run_for(ms(random.within(2..60)));

    sim.heal();
    all_agree_while_clients_read(sim, *random.pick(&[30, 60, 125, 250]));
}

/// A node that is cut off accepts hundreds of writes, and may then crash. The others must adopt the
/// last one, and be able to overwrite it.
pub fn many_writes_outlast_a_partition(sim: &mut Sim, random: &mut Random) {
    let mut nodes = sim.nodes();
    random.shuffle(&mut nodes);
    let (writer, other) = (nodes[0], nodes[1]);
    let any_count = random.within(100..LARGEST_BACKLOG);
    let latest = FIRST_VALUE + *random.pick(&[any_count, LARGEST_BACKLOG]);

    sim.isolate(writer);
    // The general check would take too long for so many writes. It ends at a write of 0.
    write(sim, writer, 0);
    for value in FIRST_VALUE..=latest {
        write(sim, writer, value);
    }
    sim.run_for(ms(random.within(2..60)));
    if random.chance(0.5) {
        sim.reboot(writer);
    }
    sim.heal();
    all_come_to_show(sim, writer, latest);

    write(sim, other, latest + 1);
    all_come_to_show(sim, other, latest + 1);
}

fn write(sim: &mut Sim, node: NodeId, value: u64) {
    let answer = sim.ask(node, Request::Write(value), AT_ONCE);
    assert_kept!(
        "a node that is up answers at once",
        answer.is_ok(),
        Blame::no_progress(&[node]) => "Expected {node} to answer Write({value}) at once; it did not."
    );
}

/// `value` was written at `writer`, and is later than every other write.
fn all_come_to_show(sim: &mut Sim, writer: NodeId, value: u64) {
    sim.run_for(CONVERGENCE);
    for node in sim.nodes() {
        let (shown, time) = (read(sim, node), in_words(CONVERGENCE));
        assert_kept!(
            "once all faults are over, all nodes show the latest write",
            shown == value,
            Blame::no_progress(&[writer, node]) => "Expected {node} to show {value}, the latest \
             write, after {time} without faults or writes; it shows {shown}."
        );
    }
}
