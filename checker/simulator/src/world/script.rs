//! Faults that no plan has scheduled: those of a check's script, and those that the nemesis chooses
//! during a run. The latter are listed like planned ones, so that a plan can repeat the run.

use formats::trace::EventKind;

use super::network::SCRIPTED;
use super::{Weather, World};
use crate::plan::{Fault, MessageKey};
use crate::{NodeId, Time};

impl World {
    /// Starts a partition for a script. It lasts until [`World::mend`] or [`World::heal`].
    pub fn script_partition(&mut self, from: &[NodeId], to: &[NodeId], one_way: bool) {
        self.cut(SCRIPTED, from, to, one_way);
        let (start, end) = (self.scheduler.time(), Time::MAX);
        self.observers.history.add_scripted(Fault::Partition {
            from: from.to_vec(),
            to: to.to_vec(),
            one_way,
            start,
            end,
        });
    }

    /// Crashes a node for a script. The node stays down until [`World::restart`] or [`World::heal`].
    pub fn script_crash(&mut self, node: NodeId, losing_unsynced: bool) {
        if !self.nodes.is_up(node) {
            return;
        }
        let at = self.scheduler.time();
        self.crash(node, losing_unsynced);
        self.observers.history.add_scripted(Fault::Crash {
            node,
            at,
            down: None,
            sync: None,
        });
        if losing_unsynced {
            self.observers
                .history
                .add_scripted(Fault::LoseUnsynced { node, at });
        }
    }

    /// Pauses a node for a script. The pause lasts until [`World::resume`] or [`World::heal`].
    pub fn script_pause(&mut self, node: NodeId) {
        self.pause(node);
        self.observers.history.add_scripted(Fault::Pause {
            node,
            start: self.scheduler.time(),
            end: Time::MAX,
            messages_last: false,
        });
    }

    /// Loses a machine for a script, and starts its replacement.
    pub fn script_replace(&mut self, node: NodeId) {
        let at = self.scheduler.time();
        self.lose_machine(node);
        let loss = Fault::LoseMachine {
            node,
            at,
            down: None,
        };
        self.observers.history.add_scripted(loss);
        self.restart(node);
    }

    /// Makes a node lie for a script.
    pub fn script_lie(
        &mut self,
        node: NodeId,
        first: &[NodeId],
        second: &[NodeId],
    ) -> Result<(), String> {
        if self.nodes.liars.lies.is_none() {
            return Err("`Simulation::lie` needs a scenario with `lies`".to_owned());
        }
        let at = self.scheduler.time();
        let fault = Fault::Lie {
            node,
            at,
            first: first.to_vec(),
            second: second.to_vec(),
        };
        if let Some(flaw) = fault.flaw_among(self.nodes.count()) {
            return Err(flaw);
        }
        self.observers.history.add_scripted(fault);
        self.lie(node, first, second);
        Ok(())
    }

    /// Changes the speed of a node's clock for a script. The time that it shows does not jump.
    pub fn script_drift(&mut self, node: NodeId, drift: i32) {
        self.nodes[node]
            .clock
            .set_drift(drift, self.scheduler.now());
        self.observers
            .drift_changes(node, drift, self.scheduler.time());
    }

    /// Ends the faults that the check has caused, and no others.
    pub fn end_script(&mut self) {
        let now = self.scheduler.time();
        self.network.partitions.mend(SCRIPTED);
        self.log_fault_state();
        let scripted = self.observers.history.scripted().to_vec();
        for fault in scripted {
            match fault {
                Fault::Partition { from, to, end, .. } if end == Time::MAX => {
                    self.observers.partition_ends(&from, &to, now);
                }
                Fault::Pause { node, end, .. } if end == Time::MAX => self.resume(node),
                Fault::Crash {
                    node, down: None, ..
                } => self.restart(node),
                _ => {}
            }
        }
        self.observers
            .history
            .end_scripted(now, |fault| matches!(fault, Fault::Partition { .. }));

        for node in (0..self.nodes.slots().len()).map(NodeId::new) {
            let slot = &self.nodes[node];
            if slot.clock.drifts() {
                // A timer that a slow clock has set is a fault until it fires.
                if let Some(detour) = self.scheduler.detour_mut() {
                    for timer in slot.timers.iter() {
                        detour.wait_for(now.as_micros() + slot.clock.real(timer.after));
                    }
                }
                self.script_drift(node, 0);
            }
        }
    }

    /// Ends all faults and prevents new ones: messages are no longer lost, and crashed nodes restart.
    pub fn heal(&mut self) {
        // The faults of a detour are still to come.
        if !self.scheduler.has_detour() {
            self.plan.heal();
            self.network.set_weather(Weather::Calm);
            self.network.slow_links.clear();
            self.note(None, EventKind::Heal);
        }
        self.mend();
        for node in (0..self.nodes.slots().len()).map(NodeId::new) {
            self.nodes[node].cancel_planned_crash();
            self.resume(node);
            self.restart(node);
        }
    }

    /// Ends the detour and all its faults.
    pub fn end_detour(&mut self) {
        // In this order, the story gets no row for it. The last check usually heals, too.
        self.heal();
        self.scheduler.end_detour();
        self.plan.heal();
        self.network.set_weather(Weather::Calm);
        if let Some(sightings) = &mut self.observers.sightings {
            sightings.is_over = true;
        }
    }

    /// Begins a fault whose end is not known yet: a crash or a machine loss without `down`, or another fault of length 0. Returns its index.
    pub fn begin_unplanned(&mut self, fault: Fault) -> usize {
        let index = self.plan.add(fault);
        self.begin(index);
        index
    }

    /// Ends such a fault.
    pub fn end_unplanned(&mut self, index: usize) {
        let fault = &self.plan.faults()[index];
        let stopped = fault.takes_down();
        self.observers
            .history
            .end_unplanned(fault, self.scheduler.now());
        self.end(index);
        if let Some(node) = stopped {
            self.restart(node);
        }
    }

    /// Gives an end to the faults that were still in effect when the run failed.
    pub fn close_unplanned(&mut self) {
        self.lose_held();
        self.observers.history.close_unplanned(self.scheduler.now());
    }

    /// Lets a message arrive now, if the filter still holds it.
    pub fn release(&mut self, key: MessageKey) {
        self.network
            .release(key, &mut self.scheduler, &mut self.observers);
    }

    /// Removes the filter, and loses the messages that are still held.
    pub fn lose_held(&mut self) {
        self.network
            .lose_held(&mut self.scheduler, &mut self.observers);
    }
}
