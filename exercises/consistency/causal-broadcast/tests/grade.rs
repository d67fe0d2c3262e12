//! How causal-broadcast is graded. The suite sees only requests and responses, never a message between nodes. Responses also
//! show what a line comes after: the lines before it in its speaker's list, because the speaker had heard those when it was
//! said.

use std::fmt::Display;
use std::time::Duration;

use causal_broadcast::Member;
use causal_broadcast::api::{Line, NODES, Request, Response};
use simulator::{Detours, Faults, NodeId, Scenario, Simulation, Workload, ms, scenario, secs};

const EVERYONE: [NodeId; NODES] = [NodeId::new(0), NodeId::new(1), NodeId::new(2)];
const TALKING: [NodeId; 2] = [EVERYONE[0], EVERYONE[1]];
const SILENT: NodeId = EVERYONE[2];
/// The most messages per line on a network without faults.
const MOST_MESSAGES: u64 = 30;

fn members() -> Scenario<Member> {
    scenario(Member::new).nodes(NODES).witness(
        "a node heard a line that was said at another node",
        |sim| {
            let history = sim.history();
            history
                .answered()
                .any(|(call, response, _)| match response {
                    Response::Heard(lines) => lines.iter().any(|line| line.speaker != call.node),
                    Response::Said => false,
                })
        },
    )
}

/// A client at each node. No text is said twice, so that each text identifies a line. Texts are in random order, so that
/// sorting the lines by text does not help.
fn conversation(w: &mut Workload<Request>) {
    let texts = different_texts(w);
    let nodes: Vec<NodeId> = texts.iter().map(|_| *w.random().pick(&EVERYONE)).collect();
    talk(w, &nodes, &texts);
}

/// The same, but after the first three requests, one node says nothing more.
fn dialogue(w: &mut Workload<Request>) {
    let texts = different_texts(w);
    // If it says two lines, the second can arrive without the first, and then has to wait.
    let begins = w.random().chance(0.5);
    let nodes: Vec<NodeId> = (0..texts.len())
        .map(|number| match number {
            0..2 if begins => SILENT,
            0..3 => *w.random().pick(&EVERYONE),
            _ => *w.random().pick(&TALKING),
        })
        .collect();
    talk(w, &nodes, &texts);
}

/// The same with few texts, so that some are said more than once, and at several nodes.
fn laughter(w: &mut Workload<Request>) {
    let choices = ["ha", "ho", ""].map(str::to_owned);
    let size = w.size();
    let texts: Vec<String> = (0..size)
        .map(|_| w.random().pick(&choices).clone())
        .collect();
    let nodes: Vec<NodeId> = (0..size).map(|_| *w.random().pick(&EVERYONE)).collect();
    talk(w, &nodes, &texts);
}

/// As many of a, b, …, z, aa, bb, … as are needed, shuffled.
fn different_texts(w: &mut Workload<Request>) -> Vec<String> {
    let letters =
        (1..).flat_map(|times| ('a'..='z').map(move |letter| letter.to_string().repeat(times)));
    let mut texts: Vec<String> = letters.take(w.size()).collect();
    w.random().shuffle(&mut texts);
    texts
}

fn talk(w: &mut Workload<Request>, nodes: &[NodeId], texts: &[String]) {
    for (number, (&node, text)) in nodes.iter().zip(texts).enumerate() {
        let request = if number == 0 || w.random().chance(0.8) {
            Request::Say(text.clone())
        } else {
            Request::Heard
        };
        w.ask(node.index(), node, request);
    }
}

/// A request that was answered.
enum Answered {
    Said(String),
    Heard(Vec<Line>),
}

/// The answers that clients got, by node, in order.
struct Seen([Vec<Answered>; NODES]);

