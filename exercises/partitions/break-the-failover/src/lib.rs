//! Six plans: which faults give a failover two primaries, and when.
//!
//! Each of the five designs relies on something that is not always true. A plan that breaks the design is the shortest
//! proof of that. A plan that breaks the right design, too, proves only that nothing works without machines.

pub mod api;

#[allow(unused_imports)]
use api::{A, B, Plan, W, clock, crash, cut, cut_one_way, pause};

/// Breaks `given/by_timeout.rs` with one `cut`.
pub fn a_cut() -> Plan {
    todo!("make the timeout design hand out a ticket twice")
}

/// Breaks `given/by_alarm.rs` with one `pause`.
pub fn a_pause() -> Plan {
    todo!("make the alarm design hand out a ticket twice")
}

/// Breaks `given/by_ear.rs` with one `cut_one_way`.
pub fn an_uneven_cut() -> Plan {
    todo!("make the listening design hand out a ticket twice")
}

/// Breaks `given/by_lease.rs` with a `clock` and a `pause`.
pub fn a_wrong_clock() -> Plan {
    todo!("make the lease design hand out a ticket twice")
}

/// Breaks the fifth design, `given/by_majority.rs` with its memory in RAM, with up to three faults of any kind.
pub fn a_lost_promise() -> Plan {
    todo!("make the majority design hand out a ticket twice")
}

/// Breaks the same design with at most two faults.
pub fn with_two_faults() -> Plan {
    todo!("do the same with one fault fewer")
}
