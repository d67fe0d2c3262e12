//! The state machine: what the committed entries have led to. Entries and snapshots are JSON.

use std::collections::BTreeMap;

use raft::eraftpb::Snapshot;
use serde::{Deserialize, Serialize};

use crate::api::{Command, CommandId, Response, Store};

#[derive(Clone, Default, Hash, Serialize, Deserialize)]
pub struct Machine {
    pub store: Store,
    /// The number of each session's last command, and its answer.
    sessions: BTreeMap<u64, (u64, Option<String>)>,
}

/// The data of the entry for a command.
pub fn entry(id: Option<CommandId>, command: Command) -> Vec<u8> {
    serde_json::to_vec(&(id, command)).expect("a command is JSON")
}

impl Machine {
    pub fn apply(&mut self, entry: &[u8]) -> Response {
        let (id, command) = serde_json::from_slice(entry).expect("`entry` wrote it");
        let Some(CommandId { session, number }) = id else {
            return Response::Value(self.store.carry_out(command));
        };
        match self.sessions.get(&session) {
            Some((last, _)) if number < *last => Response::Outdated,
            Some((last, answer)) if number == *last => Response::Value(answer.clone()),
            _ => {
                let answer = self.store.carry_out(command);
                self.sessions.insert(session, (number, answer.clone()));
                Response::Value(answer)
            }
        }
    }

    pub fn snapshot(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("a machine is JSON")
    }

    pub fn restore(snapshot: &Snapshot) -> Machine {
        match snapshot.is_empty() {
            true => Machine::default(),
            false => serde_json::from_slice(&snapshot.data).expect("`snapshot` wrote it"),
        }
    }
}