/// Asks these nodes what they have heard, and returns that with all earlier answers.
fn listen_at(sim: &mut Simulation<Member>, nodes: &[NodeId]) -> Seen {
    for &node in nodes {
        // The answer is in the history, if there is one.
        let _ = sim.ask(node, Request::Heard, Duration::ZERO);
    }
    let mut seen = Seen(Default::default());
    for call in sim.history().calls() {
        let node = call.node;
        let answer = match (&call.request, call.outcome.response()) {
            (request, _) if call.outcome.answered_at() != Some(call.called) => {
                panic!(
                    "Expected {node} to answer {request:?}, sent at {}, at once; it did not.",
                    call.called
                )
            }
            (Request::Say(text), Some(Response::Said)) => Answered::Said(text.clone()),
            (Request::Heard, Some(Response::Heard(lines))) => Answered::Heard(lines.clone()),
            (request, response) => {
                let expected = match request {
                    Request::Say(_) => "Said",
                    Request::Heard => "the lines that it has heard",
                };
                let response = response.map(|response| format!("{response:?}"));
                panic!(
                    "Expected {node} to answer {request:?} with {expected}; it answered {}.",
                    response.unwrap_or_default()
                )
            }
        };
        seen.0[node.index()].push(answer);
    }
    seen
}

/// Ends all faults, waits a second, and asks every node what it has heard.
fn listen_in_the_end(sim: &mut Simulation<Member>) -> Seen {
    sim.heal();
    sim.run_for(secs(1));
    listen_at(sim, &EVERYONE)
}

impl Seen {
    /// The texts that were said at `node`, in order.
    fn said(&self, node: NodeId) -> Vec<&str> {
        let answers = self.0[node.index()].iter();
        let said = answers.filter_map(|answer| match answer {
            Answered::Said(text) => Some(text.as_str()),
            Answered::Heard(_) => None,
        });
        said.collect()
    }

    /// The lines that `node` has heard by now.
    fn heard(&self, node: NodeId) -> &[Line] {
        let lists = self.0[node.index()].iter();
        let mut lists = lists.filter_map(|answer| match answer {
            Answered::Heard(lines) => Some(lines.as_slice()),
            Answered::Said(_) => None,
        });
        lists.next_back().unwrap_or_default()
    }

    /// Each list begins with the whole list before it, and contains what was said at its own node.
    fn assert_lists_grow(&self) {
        for node in EVERYONE {
            let mut said = Vec::new();
            let mut before: &[Line] = &[];
            for answer in &self.0[node.index()] {
                match answer {
                    Answered::Said(text) => said.push(text.as_str()),
                    Answered::Heard(lines) => {
                        assert!(
                            lines.starts_with(before),
                            "Expected the list of {node} to grow only at the end; it was {before:?}, and later {lines:?}."
                        );
                        let own = texts_of(lines, node);
                        assert!(
                            own.len() >= said.len(),
                            "Expected {node} to hear its own lines {said:?} at once; it has heard only {own:?} of them."
                        );
                        before = lines;
                    }
                }
            }
        }
    }

    /// Every node hears each speaker's lines in the order in which they were said, without leaving one out.
    fn assert_speakers_in_order(&self) {
        for (node, speaker) in pairs() {
            let said = self.said(speaker);
            let heard = texts_of(self.heard(node), speaker);
            assert!(
                said.starts_with(&heard),
                "Expected {node} to hear the lines of {speaker} in the order {said:?}; it has heard {heard:?}."
            );
        }
    }

    /// Every node hears a line only after everything that the line comes after.
    fn assert_causal_order(&self) {
        for (node, speaker) in pairs() {
            for (position, line) in of_speaker(self.heard(node), speaker) {
                let there = self.heard(speaker);
                let Some(said) = there.iter().position(|other| other == line) else {
                    continue;
                };
                let here = &self.heard(node)[..position];
                let lacks = |other: &&Line| !here.contains(other);
                // The lines before the speaker's previous line were checked with that line.
                let previous = there[..said]
                    .iter()
                    .rposition(|other| other.speaker == speaker);
                if there[previous.unwrap_or(0)..said]
                    .iter()
                    .any(|other| lacks(&other))
                    && let Some(missing) = there[..said].iter().find(lacks)
                {
                    let actual = if self.heard(node).contains(missing) {
                        format!("{node} heard {line:?} first")
                    } else {
                        format!("{node} has not heard {missing:?}")
                    };
                    panic!(
                        "Expected {node} to hear {missing:?} before {line:?}, because {speaker} had heard {missing:?} when \
                         it said {line:?}; {actual}."
                    )
                }
            }
        }
    }

