//! Reads and writes as numbers. This code is compiled once, for keys and values of any type.

use simulator::Time;

/// A read that was answered, or a write that happened or may have happened.
#[derive(Clone, Debug)]
pub(crate) struct AccessCall {
    /// The call's place in the history.
    pub(crate) place: usize,
    pub(crate) client: usize,
    pub(crate) called: Time,
    /// `None` if the outcome is unknown.
    pub(crate) answered: Option<Time>,
    pub(crate) key: u32,
    pub(crate) kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Write,
    Read(Source),
}

/// The origin of the value that a read returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// The value was there before any write.
    Start,
    /// This call wrote it.
    Write(usize),
    /// No call wrote it.
    Nobody,
}

/// Calls in the order in which they were made. A call is its index here.
#[derive(Clone, Debug)]
pub(crate) struct Calls {
    pub(crate) list: Vec<AccessCall>,
    /// For each call, the last call of the same client that was answered before it was made.
    pub(crate) previous: Vec<Option<usize>>,
}

impl Calls {
    pub(crate) fn new(list: Vec<AccessCall>) -> Calls {
        let mut last: Vec<(usize, usize)> = Vec::new();
        let previous = (0..list.len())
            .map(|index| {
                let call = &list[index];
                let known = last.iter_mut().find(|(client, _)| *client == call.client);
                let previous = known.as_ref().map(|(_, last)| *last);
                if call.answered.is_some() {
                    match known {
                        Some((_, last)) => *last = index,
                        None => last.push((call.client, index)),
                    }
                }
                previous
            })
            .collect();
        Calls { list, previous }
    }

    /// Keeps only these calls, and the writes whose values they read.
    pub(crate) fn only(&self, these: &[usize]) -> (Calls, Vec<usize>) {
        let mut kept = these.to_vec();
        kept.extend(these.iter().filter_map(|&call| self.source(call)));
        kept.sort_unstable();
        kept.dedup();
        let number = |call: usize| kept.binary_search(&call).ok();
        let list = kept
            .iter()
            .map(|&call| {
                let mut call = self.list[call].clone();
                if let Kind::Read(Source::Write(source)) = &mut call.kind
                    && let Some(number) = number(*source)
                {
                    *source = number;
                }
                call
            })
            .collect();
        (Calls::new(list), kept)
    }

    /// Returns the write whose value this call read.
    pub(crate) fn source(&self, call: usize) -> Option<usize> {
        match self.list[call].kind {
            Kind::Read(Source::Write(source)) => Some(source),
            _ => None,
        }
    }

    pub(crate) fn is_write(&self, call: usize) -> bool {
        self.list[call].kind == Kind::Write
    }

    /// Returns all reads in the order in which they were made, with the sources of their values.
    pub(crate) fn reads(&self) -> impl Iterator<Item = (usize, Source)> {
        self.list
            .iter()
            .enumerate()
            .filter_map(|(index, call)| match call.kind {
                Kind::Read(source) => Some((index, source)),
                Kind::Write => None,
            })
    }

    /// Returns the other writes to the key of this call.
    pub(crate) fn other_writes_to_key_of(&self, call: usize) -> impl Iterator<Item = usize> {
        let key = self.list[call].key;
        (0..self.list.len()).filter(move |&other| {
            other != call && self.is_write(other) && self.list[other].key == key
        })
    }

    /// Returns the clients in the order of their first calls.
    pub(crate) fn clients(&self) -> Vec<usize> {
        let mut clients = Vec::new();
        for call in &self.list {
            if !clients.contains(&call.client) {
                clients.push(call.client);
            }
        }
        clients
    }

    /// Returns the calls of the same client before this one, from the last to the first.
    pub(crate) fn before(&self, call: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.previous[call], |&call| self.previous[call])
    }
}
