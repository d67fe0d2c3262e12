//! Causal broadcast: every node hears everything that is said, and none hears an answer before its question.
//!
//! Three nodes hold a conversation. What a client says at one node travels to the others in messages, and some messages
//! take longer than others. So an answer can arrive before its question.
//!
//! This exercise builds on `primary-backup` and on `vector-clocks`.
//!
//! SOLUTION: This is CBCAST by K. Birman, A. Schiper and P. Stephenson, "Lightweight causal and atomic group multicast",
//! SOLUTION: 1991. Messages carry a vector clock that counts only the lines that were said. Unlike in `vector-clocks`,
//! SOLUTION: hearing is not an event, and that makes gaps visible. If the clock says that two lines from n0 come before this
//! SOLUTION: one, there are exactly two such lines, and a node that has heard only one of them waits for the other.

// BEGIN SOLUTION
use std::collections::{BTreeMap, BTreeSet};
// END SOLUTION
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/consistency/causal-broadcast/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: use api::{Line, Request, Response};
use api::{Line, NODES, Request, Response};
// END SOLUTION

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
    // BEGIN SOLUTION
    // STUB: // What else does a node need to see whether it is missing a line that this one comes after?
    /// How many lines of each node the speaker had heard when this line was said.
    pub after: Counts,
    // END SOLUTION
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

// BEGIN SOLUTION
/// A number of lines for each node. The lines of one node are heard in order, so the number also says which lines: the first
/// ones.
type Counts = [u64; NODES];

/// A line of this node that some nodes might not have.
#[derive(Debug)]
struct Unacknowledged {
    post: Post,
    missing: BTreeSet<NodeId>,
}

// END SOLUTION
/// A node. Add whatever it has to remember. It does not crash, so it can keep everything in memory.
#[derive(Debug, Default)]
pub struct Member {
    /// The lines that this node has heard, in order.
    heard: Vec<Line>,
    // BEGIN SOLUTION
    /// How many lines of each node are in that list: what this node knows, as a vector clock.
    counts: Counts,
    /// Lines that arrived too early, by speaker and number. This is a map, not a list, so that each line waits only once.
    early: BTreeMap<(NodeId, u64), Post>,
    /// This node's own lines that some node has not acknowledged, by number.
    unacknowledged: BTreeMap<u64, Unacknowledged>,
    // END SOLUTION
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
        // BEGIN SOLUTION make sure that every node hears the line
        // STUB: let _ = (ctx, text);
        let speaker = ctx.id();
        // Copied now and never updated: this line does not come after anything heard later, even if it is sent again.
        let after = self.counts;
        let number = after[speaker.index()] + 1;
        self.hear(speaker, text.clone());
        let unacknowledged = Unacknowledged {
            post: Post {
                text,
                number,
                after,
            },
            missing: ctx.peers().iter().copied().collect(),
        };
        self.unacknowledged.insert(number, unacknowledged);
        self.send_posts(ctx, number);
        // END SOLUTION
    }

    /// A line arrives.
    fn on_post(&mut self, ctx: &mut Context<Self>, speaker: NodeId, post: Post) {
        // BEGIN SOLUTION hear the line once, and after its causes
        // STUB: let _ = (ctx, speaker, post);
        // Acknowledge even a line that is too early: it waits in memory from now on, so it need not be sent again. And
        // acknowledge a line that was heard before: the first acknowledgment might have been lost.
        let number = post.number;
        ctx.send(speaker, Message::Have { number });
        if number > self.counts[speaker.index()] {
            self.early.insert((speaker, number), post);
            self.hear_what_is_ready();
        }
        // END SOLUTION
    }

    /// Another node acknowledges a line of this node.
    fn on_have(&mut self, ctx: &mut Context<Self>, from: NodeId, number: u64) {
        // BEGIN SOLUTION take the acknowledgment into account
        // STUB: let _ = (ctx, from, number);
        if let Some(line) = self.unacknowledged.get_mut(&number) {
            line.missing.remove(&from);
            if line.missing.is_empty() {
                self.unacknowledged.remove(&number);
                ctx.cancel_timer(Timer::PostAgain { number });
            }
        }
        // END SOLUTION
    }

    /// Some node has not acknowledged this line in time.
    fn on_post_again(&mut self, ctx: &mut Context<Self>, number: u64) {
        // BEGIN SOLUTION make sure that the line gets through
        // STUB: let _ = (ctx, number);
        self.send_posts(ctx, number);
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Sends a line to the nodes that have not acknowledged it, for the first time or again.
    fn send_posts(&self, ctx: &mut Context<Self>, number: u64) {
        if let Some(Unacknowledged { post, missing }) = self.unacknowledged.get(&number) {
            for &peer in missing {
                ctx.send(peer, Message::Post(post.clone()));
            }
            ctx.set_timer(PATIENCE, Timer::PostAgain { number });
        }
    }

    /// Hears the early lines that no longer have to wait.
    fn hear_what_is_ready(&mut self) {
        // Start again from the beginning after each line: another one might have been waiting for it.
        while let Some(((speaker, _), post)) = self.take_ready() {
            self.hear(speaker, post.text);
        }
    }

    /// Takes out an early line that can be heard now.
    fn take_ready(&mut self) -> Option<((NodeId, u64), Post)> {
        let ready = |post: &Post| {
            let mut both = post.after.iter().zip(&self.counts);
            // A line also comes after its speaker's own earlier lines, so this keeps their order as well.
            both.all(|(before_it, here)| before_it <= here)
        };
        let key = *self.early.iter().find(|(_, post)| ready(post))?.0;
        self.early.remove_entry(&key)
    }

    /// Puts a line at the end of the list of heard lines.
    fn hear(&mut self, speaker: NodeId, text: String) {
        self.counts[speaker.index()] += 1;
        self.heard.push(Line { speaker, text });
    }
    // END SOLUTION
}
