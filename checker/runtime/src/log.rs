//! A node's disk: a file with one line per commit, each with a checksum.
//!
//! A commit is one record, because a crash must lose all of a sync or nothing. The first record
//! holds the whole state. Zeros follow the last one, so that a sync does not have to change the
//! file's size. When they run out, the file is rewritten from the node's own copy of the values.
//!
//! A last line that is cut short or has a gap of zeros counts as torn, and is dropped. Any other
//! wrong checksum, or a shortened file, counts as damage. Damage can look torn, too, so a data
//! folder also records how much of its log has been synced.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufRead, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use simulator::Time;
use simulator::driver::{Changes, PackedValues, Unsynced};

const FORMAT: u32 = 1;
/// The minimum room for further records, in bytes.
const ROOM: usize = 1 << 20;
/// The extension of a new log, until it is complete.
const DRAFT: &str = "new";

/// The hexadecimal digits with which a record begins.
type Checksum = [u8; 8];

/// All that has been synced.
#[derive(Default)]
pub struct State {
    /// The number of syncs that changed something.
    pub revision: u64,
    pub values: PackedValues,
    pub reserved: Reservation,
    /// The id of its data folder. Release 0.1.5 writes none.
    pub folder: Option<u64>,
    /// Whether the file ended with a part of a further record.
    pub was_torn: bool,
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

/// It also has the field `values`.
#[derive(Deserialize)]
struct FirstRecord {
    format: u32,
    revision: u64,
    #[serde(default)]
    reserved_calls: u32,
    #[serde(default)]
    reserved_time: Time,
    /// How many zeros followed it. A shorter file has lost its end.
    #[serde(default)]
    room: usize,
    folder: Option<u64>,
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

