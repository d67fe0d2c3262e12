//! The parts of an exchange, and how they fill its lines.

use unicode_width::UnicodeWidthStr;

use super::super::layout::{StyledLine, hanging, width};
use super::super::narrator::Style;
use super::records::fields;

/// A part of an exchange. It continues the line before it if it fits there and has a `separator`.
#[derive(Clone)]
pub struct Part {
    pub style: Style,
    pub text: String,
    /// The words of the message that follows the text, if one does.
    pub message: String,
    pub separator: Option<&'static str>,
    pub indent: usize,
}

impl Part {
    pub fn new(style: Style, text: String) -> Part {
        Part {
            style,
            text,
            message: String::new(),
            separator: Some("; "),
            indent: 1,
        }
    }
}

/// Sets the parts of an exchange in lines of `room` columns.
pub fn lines(parts: &[Part], room: usize) -> Vec<StyledLine> {
    let mut lines: Vec<StyledLine> = Vec::new();
    for part in parts {
        let (mut text, mut indent) = (format!("{}{}", part.text, part.message), part.indent);
        if let (Some(separator), Some(last)) = (part.separator, lines.last_mut()) {
            let left = room.saturating_sub(width(last) + separator.len());
            if let Some(end) = end_on_same_line(part, &text, left, room) {
                last.push((Style::Plain, separator.to_owned()));
                last.push((part.style, text[..end].to_owned()));
                (text, indent) = (text[end..].trim_start().to_owned(), indent + 1);
                if text.is_empty() {
                    continue;
                }
            }
        }

        for text in hanging(&text, room.saturating_sub(indent)) {
            let margin = (indent > 0).then(|| (Style::Plain, " ".repeat(indent)));
            lines.push(margin.into_iter().chain([(part.style, text)]).collect());
        }
    }
    lines
}

/// How much of a part's `text` goes into the columns that are `left` on the line before it. A
/// message is split between two of its fields if that saves a line.
fn end_on_same_line(part: &Part, text: &str, left: usize, room: usize) -> Option<usize> {
    if text.width() <= left {
        return Some(text.len());
    }
    // On the line of its request, the rest of a reply would be hard to tell from the request's.
    if part.message.is_empty() || part.indent > 1 {
        return None;
    }

    let ends = fields(&part.message).into_iter();
    let ends = ends.scan(part.text.len(), |end, field| {
        *end += field.len();
        Some(*end)
    });
    let end = ends
        .skip(1)
        .take_while(|end| text[..*end].width() <= left)
        .last()?;

    let height = |text: &str, indent: usize| hanging(text, room.saturating_sub(indent)).len();
    let saves_line = height(text[end..].trim_start(), part.indent + 1) < height(text, part.indent);
    saves_line.then_some(end)
}
