//! Hashes and cuts what a submission controls.

use sha2::{Digest, Sha256};

/// The SHA-256 hash, in hexadecimal.
pub fn digest(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

/// Two lowercase digits per byte.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Cuts a text that a submission can make as long as it likes to about `limit` bytes.
pub fn cut(mut text: String, limit: usize) -> String {
    if text.len() > limit {
        text.truncate(text.floor_char_boundary(limit));
        text.push_str("\n… and more\n");
    }
    text
}
