//! Runs of two nodes that a test writes step by step.

use formats::Time;
use formats::evidence::{Evidence, FailureKind};
use formats::label::label;
use formats::trace::{
    Client, EventKind, Fate, TRACE_FORMAT, Trace, TraceCall, TraceEvent, TraceMessage,
};

/// Each callback takes place a millisecond after the one before it.
pub struct Script {
    pub trace: Trace,
    /// The event that begins the latest callback.
    callback: usize,
}

impl Script {
    pub fn new(state: &str) -> Script {
        let trace = Trace {
            format: TRACE_FORMAT,
            nodes: vec!["n0".to_owned(), "n1".to_owned()],
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            failure: Default::default(),
            end: Time::ZERO,
            chart: None,
        };
        let mut script = Script { trace, callback: 0 };
        for node in 0..2 {
            script.begin(node, EventKind::Start).state(state);
        }
        script
    }

    fn begin(&mut self, node: usize, input: EventKind) -> &mut Script {
        self.trace.end = Time::from_micros(self.trace.end.as_micros() + 1_000);
        self.callback = self.trace.events.len();
        let event = TraceEvent::new(self.trace.end, Some(node), input);
        self.trace.events.push(event);
        self
    }

    fn node(&self) -> usize {
        self.trace.events[self.callback].node.unwrap()
    }

    /// Adds an event to the latest callback.
    pub fn event(&mut self, kind: EventKind) -> &mut Script {
        let event = TraceEvent::new(self.trace.end, Some(self.node()), kind);
        self.trace.events.push(event);
        self
    }

    pub fn state(&mut self, state: &str) -> &mut Script {
        self.trace.events[self.callback].state = Some(state.to_owned());
        self
    }

    pub fn timer(&mut self, node: usize, timer: &str) -> &mut Script {
        self.begin(
            node,
            EventKind::Timer {
                timer: timer.to_owned(),
            },
        )
    }

    pub fn call(&mut self, node: usize, request: &str) -> &mut Script {
        let call = self.trace.calls.len();
        self.begin(node, EventKind::Request { call });
        self.trace.calls.push(TraceCall {
            client: Client::Check(call),
            node,
            called: self.trace.end,
            answered: None,
            request: request.to_owned(),
            response: None,
        });
        self
    }

    /// Answers the latest call.
    pub fn reply(&mut self, response: &str) -> &mut Script {
        let call = self.trace.calls.len() - 1;
        self.trace.calls[call].answered = Some(self.trace.end);
        self.trace.calls[call].response = Some(response.to_owned());
        self.event(EventKind::Reply { call })
    }

    /// Sends a message to the other node, and goes on with the callback that receives it.
    pub fn send(&mut self, contents: &str) -> &mut Script {
        let (from, sent, cause) = (self.node(), self.trace.end, self.callback);
        let message = self.trace.messages.len();
        self.begin(1 - from, EventKind::Deliver { message });
        self.trace.messages.push(TraceMessage {
            from,
            to: 1 - from,
            sent,
            fate: Fate::Delivered(self.trace.end),
            label: label(contents),
            contents: contents.to_owned(),
            copy_of: None,
            delayed: None,
            cause: Some(cause),
        });
        self
    }

    /// Ends the run with a failure that blames this call.
    pub fn fail(mut self, kind: FailureKind, call: usize) -> Trace {
        let violation = EventKind::Violation {
            text: "".to_owned(),
        };
        let event = TraceEvent::new(self.trace.end, None, violation);
        self.trace.events.push(event);
        self.trace.violation = Some(self.trace.end);
        self.trace.failure.evidence = Some(Evidence::new(kind, vec![call], Vec::new()));
        self.trace
    }
}
