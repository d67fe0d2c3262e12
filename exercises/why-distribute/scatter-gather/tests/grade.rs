//! How scatter-gather is graded. The suite sees what clients ask, what the coordinator answers, and which lines workers have
//! counted, never a message between nodes, so any design that keeps the promises passes.

use std::time::Duration;

use scatter_gather::api::{LIMIT, Lines, Request, Response, Text, Words, Worker};
use scatter_gather::{COORDINATOR, Machine};
use simulator::{
    Detours, Faults, NodeId, Random, Scenario, Simulation, Workload, ms, scenario, secs,
};

const WORKERS: [NodeId; 3] = [NodeId::new(1), NodeId::new(2), NodeId::new(3)];
const THREE_WORKERS: &[&str] = &["coordinator", "worker-1", "worker-2", "worker-3"];
const FIVE_WORKERS: &[&str] = &[
    "coordinator",
    "worker-1",
    "worker-2",
    "worker-3",
    "worker-4",
    "worker-5",
];

/// One word per line that occurs in no other line, so it shows how often the line was counted. Two lines are empty.
const FIRST_WORDS: [&str; 14] = [
    "anchor", "beacon", "canvas", "deck", "", "ebb", "fathom", "gale", "harbor", "", "island",
    "jetty", "keel", "lagoon",
];

/// A text in which each line also has words that other lines have.
fn text() -> Text {
    let common = ["and sea", "and", "sea and and"].into_iter().cycle();
    let lines = FIRST_WORDS.iter().zip(common);
    Text::new(lines.map(|(first, others)| match *first {
        "" => String::new(),
        first => format!("{first} {others}"),
    }))
}

fn machines(names: &[&str]) -> Scenario<Machine> {
    idle_machines(names).workload(counts)
}

/// The same without clients.
fn idle_machines(names: &[&str]) -> Scenario<Machine> {
    assert_eq!(COORDINATOR, NodeId::new(0));
    let text = text();
    let machine = move |id| match id {
        COORDINATOR => Machine::coordinator(),
        _ => Machine::worker(Worker::new(text.clone())),
    };
    scenario(machine)
        .names(names)
        .operation_is_a("count")
        .client_patience(secs(20))
        .witness("a count was answered", |sim| {
            sim.history().answered().count() > 0
        })
}

/// Clients that want some lines counted: two, or so many that no count waits for the answer to another.
fn counts(w: &mut Workload<Request>) {
    let clients = match w.size() {
        // These runs measure memory. A queue keeps its capacity when it is emptied, so a backlog would look like growth.
        100.. => 2,
        _ => *w.random().pick(&[2, 1_000]),
    };
    for _ in 0..w.size() {
        let client = w.random().below(clients) as usize;
        let request = any_count(w.random());
        w.ask(client, COORDINATOR, request);
    }
}

fn any_count(random: &mut Random) -> Request {
    let last = FIRST_WORDS.len() as u64;
    let start = random.below(last);
    let end = random.within(start + 1..last + 1);
    Request::Count(Lines { start, end })
}

/// The lines that a client asks for.
fn lines(Request::Count(lines): &Request) -> Lines {
    *lines
}

fn contains(lines: Lines, line: u64) -> bool {
    (lines.start..lines.end).contains(&line)
}

/// The request in words.
fn in_words(request: &Request) -> String {
    format!("the count of lines {:?}", lines(request))
}

/// Every answer counts each of the lines once, and nothing else.
fn every_answer_is_right(sim: &Simulation<Machine>) {
    for (call, Response::Counted(words), _) in sim.history().answered() {
        assert_counted_once(lines(&call.request), words);
    }
}

fn assert_counted_once(lines: Lines, words: &Words) {
    for (line, first_word) in FIRST_WORDS.iter().enumerate() {
        if first_word.is_empty() {
            continue;
        }
        let times = words.get(*first_word).copied().unwrap_or(0);
        let is_asked_for = contains(lines, line as u64);
        assert!(
            is_asked_for || times == 0,
            "Expected the count of lines {lines:?} to leave out line {line}; it includes that line."
        );
        assert!(
            !is_asked_for || times > 0,
            "Expected the count of lines {lines:?} to include line {line}; that line is missing."
        );
        assert!(
            !is_asked_for || times == 1,
            "Expected the count of lines {lines:?} to include line {line} once; it includes that line {times} times."
        );
    }
    let right = text().count(lines);
    for word in words.keys().chain(right.keys()) {
        let [said, occurs] = [words, &right].map(|words| words.get(word).copied().unwrap_or(0));
        assert!(
            said == occurs,
            "Expected the count of lines {lines:?} to say {occurs} for `{word}`; it says {said}."
        );
    }
}

