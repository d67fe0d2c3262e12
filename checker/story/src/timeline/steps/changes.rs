//! The changes of a step. A long run has megabytes of states, so they are compared only on request.

use std::fmt;
use std::ops::Deref;
use std::slice;
use std::sync::{Arc, OnceLock};

use super::super::changes::{Change, changes, has_changes, whole_changes};

/// What a step changes in its node's memory.
#[derive(Clone, Default)]
pub struct StepChanges {
    /// The state before and after each event of the step that records one.
    states: Vec<[Arc<str>; 2]>,
    all: OnceLock<Vec<Change>>,
    is_empty: OnceLock<bool>,
}

impl StepChanges {
    /// Adds the changes from one state to the next.
    pub fn add(&mut self, before: Arc<str>, after: Arc<str>) {
        self.states.push([before, after]);
        (self.all, self.is_empty) = Default::default();
    }

    /// The changes, without shortening any value.
    pub fn unabridged(&self) -> Vec<Change> {
        let pairs = self.states.iter();
        Vec::from_iter(pairs.flat_map(|[before, after]| whole_changes(before, after)))
    }

    /// Whether nothing changes. This takes much less time than listing the changes.
    pub fn is_empty(&self) -> bool {
        if let Some(all) = self.all.get() {
            return all.is_empty();
        }
        let differ = |[before, after]: &[Arc<str>; 2]| has_changes(before, after);
        *self
            .is_empty
            .get_or_init(|| !self.states.iter().any(differ))
    }
}

impl Deref for StepChanges {
    type Target = [Change];

    fn deref(&self) -> &[Change] {
        self.all.get_or_init(|| {
            let pairs = self.states.iter();
            Vec::from_iter(pairs.flat_map(|[before, after]| changes(before, after)))
        })
    }
}

impl<'a> IntoIterator for &'a StepChanges {
    type Item = &'a Change;
    type IntoIter = slice::Iter<'a, Change>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl PartialEq for StepChanges {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl fmt::Debug for StepChanges {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_knows_whether_it_changes_anything_without_listing_its_changes() {
        let states = [
            "Node { term: 1, seen: {1, 2}, log: [Put(1), Put(2)] }",
            "Node { term: 2, seen: {1, 2}, log: [Put(1), Put(2)] }",
            "Node { term: 1, seen: {2, 1}, log: [Put(1), Put(2)] }",
            "Node { term: 1, seen: {1, 2}, log: [Put(1)] }",
            "Node { term: 1, seen: {1, 2} }",
            "Leader(Node { votes: {1: true, 2: false} })",
            "Leader(Node { votes: {2: false, 1: true} })",
            "Leader(Node { votes: {1: true, 2: true} })",
            "Follower(Node { votes: {1: true, 2: true} })",
            "a custom format",
        ];
        for before in states {
            for after in states {
                let mut step = StepChanges::default();
                step.add(before.into(), after.into());
                let is_empty = step.is_empty();
                assert!(step.all.get().is_none());
                assert_eq!(is_empty, step.iter().next().is_none(), "{before} → {after}");
            }
        }
    }
}
