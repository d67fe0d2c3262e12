//! Finds the steps that a node repeats while nothing else changes it, such as polls and retries.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::{Fate, Trace};

use super::steps::{Input, Step, Steps};
use super::words::{fate, milliseconds, variant};

/// Fewer rounds than this are not a loop.
const ROUNDS: usize = 4;

/// Adjacent rows of a table that repeat together, and stand for their repetitions.
pub struct Loop {
    /// Their steps.
    pub steps: Vec<usize>,
    /// How often they repeat, and until when.
    pub words: String,
}

/// The steps of a run, grouped with their repetitions.
#[derive(Default)]
pub struct Loops {
    /// For each step, the index of its group.
    group_of: Vec<usize>,
    groups: Vec<Vec<usize>>,
}

impl Loops {
    pub fn of(steps: &Steps<'_>) -> Loops {
        let trace = &steps.trace;
        let mut all = Loops::default();
        // For each node, the groups that can still grow.
        let mut open: BTreeMap<_, BTreeMap<_, Vec<usize>>> = BTreeMap::new();
        for (index, step) in steps.iter().enumerate() {
            let open = open.entry(step.node).or_default();
            // Each call and response may be the wrong one.
            let can_repeat = !step.involves_client() && !step.is_fault();
            let key = can_repeat.then(|| input_and_output(trace, step));

            // Listing changes is slow, so only steps with the same input and output compare them.
            let similar = key.as_ref().and_then(|key| open.get(key));
            let known = similar.into_iter().flatten().copied().find(|group| {
                behavior(trace, &steps[all.groups[*group][0]]) == behavior(trace, step)
            });
            let group = known.unwrap_or(all.groups.len());
            if known.is_none() {
                if step.has_changed() || step.is_fault() {
                    open.clear();
                }
                if let Some(key) = key {
                    open.entry(key).or_default().push(group);
                }
                all.groups.push(Vec::new());
            }
            all.groups[group].push(index);
            all.group_of.push(group);
        }
        all
    }

    /// All rounds of a step's loop; none if it is not in one.
    pub fn rounds(&self, step: usize) -> &[usize] {
        match &self.groups[self.group_of[step]][..] {
            rounds if rounds.len() >= ROUNDS => rounds,
            _ => &[],
        }
    }

    /// The first round of a step's loop, or else the step.
    pub fn first(&self, step: usize) -> usize {
        self.rounds(step).first().copied().unwrap_or(step)
    }

    /// The rounds of a step's loop that follow it.
    pub fn later_rounds(&self, step: usize) -> &[usize] {
        let rounds = self.rounds(step);
        &rounds[rounds.partition_point(|round| *round <= step)..]
    }

    /// The loops in a table of the `chosen` steps, which are in order.
    pub fn among(&self, steps: &[Step], chosen: &[usize]) -> Vec<Loop> {
        let repeats = |step: usize| {
            let later = self.later_rounds(step);
            later.len() + 1 >= ROUNDS && chosen.binary_search(&later[0]).is_err()
        };
        let count = |step: usize| self.later_rounds(step).len();
        let is_linked = |one: &usize, next: &usize| {
            repeats(*one) && repeats(*next) && count(*one) == count(*next)
        };

        let blocks = chosen.chunk_by(is_linked).filter(|block| repeats(block[0]));
        let loops = blocks.map(|block| Loop {
            steps: block.to_vec(),
            words: self.words(steps, block),
        });
        loops.collect()
    }

    fn words(&self, steps: &[Step], block: &[usize]) -> String {
        let rounds = self.later_rounds(block[block.len() - 1]);
        let last = rounds[rounds.len() - 1];
        let is_cut = steps[block[0]..=last].iter().any(|step| step.follows_gap);
        let least = if is_cut { "at least " } else { "" };

        let has_other_timers = block.iter().any(|&step| {
            let mut rounds = self.later_rounds(step).iter();
            rounds.any(|round| steps[*round].timers != steps[step].timers)
        });
        let how = if has_other_timers {
            " with other timers"
        } else {
            ""
        };

        let (times, until) = (rounds.len(), milliseconds(steps[last].at));
        format!("repeats {least}{times} times{how}, until {until} ms")
    }
}

/// A text that two steps share only if a node gets the same input, and responds in the same way.
pub fn behavior(trace: &Trace, step: &Step) -> String {
    let changes = Vec::from_iter(step.changes.iter().map(ToString::to_string)).join("\n");
    let writes = step
        .has_written()
        .then_some([&step.synced_writes, &step.unsynced_writes]);
    format!("{}{changes} {writes:?}\n", input_and_output(trace, step))
}

/// Like [`behavior`], without what changes inside the node.
pub fn input_and_output(trace: &Trace, step: &Step) -> String {
    let message = |index: &usize| {
        let message = &trace.messages[*index];
        let fate = match message.fate {
            Fate::Cut(_) => "cut",
            Fate::NodeDown(_) => "down",
            _ if message.copy_of.is_some() => "copy",
            _ => fate(message),
        };
        format!(
            "n{} n{} {fate} {}",
            message.from, message.to, message.contents
        )
    };
    let response = |index: &usize| {
        let call = &trace.calls[*index];
        format!("{} {:?}", call.request, call.response)
    };

    let mut parts = Vec::from_iter(step.node.map(|node| format!("n{node}")));
    parts.push(match &step.input {
        Input::Message(received) => message(received),
        _ => step.input_text(trace).to_owned(),
    });
    parts.extend(step.sent.iter().map(message));
    parts.extend(step.answered.iter().map(response));
    parts.extend(step.notes.iter().cloned());
    parts.join("\n") + "\n\n"
}

/// The kinds of a callback's input and output, and whether anything changed: `Ask late changes Answer`.
pub fn outline(trace: &Trace, step: &Step) -> Option<String> {
    let (input, is_late) = match &step.input {
        Input::Call(call) => (variant(&trace.calls[*call].request), false),
        Input::Message(message) => {
            let message = &trace.messages[*message];
            (variant(&message.label), message.delayed.is_some())
        }
        Input::Timer(timer) => (variant(timer), false),
        Input::Disconnect(_) => ("disconnected", false),
        Input::Start => ("start", false),
        Input::Restart => ("restart", false),
        Input::Crash(_) | Input::Fault(_) => return None,
    };
    let sent = step
        .sent
        .iter()
        .map(|message| &trace.messages[*message].label);
    let answers = step
        .answered
        .iter()
        .filter_map(|call| trace.calls[*call].response.as_ref());
    let outputs: BTreeSet<&str> = sent.chain(answers).map(|label| variant(label)).collect();
    let mut words = vec![input];
    words.extend(is_late.then_some("late"));
    words.extend((!step.changes.is_empty()).then_some("changes"));
    words.extend(outputs);
    Some(words.join(" "))
}
