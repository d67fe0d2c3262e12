//! Finds the steps that a reader needs next to another.

use super::Timeline;
use super::cells::fate;
use super::changes::changes;
use super::steps::{Input, Step};

impl Timeline<'_> {
    /// If a step is a restart, the latest change that it should probably have kept. Many fields are meant to be lost.
    pub(super) fn lost_change(&self, restart: usize) -> Option<usize> {
        let step = &self.steps[restart];
        if step.input != Input::Restart {
            return None;
        }

        let restored = self.restored_fields(restart);
        let mut lost = Vec::from_iter(step.changes.iter().filter(|it| !it.has_handle()));
        if lost.iter().any(|it| it.field != lost[0].field) {
            lost.retain(|it| restored.contains(&it.field) || self.is_always_written(&it.field));
        }

        // The changes of an interrupted callback are not recorded.
        let earlier = self.before(restart);
        for (writer, step) in
            earlier.take_while(|(_, it)| it.input != Input::Restart && !it.is_interrupted)
        {
            let mut own = lost.clone();
            own.retain(|lost| {
                step.changes
                    .iter()
                    .any(|it| it.contains(lost) || lost.contains(it))
            });
            if !own.is_empty() {
                return Some(writer);
            }
        }
        None
    }

    /// Whether a field changes only in callbacks that write to the disk.
    fn is_always_written(&self, field: &str) -> bool {
        let changes =
            |step: &&Step| !step.is_fault() && step.changes.iter().any(|it| it.field == field);
        self.steps.iter().filter(changes).all(Step::has_written)
    }

    /// If a step is a restart, the fields to which it gives other values than the node's first start did.
    pub(super) fn restored_fields(&self, index: usize) -> Vec<String> {
        let step = &self.steps[index];
        let mut restored = Vec::new();
        if step.input == Input::Restart
            && let Some((_, start)) = self.before(index).find(|(_, it)| it.input == Input::Start)
            && !start.state.is_empty()
        {
            restored.extend(
                changes(&start.state, &step.state)
                    .into_iter()
                    .map(|it| it.field),
            );
        }
        restored
    }

    /// The last time that the same message changed a step's node.
    pub(super) fn same_message(&self, index: usize) -> Option<usize> {
        let own = self.message(index)?;
        self.before(index)
            .find(|(other, it)| it.has_changed() && self.message(*other) == Some(own))
            .map(|(index, _)| index)
    }

    /// Whether two nodes get the same message and respond alike, so that one row says enough.
    pub(super) fn are_twins(&self, one: usize, other: usize) -> bool {
        let response = |step: usize| {
            let step = &self.steps[step];
            let sent = step.sent.iter().map(|it| &self.trace.messages[*it]);
            let sent = Vec::from_iter(sent.map(|it| (&it.contents, fate(it))));
            (step.has_changed(), &step.answered, &step.notes, sent)
        };
        let [first, second] = [one, other].map(|it| &self.steps[it]);
        // Responses to a message and to its retry may both count.
        first.node != second.node
            && (first.source == second.source || first.sent.is_empty())
            && self
                .message(one)
                .is_some_and(|it| self.message(other) == Some(it))
            && response(one) == response(other)
    }

    fn message(&self, index: usize) -> Option<&str> {
        match self.steps[index].input {
            Input::Message(it) => Some(&self.trace.messages[it].contents),
            _ => None,
        }
    }

    /// The last earlier step that changed a step's node.
    pub(super) fn last_change(&self, index: usize) -> Option<usize> {
        self.before(index)
            .find(|(_, it)| it.has_changed())
            .map(|(index, _)| index)
    }
}
