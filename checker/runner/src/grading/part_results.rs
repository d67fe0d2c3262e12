//! Combines the results of a scenario's processes, as if a single process had made all the runs.

use formats::cost_note::CostNote;
use formats::extended_search::SearchNote;
use formats::record::{Effort, Notes, Run};

use super::outcome::{Crash, Outcome};
use super::scenario::ScenarioRun;

/// Adds the next part of an extended search to the runs before it, which have all passed.
pub fn add_part(total: &mut ScenarioRun, part: ScenarioRun) {
    assert!(total.has_passed());
    let earlier = total.result.effort;
    let notes = combined_notes(total, &part);

    *total = part;
    total.result.effort = sum(&earlier, &total.result.effort);
    renumber_outcome(&mut total.result.outcome, &earlier);
    total.notes = notes;
}

/// The sums saturate, because a submission's record is not trusted.
fn sum(earlier: &Effort, part: &Effort) -> Effort {
    Effort {
        schedules: earlier.schedules.saturating_add(part.schedules),
        seeds: earlier.seeds.saturating_add(part.seeds),
        detours: earlier.detours.saturating_add(part.detours),
        shrinks: earlier.shrinks.saturating_add(part.shrinks),
        events: earlier.events.saturating_add(part.events),
        messages: earlier.messages.saturating_add(part.messages),
        explored: earlier.explored,
        unmatched: earlier.unmatched,
    }
}

fn combined_notes(earlier: &ScenarioRun, part: &ScenarioRun) -> Notes {
    let (before, mut notes) = (earlier.notes.clone(), part.notes.clone());
    let assertions = before.assertion.into_iter().chain(notes.assertion);
    notes.assertion = assertions.min_by_key(|note| note.events);

    if part.has_passed() {
        let costs = before.cost.into_iter().chain(notes.cost);
        notes.cost = costs.reduce(CostNote::merge);
        notes.search = Some(search_note(earlier, part));
    }
    notes
}

fn search_note(earlier: &ScenarioRun, part: &ScenarioRun) -> SearchNote {
    let mut note = earlier.notes.search.clone().unwrap_or_default();
    note.parts = earlier.parts_left().saturating_sub(1);
    if let Some(of_part) = &part.notes.search {
        note.unused_sizes
            .retain(|size| of_part.unused_sizes.contains(size));
        note.unused_faults
            .retain(|name| of_part.unused_faults.contains(name));
    }
    note
}

fn renumber_outcome(outcome: &mut Outcome, earlier: &Effort) {
    match outcome {
        Outcome::Broken(story)
        | Outcome::Storm(story)
        | Outcome::Crashed(Crash::Panicked(story)) => renumber(&mut story.run, earlier),
        Outcome::NotDeterministic(difference) => renumber(&mut difference.run, earlier),
        Outcome::NeverReturns(stuck)
        | Outcome::Crashed(
            Crash::StackOverflow(Some(stuck))
            | Crash::OutOfMemory {
                at: Some(stuck), ..
            }
            | Crash::Exited {
                at: Some(stuck), ..
            }
            | Crash::Killed {
                at: Some(stuck), ..
            },
        ) => {
            if let Some(run) = &mut stuck.run {
                renumber(run, earlier);
            }
        }
        _ => {}
    }
}

/// A part counts its runs from one.
fn renumber(run: &mut Run, earlier: &Effort) {
    match run {
        Run::Schedule { schedule: number } | Run::Trial { trial: number } => {
            *number = number.saturating_add(earlier.schedules);
        }
        Run::Detour { detour } => *detour = detour.saturating_add(earlier.detours),
        _ => {}
    }
}
