//! No vector clocks, and no line waits. Every 150 ms, a speaker sends the part of its whole list that a peer has not
//! acknowledged, up to its own last line.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/consistency/causal-broadcast/src/api.rs"]
pub mod api;

use api::{Line, NODES, Request, Response};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    History(usize, Vec<(usize, Line)>),
    Have(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Flush,
}

#[derive(Debug, Default)]
pub struct Member {
    list: Vec<(usize, Line)>,
    seen: BTreeSet<(NodeId, usize)>,
    end: usize,
    acked: [usize; NODES],
    armed: bool,
}

impl Member {
    pub fn new(_: NodeId) -> Self {
        Self::default()
    }

    fn arm(&mut self, ctx: &mut Context<Self>) {
        if !self.armed {
            self.armed = true;
            ctx.set_timer(ms(150), Timer::Flush);
        }
    }

    fn hear(&mut self, id: usize, line: Line) {
        if self.seen.insert((line.speaker, id)) {
            self.list.push((id, line));
        }
    }
}

impl Node for Member {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Say(text) => {
                self.hear(
                    self.list.len(),
                    Line {
                        speaker: ctx.id(),
                        text,
                    },
                );
                self.end = self.list.len();
                self.arm(ctx);
                ctx.reply(call, Response::Said);
            }
            Request::Heard => ctx.reply(
                call,
                Response::Heard(self.list.iter().map(|entry| entry.1.clone()).collect()),
            ),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::History(end, lines) => {
                for (id, line) in lines {
                    self.hear(id, line);
                }
                ctx.send(from, Message::Have(end));
            }
            Message::Have(count) => self.acked[from.index()] = self.acked[from.index()].max(count),
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Timer) {
        self.armed = false;
        for peer in 0..NODES {
            let start = self.acked[peer];
            if peer != ctx.id().index() && start < self.end {
                let end = self.end;
                let lines = self.list[start..end].to_vec();
                ctx.send(NodeId::new(peer), Message::History(end, lines));
                self.arm(ctx);
            }
        }
    }
}
