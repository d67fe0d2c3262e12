//! Makes programs of implementations: in batches where that is possible, and otherwise as packages of a scratch workspace.
//!
//! Batches are compiled in `target/faultline/batches`, with overflow checks and debug assertions.
//! Code that could behave differently as a module, for example because it uses `crate` or `cfg`,
//! stays a separate package. An implementation that does not compile in a batch is rebuilt as its
//! own package, and errors in shared code go to the batch's `errors.txt`. With `--separately`,
//! everything is built as packages, which must give identical results.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use super::batch::{self, Seat};
use super::compile::compile_batch;
use super::program::Program;
use super::variant::{Kind, Variant};
use checker::program::meanwhile;
use course::error::{Error, Result};
use course::model::Course;
use runner::cargo::{Folders, Output, Severity};
use runner::pool;
use runner::rustc::{BuildTarget, OPTIMIZED, QUICK};
use runner::scratch::Workspace;
use story::text::count;

/// Whether implementations can share an executable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sharing {
    /// They can.
    Batched,
    /// Each is a package of its own. This takes several times as long, and must give the same results.
    Separately,
}

/// An implementation that does not compile.
pub struct Rejected<'c> {
    /// The implementation.
    pub variant: Variant<'c>,
    /// The compiler's messages.
    pub messages: Vec<String>,
}

/// The result of building an implementation.
pub type Built<'c> = Result<Program<'c>, Rejected<'c>>;

/// The executable and the seat of implementations in batches, by package. A mutant with errors has neither.
type Seated = BTreeMap<String, Option<(PathBuf, Seat)>>;

/// The implementation that was to be built.
pub fn variant_of<'b, 'c>(built: &'b Built<'c>) -> &'b Variant<'c> {
    match built {
        Ok(program) => &program.variant,
        Err(rejected) => &rejected.variant,
    }
}

/// The scratch workspace in which packages are built.
pub fn workspace(course: &Course) -> Workspace {
    Workspace::shared(course, "verify")
}

/// Builds implementations that must all compile, in the same order.
///
/// # Errors
/// Those of [`build`], and the messages about the first that does not compile.
pub fn programs<'c>(course: &Course, variants: Vec<Variant<'c>>) -> Result<Vec<Program<'c>>> {
    let refuse = |Rejected { variant, .. }| {
        let (name, id) = (variant.name(), &variant.exercise.id);
        Error::Usage(format!(
            "`{name}` of `{id}` does not compile\nRun `cargo checker verify {id}` to see why."
        ))
    };
    let built = build(course, variants, Sharing::Batched)?.into_iter();
    built.map(|built| built.map_err(refuse)).collect()
}

/// Builds implementations, in the same order.
///
/// # Errors
/// If cargo cannot be started, or if something other than an implementation does not build.
pub fn build<'c>(
    course: &Course,
    variants: Vec<Variant<'c>>,
    sharing: Sharing,
) -> Result<Vec<Built<'c>>> {
    if variants.is_empty() {
        return Ok(Vec::new());
    }
    let all = count(variants.len() as u64, "implementation");
    meanwhile(&format!("Building {all}. The first time takes longest."));
    let _lock = workspace(course).lock()?;
    let (mut alone, batches) = sort(&variants, sharing);
    let mut output = cargo(course, &alone)?;
    let compiled = if batches.is_empty() {
        Vec::new()
    } else {
        let platform = BuildTarget::of(course, &workspace(course))?;
        pool::map(&batches, |batch| compile(course, batch, &output, &platform))?
    };
    let mut seated: Seated = compiled.into_iter().flatten().collect();
    let mut apart: Vec<&Variant> = batches.concat();
    apart.retain(|variant| !seated.contains_key(&variant.package));
    if !apart.is_empty() {
        // Only packages give errors in the words that their author would read.
        let all = count(apart.len() as u64, "implementation");
        meanwhile(&format!(
            "Building {all} one by one, because they do not compile together."
        ));
        alone.extend(apart);
        output = cargo(course, &alone)?;
    }
    let built = |variant: Variant<'c>| match seated.remove(&variant.package) {
        Some(Some((executable, seat))) => {
            Ok(Ok(Program::new(course, variant, executable, Some(seat))))
        }
        Some(None) => Ok(Err(Rejected {
            variant,
            messages: Vec::new(),
        })),
        None => package(course, variant, &output),
    };
    variants.into_iter().map(built).collect()
}

