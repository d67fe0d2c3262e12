//! A folder from before a restore. The runtime's model tries many more histories and orders.

use super::cluster::{ALL, Cluster};
use super::replacement::{PROBE, finish_rebuild};

/// A stopped cluster whose backup has been restored after these machines were replaced.
fn restored_after_replacing(replaced: &[u16]) -> Cluster {
    let mut cluster = Cluster::running(&PROBE);
    cluster.back_up("backup");
    cluster.start(ALL);
    cluster.settle();
    for &id in replaced {
        cluster.replace(id);
        finish_rebuild(&mut cluster, id);
    }

    cluster.back_up("abandoned");
    cluster.restore("backup");
    cluster
}

#[test]
fn a_folder_from_before_a_restore_stops_only_its_own_node() {
    for replaced in [&[2][..], &[0], ALL] {
        let mut cluster = restored_after_replacing(replaced);
        let wrong = cluster.saved("abandoned", 2);
        cluster.start(ALL);
        cluster.settle();

        cluster.kill(&[2]);
        cluster.refuses(2, &wrong, "its copy from the same backup");

        cluster.kill(ALL);
        let mut first = cluster.spawn(2, &wrong);
        first.expect("listens on");
        first.expect("answers only stale reads");
        cluster.start(&[0]);
        cluster.node(0).expect("refuses n2");
        cluster.start(&[1]);
        first.expect_refusal("different copies");

        cluster.start(ALL);
        cluster.settle();
        cluster.assert_none_has_stopped();
    }
}

#[test]
fn a_node_that_was_left_out_of_a_restore_stops_beside_the_restored_majority() {
    let mut cluster = restored_after_replacing(&[]);
    cluster.start(&[0, 1]);
    cluster.node(0).expect("connected to n1");
    cluster.node(1).expect("connected to n0");

    let wrong = cluster.saved("abandoned", 2);
    cluster.refuses(2, &wrong, "its copy from the same backup");
    cluster.start(ALL);
    cluster.settle();
    cluster.assert_none_has_stopped();
}

#[test]
fn a_restored_node_that_first_meets_a_later_folder_says_how_to_finish_the_restore() {
    let mut cluster = restored_after_replacing(&[0]);
    let mut left_out = cluster.spawn(2, &cluster.saved("abandoned", 2));
    left_out.expect("listens on");
    for id in [0, 1] {
        cluster.refuses(id, &cluster.data(id), "n2 is still on a later folder");
    }

    drop(left_out);
    cluster.start(ALL);
    cluster.settle();
}
