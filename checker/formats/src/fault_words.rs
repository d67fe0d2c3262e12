//! The words for the beginning and the end of a fault that lasts. Diagrams, timelines and pictures
//! all take them from here.

use crate::Time;
use crate::list::joined;
use crate::trace::{Trace, TraceSpan, TraceSpanKind};

/// A label does not list the larger side of a partition if it has more nodes than this.
const LISTED_NODES: usize = 4;

/// The beginning or the end of a fault.
pub struct Edge {
    /// Few words, to stand beside the name of the fault's node if it has one.
    pub label: String,
    /// The same as a sentence. Pages of the book select rows by these words.
    pub sentence: String,
}

impl Edge {
    /// Returns how a fault begins. A crash has no words here, because it is an event.
    pub fn beginning(trace: &Trace, span: &TraceSpan) -> Option<Edge> {
        let node = span.what.node().map_or("", |node| &trace.nodes[node]);
        let (label, sentence) = match &span.what {
            TraceSpanKind::Down { .. } => return None,
            TraceSpanKind::Paused { .. } => ("is paused".to_owned(), format!("{node} is paused")),
            TraceSpanKind::Skewed { offset, drift, .. } => {
                let clock = clock(*offset, *drift);
                (clock.clone(), format!("{node}: {clock}"))
            }
            TraceSpanKind::Lying { id, heard_by, .. } => {
                let does = match heard_by[..] {
                    [] => "is silent".to_owned(),
                    _ => format!("speaks only to {}", names(trace, heard_by, ", ")),
                };
                let sentence = if span.what.node() == Some(*id) {
                    format!("{node} lies, and {does}")
                } else {
                    format!("{node}, a second copy of {}, {does}", trace.nodes[*id])
                };
                (does, sentence)
            }
            TraceSpanKind::Cut {
                from,
                to,
                both_ways,
            } => partition(trace, from, to, *both_ways),
        };
        Some(Edge { label, sentence })
    }

    /// Returns how a fault ends, unless it lasts as long as the run, or its node does not recover then.
    pub fn end(trace: &Trace, span: &TraceSpan) -> Option<Edge> {
        if !trace.has_ended(span) {
            return None;
        }
        let node = span.what.node().map_or("", |node| &trace.nodes[node]);
        let mut remaining = remaining(trace, span);

        let (label, sentence) = match &span.what {
            // A restart is an event, and a liar only ever changes its listeners.
            TraceSpanKind::Down { .. } | TraceSpanKind::Lying { .. } => return None,
            TraceSpanKind::Paused { node: paused } => {
                let down = TraceSpanKind::Down { node: *paused };
                if remaining.any(|other| *other == span.what || *other == down) {
                    return None;
                }
                ("resumes".to_owned(), format!("{node} resumes"))
            }
            TraceSpanKind::Skewed { node: skewed, .. } => {
                let is_same_clock = |other: &TraceSpanKind| matches!(other, TraceSpanKind::Skewed { node, .. } if node == skewed);
                if remaining.any(is_same_clock) {
                    return None;
                }
                let sentence = format!("the clock of {node} is correct again");
                ("clock right again".to_owned(), sentence)
            }
            TraceSpanKind::Cut { from, to, .. } => {
                let separates = |other: &TraceSpanKind| {
                    let mut pairs = from.iter().flat_map(|a| to.iter().map(move |b| (*a, *b)));
                    pairs.any(|(a, b)| other.blocks(a, b) || other.blocks(b, a))
                };
                end_of_partition(trace, from, to, remaining.any(separates))
            }
        };
        Some(Edge { label, sentence })
    }
}

/// The other faults that are in force when this one has ended.
fn remaining<'t>(trace: &'t Trace, ended: &TraceSpan) -> impl Iterator<Item = &'t TraceSpanKind> {
    let end = (ended.until, ended.events_until);
    let spans = trace.spans.iter().filter(move |other| {
        let lasts = (other.until, other.events_until) > end || !trace.has_ended(other);
        (other.from, other.events_before) <= end && lasts
    });
    spans.map(|other| &other.what)
}

fn partition(trace: &Trace, from: &[usize], to: &[usize], both_ways: bool) -> (String, String) {
    let (near, far) = (side(trace, from, to), side(trace, to, from));
    let sizes = (from.len(), to.len());
    let (from, to) = (names(trace, from, ", "), names(trace, to, ", "));
    if !both_ways {
        return (
            format!("nothing from {near} reaches {far}"),
            format!("messages from {from} no longer reach {to}; the other direction works"),
        );
    }

    // With several nodes on a side, "and" would not say where one side ends.
    let sentence = match sizes {
        (1, 1) => format!("{from} and {to} are cut off from each other"),
        (1, _) => format!("{from} is cut off from {to}"),
        _ => format!("{from} are cut off from {to}"),
    };
    (format!("{near} cut off from {far}"), sentence)
}

fn end_of_partition(
    trace: &Trace,
    from: &[usize],
    to: &[usize],
    remains_blocked: bool,
) -> (String, String) {
    let (near, far) = (side(trace, from, to), side(trace, to, from));
    let (from, to) = (names(trace, from, ", "), names(trace, to, ", "));
    if remains_blocked {
        (
            format!("one cut between {near} and {far} ends; another remains"),
            format!("{from} and {to} are connected again, except where another partition remains"),
        )
    } else {
        (
            format!("{near} and {far} reconnected"),
            format!("{from} and {to} are connected again"),
        )
    }
}

fn side(trace: &Trace, nodes: &[usize], opposite: &[usize]) -> String {
    let is_the_rest = nodes.len() + opposite.len() == trace.nodes.len();
    if is_the_rest && nodes.len() > opposite.len().max(LISTED_NODES) {
        "all others".to_owned()
    } else {
        names(trace, nodes, ",")
    }
}

fn names(trace: &Trace, nodes: &[usize], separator: &str) -> String {
    joined(nodes.iter().map(|node| &trace.nodes[*node]), separator)
}

/// What is wrong with a clock.
fn clock(offset: i64, drift: i32) -> String {
    let percent = f64::from(drift) / 10_000.0;
    let ahead = Time::from_micros(offset.unsigned_abs());
    match (offset, drift) {
        (0, 0) => "clock right".to_owned(),
        (0, 1..) => format!("clock {percent:.1}% fast"),
        (0, _) => format!("clock {:.1}% slow", -percent),
        (1.., 0) => format!("clock +{ahead}"),
        (_, 0) => format!("clock −{ahead}"),
        (1.., _) => format!("clock +{ahead}, {percent:+.1}%"),
        _ => format!("clock −{ahead}, {percent:+.1}%"),
    }
}
