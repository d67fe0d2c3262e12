//! The log that the crate reads. It is in memory, and every change also goes to the simulated disk.

use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Ready, Storage, StorageError};
use simulator::Disk;

#[derive(Clone, Default)]
pub struct Log {
    /// The commit index is not saved: after a crash, the leader tells it again.
    pub hard_state: HardState,
    /// It names the voters, even while it is empty.
    pub snapshot: Snapshot,
    /// Those after the snapshot.
    pub entries: Vec<Entry>,
}

impl Log {
    pub fn load(disk: &Disk, voters: Vec<u64>) -> Log {
        let mut log = Log::default();
        (log.hard_state.term, log.hard_state.vote) = disk.read("vote").unwrap_or_default();
        let (index, term, data): (u64, u64, String) = disk.read("snapshot").unwrap_or_default();
        log.hard_state.commit = index;
        log.snapshot.data = data.into();
        let metadata = log.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (index, term);
        metadata.set_conf_state(ConfState::from((voters, [])));
        for (index, (term, data)) in (index + 1..).zip(disk.read_from::<(u64, String)>("log", 0)) {
            log.entries.push(Entry {
                index,
                term,
                data: data.into(),
                ..Entry::default()
            });
        }
        log
    }

    /// Makes durable what must be so before the node answers other nodes.
    pub fn save(&mut self, disk: &mut Disk, ready: &Ready) {
        if !ready.snapshot().is_empty() {
            self.snapshot = ready.snapshot().clone();
            self.entries.clear();
            self.rewrite(disk);
        }
        if let Some(first) = ready.entries().first() {
            let kept = self.place(first.index);
            self.entries.truncate(kept);
            self.entries.extend_from_slice(ready.entries());
            self.write_entries(disk, kept);
        }
        if let Some(new) = ready.hs() {
            if (new.term, new.vote) != (self.hard_state.term, self.hard_state.vote) {
                disk.write("vote", &(new.term, new.vote));
            }
            self.hard_state = new.clone();
        }
        if ready.must_sync() {
            disk.sync();
        }
    }

    /// Replaces the entries up to `index` with a snapshot. This needs no sync: a crash keeps both writes or neither.
    pub fn compact(&mut self, disk: &mut Disk, index: u64, data: Vec<u8>) {
        let last = self.place(index);
        self.snapshot.data = data.into();
        let metadata = self.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (index, self.entries[last].term);
        self.entries.drain(..=last);
        self.rewrite(disk);
    }

    pub fn snapshot_index(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    /// Where the entry with this index is in `entries`.
    fn place(&self, index: u64) -> usize {
        (index - self.snapshot_index() - 1) as usize
    }

    fn rewrite(&self, disk: &mut Disk) {
        let metadata = self.snapshot.get_metadata();
        let data = String::from_utf8_lossy(&self.snapshot.data);
        disk.write("snapshot", &(metadata.index, metadata.term, data));
        self.write_entries(disk, 0);
    }

    fn write_entries(&self, disk: &mut Disk, kept: usize) {
        disk.truncate("log", kept);
        for entry in &self.entries[kept..] {
            disk.append("log", &(entry.term, String::from_utf8_lossy(&entry.data)));
        }
    }
}

impl Storage for Log {
    fn initial_state(&self) -> raft::Result<RaftState> {
        let voters = self.snapshot.get_metadata().get_conf_state();
        Ok(RaftState::new(self.hard_state.clone(), voters.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.snapshot_index() {
            return Err(StorageError::Compacted.into());
        }
        let mut entries = self.entries[self.place(low)..self.place(high)].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        if index < self.snapshot_index() {
            return Err(StorageError::Compacted.into());
        }
        if index == self.snapshot_index() {
            return Ok(self.snapshot.get_metadata().term);
        }
        let entry = self.entries.get(self.place(index));
        Ok(entry.ok_or(StorageError::Unavailable)?.term)
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.snapshot_index() + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.snapshot_index() + self.entries.len() as u64)
    }

    fn snapshot(&self, _: u64, _: u64) -> raft::Result<Snapshot> {
        Ok(self.snapshot.clone())
    }
}
