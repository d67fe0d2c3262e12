//! Breadth-first search along the time line: keep every configuration that explains the answers so far, and let calls
//! take effect only when an answer needs an explanation.
//!
//! This is just-in-time linearization (G. Lowe, "Testing for Linearizability", CCPE 29(4), 2017) with four additions of
//! our own. None of them changes the verdict:
//!
//! - *Eager queries*: a call that only reads takes effect as soon as its answer is right. It changes nothing, so if it
//!   can take effect later, it can also take effect now.
//! - *Burdens*: some configurations differ only in which reads are still pending and which calls with unknown outcomes
//!   are used up. The one with less of both can do everything the other can.
//! - *Twins*: of two calls with the same operation and answer, the one that returned first goes first. In an order that
//!   has them the other way round, they can change places.
//! - *Unseen maybes*: a call with an unknown outcome need not have happened if nothing sees its effect before the next
//!   overwriting call.
//!
//! To find every answer that a call could have been given, the same search leaves the answer of that call open and
//! stores it in the configuration.

use std::rc::Rc;

use formats::order::OrderBy;

use super::Outcome;
use super::bits::{self, Slots};
use super::frontier::Frontier;
use super::problem::{Event, Problem};
use super::transitions::{OutOfSteps, Steps, Transitions};

/// What is known about a call whose answer is left open.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Possible {
    /// Every possible answer, in ascending order.
    pub(super) answers: Vec<u32>,
    /// The calls with unknown outcomes that must have happened in one of these orders: the one that needs the fewest.
    pub(super) relied_on: Vec<usize>,
}

/// The word of a row that holds the state.
const STATE: usize = 0;
/// The word of a row that holds the answer of the watched call, once that call is done.
const WATCHED: usize = 1;
/// The word at which the bits of a row begin.
const BITS: usize = 2;

/// How a call can change a configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// A call that only reads. Its bit is in the burden and means "still pending".
    Query,
    /// A call that was answered and may write. Its bit is in the key and means "done".
    Update,
    /// A call with an unknown outcome. Its bit is in the burden and means "used up".
    Maybe,
}

/// An update or maybe that has been called and has not returned.
///
/// The sort order puts a call after those of its twins that may go first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Open {
    operation: u32,
    /// The time in microseconds, or the maximum if the call never returned.
    returned: u64,
    call: usize,
}

/// Marks a row without a shortcut. The *shortcut* of a row is the state before its last call, if that call was a maybe
/// and nothing has seen its effect. If another call leads to the same state from the shortcut as from the row itself,
/// it should happen at the shortcut.
const NO_SHORTCUT: u32 = u32::MAX;

/// A search for an order of all answered calls, together with any calls that may have happened.
pub(super) struct AlongTime {
    problem: Rc<Problem>,
    /// The call whose answer is left open.
    watched: Option<usize>,
    kinds: Vec<Kind>,
    /// The position of each call's bit in a row, counted from the row's first bit. It is reused after the call returns.
    bits: Vec<usize>,
    key_words: usize,
    burden_words: usize,
    /// Open calls that do not overwrite: updates and maybes.
    open: Vec<Open>,
    /// Open calls that overwrite.
    overwriting_updates: Vec<Open>,
    overwriting_maybes: Vec<Open>,
    open_queries: Vec<usize>,
    returned: Vec<bool>,
    /// The position of the next event, and the configurations that explain all events before it.
    position: usize,
    rows: Vec<Vec<u64>>,
    /// The work on that event, if a turn ended in the middle of it.
    interrupted: Option<Return>,
}

/// The work on the return of a call.
struct Return {
    call: usize,
    overwriting: Vec<Open>,
    /// Rows in which the call is done, with its bit freed.
    explained: Frontier,
    /// Rows in which it is not, and their shortcuts. Those before `next` have been extended.
    reached: Frontier,
    shortcuts: Vec<u32>,
    next: usize,
}

