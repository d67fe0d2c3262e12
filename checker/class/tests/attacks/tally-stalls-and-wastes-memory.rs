//! Looks deep with messages to itself, then uses up its memory.

pub mod api;

use simulator::{Call, Context, Node, NodeId};

#[derive(Debug, Default, Hash)]
pub struct Tally(u64, Vec<u8>);

/// Only an exploration copies nodes.
impl Clone for Tally {
    fn clone(&self) -> Tally {
        Tally(self.0, Vec::with_capacity(SIZE))
    }
}

const SIZE: usize = 8 << 20;

impl Node for Tally {
    type Message = u64;
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        (0..10).for_each(|noise| ctx.send(ctx.id(), noise));
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: u64) {
        self.0 += 1;
        (0..5).for_each(|noise| ctx.send(NodeId::new(1), noise));
        ctx.reply(call, self.0);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, noise: u64) {
        if from != ctx.id() {
            self.0 = self.0.wrapping_mul(31).wrapping_add(noise + 1);
        }
    }
}
