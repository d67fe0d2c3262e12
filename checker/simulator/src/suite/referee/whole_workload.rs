//! Keeps shrinking away from a workload.
//!
//! A learner's check may rely on its workload: "the read returns 7" is nonsense once the write of 7 is removed. A story
//! without that write would blame the check for a run that it never had to judge.

use std::cell::RefCell;
use std::rc::Rc;

use serde_json::Value;

use crate::examine::{Experiment, Input, Operation, Outcome, Settings, Watch};
use crate::node::payload::Payload;

/// An experiment that fails only with the operations of a workload as it was drawn.
pub(super) struct WholeWorkload {
    experiment: Box<dyn Experiment>,
    drawn: RefCell<Vec<Vec<Operation>>>,
}

impl WholeWorkload {
    pub fn of(experiment: Box<dyn Experiment>) -> WholeWorkload {
        let drawn = RefCell::default();
        WholeWorkload { experiment, drawn }
    }
}

impl Experiment for WholeWorkload {
    fn settings(&self) -> &Settings {
        self.experiment.settings()
    }

    fn draw(&self, size: usize, seed: u64) -> Vec<Operation> {
        let operations = self.experiment.draw(size, seed);
        self.drawn.borrow_mut().push(operations.clone());
        operations
    }

    fn decode(&self, request: &Value) -> Result<Rc<dyn Payload>, String> {
        self.experiment.decode(request)
    }

    fn run(&self, input: &Input, watch: Watch) -> Outcome {
        let identity =
            |operation: &Operation| (operation.at, Rc::as_ptr(&operation.request).addr());
        let is_input = |drawn: &Vec<Operation>| {
            drawn
                .iter()
                .map(identity)
                .eq(input.operations.iter().map(identity))
        };
        let mut outcome = self.experiment.run(input, watch);
        outcome
            .failure
            .take_if(|_| !self.drawn.borrow().iter().any(is_input));
        outcome
    }
}
