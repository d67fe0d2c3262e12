//! A node's disk: a file with one line per commit, each with a checksum.
//!
//! A commit is one record, because a crash must lose all of a sync or nothing. The first record holds the whole state. Zeros
//! follow the last one, so that a sync does not have to change the file's size. When they run out, the file is rewritten.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use simulator::driver::{Changes, Unsynced};

const FORMAT: u32 = 1;
/// The minimum room for further records, in bytes.
const ROOM: usize = 1 << 20;
/// The extension of a new log, until it is complete.
const DRAFT: &str = "new";

/// All that has been synced.
#[derive(Serialize, Deserialize)]
pub struct State {
    format: u32,
    /// The number of syncs that changed something.
    pub revision: u64,
    pub values: BTreeMap<String, Value>,
    /// How many calls the node may have numbered.
    #[serde(default)]
    pub reserved_calls: u32,
}

/// A record that raises [`State::reserved_calls`]. It is a JSON object, and a commit is a list.
#[derive(Serialize, Deserialize)]
struct Reservation {
    reserved_calls: u32,
}

impl State {
    fn apply(&mut self, syncs: Vec<Changes>) {
        self.revision += syncs.len() as u64;
        for (key, change) in syncs.into_iter().flatten() {
            change.apply(key, &mut self.values);
        }
    }
}

pub struct Log {
    pub state: State,
    path: PathBuf,
    /// Its position is where the zeros begin.
    file: File,
    /// The number of zeros.
    free: usize,
}

