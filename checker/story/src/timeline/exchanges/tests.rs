//! The invariants of exchanges, in random and in recorded runs.

use std::collections::HashSet;
use std::mem::discriminant;

use formats::trace::{EventKind, Fate, Trace};
use unicode_width::UnicodeWidthStr;

use super::super::steps::{Input, Step};
use super::super::tests::{ALL, recorded, text};
use super::super::words::variant;
use super::random_runs::random_run;
use super::*;

fn runs() -> impl Iterator<Item = Trace> {
    let names = ALL.into_iter().chain(["leads/old-leader", "leads/timeout"]);
    (0..40).map(random_run).chain(names.map(recorded))
}

fn words(timeline: &Timeline<'_>, exchanges: &Exchanges, exchange: usize, width: usize) -> String {
    let lines = exchanges.lines(timeline, exchange, width);
    text(lines)
}

pub(super) fn told(trace: &Trace, width: usize) -> String {
    let timeline = Timeline::of(trace).unwrap();
    let exchanges = Exchanges::of(&timeline);
    let shown = exchanges.shown();
    String::from_iter(shown.map(|exchange| words(&timeline, &exchanges, exchange, width)))
}

/// The sum of the numbers that stand before this noun.
fn counted(text: &str, noun: &str) -> usize {
    let numbers = text.match_indices(noun).filter_map(|(at, _)| {
        let before = text[..at].trim_end_matches([' ', '+']);
        before.rsplit([' ', '(']).next()?.parse::<usize>().ok()
    });
    numbers.sum()
}

/// The number of node names between arrows and colons, which is one per message.
fn displayed_messages(trace: &Trace, lines: &[StyledLine]) -> usize {
    // The first three pieces are the time, the node and the input.
    let pieces = lines.iter().flatten().skip(3);
    let routes = pieces.filter_map(|(_, text)| text.strip_prefix(['→', '←'])?.split_once(": "));
    let words = routes.flat_map(|(route, _)| route.split([' ', '(']));
    words
        .filter(|word| trace.nodes.iter().any(|name| name == word))
        .count()
}

#[test]
fn every_message_call_and_fault_is_displayed_or_counted() {
    let mut reasons = HashSet::new();
    for trace in runs() {
        let timeline = Timeline::of(&trace).unwrap();
        let exchanges = Exchanges::of(&timeline);
        let steps_of = |exchange| {
            exchanges
                .steps(exchange)
                .iter()
                .map(|step| &timeline.steps[*step])
        };
        let mut omitted = exchanges.omissions(&timeline);
        omitted.retain(|phrase| !phrase.starts_with("changes of state"));
        let omitted = omitted.join("; ");
        let [mut messages, mut calls, mut steps] =
            ["message", "call", "event"].map(|noun| counted(&omitted, noun));

        for exchange in exchanges.shown() {
            let shown = words(&timeline, &exchanges, exchange, 2_000);
            let lines = exchanges.lines(&timeline, exchange, 2_000);
            messages += displayed_messages(&trace, &lines) + counted(&shown, "more message");
            calls += usize::from(lines[0][2].1.starts_with("call "));
            for step in steps_of(exchange) {
                assert_is_displayed(&trace, &exchanges.grouping, step, &shown);
                steps += 1;
            }

            let repeats = &exchanges.folds.repeats[exchange];
            let remark = shown.split_once('↻').map_or("", |(_, remark)| remark);
            assert_eq!(counted(remark, "more"), repeats.len(), "{shown}");
            for step in repeats.iter().flat_map(|repeat| steps_of(*repeat)) {
                assert!(!step.is_fault());
                messages += step.sent.len();
                calls += usize::from(matches!(step.input, Input::Call(_)));
                steps += 1;
            }
        }

        // A duplicate that arrives is a step.
        let is_step = |message: &&formats::trace::TraceMessage| {
            message.copy_of.is_some() && matches!(message.fate, Fate::Delivered(_))
        };
        let duplicates =
            trace.messages.iter().filter(is_step).count() + counted(&omitted, "duplicate");
        let starts = timeline.steps.iter().filter(|step| step.is_silent_start());
        assert_eq!(messages + duplicates, trace.messages.len(), "{omitted}");
        assert_eq!(calls, trace.calls.len(), "{omitted}");
        assert_eq!(steps + starts.count(), timeline.step_count(), "{omitted}");
        reasons.extend(exchanges.folds.reasons.iter().flatten().map(discriminant));
    }
    assert!(reasons.len() == 9, "the runs have only {reasons:?}");
}

