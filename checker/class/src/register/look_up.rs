//! Finds the students whom an instructor names, in a decision or in the table of owners.

use std::collections::BTreeSet;

use super::{Member, Register, composed};
use crate::identity::{Fit, Fits, Identity, Scope, folded};

/// Whom a text means. The first case that fits applies.
///
/// | the text | meaning |
/// |---|---|
/// | is exactly the name of a row | `Row` |
/// | is exactly the label of a student on the roster | `Listed` |
/// | fits nobody as an id or a name | `Nobody` |
/// | fits the roster at least as well as any row | `Listed`, or `Several` if it fits more than one student there |
/// | fits a row better | `Row`, or `Several` if it fits more than one row |
///
/// An id is a better fit than a name: see [`Fit`].
enum Meaning {
    Row(usize),
    /// A student on the roster, who may have no row yet.
    Listed(usize),
    /// The names or labels of those who fit.
    Several(Vec<String>),
    Nobody,
}

impl Register<'_> {
    /// The student whom an instructor means: by the name of their row, or by any id or name that is known.
    ///
    /// # Errors
    /// The students, if several fit.
    pub fn look_up(&mut self, text: &str) -> Result<Option<Member>, Vec<String>> {
        match self.meaning(text) {
            Meaning::Row(row) => Ok(Some(self.member(row))),
            Meaning::Listed(person) => Ok(Some(self.enroll(person))),
            Meaning::Several(students) => Err(students),
            Meaning::Nobody => Ok(None),
        }
    }

    fn meaning(&self, text: &str) -> Meaning {
        if let Some(row) = self.row_named(text) {
            return Meaning::Row(row);
        }
        let mut roster = self.enrolled.all.iter();
        if let Some(person) = roster.position(|it| composed(&it.label) == composed(text)) {
            return Meaning::Listed(person);
        }

        let typed = Identity::typed(text);
        let rows = self.directory.find(&typed, Scope::Term);
        let listed = self.enrolled.find(&typed);
        if listed.fit.is_none() && rows.fit.is_none() {
            Meaning::Nobody
        } else if listed.fit >= rows.fit {
            let several = || Meaning::Several(self.labels(&listed.best));
            listed.only().map_or_else(several, Meaning::Listed)
        } else {
            let names = rows.best.iter().map(|row| self.rows[*row].name.clone());
            let several = || Meaning::Several(names.collect());
            rows.only().map_or_else(several, Meaning::Row)
        }
    }

    /// The members of a group on the roster.
    pub fn group(&mut self, name: &str) -> Vec<Member> {
        let roster = &self.enrolled.all;
        let groups = roster.iter().filter_map(|listed| listed.group.as_deref());

        // Moodle drops signs from the names of folders. If that makes two groups look the same, only the exact name counts.
        let mut fitting: BTreeSet<&str> = groups.filter(|it| folded(it) == folded(name)).collect();
        if fitting.len() > 1 {
            fitting.retain(|group| *group == name);
        }

        let is_member = |person: &usize| {
            let group = roster[*person].group.as_deref();
            group.is_some_and(|group| fitting.contains(group))
        };
        let members = (0..roster.len()).filter(is_member);
        members.map(|person| self.enroll(person)).collect()
    }

    /// A new student, whom an instructor has named.
    pub fn admit(&mut self, text: &str) -> Member {
        let name = self.free_name(&[text]);
        let row = self.add(&name, None, Identity::plain(text), Fits::default());
        self.member(row)
    }

    /// The row of a student on the roster. If several rows fit them, it is the first that fits firmly. They get a new row if there
    /// is no such row.
    fn enroll(&mut self, person: usize) -> Member {
        let mut rows = self.rows_of(person);
        if rows.len() > 1 {
            rows.retain(|row| self.rows[*row].listed.firm().is_some());
        }

        let identity = self.enrolled.identity(person);
        let row = rows.first().copied().unwrap_or_else(|| {
            let listed = &self.enrolled.all[person];
            let fits = Fits {
                best: vec![person],
                fit: Some(Fit::Id),
                ruled_out: Vec::new(),
            };
            let name = self.free_name(&[&listed.label]);
            self.add(&name, listed.sender.clone(), identity.clone(), fits)
        });

        let member = self.member(row);
        Member {
            identity: member.identity.and(identity),
            ..member
        }
    }
}
