//! Histories written by hand, many of them from the literature: what is allowed, and the words where it is not.

use consistency::{Access, Accesses, Causality, ConsistencyError, Guarantee};
use simulator::history::{CallOutcome, CallRecord, History};
use simulator::{NodeId, Time};

#[derive(Clone, Debug, PartialEq)]
enum Request {
    Put(&'static str, u32),
    Get(&'static str),
}

#[derive(Clone, Debug, PartialEq)]
enum Response {
    Stored,
    Found(Option<u32>),
}

use Request::{Get, Put};
use Response::{Found, Stored};

type Call = CallRecord<Request, Response>;

fn call(client: usize, times: (u64, u64), request: Request, response: Response) -> Call {
    CallRecord {
        client,
        node: NodeId::new(client % 3),
        request,
        called: Time::from_micros(times.0 * 1_000),
        outcome: CallOutcome::Answered {
            response,
            at: Time::from_micros(times.1 * 1_000),
        },
    }
}

fn unanswered(client: usize, called: u64, request: Request) -> Call {
    CallRecord {
        outcome: CallOutcome::Unknown,
        ..call(client, (called, called), request, Stored)
    }
}

/// One call after the other: who, a key, and what was written or found.
fn in_turn(calls: &[(usize, &'static str, What)]) -> History<Request, Response> {
    let calls = calls.iter().zip(0..).map(|(&(client, key, what), number)| {
        let times = (10 * number, 10 * number + 5);
        match what {
            W(value) => call(client, times, Put(key, value), Stored),
            R(value) => call(client, times, Get(key), Found(Some(value))),
            Nothing => call(client, times, Get(key), Found(None)),
        }
    });
    History::new(calls.collect())
}

#[derive(Clone, Copy)]
enum What {
    W(u32),
    R(u32),
    Nothing,
}
use What::{Nothing, R, W};

fn accesses(history: &History<Request, Response>) -> Accesses {
    Accesses::of(history, |request, response| match (request, response) {
        (Put(key, value), _) => Some(Access::Write {
            key: *key,
            value: *value,
        }),
        (Get(key), Some(Found(value))) => Some(Access::Read {
            key: *key,
            value: *value,
        }),
        (Get(_), _) => None,
    })
}

/// Whether causal memory and causal convergence are kept.
fn causal(history: &History<Request, Response>) -> [bool; 2] {
    [Causality::Memory, Causality::Convergence].map(|kind| accesses(history).causal(kind).is_ok())
}

/// The session guarantees that are broken.
fn broken(history: &History<Request, Response>) -> Vec<Guarantee> {
    let accesses = accesses(history);
    Guarantee::ALL
        .into_iter()
        .filter(|guarantee| accesses.session(*guarantee).is_err())
        .collect()
}

#[track_caller]
fn assert_words(result: Result<(), ConsistencyError>, words: &str) {
    let error = result.expect_err("it is not consistent");
    assert_eq!(
        error.to_string().replace('\n', " "),
        words.trim().replace('\n', " ")
    );
}

// --- causal consistency

#[test]
fn concurrent_writes_may_be_seen_in_different_orders() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (1, "x", W(2)),
        (2, "x", R(1)),
        (2, "x", R(2)),
        (3, "x", R(2)),
        (3, "x", R(1)),
    ]);
    assert_eq!(causal(&history), [true, false]);
    assert_eq!(broken(&history), []);
    assert_words(
        accesses(&history).causal(Causality::Convergence),
        "
Replicas do not converge: no order of the writes explains what everybody read.
Client 2 had read x=1 when it read x=2, so it sees x=2 as newer.
Client 3 had read x=2 when it read x=1, so it sees x=1 as newer.",
    );
}

#[test]
fn one_client_may_not_see_concurrent_writes_in_two_orders() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (1, "x", W(2)),
        (2, "x", R(1)),
        (2, "x", R(2)),
        (2, "x", R(1)),
    ]);
    assert_eq!(causal(&history), [false, false]);
    assert_eq!(broken(&history), [Guarantee::MonotonicReads]);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: no order of the writes explains what client 2 read.
Client 2 had read x=1 when it read x=2, so it sees x=2 as newer.
Client 2 had read x=2 when it read x=1, so it sees x=1 as newer.",
    );
    assert_words(
        accesses(&history).session(Guarantee::MonotonicReads),
        "
Monotonic reads is broken: no order of the writes explains what client 2 read.
Client 2 read x=2 at 35 ms, after it had read x=1 at 25 ms, so it sees x=2 as newer.
Client 2 read x=1 at 45 ms, after it had read x=2 at 35 ms, so it sees x=1 as newer.",
    );
}

