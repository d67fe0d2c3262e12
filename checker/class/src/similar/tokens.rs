//! The tokens of a Rust file as numbers, without the details that people change first when they copy.
//!
//! All names are the same token, and so are all numbers, all texts and all lifetimes. Comments and spaces are no
//! tokens. Commas that formatting adds or removes are left out. What remains is keywords and punctuation.

use course::rust_source::lexer::{self, Kind};

/// Larger than any character. Characters stand for themselves.
const NAME: u32 = 0x11_0000;
const NUMBER: u32 = NAME + 1;
const TEXT: u32 = NAME + 2;
const LETTER: u32 = NAME + 3;
const LIFETIME: u32 = NAME + 4;
const KEYWORD: u32 = NAME + 16;

/// The Rust Reference, "Keywords": the strict ones, and others that are common in programs.
const KEYWORDS: [&str; 41] = [
    "Self",
    "as",
    "async",
    "await",
    "break",
    "const",
    "continue",
    "crate",
    "dyn",
    "else",
    "enum",
    "extern",
    "false",
    "fn",
    "for",
    "if",
    "impl",
    "in",
    "let",
    "loop",
    "macro_rules",
    "match",
    "mod",
    "move",
    "mut",
    "pub",
    "ref",
    "return",
    "self",
    "static",
    "struct",
    "super",
    "trait",
    "true",
    "try",
    "type",
    "union",
    "unsafe",
    "use",
    "where",
    "while",
];

/// The tokens of `source`, in order.
pub fn tokens(source: &str) -> Vec<u32> {
    let mut tokens: Vec<u32> = Vec::new();
    for token in lexer::tokens(source) {
        let token = match token.kind {
            Kind::Word => keyword(&source[token.span]).unwrap_or(NAME),
            Kind::Number => NUMBER,
            Kind::Text => TEXT,
            Kind::Letter => LETTER,
            Kind::Lifetime => LIFETIME,
            Kind::Sign(sign) => u32::from(sign),
        };
        let closes = [')', ']', '}'].map(u32::from).contains(&token);
        if closes && tokens.last() == Some(&u32::from(',')) {
            tokens.pop();
        }
        let is_spare = token == u32::from(',') && tokens.last() == Some(&u32::from('}'));
        if !is_spare {
            tokens.push(token);
        }
    }
    tokens
}

fn keyword(word: &str) -> Option<u32> {
    let index = KEYWORDS.binary_search(&word).ok()?;
    Some(KEYWORD + u32::try_from(index).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_same(first: &str, second: &str) {
        assert_eq!(tokens(first), tokens(second), "{first}\n{second}");
    }

    #[test]
    fn keywords_can_be_searched() {
        assert!(KEYWORDS.is_sorted());
    }

    #[test]
    fn names_comments_literals_and_formatting_make_no_difference() {
        assert_same(
            "/// Adds.\npub fn add(left: u32, right: u32) -> u32 {\n    left + right /* and /* so */ on */\n}\n",
            "pub fn plus(a:u64,b:u64,)->u64{a+b}// done",
        );
        assert_same("let a = 17.5e-3;", "let speed = 0xff_u8;");
        assert_same("f(\"a \\\" b\", 'x', b\"y\")", "g(r#\"\"\"#, '\\'', \"\",)");
        assert_same(
            "match a { 1 => {}, _ => {} }",
            "match b { 7 => {} _ => {} }",
        );
        assert_same("r#type.a", "kind.b");
        assert_same("'\\u{1f600}'", "'é'");
    }

    #[test]
    fn keywords_and_punctuation_make_one() {
        for (first, second) in [
            ("a + b", "a - b"),
            ("while a {}", "if a {}"),
            ("&mut a", "&a"),
            ("'a", "'a'"),
            ("\"a\"", "1"),
        ] {
            assert_ne!(tokens(first), tokens(second), "{first}, {second}");
        }
    }
}
