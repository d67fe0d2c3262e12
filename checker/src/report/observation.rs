//! What the check saw, as the headline of a failure. The title of a scenario or of its promise often names a fault that the
//! smallest run no longer has.

use formats::evidence::{Evidence, FailureKind};
use formats::record::{Run, Story};

use super::story::Told;

/// A headline, and the rest of what the check said.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Observation {
    pub headline: String,
    pub rest: String,
}

impl Observation {
    pub fn of(story: &Story, told: Told) -> Observation {
        let headline = match (told, &story.place, story.run) {
            (Told::Promise, _, Run::Written | Run::Answer) => format!("Task: {}", story.promise),
            (Told::Promise, ..) => return Observation::of_check(story),
            (Told::Panic, Some(place), _) => format!("Panic at {}:{}", place.file, place.line),
            (Told::Panic, ..) => "Panic".to_owned(),
            (Told::Storm, ..) => "Endless messages or timers".to_owned(),
        };
        Observation {
            headline,
            rest: story.broken.clone(),
        }
    }

    /// A check may list calls in indented lines. What precedes them is the headline.
    fn of_check(story: &Story) -> Observation {
        let lines = Vec::from_iter(story.broken.lines());
        let is_listed = |line: &&str| line.starts_with(' ');
        let (opening, rest) = lines.split_at(
            lines
                .iter()
                .position(is_listed)
                .unwrap_or(lines.len().min(1)),
        );

        match (rest, only_wrong_answer(story)) {
            ([call, expected], Some(answer)) if is_listed(call) && !is_listed(expected) => {
                Observation {
                    headline: format!("{answer} {expected}"),
                    rest: String::new(),
                }
            }
            _ => Observation {
                headline: opening.join(" "),
                rest: rest.join("\n"),
            },
        }
    }
}

/// A sentence on the wrong answer, if no other call is needed to show that it is wrong, and the trace has it whole.
fn only_wrong_answer(story: &Story) -> Option<String> {
    let trace = story.trace.as_ref()?;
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
