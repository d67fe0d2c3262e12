//! Finds a new milestone's place in its project, and turns the template of a node into that of a first milestone.

use super::names::Names;
use super::template::{self, File, Kind};
use course::error::{Error, Result};
use course::model::{CONTRACT_FILE, Course, Exercise};
use course::rust_source::suite;

/// The milestone that the new one continues; `None` if it starts the project.
///
/// # Errors
/// If there is no such project, or if the new exercise's kind or chapter does not fit.
pub fn previous_milestone<'c>(
    course: &'c Course,
    project: &str,
    kind: Kind,
    names: &Names,
) -> Result<Option<&'c Exercise>> {
    if kind != Kind::Node {
        let message =
            "only an exercise of kind `node` can be a milestone\nOmit `--kind` or `--project`.";
        return Err(Error::Usage(message.to_owned()));
    }
    if project == names.exercise {
        return Ok(None);
    }

    let Some(previous) = course.exercises().filter(|it| belongs(it, project)).last() else {
        if course
            .exercises()
            .any(|exercise| exercise.id == project && can_start_project(exercise))
        {
            return Err(Error::Usage(format!(
                "`{project}` is an exercise, but not a project\n\
                 You can make it the first milestone of one:\n  \
                 1. Move the promises from its src/api.rs to a new file, {CONTRACT_FILE},\n     \
                 beside its exercise.toml. Leave out the `//!`.\n  \
                 2. Add these lines to the end of its exercise.toml:\n       \
                 [milestone]\n       \
                 project = \"{project}\"\n\
                 Then run this command again. See \"Adding a project\" in the instructor's guide."
            )));
        }

        let firsts = course.exercises().filter(|it| belongs(it, &it.id));
        let known = firsts.map(|it| format!("\nTo extend `{0}`, write `--project {0}`.", it.id));
        return Err(Error::Usage(format!(
            "there is no project `{}`\n\
             A project has the id of its first milestone.\n\
             To start one, write `--project {}`.{}",
            project.escape_debug(),
            names.exercise,
            String::from_iter(known)
        )));
    };

    let mut earlier = course
        .chapters
        .iter()
        .take_while(|it| it.id != previous.chapter);
    if earlier.any(|chapter| chapter.id == names.chapter) {
        return Err(Error::Usage(format!(
            "the next milestone must come after `{}`\nPut it in `{}` or in a later chapter.",
            previous.id, previous.chapter
        )));
    }
    Ok(Some(previous))
}

fn can_start_project(exercise: &Exercise) -> bool {
    exercise.kind == course::model::Kind::Node && exercise.continues.is_none()
}

fn belongs(exercise: &Exercise, project: &str) -> bool {
    exercise
        .milestone
        .as_ref()
        .is_some_and(|milestone| milestone.project == project)
}

/// The files of a node's template, with the promises and the specification in files of their own.
pub fn first_milestone(node: Vec<File>, names: &Names) -> Vec<File> {
    let home = format!("exercises/{}/{}/", names.chapter, names.exercise);
    let mut files = Vec::new();
    for (name, text) in node {
        let text = match name.strip_prefix(&home) {
            Some("exercise.toml") => {
                let tables = format!(
                    "[milestone]\nproject = \"{}\"\n\n[[scenario]]",
                    names.exercise
                );
                text.replacen("[[scenario]]", &tables, 1)
            }
            Some("src/api.rs") => {
                let (promises, types) = split_contract(&text);
                files.push((format!("{home}{CONTRACT_FILE}"), promises));
                types
            }
            Some("tests/grade.rs") => {
                let (specification, tests) = split_suite(&text, &names.exercise.replace('-', "_"));
                files.push((format!("{home}tests/specification/mod.rs"), specification));
                tests
            }
            _ => text,
        };
        files.push((name, text));
    }
    files
}

/// Splits the template's `api.rs` into the promises, as Markdown, and the rest.
pub fn split_contract(api: &str) -> (String, String) {
    let (comment, types) = api
        .split_once("\n\n")
        .expect("the template begins with a comment");
    let (title, promises) = comment
        .split_once("\n//!\n")
        .expect("the comment has a title");
    (
        promises.replace("//! ", "").replace("//!", "") + "\n",
        format!("{title}\n\n{types}"),
    )
}

/// Splits the template's suite into the module that milestones share, and the tests.
fn split_suite(suite: &str, library: &str) -> (String, String) {
    let (comment, code) = suite
        .split_once("\n\n")
        .expect("the template begins with a comment");
    let (_, first_test) = suite::tests(code).remove(0);
    let empty_line = code[..first_test.start]
        .rfind("\n\n")
        .expect("the specification comes before the tests");
    let (shared, tests) = code.split_at(empty_line + 2);

    let shared = shared
        .replace(&format!("use {library}::"), "use crate::")
        .replace("NodeId, ", "")
        .replace("src/api.rs", CONTRACT_FILE)
        .replace("fn contract", "#[track_caller]\npub fn contract")
        .replace("fn unreliable_network", "pub fn unreliable_network");
    (
        format!(
            "//! The specification that all milestones share. Each suite imports `Replica` and `api` for it.\n\n{shared}"
        ),
        format!(
            "{comment}\n\n\
             use {library}::{{Replica, api}};\n\
             use simulator::{{Faults, NodeId, Simulation, ms}};\n\n\
             // A milestone need not use all of it.\n\
             #[allow(dead_code)]\n\
             mod specification;\n\n\
             use api::Request;\n\
             use specification::{{contract, unreliable_network}};\n\n\
             {tests}"
        ),
    )
}

/// A milestone's page, which includes its promises.
pub fn page(names: &Names) -> String {
    let contract = format!(
        "../../../exercises/{}/{}/{CONTRACT_FILE}",
        names.chapter, names.exercise
    );
    let directives = format!("{{{{#include {contract}}}}}\n\n{{{{#exercise");
    template::page(Kind::Node, names).replacen("{{#exercise", &directives, 1)
}
