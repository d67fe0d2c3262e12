//! The commands of clients, from their words to their answers.

use std::time::{Duration, Instant};

use simulator::driver::Input;
use simulator::{Time, secs};

use super::gauge::{Gauge, Room};
use super::host::Output;
use super::{Runtime, not_json};
use crate::contract::{Request, Response, dialog_request, is_read, is_repeatable, strs};
use crate::control::{Report, Stop};
use crate::dialog::REQUEST;
use crate::net::{self, BUSY, Command, Errand, LIBRARY_DEADLINE, RELAY};
use crate::recording::{Cause, micros};
use crate::{Contract, Reply, Then, wire};

/// The command of the storm's clients: a call's number and its request, as JSON. The answer is the response, as JSON.
pub const CALL: &str = "FAULTLINE.CALL";

const DEADLINE: Duration = secs(5);
/// A node works on at most this many commands at a time, with at most this many bytes, or on a single larger one. A simple
/// leader sends all open commands again with each new one, and more would keep it from its heartbeats.
const MOST_OPEN: usize = 64;
const MOST_OPEN_BYTES: usize = 16 << 10;
/// A design keeps retrying the calls that have timed out. Without a majority, a node takes only
/// stale reads once it has this many such calls or bytes, so that the retries leave time for them.
const MOST_TIMED_OUT: usize = 256;
const MOST_TIMED_OUT_BYTES: usize = 1 << 20;
/// A key or value with more bytes than this causes a warning.
const LARGE_WORD: usize = 16 << 10;
/// How long a command waits for its turn.
const QUEUE_DEADLINE: Duration = secs(2);

const NO_ROOM: &str =
    "OOM the store is full; this command had no effect, so delete or shorten something first";
const NO_CALLS: &str =
    "ERR this node has run out of call ids; connect to another node, or start a new cluster";

/// A command that has no answer yet.
pub struct Waiting {
    command: Command,
    bytes: usize,
    since: Time,
    /// Whether the node has had a request for it.
    has_begun: bool,
    /// Whether it is a dialog's request that no relay has given an id.
    needs_id: bool,
    is_stale_read: bool,
}

/// The calls that have timed out since the node last responded to one, apart from stale reads.
#[derive(Default)]
pub struct Backlog {
    calls: usize,
    bytes: usize,
}

impl Backlog {
    fn is_full(&self) -> bool {
        self.calls >= MOST_TIMED_OUT || self.bytes >= MOST_TIMED_OUT_BYTES
    }
}

impl Waiting {
    fn deadline(&self) -> Duration {
        match self.command.has_greeted {
            true => LIBRARY_DEADLINE,
            false => DEADLINE,
        }
    }
}

