//! What a failure is about: its call, its nodes, and the state that they wait in.

use std::collections::BTreeSet;

use formats::evidence::Evidence;
use formats::label::Value;

use super::Timeline;
use super::cells::short_ids;
use super::changes::{elide, fields, plain};
use super::row::named;
use super::steps::{Input, timers};

/// The state of this many nodes is shown.
const NODES: usize = 5;
/// The characters of the first node's state, and of each other's.
const FIRST_STATE: usize = 450;
const OTHER_STATE: usize = 260;

impl Timeline<'_> {
    /// Whether the promise broke at the end of the run, rather than in a callback.
    pub fn has_timed_out(&self) -> bool {
        self.wrong == Some(self.recorded)
    }

    /// A response may be wrong only because of what a concurrent call returns later.
    pub(super) fn find_last_relevant(&self) -> Option<usize> {
        let is_cited = |call: &usize| self.blame.calls.contains(call);
        let last_cited = self
            .steps
            .iter()
            .rposition(|step| step.answered.iter().any(is_cited));
        let others = self.assertion_steps().into_iter().chain(last_cited);
        Some(others.fold(self.wrong?, usize::max))
    }

    pub(super) fn follows_failure(&self, step: usize) -> bool {
        self.last_relevant.is_some_and(|last| step > last)
    }

    /// The call that got a wrong response, or none in time.
    pub(super) fn find_failed_call(&self) -> Option<usize> {
        if let Some(evidence) = Evidence::of(&self.trace) {
            return evidence.calls.first().copied();
        }
        let answered = &self.steps[self.wrong?].answered;
        let mut cited = self.blame.calls.iter().copied();
        cited.rfind(|call| answered.contains(call) || self.trace.calls[*call].answered.is_none())
    }

    /// The step in which that call arrives.
    pub(super) fn failed_request(&self) -> Option<usize> {
        let input = Input::Call(self.failed_call?);
        self.steps.iter().position(|step| step.input == input)
    }

    /// If time ran out on a call: its step, and those that its messages and timers lead to.
    pub(super) fn steps_of_waiting_call(&self) -> BTreeSet<usize> {
        let mut found = BTreeSet::from_iter(self.failed_request().filter(|_| self.has_timed_out()));
        for (index, step) in self.steps.iter().enumerate() {
            if step.source.is_some_and(|source| found.contains(&source)) {
                found.insert(index);
            }
        }
        found
    }

    /// The nodes that get a call or that the failure names, and all that messages connect them
    /// with. If the failure cites no call, it may be about any node.
    pub(super) fn connected_nodes(&self) -> BTreeSet<usize> {
        let trace = &self.trace;
        if self.blame.calls.is_empty() {
            return (0..trace.nodes.len()).collect();
        }

        let links = trace
            .messages
            .iter()
            .map(|sent| [(sent.from, sent.to), (sent.to, sent.from)]);
        let links = BTreeSet::from_iter(links.flatten());
        let mut waiting = Vec::from_iter(trace.calls.iter().map(|call| call.node));
        waiting.extend(&self.blame.nodes);

        let mut connected = BTreeSet::new();
        while let Some(node) = waiting.pop() {
            if connected.insert(node) {
                waiting.extend(links.range((node, 0)..(node + 1, 0)).map(|(_, peer)| peer));
            }
        }
        connected
    }

    /// The names and the last states of some nodes: those that the failure names, those that an
    /// unanswered call has reached, and otherwise any.
    pub fn states(&self) -> Vec<(String, String)> {
        let reached = self.steps_of_waiting_call().into_iter().rev();
        let mut nodes = self.blame.nodes.clone();
        nodes.extend(reached.filter_map(|step| self.steps[step].node));
        if nodes.is_empty() {
            nodes.extend(0..self.trace.nodes.len());
        }
        let mut seen = BTreeSet::new();
        nodes.retain(|node| seen.insert(*node));

        let states = nodes.iter().enumerate().filter_map(|(place, node)| {
            let room = if place == 0 { FIRST_STATE } else { OTHER_STATE };
            let name = named(&self.trace, &self.trace.nodes[*node]);
            Some((name, self.last_state(*node, room)?))
        });
        states.take(NODES).collect()
    }

    /// The fields and running timers of a node. Long values lose their middle to fit into `room`.
    fn last_state(&self, node: usize, room: usize) -> Option<String> {
        let end = self.wrong.map_or(usize::MAX, |wrong| wrong + 1);
        let steps = &self.steps[..end.min(self.recorded)];
        let last = steps
            .iter()
            .rposition(|step| step.node == Some(node) && !step.state.is_empty())?;
        if let Input::Crash(_) = steps[last].input {
            return Some("is down".to_owned());
        }
        if !steps[last].is_whole {
            return None;
        }

        let fields = leaves(&steps[last].state);
        let within = |longest: usize| {
            let fields = fields
                .iter()
                .map(|(name, value)| format!("{name}={}", elide(value, longest)));
            Vec::from_iter(fields).join(" ")
        };
        let lengths = [room, room * 2 / 3, room / 2, room / 3, room / 5];
        let fitting = lengths
            .into_iter()
            .map(within)
            .find(|text| text.len() <= room);
        let mut state = fitting.unwrap_or_else(|| elide(&within(room / 10), 2 * room));

        match timers(steps, node).map(Vec::from_iter) {
            Some(running) if running.is_empty() => state += "; no timer is running",
            Some(running) => {
                state += &format!("; timers: {}", elide(&running.join(", "), room / 4))
            }
            None => {}
        }
        Some(short_ids(&named(&self.trace, &state)))
    }
}

/// The fields of a state, with those of long nested structs in place of the structs. Otherwise, a
/// node that keeps everything in one field would lose its short values with the middle of that.
fn leaves(state: &str) -> Vec<(String, String)> {
    const DEEPEST: usize = 3;
    let mut all = fields(state);
    for _ in 0..DEEPEST {
        let nested = all
            .into_iter()
            .flat_map(|(name, value)| match fields(value) {
                inner if inner.len() > 1 && value.len() > OTHER_STATE => inner,
                _ => vec![(name, value)],
            });
        all = nested.collect();
    }

    let leaves = all.into_iter().map(|(name, value)| {
        let value = plain(&Value::of(value).detailed(&name));
        (
            if name.is_empty() {
                "state".to_owned()
            } else {
                name
            },
            value,
        )
    });
    leaves.collect()
}
