//! Checks that `mistakes.json` says how the wrong implementations fail now.

use super::check::{Line, line};
use crate::record;
use crate::variants::Program;
use course::error::Result;
use course::model::Exercise;
use runner::grading::mistakes::{self, FILE};
use story::text::count;

/// `None` if the exercise has no such file.
///
/// # Errors
/// If the reader interrupts it.
pub fn check(exercise: &Exercise, programs: &[&Program], strict: bool) -> Result<Option<Line>> {
    if !record::mistakes::are_kept(exercise) {
        return Ok(None);
    }
    let known = mistakes::read(exercise);
    let mut names = Vec::new();
    for program in programs {
        let Some(now) = record::mistakes::mistake(program)? else {
            continue;
        };
        let is_known = known.iter().any(|known| {
            let has = |(test, signs)| {
                known
                    .failures
                    .get(test)
                    .is_some_and(|it| it.describe(signs))
            };
            known.hint == exercise.current_name(&now.hint) && now.failures.iter().all(has)
        });
        names.extend((!is_known).then(|| format!("`{}`", program.variant.name())));
    }
    let reasons = match names.as_slice() {
        [] => Vec::new(),
        names => vec![format!(
            "`{FILE}` does not match how {} fails now; run `cargo checker wrong record {}`",
            names.join(" or "),
            exercise.id
        )],
    };
    let there = format!(
        "the records of {} are up to date",
        count(known.len() as u64, "mistake")
    );
    // No release wrote a file from which nothing can be read.
    let strict = strict || known.is_empty();
    Ok(Some(line("hints", reasons, there).outdated(strict)))
}
