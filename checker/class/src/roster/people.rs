//! The students on a roster.

use serde::{Deserialize, Serialize};

use super::headers::{Role, kind_of};
use crate::identity::{Enrolled, Identity, Kind, Listed, key};
use crate::sender::{Platform, Sender};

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
    /// Those of their ids whose kind a header tells.
    #[serde(default, skip_serializing_if = "Identity::is_empty")]
    pub identity: Identity,
    /// Their group, in Moodle's worksheet.
    #[serde(skip)]
    pub group: Option<String>,
    /// When they handed in, in Moodle's worksheet.
    #[serde(skip)]
    pub time: Option<String>,
}

impl Person {
    /// The person in this row, if it has a name or an id.
    pub fn new(
        row: usize,
        cells: &[String],
        header: &[String],
        roles: &[Option<Role>],
    ) -> Option<Person> {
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
        let mut identity = Identity::default();
        for ((cell, header), role) in cells.iter().zip(header).zip(roles) {
            if let (Some(Role::Id), Some(kind)) = (role, kind_of(header)) {
                identity = identity.with(kind, cell.trim());
            }
        }
        Some(Person {
            identity,
            group: None,
            time: None,
            row,
            label: label.clone(),
            name,
            ids,
            account: None,
        })
    }
}

/// The students of a roster from `platform`, ready to be looked up.
pub fn enrolled(people: &[Person], platform: Option<Platform>) -> Enrolled {
    let mut enrolled = Enrolled::default();
    for person in people {
        let mut identity = person.identity.clone().called(&person.name);
        // A column "Student" can contain usernames or addresses.
        let single = Some(&person.name).filter(|name| !name.contains(' '));
        let typed: Vec<String> = identity.keys().collect();
        for id in person
            .ids
            .iter()
            .chain(single)
            .filter(|id| !typed.contains(&key(id)))
        {
            identity = identity.with(Kind::Other, id);
            // A column of ids can contain names, as in GitHub Classroom's roster.
            if id.contains(' ') && !id.contains(char::is_numeric) {
                identity = identity.called(id);
            }
        }
        let sender = platform
            .zip(person.account.clone())
            .map(|(platform, id)| Sender {
                platform,
                name: if person.name.is_empty() {
                    id.clone()
                } else {
                    person.name.clone()
                },
                id,
                attempt: None,
                late: None,
            });
        if let Some(sender) = &sender {
            identity = identity.with(Kind::Account(sender.platform), &sender.id);
        }
        let listed = Listed {
            label: person.label.clone(),
            sender,
            group: person.group.clone(),
            time: person.time.clone(),
        };
        enrolled.add(listed, identity);
    }
    enrolled
}
