//! Chooses the machines that random and systematic runs lose.
//!
//! Nobody knows in advance how long a rebuild takes. The world therefore skips a loss that comes
//! while another node is still rebuilding.
//!
//! A replacement keeps the lost machine's clock. Shrinking tries an ordinary crash in place of a
//! loss.

use super::Faults;
use super::placed::are_apart;
use crate::basics::random::{Random, combine};
use crate::plan::Fault;
use crate::{NodeId, Time};

impl Faults {
    pub(super) fn may_lose_machine(&self, node: NodeId) -> bool {
        let named = self.crash_of.as_ref();
        self.machine_losses > 0 && named.is_none_or(|nodes| nodes.contains(&node))
    }

    /// Adds losses to the other faults of a random run, whose operations end at about `horizon`.
    pub(super) fn add_machine_losses(
        &self,
        faults: &mut Vec<Fault>,
        seed: u64,
        nodes: &[NodeId],
        horizon: u64,
    ) {
        let mut random = Random::from_seed(combine(seed, 7));
        for _ in 0..random.below(u64::from(self.machine_losses) + 1) {
            let loss = Fault::LoseMachine {
                node: *random.pick(self.crash_of.as_deref().unwrap_or(nodes)),
                at: Time::from_micros(random.below(horizon.max(1))),
                down: Some(random.within(self.down.clone())),
            };
            if faults.iter().all(|other| are_apart(&loss, other)) {
                faults.push(loss);
            }
        }
    }

    /// Returns the loss that the systematic search tries at this moment. The replacement starts
    /// soon, so that it meets the replies to the lost machine.
    pub(super) fn placed_machine_loss(&self, node: NodeId, at: Time) -> Option<Fault> {
        let down = Some(self.down.start);
        self.may_lose_machine(node)
            .then_some(Fault::LoseMachine { node, at, down })
    }
}
