//! The called node's half of Paxos. It runs one round at a time per key, for all commands that wait
//! for that key.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;
use std::ops::Range;
use std::time::Duration;

use simulator::{Context, NodeId, ms, secs};

use super::api::RequestId;
use super::placement::{majority, replicas};
use super::register::{Command, Outcome, Register};
use super::{Ballot, Database, Entry, Message, RETRY_AFTER, Start, Timer};

const MIN_BACKOFF_MS: u64 = 40;
/// Leaves time for several rounds, even on slow links.
const MAX_BACKOFF_MS: u64 = 640;
/// How long blocked commands wait before they try again.
const LOCK_WAIT_MS: Range<u64> = 100..300;
/// No call waits for a refresh, and on a slow link, its replies queue behind those of many others.
const RETRY_REFRESH_AFTER: Duration = secs(2);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Phase {
    /// A new command starts a round immediately.
    #[default]
    Idle,
    Prepare,
    Accept,
    /// Another node has a higher ballot, and gets time to finish.
    Backoff,
}

#[derive(Debug, Default)]
struct Round {
    ballot: Ballot,
    phase: Phase,
    /// The replicas that have responded in this phase.
    heard: BTreeSet<NodeId>,
    /// First the latest register that a replica has reported, and then the one that this round
    /// proposes.
    register: Register,
    /// The ballot with which that replica accepted it.
    based_on: Ballot,
    /// One for each command that was waiting when the second phase began.
    outcomes: Vec<Outcome>,
}

/// This node's unfinished work on one key.
#[derive(Debug, Default)]
struct Proposal {
    commands: Vec<Command>,
    round: Round,
    /// Whether this round began immediately after another was outbid.
    is_second_try: bool,
    backoff_ms: u64,
    /// The transaction that blocked commands in the last chosen round.
    blocked_by: Option<RequestId>,
}

#[derive(Debug, Default)]
pub struct Proposer {
    starts: Start,
    /// At least the counter of every ballot that this node has used, or lost to, since it
    /// started.
    counter: u64,
    proposals: BTreeMap<String, Proposal>,
}

impl Proposer {
    pub fn new(starts: Start) -> Proposer {
        Proposer {
            starts,
            ..Proposer::default()
        }
    }

    /// Keeps proposing a command until `on_accepted` returns its outcome.
    pub fn submit(&mut self, ctx: &mut Context<Database>, key: &str, command: Command) {
        let proposal = self.proposals.entry(key.to_owned()).or_default();
        proposal.commands.push(command);
        if proposal.round.phase == Phase::Idle {
            self.begin_round(ctx, key);
        }
    }

    /// Gives every running round a new ballot, so that no earlier reply counts anymore.
    pub fn restart_rounds(&mut self, ctx: &mut Context<Database>) {
        for key in Vec::from_iter(self.proposals.keys().cloned()) {
            if self.proposals[&key].round.is_running() {
                self.begin_round(ctx, &key);
            }
        }
    }

    fn begin_round(&mut self, ctx: &mut Context<Database>, key: &str) {
        if let Some(proposal) = self.proposals.get_mut(key) {
            self.counter += 1;
            proposal.round = Round {
                ballot: Ballot {
                    counter: self.counter,
                    node: ctx.id().index(),
                    start: self.starts,
                },
                phase: Phase::Prepare,
                ..Round::default()
            };
            proposal.send(ctx, key);
        }
    }

    pub fn on_promise(
        &mut self,
        ctx: &mut Context<Database>,
        from: NodeId,
        key: &str,
        ballot: Ballot,
        accepted: Ballot,
        register: Register,
    ) {
        let proposal = self.running(key, ballot);
        let Some(proposal) = proposal.filter(|proposal| proposal.round.phase == Phase::Prepare)
        else {
            return;
        };

        let round = &mut proposal.round;
        if accepted > round.based_on {
            (round.based_on, round.register) = (accepted, register);
        }
        round.heard.insert(from);
        if round.heard.len() < majority(ctx) {
            return;
        }

        // With releases first, the command that has waited longest gets the key, and no write
        // overtakes a blocked one.
        let is_release = |command: &Command| matches!(command, Command::Release { .. });
        proposal
            .commands
            .sort_by_key(|command| !is_release(command));
        for command in &proposal.commands {
            round.outcomes.push(round.register.apply(key, command));
        }

        // Even a read needs the second phase, because the register that it found may not be
        // chosen yet.
        round.phase = Phase::Accept;
        round.heard.clear();
        proposal.send(ctx, key);
    }

