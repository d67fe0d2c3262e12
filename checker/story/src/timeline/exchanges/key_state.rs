//! Whether a step changes what its node stores about certain keys.
//!
//! The displayed changes of a step cannot answer this, because long ones lose their middle.

use std::collections::BTreeSet;

use formats::label::Value;

use super::super::narrator::Narrator;
use super::super::steps::Step;

/// A value that is nested more deeply than this is compared as a whole.
const DEEPEST: usize = 16;

/// Whether a step changes a part of its node's memory or disk that names one of these keys.
pub fn changes_keys(narrator: Narrator<'_>, index: usize, keys: &BTreeSet<&str>) -> bool {
    let step = &narrator.steps[index];
    if writes_keys(step, keys) {
        return true;
    }
    if step.state.is_empty() {
        return false;
    }

    let mut earlier = narrator
        .steps
        .before(index)
        .map(|(_, earlier)| &*earlier.state);
    let before = earlier.find(|state| !state.is_empty()).unwrap_or_default();
    differ(before, &step.state, keys, 0)
}

fn writes_keys(step: &Step, keys: &BTreeSet<&str>) -> bool {
    let mut written = step.synced.iter().chain(&step.unsynced);
    written.any(|disk_key| {
        let mut writes = step.synced_writes.words(disk_key);
        writes.extend(step.unsynced_writes.words(disk_key));
        names_any(disk_key, keys) || writes.iter().any(|write| names_any(write, keys))
    })
}

/// Whether two values differ in a part that names a key. If in doubt, they do.
fn differ(before: &str, after: &str, keys: &BTreeSet<&str>, depth: usize) -> bool {
    if before == after || !names_any(before, keys) && !names_any(after, keys) {
        return false;
    }

    let (before, after) = (Value::shallow(before), Value::shallow(after));
    let is_alike = (before.name, before.bracket) == (after.name, after.bracket);
    if !is_alike || before.bracket.is_none() || depth > DEEPEST {
        return true;
    }

    // The other fields of `Put("x", 1)` are about its key. The other elements of a list are not.
    let is_collection = before.name.is_empty() && before.bracket != Some('(');
    let is_key =
        |(_, part): &Part<'_>| !part.text.contains(['[', '{']) && names_any(part.text, keys);
    if !is_collection && before.parts.iter().chain(&after.parts).any(is_key) {
        return true;
    }

    let (old, new) = without_common_ends(&before.parts, &after.parts);
    let has_key_name = |(name, _): &Part<'_>| {
        is_collection && name.as_ref().is_some_and(|name| names_any(name.text, keys))
    };
    let [old, new] = [old, new].map(|parts| {
        let about_keys = |part: &&Part<'_>| has_key_name(part) || names_any(part.1.text, keys);
        Vec::from_iter(parts.iter().filter(about_keys))
    });
    old.len() != new.len()
        || old.iter().zip(new).any(|(old, new)| {
            old.0 != new.0
                || has_key_name(old) && old.1 != new.1
                || differ(old.1.text, new.1.text, keys, depth + 1)
        })
}

/// A field, an entry or an element, with its name if it has one.
type Part<'s> = (Option<Value<'s>>, Value<'s>);

fn without_common_ends<'p, T: PartialEq>(one: &'p [T], other: &'p [T]) -> (&'p [T], &'p [T]) {
    let is_equal = |(one, other): &(&T, &T)| one == other;
    let start = one.iter().zip(other).take_while(is_equal).count();
    let (one, other) = (&one[start..], &other[start..]);
    let from_end = one.iter().rev().zip(other.iter().rev());
    let end = from_end.take_while(is_equal).count();
    (&one[..one.len() - end], &other[..other.len() - end])
}

/// Whether one of the keys occurs as a whole word.
fn names_any(text: &str, keys: &BTreeSet<&str>) -> bool {
    let is_in_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    keys.iter().any(|key| {
        text.match_indices(key).any(|(at, _)| {
            !text[..at].ends_with(is_in_word) && !text[at + key.len()..].starts_with(is_in_word)
        })
    })
}
