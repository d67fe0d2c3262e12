//! A node that reports what the runtime gives it, and rebuilds when a client says so. The key of a
//! `Get` names what to do.

use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;
use api::{Request, Response};

#[derive(Debug, Default)]
pub struct Database {
    is_rebuilding: bool,
}

impl Node for Database {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        ctx.disk().write("started", &true);
        ctx.disk().sync();

        let is_naive = std::env::var_os("NEVER_REBUILDS").is_some();
        self.is_rebuilding = !is_naive && ctx.disk().read("rebuilt") != Some(true);
    }

    fn is_rebuilding(&self) -> bool {
        self.is_rebuilding
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Get(key) = request else { return };
        let result = match &*key {
            "call" => format!("{call:?}").replace(|c: char| !c.is_ascii_digit(), ""),
            "now" => ctx.now().as_micros().to_string(),
            "incarnation" => ctx.incarnation().to_string(),
            // To the runtime, this is like a slow sync.
            "stall" => {
                std::thread::sleep(simulator::secs(8));
                "late".to_owned()
            }
            "finish" => {
                ctx.disk().write("rebuilt", &true);
                ctx.disk().sync();
                self.is_rebuilding = false;
                "done".to_owned()
            }
            _ => String::new(),
        };

        // As in a real design, the peers hear of the call.
        for peer in ctx.peers().iter().copied().collect::<Vec<_>>() {
            ctx.send(peer, ());
        }
        ctx.reply(call, Response::Value(Some(result)));
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}
