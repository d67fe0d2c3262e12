//! How retry-backoff is graded. The suite keeps its own record of budgets and checks only decisions, so a retrier may
//! remember its budget in any way.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use retry_backoff::Retrier;
use retry_backoff::api::{Attempt, Budget, Decision, Effect, Outcome, Policy};
use serde::{Deserialize, Serialize};
use simulator::{Random, actual_state, cases, expected_state, in_words, ms, row, secs, table};

/// A policy that allows as many attempts and retries as any test makes.
const GENEROUS: Policy = Policy {
    base: ms(100),
    cap: secs(20),
    attempts: u32::MAX,
    budget: Budget {
        full: 1_000_000,
        answers_for_one: 10,
    },
};

/// The unit to which a wait may be rounded.
const ROUNDING: Duration = Duration::from_micros(1);

/// How many waits are drawn to see how they are distributed.
const SAMPLE: usize = 400;
/// Enough waits to show steps of a millionth of the ceiling.
const LARGE_SAMPLE: usize = 16_000;
/// Enough waits to show that one tenth of the range gets 10% more or less than its share.
const HUGE_SAMPLE: usize = 50_000;

/// A right retrier fails a statistical check with a probability of about e^-28, or one in 10^12.
const CONFIDENCE: f64 = 28.0;

/// How many clients call at the same moment.
const FLEET: usize = 100;

const OUTCOMES: [Outcome; 4] = [
    Outcome::Answered,
    Outcome::Refused,
    Outcome::TimedOut,
    Outcome::Invalid,
];

fn effect(random: &mut Random) -> Effect {
    *random.pick(&[Effect::Idempotent, Effect::OnceOnly])
}

/// Whether another attempt can help, and does no harm.
fn may_help(attempt: Attempt) -> bool {
    match (attempt.outcome, attempt.effect) {
        (Outcome::Refused, _) | (Outcome::TimedOut, Effect::Idempotent) => true,
        (Outcome::Answered | Outcome::Invalid, _) | (Outcome::TimedOut, Effect::OnceOnly) => false,
    }
}

/// A duration to the nanosecond, such as `1.5 s`; `in_words` stops at microseconds.
fn exact(duration: Duration) -> String {
    let text = format!("{duration:?}");
    let unit = text.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    format!("{} {unit}", &text[..text.len() - unit.len()])
}

/// An attempt in words.
fn told(attempt: Attempt) -> String {
    let Attempt {
        number,
        effect,
        outcome,
    } = attempt;
    format!("attempt {number} ({effect:?}, {outcome:?})")
}

/// Starts the table of a retrier's decisions.
fn decision_table(retrier: &Retrier) {
    table(["attempt", "expected", "actual"]);
    actual_state!(*retrier);
}

/// Adds a row to that table. `expected` says whether the call must be tried again.
fn decision_row(retrier: &Retrier, attempt: Attempt, expected: bool, actual: Decision) {
    row(|| {
        let Attempt {
            number,
            effect,
            outcome,
        } = attempt;
        let words = |again| if again { "Retry" } else { "Stop" }.to_owned();
        let actual = matches!(actual, Decision::Retry(_));
        [
            format!("{number}, {effect:?}, {outcome:?}"),
            words(expected),
            words(actual),
        ]
    });
    actual_state!(*retrier);
}

/// Starts the table of the waits that retriers draw.
fn wait_table() {
    table(["what happens", "expected waits", "actual waits"]);
}

/// Adds a row to that table, with the shortest and the longest of these waits.
fn wait_row(what: fmt::Arguments, failure: &Failure, waits: &[Duration]) {
    row(|| {
        let actual = match waits.iter().min().zip(waits.iter().max()) {
            Some((shortest, longest)) => format!("{} to {}", exact(*shortest), exact(*longest)),
            None => "none".to_owned(),
        };
        [
            what.to_string(),
            format!("0 to {}", exact(failure.ceiling())),
            actual,
        ]
    });
}

/// An attempt that has failed, and the policy of its client.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Failure {
    base: Duration,
    cap: Duration,
    attempt: Attempt,
}

