//! What a probe has found out about a peer.

use std::time::Instant;

use simulator::NodeId;

use super::status::Status;

pub struct Observation {
    pub peer: NodeId,
    pub asked: Instant,
    pub outcome: Outcome,
}

pub enum Outcome {
    Status(Box<Status>),
    /// There was a connection, but no reply in time.
    Silent,
    Failed(String),
}

/// Whether messages pass between two nodes.
#[derive(Clone, PartialEq)]
pub enum Reach {
    /// There is no result yet, or one of the two nodes is still joining.
    Connecting,
    Connected,
    Unreachable(String),
    /// The two data folders do not fit together.
    Refused(String),
}

impl Outcome {
    pub fn reach(&self) -> Reach {
        match self {
            Outcome::Status(_) => Reach::Connected,
            Outcome::Silent => Reach::Unreachable("it does not respond".to_owned()),
            Outcome::Failed(reason) => Reach::Unreachable(reason.clone()),
        }
    }
}
