//! The steps against which there is evidence: a panic, or the statements of a broken assertion.
//!
//! No other step is marked. Whether a step is wrong depends on the design, which only its author knows.

use formats::analysis::CallSite;
use formats::assertion::Form;
use formats::trace::EventKind;

use super::changes::plain;
use super::focus::Focus;
use super::loops::Loops;
use super::rows::needed;
use super::steps::{Input, Steps};
use super::words::named;

/// A callback that panics, or breaks an assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Suspect {
    /// Its step.
    pub step: usize,
    /// The evidence, as a clause.
    pub reason: &'static str,
}

/// What a step says in a broken assertion, and where.
pub struct Statement {
    step: usize,
    pub words: String,
    pub site: CallSite,
}

/// Default: nothing is marked.
#[derive(Default)]
pub struct Marks {
    pub suspect: Option<Suspect>,
    /// The steps with a mark, in order.
    pub steps: Vec<usize>,
    statements: Vec<Statement>,
    /// The last step of the story that ignores a message or a call. Only its state can say why.
    last_ignored: Option<usize>,
}

impl Marks {
    pub fn of(steps: &Steps<'_>, focus: &Focus, loops: &Loops) -> Marks {
        let suspect = suspect(steps, focus);

        // Either of two conflicting statements may be the wrong one, but the records of a quorum
        // conflict with nothing.
        let assertion = steps.trace.broken_assertion();
        let pair = assertion.filter(|broken| !matches!(broken.form, Form::Quorum(_)));
        let first = pair.and_then(|broken| steps.of_callback(broken.earlier.first()?.callback?));
        let mut marked = Vec::from_iter(first);
        marked.extend(suspect.as_ref().map(|last| last.step));
        marked.dedup();

        let ignores = |index: &usize| {
            let step = &steps[*index];
            matches!(step.input, Input::Message(_) | Input::Call(_)) && step.is_idle()
        };
        Marks {
            suspect,
            steps: marked,
            statements: statements(steps),
            last_ignored: needed(steps, focus, loops).rfind(ignores),
        }
    }

    pub fn statements(&self, step: usize) -> impl Iterator<Item = &Statement> {
        self.statements.iter().filter(move |made| made.step == step)
    }

    /// Whether a row lists the fields that its step left as they were.
    pub fn shows_unchanged(&self, step: usize) -> bool {
        let suspect = self.suspect.as_ref().map(|suspect| suspect.step);
        [suspect, self.last_ignored].contains(&Some(step))
    }
}

fn suspect(steps: &Steps<'_>, focus: &Focus) -> Option<Suspect> {
    if let Some(assertion) = steps.trace.broken_assertion() {
        return Some(Suspect {
            step: steps.of_callback(assertion.last.callback?)?,
            reason: "it breaks an assertion",
        });
    }

    let step = focus.wrong?;
    let mut later = steps.trace.events.iter().skip(steps[step].event);
    let ends_inside = later
        .any(|event| event.node.is_some() && matches!(event.what, EventKind::Violation { .. }));
    ends_inside.then_some(Suspect {
        step,
        reason: "the run ends inside it",
    })
}

fn statements(steps: &Steps<'_>) -> Vec<Statement> {
    let assertion = steps.trace.broken_assertion();
    let all = assertion.into_iter().flat_map(|broken| broken.in_words());
    let recorded = all.filter_map(|(made, words)| {
        let callback = made.callback?;
        Some(Statement {
            step: steps.of_callback(callback)?,
            words: named(
                &steps.trace,
                &format!("line {} {}", made.line, plain(&words)),
            ),
            site: CallSite {
                callback,
                method: "assert".to_owned(),
                file: made.file.clone(),
                line: made.line,
            },
        })
    });
    recorded.collect()
}
