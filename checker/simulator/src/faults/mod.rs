//! The faults that may occur in a scenario, and how often.

use std::ops::Range;
use std::time::Duration;

use crate::FaultKind;
use crate::basics::random::{Random, combine, threshold};
use crate::plan::Fault;
use crate::world::{Kinds, Odds};
use crate::{NodeId, Time, ms};
use formats::micros::micros;

/// Declares which faults may occur. The faults of each run are drawn from this declaration and a seed.
///
/// Runs vary in how rough they are: some lose no messages, others lose twice as many as declared. Many bugs need one
/// kind of fault *without* another (swarm testing; Groce et al., ISSTA 2012).
///
/// ```
/// use simulator::{Faults, NodeId, ms};
///
/// // Messages are lost, duplicated or delayed, and a node crashes.
/// let rough = Faults::none().loss(0.1).duplication(0.05).delay(ms(1)..ms(40)).crashes(1);
///
/// // No messages are lost at random, but there are partitions, crashes that lose unsynced writes, pauses, and clocks
/// // that disagree.
/// let unsteady = Faults::none()
///     .partitions(1)
///     .one_way_partitions(1)
///     .partition_for(ms(50)..ms(500))
///     .crashes_of(2, [NodeId::new(1), NodeId::new(2)])
///     .down_for(ms(10)..ms(200))
///     .lose_unsynced()
///     .pauses_of(1, [NodeId::new(0)])
///     .pause_for(ms(10)..ms(300))
///     .skew(ms(40))
///     .drift(200);
/// ```
#[derive(Clone, Debug)]
pub struct Faults {
    loss: f64,
    duplication: f64,
    duplicates_after: Range<u64>,
    delay: Option<Range<u64>>,
    partitions: u32,
    one_way_partitions: u32,
    partition_length: Range<u64>,
    crashes: u32,
    crash_of: Option<Vec<NodeId>>,
    down: Range<u64>,
    lose_unsynced: bool,
    pauses: u32,
    pause_of: Option<Vec<NodeId>>,
    pause_length: Range<u64>,
    skew: u64,
    drift: u32,
    are_short: bool,
}

/// A fault longer than any constant that a learner would choose, in microseconds: ten minutes.
pub(crate) const SILENCE: u64 = 600_000_000;
/// One in this many random runs has a fault of that length.
const SILENT_RUNS: u64 = 32;

impl Faults {
    /// Declares no faults.
    pub fn none() -> Faults {
        Faults {
            loss: 0.0,
            duplication: 0.0,
            duplicates_after: 200..20_000,
            delay: None,
            partitions: 0,
            one_way_partitions: 0,
            partition_length: in_micros(&(ms(10)..ms(150))),
            crashes: 0,
            crash_of: None,
            down: in_micros(&(ms(5)..ms(120))),
            lose_unsynced: false,
            pauses: 0,
            pause_of: None,
            pause_length: in_micros(&(ms(5)..ms(120))),
            skew: 0,
            drift: 0,
            are_short: false,
        }
    }

    /// Sets the approximate probability that a message is lost. Default: 0.
    pub fn loss(mut self, probability: f64) -> Faults {
        self.loss = probability;
        self
    }

    /// Sets the approximate probability that a message is duplicated. Default: 0.
    pub fn duplication(mut self, probability: f64) -> Faults {
        self.duplication = probability;
        self
    }

    /// Sets how much later than the original a duplicate arrives, unless [`Faults::delay`] is declared, which applies to both.
    /// Very late duplicates bring back old messages without slowing the nodes down. Default: 0.2 to 20 ms.
    pub fn duplicates_after(mut self, extra: Range<Duration>) -> Faults {
        self.duplicates_after = in_micros(&extra);
        self
    }

    /// Lets messages arrive this much later than usual, so that later ones can overtake them. Default: no extra delay.
    pub fn delay(mut self, extra: Range<Duration>) -> Faults {
        self.delay = Some(in_micros(&extra));
        self
    }

    /// Sets how many times in a run the network may split into two groups of nodes. Default: 0.
    pub fn partitions(mut self, most: u32) -> Faults {
        self.partitions = most;
        self
    }

