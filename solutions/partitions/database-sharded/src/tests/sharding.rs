//! Each node stores only some of the keys.

use simulator::secs;

use super::basics::{N0, ask, put, simulate};

#[test]
fn only_three_of_nine_nodes_store_a_value() {
    simulate(9, |sim| {
        let size = 10_000;
        ask(sim, N0, put(&"a".repeat(size)));
        sim.run_for(secs(2));

        let mut holders = sim.nodes();
        holders.retain(|node| sim.disk_usage(*node).iter().any(|(_, bytes)| *bytes > size));
        assert_eq!(holders.len(), 3);
    });
}
