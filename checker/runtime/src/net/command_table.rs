//! The reply to `COMMAND`, in which cluster clients look up where a command has its keys.

use crate::Value;

/// Describes the commands with these lines of [`Contract::COMMANDS`](crate::Contract::COMMANDS).
pub fn encode(lines: &[&str]) -> Vec<u8> {
    Value::Array(Some(lines.iter().map(|line| describe(line)).collect())).encode(false)
}

fn describe(line: &str) -> Value {
    let (required, optional) = line.split_once(" [").unwrap_or((line, ""));
    let words = Vec::from_iter(required.split(' '));
    let count = words.len() as i64;

    // A negative arity is a minimum. An example, unlike a usage, does not say what is optional.
    let arity = match words[..] {
        [_, "key", ..] if optional.is_empty() => count,
        [_, "key", ..] => -count,
        _ => -count.min(2),
    };
    // One shard has all keys. If a cluster client knew of a command's other keys, it would reject
    // those that fall into different hash slots.
    let (first_key, last_key, step) = (1, 1, 1);

    let no_flags = || Value::Array(Some(Vec::new()));
    Value::Array(Some(vec![
        Value::Text(Some(words[0].to_lowercase())),
        Value::Integer(arity),
        no_flags(),
        Value::Integer(first_key),
        Value::Integer(last_key),
        Value::Integer(step),
        no_flags(),
    ]))
}
