//! Draws a run as a space-time diagram in Unicode, with one column per node and one row per event.
//!
//! The arrow of a lost message ends in a cross before it reaches the receiver:
//!
//! ```
//! # use formats as simulator;
//! use simulator::diagram::draw;
//!
//! let trace: simulator::trace::Trace = serde_json::from_str(
//!     r#"{
//!         "format": 3, "nodes": ["n0", "n1"], "calls": [], "spans": [], "violation": null, "end": 2000,
//!         "events": [{"at": 0, "node": 0, "what": {"kind": "sync"}, "state": null}],
//!         "messages": [{"from": 0, "to": 1, "sent": 500, "fate": {"kind": "lost"},
//!                       "label": "Ping", "contents": "Ping", "copy-of": null, "delayed": null}]
//!     }"#,
//! )?;
//! assert_eq!(draw(&trace)[1], "    0.5 ms   ├─────────Ping────────✕   │");
//! # Ok::<(), serde_json::Error>(())
//! ```

mod rows;

use std::collections::BTreeSet;
use std::ops::Range;

use crate::event::EventKind;
pub use crate::label::condense;
use crate::label::{fit, shorten};
use crate::moments::{Moment, MomentKind};
use crate::order::OrderBy;
use crate::selection::listed_calls;
use crate::trace::{Fate, Trace, TraceEvent, TraceMessage, TraceSpan, TraceSpanKind};
use crate::{Time, chart};
use rows::{candidates, choose};

/// The maximum width of a diagram, in columns. A report indents it by four and stays within 80.
pub const WIDTH: usize = 76;

/// Marks a row before which others were left out.
const GAP: char = '⋮';

const TIME: usize = 10;
const NARROWEST: usize = 8;
/// Second copies come last, and a story of liars makes no sense without them.
const NARROWEST_WITH_LIARS: usize = 6;
const WIDEST: usize = 26;

/// Draws `trace` as rows of at most [`WIDTH`] columns.
///
/// The columns are the time, the clients and the nodes; the rows are the events in order. A message is drawn when it
/// arrives or when it is lost. A trace with a [`chart`] is drawn as that.
pub fn draw(trace: &Trace) -> Vec<String> {
    draw_within(trace, WIDTH)
}

/// Draws `trace` like [`draw`], in rows of at most `width` columns, but never less than [`WIDTH`]. With many nodes, a
/// larger width leaves more room for labels.
pub fn draw_within(trace: &Trace, width: usize) -> Vec<String> {
    draw_rows(trace, width, &[]).lines
}

/// Draws `trace` like [`draw`], with at least one call of each set of indexes in `citations`.
#[doc(hidden)]
pub fn draw_with_calls(trace: &Trace, citations: &[BTreeSet<usize>]) -> Vec<String> {
    draw_rows(trace, WIDTH, citations).lines
}

/// The lines of a diagram, a table or a chart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagram {
    /// All its lines.
    pub lines: Vec<String>,
    /// How many of them are rows, in contrast to the header and remarks. A chart has none.
    pub rows: usize,
}

impl Diagram {
    /// Draws `trace` like [`draw`].
    pub fn of(trace: &Trace) -> Diagram {
        draw_rows(trace, WIDTH, &[])
    }
}

