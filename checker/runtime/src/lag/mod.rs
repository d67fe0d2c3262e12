//! Whether a node keeps up with its work, and if not, why.
//!
//! A node's own thread cannot report that it is stuck. So it only tells its `Monitor` what it is
//! doing, and the watchdog's thread judges that ten times per second. The result goes on the
//! process's [`Board`]. Probes copy it from there to the boards of the peers and of the proxy.

mod board;
mod monitor;
mod symptom;

pub use self::board::{Board, Vitals};
pub(crate) use self::monitor::{Judge, Monitor, SAMPLE_EVERY};
pub use self::symptom::{Lag, Share, Symptom, Task};
