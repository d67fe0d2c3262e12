//! Finds the request for a command's words.

use super::command::{Command, Format, NO_ID, NOT_AN_INTEGER};
use super::milestone::{FIRST, SESSIONS, STALE_READS, TRANSACTIONS, UPDATES, require};
use super::token;
use super::transaction::check_length;
use crate::exercise::api::{Request, Step, Token};

/// The commands that take a key, in all milestones.
pub const USAGES: &[&str] = &[
    "GET key",
    "SET key value [NX | IFEQ old]",
    "DEL key [key ...]",
    "DELETE key [key ...]",
    "EXISTS key [key ...]",
    "GETSTALE key",
    "SESSIONSET key value",
    "SESSIONGET key [token]",
    "INCR key",
    "DECR key",
    "INCRBY key amount",
    "DECRBY key amount",
    "SETNX key value",
    "MGET key [key ...]",
    "MSET key value [key value ...]",
    "WATCH key [key ...]",
];

const OPTIONS: &str = "ERR the only options of SET are NX and IFEQ old, from milestone 6 on; \
    keys cannot expire, and a value with spaces needs quotes";

const DEL_COUNTS: &str =
    ", whose count needs a transaction (until then, use DELETE key, which replies OK)";

pub fn usage(name: &str) -> Option<&'static str> {
    USAGES
        .iter()
        .copied()
        .find(|usage| usage.split(' ').next() == Some(name))
}

pub fn wrong_arguments(name: &str) -> String {
    format!(
        "ERR wrong number of arguments; use {}",
        usage(name).unwrap_or(name)
    )
}

/// Returns the error for a command that only a later milestone has.
pub fn check_milestone(words: &[&str], milestone: u8) -> Result<(), String> {
    let (needed, form) = match *words {
        ["GETSTALE", ..] => (STALE_READS, ""),
        ["SESSIONSET" | "SESSIONGET", ..] => (SESSIONS, ""),
        ["INCR" | "DECR" | "INCRBY" | "DECRBY" | "SETNX", ..] => (UPDATES, ""),
        ["SET", _, _, option, ..] if is(option, "NX") || is(option, "IFEQ") => {
            (UPDATES, " with a condition")
        }
        ["MGET" | "MSET" | "WATCH", ..] => (TRANSACTIONS, ""),
        // A read before the `Delete` would let two clients count the same key.
        ["DEL", ..] => (TRANSACTIONS, DEL_COUNTS),
        ["DELETE" | "EXISTS", _, _, ..] => (TRANSACTIONS, " with several keys"),
        _ => (FIRST, ""),
    };
    require(needed, milestone, &format!("{}{form}", words[0]))
}

pub fn command(words: &[&str]) -> Result<Command, String> {
    let (format, request) = match *words {
        ["GET", key] => (Format::Text, Request::Get(key.into())),
        ["EXISTS", key] => (Format::Count, Request::Get(key.into())),
        ["SET", key, value] => (Format::Status, Request::Put(key.into(), value.into())),
        ["DELETE", key] => (Format::Status, Request::Delete(key.into())),

        ["GETSTALE", key] => (Format::Text, Request::GetStale(key.into())),
        ["SESSIONSET", key, value] => (
            Format::Token,
            Request::SessionWrite(key.into(), Some(value.into())),
        ),
        ["SESSIONGET", key] => (
            Format::Token,
            Request::SessionRead(key.into(), Token::new()),
        ),
        ["SESSIONGET", key, text] => (
            Format::Token,
            Request::SessionRead(key.into(), token::from_text(key, text)?),
        ),

        ["INCR", key] => (Format::Integer, increment(key, 1, "1")?),
        ["DECR", key] => (Format::Integer, increment(key, -1, "1")?),
        ["INCRBY", key, amount] => (Format::Integer, increment(key, 1, amount)?),
        ["DECRBY", key, amount] => (Format::Integer, increment(key, -1, amount)?),
        ["SETNX", key, new] => (Format::Flag, swap(key, None, new)),
        ["SET", key, new, option] if is(option, "NX") => (Format::Status, swap(key, None, new)),
        ["SET", key, new, option, old] if is(option, "IFEQ") => {
            (Format::Status, swap(key, Some(old), new))
        }
        ["SET", _, _, _, ..] => return Err(OPTIONS.into()),

        _ => return with_several_keys(words[0], &words[1..]),
    };
    Ok(Command { request, format })
}

fn with_several_keys(name: &str, arguments: &[&str]) -> Result<Command, String> {
    let keys = arguments.iter().map(|&key| key.to_owned());
    let (format, steps): (_, Vec<Step>) = match name {
        _ if arguments.is_empty() => return Err(wrong_arguments(name)),
        "MGET" => (Format::Texts, keys.map(Step::Get).collect()),
        "EXISTS" => (Format::Count, keys.map(Step::Get).collect()),
        "DELETE" => (Format::Status, keys.map(Step::Delete).collect()),
        "DEL" => {
            let read_and_delete = |key: String| [Step::Get(key.clone()), Step::Delete(key)];
            (Format::Count, keys.flat_map(read_and_delete).collect())
        }
        "MSET" if arguments.len().is_multiple_of(2) => {
            let put = |pair: &[&str]| Step::Put(pair[0].into(), pair[1].into());
            (Format::Status, arguments.chunks(2).map(put).collect())
        }
        _ => return Err(wrong_arguments(name)),
    };

    check_length(steps.len())?;
    let request = Request::Transaction(NO_ID, steps);
    Ok(Command { request, format })
}

fn increment(key: &str, sign: i64, amount: &str) -> Result<Request, &'static str> {
    // Unlike Rust, Redis rejects `+5`, `007` and `-0`.
    let number = amount.parse::<i64>().ok();
    let number = number
        .filter(|number| number.to_string() == amount)
        .ok_or(NOT_AN_INTEGER)?;
    let signed = sign
        .checked_mul(number)
        .ok_or("ERR decrement would overflow")?;
    Ok(Request::Increment(NO_ID, key.into(), signed))
}

fn swap(key: &str, old: Option<&str>, new: &str) -> Request {
    Request::Swap(NO_ID, key.into(), old.map(String::from), new.into())
}

fn is(option: &str, name: &str) -> bool {
    option.eq_ignore_ascii_case(name)
}
