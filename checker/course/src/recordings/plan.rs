//! Reads saved plans, which a person may have edited.

use std::path::Path;

use formats::plan::{Fault, MANY_ENTRIES, PLAN_FORMAT, Plan};
use serde_json::error::Category;

use super::migrations::format_of;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::diagnostics::source::Source;
use crate::model::{Exercise, Scenario};

/// The maximum size of a saved plan, in bytes.
const PLAN_LIMIT: u64 = 16 * 1024 * 1024;

/// Reads the plan saved in `path`; error messages call it `name`.
///
/// # Errors
/// The first problem of the file.
pub fn read(path: &Path, name: &str) -> Result<Plan, Problem> {
    parse(
        &Source::read(path, name, PLAN_LIMIT).map_err(|mut problem| {
            problem.help =
                vec!["let `cargo checker run EXERCISE` save one, or pass another file".to_owned()];
            problem
        })?,
    )
}

/// Reads a saved plan.
///
/// # Errors
/// The first problem: not JSON, another format, not a plan, or a rounded seed.
pub fn parse(source: &Source) -> Result<Plan, Problem> {
    if let Some(format) = format_of(&source.text)
        && !(1..=u64::from(PLAN_FORMAT)).contains(&format)
    {
        let message = format!(
            "format {format} is not supported; this checker reads formats 1 to {PLAN_FORMAT}"
        );
        let start = source.text.find("\"format\"").unwrap_or(0);
        let advice = if format > u64::from(PLAN_FORMAT) {
            "update the checker: a newer one saved this plan"
        } else {
            "save the plan again with `cargo checker run EXERCISE`"
        };
        let span = start..start + "\"format\"".len();
        return Err(Problem::new(Code::Format, message)
            .at(source, span, "")
            .help(advice));
    }
    let plan = formats::json::read_plan(&source.text).map_err(|error| {
        let what = match error.classify() {
            Category::Data => "this is not a plan",
            Category::Syntax | Category::Eof | Category::Io => "this is not JSON",
        };
        let words = error.to_string();
        let words = words
            .rsplit_once(" at line ")
            .map_or(words.as_str(), |(words, _)| words);
        let start = source.line_span(error.line()).start + error.column().saturating_sub(1);
        let problem = Problem::new(Code::Json, format!("{what}: {words}"));
        let advice = match words.contains("floating point") && words.contains("u64") {
            true => ORIGINAL,
            false => "fix it here, or save it again with `cargo checker run EXERCISE`",
        };
        problem.at(source, start..start + 1, "").help(advice)
    })?;
    if has_lost_its_seed(&plan) {
        let start = source.text.find("\"random\"").unwrap_or(0);
        let problem = Problem::new(Code::BadValue, "the numbers in this plan were rounded");
        let span = start..start + "\"random\"".len();
        return Err(problem.at(source, span, "").help(ORIGINAL));
    }
    Ok(plan)
}

/// Whether a tool may have rounded the seed of this plan, which has no exact copy of it.
pub fn is_doubtful(plan: &Plan) -> bool {
    plan.random_text.is_none() && looks_rounded(plan.random)
}

/// Whether this is what a tool would write that holds numbers as doubles. About one random number in 300 looks so by chance.
fn looks_rounded(number: u64) -> bool {
    let double = number as f64;
    number > 1 << 53 && (double as u64 == number || double.to_string() == number.to_string())
}

/// Whether a tool has rounded `random`, beyond doubt: the plan's hashes look rounded, too. The simulator still recognizes
/// those, but another seed is another run.
fn has_lost_its_seed(plan: &Plan) -> bool {
    let hashes = plan.faults.iter().filter_map(|fault| match fault {
        Fault::Lose { message }
        | Fault::Duplicate { message, .. }
        | Fault::Delay { message, .. } => Some(message.contents),
        Fault::Late { timer, .. } => Some(timer.timer),
        _ => None,
    });
    let mut hashes = hashes.filter(|hash| *hash > 1 << 53).peekable();
    is_doubtful(plan) && hashes.peek().is_some() && hashes.all(looks_rounded)
}

const ORIGINAL: &str = "use the original plan, and edit it as text: JavaScript, jq and spreadsheets round large numbers";

/// The problem of the plan in `path`, which a suite has rejected for this `reason`. Only a suite knows its nodes.
pub fn unfit(reason: &str, path: &Path) -> Problem {
    Problem::new(Code::BadValue, reason)
        .in_file(path.display().to_string())
        .help("correct it, or save it again with `cargo checker run EXERCISE`")
}

/// The problem of the plan in `path`, if its size explains why a suite fell silent. Other suites can replay plans of that size.
pub fn too_large(path: &Path) -> Option<Problem> {
    let plan = read(path, "").ok()?;
    if plan.operations.len() + plan.faults.len() < MANY_ENTRIES {
        return None;
    }
    Some(unfit(&plan.too_large(), path))
}

/// The scenario of this exercise that the plan is for.
///
/// # Errors
/// If there is none.
pub fn check_scenario<'e>(
    plan: &Plan,
    exercise: &'e Exercise,
    name: &str,
) -> Result<&'e Scenario, Problem> {
    let tests = || {
        exercise
            .scenarios
            .iter()
            .map(|scenario| scenario.test.as_str())
    };
    if let Some(scenario) = exercise.scenario(&plan.scenario) {
        return Ok(scenario);
    }
    let message = format!(
        "this plan is for `{}`, which is not a scenario of `{}`",
        plan.scenario.escape_debug(),
        exercise.id
    );
    let advice = did_you_mean(&plan.scenario, tests()).unwrap_or_else(|| {
        format!(
            "choose another plan; the scenarios are {}",
            tests().collect::<Vec<_>>().join(", ")
        )
    });
    Err(Problem::new(Code::DanglingId, message)
        .in_file(name)
        .help(advice))
}
