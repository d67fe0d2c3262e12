use super::*;
use basics::put;
use replication::call_id;

#[path = "../../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../../replication/database-replicated/right/leader/tests/leadership.rs"]
mod leadership;

#[path = "../../../../partitions/database-sharded/src/tests/sharding.rs"]
mod sharding;

#[path = "../../../../cap/database-stale-reads/src/tests/stale_reads.rs"]
mod stale_reads;

#[path = "../../../../consistency/database-sessions/src/tests/tokens.rs"]
mod tokens;

#[path = "../../src/tests/exactly_once.rs"]
mod exactly_once;

#[path = "tests/compaction.rs"]
mod compaction;

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut store = Store::default();
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (position, (id, request)) in (1..).zip([first.clone(), second, first]) {
        let command = Command::Call {
            id,
            request,
            oldest: id,
        };
        store.apply(command, position);
    }
    assert_eq!(store.get("x"), Some("b".into()));
}
