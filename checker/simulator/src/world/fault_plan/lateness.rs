//! Timers that a plan makes fire late. Their `Debug` text identifies them.

use std::collections::HashMap;

use crate::NodeId;
use crate::basics::fingerprint::{fingerprint, rounded};
use crate::plan::{Fault, TimerKey};

/// The timers that fire late. A run creates this only if it plans such timers, or if a plan will be made from it:
/// looking at a timer costs as much as formatting it.
#[derive(Clone, Debug, Default)]
pub(super) struct Lateness {
    planned: HashMap<TimerKey, u64>,
    copies: HashMap<(NodeId, u64), u32>,
    /// The key of every timer that was set, by its id.
    pub keys: HashMap<u32, TimerKey>,
}

impl Lateness {
    /// Returns the late timers among `faults`, if there are any.
    pub fn of(faults: &[Fault]) -> Option<Lateness> {
        let mut planned = HashMap::new();
        for fault in faults {
            if let Fault::Late { timer, extra } = fault {
                planned.insert(coarse(*timer), *extra);
            }
        }
        (!planned.is_empty()).then(|| Lateness {
            planned,
            ..Lateness::default()
        })
    }

    /// Records a timer that is being set. Returns its key, and how late it will fire, in microseconds.
    pub fn of_timer(&mut self, node: NodeId, id: u32, timer: &str) -> (TimerKey, u64) {
        let timer = fingerprint(timer);
        let copies = self.copies.entry((node, timer)).or_insert(0);
        let key = TimerKey {
            node,
            timer,
            copy: *copies,
        };
        *copies += 1;
        self.keys.insert(id, key);
        (key, self.planned.get(&coarse(key)).copied().unwrap_or(0))
    }
}

fn coarse(key: TimerKey) -> TimerKey {
    let timer = rounded(key.timer);
    TimerKey { timer, ..key }
}
