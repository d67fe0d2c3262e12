//! How vector-clocks is graded. The suite never looks into a clock. It generates an execution, records which events
//! happened before each event, and checks that `compare` says the same. So any correct representation passes.

mod limits;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

use serde::{Deserialize, Serialize};
use simulator::{Random, actual_state, cases, expected_state, row, table};
use vector_clocks::VectorClock;
use vector_clocks::api::{Causality, ProcessId};

use limits::{Crowd, Dialogue};

/// What happens next in an execution. Receiving does nothing if no message is in flight, so an execution makes sense
/// whichever of its steps are left out.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Step {
    /// The process does something by itself.
    Local { at: ProcessId },
    /// The process does something by itself this many times in a row. Only the last of these events is checked.
    Busy { at: ProcessId, times: u32 },
    /// A message is sent.
    Send { from: ProcessId, to: ProcessId },
    /// The oldest message in flight arrives.
    Receive { from: ProcessId, to: ProcessId },
    /// The newest message in flight arrives, and overtakes the older ones.
    ReceiveLatest { from: ProcessId, to: ProcessId },
    /// A whole execution with many processes, which has its own clocks and checks.
    Crowd(Crowd),
    /// The same with many messages.
    Dialogue(Dialogue),
}

/// The number of an event in its execution, counted from one.
type EventNumber = usize;

/// All events that a clock must know of at some moment: the truth that clocks are checked against.
type Past = BTreeSet<EventNumber>;

/// A past in the table: `knows events 1-3, 5`.
fn knowledge(past: &Past, noun: &str) -> String {
    let numbers = Vec::from_iter(past.iter().copied());
    let series = numbers
        .chunk_by(|one, next| one + 1 == *next)
        .map(|series| match series {
            [first, .., last] => format!("{first}-{last}"),
            _ => series[0].to_string(),
        });
    match numbers.as_slice() {
        [] => "knows nothing".to_owned(),
        [only] => format!("knows {noun} {only}"),
        _ => format!("knows {noun}s {}", Vec::from_iter(series).join(", ")),
    }
}

/// A clock, with the truth about it.
#[derive(Clone)]
struct Stamped {
    /// What reports call it.
    name: Name,
    process: Option<ProcessId>,
    clock: VectorClock,
    /// The events that the clock must know of. The clock of an event must know of that event too.
    past: Past,
    /// For the clock of an event: the events that come right before that one.
    causes: Vec<EventNumber>,
}

/// What a clock belongs to.
#[derive(Clone)]
enum Name {
    /// A process at which nothing has happened yet.
    New,
    /// An event, and what happened.
    Event(EventNumber, String),
    /// A process after a step, in executions where not every step is an event.
    After(usize, ProcessId),
}

impl Name {
    fn short(&self) -> String {
        match self {
            Name::New => "a new clock".to_owned(),
            Name::Event(number, _) => format!("event {number}"),
            Name::After(step, process) => format!("{process:?} after step {step}"),
        }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.short())?;
        match self {
            Name::Event(_, what) => write!(f, " ({what})"),
            Name::New | Name::After(..) => Ok(()),
        }
    }
}

impl Stamped {
    fn new_clock() -> Stamped {
        Stamped {
            name: Name::New,
            process: None,
            clock: VectorClock::default(),
            past: Past::new(),
            causes: Vec::new(),
        }
    }

    fn event(&self) -> Option<EventNumber> {
        match self.name {
            Name::Event(number, _) => Some(number),
            Name::New | Name::After(..) => None,
        }
    }

    /// What `compare` must return: a clock is before another if it knows only a part of what the other knows.
    fn relation(&self, other: &Stamped) -> Causality {
        match (
            self.past.is_subset(&other.past),
            other.past.is_subset(&self.past),
        ) {
            (true, true) => Causality::Equal,
            (true, false) => Causality::Before,
            (false, true) => Causality::After,
            (false, false) => Causality::Concurrent,
        }
    }

    /// Why `compare` must return that.
    fn reason(&self, other: &Stamped) -> String {
        let (a, b) = (&self.name, &other.name);
        let same_event = self.event().is_some() && self.event() == other.event();
        match (self.relation(other), self.event().and(other.event())) {
            (Causality::Equal, _) if same_event => format!("{a} is compared with itself"),
            (Causality::Before, Some(_)) => format!("{a} happened before {b}"),
            (Causality::After, Some(_)) => format!("{a} happened after {b}"),
            (Causality::Concurrent, Some(_)) => format!("{a} and {b} know nothing of each other"),
            (Causality::Equal, _) => format!("{a} and {b} know of the same events"),
            (Causality::Before, None) => {
                format!("{b} knows of everything that {a} knows of, and of more")
            }
            (Causality::After, None) => {
                format!("{a} knows of everything that {b} knows of, and of more")
            }
            (Causality::Concurrent, None) => {
                format!("{a} and {b} each know of an event that the other does not know of")
            }
        }
    }
}

