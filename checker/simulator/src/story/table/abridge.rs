//! Shortens two large `Debug` texts of one value, so that they still differ in the same fields.

use formats::label::{Value, shorten};
use formats::plural::count;
use formats::table::LONGEST;

use crate::basics::outline::is_collection;

/// A text of at most this many bytes stays whole.
const SMALL: usize = 800;
/// A summary keeps a collection of at most this many bytes.
const TINY: usize = 40;
/// Values that are nested more deeply are only cut off.
const DEEPEST: usize = 8;
/// Stands for a part that is the same in both texts.
const SAME: &str = "_";

/// Returns the texts with at most [`LONGEST`] characters each.
pub(super) fn abridged(before: &str, after: &str) -> [String; 2] {
    pair([before, after], DEEPEST)
}

fn pair(texts: [&str; 2], depth: usize) -> [String; 2] {
    if texts.iter().all(|text| text.len() <= SMALL) {
        return texts.map(str::to_owned);
    }

    let [old, new] = texts.map(Value::shallow);
    if depth > 0 && have_same_keys(&old, &new) {
        let parts = old
            .parts
            .iter()
            .zip(&new.parts)
            .map(|((_, one), (_, other))| {
                if one == other {
                    (SAME.to_owned(), SAME.to_owned())
                } else {
                    pair([one.text, other.text], depth - 1).into()
                }
            });
        let (before, after) = parts.unzip();
        let texts = [rebuilt(&old, before), rebuilt(&new, after)];
        if texts.iter().all(|text| text.len() <= LONGEST) {
            return texts;
        }
    }

    let [before, mut after] = texts.map(|text| summary(text, depth));
    if before == after {
        after += " with other contents";
    }
    [before, after]
}

/// Returns whether two values have the same fields, keys or indexes.
fn have_same_keys(one: &Value<'_>, other: &Value<'_>) -> bool {
    one.bracket.is_some()
        && (one.name, one.bracket, one.parts.len())
            == (other.name, other.bracket, other.parts.len())
        && one
            .parts
            .iter()
            .zip(&other.parts)
            .all(|(one, other)| one.0 == other.0)
}

/// Replaces each long collection in a text with its length.
fn summary(text: &str, depth: usize) -> String {
    let value = Value::shallow(text);
    let summary = if is_collection(&value) && (depth == 0 || text.len() > TINY) {
        count(value.parts.len() as u64, "item")
    } else if depth > 0 && value.bracket.is_some() {
        let parts = value
            .parts
            .iter()
            .map(|(_, part)| summary(part.text, depth - 1));
        rebuilt(&value, parts.collect())
    } else {
        text.to_owned()
    };
    shorten(&summary, SMALL)
}

/// Writes a value with other texts for its parts.
fn rebuilt(value: &Value<'_>, parts: Vec<String>) -> String {
    let parts = value
        .parts
        .iter()
        .zip(parts)
        .map(|((key, _), part)| match key {
            Some(key) => format!("{}: {part}", key.text),
            None => part,
        });
    let (name, parts) = (value.name, Vec::from_iter(parts).join(", "));
    match value.bracket {
        Some('(') => format!("{name}({parts})"),
        Some('[') => format!("{name}[{parts}]"),
        _ if name.is_empty() => format!("{{{parts}}}"),
        _ => format!("{name} {{ {parts} }}"),
    }
}
