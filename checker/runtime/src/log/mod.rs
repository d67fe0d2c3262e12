//! A node's disk: a file with one line per commit, each with a checksum.
//!
//! A commit is one record, because a crash must lose all of a sync or nothing. The first record
//! holds the whole state. Zeros follow the last one, so that a sync does not have to change the
//! file's size. When they run out, the file is rewritten from the node's own copy of the values.

pub mod record;
mod recovery;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::hash::{BuildHasher, RandomState};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use simulator::Time;
use simulator::driver::{Changes, PackedValues, Unsynced};

use self::record::{Checksum, Place, checksum_of, decode};
pub use self::recovery::{Tail, read};

const FORMAT: u32 = 2;
/// The minimum room for further records, in bytes.
const ROOM: usize = 1 << 20;
/// The extension of a new log, until it is complete.
const DRAFT: &str = "new";

/// All that has been synced.
#[derive(Default)]
pub struct State {
    /// The number of syncs that changed something.
    pub revision: u64,
    pub values: PackedValues,
    pub reserved: Reservation,
    /// The id of its data folder. Release 0.1.5 writes none.
    pub folder: Option<u64>,
    /// What followed the last record in the file.
    pub dropped: Option<Tail>,
}

/// What a restarted node must not use again. This record is a JSON object, and a commit is a list.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct Reservation {
    /// How many calls the node may have numbered.
    #[serde(rename = "reserved_calls")]
    pub calls: u32,
    /// The latest time that its clock may have shown.
    #[serde(rename = "reserved_time", default)]
    pub time: Time,
}

pub struct Log {
    pub revision: u64,
    pub reserved: Reservation,
    folder: Option<u64>,
    path: PathBuf,
    file: OpenFile,
}

struct OpenFile {
    handle: File,
    id: u64,
    /// The offset and the checksum of the last record.
    last: (usize, Checksum),
    used: usize,
    /// Where the zeros end.
    size: usize,
}

impl Log {
    /// Replaces the log with a new file, so that the rest of a torn record cannot turn up behind a
    /// shorter one.
    pub fn create(path: PathBuf, state: &State) -> io::Result<Log> {
        let file = write_draft(
            &path,
            state.folder,
            state.revision,
            state.reserved,
            &state.values,
        )?;
        publish_draft(&path, &file.handle)?;
        Ok(Log {
            revision: state.revision,
            reserved: state.reserved,
            folder: state.folder,
            path,
            file,
        })
    }

    /// Makes these syncs durable, all or none.
    pub fn commit(&mut self, mut syncs: Vec<Changes>) -> io::Result<()> {
        self.revision += syncs.len() as u64;
        drop_overwritten(&mut syncs);
        self.append(serde_json::to_string(&syncs)?)
    }

    /// Durably replaces the reservation.
    pub fn reserve(&mut self, reserved: Reservation) -> io::Result<()> {
        self.reserved = reserved;
        self.append(serde_json::to_string(&reserved)?)
    }

    /// Whether it is time to call [`Log::compact`].
    pub fn is_full(&self) -> bool {
        self.file.used >= self.file.size
    }

    /// Rewrites the file. `values` must be the result of exactly the commits so far.
    pub fn compact(&mut self, values: &PackedValues) -> io::Result<()> {
        // This closes the old file first, because Windows may refuse to replace an open one.
        self.file = write_draft(
            &self.path,
            self.folder,
            self.revision,
            self.reserved,
            values,
        )?;
        publish_draft(&self.path, &self.file.handle)
    }

    pub fn file_size(&self) -> usize {
        self.file.size.max(self.file.used)
    }

    /// Fails with `ErrorKind::InvalidData` if another program has overwritten the file, as `cp` does.
    pub fn check_last_record(&self) -> io::Result<()> {
        let (mut handle, (offset, expected)) = (&self.file.handle, self.file.last);
        let mut found = Checksum::default();
        handle.seek(SeekFrom::Start(offset as u64))?;
        if handle.read(&mut found)? < found.len() || found != expected {
            return Err(invalid("another program has overwritten it".to_owned()));
        }
        Ok(())
    }

