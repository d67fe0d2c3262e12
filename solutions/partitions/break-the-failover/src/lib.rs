//! Six plans: which faults give a failover two primaries, and when.
//!
//! Each of the five designs relies on something that is not always true. A plan that breaks the design is the shortest
//! proof of that. A plan that breaks the right design, too, proves only that nothing works without machines.
//!
//! SOLUTION: How to find a plan: ask how the primary learns that what it *believes* is wrong, and how the other machine
//! SOLUTION: learns that the primary is gone. Then find the fault that prevents the first but not the second. In four
//! SOLUTION: designs, the rule for when to stop and the rule for when to start rely on two observations in two places.
//! SOLUTION: The right design lets the same majority decide both.

#[path = "../../../../exercises/partitions/break-the-failover/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: #[allow(unused_imports)]
// STUB: use api::{A, B, Plan, W, clock, crash, cut, cut_one_way, pause};
use api::{A, B, Plan, W, clock, crash, cut, cut_one_way, pause};
// END SOLUTION

/// Breaks `given/by_timeout.rs` with one `cut`.
pub fn a_cut() -> Plan {
    // BEGIN SOLUTION make the timeout design hand out a ticket twice
    // `b` hears nothing for 300 ms and takes over. `a` hears nothing either, but has no rule for that. The client beside `a`
    // can still reach it. The partition has to last until both have handed out the same number. Leaving the witness on the
    // side of `a` would work, too: the design never asks the witness, so it cannot help.
    vec![cut(&[A], &[B, W], 320..1200)]
    // END SOLUTION
}

/// Breaks `given/by_alarm.rs` with one `pause`.
pub fn a_pause() -> Plan {
    // BEGIN SOLUTION make the alarm design hand out a ticket twice
    // The alarm that should have rung at 600 ms waits for its machine, like everything else. So does the request from
    // 450 ms, which came first: when `a` resumes, it answers the request before it hears the alarm, as if no time had
    // passed.
    vec![pause(A, 320..1200)]
    // END SOLUTION
}

/// Breaks `given/by_ear.rs` with one `cut_one_way`.
pub fn an_uneven_cut() -> Plan {
    // BEGIN SOLUTION make the listening design hand out a ticket twice
    // `a` stops when it hears from no other machine. `b` starts when no other machine hears from `a`. These are not the
    // same: here, neither of the others hears from `a`, but `a` hears from both. So cut off only messages from `a`, but
    // to both machines: if the witness hears from `a`, it says so.
    vec![cut_one_way(&[A], &[B, W], 320..1600)]
    // END SOLUTION
}

/// Breaks `given/by_lease.rs` with a `clock` and a `pause`.
pub fn a_wrong_clock() -> Plan {
    // BEGIN SOLUTION make the lease design hand out a ticket twice
    // The lease ends at a time on the witness's clock, which `a` compares with its own clock. A clock that is behind does no
    // harm while `a` keeps asking for leases. So `a` must also be unable to ask for as long as the witness waits.
    vec![clock(A, -1_000), pause(A, 320..1000)]
    // END SOLUTION
}

/// Breaks the fifth design, `given/by_majority.rs` with its memory in RAM, with up to three faults of any kind.
pub fn a_lost_promise() -> Plan {
    // BEGIN SOLUTION make the majority design hand out a ticket twice
    // `b` becomes the primary with the witness's promise, and hands out tickets. Then the witness forgets its promise. `a`
    // was paused and has heard of none of this, so it continues in its old epoch, and the witness stores tickets for it. `b`
    // could have told `a` about the new epoch, so the two are cut off from each other.
    vec![
        pause(A, 320..1000),
        cut(&[A], &[B], 320..1400),
        crash(W, 950..990),
    ]
    // END SOLUTION
}

/// Breaks the same design with at most two faults.
pub fn with_two_faults() -> Plan {
    // BEGIN SOLUTION do the same with one fault fewer
    // The pause only kept `a` from asking the witness between the witness's promise and its crash. But `a` asks only at
    // certain times: `b` last hears from it at 251 ms, takes over at 551 ms, and hands out a ticket at 577 ms. `a` asks
    // at 600 ms.
    vec![cut(&[A], &[B], 260..1400), crash(W, 580..595)]
    // END SOLUTION
}
