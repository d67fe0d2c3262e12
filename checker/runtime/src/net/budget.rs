//! The memory that all clients of a server can hold: their input, their commands, their
//! transactions and their replies.
//!
//! | in use | a connection that holds more than [`SMALL`] |
//! |---|---|
//! | under a half | reads whatever arrives, up to [`READ_AHEAD`] |
//! | a half | reads only to finish a command, and loses what it has held for [`STALL_TIME`] |
//! | three quarters | waits, unless it has already reserved room for its command |
//! | all | gets an error in place of a large reply |
//!
//! Peers and small commands need nothing from the budget.

use std::time::Duration;

use super::deadline::START_DEADLINE;
use super::decoder::{LARGEST_COMMAND, LARGEST_WORD};

const BUDGET: usize = 128 << 20;
/// Any connection can hold this much input, and this much output.
pub const SMALL: usize = 16 << 10;
/// What one command can take while it arrives. A buffer can have twice the size of its contents.
pub const COMMAND_ROOM: usize = LARGEST_COMMAND + 2 * LARGEST_WORD;
/// Some clients send a whole pipeline before they read, and would send it again if that stalled.
/// Even at twice this size, one connection leaves the budget ample for the others.
pub const READ_AHEAD: usize = 30 << 20;
pub const STALL_TIME: Duration = START_DEADLINE;

pub const NO_ROOM_FOR_COMMAND: &str = "OOM the node is short of memory for its clients, and this \
    command was large and slow to arrive; it had no effect";
pub const NO_ROOM_FOR_READ: &str =
    "OOM the node's other clients hold the memory that this reply needs; the command had no effect";
pub const NO_ROOM_FOR_WRITE: &str = "UNKNOWN the node's other clients hold the memory that this \
    reply needs; the command may have taken effect";

#[derive(Clone, Copy, Default)]
pub struct Budget {
    used: usize,
}

impl Budget {
    pub fn with_used(used: usize) -> Budget {
        Budget { used }
    }

    /// Notes that a connection's memory has changed.
    pub fn update(&mut self, before: usize, after: usize) {
        self.used = (self.used + after).saturating_sub(before);
    }

    pub fn is_ample(self) -> bool {
        self.used < BUDGET / 2
    }

    /// Without reservations, unfinished commands could fill the budget, and none would ever finish.
    pub fn has_room_for_command(self) -> bool {
        self.used + COMMAND_ROOM <= BUDGET / 4 * 3
    }

    pub fn has_room_for_reply(self, bytes: usize) -> bool {
        bytes <= SMALL || self.used + bytes <= BUDGET
    }
}
