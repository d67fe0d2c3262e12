//! The rows of a run's timeline, as a table below its diagram.

use std::fmt::Write;

use super::label::one_line;
use super::layout::milliseconds;
use crate::escape::{html, marked};
use crate::timeline::{ROWS, Row, Timeline};

/// How much a figure gives away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disclosure {
    /// The rows are folded away, and no cause is named: the figure is part of a question.
    Question,
    /// The rows and the cause are folded away.
    Folded,
    /// Both are shown.
    Open,
}

/// Appends the table, without an empty line.
pub fn callbacks(text: &mut String, timeline: &Timeline<'_>, disclosure: Disclosure) {
    let open = if disclosure == Disclosure::Open {
        " open"
    } else {
        ""
    };
    // Writing to a string cannot fail, here and below.
    let _ = writeln!(
        text,
        "<details class=\"fl-callbacks\"{open}><summary>What the nodes did, and what changed</summary>"
    );
    if let Some(cause) = timeline
        .cause
        .as_ref()
        .filter(|_| disclosure != Disclosure::Question)
    {
        let _ = writeln!(
            text,
            "<p><strong>Cause:</strong> {}</p>",
            marked(&html(&one_line(&cause.words)))
        );
    }
    text.push_str(
        "<div class=\"fl-scroll\" tabindex=\"0\"><table><thead><tr><th scope=\"col\">time</th><th scope=\"col\">node</th>\
         <th scope=\"col\">input</th><th scope=\"col\">changes</th><th scope=\"col\">output</th></tr></thead>\n<tbody>\n",
    );
    for row in timeline.rows(ROWS) {
        let _ = writeln!(text, "{}", line(&row));
    }
    text.push_str("</tbody></table></div></details>\n");
}

fn line(row: &Row) -> String {
    let cell = |parts: &[String]| {
        Vec::from_iter(
            parts
                .iter()
                .map(|part| marked(&html(&part.replace('\n', " ")))),
        )
        .join("<br>")
    };
    let (class, mark) = match row {
        Row { is_wrong: true, .. } => (" class=\"fl-is-wrong\"", "✗ "),
        Row {
            follows_gap: true, ..
        } => ("", "⋮ "),
        _ => ("", ""),
    };
    let printed: Vec<String> = row.printed.iter().map(|line| format!("● {line}")).collect();
    format!(
        "<tr{class}><td>{mark}{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>",
        milliseconds(row.at),
        html(&one_line(&row.node)),
        cell(std::slice::from_ref(&row.input)),
        cell(&row.changes),
        cell(&[&row.effects[..], &row.timers, &printed, &row.again].concat()),
    )
}
