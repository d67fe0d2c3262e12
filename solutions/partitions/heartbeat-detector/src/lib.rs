//! A failure detector with heartbeats: every node regularly tells the others that it is alive, and suspects those that
//! it has not heard from for some time.
//!
//! How long is "some time"? Nobody knows how late a message can be, so any choice will be wrong someday. The detector
//! of Chandra and Toueg (1996) starts with a guess, and waits longer for a peer whenever that peer proves the guess
//! wrong.

// BEGIN SOLUTION
use std::collections::BTreeMap;
// END SOLUTION
use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/partitions/heartbeat-detector/src/api.rs"]
pub mod api;

use api::{Request, Response};

/// The time between two heartbeats of a node.
pub const BEAT: Duration = Duration::from_millis(100);

/// How long a node waits for a peer that it has never suspected. Change it as you like.
// BEGIN SOLUTION
// STUB: pub const PATIENCE: Duration = Duration::from_millis(400);
// A silence of 400 ms must be forgiven. The next heartbeat then arrives up to 400 ms + BEAT after the last one, and each
// lost heartbeat adds another BEAT. A peer that falls silent right after a heartbeat is still detected in time.
pub const PATIENCE: Duration = Duration::from_millis(700);
// END SOLUTION

/// What nodes send each other. Change it as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// I am alive.
    Heartbeat {
        // BEGIN SOLUTION
        /// How many times the sender has started. After a crash, this grows and `number` starts over.
        start: u64,
        /// How many heartbeats it has sent since that start, including this one.
        number: u64,
        // END SOLUTION
    },
}

/// The timers of a node. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The next heartbeat is due.
    Beat,
    /// This node has not heard from a peer for as long as its patience lasts.
    Silence {
        /// The peer.
        peer: NodeId,
    },
}

// BEGIN SOLUTION
/// The most patience that a peer gets, however often it has proved this node wrong. A peer that has really crashed must
/// be suspected within `DETECTED_AT_THE_LATEST`, and a slow clock uses up two percent of that.
const MOST_PATIENCE: Duration = Duration::from_millis(2_800);

/// What a node knows about a peer.
#[derive(Clone, Debug)]
struct Peer {
    /// The newest heartbeat from the peer: its `start` and its `number`.
    newest: (u64, u64),
    /// How long to wait for its next heartbeat.
    patience: Duration,
}

// END SOLUTION
/// A node. Add whatever it has to remember.
#[derive(Debug, Default)]
pub struct Detector {
    /// The nodes that it suspects.
    suspects: BTreeSet<NodeId>,
    // BEGIN SOLUTION
    /// How many times this node has started. Also on disk.
    start: u64,
    /// How many heartbeats it has sent since its last start.
    number: u64,
    /// What it knows about each of the others.
    peers: BTreeMap<NodeId, Peer>,
    // END SOLUTION
}

impl Detector {
    /// A node before it starts.
    pub fn new(_: NodeId) -> Detector {
        Detector::default()
    }
}

/// Passes every event to the function that handles it. You do not need to change this.
impl Node for Detector {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.start(ctx);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Suspects = request;
        ctx.reply(call, Response::Suspects(self.suspects.clone()));
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        self.on_heartbeat(ctx, from, message);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Beat => self.on_beat(ctx),
            Timer::Silence { peer } => self.on_silence(ctx, peer),
        }
    }
}

impl Detector {
    /// The node starts, for the first time or after a crash.
    fn start(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION get the detector going
        // STUB: let _ = ctx;
        let starts: u64 = ctx.disk().read("starts").unwrap_or_default();
        self.start = starts + 1;
        // Synced before anything is sent: if a crash took this number, the node would use it again, and late heartbeats
        // from before the crash would look like new ones.
        ctx.disk().write("starts", &self.start);
        ctx.disk().sync();
        for &peer in ctx.peers().iter() {
            let newest = (0, 0);
            let patience = PATIENCE;
            self.peers.insert(peer, Peer { newest, patience });
            // Even for a peer that was never heard from: it may have been down since before this node started.
            ctx.set_timer(patience, Timer::Silence { peer });
        }
        self.on_beat(ctx);
        // END SOLUTION
    }

    /// The next heartbeat is due.
    fn on_beat(&mut self, ctx: &mut Context<Self>) {
        // BEGIN SOLUTION let the others know that this node is alive
        // STUB: let _ = ctx;
        self.number += 1;
        let (start, number) = (self.start, self.number);
        // Suspected peers get it, too: only then can they find out that this node is alive, once it can reach them.
        ctx.broadcast(Message::Heartbeat { start, number });
        ctx.set_timer(BEAT, Timer::Beat);
        // END SOLUTION
    }

    /// A heartbeat arrives.
    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId, heartbeat: Message) {
        // BEGIN SOLUTION update what this node believes about the peer
        // STUB: let _ = (ctx, from, heartbeat);
        let Message::Heartbeat { start, number } = heartbeat;
        let Some(peer) = self.peers.get_mut(&from) else {
            return;
        };
        // Compare the start first: after a crash, the numbers start over.
        if (start, number) <= peer.newest {
            return;
        }
        peer.newest = (start, number);
        if self.suspects.remove(&from) {
            // The peer was only slow. Or it has crashed and restarted: `start` would tell, but a peer that comes and goes
            // deserves a little more patience, too.
            peer.patience = MOST_PATIENCE.min(2 * peer.patience);
        }
        let patience = peer.patience;
        // This replaces the timer that is running.
        ctx.set_timer(patience, Timer::Silence { peer: from });
        // END SOLUTION
    }

    /// This node has not heard from a peer for as long as its patience lasts.
    fn on_silence(&mut self, ctx: &mut Context<Self>, peer: NodeId) {
        // BEGIN SOLUTION draw a conclusion from the silence
        // STUB: let _ = (ctx, peer);
        ctx.note(format!("suspects {peer}"));
        self.suspects.insert(peer);
        // END SOLUTION
    }
}
