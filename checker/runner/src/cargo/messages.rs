//! Cargo's messages with `--message-format=json`, grouped by package.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use course::error::BuildErrors;
use serde::{Deserialize, Serialize};
use story::words::uncolored;

use super::paths::without_detours;
use crate::conflict_markers;

/// The result of a call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    /// Artifacts and diagnostics, by the name of the package.
    pub packages: BTreeMap<String, Package>,
    /// What cargo printed on standard error.
    pub said: String,
    /// The manifests of exercises at which cargo has stopped, relative to the course.
    pub rejected_manifests: Vec<String>,
    /// Whether cargo succeeded.
    pub succeeded: bool,
    /// The warnings, with their places.
    pub warnings: Vec<Warning>,
    /// The packages with an artifact that was not up to date.
    pub compiled: BTreeSet<String>,
    /// The files of those artifacts.
    pub compiled_files: BTreeSet<PathBuf>,
}

/// The result for a package.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Package {
    /// The artifacts.
    pub artifacts: Vec<Artifact>,
    /// The compiler's messages.
    pub diagnostics: Vec<Diagnostic>,
    /// Whether it is a local package, not one from a registry.
    pub is_local: bool,
}

/// An artifact, built by this call or an earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Artifact {
    /// The name of the target.
    pub target: String,
    /// The kinds of the target: `lib`, `bin`, `test`, …
    pub kinds: Vec<String>,
    /// Its main source file.
    pub source: PathBuf,
    /// The files that were built.
    pub files: Vec<PathBuf>,
    /// The executable among them, if there is one.
    pub program: Option<PathBuf>,
}

/// A message of the compiler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Its severity.
    pub severity: Severity,
    /// The name and the kinds of its target.
    pub target: (String, Vec<String>),
    /// The message, as the compiler shows it, with advice if it shows conflict markers.
    pub text: String,
}

/// A warning of the compiler, with its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Warning {
    /// The name of its lint, such as `unused_must_use`; empty if it has none.
    pub lint: String,
    /// Its first line.
    pub message: String,
    /// The file, relative to the workspace.
    pub file: String,
    /// The line, counted from one.
    pub line: usize,
    /// All of it, without color.
    pub text: String,
}

impl Warning {
    /// Reads a line of JSON from cargo or from the compiler. `None` if it is not a warning.
    pub(crate) fn parse(line: &str) -> Option<Warning> {
        let line = Some(line).filter(|line| line.contains("\"warning\""))?;
        let from_cargo = || serde_json::from_str::<Line>(line).ok()?.message;
        let message = serde_json::from_str::<Message>(line)
            .ok()
            .or_else(from_cargo)
            .filter(|it| it.level == "warning")?;
        let span = message.spans.into_iter().find(|span| span.is_primary)?;
        Some(Warning {
            lint: message.code.map(|it| it.code).unwrap_or_default(),
            message: message.message,
            file: without_detours(&span.file_name),
            line: span.line_start,
            text: without_detours(&uncolored(&message.rendered?)),
        })
    }
}

/// The severity of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// The target is not built.
    Error,
    /// The target is built anyway.
    Warning,
}

impl Package {
    /// The executable of the target with this kind and name.
    pub fn program(&self, kind: &str, target: &str) -> Option<PathBuf> {
        let mut artifacts = self.artifacts.iter();
        let made =
            artifacts.find(|artifact| is(&artifact.kinds, kind) && artifact.target == target)?;
        made.program.clone()
    }

    /// The messages of this severity.
    pub fn texts(&self, severity: Severity) -> impl Iterator<Item = &str> {
        let diagnostics = self.diagnostics.iter();
        diagnostics.filter_map(move |diagnostic| {
            (diagnostic.severity == severity).then_some(diagnostic.text.as_str())
        })
    }
}

impl Diagnostic {
    /// Whether it is about a target of this kind.
    pub fn is_about(&self, kind: &str) -> bool {
        is(&self.target.1, kind)
    }
}

fn is(kinds: &[String], kind: &str) -> bool {
    kinds.iter().any(|known| known == kind)
}

impl Output {
    /// Adds a line of cargo's standard output. Ignores other lines, because procedural macros and build scripts print there
    /// too.
    pub fn take_in(&mut self, text: &str) {
        self.warnings.extend(Warning::parse(text));
        if let Ok(line) = serde_json::from_str::<Line>(text) {
            if line.fresh == Some(false) {
                self.compiled.insert(name(&line.package_id).to_owned());
                self.compiled_files.extend(line.filenames.iter().cloned());
            }
            self.add(line);
        }
    }

    fn add(&mut self, line: Line) {
        let Line {
            package_id,
            target,
            message,
            filenames,
            executable,
            ..
        } = line;
        let package = self
            .packages
            .entry(name(&package_id).to_owned())
            .or_default();
        package.is_local = package_id.starts_with("path+");
        match message {
            Some(message) => package.diagnostics.extend(message.read(target)),
            None => package.artifacts.push(Artifact {
                target: target.name,
                kinds: target.kind,
                source: target.src_path,
                files: filenames,
                program: executable,
            }),
        }
    }

