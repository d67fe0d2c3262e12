//! Decides which file of a submission is the work on which exercise.
//!
//! A wrong guess must never cost points. So of several files that could be meant, the likeliest is graded, and the others are
//! kept as its rivals.

use std::collections::{BTreeMap, BTreeSet};

use super::clues::{Clues, bare, is_backup, is_document, is_root, is_rust};
use super::names::{join, last, stem};
use super::unpack::{Contents, Entry};
use super::{Found, Taken, Work};
use crate::line::IGNORED_LIMIT;
use crate::toolchain::contract;
use course::error::Result;
use course::model::{Course, Exercise};

/// The maximum number of files to compare for one exercise.
const CANDIDATES: usize = 50;

/// Finds the work on some exercises.
pub struct Finder<'c> {
    pub(super) clues: Clues<'c>,
    /// The exercises, each with its own files, relative to `src`.
    exercises: Vec<(&'c Exercise, Vec<String>)>,
    /// The files that the instructor has chosen: a student, and a path in the submission.
    pub chosen: Vec<(String, String)>,
}

/// A file that could be an exercise's `src/lib.rs`.
struct Root<'a> {
    path: &'a str,
    text: &'a str,
    /// Its exercise, if anything says which.
    owner: Option<&'a str>,
}

/// A root for a certain exercise.
struct Candidate {
    work: Work,
    /// The paths of its files, the root first.
    paths: Vec<String>,
    is_stub: bool,
    /// The likeliest has the lowest.
    rank: (bool, bool, usize, usize),
}

