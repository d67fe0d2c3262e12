//! What the steps of a transaction compute.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::api::{RequestId, Step};

pub type Values = BTreeMap<String, Option<String>>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Transaction {
    pub id: RequestId,
    pub steps: Vec<Step>,
}

impl Transaction {
    /// Returns the keys in sorted order. Those that are only read count, too, since they must
    /// not change either.
    pub fn keys(&self) -> Vec<String> {
        let mut keys = Vec::from_iter(self.steps.iter().map(key_of).cloned());
        keys.sort();
        keys.dedup();
        keys
    }

    /// Returns the value after each step, or `None` if a step is rejected.
    pub fn execute(&self, mut values: Values) -> Option<Vec<Option<String>>> {
        let mut results = Vec::new();
        for step in &self.steps {
            let value = values.entry(key_of(step).clone()).or_default();
            match step {
                Step::Expect(_, expected) if expected != value => return None,
                Step::Get(_) | Step::Expect(..) => {}
                Step::Put(_, new) => *value = Some(new.clone()),
                Step::Delete(_) => *value = None,
                Step::Increment(_, amount) => *value = Some(add(value, *amount)?),
            }
            results.push(value.clone());
        }
        Some(results)
    }

    pub fn last_step_with(&self, key: &str) -> Option<usize> {
        self.steps.iter().rposition(|step| key_of(step) == key)
    }
}

fn key_of(step: &Step) -> &String {
    match step {
        Step::Get(key)
        | Step::Put(key, _)
        | Step::Delete(key)
        | Step::Increment(key, _)
        | Step::Expect(key, _) => key,
    }
}

/// Returns `None` if the value is not a number, or if the sum overflows.
pub fn add(value: &Option<String>, amount: i64) -> Option<String> {
    let number: i64 = value.as_deref().unwrap_or("0").parse().ok()?;
    Some(number.checked_add(amount)?.to_string())
}
