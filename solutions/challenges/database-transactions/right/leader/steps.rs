//! What the steps of a transaction mean.

use super::Values;
use super::api::{Response, Step};

pub fn key_of(step: &Step) -> &String {
    match step {
        Step::Get(key)
        | Step::Put(key, _)
        | Step::Delete(key)
        | Step::Increment(key, _)
        | Step::Expect(key, _) => key,
    }
}

/// Returns a transaction's response and its writes, given the values of all its keys.
///
/// Only the final values reach the store, so a stale read never sees one that is overwritten or
/// rolled back.
pub fn evaluate(steps: &[Step], before: &Values) -> (Response, Values) {
    let mut values = before.clone();
    let mut results = Vec::new();
    for step in steps {
        let key = key_of(step);
        let Some(value) = value_after(step, values[key].clone()) else {
            return (Response::Rejected, Values::new());
        };

        results.push(value.clone());
        values.insert(key.clone(), value);
    }

    values.retain(|key, value| *value != before[key]);
    (Response::Values(results), values)
}

/// Returns `None` if the step is rejected.
fn value_after(step: &Step, old: Option<String>) -> Option<Option<String>> {
    Some(match step {
        Step::Expect(_, expected) if *expected != old => return None,
        Step::Get(_) | Step::Expect(..) => old,
        Step::Put(_, value) => Some(value.clone()),
        Step::Delete(_) => None,
        Step::Increment(_, amount) => Some(add(old.as_deref(), *amount)?),
    })
}

/// Returns `None` if the value is not a number, or the sum overflows.
pub fn add(value: Option<&str>, amount: i64) -> Option<String> {
    let number: i64 = value.unwrap_or("0").parse().ok()?;
    Some(number.checked_add(amount)?.to_string())
}
