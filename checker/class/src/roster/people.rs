//! Finds the student on a roster who handed in a line.

use std::collections::{BTreeSet, HashMap};

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;

use super::sheet::Role;
use crate::line::{Line, Platform};

/// A student on a roster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Person {
    /// The index of their row.
    #[serde(skip)]
    pub row: usize,
    /// The name of their row in `grades.csv` until they hand something in.
    pub label: String,
    /// Their full name, in either order; may be empty.
    pub name: String,
    /// Their usernames, email addresses and student numbers.
    pub ids: Vec<String>,
    /// The id in the downloads of the roster's own platform. As a number, it means nothing anywhere else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
}

impl Person {
    /// The person in this row, if it has a name or an id.
    pub fn new(row: usize, cells: &[String], roles: &[Option<Role>]) -> Option<Person> {
        let all = |wanted: Role| {
            let cells = cells
                .iter()
                .zip(roles)
                .filter(move |(_, role)| **role == Some(wanted));
            cells
                .map(|(cell, _)| cell.trim())
                .filter(|cell| !cell.is_empty())
        };
        let [first, last, whole] =
            [Role::First, Role::Last, Role::Name].map(|role| all(role).next());
        // Beside a first name, a column "Name" has the last name.
        let parts: Vec<&str> = first.into_iter().chain(last.or(whole)).collect();
        let name = parts.join(" ");
        let ids: Vec<String> = all(Role::Id).map(str::to_owned).collect();
        let label = if name.is_empty() { ids.first()? } else { &name };
        Some(Person {
            row,
            label: label.clone(),
            name,
            ids,
            account: None,
        })
    }
}

/// The letters and digits of a text, in lower case and without accents. Platforms drop the rest from file names.
pub fn folded(text: &str) -> String {
    let is_accent = |letter: &char| ('\u{300}'..='\u{36f}').contains(letter);
    let letters = text
        .nfkd()
        .filter(|letter| letter.is_alphanumeric() && !is_accent(letter));
    letters.flat_map(char::to_lowercase).collect()
}

/// The ways to look up a person.
#[derive(PartialEq, Eq, Hash)]
enum Key {
    Account(String),
    Id(String),
    /// An email address without its domain.
    Mailbox(String),
    Name(String),
}

/// The students of a roster, ready to be looked up.
pub struct People<'a> {
    all: &'a [Person],
    platform: Option<Platform>,
    keys: HashMap<Key, BTreeSet<usize>>,
}

impl<'a> People<'a> {
    /// The students of a roster from `platform`.
    pub fn new(all: &'a [Person], platform: Option<Platform>) -> People<'a> {
        let mut keys: HashMap<Key, BTreeSet<usize>> = HashMap::new();
        for (place, person) in all.iter().enumerate() {
            let mut add = |key| keys.entry(key).or_default().insert(place);
            if let Some(account) = &person.account {
                add(Key::Account(lowered(account)));
            }
            // A column "Student" can contain usernames or addresses.
            let single = Some(&person.name).filter(|name| !name.contains(' '));
            for id in person.ids.iter().chain(single).map(|id| lowered(id)) {
                if let Some((mailbox, _)) = id.split_once('@') {
                    add(Key::Mailbox(mailbox.to_owned()));
                }
                add(Key::Id(id));
            }
            // A column of ids can contain names, as in GitHub Classroom's roster.
            let names = person.ids.iter().filter(|id| id.contains(' '));
            for name in names.chain([&person.name]) {
                // "Quill, Ada Marie" is "Ada Marie Quill".
                let mut words: Vec<String> = name
                    .split([' ', ',', '\u{a0}', '\u{3000}'])
                    .map(folded)
                    .collect();
                for _ in 0..words.len().min(LONGEST_NAME) {
                    words.rotate_left(1);
                    add(Key::Name(words.concat()));
                }
            }
        }
        keys.remove(&Key::Name(String::new()));
        People {
            all,
            platform,
            keys,
        }
    }

    /// The indexes of everyone who may have handed in `line`. It is a match only if there is exactly one.
    ///
    /// A line from the roster's own platform is matched by its account alone: a namesake from another course, or work
    /// for another Moodle assignment, must not fill a cell.
    pub fn candidates(&self, line: &Line) -> BTreeSet<usize> {
        let Some(sender) = &line.sender else {
            return self.by_folder(&line.student, &line.exercise);
        };
        match sender.platform {
            platform if Some(platform) == self.platform => {
                let mut found = self.get(Key::Account(lowered(&sender.id)));
                // A group's download has the group's number where a student's has the participant's.
                found.retain(|place| {
                    platform != Platform::Moodle || self.may_be_called(*place, &sender.name)
                });
                found
            }
            Platform::Canvas | Platform::Moodle => self.by_name(&sender.name),
            _ => self.by_id_or_name(&sender.id, &sender.name),
        }
    }

    /// The indexes of everyone with this name.
    pub fn by_name(&self, name: &str) -> BTreeSet<usize> {
        self.get(Key::Name(folded(name)))
    }

    /// GitHub Classroom puts the assignment before the username, and both can contain hyphens.
    fn by_folder(&self, folder: &str, exercise: &str) -> BTreeSet<usize> {
        let found = self.by_id_or_name(folder, folder);
        if !found.is_empty() {
            return found;
        }
        if let Some(login) = folder.strip_prefix(&format!("{exercise}-")) {
            return self.by_id_or_name(login, login);
        }
        let hyphens = folder
            .match_indices('-')
            .filter(|_| self.platform == Some(Platform::Classroom));
        hyphens
            .flat_map(|(hyphen, _)| self.get(Key::Account(lowered(&folder[hyphen + 1..]))))
            .collect()
    }

    /// Whether a name in Moodle's download fits: the person's own, or the word for an anonymous participant.
    fn may_be_called(&self, place: usize, name: &str) -> bool {
        let (person, called) = (&self.all[place], folded(name));
        let is_anonymous = person
            .ids
            .first()
            .is_some_and(|id| folded(id).starts_with(&called));
        is_anonymous
            || person
                .name
                .split([' ', ','])
                .all(|word| called.contains(&folded(word)))
    }

    fn by_id_or_name(&self, id: &str, name: &str) -> BTreeSet<usize> {
        let id = lowered(id);
        let exact = self.get(Key::Id(id.clone()));
        if !exact.is_empty() {
            return exact;
        }
        // An address fits a username and the other way around, but not an address at another domain.
        let by_mailbox = self.get(match id.split_once('@') {
            Some((mailbox, _)) => Key::Id(mailbox.to_owned()),
            None => Key::Mailbox(id),
        });
        let by_name = self.by_name(name);
        let both = &by_mailbox & &by_name;
        if both.is_empty() {
            &by_mailbox | &by_name
        } else {
            both
        }
    }

    fn get(&self, key: Key) -> BTreeSet<usize> {
        self.keys.get(&key).cloned().unwrap_or_default()
    }
}

/// The most words of a name that are tried as its beginning.
const LONGEST_NAME: usize = 12;

fn lowered(id: &str) -> String {
    id.nfc().flat_map(char::to_lowercase).collect()
}
