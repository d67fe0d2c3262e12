//! The explanations that readers see if reads and writes are inconsistent.

use std::error::Error;
use std::fmt;

use super::{AccessCall, Label};
use crate::words::sentence;
use simulator::Time;
use simulator::history::telling::{caller, moment, wrapped};

/// Why reads and writes could not be shown to be consistent. Its `Display` is written for the reader of a failed test,
/// in lines of at most 80 columns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsistencyError {
    /// The reads and writes are not consistent.
    Violated(Inconsistency),
    /// The history has calls that this check cannot judge.
    Unsuited(Unsuited),
}

impl fmt::Display for ConsistencyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ConsistencyError::Violated(violation) => write!(f, "{violation}"),
            ConsistencyError::Unsuited(unsuited) => write!(f, "{unsuited}"),
        }
    }
}

impl Error for ConsistencyError {}

/// A proof that reads and writes are not consistent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inconsistency {
    pub(crate) marked: usize,
    pub(crate) enough: Vec<usize>,
    pub(crate) text: String,
}

impl Inconsistency {
    /// Returns the place of the call that shows the violation in [`History::calls`](simulator::history::History::calls).
    pub fn marked(&self) -> usize {
        self.marked
    }

    /// Returns the places in [`History::calls`](simulator::history::History::calls) of calls that suffice to prove the
    /// violation. None of them can be left out.
    pub fn enough(&self) -> &[usize] {
        &self.enough
    }
}

impl fmt::Display for Inconsistency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// Why a history cannot be judged. Its `Display` says what to change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsuited {
    calls: [usize; 2],
    text: String,
}

impl Unsuited {
    /// Returns the places in [`History::calls`](simulator::history::History::calls) of the two calls that conflict.
    pub fn calls(&self) -> [usize; 2] {
        self.calls
    }

    pub(crate) fn same_value(label: &Label, one: &AccessCall, other: &AccessCall) -> Unsuited {
        Unsuited::new(
            one,
            other,
            &format!(
                "{} at {} and {} at {} both write {}, so a read cannot show which write it saw. \
                 Give each write to a key a value of its own.",
                caller(one.client),
                moment(one.called),
                caller(other.client),
                moment(other.called),
                label.version(),
            ),
        )
    }

    /// Each call is given by its place in the history and the time at which it was made.
    pub(crate) fn same_append(calls: [(usize, Time); 2], key: &str, value: &str) -> Unsuited {
        let [one, other] = calls.map(|(_, called)| moment(called));
        let why = format!(
            "{value} is appended to {key} at {one} and again at {other}, so a read cannot show which \
             append it saw. Give each append to a key a value of its own."
        );
        Unsuited {
            calls: calls.map(|(place, _)| place),
            text: wrapped(&why).join("\n"),
        }
    }

    pub(crate) fn overlapping(one: &AccessCall, other: &AccessCall) -> Unsuited {
        Unsuited::new(
            one,
            other,
            &format!(
                "{} makes a call at {}, but its call from {} is not answered until {}. \
                 A client makes one call at a time.",
                caller(one.client),
                moment(other.called),
                moment(one.called),
                moment(one.answered.unwrap_or(Time::MAX)),
            ),
        )
    }

    fn new(one: &AccessCall, other: &AccessCall, why: &str) -> Unsuited {
        Unsuited {
            calls: [one.place, other.place],
            text: wrapped(&sentence(why)).join("\n"),
        }
    }
}

impl fmt::Display for Unsuited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
