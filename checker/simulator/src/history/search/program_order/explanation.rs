//! Explains why no order keeps the order of each client's own calls, with as few calls as possible.
//!
//! As with linearizability, a call that may write cannot simply be left out. But it can be *excused*: treated as if
//! nobody knew whether it took effect. Here, later calls can explain earlier ones, so calls that were made later are
//! excused too. The marked answer is the first one, by time, that stays impossible even if all calls that were not yet
//! answered are excused.

use std::cmp::Reverse;

use formats::order::OrderBy;

use super::super::super::fewest::fewest;
use super::super::Explanation;
use super::super::allowance::Allowance;
use super::super::explanation::excuse;
use super::super::problem::Call;
use super::super::transitions::Transitions;
use super::clients::Clients;
use super::depth_first::{DepthFirst, Outcome};

/// The maximum number of answers to try one by one.
const MOST_ANSWERS: usize = 64;

/// Explains why these calls have no order, in at most this many steps.
pub(super) fn explain(
    calls: &[Call],
    refused: &[Call],
    transitions: &mut Transitions<'_>,
    most_steps: u64,
) -> Explanation {
    let mut attempts = Attempts {
        calls,
        allowance: Allowance::new(most_steps, calls.len(), transitions),
        transitions,
    };
    let mut answered: Vec<usize> = (0..calls.len())
        .filter(|&call| calls[call].returned.is_some())
        .collect();
    answered.order_by_key(|&call| (calls[call].returned, call));
    attempts.allowance.begin_attempts();
    let until = attempts.first_impossible(&answered);
    let answered = &answered[..until];
    attempts.allowance.begin_attempts();
    let (unexplained, enough) = attempts.enough(answered);
    attempts.allowance.begin_attempts();
    let possible = attempts.possible_answers(answered, unexplained);
    let happened_after_all = attempts.happened_after_all(answered, refused);
    Explanation {
        unexplained,
        possible,
        enough,
        happened_after_all,
        steps: attempts.allowance.taken(),
    }
}

fn last_answered(calls: &[Call], these: &[usize]) -> usize {
    let last = these
        .iter()
        .max_by_key(|&&call| (calls[call].returned, call));
    *last.expect("calls without answers have an order")
}

struct Attempts<'a, 'o> {
    calls: &'a [Call],
    transitions: &'a mut Transitions<'o>,
    allowance: Allowance,
}

impl Attempts<'_, '_> {
    /// Returns how many of the answered calls, sorted by the time of their answers, are enough to make an order
    /// impossible. Longer lists are harder to decide, so the search starts at the beginning and takes growing strides.
    fn first_impossible(&mut self, answered: &[usize]) -> usize {
        let (mut possible, mut impossible) = (0, answered.len());
        let mut stride = 1;
        while possible + 1 < impossible {
            let next = (possible + stride).min(possible.midpoint(impossible));
            if self.is_impossible(&answered[..next]) {
                impossible = next;
                stride = 1;
            } else {
                possible = next;
                stride *= 2;
            }
        }
        impossible
    }

    /// Returns the unexplained call, and the calls that suffice to prove it, in the order in which they were made.
    /// These include the unexplained call.
    fn enough(&mut self, answered: &[usize]) -> (usize, Vec<usize>) {
        let last = last_answered(self.calls, answered);
        let mut candidates = answered.to_vec();
        // Earlier candidates are preferred. First come the calls that would make the last answer correct, then those of
        // the same client to the same part, then other calls to that part, then the most recent calls.
        candidates.order_by_key(|&call| {
            let makes_right = self.makes_right(call, last);
            let (details, last_details) = (&self.calls[call], &self.calls[last]);
            let is_about_it = details.part == last_details.part;
            let is_own = is_about_it && details.client == last_details.client;
            let returned = Reverse(details.returned);
            (
                call != last,
                !makes_right,
                !is_own,
                !is_about_it,
                returned,
                call,
            )
        });
        let mut enough = self.enough_of(&candidates);
        loop {
            // The calls that explain the others may themselves suffice instead of them.
            let (first, others): (Vec<usize>, Vec<usize>) = enough
                .all()
                .partition(|call| enough.relied_on.contains(call));
            let candidates: Vec<usize> = first
                .into_iter()
                .chain(others)
                // A later answer may suffice as well, but it is not the one to explain.
                .filter(|call| answered.contains(call))
                .collect();
            let next = self.enough_of(&candidates);
            if next.all().count() >= enough.all().count() {
                break;
            }
            enough = next;
        }
        let mut all: Vec<usize> = enough.all().collect();
        all.order_by(Ord::cmp);
        (last_answered(self.calls, &enough.impossible), all)
    }

    fn enough_of(&mut self, candidates: &[usize]) -> Enough {
        let impossible = fewest(candidates, &mut |these| self.is_impossible(these));
        let unexplained = last_answered(self.calls, &impossible);
        let relied_on = self.relied_on(&impossible, unexplained);
        Enough {
            impossible,
            relied_on,
        }
    }

