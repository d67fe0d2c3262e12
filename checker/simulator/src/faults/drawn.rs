//! Draws the faults of a random run from its seed.

use formats::order::OrderBy;

use super::Faults;
use super::placed::are_apart;
use crate::basics::random::{Random, combine, threshold};
use crate::plan::Fault;
use crate::world::{LATENCY, Odds};
use crate::{NodeId, Time};

/// A fault longer than any constant that a learner would choose, in microseconds: ten minutes.
const SILENCE: u64 = 600_000_000;
/// One in this many random runs has a fault of that length.
const SILENT_RUNS: u64 = 32;

impl Faults {
    /// Returns the odds of message faults in the run with this seed.
    pub(crate) fn odds(&self, seed: u64) -> Odds {
        let mut random = Random::from_seed(combine(seed, 1));
        let mut tempered = |probability: f64| {
            let temper = *random.pick(&[0.0, 0.5, 1.0, 2.0]);
            threshold((probability * temper).min(0.9))
        };
        let extra = self.extra();
        Odds {
            seed: combine(seed, 2),
            loss: tempered(self.loss),
            duplication: tempered(self.duplication),
            delay: tempered(if self.delay.is_some() { 0.4 } else { 0.0 }),
            extra: (extra.start, extra.end),
        }
    }

    /// Returns the faults of the run with this seed that begin at a time of their own. The run has `nodes` nodes, and
    /// its operations end at about `horizon` microseconds.
    pub(crate) fn timed(&self, seed: u64, nodes: usize, horizon: u64) -> Vec<Fault> {
        let mut random = Random::from_seed(combine(seed, 3));
        // Newer kinds of faults use their own random stream, so that the older ones stay the same for each seed.
        let mut other = Random::from_seed(combine(seed, 4));
        let mut faults = Vec::new();
        let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        for _ in 0..count(&mut random, self.partitions) {
            faults.extend(self.partition(&mut random, &all, horizon, false));
        }
        for _ in 0..count(&mut random, self.one_way_partitions) {
            faults.extend(self.partition(&mut random, &all, horizon, true));
        }
        // Most nodes have unsynced writes to tear only while they sync.
        let at_sync = if self.torn_writes { 0.75 } else { 0.25 };
        let mut after = 0;
        let crashes = count(&mut random, self.crashes);
        for index in 0..crashes {
            // Crashes come one after the other, so that two nodes are never down at once.
            let share = horizon.saturating_sub(after) / u64::from(crashes - index);
            let at = after + random.below(share.max(1));
            let down = random.within(self.down.clone());
            let node = *random.pick(self.crash_of.as_deref().unwrap_or(&all));
            let at_time = Time::from_micros(at);
            // A crash that waits for a sync can begin as late as another crash would have ended.
            let sync = other.chance(at_sync).then(|| 1 + other.below(2) as u32);
            after = at + down * (1 + u64::from(sync.is_some()));
            faults.push(Fault::Crash {
                node,
                at: at_time,
                down: Some(down),
                sync,
            });
            if self.lose_unsynced && random.chance(0.5) {
                faults.push(Fault::LoseUnsynced { node, at: at_time });
            }
        }
        for _ in 0..count(&mut random, self.pauses) {
            let start = random.below(horizon.max(1));
            let end = start + random.within(self.pause_length.clone());
            let node = *random.pick(self.pause_of.as_deref().unwrap_or(&all));
            faults.push(Fault::Pause {
                node,
                start: Time::from_micros(start),
                end: Time::from_micros(end),
                messages_last: other.chance(0.5),
            });
        }
        if other.chance(0.3) {
            let_meet(&mut other, &mut faults);
        }
        if !self.are_short && other.below(SILENT_RUNS) == 0 {
            let_last(&mut other, &mut faults);
        }
        self.add_machine_losses(&mut faults, seed, &all, horizon);
        if self.skew > 0 || self.drift > 0 {
            for &node in &all {
                let offset = random.below(self.skew + 1) as i64;
                let drift = random.below(2 * u64::from(self.drift) + 1) as i32 - self.drift as i32;
                if (offset, drift) != (0, 0) {
                    faults.push(Fault::Skew {
                        node,
                        offset,
                        drift,
                    });
                }
            }
        }
        faults
    }

    /// Returns only the errors of clocks. In half of the runs, each is at one of its limits.
    pub(crate) fn clocks(&self, seed: u64, nodes: usize) -> Vec<Fault> {
        let mut clocks = self.timed(seed, nodes, 1);
        clocks.retain_mut(|fault| {
            let Fault::Skew { offset, drift, .. } = fault else {
                return false;
            };
            if seed.is_multiple_of(2) {
                (*offset, *drift) = (
                    *offset % 2 * self.skew as i64,
                    drift.signum() * self.drift as i32,
                );
            }
            (*offset, *drift) != (0, 0)
        });
        clocks
    }

