//! Relates the facts of a failure to the nodes, calls and events of their trace.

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
