//! The kinds of events in a trace.
//!
//! To add one, follow the compiler: it finds every view that must show it. Boards read traces, too,
//! in `book/theme/play/timeline.js`.

use std::fmt;

use serde::{Deserialize, Serialize};

/// Something that happens at one point in time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, tag = "kind", rename_all = "kebab-case")]
pub enum EventKind {
    /// The node starts for the first time.
    Start,
    /// A call reaches the node.
    Request {
        /// An index into the trace's calls.
        call: usize,
    },
    /// The node answers a call.
    Reply {
        /// An index into the trace's calls.
        call: usize,
    },
    /// The node receives a message.
    Deliver {
        /// An index into the trace's messages.
        message: usize,
    },
    /// A timer of the node fires.
    Timer {
        /// The `Debug` text of the timer.
        timer: String,
    },
    /// The node learns that a connection is broken.
    Disconnect {
        /// The name of the node at its other end.
        peer: String,
    },
    /// The node writes to its disk. A crash can lose the write until the next sync.
    Write(Write),
    /// The node syncs its disk.
    Sync,
    /// A remark on the callback or fault before it.
    Note(Note),
    /// The node crashes, and loses its memory.
    Crash {
        /// The keys whose unsynced writes are lost.
        lost: Vec<String>,
    },
    /// The node's machine is lost, with its disk.
    MachineLoss,
    /// The node restarts from its disk, or its replacement starts with an empty one.
    Restart,
    /// All faults end.
    Heal,
    /// A check fails or, at a node, its code panics.
    Violation {
        /// The message of the check or of the panic.
        text: String,
    },
}

impl EventKind {
    /// Returns whether the node goes down, with or without its disk.
    pub fn takes_down(&self) -> bool {
        matches!(self, EventKind::Crash { .. } | EventKind::MachineLoss)
    }

    /// Returns whether the node handles this event in a callback.
    pub fn begins_callback(&self) -> bool {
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "note", content = "text", rename_all = "kebab-case")]
pub enum Note {
    /// The text of `Context::note`.
    Noted(String),
    /// A line that the callback printed.
    Printed(String),
    /// How the fault breaks an assumption of the contract.
    BrokenAssumption(String),
    /// What the crash did to the unsynced writes.
    TornWrite(String),
    /// After this callback, a replacement no longer says that it is rebuilding.
    Rebuilt,
}

impl Note {
    /// Returns what stories put before its text.
    pub fn caption(&self) -> &'static str {
        match self {
            Note::Noted(_) | Note::Rebuilt => "",
            Note::Printed(_) => "printed: ",
            Note::BrokenAssumption(_) => "what if: ",
            Note::TornWrite(_) => "torn write: ",
        }
    }

    /// Returns its text.
    pub fn text(&self) -> &str {
        match self {
            Note::Noted(text)
            | Note::Printed(text)
            | Note::BrokenAssumption(text)
            | Note::TornWrite(text) => text,
            Note::Rebuilt => "the rebuild ends here",
        }
    }

    /// Returns the words that it adds to a fault, or `None` if it is about a callback.
    pub fn on_fault(&self) -> Option<String> {
        match self {
            Note::Noted(_) | Note::Printed(_) | Note::Rebuilt => None,
            Note::BrokenAssumption(words) => Some(words.clone()),
            Note::TornWrite(_) => Some(self.to_string()),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.caption(), self.text())
    }
}

/// A change to one key of a disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Write {
    /// The key, as the node's code names it.
    pub key: String,
    /// The part of the key's list that changes, or `None` if its whole value does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part: Option<ListPart>,
    /// The new JSON of the key or the part, or `None` if that is removed.
    pub value: Option<String>,
}

/// The part of a list on a disk that a write changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ListPart {
    /// The entry at this index, which an append adds.
    Entry(usize),
    /// The entries from this index on, which a truncation removes.
    Tail(usize),
}

impl Write {
    /// Returns a write of a key's whole value, or its removal.
    pub fn whole(key: &str, value: Option<String>) -> Write {
        Write {
            key: key.to_owned(),
            part: None,
            value,
        }
    }

    /// Names what it changes: `log`, `log[3]` or `log[3..]`.
    pub fn target(&self) -> String {
        let key = &self.key;
        match self.part {
            None => key.clone(),
            Some(ListPart::Entry(index)) => format!("{key}[{index}]"),
            Some(ListPart::Tail(from)) => format!("{key}[{from}..]"),
        }
    }
}
