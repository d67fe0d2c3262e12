//! Best-first search: follow the likeliest order, and where it fails, try those that depart from it least.
//!
//! The likeliest order takes a read as soon as its answer is right, and any other call only when it returns. A
//! depth-first search pays for one wrong guess with every order of the calls that overlap it, and there are millions if
//! each order leaves another state, as appends do. This one keeps the configurations that it has passed in one queue
//! for each return, those with the fewest *departures* from the likeliest order first. The queues take turns, and
//! the later ones get more. Nothing is dropped, so if all queues are empty, there is no order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use super::Outcome;
use super::bits::{self, Slots};
use super::frontier::Frontier;
use super::problem::{Event, Problem};
use super::transitions::{OutOfSteps, Steps, Transitions};

/// How many departures it counts to pass over a call that fits and changes nothing. That hardly ever helps, but only
/// the model can promise that it never does.
const PASSING_OVER_A_READ: u32 = 4;

/// A search for an order of all answered calls, together with any calls that may have happened.
pub(super) struct BestFirst {
    problem: Rc<Problem>,
    returns: Vec<Return>,
    /// The number of each call's return, or the maximum.
    return_of: Vec<usize>,
    /// The calls with unknown outcomes, in the order in which they were made.
    maybes: Vec<usize>,
    /// The position of each call's bit in a row. It is reused after the call returns.
    bits: Vec<usize>,
    /// Whether each call has been seen to change a state. A model need not say which calls only read.
    writes: Vec<bool>,
    /// Whether two overlapping calls with the same operation have been seen to write.
    has_twins: bool,
    /// All configurations so far. The first word of a row holds the state, and the number of the first return whose
    /// call is not done: the return that is *due*. The bits say which other calls are done.
    seen: Frontier,
    /// The configurations with calls left to try, by the return that is due, in ascending order.
    queues: Vec<(usize, BinaryHeap<Reverse<Waiting>>)>,
    /// The row to begin with, until the first turn.
    start: Option<Vec<u64>>,
    /// The latest return that has been due.
    furthest: usize,
    /// How many configurations were put into the queues, and how many were taken out.
    put_off: usize,
    picks: usize,
}

/// The calls that can be next while a return is due.
struct Return {
    /// The answered calls that have been made and have not returned earlier, by their returns.
    open: Vec<usize>,
    /// How many calls with unknown outcomes have been made.
    maybes: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Waiting {
    /// The departures on the way here, including the next one.
    departures: u32,
    /// The number of the row.
    row: u32,
    /// Whether every call that has not been seen to write was tried here and does not fit.
    has_no_read: bool,
}

impl BestFirst {
    pub(super) fn new(problem: Rc<Problem>) -> BestFirst {
        let calls = problem.calls.len();
        let mut return_of = vec![usize::MAX; calls];
        let returned = problem.events.iter().filter_map(|event| match *event {
            Event::Called(_) => None,
            Event::Returned(call) => Some(call),
        });
        for (number, call) in returned.enumerate() {
            return_of[call] = number;
        }
        let (mut returns, mut open, mut maybes) = (Vec::new(), Vec::new(), Vec::new());
        let (mut slots, mut bits) = (Slots::default(), vec![0; calls]);
        for event in &problem.events {
            match *event {
                Event::Called(call) if problem.is_answered(call) => {
                    bits[call] = 64 + slots.take();
                    let place = open.partition_point(|&other| return_of[other] < return_of[call]);
                    open.insert(place, call);
                }
                Event::Called(call) => maybes.push(call),
                Event::Returned(call) => {
                    returns.push(Return {
                        open: open.clone(),
                        maybes: maybes.len(),
                    });
                    open.remove(0);
                    slots.give_back(bits[call] - 64);
                }
            }
        }
        let key_words = 1 + bits::words_for(slots.most);
        let burden_words = bits::words_for(maybes.len());
        for (number, &call) in maybes.iter().enumerate() {
            bits[call] = 64 * key_words + number;
        }
        BestFirst {
            problem,
            returns,
            return_of,
            maybes,
            bits,
            writes: vec![false; calls],
            has_twins: false,
            seen: Frontier::new(key_words, burden_words),
            queues: Vec::new(),
            start: Some(vec![0; key_words + burden_words]),
            furthest: 0,
            put_off: 0,
            picks: 0,
        }
    }

