//! Finds the steps without a row that only repeat one with a row.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::Trace;

use super::message_words::variant;
use super::steps::{Input, Step};
use super::{Row, Timeline};

/// A step that has a row, and the later ones that it stands for.
pub struct Fold {
    pub step: usize,
    pub follows_gap: bool,
    pub repeats: Vec<usize>,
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

/// For each step, the first of its node with the same outline and the same changed fields. No fault repeats another.
fn shapes(trace: &Trace, steps: &[Step]) -> Vec<usize> {
    let mut first = BTreeMap::new();
    let shapes = steps.iter().enumerate().map(|(index, step)| {
        let fields = Vec::from_iter(step.changes.iter().map(|it| (&it.field, it.goes_back)));
        *first
            .entry((
                step.node,
                step.is_fault().then_some(index),
                outline(trace, step),
                fields,
            ))
            .or_insert(index)
    });
    shapes.collect()
}

impl Timeline<'_> {
    pub(super) fn shapes(&self) -> &[usize] {
        // Under load, what looks like a repeat belongs to another call.
        self.shapes.get_or_init(|| match self.analysis.failed_call {
            Some(_) => (0..self.steps.len()).collect(),
            None => shapes(&self.trace, &self.steps),
        })
    }

    pub(super) fn folds(&self, chosen: &BTreeSet<usize>) -> Vec<Fold> {
        let (mut folds, mut is_gap) = (Vec::new(), false);
        let mut by_shape = BTreeMap::new();
        for (index, step) in self.steps.iter().enumerate() {
            if step.input == Input::Restart && chosen.contains(&index) {
                // What a node does after its restart must not stand above that row.
                by_shape.retain(|shape: &usize, _| self.steps[*shape].node != step.node);
            }
            if chosen.contains(&index) {
                by_shape.insert(self.shapes()[index], folds.len());
                let follows_gap = std::mem::take(&mut is_gap) || step.follows_gap;
                folds.push(Fold {
                    step: index,
                    follows_gap,
                    repeats: Vec::new(),
                });
            } else if step.input != Input::Start && self.wrong.is_none_or(|wrong| index < wrong) {
                match by_shape.get(&self.shapes()[index]) {
                    Some(fold) => folds[*fold].repeats.push(index),
                    None => is_gap = true,
                }
            }
        }
        folds
    }

    pub(super) fn folded_row(&self, fold: &Fold) -> Row {
        let step = &self.steps[fold.step];
        let mut row = Row {
            follows_gap: fold.follows_gap,
            ..self.row(fold.step)
        };
        let words = |row: Row| {
            (
                row.input,
                row.changes,
                row.effects,
                row.printed,
                row.is_wrong,
            )
        };
        let own = words(row.clone());
        let is_equal = |other: &usize| words(self.row(*other)) == own;
        let concurrent = (0..self.recorded).filter(|it| {
            self.steps[*it].at == step.at && self.steps[*it].node != step.node && !step.is_fault()
        });
        let twins =
            BTreeSet::from_iter(concurrent.filter(is_equal).map(|twin| self.row(twin).node));
        if !twins.is_empty() {
            row.again
                .push(format!("the same at {}", Vec::from_iter(twins).join(", ")));
        }
        if let Some(&last) = fold.repeats.last() {
            let is_cut = self.steps[fold.step..=last]
                .iter()
                .any(|step| step.follows_gap);
            let times = format!("{}{}", fold.repeats.len(), if is_cut { "+" } else { "" });
            let until = self.steps[last].at;
            row.again.push(
                match (fold.repeats.len(), fold.repeats.iter().all(is_equal)) {
                    (1, true) => format!("↻ again at {until}"),
                    (1, false) => format!("↻ similar at {until}"),
                    (_, true) => format!("↻ {times} more times until {until}"),
                    (_, false) => format!("↻ {times} similar until {until}"),
                },
            );
        }
        row
    }
}
