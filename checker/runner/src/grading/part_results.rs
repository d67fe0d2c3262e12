//! Combines the results of a scenario's processes, as if a single process had made all the runs.

use formats::cost_note::CostNote;
use formats::extended_search::SearchNote;
use formats::json::write_line_with_notes;
use formats::record::{Effort, Line, Run, Verdict};

use super::outcome::{Crash, Outcome};
use super::scenario::ScenarioRun;

/// Adds the next part of an extended search to the runs before it, which have all passed.
pub fn add_part(total: &mut ScenarioRun, part: ScenarioRun) {
    assert!(total.has_passed());
    let earlier = total.result.effort;
    let effort = sum(&earlier, &part.result.effort);

    total.record = combined_record(total, &part, effort).unwrap_or_default();
    total.result.effort = effort;
    total.result.outcome = part.result.outcome;
    renumber_outcome(&mut total.result.outcome, &earlier);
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

/// `None` if the part has recorded no verdict.
fn combined_record(earlier: &ScenarioRun, part: &ScenarioRun, total: Effort) -> Option<Vec<u8>> {
    let mut line: Line = serde_json::from_str(str::from_utf8(&part.record).ok()?).ok()?;
    if let Line::Finished {
        verdict, effort, ..
    } = &mut line
    {
        *effort = total;
        renumber_verdict(verdict, &earlier.result.effort);
    }

    let assertions = earlier
        .assertion_note()
        .into_iter()
        .chain(part.assertion_note());
    let assertion = assertions.min_by_key(|note| note.events);
    let text = if part.has_passed() {
        let costs = earlier.cost_note().into_iter().chain(part.cost_note());
        let cost = costs.reduce(CostNote::merge);
        write_line_with_notes(
            &line,
            cost.as_ref(),
            Some(&search_note(earlier, part)),
            assertion.as_ref(),
        )
    } else {
        write_line_with_notes(&line, None, None, assertion.as_ref())
    };
    Some(text.ok()?.into_bytes())
}

fn search_note(earlier: &ScenarioRun, part: &ScenarioRun) -> SearchNote {
    let mut note = earlier.search_note().unwrap_or_default();
    note.parts = earlier.parts_left().saturating_sub(1);
    if let Some(of_part) = part.search_note() {
        note.unused.retain(|name| of_part.unused.contains(name));
    }
    note
}

fn renumber_verdict(verdict: &mut Verdict, earlier: &Effort) {
    match verdict {
        Verdict::Broken(story) | Verdict::Crashed(story) | Verdict::Storm(story) => {
            renumber(&mut story.run, earlier);
        }
        Verdict::NotDeterministic(difference) => renumber_words(&mut difference.run, earlier),
        Verdict::Passed | Verdict::NotImplemented(_) | Verdict::SuiteFault(_) => {}
    }
}

fn renumber_outcome(outcome: &mut Outcome, earlier: &Effort) {
    match outcome {
        Outcome::Broken(story)
        | Outcome::Storm(story)
        | Outcome::Crashed(Crash::Panicked(story)) => renumber(&mut story.run, earlier),
        Outcome::NotDeterministic(difference) => renumber_words(&mut difference.run, earlier),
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
        ) => renumber_words(&mut stuck.run, earlier),
        _ => {}
    }
}

/// A part counts its runs from one.
fn renumber(run: &mut Run, earlier: &Effort) {
    match run {
        Run::Schedule { schedule } => *schedule = schedule.saturating_add(earlier.schedules),
        Run::Detour { detour } => *detour = detour.saturating_add(earlier.detours),
        _ => {}
    }
}

/// The same for a run in words, such as `schedule 4`.
fn renumber_words(run: &mut String, earlier: &Effort) {
    for (prefix, offset) in [
        ("schedule ", earlier.schedules),
        ("detour ", earlier.detours),
    ] {
        if let Some(Ok(number)) = run.strip_prefix(prefix).map(str::parse::<u64>) {
            *run = format!("{prefix}{}", number.saturating_add(offset));
        }
    }
}
