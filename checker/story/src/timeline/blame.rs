//! Finds the nodes, calls and step that a failure is about: from its evidence, or else from its text.

use std::collections::{BTreeMap, BTreeSet};

use formats::diagram::cited;
use formats::evidence::Evidence;
use formats::trace::{Trace, TraceEventKind};

use super::steps::{Input, Step};

/// Where a failure points.
pub struct Blame {
    /// The nodes that it names, or that hold a call which it names.
    pub nodes: Vec<usize>,
    /// The calls that it names.
    pub calls: BTreeSet<usize>,
    /// The step in which the promise broke. `None` if it broke because time ran out.
    pub wrong: Option<usize>,
    /// The node of that step, or else the one of which the failure says that it was expected to do something.
    pub accused: Option<usize>,
    /// The text of the failure.
    pub text: String,
}

impl Blame {
    pub fn of(trace: &Trace, steps: &[Step<'_>]) -> Blame {
        let violation = trace
            .events
            .iter()
            .rev()
            .find_map(|event| match &event.what {
                TraceEventKind::Violation { text } => {
                    // Labels have no quotation marks.
                    Some((text.replace('"', ""), event.node))
                }
                _ => None,
            });
        let (text, inside) = violation.unwrap_or_default();
        let cited = cited(trace);
        if let Some(evidence) = Evidence::of(trace) {
            let wrong = evidence.event(trace).and_then(|event| {
                steps.iter().rposition(|step| {
                    step.event <= event && step.node == trace.events[event].node && !step.is_fault()
                })
            });
            let mut nodes = cited.nodes;
            let accused = wrong.map_or(nodes.first().copied(), |step| steps[step].node);
            nodes.extend(accused);
            let mut seen = BTreeSet::new();
            nodes.retain(|node| seen.insert(*node));
            return Blame {
                nodes,
                calls: cited.calls,
                wrong,
                accused,
                text,
            };
        }
        let (mut nodes, mut calls) = (cited.nodes, cited.calls);
        let prose = Vec::from_iter(text.lines().filter(|line| !line.contains(" → "))).join("\n");
        calls.extend(quoted_calls(trace, &prose, &nodes, cited.wrong.is_none()));
        let answering = |call| steps.iter().position(|step| step.answered.contains(&call));
        let is_now = |step: &usize| Some(steps[*step].at) == trace.violation;
        let last = steps.len().checked_sub(1).filter(is_now);
        let wrong = match cited.wrong {
            Some(call) => answering(call),
            None if inside.is_some() => steps.iter().rposition(|step| step.node == inside),
            None => {
                let answers = calls.iter().filter_map(|call| answering(*call));
                let is_accused =
                    |step: &usize| nodes.is_empty() || steps[*step].node == nodes.first().copied();
                // A timer can fire at the very moment at which time runs out.
                let has_done_it = |index: &usize| {
                    let step = &steps[*index];
                    let is_named =
                        nodes.is_empty() || step.node.is_some_and(|node| nodes.contains(&node));
                    is_named && step.has_changed() && !step.is_fault() && !is_routine(steps, step)
                };
                let answer = answers
                    .filter(is_now)
                    .max_by_key(|step| (is_accused(step), *step));
                answer.or(last.filter(has_done_it))
            }
        };
        let holders = calls.iter().map(|call| trace.calls[*call].node);
        nodes.extend(
            wrong
                .and_then(|step| steps[step].node)
                .into_iter()
                .chain(holders),
        );
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(*node));
        let is_subject = |name: &String| text.starts_with(&format!("Expected {name} "));
        let accused = match wrong {
            Some(step) => steps[step].node,
            None => trace.nodes.iter().position(is_subject),
        };
        Blame {
            nodes,
            calls,
            wrong,
            accused,
            text,
        }
    }
}

/// Whether a step is a timer that has changed the same fields many times before.
fn is_routine(steps: &[Step<'_>], step: &Step<'_>) -> bool {
    const OFTEN: usize = 5;
    let is_alike = |other: &&Step<'_>| {
        let [own, others] =
            [step, other].map(|step| step.changes.iter().map(|change| &change.field));
        (other.node, &other.input) == (step.node, &step.input) && own.eq(others)
    };
    matches!(step.input, Input::Timer(_)) && steps.iter().filter(is_alike).count() > OFTEN
}

/// The calls that a text describes in prose: the last of each that it quotes, and, unless it marks a call as wrong, the
/// open or final call to each node that it names.
fn quoted_calls(trace: &Trace, text: &str, nodes: &[usize], is_open: bool) -> BTreeSet<usize> {
    let mut last = BTreeMap::new();
    for (index, call) in trace.calls.iter().enumerate() {
        let is_named = is_open && (nodes.is_empty() || nodes.contains(&call.node));
        let is_quoted =
            |words: &str| words.contains(['(', ' ']) && text.contains(words.trim_end_matches('…'));
        if is_quoted(&call.request) || is_named && call.response.as_deref().is_some_and(is_quoted) {
            last.insert(
                (call.node, Some((&call.request, call.answered.is_some()))),
                index,
            );
        } else if is_named && (call.answered.is_none() || call.answered == trace.violation) {
            last.insert((call.node, None), index);
        }
    }
    let all: BTreeSet<usize> = last.into_values().collect();
    all.into_iter()
        .rev()
        .take(if nodes.is_empty() { 2 } else { 4 })
        .collect()
}