fn draw_rows(trace: &Trace, width: usize, citations: &[BTreeSet<usize>]) -> Diagram {
    if let Some(chart) = &trace.chart {
        let is_broken = trace.violation.is_some();
        let lines = chart::draw(chart, is_broken, width.max(WIDTH), chart::HEIGHT);
        return Diagram { lines, rows: 0 };
    }
    let moments = candidates(trace);
    let mut chosen = choose(trace, &moments, citations);
    let shown = shown(trace, chosen.iter().map(|index| &moments[*index]));
    let layout = Layout::new(trace, &shown, width.max(WIDTH));
    // A row shows nothing if none of its nodes has a column.
    chosen.retain(|index| {
        let nodes = rows::nodes(trace, moments[*index].what);
        nodes.is_empty() || nodes.iter().any(|node| layout.nodes[*node].is_some())
    });
    let mut lines = vec![layout.header(trace)];
    let mut next = 0;
    for &index in &chosen {
        let mut row = row(trace, &layout, &moments[index]);
        if index > next {
            row.follows_a_gap();
        }
        next = index + 1;
        lines.push(row.finish());
    }
    let left_out = moments.len() - chosen.len();
    if left_out > 0 {
        let rows = if left_out == 1 { "row" } else { "rows" };
        let most = usual(trace, &moments, &chosen).map_or_else(String::new, |message| {
            let (from, to) = (&trace.nodes[message.from], &trace.nodes[message.to]);
            format!(", most of them `{}` from {from} to {to}", message.label)
        });
        let remark = format!("({left_out} {rows} not shown{most})");
        let remark = shorten(&remark, layout.width - TIME - 2);
        lines.push(format!("{GAP}{:TIME$} {remark}", ""));
    }
    let remarks = [
        ("not involved in these rows", &layout.idle),
        ("not shown for lack of room", &layout.crowded_out),
    ];
    for (why, nodes) in remarks.into_iter().filter(|(_, nodes)| !nodes.is_empty()) {
        let nodes: Vec<&str> = nodes
            .iter()
            .map(|node| trace.nodes[*node].as_str())
            .collect();
        let remark = shorten(
            &format!("({why}: {})", nodes.join(", ")),
            layout.width - TIME - 2,
        );
        lines.push(format!("{:>TIME$}  {remark}", ""));
    }
    Diagram {
        lines,
        rows: chosen.len(),
    }
}

/// Returns the indices of the events, and those of the messages, that have a row in [`draw`].
#[doc(hidden)]
pub fn drawn(trace: &Trace) -> (BTreeSet<usize>, BTreeSet<usize>) {
    let moments = candidates(trace);
    let (mut events, mut messages) = (BTreeSet::new(), BTreeSet::new());
    for index in choose(trace, &moments, &[]) {
        let what = moments[index].what;
        if let MomentKind::Event(event) | MomentKind::Disk(event, _) = what {
            events.insert(event);
        }
        messages.extend(what.message(trace));
    }
    (events, messages)
}

/// Returns the message that most of the omitted rows show, if there are many: a flood of messages explains a run.
fn usual<'t>(
    trace: &'t Trace,
    moments: &[Moment],
    chosen: &BTreeSet<usize>,
) -> Option<&'t TraceMessage> {
    const MANY: usize = 50;
    let left_out = (0..moments.len()).filter(|index| !chosen.contains(index));
    let mut messages = Vec::new();
    let mut count = 0;
    for index in left_out {
        count += 1;
        if let Some(EventKind::Deliver { message }) = moments[index].what.event(trace) {
            messages.push(&trace.messages[*message]);
        }
    }

    let key = |message: &&'t TraceMessage| (message.from, message.to, &message.label);
    messages.order_by_key(key);
    let mut groups = messages.chunk_by(|one, other| key(one) == key(other));
    let most = groups.find(|alike| 2 * alike.len() > count)?;
    (count >= MANY).then_some(most[0])
}

/// The positions of the columns.
struct Layout {
    /// The width of a row.
    width: usize,
    /// The distance between two columns.
    pitch: usize,
    /// The column of the clients, if there are any calls.
    client: Option<usize>,
    /// The column of each node that has one.
    nodes: Vec<Option<usize>>,
    /// Nodes without a column because none of the shown events happens there.
    idle: Vec<usize>,
    /// Nodes without a column because there is no room for one.
    crowded_out: Vec<usize>,
}

/// Returns the nodes that get no column if only `most` fit. The nodes of the listed calls keep theirs.
fn crowded_out(trace: &Trace, shown: &[bool], most: usize) -> Vec<usize> {
    let mut nodes = Vec::from_iter((0..shown.len()).filter(|node| shown[*node]));
    if nodes.len() <= most {
        return Vec::new();
    }

    let calls = listed_calls(trace);
    nodes.order_by_key(|node| calls.iter().all(|call| trace.calls[*call].node != *node));
    nodes.split_off(most)
}

