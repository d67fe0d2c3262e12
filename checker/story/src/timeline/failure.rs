//! What a failure is about: its call, and the steps and nodes that it can depend on.

use std::collections::BTreeSet;

use super::Timeline;
use super::steps::Input;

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

    pub(super) fn find_last_ignored(&self) -> Option<usize> {
        let ignores = |index: &usize| {
            let step = &self.steps[*index];
            matches!(step.input, Input::Message(_) | Input::Call(_)) && step.is_idle()
        };
        self.needed_rows().filter(ignores).last()
    }

    pub(super) fn follows_failure(&self, step: usize) -> bool {
        self.last_relevant.is_some_and(|last| step > last)
    }

    /// The call that got a wrong response, or none in time.
    pub(super) fn find_failed_call(&self) -> Option<usize> {
        if let Some(evidence) = self.trace.evidence() {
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
}
