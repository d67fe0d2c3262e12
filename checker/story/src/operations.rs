//! The list of calls that a failure takes.

use std::collections::BTreeMap;

use formats::event::ClientKind;
use formats::record::{Run, Story};
use formats::selection::cited;
use formats::trace::{Trace, caller};

use crate::escape::visible;
use crate::text::count;
use crate::validate::can_be_drawn;

/// With more calls than this, the list has an item per node instead of one per call.
const FEW: usize = 8;
/// Those items name this many different requests, and those that the failure cites.
const REQUESTS: usize = 40;

/// The operations of a story, including the calls that its scenario scripts. Shrinking never
/// removes those, so the failure may need any of them.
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
        let is_written = matches!(story.run, Run::Written | Run::Answer);
        let trace = story.trace.as_ref().filter(|trace| !trace.calls.is_empty());
        let Some(trace) = trace.filter(|trace| !is_written && can_be_drawn(trace)) else {
            return Operations {
                count: story.operations.len(),
                items: story.operations.clone(),
            };
        };

        let items = if trace.calls.len() <= FEW {
            one_by_one(story, trace)
        } else {
            by_node(trace)
        };
        Operations {
            count: trace.calls.len(),
            items: items.iter().map(|item| visible(item)).collect(),
        }
    }
}

fn one_by_one(story: &Story, trace: &Trace) -> Vec<String> {
    // The story's own sentences have longer requests than its trace, but only for planned calls.
    let mut planned = Vec::from_iter(story.plan.operations.iter().zip(&story.operations));
    planned.retain(|(operation, _)| ClientKind::of(operation.client) == ClientKind::Planned);

    let sentences = trace.calls.iter().map(|call| {
        if let Some(next) = planned
            .iter()
            .position(|(operation, _)| operation.client == call.client)
        {
            return planned.remove(next).1.clone();
        }
        let client = if story.plan.operations.is_empty() {
            "a client".to_owned()
        } else {
            caller(call.client)
        };
        let node = &trace.nodes[call.node];
        format!(
            "{client} sends `{}` to {node} at {}",
            call.request, call.called
        )
    });
    sentences.collect()
}

/// The different requests to one node, in order, each with how often it is sent.
#[derive(Default)]
struct Requests<'t> {
    named: Vec<(&'t str, usize)>,
    others: usize,
}

fn by_node(trace: &Trace) -> Vec<String> {
    let cited = cited(trace).calls;
    let mut nodes: BTreeMap<usize, Requests<'_>> = BTreeMap::new();
    let mut room = REQUESTS;
    for (index, call) in trace.calls.iter().enumerate() {
        let Requests { named, others } = nodes.entry(call.node).or_default();
        if let Some((_, times)) = named
            .iter_mut()
            .find(|(request, _)| *request == call.request)
        {
            *times += 1;
        } else if room > 0 || cited.contains(&index) {
            named.push((&call.request, 1));
            room = room.saturating_sub(1);
        } else {
            *others += 1;
        }
    }

    let sentences = nodes.into_iter().map(|(node, Requests { named, others })| {
        let mut parts = Vec::from_iter(named.into_iter().map(|(request, times)| match times {
            1 => format!("`{request}`"),
            _ => format!("`{request}` ×{times}"),
        }));
        if others > 0 {
            parts.push(count(others as u64, "other call"));
        }
        format!("clients send {} {}", trace.nodes[node], parts.join(", "))
    });
    sentences.collect()
}