impl Layout {
    fn new(trace: &Trace, shown: &[bool], width: usize) -> Layout {
        let has_clients = !trace.calls.is_empty();
        let columns = shown.iter().filter(|shown| **shown).count() + usize::from(has_clients);
        let room = width - TIME - 4;
        let is_lie = |span: &TraceSpan| matches!(span.what, TraceSpanKind::Lying { .. });
        let narrowest = match trace.spans.iter().any(is_lie) {
            true => NARROWEST_WITH_LIARS,
            false => NARROWEST,
        };
        // The last column needs room on its right for the text of its events.
        let pitch = (room / columns.max(1)).clamp(narrowest, WIDEST);
        let first = TIME + 3;
        let client = has_clients.then_some(first);
        let mut next = first + usize::from(has_clients) * pitch;
        let mut idle = Vec::new();
        let crowded_out = crowded_out(trace, shown, (width - next).div_ceil(pitch));
        let mut place = |(node, shown): (usize, &bool)| {
            if !shown {
                idle.push(node);
                return None;
            }
            if crowded_out.contains(&node) {
                return None;
            }
            let column = next;
            next += pitch;
            Some(column)
        };
        let nodes = shown.iter().enumerate().map(&mut place).collect();
        Layout {
            width,
            pitch,
            client,
            nodes,
            idle,
            crowded_out,
        }
    }

    /// A node without a column is at the right edge.
    fn column(&self, node: usize) -> usize {
        self.nodes[node].unwrap_or(self.width - 1)
    }

    fn header(&self, trace: &Trace) -> String {
        let mut row = Row::blank(format!("{:>TIME$}", "time"), self.width);
        if let Some(client) = self.client {
            // It must not touch the first node's name.
            let before = if self.pitch < NARROWEST { 2 } else { 1 };
            row.put(client.saturating_sub(before), "client");
        }
        for (name, column) in trace.nodes.iter().zip(&self.nodes) {
            let Some(column) = column else { continue };
            let name = ending(name, self.pitch - 3);
            row.put(column.saturating_sub(name.chars().count() / 2), &name);
        }
        row.finish()
    }
}

/// Returns the end of a name, at most `longest` characters, because names like `replica-1` and `replica-2` differ
/// there. Names in adjacent columns must not touch.
fn ending(name: &str, longest: usize) -> String {
    let count = name.chars().count();
    if count <= longest {
        return name.to_owned();
    }
    let kept: String = name.chars().skip(count + 1 - longest).collect();
    format!("…{kept}")
}

/// Returns whether to draw each node: only if one of these events happens there.
fn shown<'a>(trace: &Trace, moments: impl Iterator<Item = &'a Moment>) -> Vec<bool> {
    let mut shown = vec![false; trace.nodes.len()];
    for node in moments.flat_map(|moment| rows::nodes(trace, moment.what)) {
        shown[node] = true;
    }
    if !shown.contains(&true) {
        shown.fill(true);
    }
    shown
}

/// A row under construction: its characters by column.
#[derive(Clone)]
struct Row {
    time: String,
    cells: Vec<char>,
}

impl Row {
    fn blank(time: String, width: usize) -> Row {
        Row {
            time,
            cells: vec![' '; width],
        }
    }

    fn put(&mut self, column: usize, text: &str) {
        for (cell, character) in self.cells.iter_mut().skip(column).zip(text.chars()) {
            *cell = character;
        }
    }

    /// Like `put`, but shortens text that does not fit.
    fn put_within(&mut self, column: usize, text: &str) {
        self.put(
            column,
            &shorten(text, self.cells.len().saturating_sub(column)),
        );
    }

    /// Marks that rows were left out before this one.
    fn follows_a_gap(&mut self) {
        if let Some(rest) = self.time.strip_prefix(' ') {
            self.time = format!("{GAP}{rest}");
        }
    }

    fn finish(mut self) -> String {
        let time = self.time.clone();
        self.put(0, &time);
        self.cells
            .into_iter()
            .collect::<String>()
            .trim_end()
            .to_owned()
    }
}

