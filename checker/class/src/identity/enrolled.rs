//! The students of a roster.

use super::{Directory, Fit, Fits, Identity, Kind, Scope};
use crate::sender::{Platform, Sender};

/// A student on a roster.
#[derive(Clone, Debug)]
pub struct Listed {
    /// The name of their row in `grades.csv` until they hand something in.
    pub label: String,
    /// What they would be called in a download of the roster's platform.
    pub sender: Option<Sender>,
    /// Their group, in Moodle's worksheet.
    pub group: Option<String>,
    /// When they handed in, in Moodle's worksheet.
    pub time: Option<String>,
}

/// The students of a roster; none by default.
#[derive(Clone, Debug, Default)]
pub struct Enrolled {
    /// The students, in the roster's order.
    pub all: Vec<Listed>,
    /// Whether the roster was given to this run. One that is only remembered belongs to an earlier assignment.
    pub is_current: bool,
    directory: Directory,
}

impl Enrolled {
    /// Adds a student.
    pub fn add(&mut self, listed: Listed, identity: Identity) {
        self.all.push(listed);
        self.directory.add(identity);
    }

    /// What the roster says about a student.
    pub fn identity(&self, index: usize) -> &Identity {
        self.directory.get(index)
    }

    /// Who `wanted` may be, whatever assignment it is known from.
    pub fn find(&self, wanted: &Identity) -> Fits {
        self.directory.find(wanted, Scope::Term)
    }

    /// Who may have handed in work on these exercises as `wanted`.
    pub fn sender(&self, wanted: &Identity, exercises: &[&str]) -> Fits {
        let scope = match self.is_current {
            true => Scope::Assignment,
            false => Scope::Term,
        };
        let found = self.directory.find(wanted, scope);
        let has_account = wanted
            .ids
            .iter()
            .any(|id| matches!(id.kind, Kind::Account(_)));
        if found.fit.is_some() || !found.ruled_out.is_empty() || has_account {
            return found;
        }
        // A repository has the assignment before the username, and both can contain hyphens.
        let folders = wanted.ids.iter().filter(|id| id.kind == Kind::Other);
        let mut ends = Identity::default();
        for folder in folders.map(|id| &id.value) {
            for (hyphen, _) in folder.match_indices('-') {
                let (start, end) = (&folder[..hyphen], &folder[hyphen + 1..]);
                if exercises.contains(&start) {
                    return self.directory.find(&Identity::plain(end), scope);
                }
                ends = ends.with(Kind::Account(Platform::Classroom), end);
            }
        }
        let found = self.directory.find(&ends, scope);
        match found.fit {
            Some(Fit::Account) => Fits {
                fit: Some(Fit::Ending),
                ..found
            },
            _ => Fits::default(),
        }
    }
}
