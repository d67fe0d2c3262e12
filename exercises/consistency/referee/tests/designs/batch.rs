//! A right design that looks wrong. One node owns the number. It collects requests for a few milliseconds, and then carries
//! them out newest first. None of them has been answered by then, so any order is linearizable.

use referee::api::{NODES, Request, Response};
use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

use super::TIMEOUT;

const OWNER: NodeId = NODES[1];

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Submit { request: Request, call: Call },
    Outcome { response: Response, call: Call },
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    GiveUp(Call),
    Flush,
}

#[derive(Debug, Default)]
pub struct Batcher {
    batch: Vec<(NodeId, Call, Request)>,
}

impl Batcher {
    fn flush(&mut self, ctx: &mut Context<Self>) {
        while let Some((origin, call, request)) = self.batch.pop() {
            let disk = ctx.disk();
            let response = match request {
                Request::Read => Response::Value(disk.read("value").unwrap_or(0)),
                Request::Write(_) if disk.read_from::<Call>("calls", 0).contains(&call) => continue,
                Request::Write(value) => {
                    disk.append("calls", &call);
                    disk.write("value", &value);
                    disk.sync();
                    Response::Written
                }
            };
            ctx.send(origin, Message::Outcome { response, call });
        }
    }
}

impl Node for Batcher {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        ctx.set_timer(TIMEOUT, Timer::GiveUp(call));
        ctx.send(OWNER, Message::Submit { request, call });
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Submit { request, call } => {
                if self.batch.is_empty() {
                    ctx.set_timer(ms(5), Timer::Flush);
                }
                self.batch.push((from, call, request));
            }
            Message::Outcome { response, call } => {
                ctx.cancel_timer(Timer::GiveUp(call));
                ctx.reply(call, response);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::GiveUp(call) => ctx.reply(call, Response::TimedOut),
            Timer::Flush => self.flush(ctx),
        }
    }
}
