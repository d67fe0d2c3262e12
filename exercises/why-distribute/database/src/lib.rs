//! Your database. Add any fields, types and modules that you need.

use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Request, Response};

/// One node. The checker creates it with `Database::default()`, even after a crash.
#[derive(Debug, Default)]
pub struct Database {}

impl Node for Database {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let _ = (ctx, call, request);
        todo!("execute the request, and reply")
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Self::Message) {
        let _ = (ctx, from, message);
    }
}
