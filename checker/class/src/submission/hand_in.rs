//! One file or folder of a download, and its authors.

use std::slice;

use serde::{Deserialize, Serialize};

use super::Contents;
use super::parcel::{Parcel, Part};
use crate::file_names::join;
use crate::identity::Identity;
use crate::sender::Sender;
use sandbox::text::digest;

/// A file or folder that was handed in.
#[derive(Clone)]
pub struct HandIn {
    /// Its path in the download, or among the listed paths. It is the same on every machine.
    pub path: String,
    /// The name of the folder or download that was given.
    pub folder: String,
    /// The name of its owner's row, if nothing else is known. `None` for a piece that only the instructor can assign.
    pub plain: Option<String>,
    /// Whose it is, as far as a platform says.
    pub authors: Vec<Author>,
    /// Its contents, under the name that the student gave them.
    pub part: Part,
}

/// A student whom a platform names.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Author {
    pub sender: Sender,
    pub identity: Identity,
    /// The path under which the platform's bulk upload takes their feedback.
    pub feedback: Option<String>,
    /// The offset of the sender's time from UTC, if the platform gives one.
    pub utc_offset: Option<String>,
}

/// A hand-in whose contents have been hashed.
#[derive(Clone)]
pub struct Upload {
    pub hand_in: HandIn,
    /// A hash of its senders and its texts.
    pub digest: String,
}

impl HandIn {
    /// Reads and hashes it.
    pub fn hashed(self) -> Upload {
        let saved = match &self.part.parcel {
            Parcel::Saved(saved) => saved.digest.clone(),
            _ => None,
        };
        let digest = saved.unwrap_or_else(|| {
            let contents = self.contents().digest();
            let senders = self.authors.iter().map(|author| author.sender.id.as_str());
            digest(
                Vec::from_iter(senders.chain([&*contents]))
                    .join("\0")
                    .as_bytes(),
            )
        });
        Upload {
            hand_in: self,
            digest,
        }
    }

    pub fn contents(&self) -> Contents {
        Contents::of(slice::from_ref(&self.part))
    }

    /// The piece at a path inside it.
    pub fn piece(&self, inside: &str) -> Option<HandIn> {
        Some(HandIn {
            path: join(&self.path, inside),
            folder: String::new(),
            plain: None,
            authors: Vec::new(),
            part: self.part.at(inside)?,
        })
    }
}

impl Upload {
    /// What decisions call it. Another download can have other work at the same path.
    pub fn checksum(&self) -> String {
        checksum(&self.hand_in.path, &self.digest)
    }
}

/// The letter keeps a spreadsheet from reading a number.
pub fn checksum(path: &str, contents: &str) -> String {
    format!(
        "u{}",
        &digest(format!("{path}\0{contents}").as_bytes())[..10]
    )
}

/// Whether a cell has the form of a [`checksum`].
pub fn is_checksum(cell: &str) -> bool {
    cell.starts_with('u')
}

/// The checksum that the owners tables of releases up to 0.1.7 had for a digest.
pub fn table_checksum(digest: &str) -> String {
    format!("x{}", digest.get(..8).unwrap_or(digest))
}

/// Whether a checksum in the form that tables had fits a hand-in: its sender, or its contents.
pub fn is_table_checksum(checksum: &str, upload: &Upload) -> bool {
    let sender = upload.hand_in.authors.first();
    let sender = sender.map(|author| digest(author.sender.id.as_bytes()));
    let mut digests = sender.iter().chain([&upload.digest]);
    digests.any(|digest| table_checksum(digest) == checksum)
}

impl Author {
    pub fn new(sender: Sender, feedback: Option<String>) -> Author {
        Author {
            identity: Identity::sent(&sender),
            sender,
            feedback,
            utc_offset: None,
        }
    }
}
