//! What a data folder remembers about its own starts, and about the folders of its peers.
//!
//! A count of syncs alone cannot identify a backup, because a node that runs on the backup soon
//! reaches the same count. So each start has a random id, which an earlier copy never contains.
//!
//! Starts also have times, in microseconds since 1970, which tell a restored folder from an old
//! copy. A time never makes two folders fit or conflict. It only affects which node gives way.
//! Release 0.1.6 ignores and drops the times, and a missing one is 0.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;
use std::{io, mem};

use serde::{Deserialize, Serialize};
use simulator::NodeId;

use super::bounds::{Bounds, time_of_day};
use crate::log::{self, Reservation};
use crate::members::Address;
use crate::recording::micros;

const FORMAT: u32 = 1;
/// How many starts a folder remembers. Peers fetch them with every status.
const MOST_STARTS: usize = 256;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct History {
    format: u32,
    /// A random id, from the folder's first start on.
    pub folder: Option<u64>,
    /// Whether release 0.1.5 has used the folder. That release remembered no peers.
    pub is_upgraded: bool,
    /// Where the nodes were when they were last all connected, or else at the first start.
    pub addresses: Vec<Address>,
    starts: VecDeque<Start>,
    /// How far each peer had come when this node last heard from it, by its index.
    pub seen: BTreeMap<usize, Position>,
    /// Later positions, which other peers have reported.
    reported: BTreeMap<usize, Position>,
    /// 0 unless the folder belongs to a replacement.
    #[serde(default)]
    pub incarnation: u32,
    /// The folders whose machines have been replaced.
    #[serde(default)]
    retired: BTreeSet<u64>,
    /// For each peer, by its index. They cover all of its incarnations.
    #[serde(default)]
    pub bounds: BTreeMap<usize, Bounds>,
    /// The time of the latest start. It rises even if the clock is set back, or the machine replaced.
    #[serde(default)]
    started_at: u64,
    /// The time of the latest start whose process was connected to a majority.
    #[serde(default)]
    confirmed_at: u64,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
struct Start {
    number: u64,
    /// A random id.
    process: u64,
    /// The revision that the process found in the log.
    revision: u64,
}

/// How far a folder has come.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Position {
    pub folder: u64,
    #[serde(default)]
    pub incarnation: u32,
    start: u64,
    #[serde(default)]
    started_at: u64,
    pub process: u64,
    pub revision: u64,
}

impl Default for History {
    fn default() -> History {
        History {
            format: FORMAT,
            folder: None,
            is_upgraded: false,
            addresses: Vec::new(),
            starts: VecDeque::new(),
            seen: BTreeMap::new(),
            reported: BTreeMap::new(),
            incarnation: 0,
            retired: BTreeSet::new(),
            bounds: BTreeMap::new(),
            started_at: 0,
            confirmed_at: 0,
        }
    }
}

impl History {
    pub const EXTENSION: &str = "history";

    pub fn upgraded() -> History {
        History {
            is_upgraded: true,
            ..History::default()
        }
    }

    pub fn read(path: &Path) -> io::Result<Option<History>> {
        log::read_record(path, FORMAT)
    }

    pub fn write(&self, path: &Path) -> io::Result<()> {
        log::replace_file(path, &log::record::encode(serde_json::to_string(self)?)).map(drop)
    }

    pub fn add_start(&mut self, process: u64, revision: u64) {
        self.folder.get_or_insert(process);
        self.started_at = micros(time_of_day()).max(self.started_at.saturating_add(1));
        let number = self.starts.back().map_or(1, |last| last.number + 1);
        self.starts.push_back(Start {
            number,
            process,
            revision,
        });
        if self.starts.len() > MOST_STARTS {
            self.starts.pop_front();
        }
    }

    /// Records that the latest start has led to a majority. Returns whether that is new.
    pub fn confirm(&mut self) -> bool {
        mem::replace(&mut self.confirmed_at, self.started_at) != self.started_at
    }

    /// Whether this folder of `node` has been part of a majority in a later start than any that
    /// `witness` remembers of that node.
    pub fn was_confirmed_since(&self, node: NodeId, witness: &History) -> bool {
        let mut positions = witness.positions_of(node);
        positions.all(|known| known.started_at < self.confirmed_at)
    }

    /// The position of this folder when its log is at `revision`.
    pub fn position(&self, revision: u64) -> Option<Position> {
        let start = self.starts.back()?;
        Some(Position {
            folder: self.folder?,
            incarnation: self.incarnation,
            start: start.number,
            started_at: self.started_at,
            process: start.process,
            revision,
        })
    }

