//! How circuit-breaker is graded. The suite keeps its own record of calls and checks only which calls are let through, so a
//! breaker may remember calls in any way.

use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

use circuit_breaker::api::{Outcome, Policy};
use circuit_breaker::{Breaker, Permit};
use serde::{Deserialize, Serialize};
use simulator::{
    Cases, Random, Time, actual_state, cases, expected_state, in_words, ms, row, table,
};

/// In milliseconds: more than an hour, after which a 32-bit count of microseconds has wrapped to nearly the same value.
const LONG: u64 = 4_294_968;

/// What happens next. A step that ends a call does nothing if no call is in flight, so a list still makes sense when any of
/// its steps are left out.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Step {
    /// This many calls come in, one after another. Those that are let through succeed at once.
    Succeed(u32),
    /// This many calls come in, one after another. Those that are let through fail at once.
    Fail(u32),
    /// This many calls come in. Those that are let through stay in flight.
    Begin(u32),
    /// The oldest call in flight ends.
    OldestEnds(Outcome),
    /// The newest call in flight ends.
    NewestEnds(Outcome),
    /// This many milliseconds pass.
    Pass(u64),
    /// This many calls come in, and 40 ms pass after each. Those that are let through end at once.
    Slowly(u32, Outcome),
    /// Ten calls come in, and those that are let through fail at once. Then the policy's wait passes.
    Outage,
    /// A new breaker replaces the old one, with these conditions for opening.
    New { fewest: u32, percent: u32 },
    /// A new breaker replaces the old one, with this many probes, and with these times in microseconds.
    Timed { window: u64, wait: u64, probes: u32 },
    /// This many microseconds pass.
    PassMicros(u64),
    /// This many calls come in, and a microsecond passes after each. Those that are let through
    /// succeed at once.
    Crowd(u32),
    /// This many times, enough calls fail to open a new breaker, the wait passes, and the probes
    /// succeed.
    Recoveries(u32),
}

/// The noun that goes with this number.
fn calls(count: u32) -> &'static str {
    if count == 1 { "call" } else { "calls" }
}

/// The result of a call, in words.
fn ends(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Succeeded => "succeeds",
        Outcome::Failed => "fails",
    }
}

/// As stories show it, to readers who have not read this file.
impl fmt::Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Step::Succeed(count) => write!(f, "{count} {} that would succeed", calls(count)),
            Step::Fail(count) => write!(f, "{count} {} that would fail", calls(count)),
            Step::Begin(count) => write!(f, "{count} long {}", calls(count)),
            Step::OldestEnds(outcome) => {
                write!(f, "the oldest long call in flight {}", ends(outcome))
            }
            Step::NewestEnds(outcome) => {
                write!(f, "the newest long call in flight {}", ends(outcome))
            }
            Step::Pass(time) => write!(f, "nothing happens for {}", in_words(ms(time))),
            Step::Slowly(count, Outcome::Succeeded) => {
                write!(
                    f,
                    "{count} {} that would succeed, one every 40 ms",
                    calls(count)
                )
            }
            Step::Slowly(count, Outcome::Failed) => {
                write!(
                    f,
                    "{count} {} that would fail, one every 40 ms",
                    calls(count)
                )
            }
            Step::Outage => write!(f, "10 calls that would fail, then the wait passes"),
            Step::New { fewest, percent } => {
                write!(f, "a new breaker with fewest={fewest} percent={percent}")
            }
            Step::Timed {
                window,
                wait,
                probes,
            } => {
                let [window, wait] =
                    [window, wait].map(|time| in_words(Duration::from_micros(time)));
                write!(
                    f,
                    "a new breaker with window {window}, wait {wait}, probes {probes}"
                )
            }
            Step::PassMicros(time) => write!(
                f,
                "nothing happens for {}",
                in_words(Duration::from_micros(time))
            ),
            Step::Crowd(count) => {
                write!(f, "{count} calls that would succeed, one per microsecond")
            }
            Step::Recoveries(count) => write!(f, "the server fails and recovers {count} times"),
        }
    }
}

/// The state that the breaker must be in, by the contract.
#[derive(Debug)]
enum State {
    Closed(Window),
    Open { since: Time },
    HalfOpen { tried: u32, succeeded: u32 },
}

/// The calls that a closed breaker counts.
#[derive(Debug, Default)]
struct Window {
    ended: VecDeque<(Time, Outcome)>,
    failed: u32,
}

