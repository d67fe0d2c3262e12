//! Tokens as text, such as `3.1.7:5c0e`: the numbers, and a checksum.
//!
//! Nodes may assume that a token comes back unchanged and for the same key. The checksum keeps a typo from reaching them.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use crate::exercise::api::Token;

const MALFORMED: &str = "ERR this is not a token for this key; \
    copy the whole token that SESSIONSET or SESSIONGET returned for it, or leave it out";

pub fn to_text(key: &str, token: &Token) -> String {
    let numbers = Vec::from_iter(token.iter().map(u64::to_string));
    let checksum = BuildHasherDefault::<DefaultHasher>::new().hash_one((key, token)) as u16;
    format!("{}:{checksum:04x}", numbers.join("."))
}

pub fn from_text(key: &str, text: &str) -> Result<Token, &'static str> {
    let (numbers, _) = text.split_once(':').ok_or(MALFORMED)?;
    let token: Result<Token, _> = numbers.split_terminator('.').map(str::parse).collect();
    match token {
        Ok(token) if to_text(key, &token) == text => Ok(token),
        _ => Err(MALFORMED),
    }
}
