use super::*;

#[path = "../../../why-distribute/database/src/tests.rs"]
mod basics;

#[path = "../../../replication/database-replicated/src/tests/replication.rs"]
mod replication;

#[path = "../../../replication/database-replicated/src/tests/versions.rs"]
mod versions;

#[path = "../../../partitions/database-sharded/src/tests/sharding.rs"]
mod sharding;

#[path = "../../../cap/database-stale-reads/src/tests/stale_reads.rs"]
mod stale_reads;

#[path = "tests/tokens.rs"]
mod tokens;
