use super::*;
use basics::put;
use replication::call_id;

#[path = "../../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../src/tests/replication.rs"]
mod replication;

#[path = "tests/leadership.rs"]
mod leadership;

#[test]
fn a_message_is_limited_by_bytes_but_never_empty() {
    let values = |bytes| vec!["a".repeat(bytes); 100];
    assert_eq!(size::one_message_of(&values(10)).len(), 100);
    assert_eq!(size::one_message_of(&values(10_000)).len(), 7);
    assert_eq!(size::one_message_of(&values(1_000_000)).len(), 1);
}

#[test]
fn a_repeated_write_does_not_undo_a_later_one() {
    let mut store = Store::default();
    let (first, second) = ((call_id(1), put("a")), (call_id(2), put("b")));
    for (id, request) in [first.clone(), second, first] {
        store.execute(id, request);
    }
    assert_eq!(store.get("x"), Some("b".into()));
}
