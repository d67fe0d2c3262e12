//! The state of nodes must not grow with the number of operations: this module compares a run with few operations and
//! one with many.
//!
//! A failure names the fields and the disk key that grew. In a path such as `grants[…].applied`,
//! `[…]` stands for all entries of a collection, whose sizes are added up.

use std::time::Duration;

use super::experiment::{Cause, Failure, FaultChoice, Input, Operation, Outcome, Watch};
use super::inquiry::{Inquiry, Stop};
use crate::basics::memory;
use crate::plan::Fault;
use crate::record::{Run, Verdict};
use crate::world::LATENCY;
use crate::world::{Contents, Kinds, free_spare};
use crate::{NodeId, Time};
use formats::order::OrderBy;

/// The promise of a bounded state.
const PROMISE: &str = "what a node holds does not grow with the number of operations";
/// What is measured of a node.
const MEASURED: &str = match memory::IS_COUNTED {
    true => "the memory it has allocated",
    false => "its `Debug` text",
};
/// The number of operations in a long run, unless the scenario sets it.
const MANY: usize = 1_000;
/// A long run has this many times the operations of a short one.
const SHARE: usize = 10;
/// Growth must go on in a run that is this many times longer again. A list that grows doubles its capacity in that time.
const LONGER: usize = 3;
/// More additional bytes per operation than this count as growth. A number that is never forgotten takes eight.
const SLOPE: usize = 2;

/// A workload of one kind is taken from one that is this many times as long.
const MIXED: usize = 8;

/// The conditions under which the state is measured.
struct Setting {
    faults: FaultChoice,
    /// The shape of all requests, if they have only one.
    shape: Option<u64>,
    /// The length of the partitions, if one interrupts every call.
    interruption: Option<Duration>,
}

