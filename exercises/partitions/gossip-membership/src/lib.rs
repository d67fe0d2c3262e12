//! Membership by gossip: nodes find out which nodes are running and pass the news on, with a few messages per node no
//! matter how many nodes there are.
//!
//! This is a simple form of SWIM (Das, Gupta and Motivala, 2002). In every round, each node pings one other node, chosen at
//! random. A node that does not answer is suspected, and has some time to deny the suspicion. Everything that a node knows
//! travels with the pings and answers that are sent anyway. So news reaches every node in a number of rounds that grows with
//! the logarithm of the number of nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// How often a node pings another. An answer that has not arrived by the next round counts as missing.
pub const ROUND: Duration = Duration::from_millis(100);

/// How long a suspected node has to deny that it has crashed before it counts as dead.
pub const SUSPICION: Duration = Duration::from_millis(2_000);

/// What a claim says about a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Status {
    /// It is running.
    Alive,
    /// It did not answer a ping. It is still on the list.
    Suspect,
    /// It has crashed, and is no longer on the list.
    Dead,
}

/// A claim about a node.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// Which incarnation of the node the claim is about. To deny a claim, the node itself takes a larger number. No other
    /// node ever changes this number.
    pub incarnation: u64,
    /// What the claim says.
    pub status: Status,
}

/// The newest claim about every known node.
pub type Table = BTreeMap<NodeId, Claim>;

/// The messages between nodes. Change them as you like.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message {
    /// Are you running? This is what I know.
    Ping(Table),
    /// I am running. This is what I know.
    Ack(Table),
}

/// The timers of a node. Change them as you like.
#[derive(Clone, PartialEq)]
pub enum Timer {
    /// The next round begins.
    Round,
    /// The time to deny this suspicion is over.
    Suspicion {
        /// The suspected node.
        node: NodeId,
        /// The incarnation in which it is suspected.
        incarnation: u64,
    },
}

/// A node. Add fields for anything else that it has to remember.
#[derive(Debug, Default)]
pub struct Member {
    /// What it knows about all nodes, itself included.
    table: Table,
    /// The node that it pinged in this round, if that node has not answered yet.
    pinged: Option<NodeId>,
}

impl Claim {
    /// Whether this claim replaces `other`, a claim about the same node, no matter which of them arrived first.
    pub fn overrides(self, other: Claim) -> bool {
        let _ = (self.incarnation, other.status);
        todo!("rank the two claims")
    }
}

impl Member {
    /// The node as it is before it starts.
    pub fn new(_: NodeId) -> Member {
        Member::default()
    }

    /// The nodes on the list.
    fn members(&self) -> BTreeSet<NodeId> {
        let listed = self.table.iter();
        let listed = listed.filter(|(_, claim)| claim.status != Status::Dead);
        listed.map(|(node, _)| *node).collect()
    }

    /// Adds a line to the story when this node denies a claim, and when other nodes leave its list or return to it.
    fn note_what_is_new(&self, ctx: &mut Context<Self>, before: &Table) {
        for (node, claim) in &self.table {
            let Some(known) = before.get(node) else {
                continue;
            };
            let listed = (known.status == Status::Dead) != (claim.status == Status::Dead);
            if listed || *node == ctx.id() && known != claim {
                ctx.note(format!("{node} {claim:?}"));
            }
        }
    }
}

/// Passes each event to the function that handles it, after learning every claim in a message. Notes in the story say which
/// node was silent, and what this node has come to believe. There is nothing to do here.
impl Node for Member {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let (incarnation, status) = (0, Status::Alive);
        self.table.insert(
            ctx.id(),
            Claim {
                incarnation,
                status,
            },
        );
        self.on_round(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Members = request;
        ctx.reply(call, Response::Members(self.members()));
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        let before = self.table.clone();
        let (Message::Ping(table) | Message::Ack(table)) = &message;
        for (&node, &claim) in table {
            self.learn(ctx, node, claim);
        }
        match message {
            Message::Ping(_) => self.on_ping(ctx, from),
            Message::Ack(_) => self.on_ack(from),
        }
        self.note_what_is_new(ctx, &before);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        let before = self.table.clone();
        match timer {
            Timer::Round => {
                if let Some(silent) = self.pinged {
                    ctx.note(format!("{silent} silent"));
                }
                self.on_round(ctx);
            }
            Timer::Suspicion { node, incarnation } => self.on_suspicion(ctx, node, incarnation),
        }
        self.note_what_is_new(ctx, &before);
    }
}

impl Member {
    /// A round begins. The first one begins when the node starts.
    fn on_round(&mut self, ctx: &mut Context<Self>) {
        let _ = (ctx, self.pinged, ROUND, Status::Suspect);
        todo!("carry out one round")
    }

    /// Another node asks whether this one is running. The claims in its message have been learned already.
    fn on_ping(&mut self, ctx: &mut Context<Self>, from: NodeId) {
        let _ = (ctx, from);
        todo!("answer the ping")
    }

    /// Another node says that it is running. The claims in its message have been learned already.
    fn on_ack(&mut self, from: NodeId) {
        let _ = from;
        todo!("take the answer into account")
    }

    /// This node hears a claim about some node.
    fn learn(&mut self, ctx: &mut Context<Self>, node: NodeId, claim: Claim) {
        let _ = (ctx, node, SUSPICION, self.table.contains_key(&node));
        let _ = claim.overrides(claim);
        todo!("take the claim into account")
    }

    /// The time that a suspected node had to deny the suspicion is over.
    fn on_suspicion(&mut self, ctx: &mut Context<Self>, node: NodeId, incarnation: u64) {
        let _ = (ctx, node, incarnation, Status::Dead);
        todo!("draw a conclusion about the node")
    }
}

/// How claims, messages and timers look in stories and diagrams. There is nothing to do here. If you change the types,
/// you can derive `Debug` instead.
mod shown {
    use std::fmt;

    use super::{Claim, Message, Timer};

    impl fmt::Debug for Claim {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            let status = format!("{:?}", self.status).to_lowercase();
            write!(f, "{status} {}", self.incarnation)
        }
    }

    /// Leaves out the table: the sender's state shows it, and with it no two arrows would look alike.
    impl fmt::Debug for Message {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str(match self {
                Message::Ping(_) => "Ping",
                Message::Ack(_) => "Ack",
            })
        }
    }

    impl fmt::Debug for Timer {
        fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            match self {
                Timer::Round => f.write_str("Round"),
                Timer::Suspicion { node, incarnation } => {
                    write!(f, "Suspicion {node} {incarnation}")
                }
            }
        }
    }
}
