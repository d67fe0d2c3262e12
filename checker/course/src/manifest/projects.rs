//! Checks that the milestones of each project form one chain, which begins with the exercise that has the program.

use std::ops::Range;

use super::exercise::ExerciseManifest;
use super::root::COURSE_FILE;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::diagnostics::source::Source;
use crate::model::{Kind, Milestone};

/// An `exercise.toml` that has no problems of its own.
pub(super) struct Parsed {
    pub source: Source,
    pub manifest: ExerciseManifest,
}

impl Parsed {
    pub fn project(&self) -> Option<&str> {
        let (milestone, _) = self.manifest.milestone.as_ref()?;
        Some(&milestone.project)
    }

    fn problem(&self, code: Code, span: &Range<usize>, message: String) -> Problem {
        Problem::new(code, message).at(&self.source, span.clone(), "")
    }
}

/// The id of an exercise, and its manifest unless that is malformed.
pub(super) type Listed<'l> = (&'l str, Option<&'l Parsed>);

/// Returns at most one problem per exercise. `all` is in the order of the course.
pub(super) fn check(all: &[Listed]) -> Vec<Problem> {
    let problems = all.iter().enumerate().filter_map(|(index, &(id, parsed))| {
        let (parsed, earlier) = (parsed?, &all[..index]);
        wrong_kind(parsed).or_else(|| {
            if parsed.project().is_some_and(|project| project != id) {
                wrong_project(id, parsed, earlier, all).or_else(|| broken_chain(parsed, earlier))
            } else {
                continued_from_outside(parsed, earlier)
            }
        })
    });
    problems.collect()
}

fn find<'l>(listed: &[Listed<'l>], id: &str) -> Option<Listed<'l>> {
    listed.iter().find(|(known, _)| *known == id).copied()
}

fn wrong_kind(parsed: &Parsed) -> Option<Problem> {
    let (_, span) = parsed.manifest.milestone.as_ref()?;
    (parsed.manifest.kind != Kind::Node).then(|| {
        let message = "only an exercise of kind `node` can be a milestone".to_owned();
        let problem = parsed.problem(Code::BadValue, span, message);
        problem.help("write `kind = \"node\"`, or remove [milestone]")
    })
}

fn wrong_project(id: &str, parsed: &Parsed, earlier: &[Listed], all: &[Listed]) -> Option<Problem> {
    let (Milestone { project, .. }, span) = parsed.manifest.milestone.as_ref()?;

    let Some((_, first)) = find(all, project) else {
        let candidates = earlier.iter().map(|(id, _)| *id).chain([id]);
        let advice = did_you_mean(project, candidates).unwrap_or_else(|| {
            format!("write the id of the first milestone, or \"{id}\" to start a project")
        });
        let message = format!("there is no exercise `{project}`");
        return Some(parsed.problem(Code::DanglingId, span, message).help(advice));
    };

    if find(earlier, project).is_none() {
        let message = format!("the first milestone, `{project}`, does not come before `{id}`");
        let advice = format!("change the order in `{COURSE_FILE}`, or name the earliest milestone");
        return Some(parsed.problem(Code::BadValue, span, message).help(advice));
    }

    let advice = match first?.project() {
        Some(its) if its == project => return None,
        Some(its) => format!("its own `project` is \"{its}\"; all milestones must name the first"),
        None => format!("add [milestone] with `project = \"{project}\"` to its `exercise.toml`"),
    };
    let message = format!("`{project}` is not the first milestone of a project");
    Some(parsed.problem(Code::BadValue, span, message).help(advice))
}

fn broken_chain(parsed: &Parsed, earlier: &[Listed]) -> Option<Problem> {
    let (Milestone { project, .. }, project_span) = parsed.manifest.milestone.as_ref()?;
    // A malformed manifest may be that of the previous milestone.
    let may_belong = |(_, other): &&Listed| other.is_none_or(|it| it.project() == Some(project));
    let (previous, Some(_)) = earlier.iter().rfind(may_belong)? else {
        return None;
    };

    let (code, span) = match &parsed.manifest.continues {
        None => (Code::MissingKey, project_span),
        Some((id, span)) if id != previous && find(earlier, id).is_some() => (Code::BadValue, span),
        // An unknown or later exercise is reported as for any `continues`.
        Some(_) => return None,
    };
    let message = format!("this milestone must continue the previous one, `{previous}`");
    let advice = format!("write `continues = \"{previous}\"` below `minutes`");
    Some(parsed.problem(code, span, message).help(advice))
}

/// An exercise with a stub of its own would have to show one of the project's designs there.
fn continued_from_outside(parsed: &Parsed, earlier: &[Listed]) -> Option<Problem> {
    let (id, span) = parsed.manifest.continues.as_ref()?;
    let (_, continued) = find(earlier, id)?;
    let project = continued?.project()?;

    let message = format!("`{id}` is a milestone, so only the next milestone can continue it");
    let advice = format!("write `project = \"{project}\"` under [milestone], or remove this line");
    Some(parsed.problem(Code::BadValue, span, message).help(advice))
}
