//! Finds the callbacks of a run that are worth a question, and chooses among them.

use std::borrow::Cow;
use std::collections::BTreeSet;

use formats::analysis::Analysis;
use formats::label::shorten;
use formats::trace::{Fate, Trace, TraceEventKind, TraceMessage};
use story::timeline::{Details, Field, Timeline};

use super::source::{Code, Excerpt};
use crate::judge::Sampled;
use crate::submission::Work;
use course::model::Exercise;

/// A state with more characters than this takes too long to read.
const SMALL_STATE: usize = 400;
/// Only this many steps of a run are searched. Later ones repeat them, with larger states.
const FIRST_STEPS: usize = 300;
/// The maximum length of a message in a sentence.
const QUOTED_MESSAGE: usize = 120;

/// Why a callback is worth a question, the best reason first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Occasion {
    /// The sender of a lost message makes up for it.
    Loss,
    /// A node starts again after a crash.
    Restart,
    /// The network delivers a message twice.
    Duplicate,
    /// A message arrives after one that was sent later.
    Overtaken,
    /// An ordinary callback that does something.
    Ordinary,
}

/// A question, with its answer.
pub struct Question {
    /// The exercise's id.
    pub exercise: String,
    /// The test and the seed that repeat the run.
    pub scenario: String,
    pub seed: u64,
    /// What has led up to the callback, in sentences. Code is between backticks.
    pub situation: String,
    /// The node's fields before the callback; for a restart, before the crash.
    pub state: Vec<Field>,
    /// If the callback is a restart: the node's fields after it.
    pub restored: Option<Vec<Field>>,
    /// The earlier steps that the situation mentions.
    pub earlier: Vec<Details>,
    /// The callback. Its changes and its output are the answer.
    pub step: Details,
    /// The student's lines that handled it.
    pub source: Vec<Excerpt>,
    occasion: Occasion,
    /// Whether the node's state is still as it was when the node first started.
    is_fresh: bool,
}

impl Question {
    /// Whether the question could be answered without knowing the code: a node that has nothing to lose restarts, or a request
    /// or message meets no state that it could depend on, and changes none.
    fn is_obvious(&self) -> bool {
        self.is_fresh && self.step.changes.is_empty()
    }

    fn has_effect(&self) -> bool {
        !self.step.output.is_empty() || !self.step.changes.is_empty()
    }

    fn size(&self) -> usize {
        let fields = self.state.iter().map(|it| it.name.len() + it.value.len());
        fields.sum::<usize>() + self.step.input.len()
    }

    /// Whether both are about the same method and the same kind of input, and so about the same lines.
    fn has_handler_of(&self, other: &Question) -> bool {
        self.exercise == other.exercise && self.step.handler == other.step.handler
    }

    fn is_same_callback(&self, other: &Question) -> bool {
        self.has_handler_of(other)
            && self.step.input == other.step.input
            && self.step.output == other.step.output
    }
}

/// Chooses this many questions, as different from each other as possible.
pub fn choose(mut candidates: Vec<Question>, wanted: usize) -> Vec<Question> {
    let mut chosen: Vec<Question> = Vec::new();
    while chosen.len() < wanted {
        candidates.retain(|it| !chosen.iter().any(|other| it.is_same_callback(other)));

        // The smallest key wins, and `false` is smaller than `true`.
        let key = |question: &Question| {
            let repeats = |is_alike: &dyn Fn(&Question) -> bool| {
                chosen.iter().filter(|it| is_alike(it)).count()
            };
            let is_trivial = !question.has_effect();
            (
                repeats(&|other| other.exercise == question.exercise),
                repeats(&|other| other.has_handler_of(question)),
                question.is_obvious(),
                // One question may be about ignoring an input, but a sheet of them would be easy to guess.
                is_trivial && chosen.iter().any(|other| !other.has_effect()),
                question.size() > SMALL_STATE,
                repeats(&|other| other.occasion == question.occasion),
                question.occasion,
                // A restart that loses something says more than one that keeps everything.
                is_trivial || question.step.changes.is_empty() && question.restored.is_some(),
            )
        };
        let best = (0..candidates.len()).min_by_key(|index| key(&candidates[*index]));
        match best {
            Some(index) => chosen.push(candidates.remove(index)),
            None => break,
        }
    }
    chosen
}

