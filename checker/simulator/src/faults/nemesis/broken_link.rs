//! Runs in which one link of an idle cluster breaks.
//!
//! All nodes are then equally up to date, and both ends still reach a majority. One end can take
//! over, while the other believes that nothing has changed.

use super::Nemesis;
use super::clients::Wanted;
use crate::world::LATENCY;

impl Nemesis<'_> {
    pub fn broken_link(&mut self) {
        let mut nodes = self.find_replicas();
        for _ in 0..self.random.within(1..3) {
            self.complete_call(&nodes, Wanted::Any);
            self.end_outages();
            self.wait_up_to(&[self.failover_time() / 8]);

            self.random.shuffle(&mut nodes);
            let [one, other, ..] = nodes[..] else { return };
            let is_one_way = self.faults.one_way_partitions > 0 && self.random.chance(0.25);
            self.cut(vec![one], vec![other], is_one_way);
            self.await_takeover();
            if self.random.chance(0.4) {
                // These may have promised not to support a takeover.
                for bystander in &nodes[2..] {
                    self.restart(*bystander);
                }
            }
            self.wait_up_to(&[10 * LATENCY]);

            self.complete_call(&[other], Wanted::Any);
            self.read(one);
            self.idle(5 * LATENCY);
        }
    }

    /// Waits until a node writes to its disk, as in an election.
    fn await_takeover(&mut self) {
        let longest = self.failover_time() / *self.random.pick(&[1, 4, 16]);
        let end = self.now() + self.random.below(longest);
        let before = self.target.world().nodes.writes();
        while self.target.world().nodes.writes() == before && self.step_until(end) {}
    }
}
