//! Checks that a suite notices a node that ignores one kind of request, or rejects all.

use std::fs;

use super::sources;
use crate::milestones;
use crate::variants::Program;
use course::error::Result;
use course::model::{Course, Kind};
use course::rust_source::lexer::tokens;
use formats::record::AFTER_A_RESTART;

/// The variants of a contract's `Request`, except those that its own code handles: they may be for a given node.
fn request_variants(contract: &str) -> Vec<String> {
    let words = Vec::from_iter(tokens(contract).map(|token| &contract[token.span]));
    let mut variants = sources::requests(contract);
    variants.retain(|name| !words.windows(4).any(|it| it == ["Request", ":", ":", name]));
    variants
}

/// Describes each kind of request that the solution can ignore without failing a scenario.
///
/// # Errors
/// If the reader interrupts it.
pub fn unnoticed(course: &Course, solution: &Program) -> Result<Vec<String>> {
    let exercise = solution.variant.exercise;
    let mut problems = Vec::new();
    if !matches!(exercise.kind, Kind::Node | Kind::Incident) {
        return Ok(problems);
    }
    let contract = fs::read_to_string(exercise.api_file()).unwrap_or_default();
    let mut variants = request_variants(&contract);
    // A project has one `api.rs`, which already has the requests of later milestones.
    for later in milestones::after(course, exercise)
        .into_iter()
        .filter_map(|it| it.milestone.as_ref())
    {
        variants.retain(|variant| !later.requests.contains(variant));
    }

    'variants: for variant in variants {
        for scenario in &exercise.scenarios {
            if !solution.passes_ignoring(scenario, &variant)? {
                continue 'variants;
            }
        }
        problems.push(format!(
            "in `{}`, a node that ignores every `{variant}` gets all points; send that request, \
             and give it a `Deadline`. Only the last `.requests(…)` and the last `.reads(…)` of a \
             specification count.",
            exercise.id
        ));
    }
    Ok(problems)
}

/// A warning if the solution could reject every request after a restart without failing a scenario.
///
/// # Errors
/// If the reader interrupts it.
pub fn unnoticed_refusals(solution: &Program) -> Result<Option<String>> {
    let exercise = solution.variant.exercise;
    let mut is_testable = false;
    for scenario in exercise.scenarios.iter().rev() {
        is_testable = is_testable || solution.notes_on(scenario)?.has_crashes_and_rejections;
    }
    if !is_testable {
        return Ok(None);
    }

    // The scenarios with crashes are usually the last.
    for scenario in exercise.scenarios.iter().rev() {
        if !solution.passes_ignoring(scenario, AFTER_A_RESTART)? {
            return Ok(None);
        }
    }
    Ok(Some(format!(
        "in `{}`, a node that rejects every request after a restart gets all points; say which node must serve which \
         request, with `must_serve`",
        exercise.id
    )))
}

#[cfg(test)]
mod tests {
    #[test]
    fn requests_to_a_given_node_are_left_out() {
        let contract = "/// See [`Request::Put`].
            enum Request { Put(u64), Get { key: u64 }, Audit }
            enum Response { Done }
            fn given(it: Request) { if let Request::Audit = it {} }";
        assert_eq!(super::request_variants(contract), ["Put", "Get"]);
    }
}