/// Returns the implementations that become packages, and the batches.
///
/// The wrong implementations of an exercise are a batch of their own, which is then the same for every command.
fn sort<'v, 'c>(
    variants: &'v [Variant<'c>],
    sharing: Sharing,
) -> (Vec<&'v Variant<'c>>, Vec<Vec<&'v Variant<'c>>>) {
    let mut alone = Vec::new();
    let mut batches: BTreeMap<String, Vec<&Variant>> = BTreeMap::new();
    for variant in variants {
        match sharing == Sharing::Batched && batch::admits(variant) {
            true => batches
                .entry(batch_name(variant))
                .or_default()
                .push(variant),
            false => alone.push(variant),
        }
    }
    let mut shared = Vec::new();
    for batch in batches.into_values() {
        // A batch needs the libraries that cargo builds for a package of its exercise.
        if batch.len() == 1
            || alone
                .iter()
                .all(|it| it.exercise.id != batch[0].exercise.id)
        {
            alone.push(batch[0]);
        }
        shared.extend((batch.len() > 1).then_some(batch));
    }
    (alone, shared)
}

fn batch_name(variant: &Variant) -> String {
    let kind = match &variant.kind {
        Kind::Wrong(_) => "wrong",
        Kind::Mutant(design) => &format!("mutants-{}", design.replace('/', "-")),
        _ => "others",
    };
    format!("{}--{kind}", variant.exercise.id)
}

/// Compiles a batch, without the implementations that have errors. If an error is nobody's alone, all are left out.
fn compile(
    course: &Course,
    variants: &[&Variant],
    built: &Output,
    platform: &BuildTarget,
) -> Result<Seated> {
    let exercise = variants[0].exercise;
    let folder = Folders::of(&course.root).own().join("batches");
    let folder = folder.join(batch_name(variants[0]));
    let (files, seats) = batch::write(course, exercise, variants)?;
    let seated = variants.iter().copied().zip(seats);
    let speed = match variants[0].kind {
        // Survivors run the whole suite many times, and this halves their time.
        Kind::Mutant(_) => OPTIMIZED,
        _ => QUICK,
    };
    match compile_batch(exercise, &files, &folder, built, platform, speed)? {
        Ok(executable) => Ok(seated
            .map(|(variant, seat)| (variant.package.clone(), Some((executable.clone(), seat))))
            .collect()),
        Err(errors) => {
            let (named, rest): (Vec<_>, Vec<_>) =
                seated.partition(|(_, seat)| seat.is_named_in(&errors));
            let rest: Vec<&Variant> = rest.into_iter().map(|(variant, _)| variant).collect();
            let mut seated = match (1..variants.len()).contains(&rest.len()) {
                true => compile(course, &rest, built, platform)?,
                false => Seated::new(),
            };
            // Nobody reads the errors of a mutant, so it is not built again as a package.
            let mutants = named
                .iter()
                .filter(|(it, _)| matches!(it.kind, Kind::Mutant(_)));
            seated.extend(mutants.map(|(it, _)| (it.package.clone(), None)));
            Ok(seated)
        }
    }
}

/// Builds packages, with one cargo call.
fn cargo(course: &Course, variants: &[&Variant]) -> Result<Output> {
    let mut seen = BTreeSet::new();
    let distinct = variants
        .iter()
        .filter(|variant| seen.insert(&variant.package));
    let packages: Vec<_> = distinct.map(|variant| variant.package()).collect();
    let workspace = workspace(course);
    workspace.write(course, &packages)?;
    // What would make a second build faster makes the first a third slower.
    let once = "--config=profile.dev.incremental=false";
    workspace.cargo(&["build", "--test", "grade", "--keep-going", once])
}

/// What cargo has made of an implementation.
fn package<'c>(course: &Course, variant: Variant<'c>, output: &Output) -> Result<Built<'c>> {
    let package = output
        .packages
        .get(&variant.package)
        .cloned()
        .unwrap_or_default();
    if let Some(executable) = package.program("test", "grade") {
        let said = package.diagnostics.into_iter();
        let warnings =
            said.filter(|said| said.severity == Severity::Warning && said.is_about("lib"));
        let mut program = Program::new(course, variant, executable, None);
        program.warnings = warnings.map(|said| said.text).collect();
        return Ok(Ok(program));
    }
    let messages = package
        .texts(Severity::Error)
        .map(|text| variant.at_home(text));
    let messages: Vec<String> = messages.collect();
    if messages.is_empty() {
        return Err(Error::DoesNotBuild(output.complaints()));
    }
    Ok(Err(Rejected { variant, messages }))
}
