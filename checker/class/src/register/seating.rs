//! Finds the row of each sender in a download.

use std::collections::{BTreeMap, BTreeSet};

use super::{Claim, Member, Register, Row, Seat, Work, composed};
use crate::identity::{Fit, Fits, Identity, Kind, Scope, name};
use crate::sender::{Platform, Sender};

/// How a sender's row is found. The first case that fits applies.
///
/// | match | the sender is | and |
/// |---|---|---|
/// | `Id` | a plain folder | a row has exactly its name |
/// | | a plain folder, and the only one of its name in this run | an id fits one row, which nobody has taken in this run |
/// | | from a platform | an id fits one row |
/// | | either | an id fits several such rows, and one of them has exactly the sender's name |
/// | `Name` | the only one of their name in this run | exactly one row passes [`Register::may_be_matched_by_name`], and no two rows or students on the roster have that name |
/// | `New` | anyone else | |
///
/// The ids include those that the roster adds. An id fits only if no other id contradicts it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Match {
    Id(usize),
    Name(usize),
    New,
}

/// A sender, with all that is known about them before they get a row.
struct Candidate<'c> {
    claim: &'c Claim,
    /// Whether another sender in this run would get a row of the same name.
    has_namesake: bool,
    /// Who they may be on the roster.
    listed: Fits,
    /// What the download says, and what the roster adds if the match there is firm.
    identity: Identity,
    /// The rows that have an id or a name in common with them.
    similar_rows: Fits,
}

impl Candidate<'_> {
    /// The name for their row.
    fn row_name(&self) -> &str {
        if self.has_namesake {
            &self.claim.longer_name
        } else {
            &self.claim.name
        }
    }

    fn is_plain_folder(&self) -> bool {
        self.claim.sender.is_none()
    }
}

