//! Patterns that often cause a failure. They choose its hint, so `mistakes.json` stores their names.

use std::collections::{BTreeMap, BTreeSet};

use formats::selection::Blame;
use formats::trace::{EventKind, Fate, Trace, TraceSpanKind};

use super::steps::{Input, Step, timers};
use super::words::{keys, named, variant};

/// A pattern in a failing run. It need not be the mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The name of its pattern.
    pub pattern: &'static str,
    /// The sentence.
    pub words: String,
    /// The steps that show it.
    pub(super) steps: Vec<usize>,
    /// Whether readers get the sentence.
    pub(super) is_shown: bool,
}

/// A message that comes this many times in vain is no accident.
const OFTEN: usize = 10;

/// The first pattern that fits the steps up to the failure.
pub fn cause(trace: &Trace, steps: &[Step], blame: &Blame) -> Option<Cause> {
    trace.violation?;
    let run = Run {
        trace,
        steps,
        blame,
    };
    // With a crash, a partition or a pause, a node can have good reasons to ignore or wait.
    let mut cause = match Vec::from_iter(trace.spans.iter().map(|span| &span.what))[..] {
        [] => run
            .twice()
            .or_else(|| run.ignored())
            .or_else(|| run.given_up()),
        [TraceSpanKind::Cut { .. }] => run.twice(),
        _ => run.unsynced(),
    }?;
    cause.words = named(trace, &cause.words);
    Some(cause)
}

struct Run<'r> {
    trace: &'r Trace,
    steps: &'r [Step],
    blame: &'r Blame,
}

fn found(pattern: &'static str, words: String, steps: &[usize]) -> Option<Cause> {
    let steps = steps.to_vec();
    Some(Cause {
        pattern,
        words,
        steps,
        is_shown: true,
    })
}

