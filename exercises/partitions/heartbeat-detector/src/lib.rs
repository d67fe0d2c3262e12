//! A failure detector with heartbeats: every node regularly tells the others that it is alive, and suspects those that
//! it has not heard from for some time.
//!
//! How long is "some time"? Nobody knows how late a message can be, so any choice will be wrong someday. The detector
//! of Chandra and Toueg (1996) starts with a guess, and waits longer for a peer whenever that peer proves the guess
//! wrong.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// The time between two heartbeats of a node.
pub const BEAT: Duration = Duration::from_millis(100);

/// How long a node waits for a peer that it has never suspected. Change it as you like.
pub const PATIENCE: Duration = Duration::from_millis(400);

/// What nodes send each other. Change it as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// I am alive.
    Heartbeat {},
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

/// A node. Add whatever it has to remember.
#[derive(Debug, Default)]
pub struct Detector {
    /// The nodes that it suspects.
    suspects: BTreeSet<NodeId>,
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
        let _ = ctx;
        todo!("get the detector going")
    }

    /// The next heartbeat is due.
    fn on_beat(&mut self, ctx: &mut Context<Self>) {
        let _ = ctx;
        todo!("let the others know that this node is alive")
    }

    /// A heartbeat arrives.
    fn on_heartbeat(&mut self, ctx: &mut Context<Self>, from: NodeId, heartbeat: Message) {
        let _ = (ctx, from, heartbeat);
        todo!("update what this node believes about the peer")
    }

    /// This node has not heard from a peer for as long as its patience lasts.
    fn on_silence(&mut self, ctx: &mut Context<Self>, peer: NodeId) {
        let _ = (ctx, peer);
        todo!("draw a conclusion from the silence")
    }
}
