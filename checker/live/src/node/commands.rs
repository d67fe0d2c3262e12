//! The commands of clients, from their words to their answers.

use std::time::Duration;

use mio::Token;
use simulator::driver::Input;
use simulator::{Time, secs};

use super::host::Output;
use super::{Runtime, not_json};
use crate::contract::{Request, Response};
use crate::control::Stop;
use crate::ports::address;
use crate::recording::Cause;
use crate::{Contract, Reply, Then};

/// The command of the storm's clients: a call's number and its request, as JSON. The answer is the response, as JSON.
pub const CALL: &str = "FAULTLINE.CALL";

const DEADLINE: Duration = secs(5);
const TIMEOUT: &str = "TIMEOUT no answer in 5 seconds; the command may still take effect";

/// A command that has no answer yet.
pub struct Waiting {
    client: Token,
    name: String,
    since: Time,
}

impl<C: Contract> Runtime<'_, C> {
    pub(super) fn on_command(&mut self, client: Token, mut words: Vec<String>) -> Result<(), Stop> {
        if let Some(name) = words.first_mut() {
            name.make_ascii_uppercase();
        }
        let waiting = Waiting {
            client,
            name: words.first().cloned().unwrap_or_default(),
            since: self.host.now(),
        };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let then = match (self.host.setup.is_recorded, words.as_slice()) {
            (true, [CALL, json]) => {
                let (call, request) = serde_json::from_str(json).map_err(not_json)?;
                return self.call(call, waiting, request);
            }
            // A write that the storm does not know of would look like a bug.
            (true, _) => Then::Reply(Reply::error("ERR a storm takes no other clients")),
            (_, ["PING"]) => Then::Reply(Reply::text("PONG")),
            // redis-benchmark asks for two settings, and warns if it gets none.
            (_, ["CONFIG", "GET", name]) => {
                Then::Reply(Reply::List(vec![(*name).to_owned(), String::new()]))
            }
            (_, words) => C::command(self.host.setup.id, words).unwrap_or_else(|| {
                Then::Reply(Reply::Error(format!(
                    "ERR unknown command; try {}",
                    C::EXAMPLES.join(", ")
                )))
            }),
        };
        self.proceed(waiting, then);
        Ok(())
    }

    pub(super) fn make_calls(&mut self) -> Result<(), Stop> {
        for (waiting, request) in std::mem::take(&mut self.requests) {
            self.last_call = self.last_call.wrapping_add(1);
            self.call(self.last_call, waiting, request)?;
        }
        Ok(())
    }

    pub(super) fn on_response(&mut self, call: u32, response: Response<C>) -> Result<(), Stop> {
        let Some(waiting) = self.calls.remove(&call) else {
            return Ok(());
        };
        let then = match waiting.name.as_str() {
            CALL => Then::Reply(Reply::text(
                serde_json::to_string(&response).map_err(not_json)?,
            )),
            name => C::response(name, response),
        };
        self.proceed(waiting, then);
        Ok(())
    }

    pub(super) fn expire_calls(&mut self) {
        let now = self.host.now();
        self.calls.retain(|_, waiting| {
            let is_late = now - waiting.since > DEADLINE;
            if is_late {
                self.host.outbox.output(Output::Answer(
                    waiting.client,
                    Reply::error(TIMEOUT),
                    None,
                ));
            }
            !is_late
        });
    }

    fn call(&mut self, call: u32, waiting: Waiting, request: Request<C>) -> Result<(), Stop> {
        self.calls.insert(call, waiting);
        self.handle(Cause::Call(call), Input::Request(call, request))
    }

    fn proceed(&mut self, waiting: Waiting, then: Then<Request<C>>) {
        let reply = match then {
            Then::Ask(request) => return self.requests.push_back((waiting, request)),
            Then::Reply(reply) => reply,
            // To `redis-cli -c`, this is a cluster that has all keys in one slot.
            Then::Redirect(node) => Reply::Error(format!(
                "MOVED 0 {}",
                address(self.host.setup.first_port, node)
            )),
        };
        let asked = (!matches!(reply, Reply::Error(_))).then_some(waiting.since);
        self.host
            .outbox
            .output(Output::Answer(waiting.client, reply, asked));
    }
}
