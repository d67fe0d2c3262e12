//! Runs plans that do not come from the search, such as the recording of a run on a real network.

use crate::basics::salt::Salt;
use crate::examine::{Experiment, Order, Watch, Which, examine, planned};
use crate::harness::orders::is_untrusted;
use crate::plan::Plan;
use crate::record::{Place, Verdict};
use crate::{Node, Scenario, Simulation};

/// A scenario that runs the plans it is given. Create one with [`Scenario::replayer`].
pub struct Replayer(Box<dyn Experiment>);

impl<N: Node> Scenario<N> {
    /// Like [`Scenario::check`], but runs nothing yet.
    pub fn replayer(self, check: impl Fn(&mut Simulation<N>) + 'static) -> Replayer {
        Replayer(Box::new(self.ready(check)))
    }
}

impl Replayer {
    /// Returns where the check or a node panics under this plan, if one does.
    pub fn panic(&self, plan: &Plan) -> Option<Place> {
        let input = planned(&*self.0, plan).ok()?;
        self.0.run(&input, Watch::default()).failure?.place
    }

    /// Runs the plan, and tells the story of its failure.
    pub fn replay(&self, plan: Plan) -> Verdict {
        self.examine(Which::Plan(plan))
    }

    /// Like [`Replayer::replay`], but shrinks the failure first.
    pub fn shrink(&self, plan: Plan) -> Verdict {
        self.examine(Which::Shrunk(plan))
    }

    fn examine(&self, which: Which) -> Verdict {
        examine(
            &*self.0,
            &Order {
                which,
                salt: Salt::Open(0),
                is_untrusted: is_untrusted(),
            },
            &mut |_| {},
            None,
        )
        .0
    }
}
