//! What a hint is about, which decides when it is given.

use std::collections::BTreeSet;

use formats::Family;

/// What a hint is about.
#[derive(Debug)]
#[non_exhaustive]
pub struct HintTopics {
    /// The steps of a milestone that it helps with.
    pub steps: Vec<u64>,
    /// For each fault that it mentions, the families that can cause it.
    pub(crate) faults: Vec<&'static [Family]>,
}

impl HintTopics {
    /// Whether the hint mentions only faults that are in a story with these families.
    pub(super) fn fit(&self, seen: &BTreeSet<Family>) -> bool {
        let mut faults = self.faults.iter();
        faults.all(|causes| causes.iter().any(|family| seen.contains(family)))
    }
}
