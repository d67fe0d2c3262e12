//! What an operator can do about a rebuild that is held up.

use simulator::NodeId;

use crate::membership::{Reach, Rebuild, Together};
use crate::net::Health;

/// In a smaller cluster, every node has every key.
const FEWEST_NODES_TO_SHARD: usize = 4;

/// Returns advice for the node `own`, whose rebuild, if it has one, waits for these peers.
pub fn advise(
    own: NodeId,
    health: &Health,
    waits_for: &[NodeId],
    together: Together,
) -> Option<String> {
    let peers = health.peers.iter();
    let states = peers.map(|(node, peer)| (*node, peer.rebuild));
    let states = Vec::from_iter(states.chain([(own, health.rebuild)]));
    let nodes_in = |wanted: fn(Rebuild) -> bool| {
        let nodes = states.iter().filter(|(_, state)| wanted(*state));
        let mut nodes = Vec::from_iter(nodes.map(|(node, _)| *node));
        nodes.sort();
        nodes
    };

    let lost = nodes_in(Rebuild::is_unfinished);
    if let Some(pair) = together.clash(&lost) {
        let candidates = nodes_in(|state| state == Rebuild::Candidate);
        return Some(for_two_losses(pair, &candidates, together));
    }

    let is_missing = |peer: &&NodeId| {
        let reach = &health.peers[peer].reach;
        matches!(reach, Reach::Unreachable(_) | Reach::Refused(_))
    };
    let missing = *waits_for.iter().find(is_missing)?;
    let if_lost = if lost.iter().all(|node| together.allows(*node, missing)) {
        "replace it as well".to_owned()
    } else {
        last_resort(together).to_owned()
    };
    Some(format!(
        "Bring {missing} back on the folder that it last used. If that is lost, {if_lost}."
    ))
}

/// Only a candidate's old folder can come back, because the peers have not retired it yet.
fn for_two_losses(
    (first, second): (NodeId, NodeId),
    candidates: &[NodeId],
    together: Together,
) -> String {
    let problem = format!("This program cannot rebuild {first} and {second} together");
    let last_resort = last_resort(together);

    let (waiting, rebuilding) = match [first, second].map(|node| candidates.contains(&node)) {
        [true, false] => (first, second),
        [false, true] => (second, first),
        [true, true] => {
            return format!(
                "{problem}, so neither can start. Bring one of them back on the folder that it \
                 last used. If both are lost, {last_resort}."
            );
        }
        [false, false] => return format!("{problem}. If they do not finish, {last_resort}."),
    };
    format!(
        "{problem}, so {waiting} waits. If the rebuild of {rebuilding} needs {waiting}, it can \
         never finish. In that case, bring {waiting} back on the folder that it last used. If \
         that is lost, {last_resort}."
    )
}

fn last_resort(together: Together) -> &'static str {
    if together.nodes >= FEWEST_NODES_TO_SHARD && !together.allows_any() {
        "restore a backup, unless the lost nodes share no key: then add \
         `can_rebuild_together` to your code, and replace both"
    } else {
        "restore a backup"
    }
}
