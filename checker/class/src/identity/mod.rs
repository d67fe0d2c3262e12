//! Who is who. Hand-ins, rosters and the gradebook's rows are all compared in the same way.
//!
//! Ids decide. Two people with different ids of one kind are not the same, whatever their names. A name alone is a weak fit,
//! which callers must show.

mod directory;
mod enrolled;
pub(crate) mod name;
mod spelling;

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;

use crate::sender::{Platform, Sender};

pub use directory::{Directory, Fits};
pub use enrolled::{Enrolled, Listed};
pub use name::folded;

/// What an id is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// What a platform calls the student in its downloads.
    Account(Platform),
    /// An email address.
    Address,
    /// A student number.
    Number,
    /// A username at the university.
    Username,
    /// An id of no known kind, such as the name of a folder. It contradicts nothing.
    Other,
    /// What an instructor wrote, which can also be a platform's account.
    Typed,
}

/// Something that only one student has.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id {
    kind: Kind,
    value: String,
}

/// All that is known about who someone is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Identity {
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) names: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    ids: BTreeSet<Id>,
}

/// What two identities have in common, the weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fit {
    /// The name.
    Name,
    /// A folder's name ends with the other's GitHub username. So could a longer username.
    Ending,
    /// An address begins with the other's username. It could be at any university.
    Mailbox,
    /// A username is the beginning of the other's address.
    Username,
    /// One of these two, and the name.
    MailboxAndName,
    /// An id, apart from its case or what a spreadsheet does to numbers.
    Respelled,
    /// An id.
    Id,
    /// A platform's account.
    Account,
}

/// Whether two identities come from one assignment. Moodle numbers the students anew for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// They do.
    Assignment,
    /// They need not.
    Term,
}

const PARTICIPANT: Kind = Kind::Account(Platform::Moodle);

impl Kind {
    /// Whether it is a number that means nothing outside its platform.
    fn is_internal(self) -> bool {
        use Platform::{Brightspace, Canvas, Ilias, Moodle};
        matches!(self, Kind::Account(Brightspace | Canvas | Ilias | Moodle))
    }

    /// Its name for people.
    pub fn words(self) -> String {
        match self {
            PARTICIPANT => "participant number".to_owned(),
            Kind::Account(platform) => format!("{} id", platform.words()),
            Kind::Address => "address".to_owned(),
            Kind::Number => "student number".to_owned(),
            Kind::Username => "username".to_owned(),
            Kind::Other | Kind::Typed => "id".to_owned(),
        }
    }
}

impl Fit {
    /// Whether another person could have the same in common.
    pub fn is_weak(self) -> bool {
        self <= Fit::Mailbox
    }

    /// What follows "matched by".
    pub fn words(self) -> &'static str {
        match self {
            Fit::Name => "name alone",
            Fit::Ending => "the end of its name alone",
            Fit::Mailbox | Fit::Username => "the part before the @ alone",
            _ => "id",
        }
    }
}

/// An id as it is compared: in lowercase, and as a number without `#`, leading zeros or `.0`.
pub fn key(id: &str) -> String {
    let id: String = id.trim().nfc().flat_map(char::to_lowercase).collect();
    let id = id.strip_prefix('#').unwrap_or(&id);
    let (whole, decimals) = id.split_once(['.', ',']).unwrap_or((id, ""));
    let is_whole = whole.bytes().all(|byte| byte.is_ascii_digit())
        && decimals.bytes().all(|byte| byte == b'0');
    match whole.trim_start_matches('0') {
        _ if whole.is_empty() || !is_whole => id.to_owned(),
        "" => "0".to_owned(),
        number => number.to_owned(),
    }
}

impl Id {
    fn mailbox(&self) -> Option<String> {
        Some(key(self.value.split_once('@')?.0))
    }