    /// All errors of compilers; if there are none, cargo's own error.
    pub fn complaints(&self) -> BuildErrors {
        let packages = self.packages.values();
        let errors: Vec<&str> = packages
            .flat_map(|package| package.texts(Severity::Error))
            .collect();
        let messages = if errors.is_empty() {
            complaint(&self.said)
        } else {
            errors.concat()
        };
        BuildErrors {
            messages,
            manifests: self.rejected_manifests.clone(),
        }
    }
}

/// The errors in the compiler's own JSON output. `None` unless all of them point into the code.
pub(crate) fn compiler_errors(stderr: &str) -> Option<String> {
    let mut errors: Vec<String> = Vec::new();
    for line in stderr.lines() {
        // The compiler also tells cargo about its files and about unused dependencies.
        let kind = line.strip_prefix(r#"{"$message_type":"#);
        if kind.is_some_and(|kind| !kind.starts_with(r#""diagnostic""#)) {
            continue;
        }
        let message: Message = serde_json::from_str(line).ok()?;
        let has_place = !message.spans.is_empty();
        match message.read(Target::default()) {
            Some(Diagnostic {
                severity: Severity::Error,
                ..
            }) if !has_place => return None,
            Some(Diagnostic {
                severity: Severity::Error,
                text,
                ..
            }) => errors.push(text),
            _ => {}
        }
    }
    (!errors.is_empty()).then(|| errors.concat())
}

/// Cargo's own error in its standard error, for when no compiler reported one.
fn complaint(said: &str) -> String {
    let start = said.lines().position(|line| line.starts_with("error"));
    let lines: Vec<&str> = said.lines().skip(start.unwrap_or(0)).collect();
    if lines.is_empty() {
        "error: cargo ended without building anything\n".to_owned()
    } else {
        conflict_markers::with_advice(lines.join("\n") + "\n")
    }
}

/// One message of cargo, with only the fields that are needed here.
#[derive(Deserialize)]
struct Line {
    package_id: String,
    target: Target,
    message: Option<Message>,
    #[serde(default)]
    filenames: Vec<PathBuf>,
    executable: Option<PathBuf>,
    fresh: Option<bool>,
}

#[derive(Default, Deserialize)]
struct Target {
    kind: Vec<String>,
    name: String,
    src_path: PathBuf,
}

#[derive(Deserialize)]
struct Message {
    level: String,
    message: String,
    rendered: Option<String>,
    #[serde(default)]
    spans: Vec<Span>,
    code: Option<Lint>,
}

#[derive(Deserialize)]
struct Span {
    file_name: String,
    line_start: usize,
    is_primary: bool,
}

#[derive(Deserialize)]
struct Lint {
    code: String,
}

impl Message {
    /// Converts errors and warnings. Skips notes, which belong to an earlier message, and summaries such as
    /// `2 warnings emitted`.
    fn read(self, target: Target) -> Option<Diagnostic> {
        let severity = match self.level.as_str() {
            "warning" if self.spans.is_empty() => return None,
            "warning" => Severity::Warning,
            level if level.starts_with("error") => Severity::Error,
            _ => return None,
        };
        if self.message.starts_with("aborting due to") {
            return None;
        }
        let text = without_detours(&self.rendered.unwrap_or(self.message));
        Some(Diagnostic {
            severity,
            target: (target.name, target.kind),
            text: match severity {
                Severity::Error => conflict_markers::with_advice(text),
                Severity::Warning => text,
            },
        })
    }
}

/// The name in `path+file:///course/exercises/chapter/request-reply#0.1.0` or `…#name@0.1.0`.
fn name(id: &str) -> &str {
    let (location, fragment) = id.rsplit_once('#').unwrap_or((id, ""));
    match fragment.split_once('@') {
        Some((name, _)) => name,
        None if fragment.starts_with(|sign: char| sign.is_ascii_digit()) => location
            .trim_end_matches('/')
            .rsplit('/')
            .next()
            .unwrap_or(location),
        None => fragment,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packages_are_known_by_every_form_of_their_id() {
        assert_eq!(
            name("path+file:///a/b/request-reply#0.1.0"),
            "request-reply"
        );
        assert_eq!(
            name("path+file:///a/other-folder#request-reply@0.1.0"),
            "request-reply"
        );
        assert_eq!(
            name("registry+https://example.org/index#serde@1.0.0"),
            "serde"
        );
    }

    #[test]
    fn of_cargos_own_words_only_the_complaint_stays() {
        assert_eq!(
            complaint("  Updating index\nerror: no such package\n  help: x\n"),
            "error: no such package\n  help: x\n"
        );
        assert_eq!(
            complaint(""),
            "error: cargo ended without building anything\n"
        );
    }
}
