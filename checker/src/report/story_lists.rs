//! The lists of faults and calls above the rows of a story.

use std::collections::{BTreeMap, BTreeSet};

use formats::list::first_items;
use formats::plan::Fault;
use formats::record::Story;
use formats::trace::Client;
use story::operations::Operations;
use story::timeline::Timeline;

use super::Detail;
use super::layout::{field, item};

/// All faults and then all calls, numbered.
pub(super) fn numbered(story: &Story, detail: Detail) -> Vec<String> {
    let faults = match detail {
        Detail::All => &story.faults[..],
        Detail::Rows | Detail::Diagram => story.brief_faults(),
    };
    let operations = match detail {
        Detail::All => Operations::one_by_one(story),
        Detail::Rows | Detail::Diagram => Operations::of(story).items,
    };
    let count = faults.len() + operations.len();
    [
        list(faults, 1, count, detail),
        list(&operations, faults.len() + 1, count, detail),
    ]
    .concat()
}

/// The faults, and the calls, unless the rows of these `steps` say the same.
pub(super) fn beyond_rows(
    story: &Story,
    timeline: &Timeline<'_>,
    steps: &BTreeSet<usize>,
) -> Vec<String> {
    let in_rows = timeline.faults_in_rows(steps);
    let has_all_faults =
        in_rows == Some(story.fault_count) && story.plan.faults.iter().all(fits_into_row);

    let mut lists = Vec::new();
    if !has_all_faults {
        let faults = story.brief_faults();
        let label = if faults.len() == 1 { "Fault" } else { "Faults" };
        lists.extend(labeled_list(label, faults));
    }
    lists.extend(calls_beyond(story, &timeline.calls_in_rows(steps)));
    lists
}

/// The calls other than those that are `in_rows`, or a summary of all if there are many.
fn calls_beyond(story: &Story, in_rows: &BTreeSet<usize>) -> Vec<String> {
    let Operations { count, items, .. } = Operations::of(story);
    let others = Vec::from_iter((0..count).filter(|call| !in_rows.contains(call)));
    if others.is_empty() && !depends_on_clients(story) {
        return Vec::new();
    }

    let is_summary = items.len() != count;
    if is_summary || others.len() == count || depends_on_clients(story) {
        return labeled_list(if count == 1 { "Call" } else { "Calls" }, &items);
    }
    let others = Vec::from_iter(others.into_iter().map(|call| items[call].clone()));
    labeled_list("Besides", &others)
}

/// No row says that a timer is late or a clock is wrong, for example.
fn fits_into_row(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::Lose { .. }
            | Fault::Duplicate { .. }
            | Fault::Delay { .. }
            | Fault::SlowLink { .. }
            | Fault::Partition { .. }
            | Fault::Crash { sync: None, .. }
            | Fault::LoseUnsynced { .. }
            | Fault::Pause {
                messages_last: false,
                ..
            }
    )
}

/// Whether the failure is about a client, and only some of the calls are that client's. Rows do
/// not say who makes a call.
fn depends_on_clients(story: &Story) -> bool {
    let mut calls_by_client = BTreeMap::<Client, usize>::new();
    for call in story.trace.iter().flat_map(|trace| &trace.calls) {
        if call.client.is_planned() {
            *calls_by_client.entry(call.client).or_default() += 1;
        }
    }

    // The lines below a headline name the clients of the calls that they cite.
    let headline = story.broken.lines().next().unwrap_or_default();
    let mentions_client = [&story.promise, headline]
        .iter()
        .any(|text| text.contains("client"));
    mentions_client && calls_by_client.len() > 1 && calls_by_client.values().any(|calls| *calls > 1)
}

fn labeled_list(label: &str, texts: &[String]) -> Vec<String> {
    if texts.is_empty() {
        return Vec::new();
    }
    let (shown, others) = first_items(texts);
    let shown = Vec::from_iter(shown.iter().cloned().chain(remainder(others)));
    field(label, &shown.join(";\n"))
}

/// Numbers `texts` from `first` on, in a list that ends with `last`.
fn list(texts: &[String], first: usize, last: usize, detail: Detail) -> Vec<String> {
    let (shown, others) = match detail {
        Detail::All => (texts, 0),
        Detail::Rows | Detail::Diagram => first_items(texts),
    };
    let items = shown
        .iter()
        .zip(first..)
        .flat_map(|(text, number)| item(number, last, text));
    let more = remainder(others).map(|more| format!("    {more}"));
    items.chain(more).collect()
}

fn remainder(others: usize) -> Option<String> {
    (others > 0).then(|| format!("… and {others} more"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_is_cut_short_unless_all_is_wanted() {
        let lines = |detail| list(&vec!["a fault".to_owned(); 100], 1, 102, detail);
        assert_eq!(
            lines(Detail::Rows)[9..],
            ["     10. a fault", "    … and 90 more"]
        );
        assert_eq!(lines(Detail::All).len(), 100);
    }
}
