//! Ranks what happened in a run by how much it says about the failure. Diagrams and figures show as much as they have room for.
//!
//! The callback that broke the promise comes first. Then three lists take turns, so that none crowds out the others: the
//! evidence of the failure, the faults, and the `suspects`.

mod blame;
mod cited;
mod features;
mod suspects;

pub use blame::Blame;
pub use cited::{Cited, cited, listed_calls, singled_out};

use crate::analysis::Analysis;
use crate::callbacks::{Callback, callbacks};
use crate::event::EventKind;
use crate::trace::{Trace, TraceSpanKind};

/// How many items the evidence, the faults and the suspects add in each turn.
const TURN: [usize; 3] = [1, 1, 3];

/// Something that can have a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Item {
    /// The callback with this number.
    Callback(usize),
    /// The beginning of the span with this index.
    Span(usize),
}

/// A run with its ranking.
pub struct Selection<'t> {
    /// All its callbacks.
    pub callbacks: Vec<Callback<'t>>,
    /// Where its failure points.
    pub blame: Blame,
    /// What deserves a row, from the most important.
    pub ranked: Vec<Item>,
}

impl<'t> Selection<'t> {
    /// Ranks a run. If the analysis has a failed call, only what follows from that call counts.
    pub fn of(trace: &'t Trace, analysis: &Analysis) -> Selection<'t> {
        let callbacks = callbacks(trace);
        let blame = Blame::of(trace, &callbacks);
        let relevant = &callbacks[..blame.end().map_or(callbacks.len(), |last| last + 1)];
        let features = features::features(trace, relevant);
        let suspects = suspects::rank(trace, relevant, &features, &blame, analysis);
        let mut lists = [
            evidence(trace, &callbacks, &blame, &suspects),
            faults(trace, &callbacks, &blame, &suspects),
            suspects.into_iter().map(Item::Callback).collect(),
        ]
        .map(Vec::into_iter);
        let mut ranked = Vec::from_iter(blame.wrong.map(Item::Callback));
        ranked.extend(
            blame
                .end()
                .filter(|last| Some(*last) != blame.wrong)
                .map(Item::Callback),
        );
        // The story of a broken assumption makes no sense without that fault.
        let is_broken = |span: &usize| trace.note_on(&trace.spans[*span]).is_some();
        ranked.extend((0..trace.spans.len()).filter(is_broken).map(Item::Span));
        while lists.iter().any(|list| list.len() > 0) {
            for (list, count) in lists.iter_mut().zip(TURN) {
                for _ in 0..count {
                    ranked.extend(list.find(|item| !ranked.contains(item)));
                }
            }
        }
        Selection {
            callbacks,
            blame,
            ranked,
        }
    }
}

/// The first suspect that prints, because readers print what they want to see. Then the answers to the cited calls, where the
/// failing node began its last exchange, and where unanswered calls went. Then the last change at two named nodes, and a callback
/// that ends the run.
fn evidence(
    trace: &Trace,
    callbacks: &[Callback<'_>],
    blame: &Blame,
    suspects: &[usize],
) -> Vec<Item> {
    let all = || (0..callbacks.len()).rev();
    let prints = suspects
        .iter()
        .copied()
        .chain(all())
        .find(|it| callbacks[*it].has_note);
    let answers = all().filter(|it| {
        callbacks[*it]
            .answered
            .iter()
            .any(|call| blame.calls.contains(call))
    });
    let requests = all().filter(|it| matches!(trace.events[callbacks[*it].event].what, EventKind::Request { call } if blame.calls.contains(&call) && trace.calls[call].answered.is_none()));
    let requests = Vec::from_iter(requests);
    let arrivals = requests.iter().filter_map(|request| {
        callbacks
            .iter()
            .position(|it| it.source == Some(*request) && it.node != callbacks[*request].node)
    });
    let last = all().next().filter(|it| {
        blame.wrong.is_none()
            && Some(trace.events[callbacks[*it].event].at) == trace.violation
            && callbacks[*it].source.is_some()
    });
    let chain = std::iter::successors(blame.wrong, |it| callbacks[*it].source);
    let asked = chain.skip(1).find(|it| {
        blame
            .wrong
            .is_some_and(|wrong| callbacks[wrong].node == callbacks[*it].node)
    });
    let earlier = &callbacks[..blame.wrong.unwrap_or(callbacks.len())];
    let changes = blame.nodes.iter().take(2).filter_map(|node| {
        earlier
            .iter()
            .rposition(|it| it.node == *node && it.before != it.after && !it.before.is_empty())
    });
    prints
        .into_iter()
        .chain(answers)
        .chain(asked)
        .chain(arrivals)
        .chain(requests.iter().copied())
        .chain(changes.filter(|it| suspects.contains(it)))
        .chain(last)
        .map(Item::Callback)
        .collect()
}

/// One item for each fault before the failure, from the latest. A restart stands for its crash, which comes after all others.
fn faults(
    trace: &Trace,
    callbacks: &[Callback<'_>],
    blame: &Blame,
    suspects: &[usize],
) -> Vec<Item> {
    let end = blame.end().map_or(usize::MAX, |last| callbacks[last].event);
    let (mut faults, mut crashes) = (Vec::new(), Vec::new());
    for (index, span) in trace
        .spans
        .iter()
        .enumerate()
        .rev()
        .filter(|(_, it)| it.events_before <= end)
    {
        let restart = callbacks.iter().position(|it| {
            let event = &trace.events[it.event];
            event.at == span.until
                && event.what == EventKind::Restart
                && span.what == TraceSpanKind::Down { node: it.node }
                && it.event <= end
        });
        faults.push(restart.map_or(Item::Span(index), Item::Callback));
        crashes.extend(restart.map(|_| Item::Span(index)));
    }
    let hit = suspects
        .iter()
        .filter(|it| suspects::is_hit(trace, &callbacks[**it]));
    faults.extend(hit.map(|it| Item::Callback(*it)).chain(crashes));
    faults
}
