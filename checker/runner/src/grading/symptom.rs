//! Groups failures by what was observed. One mistake often fails many scenarios in the same way.

use course::model::{self, Exercise};
use formats::evidence::FailureKind;
use formats::record::Story;

use super::outcome::{Kind, Outcome, ScenarioResult, story};

#[derive(PartialEq, Eq)]
enum Symptom<'r> {
    /// A call got a wrong answer of this variant, or got none in time.
    Call(FailureKind, &'r str),
    /// An assertion, a panic or a `todo!()` in this file and line.
    Line(&'r str, u32),
    /// A condition with this title, which has no line.
    Promise(&'r str),
    /// An outcome with nothing more to compare, such as an endless loop.
    Outcome(Kind),
    /// The scenario with this name is a task of its own.
    Task(&'r str),
}

/// The failures with each symptom. The groups and their members keep their order.
pub fn by_symptom<'r>(
    exercise: &Exercise,
    failures: &[&'r ScenarioResult],
) -> Vec<Vec<&'r ScenarioResult>> {
    let mut groups: Vec<(Symptom<'r>, Vec<&'r ScenarioResult>)> = Vec::new();
    for failure in failures {
        let own = symptom(exercise, failure);
        match groups.iter_mut().find(|(other, _)| *other == own) {
            Some((_, group)) => group.push(failure),
            None => groups.push((own, vec![failure])),
        }
    }
    groups.into_iter().map(|(_, group)| group).collect()
}

fn symptom<'r>(exercise: &Exercise, failure: &'r ScenarioResult) -> Symptom<'r> {
    match (&failure.outcome, story(&failure.outcome)) {
        (Outcome::NotImplemented { place, .. }, _) => Symptom::Line(&place.file, place.line),
        (Outcome::Storm(_) | Outcome::NeverReturns(_) | Outcome::NotDeterministic(_), _) => {
            Symptom::Outcome(failure.outcome.kind())
        }
        (Outcome::Broken(story), _) if is_task(exercise, story) => Symptom::Task(&failure.test),
        (_, Some(story)) => of_call(story).unwrap_or(match &story.place {
            Some(place) => Symptom::Line(&place.file, place.line),
            None => Symptom::Promise(&story.promise),
        }),
        (_, None) => Symptom::Task(&failure.test),
    }
}

/// Scenarios of functions, puzzles and charts share their assertions, although each is about something else.
fn is_task(exercise: &Exercise, story: &Story) -> bool {
    !matches!(exercise.kind, model::Kind::Node | model::Kind::Incident)
        || story.trace.is_none()
        || story.chart().is_some()
}

fn of_call(story: &Story) -> Option<Symptom<'_>> {
    let trace = story.trace.as_ref()?;
    let evidence = trace.evidence()?;
    let call = &trace.calls[*evidence.calls.first()?];
    let variant = match evidence.kind {
        FailureKind::WrongAnswer => call
            .response
            .as_ref()?
            .split(|it: char| !it.is_alphabetic())
            .next()?,
        FailureKind::MissedDeadline => "",
        _ => return None,
    };
    Some(Symptom::Call(evidence.kind, variant))
}
