//! How load-balancer is graded. The suite keeps its own record of which servers are up and what is outstanding there. It
//! checks only which servers are picked, so a balancer may keep its own records in any form.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt;

use load_balancer::Balancer;
use load_balancer::api::{Health, Outcome, Policy, ServerId};
use serde::{Deserialize, Serialize};
use simulator::{Random, actual_state, cases, expected_state, row, table};

/// Most lists of steps are tried with each of these numbers of servers, in this order: the first failure has the fewest.
const FLEETS: [usize; 5] = [1, 2, 3, 4, 10];
/// How many requests follow the last step. They reveal whatever went wrong before.
const CLOSING: usize = 8;
/// How many requests are sent to see how often each server is picked.
const SAMPLE: usize = 1_000;
/// How often one pair must be expected in a sample, so that an error of a tenth is noticed.
const DRAWS_OF_A_PAIR: usize = 8_000;
/// The most requests in a sample, multiplied by the servers. A balancer may look at each of them.
const MOST_WORK: usize = 200_000;

/// What happens next. A step does nothing if its server does not exist, or if it would end a request but none is
/// outstanding. So a list still makes sense when any of its steps are left out.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Step {
    /// This many requests come in.
    Requests(usize),
    /// The server answers this many requests.
    Answers(ServerId, usize),
    /// One of the server's requests fails.
    Fails(ServerId),
    /// The health checker checks the server, and reports this.
    Checked(ServerId, Health),
    /// The health checker is wrong for a moment: it reports the server down, then up. The server's requests continue.
    Flaps(ServerId),
    /// The server crashes and restarts: it is reported down, then its requests fail, then it is reported up.
    Restarts(ServerId),
    /// All servers are reported down except this one, which is reported up.
    OnlyOneIsUp(ServerId),
    /// This many of the server's requests fail, one after the other.
    FailsOften(ServerId, usize),
    /// The health checker reports this about the server, this many times in a row.
    CheckedOften(ServerId, Health, usize),
    /// The server flaps this many times in a row.
    FlapsOften(ServerId, usize),
    /// This many requests come in, and each is answered before the next one.
    QuickRequests(usize),
    /// Requests come and go until these two servers are the busiest. Then one of them is picked
    /// only if they are drawn together, and a large sample shows how often that happens.
    MeasurePair(ServerId, ServerId),
    /// The list is tried only with this many servers.
    Servers(usize),
}

/// How a balancer must choose between servers that are equally busy.
#[derive(Clone, Copy, PartialEq)]
enum Ties {
    /// It can pick any of them.
    Any,
    /// They must take turns.
    InTurn,
}

/// Whether there was a request that could end.
#[derive(PartialEq)]
enum Ended {
    One,
    None,
}

/// The suite's own record of a server.
struct Server {
    health: Health,
    outstanding: usize,
    /// The servers that have gotten a request since this one last got one, or since it last could not be picked.
    passed_over_for: BTreeSet<ServerId>,
}

/// A balancer, and the suite's own record of its servers.
struct Fleet {
    policy: Policy,
    ties: Ties,
    balancer: Balancer,
    random: Random,
    servers: Vec<Server>,
    /// How many requests have come in.
    requests: usize,
    /// How many steps have been taken.
    taken: usize,
    /// Whether the last step has been taken.
    closing: bool,
}

impl Fleet {
    /// Takes these steps with this many servers, and checks each request.
    fn after(steps: &[Step], servers: usize, policy: Policy, ties: Ties) -> Fleet {
        table(["what happens", "picked"]);
        let server = || Server {
            health: Health::Up,
            outstanding: 0,
            passed_over_for: BTreeSet::new(),
        };
        let mut fleet = Fleet {
            policy,
            ties,
            balancer: Balancer::new(policy, servers),
            random: Random::from_seed(servers as u64),
            servers: (0..servers).map(|_| server()).collect(),
            requests: 0,
            taken: 0,
            closing: false,
        };
        actual_state!(fleet.balancer);
        for step in steps {
            fleet.take(*step);
            fleet.taken += 1;
        }
        fleet
    }

