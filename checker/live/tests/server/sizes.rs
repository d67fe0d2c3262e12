//! The largest requests and responses, and those just beyond.

use super::cluster::Cluster;
use super::program;
use crate::database::DESIGNS;
use crate::protocol::talk;

const LARGEST_VALUE: usize = 1 << 20;
const LARGEST_TRANSACTION: usize = 64 << 10;
const KEYS: &str = "a b c d e f g h";

fn pairs(value: &str) -> String {
    KEYS.replace(' ', &format!(" {value} ")) + " " + value
}

#[test]
#[ignore = "slow: builds two programs"]
fn both_designs_serve_the_largest_requests_and_responses_at_every_node() {
    for (design, size) in DESIGNS
        .into_iter()
        .flat_map(|design| [(design, 3), (design, 9)])
    {
        let cluster = Cluster::running_with(&program::build(design), size);
        let value = "v".repeat(LARGEST_VALUE);
        // Each key takes one byte.
        let share = "s".repeat(LARGEST_TRANSACTION / 8 - 1);

        for id in cluster.ids() {
            println!("{design}, n{id} of {size}");
            let lines = format!("SET x{id} {value}\nSET x{id} {value} IFEQ {value}\nGET x{id}");
            assert!(cluster.ask(id, &lines) == format!("+OK\n+OK\n{value}"));
            assert!(cluster.ask(id, &format!("DEL x{id}")).starts_with(':'));

            let replies = cluster.ask(id, &format!("MSET {}\nMGET {KEYS}", pairs(&share)));
            assert!(replies == format!("+OK\n*8{}", format!("\n{share}").repeat(8)));
        }
    }
}

#[test]
fn a_larger_request_or_response_is_refused_and_has_no_effect() {
    let cluster = Cluster::running_with(&super::PROGRAM, 1);
    let half = "v".repeat(LARGEST_TRANSACTION / 2);
    let escaped = "\u{1}".repeat(LARGEST_VALUE / 6 + 1);
    cluster.ask(
        0,
        &format!("SET a {half}\nSET b {half}\nSET big {half}{half}"),
    );

    for (lines, limit) in [
        (format!("SET x {escaped}"), "1 MiB"),
        (format!("MSET x {half} y {half}"), "64 KiB"),
        ("MGET a b".to_owned(), "64 KiB"),
        ("MGET a a".to_owned(), "64 KiB"),
        ("DEL a b".to_owned(), "64 KiB"),
        ("WATCH big\nMULTI\nSET x 1\nEXEC".to_owned(), "64 KiB"),
        (
            "WATCH a\nWATCH b\nMULTI\nSET x 1\nEXEC".to_owned(),
            "64 KiB",
        ),
        ("MULTI\nSET x 1\nGET big\nEXEC".to_owned(), "64 KiB"),
        (format!("MULTI\nSET x {half}\nGET x\nEXEC"), "64 KiB"),
        (
            format!("MULTI\nSET x 1\n{}EXEC", "PING\n".repeat(64)),
            "64 commands",
        ),
    ] {
        let last = cluster.ask(0, &lines).lines().last().unwrap().to_owned();
        assert!(
            last.starts_with("-E") && last.contains(limit),
            "{lines:.40}: {last:.200}"
        );
        assert_eq!(cluster.ask(0, "EXISTS x\nEXISTS a"), ":0\n:1");
    }

    assert_eq!(talk(cluster.port(0), "DEL big"), [":1"]);
    assert_eq!(cluster.ask(0, "SET b 1\nEXISTS a b big"), "+OK\n:2");
}
