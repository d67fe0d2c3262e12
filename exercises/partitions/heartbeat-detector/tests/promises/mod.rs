//! The promises that can be checked in any run, from the faults that occurred.

use crate::Detector;
use crate::api::{
    DETECTED, DETECTED_AT_THE_LATEST, FORGIVEN, MESSAGES_PER_SECOND, MISTAKES, PAUSE, Response,
    TRUSTED,
};
use simulator::{NodeId, Simulation, Time, assert_kept, in_words};

pub fn messages_are_few(sim: &Simulation<Detector>) {
    let (nodes, sent) = (sim.nodes().len() as u64, sim.messages());
    let seconds = (sim.now().since(Time::ZERO).as_secs() + 1).next_multiple_of(10);
    let enough = nodes * (nodes - 1) * MESSAGES_PER_SECOND * seconds;
    assert_kept!(
        "nodes send few messages",
        sent <= enough,
        "Expected at most {enough} messages in the first {seconds} s, that is, {MESSAGES_PER_SECOND} per second from each \
         node to each of the others; the nodes sent {sent}."
    );
}

/// Checks what each answer in the history says about each node.
pub fn suspicions_follow_silences(sim: &Simulation<Detector>) {
    let history = sim.history();
    for node in sim.nodes() {
        for peer in sim.nodes() {
            let answers = history.answered().filter(|(call, ..)| call.node == node);
            let answers: Vec<_> = answers
                .map(|(_, Response::Suspects(all), at)| (at, all.contains(&peer)))
                .collect();
            if peer == node {
                if let Some((at, _)) = answers.iter().find(|(_, suspects)| *suspects) {
                    panic!("Expected {node} never to suspect itself; it does at {at}.");
                }
            } else if !answers.is_empty() {
                check_pair(sim, node, peer, &answers);
            }
        }
    }
}

/// `answers` says whether `node` suspected `peer` at some moments. Every doubt is resolved in favor of the node: any change of
/// faults may be part of a silence, and the node may have restarted while messages were lost or late.
fn check_pair(sim: &Simulation<Detector>, node: NodeId, peer: NodeId, answers: &[(Time, bool)]) {
    let (mut silence_began, mut last_end) = (Time::ZERO, Time::ZERO);
    let (mut patience, mut mistakes, mut can_be_a_mistake) = (DETECTED, 0, true);
    for (start, end, faults) in sim.stable_periods() {
        if start > last_end || !faults.is_running(node) {
            (mistakes, can_be_a_mistake) = (0, false);
        }
        if start.since(silence_began) > FORGIVEN {
            patience = DETECTED_AT_THE_LATEST;
        }
        // One design needs both directions to hear a peer, and another hears it through other nodes.
        let is_heard = faults.are_connected(node, peer);
        let is_silent = sim
            .others(peer)
            .iter()
            .all(|it| !faults.can_reach(peer, *it))
            || sim
                .others(node)
                .iter()
                .all(|it| !faults.can_reach(*it, node));
        for &(at, suspects) in answers.iter().filter(|(at, _)| start < *at && *at < end) {
            if !suspects {
                assert_kept!(
                    "a silent node is suspected in time",
                    !is_silent || at < start + patience,
                    "Expected {node} to suspect {peer} at {at}, because {peer} has been silent since {start}; {node} does not suspect it."
                );
                continue;
            }
            let silence = if is_heard { start } else { at }.since(silence_began);
            assert_kept!(
                "a node that is not silent, or only briefly, is trusted",
                silence > FORGIVEN && !(is_heard && at >= start + TRUSTED),
                "Expected {node} not to suspect {peer} at {at}, because {peer} is not silent, or has not been for long \
                 enough; {node} suspects it."
            );
            mistakes += usize::from(std::mem::take(&mut can_be_a_mistake) && silence <= PAUSE);
            assert_kept!(
                "a node that is often briefly silent is suspected at most twice",
                mistakes <= MISTAKES,
                "Expected {node} to suspect {peer} at most {MISTAKES} times after silences of up to {}; it does so again at {at}.",
                in_words(PAUSE)
            );
        }
        if is_heard && (start == Time::ZERO || end >= start + TRUSTED) {
            (silence_began, can_be_a_mistake) = (end, true);
        }
        last_end = end;
    }
}
