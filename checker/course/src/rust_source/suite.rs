//! Finds the tests of a suite in its source, so that a scenario without a test is found without a build.

use std::ops::Range;

use super::lexer::{Kind, Lexer, Token};

/// The names of the `#[test]` functions in `source` with their positions, in order.
///
/// Macros are not expanded, so tests that a macro generates are not found.
pub fn tests(source: &str) -> Vec<(String, Range<usize>)> {
    let mut tokens = Lexer::new(source);
    let mut found = Vec::new();
    while next_test(source, &mut tokens).is_some() {
        if let Some(name) = next_function(source, &mut tokens) {
            found.push((source[name.clone()].to_owned(), name));
        }
    }
    found
}

/// Replaces every `#[test]` in `source` with spaces. Tests become ordinary functions, and lines keep their numbers.
pub fn without_test_attributes(source: &str) -> String {
    let mut tokens = Lexer::new(source);
    let mut plain = source.to_owned();
    while let Some(attribute) = next_test(source, &mut tokens) {
        plain.replace_range(attribute.clone(), &" ".repeat(attribute.len()));
    }
    plain
}

/// Moves past the next `#[test]` and returns its position.
fn next_test(source: &str, tokens: &mut Lexer) -> Option<Range<usize>> {
    while let Some(token) = tokens.next_hash_sign() {
        let [open, word, close] = [tokens.next()?, tokens.next()?, tokens.next()?];
        let kinds = (open.kind, close.kind);
        if kinds == (Kind::Sign('['), Kind::Sign(']')) && &source[word.span] == "test" {
            return Some(token.span.start..close.span.end);
        }
    }
    None
}

/// The name of the function that begins here, after any attributes and qualifiers.
fn next_function(source: &str, tokens: &mut impl Iterator<Item = Token>) -> Option<Range<usize>> {
    while let Some(token) = tokens.next() {
        match (token.kind, &source[token.span]) {
            (Kind::Sign('#'), _) => skip_brackets(tokens),
            (Kind::Word, "pub" | "async" | "const" | "unsafe" | "extern") | (Kind::Text, _) => {}
            (Kind::Word, "fn") => {
                let name = tokens.next()?;
                return (name.kind == Kind::Word).then_some(name.span);
            }
            _ => return None,
        }
    }
    None
}

/// Moves past the brackets that begin here.
fn skip_brackets(tokens: &mut impl Iterator<Item = Token>) {
    let mut depth = 0;
    for token in tokens {
        match token.kind {
            Kind::Sign('[') => depth += 1,
            Kind::Sign(']') => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::tests as find;

    fn names(source: &str) -> Vec<String> {
        find(source).into_iter().map(|(name, _)| name).collect()
    }

    #[test]
    fn tests_are_found_with_their_place() {
        let source = "#[test]\nfn a() {}\n\n#[test]\n#[should_panic(expected = \"x]\")]\nfn b_2() {}\nfn helper() {}\n";
        assert_eq!(names(source), ["a", "b_2"]);
        for (name, span) in find(source) {
            assert_eq!(&source[span], name);
        }
    }

    #[test]
    fn comments_and_literals_hold_no_tests() {
        for source in [
            "// #[test] fn a() {}\n",
            "/* /* */ #[test] fn a() {} */",
            "const A: &str = \"#[test] fn a() {}\";",
            "const A: &str = r#\"\" #[test] fn a() {}\"#;",
            "const A: &[u8] = b\"\\\" #[test] fn a() {}\";",
        ] {
            assert_eq!(names(source), [""; 0], "{source}");
        }
    }

    #[test]
    fn quotes_in_characters_and_lifetimes_do_not_confuse_it() {
        for before in [
            "const A: char = '\"';",
            "const A: char = '\\'';",
            "fn f<'a>(x: &'a str) {}",
            "let r#type = 1;",
            "'é'",
        ] {
            assert_eq!(
                names(&format!("{before}\n#[test]\nfn a() {{}}\n")),
                ["a"],
                "{before}"
            );
        }
    }

    #[test]
    fn unfinished_sources_are_survived() {
        for source in [
            "#[test]",
            "#[test] fn",
            "#[test] #[x",
            "\"\\",
            "'\\",
            "r#",
            "/*",
            "#[test] fn é",
        ] {
            find(source);
        }
    }
}
