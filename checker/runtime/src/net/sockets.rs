//! All connections of a node or of the proxy. Nothing here blocks, and no queue grows without bound.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use mio::net::{TcpListener, TcpStream};
use mio::{Events, Interest, Poll, Token, Waker};
use simulator::{NodeId, Time};

use super::Command;
use super::about::About;
use super::access::greeting;
use super::connection::{Connection, FULL, Role, Turn};
use super::link::Link;
use super::relay::{Errand, Relay};
use super::service::Service;
use crate::members::Members;
use crate::{Reply, resp, system};

const LISTENER: Token = Token(0);
const WAKER: Token = Token(1);
/// The token of the link to n0. Those of the other links follow, and then those of connections.
const FIRST_LINK: usize = 2;
/// How many bytes are read from one connection before the others get their turn.
const TURN: usize = 64 << 10;
/// How many bytes of commands can wait in memory. Some clients send a whole pipeline before they read, and would send it
/// again if that stalled.
const READ_AHEAD: usize = 64 << 20;
const MOST_CLIENTS: u64 = 1_000;
/// The file descriptors that clients cannot have: for the disk, peers, relays and surplus connections.
const RESERVE: u64 = 128;
const MOST_SURPLUS: usize = 16;

pub struct Sockets {
    pub about: About,
    /// Interrupts [`Sockets::receive`].
    pub waker: Arc<Waker>,
    poll: Poll,
    events: Events,
    listener: TcpListener,
    /// Whether the listener may have another connection.
    has_visitors: bool,
    most_clients: usize,
    connections: BTreeMap<Token, Connection>,
    /// By the index of the peer.
    links: Vec<Link>,
    relay: Relay,
    /// Tokens are never used again, so a late answer cannot reach the wrong client.
    last: Token,
    buffer: Vec<u8>,
}

impl Sockets {
    /// Listens at `own`, for this node or else for the proxy.
    pub fn listen(own: SocketAddr, service: Service, node: Option<NodeId>) -> io::Result<Sockets> {
        let poll = Poll::new()?;
        let mut listener = TcpListener::bind(own)?;
        poll.registry()
            .register(&mut listener, LISTENER, Interest::READABLE)?;
        let waker = Arc::new(Waker::new(poll.registry(), WAKER)?);
        let members = &service.members;
        let own = match node {
            Some(node) => members.addresses[node.index()].clone(),
            None => listener.local_addr()?.into(),
        };
        let links = node.map_or_else(Vec::new, |node| links(members, node));
        Ok(Sockets {
            relay: Relay::new(&service, &waker),
            about: About::new(service, node, own),
            waker,
            poll,
            events: Events::with_capacity(256),
            listener,
            has_visitors: false,
            most_clients: most_clients(),
            connections: BTreeMap::new(),
            last: Token(FIRST_LINK + links.len()),
            links,
            buffer: vec![0; TURN],
        })
    }

    /// Waits at most this long, and returns the commands that have arrived.
    pub fn receive(&mut self, mut patience: Duration) -> Vec<Command> {
        let buffered: usize = self.connections.values().map(Connection::buffered).sum();
        let reads_ahead = buffered < READ_AHEAD;
        let mut connections = self.connections.values();
        if self.has_visitors || connections.any(|it| it.is_ready(reads_ahead)) {
            patience = Duration::ZERO;
        }
        // This fails only if a signal interrupts it, as the end of a pause does.
        while self.poll.poll(&mut self.events, Some(patience)).is_err() {
            patience = Duration::ZERO;
        }
        for event in &self.events {
            self.has_visitors |= event.token() == LISTENER;
            if let Some(connection) = self.connections.get_mut(&event.token()) {
                connection.notice(event);
            } else if let Some(index) = event.token().0.checked_sub(FIRST_LINK)
                && let Some(link) = self.links.get_mut(index)
                && (event.is_readable() || event.is_read_closed() || event.is_error())
            {
                link.receive();
            }
        }
        for (client, reply) in self.relay.advance() {
            self.answer(client, &reply);
        }
        let mut turn = Turn {
            vacancies: self.vacancies(),
            about: &mut self.about,
            buffer: &mut self.buffer,
            reads_ahead,
            commands: Vec::new(),
        };
        self.connections
            .retain(|_, it| !it.is_ready(reads_ahead) || it.take_turn(&mut turn).is_ok());
        let commands = turn.commands;
        if self.has_visitors {
            self.drop_replaced_links();
            self.accept();
        }
        commands
    }

