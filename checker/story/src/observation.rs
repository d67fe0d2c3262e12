//! Splits the message of a failed check into a headline and the rest.

use formats::assertion::BrokenAssertion;
use formats::evidence::{Evidence, FailureKind};
use formats::released::is_listed_call;
use formats::trace::Trace;

/// What a check saw.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Observed {
    /// The main point, without line breaks.
    pub headline: String,
    /// The rest of the check's message, if any.
    pub rest: String,
}

impl Observed {
    /// The assertion that a run broke. Its statements are listed only if they have no rows.
    pub fn of_assertion(trace: &Trace) -> Option<Observed> {
        let assertion = BrokenAssertion::of(trace)?;
        let has_rows = assertion
            .statements()
            .all(|statement| statement.callback.is_some());
        Some(Observed {
            headline: format!("Your assertion that {} is broken.", assertion.demand()),
            rest: if has_rows {
                String::new()
            } else {
                assertion.account(&trace.nodes)
            },
        })
    }

    /// A check may list calls in indented lines. What precedes them is the headline.
    pub fn of(message: &str, trace: Option<&Trace>) -> Observed {
        if trace
            .and_then(BrokenAssertion::of)
            .is_some_and(|broken| broken.ends_run)
            && let Some(observed) = trace.and_then(Observed::of_assertion)
        {
            return observed;
        }

        let lines = Vec::from_iter(message.lines());
        let is_listed = |line: &&str| is_listed_call(line);
        let (opening, rest) = lines.split_at(
            lines
                .iter()
                .position(is_listed)
                .unwrap_or(lines.len().min(1)),
        );

        match (rest, trace.and_then(only_wrong_answer)) {
            ([call, expected], Some(answer)) if is_listed(call) && !is_listed(expected) => {
                Observed {
                    headline: format!("{answer} {expected}"),
                    rest: String::new(),
                }
            }
            _ => Observed {
                headline: opening.join(" "),
                rest: rest.join("\n"),
            },
        }
    }
}

/// A sentence on the wrong answer, if no other call is needed to show that it is wrong, and the trace has it whole.
fn only_wrong_answer(trace: &Trace) -> Option<String> {
    let evidence = Evidence::of(trace)
        .filter(|it| it.kind == FailureKind::WrongAnswer && it.calls.len() == 1)?;
    let call = &trace.calls[evidence.calls[0]];
    let sentence = format!(
        "{} answered {} with {}.",
        trace.nodes.get(call.node)?,
        call.request,
        call.response.as_ref()?
    );
    (!sentence.contains('…')).then_some(sentence)
}