/// All possible questions about these runs of a student's work.
pub fn find(exercise: &Exercise, work: &Work, runs: &[Sampled]) -> Vec<Question> {
    let code = Code::new(exercise, work);
    let runs: Vec<Run> = runs.iter().filter_map(Run::of).collect();

    // A node that the exercise provides never calls from the student's files. If no node does, the student's code is called by
    // a provided node, and any callback can show it.
    let steps = runs.iter().flat_map(|run| &run.steps);
    let is_own = |step: &&Details| step.call_sites.iter().any(|it| code.file_of(it).is_some());
    let own_nodes: BTreeSet<&str> = steps.filter(is_own).map(|step| &*step.node).collect();

    let mut questions = Vec::new();
    for run in &runs {
        // The instructor must be able to find the answer in the picture that `replay` opens.
        let is_drawn = story::picture::is_drawn(run.trace, &run.timeline);
        for (index, step) in run.steps.iter().enumerate() {
            if (own_nodes.is_empty() || own_nodes.contains(&*step.node)) && is_drawn(step) {
                questions.extend(run.question(index, exercise, &code));
            }
        }
    }
    questions
}

/// The beginning of a run.
struct Run<'r> {
    sampled: &'r Sampled,
    trace: &'r Trace,
    timeline: Timeline<'r>,
    steps: Vec<Details>,
}

/// What has led up to a callback: the occasion, its sentences, and the steps that they mention.
type Situation = (Occasion, String, Vec<usize>);

impl<'r> Run<'r> {
    fn of(sampled: &'r Sampled) -> Option<Run<'r>> {
        let trace = &sampled.run.trace;
        let mut analysis = Analysis::default();
        analysis.call_sites.clone_from(&sampled.run.call_sites);
        let timeline = Timeline::new(Cow::Borrowed(trace), &analysis)?;

        // After a gap in the trace, the state before a callback is unknown.
        let steps = (0..timeline.step_count().min(FIRST_STEPS)).map(|it| timeline.details(it));
        let is_before_gap = |step: &Details| {
            trace
                .events
                .get(step.event)
                .is_none_or(|it| it.gap.is_none())
        };
        Some(Run {
            steps: steps.take_while(is_before_gap).collect(),
            sampled,
            trace,
            timeline,
        })
    }

    fn question(&self, index: usize, exercise: &Exercise, code: &Code) -> Option<Question> {
        let step = &self.steps[index];
        if self.is_cut_short(index) {
            return None;
        }
        let (occasion, situation, earlier) = match self.kind(index)? {
            TraceEventKind::Restart => self.restart(index),
            TraceEventKind::Deliver { message } => self
                .duplicate(index, *message)
                .or_else(|| self.overtaken(index, *message)),
            TraceEventKind::Timer { .. } => self.loss(index),
            TraceEventKind::Request { .. } => None,
            _ => return None,
        }
        .unwrap_or((Occasion::Ordinary, String::new(), Vec::new()));

        let state = self.timeline.fields(self.previous_callback(index)?);
        let at_start = self.timeline.fields(self.earlier_callbacks(index).last()?);
        let values = |fields: &[Field]| Vec::from_iter(fields.iter().map(|it| it.value.clone()));
        let question = Question {
            exercise: exercise.id.clone(),
            scenario: self.sampled.scenario.clone(),
            seed: self.sampled.seed,
            situation,
            is_fresh: values(&state) == values(&at_start),
            state,
            restored: (occasion == Occasion::Restart).then(|| self.timeline.fields(index)),
            earlier: earlier
                .into_iter()
                .map(|it| self.steps[it].clone())
                .collect(),
            step: step.clone(),
            source: code.excerpts(step),
            occasion,
        };
        (occasion != Occasion::Ordinary || question.has_effect()).then_some(question)
    }

    /// The event that a callback begins with; `None` if the step is a fault.
    fn kind(&self, index: usize) -> Option<&'r TraceEventKind> {
        let step = &self.steps[index];
        step.handler.as_ref()?;
        Some(&self.trace.events.get(step.event)?.what)
    }

    /// Whether a crash or a panic may have ended the callback early, or the run is not known to go on.
    fn is_cut_short(&self, index: usize) -> bool {
        let step = &self.steps[index];
        let later = self.trace.events.iter().skip(step.event);
        let node = self.trace.events.get(step.event).and_then(|it| it.node);
        let mut same_moment = later
            .take_while(|it| it.at == step.at)
            .filter(|it| it.node == node);
        same_moment.any(|it| {
            matches!(
                it.what,
                TraceEventKind::Crash { .. } | TraceEventKind::Violation { .. }
            )
        })
    }

    /// The earlier callbacks of a step's node, the latest first.
    fn earlier_callbacks(&self, index: usize) -> impl Iterator<Item = usize> {
        let is_own = move |it: &usize| self.steps[*it].node == self.steps[index].node;
        (0..index)
            .rev()
            .filter(is_own)
            .filter(|it| self.kind(*it).is_some())
    }

