//! The registers that your scenario judges. They never retry, and never forget a call: real ones would do both.

pub mod batch;
pub mod chain;

use std::time::Duration;

use simulator::ms;

/// How long a node waits for the others before it gives up on a call.
const TIMEOUT: Duration = ms(100);
