//! Which effects of a step a row must show, however little room it has, and which it never needs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use formats::check_message::CheckMessage;
use formats::label::Value;
use formats::trace::Trace;

use super::changes::{Change, fields};
use super::focus::Focus;
use super::steps::{Input, Step, Steps};
use super::words::{is_sign, keys_in, values};

/// A change is rare if a run has it at most this often.
const RARE: usize = 2;

pub struct Emphasis {
    /// The messages that their receiver has handled before.
    repeated_messages: BTreeSet<usize>,
    /// The fields that the failing steps change, and the words of the failure, which may name others.
    subjects: BTreeSet<String>,
    /// Whether a field often goes back. Finding out compares all states, so it is done only for
    /// the fields that a row asks about.
    goes_back_often: Mutex<BTreeMap<String, bool>>,
}

impl Emphasis {
    pub fn of(steps: &Steps<'_>, focus: &Focus) -> Emphasis {
        let (mut handled, mut repeated_messages) = (BTreeSet::new(), BTreeSet::new());
        for step in steps.iter() {
            if let Input::Message(index) = step.input {
                let message = &steps.trace.messages[index];
                if !handled.insert((message.from, message.to, &message.contents)) {
                    repeated_messages.insert(index);
                }
            }
        }

        let changes = focus.evidence().flat_map(|step| &steps[step].changes);
        let mut subjects = BTreeSet::from_iter(changes.map(|change| change.field.clone()));
        let message = CheckMessage::of(&steps.trace).text();
        subjects.extend(message.split(is_sign).map(str::to_owned));
        Emphasis {
            repeated_messages,
            subjects,
            goes_back_often: Mutex::default(),
        }
    }

    /// Whether a step's node has already handled the same message from the same sender. Anything
    /// that it changes then may be a request that is executed twice.
    pub fn handles_repeat(&self, step: &Step) -> bool {
        matches!(step.input, Input::Message(index) if self.repeated_messages.contains(&index))
    }

    /// Whether a change is to a field that the failure is about.
    pub fn is_about_failure(&self, change: &Change) -> bool {
        self.subjects.contains(&change.field)
    }

    /// Whether a change makes a value smaller that usually only grows.
    pub fn is_rare_setback(&self, steps: &Steps<'_>, change: &Change) -> bool {
        if !change.goes_back {
            return false;
        }
        let known = self.goes_back_often.lock();
        let mut known = known.unwrap_or_else(PoisonError::into_inner);
        !*known.entry(change.field.clone()).or_insert_with(|| {
            let all = steps.iter().flat_map(|step| &step.changes);
            let mut setbacks = all.filter(|other| other.goes_back && other.field == change.field);
            setbacks.nth(RARE).is_some()
        })
    }
}

/// Whether a step writes something that its changes in memory do not show: it has none, or
/// none of them names a key that its input names and that it writes.
pub fn stores_only_on_disk(trace: &Trace, step: &Step) -> bool {
    if !step.has_written() {
        return false;
    }

    let is_in_memory = |key: &str| {
        step.changes.iter().any(|change| {
            let after = change.after.as_ref().or(change.before.as_ref());
            let mut texts = [&change.path].into_iter().chain(after);
            texts.any(|text| text.split(is_sign).any(|word| word == key))
        })
    };
    let keys = keys_in(trace, step.input_text(trace));
    let written = step.synced.iter().chain(&step.unsynced);
    let mut written = written.flat_map(|disk_key| values(disk_key));
    step.changes.is_empty() || written.any(|word| keys.contains(word) && !is_in_memory(word))
}

/// Whether a change is only that of a supplied node's description, such as `Worker, 3 lines
/// counted`, in a step whose output shows what the node did. The reader's nodes derive `Debug`
/// and so have fields, as do the supplied ones whose state matters.
pub fn is_of_supplied_node(steps: &[Step], step: &Step, change: &Change) -> bool {
    let has_fields = |other: &Step| {
        let fields = fields(&other.state);
        other.node != step.node && fields.iter().any(|(name, _)| !name.is_empty())
    };
    change.path.is_empty()
        && step.has_spoken()
        && is_description(&step.state)
        && steps.iter().any(has_fields)
}

/// Whether a state has words in a row, which a derived `Debug` writes only inside quotes.
fn is_description(state: &str) -> bool {
    let is_phrase = |text: &str| text.contains(' ') && !text.contains(['"', '\'', '(', '[', '{']);
    let value = Value::shallow(state);
    is_phrase(state) || value.parts.iter().any(|(_, part)| is_phrase(part.text))
}
