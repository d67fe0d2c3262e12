//! The step that is most likely the mistake, and the order in which a table shows the others.

use std::collections::BTreeSet;

use formats::order::OrderBy;
use formats::selection::Candidate;

use super::Timeline;
use super::steps::Input;

/// This many suspects get a row before the ranked steps.
const FIRST_SUSPECTS: usize = 5;

/// A callback that may be the mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Suspect {
    /// Its step.
    pub step: usize,
    /// What makes it stand out, as a clause.
    pub reason: &'static str,
}

impl Timeline<'_> {
    /// The likeliest mistake. There is none in a run that has not failed.
    pub fn suspect(&self) -> Option<&Suspect> {
        self.suspects.first().filter(|_| self.marks_suspect)
    }

    /// The same rows without a mark on the suspect, for when finding it is the reader's task, or the code has no mistake.
    #[must_use]
    pub fn without_suspect(mut self) -> Self {
        self.marks_suspect = false;
        self
    }

    pub(super) fn is_suspect(&self, step: usize) -> bool {
        self.suspect().is_some_and(|it| it.step == step)
    }

    /// The steps of a table, from the most important: the failure, the suspects, and then those that are
    /// [`ranked`](Timeline::ranked), with one round of each loop.
    pub fn shown(&self) -> &[usize] {
        &self.shown
    }

    pub(super) fn point(&mut self, candidates: &[Candidate]) {
        let suspects = candidates.iter().map(|it| Suspect {
            step: self.callbacks[it.callback],
            reason: it.reason,
        });
        let known = self.cause.as_ref().and_then(|cause| cause.suspect());
        self.suspects = known
            .into_iter()
            .chain(suspects)
            .take(FIRST_SUSPECTS)
            .collect();

        let mut suspects = self.suspects.iter().map(|it| it.step);
        let mut shown = Vec::from_iter(self.wrong.into_iter().chain(suspects.next()));
        shown.dedup();

        let cited = self.cause.iter().flat_map(|cause| &cause.steps).copied();
        let context = [
            self.contradicted_answer(),
            self.final_loop(),
            self.suspects.first().and_then(|it| self.why(it.step)),
        ];
        let mut others = Vec::from_iter(cited.chain(context.into_iter().flatten()).chain(suspects));
        others.extend(&self.ranked);
        others.retain(|step| context.contains(&Some(*step)) || !self.is_idle_tick(*step));
        others.order_by_key(|step| self.is_in_list_of_faults(*step));

        let first = |step: usize| self.repetitions.first(step);
        let mut seen = BTreeSet::from_iter(shown.iter().copied().map(first));
        let rounds = others
            .into_iter()
            .flat_map(|step| [Some(step), self.partner_in_loop(step)]);
        shown.extend(
            rounds
                .flatten()
                .map(first)
                .filter(|step| seen.insert(*step)),
        );
        self.shown = shown;
    }

    /// If the failure is that answers contradict each other, the one before the last. Either may be the wrong one.
    fn contradicted_answer(&self) -> Option<usize> {
        let calls = &self.blame.calls;
        self.steps[..self.wrong?]
            .iter()
            .rposition(|step| step.answered.iter().any(|call| calls.contains(call)))
    }

    /// If time ran out, the first round of the last loop to begin at the node that failed.
    fn final_loop(&self) -> Option<usize> {
        let node = self
            .blame
            .nodes
            .first()
            .filter(|_| self.blame.wrong.is_none())?;
        let begins_loop = |step: &usize| self.repetitions.rounds(*step).first() == Some(step);
        (0..self.recorded)
            .filter(begins_loop)
            .rfind(|step| self.steps[*step].node == Some(*node))
    }

    /// Whether it is a round of a timer that has done nothing since before the first call. Many designs have such a tick.
    fn is_idle_tick(&self, step: usize) -> bool {
        let Some(&first) = self.repetitions.rounds(step).first() else {
            return false;
        };

        let tick = &self.steps[first];
        let is_idle = !tick.has_changed() && !tick.has_spoken() && tick.notes.is_empty();
        let first_call = self
            .steps
            .iter()
            .position(|it| matches!(it.input, Input::Call(_)));
        matches!(tick.input, Input::Timer(_))
            && is_idle
            && first_call.is_some_and(|call| first < call)
    }

    fn is_in_list_of_faults(&self, step: usize) -> bool {
        let step = &self.steps[step];
        match &step.input {
            Input::Fault(_) => true,
            Input::Crash(lost) => lost.is_empty() && step.broken_assumption.is_none(),
            _ => false,
        }
    }
}
