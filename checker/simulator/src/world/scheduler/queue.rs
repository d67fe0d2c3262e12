//! The event queue.

use std::cmp::Ordering;
use std::collections::BinaryHeap;

use super::fifo::Fifo;
use crate::NodeId;
use crate::node::store::Handle;

/// An event that will happen.
#[derive(Clone, Copy)]
pub(crate) enum Event {
    /// A message or its duplicate arrives.
    Deliver(Delivery),
    /// The next segment on a connection arrives.
    Arrive { from: NodeId, to: NodeId },
    /// A node learns that a connection has broken.
    Disconnect {
        node: NodeId,
        peer: NodeId,
        connection: u32,
    },
    /// A timer fires, unless it was canceled or replaced in the meantime.
    Timer { node: NodeId, id: u32 },
    /// A client makes a call.
    Ask { call: usize },
    /// A client stops waiting for an answer.
    GiveUp { call: usize },
    /// The planned fault with this index begins.
    Begin { fault: usize },
    /// The planned fault with this index ends.
    End { fault: usize },
    /// A crashed node restarts.
    Restart { node: NodeId },
}

/// A message in flight.
#[derive(Clone, Copy)]
pub(crate) struct Delivery {
    pub from: NodeId,
    pub to: NodeId,
    pub contents: u64,
    pub message: Handle,
    /// The message's index in the trace, or [`UNTRACED`] if no trace is recorded.
    pub traced: u32,
    /// Whether it arrives even during a partition, as the old duplicates of a detour do.
    pub passes_cuts: bool,
}

impl Delivery {
    /// Returns a message that is not in a trace, and that partitions stop.
    #[inline(always)]
    pub fn new(from: NodeId, to: NodeId, message: Handle, contents: u64) -> Delivery {
        Delivery {
            from,
            to,
            contents,
            message,
            traced: UNTRACED,
            passes_cuts: false,
        }
    }
}

/// The trace index of a message in a run that records no trace.
pub(crate) const UNTRACED: u32 = u32::MAX;

/// The position of an event in the order of events: its time, and its number among all events of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Place {
    pub at: u64,
    pub sequence: u64,
}

/// An event and its time.
#[derive(Clone, Copy)]
struct Entry {
    /// The time is in the upper bits and the sequence number in the lower ones, so one comparison orders both.
    key: u64,
    event: Event,
}

/// The number of bits for the sequence number of an event. They allow more events than the limits of a run.
const SEQUENCE_BITS: u32 = 24;
/// The latest time that fits into a key: twelve days.
pub(crate) const LATEST: u64 = u64::MAX >> SEQUENCE_BITS;
/// Beyond this many events, their order is no longer exact. Unoptimized tests would take too long to get there.
pub(crate) const MOST_EVENTS: u64 = 1 << if cfg!(test) { 18 } else { SEQUENCE_BITS };

impl Entry {
    fn place(self) -> Place {
        Place {
            at: self.key >> SEQUENCE_BITS,
            sequence: self.key & ((1 << SEQUENCE_BITS) - 1),
        }
    }
}

impl PartialEq for Entry {
    fn eq(&self, other: &Entry) -> bool {
        self.key == other.key
    }
}

impl Eq for Entry {}

impl PartialOrd for Entry {
    #[inline]
    fn partial_cmp(&self, other: &Entry) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Entry {
    /// The heap returns the greatest entry first, so the earliest event must be the greatest. Events at the same time
    /// keep the order in which they were scheduled.
    #[inline]
    fn cmp(&self, other: &Entry) -> Ordering {
        other.key.cmp(&self.key)
    }
}

/// A line for events that are scheduled in time order.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Line {
    Messages,
    Timers,
}

/// Events in time order.
///
/// Most events are scheduled in that order already, because most messages take equally long, and so do most timers.
/// These wait in a line, and only the others need sorting.
#[derive(Default)]
pub(crate) struct Queue {
    messages: Fifo<Entry>,
    timers: Fifo<Entry>,
    heap: BinaryHeap<Entry>,
    sequence: u64,
}

impl Clone for Queue {
    fn clone(&self) -> Queue {
        let mut copy = Queue::default();
        copy.clone_from(self);
        copy
    }

    /// Reuses the existing memory.
    fn clone_from(&mut self, other: &Queue) {
        self.messages.copy_from(&other.messages);
        self.timers.copy_from(&other.timers);
        self.heap.clone_from(&other.heap);
        self.sequence = other.sequence;
    }
}

impl Queue {
    /// Empties the queue, but keeps its memory.
    pub fn clear(&mut self) {
        self.messages.clear();
        self.timers.clear();
        self.heap.clear();
        self.sequence = 0;
    }

    /// Schedules an event.
    #[inline]
    pub fn push(&mut self, at: u64, event: Event) {
        let key = self.next_key(at);
        self.heap.push(Entry { key, event });
    }