impl Window {
    /// Adds a result, and drops those that are `length` old.
    fn add(&mut self, now: Time, outcome: Outcome, length: Duration) {
        self.ended.push_back((now, outcome));
        self.failed += u32::from(outcome == Outcome::Failed);
        while let Some(&(at, oldest)) = self.ended.front()
            && now - at >= length
        {
            self.ended.pop_front();
            self.failed -= u32::from(oldest == Outcome::Failed);
        }
    }

    /// How many calls there are, and how many of them failed.
    fn count(&self) -> (u32, u32) {
        (self.ended.len() as u32, self.failed)
    }
}

/// A breaker, and the suite's own record of it.
struct Client {
    policy: Policy,
    breaker: Breaker,
    state: State,
    changes: u32,
    now: Time,
    /// The calls in flight, and how often the state had changed when they were let through.
    in_flight: VecDeque<(Permit, u32)>,
}

impl Client {
    fn new(policy: Policy) -> Client {
        table(["time", "call", "expected", "actual"]);
        let breaker = Breaker::new(policy);
        actual_state!(breaker);
        Client {
            policy,
            breaker,
            state: State::Closed(Window::default()),
            changes: 0,
            now: Time::ZERO,
            in_flight: VecDeque::new(),
        }
    }

    fn take(&mut self, step: Step) {
        match step {
            Step::Succeed(count) => (0..count).for_each(|_| self.call(Outcome::Succeeded)),
            Step::Fail(count) => (0..count).for_each(|_| self.call(Outcome::Failed)),
            Step::Begin(count) => {
                for _ in 0..count {
                    let begun = self.ask(format_args!("begins"));
                    self.in_flight.extend(begun);
                }
            }
            Step::OldestEnds(outcome) => {
                if let Some((permit, changes)) = self.in_flight.pop_front() {
                    self.tell("oldest", outcome);
                    self.end(permit, changes, outcome);
                }
            }
            Step::NewestEnds(outcome) => {
                if let Some((permit, changes)) = self.in_flight.pop_back() {
                    self.tell("newest", outcome);
                    self.end(permit, changes, outcome);
                }
            }
            Step::Pass(time) => self.now = self.now + ms(time),
            Step::Slowly(count, outcome) => {
                for _ in 0..count {
                    self.call(outcome);
                    self.now = self.now + ms(40);
                }
            }
            Step::Outage => {
                self.take(Step::Fail(10));
                self.now = self.now + self.policy.wait;
            }
            Step::New { fewest, percent } => {
                *self = Client::new(Policy {
                    fewest,
                    percent,
                    ..self.policy
                });
            }
            Step::Timed {
                window,
                wait,
                probes,
            } => {
                let [window, wait] = [window, wait].map(Duration::from_micros);
                *self = Client::new(Policy {
                    window,
                    wait,
                    probes,
                    ..self.policy
                });
            }
            Step::PassMicros(time) => self.now = self.now + Duration::from_micros(time),
            Step::Crowd(count) => {
                for _ in 0..count {
                    self.call(Outcome::Succeeded);
                    self.take(Step::PassMicros(1));
                }
            }
            Step::Recoveries(count) => {
                for _ in 0..count {
                    self.take(Step::Fail(self.policy.fewest));
                    self.now = self.now + self.policy.wait;
                    self.take(Step::Succeed(self.policy.probes));
                }
            }
        }
    }

    fn call(&mut self, outcome: Outcome) {
        let verb = match outcome {
            Outcome::Succeeded => "succeed",
            Outcome::Failed => "fail",
        };
        let begun = self.ask(format_args!("would {verb}"));
        if let Some((permit, changes)) = begun {
            self.end(permit, changes, outcome);
        }
    }

    fn change(&mut self, state: State) {
        self.state = state;
        self.changes += 1;
    }

    /// Adds a row for the end of a long call.
    fn tell(&self, which: &str, outcome: Outcome) {
        row(|| {
            let what = format!("{which} {}", ends(outcome));
            [self.now.to_string(), what, String::new(), String::new()]
        });
    }

    /// Adds both states to the latest row.
    fn show_states(&self) {
        expected_state(|| self.in_short());
        actual_state!(self.breaker);
    }

