//! Lets the runs of one scenario have different numbers of nodes.
//!
//! A plan has no field for that number, so its cluster ends with the last node that it names. To name that node, a larger
//! run gives it a clock without any error. Shrinking can remove this like any fault, which makes the cluster smaller.

use std::borrow::Cow;

use crate::basics::random::combine;
use crate::examine::{FaultChoice, Input, Settings};
use crate::plan::Fault;
use crate::{NodeId, Random};

/// Returns the settings for one run, and the fault that records its size.
pub(super) fn resized<'s>(
    usual: &'s Settings,
    most: usize,
    input: &Input,
) -> (Cow<'s, Settings>, Option<Fault>) {
    let fewest = usual.names.len();
    let count = match &input.faults {
        FaultChoice::Nemesis { seed, .. } if most > fewest => {
            // Most bugs show soonest in a small cluster, and a large one is slow.
            match Random::from_seed(combine(*seed, 5)).below(24) {
                0 => most,
                1..7 => fewest + 1,
                7..12 => fewest + 2,
                _ => fewest,
            }
        }
        FaultChoice::Given(faults) if most > fewest => {
            let named = faults
                .iter()
                .flat_map(Fault::nodes)
                .chain(input.operations.iter().map(|it| it.node));
            named.map(|node| node.index() + 1).fold(fewest, usize::max)
        }
        _ => fewest,
    };
    if count == fewest {
        return (Cow::Borrowed(usual), None);
    }
    let count = count.min(most);
    let added = (fewest..count).map(|index| NodeId::new(index).to_string());
    let names = usual.names.iter().cloned().chain(added).collect();
    let marker = Fault::Skew {
        node: NodeId::new(count - 1),
        offset: 0,
        drift: 0,
    };
    let is_drawn = matches!(input.faults, FaultChoice::Nemesis { .. });
    (
        Cow::Owned(Settings {
            names,
            ..usual.clone()
        }),
        is_drawn.then_some(marker),
    )
}
