//! How texts refer to calls.

use std::fmt::Debug;

use super::{Calls, Label};
use simulator::history::telling::{caller, common_start, moment, shortened, window};

/// The maximum length of a key or value.
pub(crate) const LONGEST: usize = 20;

impl Label {
    pub(crate) fn new<K: Debug, V: Debug>(key: &K, value: Option<&V>) -> Label {
        let text = |shown: String| {
            let bare = shown
                .strip_prefix('"')
                .and_then(|rest| rest.strip_suffix('"'))
                .map(str::to_owned);
            shortened(&bare.unwrap_or(shown), LONGEST)
        };
        Label {
            key: text(format!("{key:?}")),
            value: value.map(|value| format!("{value:?}")),
        }
    }

    /// Returns `x=1`.
    pub(crate) fn version(&self) -> String {
        self.version_from(0)
    }

    /// The same, without this many characters at the start of the value.
    fn version_from(&self, start: usize) -> String {
        match &self.value {
            Some(value) => format!("{}={}", self.key, window(value, start, LONGEST)),
            None => format!("the initial value of {}", self.key),
        }
    }
}

/// The names of a few calls.
pub(crate) struct Words<'a> {
    pub(crate) calls: &'a Calls,
    labels: Vec<&'a Label>,
}

/// Two writes whose order follows from a read: its client knew the older write and still read the newer one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Inferred {
    pub(crate) older: usize,
    pub(crate) newer: usize,
    /// How the client knew: the path from the older write to the read.
    pub(crate) way: Vec<usize>,
}

impl<'a> Words<'a> {
    pub(crate) fn new(calls: &'a Calls, labels: Vec<&'a Label>) -> Words<'a> {
        Words { calls, labels }
    }

    /// Returns what a call wrote or read: `x=1`. A long value is shown where it differs from the one most like it.
    pub(crate) fn version(&self, call: usize) -> String {
        let label = self.labels[call];
        let value = label.value.as_deref().unwrap_or_default();
        let others = self.labels.iter().filter(|other| other.key == label.key);
        let shared = others
            .filter_map(|other| other.value.as_deref())
            .filter(|&other| other != value)
            .map(|other| common_start(value, other))
            .max();
        match shared {
            Some(shared) if shared + 1 >= LONGEST => label.version_from(shared - LONGEST / 2),
            _ => label.version(),
        }
    }

    /// Returns the caller: `client 1`.
    pub(crate) fn who(&self, call: usize) -> String {
        caller(self.calls.list[call].client)
    }

    /// Returns when a call was answered: `12 ms`.
    pub(crate) fn at(&self, call: usize) -> String {
        match self.calls.list[call].answered {
            Some(at) => moment(at),
            None => "an unknown time".to_owned(),
        }
    }

    /// Explains the path from a write to something that depends on it, with one sentence per step.
    pub(crate) fn tell_way(&self, way: &[usize], inferred: &[Inferred]) -> Vec<String> {
        let mut sentences = Vec::new();
        let Some(&(mut write)) = way.first() else {
            return sentences;
        };
        let mut is_read = false;
        for (&before, &call) in way.iter().zip(&way[1..]) {
            let because = inferred
                .iter()
                .position(|pair| pair.older == before && pair.newer == call);
            if self.calls.is_write(call) {
                let (who, old, new) = (self.who(call), self.version(write), self.version(call));
                match because {
                    Some(place) => sentences.extend(self.tell_inferred(place, inferred)),
                    None if is_read => {
                        sentences.push(format!("{who} had read {old} when it wrote {new}."))
                    }
                    None => {
                        sentences.push(format!("{who} had written {old} when it wrote {new}."));
                    }
                }
                write = call;
                is_read = false;
            } else if self.calls.source(call) == Some(before) {
                is_read = true;
            }
        }
        if let Some(&last) = way.last()
            && !self.calls.is_write(last)
        {
            let done = if is_read { "read" } else { "written" };
            sentences.push(format!(
                "{} had {done} {}.",
                self.who(last),
                self.version(write)
            ));
        }
        sentences
    }

    /// Explains why one of two writes must be newer. The explanation may use what was inferred before.
    pub(crate) fn tell_inferred(&self, place: usize, inferred: &[Inferred]) -> Vec<String> {
        let Inferred { older, newer, way } = &inferred[place];
        let mut sentences = self.tell_way(way, &inferred[..place]);
        let knew = sentences.pop().unwrap_or_default();
        let read = *way.last().unwrap_or(newer);
        let (who, old, new) = (self.who(read), self.version(*older), self.version(*newer));
        if sentences.is_empty() {
            let knew = knew.trim_end_matches('.');
            sentences.push(format!(
                "{knew} when it read {new}, so it sees {new} as newer."
            ));
        } else {
            sentences.push(knew);
            sentences.push(format!(
                "So {who} knew {old} when it read {new}, so it sees {new} as newer."
            ));
        }
        sentences
    }

    /// Explains a cycle of calls, in which each comes before the next one, and the last before the first.
    pub(crate) fn tell_cycle(&self, cycle: &[usize], inferred: &[Inferred]) -> Vec<String> {
        let writes = (0..cycle.len()).filter(|&place| self.calls.is_write(cycle[place]));
        let first = writes.min_by_key(|&place| cycle[place]);
        let mut way = cycle.to_vec();
        way.rotate_left(first.unwrap_or(0));
        way.extend(way.first().copied());
        self.tell_way(&way, inferred)
    }

    /// Returns the last read to be answered, or any call if there is no read.
    pub(crate) fn last_read(&self) -> usize {
        self.calls
            .reads()
            .map(|(read, _)| read)
            .max_by_key(|&read| self.calls.list[read].answered)
            .unwrap_or(0)
    }
}

/// The explanation of a violation.
pub(crate) struct Description {
    pub(crate) headline: String,
    /// The call to mark.
    pub(crate) marked: usize,
    pub(crate) reasons: Vec<String>,
}

/// Capitalizes the text if it starts with a caller. Keys and values stay as they are.
pub(crate) fn sentence(text: &str) -> String {
    for name in ["client ", "the check "] {
        if text.starts_with(name) {
            let (first, rest) = text.split_at(1);
            return first.to_uppercase() + rest;
        }
    }
    text.to_owned()
}