        let record = encode(json);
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
    let room = ROOM.max(values.bytes());
    let (calls, time) = (reserved.calls, reserved.time.as_micros());
    // The values are already text, so serde cannot write this `FirstRecord`.
    let mut json = format!(r#"{{"format":{FORMAT},"revision":{revision},"room":{room},"#);
    if let Some(folder) = folder {
        json += &format!(r#""folder":{folder},"#);
    }
    json += &format!(r#""reserved_calls":{calls},"reserved_time":{time},"values":"#);
    values.write_json(&mut json);
    json.push('}');

    let draft = path.with_extension(DRAFT);
    write_padded(&draft, &encode(json), room).inspect_err(|_| {
        // Do not leave a full disk even fuller.
        let _ = fs::remove_file(&draft);
    })
}

/// Durably replaces another of the node's files with a single record.
pub fn replace_file(path: &Path, record: &[u8]) -> io::Result<File> {
    let draft = write_padded(&path.with_extension(DRAFT), record, 0)?;
    publish_draft(path, &draft.handle)?;
    Ok(draft.handle)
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
    let json = lines(&bytes)?.first().copied().and_then(checked);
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

fn write_padded(path: &Path, record: &[u8], zeros: usize) -> io::Result<OpenFile> {
    let mut handle = private_file().create(true).truncate(true).open(path)?;
    handle.write_all(record)?;
    // After one large write, Linux caches the file in large pieces, which slows down each sync.
    for page in vec![0; zeros].chunks(4_096) {
        handle.write_all(page)?;
    }
    handle.sync_all()?;

    Ok(OpenFile {
        handle,
        last: (0, checksum_of(record)),
        used: record.len(),
        size: record.len() + zeros,
    })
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

/// Reads a log, if there is one, and leaves it unchanged. Damage is `ErrorKind::InvalidData`.
pub fn read(path: &Path) -> io::Result<Option<State>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        bytes => recover(&bytes?).map(Some),
    }
}

/// Only the last record can be torn: each of the others was synced before the next one was written.
fn recover(bytes: &[u8]) -> io::Result<State> {
    let damaged = |line: usize| invalid(format!("line {line} is damaged"));
    let lines = lines(bytes)?;
    let first_line = lines.first().copied().unwrap_or_default();
    let first_json = checked(first_line).ok_or_else(|| damaged(1))?;
    let first: FirstRecord = decode(first_json)?;
    if first.format != FORMAT {
        return Err(from_newer_release());
    }
    if bytes.len() - first_line.len() < first.room {
        return Err(invalid("the end of the file is missing".to_owned()));
    }

    let mut state = State {
        revision: first.revision,
        values: PackedValues::from_field(first_json, "values").ok_or_else(|| damaged(1))?,
        folder: first.folder,
        reserved: Reservation {
            calls: first.reserved_calls,
            time: first.reserved_time,
        },
        was_torn: false,
    };
    for (number, line) in (2..).zip(&lines[1..]) {
        match checked(line) {
            Some(json) if json.starts_with('{') => state.reserved = decode(json)?,
            Some(json) => {
                let syncs: Vec<Changes> = decode(json)?;
                state.revision += syncs.len() as u64;
                for (key, change) in syncs.iter().flatten() {
                    state.values.apply(key, change);
                }
            }
            None if number == lines.len() && is_incomplete(line) => state.was_torn = true,
            None => return Err(damaged(number)),
        }
    }
    Ok(state)
}

/// The lines before the final zeros, with their line breaks.
fn lines(bytes: &[u8]) -> io::Result<Vec<&[u8]>> {
    let last = bytes.iter().rposition(|byte| *byte != 0);
    let mut rest = &bytes[..last.map_or(0, |last| last + 1)];

    let mut lines = Vec::new();
    while !rest.is_empty() {
        let before = rest;
        lines.push(&before[..rest.skip_until(b'\n')?]);
    }
    Ok(lines)
}

/// Zeros remain wherever a write did not arrive. A line without such a gap was written completely,
/// so it may have been acknowledged.
fn is_incomplete(line: &[u8]) -> bool {
    !line.ends_with(b"\n") || line.contains(&0)
}

fn invalid(problem: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, problem)
}

fn from_newer_release() -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, "a newer release wrote it")
}

/// Turns JSON into a record in place, because it can hold the whole state.
pub fn encode(mut json: String) -> Vec<u8> {
    let checksum = format!("{:08x} ", crc32fast::hash(json.as_bytes()));
    json.insert_str(0, &checksum);
    json.push('\n');
    json.into_bytes()
}

fn checksum_of(record: &[u8]) -> Checksum {
    record.first_chunk().copied().unwrap_or_default()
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
    use serde_json::{Value, json};

    use super::*;

    fn write(value: Value) -> Changes {
        [("x".to_owned(), Unsynced::Written(value))].into()
    }

    /// The file after these commits, without its zeros.
    fn file_after(commits: Vec<Vec<Changes>>) -> String {
        let folder = tempfile::tempdir().unwrap();
        let mut state = State::default();
        let mut log = Log::create(folder.path().join("disk"), &state).unwrap();
        for syncs in commits {
            for (key, change) in syncs.iter().flatten() {
                state.values.apply(key, change);
            }
            log.commit(syncs).unwrap();
            if log.is_full() {
                log.compact(&state.values).unwrap();
            }
        }
        fs::read_to_string(log.path).unwrap().replace('\0', "")
    }

    fn recover_padded(records: impl AsRef<[u8]>) -> io::Result<State> {
        recover(&[records.as_ref(), &vec![0; ROOM + 100]].concat())
    }

    fn two_commits() -> String {
        file_after(vec![
            vec![write(json!("old"))],
            vec![write(json!(2)), write(json!("new"))],
        ])
    }

    #[test]
    fn a_torn_commit_is_lost_as_a_whole() {
        let file = two_commits();
        let ends = file.trim_end().rfind('\n').unwrap() + 2..file.len();
        let with_gap = file.replace("new", "\0\0\0");
        for torn in ends.map(|end| &file[..end]).chain([&*with_gap]) {
            let state = recover_padded(torn).unwrap();
            assert_eq!(
                (state.values.get("x"), state.revision, state.was_torn),
                (Some(json!("old")), 1, true)
            );
        }
    }

    #[test]
    fn damage_is_not_mistaken_for_a_torn_commit() {
        let file = two_commits();
        for (result, problem) in [
            (
                recover_padded(file.replace("old", "odd")),
                "line 2 is damaged",
            ),
            (
                recover_padded(file.replace("new", "now")),
                "line 3 is damaged",
            ),
            (
                recover(&file.as_bytes()[..file.len() - 5]),
                "the end of the file is missing",
            ),
            (recover(b""), "line 1 is damaged"),
        ] {
            assert_eq!(result.err().unwrap().to_string(), problem);
        }
    }

    #[test]
    fn a_whole_record_that_cannot_be_read_is_not_dropped_as_torn() {
        for record in [json!([7]), json!({ "unknown": 7 })] {
            let file = [file_after(vec![]).into_bytes(), encode(record.to_string())].concat();
            let error = recover_padded(file).err().unwrap();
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
        let state = recover_padded(&file).unwrap();
        assert_eq!(
            (state.values.get("x"), state.values.key_count()),
            (Some(json!([1, 2, 3])), 2)
        );
        assert_eq!(
            (file.lines().count(), state.revision, state.was_torn),
            (2, 5, false)
        );
    }
}