    /// Searches on. Returns `None` if the turn ends first.
    pub(super) fn run(
        &mut self,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Option<Outcome>, OutOfSteps> {
        if let Some(mut row) = self.start.take() {
            self.follow(&mut row, 0, transitions, steps)?;
        }
        while self.furthest < self.returns.len() {
            if steps.is_turn_over() {
                return Ok(None);
            }
            match self.pick() {
                Some(waiting) => self.depart(waiting, transitions, steps)?,
                None => return Ok(Some(Outcome::Stuck(self.returns[self.furthest].open[0]))),
            }
        }
        Ok(Some(Outcome::Explained))
    }

    /// Returns whether the breadth-first search can skip orders that this one has to try, as far as is known yet.
    pub(super) fn tries_more(&self) -> bool {
        self.has_twins || !self.maybes.is_empty()
    }

    /// Returns the number of configurations with calls left to try.
    pub(super) fn waiting(&self) -> usize {
        self.put_off - self.picks
    }

    /// Follows the likeliest order from this row, until it fails, is complete, or joins one that was followed before.
    fn follow(
        &mut self,
        row: &mut [u64],
        departures: u32,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<(), OutOfSteps> {
        while due(row) < self.returns.len() && self.seen.insert(row) {
            let read = self.fitting_read(row, transitions, steps)?;
            if !read.is_some_and(|read| self.problem.calls[read].only_reads) {
                let waiting = Waiting {
                    departures: departures + read.map_or(1, |_| PASSING_OVER_A_READ),
                    row: self.seen.len() as u32 - 1,
                    has_no_read: read.is_none(),
                };
                self.put_off(due(row), waiting);
            }
            let call = read.unwrap_or(self.returns[due(row)].open[0]);
            let state = match read {
                Some(_) => Some(row[0] as u32),
                None if self.writes[call] => self.next_state(row, call, transitions, steps)?,
                None => None,
            };
            let Some(state) = state else { break };
            self.take(row, call, state);
        }
        Ok(())
    }

    /// Returns an open call that fits as the next one, and has never changed a state.
    fn fitting_read(
        &mut self,
        row: &[u64],
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Option<usize>, OutOfSteps> {
        let (calls, open) = (&self.problem.calls, &self.returns[due(row)].open);
        for &call in open {
            if !self.writes[call] {
                match self.next_state(row, call, transitions, steps)? {
                    Some(state) if state == row[0] as u32 => return Ok(Some(call)),
                    Some(_) => {
                        let is_twin = |&other: &usize| {
                            self.writes[other] && calls[other].operation == calls[call].operation
                        };
                        self.has_twins |= open.iter().any(is_twin);
                        self.writes[call] = true;
                    }
                    None => {}
                }
            }
        }
        Ok(None)
    }

    /// Tries the calls that the likeliest order did not take here, and follows that order again after each.
    fn depart(
        &mut self,
        waiting: Waiting,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<(), OutOfSteps> {
        let Some(from) = self.seen.row(waiting.row as usize).map(<[u64]>::to_vec) else {
            return Ok(());
        };
        let Return { open, maybes } = &self.returns[due(&from)];
        let untried = open[usize::from(waiting.has_no_read)..]
            .iter()
            .filter(|&&call| self.writes[call] || !waiting.has_no_read);
        let calls: Vec<usize> = untried.chain(&self.maybes[..*maybes]).copied().collect();
        let mut row = from.clone();
        for call in calls {
            if let Some(state) = self.next_state(&from, call, transitions, steps)? {
                row.copy_from_slice(&from);
                self.take(&mut row, call, state);
                self.follow(&mut row, waiting.departures, transitions, steps)?;
                if self.furthest == self.returns.len() {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Returns the state after the call, if the call can be next and makes a difference there.
    fn next_state(
        &self,
        row: &[u64],
        call: usize,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Option<u32>, OutOfSteps> {
        let is_done =
            |&call: &usize| self.return_of[call] < due(row) || bits::contains(row, self.bits[call]);
        if is_done(&call) || !self.problem.just_after[call].iter().all(is_done) {
            return Ok(None);
        }
        steps.take()?;
        let (details, state) = (&self.problem.calls[call], row[0] as u32);
        let step = transitions.step_answering(
            state,
            details.operation,
            details.answer,
            details.only_reads,
        );
        let next = step.map(|step| step.state);
        Ok(next.filter(|&next| next != state || self.problem.is_answered(call)))
    }

    /// Makes the call the next one, and moves past the returns of all calls that are done.
    fn take(&mut self, row: &mut [u64], call: usize, state: u32) {
        bits::insert(row, self.bits[call]);
        let mut due = due(row);
        while let Some(Return { open, .. }) = self.returns.get(due)
            && bits::contains(row, self.bits[open[0]])
        {
            bits::remove(row, self.bits[open[0]]);
            due += 1;
        }
        row[0] = (due as u64) << 32 | u64::from(state);
        self.furthest = self.furthest.max(due);
    }

    fn put_off(&mut self, due: usize, waiting: Waiting) {
        let place = self.queues.partition_point(|(other, _)| *other < due);
        if self
            .queues
            .get(place)
            .is_none_or(|(other, _)| *other != due)
        {
            self.queues.insert(place, (due, BinaryHeap::new()));
        }
        self.queues[place].1.push(Reverse(waiting));
        self.put_off += 1;
    }

    /// Takes the best configuration from the queue whose turn it is. The last queue gets as many turns as the two
    /// before it together, and as the four before those, and so on: a wrong guess is usually a recent one.
    fn pick(&mut self) -> Option<Waiting> {
        let queues = self.queues.len();
        let groups = queues.checked_ilog2()? as usize + 1;
        let size = 1 << (self.picks % groups);
        let place = queues - size - self.picks / groups % size.min(queues + 1 - size);
        self.picks += 1;
        let Reverse(waiting) = self.queues[place].1.pop()?;
        if self.queues[place].1.is_empty() {
            self.queues.remove(place);
        }
        Some(waiting)
    }
}

fn due(row: &[u64]) -> usize {
    (row[0] >> 32) as usize
}