    /// Sends the closing requests, unless there was no step before: a report has to show at least one step.
    fn close(mut self) {
        if self.taken == 0 {
            return;
        }
        self.closing = true;
        self.take(Step::Requests(CLOSING));
    }

    fn take(&mut self, step: Step) {
        match step {
            Step::Requests(count) => {
                for _ in 0..count {
                    self.request();
                }
            }
            Step::QuickRequests(count) => {
                for _ in 0..count {
                    if let Some(server) = self.request() {
                        self.end(server, Outcome::Answered);
                    }
                }
            }
            Step::MeasurePair(one, other) => self.measure_pair([one, other]),
            Step::Answers(server, count) => {
                for _ in 0..count {
                    if self.end(server, Outcome::Answered) == Ended::None {
                        return;
                    }
                }
            }
            Step::Fails(server) => {
                self.end(server, Outcome::Failed);
            }
            Step::Checked(server, health) => self.check(server, health),
            Step::Flaps(server) => {
                self.check(server, Health::Down);
                self.check(server, Health::Up);
            }
            Step::Restarts(server) => {
                self.check(server, Health::Down);
                while self.end(server, Outcome::Failed) == Ended::One {}
                self.check(server, Health::Up);
            }
            Step::OnlyOneIsUp(server) if server.0 < self.servers.len() => {
                for other in (0..self.servers.len()).map(ServerId) {
                    let is_up = other == server;
                    self.check(other, if is_up { Health::Up } else { Health::Down });
                }
            }
            Step::FailsOften(server, times) => self.repeat(Step::Fails(server), times),
            Step::CheckedOften(server, health, times) => {
                self.repeat(Step::Checked(server, health), times);
            }
            Step::FlapsOften(server, times) => self.repeat(Step::Flaps(server), times),
            Step::OnlyOneIsUp(_) | Step::Servers(_) => {}
        }
    }

    fn repeat(&mut self, step: Step, times: usize) {
        (0..times).for_each(|_| self.take(step));
    }

    fn measure_pair(&mut self, pair: [ServerId; 2]) {
        let up = self.up();
        let is_up = pair.iter().all(|server| up.contains(server));
        if self.policy != Policy::TwoChoices || !is_up {
            return;
        }

        self.take(Step::Requests(6 * up.len()));
        for (place, &server) in up.iter().enumerate() {
            // The others get two different loads, which shows a preference for low or high numbers.
            let load = if pair.contains(&server) {
                2
            } else {
                usize::from(place < up.len() / 2)
            };
            let surplus = self.outstanding(server).saturating_sub(load);
            self.take(Step::Answers(server, surplus));
        }

        let sample = DRAWS_OF_A_PAIR * pairs(up.len());
        self.assert_pairs_drawn_evenly(sample.min(MOST_WORK / up.len()));
    }

    fn request(&mut self) -> Option<ServerId> {
        self.requests += 1;
        let picked = self.balancer.pick(&mut self.random);
        row(|| {
            let picked = picked.map_or("none".to_owned(), |id| format!("{id:?}"));
            [format!("request {}", self.requests), picked]
        });
        // A wrong pick leaves the expected state as it was.
        self.show_states();

        match picked {
            Some(picked) => {
                self.assert_up(picked);
                match self.policy {
                    Policy::RoundRobin => self.assert_turns(picked, |_| true),
                    Policy::LeastOutstanding => {
                        let fewest = self.assert_least_busy(picked);
                        if self.ties == Ties::InTurn {
                            self.assert_turns(picked, |server| server.outstanding == fewest);
                        }
                    }
                    Policy::TwoChoices => self.assert_not_the_busiest(picked),
                }
                self.servers[picked.0].outstanding += 1;
                expected_state(|| self.in_short());
            }
            None => assert!(
                self.up().is_empty(),
                "Expected the balancer to pick a server, because {:?} is up; it picked none.\n{self}",
                self.up()[0],
            ),
        }
        picked
    }