    /// Sets how many times in a run a one-way partition may occur: messages from one group do not reach the other, but
    /// the opposite direction works. Default: 0.
    pub fn one_way_partitions(mut self, most: u32) -> Faults {
        self.one_way_partitions = most;
        self
    }

    /// Sets how long a partition lasts. Default: 10 to 150 ms.
    pub fn partition_for(mut self, length: Range<Duration>) -> Faults {
        self.partition_length = in_micros(&length);
        self
    }

    /// Sets how many crashes may occur in a run. Two nodes are never down at the same time. Default: 0.
    pub fn crashes(mut self, most: u32) -> Faults {
        self.crashes = most;
        self
    }

    /// Sets how many crashes may occur in a run, and which nodes may crash. Default: any node.
    pub fn crashes_of(mut self, most: u32, nodes: impl IntoIterator<Item = NodeId>) -> Faults {
        self.crashes = most;
        self.crash_of = Some(nodes.into_iter().collect());
        self
    }

    /// Sets how long a crashed node stays down. Default: 5 to 120 ms.
    pub fn down_for(mut self, length: Range<Duration>) -> Faults {
        self.down = in_micros(&length);
        self
    }

    /// Lets half of the crashes lose unsynced writes. Default: crashes lose none.
    pub fn lose_unsynced(mut self) -> Faults {
        self.lose_unsynced = true;
        self
    }

    /// Sets how many pauses of a node may occur in a run. Default: 0.
    pub fn pauses(mut self, most: u32) -> Faults {
        self.pauses = most;
        self
    }

    /// Sets how many pauses may occur in a run, and which nodes may pause. Default: any node.
    pub fn pauses_of(mut self, most: u32, nodes: impl IntoIterator<Item = NodeId>) -> Faults {
        self.pauses = most;
        self.pause_of = Some(nodes.into_iter().collect());
        self
    }

    /// Sets how long a pause lasts. Default: 5 to 120 ms.
    pub fn pause_for(mut self, length: Range<Duration>) -> Faults {
        self.pause_length = in_micros(&length);
        self
    }

    /// Keeps every fault within its declared length, for promises that hold only then. Default: a few runs have a fault
    /// that lasts ten minutes, which is longer than any constant in a node.
    pub fn never_longer(mut self) -> Faults {
        self.are_short = true;
        self
    }

    /// Sets how far apart the nodes' clocks may be. Default: 0.
    pub fn skew(mut self, most: Duration) -> Faults {
        self.skew = micros(most);
        self
    }

    /// Sets how much too fast or too slow clocks may run, in parts per million. Default: 0.
    pub fn drift(mut self, parts_per_million: u32) -> Faults {
        self.drift = parts_per_million;
        self
    }

    /// Returns why these faults cannot be drawn for this many nodes, if they cannot.
    pub(crate) fn flaw(&self, nodes: usize) -> Option<String> {
        let mut lists = self.crash_of.iter().chain(&self.pause_of);
        lists.any(|list| list.is_empty() || list.iter().any(|node| node.index() >= nodes)).then(|| {
            format!("`crashes_of` and `pauses_of` take one or more of the {nodes} nodes, counted from n0.")
        })
    }

    /// Returns what a reader who plays the network needs to know about these faults. Times are the longest ones.
    #[cfg(feature = "play")]
    pub(crate) fn describe(&self) -> serde_json::Value {
        let longest = |count: u32, length: &Range<u64>| if count > 0 { length.end } else { 0 };
        serde_json::json!({
            "loss": self.loss > 0.0,
            "duplication": self.duplication > 0.0,
            "delay": self.delay.as_ref().map_or(0, |delay| delay.end),
            "partition": longest(self.partitions + self.one_way_partitions, &self.partition_length),
            "pause": longest(self.pauses, &self.pause_length),
            "skew": self.skew,
            "crashes": self.crashes,
            "crashOf": self.crash_of,
            "down": self.down.end,
            "loseUnsynced": self.lose_unsynced,
        })
    }

