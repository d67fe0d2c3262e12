//! The commands that read or write data, with their requests and replies.

use live::Value;

use super::token;
use crate::exercise::api::{Request, RequestId, Response, Step};

/// `Contract::once` replaces this before a node sees it.
pub const NO_ID: RequestId = (0, 0);

pub const OK: Value = Value::Status("OK");
pub const PONG: Value = Value::Status("PONG");
pub const NOT_AN_INTEGER: &str = "ERR value is not an integer or out of range";
const OVERFLOW: &str = "ERR increment or decrement would overflow";
/// `Rejected` does not say which.
pub const CANNOT_INCREMENT: &str = "ERR value is not an integer, or the increment would overflow";

/// Returns the error for a rejected increment, given the value that its key has now.
pub fn increment_error(value: Option<&str>, amount: i64) -> &'static str {
    match value.map(str::parse::<i64>) {
        Some(Err(_)) => NOT_AN_INTEGER,
        Some(Ok(number)) if number.checked_add(amount).is_none() => OVERFLOW,
        // Another client has changed it since.
        _ => CANNOT_INCREMENT,
    }
}

pub struct Command {
    /// What it sends outside of `MULTI`.
    pub request: Request,
    pub format: Format,
}

/// What a command's reply shows.
#[derive(Clone, Copy, PartialEq)]
pub enum Format {
    /// `OK`, or `nil` if a condition has failed.
    Status,
    /// 1, or 0 if a condition has failed.
    Flag,
    Text,
    Texts,
    Integer,
    /// How many values it has found.
    Count,
    /// The token, after the value if it reads.
    Token,
    Pong,
}

impl Command {
    /// A `PING` in a transaction takes no step.
    pub const PING: Command = Command {
        request: Request::Transaction(NO_ID, Vec::new()),
        format: Format::Pong,
    };

    /// Returns its steps, if it can be part of a transaction.
    pub fn steps(&self) -> Option<Vec<Step>> {
        Some(match self.request.clone() {
            Request::Get(key) => vec![Step::Get(key)],
            Request::Put(key, value) => vec![Step::Put(key, value)],
            Request::Delete(key) => vec![Step::Delete(key)],
            Request::Increment(_, key, amount) => vec![Step::Increment(key, amount)],
            Request::Transaction(_, steps) => steps,
            // In Redis, a failed condition skips one command. An `Expect` would reject them all.
            _ => return None,
        })
    }

    /// Returns the reply, or `None` if the response does not fit the request.
    pub fn reply(&self, response: &Response) -> Option<Value> {
        let as_text = |key, token| Value::Text(Some(token::to_text(key, token)));
        let is_flag = self.format == Format::Flag;

        Some(match (&self.request, response) {
            (
                Request::Get(_) | Request::GetStale(_) | Request::Increment(..),
                Response::Value(value),
            ) => self.format.show(std::slice::from_ref(value))?,
            (Request::Transaction(_, steps), Response::Values(values))
                if values.len() == steps.len() =>
            {
                self.format.show(values)?
            }

            (Request::Swap(..), Response::Done) if is_flag => Value::Integer(1),
            (Request::Put(..) | Request::Delete(_) | Request::Swap(..), Response::Done) => OK,
            (Request::Swap(..), Response::Rejected) if is_flag => Value::Integer(0),
            (Request::Swap(..), Response::Rejected) => Value::Text(None),

            (Request::SessionWrite(key, _), Response::Token(token)) => as_text(key, token),
            (Request::SessionRead(key, _), Response::ValueAndToken(value, token)) => {
                Value::Array(Some(vec![Value::Text(value.clone()), as_text(key, token)]))
            }
            _ => return None,
        })
    }
}

impl Format {
    /// Returns the reply to a command whose steps have left these values, or `None` if they do not fit.
    pub fn show(self, values: &[Option<String>]) -> Option<Value> {
        Some(match (self, values) {
            (Format::Status, _) => OK,
            (Format::Pong, _) => PONG,
            (Format::Text, [value]) => Value::Text(value.clone()),
            (Format::Texts, _) => {
                Value::Array(Some(values.iter().cloned().map(Value::Text).collect()))
            }
            (Format::Integer, [Some(number)]) => Value::Integer(number.parse().ok()?),
            (Format::Count, _) => Value::Integer(values.iter().flatten().count() as i64),
            _ => return None,
        })
    }
}
