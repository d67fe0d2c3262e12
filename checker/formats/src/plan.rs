//! The faults of a run and its client requests, as data.
//!
//! A [`Plan`] is a sparse list: if you remove a fault or an operation, the others keep their meaning. Shrinking depends
//! on this, so message faults refer to the *contents* of a message ([`MessageKey`]), never to its position in a stream.
//!
//! ```
//! # use formats as simulator;
//! use simulator::plan::Plan;
//!
//! # let json = r#"{"format":1,"scenario":"writes_survive","random":7,"operations":[
//! #     {"client":0,"node":0,"at":0,"request":{"Put":2}}],"faults":[
//! #     {"fault":"crash","node":2,"at":40000,"down":null},{"fault":"pause","node":1,"start":0,"end":9000}]}"#;
//! let mut plan: Plan = serde_json::from_str(json)?;
//! // Is the crash enough by itself? Remove the pause, save the rest, and replay it.
//! plan.faults.remove(1);
//! let smaller: Plan = serde_json::from_str(&serde_json::to_string(&plan)?)?;
//! assert_eq!(smaller, plan);
//! # Ok::<(), serde_json::Error>(())
//! ```

use serde::{Deserialize, Serialize};

#[doc(inline)]
pub use crate::fault::{MessageKey, TimerKey};
use crate::{NodeId, Time};

/// The [`Plan`] format that this version reads and writes.
pub const PLAN_FORMAT: u32 = 1;

/// How a suite begins to say that a plan does not fit its scenario. Then the plan is at fault, not the suite.
#[doc(hidden)]
pub const UNFIT: &str = "the saved plan cannot be replayed: ";

/// From this many calls and faults on, the size of a plan can be why its replay goes wrong.
#[doc(hidden)]
pub const MANY_ENTRIES: usize = 10_000;

/// A run to be replayed: operations, faults, and the seed of the nodes' own random numbers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Plan {
    /// The format number, [`PLAN_FORMAT`].
    pub format: u32,
    /// The name of its scenario, which is the name of the test function.
    pub scenario: String,
    /// The seed of `Context::random`.
    pub random: u64,
    /// The same seed as text, which tools that hold numbers as doubles do not round. See [`Plan::seed`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub random_text: Option<String>,
    /// The requests of clients, ordered by time. For functions: the generated input.
    pub operations: Vec<PlannedOperation>,
    /// The faults of the run.
    pub faults: Vec<Fault>,
    /// The earliest time at which the scenario's check begins. Default: as soon as all operations have ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check_at: Option<Time>,
    /// Whether the run has five nodes instead of the usual number. See `or_five`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub five_nodes: bool,
    /// Where the run leaves its scenario, if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detour: Option<Detour>,
}

impl Plan {
    /// Returns the plan in the form for a file, which survives `jq` and JavaScript.
    pub fn for_file(&self) -> Plan {
        let random_text = Some(self.seed().to_string());
        Plan {
            random_text,
            ..self.clone()
        }
    }

    /// Says that the plan has too many entries.
    #[doc(hidden)]
    pub fn too_large(&self) -> String {
        format!(
            "the plan is too large (calls: {}, faults: {}); keep fewer than {MANY_ENTRIES} entries",
            self.operations.len(),
            self.faults.len()
        )
    }

    /// Returns `random`, as it was before a tool rounded it. If a person has changed it, the text no longer counts.
    pub fn seed(&self) -> u64 {
        let exact = self.random_text.as_ref().and_then(|text| text.parse().ok());
        exact
            .filter(|exact| *exact as f64 == self.random as f64)
            .unwrap_or(self.random)
    }
}

/// One fault.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(
    deny_unknown_fields,
    tag = "fault",
    rename_all = "kebab-case",
    rename_all_fields = "kebab-case"
)]
pub enum Fault {
    /// The message never arrives.
    Lose {
        /// The message.
        message: MessageKey,
    },
    /// The message arrives a second time, `extra` microseconds after the first.
    Duplicate {
        /// The message.
        message: MessageKey,
        /// The delay of the duplicate, in microseconds.
        extra: u64,
    },
    /// The message arrives `extra` microseconds late.
    Delay {
        /// The message.
        message: MessageKey,
        /// The delay, in microseconds.
        extra: u64,
    },
    /// The timer fires `extra` microseconds late. Timers never fire early, but a busy machine can delay them.
    Late {
        /// The timer.
        timer: TimerKey,
        /// The delay, in microseconds.
        extra: u64,
    },
    /// Messages between two groups of nodes are lost for a while.
    Partition {
        /// One group.
        from: Vec<NodeId>,
        /// The other group.
        to: Vec<NodeId>,
        /// Whether only messages from `from` to `to` are lost.
        one_way: bool,
        /// When the partition begins.
        start: Time,
        /// When the partition heals.
        end: Time,
    },
    /// The node loses its memory. It restarts from its disk `down` microseconds later.
    Crash {
        /// The node.
        node: NodeId,
        /// The time of the crash.
        at: Time,
        /// How long the node stays down, in microseconds. `None` if it never restarts.
        down: Option<u64>,
        /// If set, the node crashes in the middle of a callback, at one of its syncs: number `sync` from `at` on, if it
        /// gets that far within `down`. Everything that the callback did before the crash has happened, and nothing
        /// after it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        sync: Option<u32>,
    },
    /// The crash at this time loses all unsynced writes.
    LoseUnsynced {
        /// The node.
        node: NodeId,
        /// The time of the crash.
        at: Time,
    },
    /// The node is paused: whatever should reach it during the pause reaches it at the end.
    Pause {
        /// The node.
        node: NodeId,
        /// When the pause begins.
        start: Time,
        /// When the pause ends.
        end: Time,
        /// Whether the node handles its timers and client requests first when it resumes, before the messages that
        /// arrived during the pause. Otherwise it handles everything in the original order.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        messages_last: bool,
    },
    /// The node's clock is wrong for the whole run.
    Skew {
        /// The node.
        node: NodeId,
        /// How far the clock is ahead, in microseconds; negative if it is behind.
        offset: i64,
        /// How much too fast the clock runs, in parts per million; negative if it is too slow.
        drift: i32,
    },
    /// The node lies for the rest of the run: two copies of it run under its id, and get different requests. Both hear
    /// what is sent to the node. A later `Lie` of the same node changes who hears them.
    Lie {
        /// The node.
        node: NodeId,
        /// When the lie begins.
        at: Time,
        /// The nodes that hear the first copy.
        first: Vec<NodeId>,
        /// The nodes that hear the second copy. To a node in neither list, the liar is silent.
        second: Vec<NodeId>,
    },
}

/// The part of a run that is not its scenario's. The plan's faults take effect only here. So do its operations with the
/// client [`SCRIPT`](crate::trace::SCRIPT), each of which stands for a client of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Detour {
    /// The last moment of the scenario. Its check goes no further.
    pub at: Time,
    /// When the faults that the check has caused end.
    pub mended: Time,
    /// When all faults end, and the last check begins.
    pub until: Time,
    /// Mixed into the random numbers of the last check.
    pub random: u32,
}

/// A request that a client will send.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct PlannedOperation {
    /// The number of the client. A client waits for an answer before it sends its next request.
    pub client: usize,
    /// The node that receives the request.
    pub node: NodeId,
    /// The earliest time at which the client sends the request.
    pub at: Time,
    /// The request, as JSON.
    pub request: serde_json::Value,
}
