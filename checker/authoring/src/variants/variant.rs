//! The source of an implementation that an exercise's suite must judge correctly.

use std::path::Path;

use super::given::{is_as_given, with_diff};
use super::patch::{self, WrongPatch};
use super::source_map::SourceMap;
use course::book::shelf::patches;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::Result;
use course::inlined::Inlined;
use course::model::{Course, Exercise, GIVEN_FILE, Scenario};
use runner::scratch::Package;
use runner::stub::without_api_path;

/// The kind of an implementation, which decides the result that it must have.
#[derive(Clone, Debug)]
#[expect(clippy::large_enum_variant, reason = "most variants are wrong ones")]
pub enum Kind {
    /// What the reader starts from. It must earn no points.
    Stub,
    /// Must pass every scenario.
    Solution,
    /// Must be caught by the scenarios that it names.
    Wrong(WrongPatch),
    /// Must pass every scenario.
    Right,
    /// Must earn no points.
    Zero,
    /// A correct implementation of the exercise that this one continues, from this file. Must compile here, too.
    Earlier(String),
    /// The right design of this name, with a generated change. Nothing is known about it, not even that it compiles.
    Mutant(String),
}

/// An implementation of an exercise.
#[derive(Clone)]
pub struct Variant<'c> {
    /// The exercise that it implements.
    pub exercise: &'c Exercise,
    /// Its kind.
    pub kind: Kind,
    /// Its name among those of its kind.
    pub slug: String,
    /// The name of its package, unique in the scratch workspace.
    pub package: String,
    /// Its `src/lib.rs`, with its own modules inlined and the contract beside it.
    pub code: String,
}

