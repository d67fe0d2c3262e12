//! How a replacement joins, in two steps. Each needs a reply from every peer.
//!
//! 1. As a *candidate*, it changes nothing until all peers reach it, and all replacements among
//!    them can rebuild together with it. Then it takes an incarnation above all that they remember,
//!    and records it in its folder. Until then, its old folder can still come back.
//! 2. It waits until all peers have recorded that folder, and so refuse the earlier ones. Only then
//!    does the node's code run.
//!
//! So every peer knows each incarnation that has ever run, and two machines cannot run as the same
//! one: a peer records only one folder for an incarnation. Another replacement remembers nothing,
//! so a majority of the nodes must have their data.

use simulator::{NodeId, Time};

use super::{History, Membership, Outcome, Peer, Phase, Reach, Rebuild, Status};
use crate::log::Reservation;

/// How many calls a lost machine is assumed to have had if no peer knows: half of what a node can
/// number.
const ASSUMED_CALLS: u32 = 214_748_364;

const NEW_CLUSTER: &str = "; for a new cluster, run `init` without that flag";

/// What a replacement takes over from its peers.
pub struct Inheritance {
    /// With the new incarnation.
    pub history: History,
    /// Where its clock starts.
    pub time: Time,
}

impl Membership {
    /// Says why a candidate cannot take an incarnation yet.
    pub(super) fn obstacle_for_candidate(&self) -> Option<String> {
        self.unfit_peer().or_else(|| {
            self.statuses()
                .find_map(|status| self.missing_contact(status))
        })
    }

    /// The peers that keep this replacement's code from running.
    pub fn awaited_peers(&self) -> Vec<NodeId> {
        let is_late = |status: &Status| match self.own.rebuild {
            Rebuild::Candidate => self.missing_contact(status).is_some(),
            _ => !status.accepts(self.own.node, self.own.process),
        };
        let awaited = self.peers.iter().filter(|(node, peer)| {
            self.why_unfit(**node, peer).is_some() || peer.status().is_some_and(is_late)
        });
        awaited.map(|(node, _)| *node).collect()
    }

    /// Ends the first step. The result must be durable before the next probe is answered.
    pub fn inherit(&mut self) -> Inheritance {
        let mut history = History::default();
        for status in self.statuses() {
            history.succeed(self.own.node, &status.history);
            if let Some(position) = status.history.position(status.revision) {
                history.see(status.node, position);
            }
        }

        self.own.history.clone_from(&history);
        self.own.rebuild = Rebuild::Running;
        let time = self.inherited_reservation().time;
        Inheritance { history, time }
    }

    /// Says why the code of a new replacement cannot run yet.
    pub fn obstacle_for_replacement(&self) -> Option<String> {
        self.unfit_peer().or_else(|| {
            let mut statuses = self.statuses();
            let late = statuses.find(|status| !status.accepts(self.own.node, self.own.process))?;
            self.missing_contact(late)
                .or_else(|| Some(format!("{} has not recorded this replacement", late.node)))
        })
    }

    /// The call numbers and times that earlier incarnations may have shown. This is final after
    /// the second step, when no peer takes their messages anymore.
    pub fn inherited_reservation(&self) -> Reservation {
        let known = self.statuses().filter_map(|status| {
            let bounds = status.history.bounds.get(&self.own.node.index())?;
            Some(bounds.continued(status.time_of_day))
        });
        let highest = known.reduce(|first, second| Reservation {
            calls: first.calls.max(second.calls),
            time: first.time.max(second.time),
        });

        // The lost machine has never run, or only under release 0.1.5, which told its peers nothing.
        highest.unwrap_or_else(|| {
            let clocks = self.statuses().map(|status| status.reserved.time);
            Reservation {
                calls: ASSUMED_CALLS,
                time: clocks.max().unwrap_or_default(),
            }
        })
    }

    fn unfit_peer(&self) -> Option<String> {
        let mut peers = self.peers.iter();
        peers.find_map(|(node, peer)| self.why_unfit(*node, peer))
    }

    fn why_unfit(&self, node: NodeId, peer: &Peer) -> Option<String> {
        const ALL: &str = "a replacement needs all other nodes";

        if let Some(conflict) = peer.conflict {
            return Some(conflict.describe(node));
        }
        if let Some(Reach::Unreachable(reason)) = peer.outcome().map(Outcome::reach) {
            return Some(format!("{ALL}, but cannot reach {node}: {reason}"));
        }

        match peer.rebuild() {
            Rebuild::Done => None,
            Rebuild::Unknown => Some(format!("{ALL}, but {node} has not started yet")),
            Rebuild::Running => {
                let reason = self.why_not_together(node)?;
                Some(format!("{node} is still rebuilding, and {reason}"))
            }
            Rebuild::Candidate => {
                let reason = self.why_not_together(node)?;
                // Where any node has had data, the operator is not starting a new cluster.
                let is_new_cluster = self
                    .statuses()
                    .all(|status| status.history.folder.is_none());
                let hint = if is_new_cluster { NEW_CLUSTER } else { "" };
                Some(format!(
                    "{node} comes from `init --replace`, too, and {reason}{hint}"
                ))
            }
            Rebuild::Unsupported => Some(format!(
                "{node} runs a program that cannot replace a node; restart it with this program"
            )),
        }
    }

    /// Says why a peer cannot rebuild at the same time as this node and the other replacements.
    fn why_not_together(&self, node: NodeId) -> Option<String> {
        let peers = self.peers.iter();
        let lost = peers.filter(|(_, peer)| peer.rebuild().is_unfinished());
        let lost = Vec::from_iter(lost.map(|(peer, _)| *peer).chain([self.own.node]));

        let mut others = lost.iter().filter(|other| **other != node);
        if let Some(other) = others.find(|other| !self.together.allows(node, **other)) {
            return Some(format!(
                "this program cannot rebuild it together with {other}"
            ));
        }
        let is_majority_intact = self.is_majority(self.addresses.len() - lost.len());
        (!is_majority_intact).then(|| "a majority of the nodes must have their data".to_owned())
    }

    /// Says why a peer's probes do not arrive at this process.
    fn missing_contact(&self, status: &Status) -> Option<String> {
        let (peer, index) = (status.node, self.own.node.index());
        let contact = status.reached.get(&index);
        if contact.is_some_and(|contact| contact.process == self.own.process) {
            // Another candidate cannot connect to anyone yet.
            let is_alone = status.phase != Phase::Confirmed && status.rebuild != Rebuild::Candidate;
            return is_alone.then(|| format!("{peer} has not been connected to a majority yet"));
        }

        let own = &self.addresses[index];
        Some(match status.addresses.get(index) {
            Some(other) if other != own => format!(
                "{peer} looks for this node at {other}; restart {peer} with the new `--peers`"
            ),
            _ => format!("{peer} does not reach this node at {own}"),
        })
    }
}
