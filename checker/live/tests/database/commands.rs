//! The commands that milestones 4 to 7 add.

use super::{REPLICATED, SESSIONS, TRANSACTIONS};
use crate::protocol::{is_transient, settled};
use crate::support::{Run, eventually};
use crate::{connect, solution};

/// Sends each script's commands on a new connection, with new keys for `@`. Each line of the replies must be as expected, but
/// an error only has to start that way.
fn check(port: u16, scripts: &[(&str, &str)]) {
    for (index, (commands, expected)) in scripts.iter().enumerate() {
        let lines = commands
            .replace(", ", "\n")
            .replace('@', &format!("{port}.{index}.@"));
        let replies = settled(port, &lines);
        let expected = Vec::from_iter(expected.split(", "));

        let fits = |(reply, wanted): (&String, &&str)| {
            reply == wanted || wanted.starts_with("-E") && reply.starts_with(wanted)
        };
        assert!(
            replies.len() == expected.len() && replies.iter().zip(&expected).all(fits),
            "{commands:.200}\nExpected {expected:?}; got {replies:?}."
        );
    }
}

#[test]
fn a_command_of_a_later_milestone_names_it_and_has_no_effect() {
    let run = Run::start(&mut solution(REPLICATED));
    check(
        run.proxy,
        &[
            ("GETSTALE @a", "-ERR milestone 4 adds GETSTALE"),
            ("SET @a 1, READONLY, GET @a", "+OK, +OK, 1"),
            ("keys *", "-ERR unknown command 'KEYS'; no request lists"),
            (
                "FLY",
                "-ERR unknown command 'FLY'; the nodes have no request",
            ),
            ("MULTI, PING, EXEC", "+OK, +QUEUED, *1, +PONG"),
            ("SESSIONSET @a 1", "-ERR milestone 5"),
            ("INCR @a", "-ERR milestone 6"),
            ("SET @a 1 NX, GET @a", "-ERR milestone 6, $-1"),
            ("DELETE @a @b", "-ERR milestone 7"),
            (
                "SET @a 1, DEL @a, GET @a",
                "+OK, -ERR milestone 7 adds DEL, 1",
            ),
            (
                "MULTI, SET @a 1, SET @b 1, EXEC, GET @a",
                "+OK, +QUEUED, -ERR milestone 7, -EXECABORT, $-1",
            ),
            (
                "WATCH @a, MULTI, SET @a 1, EXEC, GET @a",
                "-ERR milestone 7, +OK, +QUEUED, -EXECABORT, $-1",
            ),
            (
                "SET @a 1, MULTI, DEL @a, EXEC, GET @a",
                "+OK, +OK, -ERR milestone 7 adds DEL, -EXECABORT, 1",
            ),
            (
                "SET @a 1, MULTI, DELETE @a, EXEC, GET @a",
                "+OK, +OK, +QUEUED, *1, +OK, $-1",
            ),
        ],
    );
}

#[test]
fn a_node_that_is_cut_off_serves_stale_reads_but_not_a_newer_token() {
    let mut run = Run::start(&mut solution(SESSIONS));
    let (first, last) = (run.port, run.port + 2);
    settled(first, "SET x old");
    eventually(|| (settled(last, "GETSTALE x") == ["old"]).then_some(()));

    run.press("2c", "n2 is cut off");
    // This wait also gives the nodes time to learn of the cut.
    let mut client = connect(last).unwrap();
    assert_eq!(client.ask(&["READONLY"]).unwrap(), "+OK");
    assert_eq!(client.ask(&["READWRITE"]).unwrap(), "+OK");
    eventually(|| is_transient(&client.ask(&["GET", "x"]).unwrap()).then_some(()));

    let token = settled(first, "SESSIONSET x new").remove(0);
    check(last, &[("GETSTALE x, READONLY, GET x", "old, +OK, old")]);
    assert_eq!(settled(last, "SESSIONGET x")[1], "old");
    assert!(is_transient(
        &client.ask(&["SESSIONGET", "x", &token]).unwrap()
    ));

    run.press("m", "all links work");
    assert_eq!(settled(last, &format!("SESSIONGET x {token}"))[1], "new");

    for wrong in [&format!("y {token}"), &format!("x 1{token}"), "x 5", "x é:"] {
        check(
            last,
            &[(&format!("SESSIONGET {wrong}"), "-ERR this is not a token")],
        );
    }
}

const UPDATES: &[(&str, &str)] = &[
    (
        "incr @a, INCRBY @a 4, DECRBY @a 7, DECR @a",
        ":1, :5, :-2, :-3",
    ),
    ("SET @a x, INCR @a, GET @a", "+OK, -ERR value is not, x"),
    ("INCRBY @a 1.5", "-ERR value is not"),
    (
        "DECRBY @a -9223372036854775808",
        "-ERR decrement would overflow",
    ),
    (
        "INCRBY @a +5, INCRBY @a 007, DECRBY @a -0, GET @a",
        "-ERR, -ERR, -ERR, $-1",
    ),
    (
        "SET @a 9223372036854775807, INCR @a",
        "+OK, -ERR increment or decrement would overflow",
    ),
    ("SET @a 1 nx, SET @a 2 NX, GET @a", "+OK, $-1, 1"),
    ("SETNX @a 1, SETNX @a 2, GET @a", ":1, :0, 1"),
    (
        "SET @a 1, SET @a 2 IFEQ 1, SET @a 3 IFEQ 1, GET @a",
        "+OK, +OK, $-1, 2",
    ),
    ("SET @a 1 EX 5, GET @a", "-ERR the only options, $-1"),
];

