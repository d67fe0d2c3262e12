//! The timeline of a run: for each callback, what came in, which fields changed, and what went out.
//!
//! `steps` groups the events of a trace, with the `changes` of each callback. `blame` finds those that the failure
//! names, `leads` those that its words lead to, `weigh` ranks them all, `cause` looks for known patterns, `row` puts a step
//! into words, and `text` lays out the rows.

mod aftermath;
mod blame;
mod cause;
mod changes;
mod leads;
mod row;
mod steps;
#[cfg(test)]
mod tests;
mod text;
mod weigh;

use std::collections::{BTreeMap, BTreeSet};

use formats::label::Value;
use formats::order::OrderBy;
use formats::trace::Trace;

pub use cause::Cause;
pub use row::Row;
pub use text::{Density, Line, Tone, lines};

use crate::escape::visible;
use crate::validate::can_be_drawn;
use blame::Blame;
use steps::{Input, Step};

/// The number of rows in a story that has all the room that it needs.
pub const ROWS: usize = 24;

/// Begins the text of a note that the reader's code printed.
pub const PRINTED: &str = "printed: ";

/// The number of callbacks by which stories are compared.
const OUTLINED: usize = 8;

/// A step that weighs less than this gets no row, unless all are asked for.
const LIGHT: f64 = 0.1;

/// A run, ready to be told in any number of rows.
pub struct Timeline<'t> {
    trace: &'t Trace,
    steps: Vec<Step<'t>>,
    blame: Blame,
    rows: Vec<Row>,
    /// For each step, the first step with the same shape.
    shapes: Vec<usize>,
    /// For each step, the first step with the same words, apart from its node, its time and its timers.
    texts: Vec<usize>,
    /// The steps that deserve a row, from the weightiest.
    ranked: Vec<usize>,
    /// Its weightiest callbacks, without values and without the names of fields, which every reader chooses anew. Failures
    /// with the same cause have many of these in common.
    pub outlines: BTreeSet<String>,
    /// The cause, if a known pattern fits.
    pub cause: Option<Cause>,
}