impl Inquiry<'_> {
    /// Returns a verdict if the state of a node grows with the number of operations, or if a run with many operations
    /// fails.
    pub(super) fn growth(&mut self) -> Option<Verdict> {
        let settings = self.experiment.settings();
        if settings.bounded.is_empty() || self.is_confirming {
            return None;
        }
        let many = settings.many_operations.unwrap_or(MANY);
        let few = many / SHARE;
        let mut circumstances = vec![(String::new(), FaultChoice::Given(Vec::new()))];
        let nodes = (0..settings.names.len()).rev().map(NodeId::new);
        let mut mortal = nodes
            .into_iter()
            .filter(|node| settings.faults.may_crash(*node));
        if let Some(node) = mortal.next() {
            let outage = Fault::Crash {
                node,
                at: Time::ZERO,
                down: None,
                sync: None,
            };
            let name = &settings.names[node.index()];
            circumstances.push((
                format!(", while {name} was down"),
                FaultChoice::Given(vec![outage]),
            ));
        }
        if settings.faults.declared() != Kinds::default() {
            let seed = self.salt.seed(301);
            let faults = FaultChoice::Seeded(seed);
            circumstances.push((", with the usual faults".to_owned(), faults));
        }
        let shape = None;
        let mixed = circumstances.into_iter();
        let mixed = mixed.map(|(when, faults)| {
            (
                when,
                Setting {
                    faults,
                    shape,
                    interruption: None,
                },
            )
        });
        let interrupted = settings.interruption.map(|outage| {
            let (faults, interruption) = (FaultChoice::Given(Vec::new()), Some(outage));
            let when = ", each interrupted by a partition".to_owned();
            (
                when,
                Setting {
                    faults,
                    shape,
                    interruption,
                },
            )
        });
        for (when, setting) in mixed.chain(self.kinds_of_requests(few)).chain(interrupted) {
            let held = self.held(few, &setting);
            let (less, more) = match held.and_then(|less| Ok((less, self.held(many, &setting)?))) {
                Ok(held) => held,
                Err(verdict) => return Some(*verdict),
            };
            let bounded = settings.bounded.iter().map(|node| node.index());
            let grown = bounded.filter_map(|node| {
                let grown = more.get(node)?.saturating_sub(*less.get(node)?);
                Some((node, grown))
            });
            let most = grown.max_by_key(|(_, grown)| *grown);
            if let Some((node, grown)) = most
                && grown > SLOPE * (many - few)
                && !self.levels_off(many, &setting, node, more[node] + grown / 2)
            {
                let (noun, name) = (&settings.noun, &settings.names[node]);
                let [before, after] = [few, many].map(|it| self.contents(it, &setting, node));
                let text = format!(
                    "{name} holds {} bytes after {few} {noun}s and {} after {many}{when}\n\
                     ({MEASURED}, and its disk)\n{}",
                    less[node],
                    more[node],
                    after.describe_growth(&before, (many - few) / 4)
                );
                let cause = Cause::Excess(PROMISE);
                let place = None;
                return Some(self.tell_plain(Failure { cause, text, place }));
            }
        }
        None
    }

    /// Returns a setting for each kind of request in a workload of this size, if the scenario asks for that.
    fn kinds_of_requests(&self, size: usize) -> Vec<(String, Setting)> {
        const LONGEST: usize = 40;
        if !self.experiment.settings().is_bounded_for_each_kind {
            return Vec::new();
        }
        let operations = self.experiment.draw(size, self.salt.seed(300));
        let mut kinds = Vec::from_iter(
            operations
                .iter()
                .map(|it| (it.request.shape(), &it.request)),
        );
        kinds.order_by_key(|(shape, _)| *shape);
        kinds.dedup_by_key(|(shape, _)| *shape);
        let settings = kinds.into_iter().map(|(shape, example)| {
            let (faults, shape) = (FaultChoice::Given(Vec::new()), Some(shape));
            let when = format!(", all of them like `{}`", example.label(LONGEST));
            (
                when,
                Setting {
                    faults,
                    shape,
                    interruption: None,
                },
            )
        });
        settings.collect()
    }

    /// Returns whether a node stays within `limit` bytes in a run that is longer still. An emptied list keeps its
    /// capacity, so one burst that the short run lacked looks like growth, and so does a cache that is filling up.
    fn levels_off(&mut self, many: usize, setting: &Setting, node: usize, limit: usize) -> bool {
        let outcome = self.weigh(&self.many(LONGER * many, setting));
        outcome.failure.is_none() && outcome.held.get(node).is_some_and(|held| *held <= limit)
    }

    /// Makes a run that measures the nodes. Submitted code could hide its state by never freeing it. Such memory has no
    /// owner, so it counts for each node.
    fn weigh(&mut self, input: &Input) -> Outcome {
        let watch = Watch {
            state: true,
            ..Watch::default()
        };
        if !self.is_untrusted {
            return self.run(input, Run::Plan, watch);
        }
        let left = || {
            free_spare();
            memory::left()
        };
        let before = left();
        let Outcome {
            failure, mut held, ..
        } = self.run(input, Run::Plan, watch);
        let leaked = before.saturating_sub(left() + held.capacity() * size_of::<usize>());
        held.iter_mut().for_each(|held| *held += leaked);
        Outcome {
            failure,
            held,
            ..Outcome::default()
        }
    }

    /// Returns what a node holds after this many operations. This takes a run of its own, because the texts would count as
    /// leaked memory.
    fn contents(&mut self, operations: usize, setting: &Setting, node: usize) -> Contents {
        let input = self.many(operations, setting);
        let watch = Watch {
            state: true,
            contents_of: Some(node),
            ..Watch::default()
        };
        self.run(&input, Run::Plan, watch)
            .contents
            .unwrap_or_default()
    }

    /// Returns the input of a run with this many operations.
    fn many(&self, operations: usize, setting: &Setting) -> Input {
        let seed = self.salt.seed(300);
        let mut operations = match setting.shape {
            None => self.experiment.draw(operations, seed),
            Some(shape) => {
                let mixed = self.experiment.draw(MIXED * operations, seed).into_iter();
                let has_shape = |it: &Operation| it.request.shape() == shape;
                mixed.filter(has_shape).take(operations).collect()
            }
        };
        let faults = match setting.interruption {
            Some(outage) => FaultChoice::Given(self.interrupt(&mut operations, outage)),
            None => setting.faults.clone(),
        };
        Input {
            random: self.salt.hide(seed),
            operations,
            faults,
            check_at: None,
            detour: None,
            safety_only: false,
        }
    }

    /// Spreads out the operations. Returns partitions that cut off the node of each, a few steps after its call.
    fn interrupt(&self, operations: &mut [Operation], outage: Duration) -> Vec<Fault> {
        let settings = self.experiment.settings();
        let mut at = Time::from_micros(settings.warm_up);
        let partitions = operations
            .iter_mut()
            .zip((0..4).cycle())
            .map(|(operation, steps)| {
                operation.at = at;
                let start = at + Duration::from_micros(steps * LATENCY + LATENCY / 2);
                at = start + 2 * outage;
                let nodes = (0..settings.names.len()).map(NodeId::new);
                let (from, to) = nodes.partition(|node| *node == operation.node);
                Fault::Partition {
                    from,
                    to,
                    one_way: false,
                    start,
                    end: start + outage,
                }
            });
        partitions.collect()
    }

    /// Returns the size of each node's state after this many operations, or the verdict if the run failed first.
    fn held(&mut self, operations: usize, setting: &Setting) -> Result<Vec<usize>, Box<Verdict>> {
        let input = self.many(operations, setting);
        let outcome = self.weigh(&input);
        let Some(failure) = outcome.failure else {
            return Ok(outcome.held);
        };
        Err(Box::new(match self.try_once(Run::Plan, input) {
            Err(Stop::Failed(found)) => self.judge(*found),
            Ok(()) | Err(Stop::Differed(..) | Stop::Unjudged) => self.tell_plain(failure),
        }))
    }
}
