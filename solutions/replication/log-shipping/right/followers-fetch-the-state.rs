//! Replication without a log: every 250 ms, each follower reports its position, and the leader answers with its number and
//! position. While messages are lost, a read can wait for seconds.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

#[path = "../../../../exercises/replication/log-shipping/src/api.rs"]
pub mod api;

use api::{Request, Response};

/// The node that takes writes.
pub const LEADER: NodeId = NodeId::new(0);

/// The number at a position: the only message.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct State {
    position: u64,
    number: u64,
}

/// A node.
#[derive(Debug, Default)]
pub struct Replica {
    state: State,
    reported: BTreeMap<NodeId, u64>,
    reads: Vec<(Call, u64)>,
}

impl Replica {
    /// The node with this id.
    pub fn new(_: NodeId) -> Replica {
        Replica::default()
    }

    fn serve(&mut self, ctx: &mut Context<Self>) {
        let State { position, number } = self.state;
        self.reads.retain(|&(call, at_least)| {
            if at_least <= position {
                ctx.reply(call, Response::Number { number, position });
            }
            at_least > position
        });
    }
}

impl Node for Replica {
    type Message = State;
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        if ctx.id() != LEADER {
            self.state = ctx.disk().read("state").unwrap_or_default();
            self.on_timer(ctx, ());
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Write(change) => {
                let position = self.state.position + 1;
                self.state = State {
                    position,
                    number: change.apply(self.state.number),
                };
                ctx.reply(call, Response::Written { position });
            }
            Request::Read { at_least } => self.reads.push((call, at_least)),
            Request::Lag { follower } => {
                let reported = self.reported.get(&follower).copied().unwrap_or(0);
                ctx.reply(call, Response::Lag(self.state.position - reported));
            }
        }
        self.serve(ctx);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, theirs: State) {
        if ctx.id() == LEADER {
            let reported = self.reported.entry(from).or_default();
            *reported = theirs.position.max(*reported);
            if theirs.position < self.state.position {
                ctx.send(from, self.state);
            }
        } else if theirs.position > self.state.position {
            self.state = theirs;
            ctx.disk().write("state", &theirs);
            ctx.disk().sync();
            self.serve(ctx);
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: ()) {
        ctx.send(LEADER, self.state);
        ctx.set_timer(ms(250), ());
    }
}