    /// Returns links that are slow throughout a run: in most runs none, and otherwise all, or those of one node. The contract
    /// counts up to `tolerated` extra microseconds as no fault.
    pub(crate) fn slow_links(&self, seed: u64, nodes: usize, tolerated: u64) -> Vec<Fault> {
        let mut random = Random::from_seed(combine(seed, 6));
        let Some(delay) = self.delay.as_ref().filter(|_| random.chance(0.2)) else {
            return Vec::new();
        };
        if self.are_short {
            // Another delay on such a link could exceed the contract's bound.
            return Vec::new();
        }

        // A delay that the contract tolerates tests the deadlines, too.
        let longest = if tolerated > 0 { tolerated } else { delay.end };
        let extra = random.at_any_scale(LATENCY.min(longest), longest);
        let slow_node = random
            .chance(0.3)
            .then(|| random.below(nodes as u64) as usize);

        let mut links = Vec::new();
        for (from, to) in (0..nodes).flat_map(|from| (0..nodes).map(move |to| (from, to))) {
            if from != to && slow_node.is_none_or(|slow| slow == from || slow == to) {
                let (from, to) = (NodeId::new(from), NodeId::new(to));
                links.push(Fault::SlowLink { from, to, extra });
            }
        }
        links
    }

    fn partition(
        &self,
        random: &mut Random,
        all: &[NodeId],
        horizon: u64,
        one_way: bool,
    ) -> Option<Fault> {
        if all.len() < 2 {
            return None;
        }
        let mut shuffled = all.to_vec();
        random.shuffle(&mut shuffled);
        let (from, to) = shuffled.split_at(random.within(1..all.len() as u64) as usize);
        let start = random.below(horizon.max(1));
        let end = start + random.within(self.partition_length.clone());
        let sorted = |nodes: &[NodeId]| {
            let mut nodes = nodes.to_vec();
            nodes.order_by(Ord::cmp);
            nodes
        };
        let (start, end) = (Time::from_micros(start), Time::from_micros(end));
        Some(Fault::Partition {
            from: sorted(from),
            to: sorted(to),
            one_way,
            start,
            end,
        })
    }
}

/// Moves some faults to the time at which another fault begins or ends, because the node is then busy dealing with that
/// one.
fn let_meet(random: &mut Random, faults: &mut [Fault]) {
    let ends = |fault: &Fault| {
        let begins = fault.begins()?.as_micros();
        Some((begins, begins + fault.length()?))
    };
    let moments: Vec<(u64, u64)> = faults.iter().filter_map(ends).collect();
    if moments.len() < 2 {
        return;
    }
    for index in 0..faults.len() {
        if ends(&faults[index]).is_none() || random.chance(0.5) {
            continue;
        }
        let (begin, end) = *random.pick(&moments);
        let at = *random.pick(&[begin, end, end]) + random.below(3_000);
        let moved = faults[index].beginning(Time::from_micros(at));
        let (old, new) = (faults[index].clone(), moved);
        let Some(to) = old.begins() else {
            continue;
        };
        let mut others = faults.iter().filter(|other| **other != old);
        if !others.all(|other| are_apart(&new, other)) {
            continue;
        }
        let begins = Time::from_micros(at);
        for fault in faults.iter_mut() {
            if let (Fault::Crash { node, .. }, Fault::LoseUnsynced { node: loser, at }) =
                (&old, &mut *fault)
                && (*loser, *at) == (*node, to)
            {
                *at = begins;
            }
        }
        faults[index] = new;
    }
}

/// Makes one of the faults last very long.
fn let_last(random: &mut Random, faults: &mut Vec<Fault>) {
    let may_last = |fault: &Fault| fault.kind().is_some() && fault.length().is_some();
    let lasting: Vec<usize> = (0..faults.len())
        .filter(|index| may_last(&faults[*index]))
        .collect();
    if lasting.is_empty() {
        return;
    }
    let index = *random.pick(&lasting);
    faults[index] = faults[index].of_length(SILENCE);
    let Fault::Crash { at: down_from, .. } = faults[index] else {
        return;
    };
    // Two nodes are never down at once.
    faults.retain(|fault| !matches!(fault, Fault::Crash { at, .. } if *at > down_from));
}

