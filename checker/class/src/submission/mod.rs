//! Reads what a class handed in: who sent what, and which of their files is their work on which exercise.
//!
//! Everything in a submission is hostile: names, links, pipes, sizes, archives that unpack to more than there is space for.
//! So no link is followed, no name becomes a path on disk, and all reading has limits.
//!
//! `roll` turns paths into submissions: `shape` tells a class from a student, and `platform` reads names. `unpack` reads the texts of one, and `find`
//! chooses among them. The result is a [`Work`].

mod clues;
mod find;
mod gradescope;
mod names;
mod parcel;
mod platform;
mod roll;
mod shape;
mod text;
mod unpack;
mod work;
pub(crate) mod zip;

#[cfg(test)]
mod tests;

use self::parcel::Part;
use crate::line::Sender;

pub use find::Finder;
pub use names::identity;
pub use roll::{Reading, Roll};
pub use unpack::Contents;
pub use work::Work;

/// The maximum size of a student's file, in bytes.
pub const FILE_LIMIT: u64 = 256 * 1024;

/// All that one student handed in.
#[derive(Clone)]
pub struct Submission {
    /// The name of the student's row in the gradebook, from which hidden seeds are derived.
    pub student: String,
    /// The latest first; at least one.
    attempts: Vec<Attempt>,
}

#[derive(Clone)]
struct Attempt {
    sender: Option<Sender>,
    parts: Vec<Part>,
}

/// What was found for an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Taken {
    /// Nothing.
    Missing,
    /// Something that is not graded, and the reason.
    Refused(String),
    /// Something that a person has to look at, and the reason.
    Unclear(String),
    /// The machine failed to read the submission, for this reason.
    Unreadable(String),
    /// The student's work.
    Work(Work),
}

/// What was found for an exercise, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// What was found.
    pub taken: Taken,
    /// The attempt in which it was found.
    pub sender: Option<Sender>,
    /// The path in the submission of the main file.
    pub path: Option<String>,
    /// Whether that file is the untouched stub.
    pub is_stub: bool,
    /// Why other work could be meant. That matters only if this does not get all points.
    pub doubt: Option<String>,
    /// A different file that calls itself a backup. That matters only if the work gets no points.
    pub backup: Option<String>,
    /// Some of the files that were not taken for any exercise.
    pub ignored: Vec<String>,
}

impl From<Taken> for Found {
    fn from(taken: Taken) -> Found {
        Found {
            taken,
            sender: None,
            path: None,
            is_stub: false,
            doubt: None,
            backup: None,
            ignored: Vec::new(),
        }
    }
}

impl Found {
    /// Whether the student has done nothing for the exercise.
    pub fn is_nothing(&self) -> bool {
        self.is_stub || self.taken == Taken::Missing
    }
}

impl Submission {
    /// What the platform says about the latest attempt.
    pub fn sender(&self) -> Option<&Sender> {
        self.attempts.first()?.sender.as_ref()
    }

    /// What there is for each of the finder's exercises, in the latest attempt that has anything for it.
    pub fn take(&self, finder: &Finder<'_>) -> Vec<Found> {
        let mut all: Vec<Found> = Vec::new();
        for attempt in &self.attempts {
            let mut found = finder.find(&self.student, &Contents::of(&attempt.parts));
            for found in &mut found {
                found.sender.clone_from(&attempt.sender);
            }
            if all.is_empty() {
                all = found;
            } else {
                let pairs = all.iter_mut().zip(found);
                for (later, earlier) in pairs {
                    if later.is_nothing() && !earlier.is_nothing() {
                        *later = earlier;
                    }
                }
            }
            if !all.iter().any(Found::is_nothing) {
                break;
            }
        }
        all
    }
}