    fn append(&mut self, json: String) -> io::Result<()> {
        self.check_last_record()?;

        let place = Place {
            file: self.file.id,
            offset: self.file.used,
        };
        let record = record::encode_at(place, json);
        self.file
            .handle
            .seek(SeekFrom::Start(self.file.used as u64))?;
        self.file.handle.write_all(&record)?;
        self.file.last = (self.file.used, checksum_of(&record));
        self.file.used += record.len();
        self.file.handle.sync_data()
    }
}

/// Of ten snapshots in one commit, only the last has to be written.
fn drop_overwritten(syncs: &mut [Changes]) {
    let mut overwritten = BTreeSet::new();
    for changes in syncs.iter_mut().rev() {
        changes.retain(|key, _| !overwritten.contains(key));
        let written = changes
            .iter()
            .filter(|(_, change)| matches!(change, Unsynced::Written(_)));
        overwritten.extend(written.map(|(key, _)| key.clone()));
    }
}

/// Writes the whole state beside the log.
fn write_draft(
    path: &Path,
    folder: Option<u64>,
    revision: u64,
    reserved: Reservation,
    values: &PackedValues,
) -> io::Result<OpenFile> {
    let id = RandomState::new().hash_one(());
    let room = ROOM.max(values.bytes());
    let (calls, time) = (reserved.calls, reserved.time.as_micros());
    // The values are already text, so serde cannot write this `FirstRecord`.
    let mut json =
        format!(r#"{{"format":{FORMAT},"file":{id},"revision":{revision},"room":{room},"#);
    if let Some(folder) = folder {
        json += &format!(r#""folder":{folder},"#);
    }
    json += &format!(r#""reserved_calls":{calls},"reserved_time":{time},"values":"#);
    values.write_json(&mut json);
    json.push('}');

    let draft = path.with_extension(DRAFT);
    let record = record::encode(json);
    let handle = write_padded(&draft, &record, room).inspect_err(|_| {
        // Do not leave a full disk even fuller.
        let _ = fs::remove_file(&draft);
    })?;

    Ok(OpenFile {
        handle,
        id,
        last: (0, checksum_of(&record)),
        used: record.len(),
        size: record.len() + room,
    })
}

/// Durably replaces another of the node's files with a single record.
pub fn replace_file(path: &Path, record: &[u8]) -> io::Result<File> {
    let draft = write_padded(&path.with_extension(DRAFT), record, 0)?;
    publish_draft(path, &draft)?;
    Ok(draft)
}

/// Reads the first record of such a file, if there is one. Damage is `ErrorKind::InvalidData`.
pub fn read_record<T: DeserializeOwned>(path: &Path, format: u32) -> io::Result<Option<T>> {
    #[derive(Deserialize)]
    struct Versioned {
        format: u32,
    }

    let bytes = match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        bytes => bytes?,
    };
    let json = record::checked(record::first_line(&bytes));
    let json = json.ok_or_else(|| invalid("it is damaged".to_owned()))?;
    if decode::<Versioned>(json)?.format != format {
        return Err(from_newer_release());
    }
    decode(json).map(Some)
}

/// The options for writing a file that, if it is new, only its owner can read.
pub fn private_file() -> fs::OpenOptions {
    let mut options = File::options();
    options.read(true).write(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

fn write_padded(path: &Path, record: &[u8], zeros: usize) -> io::Result<File> {
    let mut handle = private_file().create(true).truncate(true).open(path)?;
    handle.write_all(record)?;
    // After one large write, Linux caches the file in large pieces, which slows down each sync.
    for page in vec![0; zeros].chunks(4_096) {
        handle.write_all(page)?;
    }
    handle.sync_all()?;
    Ok(handle)
}

/// Durably replaces the log with its draft.
fn publish_draft(path: &Path, draft: &File) -> io::Result<()> {
    fs::rename(path.with_extension(DRAFT), path)?;
    // Windows cannot sync a folder. There, flushing a file also flushes its metadata.
    if cfg!(windows) {
        draft.sync_all()
    } else {
        File::open(path.parent().unwrap_or(path))?.sync_all()
    }
}

fn invalid(problem: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}

fn from_newer_release() -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, "a newer release wrote it")
}
