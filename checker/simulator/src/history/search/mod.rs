//! The search for an order that explains every answer.
//!
//! It works only with numbers, so it is compiled once, here, and not for every model. In all functions below, a call is
//! its index in the problem. Operations, answers and states are numbers that an [`Object`] understands.
//!
//! There are three algorithms, because each is fast where the others are slow:
//!
//! - *Wing–Gong–Lowe* ([`wing_gong_lowe`]) searches depth-first. It costs the least to begin, so it goes first, for a
//!   few steps. Nearly all short histories that have an order end there.
//! - [`best_first`] finds an order among many overlapping calls, if there is one.
//! - *Just-in-time linearization* ([`just_in_time`]) searches breadth-first along the time line. It skips the most
//!   orders, so it is the first to see that there is none.
//!
//! The last two take turns until one of them ends, unless the calls give the third nothing more to skip. Turns are
//! counted in steps, so the result is the same on every machine.
//!
//! If only the order of each client's own calls counts, there is no time line, so [`program_order`] is a separate search.
//!
//! The verdicts have been compared with those of Porcupine (commit `55508eb`), on its key-value and
//! etcd histories, and agree. No test repeats that comparison. Porcupine is faster where a
//! violation is easy to find, because this check also explains it.

mod allowance;
mod best_first;
mod bits;
mod explanation;
mod frontier;
mod just_in_time;
mod problem;
mod program_order;
#[cfg(test)]
mod tests;
mod transitions;
mod wing_gong_lowe;

use std::rc::Rc;

pub(crate) use allowance::with_cheap_explanations;
use best_first::BestFirst;
pub(super) use explanation::Explanation;
use just_in_time::AlongTime;
pub(super) use problem::{Call, Problem};
pub(super) use program_order::decide_by_client;
use transitions::{Known, OutOfSteps, Steps, Transitions};
pub(super) use transitions::{Object, Step};

/// The step limit of the depth-first search.
const DEPTH_FIRST_MOST: u64 = 1_000;
/// The steps of one turn.
const TURN: u64 = 250;
/// The two searches share this many steps equally. A history that has an order is nearly always decided by then.
const EQUAL_TURNS: u64 = 300_000;
/// Afterward, the best-first search gets one in this many steps.
const LATER_SHARE: u64 = 5;
/// With a low step limit, the depth-first search and the equal turns each get at most one in this many steps.
const SHARE: u64 = 8;

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// There is an order that explains every answer.
    Explained,
    /// There is none.
    Impossible(Explanation),
    /// There were not enough steps to decide.
    Undecided,
}

/// How a search along the time line ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Explained,
    /// There is no order: none gets past the return of this call. Answers that arrived later were taken into account.
    Stuck(usize),
}

/// A search for an order of the calls to one part of the object, which can be interrupted.
pub(super) struct Search {
    problem: Rc<Problem>,
    known: Known,
    steps: Steps,
    most_steps: u64,
    /// How many of the steps the best-first search took.
    by_best_first: u64,
    /// `None` until the depth-first search is over.
    in_turns: Option<(AlongTime, BestFirst)>,
}

impl Search {
    pub(super) fn new(calls: &[Call], most_steps: u64) -> Search {
        Search {
            problem: Rc::new(Problem::new(calls.to_vec())),
            by_best_first: 0,
            in_turns: None,
            known: Known::default(),
            steps: Steps::at_most(most_steps),
            most_steps,
        }
    }

    pub(super) fn taken(&self) -> u64 {
        self.steps.taken()
    }

    /// Returns how much is left to try, as far as is known. It falls when a proof that there is no order nears its end.
    pub(super) fn waiting(&self) -> usize {
        self.in_turns
            .as_ref()
            .map_or(0, |(_, best_first)| best_first.waiting())
    }

    /// Searches on until about this many steps are taken in all. Returns `None` if there is no finding by then.
    /// `refused` are calls whose answer says that they did not happen. They are not part of the order, but may explain
    /// a violation.
    pub(super) fn run(
        &mut self,
        until: u64,
        refused: &[Call],
        object: &mut dyn Object,
    ) -> Option<Finding> {
        while self.taken() < until {
            match self.turn(object) {
                Ok(None) => {}
                Ok(Some(Outcome::Explained)) => return Some(Finding::Explained),
                Ok(Some(Outcome::Stuck(stuck))) => {
                    let transitions = &mut Transitions::new(object, &mut self.known);
                    let reason = explanation::explain(
                        &self.problem,
                        refused,
                        stuck,
                        transitions,
                        self.most_steps,
                    );
                    return Some(Finding::Impossible(reason));
                }
                Err(OutOfSteps) => return Some(Finding::Undecided),
            }
        }
        None
    }

    /// Gives one of the searches a turn.
    fn turn(&mut self, object: &mut dyn Object) -> Result<Option<Outcome>, OutOfSteps> {
        let transitions = &mut Transitions::new(object, &mut self.known);
        let steps = &mut self.steps;
        let (problem, share) = (&self.problem, self.most_steps / SHARE);
        let Some((breadth_first, best_first)) = &mut self.in_turns else {
            let mut few = Steps::at_most(share.min(DEPTH_FIRST_MOST));
            let depth_first = wing_gong_lowe::search(problem, transitions, &mut few);
            steps.spend(few.taken());
            if depth_first == wing_gong_lowe::Outcome::Explained {
                return Ok(Some(Outcome::Explained));
            }
            self.in_turns = Some((
                AlongTime::new(Rc::clone(problem), None),
                BestFirst::new(Rc::clone(problem)),
            ));
            return Ok(None);
        };
        // A turn can run over, so each search gets what it is owed.
        let equal = share.min(EQUAL_TURNS);
        let owed = steps.taken().min(equal) / 2 + steps.taken().saturating_sub(equal) / LATER_SHARE;
        steps.begin_turn(TURN);
        if self.by_best_first > owed && best_first.tries_more() {
            return breadth_first.run(transitions, steps);
        }
        let before = steps.taken();
        let outcome = best_first.run(transitions, steps);
        self.by_best_first += steps.taken() - before;
        outcome
    }
}