impl Register<'_> {
    /// The rows of all senders of a run, in their order.
    pub fn seat(&mut self, claims: &[Claim]) -> Vec<Seat> {
        // A plain folder and a platform's sender are never namesakes.
        let name_of = |claim: &Claim| (claim.sender.is_some(), composed(&claim.name));
        let mut with_name = BTreeMap::<_, usize>::new();
        for claim in claims {
            *with_name.entry(name_of(claim)).or_default() += 1;
        }

        // Better evidence chooses first: a platform's senders before plain folders, and among each, those whose name is a row's.
        let mut order: Vec<usize> = (0..claims.len()).collect();
        order.sort_by_cached_key(|index| {
            let Claim { sender, name, .. } = &claims[*index];
            (sender.is_none(), self.row_named(name).is_none())
        });

        let mut seats = BTreeMap::new();
        for index in order {
            let claim = &claims[index];
            let candidate = self.candidate(claim, with_name[&name_of(claim)] > 1);
            seats.insert(index, self.seat_one(candidate));
        }
        seats.into_values().collect()
    }

    fn candidate<'c>(&self, claim: &'c Claim, has_namesake: bool) -> Candidate<'c> {
        let listed = self.enrolled.sender(&claim.identity, &self.exercises);
        let identity = self.completed(claim.identity.clone(), &listed);
        Candidate {
            similar_rows: self.directory.find(&identity, Scope::Term),
            claim,
            has_namesake,
            listed,
            identity,
        }
    }

    fn seat_one(&mut self, mut candidate: Candidate) -> Seat {
        let claim = candidate.claim;
        let found = self.find(&candidate);

        let mut alike = Vec::new();
        let row = match found {
            Match::Id(row) => {
                // The new result may replace the only line that has the row's ids, so it takes them over.
                let known = self.directory.get(row);
                candidate.identity = if candidate.is_plain_folder() {
                    known.clone()
                } else {
                    candidate.identity.and(known)
                };
                candidate.listed = self.enrolled.sender(&candidate.identity, &self.exercises);
                row
            }
            Match::Name(row) => row,
            Match::New => {
                alike = self.rows_to_check(&candidate);
                let name = self.free_name(&[candidate.row_name(), &claim.longer_name]);
                let (identity, listed) = (candidate.identity.clone(), candidate.listed.clone());
                self.add(&name, claim.sender.clone(), identity, listed)
            }
        };
        self.rows[row].taken_from = Some(claim.source.clone());

        let Row { name, sender, .. } = &self.rows[row];
        Seat {
            member: Member {
                row: name.clone(),
                identity: candidate.identity,
                sender: claim.sender.clone().or(sender.clone()),
            },
            is_by_name: matches!(found, Match::Name(_)),
            alike,
            listed: candidate.listed,
        }
    }

    fn find(&self, candidate: &Candidate) -> Match {
        if let Some(row) = self.row_by_id(candidate) {
            Match::Id(row)
        } else if let Some(row) = self.row_by_name(candidate) {
            Match::Name(row)
        } else {
            Match::New
        }
    }

    fn row_by_id(&self, candidate: &Candidate) -> Option<usize> {
        let named = self.row_named(candidate.row_name());
        let mut rows = candidate.similar_rows.best.clone();

        if candidate.is_plain_folder() {
            if named.is_some() {
                return named;
            }
            // `mon/lee` and `tue/lee` both have the id `lee`, so it cannot tell them apart.
            if candidate.row_name() != candidate.claim.name {
                return None;
            }
            // Two folders side by side are two students, even if they are called `Lee` and `lee`.
            rows.retain(|row| self.rows[*row].taken_from.is_none());
        }

        // `Respelled` is the weakest fit that is still an id, such as the same username in another case.
        let is_by_id = candidate.similar_rows.fit >= Some(Fit::Respelled);
        match rows[..] {
            _ if !is_by_id => None,
            [only] => Some(only),
            _ => named.filter(|named| rows.contains(named)),
        }
    }

    fn row_by_name(&self, candidate: &Candidate) -> Option<usize> {
        let names = candidate.claim.identity.only_names();
        let is_shared_name = candidate.has_namesake
            || self.enrolled.find(&names).best.len() > 1
            || self.directory.find(&names, Scope::Term).best.len() > 1;
        if is_shared_name {
            return None;
        }

        let mut rows = BTreeSet::from_iter(candidate.similar_rows.best.iter().copied());
        rows.extend(self.row_named(&candidate.claim.name));
        if let Some(person) = candidate.listed.only() {
            rows.extend(self.rows_of(person));
        }
        rows.retain(|row| self.may_be_matched_by_name(candidate, *row));
        rows.first().copied().filter(|_| rows.len() == 1)
    }

    /// Whether a row that no id gives to the sender may still be theirs. All of these must hold:
    ///
    /// 1. Nobody has taken the row in this run, and no id contradicts the match.
    /// 2. If both are found on the roster, they are the same student there. Otherwise, the row is called like the sender's new
    ///    row would be, or a platform has given both the same name.
    /// 3. The match replaces no work on this run's exercises. The exception is work in the row that is called like the sender's,
    ///    unless it came from Moodle: there, the same assignment has the same participant number, which would have been an id.
    fn may_be_matched_by_name(&self, candidate: &Candidate, index: usize) -> bool {
        let (row, known) = (&self.rows[index], self.directory.get(index));
        let name = &candidate.claim.name;
        let has_row_name = self.row_named(name) == Some(index);

        let contradiction = candidate.identity.contradiction(known, Scope::Term);
        let is_available = row.taken_from.is_none() && contradiction.is_none();

        let is_same_student = match (row.listed.only(), candidate.listed.only()) {
            (Some(one), Some(other)) => one == other,
            _ => {
                has_row_name
                    || !candidate.is_plain_folder() && known.names.contains(&composed(name))
            }
        };

        let may_replace_work = match row.work {
            Work::None => true,
            Work::FromElsewhere => has_row_name,
            Work::FromMoodle => false,
        };

        is_available && is_same_student && may_replace_work
    }

    /// The names of the rows that may belong to a sender who is about to get a new one. The instructor is asked to check them.
    fn rows_to_check(&self, candidate: &Candidate) -> Vec<String> {
        let similar = &candidate.similar_rows;
        let mut rows = BTreeSet::from_iter(similar.best.iter().copied());
        for (row, kind) in &similar.ruled_out {
            if self.may_have_changed_id(candidate, *row, *kind) {
                rows.insert(*row);
            }
        }

        if let Some(own) = moodle_name(&candidate.claim.sender) {
            let all = 0..self.rows.len();
            rows.extend(all.filter(|row| self.may_differ_by_group(candidate, own, *row)));
            // In one download, two participants are two people.
            rows.retain(|row| self.rows[*row].taken_from.as_ref() != Some(&candidate.claim.source));
        }

        let names = rows.into_iter().map(|row| self.rows[row].name.clone());
        names.collect()
    }

    /// Whether a row that an id of this kind rules out may be the sender's anyway, because an address or a number can change.
    fn may_have_changed_id(&self, candidate: &Candidate, index: usize, kind: Kind) -> bool {
        let has_another_id_in_common =
            candidate.identity.fit(self.directory.get(index)) >= Some(Fit::Respelled);

        // A platform's account never changes. And if the row is someone else's on the roster or in this run, there are two people.
        let row = &self.rows[index];
        let is_unclaimed = row.listed.firm().is_none() && row.taken_from.is_none();
        has_another_id_in_common || is_unclaimed && !matches!(kind, Kind::Account(_))
    }

    /// Whether a row's name in Moodle may be the sender's `own`, apart from a group's name and a hyphen before one of them.
    fn may_differ_by_group(&self, candidate: &Candidate, own: &str, index: usize) -> bool {
        let Some(other) = moodle_name(&self.rows[index].sender) else {
            return false;
        };
        let known = self.directory.get(index);
        (own.contains('-') || other.contains('-'))
            && (name::ends_with(own, other) || name::ends_with(other, own))
            && candidate
                .identity
                .contradiction(known, Scope::Term)
                .is_none()
    }
}

fn moodle_name(sender: &Option<Sender>) -> Option<&str> {
    let sender = sender.as_ref()?;
    (sender.platform == Platform::Moodle).then_some(&sender.name)
}
