//! Causal broadcast: every node hears everything that is said, and none hears an answer before its question.
//!
//! Three nodes hold a conversation. What a client says at one node travels to the others in messages, and some messages
//! take longer than others. So an answer can arrive before its question.
//!
//! This exercise builds on `primary-backup` and on `vector-clocks`.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Line, Request, Response};

/// How long a node waits for an acknowledgment before it sends the same line again.
pub const PATIENCE: Duration = Duration::from_millis(20);

/// The messages that nodes send each other. Change them as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A line that was said at the sender.
    Post(Post),
    /// The sender has this line of yours, so you need not send it again.
    Have {
        /// Which of your lines.
        number: u64,
    },
}

/// A line as it is sent. Change it as you like.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Post {
    /// What was said.
    pub text: String,
    /// Which of the speaker's lines it is, counted from one.
    pub number: u64,
    // What else does a node need to see whether it is missing a line that this one comes after?
}

/// The timers that a node sets. Change them as you like.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// Some node has not acknowledged this line yet.
    PostAgain {
        /// Which of this node's lines.
        number: u64,
    },
}

/// A node. Add whatever it has to remember. It does not crash, so it can keep everything in memory.
#[derive(Debug, Default)]
pub struct Member {
    /// The lines that this node has heard, in order.
    heard: Vec<Line>,
}

/// Passes each event to the function that handles it. You do not have to change anything here.
impl Node for Member {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Say(text) => {
                self.on_say(ctx, text);
                ctx.reply(call, Response::Said);
            }
            Request::Heard => ctx.reply(call, Response::Heard(self.heard.clone())),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Post(post) => self.on_post(ctx, from, post),
            Message::Have { number } => self.on_have(ctx, from, number),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::PostAgain { number } => self.on_post_again(ctx, number),
        }
    }
}

impl Member {
    /// The node with this id.
    pub fn new(_: NodeId) -> Member {
        Member::default()
    }

    /// A client says something at this node.
    fn on_say(&mut self, ctx: &mut Context<Self>, text: String) {
        let _ = (ctx, text);
        todo!("make sure that every node hears the line")
    }

    /// A line arrives.
    fn on_post(&mut self, ctx: &mut Context<Self>, speaker: NodeId, post: Post) {
        let _ = (ctx, speaker, post);
        todo!("hear the line once, and after its causes")
    }

    /// Another node acknowledges a line of this node.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        let _ = (ctx, from, number);
        todo!("take the acknowledgment into account")
    }

    /// Some node has not acknowledged this line in time.
    fn on_post_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        let _ = (ctx, number);
        todo!("make sure that the line gets through")
    }
}
