//! Splits a Rust file into tokens: words, literals and signs, without comments and spaces.
//!
//! This is not a compiler: any text has tokens, even if it is not Rust. A parser would be the wrong tool for files that
//! anybody can have written, because it can reject them, or overflow the stack on deeply nested brackets.

use std::ops::Range;

/// A token and its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Its kind.
    pub kind: Kind,
    /// Its bytes in the source.
    pub span: Range<usize>,
}

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A name or a keyword.
    Word,
    /// A number.
    Number,
    /// A string literal of any kind.
    Text,
    /// A character literal.
    Letter,
    /// A lifetime.
    Lifetime,
    /// Any other character.
    Sign(char),
}

/// The tokens of `source`, in order.
pub fn tokens(source: &str) -> impl Iterator<Item = Token> {
    Lexer::new(source)
}

/// Removes a byte order mark and a shebang, on whose end two readers could disagree. Lines keep
/// their numbers.
pub fn without_preamble(source: &str) -> &str {
    let source = source.trim_start_matches('\u{feff}');
    match source.strip_prefix("#!") {
        Some(rest) if !rest.trim_ascii_start().starts_with('[') => {
            &rest[rest.find('\n').unwrap_or(rest.len())..]
        }
        _ => source,
    }
}

impl Token {
    /// Its text. `r#name` is `name`, except that `r#mod` must not look like a declaration.
    pub fn spelling<'s>(&self, source: &'s str) -> &'s str {
        let text = &source[self.span.clone()];
        match (self.kind, text.as_bytes()) {
            (Kind::Word, [b'r', b'#', ..]) if text != "r#mod" => &text[2..],
            _ => text,
        }
    }
}

/// By how much the token with this text changes the number of open brackets.
pub(super) fn nesting(token: &str) -> i32 {
    match token.as_bytes() {
        [b'(' | b'[' | b'{'] => 1,
        [b')' | b']' | b'}'] => -1,
        _ => 0,
    }
}

impl Iterator for Lexer<'_> {
    type Item = Token;

    fn next(&mut self) -> Option<Token> {
        self.skip_spaces_and_comments();
        let start = self.at;
        let kind = self.token()?;
        let span = start..self.at;
        Some(Token { kind, span })
    }
}

/// Reads byte by byte for speed: every command reads all suites of the course, and the checker is compiled without
/// optimization.
pub(super) struct Lexer<'s> {
    source: &'s str,
    /// The current position, always on a character boundary.
    at: usize,
}

impl Lexer<'_> {
    pub fn new(source: &str) -> Lexer<'_> {
        Lexer { source, at: 0 }
    }

    /// Moves past the next token `#`. This is several times faster than reading all tokens before it.
    pub fn next_hash_sign(&mut self) -> Option<Token> {
        let bytes = self.source.as_bytes();
        let length = bytes.len();
        loop {
            // Only a comment or a literal can hide it.
            let mut at = self.at;
            while at < length {
                match bytes[at] {
                    b'#' | b'/' | b'"' | b'\'' => break,
                    _ => at += 1,
                }
            }
            // A literal can have a prefix.
            while at > self.at && goes_on(bytes[at - 1]) {
                at -= 1;
            }
            self.at = at;
            let token = self.next()?;
            if token.kind == Kind::Sign('#') {
                return Some(token);
            }
        }
    }

    /// The byte at this distance after the current position; zero at the end.
    fn peek(&self, behind: usize) -> u8 {
        let (bytes, at) = (self.source.as_bytes(), self.at + behind);
        if at < bytes.len() { bytes[at] } else { 0 }
    }

    fn rest(&self) -> &str {
        self.source.get(self.at..).unwrap_or("")
    }

    fn skip_spaces_and_comments(&mut self) {
        loop {
            match self.peek(0) {
                b' ' | b'\n' | b'\r' | b'\t' => self.at += 1,
                b'/' if self.peek(1) == b'/' => self.skip_past('\n'),
                b'/' if self.peek(1) == b'*' => self.skip_comment(),
                _ => return,
            }
        }
    }

    /// Moves past the next `end`, or to the end of the file.
    fn skip_past(&mut self, end: char) {
        let length = self.rest().find(end).map(|at| at + end.len_utf8());
        self.at += length.unwrap_or(self.rest().len());
    }

    fn skip_name(&mut self) {
        let bytes = self.source.as_bytes();
        while self.at < bytes.len() && goes_on(bytes[self.at]) {
            self.at += 1;
        }
    }

    /// Skips a block comment. Comments can nest.
    fn skip_comment(&mut self) {
        let mut depth = 0_usize;
        while self.at < self.source.len() {
            match (self.peek(0), self.peek(1)) {
                (b'/', b'*') => (depth, self.at) = (depth + 1, self.at + 2),
                (b'*', b'/') => (depth, self.at) = (depth - 1, self.at + 2),
                _ => self.at += 1,
            }
            if depth == 0 {
                return;
            }
        }
    }

    fn token(&mut self) -> Option<Kind> {
        let first = *self.source.as_bytes().get(self.at)?;
        Some(match first {
            b'"' => self.text(),
            b'\'' => self.quote(),
            b'0'..=b'9' => self.number(),
            _ if goes_on(first) => self.word(),
            _ => {
                self.at += 1;
                Kind::Sign(char::from(first))
            }
        })
    }

    /// Reads a string literal. A backslash escapes the next byte.
    fn text(&mut self) -> Kind {
        self.at += 1;
        while self.at < self.source.len() {
            match self.peek(0) {
                b'\\' => self.at += 2,
                b'"' => {
                    self.at += 1;
                    return Kind::Text;
                }
                _ => self.at += 1,
            }
        }
        self.at = self.source.len();
        Kind::Text
    }

    /// Reads a raw string literal, which ends with a quotation mark and this many hashes.
    fn raw_text(&mut self, hashes: usize) -> Kind {
        let end = "\"".to_owned() + &"#".repeat(hashes);
        self.at += hashes + 1;
        let length = self.rest().find(&end).map(|at| at + end.len());
        self.at += length.unwrap_or(self.rest().len());
        Kind::Text
    }

    /// Reads a character literal or a lifetime.
    fn quote(&mut self) -> Kind {
        self.at += 1;
        let mut letters = self.rest().chars();
        match (letters.next(), letters.next()) {
            (Some('\\'), Some(escaped)) => {
                self.at += 1 + escaped.len_utf8();
                // `\u{1f600}` and `\x7f`: hexadecimal digits and braces.
                while self.peek(0).is_ascii_hexdigit() || matches!(self.peek(0), b'{' | b'}' | b'_')
                {
                    self.at += 1;
                }
                self.at += usize::from(self.peek(0) == b'\'');
                Kind::Letter
            }
            (Some(letter), Some('\'')) => {
                self.at += letter.len_utf8() + 1;
                Kind::Letter
            }
            (Some(_), _) if goes_on(self.peek(0)) => {
                self.skip_name();
                Kind::Lifetime
            }
            _ => Kind::Sign('\''),
        }
    }

    fn number(&mut self) -> Kind {
        let is_decimal = !matches!((self.peek(0), self.peek(1)), (b'0', b'x' | b'b' | b'o'));
        loop {
            self.skip_name();
            let goes_on = match (self.peek(0), self.peek(1)) {
                // `1.5`, but neither `0..3` nor `1.max(2)`.
                (b'.', b'0'..=b'9') => is_decimal,
                (b'+' | b'-', b'0'..=b'9') => {
                    is_decimal && matches!(self.source.as_bytes()[self.at - 1], b'e' | b'E')
                }
                _ => false,
            };
            if !goes_on {
                return Kind::Number;
            }
            self.at += 1;
        }
    }

    /// Reads a word, or a literal with a prefix such as `b` or `r#`.
    fn word(&mut self) -> Kind {
        let start = self.at;
        self.skip_name();
        match (&self.source.as_bytes()[start..self.at], self.peek(0)) {
            (b"b" | b"c", b'"') => self.text(),
            (b"b", b'\'') => self.quote(),
            (b"r" | b"br" | b"cr", b'"' | b'#') => {
                let hashes = self.rest().bytes().take_while(|byte| *byte == b'#').count();
                match self.peek(hashes) {
                    b'"' => self.raw_text(hashes),
                    // `r#type` is a name.
                    next if hashes == 1 && goes_on(next) => {
                        self.at += 1;
                        self.skip_name();
                        Kind::Word
                    }
                    _ => Kind::Word,
                }
            }
            _ => Kind::Word,
        }
    }
}

