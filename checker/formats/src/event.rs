//! What happens in a run, as the simulator records it and as stories read it.
//!
//! These types can grow, unlike those of a [`trace`](crate::trace), and they borrow their texts
//! from it. They are exhaustive so that the compiler finds every view that must show a new event.
//!
//! To add a kind of event, give it an encoding in `released/events.rs`, and follow the compiler.

use std::fmt;

/// Something that happens at one point in time. Numbers are indexes into the lists of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind<'t> {
    /// The node starts for the first time.
    Start,
    /// A call reaches the node.
    Request { call: usize },
    /// The node answers a call.
    Reply { call: usize },
    /// The node receives a message.
    Deliver { message: usize },
    /// The timer with this `Debug` text fires.
    Timer { timer: &'t str },
    /// The node learns that its connection to the peer with this name is broken.
    Disconnect { peer: &'t str },
    /// The node writes JSON to its disk, or removes the key. See also [`DiskKey`].
    Write {
        key: &'t str,
        value: Option<&'t str>,
    },
    /// The node syncs its disk.
    Sync,
    /// A remark on the callback or fault before it.
    Note(Note<'t>),
    /// The node crashes, and loses its unsynced writes to these keys.
    Crash { lost: &'t [String] },
    /// The node's machine is lost, with its disk.
    MachineLoss,
    /// The node restarts from its disk, or its replacement starts with an empty one.
    Restart,
    /// All faults end.
    Heal,
    /// A check fails or, at a node, its code panics.
    Violation { text: &'t str },
}

impl EventKind<'_> {
    /// Returns whether the node goes down, with or without its disk.
    pub fn takes_down(self) -> bool {
        matches!(self, EventKind::Crash { .. } | EventKind::MachineLoss)
    }

    /// Returns whether the node handles this event in a callback.
    pub fn begins_callback(self) -> bool {
        matches!(
            self,
            EventKind::Start
                | EventKind::Restart
                | EventKind::Request { .. }
                | EventKind::Deliver { .. }
                | EventKind::Timer { .. }
                | EventKind::Disconnect { .. }
        )
    }
}

/// A remark on a callback or a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Note<'t> {
    /// The text of `Context::note`.
    Noted(&'t str),
    /// A line that the callback printed.
    Printed(&'t str),
    /// How the fault breaks an assumption of the contract.
    BrokenAssumption(&'t str),
    /// What the crash did to the unsynced writes.
    TornWrite(&'t str),
    /// After this callback, a replacement no longer says that it is rebuilding.
    Rebuilt,
}

impl<'t> Note<'t> {
    /// Returns what stories put before its text.
    pub fn caption(self) -> &'static str {
        match self {
            Note::Noted(_) | Note::Rebuilt => "",
            Note::Printed(_) => "printed: ",
            Note::BrokenAssumption(_) => "what if: ",
            Note::TornWrite(_) => "torn write: ",
        }
    }

    /// Returns its text.
    pub fn text(self) -> &'t str {
        match self {
            Note::Noted(text)
            | Note::Printed(text)
            | Note::BrokenAssumption(text)
            | Note::TornWrite(text) => text,
            Note::Rebuilt => "the rebuild ends here",
        }
    }

    /// Returns the words that it adds to a fault, or `None` if it is about a callback.
    pub fn on_fault(self) -> Option<String> {
        match self {
            Note::Noted(_) | Note::Printed(_) | Note::Rebuilt => None,
            Note::BrokenAssumption(words) => Some(words.to_owned()),
            Note::TornWrite(_) => Some(self.to_string()),
        }
    }
}

impl fmt::Display for Note<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.caption(), self.text())
    }
}

/// The part of a disk that a write changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskKey<'t> {
    /// The whole value of a key.
    Whole(&'t str),
    /// The entry that an append adds to a list.
    Entry { list: &'t str, index: usize },
    /// The entries that a truncation removes from a list.
    Tail { list: &'t str, from: usize },
}

impl<'t> DiskKey<'t> {
    /// Returns the key that the node's code names.
    pub fn name(self) -> &'t str {
        match self {
            DiskKey::Whole(key) => key,
            DiskKey::Entry { list, .. } | DiskKey::Tail { list, .. } => list,
        }
    }
}

/// Who makes a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientKind {
    /// A client of the plan's operations.
    Planned,
    /// The scenario's script or check.
    Check,
    /// A client that makes one call of a detour.
    Detour,
}
