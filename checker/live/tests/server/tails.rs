//! What a power failure can leave behind the last record of a log.

use std::fs;
use std::os::unix::fs::FileExt;

use simulator::Random;

use super::PROGRAM;
use super::cluster::Cluster;

fn records(cluster: &Cluster) -> String {
    let text = fs::read_to_string(cluster.data(0).join("n0.disk")).unwrap();
    text.trim_end_matches('\0').to_owned()
}

fn overwrite(cluster: &Cluster, offset: usize, bytes: &[u8]) {
    let mut options = fs::File::options();
    let file = options.write(true).open(cluster.data(0).join("n0.disk"));
    file.unwrap().write_all_at(bytes, offset as u64).unwrap();
}

#[test]
fn garbage_and_an_older_record_are_dropped_but_a_changed_synced_one_stops_the_node() {
    let mut cluster = Cluster::running_with(&PROGRAM, 1);
    cluster.ask(0, "SET color red");
    let older = records(&cluster).split_once('\n').unwrap().1.to_owned();
    let mut random = Random::from_seed(1);
    let garbage = Vec::from_iter((0..4_096).map(|_| 1 + random.below(255) as u8));

    for tail in [older.into_bytes(), garbage] {
        cluster.ask(0, "SET color green");
        cluster.kill(&[0]);
        overwrite(&cluster, records(&cluster).len(), &tail);

        cluster.start(&[0]);
        assert_eq!(cluster.ask(0, "GET color"), "green");
        let report = format!("at the end of its disk: {} bytes", tail.len());
        assert!(cluster.node(0).has_printed(&report));
    }

    cluster.ask(0, "SET color blue");
    cluster.kill(&[0]);
    overwrite(&cluster, records(&cluster).rfind("blue").unwrap(), b"BLUE");
    cluster.refuses(0, &cluster.data(0), "is damaged");
}
