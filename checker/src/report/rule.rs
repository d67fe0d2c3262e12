//! Leads from a broken assertion to the rule of a guide that it checks.

use std::path::Path;

use course::book::links::PAGES;
use course::book::rules::{self, Rule};
use course::model::Exercise;
use runner::grading::{ScenarioResult, assertions};
use runner::interface::own_text;

use super::layout::{field, verbatim};
use super::{Next, Report};

/// The rule whose assertion the run of this result broke.
pub fn broken_rule(root: &Path, exercise: &Exercise, result: &ScenarioResult) -> Option<Rule> {
    let assertion = assertions::broken_in(result)?;
    let course = course::read(root).ok()?;
    rules::of_assertion(&course, exercise, &assertion.name, &own_text(exercise))
}

pub fn label(rule: &Rule) -> &'static str {
    if rule.is_invariant {
        "Invariant"
    } else {
        "Rule"
    }
}

/// An assertion shows where a run went wrong, which need not be the place of the mistake.
pub fn origin(rule: &Rule) -> String {
    let place = rule.place();
    if rule.is_invariant {
        format!("{place} states it, but a mistake in any step can break it")
    } else {
        format!("{place} states it")
    }
}

/// The lines of a report that quote the rule, if there is one.
pub(super) fn lines(report: &Report<'_>, result: &ScenarioResult) -> Vec<String> {
    // A submission or a sabotaged solution is not the code in the exercise's folder.
    if report.next == Next::Elsewhere {
        return Vec::new();
    }
    let Some(rule) = broken_rule(report.root, report.exercise, result) else {
        return Vec::new();
    };

    let mut lines = field(label(&rule), &rule.text);
    lines.extend(field("Guide", &format!("{}.", origin(&rule))));
    lines.extend(match report.next {
        Next::Watching => field("Page", "press p to open it there"),
        _ => verbatim("Page", &format!("{PAGES}/{}:{}", rule.page.path, rule.line)),
    });
    lines
}