    fn end(&mut self, id: ServerId, outcome: Outcome) -> Ended {
        match self.servers.get_mut(id.0) {
            Some(server) if server.outstanding > 0 => {
                server.outstanding -= 1;
                let verb = match outcome {
                    Outcome::Answered => "answers",
                    Outcome::Failed => "fails one",
                };
                row(|| [format!("{id:?} {verb}"), String::new()]);
                self.balancer.ended(id, outcome);
                self.show_states();
                Ended::One
            }
            _ => Ended::None,
        }
    }

    fn check(&mut self, id: ServerId, health: Health) {
        if let Some(server) = self.servers.get_mut(id.0) {
            server.health = health;
            if health == Health::Down {
                server.passed_over_for.clear();
            }
            let word = match health {
                Health::Up => "up",
                Health::Down => "down",
            };
            row(|| [format!("{id:?} is {word}"), String::new()]);
            self.balancer.checked(id, health);
            self.show_states();
        }
    }

    /// Adds both states to the latest row.
    fn show_states(&self) {
        expected_state(|| self.in_short());
        actual_state!(self.balancer);
    }

    /// The outstanding requests of each server, for the table. Of many servers, equal neighbors share an entry.
    fn in_short(&self) -> String {
        let load = |id: &ServerId| (self.outstanding(*id), self.servers[id.0].health);
        let ids = Vec::from_iter((0..self.servers.len()).map(ServerId));
        let groups = ids.chunk_by(|one, next| ids.len() > 4 && load(one) == load(next));
        let entries = groups.map(|group| match load(&group[0]) {
            (outstanding, Health::Up) => format!("{}={outstanding}", range(group)),
            (outstanding, Health::Down) => format!("{}={outstanding} (down)", range(group)),
        });
        Vec::from_iter(entries).join(", ")
    }

    /// The servers that are up.
    fn up(&self) -> Vec<ServerId> {
        (0..self.servers.len())
            .filter(|index| self.servers[*index].health == Health::Up)
            .map(ServerId)
            .collect()
    }

    fn outstanding(&self, server: ServerId) -> usize {
        self.servers[server.0].outstanding
    }

    fn assert_up(&self, picked: ServerId) {
        assert!(
            self.up().contains(&picked),
            "Expected a server that is up; the balancer picked {picked:?}, which {}.\n{self}",
            match self.servers.get(picked.0) {
                Some(_) => "is down",
                None => "does not exist",
            },
        );
    }

    /// Checks that no other server that could have been picked has waited longer than a round.
    fn assert_turns(&mut self, picked: ServerId, could_be_picked: impl Fn(&Server) -> bool) {
        for index in 0..self.servers.len() {
            let server = &self.servers[index];
            if server.health == Health::Down || !could_be_picked(server) || index == picked.0 {
                self.servers[index].passed_over_for.clear();
                continue;
            }
            assert!(
                !server.passed_over_for.contains(&picked),
                "Expected {0:?} to get a request before {picked:?} gets another, because {0:?} could have been picked \
                 each time; the balancer picked {picked:?} again.\n{self}",
                ServerId(index),
            );
            self.servers[index].passed_over_for.insert(picked);
        }
    }

    fn assert_least_busy(&self, picked: ServerId) -> usize {
        let less_busy = self
            .up()
            .into_iter()
            .find(|server| self.outstanding(*server) < self.outstanding(picked));
        if let Some(less_busy) = less_busy {
            panic!(
                "Expected one of the least busy servers; the balancer picked {picked:?}, but {less_busy:?} is less \
                 busy.\n{self}"
            );
        }
        self.outstanding(picked)
    }

