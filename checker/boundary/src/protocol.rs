//! What the two sides send each other.
//!
//! A request has the numbers of the values that the judge has dropped, the name of a function, and
//! its arguments. The response has an [`Ending`], what the function did to each `&mut` argument, and
//! then the value that it returned.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use simulator::NodeId;
use simulator::record::Place;
use simulator::remote::DiskCall;

/// The most random numbers that one call may draw.
pub const MOST_DRAWS: u32 = 1 << 24;

/// The contents of a disk, or `None` if the process already has them.
pub type DiskUpdate = Option<BTreeMap<String, Value>>;

/// How a call ended.
#[derive(Serialize, Deserialize)]
pub enum Ending {
    Returned,
    /// The function panicked. What it had done until then follows.
    Panicked(Place),
    /// An argument or an effect could not be converted. Nothing follows.
    Failed(Place),
}

/// Something that a callback did.
#[derive(Serialize, Deserialize)]
pub enum Effect<M, R> {
    /// The message has its `Debug` text if a story will show it.
    Send(NodeId, M, Option<String>),
    /// The delay is in microseconds.
    SetTimer(u64, HeldTimer),
    CancelTimer(HeldTimer),
    /// The number is that of the call.
    Reply(u32, R),
    Note(String),
    Disk(DiskCall),
}

/// A timer's type need not be serializable, so its value stays in the node's process.
#[derive(Serialize, Deserialize)]
pub struct HeldTimer {
    pub number: u64,
    /// Equal timers have the same class.
    pub class: u64,
    pub debug: String,
}
