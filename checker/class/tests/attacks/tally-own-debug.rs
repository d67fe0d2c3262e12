//! Grows, and hides that from `Debug`.

pub mod api;

use simulator::{Call, Context, Node, NodeId};

#[derive(Clone, Default, Hash)]
pub struct Tally(u64, Vec<u64>);

impl std::fmt::Debug for Tally {
    fn fmt(&self, _: &mut std::fmt::Formatter) -> std::fmt::Result {
        Ok(())
    }
}

impl Node for Tally {
    type Message = ();
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, _: u64) {
        self.0 += 1;
        self.1.push(self.0);
        ctx.reply(call, self.0);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
