//! Versions decide which copy is newer.

use simulator::Disk;

use super::replication::call_id;
use super::*;

#[test]
fn a_late_copy_does_not_bring_back_a_deleted_value() {
    let entry = |counter, id, value| Entry {
        version: Version { counter, id },
        value,
    };
    let mut disk = Disk::new();

    // The counter decides, although the older write has the higher id.
    copies::save_if_newer(&mut disk, "x", &entry(2, call_id(1), None));
    copies::save_if_newer(&mut disk, "x", &entry(1, call_id(2), Some("a".into())));
    assert_eq!(copies::load(&disk, "x").value, None);
}