impl Failure {
    /// The longest wait that is allowed.
    fn ceiling(&self) -> Duration {
        let mut ceiling = self.base.min(self.cap);
        // The shortest base, a nanosecond, exceeds an hour after 42 doublings.
        for _ in 1..self.attempt.number.min(50) {
            ceiling = (ceiling * 2).min(self.cap);
        }
        ceiling
    }

    /// In words.
    fn told(&self) -> String {
        let (base, cap) = (exact(self.base), exact(self.cap));
        format!("attempt {} (base {base}, cap {cap})", self.attempt.number)
    }
}

/// Any duration that the contract allows, rounded or not.
fn length(random: &mut Random) -> Duration {
    let usual = [
        ms(1),
        ms(30),
        ms(50),
        ms(100),
        secs(1),
        secs(20),
        secs(3_600),
    ];
    match random.below(4) {
        0 => Duration::from_nanos(*random.pick(&[0, 1, 100, 800_000])),
        1 => {
            let bits = random.within(1..41);
            Duration::from_nanos(random.within(1..1 << bits))
        }
        _ => *random.pick(&usual),
    }
}

/// A number up to `most`. All magnitudes are equally likely, and half of the numbers are at or next to a power of two.
fn any_magnitude(random: &mut Random, most: u64) -> u64 {
    let power = 1 << random.below(u64::from(most.ilog2()) + 2);
    match random.chance(0.5) {
        true => random.within(power - 1..power + 2).min(most),
        false => random.within(power..2 * power).min(most),
    }
}

/// A failure whose base, cap and attempt number are of any magnitude.
fn any_failure(random: &mut Random) -> Failure {
    let hour = secs(3_600);
    let [base, cap] =
        [(); 2].map(|()| Duration::from_nanos(any_magnitude(random, hour.as_nanos() as u64)));
    let most = *random.pick(&[44, u64::from(u32::MAX) - 1]);
    Failure {
        base,
        cap: *random.pick(&[cap, hour]),
        attempt: Attempt {
            number: any_magnitude(random, most).max(1) as u32,
            ..first(Outcome::Refused)
        },
    }
}

/// Failed attempts of a few clients, each of which must be followed by a retry. Most are early attempts, some are very
/// late ones.
fn failures(random: &mut Random, size: usize) -> Vec<Failure> {
    let policies = [(); 2].map(|()| match random.chance(0.05) {
        // It takes more than 32 doublings to get from this base to this cap.
        true => (Duration::from_nanos(100), secs(3_600)),
        false => (length(random), length(random)),
    });
    let late = [
        31,
        32,
        33,
        34,
        63,
        64,
        65,
        66,
        100,
        129,
        5_000,
        u32::MAX - 1,
    ];
    let failure = |_| {
        let (base, cap) = *random.pick(&policies);
        let number = match random.below(4) {
            0 => 1 + random.below(3) as u32,
            1 | 2 => 1 + random.below(16) as u32,
            _ => *random.pick(&late),
        };
        let (effect, outcome) = *random.pick(&[
            (Effect::Idempotent, Outcome::Refused),
            (Effect::OnceOnly, Outcome::Refused),
            (Effect::Idempotent, Outcome::TimedOut),
        ]);
        let attempt = Attempt {
            number,
            effect,
            outcome,
        };
        Failure { base, cap, attempt }
    };
    let mut failures: Vec<Failure> = (0..size).map(failure).collect();
    // Only in longer lists, so the simplest failures mostly have round numbers.
    if size > 1 {
        failures.push(any_failure(random));
    }
    failures
}

