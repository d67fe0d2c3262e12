//! What a failure is about: its call, and the steps and nodes that it can depend on.

use std::collections::BTreeSet;

use formats::assertion::BrokenAssertion;
use formats::selection::Blame;
use formats::trace::Trace;

use super::cause::{Cause, cause};
use super::steps::Steps;

/// Invariant: no step that this names comes after `last`.
pub struct Focus {
    /// The nodes that the failure names, or that hold a call which it names.
    pub nodes: Vec<usize>,
    /// The calls that it names.
    pub calls: BTreeSet<usize>,
    /// The step in which the promise broke. `None` if the run passes.
    pub wrong: Option<usize>,
    /// The last step that the failure can depend on. A response may be wrong only because of what
    /// happens later.
    pub last: Option<usize>,
    /// Whether the promise broke at the end of the run, rather than in a callback.
    pub has_timed_out: bool,
    /// The call that got a wrong response or none, and the step in which it arrives.
    pub failed_call: Option<usize>,
    pub failed_request: Option<usize>,
    /// If time ran out on a call: its step, and those that its messages and timers lead to.
    pub waiting: BTreeSet<usize>,
    /// The steps with the statements of a broken assertion, in order.
    pub statements: Vec<usize>,
    /// The nodes that messages connect with a call or with the failure.
    pub connected: BTreeSet<usize>,
    /// The known pattern that fits, if any.
    pub cause: Option<Cause>,
}

impl Focus {
    pub fn of(steps: &Steps<'_>, blame: Blame) -> Focus {
        let step_of = |callback: Option<usize>| steps.of_callback(callback?);
        let wrong = step_of(blame.wrong).or(steps.end());
        let has_timed_out = steps.end().is_some();

        let assertion = steps.trace.broken_assertion().into_iter();
        let statements = assertion.flat_map(BrokenAssertion::statements);
        let statements = Vec::from_iter(statements.filter_map(|made| step_of(made.callback)));
        let later = statements.iter().copied().chain(step_of(blame.last));
        let last = wrong.map(|wrong| later.fold(wrong, usize::max));

        let failed_call = failed_call(steps, &blame, wrong);
        let failed_request = failed_call.and_then(|call| steps.request(call));
        let until_wrong =
            &steps[..step_of(blame.wrong).map_or(steps.recorded().len(), |it| it + 1)];
        Focus {
            wrong,
            last,
            has_timed_out,
            failed_call,
            failed_request,
            waiting: consequences(steps, failed_request.filter(|_| has_timed_out)),
            statements,
            connected: connected_nodes(&steps.trace, &blame),
            cause: cause(&steps.trace, until_wrong, &blame),
            nodes: blame.nodes,
            calls: blame.calls,
        }
    }

    pub fn follows_failure(&self, step: usize) -> bool {
        self.last.is_some_and(|last| step > last)
    }

    /// The steps that show the failure itself. Every view has a row for them.
    pub fn evidence(&self) -> impl Iterator<Item = usize> {
        let statements = self.statements.iter().copied();
        let ends = [self.statements.last().copied(), self.wrong, self.last];
        ends.into_iter().flatten().chain(statements)
    }
}

fn failed_call(steps: &Steps<'_>, blame: &Blame, wrong: Option<usize>) -> Option<usize> {
    let trace = &steps.trace;
    if let Some(evidence) = trace.evidence() {
        return evidence.calls.first().copied();
    }
    let answered = &steps[wrong?].answered;
    let mut cited = blame.calls.iter().copied();
    cited.rfind(|call| answered.contains(call) || trace.calls[*call].answered.is_none())
}

/// A step, and those that its messages and timers lead to.
fn consequences(steps: &Steps<'_>, first: Option<usize>) -> BTreeSet<usize> {
    let mut found = BTreeSet::from_iter(first);
    for (index, step) in steps.iter().enumerate() {
        if step.source.is_some_and(|source| found.contains(&source)) {
            found.insert(index);
        }
    }
    found
}

/// If the failure cites no call, it may be about any node.
fn connected_nodes(trace: &Trace, blame: &Blame) -> BTreeSet<usize> {
    if blame.calls.is_empty() {
        return (0..trace.nodes.len()).collect();
    }

    let links = trace
        .messages
        .iter()
        .map(|sent| [(sent.from, sent.to), (sent.to, sent.from)]);
    let links = BTreeSet::from_iter(links.flatten());
    let mut waiting = Vec::from_iter(trace.calls.iter().map(|call| call.node));
    waiting.extend(&blame.nodes);

    let mut connected = BTreeSet::new();
    while let Some(node) = waiting.pop() {
        if connected.insert(node) {
            waiting.extend(links.range((node, 0)..(node + 1, 0)).map(|(_, peer)| peer));
        }
    }
    connected
}
