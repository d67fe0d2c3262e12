//! Splits the message of a failed check into a headline and the rest.

use formats::evidence::{Evidence, FailureKind};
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
    /// A check may list calls in indented lines. What precedes them is the headline.
    pub fn of(message: &str, trace: Option<&Trace>) -> Observed {
        let lines = Vec::from_iter(message.lines());
        let is_listed = |line: &&str| line.starts_with(' ');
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
