//! Checks that what readers are shown of a failure is true of its run.
//!
//! These are the rules of `story::timeline`. Breaking one is the checker's fault and not the
//! exercise's, so only `--strict` checks them.

use std::collections::BTreeSet;

use formats::callbacks::callbacks;
use formats::list::MOST_LISTED;
use formats::record::Story;
use formats::trace::{EventKind, Trace};
use runner::grading;
use story::timeline::{Exchanges, Style, StyledLine, Table, Timeline};

use super::check::{Line, failed};
use super::runs::Observed;
use crate::variants::{Built, Kind, variant_of};

const WIDTH: usize = 80;

/// A failed check for each wrong implementation whose stories break a rule.
pub fn check(programs: &[(&Built, &Option<Observed>)]) -> Vec<Line> {
    let mut lines = Vec::new();
    for (built, observed) in programs {
        let variant = variant_of(built);
        let results = observed
            .iter()
            .flat_map(|it| &it.first)
            .map(|run| &run.result);
        for result in results.filter(|_| matches!(variant.kind, Kind::Wrong(_))) {
            let story = grading::story(&result.outcome).into_iter();
            let reasons = story.flat_map(broken);
            lines.extend(reasons.map(|reason| {
                failed(
                    variant.name(),
                    format!(
                        "the story of `{}` {reason}; please report this",
                        result.test
                    ),
                )
            }));
        }
    }
    lines
}

fn broken(story: &Story) -> Vec<String> {
    // Only an invariant fails at no line of the suite.
    let traces = story.trace.iter();
    Vec::from_iter(traces.flat_map(|trace| broken_by_rows(trace, story.place.is_none())))
}

fn broken_by_rows(trace: &Trace, is_invariant: bool) -> Vec<String> {
    let Some(timeline) = Timeline::of(trace) else {
        return Vec::new();
    };
    let (displayed, text) = as_shown(&timeline);
    let mut broken = Vec::new();

    let details = Vec::from_iter(displayed.iter().map(|step| timeline.details(*step)));
    for event in required_callbacks(trace, is_invariant) {
        if !details
            .iter()
            .any(|row| row.handler.is_some() && row.event == event)
        {
            broken.push(format!(
                "has no row for the callback at {}",
                trace.events[event].at
            ));
        }
    }

    let is_hidden = |step: &usize| !displayed.contains(step) && !is_start(&timeline, *step);
    if (0..timeline.step_count()).any(|step| is_hidden(&step)) && !text.contains(['⋮', '↻', '└'])
    {
        broken.push("omits events without a mark".to_owned());
    }

    let in_rows = timeline.calls_in_rows(&displayed);
    for row in &details {
        if let Some(EventKind::Request { call }) = trace.events.get(row.event).map(|it| &it.what)
            && row.handler.is_some()
            && !in_rows.contains(call)
        {
            broken.push(format!(
                "lists the call at {} as missing from its rows",
                row.at
            ));
        }
        let is_empty = |change: &&String| {
            let sides = change.split_once(" → ");
            sides.is_some_and(|(before, after)| {
                before.split_once(' ').is_some_and(|(_, it)| it == after)
            })
        };
        broken.extend(
            row.changes
                .iter()
                .filter(is_empty)
                .map(|change| format!("shows no difference in `{change}`")),
        );
    }

    for &step in &displayed {
        let cells = timeline.cells(step);
        let changes = cells.effects.iter().filter(|it| it.style == Style::Change);
        let messages = cells.effects.iter().filter(|it| it.text.starts_with('→'));
        if changes.count().max(messages.count()) > MOST_LISTED {
            broken.push(format!("lists too many effects at {} ms", cells.time));
        }
    }

    broken.extend(omitted_despite_all(trace, timeline));
    broken
}

/// The steps that a report displays, and its rows. A `⋮` stands for each line under "Not shown".
fn as_shown(timeline: &Timeline<'_>) -> (BTreeSet<usize>, String) {
    if timeline.is_short() {
        let table = Table::of_short_run(timeline, WIDTH, 0);
        return (
            table.rows.keys().copied().collect(),
            text(table.lines(timeline)),
        );
    }
    let exchanges = Exchanges::of(timeline);
    let lines = exchanges
        .shown()
        .flat_map(|it| exchanges.lines(timeline, it, WIDTH));
    let omissions = "⋮".repeat(exchanges.omissions(timeline).len());
    (exchanges.displayed().collect(), text(lines) + &omissions)
}