const SEVERAL_KEYS: &[(&str, &str)] = &[
    (
        "MSET @a 1 @b 2, MGET @a @c @b, EXISTS @a @c, DEL @a @a @b @c, GET @b",
        "+OK, *3, 1, $-1, 2, :1, :2, $-1",
    ),
    ("MSET @a 1 @b, GET @a", "-ERR wrong number, $-1"),
    ("MGET 1 2 3 4 5 6 7 8 9", "-ERR a transaction has at most 8"),
    (
        "MULTI, SET @a 1, DECRBY @a 3, MGET @a @b, EXEC",
        "+OK, +QUEUED, +QUEUED, +QUEUED, *3, +OK, :-2, *2, -2, $-1",
    ),
    (
        "MULTI, MULTI, WATCH @a, INCR @a, EXEC",
        "+OK, -ERR MULTI calls, -ERR WATCH inside, +QUEUED, *1, :1",
    ),
    ("MULTI, EXEC, EXEC", "+OK, *0, -ERR EXEC without"),
    ("MULTI, SET @a 1, DISCARD, GET @a", "+OK, +QUEUED, +OK, $-1"),
    (
        "MULTI now, SET @a 1, EXEC, GET @a",
        "-ERR, +QUEUED, -EXECABORT, $-1",
    ),
    (
        "MULTI, SET @a x, INCR @a, EXEC, GET @a",
        "+OK, +QUEUED, +QUEUED, -EXECABORT, $-1",
    ),
];

const WATCHES: &[(&str, &str)] = &[
    (
        "WATCH @a, MULTI, INCR @a, EXEC",
        "+OK, +OK, +QUEUED, *1, :1",
    ),
    (
        "WATCH @a, SET @a 1, WATCH @a, MULTI, INCR @b, EXEC, GET @b",
        "+OK, +OK, +OK, +OK, +QUEUED, *-1, $-1",
    ),
    (
        "WATCH @a, SET @a 1, UNWATCH, MULTI, EXEC",
        "+OK, +OK, +OK, +OK, *0",
    ),
    // A value that has come back is a conflict only if the client has read the one in between.
    (
        "WATCH @a, SET @a 1, DELETE @a, MULTI, EXEC",
        "+OK, +OK, +OK, +OK, *0",
    ),
    (
        "WATCH @a, SET @a 1, GET @a, DELETE @a, MULTI, EXEC",
        "+OK, +OK, 1, +OK, +OK, *-1",
    ),
    (
        "SET @a x, WATCH @a, MULTI, INCR @a, EXEC",
        "+OK, +OK, +OK, +QUEUED, -EXECABORT",
    ),
    (
        "WATCH 1 2 3 4 5 6 7 8 9, MULTI, SET @a 1, EXEC, GET @a",
        "-ERR a transaction has, +OK, +QUEUED, -EXECABORT, $-1",
    ),
];

#[test]
fn updates_and_transactions_do_all_that_they_say_or_nothing() {
    let run = Run::start(&mut solution(TRANSACTIONS));
    for port in [run.port, run.proxy] {
        check(port, &[UPDATES, SEVERAL_KEYS, WATCHES].concat());
    }

    let too_large = "v".repeat(5 << 20);
    let mut client = connect(run.proxy).unwrap();
    for mistake in [
        &["FLY"][..],
        &["GET"],
        &["WATCH"],
        &["TTL", "a"],
        &["SETNX", "c", "1"],
        &["DEL", "c", "d", "e", "f"],
        &["SET", "c", &too_large],
    ] {
        let mut ask = |words: &[&str]| client.ask(words).unwrap();
        assert_eq!(ask(&["MULTI"]), "+OK");
        assert_eq!(ask(&["SET", "a", "1"]), "+QUEUED");
        assert!(ask(mistake).starts_with("-ERR"));
        assert_eq!(ask(&["SET", "b", "1"]), "+QUEUED");
        assert!(ask(&["EXEC"]).starts_with("-EXECABORT"));
    }
    check(run.proxy, &[("EXISTS a b c", ":0")]);
}

#[test]
fn of_three_clients_that_delete_a_key_at_most_one_counts_it() {
    let run = Run::start(&mut solution(TRANSACTIONS));
    for _ in 0..20 {
        settled(run.port, "SET coupon unused");
        let clients = [0, 1, 2].map(|node| {
            let mut client = connect(run.port + node).unwrap();
            std::thread::spawn(move || client.ask(&["DEL", "coupon"]).unwrap())
        });

        let mut replies = clients.map(|client| client.join().unwrap());
        replies.sort();
        if !replies.iter().any(|reply| is_transient(reply)) {
            assert_eq!(replies, [":0", ":0", ":1"]);
        }
    }
}

#[test]
fn a_restarted_node_reuses_no_id() {
    let mut run = Run::start(&mut solution(TRANSACTIONS));
    let mut last = 0;
    for _ in 0..2 {
        for _ in 0..3 {
            // A repeated id would get an old count, or `Expired`.
            let count: u64 = settled(run.port, "INCR n")[0][1..].parse().unwrap();
            assert!(count > last);
            last = count;
        }
        run.press("0k", "n0 was killed");
        run.press("r", "is up");
    }
}
