use course::model::HistoryFact::{self, *};
use formats::Time;
use formats::evidence::{Evidence, FailureKind};
use formats::trace::{
    Client, EventKind, Fate, TRACE_FORMAT, Trace, TraceCall, TraceEvent, TraceMessage,
};

/// A run of two nodes, in which n0 gets all calls and messages. The check blames its last call,
/// and cites all others.
struct Run(Trace);

impl Run {
    fn new() -> Run {
        Run(Trace {
            format: TRACE_FORMAT,
            nodes: vec!["n0".to_owned(), "n1".to_owned()],
            events: Vec::new(),
            messages: Vec::new(),
            calls: Vec::new(),
            spans: Vec::new(),
            violation: None,
            failure: Default::default(),
            end: Time::from_micros(100),
            chart: None,
        })
    }

    fn event(mut self, at: u64, what: EventKind) -> Run {
        let event = TraceEvent::new(Time::from_micros(at), Some(0), what);
        self.0.events.push(event);
        self
    }

    fn changing_state(mut self) -> Run {
        self.0.events.last_mut().unwrap().state = Some("changed".to_owned());
        self
    }

    fn message(mut self, at: u64, from: usize, contents: &str, copy_of: Option<usize>) -> Run {
        let message = self.0.messages.len();
        self.0.messages.push(TraceMessage {
            from,
            to: 0,
            sent: Time::ZERO,
            fate: Fate::Delivered(Time::from_micros(at)),
            label: String::new(),
            contents: contents.to_owned(),
            copy_of,
            delayed: None,
            cause: None,
        });
        self.event(at, EventKind::Deliver { message })
    }

    fn request(mut self, at: u64, request: &str) -> Run {
        let call = self.0.calls.len();
        self.0.calls.push(TraceCall {
            client: Client::Planned(call),
            node: 0,
            called: Time::from_micros(at),
            answered: None,
            request: request.to_owned(),
            response: None,
        });
        self.event(at, EventKind::Request { call })
    }

    fn respond(mut self, at: u64, response: &str) -> Run {
        let call = self.0.calls.len() - 1;
        self.0.calls[call].answered = Some(Time::from_micros(at));
        self.0.calls[call].response = Some(response.to_owned());
        self.event(at, EventKind::Reply { call })
    }

    /// A call that waits for n1.
    fn call(self, (from, until): (u64, u64), request: &str, response: &str) -> Run {
        let contents = format!("{request} at {from}");
        self.request(from, request)
            .message(until, 1, &contents, None)
            .respond(until, response)
    }

    fn facts(mut self) -> Vec<HistoryFact> {
        let calls = Vec::from_iter((0..self.0.calls.len()).rev());
        let evidence = Evidence::new(FailureKind::WrongAnswer, calls, vec![0]);
        self.0.failure.evidence = Some(evidence);
        Vec::from_iter(super::facts(&self.0))
    }
}

fn after_a_write() -> Run {
    Run::new().call((0, 10), "Put(1)", "Done")
}

#[test]
fn only_two_answered_writes_that_overlap_are_concurrent() {
    let read = |run: Run| run.call((30, 40), "Get", "None").facts();

    let overlapping = after_a_write().call((5, 15), "Put(2)", "Done");
    assert_eq!(read(overlapping), [ConcurrentCalls]);
    assert_eq!(read(after_a_write().call((10, 15), "Put(2)", "Done")), []);
    assert_eq!(read(after_a_write().request(5, "Put(2)")), []);
    assert_eq!(read(after_a_write().call((5, 15), "Get", "None")), []);
}

#[test]
fn an_answer_changes_only_after_the_earlier_one_was_given() {
    let second = |period| {
        let first = after_a_write().call((2, 4), "Get", "1");
        first.call(period, "Get", "None").facts()
    };
    assert_eq!(second((5, 6)), [ChangedAnswer]);
    assert_eq!(second((3, 6)), []);
}

#[test]
fn an_answer_is_local_even_if_the_node_has_heard_from_itself() {
    let read = || after_a_write().request(20, "Get");
    let hearing = |from| read().message(21, from, "Found", None).respond(21, "None");
    assert_eq!(read().respond(20, "None").facts(), [LocalAnswer]);
    assert_eq!(hearing(0).facts(), [LocalAnswer]);
    assert_eq!(hearing(1).facts(), []);

    let mut alone = read().respond(20, "None");
    alone.0.nodes.pop();
    assert_eq!(alone.facts(), []);
}

#[test]
fn a_call_is_ignored_only_if_its_callback_does_nothing() {
    let call = || Run::new().request(0, "Get");
    assert_eq!(call().facts(), [SingleCall, IgnoredCall]);
    assert_eq!(call().changing_state().facts(), [SingleCall]);

    let mut forwarded = call().message(1, 0, "Forward", None);
    forwarded.0.messages[0].cause = Some(0);
    assert_eq!(forwarded.facts(), [SingleCall]);
}

#[test]
fn a_crash_counts_by_what_it_loses_and_by_when_the_node_returns() {
    let crash = |lost: &[&str], restart| {
        let lost = Vec::from_iter(lost.iter().map(ToString::to_string));
        let crashed = after_a_write().event(11, EventKind::Crash { lost });
        let restarted = crashed.event(restart, EventKind::Restart);
        restarted.call((20, 30), "Get", "None").facts()
    };
    assert_eq!(crash(&["x"], 12), [Restart, LostWrite]);
    assert_eq!(crash(&[], 12), [Restart]);
    assert_eq!(crash(&[], 31), []);
}

#[test]
fn a_message_is_repeated_if_a_copy_arrives_or_a_retry_has_an_effect() {
    let once = || Run::new().message(1, 1, "Store", None);
    let duplicated = once().message(2, 1, "Store", Some(0));
    assert_eq!(duplicated.facts(), [RepeatedMessage]);

    let retried = || once().message(2, 1, "Store", None);
    assert_eq!(retried().changing_state().facts(), [RepeatedMessage]);
    assert_eq!(retried().facts(), []);

    let mut for_a_new_call = once().request(2, "Get").message(3, 1, "Store", None);
    for_a_new_call.0.messages[1].cause = Some(1);
    let facts = for_a_new_call.changing_state().facts();
    assert!(!facts.contains(&RepeatedMessage), "{facts:?}");

    let only_the_copy = Run::new().message(2, 1, "Store", Some(0));
    assert_eq!(only_the_copy.facts(), []);
}
