//! The partitions that are in effect.

use crate::NodeId;
use crate::world::bits::{bit, bits};

/// The id of partitions that a script makes. The id of a planned partition is the index of its fault.
pub(crate) const SCRIPTED: usize = usize::MAX;

/// An active partition, with its nodes as bits.
struct Cut {
    id: usize,
    from: u64,
    to: u64,
}

/// The partitions that are in effect. The two copies of a liar are on the same side of each.
#[derive(Default)]
pub(crate) struct Partitions {
    cuts: Vec<Cut>,
    /// The two copies of each liar, as bits.
    pairs: Vec<u64>,
}

impl Partitions {
    pub fn cut(&mut self, id: usize, from: &[NodeId], to: &[NodeId], one_way: bool) {
        let (from, to) = (bits(from), bits(to));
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
    pub(super) fn pair(&mut self, first: NodeId, second: NodeId) {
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

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.cuts.is_empty()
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
