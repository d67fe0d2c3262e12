//! Lets the runs of one scenario have different numbers of nodes.
//!
//! The plan of a run of an unusual size has a [`Fault::ClusterSize`]. Shrinking can remove it like
//! any fault, if that makes the cluster smaller. A cluster always includes every node that its plan
//! names.

use std::borrow::Cow;

use crate::basics::random::combine;
use crate::examine::{FaultChoice, Input, Settings};
use crate::plan::Fault;
use crate::{NodeId, Random};

/// The numbers of nodes that a scenario allows.
#[derive(Clone, Copy)]
pub(super) struct ClusterSizes<'a> {
    pub usual: usize,
    /// Every size from the usual one up to this is allowed.
    pub most: usize,
    pub others: &'a [usize],
}

impl ClusterSizes<'_> {
    /// Returns them in ascending order.
    pub fn all(self) -> Vec<usize> {
        let is_allowed =
            |size: &usize| (self.usual..=self.most).contains(size) || self.others.contains(size);
        (0..=self.most.max(64)).filter(is_allowed).collect()
    }

    fn of_run(self, input: &Input) -> usize {
        match &input.faults {
            _ if self.usual == self.most && self.others.is_empty() => self.usual,
            FaultChoice::Seeded(_) => self.usual,
            FaultChoice::Nemesis { seed, nodes, .. } => nodes.unwrap_or_else(|| self.draw(*seed)),
            FaultChoice::Given(faults) => {
                let mut others = self.others.iter().copied();
                let stated = others.find(|size| faults.contains(&size_fault(*size)));
                let called = input.operations.iter().map(|operation| operation.node);
                let named = faults.iter().flat_map(Fault::nodes).chain(called);
                let needed = named
                    .map(|node| node.index() + 1)
                    .fold(stated.unwrap_or(self.usual), usize::max);
                self.all()
                    .into_iter()
                    .find(|size| *size >= needed)
                    .unwrap_or(self.most)
            }
        }
    }

    /// Most bugs show soonest in a small cluster, and a large one is slow.
    fn draw(self, seed: u64) -> usize {
        let size = match Random::from_seed(combine(seed, 5)).below(24) {
            0 => self.most,
            1..7 => self.usual + 1,
            7..12 => self.usual + 2,
            _ => self.usual,
        };
        size.min(self.most)
    }
}

/// Returns the settings for one run, and the fault that records its size.
pub(super) fn resized<'s>(
    usual: &'s Settings,
    sizes: ClusterSizes<'_>,
    input: &Input,
) -> (Cow<'s, Settings>, Option<Fault>) {
    let count = sizes.of_run(input);
    if count == sizes.usual {
        return (Cow::Borrowed(usual), None);
    }

    let mut settings = usual.clone();
    settings.names = resized_names(&usual.names, count).into();
    // The author has set the limit with no more than `most` nodes in mind.
    settings.limits.rate *= count.div_ceil(sizes.most) as u64;

    let is_drawn = matches!(input.faults, FaultChoice::Nemesis { .. });
    (Cow::Owned(settings), is_drawn.then(|| size_fault(count)))
}

/// Added nodes continue the series of the last name, so that `worker-6` follows `worker-5`.
fn resized_names(usual: &[String], count: usize) -> Vec<String> {
    let mut names = usual.to_vec();
    names.truncate(count);
    for index in names.len()..count {
        let next = names.last().and_then(|last| successor(last));
        let unused = next.filter(|name| !names.contains(name));
        names.push(unused.unwrap_or_else(|| NodeId::new(index).to_string()));
    }
    names
}

/// Returns the next name after one that ends in a number or a single letter, as `w2` and `stub-b` do.
fn successor(name: &str) -> Option<String> {
    let stem = name.trim_end_matches(|last: char| last.is_ascii_digit());
    if let Ok(number) = name[stem.len()..].parse::<u32>() {
        return Some(format!("{stem}{}", number.checked_add(1)?));
    }

    let (stem, letter) = name.rsplit_once('-')?;
    let letter: char = letter.parse().ok().filter(char::is_ascii_lowercase)?;
    let next = (letter..='z').nth(1)?;
    Some(format!("{stem}-{next}"))
}

fn size_fault(size: usize) -> Fault {
    Fault::ClusterSize {
        last: NodeId::new(size - 1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn added_nodes_continue_the_names_before_them() {
        for (usual, expected) in [
            ("n0 n1", "n0 n1 n2 n3"),
            ("boss worker-8", "boss worker-8 worker-9 worker-10"),
            ("server stub-a", "server stub-a stub-b stub-c"),
            ("server stub-y", "server stub-y stub-z n3"),
            ("lock key-store", "lock key-store n2 n3"),
            ("w2 w1", "w2 w1 n2 n3"),
            ("a b c d e", "a b c d"),
        ] {
            let usual = Vec::from_iter(usual.split(' ').map(str::to_owned));
            assert_eq!(resized_names(&usual, 4).join(" "), expected);
        }
    }
}