impl Run<'_> {
    fn name(&self, step: &Step) -> &str {
        step.node.map_or("", |node| &self.trace.nodes[node])
    }

    /// The steps of the node of step `end`, before it, from the latest.
    fn before(&self, end: usize) -> impl Iterator<Item = (usize, &Step)> {
        let earlier = self.steps[..end].iter().enumerate().rev();
        earlier.filter(move |(_, step)| step.node == self.steps[end].node)
    }

    /// What a step sent or answered, in words.
    fn said(&self, step: &Step) -> Option<String> {
        let answer = step
            .answered
            .first()
            .and_then(|call| self.trace.calls[*call].response.as_ref());
        let message = step
            .sent
            .first()
            .map(|message| &self.trace.messages[*message].label);
        (answer.map(|answer| format!("answered `{answer}`")))
            .or(message.map(|message| format!("sent `{message}`")))
    }

    /// A node spoke in the callback of a write that a crash then lost.
    fn unsynced(&self) -> Option<Cause> {
        self.steps
            .iter()
            .enumerate()
            .rev()
            .find_map(|(crash, step)| {
                let Input::Crash(lost) = &step.input else {
                    return None;
                };
                let is_lost = |key: &String| lost.iter().any(|lost| lost == key);
                let mut since = self.before(crash).take_while(|(_, step)| !step.is_fault());
                let (index, writer) = since
                    .find(|(_, step)| step.has_spoken() && step.unsynced.iter().any(is_lost))?;
                let (node, said, lost) = (self.name(step), self.said(writer)?, keys(lost));
                let words = format!(
                    "{node} {said} before it had synced {lost}, and the crash lost that write."
                );
                // After a sync in between, the lost write is a later one.
                let mut between = self.before(crash).take_while(|(other, _)| *other > index);
                Some(Cause {
                    is_shown: between.all(|(_, step)| step.synced.is_empty() && !step.follows_gap),
                    ..found("unsynced", words, &[index, crash])?
                })
            })
    }

    /// The same message changed the same field twice, and the only fault made it come twice.
    fn twice(&self) -> Option<Cause> {
        let message = |step: &Step| match step.input {
            Input::Message(message) => Some(&self.trace.messages[message]),
            _ => None,
        };
        let hit = self
            .trace
            .messages
            .iter()
            .filter(|it| matches!(it.fate, Fate::Lost | Fate::Cut(_)) || it.delayed.is_some());
        let is_only_fault = hit.count() == 1;
        // A node in between, such as a broker, may leave duplicates to the node that failed.
        let is_blamed = |node| self.blame.nodes.is_empty() || self.blame.nodes.contains(&node);
        let mut first = BTreeMap::new();
        self.steps
            .iter()
            .enumerate()
            .filter(|_| is_only_fault)
            .find_map(|(index, step)| {
                let message = message(step).filter(|it| is_blamed(it.from) || is_blamed(it.to))?;
                let earlier = *first
                    .entry((message.from, message.to, &message.contents))
                    .or_insert(index);
                // Equal messages can be meant as two, unless the network made or lost one.
                let mut answers = self.steps[earlier]
                    .sent
                    .iter()
                    .map(|sent| self.trace.messages[*sent].fate);
                let is_repeated = message.copy_of.is_some()
                    || answers.any(|fate| matches!(fate, Fate::Lost | Fate::Cut(_)));
                let paths = &self.steps[earlier].changes;
                let mut changes = step
                    .changes
                    .iter()
                    .filter(|_| earlier < index && is_repeated);
                let path = &changes
                    .find(|change| paths.iter().any(|other| other.path == change.path))?
                    .path;
                let (node, label) = (self.name(step), &message.label);
                let words = format!("{node} got `{label}` twice, and changed `{path}` both times.");
                found("twice", words, &[earlier, index])
            })
    }

    /// Until the end, a node does nothing about a message that comes again and again, and that was worth an answer before.
    fn ignored(&self) -> Option<Cause> {
        if self.blame.wrong.is_some() {
            return None;
        }
        let mut answered = BTreeSet::new();
        let mut idle: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (index, step) in self.steps.iter().enumerate() {
            if let Input::Message(message) = step.input {
                let message = &self.trace.messages[message];
                // What answers a message needs no answer itself.
                let cause = message.cause.map(|cause| &self.trace.events[cause].what);
                let is_retry = matches!(
                    cause,
                    None | Some(EventKind::Timer { .. } | EventKind::Disconnect { .. })
                );
                let key = (message.to, &message.label);
                answered.extend(step.has_spoken().then_some(variant(&message.label)));
                match step.has_changed()
                    || step.has_spoken()
                    || !step.timers.is_empty()
                    || !is_retry
                {
                    true => drop(idle.remove(&key)),
                    false => idle.entry(key).or_default().push(index),
                }
            }
        }
        let lasts = |indices: &[usize]| {
            indices
                .last()
                .is_some_and(|last| self.is_near_the_end(*last))
        };
        let often = idle.iter().filter(|((_, label), indices)| {
            indices.len() >= OFTEN && lasts(indices) && answered.contains(variant(label))
        });
        let ((_, label), indices) = often.max_by_key(|(_, indices)| indices.len())?;
        let least = if self.steps.iter().any(|step| step.follows_gap) {
            "at least "
        } else {
            ""
        };
        let (node, times) = (self.name(&self.steps[indices[0]]), indices.len());
        let words =
            format!("{node} got `{label}` {least}{times} times, and neither changed nor answered.");
        // Many correct nodes do this, such as followers that get a request for the leader.
        Some(Cause {
            is_shown: false,
            ..found("ignored", words, &indices[..1])?
        })
    }

    fn is_near_the_end(&self, step: usize) -> bool {
        self.steps[step].at.as_micros() >= self.trace.end.as_micros() / 10 * 7
    }

    /// A message did not arrive, and no node sent anything for most of the run.
    fn given_up(&self) -> Option<Cause> {
        let last = self
            .steps
            .iter()
            .rposition(|step| !step.sent.is_empty() && step.is_whole)?;
        let sent = self
            .steps
            .iter()
            .enumerate()
            .flat_map(|(index, step)| step.sent.iter().map(move |sent| (index, *sent)));
        let (index, lost) = sent
            .map(|(index, sent)| (index, &self.trace.messages[sent]))
            .rfind(|(_, message)| message.fate == Fate::Lost)?;
        let mut later = self
            .trace
            .messages
            .iter()
            .filter(|message| message.sent > lost.sent);
        let is_sent_again = later.any(|message| (message.from, message.to) == (lost.from, lost.to));
        let is_waiting = self
            .blame
            .calls
            .iter()
            .any(|call| self.trace.calls[*call].answered.is_none());
        if is_sent_again || !is_waiting || self.is_near_the_end(last) {
            return None;
        }
        let (label, to, at) = (&lost.label, &self.trace.nodes[lost.to], self.steps[last].at);
        let running = timers(self.steps, lost.from).unwrap_or_default();
        let timer = running.first().map_or_else(String::new, |timer| {
            format!(": the timer `{timer}` had still not fired")
        });
        let words =
            format!("`{label}` did not reach {to}, and no node sent anything after {at}{timer}.");
        found("given-up", words, &[index])
    }
}
