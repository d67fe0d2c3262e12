//! One file or folder of a download, and its authors.

use super::parcel::Part;
use crate::identity::Identity;
use crate::sender::Sender;

/// A file or folder that was handed in.
#[derive(Clone)]
pub struct HandIn {
    /// Its path in the download, or among the listed paths. It is the same on every machine.
    pub path: String,
    /// The name of the folder or download that was given.
    pub folder: String,
    /// The name of its owner's row, if nothing else is known. `None` for a piece that only the table can assign.
    pub plain: Option<String>,
    /// Whose it is, as far as a platform says.
    pub authors: Vec<Author>,
    /// Its contents, under the name that the student gave them.
    pub part: Part,
}

/// A student whom a platform names.
#[derive(Clone)]
pub struct Author {
    pub sender: Sender,
    pub identity: Identity,
    /// The path under which the platform's bulk upload takes their feedback.
    pub feedback: Option<String>,
    /// The offset of the sender's time from UTC, if the platform gives one.
    pub utc_offset: Option<String>,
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
