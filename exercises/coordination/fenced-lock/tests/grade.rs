//! How fenced-lock is graded. The suite sees only the requests of clients, the answers, and their times. It never sees a
//! message between nodes, so any design that keeps the promises passes.

use std::time::Duration;

use fenced_lock::api::{HANDOVER, LEASE, MESSAGES, Request, Response};
use fenced_lock::{LOCK, Process, STORE};
use simulator::{
    Detours, Faults, NodeId, Random, Scenario, Simulation, Time, Workload, in_words, ms, scenario,
    secs,
};

const W1: NodeId = NodeId::new(2);

/// A lock, a store, and this many workers.
fn processes(workers: usize) -> Scenario<Process> {
    assert_eq!((LOCK, STORE), (NodeId::new(0), NodeId::new(1)));
    let names = ["lock", "store", "w1", "w2", "w3", "w4", "w5", "w6", "w7"];
    scenario(Process::new)
        .names(&names[..2 + workers])
        .client_patience(secs(5))
        .witness("a line was appended", |sim| {
            let history = sim.history();
            history
                .answered()
                .any(|(_, response, _)| *response == Response::Done)
        })
}

fn workers(sim: &Simulation<Process>) -> Vec<NodeId> {
    sim.nodes().split_off(2)
}

/// Different lines in random order, so that a store that sorts its document does not pass by chance.
fn drawn_lines(w: &mut Workload<Request>) -> Vec<u64> {
    let mut lines: Vec<u64> = (0..w.size() as u64).collect();
    w.random().shuffle(&mut lines);
    lines
}

