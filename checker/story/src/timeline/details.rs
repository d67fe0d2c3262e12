//! All that is known about one step, and the steps that explain it.

use std::collections::BTreeMap;

use formats::Time;
use formats::analysis::CallSite;
use formats::label::Value;

use super::Timeline;
use super::cells::Notation;
use super::change_words::change;
use super::changes::{fields, plain};
use super::message_words::{variant, whole_words, words};
use super::row::named;
use super::steps::{Input, Step};

/// A step in full.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Details {
    /// When it happened.
    pub at: Time,
    /// The index of its first event, or of the event that follows a fault.
    pub event: usize,
    /// The name of its node; empty for a fault of the network.
    pub node: String,
    /// What came in, or what the fault does.
    pub input: String,
    /// What changed.
    pub changes: Vec<String>,
    /// What it wrote, replied and sent, and its timers.
    pub output: Vec<String>,
    /// What it printed or noted.
    pub printed: Vec<String>,
    /// Where it did that, if the timeline has an analysis.
    pub call_sites: Vec<CallSite>,
    /// The method that handled it, such as `on_message`, and the variant of its input.
    pub handler: Option<(&'static str, String)>,
    /// The step that sent its message or set its timer. For any other step, its node's last change.
    pub source: Option<usize>,
    /// Whether it is where the promise broke.
    pub is_wrong: bool,
    /// Whether it panics, or makes one of the conflicting statements of a broken assertion.
    pub is_suspect: bool,
    /// Whether it is a crash.
    pub is_crash: bool,
}

/// A field of a node after a step.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Field {
    /// Its name.
    pub name: String,
    /// Its value.
    pub value: String,
    /// Whether the step changed it.
    pub is_changed: bool,
    /// The last earlier step that changed it, or else the start of the node. `None` if a long run leaves that step out.
    pub writer: Option<usize>,
}

/// The steps that change each field of each node. Those that set a whole state are under the empty name.
pub type Writers = BTreeMap<(Option<usize>, String), Vec<usize>>;

fn writers(steps: &[Step]) -> Writers {
    let mut writers = Writers::new();
    for (index, step) in steps.iter().enumerate() {
        let start = (step.input == Input::Start).then(String::new);
        for field in step.changes.iter().map(|it| it.field.clone()).chain(start) {
            writers.entry((step.node, field)).or_default().push(index);
        }
    }
    writers
}

impl Timeline<'_> {
    /// A step in full.
    pub fn details(&self, index: usize) -> Details {
        let (trace, step, row) = (&self.trace, &self.steps[index], self.row(index));
        let output = self.output(step, &row, Notation::Words);
        let mut input = if step.is_fault() {
            self.input(step)
        } else {
            row.input
        };
        let last_change = || self.last_change(index);
        let (handler, source) = match &step.input {
            Input::Message(message) => {
                let message = &trace.messages[*message];
                input = input.replacen(
                    &named(trace, &words(message)),
                    &named(trace, &whole_words(message)),
                    1,
                );
                (Some(("on_message", &*message.label)), step.source)
            }
            Input::Disconnect(_) => (Some(("on_disconnect", "")), last_change()),
            Input::Timer(timer) => (Some(("on_timer", &**timer)), step.source),
            Input::Call(call) => (
                Some(("on_request", &*trace.calls[*call].request)),
                last_change(),
            ),
            Input::Start | Input::Restart => (Some(("on_start", "")), last_change()),
            Input::Crash(_) | Input::Fault(_) => (None, last_change()),
        };
        let sites = self
            .call_sites
            .iter()
            .filter(|site| self.callbacks.get(site.callback) == Some(&index));
        Details {
            at: step.at,
            event: step.event,
            node: row.node,
            input,
            changes: step
                .changes
                .iter()
                .map(|it| named(trace, &change(it)))
                .collect(),
            output: self
                .statements(index)
                .into_iter()
                .chain(output.into_iter().map(|it| it.text))
                .collect(),
            printed: row.printed,
            call_sites: self.statement_sites(index).chain(sites.cloned()).collect(),
            handler: handler.map(|(method, input)| (method, variant(input).to_owned())),
            source,
            is_wrong: row.is_wrong,
            is_suspect: self.is_marked(index),
            is_crash: matches!(step.input, Input::Crash(_)),
        }
    }

    /// The fields of a step's node afterward. There are none if a long run leaves them out.
    pub fn fields(&self, index: usize) -> Vec<Field> {
        let step = &self.steps[index];
        let state = if step.is_whole || !step.follows_gap {
            &step.state
        } else {
            ""
        };
        let writers = self.writers.get_or_init(|| writers(&self.steps));
        let field = |(name, text): (String, &str)| {
            let changes = |step: &Step| {
                step.changes
                    .iter()
                    .any(|it| it.field == name || it.field.is_empty())
            };
            let writers = writers
                .get(&(step.node, name.clone()))
                .into_iter()
                .chain(writers.get(&(step.node, String::new())));
            let last = writers
                .filter_map(|all| all[..all.partition_point(|it| *it < index)].last().copied())
                .max();
            // A step that a long run leaves out may have changed it since.
            let is_current = |writer: &usize| {
                changes(step) || fields(&self.steps[*writer].state).contains(&(name.clone(), text))
            };
            Field {
                is_changed: changes(step),
                name: named(&self.trace, if name.is_empty() { "state" } else { &name }),
                value: named(&self.trace, &plain(&Value::of(text).detailed(&name))),
                writer: last.filter(is_current),
            }
        };
        fields(state).into_iter().map(field).collect()
    }

    /// The earlier steps of a step's node, from the latest.
    pub(super) fn before(&self, index: usize) -> impl Iterator<Item = (usize, &Step)> {
        let node = self.steps[index].node;
        self.steps[..index]
            .iter()
            .enumerate()
            .rev()
            .filter(move |(_, it)| node.is_none() || it.node == node)
    }

    /// The step that sent the message which a step handles, if it is recorded.
    pub(super) fn sender(&self, index: usize) -> Option<usize> {
        let step = &self.steps[index];
        let Input::Message(message) = step.input else {
            return None;
        };
        let sent = self.trace.messages[message].sent;
        step.source
            .filter(|source| *source < index && self.steps[*source].at == sent)
    }

    /// The last earlier step that changed a step's node.
    pub(super) fn last_change(&self, index: usize) -> Option<usize> {
        self.before(index)
            .find(|(_, it)| it.has_changed())
            .map(|(index, _)| index)
    }
}
