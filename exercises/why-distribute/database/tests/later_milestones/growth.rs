//! Checks that what a node holds does not grow with the number of calls.
//!
//! A log grows until it is compacted, so two single measurements would mislead. This compares the peaks of two periods.

use simulator::{Chart, NodeId, Random, Simulation, broken, ms};

use super::clients::CLIENTS;
use super::scripts::lose_one_step;
use crate::Database;
use crate::api::{Request, RequestId};
use crate::specification::call;

const EARLY_CALLS: u64 = 500;
const ALL_CALLS: u64 = 2_000;
const LOSSY_CALLS: u64 = 200;
const KEYS: u64 = 5;

type Draw = fn(&mut Random, RequestId) -> Request;

pub fn any_key(random: &mut Random) -> String {
    format!("k{}", random.below(KEYS))
}

/// Returns the bytes of a node's fields as `Debug` text, and those of its disk.
fn size_of_node(sim: &Simulation<Database>, node: NodeId) -> (usize, usize) {
    let fields = sim.node(node).map_or(0, |it| format!("{it:?}").len());
    (
        fields,
        sim.disk_usage(node).iter().map(|(_, bytes)| bytes).sum(),
    )
}

/// Makes many calls, and measures the nodes that are up.
pub fn state_is_bounded(sim: &mut Simulation<Database>, draw: Draw) {
    measure(sim, draw, 0, 0);
}

/// Measures again after [`state_is_bounded`], whose story has no faults. Now the first calls lose
/// some messages, because one cleanup that never ends can hold up all later ones.
pub fn state_is_bounded_after_losses(sim: &mut Simulation<Database>, draw: Draw) {
    measure(sim, draw, ALL_CALLS, LOSSY_CALLS);
}

/// Measures again after [`state_is_bounded`], with one kind of read. A node may clean up only when
/// a write arrives.
pub fn state_is_bounded_during_reads(sim: &mut Simulation<Database>, draw: Draw) {
    measure(sim, draw, ALL_CALLS, 0);
}

fn measure(sim: &mut Simulation<Database>, draw: Draw, earlier_calls: u64, lossy_calls: u64) {
    let mut random = sim.random();
    let nodes = Vec::from_iter(sim.nodes().into_iter().filter(|node| sim.is_up(*node)));
    let (mut samples, mut early_peak) = (Vec::new(), 0);

    for number in 1..=ALL_CALLS {
        let request = draw(&mut random, (number % CLIENTS, earlier_calls + number));
        // Spread over many nodes, a leak at the called one would stay small.
        let node = *random.pick(&nodes[..2]);
        if number <= lossy_calls {
            sim.request(node, request);
            lose_one_step(sim, &mut random, 24);
            sim.await_answers();
        } else {
            call(sim, node, request);
        }

        // Missing an early peak could fail a correct design, but missing a late one cannot.
        let is_early = number <= EARLY_CALLS;
        if !random.chance(if is_early { 0.3 } else { 0.02 }) {
            continue;
        }
        let sizes = nodes.iter().map(|node| (*node, size_of_node(sim, *node)));
        let Some((node, (fields, disk))) = sizes.max_by_key(|(_, (fields, disk))| fields + disk)
        else {
            return;
        };
        samples.push((sim.now(), (fields + disk) as u64));
        if is_early {
            early_peak = early_peak.max(fields + disk);
        }

        let limit = early_peak * 3 / 2 + 2_000;
        if fields + disk > limit {
            sim.chart(Chart::new(ms(100), sim.now()).level("largest node", "bytes", samples));
            broken!(
                "what a node holds does not grow with the number of calls",
                "Expected at most {limit} bytes, since the peak during the first {EARLY_CALLS} calls was {early_peak}. \
                 After {number} calls, {node} has {fields} bytes in its fields and {disk} on its disk. {}",
                describe_disk(sim, node)
            );
        }
    }
}

fn describe_disk(sim: &Simulation<Database>, node: NodeId) -> String {
    let usage = sim.disk_usage(node);
    let largest = usage.iter().max_by_key(|(_, bytes)| bytes);
    largest.map_or_else(String::new, |(name, bytes)| {
        format!(
            "The largest of the disk's {} keys is {name:?}, with {bytes} bytes.",
            usage.len()
        )
    })
}
