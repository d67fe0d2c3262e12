//! A picture with all its parts, for use on any page.

use std::borrow::Cow;
use std::fmt::Write;

use formats::analysis::Analysis;
use formats::trace::{Trace, TraceEventKind};
use serde::Serialize;

use super::callbacks::{Disclosure, callbacks};
use super::chart::chart;
use super::debugger::{self, Budget};
use super::label::one_line;
use super::lanes;
use super::layout::{Layout, layout, milliseconds};
use super::moments::{Moments, Place, is_violation, moments};
use super::pretty::pretty;
use super::sentences::sentence;
use super::states::{DiskEntry, States, shortened, states};
use super::style::Status;
use super::svg;
use crate::escape::{html, json, visible};
use crate::timeline::Timeline;
use crate::validate::flaw;

/// The id and title of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caption<'a> {
    /// The id of the figure, unique on the page. Every character except letters, digits and hyphens becomes a hyphen.
    pub id: &'a str,
    /// What it shows, in a sentence.
    pub title: &'a str,
}

/// The width of a column of text in a book, in pixels, minus the figure's border.
const BOOK: f64 = 744.0;

/// A `figure` element with the picture of `trace`: the diagram as SVG, the events as a list, the calls and the callbacks
/// as tables, the states of all nodes at the end, and what [`PLAYER_JS`](super::PLAYER_JS) needs to move a cursor through it.
///
/// It contains no style and no script: the page must include [`PLAYER_CSS`](super::PLAYER_CSS) and the player, once. It
/// contains no empty lines, so it can be part of a Markdown page.
pub fn figure(trace: &Trace, caption: &Caption<'_>) -> String {
    figure_within(trace, caption, BOOK, Disclosure::Folded, None)
}

/// A [`figure`] that does not name the cause of its failure.
pub fn question(trace: &Trace, caption: &Caption<'_>) -> String {
    figure_within(trace, caption, BOOK, Disclosure::Question, None)
}

/// The `id` of a figure's element.
pub fn anchor(caption: &Caption<'_>) -> String {
    let is_other = |letter: char| !letter.is_ascii_alphanumeric();
    format!("fl-{}", caption.id.replace(is_other, "-"))
}

/// A figure that is at most `room` pixels wide, if possible. With `debugging`, it has the data for `debugger.js`.
pub fn figure_within(
    trace: &Trace,
    caption: &Caption<'_>,
    room: f64,
    disclosure: Disclosure,
    debugging: Option<(&Analysis, Budget)>,
) -> String {
    let id = anchor(caption);
    let title = html(caption.title);
    if let Some(flaw) = flaw(trace) {
        return format!(
            "<figure class=\"fl\" id=\"{id}\">\n<figcaption>{title}</figcaption>\n<p>{}</p>\n</figure>\n",
            flaw.words()
        );
    }
    if let Some(charted) = &trace.chart {
        let contents = chart(charted, trace.violation.is_some());
        return format!(
            "<figure class=\"fl fl-chart\" id=\"{id}\">\n<figcaption>{title}</figcaption>\n{contents}</figure>\n"
        );
    }
    let timeline = match debugging {
        Some((analysis, _)) => Timeline::new(Cow::Borrowed(trace), analysis),
        None => Timeline::of(trace),
    };
    let moments = match (&timeline, debugging) {
        (Some(timeline), Some(_)) => debugger::moments(trace, timeline),
        _ => moments(trace),
    };
    let layout = layout(trace, &moments, room);
    let states = states(trace, &moments);
    let sentences: Vec<String> = moments
        .rows
        .iter()
        .map(|moment| format!("{} · {}", milliseconds(moment.at), sentence(trace, moment)))
        .collect();
    let mut text = format!(
        "<figure class=\"fl\" id=\"{id}\">\n<figcaption id=\"{id}-title\">{title}</figcaption>\n\
         <div class=\"fl-pair\">\n<div class=\"fl-main\">\n<div class=\"fl-stage\" tabindex=\"0\" role=\"group\" aria-label=\"Diagram: {title}\">\n"
    );
    // Writing to a string cannot fail, here and below.
    let _ = writeln!(text, "{}", svg::heads(&layout));
    left_out(&mut text, moments.before, "earlier");
    let _ = writeln!(text, "{}", svg::body(&layout, trace, &id, &sentences));
    left_out(&mut text, moments.after, "later");
    text.push_str("</div>\n");
    idle(&mut text, trace, &layout);
    let _ = writeln!(
        text,
        "<p class=\"fl-now\" id=\"{id}-now\" aria-live=\"polite\">{}</p>",
        summary(trace, &moments)
    );
    calls(&mut text, trace);
    text.push_str("</div>\n<div class=\"fl-side\"></div>\n</div>\n");
    if let Some(timeline) = &timeline {
        callbacks(&mut text, timeline, disclosure);
        if let Some((_, budget)) = debugging {
            text.push_str(&debugger::data(trace, timeline, &moments, budget));
        }
    }
    text.push_str("<details class=\"fl-last\"><summary>");
    text.push_str(match trace.violation {
        Some(_) => "Every node when the broken promise was found",
        None => "Every node at the end",
    });
    text.push_str("</summary>\n");
    last_states(&mut text, trace, &moments, &states);
    text.push_str(
        "</details>\n<details class=\"fl-list\"><summary>Every event in words</summary>\n<ol>\n",
    );
    for sentence in &sentences {
        let _ = writeln!(text, "<li>{}</li>", html(sentence));
    }
    text.push_str("</ol></details>\n");
    let data = data(trace, &moments, &layout, states);
    let _ = writeln!(
        text,
        "<script type=\"application/json\" class=\"fl-data\">{}</script>\n</figure>",
        json(&data)
    );
    text
}

