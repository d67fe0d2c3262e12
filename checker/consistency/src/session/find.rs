//! Looks for a read that missed a write that it must not miss.

use super::Guarantee;
use crate::causal::{self, causality};
use crate::{Calls, Cycle, Relation};

/// The result of the check, in terms of the calls.
pub(crate) enum Finding {
    /// Causality has a cycle, or a read returned a value that no call wrote.
    Causality(causal::Finding),
    /// A read returned the initial value.
    Nothing {
        missed: usize,
        read: usize,
        because: Because,
        causality: Relation,
    },
    /// One or more demands of the guarantee contradict what is known about which write is older.
    Contradiction {
        client: usize,
        /// The demands in order: each leads to the next one, and the last to the first.
        demands: Vec<Demand>,
        /// The path of known facts from the newer write of each demand to the older write of the next one.
        known: Vec<Vec<usize>>,
        causality: Relation,
    },
}

/// The demand that one write is older than another.
#[derive(Clone, Debug)]
pub(crate) struct Demand {
    pub(crate) older: usize,
    pub(crate) newer: usize,
    /// This read returned the newer write, and must not miss the older one.
    pub(crate) read: usize,
    pub(crate) because: Because,
}

/// Why a read must not miss a write.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Because {
    /// The client of the read made the write.
    Written,
    /// The client of the read had read the write before.
    Read { earlier: usize },
    /// The client of the read had read another write, which comes after this one.
    Follows { earlier: usize, write: usize },
}

pub(crate) fn find(calls: &Calls, guarantee: Guarantee) -> Option<Finding> {
    let known = match causality(calls) {
        Ok(causality) => causality,
        Err(finding) => return Some(Finding::Causality(finding)),
    };
    for client in calls.clients() {
        let demands = match demands_of_reads(calls, client, guarantee) {
            Ok(demands) => demands,
            Err(nothing) => {
                return Some(Finding::Nothing {
                    missed: nothing.missed,
                    read: nothing.read,
                    because: nothing.because,
                    causality: known,
                });
            }
        };
        let mut after = known.after().to_vec();
        for demand in &demands {
            after[demand.newer].push(demand.older);
        }
        if let Err(cycle) = Relation::closure(after) {
            let (demands, ways) = contradiction(&cycle, &demands, &known);
            return Some(Finding::Contradiction {
                client,
                demands,
                known: ways,
                causality: known,
            });
        }
    }
    None
}

/// Returns the writes that a client must not miss once it has seen this write.
fn followed(calls: &Calls, write: usize, guarantee: Guarantee) -> Vec<usize> {
    match guarantee {
        Guarantee::ReadYourWrites | Guarantee::MonotonicReads => Vec::new(),
        Guarantee::MonotonicWrites => calls
            .before(write)
            .filter(|&call| calls.is_write(call))
            .collect(),
        Guarantee::WritesFollowReads => {
            let mut found = Vec::new();
            let mut left = vec![write];
            while let Some(write) = left.pop() {
                for source in calls.before(write).filter_map(|call| calls.source(call)) {
                    if !found.contains(&source) {
                        found.push(source);
                        left.push(source);
                    }
                }
            }
            found
        }
    }
}

/// A read that returned the initial value, and a write that it must not miss.
struct Nothing {
    missed: usize,
    read: usize,
    because: Because,
}

fn demands_of_reads(
    calls: &Calls,
    client: usize,
    guarantee: Guarantee,
) -> Result<Vec<Demand>, Nothing> {
    let mut must_not_miss = MustNotMiss::new(calls);
    let mut demands = Vec::new();
    let of_client =
        |call: &usize| calls.list[*call].client == client && calls.list[*call].answered.is_some();
    for call in (0..calls.list.len()).filter(of_client) {
        if calls.is_write(call) && guarantee == Guarantee::ReadYourWrites {
            must_not_miss.add(call, Because::Written);
        }
        if let Some(source) = calls.source(call) {
            for older in followed(calls, source, guarantee) {
                must_not_miss.add(
                    older,
                    Because::Follows {
                        earlier: call,
                        write: source,
                    },
                );
            }
        }
        if !calls.is_write(call) {
            for &(older, because) in must_not_miss.to(calls.list[call].key) {
                match calls.source(call) {
                    None => {
                        return Err(Nothing {
                            missed: older,
                            read: call,
                            because,
                        });
                    }
                    Some(newer) if newer != older => demands.push(Demand {
                        older,
                        newer,
                        read: call,
                        because,
                    }),
                    Some(_) => {}
                }
            }
        }
        if let Some(source) = calls.source(call)
            && guarantee == Guarantee::MonotonicReads
        {
            must_not_miss.add(source, Because::Read { earlier: call });
        }
    }
    Ok(demands)
}

/// The writes that the next read of a client must not miss, by key.
struct MustNotMiss<'c> {
    calls: &'c Calls,
    by_key: Vec<Vec<(usize, Because)>>,
    is_in: Vec<bool>,
}

impl MustNotMiss<'_> {
    fn new(calls: &Calls) -> MustNotMiss<'_> {
        let keys = calls.list.iter().map(|call| call.key as usize + 1).max();
        MustNotMiss {
            calls,
            by_key: vec![Vec::new(); keys.unwrap_or(0)],
            is_in: vec![false; calls.list.len()],
        }
    }

    fn add(&mut self, write: usize, because: Because) {
        if !self.is_in[write] {
            self.is_in[write] = true;
            self.by_key[self.calls.list[write].key as usize].push((write, because));
        }
    }

    fn to(&self, key: u32) -> &[(usize, Because)] {
        &self.by_key[key as usize]
    }
}

/// Returns the demands in a cycle, and the path of known facts from each demand to the next.
fn contradiction(
    cycle: &Cycle,
    demands: &[Demand],
    older: &Relation,
) -> (Vec<Demand>, Vec<Vec<usize>>) {
    let demand_from = |place: usize| {
        let pair = (cycle.0[place], cycle.0[(place + 1) % cycle.0.len()]);
        let is_known = older.after()[pair.1].contains(&pair.0);
        let demanded = demands
            .iter()
            .find(|demand| (demand.older, demand.newer) == pair);
        demanded.filter(|_| !is_known).cloned()
    };
    let mut found: Vec<Demand> = (0..cycle.0.len()).filter_map(demand_from).collect();
    let first = (0..found.len()).min_by_key(|&place| found[place].older);
    found.rotate_left(first.unwrap_or(0));
    let ways = (0..found.len())
        .map(|place| {
            let next = found[(place + 1) % found.len()].older;
            if next == found[place].newer {
                vec![next]
            } else {
                older.way(found[place].newer, next)
            }
        })
        .collect();
    (found, ways)
}
