//! Removes references to what no longer exists: a link becomes its text, and a directive goes with its lines.

use std::ops::Range;
use std::path::Path;

use course::book::directive;
use course::book::links::read_pages;
use pages::private::Private;

use super::edits::{Edit, line_around};
use super::references::{Found, Kind, cell_around, is_value};

/// The table of contents, in which every line is a page.
pub const SUMMARY: &str = "book/src/SUMMARY.md";

/// What to change so that the reference is gone; `None` if a person has to do it.
pub fn cut(file: &str, text: &str, found: &Found) -> Option<Edit> {
    let line = || Some((with_blank_line(text, found.span.start), String::new()));
    match found.kind {
        Kind::Directive => line(),
        Kind::Question | Kind::Continues => {
            Some((line_around(text, found.span.start), String::new()))
        }
        // Without its lesson, the question returns to its chapter's quiz.
        Kind::Path if is_lesson(file, text, found) => {
            let line = line_around(text, found.span.start);
            let is_alone = text[line.clone()].trim_start().starts_with("lesson");
            is_alone.then_some((line, String::new()))
        }
        Kind::Table => Some(without_cell(text, found.span.clone())),
        Kind::Path | Kind::Anchor => {
            let start = line_around(text, found.span.start).start;
            if text[start..].starts_with("{{#include ") {
                return line();
            }
            let (link, words) = link_around(text, found.span.clone())?;
            if file == SUMMARY {
                return Some((line_around(text, link.start), String::new()));
            }
            match cell_around(text, link.start) {
                Some(cell) if text[cell.clone()].trim() == &text[link.clone()] => {
                    Some((line_around(text, link.start), String::new()))
                }
                _ => Some((link, text[words].to_owned())),
            }
        }
        Kind::Command | Kind::Package | Kind::Reveals | Kind::Mention => None,
    }
}

/// Whether this is the `lesson` of a question on a private page. Cutting it would make the question public.
pub(super) fn is_private_lesson(root: &Path, file: &str, text: &str, found: &Found) -> bool {
    if !is_lesson(file, text, found) {
        return false;
    }
    let line = &text[line_around(text, found.span.start)];
    let private = Private::of(&read_pages(root, &mut Vec::new()), &|_| true);
    line.split(['"', '\'']).any(|page| private.contains(page))
}

fn is_lesson(file: &str, text: &str, found: &Found) -> bool {
    file.ends_with("quiz.toml") && is_value(&text[..found.span.start], "lesson")
}

/// The lines of a directive, and the empty line below them, so that only one stays between the paragraphs around it.
fn with_blank_line(text: &str, at: usize) -> Range<usize> {
    let start = line_around(text, at).start;
    let line = start..line_around(text, start + directive::length(&text[start..])).end;
    let below = line_around(text, line.end);
    match text[below.clone()].trim().is_empty() {
        true => line.start..below.end,
        false => line,
    }
}

/// Removes an id from the list in its cell. Removes the whole row if it is about this id alone.
fn without_cell(text: &str, id: Range<usize>) -> Edit {
    let line = line_around(text, id.start);
    let cell = cell_around(text, id.start).unwrap_or(id.clone());
    if text[line.start + 1..].trim_start().len() == text[id.start..].len() {
        return (line, String::new());
    }
    let others = text[cell.clone()].split(',').map(str::trim);
    let others: Vec<&str> = others.filter(|other| *other != &text[id.clone()]).collect();
    (cell, format!(" {} ", others.join(", ")))
}

