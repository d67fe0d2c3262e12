//! Messages, requests and responses as JSON text.
//!
//! The simulator's JSON holds every value, but is built as a tree first. So values take that way only if they may need it.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Deserializer, Result};
use simulator::driver::{EXTENSION_START, from_json, to_json};

/// Returns the text of `value`, in a buffer that can be reused.
pub fn encode<'a>(value: &impl Serialize, buffer: &'a mut Vec<u8>) -> Result<&'a str> {
    buffer.clear();
    if serde_json::to_writer(&mut *buffer, value).is_err() || is_ambiguous(text(buffer)) {
        buffer.clear();
        serde_json::to_writer(&mut *buffer, &to_json(value)?)?;
    }
    Ok(text(buffer))
}

/// How many bytes a string takes in JSON, without its quotes. The limits on sizes count these.
pub fn encoded_length(text: impl AsRef<[u8]>) -> usize {
    let length = |byte: &u8| match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' | 0x08 | 0x0c => 2,
        ..b' ' => 6,
        _ => 1,
    };
    text.as_ref().iter().map(length).sum()
}

/// How deeply a value may be nested.
#[derive(Clone, Copy, PartialEq)]
enum Depth {
    /// At most 128 levels, so that a client's mistake cannot overflow the stack.
    Limited,
    Unlimited,
}

/// Reads a request or a response.
pub fn decode<T: DeserializeOwned>(text: &str) -> Result<T> {
    decode_to_depth(text, Depth::Limited)
}

/// Reads a message, which may be nested as deeply as in the simulator.
pub fn decode_message<T: DeserializeOwned>(text: &str) -> Result<T> {
    decode_to_depth(text, Depth::Unlimited)
}

fn decode_to_depth<T: DeserializeOwned>(text: &str, depth: Depth) -> Result<T> {
    if !has_extension(text)
        && let Ok(value) = parse(text, depth)
    {
        return Ok(value);
    }
    from_json(&parse(text, depth)?)
}

fn parse<T: DeserializeOwned>(text: &str, depth: Depth) -> Result<T> {
    let mut parser = Deserializer::from_str(text);
    if depth == Depth::Unlimited {
        parser.disable_recursion_limit();
    }

    let value = T::deserialize(&mut parser)?;
    parser.end()?;
    Ok(value)
}

/// Plain JSON writes NaN, infinity and `Some(None)` as `null`.
fn is_ambiguous(text: &str) -> bool {
    text.contains("null") || has_extension(text)
}

fn has_extension(text: &str) -> bool {
    text.contains(EXTENSION_START)
}

fn text(json: &[u8]) -> &str {
    // JSON is always UTF-8.
    str::from_utf8(json).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fmt::Debug;

    use super::*;

    fn round_trip<T: Debug + PartialEq + Serialize + DeserializeOwned>(value: T) {
        assert_eq!(
            decode::<T>(encode(&value, &mut vec![0]).unwrap()).unwrap(),
            value
        );
    }

    #[test]
    fn the_length_of_every_character_is_that_of_its_json() {
        for text in ('\0'..='ÿ').map(String::from) {
            let json = serde_json::to_string(&text).unwrap();
            assert_eq!(encoded_length(&text), json.len() - 2, "{json}");
        }
    }

    #[test]
    fn values_arrive_unchanged() {
        round_trip((1, u128::MAX));
        round_trip(BTreeMap::from([((0, 1), u128::MAX)]));
        round_trip((f64::INFINITY, [None, Some(())]));
        round_trip(BTreeMap::from([("$number".to_owned(), "NaN".to_owned())]));
    }
}
