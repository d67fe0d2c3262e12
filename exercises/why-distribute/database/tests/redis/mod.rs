//! The Redis commands and the storm, which the `live.rs` of all milestones share. They fit any design.

mod command;
mod connection;
mod measurement;
mod milestone;
mod parse;
mod storm;
mod suite;
mod token;
mod transaction;
mod unsupported;

use live::{BeforeSending, Calls, Contract, Dialog, Objection, Reply, Then};
use simulator::{NodeId, Random};

use self::connection::Connection;
use self::milestone::{
    REPLACEMENT, REPLICATION, SESSIONS, SHARDING, STALE_READS, TRANSACTIONS, UPDATES,
};
use crate::exercise::Database;
use crate::exercise::api::{Request, Response};

/// A cluster of this size, with the commands of this milestone.
pub struct Cluster<const MILESTONE: u8, const NODES: usize>;

impl<const MILESTONE: u8, const NODES: usize> Contract for Cluster<MILESTONE, NODES> {
    type Node = Database;

    const NODES: usize = NODES;
    const SIZES: &[usize] = if MILESTONE < SHARDING {
        &[1, 3]
    } else {
        &[1, 3, 9]
    };
    const COMMANDS: &[&str] = parse::USAGES;
    const EXAMPLES: &[&str] = match MILESTONE {
        ..STALE_READS => &["SET x 5", "GET x", "DELETE x"],
        STALE_READS => &["SET x 5", "GET x", "GETSTALE x", "DELETE x"],
        SESSIONS => &["SET x 5", "GET x", "SESSIONSET x 6", "SESSIONGET x [token]"],
        UPDATES => &["SET x 5", "GET x", "INCR x", "SET x 7 IFEQ 6", "SETNX y 1"],
        TRANSACTIONS.. => &[
            "SET x 5",
            "GET x",
            "MSET x 1 y 2",
            "MGET x y",
            "WATCH x",
            "MULTI",
            "EXEC",
        ],
    };
    const READS: &[&str] = &["EXISTS", "GETSTALE", "SESSIONGET", "MGET", "WATCH"];
    const TOLERATED_FAILURES: Option<usize> = Some(if MILESTONE < REPLICATION { 0 } else { 1 });
    const TIMEOUT_NOTE: Option<&str> = Some(match MILESTONE {
        ..REPLICATION => {
            "in this milestone, a call may wait while any node is down, paused or cut off"
        }
        REPLICATION..SESSIONS => {
            "a call may wait while its node, or any two nodes, are down, paused or cut off"
        }
        SESSIONS.. => {
            "a call may wait while its node, or any two nodes, are down, paused or cut off; \
            a read may also wait for its token's value"
        }
    });

    const REPLACEABLE: bool = MILESTONE >= REPLACEMENT;
    // The requests and the placement stay the same, so the data can, too.
    const CONTINUES: Option<&str> = if MILESTONE >= REPLACEMENT {
        Some("database-transactions")
    } else {
        None
    };

    const PROMISE: &str = storm::promise(MILESTONE);
    const JUDGE_ASSERTS: bool = MILESTONE >= STALE_READS;
    const BEFORE_SENDING: Option<BeforeSending<Self>> = if MILESTONE >= SESSIONS {
        Some(suite::clients::follow_the_rules)
    } else {
        None
    };

    fn node(_: NodeId) -> Database {
        Database::default()
    }

    fn dialog() -> Option<Box<dyn Dialog<Request, Response>>> {
        Some(Box::new(Connection::new(MILESTONE)))
    }

    // The dialog takes the commands of clients. This is the read by which a storm sees that the nodes have recovered.
    fn command(_: NodeId, words: &[&str]) -> Option<Then<Request>> {
        match *words {
            ["GET", key] => Some(Then::Ask(Request::Get(key.into()))),
            _ => None,
        }
    }

    // No response is a refusal, so a storm counts each as a success.
    fn response(_: &str, response: Response) -> Then<Request> {
        Then::Reply(match response {
            Response::Value(value) => Reply::Text(value),
            _ => Reply::Ok,
        })
    }

    fn once(client: u64, number: u64, request: &Request) -> Option<Request> {
        let mut request = request.clone();
        match &mut request {
            Request::Get(_) | Request::GetStale(_) | Request::SessionRead(..) => {}
            Request::Put(..) | Request::Delete(_) | Request::SessionWrite(..) => return None,
            Request::Swap(id, ..) | Request::Increment(id, ..) | Request::Transaction(id, _) => {
                *id = (client, number);
            }
        }
        Some(request)
    }

    fn is_stale_read(request: &Request) -> bool {
        matches!(request, Request::GetStale(_) | Request::SessionRead(..))
    }

    fn write_request(random: &mut Random, number: u64) -> Option<Request> {
        Some(storm::write(MILESTONE, random, number))
    }

    fn read_request(random: &mut Random) -> Option<Request> {
        Some(storm::read(MILESTONE, random))
    }

    fn judge(calls: &Calls<Self>) -> Result<(), Objection> {
        if Self::JUDGE_ASSERTS {
            storm::judge_like_the_suite(calls)
        } else {
            storm::judge_as_a_map(calls)
        }
    }
}
