use super::*;

#[path = "../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../replication/database-replicated/src/tests/versions.rs"]
mod versions;

#[path = "tests/sharding.rs"]
mod sharding;
