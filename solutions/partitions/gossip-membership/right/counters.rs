//! Membership by gossip of heartbeat counters (van Renesse, Minsky and Hayden, "A gossip-style failure detection
//! service", 1998): no node pings, suspects or denies anything.
//!
//! Every node increases its own counter in every round, and sends all counters that it knows to two addresses, chosen at
//! random. A node whose counter has not grown for some time is taken off the list.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, Time, ms};

#[path = "../../../../exercises/partitions/gossip-membership/src/api.rs"]
pub mod api;

use api::{Request, Response};

/// How many times the node has started, and how far it has counted since its last start.
type Counter = (u64, u64);

/// All counters that the sender knows, each with its age in microseconds. Without the age, the last counter of a crashed
/// node would look like a sign of life to those who get it only after a partition.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message(Vec<(NodeId, Counter, u64)>);

/// How long a counter may stay the same before its node is taken off the list.
const STILL: std::time::Duration = ms(3_500);

/// A node.
#[derive(Debug, Default)]
pub struct Member {
    counters: BTreeMap<NodeId, Counter>,
    /// When each counter last grew.
    grown: BTreeMap<NodeId, Time>,
}

impl Member {
    /// The node with this id.
    pub fn new(_: NodeId) -> Member {
        Member::default()
    }
}

impl Node for Member {
    type Message = Message;
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let starts = ctx.disk().read("starts").unwrap_or(0u64) + 1;
        ctx.disk().write("starts", &starts);
        ctx.disk().sync();
        self.counters.insert(ctx.id(), (starts, 0));
        self.on_timer(ctx, ());
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: Request) {
        let now = ctx.now();
        let listed = self
            .grown
            .iter()
            .filter(|(_, grown)| now.since(**grown) < STILL);
        let list = listed.map(|(node, _)| *node).chain([ctx.id()]).collect();
        ctx.reply(call, Response::Members(list));
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, Message(counters): Message) {
        for (node, counter, age) in counters {
            if node != ctx.id()
                && self
                    .counters
                    .get(&node)
                    .is_none_or(|known| *known < counter)
            {
                self.counters.insert(node, counter);
                let grown = ctx.now().as_micros().saturating_sub(age);
                self.grown.insert(node, Time::from_micros(grown));
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, (): ()) {
        if let Some((_, count)) = self.counters.get_mut(&ctx.id()) {
            *count += 1;
        }
        let (peers, now) = (ctx.peers(), ctx.now());
        let aged = self.counters.iter().map(|(node, counter)| {
            let grown = self.grown.get(node).unwrap_or(&now);
            (*node, *counter, now.as_micros() - grown.as_micros())
        });
        let message = Message(aged.collect());
        for _ in 0..2 {
            let address = *ctx.random().pick(&peers);
            ctx.send(address, message.clone());
        }
        ctx.set_timer(ms(80), ());
    }
}