impl<'t> Timeline<'t> {
    /// `None` if the trace has no events, or cannot be drawn.
    pub fn of(trace: &'t Trace) -> Option<Timeline<'t>> {
        if trace.events.is_empty() || !can_be_drawn(trace) {
            return None;
        }
        let steps = steps::steps(trace);
        let blame = Blame::of(trace, &steps);
        let messages = steps::messages(trace);
        let mut rows: Vec<Row> = steps
            .iter()
            .map(|step| Row::of(trace, &messages, step))
            .collect();
        let shapes = firsts(steps.iter().map(|step| weigh::shape(trace, step)));
        // Each crash and restart has its own row, because their order matters.
        let texts = firsts(rows.iter().zip(&steps).map(|(row, step)| {
            let own = matches!(step.input, Input::Crash(_) | Input::Restart).then_some(step.node);
            (own, &row.input, &row.changes, &row.effects, &row.printed)
        }));
        let (mut weights, guesses) = weigh::weights(trace, &steps, &blame, &shapes, &texts);
        let mut cause = cause::cause(trace, &steps, &blame);
        if let Some(cause) = &mut cause {
            cause.words = row::named(trace, &cause.words);
            cause
                .steps
                .iter()
                .for_each(|step| weights[*step] += weigh::CAUSE);
        }
        if let Some(wrong) = blame.wrong {
            rows[wrong].is_wrong = true;
        }
        let ranked = rank(&weights);
        let callbacks = ranked.iter().take(OUTLINED).map(|step| &steps[*step]);
        let callbacks =
            callbacks.filter(|step| !matches!(step.input, Input::Fault(_) | Input::Crash(_)));
        let outlines = callbacks.map(|step| weigh::outline(trace, step)).collect();
        // What merely goes on after the promise broke, such as the check's other calls, explains nothing.
        let later = weights.iter_mut().skip(blame.wrong.unwrap_or(usize::MAX));
        later
            .filter(|weight| **weight < 1.0)
            .for_each(|weight| *weight = 0.0);
        let leads = leads::leads(trace, &steps, &blame);
        // With no step to work back from, a guess is worth less than a lead.
        let weak = if blame.wrong.is_none() {
            &guesses[..]
        } else {
            &[]
        };
        weigh::favor_leads(&steps, &shapes, &leads, weak, &mut weights);
        weigh::favor_accused(&steps, &blame, &mut weights);
        weigh::favor_prints(&steps, &ranked, &mut weights);
        blame
            .wrong
            .iter()
            .for_each(|wrong| weights[*wrong] = f64::MAX);
        let ranked = rank(&weights);
        Some(Timeline {
            trace,
            steps,
            blame,
            rows,
            shapes,
            texts,
            ranked,
            outlines,
            cause,
        })
    }

    /// A row for every callback and fault that the trace has.
    pub fn all(&self) -> &[Row] {
        &self.rows
    }

    /// The `most` weightiest rows, in order. Those that repeat them are folded into them.
    pub fn rows(&self, most: usize) -> Vec<Row> {
        let mut chosen = BTreeSet::new();
        let mut twins = BTreeSet::new();
        for &step in &self.ranked {
            if chosen.len() < most && twins.insert((self.steps[step].at, self.texts[step])) {
                chosen.insert(step);
            }
        }
        self.folded(&chosen)
    }

    /// As many of the weightiest rows as fit into `height` lines when they are tight.
    pub fn within(&self, width: usize, height: usize) -> Vec<Line> {
        let mut fitting = Vec::new();
        for most in 1..=ROWS.min(self.ranked.len()) {
            let mut lines = lines(&self.rows(most), width, Density::Tight);
            if lines.len() > height && most > 1 {
                break;
            }
            lines.truncate(height);
            fitting = lines;
        }
        fitting
    }

    fn folded(&self, chosen: &BTreeSet<usize>) -> Vec<Row> {
        let mut folds: Vec<Fold> = Vec::new();
        let mut is_gap = false;
        let mut restarts = BTreeMap::new();
        for (index, step) in self.steps.iter().enumerate() {
            if chosen.contains(&index) {
                if step.input == Input::Restart {
                    restarts.insert(step.node, index);
                }
                let follows_gap = std::mem::take(&mut is_gap) || step.follows_gap;
                folds.push(Fold {
                    step: index,
                    follows_gap,
                    repeats: Vec::new(),
                });
                continue;
            }
            let is_twin = |other: &usize| {
                let twin = &self.steps[*other];
                self.texts[*other] == self.texts[index]
                    && twin.at == step.at
                    && twin.node != step.node
            };
            let is_over = self.blame.wrong.is_some_and(|wrong| index > wrong);
            if is_over || chosen.iter().any(is_twin) || step.input == Input::Start {
                continue;
            }
            let repeats = |fold: &&mut Fold| {
                self.steps[fold.step].node == step.node
                    && self.shapes[fold.step] == self.shapes[index]
                    // What a node does after its restart must not stand above that row.
                    && restarts.get(&step.node) <= Some(&fold.step)
            };
            match folds.iter_mut().rfind(repeats) {
                Some(fold) => fold.repeats.push(index),
                None => is_gap = true,
            }
        }
        folds.iter().map(|fold| self.row(fold)).collect()
    }

    fn row(&self, fold: &Fold) -> Row {
        let (step, text) = (&self.steps[fold.step], self.texts[fold.step]);
        let mut row = Row {
            follows_gap: fold.follows_gap,
            ..self.rows[fold.step].clone()
        };
        let twins = (0..self.steps.len())
            .filter(|other| self.texts[*other] == text && self.steps[*other].at == step.at);
        let twins: BTreeSet<&str> = twins
            .map(|twin| &*self.rows[twin].node)
            .filter(|node| *node != row.node)
            .collect();
        if !twins.is_empty() {
            row.again
                .push(format!("the same at {}", Vec::from_iter(twins).join(", ")));
        }
        if let Some(&last) = fold.repeats.last() {
            let equal = fold
                .repeats
                .iter()
                .all(|repeat| self.texts[*repeat] == text);
            let is_cut = self.steps[fold.step..=last]
                .iter()
                .any(|step| step.follows_gap);
            let times = format!("{}{}", fold.repeats.len(), if is_cut { "+" } else { "" });
            let until = self.steps[last].at;
            row.again.push(match (fold.repeats.len(), equal) {
                (1, true) => format!("↻ again at {until}"),
                (1, false) => format!("↻ similar at {until}"),
                (_, true) => format!("↻ {times} more times until {until}"),
                (_, false) => format!("↻ {times} similar until {until}"),
            });
        }
        row
    }

    /// What the nodes that the failure names knew in the end: their names and fields.
    pub fn states(&self) -> Vec<(String, String)> {
        let steps = &self.steps[..self.blame.wrong.map_or(self.steps.len(), |wrong| wrong + 1)];
        let others = (0..self.trace.nodes.len()).filter(|node| !self.blame.nodes.contains(node));
        let state = |node: usize| {
            let last = steps
                .iter()
                .rfind(|step| step.node == Some(node) && !step.state.is_empty())?;
            let fields = match last.input {
                Input::Crash(_) => "is down".to_owned(),
                _ => changes::fields(&Value::of(last.state)).join(" "),
            };
            Some((
                visible(&self.trace.nodes[node]),
                row::named(self.trace, &fields),
            ))
            .filter(|_| last.is_whole)
        };
        self.blame
            .nodes
            .iter()
            .copied()
            .chain(others)
            .filter_map(state)
            .take(3)
            .collect()
    }
}

/// The steps that deserve a row, from the weightiest. Of equal ones, the later comes first.
fn rank(weights: &[f64]) -> Vec<usize> {
    let mut ranked: Vec<usize> = (0..weights.len())
        .rev()
        .filter(|step| weights[*step] >= LIGHT)
        .collect();
    ranked.order_by(|one, other| weights[*other].total_cmp(&weights[*one]));
    ranked
}

/// A step that has a row, and the later ones that it stands for.
struct Fold {
    step: usize,
    follows_gap: bool,
    repeats: Vec<usize>,
}

/// For each item, the index of the first that equals it.
fn firsts<T: Ord>(items: impl Iterator<Item = T>) -> Vec<usize> {
    let mut first = BTreeMap::new();
    items
        .enumerate()
        .map(|(index, item)| *first.entry(item).or_insert(index))
        .collect()
}
