//! Gives each sender a row of the gradebook: the one that they have, or else a new one.
//!
//! In doubt, a sender gets a new row. Two rows can be joined later, but one row cannot tell whose results it has.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization;

use crate::identity::{Directory, Enrolled, Fit, Fits, Identity, Kind, Scope, folded, name};
use crate::line::Line;
use crate::sender::{Platform, Sender};

/// Someone who needs a row.
#[derive(Clone, Debug)]
pub struct Claim {
    /// The name for a new row.
    pub name: String,
    /// The name for a new row if someone else has the first.
    pub longer_name: String,
    /// Who the platform says that it is; `None` if there is only the name of a file or folder.
    pub sender: Option<Sender>,
    /// All that the download says about them.
    pub identity: Identity,
    /// The download or folder that they are in.
    pub source: String,
}

/// A student who has a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// The name of the row.
    pub row: String,
    /// What to record about them.
    pub identity: Identity,
    /// What their platform calls them.
    pub sender: Option<Sender>,
}

impl Member {
    /// Whether an instructor's text means this student only as far as it could mean a namesake.
    pub fn is_guessed_from(&self, text: &str) -> bool {
        self.row != text
            && Identity::typed(text)
                .fit(&self.identity)
                .is_some_and(Fit::is_weak)
    }
}

/// The row that a claim has got, and how.
#[derive(Clone, Debug)]
pub struct Seat {
    /// The student.
    pub member: Member,
    /// Whether only a name says that this earlier row is theirs.
    pub is_by_name: bool,
    /// The other rows that may be theirs.
    pub alike: Vec<String>,
    /// Who they may be on the roster.
    pub listed: Fits,
}

struct Row {
    name: String,
    sender: Option<Sender>,
    /// Who it may be on the roster.
    listed: Fits,
    /// Whether it has work on this run's exercises, and whether that came from Moodle.
    has_work: bool,
    has_moodles_work: bool,
    /// The source of the claim that has got it in this run.
    claimed: Option<String>,
}

/// The rows of a gradebook.
pub struct Register<'a> {
    /// The roster.
    pub enrolled: &'a Enrolled,
    exercises: Vec<&'a str>,
    rows: Vec<Row>,
    /// The identities of the rows, with what the roster adds.
    directory: Directory,
    by_name: BTreeMap<String, usize>,
}

/// A Mac writes `ë` as two characters.
fn composed(name: &str) -> String {
    name.nfc().collect()
}

