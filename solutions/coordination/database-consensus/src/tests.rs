use super::*;
use basics::put;
use replication::call_id;

#[path = "../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../partitions/database-sharded/src/tests/sharding.rs"]
mod sharding;

#[path = "../../../cap/database-stale-reads/src/tests/stale_reads.rs"]
mod stale_reads;

#[path = "../../../consistency/database-sessions/src/tests/tokens.rs"]
mod tokens;

#[path = "tests/exactly_once.rs"]
mod exactly_once;

#[path = "tests/promises.rs"]
mod promises;

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut register = Register::default();
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (id, request) in [first.clone(), second, first] {
        register.apply(&Command { id, request });
    }
    assert_eq!(register.entry.value, Some("b".into()));
}