    fn ask(&mut self, what: fmt::Arguments) -> Option<(Permit, u32)> {
        if let State::Open { since } = self.state
            && self.now - since >= self.policy.wait
        {
            self.change(State::HalfOpen {
                tried: 0,
                succeeded: 0,
            });
        }
        let state = self.told();
        let through = match &mut self.state {
            State::Closed(_) => true,
            State::Open { .. } => false,
            State::HalfOpen { tried, .. } => {
                let through = *tried < self.policy.probes;
                *tried += u32::from(through);
                through
            }
        };
        let permit = self.breaker.ask(self.now);
        row(|| {
            let words = |through| if through { "allowed" } else { "refused" }.to_owned();
            let (expected, actual) = (words(through), words(permit.is_some()));
            [self.now.to_string(), what.to_string(), expected, actual]
        });
        self.show_states();

        let now = self.now;
        match (&permit, through) {
            (Some(_), false) => panic!(
                "Expected the breaker to refuse a call at {now}, because it {state}; it let the call through.\n{}",
                in_full(self.policy)
            ),
            (None, true) => panic!(
                "Expected the breaker to let a call through at {now}, because it {state}; it refused the call.\n{}",
                in_full(self.policy)
            ),
            _ => {}
        }
        permit.map(|permit| (permit, self.changes))
    }

    fn end(&mut self, permit: Permit, changes: u32, outcome: Outcome) {
        self.breaker.ended(permit, outcome, self.now);
        if changes == self.changes {
            self.count(outcome);
        }
        self.show_states();
    }

    /// Applies a result to the suite's own record.
    fn count(&mut self, outcome: Outcome) {
        let (now, policy) = (self.now, self.policy);
        match (&mut self.state, outcome) {
            (State::Closed(ended), _) => {
                ended.add(now, outcome, policy.window);
                let (calls, failed) = ended.count();
                if outcome == Outcome::Failed
                    && calls >= policy.fewest
                    && failed * 100 >= calls * policy.percent
                {
                    self.change(State::Open { since: now });
                }
            }
            (State::HalfOpen { .. }, Outcome::Failed) => self.change(State::Open { since: now }),
            (State::HalfOpen { succeeded, .. }, Outcome::Succeeded) => {
                *succeeded += 1;
                if *succeeded == policy.probes {
                    self.change(State::Closed(Window::default()));
                }
            }
            (State::Open { .. }, _) => {}
        }
    }

    /// The state, for a column of the table.
    fn in_short(&self) -> String {
        match &self.state {
            State::Closed(ended) => {
                let (calls, failed) = ended.count();
                format!("closed, {failed} of {calls} failed")
            }
            State::Open { since } => format!("open until {}", *since + self.policy.wait),
            State::HalfOpen { tried, succeeded } => {
                format!("half-open, {tried} tried, {succeeded} ok")
            }
        }
    }

    /// The state, as the end of a sentence about the breaker.
    fn told(&self) -> String {
        match &self.state {
            State::Closed(ended) => {
                let (count, failed) = ended.count();
                format!(
                    "is closed (it last counted {count} {}, {failed} failed)",
                    calls(count)
                )
            }
            State::Open { since } => {
                format!(
                    "opened at {since} and stays open for {}",
                    in_words(self.policy.wait)
                )
            }
            State::HalfOpen { tried, succeeded } => format!(
                "is half-open (probes let through: {tried} of {}, succeeded: {succeeded})",
                self.policy.probes
            ),
        }
    }
}

/// A policy, in words.
fn in_full(policy: Policy) -> String {
    let Policy {
        fewest,
        percent,
        probes,
        ..
    } = policy;
    let (window, wait) = (in_words(policy.window), in_words(policy.wait));
    format!(
        "Policy: window {window}, fewest {fewest}, percent {percent}, wait {wait}, probes {probes}"
    )
}

fn policies() -> [Policy; 4] {
    let policy = |fewest, percent, probes| Policy {
        window: ms(100),
        fewest,
        percent,
        wait: ms(50),
        probes,
    };
    [
        policy(1, 100, 1),
        policy(4, 50, 2),
        policy(3, 34, 1),
        policy(10, 20, 3),
    ]
}

