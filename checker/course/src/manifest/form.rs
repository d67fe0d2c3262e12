//! The keys that each table of a manifest can contain, as data.
//!
//! The parser rejects all other keys, and the schemas that editors use for completion are generated from the same data, so
//! the two cannot drift apart.

use std::ops::RangeInclusive;

/// A table, with all keys that it can contain.
#[derive(Debug)]
pub struct Form {
    /// The keys, in the order in which authors write them.
    pub keys: &'static [Key],
}

/// A key of a table.
#[derive(Debug)]
pub struct Key {
    /// Its name.
    pub name: &'static str,
    /// What it is for, in a sentence that editors show.
    pub about: &'static str,
    /// Whether it is required.
    pub need: Need,
    /// The values that it can have.
    pub value: Value,
}

/// Whether a key is required.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// It is required.
    Required,
    /// It can be omitted.
    Optional,
}

/// The values that a key can have.
#[derive(Debug)]
pub enum Value {
    /// A string that is not blank.
    Text,
    /// A string that matches this regular expression, in the syntax of JSON Schema.
    Like(&'static str),
    /// One of these words.
    Word(&'static [&'static str]),
    /// A whole number.
    Number(RangeInclusive<u64>),
    /// The number of the format that this version reads.
    Format(u64),
    /// True or false.
    Flag,
    /// A list of strings.
    Texts,
    /// A list of ids.
    Ids,
    /// A string or a list of strings.
    TextOrTexts,
    /// Strings under keys that the author chooses.
    TextsByKey,
    /// A list of strings, or strings under keys that the author chooses.
    TextsOrTextsByKey,
    /// A table.
    Table(&'static Form),
    /// An array with at least this many tables.
    Tables(u64, &'static Form),
    /// A table whose form depends on the value of another key in the same table.
    TableBy(&'static str, &'static [(&'static str, &'static Form)]),
}

/// An id in kebab-case: what [`is_kebab_case`](super::id::is_kebab_case) accepts, except for the limit on length.
pub const ID: &str = "^[a-z][a-z0-9]*(-[a-z0-9]+)*$";

/// A required key.
pub const fn required(name: &'static str, value: Value, about: &'static str) -> Key {
    Key {
        name,
        about,
        need: Need::Required,
        value,
    }
}

/// An optional key.
pub const fn optional(name: &'static str, value: Value, about: &'static str) -> Key {
    Key {
        name,
        about,
        need: Need::Optional,
        value,
    }
}

impl Form {
    /// The names of its keys, in order.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + Clone {
        self.keys.iter().map(|key| key.name)
    }

    /// The key with this name.
    pub fn key(&self, name: &str) -> Option<&'static Key> {
        self.keys.iter().find(|key| key.name == name)
    }
}
