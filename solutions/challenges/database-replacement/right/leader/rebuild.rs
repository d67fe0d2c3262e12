//! How a replacement rejoins its group.
//!
//! The lost machine may have voted and accepted entries, and its messages may still arrive. But it
//! can only have helped in terms that one of its peers has reached. So the replacement asks all of
//! them, and moves on to a higher term. A leader of that term or a later one is elected without
//! either machine, and has never counted the lost one. Once the replacement has a committed entry
//! of such a leader, it also has every entry that was committed before.

use std::collections::BTreeMap;

use simulator::{Context, NodeId};

use super::raft::{Raft, Role, Rpc};
use super::{Command, Database, Message, RETRY_AFTER, Start, Timer};

#[derive(Debug, Default)]
pub enum Rebuild {
    /// Ignores Raft until all peers have reported their terms. `start` rules out responses to an
    /// earlier start or machine.
    Asking {
        start: Start,
        terms: BTreeMap<NodeId, u64>,
    },
    /// Follows without voting, until it has a committed entry of at least this term.
    Learning { term: u64 },
    #[default]
    Done,
}

impl Rebuild {
    /// Begins a rebuild, unless this is an original machine or has finished one. A crash during a
    /// rebuild starts it over, with the entries that are on the disk.
    pub fn start(&mut self, ctx: &mut Context<Database>, raft: &Raft, start: Start) {
        if ctx.incarnation() > 0 && ctx.disk().read("rebuilt") != Some(true) {
            let terms = BTreeMap::new();
            *self = Rebuild::Asking { start, terms };
            self.ask_peers(ctx, raft);
        }
    }

    pub fn is_done(&self) -> bool {
        matches!(self, Rebuild::Done)
    }

    /// Whether Raft may handle this message.
    pub fn allows(&self, rpc: &Rpc) -> bool {
        match self {
            Rebuild::Asking { .. } => false,
            Rebuild::Learning { .. } => !matches!(rpc, Rpc::RequestVote { .. }),
            Rebuild::Done => true,
        }
    }

    /// Handles `Timer::Rebuild`: asks for what the current phase is waiting for.
    pub fn ask_peers(&self, ctx: &mut Context<Database>, raft: &Raft) {
        let message = match *self {
            Rebuild::Asking { start, .. } => Message::AskTerm { start },
            Rebuild::Learning { term } => Message::Rejoin { term },
            Rebuild::Done => return,
        };

        for peer in raft.peers() {
            ctx.send(*peer, message.clone());
        }
        ctx.set_timer(RETRY_AFTER, Timer::Rebuild);
    }

    /// Handles `Message::Term`.
    pub fn on_term(
        &mut self,
        ctx: &mut Context<Database>,
        raft: &mut Raft,
        peer: NodeId,
        asked_in: Start,
        term: u64,
    ) {
        let Rebuild::Asking { start, terms } = self else {
            return;
        };
        if asked_in != *start {
            return;
        }

        terms.insert(peer, term);
        if terms.len() == raft.peers().len() {
            let highest = terms.values().copied().fold(raft.term(), u64::max);
            let term = highest + 1;
            raft.enter_term(ctx, term);
            *self = Rebuild::Learning { term };
            self.ask_peers(ctx, raft);
        }
    }

    pub fn finish_if_due(&mut self, ctx: &mut Context<Database>, raft: &mut Raft) {
        if let Rebuild::Learning { term } = *self
            && raft.committed_term() >= term
        {
            // One sync covers both writes. After a crash, this node may serve stale reads alone.
            ctx.disk().write("rebuilt", &true);
            raft.save_committed(ctx);
            *self = Rebuild::Done;
        }
    }
}

/// What a rebuild needs from Raft.
impl Raft {
    pub fn term(&self) -> u64 {
        self.term
    }

    pub fn peers(&self) -> &[NodeId] {
        &self.peers
    }

    /// The term of the last entry that is known to be committed.
    fn committed_term(&self) -> u64 {
        self.log.end_at(self.committed).term
    }

    /// Moves on to a higher term, and so ignores the leaders of all earlier ones.
    fn enter_term(&mut self, ctx: &mut Context<Database>, term: u64) {
        self.role = Role::Follower;
        self.save_term(ctx, term, None);
    }

    /// Handles `Message::Rejoin`: a replacement waits for an entry of at least this term.
    pub fn on_rejoin(&mut self, ctx: &mut Context<Database>, term: u64) {
        if !self.is_leader() {
            return;
        }

        if self.term < term {
            // This node has the best log, so it wins in one round trip. A pre-vote would have to
            // wait for the others to time out. As a new leader, it also forgets the lost machine's
            // progress.
            self.enter_term(ctx, term);
            self.campaign(ctx);
        } else if self.log.end_at(self.log.len()).term < self.term {
            self.propose(ctx, Command::Noop);
        }
    }
}
