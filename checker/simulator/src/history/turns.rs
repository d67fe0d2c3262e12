//! The parts of an object take turns, so that a violation in any of them is found before much is spent on the others.

use super::search::{Call, Explanation, Finding, Object, Search};

/// The steps of each part's first turn. Each round adds a quarter to the steps that a part may have taken by its end.
const FIRST_TURN: u64 = 2_000;
/// A part that is running out of orders to try keeps its turn, until it has this many times the steps of the others.
const LONGEST_LEAD: u64 = 3;
/// A search that waits for its next turn holds memory for every step that it took. Beyond this many steps for all of
/// them, the others begin anew at each turn, and their steps are counted anew.
pub(super) const MOST_HELD: u64 = 2_000_000;

/// The calls to one part of an object.
pub(super) trait Part {
    /// Returns the calls that may have happened, those that were refused, and the object.
    fn numbered(&mut self) -> (&[Call], &[Call], &mut dyn Object);
}

/// What is known about all parts together.
pub(super) enum Verdict<P> {
    Explained,
    /// The part with this number has no order.
    Impossible(usize, P, Explanation),
    /// No violation was found. This is the first part that was not decided, with the number of its calls.
    Undecided {
        part: usize,
        calls: usize,
    },
}

/// Searches this many parts, each with at most `most_steps`. Returns the verdict and the number of steps taken.
pub(super) fn decide<P: Part>(
    parts: usize,
    prepare: impl Fn(usize) -> P,
    most_steps: u64,
    most_held: u64,
) -> (Verdict<P>, u64) {
    let mut taken = vec![0; parts];
    let mut waiting: Vec<_> = (0..parts).map(|number| (number, None)).collect();
    let mut undecided = Vec::new();
    let mut until = FIRST_TURN;
    while !waiting.is_empty() {
        let is_alone = waiting.len() == 1;
        let mut held = 0;
        for (number, begun) in std::mem::take(&mut waiting) {
            let mut begun: Box<(P, Search)> = begun.unwrap_or_else(|| {
                let mut part = prepare(number);
                let search = Search::new(part.numbered().0, most_steps);
                Box::new((part, search))
            });
            let (part, search) = &mut *begun;
            let (calls, refused, object) = part.numbered();
            let mut end = if is_alone { u64::MAX } else { until };
            let finding = loop {
                let before = search.waiting();
                let finding = search.run(end, refused, object);
                if finding.is_some() || search.waiting() >= before || end / LONGEST_LEAD >= until {
                    break finding;
                }
                end += until / 4;
            };
            taken[number] = search.taken();
            match finding {
                Some(Finding::Explained) => {}
                Some(Finding::Undecided) => undecided.push((number, calls.len())),
                Some(Finding::Impossible(reason)) => {
                    return (
                        Verdict::Impossible(number, begun.0, reason),
                        taken.iter().sum(),
                    );
                }
                None => {
                    held += taken[number];
                    waiting.push((number, (held <= most_held).then_some(begun)));
                }
            }
        }
        // To begin anew is worth it only for a much longer turn.
        until = until.saturating_add(if held <= most_held {
            until / 4
        } else {
            until.saturating_mul(3)
        });
    }
    let verdict = match undecided.into_iter().min() {
        Some((part, calls)) => Verdict::Undecided { part, calls },
        None => Verdict::Explained,
    };
    (verdict, taken.iter().sum())
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::super::search::Step;
    use super::*;
    use crate::Time;

    /// Overlapping appends of a digit each, and then one with an answer that no order explains.
    struct Digits<'a> {
        calls: Vec<Call>,
        alive: &'a Cell<usize>,
    }

    impl Drop for Digits<'_> {
        fn drop(&mut self) {
            self.alive.set(self.alive.get() - 1);
        }
    }

    struct Append;

    impl Object for Append {
        fn step(&mut self, state: u32, operation: u32) -> Step {
            Step {
                state: state * 10 + operation,
                answer: 0,
            }
        }
    }

    impl Part for (Digits<'_>, Append) {
        fn numbered(&mut self) -> (&[Call], &[Call], &mut dyn Object) {
            (&self.0.calls, &[], &mut self.1)
        }
    }

    #[test]
    fn parts_that_do_not_fit_into_memory_still_get_their_turns() {
        let (alive, most_alive) = (Cell::new(0), Cell::new(0));
        let prepare = |part: usize| {
            alive.set(alive.get() + 1);
            most_alive.set(most_alive.get().max(alive.get()));
            let last = if part == 5 { 7 } else { 9 };
            let call = |digit: u32| Call {
                client: digit as usize,
                called: Time::from_micros(if digit == last { 2 } else { 0 }),
                returned: Some(Time::from_micros(if digit == last { 3 } else { 1 })),
                part: 0,
                operation: digit,
                answer: Some(u32::from(digit == last)),
                only_reads: false,
                overwrites: false,
            };
            let calls = (1..=last).map(call).collect();
            (
                Digits {
                    calls,
                    alive: &alive,
                },
                Append,
            )
        };
        let (verdict, steps) = decide(6, prepare, 1_000_000, 5_000);
        assert!(matches!(verdict, Verdict::Impossible(5, ..)));
        assert!(steps < 60_000, "{steps}");
        assert_eq!(most_alive.get(), 3);
    }
}
