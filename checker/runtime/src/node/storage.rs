//! The files of a running node.

use std::io;
use std::path::PathBuf;

use simulator::NodeId;
use simulator::driver::{Changes, PackedValues};

use crate::control::{self, Setup, Stop};
use crate::data_folder::{Contents, OWNER_FILE, unusable};
use crate::log::{self, Log, Reservation, State};
use crate::membership::{History, Membership, Watermark, WatermarkFile};
use crate::system;

const FULL_DISK: &str = "\
Check that the data folder is writable and has room for a second copy of its
files. Then start the node again: it has kept all that it had synced.";
const GONE: &str = "If you have moved the folder, start the node on it again.";

pub struct Storage {
    pub log: Log,
    log_id: (u64, u64),
    folder: PathBuf,
    node: NodeId,
    /// `None` if the folder lasts for only one run.
    watermark: Option<WatermarkFile>,
}

impl Storage {
    /// Records the node's start, and rewrites its log.
    pub fn open(
        setup: &Setup,
        state: &mut State,
        membership: &mut Membership,
    ) -> io::Result<Storage> {
        let file = |kind| control::file(&setup.folder, setup.id, kind);
        let mut watermark = None;
        // A log with an id needs a history, which needs a watermark, wherever a crash falls.
        if setup.keeps_data {
            // The last record that was read may not be durable until the log is rewritten.
            let first = Watermark::new(0, Reservation::default(), &membership.own.history);
            watermark = Some(WatermarkFile::create(&file(Watermark::EXTENSION), first)?);
            membership.start();
            membership.own.history.write(&file(History::EXTENSION))?;
            state.folder = membership.own.history.folder;
        }

        let log = Log::create(file("disk"), state)?;
        Ok(Storage {
            log,
            log_id: system::file_id(&file("disk"))?,
            folder: setup.folder.clone(),
            node: setup.id,
            watermark,
        })
    }

    /// Makes these syncs durable. After a failure, nobody knows what is on the disk.
    pub fn commit(&mut self, setup: &Setup, syncs: Vec<Changes>) -> Result<(), Stop> {
        self.log
            .commit(syncs)
            .map_err(|error| disk_failed(setup, error))?;
        self.check_log(setup)
    }

    pub fn compact(&mut self, setup: &Setup, synced: &PackedValues) -> Result<(), Stop> {
        self.check_log(setup)?;
        let failed = |error| disk_failed(setup, error);
        self.log.compact(synced).map_err(failed)?;
        self.log_id = system::file_id(&self.file("disk")).map_err(failed)?;
        Ok(())
    }

    /// Records the peers' new starts. Their messages may have no effect before that.
    pub fn save_history(&mut self, setup: &Setup, membership: &mut Membership) -> Result<(), Stop> {
        if let Some(history) = membership.unsaved_history() {
            self.check_log(setup)?;
            history
                .write(&self.file(History::EXTENSION))
                .map_err(|error| disk_failed(setup, error))?;
        }

        Ok(())
    }

    /// Records how far this node and its peers have come. Nothing may leave the node before that.
    pub fn save_watermark(
        &mut self,
        setup: &Setup,
        membership: &mut Membership,
    ) -> Result<(), Stop> {
        let Some(file) = &mut self.watermark else {
            return Ok(());
        };
        membership.own.revision = self.log.revision;
        membership.own.reserved = self.log.reserved;
        let watermark = Watermark::new(
            self.log.revision,
            self.log.reserved,
            &membership.own.history,
        );
        file.write(watermark)
            .and_then(|()| file.sync_if_due())
            .map_err(|error| disk_failed(setup, error))
    }

    /// Checks that a restart would find all files.
    pub fn check_folder(&self, setup: &Setup) -> Result<(), Stop> {
        let others = [
            self.folder.join(OWNER_FILE),
            self.file(History::EXTENSION),
            self.file(Watermark::EXTENSION),
        ];
        if self.watermark.is_some() && !others.iter().all(|file| file.exists()) {
            return Err(gone(setup));
        }
        self.log
            .check_last_record()
            .map_err(|error| disk_failed(setup, error))?;
        self.check_log(setup)
    }

    /// Writes and syncs still succeed on a file that has been deleted.
    fn check_log(&self, setup: &Setup) -> Result<(), Stop> {
        if self.watermark.is_none() {
            return Ok(());
        }
        match system::file_id(&self.file("disk")) {
            Ok(id) if id == self.log_id => Ok(()),
            _ => Err(gone(setup)),
        }
    }

    fn file(&self, kind: &str) -> PathBuf {
        control::file(&self.folder, self.node, kind)
    }
}

/// Reads the files of a supervised node. The supervisor holds the lock.
pub fn read(setup: &Setup) -> Result<Contents, Stop> {
    if setup.keeps_data {
        return Contents::read(&setup.folder, setup.id, setup.remedy);
    }
    let failed = |error| disk_failed(setup, error);
    let state = log::read(&control::file(&setup.folder, setup.id, "disk")).map_err(failed)?;
    // These files never meet a power failure, so they need no watermark.
    if let Some(state) = &state {
        state.check_tail_is_cut_short().map_err(failed)?;
    }
    let mut contents = Contents {
        state,
        ..Contents::default()
    };

    if let Some(replacement) = setup.replacement {
        contents.history.incarnation = replacement.incarnation;
        let reserved = &mut contents.state.get_or_insert_default().reserved;
        reserved.calls = reserved.calls.max(replacement.used_calls);
    }
    Ok(contents)
}

fn gone(setup: &Setup) -> Stop {
    let problem = "its files were deleted, moved or replaced while the node was running";
    let advice = format!("{GONE}\n{}", setup.remedy.advice());
    unusable(&setup.folder, problem, &advice)
}

pub fn out_of_files(error: &io::Error) -> Option<&'static str> {
    system::is_out_of_files(error)
        .then_some("Allow more open files, as with `ulimit -n 1024`, and start a new run.")
}

pub fn disk_failed(setup: &Setup, error: io::Error) -> Stop {
    let (verb, advice) = match error.kind() {
        io::ErrorKind::InvalidData if setup.keeps_data => return gone(setup),
        io::ErrorKind::InvalidData if setup.remedy.allows_replacement() => (
            "read",
            "Synced data is lost, so the node must not rejoin. Press x to replace it.",
        ),
        io::ErrorKind::InvalidData => (
            "read",
            "Synced data is lost, so the node must not rejoin. Quit, and start a new run.",
        ),
        _ if setup.keeps_data => ("write", out_of_files(&error).unwrap_or(FULL_DISK)),
        _ => (
            "write",
            out_of_files(&error)
                .unwrap_or("Free some space for the folder `target`, then try again."),
        ),
    };
    Stop::system(format!("{verb} the disk of {}", setup.id), error, advice)
}