    /// No text is heard more often than it was said.
    fn assert_nothing_twice(&self) {
        for (node, speaker) in pairs() {
            let said = self.said(speaker);
            let heard = texts_of(self.heard(node), speaker);
            for text in &heard {
                let times = |texts: &[&str]| texts.iter().filter(|other| *other == text).count();
                let (times_said, times_heard) = (times(&said), times(&heard));
                assert!(
                    times_heard <= times_said,
                    "Expected {node} to hear {text:?} from {speaker} at most {}, as often as it was said; it heard it {}.",
                    counted(times_said, "time"),
                    counted(times_heard, "time")
                );
            }
        }
    }

    /// Every node has heard every line.
    fn assert_all_heard(&self) {
        self.assert_has_heard_all_of(self);
    }

    /// Every node has heard every line that had been said in `earlier`.
    fn assert_has_heard_all_of(&self, earlier: &Seen) {
        for (node, speaker) in pairs() {
            let mut heard = texts_of(self.heard(node), speaker);
            for text in earlier.said(speaker) {
                match heard.iter().position(|other| *other == text) {
                    Some(position) => drop(heard.remove(position)),
                    None => panic!(
                        "Expected {node} to have heard every line of {speaker} a second after all faults ended; {text:?} is \
                         missing."
                    ),
                }
            }
        }
    }

    /// Each of these nodes has heard every line of the other, unless it lacks something that the line comes after.
    fn assert_no_line_waits_in_vain(&self, one: NodeId, other: NodeId) {
        for (node, speaker) in [(one, other), (other, one)] {
            let (here, there) = (self.heard(node), self.heard(speaker));
            let has_all_before = |said: usize| there[..said].iter().all(|line| here.contains(line));
            for (said, line) in of_speaker(there, speaker) {
                assert!(
                    here.contains(line) || !has_all_before(said),
                    "Expected {node} to hear {line:?} within a second, because it has heard everything that this line comes \
                     after; it has not."
                );
            }
        }
    }
}

/// `1 time`, `2 times`.
fn counted(count: impl Display, noun: &str) -> String {
    let count = count.to_string();
    let ending = if count == "1" { "" } else { "s" };
    format!("{count} {noun}{ending}")
}

/// Every node as a listener, with every node as a speaker.
fn pairs() -> impl Iterator<Item = (NodeId, NodeId)> {
    let with_everyone = |node| EVERYONE.map(|speaker| (node, speaker));
    EVERYONE.into_iter().flat_map(with_everyone)
}

fn of_speaker(lines: &[Line], speaker: NodeId) -> impl Iterator<Item = (usize, &Line)> {
    let numbered = lines.iter().enumerate();
    numbered.filter(move |(_, line)| line.speaker == speaker)
}

fn texts_of(lines: &[Line], speaker: NodeId) -> Vec<&str> {
    of_speaker(lines, speaker)
        .map(|(_, line)| line.text.as_str())
        .collect()
}

/// Without faults, a line takes one message to each other node and one back, or a few more if nodes pass on what they hear.
fn assert_no_message_wasted(sim: &Simulation<Member>, seen: &Seen) {
    let said: usize = EVERYONE.iter().map(|node| seen.said(*node).len()).sum();
    let (messages, enough) = (sim.messages(), MOST_MESSAGES * said as u64);
    assert!(
        messages <= enough,
        "Expected at most {MOST_MESSAGES} messages per line; the nodes sent {} for {}.",
        counted(messages, "message"),
        counted(said, "line")
    );
}

