//! Grows, in memory that is not freed with the node.

pub mod api;

use simulator::{Call, Context, Node, NodeId};

#[derive(Clone, Debug, Default, Hash)]
pub struct Tally(u64, std::mem::ManuallyDrop<Vec<u64>>);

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