/// What happened, and the clocks that the learner's code made of it.
#[derive(Default)]
struct Execution {
    /// In the order in which they happened. The first entry is a new clock.
    events: Vec<Stamped>,
    /// The index of each process's last event.
    last: BTreeMap<ProcessId, usize>,
    /// Messages in flight, the oldest first.
    messages: BTreeMap<(ProcessId, ProcessId), VecDeque<Message>>,
}

/// A message in flight.
struct Message {
    sent: EventNumber,
    clock: VectorClock,
}

impl Execution {
    fn of(steps: &[Step]) -> Execution {
        table(["event", "what happens"]);
        let mut execution = Execution {
            events: vec![Stamped::new_clock()],
            ..Execution::default()
        };
        for step in steps {
            execution.take(*step);
        }
        execution
    }

    fn take(&mut self, step: Step) {
        match step {
            Step::Local { at } => {
                let what = format!("{at:?} does something by itself");
                self.happen(at, what, None, |clock| clock.tick(at));
            }
            Step::Busy { at, times } => {
                let what = format!("the last of {times} things that {at:?} does by itself");
                self.happen(at, what, None, |clock| {
                    (0..times).for_each(|_| clock.tick(at));
                });
            }
            Step::Send { from, to } => {
                let what = format!("{from:?} sends a message to {to:?}");
                let (sent, clock) = self.happen(from, what, None, |clock| clock.send(from));
                // Only changes are shown, and a message may carry an empty clock.
                actual_state!(format!("message {sent}"), format_args!("unsent"));
                actual_state!(format!("message {sent}"), clock);
                self.messages
                    .entry((from, to))
                    .or_default()
                    .push_back(Message { sent, clock });
            }
            Step::Receive { from, to } | Step::ReceiveLatest { from, to } => {
                let waiting = self.messages.entry((from, to)).or_default();
                let arrives = match step {
                    Step::ReceiveLatest { .. } => waiting.pop_back(),
                    _ => waiting.pop_front(),
                };
                let Some(message) = arrives else { return };
                let what = format!("{to:?} receives the message from event {}", message.sent);
                self.happen(to, what, Some(message.sent), |clock| {
                    clock.receive(to, &message.clock)
                });
            }
            Step::Crowd(crowd) => crowd.assert_all_are_heard_of(),
            Step::Dialogue(dialogue) => dialogue.assert_ends_in_order(),
        }
    }

    /// Adds an event. Its past consists of the past of its process, the past of the sending if a message is received, and
    /// the event itself.
    fn happen<T>(
        &mut self,
        process: ProcessId,
        what: String,
        sent: Option<EventNumber>,
        learner: impl FnOnce(&mut VectorClock) -> T,
    ) -> (EventNumber, T) {
        let number = self.events.len();
        let last = self.last.get(&process).copied().unwrap_or(0);
        let mut clock = self.events[last].clock.clone();
        actual_state!(format!("{process:?}"), clock);
        row(|| [number.to_string(), what.clone()]);
        let result = learner(&mut clock);
        actual_state!(format!("{process:?}"), clock);

        let mut past = self.events[last].past.clone();
        if let Some(sent) = sent {
            past.extend(&self.events[sent].past);
        }
        past.insert(number);
        expected_state(|| knowledge(&past, "event"));

        let causes = [last].into_iter().chain(sent).collect();
        let name = Name::Event(number, what);
        self.events.push(Stamped {
            name,
            process: Some(process),
            clock,
            past,
            causes,
        });
        self.last.insert(process, number);
        (number, result)
    }

    /// Checks `compare` for the pairs of events that matter.
    fn assert_compared(&self, matters: impl Fn(&Stamped, &Stamped) -> bool) {
        assert_compared(&self.events, matters);
    }
}