    /// Checks that the busiest server was not picked: it loses to every other server.
    fn assert_not_the_busiest(&self, picked: ServerId) {
        let mut others = self.up();
        others.retain(|server| *server != picked);
        let as_busy = |server: &ServerId| self.outstanding(*server) >= self.outstanding(picked);
        assert!(
            others.is_empty() || others.iter().any(as_busy),
            "Expected the less busy of two servers; the balancer picked {picked:?}, but every other server that is up \
             is less busy.\n{self}",
        );
    }

    /// Sends many requests and counts how often busy servers are picked. Each request ends at once, so nothing changes. If
    /// every pair is equally likely, the expected count is known, whichever of two equally busy servers wins: the winner is
    /// busier than a limit only if both servers of the pair are.
    fn assert_pairs_drawn_evenly(&mut self, sample: usize) {
        self.requests += 1;
        let mut picks = vec![0; self.servers.len()];
        for _ in 0..sample {
            let Some(picked) = self.balancer.pick(&mut self.random) else {
                return;
            };
            if self
                .servers
                .get(picked.0)
                .is_none_or(|server| server.health == Health::Down)
            {
                row(|| ["a quick request".to_owned(), format!("{picked:?}")]);
                self.show_states();
                self.assert_up(picked);
            }
            self.balancer.ended(picked, Outcome::Answered);
            picks[picked.0] += 1;
        }
        row(|| [format!("{sample} quick requests"), tally(&picks)]);
        self.show_states();

        let up = self.up();
        let limits: BTreeSet<usize> = up.iter().map(|server| self.outstanding(*server)).collect();
        for limit in limits {
            let busier = |server: &&ServerId| self.outstanding(**server) > limit;
            let both_busier = pairs(up.iter().filter(busier).count());
            let expected = sample * both_busier / pairs(up.len()).max(1);
            let seen: usize = up.iter().filter(busier).map(|server| picks[server.0]).sum();
            assert!(
                is_plausible(
                    seen,
                    sample,
                    both_busier as f64 / pairs(up.len()).max(1) as f64
                ),
                "Expected about {expected} of {sample} requests to go to servers with more than {limit} outstanding, \
                 because both servers have more in {both_busier} of {} equally likely pairs; {seen} did.\n{self}",
                pairs(up.len()),
            );
        }
    }
}

/// Names neighboring servers: `s3`, or `s0-s9`.
fn range(servers: &[ServerId]) -> String {
    match servers {
        [first, .., last] => format!("{first:?}-{last:?}"),
        _ => format!("{:?}", servers[0]),
    }
}

/// Says how often each server was picked. Many servers are summed up in ten groups.
fn tally(picks: &[usize]) -> String {
    let ids = Vec::from_iter((0..picks.len()).map(ServerId));
    let entries = ids.chunks(ids.len().div_ceil(10)).map(|group| {
        let sum: usize = group.iter().map(|id| picks[id.0]).sum();
        format!("{}×{sum}", range(group))
    });
    Vec::from_iter(entries).join(", ")
}

/// How many pairs this many servers can form.
fn pairs(servers: usize) -> usize {
    servers * servers.saturating_sub(1) / 2
}

/// Whether something with this probability can be seen so often in a sample. By chance, fewer than one count in 10^12 is
/// rejected (Chernoff, 1952). A fixed tolerance would hide any error in a small probability.
fn is_plausible(seen: usize, sample: usize, probability: f64) -> bool {
    let surprise = |count: usize, probability: f64| match count {
        0 => 0.0,
        _ => count as f64 * (count as f64 / (sample as f64 * probability)).ln(),
    };
    surprise(seen, probability) + surprise(sample - seen, 1.0 - probability) <= 28.5
}

impl fmt::Display for Fleet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (policy, number) = (self.policy, self.requests);
        write!(
            f,
            "{policy:?}, outstanding requests before request {number}:"
        )?;
        for (index, server) in self.servers.iter().enumerate() {
            let comma = if index == 0 { "" } else { "," };
            let health = match server.health {
                Health::Up => "",
                Health::Down => " (down)",
            };
            write!(f, "{comma} {} at s{index}{health}", server.outstanding)?;
        }
        match self.closing {
            true => write!(
                f,
                "\nThis is one of the {CLOSING} requests that follow the last step."
            ),
            false => Ok(()),
        }
    }
}

