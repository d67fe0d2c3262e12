//! Reads a log after a crash.
//!
//! Recovery ends at the first invalid record. Each record was synced before the next one was
//! written, so a valid one behind it means damage. Otherwise, the rest is what a power failure has
//! left of an unsynced write, unless the folder's watermark says that it was synced.

use std::path::Path;
use std::{fs, io};

use serde::Deserialize;
use simulator::Time;
use simulator::driver::{Changes, PackedValues};

use super::record::{self, Place, decode, first_line};
use super::{FORMAT, Reservation, State, from_newer_release, invalid};

/// The bytes behind the last valid record, without the final zeros.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Tail {
    pub bytes: usize,
    /// The number of the line at which it begins.
    pub line: usize,
    /// Whether it is one line that is cut short or has a gap of zeros, as a killed process leaves.
    pub is_cut_short: bool,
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
    /// In format 1, a file has no id, and its records do not say where they belong.
    file: Option<u64>,
}

/// A log without its final zeros.
struct Records<'a> {
    bytes: &'a [u8],
    file: Option<u64>,
}

/// Reads a log, if there is one, and leaves it unchanged. Damage is `ErrorKind::InvalidData`.
pub fn read(path: &Path) -> io::Result<Option<State>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        bytes => recover(&bytes?).map(Some),
    }
}

pub(super) fn recover(bytes: &[u8]) -> io::Result<State> {
    let head = first_line(bytes);
    let first_json = record::checked(head).ok_or_else(|| damaged(1))?;
    let first: FirstRecord = decode(first_json)?;
    if first.format > FORMAT {
        return Err(from_newer_release());
    }
    if bytes.len() - head.len() < first.room {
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
        dropped: None,
    };
    let last = bytes.iter().rposition(|byte| *byte != 0);
    let records = Records {
        bytes: &bytes[..last.map_or(0, |last| last + 1)],
        file: first.file,
    };

    let (mut offset, mut line) = (head.len(), 2);
    while let Some((json, length)) = records.valid_at(offset) {
        state.apply(json)?;
        (offset, line) = (offset + length, line + 1);
    }
    if records.has_valid_one_behind(offset) {
        return Err(damaged(line));
    }

    let rest = &records.bytes[offset..];
    let is_one_line = first_line(rest).len() == rest.len();
    state.dropped = (!rest.is_empty()).then_some(Tail {
        bytes: rest.len(),
        line,
        is_cut_short: is_one_line && (!rest.ends_with(b"\n") || rest.contains(&0)),
    });
    Ok(state)
}

fn damaged(line: usize) -> io::Error {
    invalid(format!("line {line} is damaged"))
}

impl Records<'_> {
    /// The JSON and the length of the record that this log wrote at `offset`.
    fn valid_at(&self, offset: usize) -> Option<(&str, usize)> {
        let line = first_line(&self.bytes[offset..]);
        let json = match self.file {
            Some(file) => record::checked_at(Place { file, offset }, line),
            None => record::checked(line),
        };
        Some((json?, line.len()))
    }

    fn has_valid_one_behind(&self, offset: usize) -> bool {
        // Damage can also destroy the line break before a record.
        let may_begin_record = |start: &usize| match self.file {
            Some(_) => record::names_offset(&self.bytes[*start..], *start),
            None => self.bytes[start - 1] == b'\n',
        };
        let mut starts = (offset + 1..self.bytes.len()).filter(may_begin_record);
        starts.any(|start| self.valid_at(start).is_some())
    }
}

impl State {
    /// For a log without a watermark, where nothing says whether a whole line had been synced.
    pub fn check_tail_is_cut_short(&self) -> io::Result<()> {
        match self.dropped {
            Some(tail) if !tail.is_cut_short => Err(damaged(tail.line)),
            _ => Ok(()),
        }
    }

    fn apply(&mut self, json: &str) -> io::Result<()> {
        if json.starts_with('{') {
            self.reserved = decode(json)?;
            return Ok(());
        }

        let syncs: Vec<Changes> = decode(json)?;
        self.revision += syncs.len() as u64;
        for (key, change) in syncs.iter().flatten() {
            self.values.apply(key, change);
        }
        Ok(())
    }
}
