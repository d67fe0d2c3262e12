//! Chooses which nodes lie, and who hears each of their copies.

use formats::order::OrderBy;

use super::Faults;
use crate::basics::random::{Random, combine};
use crate::plan::Fault;
use crate::world::LATENCY;
use crate::{NodeId, Time};

/// Whether a node hears the first copy of a liar, and whether it hears the second.
type Hears = [bool; 2];

const NEITHER: Hears = [false, false];
const FIRST: Hears = [true, false];
const SECOND: Hears = [false, true];
const BOTH: Hears = [true, true];

/// A liar picks a tactic, and then one of its entries for each node. With the same odds in every run, a large cluster would
/// seldom split cleanly, or hear nothing at all.
const TACTICS: [&[Hears]; 8] = [
    &[NEITHER],
    &[FIRST, NEITHER],
    &[FIRST, FIRST, NEITHER],
    &[FIRST, SECOND],
    &[FIRST, SECOND],
    &[SECOND, BOTH],
    &[FIRST, SECOND, BOTH],
    &[FIRST, SECOND, BOTH, NEITHER],
];

impl Faults {
    /// Returns the lies of the run with this seed, in which these nodes get requests at these times.
    pub(crate) fn lies(
        &self,
        seed: u64,
        nodes: usize,
        requests: impl Iterator<Item = (NodeId, Time)>,
    ) -> Vec<Fault> {
        if self.liars == 0 {
            return Vec::new();
        }
        let random = &mut Random::from_seed(combine(seed, 5));
        let mut liars: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        random.shuffle(&mut liars);
        let (asked, at) = match &Vec::from_iter(requests)[..] {
            [] => (liars[0], Time::ZERO),
            requests => *random.pick(requests),
        };
        // Two copies differ most if they get a request.
        if random.chance(0.8) {
            liars.order_by_key(|node| *node != asked);
        }
        liars.truncate(match random.chance(0.8) {
            true => self.liars as usize,
            false => random.below(u64::from(self.liars) + 1) as usize,
        });
        let shared = audience(random, nodes, &liars);
        let slowest = LATENCY + self.delay.as_ref().map_or(0, |delay| delay.end / 2);
        let mut lies = Vec::new();
        for &liar in &liars {
            lies.push(match random.chance(0.6) {
                true => lie(liar, Time::ZERO, &shared),
                false => lie(liar, Time::ZERO, &audience(random, nodes, &liars)),
            });
            // Some liars turn to other nodes within a few hops of the request.
            let mut at = at.as_micros();
            for _ in 0..*random.pick(&[0, 0, 1, 2]) {
                let hop = *random.pick(&[LATENCY, slowest]);
                at += 1 + if random.chance(0.2) {
                    0
                } else {
                    random.below(3 * hop)
                };
                lies.push(lie(
                    liar,
                    Time::from_micros(at),
                    &audience(random, nodes, &liars),
                ));
            }
        }
        lies
    }

    /// Returns the lies of the systematic search: each node divides the others at each place, from the start.
    pub(super) fn placed_lies(&self, nodes: usize) -> Vec<Fault> {
        let mut lies = Vec::new();
        if self.liars == 0 {
            return lies;
        }
        for (before, after) in [(FIRST, SECOND), (FIRST, NEITHER), (BOTH, SECOND)] {
            for liar in 0..nodes {
                for place in (0..=nodes).filter(|place| *place != liar) {
                    let mut audience = vec![before; place];
                    audience.resize(nodes, after);
                    lies.push(lie(NodeId::new(liar), Time::ZERO, &audience));
                }
            }
        }
        lies
    }

    /// Returns why these faults have too many liars, if they do.
    pub(crate) fn too_many_liars(&self, faults: &[Fault]) -> Option<String> {
        let mut liars = Vec::new();
        for fault in faults {
            match fault {
                Fault::Lie { node, .. } if !liars.contains(node) => liars.push(*node),
                _ => {}
            }
        }
        let extra = liars.get(self.liars as usize)?;
        Some(match self.liars {
            0 => format!("{extra} lies, but this scenario takes no liars from a plan"),
            most => format!(
                "{} nodes lie, but this scenario allows only {most}",
                liars.len()
            ),
        })
    }
}

/// Draws what each node hears of a liar. Other liars mostly hear both copies, so that they can back both.
fn audience(random: &mut Random, nodes: usize, liars: &[NodeId]) -> Vec<Hears> {
    let tactic = *random.pick(&TACTICS);
    let hears = |node| match liars.contains(&NodeId::new(node)) && random.chance(0.8) {
        true => BOTH,
        false => *random.pick(tactic),
    };
    (0..nodes).map(hears).collect()
}

fn lie(node: NodeId, at: Time, audience: &[Hears]) -> Fault {
    let [first, second] = [0, 1].map(|copy| {
        let others = (0..audience.len()).filter(|other| *other != node.index());
        others
            .filter(|other| audience[*other][copy])
            .map(NodeId::new)
            .collect()
    });
    Fault::Lie {
        node,
        at,
        first,
        second,
    }
}
