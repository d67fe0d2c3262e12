//! Decides which messages are lost, duplicated or delayed.

use formats::order::OrderBy;

use crate::basics::fingerprint::rounded;
use crate::basics::random::{combine, mix};
use crate::plan::{Fault, MessageKey};

/// The source of message faults.
pub(crate) enum Weather {
    /// No message has a fault.
    Calm,
    /// The fate of each message is drawn from a hash of the seed and its key, so it does not depend on what happened to
    /// other messages.
    Drawn(Odds),
    /// Exactly these faults happen.
    Planned(Treatments),
}

/// The odds of message faults, as thresholds for a random 64-bit number.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Odds {
    pub seed: u64,
    pub loss: u64,
    pub duplication: u64,
    pub delay: u64,
    /// The range of delays for delayed and duplicated messages, in microseconds.
    pub extra: (u64, u64),
}

/// What happens to one message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Treatment {
    pub lost: bool,
    pub copy_after: Option<u64>,
    pub delay: u64,
}

impl Treatment {
    /// Returns whether any fault hits the message.
    #[inline(always)]
    pub fn is_fault(self) -> bool {
        self != Treatment::default()
    }

    /// Returns how late the message or its duplicate is, whichever arrives last.
    #[inline(always)]
    pub fn longest_delay(self) -> u64 {
        self.delay.max(self.copy_after.unwrap_or(0))
    }
}

impl Weather {
    /// Returns what happens to this message.
    #[inline(always)]
    pub fn treatment(&self, key: MessageKey) -> Treatment {
        match self {
            Weather::Calm => Treatment::default(),
            Weather::Drawn(odds) => odds.draw(key),
            Weather::Planned(faults) => faults.of(key),
        }
    }
}

impl Odds {
    #[inline(always)]
    fn draw(&self, key: MessageKey) -> Treatment {
        let link =
            (key.from.index() as u64) << 48 | (key.to.index() as u64) << 32 | u64::from(key.copy);
        let first = combine(self.seed ^ key.contents, link);
        let (shortest, longest) = self.extra;
        let late = |roll: u64| shortest + mix(roll) % (longest - shortest).max(1);
        // Most scenarios declare only some kinds of faults, so do not draw numbers for the others.
        let drawn = |salt: u64, threshold: u64| {
            let roll = if threshold > 0 {
                mix(first ^ salt)
            } else {
                u64::MAX
            };
            (roll < threshold).then(|| late(roll))
        };
        Treatment {
            lost: first < self.loss,
            copy_after: drawn(0x5bd1_e995, self.duplication),
            delay: drawn(0x1b87_3593, self.delay).unwrap_or(0),
        }
    }
}

/// The message faults of a plan, by message. Most plans have very few.
pub(crate) struct Treatments(Vec<(MessageKey, Treatment)>);

impl Treatments {
    pub fn new(faults: &[Fault]) -> Treatments {
        let mut by_key = Vec::new();
        for fault in faults {
            if let Fault::Lose { message }
            | Fault::Duplicate { message, .. }
            | Fault::Delay { message, .. } = fault
            {
                by_key.push((coarse(*message), fault));
            }
        }
        by_key.order_by(|one, other| one.0.cmp(&other.0));
        let mut treatments = Vec::new();
        for faults in by_key.chunk_by(|one, other| one.0 == other.0) {
            let mut treatment = Treatment::default();
            for (_, fault) in faults {
                match fault {
                    Fault::Duplicate { extra, .. } => treatment.copy_after = Some(*extra),
                    Fault::Delay { extra, .. } => treatment.delay = *extra,
                    _ => treatment.lost = true,
                }
            }
            treatments.push((faults[0].0, treatment));
        }
        Treatments(treatments)
    }

    pub fn of(&self, key: MessageKey) -> Treatment {
        let found = self.0.binary_search_by_key(&coarse(key), |(key, _)| *key);
        found.map_or_else(|_| Treatment::default(), |index| self.0[index].1)
    }
}

fn coarse(key: MessageKey) -> MessageKey {
    let contents = rounded(key.contents);
    MessageKey { contents, ..key }
}