/// The first events of the callbacks that receive and answer the failed call, and of the one that
/// breaks an invariant.
fn required_callbacks(trace: &Trace, is_invariant: bool) -> Vec<usize> {
    let failed = trace.evidence().and_then(|evidence| evidence.calls.first());
    let all = callbacks(trace);
    let of_call = all.iter().filter(|callback| {
        let input = &trace.events[callback.event].what;
        failed.is_some_and(|&call| {
            callback.answered.contains(&call) || *input == EventKind::Request { call }
        })
    });
    let is_now = |event: &usize| Some(trace.events[*event].at) == trace.violation;
    let last = all.last().map(|last| last.event).filter(is_now);
    let last = last.filter(|_| is_invariant && failed.is_some());
    of_call.map(|callback| callback.event).chain(last).collect()
}

/// The first step of which `replay --all` lacks a change, a response or a message.
fn omitted_despite_all(trace: &Trace, timeline: Timeline<'_>) -> Option<String> {
    let timeline = timeline.unabridged();
    let table = Table::whole(&timeline, WIDTH, 0..timeline.step_count());
    let all = callbacks(trace);
    let without_spaces = |text: &str| text.replace([' ', '\n'], "");

    table.rows_from(&timeline, 0).find_map(|(step, lines)| {
        let (row, shown) = (timeline.details(step), without_spaces(&text(lines)));
        let own = all
            .binary_search_by_key(&row.event, |callback| callback.event)
            .ok();
        let own = own.filter(|_| row.handler.is_some()).map(|own| &all[own]);
        let responses = own.map_or(0, |own| own.answered.len());
        let sent = own
            .iter()
            .flat_map(|own| &own.sent)
            .map(|sent| &trace.messages[*sent]);
        let sent = sent.filter(|message| message.sent == row.at);
        let contents = BTreeSet::from_iter(sent.map(|message| &message.contents));

        let is_whole = row
            .changes
            .iter()
            .all(|change| shown.contains(&without_spaces(change)))
            && shown.matches("replies").count() >= responses
            && shown.matches('→').count() >= contents.len();
        (!is_whole).then(|| format!("omits effects at {} despite `--all`", row.at))
    })
}

fn is_start(timeline: &Timeline<'_>, step: usize) -> bool {
    timeline.cells(step).input == "starts"
}

fn text(lines: impl IntoIterator<Item = StyledLine>) -> String {
    let plain = |line: StyledLine| String::from_iter(line.into_iter().map(|(_, text)| text)) + "\n";
    lines.into_iter().map(plain).collect()
}

#[cfg(test)]
mod tests {
    use formats::evidence::{Evidence, FailureKind};
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;
    use walkdir::WalkDir;

    use super::*;

    /// The runs of the planted bugs that the book shows.
    fn recordings() -> Vec<(String, Trace)> {
        let files = WalkDir::new(testkit::root().join("book/traces")).sort_by_file_name();
        let traces = files.into_iter().filter_map(|entry| {
            let file = entry.unwrap().into_path();
            let text = std::fs::read_to_string(&file).ok()?;
            let trace = serde_json::from_str(&text).ok()?;
            Some((file.display().to_string(), trace))
        });
        traces.collect()
    }

    #[test]
    fn stories_keep_the_rules_whichever_response_an_invariant_blames() {
        let (mut random, mut blamed) = (Xoshiro256PlusPlus::seed_from_u64(140), 0);
        for (file, mut trace) in recordings() {
            assert_eq!(broken_by_rows(&trace, false), [""; 0], "{file}");

            let calls = 0..trace.calls.len();
            let answered =
                Vec::from_iter(calls.filter(|call| trace.calls[*call].answered.is_some()));
            if answered.is_empty() || trace.violation.is_none() {
                continue;
            }
            let call = answered[random.random_range(0..answered.len())];
            trace.violation = callbacks(&trace)
                .last()
                .map(|last| trace.events[last.event].at);
            trace.failure.assertion = None;
            trace.failure.evidence = Some(Evidence::new(
                FailureKind::WrongAnswer,
                vec![call],
                Vec::new(),
            ));
            trace.failure.outlasts_response = true;
            assert_eq!(broken_by_rows(&trace, true), [""; 0], "{file}, call {call}");
            blamed += 1;
        }
        assert!(blamed > 50, "{blamed}");
    }
}