/// Returns how many times a fault occurs that may occur at most `most` times. All counts from zero to `most` are
/// equally likely.
fn count(random: &mut Random, most: u32) -> u32 {
    random.below(u64::from(most) + 1) as u32
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ms;

    const N1: NodeId = NodeId::new(1);
    const N2: NodeId = NodeId::new(2);

    /// The faults of 300 runs of three nodes, with operations for 50 ms, and how many of them last very long.
    fn drawn(faults: &Faults) -> (Vec<Vec<Fault>>, usize) {
        let runs: Vec<Vec<Fault>> = (0..300).map(|seed| faults.timed(seed, 3, 50_000)).collect();
        let (long, usual): (Vec<_>, Vec<_>) = runs
            .into_iter()
            .partition(|run| run.iter().any(|fault| fault.length() == Some(SILENCE)));
        (usual, long.len())
    }

    #[test]
    fn crashes_come_one_after_the_other_and_half_of_them_lose_writes() {
        let faults = Faults::none()
            .crashes_of(2, [N1, N2])
            .down_for(ms(10)..ms(20))
            .lose_unsynced();
        let (mut crashes, mut losses, mut at_syncs) = (0, 0, 0);
        let (usual, long) = drawn(&faults);
        assert!((3..30).contains(&long), "{long}");
        for mut run in usual {
            run.sort_by_key(Fault::begins);
            let mut up_again = Time::ZERO;
            for fault in run {
                match fault {
                    Fault::Crash {
                        node,
                        at,
                        down: Some(down),
                        sync,
                    } => {
                        assert!(node != NodeId::new(0) && at >= up_again);
                        assert!((10_000..20_000).contains(&down));
                        // It may wait for a sync as long as it would last.
                        let longest = if sync.is_some() { 2 * down } else { down };
                        up_again = Time::from_micros(at.as_micros() + longest);
                        at_syncs += u32::from(sync.is_some());
                        crashes += 1;
                    }
                    Fault::LoseUnsynced { .. } => losses += 1,
                    other => panic!("{other:?} was not declared"),
                }
            }
        }
        assert!((crashes / 3..crashes * 2 / 3).contains(&losses));
        assert!((crashes / 6..crashes / 3).contains(&at_syncs));
    }

    #[test]
    fn partitions_divide_the_nodes_in_every_way() {
        let faults = Faults::none()
            .partitions(1)
            .one_way_partitions(1)
            .partition_for(ms(500)..ms(501));
        let mut ways = BTreeSet::new();
        for fault in drawn(&faults).0.into_iter().flatten() {
            let Fault::Partition {
                from,
                to,
                one_way,
                start,
                end,
            } = fault
            else {
                panic!("{fault:?} was not declared");
            };
            assert_eq!((end - start).as_millis(), 500);
            assert_eq!(from.len() + to.len(), 3);
            ways.insert((from, one_way));
        }
        // One node or two on the first side, in one direction or in both.
        assert_eq!(ways.len(), 6 * 2);
    }

    #[test]
    fn pauses_and_clocks_stay_within_what_is_declared() {
        let faults = Faults::none()
            .pauses_of(1, [N1])
            .pause_for(ms(700)..ms(800))
            .skew(ms(40))
            .drift(200);
        let (mut pauses, mut fast, mut slow) = (0, 0, 0);
        for fault in drawn(&faults).0.into_iter().flatten() {
            match fault {
                Fault::Pause {
                    node, start, end, ..
                } => {
                    assert!(node == N1 && (ms(700)..ms(800)).contains(&(end - start)));
                    pauses += 1;
                }
                Fault::Skew { offset, drift, .. } => {
                    assert!((0..=40_000).contains(&offset) && (-200..=200).contains(&drift));
                    fast += u32::from(drift > 0);
                    slow += u32::from(drift < 0);
                }
                other => panic!("{other:?} was not declared"),
            }
        }
        assert!(pauses > 0 && fast > 0 && slow > 0);
    }

    #[test]
    fn messages_fare_as_declared_in_some_runs_better_and_in_others_worse() {
        let faults = Faults::none().loss(0.2).delay(ms(50)..ms(60));
        let odds: Vec<Odds> = (0..50).map(|seed| faults.odds(seed)).collect();
        assert!(odds.iter().all(|odds| odds.duplication == 0));
        assert!(odds.iter().all(|odds| odds.extra == (50_000, 60_000)));
        let losses: BTreeSet<u64> = odds.iter().map(|odds| odds.loss).collect();
        assert!(losses.into_iter().eq([0.0, 0.1, 0.2, 0.4].map(threshold)));
    }
}