impl<'a> Register<'a> {
    /// The rows of these lines. `exercises` are those that are about to be graded.
    pub fn new(lines: &[Line], enrolled: &'a Enrolled, exercises: &[&'a str]) -> Register<'a> {
        let mut register = Register {
            enrolled,
            exercises: exercises.to_vec(),
            rows: Vec::new(),
            directory: Directory::default(),
            by_name: BTreeMap::new(),
        };
        let mut students = BTreeMap::<&str, Vec<&Line>>::new();
        for line in lines {
            students.entry(&line.student).or_default().push(line);
        }
        for (student, lines) in students {
            let identities = lines.iter().map(|line| Identity::of(line));
            let identity = identities.fold(Identity::default(), |all, one| all.and(&one));
            let mut listed = enrolled.find(&identity);
            if listed.fit.is_none() {
                listed = enrolled.sender(&identity, exercises);
            }
            let sender = lines.iter().find_map(|line| line.sender.clone());
            let row = register.add(student, sender, identity, listed);
            let work = lines.iter().filter(|line| !line.is_empty_handed());
            for line in work.filter(|line| exercises.contains(&&*line.exercise)) {
                let platform = line.sender.as_ref().map(|sender| sender.platform);
                register.rows[row].has_work = true;
                register.rows[row].has_moodles_work |= platform == Some(Platform::Moodle);
            }
        }
        register
    }

    /// The [`crate::identity::key`]s of all ids on the roster and in the gradebook.
    pub fn keys(&self) -> BTreeSet<String> {
        let listed = (0..self.enrolled.all.len()).map(|index| self.enrolled.identity(index));
        let rows = (0..self.rows.len()).map(|index| self.directory.get(index));
        listed.chain(rows).flat_map(Identity::keys).collect()
    }

    /// The rows of all senders of a run, in their order.
    pub fn seat(&mut self, claims: &[Claim]) -> Vec<Seat> {
        let called = |claim: &Claim| (claim.sender.is_some(), composed(&claim.name));
        let mut counts = BTreeMap::<_, usize>::new();
        for claim in claims {
            *counts.entry(called(claim)).or_default() += 1;
        }
        // Those who know more about themselves choose first.
        let mut order: Vec<usize> = (0..claims.len()).collect();
        order.sort_by_cached_key(|index| {
            let (has_sender, name) = called(&claims[*index]);
            (!has_sender, !self.by_name.contains_key(&name))
        });
        let mut seats = BTreeMap::new();
        for index in order {
            let claim = &claims[index];
            seats.insert(index, self.seat_one(claim, counts[&called(claim)] > 1));
        }
        seats.into_values().collect()
    }

    fn seat_one(&mut self, claim: &Claim, has_namesake: bool) -> Seat {
        let mut listed = self.enrolled.sender(&claim.identity, &self.exercises);
        let mut identity = self.completed(claim.identity.clone(), &listed);
        let name = match has_namesake {
            true => &claim.longer_name,
            false => &claim.name,
        };
        let known = self.directory.find(&identity, Scope::Term);
        let by_id = self.by_id(claim, name, &known);
        let by_name = || self.by_name_alone(claim, &identity, &listed, &known);
        let earlier = by_id.or_else(|| by_name().filter(|_| !has_namesake));
        let mut alike = Vec::new();
        if let Some(row) = by_id {
            // The new result may replace the only line that has the row's ids.
            let own = self.directory.get(row);
            identity = match claim.sender {
                Some(_) => identity.and(own),
                None => own.clone(),
            };
            listed = self.enrolled.sender(&identity, &self.exercises);
        } else if earlier.is_none() {
            alike = self.alike(claim, &identity, &known);
        }
        let row = earlier.unwrap_or_else(|| {
            let name = self.free(&[name, &claim.longer_name]);
            self.add(
                &name,
                claim.sender.clone(),
                identity.clone(),
                listed.clone(),
            )
        });
        self.rows[row].claimed = Some(claim.source.clone());
        let member = self.member(row);
        Seat {
            member: Member {
                identity,
                sender: claim.sender.clone().or(member.sender),
                row: member.row,
            },
            is_by_name: earlier.is_some() && by_id.is_none(),
            alike,
            listed,
        }
    }

    /// The row that an id gives a claim. For a folder, that can be the row's own name.
    fn by_id(&self, claim: &Claim, name: &str, known: &Fits) -> Option<usize> {
        let named = self.by_name.get(&composed(name)).copied();
        if claim.sender.is_none() && named.is_some() {
            return named;
        }
        let mut rows = known.best.clone();
        // Two folders side by side are two students, even if they are called `Lee` and `lee`.
        rows.retain(|row| claim.sender.is_some() || self.rows[*row].claimed.is_none());
        let is_apart = claim.sender.is_none() && name != claim.name;
        match rows[..] {
            _ if known.fit < Some(Fit::Respelled) || is_apart => None,
            [only] => Some(only),
            _ => named.filter(|named| rows.contains(named)),
        }
    }

    /// The one row that has a claim's name, if nobody is known to have the same, and if that replaces nobody's work.
    fn by_name_alone(
        &self,
        claim: &Claim,
        identity: &Identity,
        listed: &Fits,
        known: &Fits,
    ) -> Option<usize> {
        let names = claim.identity.only_names();
        let namesakes = [
            self.enrolled.find(&names),
            self.directory.find(&names, Scope::Term),
        ];
        if namesakes.iter().any(|found| found.best.len() > 1) {
            return None;
        }
        let named = self.by_name.get(&composed(&claim.name)).copied();
        let is_theirs = |index: &usize| {
            let (row, own) = (&self.rows[*index], self.directory.get(*index));
            let is_called_so = claim.sender.is_some() && own.names.contains(&composed(&claim.name));
            let is_same = match (row.listed.only(), listed.only()) {
                (Some(person), Some(other)) => person == other,
                _ => Some(*index) == named || is_called_so,
            };
            let replaces = row.has_moodles_work || (row.has_work && Some(*index) != named);
            let is_possible = identity.contradiction(own, Scope::Term).is_none();
            is_same && is_possible && !replaces && row.claimed.is_none()
        };
        let rows: BTreeSet<usize> = known.best.iter().copied().chain(named).collect();
        let rows: BTreeSet<usize> = rows
            .into_iter()
            .chain(self.rows_of(listed.only()))
            .collect();
        let rows: Vec<usize> = rows.into_iter().filter(is_theirs).collect();
        rows.first().copied().filter(|_| rows.len() == 1)
    }

    /// The rows that may belong to someone who is about to get a new one.
    fn alike(&self, claim: &Claim, identity: &Identity, known: &Fits) -> Vec<String> {
        let mut rows: BTreeSet<usize> = known.best.iter().copied().collect();
        // An address can change. But if the other row is someone else's on the roster, there are two people.
        let may_have_changed = |(row, kind): &&(usize, Kind)| {
            let Row {
                listed, claimed, ..
            } = &self.rows[*row];
            let is_open =
                !matches!(kind, Kind::Account(_)) && listed.firm().is_none() && claimed.is_none();
            is_open || identity.fit(self.directory.get(*row)) >= Some(Fit::Respelled)
        };
        rows.extend(
            known
                .ruled_out
                .iter()
                .filter(may_have_changed)
                .map(|(row, _)| *row),
        );
        let moodle = |sender: &Option<Sender>| {
            let sender = sender
                .as_ref()
                .filter(|sender| sender.platform == Platform::Moodle);
            sender.map(|sender| sender.name.clone())
        };
        // Moodle can put a group's name before a student's.
        if let Some(own) = moodle(&claim.sender) {
            rows.extend((0..self.rows.len()).filter(|index| {
                let other = moodle(&self.rows[*index].sender);
                let other = other.filter(|other| own.contains('-') || other.contains('-'));
                let is_like = other.is_some_and(|other| {
                    name::ends_with(&own, &other) || name::ends_with(&other, &own)
                });
                is_like
                    && identity
                        .contradiction(self.directory.get(*index), Scope::Term)
                        .is_none()
            }));
        }
        // In one download, two participants are two people.
        rows.retain(|row| {
            let is_beside = self.rows[*row].claimed.as_ref() == Some(&claim.source);
            !is_beside || moodle(&claim.sender).is_none()
        });
        let rows = rows.into_iter();
        rows.map(|row| self.rows[row].name.clone()).collect()
    }

    /// The student whom an instructor means: by the name of their row, or by any id or name that is known.
    ///
    /// # Errors
    /// The students, if several fit.
    pub fn look_up(&mut self, text: &str) -> Result<Option<Member>, Vec<String>> {
        if let Some(row) = self.by_name.get(&composed(text)) {
            return Ok(Some(self.member(*row)));
        }
        let mut labels = self.enrolled.all.iter();
        if let Some(person) = labels.position(|listed| composed(&listed.label) == composed(text)) {
            return Ok(Some(self.enroll(person)));
        }
        let typed = Identity::typed(text);
        let rows = self.directory.find(&typed, Scope::Term);
        let listed = self.enrolled.find(&typed);
        match (listed.only(), rows.only()) {
            _ if listed.fit.is_none() && rows.fit.is_none() => Ok(None),
            (Some(person), _) if listed.fit >= rows.fit => Ok(Some(self.enroll(person))),
            (_, Some(row)) if rows.fit > listed.fit => Ok(Some(self.member(row))),
            _ if listed.fit >= rows.fit => Err(self.labels(&listed.best)),
            _ => Err(rows
                .best
                .iter()
                .map(|row| self.rows[*row].name.clone())
                .collect()),
        }
    }

    /// The labels of these students of the roster.
    pub fn labels(&self, people: &[usize]) -> Vec<String> {
        let listed = people.iter().map(|person| &self.enrolled.all[*person]);
        listed.map(|listed| listed.label.clone()).collect()
    }

    /// The members of a group on the roster.
    pub fn group(&mut self, name: &str) -> Vec<Member> {
        let groups = self
            .enrolled
            .all
            .iter()
            .map(|listed| listed.group.as_deref());
        // Moodle drops signs from the names of folders, which can make two groups look the same.
        let fitting = groups
            .clone()
            .flatten()
            .filter(|group| folded(group) == folded(name));
        let mut fitting: BTreeSet<&str> = fitting.collect();
        if fitting.len() > 1 {
            fitting.retain(|group| *group == name);
        }
        let members = groups
            .enumerate()
            .filter(|(_, group)| group.is_some_and(|group| fitting.contains(group)));
        members.map(|(person, _)| self.enroll(person)).collect()
    }

    /// A new student, whom an instructor has named.
    pub fn admit(&mut self, text: &str) -> Member {
        let row = self.add(
            &self.free(&[text]),
            None,
            Identity::plain(text),
            Fits::default(),
        );
        self.member(row)
    }

    /// The row of a student of the roster; a new one if they have none.
    fn enroll(&mut self, person: usize) -> Member {
        let mut rows = self.rows_of(Some(person));
        if rows.len() > 1 {
            rows.retain(|row| self.rows[*row].listed.firm().is_some());
        }
        let (listed, identity) = (&self.enrolled.all[person], self.enrolled.identity(person));
        let row = rows.first().copied().unwrap_or_else(|| {
            let fits = Fits {
                best: vec![person],
                fit: Some(Fit::Id),
                ruled_out: Vec::new(),
            };
            let name = self.free(&[&listed.label]);
            self.add(&name, listed.sender.clone(), identity.clone(), fits)
        });
        let member = self.member(row);
        Member {
            identity: member.identity.and(identity),
            ..member
        }
    }

    fn rows_of(&self, person: Option<usize>) -> Vec<usize> {
        let is_theirs = |row: &usize| person.is_some() && self.rows[*row].listed.only() == person;
        (0..self.rows.len()).filter(is_theirs).collect()
    }

    fn member(&self, row: usize) -> Member {
        Member {
            row: self.rows[row].name.clone(),
            identity: self.directory.get(row).clone(),
            sender: self.rows[row].sender.clone(),
        }
    }

    /// An identity with what the roster knows, unless that would record a guess as a fact.
    fn completed(&self, identity: Identity, listed: &Fits) -> Identity {
        match listed.firm() {
            Some(person) => identity.and(self.enrolled.identity(person)),
            None => identity,
        }
    }

    /// The first of these names that no row has, or else the last with a number.
    fn free(&self, names: &[&str]) -> String {
        let last = names.last().copied().unwrap_or_default();
        let numbered = (2..).map(|number| format!("{last} ({number})"));
        let mut names = names.iter().map(|name| (*name).to_owned()).chain(numbered);
        let free = names.find(|name| !self.by_name.contains_key(&composed(name)));
        free.unwrap_or_default()
    }

    fn add(
        &mut self,
        name: &str,
        sender: Option<Sender>,
        identity: Identity,
        listed: Fits,
    ) -> usize {
        self.directory.add(self.completed(identity, &listed));
        self.by_name.insert(composed(name), self.rows.len());
        self.rows.push(Row {
            name: name.to_owned(),
            sender,
            listed,
            has_work: false,
            has_moodles_work: false,
            claimed: None,
        });
        self.rows.len() - 1
    }
}
