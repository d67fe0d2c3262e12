//! The order in which steps get a row in a table: the failure, then what led to it.
//!
//! 1. The marked steps and the failure.
//! 2. The records of a quorum, a restart between two statements, and what led to each statement.
//! 3. The step that first sent the wrong response's value, an observed pattern, and the step that
//!    stored the value. If time ran out, the unanswered call.
//! 4. In turns, the steps that change the call's key, and the ranked steps. Nodes that never hear
//!    of the key come last.
//! 5. Faults that are listed above the table, and further nodes that respond alike to a message
//!    that already has a row.

use std::collections::BTreeSet;

use formats::order::OrderBy;

use super::Timeline;
use super::steps::Input;

impl Timeline<'_> {
    /// The steps of a table, from the most important: the failure, a broken assertion, the steps that
    /// led to them, and then those that are [`ranked`](Timeline::ranked), with one round of each loop.
    pub fn shown(&self) -> &[usize] {
        &self.shown
    }

    /// The step at which to begin reading: the suspect, the wrong response, or the unanswered call.
    pub fn starting_point(&self) -> Option<usize> {
        let suspect = self.suspect().map(|suspect| suspect.step);
        suspect
            .or(self.wrong.filter(|step| *step < self.recorded))
            .or_else(|| self.failed_request())
            .or(self.shown.first().copied())
    }

    /// The step after the marked ones, if it handles a message or call without a change. Only its state can explain what it did.
    pub(super) fn runner_up(&self) -> Option<usize> {
        let is_plain = |step: &usize| self.wrong != Some(*step) && !self.is_marked(*step);
        let next = self.shown.iter().copied().find(is_plain)?;
        let step = &self.steps[next];
        let is_asked = matches!(step.input, Input::Message(_) | Input::Call(_));
        (self.marks_suspect && is_asked && !step.has_changed()).then_some(next)
    }

    pub(super) fn order_of_rows(&self) -> Vec<usize> {
        let mut shown = self.marked();
        shown.reverse();
        shown.extend(self.wrong.filter(|wrong| !shown.contains(wrong)));

        // Nodes that never hear of the failure's key, such as those of another shard, come last.
        let involved = self.nodes_that_hear_of_key();
        let mut ranked = self.ranked_with_partners();
        ranked.order_by_key(|step| !involved.contains(&self.steps[*step].node));

        let others = [
            self.around_assertion(),
            self.around_failure(),
            alternating(self.steps_that_change_key(), ranked),
        ];
        let first = |step: usize| self.repetitions.first(step);
        let mut seen = BTreeSet::from_iter(shown.iter().copied().map(first));
        let mut last = Vec::new();
        for step in others.concat().into_iter().map(first) {
            if !seen.insert(step) {
                continue;
            }
            let has_twin = shown.iter().any(|other| self.are_twins(*other, step));
            if has_twin || self.is_in_list_of_faults(step) {
                last.push(step);
            } else {
                shown.push(step);
            }
        }
        [shown, last].concat()
    }

    /// The records of a quorum, a restart between two statements, and what led to each statement.
    fn around_assertion(&self) -> Vec<usize> {
        let statements = self.assertion.iter().flat_map(|broken| broken.statements());
        let mut steps = Vec::from_iter(statements.filter_map(|statement| self.step_of(statement)));
        let (Some(&first), Some(&last)) = (steps.first(), steps.last()) else {
            return steps;
        };

        steps.extend((first..last).rfind(|step| self.steps[*step].input == Input::Restart));
        for step in self.marked().into_iter().rev() {
            steps.extend(self.same_message(step));
            steps.extend(self.last_change(step).filter(|change| *change > first));
            steps.extend(self.steps[step].source);
        }
        steps
    }

    fn around_failure(&self) -> Vec<usize> {
        let origin = self.origin_of_response();
        let observed = self.cause.iter().filter(|cause| cause.is_shown);
        let mut steps = Vec::from_iter(origin);
        steps.extend(observed.flat_map(|cause| &cause.steps));

        if self.blame.wrong.is_some() {
            steps.extend(origin.or(self.wrong).and_then(|step| self.writer(step)));
        } else {
            steps.extend(self.failed_request());
        }
        steps.retain(|step| self.steps[*step].input != Input::Start);
        steps
    }

    /// The ranked steps. A restart brings the change that it loses, and a loop its other half.
    fn ranked_with_partners(&self) -> Vec<usize> {
        let mut steps = Vec::new();
        let ranked = self.ranked.iter().copied();
        let ranked = ranked.filter(|step| self.wrong != Some(*step) && !self.is_idle_tick(*step));
        for step in self.final_loop().into_iter().chain(ranked) {
            steps.push(step);
            steps.extend(self.lost_change(step));
            steps.extend(self.partner_in_loop(step));
        }
        steps
    }

    /// If time ran out, the first round of the last loop to begin at the node that failed,
    /// unless it ended before the failed call.
    fn final_loop(&self) -> Option<usize> {
        let failed = self
            .blame
            .nodes
            .first()
            .filter(|_| self.blame.wrong.is_none())?;
        let request = self.failed_request();
        let begins_loop = |step: &usize| {
            let rounds = self.repetitions.rounds(*step);
            rounds.first() == Some(step) && rounds.last() > request.as_ref()
        };
        (0..self.recorded)
            .filter(|step| self.steps[*step].node == Some(*failed) && !self.is_idle_tick(*step))
            .rfind(begins_loop)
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
        matches!(tick.input, Input::Timer(_) | Input::Disconnect(_))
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

fn alternating(one: Vec<usize>, other: Vec<usize>) -> Vec<usize> {
    let places = 0..one.len().max(other.len());
    let pairs = places.flat_map(|place| [one.get(place), other.get(place)]);
    pairs.flatten().copied().collect()
}
