//! The stages in which an exercise is solved.

use std::ops::RangeInclusive;

use super::table::{At, Table};
use crate::diagnostics::problem::{Code, Problem};
use crate::model::Scenario;

pub(super) const STAGES: RangeInclusive<u64> = 1..=100;

fn stage_in_title(title: &str) -> Option<u64> {
    let (number, _) = title.strip_prefix("stage ")?.split_once(':')?;
    number.parse().ok()
}

/// Gives each scenario its stage: its key `stage`, or else the number in a title like `stage 2: …`.
/// Reports stages that are missing or contradict a title.
pub(super) fn assign(
    top: &Table,
    scenarios: Vec<(At<Scenario>, Option<At<u64>>)>,
) -> Vec<At<Scenario>> {
    // An invalid stage has been reported already, and would look like a missing one.
    let is_required = !top.has_problems() && scenarios.iter().any(|(_, key)| key.is_some());

    let mut staged = Vec::new();
    for ((mut scenario, test_span), key) in scenarios {
        match (key, stage_in_title(&scenario.title)) {
            (Some((stage, span)), Some(in_title)) if stage != in_title => {
                let message = format!("`stage` is {stage}, but the title says stage {in_title}");
                let problem = Problem::new(Code::BadValue, message).help("change one of them");
                top.report(problem.at(top.source(), span, ""));
            }
            (Some((stage, _)), _) | (None, Some(stage)) => scenario.stage = Some(stage),
            (None, None) if is_required => {
                let message = "this scenario has no `stage`, but others do";
                let advice = "add a line like `stage = 1`, or remove `stage` from all scenarios";
                let problem = Problem::new(Code::MissingKey, message).help(advice);
                top.report(problem.at(top.source(), test_span.clone(), ""));
            }
            (None, None) => {}
        }
        staged.push((scenario, test_span));
    }
    staged
}

#[cfg(test)]
mod tests {
    use std::fs;

    use crate::read_exercise;

    /// The stages of scenarios that each have this title and this extra line, or the messages of all problems.
    fn stages(scenarios: &[(&str, &str)]) -> Result<Vec<Option<u64>>, Vec<String>> {
        let mut text = "title = 't'\nsummary = 's'\nkind = 'node'\nminutes = 1\n".to_owned();
        for (index, (title, line)) in scenarios.iter().enumerate() {
            text += &format!("[[scenario]]\ntest = 't{index}'\ntitle = '{title}'\n{line}\n");
            text += "points = 1\nhint = 'h'\n";
        }
        text += &"[[hint]]\ntext = 'h'\n".repeat(3);
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().join("exercises/a/b");
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("exercise.toml"), text).unwrap();
        let exercise = read_exercise(root.path(), "a", "b")
            .map_err(|problems| Vec::from_iter(problems.into_iter().map(|it| it.message)))?;
        Ok(exercise.scenarios.iter().map(|it| it.stage).collect())
    }

    #[test]
    fn a_stage_comes_from_the_key_or_else_from_the_title() {
        let found = stages(&[
            ("a", "stage = 2"),
            ("stage 1: b", "stage = 1"),
            ("stage 10: c", ""),
        ]);
        assert_eq!(found.unwrap(), [Some(2), Some(1), Some(10)]);
    }

    #[test]
    fn without_the_key_any_titles_are_valid() {
        let found = stages(&[("stage 0: a", ""), ("b", ""), ("stage two: c", "")]);
        assert_eq!(found.unwrap(), [Some(0), None, None]);
    }

    #[test]
    fn each_mistake_is_reported_once() {
        for (title, line, message) in [
            ("b", "", "has no `stage`, but others do"),
            ("b", "stage = 0", "out of range"),
            ("b", "stage = -1", "out of range"),
            ("b", "stage = 101", "out of range"),
            ("b", "stage = '2'", "`stage`"),
            ("b", "stages = 2", "`stages`"),
            (
                "stage 3: b",
                "stage = 2",
                "is 2, but the title says stage 3",
            ),
        ] {
            let found = stages(&[("a", "stage = 1"), (title, line)]).unwrap_err();
            assert!(
                matches!(&found[..], [only] if only.contains(message)),
                "{line}: {found:?}"
            );
        }
    }
}
