//! Keeps shrinking away from a workload.
//!
//! A learner's check may rely on its workload: "the read returns 7" is nonsense once the write of 7 is removed. A story
//! without that write would blame the check for a run that it never had to judge.

use std::cell::OnceCell;
use std::rc::Rc;

use serde_json::Value;

use crate::examine::{Experiment, Input, Operation, Outcome, Settings, Watch};
use crate::payload::Payload;

/// An experiment that, once it has failed, fails only with the very same operations.
pub(super) struct WholeWorkload {
    experiment: Box<dyn Experiment>,
    failed: OnceCell<Vec<Operation>>,
}

impl WholeWorkload {
    pub fn of(experiment: Box<dyn Experiment>) -> WholeWorkload {
        let failed = OnceCell::new();
        WholeWorkload { experiment, failed }
    }
}

impl Experiment for WholeWorkload {
    fn settings(&self) -> &Settings {
        self.experiment.settings()
    }

    fn draw(&self, size: usize, seed: u64) -> Vec<Operation> {
        self.experiment.draw(size, seed)
    }

    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String> {
        self.experiment.decode(request)
    }

    fn run(&self, input: &Input, watch: Watch) -> Outcome {
        let identity =
            |operation: &Operation| (operation.at, Rc::as_ptr(&operation.request).addr());
        let mut outcome = self.experiment.run(input, watch);
        outcome.failure.take_if(|_| {
            let failed = self.failed.get_or_init(|| input.operations.clone());
            failed
                .iter()
                .map(identity)
                .ne(input.operations.iter().map(identity))
        });
        outcome
    }
}