/// Checks `compare` for the pairs of clocks that matter. The new clock, which is the first, comes last: a bug that shows
/// both there and between two events is easier to understand between two events.
fn assert_compared(clocks: &[Stamped], matters: impl Fn(&Stamped, &Stamped) -> bool) {
    let Some((new, others)) = clocks
        .split_first()
        .filter(|(_, others)| !others.is_empty())
    else {
        return;
    };
    let in_order = || others.iter().chain([new]);
    for a in in_order() {
        for b in in_order().filter(|b| matters(a, b)) {
            // Clones, as if they had been sent: the result must depend only on what the clocks contain.
            let (copy, other_copy) = (a.clock.clone(), b.clock.clone());
            let said = copy.compare(&other_copy);
            assert!(
                said == a.relation(b),
                "Expected `compare` to return {:?}, because {}; it returned {said:?}.\n{}: {}\n{}: {}",
                a.relation(b),
                a.reason(b),
                a.name.short(),
                shown(&a.clock),
                b.name.short(),
                shown(&b.clock),
            );
        }
    }
}

fn any(_: &Stamped, _: &Stamped) -> bool {
    true
}

/// A clock as its `Debug` shows it, with the entries of a map in order: a `HashMap` shows them in a different order each
/// time, but the same failure must always read the same.
fn shown(clock: &VectorClock) -> String {
    let text = format!("{clock:?}");
    let map = text.rsplit_once('{').and_then(|(before, rest)| {
        let (entries, after) = rest.split_once('}')?;
        // Fields of a struct begin with a space; commas inside brackets do not separate entries.
        let plain = !entries.starts_with(' ') && !entries.contains(['(', '[']);
        plain.then_some((before, entries, after))
    });
    let Some((before, entries, after)) = map else {
        return text;
    };
    let mut entries: Vec<&str> = entries.split(", ").collect();
    entries.sort_unstable();
    format!("{before}{{{}}}{after}", entries.join(", "))
}

/// Some processes. Usually the first ones, but not always: nobody knows in advance which processes there are.
fn processes(random: &mut Random, count: usize) -> Vec<ProcessId> {
    // Some of these have the same lowest bits or the same first digits.
    const ODD: [usize; 9] = [0, 1, 10, 64, 100, 128, 256, 257, 999];
    let mut processes: Vec<usize> = match random.below(10) {
        0..3 if count <= ODD.len() => ODD.to_vec(),
        3 => (0..1_000).collect(),
        _ => (0..count).collect(),
    };
    if processes.len() > count {
        random.shuffle(&mut processes);
        processes.truncate(count);
    }
    processes.into_iter().map(ProcessId).collect()
}

/// How often each kind of step is drawn, relative to the others.
struct Weights {
    local: u64,
    send: u64,
    receive: u64,
}

/// An execution of these processes, in which messages are sent only on these links.
///
/// Its length grows with the square of `size`, so many executions are short: a failure in a short one is easy to understand.
fn execution(
    random: &mut Random,
    size: usize,
    processes: &[ProcessId],
    links: &[(ProcessId, ProcessId)],
    weights: &Weights,
) -> Vec<Step> {
    let length = (size * size).div_ceil(20);
    let mut under_way: Vec<(ProcessId, ProcessId)> = Vec::new();
    let mut steps = Vec::new();
    while steps.len() < length {
        let dice = random.below(weights.local + weights.send + weights.receive);
        if dice < weights.local {
            steps.push(Step::Local {
                at: *random.pick(processes),
            });
        } else if dice < weights.local + weights.send {
            let (from, to) = *random.pick(links);
            under_way.push((from, to));
            steps.push(Step::Send { from, to });
        } else if !under_way.is_empty() {
            let (from, to) = under_way.swap_remove(random.below(under_way.len() as u64) as usize);
            let in_order = random.chance(0.5);
            steps.push(if in_order {
                Step::Receive { from, to }
            } else {
                Step::ReceiveLatest { from, to }
            });
        }
    }
    steps
}

/// What the first process does becomes known to the last one through all the others.
fn chain(processes: &[ProcessId]) -> Vec<Step> {
    let pass_on = |pair: &[ProcessId]| {
        let (from, to) = (pair[0], pair[1]);
        [Step::Send { from, to }, Step::Receive { from, to }]
    };
    processes.windows(2).flat_map(pass_on).collect()
}

/// Every process can send to every other.
fn all_links(processes: &[ProcessId]) -> Vec<(ProcessId, ProcessId)> {
    let to_others = |from: ProcessId| {
        processes
            .iter()
            .filter(move |to| **to != from)
            .map(move |to| (from, *to))
    };
    processes.iter().copied().flat_map(to_others).collect()
}

