//! Cuts texts that the code under test can make as long as it likes.

use formats::trace_limits;

use super::safety;
use crate::record::Verdict;

/// The maximum length of a text, in bytes. Checks write far less.
const LONGEST: usize = 16 * 1024;

/// Returns as much of `text` as is worth keeping.
pub(crate) fn text(text: &str) -> String {
    if text.len() <= LONGEST {
        return text.to_owned();
    }
    let start = text.char_indices().take_while(|(at, _)| *at < LONGEST);
    start.map(|(_, letter)| letter).chain(['…']).collect()
}

/// Cuts the texts of a verdict, and strips its trace if that is too large for a class report.
pub(crate) fn verdict(mut verdict: Verdict) -> Verdict {
    let texts = match &mut verdict {
        Verdict::Passed => Vec::new(),
        Verdict::Broken(story) | Verdict::Crashed(story) | Verdict::Storm(story) => {
            if let Some(trace) = &mut story.trace {
                if !trace_limits::fits(trace) {
                    trace_limits::strip(trace);
                }
                trace.failure.breaks_safety = safety::is_broken_by(&story.broken);
            }
            let lists = [&mut story.faults, &mut story.operations, &mut story.diagram];
            lists
                .into_iter()
                .chain(&mut story.folded_faults)
                .flatten()
                .chain([&mut story.broken])
                .collect()
        }
        Verdict::NotImplemented(place) => vec![&mut place.text],
        Verdict::NotDeterministic(difference) => {
            vec![&mut difference.first, &mut difference.second]
        }
        Verdict::SuiteFault(reason) | Verdict::UnfitPlan(reason) => vec![reason],
    };
    for long in texts {
        *long = text(long);
    }
    verdict
}
