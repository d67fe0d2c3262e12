//! The rows of a story: each callback of a short run, or the exchanges of a long one.

use std::collections::BTreeSet;

use colored::Colorize;
use story::timeline::{Exchanges, Style, StyledLine, Table, Timeline};

use super::Detail;
use super::layout::paragraph;
use super::story_parts::{paint, sentences};
use crate::terminal::plain;

/// The lines of the table in a short report.
pub(super) const SHORT_TABLE: usize = 18;

fn table_lines(timeline: &Timeline<'_>, table: &Table, width: usize) -> Vec<String> {
    if plain::is_on() {
        let rows = table.rows.keys().map(|step| timeline.details(*step));
        return rows.flat_map(|row| sentences(&row, width)).collect();
    }
    table
        .lines(timeline)
        .iter()
        .map(|line| paint(line))
        .collect()
}

/// The lines that tell a run, and what they leave out.
pub(super) struct Rows {
    pub lines: Vec<String>,
    pub omissions: Vec<String>,
    /// The steps that the rows display.
    pub steps: BTreeSet<usize>,
}

pub(super) fn rows(timeline: &Timeline<'_>, width: usize, detail: Detail, is_short: bool) -> Rows {
    let table = if detail == Detail::All {
        Table::whole(timeline, width, 0..timeline.step_count())
    } else if timeline.is_short() {
        Table::of_short_run(
            timeline,
            width,
            if is_short { SHORT_TABLE } else { usize::MAX },
        )
        .with_relevant_changes(timeline)
    } else {
        return exchanges(timeline, width);
    };
    Rows {
        lines: table_lines(timeline, &table, width),
        omissions: Vec::new(),
        steps: table.rows.keys().copied().collect(),
    }
}

fn exchanges(timeline: &Timeline<'_>, width: usize) -> Rows {
    let exchanges = Exchanges::of(timeline);
    let shown = exchanges.shown();
    let rows =
        Vec::from_iter(shown.flat_map(|exchange| exchanges.lines(timeline, exchange, width)));

    let legend = paragraph(&legend(&rows));
    let mut lines = Vec::from_iter(legend.iter().map(|line| line.dimmed().to_string()));
    lines.extend(rows.iter().map(|line| paint(line)));
    Rows {
        lines,
        omissions: exchanges.omissions(timeline),
        steps: exchanges.displayed().collect(),
    }
}

/// Explains the notation that these rows use, in one line.
fn legend(rows: &[StyledLine]) -> String {
    let pieces = || rows.iter().flatten();
    let mut legend = "Times are in ms.".to_owned();
    if pieces().any(|(style, text)| *style == Style::Output && text.starts_with('←')) {
        legend += " Replies (←) omit echoed fields.";
    }
    if pieces().any(|(_, text)| text.contains(", …)") || text.contains(", …}")) {
        legend += " Repeated values end in `…`.";
    }
    legend
}
