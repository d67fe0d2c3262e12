//! Methods that have successors. They keep their behavior, because released suites use them.

use std::fmt::Debug;
use std::panic::panic_any;

use crate::basics::panics::AlwaysBroken;
use crate::history::{Model, SequentialError, Translated};
use crate::{Node, NodeId, Scenario, Simulation, suite_is_at_fault};

impl<N: Node> Scenario<N> {
    /// Sets how many bytes a node may keep at the end of a run: the length of its `Debug` text, plus its disk as JSON.
    /// Default: no limit.
    #[deprecated(note = "use `state_is_bounded_at`, which does not depend on the names of fields")]
    pub fn state_size(mut self, bytes: usize) -> Self {
        self.after_check = Some(Box::new(move |sim| {
            let sizes = sim.world.inspect().printed_sizes().into_iter().enumerate();
            let largest = sizes.rev().max_by_key(|(_, size)| *size);
            if let Some((node, size)) = largest.filter(|(_, size)| *size > bytes) {
                let node = sim.world.nodes.name(NodeId::new(node));
                panic_any(AlwaysBroken {
                    // It is not one of the scenario's `always` promises.
                    index: usize::MAX,
                    title: "no node keeps more than it needs".to_owned(),
                    text: format!(
                        "Expected at most {bytes} bytes at the end of a run; {node} keeps {size}\n\
                         (its state as `Debug` shows it, and its disk)"
                    ),
                });
            }
        }));
        self
    }
}

impl<N: Node> Simulation<N> {
    /// Sets a node's clock `offset` microseconds ahead and `drift` parts per million fast, or behind and slow if they are
    /// negative. The drift counts from the start of the run, so the clock may jump.
    #[deprecated(note = "use `drift`, which does not make the clock jump, or `Faults::skew`")]
    pub fn skew(&mut self, node: NodeId, offset: i64, drift: i32) {
        self.world.skew(node, offset, drift);
    }
}

impl<Q: Debug, R: Debug, O, A> Translated<'_, Q, R, O, A> {
    /// Asserts that the history is sequentially consistent.
    ///
    /// # Panics
    /// If [`sequential`](Translated::sequential) returns an error.
    #[deprecated(note = "use `sequential`, and panic with its error")]
    #[track_caller]
    pub fn assert_sequential<M>(&self, model: M)
    where
        M: Model<Operation = O, Answer = A>,
    {
        match self.sequential(model) {
            Ok(()) => {}
            Err(SequentialError::Violated(violation)) => panic!("{violation}"),
            Err(SequentialError::Undecided(undecided)) => suite_is_at_fault(&undecided),
        }
    }
}
