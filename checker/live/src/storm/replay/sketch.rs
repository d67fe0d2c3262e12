//! Makes a recorded failure small.
//!
//! The exact plan of a round has thousands of delays, each tied to the contents of a message. Remove one operation, and all
//! later contents change, so delta debugging gets nowhere. A *sketch* keeps only the operations and the outages. It is varied
//! until it fails at the same place, and then for as long as it keeps failing and does not grow.

use runtime::recording::micros;
use simulator::plan::{Fault, Plan, PlannedOperation};
use simulator::{NodeId, Random, Time, ms};

use crate::recording::machine_loss;
use crate::storm::nemesis::{Kind, Outage};
use crate::{Kill, node_ids};

/// How many variations are tried to make a sketch fail.
const ATTEMPTS: usize = 3_000;
/// How many changes are tried to make it smaller.
const CHANGES: usize = 6_000;
/// The search starts over until a story has this few faults, at most `STARTS` times.
const FEW: usize = 3;
const STARTS: usize = 10;

#[derive(Clone)]
pub struct Sketch {
    pub node_count: usize,
    pub seed: u64,
    pub operations: Vec<PlannedOperation>,
    pub outages: Vec<Outage>,
}

pub struct Search<'a> {
    pub fails: &'a dyn Fn(&Plan) -> bool,
    pub kills: &'a [Kill],
    pub random: Random,
}

impl Search<'_> {
    /// A small plan that fails, if the sketch leads to one.
    pub fn simplify(&mut self, whole: &Sketch) -> Option<Plan> {
        let mut found: Vec<Sketch> = Vec::new();
        while found.len() < STARTS && found.last().is_none_or(|sketch| sketch.size().0 > FEW) {
            let fails = self.fails;
            let Some(failing) = (0..ATTEMPTS)
                .map(|_| self.variation(whole))
                .find(|sketch| fails(&sketch.plan()))
            else {
                break;
            };
            found.push(self.minimize(failing));
        }
        let mut best = found.into_iter().min_by_key(Sketch::size)?;
        // A story is easier to read with round times and one client.
        for step in [100, 1_000, 1_000, 10_000] {
            for time in best.times() {
                let down = time.as_micros() / step * step;
                let rounded = [down, down + step].map(|round| {
                    let mut sketch = best.clone();
                    sketch.retime(|at| {
                        if at == time {
                            Time::from_micros(round)
                        } else {
                            at
                        }
                    });
                    sketch
                });
                best = rounded
                    .into_iter()
                    .find(|sketch| (self.fails)(&sketch.plan()))
                    .unwrap_or(best);
            }
        }
        let mut alone = best.plan();
        alone
            .operations
            .iter_mut()
            .for_each(|operation| operation.client = Some(0));
        Some(if (self.fails)(&alone) {
            alone
        } else {
            best.plan()
        })
    }

    /// The time around one outage, with some of its operations, and with hiccups in place of the real network's delays.
    fn variation(&mut self, whole: &Sketch) -> Sketch {
        let (mut sketch, random) = (whole.clone(), &mut self.random);
        sketch.seed = random.below(u64::MAX);
        if let Some(outage) = one_of(random, &mut sketch.outages).copied() {
            let mut window = earlier(outage.start, random.below(1_000_000))
                ..outage.end + ms(random.below(1_500));
            if outage.kind == Kind::LoseMachine {
                // The lost write can be from long before, and the read that misses it long after.
                window = Time::ZERO..Time::MAX;
                sketch.outages.retain(|other| other.kind == outage.kind);
            }
            let (share, lead) = (*random.pick(&[1.0, 0.5, 0.2]), span(random));
            sketch
                .operations
                .retain(|operation| window.contains(&operation.at) && random.chance(share));
            sketch
                .outages
                .retain(|outage| window.contains(&outage.start));
            sketch
                .outages
                .iter_mut()
                // Simulated nodes reach their syncs sooner.
                .filter(|outage| outage.kind == Kind::KillInSync)
                .for_each(|outage| outage.start = earlier(outage.start, lead));
            // Leave time for an election.
            sketch.retime(|at| earlier(at, window.start.as_micros().saturating_sub(400_000)));
        }
        let hiccups = *random.pick(&[0.0, 0.0, 0.05, 0.3]);
        for operation in &sketch.operations {
            if random.chance(hiccups) {
                let start = operation.at + ms(random.below(4));
                let (kind, node) = (
                    *random.pick(&[Kind::Pause, Kind::Partition]),
                    *random.pick(&node_ids(sketch.node_count)),
                );
                sketch.outages.push(Outage {
                    kind,
                    node,
                    start,
                    end: start + ms(random.within(1..30)),
                });
            }
        }
        sketch
    }

    /// Changes that gain nothing are kept, too: an outage may have to move before another can go.
    fn minimize(&mut self, mut best: Sketch) -> Sketch {
        for tried in 0..CHANGES {
            let mut sketch = best.clone();
            let is_ending = tried > CHANGES * 9 / 10;
            if is_ending || self.random.chance(0.5) {
                self.reduce(&mut sketch);
            }
            while !is_ending && self.random.chance(0.6) {
                self.perturb(&mut sketch);
            }
            if sketch.size() <= best.size() && (self.fails)(&sketch.plan()) {
                best = sketch;
            }
        }
        best
    }

    /// Removes some operations, some outages, or some time.
    fn reduce(&mut self, sketch: &mut Sketch) {
        let random = &mut self.random;
        match random.below(3) {
            0 => remove_some(random, &mut sketch.operations),
            1 => remove_some(random, &mut sketch.outages),
            _ => {
                let mut times = sketch.times();
                times.push(Time::ZERO);
                let from = *random.pick(&times) + ms(5);
                let cut = span(random);
                sketch.retime(|at| earlier(at, cut).max(from).min(at));
            }
        }
    }

    /// Changes one thing, within what the contract allows.
    fn perturb(&mut self, sketch: &mut Sketch) -> Option<()> {
        let (random, kills) = (&mut self.random, self.kills);
        let near = *one_of(random, &mut sketch.times())?;
        let time = earlier(
            Time::from_micros(near.as_micros() + span(random)),
            span(random),
        );
        let other = *random.pick(&node_ids(sketch.node_count));
        let swap = |node: &mut NodeId| {
            if kills[node.index()] == kills[other.index()] {
                *node = other;
            }
        };
        match random.below(7) {
            0 => sketch.seed = random.below(u64::MAX),
            1 => one_of(random, &mut sketch.operations)?.at = time,
            2 => swap(&mut one_of(random, &mut sketch.operations)?.node),
            3 => swap(&mut one_of(random, &mut sketch.outages)?.node),
            4 => one_of(random, &mut sketch.outages)?.start = time,
            5 => one_of(random, &mut sketch.outages)?.end = time,
            _ => {
                let outage = one_of(random, &mut sketch.outages)?;
                outage.kind = Kind::Partition;
                outage.start = outage.start.min(time);
            }
        }
        Some(())
    }
}

