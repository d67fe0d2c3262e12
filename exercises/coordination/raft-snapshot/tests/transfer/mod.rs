//! Runs in which a node needs the snapshot of a store that may be too large for one message.

use std::ops::Range;

use simulator::{Blame, NodeId, Random, Simulation, broken, ms};

use crate::Server;
use crate::api::MOST_KEPT;
use crate::cluster::load::{BURST, any_size, contrast, edits, new_keys, send_all};
use crate::cluster::{ELECTION, Record, cut_off, everybody_follows_one_leader, store};

pub struct Transfer<'s> {
    sim: &'s mut Simulation<Server>,
    record: Record,
    random: Random,
    /// The node that needs the snapshot.
    away: NodeId,
    keys: u64,
    /// How many commands arrive together.
    burst: usize,
}

impl<'s> Transfer<'s> {
    /// Fills a store with so many keys. One node is cut off before it has half of them.
    pub fn begin(sim: &'s mut Simulation<Server>, keys: Range<u64>) -> Self {
        Transfer::begin_in_bursts(sim, keys, BURST)
    }

    /// The same, one command at a time. If bursts were reordered, each could cause many snapshots.
    pub fn begin_gently(sim: &'s mut Simulation<Server>, keys: Range<u64>) -> Self {
        Transfer::begin_in_bursts(sim, keys, 1)
    }

    fn begin_in_bursts(sim: &'s mut Simulation<Server>, keys: Range<u64>, burst: usize) -> Self {
        let (mut random, nodes) = (sim.random(), sim.nodes());
        let (away, keys) = (*random.pick(&nodes), random.within(keys));
        let shared = random.below(keys / 2);
        send_all(sim, &nodes, &new_keys(&mut random, 0..shared), burst);

        let rest = cut_off(sim, away);
        send_all(sim, &rest, &new_keys(&mut random, shared..keys), burst);

        let mut transfer = Transfer {
            sim,
            record: Record::default(),
            random,
            away,
            keys,
            burst,
        };
        transfer.edit_without_the_node();
        transfer
    }

    /// Cuts the node off, and changes so many keys that the others take a new snapshot.
    fn edit_without_the_node(&mut self) {
        let rest = cut_off(self.sim, self.away);
        let commands = edits(&mut self.random, self.keys, 2 * MOST_KEPT as u64);
        send_all(self.sim, &rest, &commands, self.burst);
    }

    /// Lets the node return for a moment, in which a slow transfer does not finish.
    fn return_briefly(&mut self) {
        self.sim.mend();
        let _ = self.sim.run_until(everybody_follows_one_leader, ELECTION);
        self.sim.run_for(ms(any_size(&mut self.random, 20)));
    }

    /// The node may get a part of one snapshot, and then needs a newer one.
    pub fn interrupt(&mut self) {
        self.return_briefly();
        self.edit_without_the_node();
    }

    /// The node may get a part of a snapshot before it, or another node, restarts.
    pub fn interrupt_with_a_crash(&mut self) {
        self.return_briefly();
        let any = *self.random.pick(&self.sim.nodes());
        self.sim.reboot(*self.random.pick(&[self.away, any]));
    }

    /// Ends all faults. Soon after, all nodes must have the same store.
    pub fn finish(&mut self) {
        self.record.converges(self.sim, [].into());
    }

    /// The same, while commands keep coming.
    pub fn finish_under_load(&mut self) {
        self.record
            .catches_up_under_load(self.sim, &mut self.random, self.away);
        self.finish();
    }

    /// Restarts all nodes after [`Transfer::finish`]. They must come back with the same values.
    pub fn reboot_all(&mut self) {
        let node = self.away;
        let values = |sim: &mut _| store(sim, node).unwrap_or_default().values;
        let before = values(self.sim);
        for node in self.sim.nodes() {
            self.sim.reboot(node);
        }

        // This repeats the last command, so it changes no value.
        self.finish();
        let after = values(self.sim);
        if after != before {
            let [before, after] = contrast(&before, &after);
            broken!(
                "an acknowledged command is never lost",
                Blame::wrong_answer_at(node, self.sim.now()) =>
                "Expected {node} to have {before} after all nodes restarted; it has {after}."
            );
        }
    }
}
