//! All that is known about one step, and the steps that explain it.

use std::collections::BTreeMap;

use formats::Time;
use formats::analysis::CallSite;
use formats::label::Value;

use super::changes::{fields, plain};
use super::input_words::{arrival, node_name};
use super::narrator::{Narrator, Notation};
use super::steps::{Input, Step, Steps};
use super::why::source;
use super::words::{named, variant, whole_words};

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
pub struct Writers(BTreeMap<(Option<usize>, String), Vec<usize>>);

impl Writers {
    pub fn of(steps: &[Step]) -> Writers {
        let mut writers: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (index, step) in steps.iter().enumerate() {
            let start = (step.input == Input::Start).then(String::new);
            for field in step.changes.iter().map(|it| it.field.clone()).chain(start) {
                writers.entry((step.node, field)).or_default().push(index);
            }
        }
        Writers(writers)
    }

    /// The fields of a step's node afterward. There are none if a long run leaves them out.
    pub fn fields(&self, steps: &Steps<'_>, index: usize) -> Vec<Field> {
        let step = &steps[index];
        let state = if step.is_whole || !step.follows_gap {
            &step.state
        } else {
            ""
        };
        let field = |(name, text): (String, &str)| {
            let changes = |step: &Step| {
                step.changes
                    .iter()
                    .any(|it| it.field == name || it.field.is_empty())
            };
            let writers = self
                .0
                .get(&(step.node, name.clone()))
                .into_iter()
                .chain(self.0.get(&(step.node, String::new())));
            let last = writers
                .filter_map(|all| all[..all.partition_point(|it| *it < index)].last().copied())
                .max();
            // A step that a long run leaves out may have changed it since.
            let is_current = |writer: &usize| {
                changes(step) || fields(&steps[*writer].state).contains(&(name.clone(), text))
            };
            Field {
                is_changed: changes(step),
                name: named(&steps.trace, if name.is_empty() { "state" } else { &name }),
                value: named(&steps.trace, &plain(&Value::of(text).detailed(&name))),
                writer: last.filter(is_current),
            }
        };
        fields(state).into_iter().map(field).collect()
    }
}

impl Details {
    pub(super) fn of(narrator: Narrator<'_>, call_sites: &[CallSite], index: usize) -> Details {
        let Narrator { steps, marks, .. } = narrator;
        let (trace, step) = (&steps.trace, &steps[index]);
        let input = match step.input {
            Input::Message(received) => {
                let words = whole_words(&trace.messages[received]);
                named(trace, &arrival(trace, step, received, &words))
            }
            _ => narrator.input(step),
        };
        let handler = match &step.input {
            Input::Message(message) => Some(("on_message", &*trace.messages[*message].label)),
            Input::Disconnect(_) => Some(("on_disconnect", "")),
            Input::Timer(timer) => Some(("on_timer", &**timer)),
            Input::Call(call) => Some(("on_request", &*trace.calls[*call].request)),
            Input::Start | Input::Restart => Some(("on_start", "")),
            Input::Crash(_) | Input::Fault(_) => None,
        };

        let mut output = Vec::from_iter(marks.statements(index).map(|made| made.words.clone()));
        output.extend(
            narrator
                .output(step, Notation::Words)
                .into_iter()
                .map(|it| it.text),
        );
        let asserted = marks.statements(index).map(|made| &made.site);
        let is_own = |site: &&CallSite| steps.of_callback(site.callback) == Some(index);
        Details {
            at: step.at,
            event: step.event,
            node: node_name(trace, step),
            input,
            changes: narrator.all_changes(step),
            output,
            printed: narrator.printed(step),
            call_sites: asserted
                .chain(call_sites.iter().filter(is_own))
                .cloned()
                .collect(),
            handler: handler.map(|(method, input)| (method, variant(input).to_owned())),
            source: source(steps, index),
            is_wrong: narrator.focus.wrong == Some(index),
            is_suspect: marks.steps.contains(&index),
            is_crash: matches!(step.input, Input::Crash(_)),
        }
    }
}