/// Every count must be answered, no later than one second after everything is working again.
fn every_count_is_answered(sim: &mut Simulation<Machine>) {
    sim.heal();
    sim.run_for(secs(1));
    let history = sim.history();
    let mut waiting = history
        .calls()
        .filter(|call| call.outcome.response().is_none());
    if let Some(call) = waiting.next() {
        panic!(
            "Expected {}, sent at {}, to be answered within 1 s after all faults ended; it was not.",
            in_words(&call.request),
            call.called
        );
    }
}

/// Every count that was sent at least this long ago was answered within this time.
fn every_count_is_answered_within(sim: &mut Simulation<Machine>, limit: Duration) {
    counts_are_answered_within(sim, 0, limit);
}

/// The same, except for the first `skipped` counts.
fn counts_are_answered_within(sim: &mut Simulation<Machine>, skipped: usize, limit: Duration) {
    sim.run_for(limit);
    for call in sim.history().calls().skip(skipped) {
        let words = in_words(&call.request);
        match call.outcome.answered_at() {
            Some(at) => assert!(
                at - call.called <= limit,
                "Expected {words}, sent at {}, to be answered within {}; it took {}.",
                call.called,
                simulator::in_words(limit),
                simulator::in_words(at - call.called)
            ),
            None => panic!(
                "Expected {words}, sent at {}, to be answered within {}; it has no answer after {}.",
                call.called,
                simulator::in_words(limit),
                simulator::in_words(sim.now() - call.called)
            ),
        }
    }
}

/// The lines that this worker has counted since it started.
fn counted(sim: &Simulation<Machine>, worker: NodeId) -> &[Lines] {
    let worker = sim.node(worker).and_then(Machine::as_worker);
    worker.map_or(&[], Worker::counted)
}

/// How often this worker has counted this line since it started.
fn times(sim: &Simulation<Machine>, worker: NodeId, line: u64) -> u64 {
    let parts = counted(sim, worker).iter();
    parts.filter(|part| contains(**part, line)).count() as u64
}

/// How often clients have asked for this line.
fn asked(sim: &Simulation<Machine>, line: u64) -> u64 {
    let history = sim.history();
    let calls = history
        .calls()
        .filter(|call| contains(lines(&call.request), line));
    calls.count() as u64
}

/// A number of times, in words.
fn often(times: u64) -> String {
    match times {
        1 => "once".to_owned(),
        _ => format!("{times} times"),
    }
}

/// If a count had at least as many lines as there are workers, each worker got some of them, and none got too many.
fn every_worker_had_its_share(sim: &Simulation<Machine>) {
    let workers = sim.nodes().split_off(1);
    for call in sim.history().calls() {
        let lines = lines(&call.request);
        let share = lines.count() as f64 / workers.len() as f64;
        if share < 1.0 {
            continue;
        }
        for &worker in &workers {
            let counted: u64 = counted(sim, worker).iter().map(|part| part.count()).sum();
            let name = sim.name(worker);
            assert!(
                counted > 0,
                "Expected {name} to get a part of lines {lines:?}; it got none."
            );
            assert!(
                counted as f64 <= 2.0 * share,
                "Expected {name} to count at most {} of lines {lines:?}, twice its share; it counted {counted}.",
                (2.0 * share).floor()
            );
        }
    }
}

#[test]
fn every_line_is_counted_once() {
    machines(FIVE_WORKERS)
        .promise("on a network that works, every count is answered, and the answer includes every line once")
        .operations(1, 8)
        .spacing(ms(2))
        .seeds(200)
        .state_is_bounded_at([COORDINATOR])
        .check(|sim| {
            every_answer_is_right(sim);
            every_count_is_answered(sim);
            every_answer_is_right(sim);
        });
}

#[test]
fn the_work_is_spread_over_all_workers() {
    machines(FIVE_WORKERS)
        .promise(
            "each worker counts a part of the lines, and none counts more than twice its share",
        )
        .operations(1, 1)
        .seeds(100)
        .check(|sim| {
            every_count_is_answered(sim);
            every_answer_is_right(sim);
            every_worker_had_its_share(sim);
        });
}

#[test]
fn a_crashed_worker_does_not_delay_the_answer() {
    machines(THREE_WORKERS)
        .promise("if a worker crashes, others count its lines, and the answer arrives in time")
        .faults(
            Faults::none()
                .crashes_of(3, WORKERS)
                .down_for(ms(20)..ms(800)),
        )
        .operations(1, 6)
        .spacing(ms(100))
        .check(|sim| {
            every_answer_is_right(sim);
            every_count_is_answered_within(sim, LIMIT);
        });
}