/// How often each kind of step is drawn, relative to the others.
struct Weights {
    requests: u64,
    answers: u64,
    troubles: u64,
}

/// Draws requests, answers from servers that each have their own speed, and faults.
fn steps(random: &mut Random, length: usize, weights: &Weights) -> Vec<Step> {
    let servers: Vec<ServerId> = (0..4).map(ServerId).collect();
    // Sometimes there is a burst: more requests at once than one byte can count.
    let many = if random.chance(0.1) { 200 } else { 1 };
    // A faster server is on the list more often.
    let speeds: Vec<ServerId> = servers
        .iter()
        .flat_map(|server| vec![*server; random.within(1..5) as usize])
        .collect();
    let steps = (0..length)
        .map(|_| {
            let server = *random.pick(&servers);
            let dice = random.below(weights.requests + weights.answers + weights.troubles);
            if dice < weights.requests {
                Step::Requests(random.within(1..4) as usize * many)
            } else if dice < weights.requests + weights.answers {
                let count = random.within(1..many as u64 + 1) as usize;
                Step::Answers(*random.pick(&speeds), count)
            } else {
                *random.pick(&[
                    Step::Checked(server, Health::Down),
                    Step::Checked(server, Health::Up),
                    Step::Flaps(server),
                    Step::Restarts(server),
                    Step::Fails(server),
                    Step::OnlyOneIsUp(server),
                ])
            }
        })
        .collect();
    // Only longer lists, so the simplest failures have few servers.
    match length >= 6 && many == 1 && random.chance(0.06) {
        true => on_many_servers(random, steps),
        false => steps,
    }
}

/// Spreads steps for four servers over many, sometimes more than a word has bits. Requests come in proportion.
fn on_many_servers(random: &mut Random, steps: Vec<Step>) -> Vec<Step> {
    let servers = *random.pick(&[6, 7, 12, 17, 33, 65, 70, 130]);
    let mut any = || random.below(servers as u64) as usize;
    let chosen = [
        servers - 1,
        (servers - 1) % 64 % (servers - 1),
        any(),
        any(),
    ];
    let moved = |server: ServerId| ServerId(chosen[server.0]);
    let spread = steps.into_iter().map(|step| match step {
        Step::Requests(count) => Step::Requests(count * servers / 4),
        Step::Answers(server, count) => Step::Answers(moved(server), count),
        Step::Fails(server) => Step::Fails(moved(server)),
        Step::Checked(server, health) => Step::Checked(moved(server), health),
        Step::Flaps(server) => Step::Flaps(moved(server)),
        Step::Restarts(server) => Step::Restarts(moved(server)),
        Step::OnlyOneIsUp(server) => Step::OnlyOneIsUp(moved(server)),
        _ => step,
    });
    [Step::Servers(servers)].into_iter().chain(spread).collect()
}

/// Makes some of the longer lists exceed any limit that a balancer may have set for itself.
fn with_extremes(random: &mut Random, mut steps: Vec<Step>) -> Vec<Step> {
    if steps.len() < 8 || matches!(steps[0], Step::Servers(_)) {
        return steps;
    }
    if random.chance(0.05) {
        return few_of_hundreds_are_up(random);
    }
    if random.chance(0.25) {
        steps.extend(lasting_trouble(random));
    }
    steps
}

