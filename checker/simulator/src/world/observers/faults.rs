//! What observers learn about crashes, pauses, partitions, clocks and liars.

use super::torn::record_tear;
use super::{FaultLog, Observers, Tag};
use crate::node::disk::TornKey;
use crate::plan::Fault;
use crate::trace::{EventKind, TraceSpanKind};
use crate::world::nodes::Nodes;
use crate::world::scheduler::Scheduler;
use crate::{NodeId, Time};

impl Observers {
    /// Keeps a log of faults from now on. All nodes count as running.
    pub fn start_fault_log(&mut self, nodes: &Nodes, now: u64) {
        self.fault_log = Some(FaultLog::new(nodes.count(), now));
    }

    #[inline]
    pub fn fault_log(&self) -> Option<&FaultLog> {
        self.fault_log.as_ref()
    }

    /// Reports that a crash, a pause, a rebuild or a partition may have begun or ended.
    pub fn log_fault_state(&mut self, nodes: &Nodes, cut_from: &dyn Fn(NodeId) -> u64, now: u64) {
        if let Some(log) = &mut self.fault_log {
            log.add_state(nodes, cut_from, now);
        }
    }

    fn open_span(&mut self, now: Time, what: TraceSpanKind) {
        if let Some(recorder) = &mut self.recorder {
            recorder.open(now, what);
        }
    }

    fn close_spans(&mut self, now: Time, ended: &dyn Fn(&TraceSpanKind) -> bool) {
        if let Some(recorder) = &mut self.recorder {
            recorder.close(now, ended);
        }
    }

    fn close_pause(&mut self, node: NodeId, now: Time) {
        self.close_spans(now, &|what| {
            matches!(what, TraceSpanKind::Paused { node: paused } if *paused == node.index())
        });
    }

    /// Reports the event that has ended a node's process, and the writes that it tore.
    pub fn node_has_stopped(
        &mut self,
        node: NodeId,
        event: EventKind,
        torn: &[TornKey],
        nodes: &Nodes,
        scheduler: &Scheduler,
    ) {
        let now = scheduler.time();
        self.imprint(Tag::Stop, node, 0, scheduler.now());
        self.note(Some(node), event, nodes, scheduler);
        self.close_pause(node, now);
        self.open_span(now, TraceSpanKind::Down { node: node.index() });
        if let Some(recorder) = &mut self.recorder {
            record_tear(recorder, node, torn, now);
        }
    }

    /// Reports that a node's disk has lost even its synced writes from this time on.
    pub fn writes_are_undone(&mut self, node: NodeId, from: Time, now: Time) {
        if let Some(recorder) = &mut self.recorder {
            recorder.undo_writes(node, from, now);
        }
    }

    pub fn node_restarts(&mut self, node: NodeId, now: Time) {
        self.history
            .end_scripted(now, |fault| fault.takes_down() == Some(node));
        self.close_spans(
            now,
            &|what| matches!(what, TraceSpanKind::Down { node: down } if *down == node.index()),
        );
    }

    pub fn node_pauses(&mut self, node: NodeId, now: Time) {
        self.open_span(now, TraceSpanKind::Paused { node: node.index() });
    }

    pub fn node_resumes(&mut self, node: NodeId, now: Time) {
        self.history.end_scripted(
            now,
            |fault| matches!(fault, Fault::Pause { node: paused, .. } if *paused == node),
        );
        self.close_pause(node, now);
    }

    pub fn partition_begins(&mut self, from: &[NodeId], to: &[NodeId], one_way: bool, now: Time) {
        if let Some(recorder) = &mut self.recorder {
            let what = TraceSpanKind::Cut {
                from: indices(from),
                to: indices(to),
                both_ways: !one_way,
            };
            recorder.open(now, what);
        }
    }

    pub fn partition_ends(&mut self, from: &[NodeId], to: &[NodeId], now: Time) {
        self.close_spans(now, &|what| match what {
            TraceSpanKind::Cut {
                from: one,
                to: other,
                ..
            } => *one == indices(from) && *other == indices(to),
            _ => false,
        });
    }

    pub fn all_partitions_end(&mut self, now: Time) {
        self.history
            .end_scripted(now, |fault| matches!(fault, Fault::Partition { .. }));
        self.close_spans(now, &|what| matches!(what, TraceSpanKind::Cut { .. }));
    }

    pub fn clock_is_skewed(&mut self, node: NodeId, offset: i64, drift: i32, now: Time) {
        if (offset, drift) != (0, 0) {
            let node = node.index();
            self.open_span(
                now,
                TraceSpanKind::Skewed {
                    node,
                    offset,
                    drift,
                },
            );
        }
    }

    pub fn drift_changes(&mut self, node: NodeId, drift: i32, now: Time) {
        self.close_spans(now, &|what| {
            matches!(what, TraceSpanKind::Skewed { node: skewed, .. } if *skewed == node.index())
        });
        self.clock_is_skewed(node, 0, drift, now);
    }

    /// Reports the second copy of a liar, which has the next slot.
    pub fn twin_is_added(&mut self, name: &str) {
        if let Some(recorder) = &mut self.recorder {
            recorder.add_node(name.to_owned());
        }
    }

    /// Reports which nodes hear this copy of the liar `id` from now on.
    pub fn listeners_change(&mut self, id: NodeId, copy: NodeId, listeners: &[NodeId], now: Time) {
        self.close_spans(
            now,
            &|what| matches!(what, TraceSpanKind::Lying { node, .. } if *node == copy.index()),
        );
        let what = TraceSpanKind::Lying {
            node: copy.index(),
            id: id.index(),
            heard_by: indices(listeners),
        };
        self.open_span(now, what);
    }
}

fn indices(nodes: &[NodeId]) -> Vec<usize> {
    nodes.iter().map(|node| node.index()).collect()
}