impl<'c> Variant<'c> {
    /// The implementation whose `src/lib.rs` is `code`.
    pub fn new(exercise: &'c Exercise, kind: Kind, slug: &str, code: &str) -> Variant<'c> {
        let prefix = match kind {
            Kind::Stub | Kind::Solution => "",
            Kind::Wrong(_) => "wrong-",
            Kind::Right => "right-",
            Kind::Zero => "zero-",
            Kind::Earlier(_) => "earlier-",
            Kind::Mutant(_) => "mutant-",
        };
        Variant {
            exercise,
            kind,
            slug: slug.to_owned(),
            // No id contains two hyphens in a row, so no two packages have the same name.
            package: format!("{}--{prefix}{}", exercise.id, slug.replace('/', "-")),
            code: without_api_path(code),
        }
    }

    /// The solution of an exercise.
    ///
    /// # Errors
    /// If it cannot be read.
    pub fn solution(_course: &Course, exercise: &'c Exercise) -> Result<Variant<'c>> {
        let code = Inlined::solution(exercise)?.source.text;
        Ok(Variant::new(exercise, Kind::Solution, "solution", &code))
    }

    /// The design `right/NAME.rs`.
    pub(crate) fn right(exercise: &'c Exercise, name: &str) -> Result<Variant<'c>> {
        let path = exercise.solution.join(format!("right/{name}.rs"));
        let source = Inlined::read(exercise, &path)?.source;
        Ok(Variant::new(exercise, Kind::Right, name, &source.text))
    }

    /// The solution with the patch `wrong/SLUG.patch`.
    ///
    /// # Errors
    /// If a file cannot be read, or if the patch is malformed or does not apply.
    pub fn wrong(course: &Course, exercise: &'c Exercise, slug: &str) -> Result<Variant<'c>> {
        let patch = read_patch(course, exercise, slug)?;
        let code = patch.apply(&Inlined::solution(exercise)?.source)?;
        Ok(Variant::new(exercise, Kind::Wrong(patch), slug, &code))
    }

    /// All wrong implementations of an exercise, sorted by their files.
    ///
    /// # Errors
    /// Those of [`Variant::wrong`].
    pub fn all_wrong(course: &Course, exercise: &'c Exercise) -> Result<Vec<Variant<'c>>> {
        let wrong = |slug: &String| Variant::wrong(course, exercise, slug);
        slugs(exercise).iter().map(wrong).collect()
    }

    /// Its patch, if it is a wrong implementation.
    pub fn patch(&self) -> Option<&WrongPatch> {
        match &self.kind {
            Kind::Wrong(patch) => Some(patch),
            _ => None,
        }
    }

    /// The scenarios that say whether it has the result of its kind.
    pub fn scenarios(&self) -> Vec<Scenario> {
        match &self.kind {
            Kind::Wrong(patch) => patch.scenarios(self.exercise),
            Kind::Earlier(_) => Vec::new(),
            _ => self.exercise.scenarios.clone(),
        }
    }

    /// Its package in the scratch workspace. Only suites that run to their end are worth optimizing.
    pub fn package(&self) -> Package<'_> {
        Package {
            exercise: self.exercise,
            name: &self.package,
            code: &self.code,
            is_optimized: matches!(self.kind, Kind::Solution | Kind::Right),
        }
    }

    /// The file that its code comes from, relative to the course's folder.
    pub fn file(&self) -> String {
        let folder = format!("{}/{}", self.exercise.chapter, self.exercise.id);
        if let Some((design, _)) = self.patch().and_then(|patch| patch.design.as_ref()) {
            return format!("solutions/{folder}/right/{design}.rs");
        }
        match &self.kind {
            Kind::Stub if self.slug == "stub" => format!("{}/src/lib.rs", self.code_folder()),
            // Only the students' edition has that file.
            Kind::Stub => format!("{}/stub.rs", self.code_folder()),
            Kind::Mutant(design) if design != "solution" => {
                format!("solutions/{folder}/{design}.rs")
            }
            Kind::Wrong(_) if is_as_given(self.exercise, Path::new(&self.slug)) => {
                format!("solutions/{folder}/{GIVEN_FILE}")
            }
            // The lines are those of the patched solution.
            Kind::Solution | Kind::Wrong(_) | Kind::Mutant(_) => {
                format!("solutions/{folder}/src/lib.rs")
            }
            Kind::Right => format!("solutions/{folder}/{}.rs", self.name()),
            Kind::Zero => zero_file(self.exercise, &self.slug),
            Kind::Earlier(file) => file.clone(),
        }
    }

    /// The file and line in the course for a line of its code.
    pub(crate) fn locate(&self, line: usize) -> (String, usize) {
        let map = self.source_map();
        match map.as_ref().and_then(|map| map.locate(line)) {
            Some(location) => (location.file.clone(), location.line),
            None => (self.file(), line),
        }
    }

    fn source_map(&self) -> Option<SourceMap> {
        SourceMap::new(self.exercise, &self.file(), &self.code)
    }

    /// The text with the places of the files themselves instead of their copies in the scratch workspace.
    pub fn at_home(&self, text: &str) -> String {
        let copy = format!("packages/{}/", self.package);
        let home = format!("exercises/{}/{}/", self.exercise.chapter, self.exercise.id);
        let compiled = format!("{copy}src/lib.rs");
        let text = match self.source_map() {
            Some(map) => &map.rewrite(text, &compiled),
            None => text,
        };
        text.replace(&compiled, &self.file())
            .replace(
                &format!("{copy}src/"),
                &format!("{}/src/", self.code_folder()),
            )
            .replace(&copy, &home)
    }

    /// The folder whose `src` has the stub and `api.rs`, relative to the course's folder.
    pub(super) fn code_folder(&self) -> String {
        in_course(self.exercise, &self.exercise.code_folder())
    }

    /// Its name in the report, such as `solution` or `wrong/forgets-sync`.
    pub fn name(&self) -> String {
        match self.kind {
            Kind::Stub | Kind::Solution | Kind::Earlier(_) => self.slug.clone(),
            Kind::Wrong(_) => format!("wrong/{}", self.slug),
            Kind::Right => format!("right/{}", self.slug),
            Kind::Zero => format!("zero/{}", self.slug),
            Kind::Mutant(_) => format!("mutant/{}", self.slug),
        }
    }
}

/// The file `zero/SLUG.rs`, relative to the course's folder. If a milestone lacks it, the one of
/// its project's first milestone, because all milestones have the same `api.rs`.
pub(crate) fn zero_file(exercise: &Exercise, slug: &str) -> String {
    let name = format!("zero/{slug}.rs");
    let own = exercise.solution.join(&name);
    if own.is_file() {
        return in_course(exercise, &own);
    }
    let first = in_course(exercise, &exercise.code_folder().join(name));
    first.replacen("exercises", "solutions", 1)
}

fn in_course(exercise: &Exercise, path: &Path) -> String {
    let root = exercise.folder.ancestors().nth(3).unwrap_or(Path::new(""));
    exercise.relative(root, path)
}

/// The patches of an exercise, whether they apply or not.
///
/// # Errors
/// If one cannot be read, or is malformed.
pub fn all_patches(course: &Course, exercise: &Exercise) -> Result<Vec<WrongPatch>> {
    let read = |slug: &String| read_patch(course, exercise, slug);
    slugs(exercise).iter().map(read).collect()
}

fn slugs(exercise: &Exercise) -> Vec<String> {
    let mut slugs = patches(&exercise.solution.join("wrong"));
    // Editors and archives leave hidden files behind.
    slugs.retain(|slug| !slug.starts_with('.'));
    slugs.sort_by_cached_key(|slug| format!("{slug}.patch"));
    slugs
}

fn read_patch(course: &Course, exercise: &Exercise, slug: &str) -> Result<WrongPatch> {
    let path = exercise.solution.join(format!("wrong/{slug}.patch"));
    let source = Source::read(&path, &exercise.relative(&course.root, &path), TEXT_LIMIT)?;
    Ok(patch::parse(&with_diff(course, exercise, source)?)?)
}
