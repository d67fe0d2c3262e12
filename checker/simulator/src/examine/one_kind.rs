//! Makes only one kind of a standard scenario's runs, to measure what that kind finds and costs.

use std::cell::RefCell;

use super::experiment::FaultChoice;
use super::extended::{self, Kind};
use super::inquiry::{Ending, Inquiry};
use super::{detours, generated, search};

/// The work for a kind that only the extended search has.
const WORK_PER_SEED: u64 = 1_000;

thread_local! {
    static KIND: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Limits the searches on this thread to one of the [`RUN_KINDS`](formats::run_kinds::RUN_KINDS).
pub(crate) fn limit_to(kind: Option<String>) {
    KIND.set(kind);
}

/// Returns the kind that was set.
pub(super) fn chosen() -> Option<String> {
    KIND.with_borrow(Clone::clone)
}

/// Searches with the kind that was set; `None` if there is none.
pub(super) fn search(inquiry: &mut Inquiry<'_>, seeds: u64) -> Option<Ending> {
    let kind = chosen()?;
    Some(match kind.as_str() {
        "systematic" => search::search(inquiry, 0),
        "detours" => detours::search(inquiry),
        "generated" => generated::search(inquiry, seeds),
        "dense" => extended::search_with(inquiry, Kind::Dense, seeds * WORK_PER_SEED),
        "broken-link" => extended::search_with(inquiry, Kind::BrokenLink, seeds * WORK_PER_SEED),
        "rare-work" => extended::search_with(inquiry, Kind::RareWork, seeds * WORK_PER_SEED),
        kind => (1..=seeds).try_for_each(|seed| {
            let own = match inquiry.seeded(seed).faults {
                FaultChoice::Nemesis { pattern, .. } => pattern.name(),
                FaultChoice::Seeded(_) | FaultChoice::Given(_) => "random",
            };
            if own == kind {
                inquiry.try_seed(seed, seeds)
            } else {
                Ok(())
            }
        }),
    })
}
