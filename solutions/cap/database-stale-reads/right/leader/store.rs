//! The state machine that a group replicates. It depends only on the log: it has no clock, disk or
//! network.

use std::collections::{BTreeMap, BTreeSet};

use super::api::{Request, Response};
use super::{CallId, Command};

#[derive(Debug, Default)]
pub struct Store {
    data: BTreeMap<String, String>,
    applied_writes: BTreeSet<CallId>,
}

impl Store {
    pub fn get(&self, key: &str) -> Option<String> {
        self.data.get(key).cloned()
    }

    /// Applies a committed command. Returns the call to answer, if any.
    pub fn apply(&mut self, command: Command) -> Option<(CallId, Response)> {
        let Command::Call { id, request } = command else {
            return None;
        };

        Some((id, self.execute(id, request)?))
    }

    /// Returns `None` for a request that does not belong in the log.
    fn execute(&mut self, id: CallId, request: Request) -> Option<Response> {
        Some(match request {
            Request::Get(key) => Response::Value(self.get(&key)),
            Request::Put(key, value) => {
                self.write_once(id, key, Some(value));
                Response::Done
            }
            Request::Delete(key) => {
                self.write_once(id, key, None);
                Response::Done
            }
            _ => return None,
        })
    }

    fn write_once(&mut self, id: CallId, key: String, value: Option<String>) {
        if self.applied_writes.insert(id) {
            self.set(key, value);
        }
    }

    fn set(&mut self, key: String, value: Option<String>) {
        match value {
            Some(value) => self.data.insert(key, value),
            None => self.data.remove(&key),
        };
    }
}
