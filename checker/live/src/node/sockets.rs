//! A node's connections. Nothing here blocks, and no queue grows without bound.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read, Write};
use std::time::Duration;

use mio::net::{TcpListener, TcpStream};
use mio::{Events, Interest, Poll, Token, Waker};
use simulator::NodeId;

use crate::ports::address;
use crate::resp::{self, Reply};

const LISTENER: Token = Token(0);
const WAKER: Token = Token(1);
/// When this many bytes wait for a connection, messages to it are lost, and its commands wait.
const BACKLOG: usize = 1 << 20;
/// How many bytes are read from one connection before the others get their turn.
const TURN: usize = 64 << 10;

/// The first word of a message between nodes. It is the only command without an answer.
pub const MESSAGE: &str = "FAULTLINE.MESSAGE";

pub struct Sockets {
    poll: Poll,
    events: Events,
    listener: TcpListener,
    first_port: u16,
    connections: BTreeMap<Token, Connection>,
    peers: BTreeMap<NodeId, Token>,
    /// Tokens are never used again, so a late answer cannot reach the wrong client.
    last: Token,
    buffer: Vec<u8>,
}

struct Connection {
    stream: TcpStream,
    input: Vec<u8>,
    output: Vec<u8>,
    /// Whether the socket or `input` may hold another command.
    has_more: bool,
    /// Whether the other side has closed it. No further event will say so.
    is_ending: bool,
    /// Whether a command waits for its answer. The next one waits, too: answers must keep their order.
    is_busy: bool,
}

impl Sockets {
    /// Starts listening. The waker interrupts [`Sockets::receive`].
    pub fn listen(first_port: u16, node: NodeId) -> io::Result<(Sockets, Waker)> {
        let poll = Poll::new()?;
        let mut listener = TcpListener::bind(address(first_port, node))?;
        poll.registry()
            .register(&mut listener, LISTENER, Interest::READABLE)?;
        let waker = Waker::new(poll.registry(), WAKER)?;
        let sockets = Sockets {
            poll,
            events: Events::with_capacity(256),
            listener,
            first_port,
            connections: BTreeMap::new(),
            peers: BTreeMap::new(),
            last: WAKER,
            buffer: vec![0; TURN],
        };
        Ok((sockets, waker))
    }

    /// Waits at most this long, and returns the commands that have arrived.
    pub fn receive(&mut self, mut patience: Duration) -> Vec<(Token, Vec<String>)> {
        if self.connections.values().any(Connection::is_ready) {
            patience = Duration::ZERO;
        }
        // This fails only if a signal interrupts it, as the end of a pause does.
        while self.poll.poll(&mut self.events, Some(patience)).is_err() {
            patience = Duration::ZERO;
        }
        let mut has_visitors = false;
        for event in &self.events {
            has_visitors |= event.token() == LISTENER;
            if let Some(connection) = self.connections.get_mut(&event.token()) {
                connection.has_more = true;
                connection.is_ending |= event.is_read_closed();
            }
        }
        while has_visitors && let Ok((stream, _)) = self.listener.accept() {
            self.add(stream);
        }
        let mut commands = Vec::new();
        self.connections.retain(|token, connection| {
            !connection.is_ready()
                || connection
                    .read(&mut self.buffer, &mut |words| {
                        commands.push((*token, words))
                    })
                    .is_ok()
        });
        commands
    }

    /// Queues a message. It is lost if the peer is down or far behind.
    pub fn send(&mut self, to: NodeId, bytes: &[u8]) {
        let known = self
            .peers
            .get(&to)
            .filter(|token| self.connections.contains_key(token));
        let token = known
            .copied()
            .or_else(|| self.add(TcpStream::connect(address(self.first_port, to)).ok()?));
        if let Some(token) = token
            && let Some(connection) = self.connections.get_mut(&token)
            && connection.output.len() < BACKLOG
        {
            self.peers.insert(to, token);
            connection.output.extend_from_slice(bytes);
        }
    }

    /// Queues the answer to a client's command.
    pub fn answer(&mut self, client: Token, reply: &Reply) {
        if let Some(connection) = self.connections.get_mut(&client) {
            connection.output.append(&mut reply.encode());
            connection.is_busy = false;
        }
    }

    /// Hands as much as possible of what is queued to the kernel.
    pub fn flush(&mut self) {
        self.connections
            .retain(|_, connection| connection.write().is_ok());
    }

    fn add(&mut self, mut stream: TcpStream) -> Option<Token> {
        self.last.0 += 1;
        stream.set_nodelay(true).ok()?;
        let both = Interest::READABLE | Interest::WRITABLE;
        self.poll
            .registry()
            .register(&mut stream, self.last, both)
            .ok()?;
        let connection = Connection {
            stream,
            input: Vec::new(),
            output: Vec::new(),
            has_more: false,
            is_ending: false,
            is_busy: false,
        };
        self.connections.insert(self.last, connection);
        Some(self.last)
    }
}

impl Connection {
    fn is_ready(&self) -> bool {
        self.has_more && !self.is_busy && self.output.len() < BACKLOG
    }

    fn read(&mut self, buffer: &mut [u8], found: &mut dyn FnMut(Vec<String>)) -> io::Result<()> {
        self.decode(found)?;
        if self.is_busy {
            return Ok(());
        }
        let count = moved(self.stream.read(buffer))?;
        self.input.extend_from_slice(&buffer[..count]);
        self.decode(found)?;
        self.has_more =
            count == buffer.len() || self.is_ending || self.is_busy && !self.input.is_empty();
        Ok(())
    }

    fn decode(&mut self, found: &mut dyn FnMut(Vec<String>)) -> io::Result<()> {
        let mut used = 0;
        while !self.is_busy {
            match resp::decode(&self.input[used..]) {
                Ok(None) => break,
                Ok(Some((words, length))) => {
                    used += length;
                    self.is_busy = words.first().is_none_or(|name| name != MESSAGE);
                    found(words);
                }
                Err(problem) => {
                    self.output.append(&mut Reply::error(problem).encode());
                    return self.write().and(Err(ErrorKind::InvalidData.into()));
                }
            }
        }
        self.input.drain(..used);
        Ok(())
    }

    fn write(&mut self) -> io::Result<()> {
        if !self.output.is_empty() {
            let count = moved(self.stream.write(&self.output))?;
            self.output.drain(..count);
        }
        Ok(())
    }
}

/// How many bytes were read or written. It is an error only if the connection is over.
fn moved(result: io::Result<usize>) -> io::Result<usize> {
    match result {
        Ok(0) => Err(ErrorKind::UnexpectedEof.into()),
        Err(error)
            if matches!(
                error.kind(),
                ErrorKind::WouldBlock | ErrorKind::NotConnected
            ) =>
        {
            Ok(0)
        }
        result => result,
    }
}