    /// Returns the kinds of faults that may occur.
    pub(crate) fn declared(&self) -> Kinds {
        let mut kinds = Kinds::default();
        for (may_happen, kind) in [
            (self.loss > 0.0, Kinds::LOSS),
            (self.duplication > 0.0, Kinds::DUPLICATION),
            (self.delay.is_some(), Kinds::DELAY),
            (
                self.partitions + self.one_way_partitions > 0,
                Kinds::PARTITION,
            ),
            (self.crashes > 0, Kinds::CRASH),
            (self.crashes > 0 && self.lose_unsynced, Kinds::UNSYNCED),
            (self.pauses > 0, Kinds::PAUSE),
            (self.skew > 0 || self.drift > 0, Kinds::SKEW),
        ] {
            if may_happen {
                kinds.add(kind);
            }
        }
        kinds
    }

    /// Returns the range of delays: the declared one, or that of duplicates.
    pub(crate) fn extra(&self) -> Range<u64> {
        self.delay.clone().unwrap_or(self.duplicates_after.clone())
    }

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
            let sync = other.chance(0.25).then(|| 1 + other.below(2) as u32);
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
            nodes.sort();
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

    /// Returns the declared faults that could be placed on a run with these messages, syncs and eventful moments. Each
    /// comes with the faults that belong to it. The systematic search uses them.
    pub(crate) fn placements(&self, run: &Eventful, nodes: usize) -> Vec<Vec<Fault>> {
        let mut placements = Vec::new();
        let extra = self.extra();
        let middle = extra.start + (extra.end - extra.start) / 2;
        for &message in &run.messages {
            if self.loss > 0.0 {
                placements.push(vec![Fault::Lose { message }]);
            }
            if self.duplication > 0.0 {
                let extra = middle;
                placements.push(vec![Fault::Duplicate { message, extra }]);
            }
            if self.delay.is_some() {
                for extra in [extra.end, middle] {
                    placements.push(vec![Fault::Delay { message, extra }]);
                }
            }
        }
        for &sync in run.syncs.iter().filter(|sync| self.may_crash(sync.node)) {
            placements.extend(self.crashes_at(sync));
        }
        let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        for &(at, node) in &run.moments {
            // Just after the event, before any of its effects can arrive.
            let at = Time::from_micros(at + 1);
            if self.may_crash(node) {
                for down in [self.down.start, self.down.end] {
                    let down = Some(down);
                    let crash = Fault::Crash {
                        node,
                        at,
                        down,
                        sync: None,
                    };
                    if self.lose_unsynced {
                        placements.push(vec![crash.clone(), Fault::LoseUnsynced { node, at }]);
                    }
                    placements.push(vec![crash]);
                }
            }
            if self.may_pause(node) {
                let end = Time::from_micros(at.as_micros() + self.pause_length.end);
                for messages_last in [false, true] {
                    placements.push(vec![Fault::Pause {
                        node,
                        start: at,
                        end,
                        messages_last,
                    }]);
                }
            }
            let end = Time::from_micros(at.as_micros() + self.partition_length.end);
            let others: Vec<NodeId> = all.iter().copied().filter(|other| *other != node).collect();
            for (declared, one_way) in [(self.partitions, false), (self.one_way_partitions, true)] {
                if declared > 0 && !others.is_empty() {
                    placements.push(vec![Fault::Partition {
                        from: vec![node],
                        to: others.clone(),
                        one_way,
                        start: at,
                        end,
                    }]);
                }
            }
        }
        placements
    }

    /// Returns the crashes at this sync that differ from all other crashes.
    fn crashes_at(&self, sync: SyncPoint) -> impl Iterator<Item = Vec<Fault>> {
        let (node, at) = (sync.node, Time::from_micros(sync.at));
        let crash = Fault::Crash {
            node,
            at,
            down: Some(self.down.start),
            sync: Some(sync.sync),
        };
        let may_lose = self.lose_unsynced;
        let kinds = sync.crashes().filter(move |losing| may_lose || !losing);
        kinds.map(move |losing| match losing {
            true => vec![crash.clone(), Fault::LoseUnsynced { node, at }],
            false => vec![crash.clone()],
        })
    }

    fn may_pause(&self, node: NodeId) -> bool {
        let named = self.pause_of.as_ref();
        self.pauses > 0 && named.is_none_or(|nodes| nodes.contains(&node))
    }

