//! What `WATCH` and `MULTI` collect. Nothing is written before `EXEC`, which sends it all as one request.

use std::collections::BTreeMap;

use live::Value;

use super::command::{CANNOT_INCREMENT, Command};
use super::measurement::{check_size, known_size};
use super::suite::model::execute_steps;
use super::suite::specification::{key_of_step, keys_of};
use crate::exercise::api::{Request, Response, Step};

const MAX_STEPS: usize = 8;
/// A `PING` takes no step.
const MAX_COMMANDS: usize = 64;

/// Tells a client that a watched key has changed, and that it can try again.
pub const CONFLICT: Value = Value::Array(None);

#[derive(Default)]
pub struct Transaction {
    /// The value that `WATCH` has read for each key.
    pub watched: BTreeMap<String, Option<String>>,
    pub commands: Vec<Command>,
    /// The size of the keys and values in both.
    pub bytes: usize,
    /// Whether the client has since read another value from a watched key.
    pub has_conflict: bool,
    /// Why `EXEC` must fail. A client may send it before reading an earlier error.
    pub error: Option<String>,
}

pub fn check_length(steps: usize) -> Result<(), String> {
    if steps <= MAX_STEPS {
        return Ok(());
    }
    Err(format!(
        "ERR a transaction has at most {MAX_STEPS} steps, but this needs {steps}; use fewer keys \
        (each key of a command or of WATCH takes one step, and each key of DEL takes two), \
        or a pipeline without MULTI (in redis-py, transaction=False)"
    ))
}

impl Transaction {
    pub fn fail(&mut self, error: &str) {
        self.error.get_or_insert_with(|| error.to_owned());
    }

    /// Adds a command with these steps, if the transaction has room for it.
    pub fn queue(&mut self, command: Command, steps: Vec<Step>) -> Result<(), String> {
        if self.commands.len() == MAX_COMMANDS {
            return Err(format!(
                "ERR a transaction has at most {MAX_COMMANDS} commands"
            ));
        }

        let all = [self.steps(), steps].concat();
        check_length(all.len())?;
        self.bytes = check_size(known_size(&all))?;
        self.commands.push(command);
        Ok(())
    }

    /// Adds keys with the values that `WATCH` has read, if the transaction has room for them.
    pub fn watch(
        &mut self,
        pairs: impl Iterator<Item = (String, Option<String>)>,
    ) -> Result<(), String> {
        let mut watched = self.watched.clone();
        watched.extend(pairs);
        self.bytes = check_size(known_size(&conditions(&watched)))?;
        self.watched = watched;
        Ok(())
    }

    pub fn steps(&self) -> Vec<Step> {
        let steps = self.commands.iter().filter_map(Command::steps).flatten();
        conditions(&self.watched).into_iter().chain(steps).collect()
    }

    /// Notes what the client has read. If a watched key changes, is read, and changes back, its `Expect` alone would let the
    /// client write a result that it has computed from the value in between.
    pub fn observe(&mut self, request: &Request, response: &Response) {
        let values = match response {
            Response::Value(value) | Response::ValueAndToken(value, _) => {
                std::slice::from_ref(value)
            }
            Response::Values(values) => values,
            _ => return,
        };
        for (key, value) in keys_of(request).into_iter().zip(values) {
            self.has_conflict |= self.watched.get(key).is_some_and(|old| old != value);
        }
    }

    /// Returns the reply to each command, or `None` if the values do not fit the steps.
    pub fn replies(&self, values: &[Option<String>]) -> Option<Value> {
        let mut rest = values.get(self.watched.len()..)?;
        let mut replies = Vec::new();
        for command in &self.commands {
            let own = rest.split_off(..command.steps()?.len())?;
            replies.push(command.format.show(own)?);
        }
        rest.is_empty().then_some(Value::Array(Some(replies)))
    }

    pub fn has_increment(&self) -> bool {
        self.commands
            .iter()
            .any(|it| matches!(it.request, Request::Increment(..)))
    }

    /// Returns the key of each step.
    pub fn keys(&self) -> Vec<String> {
        self.steps()
            .iter()
            .map(|step| key_of_step(step).to_owned())
            .collect()
    }

    /// Returns the reply to a rejected `EXEC`, given the values that its keys have now.
    pub fn explain_rejection(&self, values: &[Option<String>]) -> Value {
        let pairs = self.keys().into_iter().zip(values);
        let mut data =
            BTreeMap::from_iter(pairs.filter_map(|(key, value)| Some((key, value.clone()?))));

        let steps = self.steps();
        let (conditions, others) = steps.split_at(self.watched.len());
        let is_unchanged = execute_steps(&mut data, conditions).is_some();
        if is_unchanged && execute_steps(&mut data, others).is_none() {
            aborted(CANNOT_INCREMENT)
        } else {
            CONFLICT
        }
    }
}

fn conditions(watched: &BTreeMap<String, Option<String>>) -> Vec<Step> {
    let pairs = watched.clone().into_iter();
    pairs.map(|(key, value)| Step::Expect(key, value)).collect()
}

pub fn aborted(error: &str) -> Value {
    let reason = error.trim_start_matches("ERR ");
    Value::Error(format!("EXECABORT the transaction had no effect: {reason}"))
}