fn left_out(text: &mut String, count: usize, place: &str) {
    if count > 0 {
        let events = if count == 1 { "event" } else { "events" };
        let _ = writeln!(
            text,
            "<p class=\"fl-omitted\">⋮ {count} {place} {events} not shown</p>"
        );
    }
}

fn idle(text: &mut String, trace: &Trace, layout: &Layout) {
    if !layout.idle.is_empty() {
        let names: Vec<String> = layout
            .idle
            .iter()
            .map(|node| one_line(&trace.nodes[*node]))
            .collect();
        let _ = writeln!(
            text,
            "<p class=\"fl-omitted\">not shown, because nothing happens there: {}</p>",
            html(&names.join(", "))
        );
    }
}

/// The description of the whole diagram for screen readers.
fn summary(trace: &Trace, moments: &Moments) -> String {
    let names: Vec<String> = trace.nodes.iter().map(|name| one_line(name)).collect();
    html(&format!(
        "{} events at {}, time from top to bottom.",
        moments.rows.len(),
        names.join(", ")
    ))
}

fn calls(text: &mut String, trace: &Trace) {
    if trace.calls.is_empty() {
        return;
    }
    text.push_str(
        "<div class=\"fl-scroll\"><table class=\"fl-calls\"><caption>Calls of clients</caption>\n<thead><tr><th scope=\"col\">client</th>\
         <th scope=\"col\">node</th><th scope=\"col\">request</th><th scope=\"col\">response</th>\
         <th scope=\"col\">sent</th><th scope=\"col\">answered</th></tr></thead>\n<tbody>\n",
    );
    for call in trace.calls.iter().take(super::moments::ROWS) {
        let response = match (&call.response, call.answered) {
            (Some(response), _) => format!("<code>{}</code>", html(&one_line(response))),
            _ => "<em>none</em>".to_owned(),
        };
        let answered = call.answered.map_or("–".to_owned(), milliseconds);
        let node = trace
            .nodes
            .get(call.node)
            .map_or(String::new(), |name| one_line(name));
        let _ = writeln!(
            text,
            "<tr><td>{}</td><td>{}</td><td><code>{}</code></td><td>{response}</td><td>{}</td><td>{answered}</td></tr>",
            lanes::name(call.client),
            html(&node),
            html(&one_line(&call.request)),
            milliseconds(call.called),
        );
    }
    text.push_str("</tbody></table></div>\n");
    let beyond = trace.calls.len().saturating_sub(super::moments::ROWS);
    if beyond > 0 {
        let _ = writeln!(
            text,
            "<p class=\"fl-omitted\">⋮ {beyond} more calls not shown</p>"
        );
    }
}

fn last_states(text: &mut String, trace: &Trace, moments: &Moments, states: &States) {
    let last = moments
        .rows
        .iter()
        .position(|moment| is_violation(trace, moment))
        .unwrap_or(moments.rows.len()) as i64;
    text.push_str("<div class=\"fl-nodes\">\n");
    for (node, name) in trace.nodes.iter().enumerate() {
        let Some(step) = states.at(node, last) else {
            continue;
        };
        let status = match step.status {
            Status::Up => "",
            Status::Down => " · down",
            Status::Paused => " · paused",
        };
        let state = match (step.status, step.state) {
            (Status::Down, _) => "(memory gone)",
            (_, Some(state)) => &states.texts[state],
            (_, None) => "(not recorded)",
        };
        let _ = writeln!(
            text,
            "<section class=\"fl-node\"><h4>{}{status}</h4>\n<pre>{}</pre>",
            html(&one_line(name)),
            html(state)
        );
        if !step.disk.is_empty() {
            text.push_str("<p class=\"fl-disk-title\">disk</p>\n<pre>");
            let lines: Vec<String> = step.disk.iter().map(disk_line).collect();
            let _ = writeln!(text, "{}</pre>", html(&lines.join("\n")));
        }
        text.push_str("</section>\n");
    }
    text.push_str("</div>\n");
}

