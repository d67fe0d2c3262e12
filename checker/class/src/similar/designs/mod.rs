//! Recognizes the course's own designs in a project's program.
//!
//! Each design extends the one for the previous milestone, so a student who honestly extends that
//! one has most of the next design, too. What tells them apart is the code that the next one adds.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::compare::EVIDENCE;
use super::fingerprint::{fingerprint, grams};
use crate::starting_point::StartingPoint;
use crate::stored;
use checker::origin::Origin;
use course::error::{Error, Result};
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use course::rust_source::test_code::without_tests;
use runner::stub::{stub_of, without_api_path};

/// The percentage of a design that a program must contain. Independent ones have up to a third.
const LEAST_OF_WHOLE: usize = 50;
/// The same for the code that the design adds to those of all earlier milestones.
const LEAST_OF_ADDED: usize = 60;

/// The file beside a milestone's solution with the fingerprints of its designs in earlier releases.
const FORMER_DESIGNS: &str = "former-designs.json";
const FORMER_FORMAT: u32 = 1;
const RESTORE: &str = "Restore it from git or from a fresh copy of the course.";

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct FormerDesigns {
    designs: Vec<FormerDesign>,
}

#[derive(PartialEq, Serialize, Deserialize)]
struct FormerDesign {
    name: String,
    release: String,
    /// Hexadecimal numbers, separated by spaces.
    fingerprint: String,
}

/// One version of a design.
struct Design {
    name: String,
    /// The name that readers see. A comment can have either one.
    display_name: String,
    milestone: String,
    /// The position of that milestone in its project.
    position: usize,
    /// Its fingerprint, without the stub.
    whole: Vec<u32>,
    /// The part of it that no design for an earlier milestone has.
    added: Vec<u32>,
}

/// The designs for all milestones of a project.
#[derive(Default)]
pub struct Designs {
    all: Vec<Design>,
    /// The position of the milestone that is being graded.
    graded: usize,
}

impl Designs {
    /// The designs of an exercise's project. There are none outside a project.
    pub fn of(course: &Course, graded: &Exercise) -> Result<Designs> {
        let mut designs = Designs::default();
        if graded.milestone.is_none() {
            return Ok(designs);
        }

        let given = grams(&stub_of(course, graded)?);
        let mut earlier = BTreeSet::new();
        for (position, milestone) in course.sharing_code(graded).into_iter().enumerate() {
            if milestone.id == graded.id {
                designs.graded = position;
            }

            let mut versions = former_versions(milestone)?;
            let mut seen = Vec::new();
            for (name, file) in files(milestone) {
                let code = essential(&Inlined::read(milestone, &file)?.source.text);
                seen.extend(grams(&code));
                versions.push((name, fingerprint(&code)));
            }

            let costs = &milestone.experiments.costs;
            for (name, mut whole) in versions {
                whole.retain(|hash| given.binary_search(hash).is_err());
                seen.extend(&whole);
                let added = whole.iter().filter(|hash| !earlier.contains(*hash));
                designs.all.push(Design {
                    display_name: match &costs {
                        Some(costs) => costs.display_name(&name).to_owned(),
                        None => name.clone(),
                    },
                    name,
                    milestone: milestone.id.clone(),
                    position,
                    added: added.copied().collect(),
                    whole,
                });
            }
            earlier.extend(seen);
        }
        Ok(designs)
    }

    /// Where a program started, given the text of all its files.
    pub fn starting_point(&self, code: &str) -> Option<StartingPoint> {
        if self.all.is_empty() {
            return None;
        }

        let program = grams(code);
        let rank = |design: &&Design| (design.position, percent(&design.whole, &program));
        let contained = self.all.iter().filter(|design| design.is_in(&program));
        let inferred = contained.max_by_key(rank);

        let comment = Origin::parse(code);
        let is_named = |design: &&Design| {
            comment.as_ref().is_some_and(|origin| {
                let names = [&design.name, &design.display_name];
                names.contains(&&origin.design) && origin.milestone == design.milestone
            })
        };
        let declared = self.all.iter().filter(is_named).max_by_key(rank);

        // A comment that names an earlier design must not hide a later one.
        match inferred.into_iter().chain(declared).max_by_key(rank) {
            Some(design) => Some(StartingPoint {
                design: design.name.clone(),
                milestone: design.milestone.clone(),
                declared: is_named(&design),
                percent: Some(percent(&design.whole, &program)),
                solves_graded_milestone: design.position >= self.graded,
            }),
            None => comment.map(|origin| self.unknown_design(&origin)),
        }
    }

    /// A declared design that the course does not have, perhaps because it was renamed.
    fn unknown_design(&self, origin: &Origin) -> StartingPoint {
        let mut solving = self
            .all
            .iter()
            .filter(|design| design.position >= self.graded);
        StartingPoint {
            design: crate::sanitize::name(&origin.design),
            milestone: crate::sanitize::name(&origin.milestone),
            declared: true,
            percent: None,
            solves_graded_milestone: solving.any(|design| design.milestone == origin.milestone),
        }
    }
}

impl Design {
    fn is_in(&self, program: &[u32]) -> bool {
        self.added.len() as u64 >= EVIDENCE
            && percent(&self.added, program) >= LEAST_OF_ADDED
            && percent(&self.whole, program) >= LEAST_OF_WHOLE
    }
}

/// The percentage of these hashes that are among a program's sorted ones.
fn percent(hashes: &[u32], program: &[u32]) -> usize {
    let shared = hashes
        .iter()
        .filter(|hash| program.binary_search(hash).is_ok());
    100 * shared.count() / hashes.len().max(1)
}

/// The names and files of a milestone's designs.
fn files(milestone: &Exercise) -> Vec<(String, PathBuf)> {
    let mut files = vec![("solution".to_owned(), milestone.solution_file())];
    for file in milestone.other_designs() {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        files.push((name.into_owned(), file));
    }
    files
}

/// The names and fingerprints of designs that students may have adopted before an update.
fn former_versions(milestone: &Exercise) -> Result<Vec<(String, Vec<u32>)>> {
    let path = milestone.solution.join(FORMER_DESIGNS);
    let former: FormerDesigns = stored::load(&path, FORMER_FORMAT, RESTORE)?;

    let damaged = |_| Error::Usage(format!("`{}` is damaged\n{RESTORE}", path.display()));
    let mut versions = Vec::new();
    for design in former.designs {
        let words = design.fingerprint.split_whitespace();
        let hashes = words.map(|word| u32::from_str_radix(word, 16).map_err(damaged));
        versions.push((design.name, hashes.collect::<Result<_>>()?));
    }
    Ok(versions)
}

/// A design without its unit tests, which a student can delete without losing points.
fn essential(design: &str) -> String {
    without_tests(&without_api_path(design))
}
