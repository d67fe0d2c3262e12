//! Files of bytes. Each sector, and the length, is an ordinary key of the disk, so that syncs, stories and `live` need
//! not know of files.

use std::fmt::Write;
use std::ops::Range;

use super::{Disk, DiskCall};

const SECTOR: usize = File::SECTOR;

/// A file of bytes on a [`Disk`]. Its changes are durable only after a sync.
///
/// With [`Faults::torn_writes`](crate::Faults::torn_writes), a crash keeps or loses each unsynced sector, and the file's new
/// length, on its own. It may also leave garbage in one sector, but only in the bytes that were being written.
///
/// Stories show the sector at offset 32 of the file `log` as the key `log@32`, in hexadecimal.
///
/// ```
/// let mut disk = simulator::Disk::new();
/// let mut file = disk.file("log");
/// file.append(b"hello world");
/// file.write_at(0, b"j");
/// file.truncate(5);
/// file.sync();
/// assert_eq!(file.read(), b"jello");
/// ```
#[derive(Debug)]
pub struct File<'a> {
    disk: &'a mut Disk,
    name: &'a str,
}

/// The part of a file that a write to one key changes.
#[derive(Clone, Debug)]
pub(super) struct SectorWrite {
    pub file: String,
    /// Where the sector begins in the file.
    pub start: usize,
    /// The bytes that were written, counted from the start of the sector.
    pub written: Range<usize>,
}

impl Disk {
    /// Opens the file with this name, which is empty at first. It uses the keys that begin with its name and `@`.
    pub fn file<'a>(&'a mut self, name: &'a str) -> File<'a> {
        File { disk: self, name }
    }
}

impl File<'_> {
    /// The bytes in a sector. Real sectors are far larger; these are small, so that even a short record can tear.
    pub const SECTOR: usize = 16;

    /// Returns the number of bytes, synced or not.
    #[track_caller]
    pub fn len(&self) -> usize {
        self.disk.read(&self.length_key()).unwrap_or(0)
    }

    /// Returns whether the file has no bytes.
    #[track_caller]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns all bytes, synced or not. Those that were never written are zero.
    #[track_caller]
    pub fn read(&self) -> Vec<u8> {
        self.read_at(0, usize::MAX)
    }

    /// Returns `count` bytes from `offset` on, or fewer if the file ends first.
    #[track_caller]
    pub fn read_at(&self, offset: usize, count: usize) -> Vec<u8> {
        let end = offset.saturating_add(count).min(self.len());
        let mut bytes = Vec::new();
        for (start, part) in sectors(offset..end) {
            let mut sector = self.sector(start);
            sector.resize(SECTOR, 0);
            bytes.extend(&sector[part]);
        }
        bytes
    }

    /// Adds bytes at the end.
    #[track_caller]
    pub fn append(&mut self, bytes: &[u8]) {
        self.write_at(self.len(), bytes);
    }

    /// Writes bytes from `offset` on. The file grows if necessary.
    ///
    /// # Panics
    /// If they would end beyond `usize::MAX`.
    #[track_caller]
    pub fn write_at(&mut self, offset: usize, bytes: &[u8]) {
        let Some(end) = offset.checked_add(bytes.len()) else {
            panic!("the offset {offset} is too large for a file");
        };
        let calls = self.take_calls_with(|name| DiskCall::WriteFile {
            name,
            offset,
            bytes: bytes.to_vec(),
        });

        for (start, part) in sectors(offset..end) {
            let mut sector = self.sector(start);
            sector.resize(sector.len().max(part.end), 0);
            let rest = &bytes[start + part.start - offset..];
            sector[part.clone()].copy_from_slice(&rest[..part.len()]);
            self.write_sector(start, &sector, part);
        }
        if !bytes.is_empty() && end > self.len() {
            self.disk.write(&self.length_key(), &end);
        }
        self.disk.calls = calls;
    }

    /// Keeps the first `length` bytes, and removes the rest.
    #[track_caller]
    pub fn truncate(&mut self, length: usize) {
        let before = self.len();
        if length >= before {
            return;
        }

        let calls = self.take_calls_with(|name| DiskCall::TruncateFile { name, length });

        self.disk.write(&self.length_key(), &length);
        for (start, _) in sectors(length..before) {
            self.trim(start);
        }
        self.disk.calls = calls;
    }

    /// Makes all writes to the disk durable, as [`Disk::sync`] does.
    #[track_caller]
    pub fn sync(&mut self) {
        self.disk.sync();
    }

    /// Removes the bytes of a sector that lie beyond the end of the file. Otherwise, they would reappear when it grows.
    #[track_caller]
    pub(super) fn trim(&mut self, start: usize) {
        let sector = self.sector(start);
        let kept = self.len().saturating_sub(start);
        if kept < sector.len() {
            self.write_sector(start, &sector[..kept], 0..0);
        }
    }

    #[track_caller]
    pub(super) fn sector(&self, start: usize) -> Vec<u8> {
        let key = self.sector_key(start);
        let digits: String = self.disk.read(&key).unwrap_or_default();
        let byte = |at| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok();
        match (0..digits.len()).step_by(2).map(byte).collect() {
            Some(bytes) => bytes,
            None => panic!("`{key}` belongs to a file; write your value under another key"),
        }
    }

    #[track_caller]
    pub(super) fn write_sector(&mut self, start: usize, bytes: &[u8], written: Range<usize>) {
        let key = self.sector_key(start);
        if bytes.is_empty() {
            self.disk.remove(&key);
        } else {
            let mut digits = String::new();
            for byte in bytes {
                let _ = write!(digits, "{byte:02x}");
            }
            self.disk.write(&key, &digits);
        }

        if let Some(write) = self
            .disk
            .tearing
            .as_mut()
            .and_then(|it| it.writes.last_mut())
        {
            let file = self.name.to_owned();
            write.sector = Some(SectorWrite {
                file,
                start,
                written,
            });
        }
    }

    /// Returns its disk and its name.
    #[doc(hidden)]
    pub fn parts(&mut self) -> (&mut Disk, &str) {
        (self.disk, self.name)
    }

    /// Lists a call, and takes the list away, because the writes of its sectors do not belong there.
    fn take_calls_with(
        &mut self,
        call: impl FnOnce(String) -> DiskCall,
    ) -> Option<Vec<(usize, DiskCall)>> {
        self.disk.list_call(|| call(self.name.to_owned()));
        self.disk.calls.take()
    }

    fn sector_key(&self, start: usize) -> String {
        format!("{}@{start}", self.name)
    }

    fn length_key(&self) -> String {
        format!("{}@length", self.name)
    }
}

/// Splits a range of a file into the start of each sector, and the range within that sector.
fn sectors(bytes: Range<usize>) -> impl Iterator<Item = (usize, Range<usize>)> {
    let Range { start: from, end } = bytes;
    let starts = (from - from % SECTOR..end).step_by(SECTOR);
    let parts =
        starts.map(move |start| (start, from.saturating_sub(start)..SECTOR.min(end - start)));
    parts.filter(|(_, part)| !part.is_empty())
}
