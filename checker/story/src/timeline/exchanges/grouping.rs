//! Puts every step into an exchange.
//!
//! A callback joins the exchange that sent its message, unless it does more than reply, or would
//! then stand before something that its node did earlier. Any other step begins an exchange.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::TraceMessage;

use super::super::narrator::Narrator;
use super::super::steps::{Input, Step};
use super::names::{have_implied_wrappers, names};

/// If more messages than this have the same delay, the network is slow, and none of them is late,
const SLOW_MESSAGES: usize = 24;
/// unless that delay is more than this many microseconds.
const SLOW_DELAY: u64 = 100_000;

/// The steps of a run, by exchange.
pub struct Grouping {
    /// The steps of each exchange.
    pub exchanges: Vec<Vec<usize>>,
    /// The exchange of each step.
    pub exchange_of: Vec<usize>,
    /// For each message, the step that handles it.
    pub handler: Vec<Option<usize>>,
    /// For each message, whether it goes back to the sender of one that is not itself a reply.
    pub is_reply: Vec<bool>,
    /// For each message, whether it has a delay that sets it apart from the others.
    pub is_late: Vec<bool>,
    /// For each message, the word by which a row refers to it.
    pub names: Vec<String>,
    /// For each message, whether its name also tells which variant wraps it.
    pub omits_wrapper: Vec<bool>,
    /// The steps whose messages are late, duplicated, or overtaken by a later exchange.
    pub out_of_order: BTreeSet<usize>,
    /// The steps whose effects are shown in full: the evidence of the failure, and `last_of_call`.
    pub evidence: BTreeSet<usize>,
    /// The last step that follows from an unanswered call.
    pub last_of_call: Option<usize>,
    /// The steps whose writes a crash interrupts or loses.
    pub lost_writes: BTreeSet<usize>,
}

/// The latest exchanges in which a node took part.
#[derive(Clone, Copy, Default)]
struct Latest {
    step: usize,
    change: usize,
    fault: usize,
}

impl Grouping {
    pub fn of(narrator: Narrator<'_>) -> Grouping {
        let trace = &narrator.steps.trace;
        let mut evidence = BTreeSet::from_iter(narrator.focus.evidence());
        let last_of_call = narrator.focus.waiting.last().copied();
        evidence.extend(last_of_call);
        let mut grouping = Grouping {
            exchanges: Vec::new(),
            exchange_of: Vec::new(),
            handler: vec![None; trace.messages.len()],
            is_reply: vec![false; trace.messages.len()],
            is_late: are_late(&trace.messages),
            names: Vec::new(),
            omits_wrapper: Vec::new(),
            out_of_order: BTreeSet::new(),
            evidence,
            last_of_call,
            lost_writes: lost_writes(narrator.steps, trace.nodes.len()),
        };

        let mut nodes = vec![Latest::default(); trace.nodes.len()];
        for (index, step) in narrator.steps.iter().enumerate() {
            grouping.link_messages(narrator, index);
            let joined = step
                .node
                .and_then(|node| grouping.exchange_to_join(narrator, index, nodes[node]));
            let exchange = joined.unwrap_or_else(|| {
                grouping.exchanges.push(Vec::new());
                grouping.exchanges.len() - 1
            });
            grouping.exchanges[exchange].push(index);
            grouping.exchange_of.push(exchange);

            if let Some(node) = step.node.filter(|_| !step.is_idle_timer()) {
                let latest = &mut nodes[node];
                latest.step = latest.step.max(exchange);
                if step.has_changed() || step.follows_gap {
                    latest.change = exchange;
                }
                if step.is_fault() {
                    latest.fault = exchange;
                }
            }
        }

        grouping.names = names(&trace.messages, &grouping.is_reply);
        grouping.omits_wrapper = have_implied_wrappers(&trace.messages, &grouping.names);
        grouping
    }

    fn link_messages(&mut self, narrator: Narrator<'_>, index: usize) {
        let (step, messages) = (&narrator.steps[index], &narrator.steps.trace.messages);
        let Input::Message(received) = step.input else {
            return;
        };
        self.handler[received] = Some(index);

        let original = messages[received].copy_of.unwrap_or(received);
        let goes_back = |sent: &usize| messages[*sent].to == messages[received].from;
        let are_replies = !self.is_reply[original] && step.sent.iter().all(goes_back);
        for sent in &step.sent {
            self.is_reply[*sent] = are_replies;
        }
    }

    fn exchange_to_join(
        &mut self,
        narrator: Narrator<'_>,
        index: usize,
        latest: Latest,
    ) -> Option<usize> {
        let step = &narrator.steps[index];
        let Input::Message(received) = step.input else {
            return None;
        };
        let message = &narrator.steps.trace.messages[received];
        let sender = self.exchange_of[narrator.steps.sender(index)?];
        if self.is_late[received] || message.copy_of.is_some() || latest.fault > sender {
            self.out_of_order.insert(index);
            return None;
        }

        let only_replies = step.sent.iter().all(|sent| self.is_reply[*sent])
            && step.answered.is_empty()
            && step.notes.is_empty();
        let needs_row = self.evidence.contains(&index)
            || self.lost_writes.contains(&index)
            || step.follows_gap
            || narrator.focus.follows_failure(index);
        if !only_replies || needs_row {
            return None;
        }

        // Nothing is displayed for such a step, so it can stay in the order of its node.
        if step.sent.is_empty() && (self.is_reply[received] || !step.has_changed()) {
            return Some(sender.max(latest.step));
        }

        // Two steps of a node can trade places only if neither changes it.
        let earliest = if step.has_changed() {
            latest.step
        } else {
            latest.change
        };
        if earliest > sender {
            self.out_of_order.insert(index);
            return None;
        }
        Some(sender)
    }

    /// The step that begins an exchange.
    pub fn first(&self, exchange: usize) -> usize {
        self.exchanges[exchange][0]
    }

    /// The exchange that sent the message with which this one begins.
    pub fn cause(&self, narrator: Narrator<'_>, exchange: usize) -> Option<usize> {
        Some(self.exchange_of[narrator.steps.sender(self.first(exchange))?])
    }
}

fn are_late(messages: &[TraceMessage]) -> Vec<bool> {
    let mut delays: BTreeMap<u64, usize> = BTreeMap::new();
    for delay in messages.iter().filter_map(|message| message.delayed) {
        *delays.entry(delay).or_default() += 1;
    }

    let is_late = |message: &TraceMessage| {
        let stands_out = |delay: u64| delays[&delay] <= SLOW_MESSAGES || delay > SLOW_DELAY;
        let delay = message.delayed;
        delay.is_some_and(|delay| message.copy_of.is_some() || stands_out(delay))
    };
    messages.iter().map(is_late).collect()
}

fn lost_writes(steps: &[Step], nodes: usize) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    let mut unsynced: Vec<Vec<usize>> = vec![Vec::new(); nodes];
    for (index, step) in steps.iter().enumerate() {
        let Some(node) = step.node else { continue };
        if let Input::Crash(lost) = &step.input {
            let lost = BTreeSet::from_iter(lost);
            let is_hit = |writer: &usize| {
                step.broken_assumption.is_some()
                    || steps[*writer].unsynced.iter().any(|key| lost.contains(key))
            };
            found.extend(unsynced[node].drain(..).filter(is_hit));
        }

        if !step.synced.is_empty() {
            unsynced[node].clear();
        }
        if !step.unsynced.is_empty() {
            unsynced[node].push(index);
        }
        if step.is_interrupted {
            found.insert(index);
        }
    }
    found
}
