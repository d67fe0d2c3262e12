//! The step that is most likely the mistake, and the order in which a table shows the others.

use std::collections::BTreeSet;

use formats::order::OrderBy;
use formats::selection::Candidate;

use super::Timeline;
use super::related::Loss;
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

    /// The step after the marked ones, if it handles a message or call without a change. Only its state can explain what it did.
    pub(super) fn runner_up(&self) -> Option<usize> {
        let marked = [self.wrong, Some(self.suspect()?.step)];
        let next = self
            .shown
            .iter()
            .copied()
            .find(|it| !marked.contains(&Some(*it)));
        next.filter(|it| {
            let step = &self.steps[*it];
            matches!(step.input, Input::Message(_) | Input::Call(_)) && !step.has_changed()
        })
    }

    /// The steps of a table, from the most important: the failure, the suspects and the steps that explain them, and then those that are
    /// [`ranked`](Timeline::ranked), with one round of each loop.
    pub fn shown(&self) -> &[usize] {
        &self.shown
    }

    pub(super) fn point(&mut self, candidates: &[Candidate]) {
        let mut suspects = Vec::from_iter(candidates.iter().map(|it| Suspect {
            step: self.callbacks[it.callback],
            reason: it.reason,
        }));
        suspects.order_by_key(|it| self.has_nothing_to_recover(it.step));
        suspects.truncate(FIRST_SUSPECTS);

        let known = self.cause.as_ref().and_then(|cause| cause.suspect());
        let loss = suspects.iter().find_map(|suspect| {
            let loss = self.loss(suspect.step)?;
            (loss.is_restored || *suspect == suspects[0]).then_some(loss)
        });
        let unsaved = loss.and_then(|it| self.unsaved(it));
        if let Some(first) = known.or(unsaved) {
            suspects.retain(|it| {
                it.step != first.step && loss.is_none_or(|loss| loss.restart != it.step)
            });
            suspects.insert(0, first);
        }
        self.suspects = suspects;
        self.shown = self.order_of_rows(loss);
    }

    /// The callback that made a lost change, unless it may have saved the change and the restart failed to read it.
    fn unsaved(&self, loss: Loss) -> Option<Suspect> {
        let panics = self.wrong.is_some_and(|it| !self.steps[it].is_whole);
        let reason = match self.steps[loss.writer].synced[..] {
            _ if panics => return None,
            [] => "it syncs nothing, and a restart undoes its change",
            _ if loss.is_restored => "a restart undoes its change",
            _ => return None,
        };
        Some(Suspect {
            step: loss.writer,
            reason,
        })
    }

    /// Whether it is the restart of a node that has not changed since its first start, and sets as many timers as it did then.
    fn has_nothing_to_recover(&self, step: usize) -> bool {
        let is_start = |it: usize| self.steps[it].input == Input::Start;
        let start = self.before(step).find(|(it, _)| is_start(*it));
        self.steps[step].input == Input::Restart
            && self.wrong != Some(step)
            && self.last_change(step).is_none_or(is_start)
            && start.is_some_and(|(_, it)| it.timers.len() == self.steps[step].timers.len())
    }

    pub(super) fn order_of_rows(&self, loss: Option<Loss>) -> Vec<usize> {
        let suspect = |place: usize| self.suspects.get(place).map(|it| it.step);
        let mut shown = Vec::from_iter(self.wrong.into_iter().chain(suspect(0)));
        shown.dedup();

        let (why, final_loop) = (suspect(0).and_then(|it| self.why(it)), self.final_loop());
        let related = [
            loss.map(|it| it.writer),
            loss.map(|it| it.restart),
            suspect(0).and_then(|it| self.same_message(it)),
            suspect(1),
            self.contradicted_answer(),
            why.filter(|it| self.steps[*it].has_changed()),
            final_loop.and_then(|it| self.last_change(it)),
            final_loop,
            self.wrong.and_then(|it| self.why(it)),
            suspect(2),
            suspect(0).and_then(|it| self.same_variant(it)),
            final_loop.and_then(|it| self.partner_in_loop(it)),
            suspect(3),
            suspect(0).and_then(|it| self.last_change(it)),
            why,
            suspect(4),
        ];
        let related = related
            .into_iter()
            .flatten()
            .filter(|it| self.steps[*it].input != Input::Start);
        let cited = self.cause.iter().flat_map(|cause| &cause.steps).copied();
        let mut others = Vec::from_iter(cited.chain(related));
        others.retain(|step| [why, final_loop].contains(&Some(*step)) || !self.is_idle_tick(*step));
        for &step in self.ranked.iter().filter(|it| !self.is_idle_tick(**it)) {
            others.push(step);
            others.extend(self.partner_in_loop(step));
        }

        let first = |step: usize| self.repetitions.first(step);
        let mut seen = BTreeSet::from_iter(shown.iter().copied().map(first));
        let mut last = Vec::new();
        for step in others.into_iter().map(first).filter(|it| seen.insert(*it)) {
            if self.is_in_list_of_faults(step) || shown.iter().any(|it| self.are_twins(*it, step)) {
                last.push(step);
            } else {
                shown.push(step);
            }
        }
        [shown, last].concat()
    }

    /// If the failure is that answers contradict each other, the one before the last. Either may be the wrong one.
    fn contradicted_answer(&self) -> Option<usize> {
        let calls = &self.blame.calls;
        self.steps[..self.wrong?]
            .iter()
            .rposition(|step| step.answered.iter().any(|call| calls.contains(call)))
    }

    /// If time ran out, the first round of the last loop to begin at the node that failed. Unless that node owes an answer, it may
    /// be healthy, so a loop at the suspect's node comes first.
    fn final_loop(&self) -> Option<usize> {
        let failed = self
            .blame
            .nodes
            .first()
            .filter(|_| self.blame.wrong.is_none())?;
        let begins_loop = |step: &usize| self.repetitions.rounds(*step).first() == Some(step);
        let last_at = |node: Option<usize>| {
            (0..self.recorded)
                .filter(begins_loop)
                .rfind(|step| self.steps[*step].node == node)
        };

        let mut calls = self.blame.calls.iter();
        let owes_answer = calls.any(|it| self.trace.calls[*it].answered.is_none());
        let suspect = self.suspects.first().filter(|_| !owes_answer);
        suspect
            .and_then(|it| last_at(self.steps[it.step].node))
            .or_else(|| last_at(Some(*failed)))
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
