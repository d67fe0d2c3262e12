//! Renames what the solution has renamed.

use std::collections::{BTreeMap, BTreeSet};

use super::lines::{edits, lines};
use course::rust_source::lexer::{Kind, tokens};
use runner::rustfmt::formatted;

/// Names and their new names. String literals count as names, because a key on a disk is often renamed with its field.
#[derive(Clone, Debug)]
pub struct Names(BTreeMap<String, String>);

impl Names {
    /// The names in `old` that were replaced at least twice, and always by the same new name.
    pub fn changed(old: &str, now: &str) -> Names {
        let (old, now) = (one_per_line(old), one_per_line(now));
        let (old_tokens, now_tokens) = (lines(&old), lines(&now));
        let before: BTreeSet<&str> = old_tokens.iter().copied().collect();
        let after: BTreeSet<&str> = now_tokens.iter().copied().collect();
        let mut replaced: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for edit in edits(&old_tokens, &now_tokens) {
            if edit.at.len() != edit.lines.len() {
                continue;
            }
            for (old, new) in old_tokens[edit.at].iter().zip(edit.lines) {
                if is_name(old) && is_name(new) && !after.contains(old) && !before.contains(new) {
                    replaced.entry(old).or_default().push(new);
                }
            }
        }
        let always = |(old, new): (&str, Vec<&str>)| match new[..] {
            [first, _, ..] if new.iter().all(|new| *new == first) => {
                Some((old.trim_end().to_owned(), first.trim_end().to_owned()))
            }
            _ => None,
        };
        Names(replaced.into_iter().filter_map(always).collect())
    }

    /// Replaces the old names in a text.
    pub fn update(&self, text: &str) -> String {
        if self.0.is_empty() {
            return text.to_owned();
        }
        let mut renamed = String::new();
        let mut at = 0;
        for token in tokens(text).filter(|token| matches!(token.kind, Kind::Word | Kind::Text)) {
            if let Some(name) = self.0.get(&text[token.span.clone()]) {
                renamed.push_str(&text[at..token.span.start]);
                renamed.push_str(name);
                at = token.span.end;
            }
        }
        if at == 0 {
            return text.to_owned();
        }
        // Where a line becomes too long, rustfmt has broken it in `now`, too.
        let renamed = renamed + &text[at..];
        formatted(&renamed).unwrap_or(renamed)
    }
}

fn one_per_line(text: &str) -> String {
    tokens(text)
        .map(|token| text[token.span].replace('\n', " ") + "\n")
        .collect()
}

fn is_name(token: &str) -> bool {
    token.starts_with(|first: char| first.is_alphabetic() || matches!(first, '_' | '"'))
}
