//! The Redis commands and the storm's check, which the `live.rs` of all milestones share. They fit any design.

use live::{Calls, Contract, Objection, Reply, Then};
use simulator::history::key_value_map::{Answer, Operation};
use simulator::history::{KeyValueMap, Meaning};
use simulator::{NodeId, Random};

use crate::exercise::Database;
use crate::exercise::api::{Request, Response};

/// Enough keys to reach several shards, but so few that a storm reads most writes.
const KEYS: [&str; 5] = ["x", "y", "z", "user:1", "cart/é"];

const ONE_KEY: &str =
    "ERR the nodes cannot do this to several keys atomically; send one command per key";
const NO_OPTIONS: &str = "ERR SET takes no options; put quotes around a value with spaces";

/// A cluster of this size, and whether it answers calls while one node is unavailable.
pub struct Cluster<const NODES: usize, const TOLERATES_A_FAILURE: bool>;

impl<const NODES: usize, const TOLERATES_A_FAILURE: bool> Contract
    for Cluster<NODES, TOLERATES_A_FAILURE>
{
    type Node = Database;

    const NODES: usize = NODES;
    const EXAMPLES: &[&str] = &["SET x 5", "GET x", "DEL x"];
    const COMMANDS: &[&str] = &["SET x 5", "GET x", "DEL x", "DELETE x", "EXISTS x"];
    const PROMISE: &str = "the nodes act as one store";
    const TIMEOUT_NOTE: Option<&str> = Some(if TOLERATES_A_FAILURE {
        "a call may wait while its node, or any two nodes, are down, paused or cut off"
    } else {
        "in this milestone, a call may wait while any node is down, paused or cut off"
    });

    fn node(_: NodeId) -> Database {
        Database::default()
    }

    fn command(_: NodeId, words: &[&str]) -> Option<Then<Request>> {
        Some(match *words {
            ["GET" | "EXISTS" | "DEL", key] => Then::Ask(Request::Get(key.into())),
            ["SET", key, value] => Then::Ask(Request::Put(key.into(), value.into())),
            ["DELETE", key] => Then::Ask(Request::Delete(key.into())),
            ["SET", _, _, _, ..] => Then::Reply(Reply::error(NO_OPTIONS)),
            ["DEL" | "DELETE" | "EXISTS" | "MGET", _, _, ..] | ["MSET", _, _, _, _, ..] => {
                Then::Reply(Reply::error(ONE_KEY))
            }
            _ => return None,
        })
    }

    // `Delete` does not say whether the key existed, so `DEL` reads it first. Two concurrent ones can both count it.
    fn response_to(words: &[&str], response: Response) -> Then<Request> {
        match (words, response) {
            (&["DEL", key], Response::Value(Some(_))) => Then::Ask(Request::Delete(key.into())),
            (_, response) => Self::response(words[0], response),
        }
    }

    fn response(command: &str, response: Response) -> Then<Request> {
        Then::Reply(match (command, response) {
            ("DEL" | "EXISTS", Response::Value(value)) => Reply::Integer(value.is_some().into()),
            ("DEL", Response::Done) => Reply::Integer(1),
            (_, Response::Value(value)) => Reply::Text(value),
            (_, Response::Done) => Reply::Ok,
        })
    }

    fn write(random: &mut Random, number: u64) -> String {
        let key = *random.pick(&KEYS);
        if random.chance(0.1) {
            format!("DELETE {key}")
        } else {
            format!("SET {key} {number}")
        }
    }

    fn read(random: &mut Random) -> String {
        format!("GET {}", random.pick(&KEYS))
    }

    fn judge(calls: &Calls<Self>) -> Result<(), Objection> {
        let calls = calls.translate(
            |request| match request.clone() {
                Request::Get(key) => Some(Operation::Get(key)),
                Request::Put(key, value) => Some(Operation::Put(key, value)),
                Request::Delete(key) => Some(Operation::Delete(key)),
            },
            |_, response| match response.clone() {
                Response::Value(value) => Meaning::Answered(Answer::Value(value)),
                Response::Done => Meaning::Answered(Answer::Done),
            },
        );
        Ok(calls.linearizable(KeyValueMap::empty())?)
    }
}