fn row(trace: &Trace, layout: &Layout, moment: &Moment) -> Row {
    let mut row = lifelines(trace, layout, moment.at);
    let column = moment
        .what
        .node(trace)
        .map_or(TIME + 1, |node| layout.column(node));
    let client = layout.client.unwrap_or(TIME);

    match moment.what {
        MomentKind::Event(event) => draw_event(&mut row, trace, layout, event, column),
        MomentKind::Disk(first, last) => row.put_within(column, &disk(&trace.events[first..=last])),
        MomentKind::Undelivered(index) => {
            let message = &trace.messages[index];
            let tip = match message.fate {
                Fate::Cut(_) => Tip::Cut,
                Fate::InFlight => Tip::Late,
                Fate::NodeDown(_) => Tip::Down,
                _ => Tip::Lost,
            };
            let (from, to) = (layout.column(message.from), layout.column(message.to));
            arrow(&mut row, from, to, &message.label, tip);
        }
        MomentKind::Unreached(call) => {
            let call = &trace.calls[call];
            arrow(
                &mut row,
                client,
                layout.column(call.node),
                &call.request,
                Tip::Down,
            );
        }
        MomentKind::Begins(span) | MomentKind::Ends(span) => {
            let label = moment
                .what
                .edge(trace)
                .map(|edge| edge.label)
                .unwrap_or_default();
            match &trace.spans[span].what {
                TraceSpanKind::Cut { .. } => row.put_within(column, &format!("── {label} ──")),
                // A second copy is in the last column, which has no room for its listeners.
                TraceSpanKind::Lying { node, .. } => {
                    row.put_within(TIME + 1, &format!("── {} {label} ──", trace.nodes[*node]));
                }
                _ => row.put_within(column + 1, &format!(" {label}")),
            }
        }
    }
    row
}

fn draw_event(row: &mut Row, trace: &Trace, layout: &Layout, event: usize, column: usize) {
    let client = layout.client.unwrap_or(TIME);
    let text = match &trace.events[event].what {
        EventKind::Request { call } => {
            return arrow(
                row,
                client,
                column,
                &trace.calls[*call].request,
                Tip::Arrives,
            );
        }
        EventKind::Reply { call } => {
            let response = trace.calls[*call].response.as_deref().unwrap_or_default();
            return arrow(row, column, client, response, Tip::Arrives);
        }
        EventKind::Deliver { message } => {
            return draw_arrival(row, layout, &trace.messages[*message]);
        }
        EventKind::Violation { text } => {
            // The text after a colon is not shown here, so remove the colon.
            let text = text
                .lines()
                .next()
                .unwrap_or_default()
                .trim_end_matches(':');
            row.cells.fill(' ');
            return row.put_within(TIME + 2, &format!("✗ {text}"));
        }
        EventKind::Disconnect { peer } => format!("╳ disconnected from {peer}"),
        EventKind::Timer { timer } => format!("◷ {}", crate::label::label(timer)),
        EventKind::Write(_) | EventKind::Sync => disk(&trace.events[event..=event]),
        EventKind::Note(note) => format!("● {note}"),
        EventKind::Crash { lost } if lost.is_empty() => "✖ crash".to_owned(),
        EventKind::Crash { lost } => format!("✖ crash, losing {}", lost.join(", ")),
        EventKind::MachineLoss => "✖ machine lost".to_owned(),
        EventKind::Start | EventKind::Restart => "● restart".to_owned(),
        EventKind::Heal => "── all faults end ──".to_owned(),
    };
    row.put_within(column, &text);
}

fn draw_arrival(row: &mut Row, layout: &Layout, message: &TraceMessage) {
    let (from, to) = (layout.column(message.from), layout.column(message.to));
    let (label, when) = match message.copy_of {
        Some(_) => (format!("↻ {}", message.label), "again; sent"),
        None => (message.label.clone(), "sent"),
    };
    if from == to {
        row.put_within(to, &format!("↺ {label}"));
    } else {
        arrow(row, from, to, &label, Tip::Arrives);
    }
    if message.delayed.is_some() {
        aside(row, from.max(to), &format!("{when} {}", message.sent));
    }
}

/// The writes and syncs of one callback: `▪ sync a=1; write b=2`.
fn disk(events: &[TraceEvent]) -> String {
    let is_sync = |event: &TraceEvent| event.what == EventKind::Sync;
    let batches = events.split_inclusive(is_sync).map(|batch| {
        let verb = if batch.iter().any(is_sync) {
            "sync"
        } else {
            "write"
        };
        let writes = batch.iter().filter_map(|event| match &event.what {
            EventKind::Write(write) => {
                let value = write.value.as_deref().unwrap_or("removed");
                Some(format!(" {}={value}", write.target()))
            }
            _ => None,
        });
        format!("{verb}{}", Vec::from_iter(writes).join(","))
    });
    format!("▪ {}", Vec::from_iter(batches).join("; "))
}

