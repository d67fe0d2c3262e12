//! Maps the lines of an implementation, which is compiled as one text, to its design's files.

use std::path::Path;

use course::inlined::{Inlined, Location};
use course::model::Exercise;
use runner::stub::without_api_path;

/// Where the lines of an implementation are stored.
pub(crate) struct SourceMap {
    design: Inlined,
    /// For each line of the implementation, the design's line that it keeps or replaces.
    design_lines: Vec<usize>,
}

impl SourceMap {
    /// The map for `code`, a copy of the design in `root` that may be edited. `None` if that design
    /// is a single file.
    pub fn new(exercise: &Exercise, root: &str, code: &str) -> Option<SourceMap> {
        let design = Inlined::read(exercise, Path::new(root)).ok()?;
        if design.modules.is_empty() {
            return None;
        }

        let original = without_api_path(&design.source.text);
        let mut options = diffy::DiffOptions::new();
        let edits = options.set_context_len(1).create_patch(&original, code);

        let (mut design_lines, mut next) = (Vec::new(), 1);
        for hunk in edits.hunks() {
            design_lines.extend(next..hunk.old_range().start());
            next = hunk.old_range().start();
            for line in hunk.lines() {
                match line {
                    diffy::Line::Context(_) => {
                        design_lines.push(next);
                        next += 1;
                    }
                    diffy::Line::Delete(_) => next += 1,
                    diffy::Line::Insert(_) => design_lines.push(next.saturating_sub(1).max(1)),
                }
            }
        }
        design_lines.extend(next..=original.lines().count());
        Some(SourceMap {
            design,
            design_lines,
        })
    }

    /// Where this line of the implementation, counted from one, is stored.
    pub fn locate(&self, line: usize) -> Option<&Location> {
        let line = self.design_lines.get(line.checked_sub(1)?)?;
        self.design.locate(*line)
    }

    /// Rewrites the compiler's messages about the file `compiled`: each `FILE:LINE:COLUMN`, and the
    /// line numbers of the excerpt below it.
    pub fn rewrite(&self, messages: &str, compiled: &str) -> String {
        let (mut result, mut is_in_excerpt) = (String::new(), false);
        for line in messages.split_inclusive('\n') {
            let mut rewritten = self.rewrite_position(line, compiled);
            if matches!(line.split_whitespace().next(), Some("-->" | ":::")) {
                is_in_excerpt = rewritten.is_some();
            } else if is_in_excerpt {
                rewritten = rewritten.or_else(|| self.rewrite_margin(line));
            }
            result += rewritten.as_deref().unwrap_or(line);
        }
        result
    }

    fn rewrite_position(&self, text: &str, compiled: &str) -> Option<String> {
        let (before, rest) = text.split_once(compiled)?;
        let (number, rest) = leading_number(rest.strip_prefix(':')?)?;
        let location = self.locate(number)?;

        let start = format!("{before}{}:{}", location.file, location.line);
        Some(match rest.strip_prefix(':').and_then(leading_number) {
            Some((column, rest)) => {
                let column = column.saturating_sub(location.indent).max(1);
                format!("{start}:{column}{rest}")
            }
            None => start + rest,
        })
    }

    fn rewrite_margin(&self, text: &str) -> Option<String> {
        let (number, rest) = leading_number(text.trim_start())?;
        let width = text.len() - rest.len();
        Some(format!("{:width$}{rest}", self.locate(number)?.line))
    }
}

fn leading_number(text: &str) -> Option<(usize, &str)> {
    let rest = text.trim_start_matches(|character: char| character.is_ascii_digit());
    Some((text.strip_suffix(rest)?.parse().ok()?, rest))
}
