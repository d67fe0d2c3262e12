//! Finds the steps that a node repeats while nothing else changes it, such as polls and retries.

use std::collections::BTreeMap;

use formats::trace::Trace;

use super::Timeline;
use super::cells::{fate, milliseconds};
use super::steps::{Input, Step};

/// Fewer rounds than this are not a loop.
const ROUNDS: usize = 4;

/// Adjacent rows of a table that repeat together, and stand for their repetitions.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Loop {
    /// Their steps.
    pub steps: Vec<usize>,
    /// How often they repeat, and until when.
    pub words: String,
}

/// The steps of a run, grouped with their repetitions.
#[derive(Default)]
pub struct Repetitions {
    /// For each step, the index of its group.
    group_of: Vec<usize>,
    groups: Vec<Vec<usize>>,
}

impl Repetitions {
    /// `shapes` has one number for all steps that do the same kind of thing.
    pub fn of(trace: &Trace, steps: &[Step], shapes: &[usize]) -> Repetitions {
        let mut all = Repetitions::default();
        // For each node, the groups that can still grow.
        let mut open: BTreeMap<_, BTreeMap<_, usize>> = BTreeMap::new();
        for (index, step) in steps.iter().enumerate() {
            let open = open.entry(step.node).or_default();
            let fates = Vec::from_iter(step.sent.iter().map(|it| fate(&trace.messages[*it])));
            let key = repeatable_input(trace, step).map(|input| (shapes[index], input, fates));

            let known = key.as_ref().and_then(|key| open.get(key)).copied();
            let group = known.unwrap_or(all.groups.len());
            if known.is_none() {
                if step.has_changed() || step.is_fault() {
                    open.clear();
                }
                open.extend(key.map(|key| (key, group)));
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
}

/// The sender and the text that a repetition must share. Calls and replies are never repetitions, because each may be the wrong one.
fn repeatable_input<'a>(trace: &'a Trace, step: &'a Step) -> Option<(Option<usize>, &'a str)> {
    let (sender, text) = match &step.input {
        _ if !step.answered.is_empty() => return None,
        Input::Message(index) => {
            let message = &trace.messages[*index];
            (Some(message.from), &message.contents)
        }
        Input::Timer(text) | Input::Disconnect(text) => (None, text),
        _ => return None,
    };
    // Heartbeats often carry a counter that their receiver ignores.
    Some((sender, if step.has_changed() { text } else { "" }))
}

impl Timeline<'_> {
    /// The step that keeps a step's loop going, if that repeats, too.
    pub(super) fn partner_in_loop(&self, step: usize) -> Option<usize> {
        let source = self.steps[*self.repetitions.rounds(step).get(1)?].source?;
        self.repetitions.rounds(source).first().copied()
    }

    /// The loops in a table of these steps, which are in order.
    pub fn loops(&self, steps: &[usize]) -> Vec<Loop> {
        let later = |step: usize| {
            let rounds = self.repetitions.rounds(step);
            &rounds[rounds.partition_point(|it| *it <= step)..]
        };
        let repeats = |step: usize| {
            later(step).len() + 1 >= ROUNDS
                && self.wrong != Some(step)
                && steps.binary_search(&later(step)[0]).is_err()
        };
        let is_linked = |one: &usize, next: &usize| {
            repeats(*one) && repeats(*next) && later(*one).len().abs_diff(later(*next).len()) <= 1
        };

        let blocks = steps.chunk_by(is_linked).filter(|block| repeats(block[0]));
        let loops = blocks.map(|block| {
            let rounds = later(block[block.len() - 1]);
            let last = rounds[rounds.len() - 1];
            let is_cut = self.steps[block[0]..=last].iter().any(|it| it.follows_gap);
            let least = if is_cut { "at least " } else { "" };
            let until = milliseconds(self.steps[last].at);
            Loop {
                steps: block.to_vec(),
                words: format!("repeats {least}{} times, until {until} ms", rounds.len()),
            }
        });
        loops.collect()
    }
}
