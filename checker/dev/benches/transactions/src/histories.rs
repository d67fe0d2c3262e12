//! The histories that are measured. Each request is the transaction itself.

use consistency::transactions::{Step, Transaction};
use simulator::history::{CallOutcome, CallRecord};
use simulator::{NodeId, Time};

pub type Call = CallRecord<Transaction<u64, u64>, ()>;

/// A list gets this many values. Then a fresh key takes its place.
const LONGEST: usize = 16;
const KEYS_IN_USE: u64 = 8;
const CLIENTS: u64 = 10;

fn call(client: u64, called: u64, answered: u64, request: Transaction<u64, u64>) -> Call {
    CallRecord {
        client: client as usize,
        node: NodeId::new(0),
        request,
        called: Time::from_micros(called),
        outcome: CallOutcome::Answered {
            response: (),
            at: Time::from_micros(answered),
        },
    }
}

fn read(key: u64) -> Step<u64, u64> {
    let list = Vec::new();
    Step::Read { key, list }
}

fn append(key: u64, value: u64) -> Step<u64, u64> {
    Step::Append { key, value }
}

/// Ten clients run transactions of four steps. One in ten is aborted, and one in ten has an unknown outcome.
pub fn right(length: u64) -> Vec<Call> {
    let mut seed = 1_u64;
    let mut below = |limit: u64| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) % limit
    };
    let mut lists = Vec::from_iter((0..KEYS_IN_USE).map(|key| (key, Vec::new())));
    let transaction = |number: u64| {
        let mut after = lists.clone();
        let step = |index| {
            let (key, list) = &mut after[below(KEYS_IN_USE) as usize];
            if list.len() == LONGEST {
                (*key, *list) = (*key + KEYS_IN_USE, Vec::new());
            }
            if below(2) == 0 {
                let (key, list) = (*key, list.clone());
                return Step::Read { key, list };
            }
            list.push(number * 4 + index);
            append(*key, number * 4 + index)
        };
        let steps = (0..4).map(step).collect();
        let request = match below(10) {
            0 => Transaction::Aborted(steps),
            1 => Transaction::Unknown(steps),
            _ => Transaction::Committed(steps),
        };
        if !matches!(request, Transaction::Aborted(_)) {
            lists = after;
        }
        call(number % CLIENTS, number, number + CLIENTS - 1, request)
    };
    (0..length).map(transaction).collect()
}

/// The last transaction finds the first list empty, so nearly every transaction is on a cycle.
pub fn stale_read(length: u64) -> Vec<Call> {
    let mut calls = right(length - 1);
    let end = length + CLIENTS;
    calls.push(call(0, end, end, Transaction::Committed(vec![read(0)])));
    calls
}

/// Only the last two transactions are wrong.
pub fn write_skew(length: u64) -> Vec<Call> {
    with_last_two(length, [(0, 1), (1, 0)])
}

/// Only the last two transactions are wrong.
pub fn lost_update(length: u64) -> Vec<Call> {
    with_last_two(length, [(0, 0), (0, 0)])
}

/// Each of the two reads one fresh key, and appends to one.
fn with_last_two(length: u64, keys: [(u64, u64); 2]) -> Vec<Call> {
    let mut calls = right(length - 2);
    let end = length + CLIENTS;
    for (client, (from, to)) in (0..).zip(keys) {
        let steps = vec![read(u64::MAX - from), append(u64::MAX - to, client)];
        calls.push(call(client, end, end, Transaction::Committed(steps)));
    }
    calls
}

/// All transactions are concurrent, and the only cycle goes through all of them.
pub fn ring(length: u64) -> Vec<Call> {
    let steps = |key| vec![read(key), append((key + 1) % length, 0)];
    let transaction = |key| call(key, 0, 1, Transaction::Committed(steps(key)));
    (0..length).map(transaction).collect()
}

/// Half of the transactions find one list empty. Then the other half append to it, and no read sees that.
pub fn unseen(length: u64) -> Vec<Call> {
    let transaction = |number| {
        let (at, step) = match number < length / 2 {
            true => (0, read(0)),
            false => (2, append(0, number)),
        };
        call(number, at, at + 1, Transaction::Committed(vec![step]))
    };
    (0..length).map(transaction).collect()
}
