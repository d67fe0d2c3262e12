//! Finds the callback in which a promise broke: from the failure's evidence, or else from its text.

use std::collections::BTreeSet;

use super::cited::cited;
use crate::callbacks::Callback;
use crate::check_message::CheckMessage;
use crate::event::EventKind;
use crate::reach::last_relevant_event;
use crate::trace::Trace;

/// Where a failure points.
pub struct Blame {
    /// The nodes that it names, or that hold a call which it names.
    pub nodes: Vec<usize>,
    /// The calls that it names.
    pub calls: BTreeSet<usize>,
    /// The callback in which the promise broke. `None` if it broke because time ran out.
    pub wrong: Option<usize>,
    /// The last callback that the failure can depend on, if that may come after `wrong`.
    pub last: Option<usize>,
}

impl Blame {
    /// Returns the last callback of the story, or `None` if the story lasts as long as the run.
    pub fn end(&self) -> Option<usize> {
        self.wrong.and(self.wrong.max(self.last))
    }

    /// Returns where the failure of a run points.
    pub fn of(trace: &Trace, callbacks: &[Callback<'_>]) -> Blame {
        if let Some(assertion) = trace.broken_assertion().filter(|broken| broken.ends_run) {
            let mut nodes = Vec::from_iter(assertion.statements().rev().map(|made| made.node));
            nodes.dedup();
            return Blame {
                nodes,
                calls: BTreeSet::new(),
                wrong: assertion
                    .last
                    .callback
                    .filter(|number| *number < callbacks.len()),
                last: None,
            };
        }

        let cited = cited(trace);
        let (mut nodes, mut calls) = (cited.nodes, cited.calls);
        let holding = |event: usize| {
            callbacks
                .iter()
                .rposition(|it| it.event <= event && Some(it.node) == trace.events[event].node)
        };
        let answering = |call| callbacks.iter().position(|it| it.answered.contains(&call));
        let violation = trace
            .events
            .iter()
            .rposition(|event| matches!(event.what, EventKind::Violation { .. }));
        let wrong = match (trace.evidence(), violation) {
            (Some(evidence), _) => evidence.event(trace).and_then(holding),
            (None, None) => None,
            (None, Some(event)) => {
                calls.extend(quoted_calls(trace, &nodes, cited.wrong.is_none()));
                let is_now = |number: &usize| {
                    Some(trace.events[callbacks[*number].event].at) == trace.violation
                };
                let answers = calls
                    .iter()
                    .filter_map(|call| answering(*call))
                    .filter(is_now);
                let answer =
                    answers.max_by_key(|it| (nodes.first() == Some(&callbacks[*it].node), *it));
                let last = callbacks
                    .len()
                    .checked_sub(1)
                    .filter(is_now)
                    .filter(|last| {
                        let last = &callbacks[*last];
                        // A periodic timer can fire at the very moment at which time runs out.
                        let what = |it: &Callback<'_>| &trace.events[it.event].what;
                        let is_periodic = last
                            .source
                            .is_some_and(|it| what(&callbacks[it]) == what(last));
                        last.before != last.after
                            && !is_periodic
                            && (nodes.is_empty() || nodes.contains(&last.node))
                    });
                cited
                    .wrong
                    .and_then(answering)
                    .or(holding(event))
                    .or(answer)
                    .or(last)
            }
        };
        let last = match trace.evidence() {
            Some(_) => last_relevant_event(trace).and_then(holding),
            None => last_without_evidence(trace, callbacks, &calls, wrong),
        };
        nodes.extend(wrong.map(|it| callbacks[it].node));
        nodes.extend(calls.iter().map(|call| trace.calls[*call].node));
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(*node));
        Blame {
            nodes,
            calls,
            wrong,
            last,
        }
    }
}

/// The last response to a cited call. If the run ends at the time of the wrong callback, any later
/// one may have broken the promise as well.
fn last_without_evidence(
    trace: &Trace,
    callbacks: &[Callback<'_>],
    calls: &BTreeSet<usize>,
    wrong: Option<usize>,
) -> Option<usize> {
    if Some(trace.events[callbacks[wrong?].event].at) == trace.violation {
        return callbacks.len().checked_sub(1);
    }
    let answers_cited = |it: &Callback<'_>| it.answered.iter().any(|call| calls.contains(call));
    callbacks.iter().rposition(answers_cited)
}

/// The calls that a text describes in prose: the last of each that it quotes, and, unless it marks a call as wrong, the
/// open or final call to each node that it names.
fn quoted_calls(trace: &Trace, nodes: &[usize], is_open: bool) -> BTreeSet<usize> {
    let is_quoted = CheckMessage::of(trace).quotations();
    let most = if nodes.is_empty() { 2 } else { 4 };
    let mut found = BTreeSet::new();
    let mut kinds = Vec::new();
    for (index, call) in trace.calls.iter().enumerate().rev() {
        let is_named = is_open && (nodes.is_empty() || nodes.contains(&call.node));
        let has_quoted_response = is_named && call.response.as_deref().is_some_and(&is_quoted);
        let kind = if is_quoted(&call.request) || has_quoted_response {
            (call.node, Some((&call.request, call.answered.is_some())))
        } else if is_named && (call.answered.is_none() || call.answered == trace.violation) {
            (call.node, None)
        } else {
            continue;
        };
        if found.len() < most && !kinds.contains(&kind) {
            kinds.push(kind);
            found.insert(index);
        }
    }
    found
}
