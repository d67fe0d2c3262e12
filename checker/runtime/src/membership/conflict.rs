//! Decides whether the folders of two nodes fit together, and if not, which one is wrong.
//!
//! Within a cluster, a folder that lacks what a peer remembers is wrong. But the nodes of two
//! clusters contradict each other in both directions, and each looks wrong to the other. Then a
//! node gives way only to a majority, and never to one that has come from other addresses.

use std::time::Duration;

use simulator::NodeId;

use super::status::{Phase, Status};
use crate::members::node_ids;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Conflict {
    pub problem: Problem,
    pub blame: Blame,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Problem {
    Empty,
    /// The folder is empty, and the other node cannot know whether it always was.
    EmptyAfterUpgrade,
    Older,
    /// The node has used another folder in this cluster.
    Replaced,
    /// Another process is running as the same node.
    Duplicate,
    /// The peer has gone back to release 0.1.5, so its folder cannot be checked.
    Downgraded,
    OtherCluster,
    /// Each folder lacks something that the other remembers.
    Diverged,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Blame {
    /// This node stops.
    Own,
    /// This node does not start, but continues if it is already running.
    ProbablyOwn,
    /// This node starts only with a majority.
    Unknown,
    /// This node carries on without the peer.
    Peer,
}

/// Compares this node with a peer, which it asked when it had been up for `uptime`.
pub fn find(own: &Status, peer: &Status, uptime: Duration, node_count: usize) -> Option<Conflict> {
    let same_folders = node_ids(node_count)
        .into_iter()
        .filter_map(|node| Some(own.folder_of(node)? == peer.folder_of(node)?));
    let same_folders = Vec::from_iter(same_folders);
    let is_same_cluster = same_folders.contains(&true);

    let (problem, blame) = match (forgotten(own, peer), forgotten(peer, own)) {
        (None, None) if is_same_cluster || same_folders.is_empty() => {
            let contact = peer.contacts.get(&own.node.index())?;
            // A process that has answered since this one started is not its predecessor.
            if contact.process == own.process || contact.age >= uptime {
                return None;
            }
            match own.phase {
                Phase::Confirmed => (Problem::Duplicate, Blame::ProbablyOwn),
                _ => (Problem::Duplicate, blame_when_accused(own, peer)),
            }
        }
        (Some(problem), None) if is_same_cluster || own.is_empty() => {
            (problem, blame_when_accused(own, peer))
        }
        (None, Some(problem)) if is_same_cluster || peer.is_empty() => (problem, Blame::Peer),
        _ if is_same_cluster => (Problem::Diverged, blame_in_dispute(own, peer)),
        _ => (Problem::OtherCluster, blame_in_dispute(own, peer)),
    };
    Some(Conflict { problem, blame })
}

/// What is wrong with a node's folder, if the memory of `witness` is right.
fn forgotten(node: &Status, witness: &Status) -> Option<Problem> {
    // A running node may have synced more since it gave its status.
    let revision = match node.phase {
        Phase::Joining => node.revision,
        Phase::Running | Phase::Confirmed => u64::MAX,
    };
    let mut positions = witness.history.positions_of(node.node);
    match positions.find(|position| !node.history.includes(*position, revision)) {
        Some(_) if node.is_empty() => Some(Problem::Empty),
        Some(position) if node.history.folder == Some(position.folder) => Some(Problem::Older),
        Some(_) => Some(Problem::Replaced),
        None if node.is_empty() && witness.history.is_upgraded => Some(Problem::EmptyAfterUpgrade),
        None => None,
    }
}

/// A folder from other addresses may belong to another cluster, or to a clone of this one.
fn blame_when_accused(own: &Status, peer: &Status) -> Blame {
    if !peer.has_moved || own.has_moved {
        Blame::Own
    } else if own.is_empty() && peer.phase == Phase::Confirmed {
        // An empty folder has no addresses to compare.
        Blame::Own
    } else {
        Blame::ProbablyOwn
    }
}

fn blame_in_dispute(own: &Status, peer: &Status) -> Blame {
    let is_outvoted = peer.phase == Phase::Confirmed && own.phase != Phase::Confirmed;
    match (own.has_moved, peer.has_moved) {
        (false, true) => Blame::Peer,
        (true, false) if is_outvoted => Blame::Own,
        (true, false) => Blame::ProbablyOwn,
        // A majority that has never met this node may have started on empty folders by mistake.
        _ if is_outvoted && peer.folder_of(own.node).is_some() => Blame::Own,
        _ => Blame::Unknown,
    }
}

impl Conflict {
    /// Says what this node has observed about itself and `peer`.
    pub fn describe(self, peer: NodeId) -> String {
        let peer = peer.to_string();
        let (node, witness) = match self.blame {
            Blame::Peer => (&*peer, "this node"),
            _ => ("this node", &*peer),
        };
        match self.problem {
            Problem::Empty => format!(
                "{node} has an empty or missing folder, but {witness} remembers that it had data"
            ),
            Problem::EmptyAfterUpgrade => format!(
                "{node} has an empty or missing folder, and {witness} cannot tell whether it had \
                 data under release 0.1.5"
            ),
            Problem::Older => format!(
                "{node} has an older folder than {witness} remembers, such as a backup or a copy"
            ),
            Problem::Replaced => format!("{node} has another folder than {witness} remembers"),
            Problem::Duplicate => {
                format!("{peer} reaches another process that is already running as this node")
            }
            Problem::Downgraded => {
                format!("{peer} runs release 0.1.5, but this folder remembers a later one")
            }
            Problem::OtherCluster => format!(
                "the folders of this node and {peer} share no history, as if from different clusters"
            ),
            Problem::Diverged => format!(
                "the folders of this node and {peer} come from different copies of one cluster"
            ),
        }
    }

    /// What to do about a node that has stopped because of this.
    pub fn advice(self) -> &'static str {
        match self.problem {
            Problem::Duplicate => {
                "Run each node only once. To move a node, stop it before you copy its folder,\n\
                 and give all nodes the new `--peers`."
            }
            Problem::EmptyAfterUpgrade => {
                "Check `--data`, and start this node on the folder that it last used. If it has\n\
                 never run, start it once with the program of 0.1.5."
            }
            Problem::OtherCluster | Problem::Diverged => {
                "Check `--data`, and start this node on the folder that it last used. If this\n\
                 is that folder, check which folders the other nodes have been started on."
            }
            _ => {
                "Check `--data`, and start this node on the folder that it last used. If that\n\
                 is lost, keep this node down: it has forgotten what it promised. To restore a\n\
                 backup or start a new cluster, stop all nodes, and replace all their folders."
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use simulator::secs;

    use super::super::History;
    use super::super::status::Contact;
    use super::*;

    const PHASES: [Phase; 3] = [Phase::Joining, Phase::Running, Phase::Confirmed];

    fn empty(node: usize) -> Status {
        Status {
            node: NodeId::new(node),
            process: 0,
            phase: Phase::Joining,
            has_moved: false,
            is_available: false,
            revision: 0,
            history: History::default(),
            contacts: Default::default(),
        }
    }

    /// The same folders after a run in which these nodes have met.
    fn after_run<const N: usize>(mut nodes: [Status; N]) -> [Status; N] {
        let positions = nodes.each_mut().map(|status| {
            status
                .history
                .add_start(crate::ids::new_session(), status.revision);
            status.revision += 10;
            (
                status.node,
                status.history.position(status.revision).unwrap(),
            )
        });
        for status in &mut nodes {
            for (peer, position) in positions
                .into_iter()
                .filter(|(peer, _)| *peer != status.node)
            {
                status.history.see(peer, position);
            }
        }
        nodes
    }

    fn cluster() -> [Status; 3] {
        after_run([0, 1, 2].map(empty))
    }

    fn with(status: &Status, phase: Phase, has_moved: bool) -> Status {
        Status {
            phase,
            has_moved,
            ..status.clone()
        }
    }

    fn compare(own: &Status, peer: &Status) -> Option<(Problem, Blame)> {
        find(own, peer, secs(1), 3).map(|conflict| (conflict.problem, conflict.blame))
    }

    #[test]
    fn a_wrong_folder_stops_its_own_node_and_no_other() {
        let backup = cluster();
        let [right, other, _] = after_run(backup.clone());
        assert_eq!(compare(&right, &other), None);

        for (wrong, problem) in [
            (&empty(1), Problem::Empty),
            (&backup[1], Problem::Older),
            (&cluster()[1], Problem::OtherCluster),
            (&after_run(backup.clone())[1], Problem::Diverged),
        ] {
            let confirmed = with(&right, Phase::Confirmed, false);
            assert_eq!(compare(wrong, &confirmed), Some((problem, Blame::Own)));
            for phase in PHASES {
                let alone = with(wrong, Phase::Running, false);
                assert_ne!(
                    compare(&with(&right, phase, false), &alone).unwrap().1,
                    Blame::Own
                );
            }
            let majority = with(wrong, Phase::Confirmed, false);
            assert_ne!(compare(&confirmed, &majority).unwrap().1, Blame::Own);
        }
    }

    #[test]
    fn a_majority_that_is_new_or_from_elsewhere_stops_nobody() {
        let original = cluster();
        for (wrong, has_moved) in [
            (&after_run([1, 2].map(empty))[0], false),
            (&cluster()[1], true),
            (&after_run(original.clone())[1], true),
        ] {
            let majority = with(wrong, Phase::Confirmed, has_moved);
            assert_ne!(compare(&original[0], &majority).unwrap().1, Blame::Own);
        }
    }

    #[test]
    fn a_new_node_joins_late_unless_a_third_has_reported_its_folder() {
        let [first, mut second] = after_run([0, 1].map(empty));
        assert_eq!(compare(&empty(2), &second), None);

        let [first, third] = after_run([first, empty(2)]);
        assert!(second.history.learn(third.node, &first.history));
        assert_eq!(
            compare(&empty(2), &second),
            Some((Problem::Empty, Blame::Own))
        );
        assert_eq!(compare(&third, &second), None);
    }

    #[test]
    fn only_a_process_that_is_still_running_is_a_duplicate() {
        let [own, mut peer, _] = cluster();
        for (age, expected) in [
            (secs(2), None),
            (secs(0), Some((Problem::Duplicate, Blame::Own))),
        ] {
            peer.contacts.insert(0, Contact { process: 7, age });
            assert_eq!(compare(&own, &peer), expected);
        }
    }
}
