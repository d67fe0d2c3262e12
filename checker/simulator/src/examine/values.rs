//! Replaces the large numbers that a generator has put into requests with small ones.

use formats::order::OrderBy;
use serde_json::Value;

use super::experiment::{FaultChoice, Input};
use super::inquiry::Inquiry;
use super::merge::{Crossing, sent_messages};
use super::run::Run;
use crate::basics::generated_numbers::is_unusual;
use crate::fault::Fault;
use crate::plan::MessageKey;

/// Returns the numbers in the requests of a run, including those in texts, without repetitions.
fn numbers(input: &Input) -> Vec<u64> {
    let mut numbers = Vec::new();
    for operation in &input.operations {
        map_numbers(&mut operation.request.json(), &mut |number| {
            if !numbers.contains(&number) {
                numbers.push(number);
            }
            number
        });
    }
    numbers
}

/// Returns the numbers that are worth replacing, in ascending order. Others may have a meaning in
/// the contract.
pub(super) fn large_numbers(input: &Input) -> Vec<u64> {
    let mut numbers = numbers(input);
    numbers.retain(|number| is_unusual(*number));
    numbers.order_by(Ord::cmp);
    numbers
}

/// Returns the same run with another number in place of `large`. It is just above all small ones,
/// so that numbers stay distinct and keep their order.
pub(super) fn with_smaller(
    inquiry: &mut Inquiry<'_>,
    run: Run,
    input: &Input,
    large: u64,
) -> Option<Input> {
    const SMALL: u64 = 2_000;
    let used = numbers(input);
    let highest = used.iter().filter(|number| **number < SMALL).max();
    let small = (highest.map_or(1, |number| number + 1)..).find(|number| !used.contains(number))?;

    let mut changed = input.clone();
    for operation in &mut changed.operations {
        let mut request = operation.request.json();
        map_numbers(&mut request, &mut |number| {
            if number == large { small } else { number }
        });
        operation.request = inquiry.experiment.decode(&request).ok()?;
    }
    follow_messages(inquiry, run, input, changed)
}

/// A plan knows a message by its contents. This makes the faults of `changed` hit the messages that
/// are sent in place of those in `original`.
fn follow_messages(
    inquiry: &mut Inquiry<'_>,
    run: Run,
    original: &Input,
    mut changed: Input,
) -> Option<Input> {
    let keys = Vec::from_iter(faulty_messages(&mut changed).into_iter().map(|key| *key));
    let is_slow_link = |fault: &Fault| matches!(fault, Fault::SlowLink { .. });
    let has_slow_link =
        matches!(&changed.faults, FaultChoice::Given(faults) if faults.iter().any(is_slow_link));
    // A slow link has no key to follow, but the run below counts toward the limits of shrinking.
    if keys.is_empty() && !has_slow_link {
        return Some(changed);
    }

    // Each fault changes the messages after it, so it must be in place before those are looked up.
    let (before, _) = sent_messages(inquiry, run, original);
    for (position, Crossing { key, .. }) in before.into_iter().enumerate() {
        if keys.contains(&key) {
            let new = sent_messages(inquiry, run, &changed).0.get(position)?.key;
            for (planned, old) in faulty_messages(&mut changed).into_iter().zip(&keys) {
                if *old == key {
                    *planned = new;
                }
            }
        }
    }
    Some(changed)
}

fn faulty_messages(input: &mut Input) -> Vec<&mut MessageKey> {
    let FaultChoice::Given(faults) = &mut input.faults else {
        return Vec::new();
    };
    let keys = faults.iter_mut().filter_map(|fault| match fault {
        Fault::Lose { message }
        | Fault::Duplicate { message, .. }
        | Fault::Delay { message, .. } => Some(message),
        _ => None,
    });
    keys.collect()
}

fn map_numbers(value: &mut Value, change: &mut dyn FnMut(u64) -> u64) {
    match value {
        Value::Number(number) => {
            if let Some(old) = number.as_u64() {
                *number = change(old).into();
            }
        }
        Value::String(text) => *text = map_numbers_in_text(text, change),
        Value::Array(items) => items.iter_mut().for_each(|item| map_numbers(item, change)),
        Value::Object(fields) => fields
            .values_mut()
            .for_each(|field| map_numbers(field, change)),
        Value::Null | Value::Bool(_) => {}
    }
}

fn map_numbers_in_text(text: &str, change: &mut dyn FnMut(u64) -> u64) -> String {
    let mut changed = String::new();
    for piece in text.split_inclusive(|letter: char| !letter.is_ascii_digit()) {
        let digits = piece.trim_end_matches(|letter: char| !letter.is_ascii_digit());
        match digits.parse() {
            Ok(number) if !digits.starts_with('0') => changed += &change(number).to_string(),
            _ => changed += digits,
        }
        changed += &piece[digits.len()..];
    }
    changed
}