    /// Returns whether the unexplained call would be answered correctly if only this call came before it.
    fn makes_right(&mut self, call: usize, unexplained: usize) -> bool {
        let last = &self.calls[unexplained];
        let state = self.transitions.step(0, self.calls[call].operation).state;
        state != 0 && last.answer == Some(self.transitions.step(state, last.operation).answer)
    }

    /// Returns the possible answers to the unexplained call, given that all of these calls keep their answers. Every
    /// answer that it can get in any state was seen when all orders were tried.
    fn possible_answers(&mut self, these: &[usize], unexplained: usize) -> Vec<u32> {
        let answers = self.transitions.answers(self.calls[unexplained].operation);
        if answers.len() > MOST_ANSWERS {
            return Vec::new();
        }
        let mut possible = Vec::new();
        for answer in answers {
            let attempt = self.attempt(these, &[], Some((unexplained, Some(answer))));
            match self.search(&attempt.calls) {
                Some(Outcome::Explained(_)) => possible.push(answer),
                Some(Outcome::Impossible) => {}
                None => return Vec::new(),
            }
        }
        possible
    }

    /// Returns the calls with unknown outcomes, or excused ones, without which even the other answers have no order.
    fn relied_on(&mut self, enough: &[usize], unexplained: usize) -> Vec<usize> {
        let attempt = self.attempt(enough, &[], Some((unexplained, None)));
        let Some(Outcome::Explained(order)) = self.search(&attempt.calls) else {
            return Vec::new();
        };
        let is_answered = |call: &usize| attempt.calls[*call].returned.is_some();
        let helpers: Vec<usize> = order
            .into_iter()
            .filter(|call| !is_answered(call))
            .collect();
        let needed = fewest(&helpers, &mut |these| {
            if self.allowance.is_used_up() {
                return false;
            }
            let some: Vec<Call> = (0..attempt.calls.len())
                .filter(|call| is_answered(call) || these.contains(call))
                .map(|call| attempt.calls[call])
                .collect();
            matches!(self.search(&some), Some(Outcome::Explained(_)))
        });
        needed.iter().map(|&call| attempt.numbers[call]).collect()
    }

    /// Returns the refused call that would explain everything up to this point if it had happened.
    fn happened_after_all(&mut self, these: &[usize], refused: &[Call]) -> Option<usize> {
        let mut helps = |some: &[Call]| {
            let attempt = self.attempt(these, some, None);
            matches!(self.search(&attempt.calls), Some(Outcome::Explained(_)))
        };
        if refused.is_empty() || !helps(refused) {
            return None;
        }
        (0..refused.len()).find(|&index| helps(&refused[index..=index]))
    }

    /// Returns whether it is proven that these calls have no order, with all others excused.
    fn is_impossible(&mut self, these: &[usize]) -> bool {
        !self.allowance.is_used_up() && {
            let attempt = self.attempt(these, &[], None);
            self.search(&attempt.calls) == Some(Outcome::Impossible)
        }
    }

    /// Returns `None` if the search takes too much work.
    fn search(&mut self, calls: &[Call]) -> Option<Outcome> {
        if self.allowance.is_used_up() {
            return None;
        }
        let clients = Clients::new(calls);
        let mut search = DepthFirst::new(&clients);
        self.allowance
            .attempt(self.transitions, |transitions, steps| {
                search.run(transitions, steps)
            })
    }

    /// Creates a problem in which these calls are unchanged, except that one of them may get another answer. All others
    /// and the additional ones are excused.
    fn attempt(
        &self,
        these: &[usize],
        additional: &[Call],
        answered: Option<(usize, Option<u32>)>,
    ) -> Attempt {
        let mut kept = vec![false; self.calls.len()];
        for &call in these {
            kept[call] = true;
        }
        let mut calls = Vec::new();
        let mut numbers = Vec::new();
        for (call, details) in self.calls.iter().enumerate() {
            if kept[call] {
                calls.push(*details);
                numbers.push(call);
            } else if !details.only_reads {
                calls.push(excuse(details));
                numbers.push(call);
            }
        }
        if let Some((call, answer)) = answered
            && let Some(place) = numbers.iter().position(|&number| number == call)
        {
            calls[place].answer = answer;
            calls[place].only_reads = false;
        }
        calls.extend(additional.iter().map(excuse));
        // The order in which a client made its calls identifies them.
        let mut order: Vec<usize> = (0..calls.len()).collect();
        order.order_by_key(|&call| calls[call].called);
        numbers.resize(calls.len(), usize::MAX);
        Attempt {
            calls: order.iter().map(|&call| calls[call]).collect(),
            numbers: order.iter().map(|&call| numbers[call]).collect(),
        }
    }
}

/// A problem in which some calls are unchanged and the rest are excused.
struct Attempt {
    calls: Vec<Call>,
    /// The original number of each call.
    numbers: Vec<usize>,
}

/// Calls that suffice to prove that there is no order.
struct Enough {
    /// These calls have no order, with all others excused.
    impossible: Vec<usize>,
    /// These calls are excused, but without them the answers of the others would make no sense.
    relied_on: Vec<usize>,
}

impl Enough {
    fn all(&self) -> impl Iterator<Item = usize> {
        self.impossible.iter().chain(&self.relied_on).copied()
    }
}