/// Draws `count` waits after each of these failures, and passes them to `check`.
fn draw_waits(
    failures: &[Failure],
    seed: u64,
    count: usize,
    check: impl Fn(&Failure, Vec<Duration>),
) {
    let mut retriers = BTreeMap::new();
    let mut random = Random::from_seed(seed);
    for failure in failures {
        let &Failure { base, cap, attempt } = failure;
        let retrier = retriers.entry((base, cap)).or_insert_with(|| {
            Retrier::new(Policy {
                base,
                cap,
                ..GENEROUS
            })
        });
        // The first row says which input it was, even if the retrier panics.
        wait_table();
        actual_state!(*retrier);
        row(|| [failure.told(), String::new(), String::new()]);

        let wait = |_| match retrier.ended(attempt, &mut random) {
            Decision::Retry(wait) => wait,
            Decision::Stop => panic!(
                "Expected Retry after {}, because attempts and budget are left; got Stop.",
                told(attempt)
            ),
        };
        let waits = Vec::from_iter((0..count).map(wait));
        wait_row(format_args!("it fails {count} times"), failure, &waits);
        actual_state!(*retrier);
        check(failure, waits);
    }
}

#[test]
fn only_safe_and_useful_retries_are_made() {
    cases(|random, size| {
        let attempt = |_| Attempt {
            number: match random.chance(0.8) {
                true => 1 + random.below(6) as u32,
                false => *random.pick(&[99, 100, 101, 256, 257, 65_537, u32::MAX]),
            },
            effect: effect(random),
            outcome: *random.pick(&OUTCOMES),
        };
        (0..size).map(attempt).collect::<Vec<_>>()
    })
    .promise(
        "a call is tried again if, and only if, that can help, does no harm, and attempts are left",
    )
    .step_is_a("attempt")
    .check(|attempts| {
        for most in [1, 2, 4, 100, u32::MAX, 3, 257, 65_537, 256, 65_538] {
            let policy = Policy {
                attempts: most,
                ..GENEROUS
            };
            let mut retrier = Retrier::new(policy);
            let mut random = Random::from_seed(1);
            decision_table(&retrier);
            for attempt in attempts {
                let again = may_help(*attempt) && attempt.number < most;
                let decision = retrier.ended(*attempt, &mut random);
                decision_row(&retrier, *attempt, again, decision);
                match decision {
                    Decision::Retry(_) => assert!(
                        again,
                        "Expected Stop after {} of at most {most}; got Retry.",
                        told(*attempt)
                    ),
                    Decision::Stop => assert!(
                        !again,
                        "Expected Retry after {} of at most {most}; got Stop.",
                        told(*attempt)
                    ),
                }
            }
        }
    });
}

#[test]
fn waits_double_up_to_the_cap() {
    cases(failures)
        .promise("no wait is longer than its ceiling, which doubles with every attempt up to the cap")
        .step_is_a("failure")
        .steps(1, 6)
        .check(|failures| {
            draw_waits(failures, 2, SAMPLE, |failure, waits| {
                let ceiling = failure.ceiling();
                let longest = waits.into_iter().max().unwrap_or_default();
                assert!(
                    longest <= ceiling,
                    "Expected no wait longer than the ceiling of {} after {}; the longest of {SAMPLE} was {}.",
                    exact(ceiling),
                    failure.told(),
                    exact(longest)
                );
                assert!(
                    longest + ROUNDING >= ceiling / 2,
                    "Expected some waits above half the ceiling of {} after {}; the longest of {SAMPLE} was {}.",
                    exact(ceiling),
                    failure.told(),
                    exact(longest)
                );
            });
        });
}

#[test]
fn waits_are_spread_evenly() {
    cases(failures)
        .promise("any wait from zero to the ceiling is equally likely")
        .step_is_a("failure")
        .steps(1, 6)
        .check(|failures| {
            draw_waits(failures, 3, SAMPLE, waits_are_uniform);

            // Large samples are too slow for every failure.
            if let [failure] = failures {
                new_retriers_wait_evenly(failure);

                let is_first = failure.attempt.number == 1;
                let count = if is_first { HUGE_SAMPLE } else { LARGE_SAMPLE };
                // With one seed for all failures, a small bias would get only one chance to show.
                let seed = failure.ceiling().as_nanos() as u64 + u64::from(failure.attempt.number);
                draw_waits(failures, seed, count, |failure, waits| {
                    waits_are_uniform(failure, waits.clone());
                    waits_are_independent(failure, &waits);
                });
            }
        });
}

