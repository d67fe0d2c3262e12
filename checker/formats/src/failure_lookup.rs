//! Relates the facts of a failure to the nodes, calls and events of their trace.

use crate::Time;
use crate::assertion::{BrokenAssertion, Mode};
use crate::evidence::{Evidence, FailureKind};
use crate::trace::{EventKind, PanicSite, Trace};

// A submission can forge its trace, so these return only what refers to nodes and calls that exist.
impl Trace {
    /// Returns the calls and nodes that the check blames.
    pub fn evidence(&self) -> Option<&Evidence> {
        let evidence = self.failure.evidence.as_ref()?;
        let fits = evidence.calls.iter().all(|call| *call < self.calls.len())
            && evidence.nodes.iter().all(|node| *node < self.nodes.len());
        fits.then_some(evidence)
    }

    /// Returns the first assertion that the nodes broke.
    pub fn broken_assertion(&self) -> Option<&BrokenAssertion> {
        let assertion = self.failure.assertion.as_ref()?;
        let fits = assertion
            .statements()
            .all(|statement| statement.node < self.nodes.len());
        fits.then_some(assertion)
    }

    /// Returns where a node panicked.
    pub fn panic_site(&self) -> Option<&PanicSite> {
        let site = self.failure.panic_site.as_ref()?;
        (site.node < self.nodes.len()).then_some(site)
    }
}

impl Evidence {
    /// Returns when the last of the cited calls was answered, if the failure is about a response.
    /// A check may go on after that, but no later call or fault can have caused the failure.
    #[doc(hidden)]
    pub fn complete_at(&self, trace: &Trace) -> Option<Time> {
        if !matches!(
            self.kind,
            FailureKind::WrongAnswer | FailureKind::MissedDeadline
        ) {
            return None;
        }
        let (failed, others) = self.calls.split_first()?;
        let answered = trace.calls.get(*failed)?.answered?;

        let others = others.iter().filter_map(|call| trace.calls.get(*call));
        let ends = others.map(|call| call.answered.unwrap_or(call.called));
        Some(ends.fold(answered, Time::max))
    }

    /// Returns the event that broke the promise, as an index into [`Trace::events`]. There is none if time ran out.
    pub fn event(&self, trace: &Trace) -> Option<usize> {
        trace
            .events
            .iter()
            .rposition(|event| match (self.kind, &event.what) {
                (
                    FailureKind::WrongAnswer | FailureKind::MissedDeadline,
                    EventKind::Reply { call },
                ) => self.calls.first() == Some(call),
                (FailureKind::WrongStep, _) => {
                    event.node.is_some() && Some(event.at) == trace.violation
                }
                _ => false,
            })
    }
}

impl Mode {
    /// Returns the mode that records this trace again from its plan.
    pub fn to_repeat(trace: &Trace) -> Mode {
        match trace.broken_assertion() {
            Some(assertion) if assertion.ends_run => Mode::Stop,
            Some(_) => Mode::Check,
            None => Mode::Off,
        }
    }
}
