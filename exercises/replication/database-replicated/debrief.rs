//! What `cargo checker debrief` runs after a pass. None of it is graded.

use database_replicated::{Database, api};

#[path = "../../why-distribute/database/tests/costs/mod.rs"]
mod costs;

#[test]
fn costs() {
    costs::cluster(3).measure(costs::of_calls_and_failures);
}
