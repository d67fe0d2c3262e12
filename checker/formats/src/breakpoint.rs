//! How the checker asks a suite to stop in a debugger.

use crate::Time;

/// Holds a count, a colon and a [`callback_key`]. The suite grades nothing. It runs its plan once, and calls [`FUNCTION`] before
/// and after the callback that is the count's match of that key. Each peek that the story shows follows after another colon, and
/// no other peek counts as a match.
pub const BREAKPOINT_VARIABLE: &str = "FAULTLINE_BREAKPOINT";

/// The name of an empty function in the simulator, on which the debugger sets a breakpoint.
pub const FUNCTION: &str = "around_selected_callback";

/// Identifies the calls of a node's method at one time. It has no characters that a debugger's script would have to quote.
pub fn callback_key(node: &str, method: &str, at: Time) -> String {
    format!(
        "{method}-{:x}-{}",
        crate::hash::fnv(node.as_bytes()),
        at.as_micros()
    )
}
