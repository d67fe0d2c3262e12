//! Rust code as a flat list of tokens.

use std::str::FromStr;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// Words, literals, single signs and brackets. `r#name` is `name`.
#[derive(Debug, PartialEq, Eq)]
pub struct Code(pub(super) Vec<String>);

impl Code {
    /// Reads code. It uses a list instead of recursion, because a hostile file could overflow the stack.
    ///
    /// # Errors
    /// The reason to refuse a text that does not consist of Rust's tokens.
    pub fn read(text: &str) -> Result<Code, String> {
        let stream = TokenStream::from_str(text).map_err(
            |_| "the checker cannot read it as Rust: remove unusual characters and literals",
        )?;
        let mut tokens = Vec::new();
        let mut open = vec![(stream.into_iter(), None)];
        while let Some((rest, end)) = open.last_mut() {
            match rest.next() {
                None => {
                    tokens.extend(end.take());
                    open.pop();
                }
                Some(TokenTree::Group(group)) => {
                    let (start, end) = match group.delimiter() {
                        Delimiter::Brace => ("{", "}"),
                        Delimiter::Bracket => ("[", "]"),
                        Delimiter::Parenthesis | Delimiter::None => ("(", ")"),
                    };
                    tokens.push(start.to_owned());
                    let inside = group.stream();
                    // Tokens that have no other owner are moved instead of copied.
                    drop(group);
                    open.push((inside.into_iter(), Some(end.to_owned())));
                }
                Some(TokenTree::Ident(word)) => {
                    let word = word.to_string();
                    tokens.push(word.strip_prefix("r#").map(str::to_owned).unwrap_or(word));
                }
                Some(other) => tokens.push(other.to_string()),
            }
        }
        Ok(Code(tokens))
    }

    /// Whether these tokens occur in a row.
    pub fn has(&self, row: &[&str]) -> bool {
        self.0.windows(row.len()).any(|found| found == row)
    }

    /// The places outside all brackets, each with the tokens from there on.
    pub fn top_level(&self) -> impl Iterator<Item = (usize, &[String])> {
        let places = std::iter::successors(Some(0), |&at| Some(self.after(at)));
        places
            .take_while(|&at| at < self.0.len())
            .map(|at| (at, &self.0[at..]))
    }

    /// The place after the token at `start`; if that opens a bracket, after the one that closes it.
    pub(super) fn after(&self, start: usize) -> usize {
        let mut depth = 0;
        for (at, token) in self.0.iter().enumerate().skip(start) {
            match token.as_bytes() {
                [b'(' | b'[' | b'{'] => depth += 1,
                [b')' | b']' | b'}'] => depth -= 1,
                _ => {}
            }
            if depth <= 0 {
                return at + 1;
            }
        }
        self.0.len()
    }
}