#[test]
fn everybody_may_agree_where_one_client_has_no_view() {
    // What client 2 infers at its last read, that y=1 comes before y=2, contradicts that it found no x.
    let history = in_turn(&[
        (0, "x", W(1)),
        (0, "y", W(1)),
        (0, "z", W(1)),
        (1, "y", W(2)),
        (2, "y", R(2)),
        (2, "x", Nothing),
        (2, "z", R(1)),
        (2, "y", R(2)),
    ]);
    assert_eq!(causal(&history), [false, true]);
    assert_eq!(broken(&history), []);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: client 2 read the initial value of x at 55 ms, but
must have seen x=1 before that.
Client 0 had written x=1 when it wrote y=1.
Client 0 had written y=1 when it wrote z=1.
Client 2 had read z=1.
So client 2 knew y=1 when it read y=2, so it sees y=2 as newer.
Client 2 had read y=2.",
    );
}

#[test]
fn what_a_client_infers_leads_it_to_infer_more() {
    // For client 2, y=1 comes before y=2, hence x=1 before its read of x=2, hence before x=2; but x=1 had replaced x=2.
    let history = in_turn(&[
        (0, "x", W(2)),
        (0, "x", W(1)),
        (0, "y", W(1)),
        (0, "z", W(1)),
        (1, "x", R(2)),
        (1, "y", W(2)),
        (2, "y", R(2)),
        (2, "x", R(2)),
        (2, "z", R(1)),
        (2, "y", R(2)),
    ]);
    assert_eq!(causal(&history), [false, true]);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: no order of the writes explains what client 2 read.
Client 0 had written x=2 when it wrote x=1.
Client 0 had written x=1 when it wrote y=1.
Client 0 had written y=1 when it wrote z=1.
Client 2 had read z=1.
So client 2 knew y=1 when it read y=2, so it sees y=2 as newer.
Client 2 had read y=2.
So client 2 knew x=1 when it read x=2, so it sees x=2 as newer.",
    );
}

#[test]
fn a_replaced_value_is_not_seen_by_whoever_can_know() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (0, "x", W(2)),
        (0, "y", W(3)),
        (1, "y", R(3)),
        (1, "x", R(1)),
    ]);
    assert_eq!(causal(&history), [false; 2]);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: client 1 read x=1 at 45 ms, but x=2 comes before that and
had replaced it.
Client 0 had written x=1 when it wrote x=2.
Client 0 had written x=2 when it wrote y=3.
Client 1 had read y=3.",
    );
}

#[test]
fn guarantees_that_are_kept_one_by_one_do_not_make_causality() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (0, "y", W(1)),
        (1, "y", R(1)),
        (1, "z", W(1)),
        (2, "z", R(1)),
        (2, "x", Nothing),
    ]);
    assert_eq!(causal(&history), [false; 2]);
    assert_eq!(broken(&history), []);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: client 2 read the initial value of x at 55 ms, but
x=1 comes before that.
Client 0 had written x=1 when it wrote y=1.
Client 1 had read y=1 when it wrote z=1.
Client 2 had read z=1.",
    );
}

#[test]
fn causality_does_not_go_in_circles() {
    let history = in_turn(&[
        (0, "x", R(1)),
        (0, "y", W(1)),
        (1, "y", R(1)),
        (1, "x", W(1)),
    ]);
    assert_eq!(causal(&history), [false; 2]);
    assert_eq!(broken(&history), Guarantee::ALL);
    assert_words(
        accesses(&history).causal(Causality::Memory),
        "
Causality is broken: none of these calls can have been the first, because each comes
after another one.
Client 1 had read y=1 when it wrote x=1.
Client 0 had read x=1 when it wrote y=1.",
    );
}

#[test]
fn a_value_that_nobody_wrote_must_not_be_seen() {
    let nobody = in_turn(&[(1, "x", R(9))]);
    assert_words(
        accesses(&nobody).session(Guarantee::ReadYourWrites),
        "
Client 1 read x=9 at 5 ms, which nobody wrote.",
    );
}

#[test]
fn what_may_have_happened_is_seen_or_not() {
    for found in [None, Some(1)] {
        let history = History::new(vec![
            unanswered(0, 0, Put("x", 1)),
            call(0, (10, 15), Get("x"), Found(None)),
            call(1, (20, 25), Get("x"), Found(found)),
        ]);
        assert_eq!(causal(&history), [true; 2]);
        assert_eq!(broken(&history), []);
    }
}

// --- session guarantees

#[test]
fn read_your_writes_alone() {
    let history = in_turn(&[(0, "x", W(1)), (0, "x", Nothing)]);
    assert_eq!(broken(&history), [Guarantee::ReadYourWrites]);
}

#[test]
fn monotonic_reads_alone() {
    let history = in_turn(&[(0, "x", W(1)), (1, "x", R(1)), (1, "x", Nothing)]);
    assert_eq!(broken(&history), [Guarantee::MonotonicReads]);
    assert_words(
        accesses(&history).session(Guarantee::MonotonicReads),
        "
Monotonic reads is broken: client 1 read the initial value of x at 25 ms,
after it had read x=1 at 15 ms: it went back in time.",
    );
}

