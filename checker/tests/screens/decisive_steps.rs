//! Each of these stories has the lines that demonstrate its bug.

use super::{assert_has, shown};

const CAS_PAXOS: Option<&str> = Some("checker/tests/screens/database-consensus/guide-step-1d.rs");
const CONSUMER: Option<&str> =
    Some("checker/tests/screens/consumer-group/pause-outlives-revocation.rs");
const LATCH: Option<&str> = Some("checker/tests/screens/leader-latch/busy-after-expiry.rs");
const MAP_REDUCE: Option<&str> = Some("checker/tests/screens/map-reduce/excludes-every-worker.rs");

#[test]
#[ignore = "slow: builds a design"]
fn both_attempts_of_an_increment_are_shown() {
    let shown = shown("database-consensus", "guide-step-1d", None);
    assert_has(&shown.report, "Accept key=k11 ballot=(1, 3, 1)");
    assert_has(&shown.report, "← n2 n4: Outbid promised=(3, 0, 1)");
    assert_has(&shown.report, "Accept key=k11 ballot=(5, 3, 1)");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_missed_deadline_shows_one_turn_of_its_loop() {
    let shown = shown("database-consensus", "outbid-echoes-ballot", CAS_PAXOS);
    assert_has(
        &shown.report,
        "Prepare key=x4 ballot=(5, 2, 1) ← n7 n8 n0: Outbid promised=(5, 2, 1) ↻ 13 more with other numbers",
    );
    assert_has(&shown.report, "phase=Waiting");
    assert_has(&shown.report, "other keys (");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_promise_is_shown_with_the_accept_that_ignores_it() {
    let shown = shown("database-consensus", "parent-ballot-not-reset", CAS_PAXOS);
    assert_has(
        &shown.report,
        "Promise accepted_in=(1, 2, 1) register=(entry=(version=1",
    );
    assert_has(
        &shown.report,
        "Accept key=k30 ballot=(3, 3, 1) register=(entry=(version=0",
    );
}

#[test]
#[ignore = "slow: builds a design"]
fn a_timer_that_only_changes_the_disk_has_a_row() {
    let shown = shown("database-sharded", "tombstone-reaped", None);
    assert_has(&shown.report, "n2 timer Reap(l); syncs data/l (removed)");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_blocked_call_shows_the_state_that_it_waits_in() {
    let shown = shown(
        "database-transactions",
        "helper-releases-first-key",
        CAS_PAXOS,
    );
    assert_has(&shown.report, "follows from Get(z2)");
    assert_has(&shown.report, "blocked_by=(2, 1)");
}

#[test]
#[ignore = "slow: builds a design"]
fn both_cancellations_are_shown() {
    let shown = shown("cancelled-charge", "cancelled-waiter-keeps-ticket", None);
    assert_has(&shown.report, "`pay 2` drops a future");
    assert_has(&shown.report, "`pay 3` drops a future");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_short_run_keeps_its_table() {
    let shown = shown("cancelled-charge", "refund-gap", None);
    assert_has(&shown.report, "ms input effects");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_revocation_and_the_reassignment_are_shown() {
    let shown = shown("consumer-group", "pause-outlives-revocation", None);
    assert_has(&shown.report, "Assigned generation=2 offsets={1=0, 3=0}");
    assert_has(&shown.report, "Assigned generation=3 offsets={2=0}");
    assert_has(&shown.report, "paused={2}");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_leaked_count_stands_beside_the_empty_buffer() {
    let shown = shown("consumer-group", "buffer-count-leaks", CONSUMER);
    assert_has(
        &shown.report,
        "buffered=160 parts={1=Part(next=34, committed=34, pending={}",
    );
}

#[test]
#[ignore = "slow: builds a design"]
fn the_record_that_a_failure_blames_is_produced_in_its_story() {
    let shown = shown("consumer-group", "failed-commit-stalls-fetching", CONSUMER);
    assert_has(&shown.report, "call Produce key=1");
    assert_has(&shown.report, "replies Produced(p1@0/k1)");
    assert_has(&shown.report, "CommitFailed");
}

#[test]
#[ignore = "slow: builds a design"]
fn scripted_calls_are_shown() {
    let shown = shown("leader-latch", "busy-after-expiry", None);
    assert_has(&shown.report, "3089 n1 call Join");
    assert_has(&shown.report, "busy=true");
}

#[test]
#[ignore = "slow: builds a design"]
fn the_deletion_of_a_listed_znode_is_shown() {
    let shown = shown("leader-latch", "requeue-races-with-watch", LATCH);
    assert_has(&shown.report, "→ zk: Delete name=s2-0000000001");
}

#[test]
#[ignore = "slow: builds a design"]
fn attempts_that_differ_are_not_folded() {
    let shown = shown("map-reduce", "excludes-every-worker", None);
    assert_has(&shown.report, "Assign(4, Map(0))");
    assert_has(&shown.report, "Assign(7, Map(0))");
    assert_has(&shown.report, "(Map(0), w1)=4");
}

#[test]
#[ignore = "slow: builds a design"]
fn the_request_that_truncates_a_file_is_shown() {
    let shown = shown("map-reduce", "attempt-numbers-restart", MAP_REDUCE);
    assert_has(&shown.report, "Complete(8.68 s, tmp-1-1");
    assert_has(&shown.report, "Create(8.936 s, tmp-1-1)");
}

#[test]
#[ignore = "slow: builds a design"]
fn the_job_is_shown_beside_the_slowdown() {
    let shown = shown("map-reduce", "backup-needs-a-finished-peer", MAP_REDUCE);
    assert_has(&shown.report, "call SlowDown");
    assert_has(&shown.report, "call Run");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_repeated_assignment_is_shown() {
    let shown = shown("map-reduce", "worker-forgets-last-id", MAP_REDUCE);
    assert_has(&shown.report, "file=tmp-4, …))) (copy, sent at 102)");
    assert_has(&shown.report, "Create(529.885 ms, tmp-4)");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_torn_write_is_shown() {
    let shown = shown("write-ahead-log", "garbage-file-header", None);
    assert_has(&shown.report, "torn write: garbles");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_long_log_is_summed_up_by_its_first_difference() {
    let shown = shown("write-ahead-log", "reader-size-limit", None);
    assert_has(
        &shown.report,
        "Expected a log of length 362; got 262. The first difference is at index 262",
    );
}

#[test]
#[ignore = "slow: builds a design"]
fn a_missing_record_is_named_by_its_index() {
    let shown = shown("write-ahead-log", "block-trailer-off-by-one", None);
    assert_has(&shown.report, "The first difference is at index");
}

#[test]
#[ignore = "slow: builds a design"]
fn a_wrong_price_gets_a_hint_about_the_price() {
    let stub = Some("exercises/why-distribute/ask-again/src/lib.rs");
    let shown = shown("ask-again", "fixed-price", stub);
    assert_has(&shown.report, "Only the server knows the price.");
}

#[test]
#[ignore = "slow: builds a design"]
fn both_results_for_the_same_lines_are_shown() {
    let stub = Some("exercises/why-distribute/scatter-gather/src/lib.rs");
    let shown = shown("scatter-gather", "counts-twice", stub);
    assert_has(
        &shown.report,
        "→ worker-5: Count job=1 lines=10..12 ← worker-5: Counted",
    );
    assert_has(&shown.report, "→ coordinator: Counted job=1 lines=10..12");
}