/// The same thing happens to one server again and again.
fn lasting_trouble(random: &mut Random) -> Vec<Step> {
    let server = ServerId(random.below(2) as usize);
    let some = random.within(3..40) as usize;
    let (failures, checks) = *random.pick(&[(some, some), (130, 1_100)]);
    let [up, down] = [Health::Up, Health::Down].map(|health| Step::Checked(server, health));

    match random.below(6) {
        0 | 1 => vec![
            Step::OnlyOneIsUp(server),
            Step::Requests(failures),
            Step::FailsOften(server, failures),
        ],
        2 | 3 => vec![Step::CheckedOften(server, Health::Down, checks), up],
        4 => vec![Step::CheckedOften(server, Health::Up, checks), down],
        _ => vec![Step::FlapsOften(server, checks)],
    }
}

/// There are more servers than a byte can number, and only a few of them are up, far apart.
fn few_of_hundreds_are_up(random: &mut Random) -> Vec<Step> {
    let servers = random.within(260..330) as usize;
    let mut steps = vec![
        Step::Servers(servers),
        Step::OnlyOneIsUp(ServerId(servers - 1)),
        Step::Requests(2),
    ];
    for _ in 0..random.within(1..4) {
        let server = ServerId(random.below(servers as u64) as usize);
        steps.push(Step::Checked(server, Health::Up));
        steps.push(Step::Requests(random.within(1..4) as usize));
    }
    steps
}

/// Measures every pair of four servers, and a few pairs of larger fleets.
fn pairs_of_servers_that_are_up(random: &mut Random) -> Vec<Step> {
    let measure = |(one, other)| Step::MeasurePair(ServerId(one), ServerId(other));
    let (servers, measured): (_, &[_]) = match random.below(5) {
        0 => (3, &[(0, 1), (0, 2), (1, 2)]),
        1 => (10, &[(0, 1), (0, 9), (3, 8)]),
        2 => (100, &[(0, 1)]),
        _ => (4, &[(0, 1), (0, 2), (0, 3), (1, 2), (1, 3), (2, 3)]),
    };

    let mut steps = vec![Step::Servers(servers)];
    steps.extend(measured.iter().copied().map(measure));
    steps
}

/// Measures the pairs of the server that comes right after one that is down.
fn pairs_while_a_server_is_down() -> Vec<Step> {
    let mut steps = vec![Step::Servers(5), Step::Checked(ServerId(1), Health::Down)];
    steps.extend([0, 3, 4].map(|other| Step::MeasurePair(ServerId(2), ServerId(other))));
    steps
}

/// There are more requests than 16 bits can count. Three does not divide 65,536, so a counter
/// that wraps around breaks the turns.
fn long_service() -> Vec<Step> {
    vec![Step::Servers(3), Step::QuickRequests(66_000)]
}

/// Runs the check, except for an expensive list that has already passed it.
fn without_repeats(check: impl Fn(&[Step])) -> impl Fn(&[Step]) {
    let passed: RefCell<Vec<Vec<Step>>> = RefCell::default();
    move |steps| {
        if passed.borrow().iter().any(|list| list == steps) {
            return;
        }
        check(steps);

        if let Some(Step::MeasurePair(..) | Step::QuickRequests(_)) = steps.last() {
            passed.borrow_mut().push(steps.to_vec());
        }
    }
}

/// The numbers of servers with which these steps are tried.
fn fleets(steps: &[Step]) -> Vec<usize> {
    match steps.first() {
        Some(Step::Servers(servers)) => vec![*servers],
        _ => FLEETS.to_vec(),
    }
}

#[test]
fn servers_take_turns() {
    cases(|random, size| {
        (0..size)
            .map(|_| Step::Requests(random.within(1..4) as usize))
            .collect()
    })
    .promise("no server gets its next request before every other server that is up gets one")
    .steps(1, 8)
    .seeds(100)
    .check(|steps| {
        for servers in fleets(steps) {
            Fleet::after(steps, servers, Policy::RoundRobin, Ties::InTurn);
        }
    });
}