impl<C: Contract> Runtime<'_, C> {
    pub(super) fn on_command(&mut self, mut command: Command) -> Result<(), Stop> {
        let mut id = None;
        if let [RELAY, session, number, _, ..] = strs(&command.words)[..] {
            id = session.parse().ok().zip(number.parse().ok());
            command.words.drain(..3);
        }
        let from_dialog = dialog_request::<C>(&command.words);
        let since = self
            .host
            .now()
            .as_micros()
            .saturating_sub(micros(command.waited));
        let waiting = Waiting {
            bytes: command.words.iter().map(String::len).sum(),
            command,
            since: Time::from_micros(since),
            has_begun: false,
            needs_id: from_dialog.is_some() && id.is_none(),
            is_stale_read: false,
        };

        let node = self.host.setup.id;
        let translate = |words: &[&str]| {
            from_dialog
                .map(Then::Ask)
                .or_else(|| C::command(node, words))
        };
        let then = match (
            self.host.setup.is_recorded,
            &strs(&waiting.command.words)[..],
        ) {
            (true, [CALL, json]) => {
                let (call, request) = wire::decode(json).map_err(not_json)?;
                return self.call(call, waiting, request);
            }
            // A write that the storm does not know of would look like a bug.
            (true, _) => Then::Reply(Reply::error(
                "ERR other clients are not allowed during a storm",
            )),
            (_, words) => match (translate(words), id) {
                (Some(Then::Ask(request)), Some((session, number))) => {
                    Then::Ask(C::once(session, number, &request).unwrap_or(request))
                }
                (Some(then), _) => then,
                (None, _) => Then::Reply(net::unsupported(words, C::COMMANDS, C::EXAMPLES)),
            },
        };
        let is_large = |word: &String| word.len() > LARGE_WORD;
        if matches!(then, Then::Ask(_)) && waiting.command.words.iter().any(is_large) {
            self.warn("a key or value is over", LARGE_WORD);
        }
        self.proceed(waiting, then);
        Ok(())
    }

    fn warn(&mut self, cause: &str, bytes: usize) {
        self.host.network.operator.report(&Report::Warning(format!(
            "{cause} {} KiB; large values and stores slow the nodes down, which can cause timeouts or trigger an election",
            bytes.div_ceil(1 << 10)
        )));
    }

    pub(super) fn has_calls_to_make(&self) -> bool {
        !self.stale_reads.is_empty() || self.next_turn().is_some()
    }

    /// What stands in the way of the next request, or `None` if it has to wait.
    fn next_turn(&self) -> Option<Room> {
        let (waiting, request) = self.requests.front()?;
        if waiting.has_begun {
            return Some(Room::Free);
        }
        if self.backlog.is_full() && !self.host.network.reaches_majority() {
            return None;
        }

        let open = || self.calls.values().filter(|call| !call.is_stale_read);
        let (count, bytes) = (open().count(), open().map(|call| call.bytes).sum::<usize>());
        let fits = count < MOST_OPEN && bytes + waiting.bytes <= MOST_OPEN_BYTES;
        let room = match C::capacity(self.driver.node(), request) {
            Some((capacity, _)) => {
                let limit = self.gauge.next_limit(C::WARNING_SIZE, capacity);
                let grows = self
                    .contents
                    .as_ref()
                    .is_none_or(|it| C::grows(it, request));
                self.gauge.room(self.host.now(), self.term(), limit, grows)
            }
            None => Room::Free,
        };
        ((fits || count == 0) && room != Room::Later).then_some(room)
    }

    fn term(&self) -> Option<u64> {
        C::leads(self.host.setup.id, self.driver.node())
    }

    pub(super) fn make_calls(&mut self) -> Result<(), Stop> {
        for _ in 0..MOST_OPEN {
            let Some((waiting, request)) = self.stale_reads.pop_front() else {
                break;
            };
            match self.host.new_call()? {
                Some(call) => self.call(call, waiting, request)?,
                None => self.proceed(waiting, Then::Reply(Reply::error(NO_CALLS))),
            }
        }

        for _ in 0..self.requests.len().min(MOST_OPEN) {
            let Some(room) = self.next_turn() else { break };
            let Some((waiting, request)) = self.requests.pop_front() else {
                break;
            };
            let Some(call) = self.host.new_call()? else {
                self.proceed(waiting, Then::Reply(Reply::error(NO_CALLS)));
                continue;
            };

            match (room, C::capacity(self.driver.node(), &request)) {
                (Room::Full, _) => self.proceed(waiting, Then::Reply(Reply::error(NO_ROOM))),
                (Room::Unknown, Some((_, contents))) => {
                    self.requests.push_front((waiting, request));
                    // A node that does not answer has no limit.
                    self.gauge = Gauge::new(self.host.now(), self.term(), 0);
                    self.census = Some(call);
                    self.handle(Cause::Call(call), Input::Request(call, contents))?;
                }
                (_, capacity) => {
                    if capacity.is_some() {
                        self.gauge.add(waiting.bytes);
                    }
                    self.call(call, waiting, request)?;
                }
            }
        }
        Ok(())
    }

    pub(super) fn on_response(&mut self, call: u32, response: Response<C>) -> Result<(), Stop> {
        self.ids.take_back(call);
        if self.census.take_if(|census| *census == call).is_some() {
            let size = C::size(&response);
            if size >= C::WARNING_SIZE {
                self.warn("the store has reached", C::WARNING_SIZE);
            }
            self.gauge = Gauge::new(self.host.now(), self.term(), size);
            self.contents = Some(response);
            return Ok(());
        }
        let Some(waiting) = self.calls.remove(&call) else {
            return Ok(());
        };
        if !waiting.is_stale_read {
            self.backlog = Backlog::default();
        }
        if !is_read::<C>(&waiting.command.words) {
            self.gauge.change();
        }
        let then = match &strs(&waiting.command.words)[..] {
            [CALL | REQUEST, ..] => Then::Reply(Reply::text(
                wire::encode(&response, &mut self.json).map_err(not_json)?,
            )),
            words => C::response_to(words, response),
        };
        self.proceed(waiting, then);
        Ok(())
    }

    pub(super) fn expire_calls(&mut self) {
        let now = self.host.now();
        let mut stays = |waiting: &Waiting| {
            let reply = match (waiting.has_begun, now - waiting.since) {
                (true, age) if age > waiting.deadline() => {
                    if !waiting.is_stale_read {
                        self.backlog.calls += 1;
                        self.backlog.bytes += waiting.bytes;
                    }
                    net::timeout(waiting.deadline(), C::TIMEOUT_NOTE)
                }
                (false, age) if age > QUEUE_DEADLINE => Reply::error(BUSY),
                _ => return true,
            };
            let answer = Output::Answer(waiting.command.client, reply, None);
            self.host.outbox.output(answer);
            false
        };
        self.calls.retain(|_, waiting| stays(waiting));
        self.requests.retain(|(waiting, _)| stays(waiting));
    }

    fn call(
        &mut self,
        call: u32,
        mut waiting: Waiting,
        mut request: Request<C>,
    ) -> Result<(), Stop> {
        if waiting.needs_id {
            let (session, number) = self.ids.lend(call);
            match C::once(session, number, &request) {
                Some(with_id) => request = with_id,
                None => self.ids.take_back(call),
            }
        }

        waiting.has_begun = true;
        self.calls.insert(call, waiting);
        self.handle(Cause::Call(call), Input::Request(call, request))
    }

    fn proceed(&mut self, mut waiting: Waiting, then: Then<Request<C>>) {
        let client = waiting.command.client;
        if let Then::Ask(request) = &then {
            waiting.is_stale_read = C::is_stale_read(request);
        }
        let reply = match then {
            Then::Ask(request) if waiting.is_stale_read => {
                return self.stale_reads.push_back((waiting, request));
            }
            Then::Ask(request) if waiting.has_begun => {
                return self.requests.push_front((waiting, request));
            }
            Then::Ask(request) => return self.requests.push_back((waiting, request)),
            Then::Reply(reply) => reply,
            Then::Redirect(node) if waiting.command.has_greeted => {
                let left = LIBRARY_DEADLINE.saturating_sub(self.host.now() - waiting.since);
                return self.host.outbox.output(Output::Relay(Errand {
                    client,
                    is_repeatable: is_repeatable::<C>(&waiting.command.words),
                    is_stale_read: waiting.is_stale_read,
                    words: waiting.command.words,
                    node: Some(node),
                    deadline: Instant::now() + left,
                }));
            }
            // To `redis-cli -c`, this is a cluster that has all keys in one slot.
            Then::Redirect(node) => match self.host.setup.members.addresses.get(node.index()) {
                Some(address) => Reply::Error(format!("MOVED 0 {address}")),
                None => Reply::Error(format!(
                    "ERR the node redirects to {node}, which does not exist"
                )),
            },
        };
        let asked = (!matches!(reply, Reply::Error(_))).then_some(waiting.since);
        self.host
            .outbox
            .output(Output::Answer(client, reply, asked));
    }
}