    fn fit(&self, known: &Id) -> Option<Fit> {
        let is_internal = self.kind.is_internal() || known.kind.is_internal();
        if is_internal && self.kind != known.kind && self.kind != Kind::Typed {
            return None;
        }
        let (own, other) = (key(&self.value), key(&known.value));
        match self.kind {
            Kind::Account(_) if own == other && self.kind == known.kind => Some(Fit::Account),
            _ if self.value == known.value => Some(Fit::Id),
            _ if own == other => Some(Fit::Respelled),
            _ if is_internal => None,
            _ if self.mailbox() == Some(other) => Some(Fit::Mailbox),
            _ => (known.mailbox() == Some(own)).then_some(Fit::Username),
        }
    }
}

impl Identity {
    /// The owner of a folder with this name, which can be an id or a name.
    pub fn plain(text: &str) -> Identity {
        Identity::default().with(Kind::Other, text).called(text)
    }

    /// Whom an instructor means by this text.
    pub fn typed(text: &str) -> Identity {
        Identity::default().with(Kind::Typed, text).called(text)
    }

    /// Who a platform says that a sender is.
    pub fn sent(sender: &Sender) -> Identity {
        let (id, account) = (sender.id.as_str(), Kind::Account(sender.platform));
        let named = Identity::default().called(&sender.name);
        match sender.platform {
            Platform::Canvas if sender.name == "anon" => Identity::default().with(account, id),
            Platform::Blackboard => named.with(account, id).with(Kind::Username, id),
            // Without an address or a number, the name stands in for the id.
            Platform::Gradescope if id == sender.name && !id.contains('@') => named,
            Platform::Gradescope | Platform::Autolab => named.with(Kind::Number, id),
            Platform::Other => Identity::plain(id),
            _ => named.with(account, id),
        }
    }

    /// The same, with one more id. Whatever has an `@` is an address, unless it is an account.
    pub fn with(mut self, kind: Kind, value: &str) -> Identity {
        let kind = match kind {
            Kind::Number | Kind::Username | Kind::Other if value.contains('@') => Kind::Address,
            kind => kind,
        };
        if !key(value).is_empty() && !is_rounded(value) {
            let value = value.nfc().collect();
            self.ids.insert(Id { kind, value });
        }
        self
    }

    /// The same, with one more name.
    pub fn called(mut self, name: &str) -> Identity {
        if !name.contains('@') && !folded(name).is_empty() {
            self.names.insert(name.nfc().collect());
        }
        self
    }

    /// All that the two know.
    pub fn and(mut self, other: &Identity) -> Identity {
        self.names.extend(other.names.iter().cloned());
        self.ids.extend(other.ids.iter().cloned());
        self
    }

    /// What the other does not know.
    pub fn without(&self, other: &Identity) -> Identity {
        Identity {
            names: &self.names - &other.names,
            ids: &self.ids - &other.ids,
        }
    }

    /// Whether nothing is known.
    pub fn is_empty(&self) -> bool {
        self.names.is_empty() && self.ids.is_empty()
    }

    /// The [`key`]s of its ids, without those that mean something on one platform only.
    pub fn keys(&self) -> impl Iterator<Item = String> {
        let ids = self.ids.iter().filter(|id| !id.kind.is_internal());
        ids.map(|id| key(&id.value))
    }

    /// Its ids as an instructor would type them, those first that are least likely to mean someone else.
    pub fn spellings(&self) -> impl Iterator<Item = &str> {
        let (accounts, others): (Vec<&Id>, Vec<&Id>) = self
            .ids
            .iter()
            .partition(|id| matches!(id.kind, Kind::Account(_)));
        others
            .into_iter()
            .chain(accounts)
            .map(|id| id.value.as_str())
    }

    /// What a namesake would have, too.
    pub(crate) fn only_names(&self) -> Identity {
        Identity {
            names: self.names.clone(),
            ids: BTreeSet::new(),
        }
    }

