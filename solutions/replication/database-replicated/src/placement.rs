//! Which nodes store a key.

use simulator::{Context, NodeId};

use super::Database;

pub fn replicas(ctx: &Context<Database>) -> Vec<NodeId> {
    (0..=ctx.peers().len()).map(NodeId::new).collect()
}

pub fn majority(ctx: &Context<Database>) -> usize {
    let copies = ctx.peers().len() + 1;
    copies / 2 + 1
}
