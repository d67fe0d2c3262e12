//! Checks that every question of a hunt has only one right answer. Its texts are compared like all other recordings.

use super::check::{Line, failed, line};
use crate::variants::Program;
use crate::variants::replay::{failure, survives};
use course::error::Result;
use course::model::{Course, Exercise};
use course::quiz::hunt::{self, Bug, FILE};
use story::text::count;

/// Replays the plan of each question once per answer. `None` if the exercise has no hunt.
///
/// # Errors
/// If a plan cannot be passed to a suite, or if the reader interrupts it.
pub fn check(
    course: &Course,
    exercise: &Exercise,
    programs: &[&Program],
    strict: bool,
) -> Result<Option<Line>> {
    let cases = match hunt::read(&course.root, exercise) {
        Ok(cases) if cases.is_empty() => return Ok(None),
        Ok(cases) => cases,
        Err(problem) => return Ok(Some(failed("hunt", problem.to_string()))),
    };
    let suite = |bug: &Bug| {
        let name = format!("wrong/{}", bug.slug);
        programs.iter().find(|it| it.variant.name() == name)
    };
    let record = format!("run `cargo checker record {}`", exercise.id);
    let mut reasons = Vec::new();
    let mut is_ambiguous = false;
    for case in &cases {
        let culprit = &case.culprit.slug;
        let story = suite(&case.culprit).map(|suite| failure(suite, &case.plan));
        let Some(story) = story.transpose()?.flatten() else {
            reasons.push(format!(
                "the recorded plan does not break `{culprit}`; {record}"
            ));
            continue;
        };
        for bug in &case.survivors {
            let survived = suite(bug).map(|suite| survives(suite, &story));
            if survived.transpose()? != Some(true) {
                is_ambiguous = true;
                reasons.push(format!(
                    "`{}` does not survive the plan that breaks `{culprit}`; name another survivor in `{FILE}` or \
                     delete that file, then {record}",
                    bug.slug
                ));
            }
        }
    }
    let questions = count(cases.len() as u64, "question");
    let what = format!("{questions} with exactly one right answer");
    Ok(Some(
        line("hunt", reasons, what).outdated(strict || is_ambiguous),
    ))
}
