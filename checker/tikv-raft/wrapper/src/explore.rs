//! One scenario of `raft-log` tries every order of events, for which it copies and compares nodes. Without such a scenario, a
//! node needs neither `Clone` nor `Hash`.
//!
//! `RawNode` has neither. But between two callbacks it has no work left, and with a heartbeat at every tick, all of its state that
//! matters is public.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use crate::{Server, raw_node};

impl Clone for Server {
    fn clone(&self) -> Server {
        let old = &self.node.raft;
        let mut log = old.store().clone();
        log.hard_state = old.hard_state();
        let mut node = raw_node(old.id, log);
        let new = &mut node.raft;
        new.state = old.state;
        new.leader_id = old.leader_id;
        new.election_elapsed = old.election_elapsed;
        new.set_randomized_election_timeout(old.randomized_election_timeout());
        new.read_only = old.read_only.clone();
        *new.mut_prs() = old.prs().clone();
        Server {
            node,
            machine: self.machine.clone(),
            clients: self.clients.clone(),
        }
    }
}

impl Hash for Server {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let (raft, log) = (&self.node.raft, self.node.store());
        (&self.machine, &self.clients).hash(state);
        (raft.state as u8, raft.term, raft.vote, raft.leader_id).hash(state);
        (raft.raft_log.committed, log.snapshot_index()).hash(state);
        (log.snapshot.get_metadata().term, &log.snapshot.data).hash(state);
        for entry in &log.entries {
            (entry.term, &entry.data).hash(state);
        }
        if raft.election_elapsed > 0 {
            // Before the first tick, the timeout is still the crate's own.
            (raft.election_elapsed, raft.randomized_election_timeout()).hash(state);
        }
        BTreeMap::from_iter(raft.prs().votes()).hash(state);
        for (id, peer) in BTreeMap::from_iter(raft.prs().iter()) {
            (id, peer.state as u8, peer.matched, peer.next_idx).hash(state);
            (peer.paused, peer.recent_active, peer.ins.count()).hash(state);
        }
        for round in &raft.read_only.read_index_queue {
            let read = &raft.read_only.pending_read_index[round];
            (round, BTreeSet::from_iter(&read.acks)).hash(state);
        }
    }
}
