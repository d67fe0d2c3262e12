//! Runs of nodes that send, reply, change and fail at random.

use std::collections::BTreeMap;

use formats::Time;
use formats::evidence::{Evidence, FailureKind};
use formats::trace::{
    Client, EventKind, Fate, TRACE_FORMAT, Trace, TraceCall, TraceEvent, TraceMessage,
};

struct Generator {
    trace: Trace,
    random: u64,
    /// The number of different values in messages. With few, many exchanges repeat.
    variety: usize,
    /// One in this many spontaneous steps is a crash.
    calm: usize,
    in_flight: BTreeMap<(Time, usize), usize>,
}

pub fn random_run(seed: u64) -> Trace {
    let nodes = 2 + seed as usize % 4;
    let mut run = Generator {
        trace: Trace {
            format: TRACE_FORMAT,
            nodes: (0..nodes).map(|node| format!("n{node}")).collect(),
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            failure: Default::default(),
            end: Time::ZERO,
            chart: None,
        },
        random: seed,
        calm: if seed == 0 { 2 } else { 24 },
        variety: [1, 3, 1000][seed as usize % 3],
        in_flight: BTreeMap::new(),
    };
    for node in 0..nodes {
        run.event(node, EventKind::Start).state = Some("Node { value: 0 }".to_owned());
    }
    let length = if seed == 0 { 1_600 } else { 20 << (seed % 5) };
    for _ in 0..length {
        run.step();
    }
    run.trace.nodes.push(format!("n{nodes}"));
    run.event(
        nodes,
        EventKind::Timer {
            timer: "Alone".to_owned(),
        },
    );

    let violation = EventKind::Violation {
        text: "".to_owned(),
    };
    run.trace
        .events
        .push(TraceEvent::new(run.trace.end, None, violation));
    run.trace.violation = Some(run.trace.end);
    if let Some(call) = run.trace.calls.len().checked_sub(2) {
        run.trace.failure.evidence = Some(Evidence::new(
            FailureKind::MissedDeadline,
            vec![call],
            Vec::new(),
        ));
    }
    run.trace
}

impl Generator {
    fn below(&mut self, bound: usize) -> usize {
        self.random = self
            .random
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.random >> 33) as usize % bound
    }

    fn event(&mut self, node: usize, kind: EventKind) -> &mut TraceEvent {
        self.trace
            .events
            .push(TraceEvent::new(self.trace.end, Some(node), kind));
        self.trace.events.last_mut().unwrap()
    }

    fn step(&mut self) {
        if self.below(5) > 0
            && let Some(((at, message), node)) = self.in_flight.pop_first()
        {
            self.trace.end = at;
            self.trace.messages[message].fate = Fate::Delivered(at);
            return self.callback(node, EventKind::Deliver { message });
        }

        let node = self.below(self.trace.nodes.len());
        match self.below(self.calm) {
            0 => {
                self.event(node, EventKind::Crash { lost: Vec::new() });
                self.callback(node, EventKind::Restart);
            }
            choice @ 1..7 => {
                let call = self.trace.calls.len();
                self.trace.calls.push(TraceCall {
                    client: Client::Check(call),
                    node,
                    called: self.trace.end,
                    answered: None,
                    request: format!("Get(k{})", choice % 2),
                    response: None,
                });
                if choice > 1 {
                    self.callback(node, EventKind::Request { call });
                }
            }
            _ => self.callback(
                node,
                EventKind::Timer {
                    timer: "Tick".to_owned(),
                },
            ),
        }
    }

    fn callback(&mut self, node: usize, input: EventKind) {
        let cause = self.trace.events.len();
        let state = (self.below(3) == 0).then(|| format!("Node {{ value: {cause} }}"));
        self.event(node, input.clone()).state = state;

        let fields = format!("(k{}, {})", self.below(2), self.below(self.variety));
        match (self.below(8), input) {
            (0..4, EventKind::Deliver { message }) => {
                let sender = self.trace.messages[message].from;
                self.send(cause, node, sender, format!("Tell{fields}"));
            }
            (0..4, EventKind::Request { call }) => {
                self.trace.calls[call].answered = Some(self.trace.end);
                self.trace.calls[call].response = Some("Done".to_owned());
                self.event(node, EventKind::Reply { call });
            }
            (0..5, _) => {
                for to in self.below(self.trace.nodes.len())..self.trace.nodes.len() {
                    self.send(cause, node, to, format!("Ask{fields}"));
                }
            }
            _ => {}
        }
    }

    fn send(&mut self, cause: usize, from: usize, to: usize, contents: String) {
        let message = TraceMessage {
            from,
            to,
            sent: self.trace.end,
            fate: Fate::InFlight,
            label: contents.clone(),
            contents,
            copy_of: None,
            delayed: None,
            cause: Some(cause),
        };
        let late = TraceMessage {
            delayed: Some(3_000),
            ..message.clone()
        };
        match self.below(30) {
            0 => self.trace.messages.push(TraceMessage {
                fate: Fate::Lost,
                ..message
            }),
            1 => self.enqueue(TraceMessage {
                cause: None,
                ..message
            }),
            2 => self.enqueue(late),
            3 => {
                let copy_of = Some(self.trace.messages.len());
                self.enqueue(message);
                self.enqueue(TraceMessage { copy_of, ..late });
            }
            _ => self.enqueue(message),
        }
    }

    fn enqueue(&mut self, message: TraceMessage) {
        let at = Time::from_micros(message.sent.as_micros() + 1_000 + message.delayed.unwrap_or(0));
        self.in_flight
            .insert((at, self.trace.messages.len()), message.to);
        self.trace.messages.push(message);
    }
}
