//! The spelling of messages, nodes, keys and times, which is the same in every row.

use std::collections::BTreeSet;

use formats::Time;
use formats::label::{Value, detailed, has_nested_variant, shorten};
use formats::trace::{Fate, Trace, TraceMessage};

use super::changes::{elide, length, plain};
use crate::escape::visible;

/// A number with this many digits is probably a random id.
const ID_DIGITS: usize = 12;
/// The maximum length of a message in a row.
const MESSAGE: usize = 190;

/// A message in words. Its label has lost what does not fit on an arrow.
pub fn words(message: &TraceMessage) -> String {
    let words = whole_words(message);
    if words.len() > MESSAGE {
        elide(&words, MESSAGE) + &length(&Value::of(&message.contents))
    } else {
        words
    }
}

/// Like [`words`], however long the message is.
pub fn whole_words(message: &TraceMessage) -> String {
    let name = variant(&message.contents);
    let wrapper = if variant(&message.label) == name {
        ""
    } else {
        name
    };
    let is_variant = |name: &str| has_nested_variant(&message.label, name);
    plain(&detailed(&message.contents, wrapper, &is_variant))
}

/// The first word of a label: the variant.
pub fn variant(label: &str) -> &str {
    let word = label.split([' ', '(', '=']).next().unwrap_or_default();
    word.trim_matches(|letter: char| letter.is_ascii_digit())
}

/// What happened to a message on its way, in one word. Empty if nothing did.
pub fn fate(message: &TraceMessage) -> &'static str {
    match message.fate {
        Fate::Lost | Fate::Cut(_) | Fate::NodeDown(_) => "lost",
        _ if message.delayed.is_some() => "late",
        Fate::Delivered(_) | Fate::InFlight => "",
    }
}

/// Keeps only the ends of random ids.
pub fn short_ids(text: &str) -> String {
    let pieces = text.split_inclusive(|letter: char| !letter.is_ascii_digit());
    let piece = |piece: &str| match piece.bytes().take_while(u8::is_ascii_digit).count() {
        digits @ ID_DIGITS.. => format!("…{}", &piece[digits - 3..]),
        _ => piece.to_owned(),
    };
    pieces.map(piece).collect()
}

/// A time in milliseconds, with a decimal only if it needs one and is short.
pub fn milliseconds(at: Time) -> String {
    match (at.as_micros() / 1_000, at.as_micros() % 1_000 / 100) {
        (whole @ ..100, tenths @ 1..) => format!("{whole}.{tenths}"),
        (whole, _) => whole.to_string(),
    }
}

/// Replaces ids like `n2` with the names that the scenario gives its nodes, and makes the text safe to print.
pub fn named(trace: &Trace, text: &str) -> String {
    if trace.nodes.first().is_some_and(|name| name == "n0")
        && trace.nodes.iter().all(|name| name.starts_with('n'))
    {
        return visible(text);
    }
    let pieces = text.split_inclusive(is_sign).flat_map(|piece| {
        let word = piece.trim_end_matches(is_sign);
        let index = word
            .strip_prefix('n')
            .and_then(|index| index.parse::<usize>().ok());
        let name = index
            .filter(|_| !trace.nodes.iter().any(|name| name == word))
            .and_then(|index| trace.nodes.get(index));
        [name.map_or(word, String::as_str), &piece[word.len()..]]
    });
    visible(&pieces.collect::<String>())
}

/// Keys of a disk, in words.
pub fn keys(keys: &[impl AsRef<str>]) -> String {
    let all: Vec<&str> = keys.iter().map(AsRef::as_ref).collect();
    shorten(&format!("`{}`", all.join("`, `")), 60)
}

/// The plain values in a text, without the names of its fields and types.
pub fn values(text: &str) -> BTreeSet<&str> {
    let words = text
        .split_inclusive(is_sign)
        .filter(|it| !it.ends_with(['=', '(']));
    words
        .map(|it| it.trim_end_matches(is_sign))
        .filter(|it| !it.is_empty())
        .collect()
}

/// The arguments of a request, except numbers, variants and nodes, which occur everywhere.
pub fn keys_in<'t>(trace: &Trace, request: &'t str) -> BTreeSet<&'t str> {
    let mut words = values(request);
    words.retain(|word| {
        word.starts_with(char::is_lowercase)
            && !["true", "false"].contains(word)
            && !trace.nodes.iter().any(|name| name == word)
    });
    words
}

/// Whether a character separates words.
pub fn is_sign(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}
