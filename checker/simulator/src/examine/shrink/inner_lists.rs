//! Removes items from the lists inside requests, such as the transfers of a block.

use std::rc::Rc;

use super::{Candidate, Shrinker};
use crate::node::inner_list::InnerList;

impl Shrinker<'_, '_> {
    /// Shrinks each list, and then removes the operations that are no longer needed.
    pub(super) fn shorter_lists(&mut self, mut best: Candidate) -> Candidate {
        let Some(list) = self.inquiry.experiment.settings().inner_list.clone() else {
            return best;
        };
        if best.has_many_operations() {
            return best;
        }

        loop {
            let mut has_shrunk = false;
            // Later items tend to depend on earlier ones, so they must go first.
            for index in (0..best.operations.len()).rev() {
                has_shrunk |= self.shorten_list(&*list, &mut best, index);
            }
            if !has_shrunk {
                return best;
            }
            best = self.fewer_operations(best);
        }
    }

    /// Shrinks the list in one operation. Returns whether it got shorter.
    fn shorten_list(&mut self, list: &dyn InnerList, best: &mut Candidate, index: usize) -> bool {
        let request = Rc::clone(&best.operations[index].request);
        let length = list.length(&*request);

        let mut candidate = best.clone();
        let (kept, _) = self.fewest(Vec::from_iter(0..length), |shrinker, kept| {
            candidate.operations[index].request = list.with_only(&*request, kept);
            shrinker.reaches(&candidate)
        });
        best.operations[index].request = list.with_only(&*request, &kept);
        kept.len() < length
    }
}
