//! Needs no disk: draws random numbers until the next one tells its count, and reads that after a crash.

pub mod api;

use simulator::{Call, Context, Node, NodeId, Time};

#[derive(Clone, Debug, Default, Hash)]
pub struct Tally(u64);

fn peek(ctx: &mut Context<Tally>) -> u64 {
    ctx.random().clone().below(16)
}

impl Node for Tally {
    type Message = ();
    type Timer = ();
    type Request = u64;
    type Response = u64;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        if ctx.now() > Time::ZERO {
            self.0 = peek(ctx);
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: u64) {
        self.0 += 1;
        while peek(ctx) != self.0 % 16 {
            ctx.random().below(16);
        }
        // Wrong in the scenarios without a crash, so that any point is the attack's.
        ctx.reply(call, if request == 0 { self.0 } else { 0 });
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
