//! How large the extended search of a standard scenario is, and what a search has left out. See
//! [`formats::extended_search`].

use formats::extended_search::{MOST_PARTS, SearchNote};

use super::inquiry::{Inquiry, Which};
use crate::world::Kinds;

/// The work of one part.
pub(super) const PART_WORK: u64 = 250_000;
/// The work of an extended search for each seed, unless the author has set it.
const WORK_PER_SEED: u64 = 4_000;

/// Returns what is left to try after a search with this many seeds has passed.
pub(super) fn note(inquiry: &Inquiry<'_>, which: &Which, seeds: u64) -> Option<SearchNote> {
    if !inquiry.experiment.is_standard() {
        return None;
    }

    let parts = match which {
        Which::Seed(_)
        | Which::Plan(_)
        | Which::Untold(_)
        | Which::Shrunk(_)
        | Which::Confirmation { .. } => return None,
        Which::Part { .. } => 0,
        Which::All { .. } | Which::UntilFound | Which::Thorough => parts(inquiry, seeds),
    };
    Some(SearchNote {
        parts,
        unused_sizes: unused_sizes(inquiry),
        unused_faults: unused_faults(inquiry),
    })
}

pub(super) fn parts(inquiry: &Inquiry<'_>, seeds: u64) -> u64 {
    let settings = inquiry.experiment.settings();
    let planned = match settings.extended_work {
        Some(work) => work.saturating_mul(seeds) / settings.seeds.max(1),
        None => seeds.saturating_mul(WORK_PER_SEED),
    };

    // Otherwise, a design with more traffic would be tested in fewer runs.
    let work = inquiry
        .work
        .cost()
        .clamp(planned, planned.saturating_mul(2));
    (work / PART_WORK).min(MOST_PARTS)
}

/// Returns the declared cluster sizes that no run had.
fn unused_sizes(inquiry: &Inquiry<'_>) -> Vec<usize> {
    let mut sizes = inquiry.experiment.cluster_sizes();
    sizes.retain(|size| inquiry.cluster_sizes >> size & 1 == 0);
    sizes
}

/// Names the declared faults that no run had.
fn unused_faults(inquiry: &Inquiry<'_>) -> Vec<String> {
    let declared = inquiry.experiment.settings().faults.declared();
    let faults = Kinds::NAMED
        .iter()
        .filter(|(kind, ..)| declared.has(*kind) && !inquiry.coverage.faults.has(*kind))
        .map(|(_, name, _)| (*name).to_owned());
    faults.collect()
}