    /// Once the register is chosen, returns its entry and the outcomes of its commands.
    pub fn on_accepted(
        &mut self,
        ctx: &mut Context<Database>,
        from: NodeId,
        key: &str,
        ballot: Ballot,
    ) -> Option<(Entry, Vec<Outcome>)> {
        let proposal = self.running(key, ballot)?;
        proposal.round.heard.insert(from);
        if proposal.round.heard.len() < majority(ctx) {
            return None;
        }

        let round = mem::take(&mut proposal.round);
        proposal.is_second_try = false;
        proposal.backoff_ms = 0;
        let has_new_commands = proposal.commands.len() > round.outcomes.len();
        let outcomes = proposal.remove_finished(round.outcomes);

        if proposal.commands.is_empty() {
            self.proposals.remove(key);
            ctx.cancel_timer(Timer::Round(key.to_owned()));
        } else if has_new_commands {
            self.begin_round(ctx, key);
        } else {
            let wait = ms(ctx.random().within(LOCK_WAIT_MS));
            ctx.set_timer(wait, Timer::Round(key.to_owned()));
        }
        Some((round.register.entry, outcomes))
    }

    /// Abandons the round. Waiting for the other two replicas could take forever, because one
    /// of them may be down.
    pub fn on_outbid(
        &mut self,
        ctx: &mut Context<Database>,
        key: &str,
        ballot: Ballot,
        promised: Ballot,
    ) {
        // Skipping a number also beats the next ballot of a busy rival.
        self.counter = self.counter.max(promised.counter + 1);
        let Some(proposal) = self.running(key, ballot) else {
            return;
        };

        // A first ballot is only a guess, and the round that beat it has usually ended long
        // ago.
        if proposal.round.phase == Phase::Prepare && !proposal.is_second_try {
            proposal.is_second_try = true;
            return self.begin_round(ctx, key);
        }

        // Without random waits, two nodes could outbid each other forever.
        proposal.round.phase = Phase::Backoff;
        proposal.is_second_try = false;
        proposal.backoff_ms = (2 * proposal.backoff_ms).clamp(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
        let wait = ms(ctx.random().within(1..proposal.backoff_ms));
        ctx.set_timer(wait, Timer::Round(key.to_owned()));
    }

    pub fn on_timer(&mut self, ctx: &mut Context<Database>, key: &str) {
        match self.proposals.get(key) {
            Some(proposal) if proposal.round.is_running() => proposal.send(ctx, key),
            _ => self.begin_round(ctx, key),
        }
    }

    /// Returns the proposal that a reply belongs to, unless its round has ended.
    fn running(&mut self, key: &str, ballot: Ballot) -> Option<&mut Proposal> {
        let proposal = self.proposals.get_mut(key);
        proposal.filter(|proposal| proposal.round.ballot == ballot && proposal.round.is_running())
    }
}

impl Proposal {
    fn send(&self, ctx: &mut Context<Database>, key: &str) {
        self.round.send(ctx, key);
        let timeout = match self.commands[..] {
            [Command::Refresh] => RETRY_REFRESH_AFTER,
            _ => RETRY_AFTER,
        };
        ctx.set_timer(timeout, Timer::Round(key.to_owned()));
    }

    /// Keeps the blocked commands and the new ones, and returns the outcomes that the node must
    /// act on.
    fn remove_finished(&mut self, outcomes: Vec<Outcome>) -> Vec<Outcome> {
        let earlier_holder = self.blocked_by.take();
        let new_commands = self.commands.split_off(outcomes.len());
        let mut reported = Vec::new();

        for (command, outcome) in mem::take(&mut self.commands).into_iter().zip(outcomes) {
            if let Outcome::Blocked(holder) = &outcome {
                self.commands.push(command);
                self.blocked_by = Some(holder.id);

                // Most holders finish by themselves, and helping them would only compete with
                // their rounds.
                if self.blocked_by != earlier_holder {
                    continue;
                }
            }
            reported.push(outcome);
        }

        self.commands.extend(new_commands);
        reported
    }
}

impl Round {
    fn is_running(&self) -> bool {
        matches!(self.phase, Phase::Prepare | Phase::Accept)
    }

    /// Sends this phase's message to the replicas that have not responded, which can include
    /// this node.
    fn send(&self, ctx: &mut Context<Database>, key: &str) {
        for replica in replicas(ctx, key) {
            if self.heard.contains(&replica) {
                continue;
            }
            let message = if self.phase == Phase::Prepare {
                Message::Prepare {
                    key: key.to_owned(),
                    ballot: self.ballot,
                }
            } else {
                Message::Accept {
                    key: key.to_owned(),
                    ballot: self.ballot,
                    register: self.register.clone(),
                }
            };
            ctx.send(replica, message);
        }
    }
}
