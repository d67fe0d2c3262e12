//! Holds cargo to [our rule](super::snapshot).
//!
//! Cargo compares dates, and treats all copies of a package that share a build folder as one. So
//! each artifact of a local package gets a *fingerprint*: a file beside it that says which contents
//! it was compiled from. An artifact without a matching fingerprint is deleted, and built again.

use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, process};

use super::clock::BuildStart;
use super::dep_info::{DepInfo, compiler_output, dep_info_beside};
use super::snapshot::have_changed_since;
use super::{Artifact, Output, build_folder_of};
use crate::cache::{Key, changed};

/// Checks what cargo reports, in all the calls that one build needs.
pub struct Freshness {
    /// The folder in which the compiler runs.
    workspace: PathBuf,
    /// The course's folder, without links.
    course: String,
    /// Where the course's tools and their libraries are, without links.
    tools: Option<PathBuf>,
    /// Stands for sources that are unknown. No other build has the same text.
    nonce: String,
}

/// An artifact of a local package.
struct Unit<'a> {
    package: &'a str,
    artifact: &'a Artifact,
    /// The file that the compiler wrote.
    output: PathBuf,
    /// `None` if they are unknown.
    sources: Option<Vec<PathBuf>>,
    was_compiled: bool,
    is_tool: bool,
}

impl Unit<'_> {
    fn is_program(&self) -> bool {
        self.artifact.program.is_some()
    }
}

impl Freshness {
    pub fn new(course: &Path, workspace: &Path) -> Freshness {
        let real = course.canonicalize().unwrap_or_else(|_| course.to_owned());
        Freshness {
            workspace: workspace.to_owned(),
            course: real.to_string_lossy().into_owned(),
            tools: course.join("checker").canonicalize().ok(),
            nonce: format!("{} {:?}", process::id(), SystemTime::now()),
        }
    }

    /// Writes the fingerprints of what cargo has compiled since it `began`. Returns the files that
    /// may have been made from other contents.
    pub fn doubtful_files(&self, built: &Output, began: BuildStart) -> Vec<PathBuf> {
        let units = self.units(built);
        let (programs, libraries): (Vec<_>, Vec<_>) =
            units.iter().partition(|unit| unit.is_program());

        let mut doubtful = Vec::new();
        for unit in libraries.into_iter().chain(programs) {
            let linked = linked_into(unit, &units);
            let found = Fingerprint {
                output: identity(&unit.output),
                sources: self.hash_sources(unit, &linked),
            };
            let has_doubtful_part = linked.iter().any(|part| doubtful.contains(&part.output));
            if has_doubtful_part || !self.confirm(unit, &found, began) {
                doubtful.push(unit.output.clone());
            }
        }
        doubtful
    }

    /// Whether the unit was made from the sources that were `found`. If so, it has that fingerprint now.
    fn confirm(&self, unit: &Unit, found: &Fingerprint, began: BuildStart) -> bool {
        let file = fingerprint_file(&unit.output);
        if unit.was_compiled {
            let sources = unit.sources.as_deref().unwrap_or_default();
            if have_changed_since(&self.workspace, sources, began) {
                return false;
            }
        } else {
            match Fingerprint::read(&file).filter(|stored| stored.output == found.output) {
                Some(stored) => return stored.sources == found.sources,
                // `cargo checker` builds the tools before any of our code runs. Doubting them
                // would make a reader wait for the first build twice.
                None if unit.is_tool => {}
                None => return false,
            }
        }

        found.write(&file);
        true
    }

