//! The state of one key, and what each command does to it. Applying a command again never repeats
//! its effect.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::api::{Request, RequestId, Response};
use super::{CallId, Entry};

#[derive(Debug)]
pub struct Command {
    pub id: CallId,
    pub request: Request,
}

/// The result of a command. It counts only once the register is chosen.
#[derive(Debug)]
pub struct Outcome {
    pub id: CallId,
    pub response: Response,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Register {
    pub entry: Entry,
    /// For each client, the number and the response of its latest request for this key.
    receipts: BTreeMap<u64, (u64, Response)>,
    /// For each node, its latest write that had no id from a client.
    writers: BTreeMap<usize, CallId>,
}

impl Register {
    pub fn apply(&mut self, Command { id, request }: &Command) -> Outcome {
        Outcome {
            id: *id,
            response: self.execute(*id, request),
        }
    }

    fn execute(&mut self, call: CallId, request: &Request) -> Response {
        match request {
            Request::Put(_, value) => {
                self.write_once(call, Some(value.clone()));
                Response::Done
            }
            Request::Delete(_) => {
                self.write_once(call, None);
                Response::Done
            }
            Request::SessionWrite(_, value) => {
                self.write_once(call, value.clone());
                Response::Token(self.entry.token())
            }
            Request::Swap(id, _, old, new) => {
                self.update_once(*id, |register| register.swap(old, new))
            }
            Request::Increment(id, _, amount) => {
                self.update_once(*id, |register| register.increment(*amount))
            }
            Request::SessionRead(..) => {
                Response::ValueAndToken(self.entry.value.clone(), self.entry.token())
            }
            _ => Response::Value(self.entry.value.clone()),
        }
    }

    /// Repeating a write could undo a later one. A node proposes its writes in order, so one id
    /// covers all earlier ones.
    fn write_once(&mut self, call: CallId, value: Option<String>) {
        let latest = self.writers.get(&call.node);
        if latest.is_none_or(|latest| *latest < call) {
            self.writers.insert(call.node, call);
            self.write(value);
        }
    }

    fn update_once(
        &mut self,
        id: RequestId,
        update: impl FnOnce(&mut Self) -> Response,
    ) -> Response {
        if let Some(response) = self.receipt(id) {
            return response;
        }

        let response = update(self);
        self.save_receipt(id, &response);
        response
    }

    /// Returns the response to a retry, or `None` if the request is new.
    fn receipt(&self, (client, number): RequestId) -> Option<Response> {
        let (latest, response) = self.receipts.get(&client)?;
        match number.cmp(latest) {
            Ordering::Less => Some(Response::Expired),
            Ordering::Equal => Some(response.clone()),
            Ordering::Greater => None,
        }
    }

    fn save_receipt(&mut self, (client, number): RequestId, response: &Response) {
        self.receipts.insert(client, (number, response.clone()));
    }

    fn swap(&mut self, old: &Option<String>, new: &str) -> Response {
        if self.entry.value != *old {
            return Response::Rejected;
        }
        self.write(Some(new.to_owned()));
        Response::Done
    }

    fn increment(&mut self, amount: i64) -> Response {
        let Some(sum) = add(&self.entry.value, amount) else {
            return Response::Rejected;
        };
        self.write(Some(sum.clone()));
        Response::Value(Some(sum))
    }

    fn write(&mut self, value: Option<String>) {
        self.entry.version += 1;
        self.entry.value = value;
    }
}

/// Returns `None` if the value is not a number, or if the sum overflows.
fn add(value: &Option<String>, amount: i64) -> Option<String> {
    let number: i64 = value.as_deref().unwrap_or("0").parse().ok()?;
    Some(number.checked_add(amount)?.to_string())
}
