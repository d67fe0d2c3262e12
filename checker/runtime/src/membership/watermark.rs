//! How much a node and its peers have synced. Without it, a log whose end has turned into zeros
//! would look as if that end had never been written.
//!
//! The file is brought up to date before anything leaves the node. Syncing it as often would double
//! the number of syncs, so after a power failure it can be a second old. It is never ahead of the
//! log, and it fits in one sector, so it cannot be torn.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Seek, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use simulator::{NodeId, secs};

use super::History;
use crate::log::{self, Reservation, State};

const FORMAT: u32 = 1;
const SECTOR: usize = 512;
const SYNC_AFTER: Duration = secs(1);

#[derive(PartialEq, Serialize, Deserialize)]
pub struct Watermark {
    format: u32,
    revision: u64,
    reserved: Reservation,
    /// The process and the revision of each peer, by its index.
    peers: BTreeMap<usize, (u64, u64)>,
}

pub struct WatermarkFile {
    file: File,
    written: Watermark,
    unsynced_since: Option<Instant>,
}

impl Watermark {
    pub const EXTENSION: &str = "watermark";

    pub fn new(revision: u64, reserved: Reservation, history: &History) -> Watermark {
        let peers = history.seen.iter();
        Watermark {
            format: FORMAT,
            revision,
            reserved,
            peers: peers
                .map(|(peer, seen)| (*peer, (seen.process, seen.revision)))
                .collect(),
        }
    }

    pub fn read(path: &Path) -> io::Result<Option<Watermark>> {
        log::read_record(path, FORMAT)
    }

    /// Whether the log has lost records that were synced.
    pub fn is_beyond(&self, log: &State) -> bool {
        self.revision > log.revision
            || self.reserved.calls > log.reserved.calls
            || self.reserved.time > log.reserved.time
    }

    /// Adds what the peers have synced since the history was saved.
    pub fn update(&self, history: &mut History) {
        for (&peer, &(process, revision)) in &self.peers {
            history.advance(NodeId::new(peer), process, revision);
        }
    }

    /// The padding keeps the file's size constant, because a crash can lose a change of size.
    fn sector(&self) -> io::Result<Vec<u8>> {
        let mut record = log::record::encode(serde_json::to_string(self)?);
        record.resize(SECTOR.max(record.len()), 0);
        Ok(record)
    }
}

impl WatermarkFile {
    pub fn create(path: &Path, watermark: Watermark) -> io::Result<WatermarkFile> {
        Ok(WatermarkFile {
            file: log::replace_file(path, &watermark.sector()?)?,
            written: watermark,
            unsynced_since: None,
        })
    }

    pub fn write(&mut self, watermark: Watermark) -> io::Result<()> {
        if watermark != self.written {
            self.file.rewind()?;
            self.file.write_all(&watermark.sector()?)?;
            self.written = watermark;
            self.unsynced_since.get_or_insert_with(Instant::now);
        }
        Ok(())
    }

    pub fn sync_if_due(&mut self) -> io::Result<()> {
        match self
            .unsynced_since
            .take_if(|since| since.elapsed() >= SYNC_AFTER)
        {
            Some(_) => self.file.sync_data(),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use simulator::Time;

    use super::*;

    #[test]
    fn the_largest_cluster_fits_in_a_sector() {
        let large = 1 << 48;
        let watermark = Watermark {
            format: FORMAT,
            revision: large,
            reserved: Reservation {
                calls: u32::MAX,
                time: Time::MAX,
            },
            peers: (1..10).map(|peer| (peer, (large, large))).collect(),
        };
        assert_eq!(watermark.sector().unwrap().len(), SECTOR);
    }
}
