//! The network: which messages are lost, duplicated, delayed or stopped by a partition.

use formats::order::OrderBy;

use super::copies::Copies;
use crate::NodeId;
use crate::basics::fingerprint::rounded;
use crate::basics::random::{combine, mix};
use crate::fault::Fault;
use crate::plan::MessageKey;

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

/// An active partition, with its nodes as bits.
struct Cut {
    id: usize,
    from: u64,
    to: u64,
}

/// Distinguishes equal messages, and decides what happens to each.
pub(crate) struct Network {
    pub weather: Weather,
    copies: Copies,
    cuts: Vec<Cut>,
    /// The two copies of each liar, as bits.
    pairs: Vec<u64>,
}

/// The id of partitions that a script makes. The id of a planned partition is the index of its fault.
pub(crate) const SCRIPTED: usize = usize::MAX;

impl Network {
    pub fn new(weather: Weather, copies: Copies) -> Network {
        Network {
            weather,
            copies,
            cuts: Vec::new(),
            pairs: Vec::new(),
        }
    }

    /// Returns the memory of the counts, for the next run.
    pub fn take_copies(&mut self) -> Copies {
        let mut copies = std::mem::take(&mut self.copies);
        copies.clear();
        copies
    }

    /// Returns the key of the next message with these contents on this link.
    #[inline(always)]
    pub fn key(&mut self, from: NodeId, to: NodeId, contents: u64) -> MessageKey {
        // The contents are already a hash, so one multiplication is enough to mix in the link.
        let link = (from.index() as u64) << 16 | to.index() as u64 | 1 << 32;
        let copy = self
            .copies
            .count(contents ^ link.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        MessageKey {
            from,
            to,
            contents,
            copy,
        }
    }

    /// Returns whether no message has a fault.
    #[inline]
    pub fn is_calm(&self) -> bool {
        matches!(self.weather, Weather::Calm) && self.cuts.is_empty()
    }

    /// Returns what happens to this message.
    #[inline(always)]
    pub fn treatment(&self, key: MessageKey) -> Treatment {
        match &self.weather {
            Weather::Calm => Treatment::default(),
            Weather::Drawn(odds) => odds.draw(key),
            Weather::Planned(faults) => faults.of(key),
        }
    }

    pub fn cut(&mut self, id: usize, from: u64, to: u64, one_way: bool) {
        self.cuts.push(Cut { id, from, to });
        if !one_way {
            self.cuts.push(Cut {
                id,
                from: to,
                to: from,
            });
        }
        self.keep_pairs_together();
    }

    /// Puts the second copy of a liar on the same side of every partition as the first.
    pub fn pair(&mut self, first: NodeId, second: NodeId) {
        self.pairs.push(bits(&[first, second]));
        self.keep_pairs_together();
    }

    fn keep_pairs_together(&mut self) {
        for pair in &self.pairs {
            let sides = self
                .cuts
                .iter_mut()
                .flat_map(|cut| [&mut cut.from, &mut cut.to]);
            for side in sides.filter(|side| **side & pair != 0) {
                *side |= pair;
            }
        }
    }

    pub fn mend(&mut self, id: usize) {
        self.cuts.retain(|cut| cut.id != id);
    }

    pub fn mend_all(&mut self) {
        self.cuts.clear();
    }

    /// Returns the nodes that this node's messages do not reach, as bits.
    pub fn cut_from(&self, from: NodeId) -> u64 {
        let cuts = self.cuts.iter().filter(|cut| cut.from & bit(from) != 0);
        cuts.fold(0, |to, cut| to | cut.to)
    }

    pub fn has_cuts(&self) -> bool {
        !self.cuts.is_empty()
    }

    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        !self.cuts.is_empty() && {
            let (from, to) = (bit(from), bit(to));
            self.cuts
                .iter()
                .any(|cut| cut.from & from != 0 && cut.to & to != 0)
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

/// Returns a node as a bit of a group.
pub(crate) fn bit(node: NodeId) -> u64 {
    1 << node.index()
}

/// Returns a group of nodes as bits.
pub(crate) fn bits(nodes: &[NodeId]) -> u64 {
    nodes.iter().fold(0, |bits, node| bits | bit(*node))
}
