//! A run that leaves its scenario. Up to that moment, it is a run without faults, apart from those of the check.

use std::panic::resume_unwind;

use super::network::SCRIPTED;
use super::{LATENCY, Slot, Treatment, Weather, World};
use crate::fault::Fault;
use crate::{NodeId, Time};

/// Unwinds the check of a scenario when the run leaves it.
pub(crate) struct Leaving;

/// A detour that is ahead, or in progress.
#[derive(Clone, Copy)]
pub(super) struct Away {
    /// The last moment of the scenario, in microseconds.
    at: u64,
    /// When the last late message arrives, or the last late timer fires.
    late_until: u64,
}

impl World {
    /// Makes the run unwind with [`Leaving`] as soon as time would pass beyond `at`.
    pub fn leave_at(&mut self, at: u64) {
        self.horizon = at;
        self.away = Some(Away { at, late_until: 0 });
    }

    #[cold]
    pub(super) fn unwind(&mut self) -> ! {
        self.now = self.now.max(self.horizon);
        resume_unwind(Box::new(Leaving))
    }

    /// Lets time pass again.
    pub fn begin_detour(&mut self) {
        self.horizon = u64::MAX;
    }

    /// Returns whether the run has left its scenario, and the last check has not begun.
    pub(super) fn is_on_detour(&self) -> bool {
        self.away.is_some_and(|away| self.now > away.at)
    }

    /// Returns when the last late message or timer of the detour is due.
    pub fn late_until(&self) -> u64 {
        self.away.map_or(0, |away| away.late_until)
    }

    /// Ends the detour and all its faults.
    pub fn end_detour(&mut self) {
        // In this order, the story gets no row for it. The last check usually heals, too.
        self.heal();
        self.away = None;
        self.standing.healed = true;
        self.network.weather = Weather::Calm;
        if let Some(sightings) = &mut self.sightings {
            sightings.is_over = true;
        }
    }

    /// Keeps the faults of a detour out of the time before it, where the scenario's check does not expect them. Only a
    /// duplicate can be made earlier, because it arrives later.
    #[cold]
    pub(super) fn confine(&mut self, planned: Treatment) -> Treatment {
        let Some(away) = &mut self.away else {
            return planned;
        };
        let arrival = |extra: u64| (self.now + LATENCY).saturating_add(extra);
        let treatment = match self.now > away.at {
            true => planned,
            false => Treatment {
                copy_after: planned.copy_after.filter(|extra| arrival(*extra) > away.at),
                ..Treatment::default()
            },
        };
        let extra = treatment.delay.max(treatment.copy_after.unwrap_or(0));
        if extra > 0 {
            away.late_until = away.late_until.max(arrival(extra));
        }
        treatment
    }

    /// Ends the faults that the check has caused, and no others.
    pub fn end_script(&mut self) {
        self.network.mend(SCRIPTED);
        self.log_fault_state();
        for fault in self.standing.scripted.clone() {
            match fault {
                Fault::Partition { from, to, end, .. } if end == Time::MAX => {
                    self.close_cut(&from, &to);
                }
                Fault::Pause { node, end, .. } if end == Time::MAX => self.resume(node),
                Fault::Crash {
                    node, down: None, ..
                } => self.restart(node),
                _ => {}
            }
        }
        self.end_scripted(|fault| matches!(fault, Fault::Partition { .. }));
        for node in (0..self.slots.len()).map(NodeId::new) {
            let Slot { clock, timers, .. } = &self.slots[node.index()];
            if clock.drift != 0 {
                // A timer that a slow clock has set is a fault until it fires.
                let due = timers
                    .iter()
                    .map(|timer| self.now + clock.real(timer.after));
                if let Some(away) = &mut self.away {
                    away.late_until = due.fold(away.late_until, u64::max);
                }
                self.script_drift(node, 0);
            }
        }
    }
}