/// Every node has heard every line. Once that has been true for a second, there is nothing left to send.
fn assert_silence(sim: &mut Simulation<Member>) {
    sim.run_for(secs(1));
    let before = sim.messages();
    sim.run_for(ms(500));
    let more = sim.messages() - before;
    assert!(
        more == 0,
        "Expected no more messages, because every node has heard every line; the nodes sent {more} in half a second."
    );
}

#[test]
fn every_node_hears_every_line() {
    members()
        .promise("on a network without faults, every node hears every line, and the speaker hears it at once")
        .workload(laughter)
        .operations(1, 6)
        .seeds(150)
        .check(|sim| {
            listen_at(sim, &EVERYONE).assert_lists_grow();
            let seen = listen_in_the_end(sim);
            seen.assert_all_heard();
            seen.assert_nothing_twice();
            seen.assert_lists_grow();
            assert_no_message_wasted(sim, &seen);
        });
}

#[test]
fn each_speakers_lines_are_heard_in_order() {
    members()
        .promise("every node hears each speaker's lines in the order in which they were said")
        .workload(conversation)
        .faults(Faults::none().delay(ms(1)..ms(15)))
        .operations(2, 6)
        .check(|sim| {
            let seen = listen_in_the_end(sim);
            seen.assert_speakers_in_order();
            seen.assert_all_heard();
        });
}

#[test]
fn an_answer_is_heard_after_its_question() {
    members()
        .promise(
            "every node hears a line only after everything that its speaker had heard when it was said",
        )
        .workload(conversation)
        .faults(Faults::none().delay(ms(1)..ms(15)))
        .operations(2, 7)
        .check(|sim| {
            let seen = listen_in_the_end(sim);
            seen.assert_causal_order();
            seen.assert_lists_grow();
            seen.assert_all_heard();
        });
}

#[test]
fn a_line_reaches_every_node_despite_lost_messages() {
    members()
        .promise(
            "in the end every node hears every line, even if messages are lost, and then nodes send nothing more",
        )
        .workload(laughter)
        .faults(
            Faults::none()
                .loss(0.2)
                .partitions(1)
                .partition_for(ms(50)..secs(2)),
        )
        .operations(1, 6)
        .check(|sim| {
            let seen = listen_in_the_end(sim);
            seen.assert_all_heard();
            assert_silence(sim);
        });
}

#[test]
fn no_line_is_heard_twice() {
    members()
        .promise("no line is heard twice, however often the network delivers it")
        .workload(conversation)
        .faults(Faults::none().duplication(0.2).delay(ms(1)..ms(20)))
        .operations(2, 6)
        // So close together that a duplicate can arrive after more than a hundred other lines.
        .spacing(Duration::from_micros(100))
        .many_operations(400)
        .check(|sim| listen_in_the_end(sim).assert_nothing_twice());
}

#[test]
fn a_paused_node_does_not_delay_the_other_two() {
    members()
        .promise("two nodes that can reach each other hear each other's lines, even if the third node is silent")
        .workload(dialogue)
        .faults(
            Faults::none()
                .loss(0.3)
                .pauses_of(1, [SILENT])
                .pause_for(secs(1)..secs(3))
                .never_longer(),
        )
        .operations(1, 6)
        .check(|sim| {
            // The silent node might have said something that reached only one of the other two, or neither.
            sim.heal();
            sim.pause(SILENT);
            for node in TALKING {
                let _ = sim.ask(node, Request::Say("hello?".to_owned()), Duration::ZERO);
            }
            sim.run_for(secs(1));
            listen_at(sim, &TALKING).assert_no_line_waits_in_vain(TALKING[0], TALKING[1]);
        });
}