/// Many retriers use up a small budget. What is left of it must not affect a wait.
fn new_retriers_wait_evenly(failure: &Failure) {
    const RETRIES: usize = 4;

    let policy = Policy {
        base: failure.base,
        cap: failure.cap,
        budget: Budget {
            full: RETRIES as u32,
            ..GENEROUS.budget
        },
        ..GENEROUS
    };
    let mut random = Random::from_seed(6);
    let mut samples = [const { Vec::new() }; RETRIES];
    for _ in 0..SAMPLE {
        let mut retrier = Retrier::new(policy);
        for waits in &mut samples {
            // Another scenario checks the budget.
            if let Decision::Retry(wait) = retrier.ended(failure.attempt, &mut random) {
                waits.push(wait);
            }
        }
    }

    wait_table();
    for (number, waits) in (1..).zip(samples) {
        wait_row(
            format_args!("retry {number} of {SAMPLE} new retriers"),
            failure,
            &waits,
        );
        if waits.len() == SAMPLE {
            let context = format!(
                "{}, as retry {number} of a new retrier whose budget is {RETRIES}",
                failure.told()
            );
            assert_uniform(failure.ceiling(), &context, waits);
        }
    }
}

/// Returns how many of `count` draws can land in a range that has this share of them, allowing for
/// chance (by Bernstein's inequality) and for rounded waits.
fn plausible_counts(count: usize, share: f64, ceiling: Duration) -> RangeInclusive<usize> {
    let expected = count as f64 * share;
    let variance = expected * (1.0 - share);
    let chance = (2.0 * CONFIDENCE * variance).sqrt() + 2.0 * CONFIDENCE / 3.0;
    let rounding = count as f64 * (4 * ROUNDING).div_duration_f64(ceiling);

    (expected - chance - rounding) as usize..=(expected + chance + rounding).ceil() as usize
}

/// A wait must not depend on the one before it.
fn waits_are_independent(failure: &Failure, waits: &[Duration]) {
    let ceiling = failure.ceiling();
    let (pairs, _) = waits.as_chunks::<2>();
    let count = pairs.len();

    for (parts, name) in [(2, "halves"), (4, "quarters")] {
        let limits = Vec::from_iter((1..parts as u32).map(|part| ceiling * part / parts as u32));
        let mut counts = vec![vec![0; parts]; parts];
        for pair in pairs {
            let [one, next] = pair.map(|wait| limits.partition_point(|limit| *limit <= wait));
            counts[one][next] += 1;
        }

        let cells = parts * parts;
        let plausible = plausible_counts(count, 1.0 / cells as f64, ceiling);
        assert!(
            counts.iter().flatten().all(|cell| plausible.contains(cell)),
            "Expected about {} of {count} pairs of successive waits in each combination of {name} \
             of the ceiling of {}, after {}; got {counts:?}.",
            count / cells,
            exact(ceiling),
            failure.told()
        );
    }
}

fn waits_are_uniform(failure: &Failure, waits: Vec<Duration>) {
    assert_uniform(failure.ceiling(), &failure.told(), waits);
}

