//! The text that explains a violation.

use super::Inconsistency;
use super::words::{Description, Words, sentence};
use simulator::history::telling::wrapped;

/// The maximum number of reasons to show.
const MOST_REASONS: usize = 8;

pub(crate) fn tell(words: &Words<'_>, description: Description) -> Inconsistency {
    let Description {
        headline,
        marked,
        mut reasons,
    } = description;
    let marked = words.calls.list[marked].place;
    let enough: Vec<usize> = words.calls.list.iter().map(|call| call.place).collect();

    let mut lines = wrapped(&sentence(&headline));
    let mut told = Vec::new();
    reasons.retain(|reason| {
        let is_new = !told.contains(reason);
        told.push(reason.clone());
        is_new
    });
    let more = reasons.len().saturating_sub(MOST_REASONS);
    reasons.truncate(MOST_REASONS);
    if more > 0 {
        reasons.push(format!("… {more} more …"));
    }
    lines.extend(reasons.iter().flat_map(|reason| wrapped(&sentence(reason))));
    Inconsistency {
        marked,
        enough,
        text: lines.join("\n"),
    }
}
