//! One line of a node's files: a checksum, a space, and JSON.
//!
//! The first record of a file needs no more than that. Each later one also names its offset, and
//! its checksum covers the file's id. So a block that an earlier file has left on the device, or
//! that belongs elsewhere in this one, is not taken for a record.

use std::io;

use serde::de::DeserializeOwned;

/// The hexadecimal digits with which a record begins.
pub type Checksum = [u8; 8];

/// Where a record belongs.
#[derive(Clone, Copy)]
pub struct Place {
    /// A random id, which changes whenever the log is rewritten.
    pub file: u64,
    pub offset: usize,
}

/// Turns JSON into a first record in place, because it can hold the whole state.
pub fn encode(json: String) -> Vec<u8> {
    let head = format!("{:08x} ", crc32fast::hash(json.as_bytes()));
    with_head(&head, json)
}

/// Turns JSON into a record that is valid only at this place.
pub fn encode_at(place: Place, json: String) -> Vec<u8> {
    let head = format!("{:08x} {} ", place.checksum(&json), place.offset);
    with_head(&head, json)
}

fn with_head(head: &str, mut json: String) -> Vec<u8> {
    json.insert_str(0, head);
    json.push('\n');
    json.into_bytes()
}

/// Returns the JSON of a line that [`encode`] has made.
pub fn checked(line: &[u8]) -> Option<&str> {
    let (checksum, json) = split(line)?;
    (checksum == crc32fast::hash(json.as_bytes())).then_some(json)
}

/// Returns the JSON of a line that [`encode_at`] has made for this place.
pub fn checked_at(place: Place, line: &[u8]) -> Option<&str> {
    let (checksum, rest) = split(line)?;
    let (offset, json) = rest.split_once(' ')?;
    (offset.parse() == Ok(place.offset) && checksum == place.checksum(json)).then_some(json)
}

/// Whether these bytes begin like a record that belongs at `offset`. This reads only its head.
pub fn names_offset(bytes: &[u8], offset: usize) -> bool {
    let after_checksum = bytes.get(size_of::<Checksum>()..).unwrap_or_default();
    let rest = after_checksum.strip_prefix(b" ");
    rest.is_some_and(|rest| rest.starts_with(format!("{offset} ").as_bytes()))
}

fn split(line: &[u8]) -> Option<(u32, &str)> {
    let text = str::from_utf8(line).ok()?.strip_suffix('\n')?;
    let (digits, rest) = text.split_once(' ')?;
    Some((u32::from_str_radix(digits, 16).ok()?, rest))
}

/// The bytes up to the first line break, including it.
pub fn first_line(bytes: &[u8]) -> &[u8] {
    let mut lines = bytes.split_inclusive(|byte| *byte == b'\n');
    lines.next().unwrap_or_default()
}

pub fn checksum_of(record: &[u8]) -> Checksum {
    record.first_chunk().copied().unwrap_or_default()
}

/// A valid record was synced, so it must not be dropped even if it cannot be read.
pub fn decode<T: DeserializeOwned>(json: &str) -> io::Result<T> {
    let mut parser = serde_json::Deserializer::from_str(json);
    parser.disable_recursion_limit();
    T::deserialize(&mut parser).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

impl Place {
    fn checksum(self, json: &str) -> u32 {
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(&self.file.to_le_bytes());
        hasher.update(&(self.offset as u64).to_le_bytes());
        hasher.update(json.as_bytes());
        hasher.finalize()
    }
}