    fn units<'a>(&self, built: &'a Output) -> Vec<Unit<'a>> {
        let packages = &built.packages;
        let artifacts = packages.values().flat_map(|package| &package.artifacts);
        let files = artifacts.flat_map(|artifact| &artifact.files);
        let folders = BTreeSet::from_iter(files.filter_map(|file| file.parent()));
        let build_folders = BTreeSet::from_iter(folders.into_iter().filter_map(build_folder_of));
        let build_folders = Vec::from_iter(build_folders);

        let mut units = Vec::new();
        for (name, package) in packages.iter().filter(|(_, package)| package.is_local) {
            for artifact in &package.artifacts {
                let is_tool = self.is_tool(artifact);
                // No reader's code is linked with the tools' programs.
                if is_tool && artifact.kinds != ["lib"] {
                    continue;
                }
                let Some(output) = compiler_output(name, artifact, &build_folders) else {
                    continue;
                };

                // A build script can read any file, without a trace.
                let info = DepInfo::read(&self.workspace, &dep_info_beside(&output))
                    .filter(|_| artifact.kinds != ["custom-build"]);
                if is_tool && info.is_none() {
                    continue;
                }

                let is_compiled = |file| built.compiled_files.contains(file);
                units.push(Unit {
                    package: name,
                    artifact,
                    output,
                    sources: info.map(|info| info.files),
                    was_compiled: artifact.files.iter().any(is_compiled),
                    is_tool,
                });
            }
        }
        units
    }

    fn is_tool(&self, artifact: &Artifact) -> bool {
        let source = artifact.source.canonicalize().unwrap_or_default();
        let contains_source = |tools: &PathBuf| source.starts_with(tools);
        self.tools.as_ref().is_some_and(contains_source)
    }

    fn hash_sources(&self, unit: &Unit, linked: &[&Unit]) -> u64 {
        let mut key = Key::default();
        // Copies of a course share the tools, but nothing else: code can name its own folder.
        if !unit.is_tool {
            key.text(&self.course);
        }

        for part in [&unit].into_iter().chain(linked) {
            if part.sources.is_none() {
                key.text(&self.nonce);
            }
            for file in part.sources.iter().flatten() {
                key.contents(file);
            }
        }
        key.value()
    }
}

/// The libraries in a program, apart from the tools. Cargo does not list them, but a package with
/// programs of its own is never a dependency in our builds.
fn linked_into<'u, 'a>(unit: &Unit, all: &'u [Unit<'a>]) -> Vec<&'u Unit<'a>> {
    if !unit.is_program() {
        return Vec::new();
    }

    let programs = all.iter().filter(|other| other.is_program());
    let with_programs = BTreeSet::from_iter(programs.map(|program| program.package));
    let is_linked = |other: &&Unit| {
        let is_dependency = !with_programs.contains(other.package);
        !other.is_tool && !other.is_program() && (other.package == unit.package || is_dependency)
    };
    all.iter().filter(is_linked).collect()
}

/// Says which contents an output of the compiler was made from.
struct Fingerprint {
    /// Tells this output from a later one with the same name.
    output: u64,
    sources: u64,
}

impl Fingerprint {
    fn read(file: &Path) -> Option<Fingerprint> {
        let text = fs::read_to_string(file).ok()?;
        let (output, sources) = text.split_once(' ')?;
        Some(Fingerprint {
            output: output.parse().ok()?,
            sources: sources.parse().ok()?,
        })
    }

    /// If this fails, the next build only takes longer.
    fn write(&self, file: &Path) {
        let _ = fs::write(file, format!("{} {}", self.output, self.sources));
    }
}

fn fingerprint_file(output: &Path) -> PathBuf {
    dep_info_beside(output).with_extension("faultline")
}

fn identity(output: &Path) -> u64 {
    let metadata = fs::metadata(output).ok();
    let identity = metadata.map(|metadata| (metadata.len(), changed(&metadata)));
    Key::default().text(&format!("{identity:?}")).value()
}

/// Makes cargo build this output again.
pub fn discard(output: &Path) -> io::Result<()> {
    match fs::remove_file(output) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

/// Makes the next build doubt this output. Unlike [`discard`], it cannot disturb a running build.
pub fn forget_fingerprint(output: &Path) {
    let _ = fs::remove_file(fingerprint_file(output));
}
