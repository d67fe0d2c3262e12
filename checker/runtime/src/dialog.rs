//! Commands that depend on what their connection has sent before, such as those of a transaction.
//!
//! A dialog runs in the process that holds the connection, so a `WATCH` at the proxy survives the
//! death of any node. All requests of one command share its deadline, and get their ids from
//! `Contract::once`.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::resp::Value;
use crate::wire;

/// The first word of a command that carries a dialog's request, as JSON. The reply is the response, as JSON.
pub(crate) const REQUEST: &str = "FAULTLINE.REQUEST";

/// Translates the commands of one connection into requests `Q`, and their responses `R` into replies.
///
/// It runs where the client has connected, so at the proxy it outlives every node. It cannot redirect a client.
pub trait Dialog<Q, R>: Send {
    /// Begins a command, whose first word is in upper case. `None` leaves it to the built-in commands, and then to
    /// [`Contract::command`](crate::Contract::command). The built-in `MULTI` does not use the dialog.
    fn on_command(&mut self, words: &[&str]) -> Option<Next<Q>>;

    /// Continues the command with the response to its last request.
    fn on_response(&mut self, response: R) -> Next<Q>;

    /// Notes that a command has ended without the dialog: it was not text, or its request got no response. `name` is its first
    /// word, or `None` if it was empty or too large to read.
    fn on_failure(&mut self, name: Option<&str>);

    /// About how many bytes it keeps between two commands. They count toward the memory of clients. Default: none.
    fn memory(&self) -> usize {
        0
    }
}

/// The next step of a [`Dialog`].
#[derive(Debug)]
#[non_exhaustive]
pub enum Next<Q> {
    /// Send this request to a node, with an id from [`Contract::once`](crate::Contract::once). No session is used again before
    /// its request has had a response.
    ///
    /// Only a command's last request may change data, because a `BUSY` error says that the whole command had no effect.
    Ask(Q),
    /// Reply to the client.
    Reply(Value),
}

/// A dialog whose requests and responses are JSON, so that connections need not know the learner's types.
pub(crate) type JsonDialog = Box<dyn Dialog<String, String>>;

/// Turns any dialog into a [`JsonDialog`].
pub(crate) struct AsJson<Q, R>(pub Box<dyn Dialog<Q, R>>);

impl<Q: Serialize, R: DeserializeOwned> Dialog<String, String> for AsJson<Q, R> {
    fn on_command(&mut self, words: &[&str]) -> Option<Next<String>> {
        self.0.on_command(words).map(encode)
    }

    fn on_response(&mut self, json: String) -> Next<String> {
        match wire::decode(&json) {
            Ok(response) => encode(self.0.on_response(response)),
            Err(error) => not_json("response", &error),
        }
    }

    fn on_failure(&mut self, name: Option<&str>) {
        self.0.on_failure(name);
    }

    fn memory(&self) -> usize {
        self.0.memory()
    }
}

fn encode(next: Next<impl Serialize>) -> Next<String> {
    match next {
        Next::Reply(value) => Next::Reply(value),
        Next::Ask(request) => match wire::encode(&request, &mut Vec::new()) {
            Ok(json) => Next::Ask(json.to_owned()),
            Err(error) => not_json("request", &error),
        },
    }
}

fn not_json(what: &str, error: &serde_json::Error) -> Next<String> {
    Next::Reply(Value::Error(format!(
        "ERR the {what} cannot travel as JSON: {error}"
    )))
}
