//! The selected row in full, below the table.

use colored::Colorize;
use story::text::fit;
use story::timeline::{Style, elide, hanging};
use unicode_width::UnicodeWidthStr;

use super::Debugger;
use crate::report::{paint, row_title};
use crate::terminal::plain;

/// The width of the labels.
const LABEL: usize = 12;
/// The lines of code in a pane that has no room for all.
const CODE_LINES: usize = 2;

/// A label, a style, and paragraphs.
type Part = (&'static str, Style, Vec<String>);

impl Debugger {
    /// The selected row in at most `height` lines. Long values lose their middle before any part loses a line.
    pub fn pane(&self, width: usize, height: usize) -> Vec<String> {
        let Some(room) = height.checked_sub(1).filter(|room| *room > 0) else {
            return Vec::new();
        };
        let row = self.timeline.details(self.cursor);
        let short = row_title(&row);
        let long = format!("{short}: {}", row.input);
        let (title, input) = if long.width() + 4 <= width {
            (long, "")
        } else {
            (short, &*row.input)
        };
        let unchanged = Vec::from_iter(
            self.timeline
                .fields(self.cursor)
                .into_iter()
                .filter(|it| !it.is_changed),
        );
        let field = self.selected_field();
        let text_width = width.saturating_sub(LABEL);
        let parts = |longest: usize| -> [Part; 8] {
            let values = unchanged
                .iter()
                .map(|it| format!("{}={}", it.name, elide(&it.value, longest)));
            let field = field.iter().map(|it| {
                format!(
                    "{}={} (w: who set it?)",
                    it.name,
                    elide(&it.value, longest.saturating_mul(4))
                )
            });
            let mut code = self.sources.lines(&row);
            if longest < usize::MAX {
                code.truncate(CODE_LINES);
                code.iter_mut()
                    .for_each(|line| *line = fit(line, text_width));
            }
            let mut parts = [
                ("", Style::Fault, vec![self.remark.to_owned()]),
                ("Field", Style::Node, field.collect()),
                ("Input", Style::Plain, vec![input.to_owned()]),
                ("Changes", Style::Change, vec![row.changes.join("; ")]),
                ("Output", Style::Output, vec![row.output.join("; ")]),
                ("Printed", Style::Printed, row.printed.clone()),
                (
                    if row.handler.is_some() {
                        "Unchanged"
                    } else {
                        "State"
                    },
                    Style::Plain,
                    vec![Vec::from_iter(values).join(" ")],
                ),
                ("Code", Style::Plain, code),
            ];
            for (.., texts) in &mut parts {
                *texts = texts
                    .iter()
                    .filter(|it| !it.is_empty())
                    .flat_map(|it| hanging(it, text_width))
                    .collect();
            }
            parts
        };
        let count = |parts: &[Part]| parts.iter().map(|part| part.2.len()).sum::<usize>();
        let fitting = [usize::MAX, 200, 60, 30, 22]
            .into_iter()
            .map(parts)
            .find(|parts| count(parts) <= room);
        let mut parts = fitting.unwrap_or_else(|| parts(16));
        // The table already has most of the output and the changes, so those go first.
        while count(&parts) > room {
            let longest = [0, 1, 6, 2, 3, 7, 5, 4]
                .into_iter()
                .max_by_key(|part| parts[*part].2.len());
            let lines = &mut parts[longest.unwrap_or(0)].2;
            if let (Some(rest), Some(last)) = (lines.pop(), lines.last_mut()) {
                *last = fit(&format!("{last}{rest}"), text_width);
            }
        }
        let mut lines = vec![match plain::is_on() {
            true => title,
            false => format!(
                "{} {} {}",
                "─".dimmed(),
                title.bold(),
                "─".repeat(width.saturating_sub(title.width() + 3)).dimmed()
            ),
        }];
        for (mut label, style, texts) in parts {
            for text in texts {
                let label = format!("  {:1$}", std::mem::take(&mut label), LABEL - 2);
                lines.push(paint(&[(Style::Faint, label), (style, text)]));
            }
        }
        lines
    }
}