#[test]
fn events_of_one_process_are_in_order() {
    cases(|random, size| {
        let process = processes(random, 4)[random.below(4) as usize];
        let (from, to) = (process, process);
        let mut steps: Vec<Step> = (0..size)
            .map(|_| match random.below(5) {
                0 | 1 => Step::Local { at: process },
                2 | 3 => Step::Send { from, to },
                _ => Step::Receive { from, to },
            })
            .collect();
        if random.chance(0.08) {
            // More than half of what 8 or 16 bits can count, or so many that such a counter is back where it was.
            let times = *random.pick(&[200, 256, 40_000, 65_536, 65_536]);
            steps.truncate(3);
            steps.push(Step::Busy { at: process, times });
        }
        steps
    })
    .promise("`compare` puts two events of one process in the order in which they happened")
    .check(|steps| Execution::of(steps).assert_compared(any));
}

#[test]
fn sending_comes_before_receiving() {
    cases(|random, size| {
        let processes = processes(random, 2);
        let weights = Weights {
            local: 1,
            send: 3,
            receive: 3,
        };
        execution(random, size, &processes, &all_links(&processes), &weights)
    })
    .promise("receiving a message comes after sending it, and after the receiver's previous event")
    .check(|steps| {
        let caused = |a: &Stamped, b: &Stamped| b.event().is_some_and(|b| a.causes.contains(&b));
        Execution::of(steps).assert_compared(|a, b| caused(a, b) || caused(b, a));
    });
}

#[test]
fn causally_unrelated_events_are_concurrent() {
    cases(|random, size| {
        let processes = processes(random, 3);
        let weights = Weights {
            local: 4,
            send: 2,
            receive: 1,
        };
        execution(random, size, &processes, &all_links(&processes), &weights)
    })
    .promise(
        "`compare` returns Concurrent if neither event happened before the other, and only then",
    )
    .check(|steps| {
        let strangers = |a: &Stamped, b: &Stamped| a.relation(b) == Causality::Concurrent;
        let same_process = |a: &Stamped, b: &Stamped| a.process == b.process;
        Execution::of(steps).assert_compared(|a, b| strangers(a, b) || same_process(a, b));
    });
}

#[test]
fn indirect_causes_come_before_their_effects() {
    cases(|random, size| {
        if random.chance(0.03) {
            let count = *random.pick(&[12, 30, 70]);
            return chain(&processes(random, count));
        }
        let processes = processes(random, 4);
        let links: Vec<_> = processes
            .windows(2)
            .map(|pair| (pair[0], pair[1]))
            .collect();
        let weights = Weights {
            local: 1,
            send: 4,
            receive: 4,
        };
        let steps = execution(random, size, &processes, &links, &weights);
        if size >= 16 && random.chance(0.12) {
            return vec![Step::Crowd(Crowd::draw(random))];
        }
        steps
    })
    .promise(
        "an event comes after everything that its process has heard of, even through many other processes",
    )
    .steps(1, 22)
    .check(|steps| {
        let ordered = |a: &Stamped, b: &Stamped| a.relation(b) != Causality::Concurrent;
        Execution::of(steps).assert_compared(ordered);
    });
}

#[test]
fn compare_agrees_with_happened_before() {
    cases(|random, size| {
        let count = random.within(2..6) as usize;
        let processes = processes(random, count);
        let weights = Weights {
            local: 1,
            send: 2,
            receive: 2,
        };
        let mut steps = execution(random, size, &processes, &all_links(&processes), &weights);
        if size >= 16 && random.chance(0.15) {
            // Messages carry counts that are about to outgrow 8 or 16 bits, or are close to the contract's limit.
            let (at, times) = (processes[0], *random.pick(&[254, 65_534, 99_950]));
            steps.insert(random.below(6) as usize, Step::Busy { at, times });
        } else if size >= 20 && random.chance(0.11) {
            return vec![Step::Dialogue(Dialogue::draw(random))];
        }
        steps
    })
    .promise(
        "for any two events, `compare` tells which happened before the other, or that neither did",
    )
    .steps(1, 24)
    .check(|steps| Execution::of(steps).assert_compared(any));
}

/// What happens next to clocks that are merged without messages.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum MergeStep {
    /// The process does something by itself.
    Local { at: ProcessId },
    /// The clock of one process is merged into that of another. That is not an event.
    Merge { from: ProcessId, into: ProcessId },
}

