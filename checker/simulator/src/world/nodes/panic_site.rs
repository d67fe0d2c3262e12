//! What the story of a panic says about the node that raised it.

use formats::trace::PanicSite;

use super::Nodes;
use crate::basics::outline::outline;
use crate::basics::panics::catch;
use crate::basics::stack;

impl Nodes {
    /// Returns the stack and the state of the node whose callback has panicked, if stacks are being
    /// recorded.
    pub fn panic_site(&self) -> Option<PanicSite> {
        // A board records no stacks, so this keeps the rest out of the book's modules.
        if cfg!(target_family = "wasm") {
            return None;
        }

        let (node, _) = self.inside?;
        let functions = stack::take()?;
        let actor = self[node].actor.as_ref()?;

        // A custom `Debug` may rely on the very invariant that the callback has broken.
        let state = catch(|| actor.debug()).unwrap_or_default();
        Some(PanicSite {
            node: node.index(),
            functions,
            state: outline(&state),
        })
    }
}
