//! Adds a new page to the book's `SUMMARY.md`.

use std::path::Path;

use super::names::Names;
use super::template::File;
use crate::rename::end_of_chapter;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::Result;

const SUMMARY: &str = "book/src/SUMMARY.md";

/// The table of contents with the exercise's page at the end of its chapter, before the chapter's summary. A new chapter
/// comes after the last one. `None` if the book has no table of contents.
///
/// # Errors
/// If it cannot be read.
pub fn add(book: &Path, names: &Names, chapter_title: &str) -> Result<Option<File>> {
    let path = book.join("SUMMARY.md");
    if !path.is_file() {
        return Ok(None);
    }
    let source = Source::read(&path, SUMMARY, TEXT_LIMIT)?;
    Ok(Some((
        SUMMARY.to_owned(),
        with_page(&source.text, names, chapter_title),
    )))
}

fn with_page(summary: &str, names: &Names, chapter_title: &str) -> String {
    let Names {
        chapter,
        exercise,
        title,
    } = names;
    let page = format!("  - [{title}]({chapter}/{exercise}.md)");
    let mut lines: Vec<&str> = summary.lines().collect();
    if let Some(end) = end_of_chapter(&lines, chapter) {
        lines.insert(end, &page);
        return lines.join("\n") + "\n";
    }
    let head = format!("- [{chapter_title}]({chapter}/index.md)");
    let is_entry = |line: &&str| line.trim_start().starts_with("- [");
    match lines.iter().rposition(is_entry) {
        Some(last) => drop(lines.splice(last + 1..last + 1, ["", &head, &page])),
        None => lines.extend(["", &head, &page]),
    }
    lines.join("\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: Names = Names {
        chapter: "queues",
        exercise: "outbox",
        title: "An outbox",
    };

    #[test]
    fn the_page_comes_last_in_its_chapter() {
        let summary = "# Summary\n\n- [Queues](queues/index.md)\n  - [A queue](queues/queue.md)\n\n---\n\n[End](end.md)\n";
        let expected = "# Summary\n\n- [Queues](queues/index.md)\n  - [A queue](queues/queue.md)\n  \
                        - [An outbox](queues/outbox.md)\n\n---\n\n[End](end.md)\n";
        assert_eq!(with_page(summary, &NAMES, "Queues"), expected);
    }

    #[test]
    fn the_page_comes_before_the_summary_of_its_chapter() {
        let (start, end) = (
            "- [Queues](queues/index.md)\n",
            "  - [Summary](queues/summary.md)\n",
        );
        let expected = format!("{start}  - [An outbox](queues/outbox.md)\n{end}");
        assert_eq!(
            with_page(&format!("{start}{end}"), &NAMES, "Queues"),
            expected
        );
    }

    #[test]
    fn a_new_chapter_comes_after_the_last() {
        let summary = "# Summary\n\n- [Locks](locks/index.md)\n\n---\n\n[End](end.md)\n";
        let expected = "# Summary\n\n- [Locks](locks/index.md)\n\n- [Queues](queues/index.md)\n  \
                        - [An outbox](queues/outbox.md)\n\n---\n\n[End](end.md)\n";
        assert_eq!(with_page(summary, &NAMES, "Queues"), expected);
    }
}