fn disk_line(DiskEntry(key, value, safe): &DiskEntry) -> String {
    let unsynced = if *safe { "" } else { "  (not synced)" };
    match value {
        Some(value) => format!("{key} = {value}{unsynced}"),
        None => format!("{key} removed{unsynced}"),
    }
}

/// The data for the player. Rows are numbered from 0; -1 is before the first.
#[derive(Serialize)]
struct PlayerData {
    format: u32,
    /// The middle of each row, and the message that the row shows, if any.
    rows: Vec<(f64, Option<usize>)>,
    /// The time of each row.
    times: Vec<formats::Time>,
    violation: Option<usize>,
    nodes: Vec<NodeData>,
    /// The texts of all states. Steps refer to them by index.
    states: Vec<String>,
    /// The messages in the rows: index, sender, receiver and contents.
    messages: Vec<(usize, String, String, String)>,
    /// The rows where each call begins and ends.
    calls: Vec<(i64, Option<i64>)>,
}

#[derive(Serialize)]
struct NodeData {
    name: String,
    /// Whether nothing ever happens there.
    idle: bool,
    /// Row, status, state, disk.
    steps: Vec<(i64, Status, Option<usize>, Vec<DiskEntry>)>,
}

/// The format of the data for the player.
const DATA_FORMAT: u32 = 1;
/// The maximum size of the contents of one message, in bytes.
const CONTENTS: usize = 16 * 1024;
/// The maximum size of all contents together.
const ALL_CONTENTS: usize = 1024 * 1024;

fn data(trace: &Trace, moments: &Moments, layout: &Layout, states: States) -> PlayerData {
    let mut messages: Vec<usize> = layout.rows.iter().filter_map(|row| row.message).collect();
    messages.sort_unstable();
    messages.dedup();
    let mut left = ALL_CONTENTS;
    let name = |node: usize| {
        trace
            .nodes
            .get(node)
            .map_or(String::new(), |name| one_line(name))
    };
    PlayerData {
        format: DATA_FORMAT,
        rows: layout.rows.iter().map(|row| (row.y, row.message)).collect(),
        times: moments.rows.iter().map(|moment| moment.at).collect(),
        violation: moments
            .rows
            .iter()
            .position(|moment| is_violation(trace, moment)),
        nodes: trace
            .nodes
            .iter()
            .zip(states.steps)
            .enumerate()
            .map(|(node, (_, steps))| NodeData {
                name: name(node),
                idle: layout.idle.contains(&node),
                steps: steps
                    .into_iter()
                    .map(|step| (step.row, step.status, step.state, step.disk))
                    .collect(),
            })
            .collect(),
        states: states.texts,
        messages: messages
            .into_iter()
            .map(|index| {
                let message = &trace.messages[index];
                let contents = shortened(&visible(&pretty(&message.contents)), CONTENTS.min(left));
                left = left.saturating_sub(contents.len());
                (index, name(message.from), name(message.to), contents)
            })
            .collect(),
        calls: call_rows(trace, moments),
    }
}

fn call_rows(trace: &Trace, moments: &Moments) -> Vec<(i64, Option<i64>)> {
    let row_at = |at| moments.rows.partition_point(|moment| moment.at < at) as i64;
    let mut rows: Vec<(i64, Option<i64>)> = trace
        .calls
        .iter()
        .map(|call| (row_at(call.called), None))
        .collect();
    for (event, place) in trace.events.iter().zip(&moments.of_event) {
        let row = match place {
            Place::Before => -1,
            Place::Row(row) => *row as i64,
            Place::Above(row) => *row as i64 - 1,
            Place::After => continue,
        };
        match event.what {
            TraceEventKind::Request { call } if trace.calls[call].called == event.at => {
                rows[call].0 = row
            }
            TraceEventKind::Reply { call } => rows[call].1 = Some(row),
            _ => {}
        }
    }
    rows.truncate(super::moments::ROWS);
    rows
}
