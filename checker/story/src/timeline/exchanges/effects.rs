//! What an exchange says about the memory, disks and clients of its nodes.

use std::collections::BTreeSet;

use formats::label::label;
use formats::list::{first_items, joined};

use super::super::changes::{LONGEST, elide};
use super::super::narrator::{
    Effect, Narrator, Priority, Style, interruption, keep_most_important,
};
use super::super::steps::{Input, Step};
use super::super::words::milliseconds;
use super::grouping::Grouping;
use crate::text::count;

/// A step lists this many changes, unless it is a restart or evidence.
const CHANGES: usize = 4;
/// The maximum length of a value that a restart forgets.
const FORGOTTEN: usize = 64;
/// The maximum length of a change that a brief restart spells out.
const BRIEF: usize = 40;

/// Which steps show how they change their node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum State {
    /// Those whose messages cannot speak for them: they send nothing, meet a fault, or are evidence.
    WhereNeeded,
    /// Also those that receive a request. What its sender does with the replies shows in the
    /// sender's next row.
    AtReceivers,
    /// Also those that receive a reply, if no reply to their exchange leads to another row.
    AtRequesters,
}

/// Whether an exchange says how one of its steps changes its node.
pub fn shows_state(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    index: usize,
    state: State,
) -> bool {
    let step = &narrator.steps[index];
    let begins_exchange = grouping.first(grouping.exchange_of[index]) == index;
    match step.input {
        Input::Message(received) if !begins_exchange => {
            let is_wanted = !grouping.is_reply[received]
                || state == State::AtRequesters && ends_with_replies(narrator, grouping, index)
                || cancellations(narrator, step).next().is_some();
            state >= State::AtReceivers && is_wanted
        }
        _ if is_in_full(grouping, index, step) || !step.has_spoken() => true,
        Input::Message(received) => {
            grouping.is_late[received]
                || state >= State::AtReceivers && !grouping.is_reply[received]
        }
        _ => step.sent.is_empty(),
    }
}

fn is_in_full(grouping: &Grouping, index: usize, step: &Step) -> bool {
    step.is_fault() || grouping.evidence.contains(&index) && step.answered.is_empty()
}

/// What the step that begins an exchange does, apart from sending and printing.
pub fn of_first_step(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    index: usize,
    state: State,
    has_brief_restarts: bool,
) -> Vec<(Style, String)> {
    let step = &narrator.steps[index];
    let is_in_full = is_in_full(grouping, index, step);
    let shows_state = shows_state(narrator, grouping, index, state);

    let mut effects = Vec::from_iter(narrator.statements(index).into_iter().map(styled));
    if has_brief_restarts && step.input == Input::Restart && !grouping.evidence.contains(&index) {
        effects.extend(brief_changes(narrator, index));
    } else if shows_state {
        effects.extend(changes(
            narrator,
            index,
            if is_in_full { usize::MAX } else { CHANGES },
        ));
    }
    if grouping.lost_writes.contains(&index) || shows_state && disk_matters(narrator, step, state) {
        effects.extend(narrator.disk(step).into_iter().map(styled));
    }

    effects.extend(narrator.responses(step).into_iter().map(styled));
    effects.extend(interruption(step).map(styled));
    effects.extend(last_sync(narrator, index).map(|words| (Style::Faint, words)));
    if step.is_idle() && !step.is_fault() {
        effects.push((Style::Faint, "no change, no output".to_owned()));
    }
    if shows_state {
        effects.extend(cancellations(narrator, step).map(|words| (Style::Faint, words)));
    }
    effects
}

/// How the other steps of an exchange change their nodes. Nodes that change alike share a sentence.
pub fn of_later_steps(
    narrator: Narrator<'_>,
    grouping: &Grouping,
    exchange: usize,
    state: State,
) -> Vec<String> {
    let trace = &narrator.steps.trace;
    let mut all = Vec::new();
    for &index in &grouping.exchanges[exchange][1..] {
        let step = &narrator.steps[index];
        let Input::Message(received) = step.input else {
            continue;
        };
        if !shows_state(narrator, grouping, index, state) {
            continue;
        }

        let mut effects = changes(narrator, index, CHANGES);
        if disk_matters(narrator, step, state) {
            effects.extend(narrator.disk(step).into_iter().map(styled));
        }
        let effects = effects.into_iter().map(|(_, words)| words);
        let effects = Vec::from_iter(effects.chain(cancellations(narrator, step)));

        if !effects.is_empty() {
            let words = format!("on {}: {}", grouping.names[received], effects.join("; "));
            all.push((trace.nodes[trace.messages[received].to].as_str(), words));
        }
    }

    let sentences = all.chunk_by(|one, other| one.1 == other.1).map(|alike| {
        let nodes = alike.iter().map(|(node, _)| *node);
        format!("{} {}", joined(nodes, " "), alike[0].1)
    });
    let sentences = Vec::from_iter(sentences);
    let (listed, others) = first_items(&sentences);
    let others = (others > 0).then(|| format!("and {others} more that change a node"));
    listed.iter().cloned().chain(others).collect()
}

