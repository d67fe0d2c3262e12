//! The parts that the full and the brief form of a story share.

use colored::Colorize;
use formats::chart;
use formats::trace::Trace;

use super::layout::labeled;
use story::timeline::{Details, Style, hanging};

/// The indentation of a diagram.
pub const INDENT: &str = "  ";

/// The chart of a run in at most `height` lines, if it has one.
pub fn chart_lines(trace: &Trace, width: usize, height: usize) -> Vec<String> {
    let (is_broken, width) = (
        trace.violation.is_some(),
        width.saturating_sub(INDENT.len()),
    );
    let charts = trace.chart.iter();
    let lines = charts.flat_map(|chart| chart::draw(chart, is_broken, width, height));
    let broken = chart::judgment(true);
    let line = |line: String| INDENT.to_owned() + &line.replace(broken, &broken.red().to_string());
    lines.map(line).collect()
}

/// A line of a table. It uses only the terminal's own colors, which suit its background.
pub fn paint(line: &[(Style, String)]) -> String {
    let pieces = line.iter().map(|(style, text)| match style {
        Style::Faint => text.dimmed(),
        Style::Node => text.bold(),
        Style::Change => text.green(),
        Style::Output => text.cyan(),
        Style::Fault => text.magenta(),
        Style::Wrong => text.red(),
        Style::Suspect => text.yellow().bold(),
        Style::Printed => text.italic(),
        _ => text.normal(),
    });
    String::from_iter(pieces.map(|piece| piece.to_string()))
        .trim_end()
        .to_owned()
}

/// Where and when a row is.
pub fn row_title(row: &Details) -> String {
    let title = match row.is_wrong && row.handler.is_none() {
        true => format!("{} at the end", row.node),
        false => format!("{} at {}", row.node, row.at),
    };
    title.trim_start().to_owned()
}

/// A row with a label for each column, because a screen reader reads across the columns of a table.
pub fn sentences(row: &Details, width: usize) -> Vec<String> {
    let mark = match row {
        Details { is_wrong: true, .. } => "✗ ",
        Details {
            is_suspect: true, ..
        } => "! ",
        _ => "",
    };
    let mut lines = hanging(&format!("{mark}{}: {}", row_title(row), row.input), width);
    for (label, texts) in [
        ("Changes", &row.changes),
        ("Output", &row.output),
        ("Printed", &row.printed),
    ] {
        lines.extend(
            labeled(label, &texts.join("; "), width)
                .into_iter()
                .filter(|_| !texts.is_empty()),
        );
    }
    lines
}