/// Lines that each take one of these times. The client of a random worker sends it the request.
fn lines(workers: usize, takes: &'static [u64]) -> impl Fn(&mut Workload<Request>) + 'static {
    move |w| {
        for line in drawn_lines(w) {
            let client = w.random().below(workers as u64) as usize;
            let takes = ms(*w.random().pick(takes));
            w.ask(
                client,
                NodeId::new(2 + client),
                Request::Append { line, takes },
            );
        }
    }
}

/// Ends all faults. Then lets messages in flight arrive and leases expire.
fn settle(sim: &mut Simulation<Process>) {
    sim.heal();
    sim.run_for(secs(2));
}

/// A line that a client requested.
struct Append {
    worker: NodeId,
    line: u64,
    takes: Duration,
    called: Time,
    answered: Option<(Response, Time)>,
}

impl Append {
    fn at(&self) -> Option<Time> {
        self.answered.as_ref().map(|(_, at)| *at)
    }

    fn is(&self, response: Response) -> bool {
        self.answered
            .as_ref()
            .is_some_and(|(given, _)| *given == response)
    }
}

/// All lines that clients requested. Those that were answered come first, in the order of the answers.
fn appends(sim: &Simulation<Process>) -> Vec<Append> {
    let history = sim.history();
    let mut appends: Vec<Append> = history
        .calls()
        .filter_map(|call| {
            let Request::Append { line, takes } = call.request else {
                return None;
            };
            let response = call.outcome.response().cloned();
            if let Some(document @ Response::Document(_)) = &response {
                panic!(
                    "Expected {} to answer Append with Done or Lost; it answered {document:?}.",
                    sim.name(call.node)
                );
            }
            Some(Append {
                worker: call.node,
                line,
                takes,
                called: call.called,
                answered: response.zip(call.outcome.answered_at()),
            })
        })
        .collect();
    appends.sort_by_key(|append| append.at().unwrap_or(Time::MAX));
    appends
}

/// What the document contains, when everything works.
fn document(sim: &mut Simulation<Process>) -> Vec<u64> {
    match sim.ask(STORE, Request::Show, secs(2)) {
        Ok(Response::Document(lines)) => lines,
        Ok(other) => {
            panic!("Expected the store to answer Show with a Document; it answered {other:?}.")
        }
        Err(_) => panic!(
            "Expected the store to answer Show within 2 s while everything works; it did not answer."
        ),
    }
}

/// The document contains every line that it must contain, once and in order, and no other line.
fn no_line_is_lost(sim: &mut Simulation<Process>) {
    let document = document(sim);
    let appends = appends(sim);
    for line in &document {
        assert!(
            appends.iter().any(|append| append.line == *line),
            "Expected only requested lines in the document; it is {document:?}, and no client requested line {line}."
        );
    }
    let place = |append: &Append| document.iter().position(|line| *line == append.line);
    for append in &appends {
        let line = append.line;
        let worker = sim.name(append.worker);
        let times = document.iter().filter(|other| **other == line).count();
        assert!(
            times <= 1,
            "Expected line {line} at most once in the document; it is there {times} times: {document:?}."
        );
        match &append.answered {
            Some((Response::Done, at)) => assert!(
                times == 1,
                "Expected line {line} in the document, because {worker} answered Done at {at}; the document is {document:?}."
            ),
            Some((_, at)) => assert!(
                times == 0,
                "Expected {worker} to answer Done for line {line}, because the document {document:?} contains it; {worker} \
                 answered Lost at {at}."
            ),
            None => {}
        }
    }
    let placed: Vec<(&Append, usize)> = appends
        .iter()
        .filter_map(|append| Some((append, place(append)?)))
        .collect();
    for (before, first) in &placed {
        for (after, second) in &placed {
            let in_order = before.at().is_none_or(|at| at >= after.called) || first < second;
            assert!(
                in_order,
                "Expected line {} before line {}, because it was done before the other was requested; the document is \
                 {document:?}.",
                before.line, after.line
            );
        }
    }
}

/// Every time the store showed the document, it contained all lines that were `Done` by then, and none that were `Lost`.
fn shown_documents_match_the_answers(sim: &Simulation<Process>) {
    let appends = appends(sim);
    let history = sim.history();
    for (call, response, at) in history.answered() {
        let Response::Document(document) = response else {
            continue;
        };
        for append in &appends {
            let Some((answer, _)) = append.answered.as_ref().filter(|(_, at)| *at < call.called)
            else {
                continue;
            };
            assert!(
                document.contains(&append.line) == (*answer == Response::Done),
                "Expected the store to show a document {} line {}, because {} had answered {answer:?}; at {at}, it showed \
                 {document:?}.",
                match answer {
                    Response::Done => "with",
                    _ => "without",
                },
                append.line,
                sim.name(append.worker),
            );
        }
    }
}

/// Every request to these workers has been answered. This is for workers that did not crash.
fn all_are_answered(sim: &Simulation<Process>, workers: &[NodeId]) {
    for append in appends(sim) {
        assert!(
            append.answered.is_some() || !workers.contains(&append.worker),
            "Expected {} to answer Done or Lost for line {}, requested at {}; it did not answer in time.",
            sim.name(append.worker),
            append.line,
            append.called
        );
    }
}

/// Work on one line begins only after the work on the line before has ended.
fn workers_work_one_at_a_time(sim: &Simulation<Process>) {
    these_lines_were_worked_on_one_at_a_time(sim, appends(sim));
}

fn these_lines_were_worked_on_one_at_a_time(sim: &Simulation<Process>, appends: Vec<Append>) {
    let done: Vec<Append> = appends
        .into_iter()
        .filter(|append| append.is(Response::Done))
        .collect();
    for pair in done.windows(2) {
        let [first, second] = pair else { continue };
        let (Some(earlier), Some(later)) = (first.at(), second.at()) else {
            continue;
        };
        assert!(
            later - earlier >= second.takes,
            "Expected {} to answer Done for line {} no earlier than {}, because its work takes {} and {} answered Done for \
             line {} at {earlier}; it answered at {later}.",
            sim.name(second.worker),
            second.line,
            earlier + second.takes,
            in_words(second.takes),
            sim.name(first.worker),
            first.line,
        );
    }
}

/// Work that takes at most half a lease is done.
fn quick_work_is_done(sim: &Simulation<Process>) {
    for append in appends(sim) {
        assert!(
            !append.is(Response::Lost) || append.takes > LEASE / 2,
            "Expected {} to answer Done for line {}, because its work takes only {} of a lease of {}; it answered Lost.",
            sim.name(append.worker),
            append.line,
            in_words(append.takes),
            in_words(LEASE),
        );
    }
}

/// None of these workers, which did not crash, waited too long for the lock. Other workers crashed or were paused at most
/// `disturbances` times.
fn the_lock_is_passed_on(sim: &Simulation<Process>, workers: &[NodeId], disturbances: u32) {
    let mut before = Time::ZERO;
    for append in appends(sim) {
        let Some(at) = append.at() else { continue };
        let since = before.max(append.called);
        before = at;
        let limit = append.takes + HANDOVER + disturbances * (LEASE + HANDOVER);
        assert!(
            at - since <= limit || !workers.contains(&append.worker),
            "Expected {} to answer for line {} by {}, at most {} after its request or the previous answer, because its work \
             takes {}; it answered at {at}.",
            sim.name(append.worker),
            append.line,
            since + limit,
            in_words(limit),
            in_words(append.takes),
        );
    }
}

/// Once everything works, the workers take turns: all get a request at the same time, and all answer `Done`, one after
/// another.
fn they_take_turns_afterwards(sim: &mut Simulation<Process>) {
    they_take_turns_from(sim, 1001);
}

/// The same with lines from `first` on. All earlier lines must be smaller.
fn they_take_turns_from(sim: &mut Simulation<Process>, first: u64) {
    let takes = ms(30);
    let workers = workers(sim);
    for (&worker, line) in workers.iter().zip(first..) {
        sim.request(worker, Request::Append { line, takes });
    }
    let these = |sim: &Simulation<Process>| -> Vec<Append> {
        let mut appends = appends(sim);
        appends.retain(|append| append.line >= first);
        appends
    };
    let all = |sim: &Simulation<Process>| {
        let these = these(sim);
        let answered = these.iter().filter(|append| append.answered.is_some());
        answered.count() == workers.len()
    };
    // The loop below checks whether they answered in time.
    let _ = sim.run_until(all, secs(2));
    for append in these(sim) {
        let worker = sim.name(append.worker);
        match append.answered {
            Some((Response::Done, _)) => {}
            Some((_, at)) => panic!(
                "Expected {worker} to answer Done while everything works, because its work takes only {}; it answered Lost \
                 at {at}.",
                in_words(takes)
            ),
            None => panic!(
                "Expected {worker} to answer Done within 2 s while everything works; it did not answer the request from {}.",
                append.called
            ),
        }
    }
    these_lines_were_worked_on_one_at_a_time(sim, these(sim));
}

#[test]
fn lines_are_appended_in_order() {
    processes(7)
        .promise("workers that get requests one after another append their lines in order")
        .workload(|w| {
            let mut lines = drawn_lines(w);
            if w.random().chance(0.1) {
                lines[0] = u64::MAX;
            }
            for line in lines {
                let worker = NodeId::new(2 + w.random().below(7) as usize);
                let takes = ms(*w.random().pick(&[0, 5, 100]));
                w.ask(0, worker, Request::Append { line, takes });
                if w.random().chance(0.2) {
                    w.ask(0, STORE, Request::Show);
                }
            }
        })
        .operations(1, 8)
        .many_operations(300)
        .seeds(100)
        .messages_per_operation(f64::from(MESSAGES))
        .check(|sim| {
            sim.run_for(ms(100));
            all_are_answered(sim, &workers(sim));
            quick_work_is_done(sim);
            the_lock_is_passed_on(sim, &workers(sim), 0);
            shown_documents_match_the_answers(sim);
            no_line_is_lost(sim);
        });
}

#[test]
fn workers_take_turns() {
    processes(3)
        .promise("workers that get requests at the same time work one after another, and none waits long for the lock")
        .workload(lines(3, &[5, 20, 100]))
        .faults(Faults::none().skew(secs(1)))
        .operations(1, 6)
        .spacing(ms(30))
        .check(|sim| {
            settle(sim);
            all_are_answered(sim, &workers(sim));
            workers_work_one_at_a_time(sim);
            quick_work_is_done(sim);
            the_lock_is_passed_on(sim, &workers(sim), 0);
            no_line_is_lost(sim);
        });
}

#[test]
fn duplicate_messages_neither_take_nor_free_the_lock() {
    processes(2)
        .promise("a duplicate message neither takes the lock from a worker nor gives it to one")
        // Mostly quick work, so that duplicates often arrive after the lock has been released.
        .workload(lines(2, &[0, 0, 5, 20, 100]))
        .faults(Faults::none().duplication(0.4).skew(secs(1)))
        .operations(2, 8)
        .check(|sim| {
            settle(sim);
            all_are_answered(sim, &workers(sim));
            workers_work_one_at_a_time(sim);
            quick_work_is_done(sim);
            the_lock_is_passed_on(sim, &workers(sim), 0);
            no_line_is_lost(sim);
        });
}

#[test]
fn the_lock_of_a_crashed_worker_expires() {
    processes(4)
        .promise(
            "a worker that crashes while it holds the lock blocks the others for at most one lease",
        )
        .workload(lines(4, &[5, 20, 100]))
        .faults(
            Faults::none()
                .crashes_of(1, [W1])
                .down_for(ms(5)..secs(2))
                .skew(secs(1)),
        )
        .operations(1, 6)
        .check(|sim| {
            let others = workers(sim).split_off(1);
            all_are_answered(sim, &others);
            workers_work_one_at_a_time(sim);
            quick_work_is_done(sim);
            the_lock_is_passed_on(sim, &others, 1);
            settle(sim);
            no_line_is_lost(sim);
            they_take_turns_afterwards(sim);
        });
}

#[test]
fn a_worker_whose_lease_expired_overwrites_nothing() {
    processes(3)
        .promise("a worker that is paused or slow until others have held the lock overwrites none of their lines")
        .workload(lines(3, &[5, 50, 150, 300]))
        .faults(
            Faults::none()
                .pauses_of(2, (2..5).map(NodeId::new))
                .pause_for(ms(100)..ms(500))
                .partitions(1)
                .partition_for(ms(50)..ms(500))
                .duplication(0.1)
                .skew(secs(1)),
        )
        .operations(1, 6)
        .spacing(ms(60))
        .check(|sim| {
            settle(sim);
            all_are_answered(sim, &workers(sim));
            no_line_is_lost(sim);
            they_take_turns_afterwards(sim);
        });
}

#[test]
fn leases_and_tokens_survive_a_crash_of_the_lock() {
    processes(3)
        .promise("a restart of the lock ends no lease, and the lock grants no token twice")
        .workload(lines(3, &[5, 100, 100]))
        .faults(
            Faults::none()
                .crashes_of(2, [LOCK])
                // When the lock restarts, most of a lease can be left, or hardly any of it.
                .down_for(ms(30)..ms(170))
                .lose_unsynced()
                .skew(secs(1)),
        )
        .operations(2, 6)
        .spacing(ms(40))
        .seeds(900)
        .check(|sim| {
            settle(sim);
            all_are_answered(sim, &workers(sim));
            workers_work_one_at_a_time(sim);
            quick_work_is_done(sim);
            no_line_is_lost(sim);
            they_take_turns_afterwards(sim);
        });
}

#[test]
fn an_outage_of_the_lock_does_not_use_up_a_lease() {
    let restarts = Faults::none()
        .crashes_of(1, [LOCK])
        .down_for(ms(1)..ms(170))
        .lose_unsynced()
        .never_longer();
    processes(3)
        .promise("quick work is done even if the lock is down for most of a lease")
        .workload(lines(3, &[100, 100, 250]))
        .faults(
            Faults::none()
                .crashes_of(1, [LOCK])
                .down_for(ms(150)..ms(170))
                .never_longer(),
        )
        .operations(2, 4)
        .schedules(200)
        .seeds(50)
        .detours(Detours::new(restarts, leases_were_kept).runs(600))
        .check(leases_were_kept);
}

fn leases_were_kept(sim: &mut Simulation<Process>) {
    settle(sim);
    wait_for_all_clients(sim);
    all_are_answered(sim, &workers(sim));
    workers_work_one_at_a_time(sim);
    quick_work_is_done(sim);
    no_line_is_lost(sim);
}

#[test]
fn a_restarted_store_keeps_its_lines_and_refuses_stale_tokens() {
    processes(3)
        .promise("a restarted store still has every line, and still refuses workers that have lost the lock")
        // Half of the work outlasts its lease, so that the store often restarts while a worker has a stale token.
        .workload(lines(3, &[5, 50, 150, 300, 300, 300]))
        .faults(
            Faults::none()
                .crashes_of(2, [STORE])
                .down_for(ms(1)..ms(120))
                .lose_unsynced()
                .partitions(1)
                .partition_for(ms(50)..ms(500))
                .skew(secs(1)),
        )
        .operations(2, 5)
        .spacing(ms(60))
        .seeds(1_400)
        .detours(detours_without_crashes_of_workers())
        .check(|sim| {
            settle(sim);
            all_are_answered(sim, &workers(sim));
            no_line_is_lost(sim);
            they_take_turns_afterwards(sim);
        });
}

#[test]
fn a_restarted_store_knows_what_it_has_written() {
    processes(2)
        .promise(
            "a worker is never told that its line is lost if the store wrote it before a restart",
        )
        .workload(|_| {})
        .seeds(200)
        .check(|sim| {
            let [first, second] = [2, 3].map(NodeId::new);
            let append = |line| Request::Append { line, takes: ms(1) };
            sim.run_for(secs(1));
            sim.request(first, append(1));
            // In some runs, this is the moment between the write and its answer.
            sim.run_for(Duration::from_micros(sim.random().below(10_000)));
            sim.partition(&[first], &[LOCK, STORE, second]);
            sim.crash_losing_unsynced(STORE);
            sim.restart(STORE);
            let _ = sim.ask(second, append(2), secs(5));
            settle(sim);
            no_line_is_lost(sim);
        });
}

#[test]
fn every_answer_is_true_whatever_goes_wrong() {
    processes(3)
        .promise("whatever goes wrong, every answer is true")
        .workload(lines(3, &[5, 50, 150, 300]))
        .faults(
            Faults::none()
                .loss(0.1)
                .duplication(0.2)
                .delay(ms(1)..ms(250))
                .partitions(1)
                .one_way_partitions(1)
                .partition_for(ms(50)..ms(500))
                .crashes(2)
                .down_for(ms(1)..ms(400))
                .lose_unsynced()
                .pauses(1)
                .pause_for(ms(50)..ms(400))
                .skew(secs(1))
                .drift(200),
        )
        .operations(1, 6)
        .spacing(ms(40))
        // Longer than any detour: a client that gave up would send its next request to a worker that is still busy.
        .client_patience(secs(60))
        .detours(detours())
        .check(|sim| {
            settle(sim);
            no_line_is_lost(sim);
            they_take_turns_afterwards(sim);
            no_line_is_lost(sim);
        });
}

/// Detours with every fault that the contract allows. They add no lines, because a worker has only one client.
fn detours() -> Detours<Process> {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .crashes(5)
        .lose_unsynced()
        .pauses(1);
    Detours::new(faults, last_check)
        .promise("whatever goes wrong, every answer is true, and comes in time")
        .requests(|_, node, _| (node == STORE).then_some(Request::Show))
        .runs(600)
        .many_operations(70)
}

/// Detours in which every worker must answer. Their faults are so short that no client gives up.
fn detours_without_crashes_of_workers() -> Detours<Process> {
    let faults = Faults::none()
        .duplication(0.1)
        .duplicates_after(ms(1)..secs(2))
        .partitions(1)
        .one_way_partitions(1)
        .partition_for(ms(50)..ms(300))
        .crashes_of(2, [LOCK, STORE])
        .down_for(ms(1)..ms(300))
        .lose_unsynced()
        .never_longer();
    let last_check = |sim: &mut Simulation<Process>| {
        wait_for_all_clients(sim);
        all_are_answered(sim, &workers(sim));
        no_line_is_lost(sim);
    };
    Detours::new(faults, last_check)
        .promise("after restarts of the lock and the store, every worker answers in time, and its answer is true")
        .runs(300)
}

/// Waits for two seconds, and again for as long as clients go on with their next lines.
fn wait_for_all_clients(sim: &mut Simulation<Process>) {
    let mut since = sim.now();
    while sim.now() < since + secs(2) {
        sim.run_for((since + secs(2)).since(sim.now()));
        since = appends(sim)
            .iter()
            .map(|append| append.called)
            .fold(since, Time::max);
    }
}

fn last_check(sim: &mut Simulation<Process>) {
    let random = &mut sim.random();
    wait_for_all_clients(sim);
    shown_documents_match_the_answers(sim);
    no_line_is_lost(sim);
    // The scenario's own check may have used smaller numbers.
    they_take_turns_from(sim, 2001);
    if random.chance(0.4) {
        an_answer_outlasts_an_outage(sim, random);
    }
    no_line_is_lost(sim);
}

/// Cuts a worker off in the middle of a line. If the store has written that line, another worker appends many more.
fn an_answer_outlasts_an_outage(sim: &mut Simulation<Process>, random: &mut Random) {
    let mut others = workers(sim);
    random.shuffle(&mut others);
    let (worker, busy) = (others.remove(0), others[0]);
    others.extend([LOCK, STORE]);
    let append = |line| Request::Append {
        line,
        takes: Duration::ZERO,
    };
    // A first line shows how long this design takes. The write comes shortly before the answer.
    sim.run_for(HANDOVER);
    let begun = sim.now();
    if sim.ask(worker, append(3001), secs(2)).is_err() {
        panic!(
            "Expected {} to answer for line 3001 within 2 s while everything works; it did not.",
            sim.name(worker)
        );
    }
    let takes = sim.now() - begun;
    sim.run_for(HANDOVER);
    let call = sim.request(worker, append(3002));
    let longest = *random.pick(&[2_000, 2_000, 2_000, 10_000]);
    sim.run_for(takes.saturating_sub(Duration::from_micros(random.below(longest))));
    sim.partition(&[worker], &others);
    sim.run_for(ms(2));
    if sim.response(call).is_none() && document(sim).contains(&3002) {
        let count = if random.chance(0.08) { 270 } else { 20 };
        for line in (3003..).take(count) {
            // The contract promises no answer while a fault lasts.
            if sim.ask(busy, append(line), secs(2)).is_err() {
                break;
            }
        }
    } else {
        sim.run_for(ms(random.below(6_000)));
    }
    settle(sim);
    assert!(
        sim.response(call).is_some(),
        "Expected {} to answer for line 3002 within 2 s after the partition healed; it did not.",
        sim.name(worker)
    );
}