/// This is a script because random crashes seldom hit a worker and then the very worker that takes over its part.
#[test]
fn a_count_survives_two_crashes_in_a_row() {
    idle_machines(THREE_WORKERS)
        .promise(
            "if one worker restarts and then another crashes, the answer still arrives in time",
        )
        .check(|sim| {
            for first in WORKERS {
                for second in WORKERS.into_iter().filter(|second| *second != first) {
                    sim.crash(first);
                    sim.request(COORDINATOR, Request::Count(Lines { start: 0, end: 3 }));
                    sim.run_for(ms(5));
                    sim.restart(first);
                    sim.crash(second);
                    every_count_is_answered_within(sim, LIMIT);
                    every_answer_is_right(sim);
                    sim.restart(second);
                    sim.run_for(secs(1));
                }
            }
        });
}

#[test]
fn a_paused_worker_does_not_delay_the_answer() {
    machines(THREE_WORKERS)
        .promise("if a worker is paused, others count its lines, and the answer arrives in time")
        .faults(
            Faults::none()
                .pauses_of(1, WORKERS)
                .pause_for(ms(10)..secs(2)),
        )
        // So many that a new count always begins while the first is overdue.
        .operations(1, 80)
        .spacing(ms(16))
        .check(|sim| {
            every_answer_is_right(sim);
            every_count_is_answered_within(sim, LIMIT);
        });
}

#[test]
fn late_results_change_nothing() {
    machines(&FIVE_WORKERS[..simulator::or_five(4)])
        .promise(
            "even if messages are lost, duplicated or late, the answer includes every line once",
        )
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(10)..ms(200))
                .pauses_of(1, WORKERS),
        )
        .state_is_bounded_at([COORDINATOR])
        .operations(1, 6)
        .detours(detours())
        .check(|sim| {
            every_answer_is_right(sim);
            every_count_is_answered(sim);
            every_answer_is_right(sim);
        });
}

#[test]
fn only_missing_parts_are_counted_again() {
    const SLOW: NodeId = WORKERS[0];
    machines(THREE_WORKERS)
        .promise("a line that one worker counts promptly is not given to any other worker")
        .faults(
            Faults::none()
                .pauses_of(1, [SLOW])
                .pause_for(ms(50)..secs(2)),
        )
        .operations(1, 5)
        .check(|sim| {
            every_count_is_answered_within(sim, LIMIT);
            every_answer_is_right(sim);
            for line in 0..FIRST_WORDS.len() as u64 {
                let others = WORKERS.iter().filter(|worker| **worker != SLOW);
                let times: u64 = others.map(|worker| times(sim, *worker, line)).sum();
                let asked = asked(sim, line);
                assert!(
                    times <= asked,
                    "Expected workers that answer promptly to count line {line} at most {}, as often as clients asked \
                     for it; they counted it {}.",
                    often(asked),
                    often(times)
                );
            }
        });
}

/// Detours with every fault that the contract allows. A partition is a series of lost messages.
fn detours() -> Detours<Machine> {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .crashes_of(3, WORKERS)
        .pauses_of(1, WORKERS);
    Detours::new(faults, last_check)
        .promise("whatever went wrong, every count is answered in time, and the answer includes every line once")
        .requests(|random, node, _| (node == COORDINATOR).then(|| any_count(random)))
        .runs(500)
}

fn last_check(sim: &mut Simulation<Machine>) {
    let (since, random) = (sim.now(), &mut sim.random());
    sim.run_for(secs(1));
    for call in sim.history().calls().filter(|call| call.called <= since) {
        assert!(
            call.outcome.response().is_some(),
            "Expected {}, sent at {}, to be answered within 1 s after all faults ended at {since}; it was not.",
            in_words(&call.request),
            call.called
        );
    }
    // Clients that got a late answer have gone on with their next counts.
    every_count_is_answered(sim);
    // Earlier faults must leave no trace: any one worker can be missing, however many counts are waiting.
    let (skipped, worker) = (sim.history().len(), *random.pick(&WORKERS));
    match random.chance(0.5) {
        true => sim.crash(worker),
        false => sim.pause(worker),
    }
    if random.chance(0.03) {
        // Each has only one line, so that a design that hands out one line at a time can keep up.
        for start in (0..FIRST_WORDS.len() as u64).cycle().take(130) {
            let end = start + 1;
            sim.request(COORDINATOR, Request::Count(Lines { start, end }));
        }
    } else {
        for _ in 0..*random.pick(&[1, 1, 1, 3, 18]) {
            sim.request(COORDINATOR, any_count(random));
        }
    }
    counts_are_answered_within(sim, skipped, LIMIT);
    every_answer_is_right(sim);
}
