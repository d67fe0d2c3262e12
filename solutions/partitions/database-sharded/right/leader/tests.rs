use super::*;
use basics::put;
use replication::call_id;

#[path = "../../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../../replication/database-replicated/right/leader/tests/leadership.rs"]
mod leadership;

#[path = "../../src/tests/sharding.rs"]
mod sharding;

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut store = Store::default();
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (id, request) in [first.clone(), second, first] {
        store.execute(id, request);
    }
    assert_eq!(store.get("x"), Some("b".into()));
}
