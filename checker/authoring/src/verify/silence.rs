//! Checks that a suite notices a node that ignores one kind of request, or rejects all.

use std::fs;

use crate::variants::Program;
use course::error::Result;
use course::model::Kind;
use course::rust_source::lexer::tokens;
use formats::record::AFTER_A_RESTART;

/// The variants of a contract's `Request`, except those that its own code handles: they may be for a given node.
fn request_variants(contract: &str) -> Vec<String> {
    let words = Vec::from_iter(tokens(contract).map(|token| &contract[token.span]));
    let mut variants = Vec::new();
    for item in syn::parse_file(contract)
        .into_iter()
        .flat_map(|file| file.items)
    {
        if let syn::Item::Enum(item) = item
            && item.ident == "Request"
        {
            variants.extend(item.variants.iter().map(|it| it.ident.to_string()));
        }
    }
    variants.retain(|name| !words.windows(4).any(|it| it == ["Request", ":", ":", name]));
    variants
}

/// Describes each kind of request that the solution can ignore without failing a scenario.
///
/// # Errors
/// If the reader interrupts it.
pub fn unnoticed(solution: &Program) -> Result<Vec<String>> {
    let exercise = solution.variant.exercise;
    let mut problems = Vec::new();
    if !matches!(exercise.kind, Kind::Node | Kind::Incident) {
        return Ok(problems);
    }
    let contract = fs::read_to_string(exercise.api_file()).unwrap_or_default();
    'variants: for variant in request_variants(&contract) {
        for scenario in &exercise.scenarios {
            if !solution.passes_ignoring(scenario, &variant)? {
                continue 'variants;
            }
        }
        problems.push(format!("in `{}`, a node that ignores every `{variant}` gets all points; send that request, and give it a `Deadline`", exercise.id));
    }
    Ok(problems)
}

/// A warning if the solution could reject every request after a restart without failing a scenario.
///
/// # Errors
/// If the reader interrupts it.
pub fn unnoticed_refusals(solution: &Program) -> Result<Option<String>> {
    let exercise = solution.variant.exercise;
    let suite = fs::read_to_string(exercise.folder.join("tests/grade.rs")).unwrap_or_default();
    let words = Vec::from_iter(tokens(&suite).map(|token| &suite[token.span]));
    let calls = |method: &str| words.windows(3).any(|it| it == [".", method, "("]);
    // Only a specification with `success` says which responses are rejections.
    if !calls("success") || !calls("crashes") && !calls("crashes_of") {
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
