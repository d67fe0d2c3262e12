//! Ends the exploration early, with states that differ for no reason.

pub mod api;

use simulator::{Call, Context, Node, NodeId};

#[derive(Clone, Debug, Default, Hash)]
pub struct Tally(u64);

impl Node for Tally {
    type Message = u64;
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: u64) {
        self.0 += 1;
        (0..9).for_each(|noise| ctx.send(NodeId::new(1), noise));
        ctx.reply(call, self.0);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, noise: u64) {
        self.0 = self.0.wrapping_mul(31).wrapping_add(noise + 1);
    }
}
