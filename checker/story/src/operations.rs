//! The list of calls that a failure takes.

use std::collections::BTreeSet;

use formats::reach::last_relevant_event;
use formats::record::{Run, Story};
use formats::trace::{Client, Trace, TraceCall};

use crate::escape::visible;
use crate::padding::without_padding;
use crate::text::count;
use crate::validate::can_be_drawn;

/// With more calls than this, the list has a summary instead of an item per call.
const FEW: usize = 8;
/// The summary names this many kinds of requests.
const KINDS: usize = 6;
/// A kind with more different requests than this is shown by its first.
const SPELLED_OUT: usize = 3;

/// The operations of a story, including the calls that its scenario scripts before the failure.
/// Shrinking never removes those, so the failure may need any of them.
#[non_exhaustive]
pub struct Operations {
    /// How many there are.
    pub count: usize,
    /// Sentences, of which each describes one or more.
    pub items: Vec<String>,
}

impl Operations {
    /// The operations of this story.
    pub fn of(story: &Story) -> Operations {
        let Some(trace) = with_calls(story) else {
            return Operations {
                count: story.operations.len(),
                items: story.operations.clone(),
            };
        };

        let calls = calls_until_failure(trace);
        let items = if calls.len() <= FEW {
            one_by_one(story, calls, &trace.nodes)
        } else {
            vec![summary(calls, &trace.nodes)]
        };
        Operations {
            count: calls.len(),
            items: items
                .iter()
                .map(|item| visible(&without_padding(item)))
                .collect(),
        }
    }

    /// A sentence for each operation, however many there are.
    pub fn one_by_one(story: &Story) -> Vec<String> {
        let Some(trace) = with_calls(story) else {
            return story.operations.clone();
        };
        let sentences = one_by_one(story, calls_until_failure(trace), &trace.nodes);
        sentences.iter().map(|item| visible(item)).collect()
    }
}

/// The trace of a story, if its calls are the operations.
fn with_calls(story: &Story) -> Option<&Trace> {
    let is_written = matches!(story.run, Run::Written | Run::Answer);
    let trace = story.trace.as_ref()?;
    (!is_written && !trace.calls.is_empty() && can_be_drawn(trace)).then_some(trace)
}

/// Leaves out the calls that a check makes after the wrong response. A planned call stays even
/// then, because shrinking has shown that the failure needs it.
fn calls_until_failure(trace: &Trace) -> &[TraceCall] {
    let Some(end) = last_relevant_event(trace).map(|last| trace.events[last].at) else {
        return &trace.calls;
    };
    let is_needed = |call: &TraceCall| call.called <= end || !call.client.is_check();
    let last = trace.calls.iter().rposition(is_needed);
    last.map_or(&trace.calls, |last| &trace.calls[..=last])
}

fn one_by_one(story: &Story, calls: &[TraceCall], nodes: &[String]) -> Vec<String> {
    // The story's own sentences have longer requests than its trace, but only for planned calls.
    let mut planned = Vec::from_iter(story.plan.operations.iter().zip(&story.operations));
    planned.retain(|(operation, _)| operation.client.is_some());

    let sentences = calls.iter().map(|call| {
        if let Some(next) = planned
            .iter()
            .position(|(operation, _)| operation.client.map(Client::Planned) == Some(call.client))
        {
            return planned.remove(next).1.clone();
        }
        let client = if story.plan.operations.is_empty() {
            "a client".to_owned()
        } else {
            call.client.to_string()
        };
        let node = &nodes[call.node];
        format!(
            "{client} sends `{}` to {node} at {}",
            call.request, call.called
        )
    });
    sentences.collect()
}

/// The calls with one variant of request.
struct Kind<'t> {
    variant: &'t str,
    /// In order, and with repeats.
    requests: Vec<&'t str>,
}

impl Kind<'_> {
    fn words(&self) -> String {
        let mut seen = BTreeSet::new();
        let different = self
            .requests
            .iter()
            .filter(|request| seen.insert(**request));
        let different = Vec::from_iter(different);
        if different.len() > SPELLED_OUT {
            return format!("{} like `{}`", self.requests.len(), different[0]);
        }

        let words = different.into_iter().map(|request| {
            match self
                .requests
                .iter()
                .filter(|other| *other == request)
                .count()
            {
                1 => format!("`{request}`"),
                times => format!("`{request}` ×{times}"),
            }
        });
        Vec::from_iter(words).join(", ")
    }
}

/// One sentence that counts the calls of each kind.
fn summary(calls: &[TraceCall], names: &[String]) -> String {
    let mut kinds: Vec<Kind<'_>> = Vec::new();
    let mut others = 0_u64;
    for call in calls {
        let variant = call.request.split([' ', '(']).next().unwrap_or_default();
        if let Some(kind) = kinds.iter_mut().find(|kind| kind.variant == variant) {
            kind.requests.push(&call.request);
        } else if kinds.len() < KINDS {
            let requests = vec![&*call.request];
            kinds.push(Kind { variant, requests });
        } else {
            others += 1;
        }
    }

    let mut parts = Vec::from_iter(kinds.iter().map(Kind::words));
    if others > 0 {
        parts.push(count(others, "other call"));
    }

    let nodes = BTreeSet::from_iter(calls.iter().map(|call| call.node));
    let receivers = match nodes.first() {
        Some(only) if nodes.len() == 1 => names[*only].clone(),
        _ => count(nodes.len() as u64, "node"),
    };
    let calls = count(calls.len() as u64, "call");
    format!("clients send {calls} to {receivers}: {}", parts.join(", "))
}

#[cfg(test)]
mod tests {
    use formats::Time;

    use super::*;

    #[test]
    fn many_calls_are_counted_by_kind() {
        let writes = (0..200).map(|number| format!("Put(k{number}, new)"));
        let requests = writes.chain(["Get(k7)", "Delete(k7)", "Get(k7)"].map(str::to_owned));
        let calls = requests.enumerate().map(|(index, request)| TraceCall {
            client: Client::Check(index),
            node: index % 2,
            called: Time::ZERO,
            answered: None,
            request,
            response: None,
        });
        let names = ["n0", "n1"].map(str::to_owned);

        assert_eq!(
            summary(&Vec::from_iter(calls), &names),
            "clients send 203 calls to 2 nodes: 200 like `Put(k0, new)`, `Get(k7)` ×2, `Delete(k7)`"
        );
    }
}
