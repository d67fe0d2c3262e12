//! A test to copy. Your own tests are never graded.
//!
//! ```console
//! $ cargo test -p database --test script
//! $ cargo checker replay --scenario my_write
//! $ cargo checker play --scenario my_write
//! ```

use database::Database;
use database::api::{Request, Response};
use simulator::{NodeId, scenario, secs};

#[test]
fn my_write_survives_a_crash() {
    let cluster = scenario(|_| Database::default()).nodes(3);
    cluster.fail_on_assertions().check(|sim| {
        let [n0, n1] = [0, 1].map(NodeId::new);
        let put = sim.ask(n1, Request::Put("x".into(), "1".into()), secs(10));
        assert_eq!(put, Ok(Response::Done));

        // Also try `sim.isolate(n0)` and `sim.heal()`.
        sim.crash(n0);
        sim.restart(n0);

        let get = sim.ask(n0, Request::Get("x".into()), secs(10));
        assert_eq!(get, Ok(Response::Value(Some("1".into()))));
    });
}