    /// The most that this has in common with `known`, even if something else contradicts it.
    pub fn fit(&self, known: &Identity) -> Option<Fit> {
        let fits = self.ids.iter().flat_map(|id| {
            let others = known.ids.iter();
            let fits = others.filter_map(|other| id.fit(other));
            // A group's folder has the group's number where a student's has the participant's.
            fits.filter(|_| id.kind != PARTICIPANT || self.may_be_called_like(known))
        });
        let has_name = |own: &String| known.names.iter().any(|other| name::is_same(own, other));
        match (fits.max(), self.names.iter().any(has_name)) {
            (Some(Fit::Mailbox | Fit::Username), true) => Some(Fit::MailboxAndName),
            (None, true) => Some(Fit::Name),
            // Tom Roy's username can be the beginning of Troy Baker's private address.
            (Some(Fit::Mailbox), false) if name::are_unrelated(&self.names, &known.names) => None,
            (fit, _) => fit,
        }
    }

    /// The kind of id by which this cannot be `known`, if there is one. Only a platform's account outweighs it, because
    /// the platform vouches for that.
    pub fn contradiction(&self, known: &Identity, scope: Scope) -> Option<Kind> {
        let fit = self.fit(known);
        let keys = |identity: &Identity, kind: Kind| -> BTreeSet<String> {
            let ids = identity.ids.iter().filter(|id| id.kind == kind);
            ids.map(|id| key(&id.value)).collect()
        };
        let mut kinds = self.ids.iter().map(|id| id.kind);
        kinds.find(|kind| {
            let other = keys(known, *kind);
            let differs = !other.is_empty() && keys(self, *kind).is_disjoint(&other);
            match *kind {
                Kind::Other | Kind::Typed => false,
                PARTICIPANT => differs && scope == Scope::Assignment && fit < Some(Fit::Respelled),
                Kind::Account(_) => differs,
                _ => differs && fit != Some(Fit::Account),
            }
        })
    }

    /// Whether a name in Moodle's download fits: the person's own, perhaps after that of a group, or the word for an
    /// anonymous participant.
    fn may_be_called_like(&self, known: &Identity) -> bool {
        let fits = |own: &String| {
            let is_anonymous =
                |id: &Id| folded(&id.value).trim_end_matches(char::is_numeric) == folded(own);
            let is_named =
                |other: &String| name::ends_with(own, other) || name::ends_with(other, own);
            known.names.iter().any(is_named) || known.ids.iter().any(is_anonymous)
        };
        self.names.is_empty() || known.names.is_empty() || self.names.iter().any(fits)
    }
}

/// Whether a cell is a long number that has lost its last digits, as `2.026E+11` has.
pub(crate) fn is_rounded(cell: &str) -> bool {
    let parts = cell.split_once("E+").or(cell.split_once("e+"));
    parts.is_some_and(|(digits, power)| {
        digits.replace(',', ".").parse::<f64>().is_ok() && power.parse::<u8>().is_ok()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_survives_a_spreadsheet() {
        for (written, read) in [("0012", "12"), ("1001", "1001.0"), ("#BMarsh", "bmarsh")] {
            assert_eq!(key(written), key(read));
        }
        for (one, other) in [("1.5", "15"), ("10", "1"), ("a01", "a1"), ("0", "")] {
            assert_ne!(key(one), key(other));
        }
    }

    #[test]
    fn a_differing_id_rules_out_a_name_and_another_id_but_not_an_account() {
        let wei = |address| {
            Identity::default()
                .called("Li Wei")
                .with(Kind::Other, address)
        };
        let (one, other) = (wei("lwei@example.edu"), wei("lwei2@example.edu"));
        let between = |kind| {
            let (one, other) = (one.clone().with(kind, "7"), other.clone().with(kind, "7"));
            one.contradiction(&other, Scope::Term)
        };
        assert_eq!(one.fit(&other), Some(Fit::Name));
        assert_eq!(between(Kind::Number), Some(Kind::Address));
        assert_eq!(between(Kind::Account(Platform::Canvas)), None);
    }
}
