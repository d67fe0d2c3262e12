//! Puts a message into the words that a row shows.

use formats::label::{Value, detailed, has_nested_variant};
use formats::trace::TraceMessage;

use super::changes::{elide, length, plain};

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
