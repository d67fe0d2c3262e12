//! Lets the runs of one scenario have different numbers of nodes.
//!
//! A plan has no field for that number, so a run of an unusual size gives its last node a clock
//! without any error. Shrinking can remove this *marker* like any fault, if that makes the cluster
//! smaller. A cluster always includes every node that its plan names.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use crate::basics::random::combine;
use crate::examine::{FaultChoice, Input, Settings};
use crate::plan::Fault;
use crate::{NodeId, Random};

/// Returns the settings for one run, and the fault that records its size.
pub(super) fn resized<'s>(
    settings: &'s Settings,
    allowed: RangeInclusive<usize>,
    input: &Input,
) -> (Cow<'s, Settings>, Option<Fault>) {
    let (usual, (fewest, most)) = (settings.names.len(), allowed.into_inner());
    let count = match &input.faults {
        _ if fewest == most => usual,
        FaultChoice::Seeded(_) => usual,
        FaultChoice::Nemesis {
            nodes: Some(nodes), ..
        } => *nodes,
        // Most bugs show soonest in a small cluster, and a large one is slow.
        FaultChoice::Nemesis { seed, .. } => match Random::from_seed(combine(*seed, 5)).below(24) {
            0 => most,
            1..7 => usual + 1,
            7..12 => usual + 2,
            _ => usual,
        },
        FaultChoice::Given(faults) => {
            let marked = (fewest..usual).find(|size| faults.contains(&marker(*size)));
            let named = faults
                .iter()
                .flat_map(Fault::nodes)
                .chain(input.operations.iter().map(|it| it.node));
            named
                .map(|node| node.index() + 1)
                .fold(marked.unwrap_or(usual), usize::max)
        }
    };
    let count = count.min(most);
    if count == usual {
        return (Cow::Borrowed(settings), None);
    }

    let added = (usual..count).map(|index| NodeId::new(index).to_string());
    let names = settings
        .names
        .iter()
        .take(count)
        .cloned()
        .chain(added)
        .collect();
    let is_drawn = matches!(input.faults, FaultChoice::Nemesis { .. });
    (
        Cow::Owned(Settings {
            names,
            ..settings.clone()
        }),
        is_drawn.then(|| marker(count)),
    )
}

fn marker(size: usize) -> Fault {
    Fault::Skew {
        node: NodeId::new(size - 1),
        offset: 0,
        drift: 0,
    }
}
