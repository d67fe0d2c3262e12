//! Failures about size say where the bytes are, and hints fit mistakes that nobody has recorded.

use super::{assert_has, shown};

#[test]
#[ignore = "slow: builds a design"]
fn a_node_that_grows_shows_the_sum_and_the_nested_field() {
    let report = shown("database-transactions", "grants-are-never-forgotten", None).report;
    assert_has(&report, "n7 holds 26445: 15142 in its fields and 11303 on");
    assert_has(&report, "The field `store.grants[…].applied` grows from");
    assert_has(&report, "0–26445 bytes");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_full_disk_shows_what_it_holds() {
    let report = shown("stream-windows", "committed-rows-stay-on-disk", None).report;
    assert_has(&report, "the key `state` takes 28856 bytes");
    assert_has(&report, "It holds `outbox[…]`, with 537 entries: [{Late=");
}

#[test]
#[ignore = "slow: builds a design"]
fn an_overlooked_group_is_not_blamed_on_staleness() {
    let report = shown("revoked-access", "follows-two-levels-of-groups", None).report;
    assert_has(&report, "a user who has permission is allowed");
    assert_has(&report, "Which lists does the failing call depend on");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_value_that_collection_uncovers_gets_a_hint_about_collection() {
    let report = shown("mvcc", "collected-tombstone-uncovers-value", None).report;
    let (_, hint) = report.rsplit_once("Hint").unwrap();
    assert_has(hint, "Collect");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_write_that_is_never_applied_is_not_blamed_on_a_restart() {
    let report = shown("database-stale-reads", "new-leader-appends-no-entry", None).report;
    assert_has(&report, "even if no other write follows?");
}