impl<'c> Finder<'c> {
    /// A finder for these exercises.
    ///
    /// # Errors
    /// If their files cannot be read.
    pub fn new(course: &'c Course, exercises: &[&'c Exercise]) -> Result<Finder<'c>> {
        let given = |exercise: &&'c Exercise| {
            let files = contract(exercise)?.into_iter();
            let names = files.map(|(name, _)| name.replacen("src/", "", 1));
            Ok((*exercise, names.collect()))
        };
        Ok(Finder {
            clues: Clues::new(course),
            exercises: exercises.iter().map(given).collect::<Result<_>>()?,
            chosen: Vec::new(),
        })
    }

    /// What there is for each exercise.
    pub fn find(&self, student: &str, contents: &Contents) -> Vec<Found> {
        if let Some(trouble) = &contents.trouble {
            return vec![trouble.clone().into(); self.exercises.len()];
        }
        let entries = contents.entries.iter();
        let entries: Vec<(&str, &Entry)> = entries
            .map(|(path, entry)| (path.as_str(), entry))
            .filter(|(path, _)| !is_the_courses(contents, path))
            .collect();
        let roots: Vec<Root> = entries
            .iter()
            .filter_map(|(path, entry)| self.root(path, entry))
            .collect();
        let mut used = BTreeSet::new();
        let mut all = Vec::new();
        for (exercise, given) in &self.exercises {
            let candidates = self.candidates(student, exercise, given, contents, &roots);
            let (found, paths) = match candidates.is_empty() {
                true => self.by_place(exercise, given, contents, &entries),
                false => choose(candidates),
            };
            used.extend(paths);
            all.push(found);
        }
        let doubts = self.doubts(&entries, &roots, &used);
        let ignored = contents.entries.keys().filter(|path| !used.contains(*path));
        let ignored: Vec<String> = ignored.take(IGNORED_LIMIT).cloned().collect();
        for (found, (exercise, _)) in all.iter_mut().zip(&self.exercises) {
            let is_chosen = |path: &String| self.is_chosen(student, path);
            let is_settled = found.path.as_ref().is_some_and(is_chosen);
            let mut doubts = doubts.iter().filter(|(path, _)| {
                let named = self.clues.named(path);
                !is_settled && named.is_none_or(|id| id == exercise.id)
            });
            if !found.is_nothing() {
                let closed = doubts.filter(|(path, _)| {
                    matches!(contents.entries.get(**path), Some(Entry::Closed(_)))
                });
                found
                    .rivals
                    .extend(closed.map(|(path, _)| (*path).to_owned()));
            } else if let Some((_, why)) = doubts.next() {
                *found = Taken::Unclear(why.clone()).into();
            }
            found.ignored.clone_from(&ignored);
        }
        all
    }

    fn is_chosen(&self, student: &str, path: &str) -> bool {
        let mut chosen = self.chosen.iter();
        chosen.any(|(who, file)| who == student && file == path)
    }

    fn root<'a>(&'a self, path: &'a str, entry: &'a Entry) -> Option<Root<'a>> {
        let Entry::Text(text) = entry else {
            return None;
        };
        if !is_root(text) || (is_document(text) && !path.ends_with(".rs")) {
            return None;
        }
        let named = self.clues.named(path);
        // A later part of an exercise can start as a copy of an earlier one, so its usual places count more than its text.
        let is_plain = |id: &&str| {
            let ends = [
                format!("{id}/src/lib.rs"),
                format!("{id}/lib.rs"),
                format!("{id}.rs"),
            ];
            ends.iter().any(|end| ends_with(path, end))
        };
        let owner = named.filter(is_plain);
        let owner = owner.or_else(|| self.clues.grown_from(text)).or(named);
        Some(Root { path, text, owner })
    }

    /// The index of a path among the usual places of an exercise's file.
    fn place(&self, exercise: &Exercise, path: &str) -> Option<usize> {
        let (chapter, id) = (&exercise.chapter, &exercise.id);
        let mut places = vec![
            format!("exercises/{chapter}/{id}/src/lib.rs"),
            format!("{chapter}/{id}/src/lib.rs"),
            format!("{id}/src/lib.rs"),
            format!("{id}/lib.rs"),
            format!("{id}.rs"),
        ];
        if self.exercises.len() == 1 && self.clues.named(path).is_none_or(|named| named == id) {
            places.extend(["src/lib.rs".to_owned(), "lib.rs".to_owned()]);
        }
        places.iter().position(|place| ends_with(path, place))
    }

    /// The files that could be meant, the likeliest first.
    fn candidates(
        &self,
        student: &str,
        exercise: &Exercise,
        given: &[String],
        contents: &Contents,
        roots: &[Root],
    ) -> Vec<Candidate> {
        let is_alone = self.exercises.len() == 1;
        let fits = |root: &&Root| match root.owner {
            Some(owner) => owner == exercise.id,
            None => is_alone,
        };
        let mut roots: Vec<&Root> = roots.iter().filter(fits).collect();
        if roots.iter().any(|root| self.is_chosen(student, root.path)) {
            roots.retain(|root| self.is_chosen(student, root.path));
        }
        roots.sort_by_cached_key(|root| self.place(exercise, root.path).unwrap_or(usize::MAX));
        let candidate = |root: &&Root| {
            let (work, paths) = Work::at(contents, root.path, given)?;
            // The stub of an earlier release is known by the copy that the students' edition has of it.
            let copy = root.path.strip_suffix("src/lib.rs");
            let copy = copy.and_then(|folder| contents.entries.get(&format!("{folder}stub.rs")));
            let is_copy = matches!(copy, Some(Entry::Text(copy)) if bare(copy) == bare(root.text));
            let is_unfinished = work.text().contains("todo!(");
            let rank = (
                is_backup(root.path),
                is_unfinished,
                self.place(exercise, root.path).unwrap_or(usize::MAX),
                root.path.matches('/').count(),
            );
            Some(Candidate {
                is_stub: (is_copy && is_unfinished) || self.clues.is_stub(exercise, root.text),
                work,
                paths,
                rank,
            })
        };
        let roots = roots.iter().take(CANDIDATES);
        let mut candidates: Vec<Candidate> = roots.filter_map(candidate).collect();
        candidates.sort_by_key(|candidate| (candidate.is_stub, candidate.rank));
        candidates
    }

    /// Whatever lies in a usual place, if nothing looks like work on the exercise.
    fn by_place(
        &self,
        exercise: &Exercise,
        given: &[String],
        contents: &Contents,
        entries: &[(&str, &Entry)],
    ) -> (Found, Vec<String>) {
        let placed = entries.iter().filter(|(path, _)| path.ends_with(".rs"));
        let placed =
            placed.filter_map(|(path, entry)| Some((self.place(exercise, path)?, *path, *entry)));
        let (taken, paths) = match placed.min_by_key(|(place, ..)| *place) {
            Some((_, path, Entry::Other(why))) => {
                let reason = format!("`{path}` {why}");
                (Taken::Refused(reason), vec![path.to_owned()])
            }
            Some((_, path, _)) => match Work::at(contents, path, given) {
                Some((work, paths)) => (Taken::Work(work), paths),
                None => (Taken::Missing, Vec::new()),
            },
            _ if contents.entries.contains_key("") && entries.len() == 1 => {
                let is_closed = matches!(entries[0].1, Entry::Closed(_));
                let reason = "the submission is not a folder, an archive or Rust".to_owned();
                let taken = if is_closed {
                    Taken::Missing
                } else {
                    Taken::Refused(reason)
                };
                (taken, Vec::new())
            }
            _ => (Taken::Missing, Vec::new()),
        };
        let mut found = Found::from(taken);
        found.path = paths.first().cloned();
        (found, paths)
    }

    /// The files that may be work and were not taken, each with the reason.
    fn doubts<'a>(
        &self,
        entries: &[(&'a str, &Entry)],
        roots: &[Root],
        used: &BTreeSet<String>,
    ) -> BTreeMap<&'a str, String> {
        let owners: BTreeMap<&str, bool> = roots
            .iter()
            .map(|root| (root.path, root.owner.is_some()))
            .collect();
        // Modules of other exercises lie beside their roots.
        let owned = roots.iter().filter(|root| root.owner.is_some());
        let sources: BTreeSet<&str> = owned
            .filter_map(|root| root.path.strip_suffix("lib.rs"))
            .filter(|folder| folder.ends_with("src/"))
            .collect();
        let is_module = |path: &str| {
            let mut folders = path.match_indices('/').map(|(at, _)| &path[..=at]);
            folders.any(|folder| sources.contains(folder))
        };
        let doubt = |&(path, entry): &(&'a str, &Entry)| {
            let name = if path.is_empty() {
                "the submission".to_owned()
            } else {
                format!("`{path}`")
            };
            let why = match (entry, owners.get(path)) {
                _ if used.contains(path) => return None,
                (_, Some(true)) => return None,
                (_, Some(false)) => "is work, but nothing says on which exercise".to_owned(),
                (Entry::Closed(why), _) => format!("cannot be unpacked: {why}"),
                (Entry::Text(text), _) if is_root(text) || text.contains("mod&nbsp;api") => {
                    "has code inside a document".to_owned()
                }
                _ if is_module(path) => return None,
                (Entry::Text(_), _) if is_rust(path) => {
                    "is Rust, but has no `pub mod api;`".to_owned()
                }
                (Entry::Other(why), _) if is_rust(path) || stem(last(path)).is_some() => {
                    (*why).to_owned()
                }
                _ => return None,
            };
            Some((path, format!("{name} {why}")))
        };
        entries.iter().filter_map(doubt).take(1000).collect()
    }
}

