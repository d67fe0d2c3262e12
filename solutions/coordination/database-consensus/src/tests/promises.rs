//! An acceptor rejects lower ballots.

use simulator::Disk;

use super::*;

#[test]
fn an_acceptor_keeps_its_promise() {
    let ballot = |counter, node| Ballot {
        counter,
        node,
        start: 1_u32.into(),
    };
    let mut disk = Disk::new();
    acceptor::prepare(&mut disk, "x".into(), ballot(2, 0));

    let reply = acceptor::accept(&mut disk, "x".into(), ballot(1, 2), Register::default());
    assert!(matches!(reply, Message::Outbid { promised, .. } if promised == ballot(2, 0)));
}
