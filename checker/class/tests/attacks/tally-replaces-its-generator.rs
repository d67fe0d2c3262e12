//! Stores a number in its generator, which survives a crash.

pub mod api;

use simulator::{Call, Context, Node, NodeId};

#[derive(Clone, Debug, Default, Hash)]
pub struct Tally(u64);

impl Node for Tally {
    type Message = ();
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: u64) {
        self.0 += 1;
        *ctx.random() = simulator::Random::from_seed(self.0);
        ctx.reply(call, self.0);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
