//! Reads the attributes that decide whether an item is compiled, and from which file.

use std::ops::Range;

use super::lexer::nesting;

/// The limit on nested conditions. No honest file comes near it.
const DEPTH: usize = 32;

/// What consecutive attributes say. Positions are indexes of tokens.
#[derive(Default)]
pub struct Attributes<'s> {
    /// Whether the compiler may skip the item, or look for its file in an unknown place.
    pub may_be_skipped: bool,
    /// The value of `#[path]`, and the position of that attribute.
    pub path: Option<(&'s str, Range<usize>)>,
    /// The paths in `cfg_attr`.
    pub conditional_paths: Vec<&'s str>,
    /// The position after the last attribute.
    pub end: usize,
}

impl<'s> Attributes<'s> {
    /// Reads each `#[…]` from `start` on.
    pub fn outer(words: &[&'s str], start: usize) -> Self {
        Self::read(words, start, &["#", "["])
    }

    /// Reads each `#![…]` from `start` on.
    pub fn inner(words: &[&'s str], start: usize) -> Self {
        Self::read(words, start, &["#", "!", "["])
    }

    fn read(words: &[&'s str], mut start: usize, opening: &[&'s str]) -> Self {
        let mut attributes = Attributes::default();
        while let Some(rest) = words[start..].strip_prefix(opening) {
            let mut open = 1;
            let Some(length) = rest.iter().position(|word| {
                open += nesting(word);
                open == 0
            }) else {
                break;
            };

            let end = start + opening.len() + length + 1;
            attributes.add(&rest[..length], start..end);
            start = end;
        }
        attributes.end = start;
        attributes
    }

    fn add(&mut self, attribute: &[&'s str], position: Range<usize>) {
        match attribute {
            ["test"] => self.may_be_skipped = true,
            ["cfg", "(", condition @ .., ")"] => {
                self.may_be_skipped |= holds(condition, 0) != Some(true);
            }
            ["cfg_attr", rest @ ..] => {
                // Its condition comes first, and can have the same words.
                let mut added = rest.iter().skip_while(|word| **word != ",");
                self.may_be_skipped |= added.any(|word| ["path", "cfg", "test"].contains(word));
                for window in rest.windows(3) {
                    if let ["path", "=", literal] = window {
                        self.conditional_paths.extend(unquoted(literal));
                    }
                }
            }
            ["path", "=", literal] if self.path.is_none() => {
                self.path = unquoted(literal).map(|path| (path, position));
                self.may_be_skipped |= !unquoted(literal).is_some_and(is_plain_path);
            }
            _ => {}
        }
    }
}

/// Whether the condition of a `cfg` holds when a class is graded; `None` if that is unknown.
fn holds(condition: &[&str], depth: usize) -> Option<bool> {
    match condition {
        _ if depth > DEPTH => None,
        ["test" | "doc" | "false"] | ["feature", "=", _] => Some(false),
        ["true"] => Some(true),
        ["unix"] => Some(cfg!(unix)),
        ["windows"] => Some(cfg!(windows)),
        ["not", "(", inner @ .., ")"] => holds(inner, depth + 1).map(|value| !value),
        [operator @ ("all" | "any"), "(", list @ .., ")"] => {
            let mut open = 0;
            let operands = list.split(|token| {
                open += nesting(token);
                open == 0 && *token == ","
            });
            let operands = operands.filter(|operand| !operand.is_empty());
            let values = Vec::from_iter(operands.map(|operand| holds(operand, depth + 1)));

            // One true operand decides `any`, and one false operand decides `all`.
            let decisive = *operator == "any";
            if values.contains(&Some(decisive)) {
                Some(decisive)
            } else {
                (!values.contains(&None)).then_some(!decisive)
            }
        }
        _ => None,
    }
}

/// The text of a string literal, with its escapes as they are.
pub fn unquoted(literal: &str) -> Option<&str> {
    literal.split('"').nth(1)
}

/// Whether a path is relative, and has no escapes.
pub fn is_plain_path(path: &str) -> bool {
    !path.starts_with('/') && !path.contains('\\')
}