/// Whether the requester sends nothing after this reply, or after any other to the same exchange.
fn ends_with_replies(narrator: Narrator<'_>, grouping: &Grouping, reply_step: usize) -> bool {
    let Some(replier) = narrator.steps.sender(reply_step) else {
        return true;
    };

    let repliers = &grouping.exchanges[grouping.exchange_of[replier]];
    let sent = repliers.iter().flat_map(|step| &narrator.steps[*step].sent);
    let replies = sent.filter(|message| grouping.is_reply[**message]);
    let mut handlers = replies.filter_map(|reply| grouping.handler[*reply]);
    !handlers.any(|step| narrator.steps[step].has_spoken())
}

fn styled(effect: Effect) -> (Style, String) {
    (effect.style, effect.text)
}

fn changes(narrator: Narrator<'_>, index: usize, most: usize) -> Vec<(Style, String)> {
    let step = &narrator.steps[index];
    let mut all = narrator.changes(index);
    if step.has_spoken() {
        all.retain(|effect| effect.priority < Priority::Routine);
    }
    if step.is_fault() {
        for effect in all.iter_mut().skip(1) {
            effect.text = elide(&effect.text, FORGOTTEN);
        }
    }

    let omitted = keep_most_important(&mut all, most);
    let mut listed = Vec::from_iter(all.into_iter().map(styled));
    if omitted > 0 {
        listed.push((Style::Faint, count(omitted as u64, "more change")));
    }
    listed
}

/// The short changes of a step, and only the fields of the others.
fn brief_changes(narrator: Narrator<'_>, index: usize) -> Vec<(Style, String)> {
    let (long, mut listed): (Vec<_>, Vec<_>) = changes(narrator, index, usize::MAX)
        .into_iter()
        .partition(|(style, words)| *style == Style::Change && words.chars().count() > BRIEF);

    for (verb, are_removals) in [("removes items from", true), ("changes", false)] {
        let paths = long.iter().filter_map(|(_, words)| {
            let (path, change) = words.split_once(' ')?;
            let field = path.split('[').next();
            field.filter(|_| change.starts_with('−') == are_removals)
        });
        let paths = Vec::from_iter(BTreeSet::from_iter(paths));
        if !paths.is_empty() {
            listed.push((Style::Change, format!("{verb} {}", paths.join(", "))));
        }
    }
    listed
}

/// A write usually repeats a change in memory, and differs from it only for a node that crashes.
fn disk_matters(narrator: Narrator<'_>, step: &Step, state: State) -> bool {
    step.changes.is_empty() || state >= State::AtReceivers && narrator.steps.crashes_after(step)
}

/// If time runs out, a canceled timer may be the reason.
fn cancellations(narrator: Narrator<'_>, step: &Step) -> impl Iterator<Item = String> {
    let timers = step
        .final_timers()
        .filter(move |timer| narrator.focus.has_timed_out && timer.after.is_none());
    timers.map(|timer| format!("cancels {}", label(&timer.timer)))
}

/// For a crash, this tells a value that was never saved from one that is not read back.
fn last_sync(narrator: Narrator<'_>, index: usize) -> Option<String> {
    let crash = &narrator.steps[index];
    if !matches!(crash.input, Input::Crash(_)) {
        return None;
    }

    // A gap may hide a later sync. Only the node's next callback tells of one just before the crash.
    let mut later = narrator.steps[index + 1..].iter();
    if later.find(|step| step.node == crash.node)?.follows_gap {
        return None;
    }
    let mut recorded = narrator
        .steps
        .before(index)
        .take_while(|(_, step)| !step.follows_gap);
    let (_, last) = recorded.find(|(_, step)| !step.synced.is_empty())?;

    let synced = elide(
        &narrator.written(&last.synced, &last.synced_writes),
        LONGEST / 2,
    );
    Some(format!(
        "last sync at {} ms: {synced}",
        milliseconds(last.at)
    ))
}
