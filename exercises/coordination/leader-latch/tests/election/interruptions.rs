//! Interrupts a candidate between two of its steps, which faults at random times seldom do twice.

use leader_latch::api::Request::{Join, Resign};
use leader_latch::api::{SESSION_TIMEOUT, ZOOKEEPER};
use simulator::{NodeId, Random, ms};

use super::cluster::{Sim, has_joined, received, znodes};

#[derive(Clone, Copy)]
enum Interruption {
    JoinOrResign,
    PredecessorResigns,
    LoseRequest,
    LoseReply,
    Flapping,
    Restart,
}

/// Interrupts the candidate a few times, each time after it has received up to four more messages.
pub fn interrupt(sim: &mut Sim, node: NodeId, random: &mut Random) {
    use Interruption::*;
    let kinds = [
        JoinOrResign,
        JoinOrResign,
        PredecessorResigns,
        LoseRequest,
        LoseReply,
        Flapping,
        Restart,
    ];

    let (mut kind, mut messages) = (JoinOrResign, 0);
    for round in 0..2 + random.below(6) {
        // Repeating an interruption hits the candidate's retry, too.
        if round == 0 || random.chance(0.7) {
            kind = *random.pick(&kinds);
        }
        if round == 0 || random.chance(0.6) {
            messages = random.below(5);
        }
        await_messages(sim, node, messages);

        match kind {
            JoinOrResign if has_joined(sim, node) => _ = sim.request(node, Resign),
            JoinOrResign => _ = sim.request(node, Join),
            PredecessorResigns => {
                let queue = znodes(sim).iter().map(|znode| znode.creator);
                if let Some(predecessor) = queue.take_while(|other| *other != node).last() {
                    sim.request(predecessor, Resign);
                }
            }
            LoseRequest | LoseReply => {
                if matches!(kind, LoseReply) {
                    sim.run_for(ms(1));
                }
                sim.partition(&[node], &[ZOOKEEPER]);
                sim.run_for(*random.pick(&[ms(2), ms(2), ms(250), SESSION_TIMEOUT]));
                sim.mend();
            }
            // The session survives, but the same operation fails until any retry limit is used up.
            Flapping => {
                let per_connection = 1 + random.below(3);
                let connections = if random.chance(0.03) { 300 } else { 12 };
                for _ in 0..connections {
                    sim.partition(&[node], &[ZOOKEEPER]);
                    sim.run_for(ms(2));
                    sim.mend();
                    await_messages(sim, node, per_connection);
                }
            }
            Restart => {
                sim.reboot(node);
                sim.request(node, Join);
            }
        }
        // The request must have arrived before the next round asks who has joined.
        sim.run_for(ms(0));
    }
}

fn await_messages(sim: &mut Sim, node: NodeId, count: u64) {
    let awaited = received(sim, node) + count;
    let _ = sim.run_until(|sim| received(sim, node) >= awaited, ms(200));
}
