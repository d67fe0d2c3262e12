//! Parses Markdown as mdBook does.

use std::collections::BTreeSet;
use std::ops::Range;

use pulldown_cmark::{Event, Options, Parser, Tag};

/// The events of a page, each with its position.
pub fn events(text: &str) -> impl Iterator<Item = (Event<'_>, Range<usize>)> {
    let options = Options::ENABLE_TABLES
        | Options::ENABLE_FOOTNOTES
        | Options::ENABLE_STRIKETHROUGH
        | Options::ENABLE_TASKLISTS
        | Options::ENABLE_HEADING_ATTRIBUTES
        | Options::ENABLE_SMART_PUNCTUATION
        | Options::ENABLE_DEFINITION_LIST
        | Options::ENABLE_GFM;
    Parser::new_ext(text, options).into_offset_iter()
}

/// The names in a comment such as `<!-- label: one, two -->`. `None` if `html` is anything else.
pub(super) fn names_in_comment(html: &str, label: &str) -> Option<Vec<String>> {
    let comment = html.trim().strip_prefix("<!--")?.strip_suffix("-->")?;
    let names = comment.trim().strip_prefix(label)?.split(',');
    Some(names.map(|name| name.trim().to_owned()).collect())
}

/// The top-level paragraphs, and all code and comments.
pub fn paragraphs_and_code(text: &str) -> (Vec<Range<usize>>, Vec<Range<usize>>) {
    let (mut paragraphs, mut code, mut depth) = (Vec::new(), Vec::new(), 0usize);
    for (event, span) in events(text) {
        match event {
            Event::Start(tag) => {
                match tag {
                    Tag::Paragraph if depth == 0 => paragraphs.push(span),
                    Tag::CodeBlock(_) => code.push(span),
                    Tag::HtmlBlock if text[span.clone()].starts_with("<!--") => code.push(span),
                    _ => {}
                }
                depth += 1;
            }
            Event::End(_) => depth = depth.saturating_sub(1),
            Event::Code(_) => code.push(span),
            Event::InlineHtml(html) if html.starts_with("<!--") => code.push(span),
            _ => {}
        }
    }
    (paragraphs, code)
}

/// The anchor of a heading with this title, on a page that has already `taken` these.
pub fn unique_anchor(title: &str, taken: &mut BTreeSet<String>) -> String {
    let id: String = title
        .trim()
        .to_lowercase()
        .chars()
        .filter_map(|char| match char {
            char if char.is_alphanumeric() || char == '_' || char == '-' => Some(char),
            char if char.is_whitespace() => Some('-'),
            _ => None,
        })
        .collect();
    let numbered = |number: usize| match number {
        0 => id.clone(),
        number => format!("{id}-{number}"),
    };
    let free = (0..).map(numbered).find(|id| !taken.contains(id));
    let id = free.unwrap_or_default();
    taken.insert(id.clone());
    id
}