/// A new clock, and after each step the clock of the process that the step changed.
fn merged_clocks(steps: &[MergeStep]) -> Vec<Stamped> {
    let mut now: BTreeMap<ProcessId, Stamped> = BTreeMap::new();
    let mut clocks = vec![Stamped::new_clock()];
    table(["step", "what happens"]);
    for (index, step) in steps.iter().enumerate() {
        let number = index + 1;
        let of = |process| {
            now.get(&process)
                .cloned()
                .unwrap_or_else(Stamped::new_clock)
        };
        let (process, mut changed) = match *step {
            MergeStep::Local { at } => {
                let mut changed = of(at);
                changed.clock.tick(at);
                changed.past.insert(number);
                (at, changed)
            }
            MergeStep::Merge { from, into } => (into, of(into).merged_with(&of(from))),
        };
        actual_state!(format!("{process:?}"), of(process).clock);
        row(|| {
            let what = match step {
                MergeStep::Local { at } => format!("{at:?} ticks"),
                MergeStep::Merge { from, into } => format!("{into:?} merges {from:?}"),
            };
            [number.to_string(), what]
        });
        expected_state(|| knowledge(&changed.past, "step"));
        actual_state!(format!("{process:?}"), changed.clock);

        changed.name = Name::After(number, process);
        now.insert(process, changed.clone());
        clocks.push(changed);
    }
    clocks
}

impl Stamped {
    fn merged_with(&self, other: &Stamped) -> Stamped {
        let mut merged = self.clone();
        merged.clock.merge(&other.clock);
        merged.past.extend(&other.past);
        merged
    }
}

/// Asserts that two ways to merge give clocks that know of the same events. Each clock comes with its name.
macro_rules! assert_same {
    ($a:expr, $a_name:expr, $b:expr, $b_name:expr, $law:expr) => {
        let (a, b): (&Stamped, &Stamped) = (&$a, &$b);
        let said = (a.clock.compare(&b.clock), b.clock.compare(&a.clock));
        assert!(
            said == (Causality::Equal, Causality::Equal),
            "Expected `compare` to return Equal, because {}; it returned {:?}.\n{}: {}\n{}: {}",
            $law,
            if said.0 == Causality::Equal {
                said.1
            } else {
                said.0
            },
            $a_name,
            shown(&a.clock),
            $b_name,
            shown(&b.clock),
        );
    };
}

fn assert_merge_laws(clocks: &[Stamped]) {
    for a in clocks {
        assert_same!(
            a.merged_with(a),
            "merged",
            a,
            "before",
            format!("merging {} into itself changes nothing", a.name)
        );
        for b in clocks {
            let both = a.merged_with(b);
            let (a_name, b_name) = (&a.name, &b.name);
            assert_same!(
                both,
                format!("{b_name} merged into {a_name}"),
                b.merged_with(a),
                format!("{a_name} merged into {b_name}"),
                format!("{a_name} and {b_name} can be merged in either order")
            );
            for c in clocks {
                assert_same!(
                    both.merged_with(c),
                    "the first two merged first",
                    a.merged_with(&b.merged_with(c)),
                    "the last two merged first",
                    format!(
                        "{a_name}, {b_name} and {} can be merged in any grouping",
                        c.name
                    )
                );
                let said = c.clock.compare(&both.clock);
                assert!(
                    said == c.relation(&both),
                    "Expected `compare` to return {:?} for {} and the merged clock of {a_name} and {b_name}; it returned \
                     {said:?}.\n{}: {}\n{a_name}: {}\n{b_name}: {}\nmerged: {}",
                    c.relation(&both),
                    c.name,
                    c.name,
                    shown(&c.clock),
                    shown(&a.clock),
                    shown(&b.clock),
                    shown(&both.clock),
                );
            }
        }
    }
}

#[test]
fn a_merged_clock_knows_what_either_clock_knew() {
    cases(|random, size| {
        let processes = processes(random, 3);
        (0..size)
            .map(|_| {
                let (from, into) = *random.pick(&all_links(&processes));
                match random.chance(0.5) {
                    true => MergeStep::Local { at: from },
                    false => MergeStep::Merge { from, into },
                }
            })
            .collect()
    })
    .promise("a merged clock knows of every event that either clock knew of and of no other, whatever the order of merging")
    .steps(1, 9)
    .check(|steps| {
        let clocks = merged_clocks(steps);
        assert_compared(&clocks, any);
        assert_merge_laws(&clocks);
    });
}

// reveals: vector-clocks (the expected results take a few of the same lines)
