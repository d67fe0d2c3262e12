//! The facts about a failing run by which a manifest chooses its hint.
//!
//! They hold for any design, because they only compare times, nodes and whole texts. In particular,
//! a trace does not say which requests write. But if a check blames a read, the cited calls with
//! another request are the writes that it had to order.

use std::collections::BTreeSet;

use course::model::HistoryFact;
use formats::Time;
use formats::trace::{EventKind, Trace, TraceCall};

/// The facts that hold in this run.
pub(super) fn facts(trace: &Trace) -> BTreeSet<HistoryFact> {
    let blamed = BlamedCall::of(trace);
    let responded = blamed.as_ref().and_then(|blamed| blamed.call.answered);
    let failed_at = responded.unwrap_or(trace.end);

    let mut facts = vec![
        (HistoryFact::SingleCall, trace.calls.len() == 1),
        (HistoryFact::Restart, restarts_by(trace, failed_at)),
        (HistoryFact::LostWrite, loses_a_write(trace)),
        (HistoryFact::RepeatedMessage, repeats_a_message(trace)),
    ];
    if let Some(blamed) = blamed {
        facts.extend([
            (HistoryFact::IgnoredCall, blamed.is_ignored()),
            (HistoryFact::LocalAnswer, blamed.is_answered_locally()),
            (HistoryFact::ChangedAnswer, blamed.contradicts_earlier()),
            (HistoryFact::ConcurrentCalls, blamed.follows_a_race()),
        ]);
    }

    let holding = facts.into_iter().filter(|(_, holds)| *holds);
    holding.map(|(fact, _)| fact).collect()
}

fn loses_a_write(trace: &Trace) -> bool {
    let mut events = trace.events.iter();
    events.any(|event| matches!(&event.what, EventKind::Crash { lost } if !lost.is_empty()))
}

fn restarts_by(trace: &Trace, time: Time) -> bool {
    let mut events = trace.events.iter();
    events.any(|event| event.what == EventKind::Restart && event.at <= time)
}

/// A node that sends the same message again counts only if that has an effect. Otherwise, every
/// heartbeat would. A message that a new call causes is not a retry, even if it equals an old one.
fn repeats_a_message(trace: &Trace) -> bool {
    let mut received = BTreeSet::new();
    trace.events.iter().enumerate().any(|(index, event)| {
        let EventKind::Deliver { message } = event.what else {
            return false;
        };
        let sent = &trace.messages[message];
        let is_repeated = !received.insert((sent.from, sent.to, &sent.contents));
        let is_effective_retry =
            || changes_its_node(trace, index) && !stems_from_call(trace, index);
        is_repeated && (sent.copy_of.is_some() || is_effective_retry())
    })
}

/// Whether only messages, and no timer or restart, lead from a call to this event.
fn stems_from_call(trace: &Trace, mut event: usize) -> bool {
    loop {
        match trace.events[event].what {
            EventKind::Request { .. } => return true,
            EventKind::Deliver { message } => {
                let sent = &trace.messages[message];
                match sent.cause {
                    Some(cause) if cause < event && sent.copy_of.is_none() => event = cause,
                    _ => return false,
                }
            }
            _ => return false,
        }
    }
}

/// Whether the callback that begins with this event changes the node's memory or disk.
fn changes_its_node(trace: &Trace, start: usize) -> bool {
    let rest = trace.events[start + 1..].iter();
    let mut effects = rest.take_while(|event| {
        event.node == trace.events[start].node
            && !event.what.begins_callback()
            && !event.what.takes_down()
    });
    trace.events[start].state.is_some()
        || effects.any(|event| event.state.is_some() || matches!(event.what, EventKind::Write(_)))
}

/// The call that a check blames.
struct BlamedCall<'t> {
    trace: &'t Trace,
    index: usize,
    call: &'t TraceCall,
    /// The other calls that the check cites.
    cited: Vec<&'t TraceCall>,
}

impl<'t> BlamedCall<'t> {
    fn of(trace: &'t Trace) -> Option<BlamedCall<'t>> {
        let (&index, others) = trace.evidence()?.calls.split_first()?;
        Some(BlamedCall {
            trace,
            index,
            call: trace.calls.get(index)?,
            cited: Vec::from_iter(others.iter().filter_map(|other| trace.calls.get(*other))),
        })
    }

    fn position(&self, what: &EventKind) -> Option<usize> {
        let mut events = self.trace.events.iter();
        events.position(|event| event.what == *what)
    }

    fn arrival(&self) -> Option<usize> {
        self.position(&EventKind::Request { call: self.index })
    }

    fn is_ignored(&self) -> bool {
        let Some(arrival) = self.arrival() else {
            return false;
        };
        let event = &self.trace.events[arrival];
        let mut messages = self.trace.messages.iter();

        self.call.answered.is_none()
            && event.gap.is_none()
            && event.timers.is_empty()
            && !changes_its_node(self.trace, arrival)
            && !messages.any(|message| message.cause == Some(arrival))
    }

    fn is_answered_locally(&self) -> bool {
        let reply = self.position(&EventKind::Reply { call: self.index });
        let (Some(arrival), Some(reply)) = (self.arrival(), reply) else {
            return false;
        };

        let node = self.call.node;
        let events = self.trace.events.get(arrival..reply).unwrap_or_default();
        let mut at_node = events.iter().filter(|event| event.node == Some(node));
        let may_have_heard = at_node.any(|event| match event.what {
            _ if event.gap.is_some() => true,
            EventKind::Deliver { message } => self.trace.messages[message].from != node,
            _ => false,
        });
        self.trace.nodes.len() > 1 && !may_have_heard
    }

    fn contradicts_earlier(&self) -> bool {
        self.cited.iter().any(|other| {
            other.request == self.call.request
                && other.answered.is_some_and(|at| at <= self.call.called)
                && self.call.response.is_some()
                && other.response != self.call.response
        })
    }

    /// A call without a response does not count, because it overlaps every later one.
    fn follows_a_race(&self) -> bool {
        let cited = self.cited.iter();
        let others = cited.filter(|other| other.request != self.call.request);
        let periods = Vec::from_iter(others.filter_map(|call| Some(call.called..call.answered?)));

        periods.iter().enumerate().any(|(index, one)| {
            let mut earlier = periods[..index].iter();
            earlier.any(|other| one.start < other.end && other.start < one.end)
        })
    }
}

#[cfg(test)]
mod tests;
