//! A connection that a client or a peer has opened. Nothing here blocks.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::time::{Duration, Instant};

use mio::Token;
use mio::event::Event;
use mio::net::TcpStream;
use simulator::{NodeId, secs};

use super::about::About;
use super::access::{Access, Admission, NO_AUTH};
use super::decoder::{Decoder, Frame};
use super::service::Service;
use super::session::{Session, Step};
use super::statistics::Statistics;
use super::{Command, MESSAGE, STATUS, is_internal, release_if_idle, unless_blocked};
use crate::Reply;
use crate::system::SHORT_READ_DRAINS;

/// When this many bytes wait for a client, its commands wait.
const CLIENT_BACKLOG: usize = 64 << 10;
/// How long a surplus connection has to show that it is a peer's, and how long a client has to read its last answer.
const GRACE: Duration = secs(1);
/// How long a connection can stay open without the secret, and how many bytes it can send.
const LOGIN_TIME: Duration = secs(60);
const LOGIN_BYTES: u64 = 16 << 10;
/// A probe that has been silent for this long has lost its machine, or has given up.
const PROBE_IDLE_TIME: Duration = secs(60);

/// Libraries know these words, and raise an error of their own for them.
pub const FULL: &str = "ERR max number of clients reached";

#[derive(Clone, Copy, PartialEq)]
pub enum Role {
    Client,
    /// It has not presented the secret yet, so it takes no client's place.
    Anonymous,
    /// Another process of this run.
    Peer,
    /// A peer that has sent messages.
    Link,
    /// A peer that has asked for this node's status.
    Probe,
    /// It came at this time, when there was no room for clients. Peers use the same port, and must still get in.
    Surplus(Instant),
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Open,
    /// A command waits for its answer. The next one waits, too: answers must keep their order.
    Busy,
    /// The last answer is queued.
    Closing,
    /// It was sent at this time. Closing the socket while bytes still arrive could make the client lose that answer.
    Closed(Instant),
}

/// What a connection needs for its turn.
pub struct Turn<'a> {
    pub about: &'a mut About,
    pub buffer: &'a mut [u8],
    /// Whether there is memory for commands that have to wait.
    pub reads_ahead: bool,
    /// How many more clients there is room for.
    pub vacancies: usize,
    pub commands: Vec<Command>,
}

pub struct Connection {
    pub role: Role,
    access: Access,
    opened: Instant,
    /// How many bytes have arrived.
    received: u64,
    token: Token,
    stream: TcpStream,
    state: State,
    decoder: Decoder,
    session: Session,
    /// When the command that waits was passed on.
    busy_since: Instant,
    /// A further request of that command, which the next turn passes on.
    follow_up: Option<Vec<String>>,
    input: Vec<u8>,
    /// How much of `input` has been decoded.
    used: usize,
    output: Vec<u8>,
    /// Whether the socket may hold more bytes.
    is_readable: bool,
    /// Whether `input` may hold another command.
    has_input: bool,
    /// Whether the other side has closed it. No further event will say so.
    is_ending: bool,
    /// Whether all that it sent has been read.
    has_ended: bool,
}

impl Connection {
    pub fn new(token: Token, stream: TcpStream, role: Role, service: &Service) -> Connection {
        Connection {
            role,
            access: Access::new(&service.members),
            opened: Instant::now(),
            received: 0,
            token,
            stream,
            state: State::Open,
            decoder: Decoder::default(),
            session: Session::new(token.0 as u64, (service.new_dialog)()),
            busy_since: Instant::now(),
            follow_up: None,
            input: Vec::new(),
            used: 0,
            output: Vec::new(),
            is_readable: false,
            has_input: false,
            is_ending: false,
            has_ended: false,
        }
    }

    pub fn notice(&mut self, event: &Event) {
        // On Windows, a read that would block causes another event for writing, so that alone must not cause a read.
        if event.is_readable() || event.is_read_closed() || event.is_error() {
            self.is_readable = !self.has_ended;
        }
        self.is_ending |= event.is_read_closed();
    }

    /// The node that sends its messages on this connection.
    pub fn sender(&self) -> Option<NodeId> {
        self.access.peer.filter(|_| self.role == Role::Link)
    }

    /// The memory that its input takes.
    pub fn buffered(&self) -> usize {
        self.input.len()
    }

    pub fn is_ready(&self, reads_ahead: bool) -> bool {
        self.can_read(reads_ahead) || self.can_decode() || self.follow_up.is_some()
    }

    fn can_read(&self, reads_ahead: bool) -> bool {
        self.is_readable && (reads_ahead || !self.has_input)
    }

    fn can_decode(&self) -> bool {
        self.has_input && self.state == State::Open && self.output.len() < CLIENT_BACKLOG
    }

