//! The server side of Redis's protocol, which the nodes and the proxy share. Nothing here depends on the learner's types.

mod about;
mod access;
mod budget;
mod command_table;
mod connection;
mod deadline;
mod decoder;
pub mod handshake;
mod health;
mod input;
mod link;
pub(crate) mod probe;
pub mod proxy;
mod readiness;
mod relay;
mod service;
mod session;
mod sockets;
mod statistics;
mod stream;
mod watchdog;

use std::io::{self, ErrorKind};
use std::time::Instant;

use mio::Token;
use simulator::NodeId;

pub use self::about::Size;
pub(crate) use self::about::{About, RebuildReport};
pub(crate) use self::deadline::{BUSY, REPLY_DEADLINE, START_DEADLINE};
pub use self::decoder::LARGEST_MESSAGE;
pub(crate) use self::health::Health;
pub use self::relay::{Errand, RELAY};
pub use self::service::Service;
pub use self::sockets::Sockets;
pub(crate) use self::watchdog::WatchedSockets;
use crate::Reply;

/// The first word of a message between nodes. It is the only command without an answer.
pub const MESSAGE: &str = "FAULTLINE.MESSAGE";

/// The command with which a probe asks a node about its data folder.
pub(crate) const STATUS: &str = "FAULTLINE.STATUS";

/// How much memory an empty output buffer keeps, in bytes.
const IDLE_BUFFER: usize = 16 << 10;

const NO_PASSWORD: &str = "ERR there are no passwords; connect without one";

/// Where an answer goes. One that comes after its deadline must not pass for that of a later command.
#[derive(Clone, Copy, PartialEq)]
pub struct Ticket {
    connection: Token,
    number: u64,
}

/// A message, or a command that is not about the connection itself.
pub struct Command {
    pub client: Ticket,
    /// The node that has sent it, if any.
    pub peer: Option<NodeId>,
    /// There is at least one, and the first is in upper case.
    pub words: Vec<String>,
    /// Most libraries cannot follow `MOVED`.
    pub is_from_library: bool,
    /// Since when the client has waited for it.
    pub since: Instant,
    /// The size of the responses to its earlier requests. Its own response may be as large.
    pub bytes_read: usize,
}

/// The reply to a command that the contract does not accept.
pub fn unsupported(words: &[&str], commands: &[&str], examples: &[&str]) -> Reply {
    let is_known = |name| {
        commands
            .iter()
            .any(|line| line.split(' ').next() == Some(name))
    };
    let advice = format!("try {}", examples.join(", "));

    Reply::Error(match *words {
        ["AUTH", ..] => NO_PASSWORD.to_owned(),
        [
            name @ ("CLIENT" | "CLUSTER" | "COMMAND" | "CONFIG"),
            what,
            ..,
        ] => format!(
            "ERR unknown subcommand '{what:.40}'; {name} does only what clients need to connect"
        ),
        [name, ..] if is_known(name) => format!("ERR wrong arguments for '{name}'; {advice}"),
        [name, ..] => format!(
            "ERR unknown command '{name:.40}'; the nodes have no request for it, so {advice}"
        ),
        [] => "ERR the command is empty".to_owned(),
    })
}

/// Whether a command with this name comes from this program, and not from a client.
fn is_internal(name: &[u8]) -> bool {
    [MESSAGE, RELAY, STATUS].map(str::as_bytes).contains(&name)
}

/// Frees a large buffer once it is empty. Shrinking it in place would fragment the heap.
fn release_if_idle(buffer: &mut Vec<u8>) {
    if buffer.is_empty() && buffer.capacity() > IDLE_BUFFER {
        *buffer = Vec::new();
    }
}

/// How many bytes were read or written, or `None` if the socket is not ready.
fn unless_blocked(result: io::Result<usize>) -> io::Result<Option<usize>> {
    match result.as_ref().map_err(io::Error::kind) {
        Err(ErrorKind::WouldBlock | ErrorKind::NotConnected) => Ok(None),
        _ => result.map(Some),
    }
}