/// Lists of steps, each drawn by `step`, under all policies. One more call comes in at the end, in case the last step
/// broke something. `vary` changes some of the longer lists, so the simplest failures have the usual policies.
fn clients(
    step: impl Fn(&mut Random) -> Step + 'static,
    vary: fn(&mut Random, &mut Vec<Step>),
    check: impl Fn(Policy) -> Policy + 'static,
) -> (Cases<Step>, impl Fn(&[Step])) {
    let generate = move |random: &mut Random, size| {
        let mut steps = (0..size).map(|_| step(random)).collect();
        if size >= 6 && random.chance(0.4) {
            vary(random, &mut steps);
        }
        steps
    };
    (cases(generate), under_each_policy(check))
}

/// Takes the steps once for each policy, as `check` has changed it.
fn under_each_policy(check: impl Fn(Policy) -> Policy) -> impl Fn(&[Step]) {
    move |steps: &[Step]| {
        for policy in policies() {
            let mut client = Client::new(check(policy));
            for step in steps {
                client.take(*step);
            }
            if !steps.is_empty() {
                client.take(Step::Begin(1));
            }
        }
    }
}

/// Any length in microseconds, from one to several days. Few are whole milliseconds.
fn length(random: &mut Random) -> u64 {
    let longest = *random.pick(&[10, 1_000, 3_000, 200_000, 5_000_000, 500_000_000_000]);
    random.within(1..longest)
}

/// Begins the steps with a new breaker at any time, and lets every pause end close to one of these limits, or halfway there.
fn retime(random: &mut Random, steps: &mut Vec<Step>, breaker: Step, limits: &[u64]) {
    for step in steps
        .iter_mut()
        .filter(|step| matches!(step, Step::Pass(_)))
    {
        let limit = *random.pick(limits);
        *step = Step::PassMicros(*random.pick(&[
            limit - 1,
            limit - 1,
            limit,
            limit,
            limit + 1,
            limit / 2,
        ]));
    }
    steps.splice(0..0, [breaker, Step::PassMicros(length(random))]);
}

/// Changes the window. Once open, the breaker stays open for longer than any list takes.
fn any_window(random: &mut Random, steps: &mut Vec<Step>) {
    let window = length(random);
    let (wait, probes) = (100 * window + 3_600_000_000, 1);
    retime(
        random,
        steps,
        Step::Timed {
            window,
            wait,
            probes,
        },
        &[window],
    );
}

/// Changes the window, the wait and the number of probes. Sometimes, there are more probes than a byte can count.
fn any_policy(random: &mut Random, steps: &mut Vec<Step>) {
    let (window, wait) = (length(random), length(random));
    let probes = if random.chance(0.05) {
        260
    } else {
        random.within(1..7) as u32
    };
    for step in steps.iter_mut().filter(|_| probes > 10) {
        if let Step::Succeed(count) | Step::Begin(count) = step {
            *count = probes + *count - 3;
        }
    }
    retime(
        random,
        steps,
        Step::Timed {
            window,
            wait,
            probes,
        },
        &[wait, wait, window],
    );
}

/// Like [`any_window`]. Some lists go on with thousands of calls in one window, of which none, some
/// or all are too old when the failures begin.
fn any_window_or_a_crowd(random: &mut Random, steps: &mut Vec<Step>) {
    any_window(random, steps);
    if !random.chance(0.12) {
        return;
    }

    let calls = *random.pick(&[300, 1_100, 2_100, 4_200]);
    let (window, wait, probes) = (100_000, 3_600_000_000, 1);
    let pause = *random.pick(&[0, 0, window - u64::from(calls / 2), window]);
    let (fewest, percent) = (*random.pick(&[1, calls]), 1 + random.below(3) as u32);
    steps.extend([
        Step::Timed {
            window,
            wait,
            probes,
        },
        Step::New { fewest, percent },
        Step::Crowd(calls),
        Step::PassMicros(pause),
        Step::Fail(calls / 25),
    ]);
}

/// Like [`any_policy`]. Some lists go on with a call that outlasts many outages. A small counter of
/// state changes is then back at the value that it had when the call began.
fn any_policy_or_many_outages(random: &mut Random, steps: &mut Vec<Step>) {
    any_policy(random, steps);
    if !random.chance(0.05) {
        return;
    }

    let (window, wait, probes) = (100_000, 50_000, 1);
    let (fewest, percent) = (1, 100);
    steps.extend([
        Step::Timed {
            window,
            wait,
            probes,
        },
        Step::New { fewest, percent },
        Step::Begin(1),
        Step::Recoveries(*random.pick(&[4, 16, 100, 255, 256, 256, 1_024])),
        Step::OldestEnds(Outcome::Failed),
    ]);
}

