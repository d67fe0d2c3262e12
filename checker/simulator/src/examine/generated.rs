//! The last part of a standard scenario's search: runs that follow no script.

use std::ops::Range;

use super::experiment::{FaultChoice, Input};
use super::inquiry::{Ending, Inquiry, SEEDS_PER_GENERATED_RUN};
use crate::faults::Pattern;
use crate::record::Run;

/// How often an interleaved run suspends a node.
const ROUNDS: Range<u64> = 3..14;

/// Makes the generated runs of a standard scenario with this many seeds.
pub(super) fn search(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    make_runs(
        inquiry,
        &|_| Pattern::Generated,
        seeds / SEEDS_PER_GENERATED_RUN,
        32,
    )
}

/// Makes its interleaved runs.
pub(super) fn search_interleaved(inquiry: &mut Inquiry<'_>, seeds: u64) -> Ending {
    let count = inquiry.experiment.settings().interleaved_runs_for(seeds);
    // Short runs come first, because they have the best stories.
    let rounds = |number| ROUNDS.start + (ROUNDS.end - ROUNDS.start) * (number - 1) / count;
    make_runs(
        inquiry,
        &|number| Pattern::Interleaved(rounds(number)),
        count,
        34,
    )
}

/// `part` and the next number select the parts of the salt that these runs use.
fn make_runs(
    inquiry: &mut Inquiry<'_>,
    pattern: &dyn Fn(u64) -> Pattern,
    count: u64,
    part: u64,
) -> Ending {
    if !inquiry.experiment.is_standard() {
        return Ok(());
    }
    for number in 1..=count {
        if inquiry.work.skips_run() {
            continue;
        }
        let input = Input {
            random: inquiry.salt.part(number, part),
            operations: Vec::new(),
            faults: FaultChoice::Nemesis {
                seed: inquiry.salt.part(number, part + 1),
                pattern: pattern(number),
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
