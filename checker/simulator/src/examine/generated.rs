//! The last part of a standard scenario's search: runs that follow no script.

use super::experiment::{FaultChoice, Input};
use super::inquiry::{Ending, Inquiry};
use crate::faults::Pattern;
use crate::record::Run;

/// There is one generated run for this many seeds.
const SEEDS_PER_RUN: u64 = 4;

/// Makes the generated runs of a standard scenario with this many seeds.
pub(super) fn search(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    if !inquiry.experiment.is_standard() {
        return Ok(());
    }
    for number in 1..=seeds / SEEDS_PER_RUN {
        let input = Input {
            random: inquiry.salt.part(number, 32),
            operations: Vec::new(),
            faults: FaultChoice::Nemesis {
                seed: inquiry.salt.part(number, 33),
                pattern: Pattern::Generated,
            },
            check_at: None,
            detour: None,
        };
        // A record has no word for these runs. Like a schedule, one is repeated by its plan, and not by a seed.
        inquiry.effort.schedules += 1;
        let schedule = inquiry.effort.schedules;
        inquiry.try_once(Run::Schedule { schedule }, input)?;
    }
    Ok(())
}
