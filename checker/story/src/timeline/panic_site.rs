//! The stack and the state of a node that panicked, in words.
//!
//! The names of functions come from the program's symbol table, so they have no line numbers, and
//! inlined functions may be missing.

use formats::trace::Trace;

use super::changes::{elide, plain};
use super::words::named;
use crate::escape::visible;

/// The maximum lengths of a stack and of a state. Only a deep recursion or hundreds of fields
/// exceed them.
const STACK: usize = 300;
const STATE: usize = 3_000;

/// The reader's functions that were running when a node panicked, if any are known.
pub fn stack_of_panic(trace: &Trace) -> Option<String> {
    let site = trace.panic_site()?;
    if site.functions.is_empty() {
        return None;
    }
    let stack = elide(&visible(&site.functions.join(" ← ")), STACK);
    Some(format!("{stack} (inlined functions may be missing)"))
}

/// The name and the fields of the node that panicked, if they are known.
pub fn state_at_panic(trace: &Trace) -> Option<String> {
    let site = trace.panic_site()?;
    if site.state.is_empty() {
        return None;
    }
    let state = elide(&plain(&site.state), STATE);
    let name = visible(trace.nodes.get(site.node)?);
    Some(format!("{name} at the panic: {}", named(trace, &state)))
}
