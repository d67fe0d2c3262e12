//! Checks that code fits in a terminal, because it cannot be wrapped like prose.

use std::ops::Range;

use unicode_width::UnicodeWidthStr;

use super::markdown::{self, Block};
use crate::diagnostics::problem::{Code, Problem};
use crate::manifest::table::{At, Table};

/// The indentation of code, in columns.
pub const INDENT: usize = 4;

/// The maximum width of a line of code: 80 columns, minus the indentation.
pub const CODE: usize = 80 - INDENT;

/// Reports lines of code that are too wide in a Markdown text.
pub fn check_widths(table: &Table, (text, span): &At<String>) {
    for block in markdown::blocks(text) {
        if let Block::Code(code) = block {
            check_code(table, code.lines(), span);
        }
    }
}

/// Reports lines that are too wide; they are somewhere in `span`.
pub fn check_code<'c>(table: &Table, lines: impl Iterator<Item = &'c str>, span: &Range<usize>) {
    for line in lines.filter(|line| line.width() > CODE) {
        let source = table.source();
        let value = source.text.get(span.clone()).unwrap_or("");
        // If the text contains escapes, the line cannot be found in it.
        let place = value.find(line.trim()).map_or(span.clone(), |at| {
            let start = span.start + at;
            start..start + line.trim().len()
        });
        let message = format!("a line of code has {} columns", line.width());
        let problem = Problem::new(Code::WideLine, message).at(source, place, "");
        table.report(problem.help(format!("break it: at most {CODE} fit in a terminal")));
    }
}