    /// Schedules an event before all others of its time.
    pub fn push_first(&mut self, at: u64, event: Event) {
        let key = at.min(LATEST) << SEQUENCE_BITS;
        self.heap.push(Entry { key, event });
    }

    /// Schedules an event that is probably later than all others in its line. If it is, this is faster than
    /// [`Queue::push`].
    #[inline(always)]
    pub fn push_in_line(&mut self, line: Line, at: u64, event: Event) {
        let key = self.next_key(at);
        let line = match line {
            Line::Messages => &mut self.messages,
            Line::Timers => &mut self.timers,
        };
        match line.back() {
            Some(last) if last.key > key => self.heap.push(Entry { key, event }),
            _ => line.push(Entry { key, event }),
        }
    }

    #[inline]
    fn next_key(&mut self, at: u64) -> u64 {
        self.sequence += 1;
        at.min(LATEST) << SEQUENCE_BITS | self.sequence
    }

    fn entries(&self) -> impl Iterator<Item = &Entry> {
        let in_line = self
            .messages
            .as_slice()
            .iter()
            .chain(self.timers.as_slice());
        in_line.chain(self.heap.iter())
    }

    /// Returns every pending event with its place, in no particular order.
    pub fn waiting(&self) -> impl Iterator<Item = (Place, &Event)> {
        self.entries().map(|entry| (entry.place(), &entry.event))
    }

    /// Removes an event from the queue before its turn.
    pub fn take(&mut self, sequence: u64) -> Option<(Place, Event)> {
        let found = |entry: &&Entry| entry.place().sequence == sequence;
        let entry = *self.entries().find(found)?;
        for line in [&mut self.messages, &mut self.timers] {
            line.retain(|other| other.key != entry.key);
        }
        self.heap.retain(|other| other.key != entry.key);
        Some((entry.place(), entry.event))
    }

    /// Duplicates a pending event, at the same time. Returns the number of the duplicate.
    pub fn double(&mut self, sequence: u64) -> Option<u64> {
        let (place, event) = self
            .waiting()
            .find(|(place, _)| place.sequence == sequence)?;
        let event = *event;
        self.push(place.at, event);
        Some(self.sequence)
    }

    /// Returns the next event and its time, and leaves it in the queue.
    pub fn peek(&self) -> Option<(u64, Event)> {
        let firsts = [self.messages.front(), self.timers.front(), self.heap.peek()];
        let next = firsts.into_iter().flatten().min_by_key(|entry| entry.key)?;
        Some((next.place().at, next.event))
    }

    /// Removes and returns the next event, if it happens no later than `until`.
    #[inline(always)]
    pub fn pop(&mut self, until: u64) -> Option<(u64, Event)> {
        let message = self.messages.front().map_or(u64::MAX, |first| first.key);
        let timer = self.timers.front().map_or(u64::MAX, |first| first.key);
        let other = self.heap.peek().map_or(u64::MAX, |first| first.key);
        let first = message.min(timer).min(other);
        if first >> SEQUENCE_BITS > until {
            return None;
        }
        let next = if first == message {
            self.messages.pop()?
        } else if first == timer {
            self.timers.pop()?
        } else {
            self.heap.pop()?
        };
        Some((next.key >> SEQUENCE_BITS, next.event))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::basics::random::mix;

    #[test]
    fn lines_and_heap_give_one_order() {
        let mut queue = Queue::default();
        let mut expected = Vec::new();
        for call in 0..500 {
            let at = mix(call as u64) % 100;
            // Every third one is early or late at random; the others come in order, several at a time.
            if call % 3 == 0 {
                queue.push(at, Event::Ask { call });
                expected.push((at, call));
            } else {
                let at = if call % 7 == 0 { at } else { call as u64 / 5 };
                let line = match call % 2 {
                    0 => Line::Messages,
                    _ => Line::Timers,
                };
                queue.push_in_line(line, at, Event::Ask { call });
                expected.push((at, call));
            }
        }
        expected.sort();
        assert!(queue.pop(0).is_some_and(|(at, _)| at == 0));
        let rest = std::iter::from_fn(|| queue.pop(u64::MAX)).map(|(at, event)| match event {
            Event::Ask { call } => (at, call),
            _ => panic!("nothing else was scheduled"),
        });
        assert_eq!(rest.collect::<Vec<_>>(), expected[1..]);
        assert!(queue.pop(u64::MAX).is_none());
    }

    #[test]
    fn nothing_happens_before_its_time() {
        let mut queue = Queue::default();
        queue.push(20, Event::GiveUp { call: 0 });
        queue.push_in_line(Line::Timers, 10, Event::GiveUp { call: 1 });
        assert!(queue.pop(9).is_none());
        assert!(queue.pop(10).is_some_and(|(at, _)| at == 10));
        assert!(queue.pop(19).is_none());
        assert!(queue.pop(20).is_some_and(|(at, _)| at == 20));
    }
}
