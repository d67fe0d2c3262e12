//! How fenced-lock is graded. The suite sees only the requests of clients, the answers, and their times. It never sees a
//! message between nodes, so any design that keeps the promises passes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fenced_lock::api::{HANDOVER, LEASE, MESSAGES, Request, Response};
use fenced_lock::{LOCK, Process, STORE};
use simulator::{
    Deadline, Detours, Faults, NodeId, Random, Scenario, Simulation, Specification, Time, Workload,
    assert_kept, broken, in_words, ms, secs, specification,
};

const W1: NodeId = NodeId::new(2);
const SOON: Duration = secs(2);
/// Longer than any detour: a client that gave up would send its next request to a worker that is still busy.
const LONG_PATIENCE: Duration = secs(60);

const TRUE: &str = "the document has every `Done` line once and in order, and no `Lost` line";
const ANSWERED: &str = "every request is answered within 2 s once everything works";
const EXCLUSIVE: &str = "workers work one at a time";
const QUICK: &str = "work that takes at most half a lease is done";
const PROMPT: &str = "the lock is passed on promptly";

/// A lock, a store, and this many workers.
fn contract(workers: usize) -> Specification<Process> {
    assert_eq!((LOCK, STORE), (NodeId::new(0), NodeId::new(1)));
    let names = ["lock", "store", "w1", "w2", "w3", "w4", "w5", "w6", "w7"];
    let deadline = || Deadline::new(ANSWERED, SOON);
    specification(Process::new)
        .names(&names[..2 + workers])
        .requests(|g| {
            let times: &[u64] = match g.size() {
                ..100 => &[0, 5, 50, 100, 150, 300],
                _ => &[0, 0, 0, 5, 20],
            };
            let (line, takes) = (g.unique(), ms(*g.random().pick(times)));
            (g.node() >= W1).then_some(Request::Append { line, takes })
        })
        .reads(|g| (g.node() == STORE).then_some(Request::Show))
        .one_client_per_node()
        // Every line copies the whole document.
        .max_requests(200)
        .faults(all_faults().skew(secs(1)))
        .safety(answers_are_right)
        .deadline(deadline().only(|it| *it == Request::Show))
        .deadline(
            deadline()
                .only(|it| *it != Request::Show)
                .allow_starvation(),
        )
        .eventually(SOON, |sim| {
            wait_for_all_clients(sim);
            document(sim);
            all_workers_take_turns(sim);
        })
}

fn all_faults() -> Faults {
    Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .crashes(5)
        .lose_unsynced()
        .pauses(1)
}

