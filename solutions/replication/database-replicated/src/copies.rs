//! The entries that this node stores as a replica.

use simulator::Disk;

use super::Entry;

pub fn load(disk: &Disk, key: &str) -> Entry {
    disk.read(&place_of(key)).unwrap_or_default()
}

pub fn save_if_newer(disk: &mut Disk, key: &str, entry: &Entry) {
    if entry.version > load(disk, key).version {
        disk.write(&place_of(key), entry);
        disk.sync();
    }
}

/// The prefix keeps the keys of clients apart from the node's own.
fn place_of(key: &str) -> String {
    format!("data/{key}")
}
