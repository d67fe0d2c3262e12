//! Records when faults really began and ended. Deadlines are computed from this.

use std::ops::Range;

use crate::NodeId;
use crate::world::bits::bit;
use crate::world::nodes::Nodes;

/// The crashes, pauses, rebuilds and partitions that are in effect at some moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultState {
    down: u64,
    paused: u64,
    rebuilding: u64,
    /// For each node, the nodes that its messages do not reach, as bits.
    cut: Vec<u64>,
}

impl FaultState {
    /// Returns whether all nodes are running, and all links work.
    pub fn is_healthy(&self) -> bool {
        self.down | self.paused | self.rebuilding == 0 && self.cut.iter().all(|to| *to == 0)
    }

    /// Returns whether a node has crashed, and not restarted.
    pub fn is_down(&self, node: NodeId) -> bool {
        self.down & bit(node) != 0
    }

    /// Returns whether a node has lost its machine, and its replacement has not rebuilt yet.
    pub fn is_rebuilding(&self, node: NodeId) -> bool {
        self.rebuilding & bit(node) != 0
    }

    /// Returns whether a node is neither down, nor paused, nor rebuilding.
    pub fn is_running(&self, node: NodeId) -> bool {
        (self.down | self.paused | self.rebuilding) & bit(node) == 0
    }

    /// Returns whether both nodes are running, and messages get through in this direction.
    pub fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        self.is_running(from) && self.is_running(to) && self.cut[from.index()] & bit(to) == 0
    }

    /// Returns whether both nodes are running, and messages get through in both directions.
    pub fn are_connected(&self, one: NodeId, other: NodeId) -> bool {
        self.can_reach(one, other) && self.can_reach(other, one)
    }

    /// Returns the nodes that are connected to this one, including itself.
    pub fn connected_to(&self, node: NodeId) -> Vec<NodeId> {
        self.nodes()
            .filter(|other| self.are_connected(node, *other))
            .collect()
    }

    /// Returns whether more than half of the nodes, including this one, are all connected to each other, while no message
    /// gets to or from any other node.
    pub fn is_in_majority(&self, node: NodeId) -> bool {
        // Deadlines ask this for every call and every period, so it works on bits.
        let running = self.bits_where(|other| self.is_running(other));
        let group = self.bits_where(|other| self.are_connected(node, other));
        let keeps_to_its_side = |from: NodeId| {
            let reached = running & !self.cut[from.index()];
            if group & bit(from) != 0 {
                reached == group
            } else {
                !self.is_running(from) || reached & group == 0
            }
        };
        2 * group.count_ones() as usize > self.cut.len() && self.nodes().all(keeps_to_its_side)
    }

    fn bits_where(&self, holds: impl Fn(NodeId) -> bool) -> u64 {
        let nodes = self.nodes().filter(|node| holds(*node));
        nodes.fold(0, |bits, node| bits | bit(node))
    }

    /// Returns this node and all that are linked to it, in either direction, directly or through others.
    pub fn side_of(&self, node: NodeId) -> Vec<NodeId> {
        let mut side = vec![node];
        let is_linked = |one, other| self.can_reach(one, other) || self.can_reach(other, one);
        while let Some(next) = self
            .nodes()
            .find(|it| !side.contains(it) && side.iter().any(|member| is_linked(*member, *it)))
        {
            side.push(next);
        }
        side
    }

    /// Returns all nodes, running or not.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        (0..self.cut.len()).map(NodeId::new)
    }
}

/// The faults of a run so far. Times are in microseconds.
pub(crate) struct FaultLog {
    /// Each state, with the time at which it began.
    states: Vec<(u64, FaultState)>,
    /// When a lost, late or duplicated message was in flight, or a timer was late. They are in order, and do not overlap.
    unreliable: Vec<Range<u64>>,
}

impl FaultLog {
    /// Starts a log in which all of this many nodes count as running.
    pub(super) fn new(nodes: usize, now: u64) -> FaultLog {
        let healthy = FaultState {
            down: 0,
            paused: 0,
            rebuilding: 0,
            cut: vec![0; nodes],
        };
        FaultLog {
            states: vec![(now, healthy)],
            unreliable: Vec::new(),
        }
    }

    /// Adds the present state, if it has changed. `cut_from` returns the nodes that a node's messages
    /// do not reach, as bits.
    pub(super) fn add_state(&mut self, nodes: &Nodes, cut_from: &dyn Fn(NodeId) -> u64, now: u64) {
        let mut state = FaultState {
            down: 0,
            paused: 0,
            rebuilding: nodes.rebuilding().map_or(0, bit),
            cut: Vec::new(),
        };
        for (index, slot) in nodes.slots()[..nodes.count()].iter().enumerate() {
            state.down |= u64::from(!slot.is_up()) << index;
            state.paused |= u64::from(slot.is_paused()) << index;
            state.cut.push(cut_from(NodeId::new(index)));
        }

        if self.states.last().is_none_or(|(_, last)| *last != state) {
            self.states.push((now, state));
        }
    }

    /// Adds the fault of a message or a timer.
    pub(super) fn add_unreliable(&mut self, mut during: Range<u64>) {
        // The delay of a held message is known only afterward, and can span earlier entries.
        while let Some(last) = self.unreliable.pop_if(|last| during.start <= last.end) {
            during = last.start.min(during.start)..last.end.max(during.end);
        }
        self.unreliable.push(during);
    }

    pub fn was_unreliable(&self, from: u64, to: u64) -> bool {
        self.unreliable
            .iter()
            .any(|gap| gap.start <= to && from <= gap.end)
    }

    /// Returns how often a crash, a pause or a partition has begun or ended.
    pub fn changes(&self) -> usize {
        self.states.len() - 1
    }

    /// Returns when the last fault began or ended. That is in the future while a late message is in flight.
    pub fn last_change(&self) -> u64 {
        let state = self.states.last().map_or(0, |(since, _)| *since);
        state.max(self.unreliable.last().map_or(0, |last| last.end))
    }

    /// Returns each state, and how long it lasted. The last one has no end.
    pub fn periods(&self) -> impl Iterator<Item = (Range<u64>, &FaultState)> {
        self.states
            .iter()
            .enumerate()
            .map(|(index, (start, state))| {
                (
                    *start..self.states.get(index + 1).map_or(u64::MAX, |next| next.0),
                    state,
                )
            })
    }

    /// Returns the parts of those periods in which messages and timers had no faults.
    pub fn stable_periods(&self) -> Vec<(Range<u64>, &FaultState)> {
        let mut stable = Vec::new();
        for (Range { mut start, end }, state) in self.periods() {
            let over = self.unreliable.partition_point(|gap| gap.end < start);
            let gaps = self.unreliable[over..].iter();
            for gap in gaps.take_while(|gap| gap.start < end) {
                if start < gap.start {
                    stable.push((start..gap.start, state));
                }
                start = start.max(gap.end);
            }
            if start < end {
                stable.push((start..end, state));
            }
        }
        stable
    }
}