#[test]
fn a_server_that_is_down_is_skipped() {
    let weights = Weights {
        requests: 3,
        answers: 0,
        troubles: 3,
    };
    let generate = move |random: &mut Random, size| {
        if size == 16 && random.chance(0.6) {
            return long_service();
        }

        let mut steps = steps(random, size, &weights);
        // Answers must not change whose turn it is.
        if size >= 6 && random.chance(0.5) {
            for step in &mut steps {
                if let Step::Fails(server) = *step {
                    *step = Step::Answers(server, 1);
                }
            }
        }
        with_extremes(random, steps)
    };
    cases(generate)
        .promise("a server that is down gets no requests, and all servers that are up take turns")
        .steps(1, 16)
        .check(without_repeats(|steps| {
            for servers in fleets(steps) {
                Fleet::after(steps, servers, Policy::RoundRobin, Ties::InTurn).close();
            }
        }));
}

#[test]
fn the_least_busy_server_gets_the_request() {
    let weights = Weights {
        requests: 3,
        answers: 4,
        troubles: 0,
    };
    cases(move |random, size| steps(random, size, &weights))
        .promise("every request goes to a server with the fewest outstanding requests")
        .steps(1, 20)
        .check(|steps| {
            for servers in fleets(steps) {
                Fleet::after(steps, servers, Policy::LeastOutstanding, Ties::Any);
            }
        });
}

#[test]
fn equally_busy_servers_take_turns() {
    let weights = Weights {
        requests: 2,
        answers: 5,
        troubles: 0,
    };
    let generate = move |random: &mut Random, size| {
        if size == 16 && random.chance(0.6) {
            return long_service();
        }
        steps(random, size, &weights)
    };
    cases(generate)
        .promise("no server gets its next request before every other server that is equally busy gets one")
        .steps(1, 16)
        .check(without_repeats(|steps| {
            for servers in fleets(steps) {
                Fleet::after(steps, servers, Policy::LeastOutstanding, Ties::InTurn).close();
            }
        }));
}

#[test]
fn the_less_busy_of_two_random_servers_is_picked() {
    let weights = Weights {
        requests: 4,
        answers: 3,
        troubles: 0,
    };
    let generate = move |random: &mut Random, size| {
        if size >= 8 && random.chance(0.6) {
            return pairs_of_servers_that_are_up(random);
        }
        steps(random, size, &weights)
    };
    cases(generate)
        .promise(
            "every request goes to the less busy of two servers, and every pair is equally likely",
        )
        .steps(1, 12)
        .seeds(200)
        .check(without_repeats(|steps| {
            for servers in fleets(steps) {
                // With only one pair, there is no probability to measure.
                let sample = if servers > 2 { SAMPLE } else { SAMPLE / 20 };
                Fleet::after(steps, servers, Policy::TwoChoices, Ties::Any)
                    .assert_pairs_drawn_evenly(sample);
            }
        }));
}

#[test]
fn the_less_busy_server_is_picked_whatever_fails() {
    let weights = Weights {
        requests: 3,
        answers: 3,
        troubles: 3,
    };
    let generate = move |random: &mut Random, size| {
        if size == 20 && random.chance(0.6) {
            return pairs_while_a_server_is_down();
        }

        let steps = steps(random, size, &weights);
        with_extremes(random, steps)
    };
    cases(generate)
        .promise(
            "whatever fails, only servers that are up are compared, by their outstanding requests",
        )
        .steps(1, 20)
        .check(without_repeats(|steps| {
            for servers in fleets(steps) {
                Fleet::after(steps, servers, Policy::LeastOutstanding, Ties::InTurn).close();
                Fleet::after(steps, servers, Policy::TwoChoices, Ties::Any).close();
            }
            // Pairs must be equally likely when servers are down, too. That takes long, so few lists test it.
            if steps.len().is_multiple_of(4) {
                let servers = fleets(steps).into_iter().find(|servers| *servers >= 4);
                let servers = servers.unwrap_or(4);
                Fleet::after(steps, servers, Policy::TwoChoices, Ties::Any)
                    .assert_pairs_drawn_evenly(SAMPLE);
            }
        }));
}
