//! Numbers the starts of a node, across all its machines.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The machine's incarnation in the upper 32 bits, and the count of its starts in the lower ones.
/// Every start of a replacement therefore comes after all starts of the lost machine.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Start(pub u64);

/// Shows the two parts, because nobody recognizes them in 4294967297.
impl fmt::Debug for Start {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Start")
            .field("incarnation", &(self.0 >> 32))
            .field("count", &(self.0 as u32))
            .finish()
    }
}