/// Whether `byte` can continue a name or a number. Every character beyond ASCII counts as a letter of a name.
fn goes_on(byte: u8) -> bool {
    matches!(byte, b'_' | b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | 0x80..)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipping_finds_the_same_hash_signs_as_reading_every_token() {
        let pieces = ["#", "r", "b", "é", "\"", "'", "\\", "/", "*", "\n"];
        for number in 0..100_000 {
            let piece = |place| pieces[number / 10_usize.pow(place) % 10];
            let source = String::from_iter((0..5).map(piece)) + "#";
            let mut lexer = Lexer::new(&source);
            let all = tokens(&source).filter(|token| token.kind == Kind::Sign('#'));
            assert!(
                all.eq(std::iter::from_fn(|| lexer.next_hash_sign())),
                "{source}"
            );
        }
    }

    #[test]
    fn an_inner_attribute_is_not_a_shebang() {
        assert_eq!(without_preamble("\u{feff}#!/* \"\ncode"), "\ncode");
        assert_eq!(without_preamble("#![allow(unused)]"), "#![allow(unused)]");
        assert_eq!(without_preamble("#!\n[no_std]"), "#!\n[no_std]");
    }

    #[track_caller]
    fn assert_count(source: &str, count: usize) {
        assert_eq!(tokens(source).count(), count, "{source}");
    }

    #[test]
    fn every_token_is_where_it_says() {
        let source = "fn é(a: &'a str) { /* so */ b'x' + 1.5e-3 + r#\"\"\"# } // done";
        let texts: Vec<&str> = tokens(source).map(|token| &source[token.span]).collect();
        let expected = "fn é ( a : & 'a str ) { b'x' + 1.5e-3 + r#\"\"\"# }";
        assert_eq!(texts.join(" "), expected);
    }

    #[test]
    fn what_looks_alike_is_told_apart() {
        assert_count("0..3", 4);
        assert_count("1.max(2)", 6);
        assert_count("1.5e-3 - 2", 3);
        assert_count("0xe-1", 3);
        assert_count("fn f<'a>(x: &'a str) -> char { 'a' }", 18);
        assert_count("br##\"a\"# b\"## c", 2);
        assert_count("'\\\\' '\\n' b'\\'' b'a'", 4);
    }

    #[test]
    fn any_text_has_tokens() {
        for text in [
            "\"open",
            "'",
            "'\\",
            "r#",
            "r##\"open\"#",
            "/* /* open */",
            "b'",
            "é'é",
            "\u{202e}\0\u{feff}",
            "0.",
            "1e+",
            "'\\u{",
            "//",
            "*/",
            "r#\"",
            "\\",
        ] {
            let _ = tokens(text).count();
        }
        let deep = "(".repeat(1 << 20);
        assert_count(&deep, 1 << 20);
        assert_count(&"/*".repeat(1 << 19), 0);
        assert_count(&"é'".repeat(1 << 18), 1 << 18);
    }
}
