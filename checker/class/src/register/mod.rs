//! Knows which student has which row of the gradebook.
//!
//! `seating` finds the rows for the senders in a download, and `look_up` those for the students whom an instructor names.
//! In doubt, a sender gets a new row. Two rows can be joined later, but one row cannot tell whose results it has.

mod look_up;
mod seating;

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization;

use crate::identity::{Directory, Enrolled, Fit, Fits, Identity};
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
    /// Whether an instructor's text has found this student only by a weak fit, such as a name that someone else might have, too.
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

/// A row of the gradebook. Rows and the students on the roster are identified by their indexes.
struct Row {
    name: String,
    sender: Option<Sender>,
    /// Who it may be on the roster.
    listed: Fits,
    work: Work,
    /// The download or folder of the sender who has got it in this run.
    taken_from: Option<String>,
}

/// What a row already has for the exercises that are about to be graded. A wrong match would replace that.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Work {
    None,
    /// Work, none of which came from Moodle.
    FromElsewhere,
    FromMoodle,
}

impl Work {
    fn of(line: &Line) -> Work {
        match &line.sender {
            _ if line.is_empty_handed() => Work::None,
            Some(sender) if sender.platform == Platform::Moodle => Work::FromMoodle,
            _ => Work::FromElsewhere,
        }
    }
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
            register.add_existing(student, &lines);
        }
        register
    }

    /// Adds the row that has these lines.
    fn add_existing(&mut self, name: &str, lines: &[&Line]) {
        let identities = lines.iter().map(|line| Identity::of(line));
        let identity = identities.fold(Identity::default(), |all, one| all.and(&one));
        let sender = lines.iter().find_map(|line| line.sender.clone());

        let mut listed = self.enrolled.find(&identity);
        if listed.fit.is_none() {
            // This also tries the end of a folder's name, as in `ask-again-lee`.
            listed = self.enrolled.sender(&identity, &self.exercises);
        }

        let is_graded_now = |line: &&&Line| self.exercises.contains(&line.exercise.as_str());
        let works = lines.iter().filter(is_graded_now).map(|it| Work::of(it));
        let work = works.max().unwrap_or(Work::None);

        let row = self.add(name, sender, identity, listed);
        self.rows[row].work = work;
    }

    /// The [`crate::identity::key`]s of all ids on the roster and in the gradebook.
    pub fn keys(&self) -> BTreeSet<String> {
        let listed = (0..self.enrolled.all.len()).map(|index| self.enrolled.identity(index));
        let rows = (0..self.rows.len()).map(|index| self.directory.get(index));
        listed.chain(rows).flat_map(Identity::keys).collect()
    }

    /// The labels of these students of the roster.
    pub fn labels(&self, people: &[usize]) -> Vec<String> {
        let listed = people.iter().map(|person| &self.enrolled.all[*person]);
        listed.map(|listed| listed.label.clone()).collect()
    }

    /// The row with exactly this name.
    fn row_named(&self, name: &str) -> Option<usize> {
        self.by_name.get(&composed(name)).copied()
    }

    /// The rows that can only be this student of the roster.
    fn rows_of(&self, person: usize) -> Vec<usize> {
        let is_theirs = |row: &usize| self.rows[*row].listed.only() == Some(person);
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
    fn free_name(&self, names: &[&str]) -> String {
        let last = names.last().copied().unwrap_or_default();
        let numbered = (2..).map(|number| format!("{last} ({number})"));
        let mut names = names.iter().map(|name| (*name).to_owned()).chain(numbered);
        let free = names.find(|name| self.row_named(name).is_none());
        free.unwrap_or_default()
    }

    /// Adds a row, and returns its index.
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
            work: Work::None,
            taken_from: None,
        });
        self.rows.len() - 1
    }
}
