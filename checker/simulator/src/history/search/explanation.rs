//! Explains why there is no order, with as few calls as possible.
//!
//! Leaving out a call is valid only if the full history is impossible for the same reason. A call that only reads can
//! be left out. A call that may write cannot, because an answer may depend on the value that it wrote. But it can be
//! *excused*: treated as if nobody knew whether and when it took effect. Any order of all calls is also an order of
//! some of them with the rest excused. So if some of them are impossible, all of them are. `fewest`, in the parent
//! module, finds the smallest such set.

use std::cmp::Reverse;
use std::rc::Rc;

use formats::order::OrderBy;

use super::super::fewest::fewest;
use super::Outcome;
use super::allowance::Allowance;
use super::just_in_time::{AlongTime, Possible};
use super::problem::{Call, Event, Problem};
use super::transitions::Transitions;

/// Why there is no order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in super::super) struct Explanation {
    /// The first call, by the time of its answer, whose answer no order explains.
    pub(in super::super) unexplained: usize,
    /// Every answer that this call could have been given.
    pub(in super::super) possible: Vec<u32>,
    /// Calls that are enough to prove it, including the unexplained one, in the order in which they were made.
    pub(in super::super) enough: Vec<usize>,
    /// The index of a refused call: if it had happened, everything up to this point would be explained.
    pub(in super::super) happened_after_all: Option<usize>,
    /// How many steps it took to find all this.
    pub(in super::super) steps: u64,
}

/// Explains why the search got stuck at the return of this call, in at most this many steps.
pub(super) fn explain(
    problem: &Problem,
    refused: &[Call],
    stuck: usize,
    transitions: &mut Transitions<'_>,
    most_steps: u64,
) -> Explanation {
    let mut attempts = Attempts {
        problem,
        prefix: Prefix::until_return_of(stuck, problem),
        allowance: Allowance::new(most_steps, problem.calls.len(), transitions),
        transitions,
    };
    attempts.allowance.begin_hard_question();
    let mut possible = attempts.possible(&attempts.prefix.over());
    // Usually the stuck call is the unexplained one, and its possible answers prove that.
    let fits = |&answer: &u32| problem.calls[stuck].answer.is_none_or(|got| got == answer);
    let mut is_located = possible
        .as_ref()
        .is_some_and(|possible| !possible.answers.iter().any(fits));
    if !is_located {
        attempts.allowance.begin_hard_question();
        is_located = attempts.find_unexplained();
        attempts.allowance.begin_hard_question();
        let has_moved = is_located && attempts.prefix.last != stuck;
        possible = has_moved
            .then(|| attempts.possible(&attempts.prefix.over()))
            .flatten();
    }
    let unexplained = attempts.prefix.last;
    let all = attempts.prefix.over();

    attempts.allowance.begin_attempts();
    let mut enough = attempts.fewest();
    enough.push(unexplained);
    if !is_located && enough.len() == all.len() {
        // All that is proven is the verdict, which relied on answers that arrived later.
        enough.clone_from(&attempts.prefix.made);
    } else {
        attempts.allowance.begin_attempts();
        let possible = attempts.possible(&enough);
        enough.extend(possible.unwrap_or_default().relied_on);
    }
    enough.order_by(Ord::cmp);
    enough.dedup();

    attempts.allowance.begin_attempts();
    let happened_after_all = is_located
        .then(|| attempts.happened_after_all(&all, refused))
        .flatten();
    Explanation {
        unexplained,
        possible: possible.unwrap_or_default().answers,
        enough,
        happened_after_all,
        steps: attempts.allowance.taken(),
    }
}

/// The history up to the return of a call.
struct Prefix {
    /// The call that returned last.
    last: usize,
    /// All calls made so far, in the order in which they were made.
    made: Vec<usize>,
    /// For each of the problem's calls, whether it had returned.
    is_over: Vec<bool>,
}

impl Prefix {
    fn until_return_of(last: usize, problem: &Problem) -> Prefix {
        let mut prefix = Prefix {
            last,
            made: Vec::new(),
            is_over: vec![false; problem.calls.len()],
        };
        for event in &problem.events {
            match *event {
                Event::Called(call) => prefix.made.push(call),
                Event::Returned(call) => prefix.is_over[call] = true,
            }
            if *event == Event::Returned(last) {
                break;
            }
        }
        // At the same time, calls come before returns, but a client makes its next call only after it gets an answer.
        let is_over = &prefix.is_over;
        let is_made = |call: &usize| {
            problem.just_after[*call]
                .iter()
                .all(|&earlier| is_over[earlier])
        };
        prefix.made.retain(is_made);
        prefix
    }

    fn over(&self) -> Vec<usize> {
        self.made
            .iter()
            .copied()
            .filter(|&call| self.is_over[call])
            .collect()
    }
}

/// Returns the call as if nobody knew whether and when it took effect.
pub(super) fn excuse(call: &Call) -> Call {
    Call {
        returned: None,
        answer: None,
        only_reads: false,
        ..*call
    }
}