/// Allows only for chance, and for the rounding that the contract permits.
fn assert_uniform(ceiling: Duration, after: &str, mut waits: Vec<Duration>) {
    waits.sort_unstable();
    let count = waits.len();
    let context = format!("the ceiling of {}, after {after}", exact(ceiling));
    // A retrier may round the ceiling down, and then draw below it.
    let margin = |share: f64| ceiling.mul_f64(share) + 2 * ROUNDING;

    for (parts, name) in [(4, "quarter"), (10, "tenth")] {
        let waits_before = |part: u32| {
            if part == parts {
                return count;
            }
            let start = ceiling * part / parts;
            waits.partition_point(|wait| *wait < start)
        };
        let counts =
            Vec::from_iter((0..parts).map(|part| waits_before(part + 1) - waits_before(part)));
        let plausible = plausible_counts(count, 1.0 / f64::from(parts), ceiling);
        assert!(
            counts.iter().all(|in_part| plausible.contains(in_part)),
            "Expected about {} of {count} waits in each {name} of the time from zero to {context}; got {counts:?}.",
            count / parts as usize
        );
    }

    let (shortest, longest) = (waits[0], waits[count - 1]);
    let gap = margin(CONFIDENCE / count as f64);
    assert!(
        shortest <= gap - ROUNDING && (ceiling.saturating_sub(gap)..=ceiling).contains(&longest),
        "Expected {count} waits to range from about zero to {context}; they range from {} to {}.",
        exact(shortest),
        exact(longest)
    );

    // Hoeffding's inequality bounds the error of each percentile.
    let error = margin((CONFIDENCE / 2.0 / count as f64).sqrt());
    for percent in 1..100 {
        let (expected, actual) = (
            ceiling * percent / 100,
            waits[count * percent as usize / 100],
        );
        assert!(
            actual.abs_diff(expected) <= error,
            "Expected the shortest {percent}% of {count} waits to reach about {}, with {context}; they reach {}.",
            exact(expected),
            exact(actual)
        );
    }

    waits.dedup();
    let fewest = fewest_different_waits(ceiling, count);
    assert!(
        waits.len() >= fewest,
        "Expected at least {fewest} of {count} waits to differ, with {context}; the number of different waits was {}.",
        waits.len()
    );
}

/// How many of `count` waits differ even with the coarsest rounding that the contract permits, by Bernstein's inequality.
fn fewest_different_waits(ceiling: Duration, count: usize) -> usize {
    let choices = ceiling.as_micros().clamp(1, 1_000_000_000) as f64;
    let expected = -choices * (-(count as f64) / choices).exp_m1();
    let variance = choices.min(count as f64) - expected;
    (expected - (2.0 * CONFIDENCE * variance).sqrt() - 2.0 * CONFIDENCE / 3.0) as usize
}