fn outcome(random: &mut Random) -> Outcome {
    *random.pick(&[Outcome::Succeeded, Outcome::Failed])
}

fn results(random: &mut Random) -> Step {
    let count = 1 + random.below(5) as u32;
    match random.chance(0.5) {
        true => Step::Succeed(count),
        false => Step::Fail(count),
    }
}

/// A breaker, and calls of which exactly the share needed for opening has failed when the last call ends.
fn exactly_enough(random: &mut Random) -> Vec<Step> {
    // These are inexact in floating point.
    let percent = match random.chance(0.5) {
        true => *random.pick(&[7, 28, 29, 55, 57, 58]),
        false => random.within(1..101) as u32,
    };
    let smallest = (1..=100).find(|calls| calls * percent % 100 == 0);
    let smallest = smallest.unwrap_or(100);
    let calls = match random.chance(0.2) {
        true => 1_200_u32.next_multiple_of(smallest),
        false => smallest,
    };
    let failed = calls * percent / 100;
    let fewest = *random.pick(&[1, calls, calls, calls + 1, u32::MAX]);
    vec![
        Step::New { fewest, percent },
        Step::Succeed(calls - failed),
        Step::Fail(failed),
    ]
}

#[test]
fn the_breaker_opens_when_too_many_calls_fail() {
    let generate = |random: &mut Random, size| match random.chance(0.3) {
        true => exactly_enough(random),
        false => (0..size).map(|_| results(random)).collect(),
    };
    cases(generate)
        .promise("the breaker opens when a call fails and enough recent calls have failed, and not before")
        .check(under_each_policy(|policy| policy));
}

#[test]
fn old_results_do_not_count() {
    let step = |random: &mut Random| match random.below(6) {
        0 | 1 => Step::Pass(*random.pick(&[1, 20, 50, 99, 100, 101, LONG])),
        2 => Step::Slowly(1 + random.below(4) as u32, outcome(random)),
        _ => results(random),
    };
    // Once open, the breaker stays open: this scenario only checks whether it opens.
    let for_good = |policy| Policy {
        wait: ms(3_600_000),
        ..policy
    };
    let (cases, run) = clients(step, any_window_or_a_crowd, for_good);
    cases
        .promise("the result of a call counts until it is as old as the window, and no longer")
        .check(run);
}

#[test]
fn an_open_breaker_probes_the_server_after_the_wait() {
    let step = |random: &mut Random| match random.below(6) {
        0 | 1 => Step::Pass(*random.pick(&[1, 25, 49, 50, 51, LONG])),
        2 => Step::Outage,
        _ => results(random),
    };
    let (cases, run) = clients(step, any_policy, |policy| policy);
    cases
        .promise("after the wait, the breaker probes the server, then closes or opens again")
        .check(run);
}

#[test]
fn a_half_open_breaker_lets_only_its_probes_through() {
    let step = |random: &mut Random| match random.below(7) {
        0 => Step::Pass(*random.pick(&[20, 50])),
        1 => Step::Fail(1 + random.below(5) as u32),
        6 => Step::Outage,
        2 | 3 => Step::Begin(1 + random.below(4) as u32),
        _ => Step::NewestEnds(outcome(random)),
    };
    let (cases, run) = clients(step, any_policy, |policy| policy);
    cases
        .promise("a half-open breaker lets only its probes through, however many calls come in")
        .check(run);
}

#[test]
fn calls_in_flight_during_a_state_change_do_not_count() {
    let step = |random: &mut Random| match random.below(10) {
        0 | 1 => Step::Pass(*random.pick(&[10, 50, 60])),
        8 | 9 => Step::Outage,
        2 => results(random),
        3 | 4 => Step::Begin(1 + random.below(3) as u32),
        5 | 6 => Step::OldestEnds(outcome(random)),
        _ => Step::NewestEnds(outcome(random)),
    };
    let (cases, run) = clients(step, any_policy_or_many_outages, |policy| policy);
    cases
        .promise("a result counts only if the breaker has not changed state since it let the call through")
        .steps(1, 30)
        .seeds(1_000)
        .check(run);
}

// reveals: circuit-breaker (the model of a breaker has a few lines in common with it)
