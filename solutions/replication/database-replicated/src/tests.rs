use super::*;

#[path = "../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "tests/replication.rs"]
mod replication;

#[path = "tests/versions.rs"]
mod versions;