    /// Whether this folder, with its log at `revision`, has all that it had at `position`.
    pub fn includes(&self, position: Position, revision: u64) -> bool {
        let starts = self.starts.iter();
        let mut since = starts
            .skip_while(|start| start.number < position.start)
            .peekable();
        let has_start = match since.next_if(|start| start.number == position.start) {
            Some(start) => start.process == position.process,
            // It is either too old to be remembered, or newer than this folder.
            None => since.peek().is_some(),
        };

        self.folder == Some(position.folder)
            && has_start
            && since.all(|later| later.revision >= position.revision)
            && revision >= position.revision
    }

    /// The positions that a peer is known to have reached, oldest first.
    pub fn positions_of(&self, peer: NodeId) -> impl Iterator<Item = Position> {
        let sources = [&self.seen, &self.reported].into_iter();
        sources.filter_map(move |positions| positions.get(&peer.index()).copied())
    }

    /// Whether the machine of the folder with this history is known to have been replaced.
    pub fn has_retired(&self, other: &History) -> bool {
        other
            .folder
            .is_some_and(|folder| self.retired.contains(&folder))
    }

    /// Whether some folder, in use or replaced, is known to both. That makes them one cluster's.
    pub fn shares_a_folder_with(&self, other: &History) -> bool {
        !self.known_folders().is_disjoint(&other.known_folders())
    }

    pub fn known_folders(&self) -> BTreeSet<u64> {
        let positions = self.seen.values().chain(self.reported.values());
        let in_use = positions.map(|position| position.folder).chain(self.folder);
        in_use.chain(self.retired.iter().copied()).collect()
    }

    /// Makes this the history of a later incarnation of `node` than a peer remembers.
    pub fn succeed(&mut self, node: NodeId, peer: &History) {
        self.incarnation = self.incarnation.max(1);
        self.retired.extend(&peer.retired);
        for position in peer.positions_of(node) {
            self.incarnation = self.incarnation.max(position.incarnation.saturating_add(1));
            self.retired.insert(position.folder);
            self.started_at = self.started_at.max(position.started_at);
        }
    }

    /// Remembers what a peer has reserved. Returns whether that has raised its bounds.
    pub fn cover(&mut self, peer: NodeId, reserved: Reservation) -> bool {
        let current = self.bounds.get(&peer.index()).copied();
        let Some(raised) = Bounds::raised(current, reserved) else {
            return false;
        };
        self.bounds.insert(peer.index(), raised);
        true
    }

    /// Remembers the position of a peer whose folder includes or replaces all known ones. Returns
    /// whether that is a new process.
    pub fn see(&mut self, peer: NodeId, position: Position) -> bool {
        let known = self.positions_of(peer).map(|known| known.folder);
        let replaced = Vec::from_iter(known.filter(|folder| *folder != position.folder));
        self.retired.extend(replaced);

        self.reported.remove(&peer.index());
        if self.advance(peer, position.process, position.revision) {
            // Under release 0.1.6, this node may have seen the process without its time.
            let seen = self.seen.entry(peer.index());
            seen.and_modify(|seen| seen.started_at = position.started_at);
            return false;
        }
        self.seen.insert(peer.index(), position);
        true
    }

    /// Remembers a peer's revision. Returns `false` if this is not the process that was seen last.
    pub fn advance(&mut self, peer: NodeId, process: u64, revision: u64) -> bool {
        match self.seen.get_mut(&peer.index()) {
            Some(seen) if seen.process == process => {
                seen.revision = seen.revision.max(revision);
                true
            }
            _ => false,
        }
    }

    /// Remembers what a third node knows about a peer. Returns whether that is new.
    pub fn learn(&mut self, peer: NodeId, from: &History) -> bool {
        let Some(reported) = from.positions_of(peer).last() else {
            return false;
        };
        let is_new = self.positions_of(peer).all(|known| {
            known.folder == reported.folder
                && (known.start, known.revision) < (reported.start, reported.revision)
        });
        if is_new {
            self.reported.insert(peer.index(), reported);
        }
        is_new
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_stays_older_however_far_it_runs_by_itself() {
        let mut original = History::default();
        original.add_start(1, 0);
        let mut copy = original.clone();
        let in_the_same_run = original.position(20).unwrap();
        original.add_start(2, 20);
        let after_a_restart = original.position(20).unwrap();

        assert!(copy.includes(in_the_same_run, 20) && !copy.includes(in_the_same_run, 19));
        assert!(!copy.includes(after_a_restart, 20));
        copy.add_start(3, 19);
        copy.add_start(4, 500);
        for position in [in_the_same_run, after_a_restart] {
            assert!(original.includes(position, 20) && !copy.includes(position, 1_000));
        }
    }

    #[test]
    fn a_peer_that_has_missed_many_starts_still_knows_the_folder() {
        let mut history = History::default();
        history.add_start(1, 0);
        let position = history.position(5).unwrap();
        for process in 2..1_000 {
            history.add_start(process, 5);
            assert!(history.includes(position, 5));
        }
        assert_eq!(history.starts.len(), MOST_STARTS);
    }
}