/// Takes the first of the candidates, which are sorted, unless another is just as likely.
fn choose(candidates: Vec<Candidate>) -> (Found, Vec<String>) {
    let used = candidates.iter().map(|candidate| candidate.paths.clone());
    let used: Vec<Vec<String>> = used.collect();
    let mut candidates = candidates.into_iter();
    let Some(best) = candidates.next() else {
        return (Taken::Missing.into(), Vec::new());
    };
    let code = bare(&best.work.text());
    let rivals: Vec<Candidate> = candidates
        .filter(|other| !other.is_stub && other.rank.0 == best.rank.0)
        .filter(|other| bare(&other.work.text()) != code)
        .collect();
    if let Some(equal) = rivals.iter().find(|other| other.rank == best.rank) {
        let (first, second) = (&best.paths[0], &equal.paths[0]);
        let reason = format!("`{first}` and `{second}` differ, and either could be meant");
        return (Taken::Unclear(reason).into(), used.concat());
    }
    let mut found = Found::from(Taken::Work(best.work));
    found.path = best.paths.first().cloned();
    found.is_stub = best.is_stub;
    found.rivals = rivals
        .into_iter()
        .map(|mut rival| rival.paths.swap_remove(0))
        .collect();
    (found, best.paths)
}

fn ends_with(path: &str, end: &str) -> bool {
    let folder = path.strip_suffix(end);
    folder.is_some_and(|folder| folder.is_empty() || folder.ends_with('/'))
}

/// Whether a file came with the course. Above all, its solutions must not pass for the student's work.
fn is_the_courses(contents: &Contents, path: &str) -> bool {
    let names: Vec<&str> = path.split('/').collect();
    let has = |folder: &[&str], name: &str| {
        let start = join(&folder.join("/"), name);
        let next = contents.entries.range(start.clone()..).next();
        next.is_some_and(|(path, _)| path.starts_with(&start))
    };
    let in_course = |at: usize| has(&names[..at], "course.toml") || has(&names[..at], "exercises/");
    let is_given = |at: usize| match names[at..] {
        [
            "solutions",
            _,
            _,
            "src" | "wrong" | "right" | "zero" | "tests",
            _,
            ..,
        ] => in_course(at),
        ["docs" | ".github" | ".ci", _, ..] => has(&names[..at], "course.toml") && !is_rust(path),
        ["CONTRIBUTING.md" | "SECURITY.md" | "CHANGELOG.md"] => true,
        ["stub.rs"] => has(&names[..at], "exercise.toml") || has(&names[..at], "src/lib.rs"),
        ["api.rs" | "build.rs" | "live.rs" | "given.json" | "mistakes.json" | "hunt.json"] => true,
        ["tests", _, ..] => has(&names[..at], "Cargo.toml") || has(&names[..at], "src/"),
        _ => false,
    };
    (0..names.len().min(50)).any(is_given)
}