/// Returns a row with only the lifelines: `│` up, `░` down, `┊` paused, `║` lying.
fn lifelines(trace: &Trace, layout: &Layout, at: Time) -> Row {
    let mut row = Row::blank(format!("{:>TIME$}", clock(at)), layout.width);
    if let Some(client) = layout.client {
        row.put(client, "│");
    }
    for (index, column) in layout.nodes.iter().enumerate() {
        let Some(column) = *column else { continue };
        let own = trace
            .spans
            .iter()
            .filter(|span| span.what.node() == Some(index));
        let trouble = own
            .filter(|span| span.from <= at && (at < span.until || !trace.has_ended(span)))
            .find_map(|span| match span.what {
                TraceSpanKind::Down { .. } => Some("░"),
                TraceSpanKind::Paused { .. } => Some("┊"),
                TraceSpanKind::Lying { .. } => Some("║"),
                TraceSpanKind::Cut { .. } | TraceSpanKind::Skewed { .. } => None,
            });
        row.put(column, trouble.unwrap_or("│"));
    }
    row
}

/// Formats a time as `1022.0 ms`, or from ten seconds on as `10.022 s`, so that every time fits into its column.
fn clock(at: Time) -> String {
    const LONG: u64 = 10_000_000;
    let micros = at.as_micros();
    match micros < LONG {
        true => format!("{}.{} ms", micros / 1_000, micros % 1_000 / 100),
        false => format!("{}.{:03} s", micros / 1_000_000, micros / 1_000 % 1_000),
    }
}

/// How an arrow ends.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tip {
    Arrives,
    Lost,
    Cut,
    Down,
    /// The run ended before the message arrived.
    Late,
}

fn arrow(row: &mut Row, from: usize, to: usize, label: &str, tip: Tip) {
    let (left, right) = (from.min(to), from.max(to));
    if right - left < 3 {
        return;
    }
    let inside = right - left - 1;
    let rightwards = from < to;
    let mut line: Vec<char> = vec!['─'; inside];
    // The arrow of a message that does not arrive stops short.
    let short = match tip {
        Tip::Arrives | Tip::Down => 0,
        Tip::Lost | Tip::Cut | Tip::Late => (inside / 6).clamp(1, 3),
    };
    let end = match tip {
        Tip::Arrives if rightwards => '▶',
        Tip::Arrives => '◀',
        Tip::Lost | Tip::Down => '✕',
        Tip::Cut => '╳',
        Tip::Late if rightwards => '▷',
        Tip::Late => '◁',
    };
    let tip_at = if rightwards {
        inside - 1 - short
    } else {
        short
    };
    for (index, cell) in line.iter_mut().enumerate() {
        let beyond = if rightwards {
            index > tip_at
        } else {
            index < tip_at
        };
        if beyond {
            *cell = ' ';
        }
    }
    line[tip_at] = end;
    let (start, room) = if rightwards {
        (1, tip_at.saturating_sub(1))
    } else {
        (tip_at + 1, inside - tip_at - 2)
    };
    row.put(left + 1, &line.iter().collect::<String>());
    row.put(from, if rightwards { "├" } else { "┤" });
    put_label(
        row,
        label,
        left + 1 + start..left + 1 + start + room,
        left..right + 1,
    );
}

/// Writes a label on the shaft of its arrow. If that would cut off a value, writes it on the side with more room.
fn put_label(row: &mut Row, label: &str, shaft: Range<usize>, arrow: Range<usize>) {
    let width = |text: &str| text.chars().count();
    let before = arrow.start.saturating_sub(TIME + 3);
    let after = row.cells.len().saturating_sub(arrow.end + 1);
    if width(&condense(label, shaft.len())) <= shaft.len() || before.max(after) <= shaft.len() {
        let label = fit(label, shaft.len());
        row.put(shaft.start + (shaft.len() - width(&label)) / 2, &label);
    } else if after >= before.min(width(label)) {
        row.put(arrow.end, &format!(" {} ", fit(label, after)));
    } else {
        let label = format!(" {} ", fit(label, before));
        row.put(arrow.start - width(&label), &label);
    }
}

/// Adds a note to the right of a column, if there is room.
fn aside(row: &mut Row, column: usize, text: &str) {
    let start = column + 2;
    let free = row.cells.iter().skip(start).all(|cell| *cell == ' ');
    if free && start + text.chars().count() <= row.cells.len() {
        row.put(start, text);
    }
}
