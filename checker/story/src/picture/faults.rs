//! How a picture shows each kind of fault that lasts for a while.

use formats::Time;
use formats::trace::{EventKind, Trace, TraceSpan, TraceSpanKind};

use super::label::node_name;
use super::style::{LabelStyle, Sign, Status};

/// How a picture shows one fault.
pub struct FaultStyle {
    /// Where its beginning and its end appear.
    pub shown: FaultPlacement,
    /// What is drawn on the life line of its node.
    pub mark: Option<Mark>,
    /// The status of its node between its rows.
    pub status: Option<Status>,
    /// How it begins.
    pub begins: Edge,
    /// How it ends.
    pub ends: Edge,
}

/// Where the beginning and the end of a fault appear.
#[derive(Clone, Copy)]
pub enum FaultPlacement {
    /// In rows of their own.
    InRows,
    /// Only its beginning has a row, because it ends when the next of its kind begins.
    InOneRow,
    /// In the rows of its node's events that pass these two tests.
    AsEvents([fn(&EventKind) -> bool; 2]),
    /// Below the name of its node, because it is there from the start.
    InHeading,
}

/// A mark on a life line. Its name, after `fl-`, is its class in `player.css`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A line in another style.
    Line(&'static str),
    /// A band that covers the line. It is filled with the pattern of this name, which `svg` defines.
    Band(&'static str),
}

/// The beginning or the end of a fault.
pub struct Edge {
    /// The sign in its row.
    pub sign: Option<Sign>,
    /// The label of its row.
    pub label: String,
    /// The style of the label.
    pub style: LabelStyle,
    /// What happens, as a sentence.
    pub sentence: String,
}

impl Edge {
    fn new(sign: Option<Sign>, label: &str, style: LabelStyle, sentence: String) -> Edge {
        let label = label.to_owned();
        Edge {
            sign,
            label,
            style,
            sentence,
        }
    }
}

/// How a picture shows this span.
pub fn fault_style(trace: &Trace, span: &TraceSpan) -> FaultStyle {
    let node = span
        .what
        .node()
        .map_or_else(String::new, |node| node_name(trace, node));
    match &span.what {
        TraceSpanKind::Down { .. } => FaultStyle {
            shown: FaultPlacement::AsEvents([
                |event| event.takes_down(),
                |event| matches!(event, EventKind::Restart),
            ]),
            mark: Some(Mark::Band("down")),
            status: None,
            begins: Edge::new(None, "", LabelStyle::Note, format!("{node} is down")),
            ends: Edge::new(None, "", LabelStyle::Note, format!("{node} is up again")),
        },
        TraceSpanKind::Paused { .. } => FaultStyle {
            shown: FaultPlacement::InRows,
            mark: Some(Mark::Band("paused")),
            status: Some(Status::Paused),
            begins: Edge::new(
                Some(Sign::Pause),
                "paused",
                LabelStyle::Fault,
                format!("{node} is paused"),
            ),
            ends: Edge::new(
                Some(Sign::Resume),
                "resumes",
                LabelStyle::Note,
                format!("{node} resumes"),
            ),
        },
        TraceSpanKind::Skewed { offset, drift, .. } => {
            let (sign, clock) = (Some(Sign::Clock), clock(*offset, *drift));
            let right = format!("the clock of {node} is correct again");
            FaultStyle {
                shown: match span.from {
                    Time::ZERO => FaultPlacement::InHeading,
                    _ => FaultPlacement::InRows,
                },
                mark: Some(Mark::Line("skewed")),
                status: None,
                begins: Edge::new(sign, &clock, LabelStyle::Fault, format!("{node}: {clock}")),
                ends: Edge::new(sign, "clock right again", LabelStyle::Note, right),
            }
        }
        TraceSpanKind::Lying {
            node: copy,
            id,
            heard_by,
        } => {
            let does = match heard_by[..] {
                [] => "is silent".to_owned(),
                _ => format!("speaks only to {}", names(trace, heard_by)),
            };
            let sentence = match copy == id {
                true => format!("{node} lies, and {does}"),
                false => format!("{node}, a second copy of {}, {does}", node_name(trace, *id)),
            };
            FaultStyle {
                shown: FaultPlacement::InOneRow,
                mark: Some(Mark::Line("lying")),
                status: None,
                begins: Edge::new(None, &format!("{node} {does}"), LabelStyle::Fault, sentence),
                ends: Edge::new(None, "", LabelStyle::Note, String::new()),
            }
        }
        TraceSpanKind::Cut {
            from,
            to,
            both_ways,
        } => {
            let sides = (from.len(), to.len());
            let (from, to) = (names(trace, from), names(trace, to));
            let label = match both_ways {
                true => format!("cut: {from} ╳ {to}"),
                false => format!("cut one way: {from} ╳▶ {to}"),
            };
            // With several nodes on a side, "and" would not say where one side ends.
            let sentence = match sides {
                _ if !*both_ways => {
                    format!("messages from {from} no longer reach {to}; the other direction works")
                }
                (1, 1) => format!("{from} and {to} are cut off from each other"),
                (1, _) => format!("{from} is cut off from {to}"),
                _ => format!("{from} are cut off from {to}"),
            };
            FaultStyle {
                shown: FaultPlacement::InRows,
                mark: None,
                status: None,
                begins: Edge::new(None, &label, LabelStyle::Divider, sentence),
                ends: Edge::new(
                    None,
                    &format!("reconnected: {from} – {to}"),
                    LabelStyle::Divider,
                    format!("{from} and {to} are connected again"),
                ),
            }
        }
    }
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

/// `n0, n1`.
fn names(trace: &Trace, nodes: &[usize]) -> String {
    let names: Vec<&str> = nodes
        .iter()
        .map(|node| trace.nodes[*node].as_str())
        .collect();
    names.join(", ")
}
