//! Checks the style of an exercise's code, because readers learn style from it too: it must be clean for clippy and rustfmt.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};

use walkdir::WalkDir;

use super::check::{Line, line};
use crate::variants::{Kind, Program, Variant, workspace};
use course::error::Result;
use course::model::{Course, Exercise};
use runner::cargo::tool;
use runner::processes::failed;

/// The files of an exercise and its solution that rustfmt would change, each with what to do.
///
/// # Errors
/// If rustfmt cannot be started.
fn unformatted(course: &Course, exercise: &Exercise) -> Result<Vec<String>> {
    let folders = [&exercise.folder, &exercise.solution];
    let names: Vec<String> = folders
        .into_iter()
        .flat_map(|folder| WalkDir::new(folder).sort_by_file_name())
        .flatten()
        .map(|file| exercise.relative(&course.root, file.path()))
        .filter(|name| name.ends_with(".rs"))
        .collect();
    let output = Command::new(tool("rustfmt"))
        .args(["--check", "--files-with-diff", "--edition", "2024"])
        .args(&names)
        .current_dir(&course.root)
        .stdin(Stdio::null())
        .output()
        .map_err(|error| failed("start rustfmt", error))?;
    // What rustfmt cannot read does not compile, and that is reported elsewhere.
    let changed = String::from_utf8_lossy(&output.stdout);
    let is_changed = |name: &&String| changed.lines().any(|path| Path::new(path).ends_with(name));
    let stub = exercise.relative(&course.root, &exercise.learner_file());
    let reasons = names.iter().filter(is_changed).map(|name| {
        let rustfmt = "rustfmt --edition 2024";
        if *name == stub {
            return format!(
                "the generated `{name}` is not formatted; run `cargo checker stub {}`. If that does not help, find the \
                 place with `{rustfmt} --check {name}`, and change the solution's markers there",
                exercise.id
            );
        }
        format!("`{name}` is not formatted; run `{rustfmt} {name}`")
    });
    Ok(reasons.collect())
}

/// What clippy reports about the stub, the solution and the suite, by exercise. Exercises whose stub or solution was not
/// built are left out.
///
/// # Errors
/// If cargo cannot be started.
pub fn clippy(course: &Course, programs: &[&Program]) -> Result<BTreeMap<String, Vec<String>>> {
    let mut ready: BTreeMap<String, Vec<(&Variant, &[String])>> = BTreeMap::new();
    for Program {
        variant, warnings, ..
    } in programs
    {
        let known = match variant.kind {
            // The check of the stub reports the compiler's own warnings.
            Kind::Stub => warnings.as_slice(),
            Kind::Solution => &[],
            _ => continue,
        };
        let all = ready.entry(variant.exercise.id.clone()).or_default();
        all.push((variant, known));
    }
    let is_solution = |(variant, _): &(&Variant, _)| matches!(variant.kind, Kind::Solution);
    ready.retain(|_, all| all.len() > 1 && all.iter().any(is_solution));
    if ready.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut arguments = vec![
        "clippy",
        "--no-deps",
        "--lib",
        "--test",
        "grade",
        "--keep-going",
    ];
    let mut packages = Vec::new();
    for (variant, _) in ready.values().flatten() {
        arguments.extend(["--package", &variant.package]);
        packages.push(variant.package());
    }
    // Since the build, another `verify` may have given the workspace other members.
    let workspace = workspace(course);
    let _lock = workspace.lock()?;
    workspace.write(course, &packages)?;
    let output = workspace.cargo(&arguments)?;
    let complaints =
        |(variant, known): &(&Variant, &[String])| match output.packages.get(&variant.package) {
            Some(package) => {
                let new = package
                    .diagnostics
                    .iter()
                    .filter(|said| !known.contains(&said.text));
                new.map(|said| variant.at_home(&said.text)).collect()
            }
            None => vec![format!("it was not checked:\n{}", output.said)],
        };
    let reported = ready.iter().map(|(id, all)| {
        let mut said: Vec<String> = Vec::new();
        for complaint in all.iter().flat_map(complaints) {
            // The stub and the solution have the same suite.
            if !said.contains(&complaint) {
                said.push(complaint);
            }
        }
        (id.clone(), said)
    });
    Ok(reported.collect())
}

/// The check of the code's style; `None` if there is nothing to say because the solution was not built.
///
/// # Errors
/// If rustfmt cannot be started.
pub fn check(
    course: &Course,
    exercise: &Exercise,
    linted: &BTreeMap<String, Vec<String>>,
) -> Result<Option<Line>> {
    let mut reasons = unformatted(course, exercise)?;
    let said = linted.get(&exercise.id);
    if said.is_none() && reasons.is_empty() {
        return Ok(None);
    }
    let said = said.into_iter().flatten().map(String::as_str);
    let (deprecated, complaints): (Vec<&str>, Vec<&str>) = said.partition(|it| is_deprecation(it));
    if !complaints.is_empty() {
        reasons.push(format!("clippy complains:\n{}", complaints.join("\n")));
    }
    let mut accepted = "rustfmt and clippy accept the code".to_owned();
    if !deprecated.is_empty() {
        let package = format!("{}-solution", exercise.id);
        accepted += &format!(
            "; it uses deprecated items, and `cargo clippy -p {package} --tests` names their replacements"
        );
    }
    Ok(Some(line("style", reasons, accepted)))
}

/// Whether a warning only names the successor of an item. An exercise that was sound with an earlier release stays sound.
pub fn is_deprecation(warning: &str) -> bool {
    warning.starts_with("warning: use of deprecated")
}