    /// Queues a message. It is lost if the peer is down or far behind.
    pub fn send(&mut self, to: NodeId, bytes: &[u8], sent: Time) {
        self.links[to.index()].send(bytes, sent, &self.waker);
    }

    /// Queues the answer to a client's command.
    pub fn answer(&mut self, client: Token, reply: &Reply) {
        if let Some(connection) = self.connections.get_mut(&client) {
            connection.answer(reply, &mut self.about.statistics);
        }
    }

    /// Takes a client's command to the node that can carry it out, and answers the client.
    pub fn relay(&mut self, errand: Errand) {
        self.relay.add(errand);
    }

    /// Hands as much as possible of what is queued to the kernel.
    pub fn flush(&mut self) {
        for link in &mut self.links {
            link.flush(self.poll.registry());
        }
        self.connections.retain(|_, connection| connection.flush());
    }

    /// A peer that has lost power, or was cut off, could not close its earlier connections.
    fn drop_replaced_links(&mut self) {
        let (mut peers, mut replaced) = (BTreeSet::new(), Vec::new());
        for (token, connection) in self.connections.iter().rev() {
            if connection.sender().is_some_and(|peer| !peers.insert(peer)) {
                replaced.push(*token);
            }
        }
        self.connections
            .retain(|token, _| !replaced.contains(token));
    }

    fn vacancies(&self) -> usize {
        let clients = self.connections.values();
        let clients = clients.filter(|it| it.role == Role::Client);
        self.most_clients.saturating_sub(clients.count())
    }

    /// Accepts only a few at a time, so that a peer among them is heard before later ones push it out.
    fn accept(&mut self) {
        for _ in 0..MOST_SURPLUS / 2 {
            match self.listener.accept() {
                Ok((stream, _)) => self.add(stream, self.role_of_newcomer()),
                Err(error) => {
                    self.has_visitors = error.kind() == ErrorKind::ConnectionAborted;
                    break;
                }
            };
        }

        // Connections without a place can borrow the vacant ones, and the oldest gives way.
        let newest_first = self.connections.iter().rev();
        let pushed_out = newest_first
            .filter(|(_, connection)| matches!(connection.role, Role::Anonymous | Role::Surplus(_)))
            .skip(self.vacancies() + MOST_SURPLUS);
        for token in pushed_out.map(|(token, _)| *token).collect::<Vec<_>>() {
            if let Some(mut connection) = self.connections.remove(&token) {
                connection.close(&Reply::error(FULL));
                connection.flush();
            }
        }
    }

    fn role_of_newcomer(&self) -> Role {
        if self.vacancies() == 0 {
            Role::Surplus(Instant::now())
        } else if self.about.service.members.secret.is_some() {
            Role::Anonymous
        } else {
            Role::Client
        }
    }

    fn add(&mut self, mut stream: TcpStream, role: Role) -> Option<Token> {
        self.last.0 += 1;
        stream.set_nodelay(true).ok()?;
        system::detect_dead_client(&stream);
        let both = Interest::READABLE | Interest::WRITABLE;
        self.poll
            .registry()
            .register(&mut stream, self.last, both)
            .ok()?;
        let connection = Connection::new(self.last, stream, role, &self.about.service);
        self.connections.insert(self.last, connection);
        Some(self.last)
    }
}

fn links(members: &Members, from: NodeId) -> Vec<Link> {
    let addresses = members.addresses.iter().enumerate();
    let links = addresses.map(|(index, address)| {
        let greeting = resp::encode(&greeting(members, from, NodeId::new(index)));
        Link::new(address.clone(), greeting, Token(FIRST_LINK + index))
    });
    links.collect()
}

/// Asks the system for enough file descriptors, and returns how many clients they allow.
fn most_clients() -> usize {
    let granted = system::raise_file_limit(MOST_CLIENTS + RESERVE);
    granted.saturating_sub(RESERVE).clamp(16, MOST_CLIENTS) as usize
}