fn assert_is_displayed(trace: &Trace, grouping: &Grouping, step: &Step, shown: &str) {
    let mut expected = vec![match &step.input {
        Input::Crash(_) => "crashes",
        Input::Restart => "restarts",
        Input::Fault(words) => words,
        Input::Message(message) if trace.messages[*message].copy_of.is_some() => "(copy",
        Input::Message(message) if grouping.is_late[*message] => "(late",
        _ => "",
    }];
    for message in step.sent.iter().map(|sent| &trace.messages[*sent]) {
        expected.push(variant(&message.label));
        expected.extend((message.fate == Fate::Lost).then_some("lost)"));
    }
    for call in &step.answered {
        expected.extend(trace.calls[*call].response.as_deref().map(variant));
    }
    for part in expected {
        assert!(shown.contains(part), "no `{part}` in:\n{shown}");
    }
}

#[test]
fn nothing_precedes_its_cause() {
    for trace in runs() {
        let timeline = Timeline::of(&trace).unwrap();
        let grouping = Grouping::of(timeline.narrator());
        let place = |step: usize| (grouping.exchange_of[step], step);
        for (index, step) in timeline.steps.iter().enumerate() {
            assert!(
                step.source
                    .is_none_or(|source| place(source) < place(index))
            );
            for (earlier, other) in timeline.steps.before(index) {
                let is_dependent = other.has_changed()
                    || other.is_fault()
                    || step.has_changed() && other.has_spoken();
                assert!(!is_dependent || place(earlier) < place(index));
            }
        }

        let steps = 0..timeline.step_count();
        let seen_by_clients = steps.filter(|step| timeline.steps[*step].involves_client());
        assert!(seen_by_clients.map(place).is_sorted());
    }
}

#[test]
fn a_fold_says_if_its_exchanges_differ() {
    let mut seen = [0, 0];
    for trace in runs() {
        let timeline = Timeline::of(&trace).unwrap();
        let exchanges = Exchanges::of(&timeline);
        let effects = |exchange| {
            let steps = exchanges
                .steps(exchange)
                .iter()
                .map(|step| &timeline.steps[*step]);
            Vec::from_iter(
                steps
                    .filter(|step| step.has_changed() || step.has_spoken())
                    .map(|step| {
                        let sent = step.sent.iter().map(|sent| &trace.messages[*sent]);
                        let sent =
                            Vec::from_iter(sent.map(|message| (message.to, &message.contents)));
                        (step.node, &step.changes, sent)
                    }),
            )
        };

        for exchange in exchanges.shown() {
            for &repeat in &exchanges.folds.repeats[exchange] {
                let differs = effects(repeat) != effects(exchange);
                let shown = words(&timeline, &exchanges, exchange, 2_000);
                assert!(repeat > exchange);
                assert!(!differs || shown.contains("with other"), "{shown}");
                seen[usize::from(differs)] += 1;
            }
        }
    }
    assert!(seen.iter().all(|count| *count > 20), "{seen:?}");
}

#[test]
fn the_run_in_the_book_fits_any_width() {
    let trace = recorded("leads/second-round");
    let told = |width| told(&trace, width);
    for width in [40, 80, 120] {
        assert!(told(width).lines().all(|line| line.width() <= width));
    }
    let page = include_str!("../../../../../book/src/how-the-grader-works.md");
    assert!(page.replace('\r', "").contains(&told(80)), "{}", told(80));
}

#[test]
fn a_message_in_a_wrapper_is_called_by_its_own_variant() {
    let mut trace = recorded("leads/second-round");
    for message in &mut trace.messages {
        message.contents = format!("Paxos {{ shard: None, inner: {} }}", message.contents);
        message.label = formats::label::label(&message.contents);
    }

    let told = told(&trace, 200);
    assert!(told.contains("on n2's Promise"), "{told}");
    assert!(!told.contains("'s Paxos"), "{told}");
}

#[test]
fn a_reply_that_leads_to_nothing_shows_what_it_changes() {
    let mut trace = recorded("leads/second-round");
    let rejection = trace.events.iter().position(|event| {
        let EventKind::Deliver { message } = event.what else {
            return false;
        };
        let message = &trace.messages[message];
        (message.from, variant(&message.label)) == (2, "Outbid")
    });
    let rejection = rejection.unwrap();
    let mut earlier = trace.events[..rejection].iter().rev();
    let state = earlier.find_map(|event| event.state.as_deref().filter(|_| event.node == Some(0)));
    trace.events[rejection].state = state.map(|state| state.replacen("{ ", "{ gave_up: true, ", 1));

    let told = told(&trace, 200);
    assert!(told.contains("n0 on Outbid: "), "{told}");
    assert!(!told.contains("n0 on Promise: "), "{told}");
}