struct Attempts<'a, 'o> {
    problem: &'a Problem,
    prefix: Prefix,
    transitions: &'a mut Transitions<'o>,
    allowance: Allowance,
}

/// A problem in which some calls are unchanged and the rest are excused.
struct Attempt {
    problem: Rc<Problem>,
    /// The original number of each call.
    numbers: Vec<usize>,
}

impl Attempts<'_, '_> {
    /// Extends the prefix to the first return at which the answers so far cannot be explained. This can be later than
    /// the return at which the search got stuck, because the search knows answers before they arrive.
    /// Returns whether the steps sufficed to find it.
    fn find_unexplained(&mut self) -> bool {
        let mut later = self.problem.events.iter().skip_while({
            let stuck = Event::Returned(self.prefix.last);
            move |event| **event != stuck
        });
        later.next();
        loop {
            let outcome = self.search(&self.prefix.over(), &[]);
            if outcome != Some(Outcome::Explained) {
                return outcome.is_some();
            }
            let next = later.find_map(|event| match *event {
                Event::Returned(call) => Some(call),
                Event::Called(_) => None,
            });
            match next {
                Some(call) => self.prefix = Prefix::until_return_of(call, self.problem),
                None => return false,
            }
        }
    }

    /// Returns the calls that suffice together with the unexplained one.
    fn fewest(&mut self) -> Vec<usize> {
        let mut candidates = self.prefix.over();
        candidates.retain(|&call| call != self.prefix.last);
        // Earlier candidates are preferred. Calls that would make the answer correct by themselves are probably part of
        // the reason; the other part is whatever comes between them and the answer. The last calls to end before the
        // unexplained one began are also likely.
        let began = self.problem.calls[self.prefix.last].called;
        candidates.order_by_key(|&call| {
            let returned = self.problem.calls[call].returned;
            let is_concurrent = returned.is_none_or(|returned| returned >= began);
            (
                !self.makes_right(call),
                is_concurrent,
                Reverse(returned),
                call,
            )
        });
        fewest(&candidates, &mut |these| self.is_impossible(these))
    }

    /// Returns whether the last call would be answered correctly if only this call came before it.
    fn makes_right(&mut self, call: usize) -> bool {
        let last = &self.problem.calls[self.prefix.last];
        let state = self
            .transitions
            .step(0, self.problem.calls[call].operation)
            .state;
        state != 0 && last.answer == Some(self.transitions.step(state, last.operation).answer)
    }

    /// Returns whether it is proven that these calls and the unexplained one cannot be explained, with all others
    /// excused.
    fn is_impossible(&mut self, these: &[usize]) -> bool {
        !self.allowance.is_used_up() && {
            let kept = [these, &[self.prefix.last]].concat();
            matches!(self.search(&kept, &[]), Some(Outcome::Stuck(_)))
        }
    }

    /// Returns the possible answers to the last call, given that these calls are unchanged.
    fn possible(&mut self, these: &[usize]) -> Option<Possible> {
        let Attempt { problem, numbers } = self.attempt(these, &[]);
        let last = numbers.iter().position(|&call| call == self.prefix.last)?;
        let mut search = AlongTime::new(problem, Some(last));
        self.run(&mut search)?;
        let mut possible = search.possible();
        for call in &mut possible.relied_on {
            *call = numbers[*call];
        }
        Some(possible)
    }

    /// Returns the refused call that would explain the unexplained one if it had happened.
    fn happened_after_all(&mut self, all: &[usize], refused: &[Call]) -> Option<usize> {
        let mut helps = |some: &[Call]| self.search(all, some) == Some(Outcome::Explained);
        if refused.is_empty() || !helps(refused) {
            return None;
        }
        (0..refused.len()).find(|&index| helps(&refused[index..=index]))
    }

    /// Searches for an order of these calls, with all others and the additional ones excused. Returns `None` if that
    /// takes too much work.
    fn search(&mut self, these: &[usize], additional: &[Call]) -> Option<Outcome> {
        if self.allowance.is_used_up() {
            return None;
        }
        let attempt = self.attempt(these, additional);
        self.run(&mut AlongTime::new(attempt.problem, None))
    }

    fn run(&mut self, search: &mut AlongTime) -> Option<Outcome> {
        self.allowance
            .attempt(self.transitions, |transitions, steps| {
                search.run(transitions, steps)
            })
    }

    fn attempt(&self, these: &[usize], additional: &[Call]) -> Attempt {
        let mut kept = vec![false; self.problem.calls.len()];
        for &call in these {
            kept[call] = true;
        }
        let mut calls = Vec::new();
        let mut numbers = Vec::new();
        for &call in &self.prefix.made {
            let details = &self.problem.calls[call];
            if kept[call] {
                calls.push(*details);
                numbers.push(call);
            } else if !(details.only_reads && self.prefix.is_over[call]) {
                calls.push(excuse(details));
                numbers.push(call);
            }
        }
        calls.extend(additional.iter().map(excuse));
        Attempt {
            problem: Rc::new(Problem::new(calls)),
            numbers,
        }
    }
}