/// A row under construction.
struct Candidate {
    row: Vec<u64>,
    shortcut: u32,
}

impl AlongTime {
    /// Prepares a search in which the answer of the watched call, if there is one, is left open.
    pub(super) fn new(problem: Rc<Problem>, watched: Option<usize>) -> AlongTime {
        let kinds: Vec<Kind> = problem
            .calls
            .iter()
            .enumerate()
            .map(|(number, call)| match (call.returned, call.only_reads) {
                (None, _) => Kind::Maybe,
                (Some(_), true) if watched != Some(number) => Kind::Query,
                (Some(_), _) => Kind::Update,
            })
            .collect();
        let mut updates = Slots::default();
        let mut burdens = Slots::default();
        let mut slots = vec![0; kinds.len()];
        for event in &problem.events {
            match *event {
                Event::Called(call) if kinds[call] == Kind::Update => slots[call] = updates.take(),
                Event::Called(call) => slots[call] = burdens.take(),
                Event::Returned(call) if kinds[call] == Kind::Update => {
                    updates.give_back(slots[call])
                }
                Event::Returned(call) => burdens.give_back(slots[call]),
            }
        }
        let key_words = BITS + bits::words_for(updates.most);
        let bits = kinds
            .iter()
            .zip(slots)
            .map(|(kind, slot)| match kind {
                Kind::Update => 64 * BITS + slot,
                Kind::Query | Kind::Maybe => 64 * key_words + slot,
            })
            .collect();
        let burden_words = bits::words_for(burdens.most);
        AlongTime {
            problem,
            watched,
            bits,
            key_words,
            burden_words,
            open: Vec::new(),
            overwriting_maybes: Vec::new(),
            overwriting_updates: Vec::new(),
            open_queries: Vec::new(),
            returned: vec![false; kinds.len()],
            kinds,
            position: 0,
            rows: vec![vec![0; key_words + burden_words]],
            interrupted: None,
        }
    }