#[test]
fn retries_stay_within_the_budget() {
    #[derive(Clone, Copy, Debug, Serialize, Deserialize)]
    enum Step {
        /// A new client replaces the old one.
        Client { full: u32, answers_for_one: u32 },
        /// This many attempts are answered.
        Answers(u32),
        /// An attempt ends in another way.
        Fails(Attempt),
        /// This many attempts are refused.
        Refusals(u32),
        /// This many attempts end like this one.
        Several(u32, Attempt),
    }
    /// A large budget: a few retries are used and put back, then all are used.
    fn large(random: &mut Random) -> Vec<Step> {
        let full = *random.pick(&[70_000, 100_000, 100_000, 300_000]);
        let answers_for_one = *random.pick(&[3, 10, 999, 1_000]);
        let used = 1 + random.below(3) as u32;
        vec![
            Step::Client {
                full,
                answers_for_one,
            },
            Step::Refusals(used),
            Step::Answers(used * answers_for_one),
            Step::Refusals(full + 1),
        ]
    }
    /// A budget of any magnitude is used up. It gets one answer too few for its next retry, and then that answer.
    fn refilled(random: &mut Random) -> [Step; 6] {
        let most = *random.pick(&[1_000, 1_000, 1_000, 1_000_000]);
        let full = any_magnitude(random, most) as u32;
        let answers_for_one = random.within(1..1_001) as u32;
        let retries = random.within(1..4) as u32;
        [
            Step::Client {
                full,
                answers_for_one,
            },
            Step::Refusals(full + 1),
            Step::Answers(retries * answers_for_one - 1),
            Step::Refusals(retries),
            Step::Answers(1),
            Step::Refusals(2),
        ]
    }
    /// A budget is used up. Twice, up to 70,000 answers refill it, and it is used up again.
    fn long_lived(random: &mut Random) -> Vec<Step> {
        let answers_for_one = *random.pick(&[3, 10, 49, 1_000]);
        let answers = *random.pick(&[300, 5_000, 70_000]);
        let full = *random.pick(&[answers / 2, 2 * answers]) / answers_for_one;
        let mut steps = vec![
            Step::Client {
                full,
                answers_for_one,
            },
            Step::Refusals(full + 1),
        ];
        for _ in 0..2 {
            // One answer is missing for the last retry, so even a small error shows.
            let retries = answers / answers_for_one + 1;
            steps.extend([
                Step::Answers(retries * answers_for_one - 1),
                Step::Refusals(retries),
                Step::Answers(1),
                Step::Refusals(2),
            ]);
        }
        steps
    }
    cases(|random, size| {
        if random.chance(0.07) {
            return large(random);
        }
        let full = *random.pick(&[0, 1, 2, 3, 5, 40]);
        let answers_for_one = *random.pick(&[1, 2, 3, 7, 10, 49, 1_000]);
        let mut steps = vec![Step::Client {
            full,
            answers_for_one,
        }];
        for _ in 1..size {
            let some = *random.pick(&[1, 2, 3, 7, 10, 25]);
            steps.push(match random.below(10) {
                0..3 => Step::Answers(some),
                3 => Step::Answers(answers_for_one),
                4 => Step::Refusals(full),
                _ => Step::Fails(Attempt {
                    number: 1 + random.below(4) as u32,
                    effect: effect(random),
                    outcome: *random.pick(&[
                        Outcome::Refused,
                        Outcome::Refused,
                        Outcome::TimedOut,
                        Outcome::Invalid,
                    ]),
                }),
            });
        }
        // Only in longer lists, so the simplest failures have first attempts.
        if size >= 6 && random.chance(0.5) {
            for step in &mut steps {
                let (times, outcome, numbers) = match *step {
                    Step::Answers(times) => (times, Outcome::Answered, 1..5),
                    Step::Refusals(times) => (times, Outcome::Refused, 1..4),
                    _ => continue,
                };
                let (number, effect) = (random.within(numbers) as u32, effect(random));
                *step = Step::Several(
                    times,
                    Attempt {
                        number,
                        effect,
                        outcome,
                    },
                );
            }
        }
        if size >= 6 && random.chance(0.2) {
            steps.extend(refilled(random));
        }
        if size >= 20 && random.chance(0.25) {
            steps.extend(long_lived(random));
        }
        steps
    })
    .promise(
        "each retry takes one from the budget, answers put some back, and nothing else changes it",
    )
    .steps(2, 30)
    .check(|steps| {
        let mut client = Client::new(2, 3);
        for step in steps {
            let (times, attempt) = match *step {
                Step::Client {
                    full,
                    answers_for_one,
                } => {
                    client = Client::new(full, answers_for_one);
                    continue;
                }
                Step::Answers(times) => (times, first(Outcome::Answered)),
                Step::Refusals(times) => (times, first(Outcome::Refused)),
                Step::Fails(attempt) => (1, attempt),
                Step::Several(times, attempt) => (times, attempt),
            };
            for _ in 0..times {
                client.ends(attempt);
            }
        }
    });
}

/// The first attempt of a call.
fn first(outcome: Outcome) -> Attempt {
    Attempt {
        number: 1,
        effect: Effect::Idempotent,
        outcome,
    }
}

/// A client, and the suite's own record of its budget.
struct Client {
    retrier: Retrier,
    random: Random,
    policy: Policy,
    /// What the budget holds, in answers.
    saved: u32,
}

impl Client {
    fn new(full: u32, answers_for_one: u32) -> Client {
        let budget = Budget {
            full,
            answers_for_one,
        };
        let policy = Policy {
            attempts: 4,
            budget,
            ..GENEROUS
        };
        let retrier = Retrier::new(policy);
        decision_table(&retrier);
        Client {
            retrier,
            random: Random::from_seed(4),
            policy,
            saved: full * answers_for_one,
        }
    }