impl Log {
    /// Opens or creates the log, and says whether it dropped a torn record.
    pub fn open(path: PathBuf) -> io::Result<(Log, bool)> {
        let (state, was_torn) = match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => (
                State {
                    format: FORMAT,
                    revision: 0,
                    values: BTreeMap::new(),
                    reserved_calls: 0,
                },
                false,
            ),
            bytes => recover(&bytes?)?,
        };
        // Start a new file, so that the rest of a torn record cannot turn up behind a shorter one.
        let (file, free) = write_draft(&path, &state)?;
        publish_draft(&path, &file)?;
        Ok((
            Log {
                state,
                path,
                file,
                free,
            },
            was_torn,
        ))
    }

    /// Makes these syncs durable, all or none.
    pub fn commit(&mut self, mut syncs: Vec<Changes>) -> io::Result<()> {
        drop_overwritten(&mut syncs);
        let record = encode(&syncs)?;
        self.state.apply(syncs);
        self.append(&record)
    }

    /// Durably records that the node may have numbered this many calls.
    pub fn reserve_calls(&mut self, reserved_calls: u32) -> io::Result<()> {
        self.state.reserved_calls = reserved_calls;
        self.append(&encode(&Reservation { reserved_calls })?)
    }

    /// Writes and syncs a record that has already been applied to the state.
    fn append(&mut self, record: &[u8]) -> io::Result<()> {
        if record.len() > self.free {
            // This closes the old file first, because Windows may refuse to replace an open one.
            (self.file, self.free) = write_draft(&self.path, &self.state)?;
            return publish_draft(&self.path, &self.file);
        }
        self.file.write_all(record)?;
        self.free -= record.len();
        self.file.sync_data()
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

/// Writes the whole state beside the log, and returns that file and the number of its zeros.
fn write_draft(path: &Path, state: &State) -> io::Result<(File, usize)> {
    let record = encode(state)?;
    let zeros = vec![0; ROOM.max(4 * record.len())];
    let mut file = File::create(path.with_extension(DRAFT))?;
    file.write_all(&record)?;
    // Page by page: after one large write, Linux caches the file in large pieces, and each sync has more to go through.
    zeros
        .chunks(4_096)
        .try_for_each(|page| file.write_all(page))?;
    file.sync_all()?;
    file.seek(SeekFrom::Start(record.len() as u64))?;
    Ok((file, zeros.len()))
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

/// Only the last record can be torn: each of the others was synced before the next one was written.
fn recover(bytes: &[u8]) -> io::Result<(State, bool)> {
    let damaged = |line: usize| {
        io::Error::new(
            io::ErrorKind::InvalidData,
            format!("line {line} is damaged"),
        )
    };
    let end = bytes
        .iter()
        .rposition(|byte| *byte != 0)
        .map_or(0, |last| last + 1);
    let lines: Vec<&[u8]> = bytes[..end]
        .split_inclusive(|byte| *byte == b'\n')
        .collect();
    let first = checked(lines.first().copied().unwrap_or_default());
    let mut state = first
        .map(decode::<State>)
        .transpose()?
        .filter(|state| state.format == FORMAT)
        .ok_or_else(|| damaged(1))?;
    for (number, line) in (2..).zip(&lines[1..]) {
        match checked(line) {
            Some(json) if json.starts_with('{') => {
                state.reserved_calls = decode::<Reservation>(json)?.reserved_calls;
            }
            Some(json) => state.apply(decode(json)?),
            None if number == lines.len() => return Ok((state, true)),
            None => return Err(damaged(number)),
        }
    }
    Ok((state, false))
}

fn encode(record: &impl Serialize) -> io::Result<Vec<u8>> {
    let json = serde_json::to_string(record)?;
    Ok(format!("{:08x} {json}\n", crc32fast::hash(json.as_bytes())).into_bytes())
}

/// A whole line was synced, so it must not be dropped even if it cannot be read.
fn decode<T: DeserializeOwned>(json: &str) -> io::Result<T> {
    let mut parser = serde_json::Deserializer::from_str(json);
    parser.disable_recursion_limit();
    T::deserialize(&mut parser).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// Returns the JSON of a line whose checksum is right.
fn checked(line: &[u8]) -> Option<&str> {
    let (sum, json) = str::from_utf8(line)
        .ok()?
        .strip_suffix('\n')?
        .split_once(' ')?;
    let is_whole = u32::from_str_radix(sum, 16) == Ok(crc32fast::hash(json.as_bytes()));
    is_whole.then_some(json)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn write(value: Value) -> Changes {
        [("x".to_owned(), Unsynced::Written(value))].into()
    }

    /// The file after these commits, without its zeros.
    fn file_after(commits: Vec<Vec<Changes>>) -> String {
        let folder = tempfile::tempdir().unwrap();
        let (mut log, _) = Log::open(folder.path().join("disk")).unwrap();
        commits
            .into_iter()
            .for_each(|syncs| log.commit(syncs).unwrap());
        fs::read_to_string(log.path).unwrap().replace('\0', "")
    }

    #[test]
    fn a_torn_commit_is_lost_as_a_whole_and_an_older_one_is_an_error() {
        let file = file_after(vec![
            vec![write(json!("old"))],
            vec![write(json!(2)), write(json!(3))],
        ]);
        for end in file.trim_end().rfind('\n').unwrap() + 2..file.len() {
            let (state, was_torn) = recover(format!("{}\0\0", &file[..end]).as_bytes()).unwrap();
            assert_eq!(
                (&state.values["x"], state.revision, was_torn),
                (&json!("old"), 1, true)
            );
        }
        let error = recover(file.replace("old", "odd").as_bytes()).err();
        assert_eq!(error.unwrap().to_string(), "line 2 is damaged");
    }

    #[test]
    fn a_whole_record_that_cannot_be_read_is_not_dropped_as_torn() {
        for record in [json!([7]), json!({ "unknown": 7 })] {
            let file = [file_after(vec![]).into_bytes(), encode(&record).unwrap()].concat();
            let error = recover(&file).err().unwrap();
            assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        }
    }

    #[test]
    fn nothing_is_lost_when_the_room_runs_out_or_syncs_are_grouped() {
        let append = |kept, item| {
            [(
                "x".to_owned(),
                Unsynced::Changed {
                    kept,
                    added: vec![json!(item)],
                },
            )]
            .into()
        };
        let large: Changes = [("y".to_owned(), Unsynced::Written(json!("y".repeat(ROOM))))].into();
        let file = file_after(vec![
            vec![large],
            vec![append(0, 9), write(json!([1])), append(1, 2), append(2, 3)],
        ]);
        let (state, was_torn) = recover(file.as_bytes()).unwrap();
        assert_eq!(
            (&state.values["x"], state.values.len()),
            (&json!([1, 2, 3]), 2)
        );
        assert_eq!(
            (file.lines().count(), state.revision, was_torn),
            (2, 5, false)
        );
    }
}
