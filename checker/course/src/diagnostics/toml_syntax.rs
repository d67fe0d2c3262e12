//! Reports a syntax error of TOML, and names a character that the writer may not be able to see.
//!
//! Word processors and web pages put such characters into pasted text. The parser then complains
//! about a line that looks right.

use std::ops::Range;

use super::problem::{Code, Problem};
use super::source::Source;

impl Problem {
    /// The problem for a TOML parser's error, with this `message` and `span`.
    pub fn toml_syntax(source: &Source, message: &str, span: Option<Range<usize>>) -> Problem {
        let span = span.unwrap_or(0..0);
        let line = source.line_span(source.position(span.start).0);
        let Some((at, char, lookalike)) = first_lookalike(&source.text, line) else {
            return Problem::new(Code::Syntax, format!("this is not TOML: {message}"))
                .at(source, span, "")
                .help("fix this line; https://toml.io explains the syntax");
        };

        let message = format!(
            "this is not TOML: the line has {} (U+{:04X})",
            lookalike.name,
            u32::from(char)
        );
        let advice = match lookalike.plain {
            None => "delete it; if you cannot see it, retype the line".to_owned(),
            Some(' ') => "replace it with an ordinary space, or retype the line".to_owned(),
            Some(plain) => format!("replace it with a plain `{plain}`"),
        };
        Problem::new(Code::Syntax, message)
            .at(source, at..at + char.len_utf8(), "")
            .help(advice)
    }
}

/// A character that is invisible, or that resembles one of TOML's.
#[derive(Clone, Copy)]
struct Lookalike {
    name: &'static str,
    /// What to write instead, if anything.
    plain: Option<char>,
}

impl Lookalike {
    fn of(char: char) -> Option<Lookalike> {
        let (name, plain) = match char {
            ' ' | '\t' | '\n' | '\r' => return None,
            '\u{a0}' | '\u{2007}' | '\u{202f}' => ("a no-break space", Some(' ')),
            '\u{200b}' => ("a zero-width space", None),
            '\u{ad}' => ("a soft hyphen", None),
            '\u{feff}' => ("a byte order mark", None),
            '\u{2028}' | '\u{2029}' => ("a line separator", None),
            '\u{200c}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}'
            | '\u{2060}'..='\u{2069}'
            | '\u{fe00}'..='\u{fe0f}' => ("an invisible character", None),
            _ if char.is_control() => ("a control character", None),
            _ if char.is_whitespace() => ("a typographic space", Some(' ')),
            '“' | '”' | '„' | '‟' => ("a curly quotation mark", Some('"')),
            '‘' | '’' | '‚' | '‛' => ("a curly quotation mark", Some('\'')),
            '«' | '»' | '″' => ("a typographic quotation mark", Some('"')),
            '‹' | '›' | '′' | '´' => ("a typographic quotation mark", Some('\'')),
            '\u{2010}'..='\u{2015}' => ("a dash", Some('-')),
            '\u{2212}' => ("a minus sign", Some('-')),
            // This block repeats ASCII.
            '\u{ff01}'..='\u{ff5e}' => (
                "a full-width character",
                char::from_u32(u32::from(char) - 0xfee0),
            ),
            _ => return None,
        };
        Some(Lookalike { name, plain })
    }

    fn is_invisible(self) -> bool {
        matches!(self.plain, None | Some(' '))
    }
}

/// The first character in `line` that TOML does not allow where it is, with its offset in `text`.
/// Strings and comments can contain anything but control characters.
fn first_lookalike(text: &str, line: Range<usize>) -> Option<(usize, char, Lookalike)> {
    let lookalikes = |range: Range<usize>| {
        let chars = text[range.clone()].char_indices();
        let chars = chars.map(move |(at, char)| (range.start + at, char));
        chars
            .filter(|(at, _)| line.contains(at))
            .filter_map(|(at, char)| Some((at, char, Lookalike::of(char)?)))
    };

    let mut start = 0;
    while start < line.end {
        let (token, length) = next_token(&text[start..]);
        let mut found = lookalikes(start..start + length);
        let culprit = match token {
            Token::Text => found.find(|(_, char, _)| char.is_ascii_control()),
            Token::Unclosed(quote) => {
                let may_end_string = |at: usize| {
                    let mut rest = text[at..line.end].chars().skip(1);
                    let next = rest.find(|char| !char.is_whitespace());
                    next.is_none_or(|char| ",]}#".contains(char))
                };
                found.rfind(|(at, _, it)| it.plain == Some(quote) && may_end_string(*at))
            }
            Token::Other => found.find(|(at, _, lookalike)| {
                lookalike.is_invisible() || !ends_in_unquoted_words(&text[line.start..*at])
            }),
        };
        if culprit.is_some() {
            return culprit;
        }
        start += length;
    }
    None
}

/// In `title = It’s late`, the mistake is the missing quotes, not the apostrophe.
fn ends_in_unquoted_words(start_of_line: &str) -> bool {
    let value = start_of_line.rsplit_once('=').map(|(_, value)| value);
    value.is_some_and(|value| value.trim_start().starts_with(char::is_alphabetic))
}

enum Token {
    /// A string or a comment.
    Text,
    /// A string whose line ends before this closing quote.
    Unclosed(char),
    /// Any other character.
    Other,
}

/// The token at the start of `rest`, and its length in bytes.
fn next_token(rest: &str) -> (Token, usize) {
    let end_of_line = || rest.find('\n').unwrap_or(rest.len());
    match rest.chars().next() {
        Some('#') => (Token::Text, end_of_line()),
        Some(quote @ ('"' | '\'')) => {
            let triple = quote.to_string().repeat(3);
            if rest.starts_with(&triple) {
                let end = end_of_string(rest, &triple).unwrap_or(rest.len());
                // The string's own last characters can be quotes.
                let after = rest[end..].trim_start_matches(quote);
                return (Token::Text, rest.len() - after.len());
            }
            match end_of_string(&rest[..end_of_line()], &rest[..1]) {
                Some(end) => (Token::Text, end),
                None => (Token::Unclosed(quote), end_of_line()),
            }
        }
        other => (Token::Other, other.map_or(0, char::len_utf8)),
    }
}

/// The offset after the string at the start of `text`, which begins and ends with `delimiter`.
fn end_of_string(text: &str, delimiter: &str) -> Option<usize> {
    let mut chars = text.char_indices().skip(delimiter.len());
    while let Some((at, char)) = chars.next() {
        if text[at..].starts_with(delimiter) {
            return Some(at + delimiter.len());
        }
        if char == '\\' && delimiter.starts_with('"') {
            chars.next();
        }
    }
    None
}
