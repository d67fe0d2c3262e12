//! What a specification's requests are drawn from.

use std::marker::PhantomData;
use std::rc::Rc;

use crate::basics::generated_numbers::{EXTREMES, FIRST_FALLING};
use crate::basics::random::combine;
use crate::examine::Operation;
use crate::node::payload::{Payload, view};
use crate::world::{CallState, Status};
use crate::{Node, NodeId, Random};

/// What an encoding may fail to escape, trim away, or change. They come in groups to keep stories readable.
const SPECIAL_CHARACTERS: [&str; 4] = ["=:,;|", "/.\\#-_", "\"'É@&", "\0\t\n "];

/// Draws a request without its type.
pub(crate) type DrawRequest = Box<dyn Fn(RequestContext) -> Option<Rc<dyn Payload>>>;

/// All that a request can depend on.
pub(crate) struct RequestContext<'a> {
    pub random: &'a mut Random,
    pub node: NodeId,
    pub size: usize,
    /// The same throughout a run. It chooses how keys and values are distributed.
    pub run_seed: u64,
    pub earlier: Earlier<'a>,
}

/// The earlier requests of a run.
#[derive(Clone, Copy)]
pub(crate) enum Earlier<'a> {
    Planned(&'a [Operation]),
    Sent(&'a [CallState]),
}

impl<'a> Earlier<'a> {
    fn len(self) -> usize {
        match self {
            Earlier::Planned(operations) => operations.len(),
            Earlier::Sent(calls) => calls.len(),
        }
    }

    fn get(self, index: usize) -> &'a dyn Payload {
        match self {
            Earlier::Planned(operations) => &*operations[index].request,
            Earlier::Sent(calls) => &*calls[index].request,
        }
    }
}

impl RequestContext<'_> {
    fn unique(&self) -> u64 {
        let number = self.earlier.len() as u64;
        // A detour mixes distributions, so they must not share a value.
        match combine(self.run_seed, 1) % 8 {
            0 if self.earlier.len() < EXTREMES.len() => EXTREMES[self.earlier.len()],
            1 | 2 => FIRST_FALLING - number,
            _ => number + 1,
        }
    }

    fn value(&mut self) -> u64 {
        match combine(self.run_seed, 2) % 8 {
            0 => *self.random.pick(&EXTREMES),
            1 => self.random.below(3),
            2 | 3 => 1 + self.random.below(self.size as u64 + 1),
            _ => self.earlier.len() as u64 + 1,
        }
    }

    fn text(&self, plain: &str) -> String {
        // The index is in range in one run out of eight.
        match SPECIAL_CHARACTERS.get((combine(self.run_seed, 4) % 32) as usize) {
            Some(special) => format!("{plain}{special}"),
            None => plain.to_owned(),
        }
    }

    fn key(&mut self) -> u64 {
        match combine(self.run_seed, 3) % 8 {
            0 => *self.random.pick(&EXTREMES[..3]),
            1 => 1,
            2..6 if self.size < 100 => 1 + self.random.below(2),
            // Mostly a new key. The oldest ones are the first that a full table drops.
            _ => {
                let newest = self.earlier.len() as u64;
                match self.random.below(8) {
                    0 => self.random.below(newest.min(8) + 1),
                    1 => self.random.below(newest + 1),
                    _ => newest,
                }
            }
        }
    }
}

/// Supplies the parts of one request. See [`Specification::requests`](crate::Specification::requests).
///
/// Each run distributes keys and values in its own way: rising, falling, repeated or extreme.
pub struct Generator<'a, N> {
    context: RequestContext<'a>,
    node: PhantomData<N>,
}

impl<'a, N: Node> Generator<'a, N> {
    pub(crate) fn new(context: RequestContext<'a>) -> Self {
        Generator {
            context,
            node: PhantomData,
        }
    }

    /// Returns the node that will get the request.
    pub fn node(&self) -> NodeId {
        self.context.node
    }

    /// Returns about how many requests the run has.
    pub fn size(&self) -> usize {
        self.context.size
    }

    /// Returns how many requests came before this one.
    pub fn number(&self) -> usize {
        self.context.earlier.len()
    }

    /// Returns the random numbers of the run.
    pub fn random(&mut self) -> &mut Random {
        self.context.random
    }

    /// Returns a number that no other request of the run gets. It is never between 100,000 and `u32::MAX`, so a check can
    /// use those for its own calls.
    pub fn unique(&self) -> u64 {
        self.context.unique()
    }

    /// Returns any number. It may be repeated, or be as extreme as 0 or `u64::MAX`.
    pub fn value(&mut self) -> u64 {
        self.context.value()
    }

    /// Returns a key. Small runs mostly share one or two, and large runs have nearly as many keys as requests.
    pub fn key(&mut self) -> u64 {
        self.context.key()
    }

    /// Returns this text. Some runs append separators, quotes or white space, the same to every text.
    pub fn text(&self, plain: &str) -> String {
        self.context.text(plain)
    }

    /// Returns the earlier requests of the run, oldest first.
    pub fn earlier(&self) -> impl DoubleEndedIterator<Item = &'a N::Request> + use<'a, N> {
        let earlier = self.context.earlier;
        (0..earlier.len()).map(move |index| view(earlier.get(index)))
    }

    /// Returns the responses so far, oldest call first. There are none if all requests of the run are drawn in advance.
    pub fn responses(&self) -> impl DoubleEndedIterator<Item = &'a N::Response> + use<'a, N> {
        let calls = match self.context.earlier {
            Earlier::Planned(_) => &[],
            Earlier::Sent(calls) => calls,
        };
        calls.iter().filter_map(|call| match &call.status {
            Status::Answered { response, .. } => Some(view(&**response)),
            _ => None,
        })
    }

    /// Returns an earlier request to send again: one of the latest, one of the first, or any.
    pub fn retry(&mut self) -> Option<&'a N::Request> {
        let RequestContext {
            random, earlier, ..
        } = &mut self.context;
        let last = earlier.len().checked_sub(1)? as u64;
        let choices = [
            last - random.below(last.min(2) + 1),
            random.below(last.min(16) + 1),
            random.below(last + 1),
        ];
        Some(view(earlier.get(*random.pick(&choices) as usize)))
    }
}