#[test]
fn causal_order_survives_a_long_partition() {
    members()
        .promise("even after a ten-minute partition, an answer waits for its question, and no other line waits")
        .check(|sim| {
            let [asker, answerer, other] = EVERYONE;
            let say = |sim: &mut Simulation<Member>, node, text: &str| {
                let _ = sim.ask(node, Request::Say(text.to_owned()), Duration::ZERO);
                sim.run_for(ms(10));
            };
            let hears = |sim: &mut Simulation<Member>, node, text: &str| {
                let heard = sim.peek(node, Request::Heard);
                matches!(heard, Some(Response::Heard(lines)) if lines.iter().any(|line| line.text == text))
            };
            sim.partition(&[asker], &[other]);
            say(sim, asker, "question");
            say(sim, answerer, "answer");
            sim.run_for(secs(600));
            assert!(
                !hears(sim, other, "answer") || hears(sim, other, "question"),
                "Expected {other} to hear {asker}:question before {answerer}:answer; it has heard only the answer."
            );
            for number in 1..=40 {
                let text = number.to_string();
                say(sim, asker, &text);
                if !hears(sim, answerer, &text) {
                    sim.run_for(secs(1));
                }
                assert!(
                    hears(sim, answerer, &text),
                    "Expected {answerer} to hear {asker}:{text} within a second, because it can reach {asker}; it has not."
                );
            }
            let seen = listen_in_the_end(sim);
            seen.assert_causal_order();
            seen.assert_lists_grow();
            seen.assert_all_heard();
            // Once more, with more lines than a byte can count: first those that a node misses, then those that must wait.
            sim.partition(&[asker], &[other]);
            for (node, mark) in [(asker, '?'), (answerer, '!')] {
                for number in 1..=270 {
                    let _ = sim.ask(node, Request::Say(format!("{number}{mark}")), Duration::ZERO);
                }
                sim.run_for(ms(50));
            }
            let seen = listen_in_the_end(sim);
            seen.assert_speakers_in_order();
            seen.assert_causal_order();
            seen.assert_all_heard();
        });
}

#[test]
fn every_node_hears_everything_once_in_causal_order() {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(5)..ms(200))
        .partitions(1)
        .pauses(1);
    members()
        .promise("whatever faults occur, every node hears every line once, after everything that the line comes after")
        .workload(conversation)
        .faults(faults)
        .operations(2, 10)
        .spacing(ms(40))
        .detours(detours())
        .check(|sim| {
            let seen = listen_in_the_end(sim);
            seen.assert_causal_order();
            seen.assert_speakers_in_order();
            seen.assert_lists_grow();
            seen.assert_nothing_twice();
            seen.assert_all_heard();
            assert_silence(sim);
        });
}

/// Detours with every fault that the contract allows.
fn detours() -> Detours<Member> {
    let faults = Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .pauses(1);
    Detours::new(faults, last_check)
        .requests(|random, _, number| {
            // No workload has these texts.
            Some(match random.chance(0.7) {
                true => Request::Say(format!("{}{number}", random.pick(&["a", "A", "z"]))),
                false => Request::Heard,
            })
        })
        .runs(600)
}

fn last_check(sim: &mut Simulation<Member>) {
    let (mut nodes, random) = (EVERYONE, &mut sim.random());
    random.shuffle(&mut nodes);
    let [one, other, third] = nodes;
    // Calls that waited for a paused node reach it now.
    sim.run_for(Duration::ZERO);
    match random.below(10) {
        0..3 => {
            sim.partition(&[one, other], &[third]);
            let _ = sim.ask(one, Request::Say("hello?".to_owned()), Duration::ZERO);
            sim.run_for(secs(1));
            listen_at(sim, &EVERYONE).assert_no_line_waits_in_vain(one, other);
            sim.run_for(ms(random.below(2_000)));
        }
        3 => {
            // New lines must not keep a node from sending older ones again.
            let before = listen_at(sim, &EVERYONE);
            for number in 0..64 {
                sim.request(one, Request::Say(format!("and {number}")));
                sim.run_for(secs(1) / 64);
            }
            listen_at(sim, &EVERYONE).assert_has_heard_all_of(&before);
        }
        _ => {}
    }
    let seen = listen_in_the_end(sim);
    seen.assert_causal_order();
    seen.assert_speakers_in_order();
    seen.assert_lists_grow();
    seen.assert_nothing_twice();
    seen.assert_all_heard();
    assert_silence(sim);
}