fn processes(workers: usize) -> Scenario<Process> {
    contract(workers)
        .scenario()
        .client_patience(secs(5))
        .witness("a line was appended", |sim| {
            sim.calls().any(|(.., it)| it == Some(&Response::Done))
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

/// Asks the store for the document while everything works, and checks all answers so far.
fn document(sim: &mut Simulation<Process>) -> Vec<u64> {
    let answer = sim.ask(STORE, Request::Show, SOON);
    sim.check_promises();
    let Ok(Response::Document(lines)) = answer else {
        broken!(
            ANSWERED,
            "Expected the store to answer Show within 2 s; it did not."
        )
    };
    lines
}

fn answers_are_right(sim: &Simulation<Process>) {
    let mut appends = appends(sim);
    let by_line = appends.iter().map(|it| (it.line, it)).collect();
    for (call, response, _) in sim.history().answered().filter(|it| it.0.node == STORE) {
        let Response::Document(document) = response else {
            panic!("Expected the store to answer Show with a Document; it answered {response:?}.")
        };
        no_line_is_lost(sim, &by_line, document, call.called);
    }
    // The other promises survive only some kinds of faults. Scenarios with just those kinds check the rest of the run.
    if let Some((Time::ZERO, first_fault, faults)) = sim.stable_periods().first()
        && faults.is_healthy()
    {
        let is_all_quick = appends.iter().all(|it| it.takes <= LEASE / 2);
        appends.retain(|it| it.at().is_some_and(|at| at < *first_fault));
        leases_are_kept(sim, &appends);
        if is_all_quick {
            the_lock_is_passed_on(sim, &appends, None);
        }
    }
}

/// A document that a client asked for at this time has every line that it must have, once and in order, and no other line.
fn no_line_is_lost(
    sim: &Simulation<Process>,
    appends: &BTreeMap<u64, &Append>,
    document: &[u64],
    asked: Time,
) {
    let mut shown = BTreeSet::new();
    let mut newest: Option<&Append> = None;
    for line in document {
        let Some(append) = appends.get(line) else {
            broken!(
                TRUE,
                "Expected only requested lines in the document; it is {document:?}, and no client requested line {line}."
            )
        };
        assert_kept!(
            TRUE,
            shown.insert(line),
            "Expected line {line} at most once in the document; it is {document:?}."
        );
        match newest {
            Some(newer) if newer.called > append.called => assert_kept!(
                TRUE,
                !append.is(Response::Done) || append.at() >= Some(newer.called),
                "Expected line {line} before line {}, because it was done before the other was requested; the document is \
                 {document:?}.",
                newer.line
            ),
            _ => newest = Some(append),
        }
    }
    for (line, append) in appends {
        let worker = sim.name(append.worker);
        match append.answered.as_ref().filter(|(_, at)| *at <= asked) {
            Some((Response::Done, at)) => assert_kept!(
                TRUE,
                shown.contains(line),
                "Expected line {line} in the document, because {worker} answered Done at {at}; the document is {document:?}."
            ),
            Some((_, at)) => assert_kept!(
                TRUE,
                !shown.contains(line),
                "Expected {worker} to answer Done for line {line}, because the document {document:?} contains it; {worker} \
                 answered Lost at {at}."
            ),
            None => {}
        }
    }
}

/// Work on one line begins only after the work on the line before has ended, and work of at most half a lease is done.
fn leases_are_kept(sim: &Simulation<Process>, appends: &[Append]) {
    let done = Vec::from_iter(appends.iter().filter(|it| it.is(Response::Done)));
    for pair in done.windows(2) {
        let [first, second] = pair else { continue };
        let (Some(earlier), Some(later)) = (first.at(), second.at()) else {
            continue;
        };
        assert_kept!(
            EXCLUSIVE,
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
    for append in appends {
        assert_kept!(
            QUICK,
            !append.is(Response::Lost) || append.takes > LEASE / 2,
            "Expected {} to answer Done for line {}, because its work takes only {} of a lease of {}; it answered Lost.",
            sim.name(append.worker),
            append.line,
            in_words(append.takes),
            in_words(LEASE),
        );
    }
}

/// No worker waited too long for the lock, except the one that may have crashed once.
fn the_lock_is_passed_on(sim: &Simulation<Process>, appends: &[Append], crashed: Option<NodeId>) {
    let mut before = Time::ZERO;
    for append in appends {
        let is_excused = crashed == Some(append.worker);
        let Some(at) = append.at() else {
            assert_kept!(
                PROMPT,
                is_excused,
                "Expected {} to answer Done or Lost for line {}, requested at {}; it did not answer in time.",
                sim.name(append.worker),
                append.line,
                append.called
            );
            continue;
        };
        let since = before.max(append.called);
        before = at;
        let limit = append.takes + HANDOVER + u32::from(crashed.is_some()) * (LEASE + HANDOVER);
        assert_kept!(
            PROMPT,
            at - since <= limit || is_excused,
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

/// Waits until no worker has had a request for two seconds. By then, even one that kept losing to others must have answered.
fn wait_for_all_clients(sim: &mut Simulation<Process>) {
    let appends = appends(sim);
    let since = appends
        .iter()
        .map(|it| it.called)
        .fold(Time::ZERO, Time::max);
    if sim.now() < since + SOON {
        sim.run_for((since + SOON).since(sim.now()));
        sim.await_answers();
        return wait_for_all_clients(sim);
    }
    if let Some((last, at)) = appends.iter().rev().find_map(|it| Some((it, it.at()?))) {
        assert_kept!(
            ANSWERED,
            sim.healthy_time(since, at) <= SOON,
            "Expected {} to answer for line {} within 2 s after the last fault and the last request; it answered at {at}.",
            sim.name(last.worker),
            last.line
        );
    }
}

/// All workers get a request at the same time. They must all answer `Done`, one after another.
fn all_workers_take_turns(sim: &mut Simulation<Process>) {
    // A detour can repeat this check, which then needs new lines.
    let used = appends(sim).into_iter().map(|it| it.line);
    let last = used.filter(|line| *line < 3_000).fold(1_000, u64::max);
    let (begun, takes) = (sim.now(), ms(30));
    for (worker, line) in workers(sim).into_iter().zip(last + 1..) {
        sim.request(worker, Request::Append { line, takes });
    }
    sim.await_answers();
    let mut these = appends(sim);
    these.retain(|append| append.called >= begun);
    leases_are_kept(sim, &these);
    assert_kept!(
        ANSWERED,
        sim.now() <= begun + SOON,
        "Expected all workers to answer the requests from {begun} within 2 s; the last one answered at {}.",
        sim.now()
    );
}

/// The check for runs in which messages may be duplicated and this worker may crash, but nothing else goes wrong.
fn turns_were_prompt(sim: &mut Simulation<Process>, crashed: Option<NodeId>) {
    let appends = appends(sim);
    leases_are_kept(sim, &appends);
    the_lock_is_passed_on(sim, &appends, crashed);
    sim.recover();
}

/// The check for runs in which only the lock crashes.
fn leases_were_kept(sim: &mut Simulation<Process>) {
    leases_are_kept(sim, &appends(sim));
    sim.recover();
    // After a detour, clients go on with their lines during the recovery.
    leases_are_kept(sim, &appends(sim));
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
            // `recover` would make the workers compete, which is the next scenario's subject.
            sim.run_for(ms(100));
            document(sim);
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
            sim.run_for(ms(1));
            document(sim);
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
        .check(|sim| turns_were_prompt(sim, None));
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
        .check(|sim| turns_were_prompt(sim, Some(W1)));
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
            // Several promises break together here, and the lost line makes the clearest story.
            sim.heal();
            sim.run_for(ms(1));
            document(sim);
            sim.recover();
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
        .check(leases_were_kept);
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
        .check(Simulation::recover);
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
            sim.isolate(first);
            sim.reboot(STORE);
            let _ = sim.ask(second, append(2), secs(5));
            sim.recover();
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
        .client_patience(LONG_PATIENCE)
        .detours(detours())
        .check(Simulation::recover);
}

#[test]
fn every_promise_holds_whatever_goes_wrong() {
    contract(3)
        .standard()
        .promise("whatever goes wrong, every answer is true, and comes in time")
        .spacing(ms(40))
        .client_patience(LONG_PATIENCE)
        .check(Simulation::recover);
}

/// Detours with every fault that the contract allows. They add no lines, because a worker has only one client.
fn detours() -> Detours<Process> {
    let last_check = |sim: &mut Simulation<Process>| {
        let random = &mut sim.random();
        sim.recover();
        if random.chance(0.4) {
            an_answer_outlasts_an_outage(sim, random);
        }
    };
    Detours::new(all_faults(), last_check)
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
    Detours::new(faults, Simulation::recover)
        .promise("after restarts of the lock and the store, every worker answers in time, and its answer is true")
        .runs(300)
}

/// Cuts a worker off in the middle of a line. If the store has written that line, another worker appends many more.
fn an_answer_outlasts_an_outage(sim: &mut Simulation<Process>, random: &mut Random) {
    let mut workers = workers(sim);
    random.shuffle(&mut workers);
    let (worker, busy) = (workers[0], workers[1]);
    let append = |line| Request::Append {
        line,
        takes: Duration::ZERO,
    };
    // A first line shows how long this design takes. The write comes shortly before the answer.
    sim.run_for(HANDOVER);
    let begun = sim.now();
    sim.request(worker, append(3001));
    sim.await_answers();
    let takes = sim.now() - begun;
    sim.run_for(HANDOVER);
    let call = sim.request(worker, append(3002));
    let longest = *random.pick(&[2_000, 2_000, 2_000, 10_000]);
    sim.run_for(takes.saturating_sub(Duration::from_micros(random.below(longest))));
    sim.isolate(worker);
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
    sim.recover();
}