impl Sketch {
    fn plan(&self) -> Plan {
        let mut operations = self.operations.clone();
        operations.sort_by_key(|operation| operation.at);
        super::plan(self.seed, operations, self.faults().collect())
    }

    fn faults(&self) -> impl Iterator<Item = Fault> {
        let outages = self.outages.iter();
        outages.flat_map(|outage| faults(outage, self.node_count))
    }

    /// The number of faults, and of operations.
    fn size(&self) -> (usize, usize) {
        (self.faults().count(), self.operations.len())
    }

    fn times(&self) -> Vec<Time> {
        let outages = self
            .outages
            .iter()
            .flat_map(|outage| [outage.start, outage.end]);
        self.operations
            .iter()
            .map(|operation| operation.at)
            .chain(outages)
            .collect()
    }

    fn retime(&mut self, change: impl Fn(Time) -> Time) {
        self.operations
            .iter_mut()
            .for_each(|operation| operation.at = change(operation.at));
        for outage in &mut self.outages {
            (outage.start, outage.end) = (change(outage.start), change(outage.end));
        }
    }
}

fn faults(outage: &Outage, node_count: usize) -> Vec<Fault> {
    let Outage {
        kind,
        node,
        start,
        end,
    } = *outage;
    let end = end.max(start + ms(1));
    match kind {
        Kind::Kill | Kind::KillInSync => {
            let (at, down, sync) = (
                start,
                Some(micros(end - start)),
                (kind == Kind::KillInSync).then_some(1),
            );
            vec![
                Fault::Crash {
                    node,
                    at,
                    down,
                    sync,
                },
                Fault::LoseUnsynced { node, at },
            ]
        }
        Kind::LoseMachine => vec![machine_loss(node, start, end)],
        Kind::Pause => vec![Fault::Pause {
            node,
            start,
            end,
            messages_last: false,
        }],
        Kind::Partition => {
            let to = node_ids(node_count)
                .into_iter()
                .filter(|other| *other != node)
                .collect();
            vec![Fault::Partition {
                from: vec![node],
                to,
                one_way: false,
                start,
                end,
            }]
        }
    }
}

fn earlier(time: Time, micros: u64) -> Time {
    Time::from_micros(time.as_micros().saturating_sub(micros))
}

/// Up to half a second, in microseconds. All orders of magnitude are about equally likely.
fn span(random: &mut Random) -> u64 {
    let most = 1_000 << random.below(10);
    random.below(most)
}

fn one_of<'a, T>(random: &mut Random, items: &'a mut [T]) -> Option<&'a mut T> {
    items.get_mut(random.below(items.len().max(1) as u64) as usize)
}

fn remove_some<T>(random: &mut Random, items: &mut Vec<T>) {
    let start = random.below(items.len().max(1) as u64) as usize;
    let count = (items.len() >> random.within(1..5)).max(1);
    items.drain(start..items.len().min(start + count));
}