/// Removes the tables that lose all their rows to these edits, each with the line in bold that is its title.
pub fn empty_tables(text: &str, edits: &[Edit]) -> Vec<Edit> {
    let is_cut = |row: &Range<usize>| {
        let mut cuts = edits.iter().filter(|(_, by)| by.is_empty());
        cuts.any(|(span, _)| span.start <= row.start && row.end <= span.end)
    };
    let mut found = Vec::new();
    for (at, _) in text.match_indices("\n|-") {
        let mut rows = Vec::new();
        let mut end = line_around(text, at + 1).end;
        while text[end..].starts_with('|') {
            rows.push(line_around(text, end));
            end = line_around(text, end).end;
        }
        if rows.is_empty() || !rows.iter().all(is_cut) {
            continue;
        }
        let header = line_around(text, at).start;
        let above = text[..header].trim_end();
        let title = line_around(text, above.len());
        let start = match text[title.clone()].starts_with("**") && above.ends_with("**") {
            true => title.start,
            false => header,
        };
        let below = &text[end..];
        end += below.len() - below.trim_start_matches('\n').len();
        found.push((start..end, String::new()));
    }
    found
}

/// The link whose target contains `target`, and its text.
fn link_around(text: &str, target: Range<usize>) -> Option<(Range<usize>, Range<usize>)> {
    let middle = text[..target.start].rfind("](")?;
    if text[middle..target.start].contains([' ', ')', '\n']) {
        return None;
    }
    let end = target.end + text[target.end..].find(')')? + 1;
    let mut depth = 1;
    for (at, char) in text[..middle].char_indices().rev() {
        match char {
            ']' => depth += 1,
            '[' => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return Some((at..end, at + 1..middle));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::super::edits::apply;
    use super::*;

    fn after(file: &str, text: &str, kind: Kind) -> Option<String> {
        let start = text.find("gone").unwrap();
        let found = Found {
            span: start..start + "gone".len(),
            kind,
            new: None,
        };
        let (span, new) = cut(file, text, &found)?;
        Some(format!("{}{new}{}", &text[..span.start], &text[span.end..]))
    }

    #[test]
    fn a_table_without_rows_goes_with_its_title() {
        let after = |text: &str| {
            let rows = text.match_indices("| gone |\n");
            let mut edits: Vec<Edit> = rows
                .map(|(at, row)| (at..at + row.len(), String::new()))
                .collect();
            edits.extend(empty_tables(text, &edits));
            apply(text, &mut edits)
        };
        let table = |title: &str, row: &str| format!("{title}| a |\n|---|\n| gone |\n{row}\n");
        let (first, last) = (table("**One**\n\n", "| b |\n"), "The end.\n");
        let kept = first.replace("| gone |\n", "");
        let text = format!("{first}{}{last}", table("**Two**\n\n", ""));
        assert_eq!(after(&text), format!("{kept}{last}"));
        let text = format!("Words.\n\n{}{last}", table("", "| gone |\n"));
        assert_eq!(after(&text), "Words.\n\nThe end.\n");
    }

    #[test]
    fn what_is_left_can_be_read() {
        for (kind, text, left) in [
            (Kind::Path, "see [a [b]](../gone.md#c), d", "see a [b], d"),
            (Kind::Anchor, "see [a](b.md#exercise_gone)", "see a"),
            (Kind::Path, "a\n{{#include gone.svg}}\n", "a\n"),
            (Kind::Path, "| [a](gone.md) | b |\n| c | d |", "| c | d |"),
            (
                Kind::Directive,
                "a\n\n{{#trace gone/b\n  hide: disk\n}}\n\nc",
                "a\n\nc",
            ),
            (Kind::Directive, "a\n\n{{#trace gone/b}}\n\nc", "a\n\nc"),
            (
                Kind::Question,
                "a = 1\ntrace = \"gone/b\"\nc = 2\n",
                "a = 1\nc = 2\n",
            ),
            (Kind::Table, "| a | b, gone, c |\n", "| a | b, c |\n"),
            (Kind::Table, "| gone | 1 |\n| a | 2 |\n", "| a | 2 |\n"),
        ] {
            assert_eq!(after("a.md", text, kind).as_deref(), Some(left), "{text}");
        }
        let contents = "- [a](a.md)\n  - [b](gone.md)\n  - [c](c.md)\n";
        let left = "- [a](a.md)\n  - [c](c.md)\n";
        assert_eq!(after(SUMMARY, contents, Kind::Path).as_deref(), Some(left));
        assert_eq!(after("a.md", "`book/gone.md`", Kind::Path), None);
    }
}