    /// Reads once, and takes commands until one has to wait. An error means that the connection is over.
    pub fn take_turn(&mut self, turn: &mut Turn) -> io::Result<()> {
        if self.can_read(turn.reads_ahead) {
            let count = unless_blocked(self.stream.read(turn.buffer))?;
            self.has_ended = count == Some(0);
            self.is_readable = match count {
                None | Some(0) => false,
                Some(count) => count == turn.buffer.len() || self.is_ending || !SHORT_READ_DRAINS,
            };
            if let (Some(count), State::Open | State::Busy) = (count, self.state) {
                self.input.extend_from_slice(&turn.buffer[..count]);
                self.received += count as u64;
                self.has_input = true;
            }
        }
        if let Some(words) = self.follow_up.take() {
            turn.commands
                .push(self.command(words, self.busy_since.elapsed()));
        }
        while self.can_decode() {
            let mut rest = &self.input[self.used..];
            let frame = self.decoder.next(&mut rest);
            self.used = self.input.len() - rest.len();
            self.has_input = !rest.is_empty();
            match frame {
                Ok(Some(frame)) => self.take(frame, turn),
                Ok(None) => self.has_input = false,
                Err(problem) => self.close(&Reply::error(problem)),
            }
        }
        if self.used > self.input.len() / 2 {
            self.input = self.input.split_off(std::mem::take(&mut self.used));
        }
        Ok(())
    }

    fn take(&mut self, mut frame: Frame, turn: &mut Turn) {
        let mut unreadable = Vec::new();
        let words = frame.as_mut().unwrap_or(&mut unreadable);
        let admission = self
            .access
            .admit(words, &turn.about.service.members, turn.about.node);

        let name = words.first().map_or(&[][..], Vec::as_slice);
        match self.role {
            _ if !self.access.is_authenticated => {}
            _ if name == MESSAGE.as_bytes() => self.role = Role::Link,
            _ if name == STATUS.as_bytes() => self.role = Role::Probe,
            _ if is_internal(name) => self.role = Role::Peer,
            Role::Anonymous | Role::Surplus(_) => {
                if turn.vacancies == 0 {
                    return self.close(&Reply::error(FULL));
                }
                (self.role, turn.vacancies) = (Role::Client, turn.vacancies - 1);
            }
            Role::Client | Role::Peer | Role::Link | Role::Probe => {}
        }
        match admission {
            Admission::Execute => {}
            Admission::Reply(reply) => {
                return self.reply(&reply.encode(), &mut turn.about.statistics);
            }
            Admission::Reject(reply) => return self.close(&reply),
        }

        match self.session.take(frame, turn.about) {
            Step::Answer(bytes) => self.reply(&bytes, &mut turn.about.statistics),
            Step::Quit => self.close(&Reply::Ok),
            Step::Pass(words) => {
                if words[0] != MESSAGE {
                    self.state = State::Busy;
                    self.busy_since = Instant::now();
                }
                turn.commands.push(self.command(words, Duration::ZERO));
            }
        }
    }

    fn command(&self, words: Vec<String>, waited: Duration) -> Command {
        Command {
            client: self.token,
            peer: self.access.peer,
            words,
            has_greeted: self.session.has_greeted,
            waited,
        }
    }

    /// Queues the answer to the command that waits, unless it needs another request.
    pub fn answer(&mut self, reply: &Reply, statistics: &mut Statistics) {
        if self.state != State::Busy {
            return;
        }

        self.state = State::Open;
        match self.session.resume(reply) {
            Step::Answer(bytes) => {
                if self.is_for_clients() {
                    statistics.count_request(self.busy_since.elapsed());
                }
                self.reply(&bytes, statistics);
            }
            Step::Quit => self.close(&Reply::Ok),
            Step::Pass(words) => (self.state, self.follow_up) = (State::Busy, Some(words)),
        }
    }

    fn reply(&mut self, bytes: &[u8], statistics: &mut Statistics) {
        if self.is_for_clients() {
            statistics.count_reply(bytes);
        }
        self.output.extend_from_slice(bytes);
    }

    /// Whether its commands come from clients, directly or through a relay.
    fn is_for_clients(&self) -> bool {
        self.access.peer.is_none() && self.role != Role::Probe
    }

    /// Queues a last answer. No further command is carried out.
    pub fn close(&mut self, reply: &Reply) {
        if self.state == State::Open {
            self.output.append(&mut reply.encode());
            (self.state, self.has_input) = (State::Closing, false);
            (self.input, self.used) = (Vec::new(), 0);
        }
    }

    /// Hands as much output as possible to the kernel, and returns whether the connection is still needed.
    pub fn flush(&mut self) -> bool {
        if matches!(self.role, Role::Surplus(since) if since.elapsed() > GRACE) {
            self.close(&Reply::error(FULL));
        }
        if !self.access.is_authenticated
            && (self.received > LOGIN_BYTES || self.opened.elapsed() > LOGIN_TIME)
        {
            self.close(&Reply::error(NO_AUTH));
        }
        // On Windows, only a write that would block causes an event when there is room again.
        while !self.output.is_empty() {
            match unless_blocked(self.stream.write(&self.output)) {
                Ok(Some(count @ 1..)) => self.output.drain(..count),
                Ok(_) => break,
                Err(_) => return false,
            };
        }
        release_if_idle(&mut self.output);

        match self.state {
            _ if self.has_ended && matches!(self.role, Role::Peer | Role::Link) => false,
            _ if self.role == Role::Probe && self.busy_since.elapsed() > PROBE_IDLE_TIME => false,
            _ if !self.output.is_empty() => true,
            State::Open => self.has_input || !self.has_ended,
            State::Busy => true,
            State::Closing => {
                self.state = State::Closed(Instant::now());
                self.stream.shutdown(Shutdown::Write).is_ok()
            }
            State::Closed(since) => !self.has_ended && since.elapsed() < GRACE,
        }
    }
}
