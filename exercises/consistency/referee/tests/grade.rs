//! How referee is graded. This file gives the exercise away: it has a correct check, and a run that exposes each bug.

mod designs;

use designs::batch::Batcher;
use designs::chain::{Bug, Link};
use referee::api::Request::{Read, Write};
use referee::api::{History, NODES, Request, Response};
use simulator::history::{Meaning, Register, register};
use simulator::{Design, Faults, Runs, Workload, ms, referee};

/// Panics unless the history keeps the register's promise.
fn truth(history: &History) {
    let operation = |request: &Request| match *request {
        Write(value) => Some(register::Operation::Write(value)),
        Read => Some(register::Operation::Read),
    };
    let meaning = |_: &Request, response: &Response| match *response {
        Response::Written => Meaning::Answered(register::Answer::Done),
        Response::Value(value) => Meaning::Answered(register::Answer::Value(value)),
        Response::Refused => Meaning::DidNotHappen,
        Response::TimedOut => Meaning::MayHaveHappened,
    };
    history
        .translate(operation, meaning)
        .assert_linearizable(Register::starting_with(0));
}

/// `faults` and `workload` expose the bug. They are used only for the story, if the learner's runs do not expose it.
fn is_caught(bug: Bug, faults: fn() -> Faults, workload: fn(&mut Workload<Request>)) {
    let wrong = Design::new(&format!("{bug:?}"), move |_| Link::new(Some(bug)));
    let runs = Runs {
        faults: referee::faults,
        workload: referee::workload,
    };
    referee(truth)
        .right(Design::new("Chain", |_| Link::new(None)))
        .right(Design::new("Batch", |_| Batcher::default()))
        .check(wrong, Runs { faults, workload }, runs, referee::check);
}

/// Each call has its own client, and is given as the milliseconds since the previous one, a node, and a request.
fn calls(w: &mut Workload<Request>, calls: &[(u64, usize, Request)]) {
    for (client, &(gap, node, request)) in calls.iter().enumerate() {
        w.wait(ms(gap));
        w.ask(client, NODES[node], request);
    }
}

#[test]
fn hasty_is_caught() {
    is_caught(Bug::Hasty, Faults::none, |w| {
        calls(w, &[(0, 0, Write(1)), (1, 2, Read)])
    });
}

#[test]
fn nearby_is_caught() {
    is_caught(Bug::Nearby, Faults::none, |w| {
        calls(w, &[(0, 0, Write(1)), (0, 0, Read), (1, 2, Read)])
    });
}

#[test]
fn generous_is_caught() {
    is_caught(
        Bug::Generous,
        || Faults::none().delay(ms(5)..ms(6)),
        |w| calls(w, &[(0, 1, Read), (0, 0, Write(1)), (6, 1, Read)]),
    );
}

#[test]
fn eager_is_caught() {
    is_caught(
        Bug::Eager,
        || {
            Faults::none()
                .duplication(0.1)
                .duplicates_after(ms(20)..ms(30))
        },
        |w| calls(w, &[(0, 1, Write(1)), (5, 0, Write(2)), (40, 2, Read)]),
    );
}

#[test]
fn careless_is_caught() {
    is_caught(
        Bug::Careless,
        || {
            Faults::none()
                .crashes(1)
                .down_for(ms(5)..ms(10))
                .lose_unsynced()
        },
        |w| calls(w, &[(0, 0, Write(1)), (30, 2, Read)]),
    );
}

#[test]
fn gloomy_is_caught() {
    is_caught(
        Bug::Gloomy,
        || Faults::none().loss(0.1),
        |w| calls(w, &[(0, 0, Write(1)), (110, 2, Read)]),
    );
}

#[test]
fn thrifty_is_caught() {
    is_caught(Bug::Thrifty, Faults::none, |w| {
        calls(w, &[(0, 0, Write(1)), (0, 0, Write(1)), (1, 2, Read)])
    });
}

#[test]
fn punctual_is_caught() {
    is_caught(
        Bug::Punctual,
        || Faults::none().skew(ms(50)),
        |w| calls(w, &[(0, 0, Write(1)), (5, 1, Write(2)), (10, 2, Read)]),
    );
}
