//! Places faults on a run in every way that the declaration allows, for the systematic search.

use super::Faults;
use crate::plan::Fault;
use crate::world::{Eventful, SyncPoint};
use crate::{FaultKind, NodeId, Time};

impl Faults {
    /// Returns the declared faults that could be placed on a run with these messages, syncs and eventful moments. Each
    /// comes with the faults that belong to it. The systematic search uses them.
    pub(crate) fn placements(&self, run: &Eventful, nodes: usize) -> Vec<Vec<Fault>> {
        let lies = self.placed_lies(nodes).into_iter();
        let mut placements = Vec::from_iter(lies.map(|lie| vec![lie]));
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
            placements.extend(self.placed_machine_loss(node, at).map(|loss| vec![loss]));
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

    pub(super) fn may_pause(&self, node: NodeId) -> bool {
        let named = self.pause_of.as_ref();
        self.pauses > 0 && named.is_none_or(|nodes| nodes.contains(&node))
    }

    /// Returns the same fault, long enough to outlast most timeouts, if it has a length. Random runs use longer faults,
    /// but this one is tried at every place, so it must take less time.
    pub(crate) fn lasting(&self, fault: &Fault) -> Option<Fault> {
        const TWO_MINUTES: u64 = 120_000_000;
        let may_last = !self.are_short && fault.kind().is_some() && fault.length().is_some();
        may_last.then(|| fault.of_length(TWO_MINUTES))
    }

    /// Returns whether these faults may all occur in one run: no kind more often than declared, and never two nodes
    /// down at once.
    pub(crate) fn allow(&self, faults: &[Fault]) -> bool {
        let is_loss = |fault: &&Fault| matches!(fault, Fault::LoseMachine { .. });
        let is_declared = |(kind, most): (FaultKind, u32)| {
            let of_kind = faults.iter().filter(|fault| fault.kind() == Some(kind));
            of_kind.filter(|fault| !is_loss(fault)).count() <= most as usize
        };
        let most = [
            (FaultKind::Partition, self.partitions),
            (FaultKind::OneWayPartition, self.one_way_partitions),
            (FaultKind::Crash, self.crashes),
            (FaultKind::Pause, self.pauses),
        ];
        let mut pairs = (1..faults.len()).flat_map(|later| (0..later).map(move |at| (at, later)));
        most.into_iter().all(is_declared)
            && faults.iter().filter(is_loss).count() <= self.machine_losses as usize
            && self.too_many_liars(faults).is_none()
            && pairs.all(|(one, other)| are_apart(&faults[one], &faults[other]))
    }
}

/// Returns whether the two faults never leave two nodes down at once. A crash can wait for a sync for as long as it
/// lasts.
pub(super) fn are_apart(one: &Fault, other: &Fault) -> bool {
    let down = |fault: &Fault| match fault {
        Fault::Crash { at, down, .. } | Fault::LoseMachine { at, down, .. } => {
            let begin = at.as_micros();
            let waits = matches!(fault, Fault::Crash { sync: Some(_), .. });
            let longest = down.map(|down| down * (1 + u64::from(waits)));
            Some((begin, longest.map_or(u64::MAX, |longest| begin + longest)))
        }
        _ => None,
    };
    match (down(one), down(other)) {
        (Some(one), Some(other)) => one.1 <= other.0 || other.1 <= one.0,
        _ => true,
    }
}
