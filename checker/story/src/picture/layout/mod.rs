//! Places everything in the picture: a column for each client and node, a row for each event, and time from top to bottom.
//!
//! `columns` places the columns from left to right, and `axis` places the rows from top to bottom. `places` uses both to
//! find the position of any event. `spans` then places everything with a duration, `arrows` places everything that goes from
//! one column to another, and `rows` adds a sign and a label to each row: `phrases` provides the words, and
//! `label_placement` finds room for them.
//!
//! No two labels can overlap: every row has at most two, one at the event and one on the axis. Each fits in its own room and
//! does not reach into the rows above and below.

mod arrows;
mod axis;
mod columns;
mod label_placement;
mod labels;
mod phrases;
mod places;
mod rows;
mod spans;

use formats::trace::Trace;

use super::faults::Mark;
use super::lanes::lanes;
use super::moments::Moments;
use columns::Columns;
use places::Places;

pub use arrows::{Arrow, Kind, Tip};
pub use axis::{ROW, milliseconds};
pub use labels::{Anchor, LABEL, Label};
pub use phrases::disk_words;
pub use rows::Row;
pub use spans::{Answered, Wall};

/// The layout of a picture.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The width, in pixels.
    pub width: f64,
    /// The height, without the heads of the columns.
    pub height: f64,
    /// The height of the heads of the columns.
    pub head: f64,
    /// The names above the columns.
    pub names: Vec<Label>,
    /// The labels for times and silences.
    pub axis: Vec<Label>,
    /// The middle of each silence.
    pub silences: Vec<f64>,
    /// The life lines of clients.
    pub lanes: Vec<f64>,
    /// The life lines of nodes; `None` for a node without events.
    pub nodes: Vec<Option<f64>>,
    /// The rows.
    pub rows: Vec<Row>,
    /// Calls: the life line of the client, the top and bottom, and whether the call was answered.
    pub calls: Vec<(f64, f64, f64, Answered)>,
    /// Conditions of nodes: the life line of the node, and the top and bottom.
    pub conditions: Vec<(Mark, f64, f64, f64)>,
    /// Partitions.
    pub walls: Vec<Wall>,
    /// Messages that are still in flight when the run ends, with their indices.
    pub open: Vec<(usize, Arrow)>,
    /// Nodes without a column, because nothing happens there.
    pub idle: Vec<usize>,
}

/// Places everything.
///
/// The picture is at most `room` pixels wide, unless there are so many nodes that labels would be cut too short.
pub fn layout(trace: &Trace, moments: &Moments, room: f64) -> Layout {
    let lanes = lanes(trace);
    let columns = Columns::new(trace, moments, &lanes, room);
    let (names, head) = columns::heads(trace, &lanes, &columns);
    let axis = axis::axis(moments);
    let places = Places {
        trace,
        moments,
        lanes: &lanes,
        columns: &columns,
        rows: &axis.rows,
        bottom: axis.height,
    };
    let walls = spans::walls(&places);
    let arrows = arrows::arrows(&places, &walls);
    Layout {
        width: columns.width,
        height: axis.height,
        head,
        names,
        rows: rows::rows(&places, &arrows),
        calls: spans::calls(&places),
        conditions: spans::conditions(&places),
        walls,
        open: arrows::open(&places),
        idle: (0..trace.nodes.len())
            .filter(|node| columns.nodes[*node].is_none())
            .collect(),
        axis: axis.labels,
        silences: axis.silences,
        lanes: columns.lanes,
        nodes: columns.nodes,
    }
}