    /// Returns the same fault, long enough to outlast most timeouts, if it has a length. Random runs use longer faults
    /// ([`SILENCE`]), but this one is tried at every place, so it must take less time.
    pub(crate) fn lasting(&self, fault: &Fault) -> Option<Fault> {
        const TWO_MINUTES: u64 = 120_000_000;
        let may_last = !self.are_short && fault.kind().is_some() && fault.length().is_some();
        may_last.then(|| fault.of_length(TWO_MINUTES))
    }

    /// Returns whether these faults may all occur in one run: no kind more often than declared, and never two nodes
    /// down at once.
    pub(crate) fn allow(&self, faults: &[Fault]) -> bool {
        let is_declared = |(kind, most): (FaultKind, u32)| {
            let of_kind = faults.iter().filter(|fault| fault.kind() == Some(kind));
            of_kind.count() <= most as usize
        };
        let most = [
            (FaultKind::Partition, self.partitions),
            (FaultKind::OneWayPartition, self.one_way_partitions),
            (FaultKind::Crash, self.crashes),
            (FaultKind::Pause, self.pauses),
        ];
        let mut pairs = (1..faults.len()).flat_map(|later| (0..later).map(move |at| (at, later)));
        most.into_iter().all(is_declared)
            && pairs.all(|(one, other)| are_apart(&faults[one], &faults[other]))
    }

    /// Returns whether this node may crash.
    pub(crate) fn may_crash(&self, node: NodeId) -> bool {
        let named = self.crash_of.as_ref();
        self.crashes > 0 && named.is_none_or(|nodes| nodes.contains(&node))
    }

    /// Returns whether a crash may lose unsynced writes.
    pub(crate) fn may_lose_unsynced(&self) -> bool {
        self.lose_unsynced
    }
}

/// Where faults could be placed on a run.
#[derive(Debug, Default)]
pub(crate) struct Eventful {
    /// All messages in the order in which they were sent, without duplicates.
    pub messages: Vec<crate::plan::MessageKey>,
    /// The times, in microseconds, at which an event happened at a node.
    pub moments: Vec<(u64, NodeId)>,
    /// Every sync.
    pub syncs: Vec<SyncPoint>,
}

impl Eventful {
    /// Returns what this run has and the other does not, up to `most` entries of each sort.
    pub fn beyond(self, other: &Eventful, most: usize) -> Eventful {
        fn new<T: PartialEq>(these: Vec<T>, others: &[T], most: usize) -> Vec<T> {
            let new = these.into_iter().filter(|one| !others.contains(one));
            new.take(most).collect()
        }
        Eventful {
            messages: new(self.messages, &other.messages, most),
            moments: new(self.moments, &other.moments, most),
            syncs: new(self.syncs, &other.syncs, most),
        }
    }
}

/// A sync during a callback: a place for a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SyncPoint {
    /// The time of the sync, in microseconds.
    pub at: u64,
    pub node: NodeId,
    /// Counts the node's syncs at this time; 1 is the first.
    pub sync: u32,
    /// Whether the node sent anything since the sync before. If so, a crash here that loses unsynced writes undoes
    /// state that others have already heard about.
    pub said_before: bool,
    /// Whether the callback sent or synced anything afterward. If so, a crash right after this sync keeps the written
    /// state hidden from the others.
    pub more_after: bool,
}

impl SyncPoint {
    /// Returns the crashes at this sync that differ from all other crashes, each as whether it loses unsynced writes.
    pub fn crashes(self) -> impl Iterator<Item = bool> {
        let losing = self.said_before.then_some(true);
        losing.into_iter().chain(self.more_after.then_some(false))
    }
}

/// Returns whether the two faults never leave two nodes down at once. A crash can wait for a sync for as long as it
/// lasts.
fn are_apart(one: &Fault, other: &Fault) -> bool {
    let down = |fault: &Fault| match fault {
        Fault::Crash { at, down, sync, .. } => {
            let begin = at.as_micros();
            let longest = down.map(|down| down * (1 + u64::from(sync.is_some())));
            Some((begin, longest.map_or(u64::MAX, |longest| begin + longest)))
        }
        _ => None,
    };
    match (down(one), down(other)) {
        (Some(one), Some(other)) => one.1 <= other.0 || other.1 <= one.0,
        _ => true,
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

fn in_micros(range: &Range<Duration>) -> Range<u64> {
    let (start, end) = (micros(range.start), micros(range.end));
    start..end.max(start + 1)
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