    fn previous_callback(&self, index: usize) -> Option<usize> {
        self.earlier_callbacks(index).next()
    }

    /// The messages that a step sent, without the network's copies.
    fn sent_by(&self, index: usize) -> impl Iterator<Item = &'r TraceMessage> + use<'r> {
        let event = Some(self.steps[index].event);
        let messages = self.trace.messages.iter();
        messages.filter(move |it| it.cause == event && it.copy_of.is_none())
    }

    /// The messages that a step's node has received since it last started, with their steps, the latest first.
    fn received_before(&self, index: usize) -> impl Iterator<Item = (usize, usize)> {
        let since_start = self
            .earlier_callbacks(index)
            .take_while(|it| self.kind(*it) != Some(&TraceEventKind::Restart));
        since_start.filter_map(|it| match self.kind(it)? {
            TraceEventKind::Deliver { message } => Some((it, *message)),
            _ => None,
        })
    }

    /// A timer that sends a message again: the last one to that node was of the same kind, and was lost.
    fn loss(&self, index: usize) -> Option<Situation> {
        self.sent_by(index).find_map(|again| {
            let (earlier, last) = self.earlier_callbacks(index).find_map(|earlier| {
                let sent = self.sent_by(earlier).filter(|it| it.to == again.to);
                Some((earlier, sent.last()?))
            })?;
            if kind_of(last) != kind_of(again) {
                return None;
            }

            let (from, to) = (&self.trace.nodes[last.from], &self.trace.nodes[last.to]);
            let why = match last.fate {
                Fate::Lost => "The network loses it".to_owned(),
                Fate::Cut(_) => "A partition keeps it from arriving".to_owned(),
                Fate::NodeDown(_) => format!("It is lost, because {to} is down"),
                Fate::Delivered(_) | Fate::InFlight => return None,
            };
            let words = format!(
                "At {}, {from} sends {} to {to}. {why}.",
                last.sent,
                quoted(last)
            );
            Some((Occasion::Loss, words, vec![earlier]))
        })
    }

    fn restart(&self, index: usize) -> Option<Situation> {
        let step = &self.steps[index];
        let crash = (0..index).rev().find_map(|it| {
            let earlier = &self.steps[it];
            match &self.trace.events.get(earlier.event)?.what {
                TraceEventKind::Crash { lost } if earlier.node == step.node => Some((it, lost)),
                _ => None,
            }
        });
        let (crash, lost) = crash?;
        // A crash inside a callback leaves a state that no step has recorded.
        if self.is_cut_short(self.previous_callback(index)?) {
            return None;
        }

        let mut words = format!("At {}, {} crashes", self.steps[crash].at, step.node);
        if !lost.is_empty() {
            words += &format!(", and loses its unsynced writes to `{}`", lost.join("`, `"));
        }
        Some((Occasion::Restart, words + ".", vec![crash]))
    }

    fn duplicate(&self, index: usize, message: usize) -> Option<Situation> {
        let original = |message: usize| self.trace.messages[message].copy_of.unwrap_or(message);
        let (first, _) = self
            .received_before(index)
            .find(|(_, it)| original(*it) == original(message))?;
        let Details { at, node, .. } = &self.steps[first];
        let message = &self.trace.messages[message];
        let from = &self.trace.nodes[message.from];
        let words = format!(
            "At {at}, {node} gets {} from {from}. The network also delivers a copy of it.",
            quoted(message)
        );
        Some((Occasion::Duplicate, words, vec![first]))
    }

    fn overtaken(&self, index: usize, message: usize) -> Option<Situation> {
        let late = &self.trace.messages[message];
        let (step, newer) = self.received_before(index).find(|(_, it)| {
            let newer = &self.trace.messages[*it];
            newer.from == late.from && newer.sent > late.sent && newer.contents != late.contents
        })?;
        let Details { at, node, .. } = &self.steps[step];
        let words = format!(
            "At {at}, {node} gets {} from {}. A message that {1} sent earlier, at {}, is still on its way.",
            quoted(&self.trace.messages[newer]),
            self.trace.nodes[late.from],
            late.sent
        );
        Some((Occasion::Overtaken, words, vec![step]))
    }
}

/// The name of a message's variant.
fn kind_of(message: &TraceMessage) -> Option<&str> {
    message.label.split([' ', '(']).next()
}

fn quoted(message: &TraceMessage) -> String {
    format!(
        "`{}`",
        shorten(&message.label, QUOTED_MESSAGE).replace('`', "'")
    )
}
