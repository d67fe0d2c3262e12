//! Why two nodes exchange no messages, and what to tell the operator.

use simulator::NodeId;

use crate::remedy::Remedy;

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
    OtherFolder,
    /// A replacement has taken the folder's place.
    Retired,
    /// A candidate is to replace a node that is still running.
    StillRunning,
    /// A candidate's folder is a copy, and the original has already replaced the node.
    Used,
    /// Another process is running as the same node.
    Duplicate,
    OtherCluster,
    /// The folders have gone separate ways, as those from before and after a restore do.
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

impl Conflict {
    pub fn is_retired(self) -> bool {
        self.problem == Problem::Retired
    }

    /// Says what this node has observed about itself and `peer`.
    pub fn describe(self, peer: NodeId) -> String {
        let peer = peer.to_string();
        let (node, witness) = match self.blame {
            Blame::Peer => (&*peer, "this node"),
            _ => ("this node", &*peer),
        };
        match self.problem {
            Problem::Empty => format!(
                "{node} has a folder without data, but {witness} remembers that it had data"
            ),
            Problem::EmptyAfterUpgrade => format!(
                "{node} has a folder without data, and {witness} cannot tell whether it had \
                 data under release 0.1.5"
            ),
            Problem::Older => format!(
                "{node} has an older folder than {witness} remembers, such as a backup or a copy"
            ),
            Problem::OtherFolder => format!("{node} has another folder than {witness} remembers"),
            Problem::Retired => {
                format!("{node} has a folder that {witness} knows to have been replaced")
            }
            Problem::StillRunning => {
                format!("{peer} still reaches another process that is running as this node")
            }
            Problem::Duplicate => {
                format!("{peer} reaches another process that is already running as this node")
            }
            Problem::Used => {
                format!("it is a copy of a folder that {peer} has already seen replace this node")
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
    pub fn advice(self, peer: NodeId, remedy: Remedy) -> String {
        const CHECK: &str = "Check `--data`, and start this node on the folder that it last used.";

        // Until the restored nodes have run together, their folders look like any other old copy.
        let unfinished_restore = format!(
            "If this is a backup that you mean to restore, {peer} is still on a later folder.\n\
             Stop all nodes, and give each one its folder from that backup."
        );
        let advice = match self.problem {
            Problem::Retired => &format!(
                "Keep this machine down while its replacement runs, or check `--data`. To use it\n\
                 again, stop the replacement, and run `init --replace` on an empty\n\
                 folder.\n{unfinished_restore}"
            ),
            Problem::Older | Problem::OtherFolder if remedy.allows_replacement() => {
                &format!("{CHECK}\n{}\n{unfinished_restore}", remedy.advice())
            }
            Problem::StillRunning => {
                "Check `--id`. To replace that node, stop it first, and then try again."
            }
            Problem::Duplicate => {
                "Run each node only once. To move a node, stop it before you copy its folder,\n\
                 and give all nodes the new `--peers`."
            }
            Problem::EmptyAfterUpgrade if !remedy.allows_replacement() => {
                "Check `--data`, and start this node on the folder that it last used. If it has\n\
                 never run, start it once on an empty folder with the program of 0.1.5."
            }
            Problem::Diverged => {
                "Check `--data`, and start this node on its current folder. If the others have\n\
                 been restored, that is its copy from the same backup. If this folder is right,\n\
                 stop the other nodes, and check which folders they have been started on."
            }
            Problem::OtherCluster => {
                "Check `--data`, and start this node on the folder that it last used. If this\n\
                 is that folder, check which folders the other nodes have been started on."
            }
            _ => &format!("{CHECK}\n{}", remedy.advice()),
        };
        advice.to_owned()
    }
}