#[test]
fn monotonic_writes_alone() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (0, "y", W(2)),
        (1, "y", R(2)),
        (1, "x", Nothing),
    ]);
    assert_eq!(broken(&history), [Guarantee::MonotonicWrites]);
    assert_words(
        accesses(&history).session(Guarantee::MonotonicWrites),
        "
Monotonic writes is broken: client 1 read the initial value of x at 35 ms,
although it had read y=2 at 25 ms, which was written after x=1.
Client 0 had written x=1 when it wrote y=2.",
    );
}

#[test]
fn writes_follow_reads_alone() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (1, "x", R(1)),
        (1, "y", W(2)),
        (2, "y", R(2)),
        (2, "x", Nothing),
    ]);
    assert_eq!(broken(&history), [Guarantee::WritesFollowReads]);
    assert_words(
        accesses(&history).session(Guarantee::WritesFollowReads),
        "
Writes follow reads is broken: client 2 read the initial value of x at
45 ms, although it had read y=2 at 35 ms, which was written after x=1.
Client 1 had read x=1 when it wrote y=2.",
    );
}

#[test]
fn writes_follow_reads_through_several_clients() {
    let history = in_turn(&[
        (0, "x", W(1)),
        (1, "x", R(1)),
        (1, "y", W(2)),
        (2, "y", R(2)),
        (2, "z", W(3)),
        (3, "z", R(3)),
        (3, "x", Nothing),
    ]);
    assert_eq!(broken(&history), [Guarantee::WritesFollowReads]);
    assert_words(
        accesses(&history).session(Guarantee::WritesFollowReads),
        "
Writes follow reads is broken: client 3 read the initial value of x at
65 ms, although it had read z=3 at 55 ms, which was written after x=1.
Client 1 had read x=1 when it wrote y=2.
Client 2 had read y=2 when it wrote z=3.",
    );
}

#[test]
fn concurrent_writes_may_replace_each_other() {
    let history = in_turn(&[(0, "x", W(1)), (1, "x", W(2)), (1, "x", R(1))]);
    assert_eq!(broken(&history), []);
}

// --- what cannot be judged

#[test]
fn calls_of_one_client_at_the_same_time_are_refused() {
    let history = History::new(vec![
        call(0, (0, 9), Put("x", 1), Stored),
        call(0, (5, 7), Get("x"), Found(None)),
    ]);
    let error = accesses(&history).causal(Causality::Memory).unwrap_err();
    assert!(matches!(error, ConsistencyError::Unsuited(_)));
    assert_words(
        Err(error),
        "
Client 0 makes a call at 5 ms, but its call from 0 ms is not answered until 9 ms.
A client makes one call at a time.",
    );
}

#[test]
fn equal_writes_are_refused_even_if_one_may_not_have_happened() {
    let history = History::new(vec![
        unanswered(0, 0, Put("x", 1)),
        call(0, (5, 7), Put("x", 1), Stored),
    ]);
    assert_words(
        accesses(&history).session(Guarantee::MonotonicReads),
        "
Client 0 at 0 ms and client 0 at 5 ms both write x=1, so a read cannot show which
write it saw. Give each write to a key a value of its own.",
    );
    // But another key may hold the same.
    let history = History::new(vec![
        call(0, (5, 7), Put("x", 1), Stored),
        call(0, (8, 9), Put("y", 1), Stored),
        call(1, (8, 9), Get("x"), Found(Some(1))),
    ]);
    assert_eq!(causal(&history), [true; 2]);
}

#[test]
fn long_names_are_cut_to_80_columns() {
    let key = "a key that is much too long to be told in a line of text, let alone several times";
    let history = in_turn(&[
        (0, key, W(1_000_000_001)),
        (1, key, R(1_000_000_001)),
        (1, "y", W(2)),
        (2, "y", R(2)),
        (2, key, Nothing),
    ]);
    let error = accesses(&history).causal(Causality::Memory).unwrap_err();
    assert!(
        error
            .to_string()
            .lines()
            .all(|line| line.chars().count() <= 80),
        "{error}"
    );
}

#[test]
fn long_values_are_shown_where_they_differ() {
    let history = in_turn(&[(0, "x", W(1)), (0, "x", W(2)), (0, "x", R(1))]);
    let long = |value: &u32| format!("a long value that ends in {value}");
    let accesses = Accesses::of(&history, |request, response| match (request, response) {
        (Put(key, value), _) => Some(Access::Write {
            key: *key,
            value: long(value),
        }),
        (Get(key), Some(Found(value))) => Some(Access::Read {
            key: *key,
            value: value.as_ref().map(long),
        }),
        (Get(_), _) => None,
    });
    let text = accesses
        .session(Guarantee::ReadYourWrites)
        .unwrap_err()
        .to_string()
        .replace('\n', " ");
    assert!(
        text.contains("x=…t ends in 1\"") && text.contains("x=…t ends in 2\""),
        "{text}"
    );
}