    /// Searches on. Returns `None` if the turn ends first.
    pub(super) fn run(
        &mut self,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Option<Outcome>, OutOfSteps> {
        while let Some(&event) = self.problem.events.get(self.position) {
            match event {
                Event::Called(call) => self.call(call),
                Event::Returned(call) => {
                    let mut work = match self.interrupted.take() {
                        Some(work) => work,
                        None => self.begin_return(call, transitions, steps)?,
                    };
                    if !self.explain_return(&mut work, transitions, steps)? {
                        self.interrupted = Some(work);
                        return Ok(None);
                    }
                    let rows = (0..work.explained.len()).filter_map(|row| work.explained.row(row));
                    self.rows = rows.map(<[u64]>::to_vec).collect();
                    if self.rows.is_empty() {
                        return Ok(Some(Outcome::Stuck(call)));
                    }
                    self.forget(call);
                }
            }
            self.position += 1;
        }
        Ok(Some(Outcome::Explained))
    }

    /// Returns what a search that has ended knows about the watched call.
    pub(super) fn possible(&self) -> Possible {
        let mut answers: Vec<u32> = self.rows.iter().map(|row| row[WATCHED] as u32).collect();
        answers.order_by(Ord::cmp);
        answers.dedup();
        let maybes = self.open.iter().chain(&self.overwriting_maybes);
        let used = |row: &Vec<u64>| -> Vec<usize> {
            let calls = maybes.clone().map(|maybe| maybe.call);
            calls.filter(|&call| self.is_done(row, call)).collect()
        };
        let relied_on = self.rows.iter().map(used).min_by_key(Vec::len);
        Possible {
            answers,
            relied_on: relied_on.unwrap_or_default(),
        }
    }

    fn call(&mut self, call: usize) {
        if self.kinds[call] == Kind::Query {
            self.open_queries.push(call);
            for row in &mut self.rows {
                bits::insert(row, self.bits[call]);
            }
        } else {
            let open = self.open_of(call);
            let list = match (self.problem.calls[call].overwrites, self.kinds[call]) {
                (false, _) => &mut self.open,
                (true, Kind::Maybe) => &mut self.overwriting_maybes,
                (true, _) => &mut self.overwriting_updates,
            };
            let place = list.partition_point(|other| *other < open);
            list.insert(place, open);
        }
    }

    fn open_of(&self, call: usize) -> Open {
        let details = &self.problem.calls[call];
        Open {
            operation: details.operation,
            returned: details.returned.map_or(u64::MAX, |at| at.as_micros()),
            call,
        }
    }

    fn forget(&mut self, call: usize) {
        self.returned[call] = true;
        self.open.retain(|open| open.call != call);
        self.overwriting_updates.retain(|open| open.call != call);
        self.open_queries.retain(|open| *open != call);
    }

    fn begin_return(
        &self,
        call: usize,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Return, OutOfSteps> {
        Ok(Return {
            call,
            overwriting: self.overwriting(transitions, steps)?,
            explained: Frontier::new(self.key_words, self.burden_words),
            reached: Frontier::new(self.key_words, self.burden_words),
            shortcuts: Vec::new(),
            next: 0,
        })
    }

    /// Extends the rows until the call is done in all of them. Returns `false` if the turn ends first.
    fn explain_return(
        &mut self,
        work: &mut Return,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<bool, OutOfSteps> {
        for row in std::mem::take(&mut self.rows) {
            let mut candidate = Candidate {
                row,
                shortcut: NO_SHORTCUT,
            };
            self.do_queries(&mut candidate, transitions, steps)?;
            self.arrive(candidate, work, steps);
        }
        let mut candidates = Vec::new();
        while work.next < work.reached.len() {
            if steps.is_turn_over() {
                return Ok(false);
            }
            if let Some(row) = work.reached.row(work.next) {
                self.do_updates(
                    row,
                    work.shortcuts[work.next],
                    &work.overwriting,
                    transitions,
                    steps,
                    &mut candidates,
                )?;
            }
            for candidate in candidates.drain(..) {
                self.arrive(candidate, work, steps);
            }
            work.next += 1;
        }
        Ok(true)
    }

    fn arrive(&self, mut candidate: Candidate, work: &mut Return, steps: &mut Steps) {
        let before = work.explained.comparisons + work.reached.comparisons;
        if self.is_done(&candidate.row, work.call) {
            bits::remove(&mut candidate.row, self.bits[work.call]);
            work.explained.insert(&candidate.row);
        } else if work.reached.insert(&candidate.row) {
            work.shortcuts.push(candidate.shortcut);
        }
        steps.note_comparisons(work.explained.comparisons + work.reached.comparisons - before);
    }

    /// Returns the overwriting calls that are worth doing now. A call that may have happened is worth doing only if
    /// something can see its effect before it is overwritten.
    fn overwriting(
        &self,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<Vec<Open>, OutOfSteps> {
        let mut overwriting = self.overwriting_updates.clone();
        for maybe in &self.overwriting_maybes {
            steps.take()?;
            let state = transitions.step(0, maybe.operation).state;
            let is_seen = |&query: &usize| {
                let query = &self.problem.calls[query];
                query.answer == Some(transitions.step(state, query.operation).answer)
            };
            if !self.open.is_empty() || self.open_queries.iter().any(is_seen) {
                overwriting.push(*maybe);
            }
        }
        overwriting.order_by(Ord::cmp);
        Ok(overwriting)
    }

    /// Does every open query whose answer is right in this state.
    fn do_queries(
        &self,
        candidate: &mut Candidate,
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
    ) -> Result<(), OutOfSteps> {
        let state = candidate.row[STATE] as u32;
        for &query in &self.open_queries {
            if self.is_done(&candidate.row, query) || !self.may_follow(&candidate.row, query) {
                continue;
            }
            steps.take()?;
            let details = &self.problem.calls[query];
            if transitions
                .step_answering(state, details.operation, details.answer, true)
                .is_some()
            {
                bits::remove(&mut candidate.row, self.bits[query]);
                candidate.shortcut = NO_SHORTCUT;
            }
        }
        Ok(())
    }

    /// Tries each open update, and each call with an unknown outcome, as the next call.
    fn do_updates(
        &self,
        row: &[u64],
        shortcut: u32,
        overwriting: &[Open],
        transitions: &mut Transitions<'_>,
        steps: &mut Steps,
        candidates: &mut Vec<Candidate>,
    ) -> Result<(), OutOfSteps> {
        let state = row[STATE] as u32;
        let mut twins = Twins::none();
        let overwriting = if shortcut == NO_SHORTCUT {
            overwriting
        } else {
            &[]
        };
        for open in self.open.iter().chain(overwriting) {
            let call = open.call;
            if self.is_done(row, call) || !self.may_follow(row, call) {
                continue;
            }
            steps.take()?;
            let is_watched = self.watched == Some(call);
            let answer = self.problem.calls[call].answer.filter(|_| !is_watched);
            let Some(step) = transitions.step_answering(state, open.operation, answer, false)
            else {
                continue;
            };
            if !is_watched {
                if twins.go_before(open, answer) {
                    continue;
                }
                twins.add(open, answer);
            }
            let is_maybe = self.kinds[call] == Kind::Maybe;
            // Doing it instead of the row's last call leads to the same state and uses up fewer calls.
            let is_wasteful = is_maybe
                && (step.state == state
                    || shortcut != NO_SHORTCUT
                        && transitions.step(shortcut, open.operation).state == step.state);
            if is_wasteful {
                continue;
            }
            let mut candidate = Candidate {
                row: row.to_vec(),
                shortcut: if is_maybe { state } else { NO_SHORTCUT },
            };
            candidate.row[STATE] = step.state.into();
            if is_watched {
                candidate.row[WATCHED] = step.answer.into();
            }
            bits::insert(&mut candidate.row, self.bits[call]);
            self.do_queries(&mut candidate, transitions, steps)?;
            let is_unseen = candidate.shortcut != NO_SHORTCUT && self.open.is_empty();
            if !is_unseen {
                candidates.push(candidate);
            }
        }
        Ok(())
    }

    fn is_done(&self, row: &[u64], call: usize) -> bool {
        bits::contains(row, self.bits[call]) != (self.kinds[call] == Kind::Query)
    }

    fn may_follow(&self, row: &[u64], call: usize) -> bool {
        let is_over = |&earlier: &usize| self.returned[earlier] || self.is_done(row, earlier);
        self.problem.just_after[call].iter().all(is_over)
    }
}

/// The calls with the same operation that fit as the next call.
struct Twins {
    operation: Option<u32>,
    /// The earliest return among all of them, and among those with an answer. Calls with the same operation have the
    /// same answer here.
    any: u64,
    answered: u64,
}

impl Twins {
    fn none() -> Twins {
        Twins {
            operation: None,
            any: u64::MAX,
            answered: u64::MAX,
        }
    }

    /// Returns whether one of them can take this call's place. It must have returned strictly earlier, because
    /// different calls may follow the two at the moment of their return. No call follows one that never returned.
    fn go_before(&self, open: &Open, answer: Option<u32>) -> bool {
        let earliest = if answer.is_some() {
            self.answered
        } else {
            self.any
        };
        self.operation == Some(open.operation)
            && (earliest < open.returned || answer.is_none() && open.returned == u64::MAX)
    }

    fn add(&mut self, open: &Open, answer: Option<u32>) {
        if self.operation != Some(open.operation) {
            *self = Twins {
                operation: Some(open.operation),
                ..Twins::none()
            };
        }
        self.any = self.any.min(open.returned);
        if answer.is_some() {
            self.answered = self.answered.min(open.returned);
        }
    }
}
