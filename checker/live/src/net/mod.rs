//! The server side of Redis's protocol, which the nodes and the proxy share. Nothing here depends on the learner's types.

mod connection;
mod decoder;
pub mod proxy;
mod relay;
mod service;
mod session;
mod sockets;

use std::time::Duration;

use mio::Token;
use simulator::secs;

pub use self::decoder::LARGEST_MESSAGE;
pub use self::relay::{Errand, RELAY};
pub use self::service::Service;
pub use self::sockets::Sockets;
use crate::Reply;

/// The first word of a message between nodes. It is the only command without an answer.
pub const MESSAGE: &str = "FAULTLINE.MESSAGE";

/// How long a client library waits for an answer. After five seconds, redis-py would send its command a second time.
pub const LIBRARY_DEADLINE: Duration = secs(4);

/// The refusal of a command that has waited too long for its turn.
pub const BUSY: &str = "BUSY too many commands are waiting; this one had no effect";

/// A message, or a command that is not about the connection itself.
pub struct Command {
    pub client: Token,
    /// There is at least one, and the first is in upper case.
    pub words: Vec<String>,
    /// Whether the client has said `HELLO`, as libraries do. Most of them cannot follow `MOVED`.
    pub has_greeted: bool,
    /// How long the client has already waited for earlier requests of the same command.
    pub waited: Duration,
}

/// The answer to a command whose outcome is still unknown after this long.
pub fn timeout(after: Duration, note: Option<&str>) -> Reply {
    let note = note.map(|note| format!(" ({note})")).unwrap_or_default();
    Reply::Error(format!(
        "TIMEOUT no response in {} seconds; the command may still take effect{note}",
        after.as_secs()
    ))
}

/// Whether a command with this name comes from this program, and not from a client.
fn is_internal(name: &[u8]) -> bool {
    name == MESSAGE.as_bytes() || name == RELAY.as_bytes()
}