    /// Ends an attempt, and checks the decision.
    fn ends(&mut self, attempt: Attempt) {
        let Budget {
            full,
            answers_for_one,
        } = self.policy.budget;
        let has = self.saved >= answers_for_one;
        let wanted = may_help(attempt) && attempt.number < self.policy.attempts;
        let decision = self.retrier.ended(attempt, &mut self.random);
        let again = matches!(decision, Decision::Retry(_));

        let before = self.saved;
        if wanted && has {
            self.saved -= answers_for_one;
        }
        if attempt.outcome == Outcome::Answered {
            self.saved = (self.saved + 1).min(full * answers_for_one);
        }

        decision_row(&self.retrier, attempt, wanted && has, decision);
        expected_state(
            || match (self.saved / answers_for_one, self.saved % answers_for_one) {
                (whole, 0) => format!("budget {whole}"),
                (whole, rest) => format!("budget {whole} + {rest}/{answers_for_one}"),
            },
        );
        if again != (wanted && has) {
            let why = match wanted {
                false => format!(" of at most {}", self.policy.attempts),
                true => format!(
                    ", because the budget holds {} of {full} retries, and {} of {answers_for_one} answers for the next one",
                    before / answers_for_one,
                    before % answers_for_one
                ),
            };
            let (right, wrong) = match again {
                true => ("Stop", "Retry"),
                false => ("Retry", "Stop"),
            };
            panic!(
                "Expected {right} after {}{why}; got {wrong}.",
                told(attempt)
            );
        }
    }
}

#[test]
fn clients_that_fail_together_do_not_retry_together() {
    const SLOT: u64 = 100;
    // About twenty come in each slot if they are spread over a second.
    const MOST: usize = 60;
    let policy = Policy {
        base: ms(10),
        cap: ms(1_000),
        ..GENEROUS
    };
    // All clients call at the same moment, when the server has just gone down. Each step makes the outage longer.
    cases(|random, size| (0..size).map(|_| random.within(50..3_000)).collect::<Vec<u64>>())
        .promise("clients that fail together spread out their retries")
        .step_is_a("outage")
        .steps(1, 3)
        .seeds(60)
        .check(move |outages| {
            // How long the server is down, in milliseconds.
            let outage: u64 = 2_500 + outages.iter().sum::<u64>();
            let mut slots: BTreeMap<u64, usize> = BTreeMap::new();
            let mut retries = Vec::new();
            for client in 0..FLEET {
                let mut retrier = Retrier::new(policy);
                let mut random = Random::from_seed(5 + client as u64);
                let (mut now, mut number) = (Duration::ZERO, 1);
                let mut times = Vec::new();
                table(["attempt", "fails at", "actual decision"]);
                actual_state!(retrier);
                while now < ms(outage) {
                    assert!(
                        number < 500,
                        "Expected a client to make fewer than 500 attempts while the server is down; it made {number} \
                         within {}.",
                        in_words(now)
                    );
                    let attempt = Attempt {
                        number,
                        effect: Effect::Idempotent,
                        outcome: Outcome::Refused,
                    };
                    let decision = retrier.ended(attempt, &mut random);
                    row(|| [number.to_string(), in_words(now), format!("{decision:?}")]);
                    actual_state!(retrier);
                    let Decision::Retry(wait) = decision else {
                        panic!(
                            "Expected Retry after {}, because attempts and budget are left; got Stop.",
                            told(attempt)
                        );
                    };
                    now = now.saturating_add(wait);
                    number += 1;
                    let slot = u64::try_from(now.as_millis()).unwrap_or(u64::MAX) / SLOT;
                    *slots.entry(slot).or_default() += 1;
                    times.push(now);
                }
                retries.push(times);
            }

            table(["the last retries of each client"]);
            for times in &retries {
                let last = times[times.len().saturating_sub(6)..].iter();
                row(|| [Vec::from_iter(last.map(|time| in_words(*time))).join(", ")]);
            }

            // By now, the waits have grown.
            let later = slots.range(2_000 / SLOT..);
            let busiest = later.max_by_key(|(_, count)| **count);
            let Some((slot, count)) = busiest else {
                panic!(
                    "Expected retries after 2 s, because the server is down for {}; there were none.",
                    in_words(ms(outage))
                );
            };
            assert!(
                *count <= MOST,
                "Expected at most {MOST} attempts within {}, because {FLEET} clients that failed together at 0 s should \
                 spread out; {count} came between {} and {}. The server was down for {}.",
                in_words(ms(SLOT)),
                in_words(ms(slot * SLOT)),
                in_words(ms((slot + 1) * SLOT)),
                in_words(ms(outage))
            );
        });
}
