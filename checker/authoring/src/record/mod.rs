//! `record`: writes the files that come from running implementations.
//!
//! Every `{{#trace …}}` on a page and every `trace = …` in a quiz (`wanted`) is really run (`traces`), so a page shows
//! what the simulator does. The recordings go to `book/traces`, with the same bytes on every machine (`lines`). A
//! `{{#play …}}` also needs its designs as WebAssembly (`modules`). The questions of an exercise's `hunt`, with the `reason`
//! against each wrong answer, how its `mistakes` fail, and the results for its `debrief` go into its own folder.

mod comparison;
mod debrief;
mod files;
mod hunt;
mod lines;
pub mod mistakes;
mod modules;
mod reason;
mod traces;
mod wanted;

use std::collections::BTreeSet;
use std::io::Write;

pub use self::files::{Change, Found};

use self::files::Texts;
use self::wanted::Runs;
use crate::variants::{self, Program, Rejected, Sharing, Variant};
use course::book::play::{module_file, plan_file};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use course::recordings::reference::{FOLDER, Run};
use story::text::count;

/// What to do with the recordings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Write new and changed recordings, and remove those that nothing shows.
    Write,
    /// The same, and build every module again.
    Rebuild,
    /// Only report which would change.
    Check,
}

/// Records everything about these exercises.
///
/// # Errors
/// All problems with pages, quizzes and patches; runs that do not end as their reference says; files that cannot be read or
/// written.
pub fn record(
    course: &Course,
    exercises: &[&Exercise],
    mode: Mode,
    out: &mut dyn Write,
) -> Result<Exit> {
    let runs = wanted::wanted(course, exercises)?;
    let built = variants::build(course, needed(course, exercises, &runs)?, Sharing::Batched)?;
    let refuse = |Rejected { variant, messages }: &Rejected| {
        Error::DoesNotBuild(
            format!(
                "In `{}` of `{}`:\n{}",
                variant.name(),
                variant.exercise.id,
                messages.join("\n")
            )
            .into(),
        )
    };
    let programs = built.iter().map(|built| built.as_ref().map_err(refuse));
    let programs = programs.collect::<Result<Vec<&Program>>>()?;
    let mut texts = recordings(course, exercises, &runs, &programs)?;
    let with_mistakes: Vec<_> = exercises
        .iter()
        .copied()
        .filter(|it| mistakes::are_kept(it))
        .collect();
    texts.extend(mistakes::texts(course, &with_mistakes, &programs)?);
    let mut changes = modules::changes(course, &runs, &texts, mode)?;
    changes.splice(..0, compare(course, exercises, &runs, texts)?);

    let is_check = mode == Mode::Check;
    for change in &changes {
        if !is_check {
            change.carry_out(&course.root)?;
        }
        writeln!(out, "{}", change.line(is_check))?;
    }
    if changes.is_empty() {
        let of = match exercises {
            [exercise] => format!(" of `{}`", exercise.id),
            _ => String::new(),
        };
        writeln!(out, "No page or question shows a run{of}.")?;
    }
    let Some(advice) = out_of_date(&changes).filter(|_| is_check) else {
        return Ok(Exit::AllPassed);
    };
    writeln!(out, "{advice}")?;
    Ok(Exit::CourseBroken)
}

/// Compares the recorded runs and the hunts of these exercises with what their programs do now.
///
/// # Errors
/// Those of [`record`].
pub fn check(
    course: &Course,
    exercises: &[&Exercise],
    programs: &[&Program],
) -> Result<Vec<Change>> {
    let runs = wanted::wanted(course, exercises)?;
    let texts = recordings(course, exercises, &runs, programs)?;
    compare(course, exercises, &runs, texts)
}

/// Finds the recordings that are missing or not needed, without running anything.
///
/// # Errors
/// All problems with pages, quizzes and patches; files that cannot be read.
pub fn check_names(course: &Course, exercises: &[&Exercise]) -> Result<Vec<Change>> {
    let runs = wanted::wanted(course, exercises)?;
    let mut names = Vec::new();
    for (reference, place) in &runs {
        names.extend(place.is_recorded.then(|| reference.file()));
        names.extend(place.needs_plan.then(|| plan_file(reference)));
    }
    for exercise in exercises {
        names.extend(debrief::is_wanted(exercise).then(|| debrief::file(course, exercise)));
        names.extend(hunt::is_wanted(course, exercise)?.then(|| hunt::file(course, exercise)));
    }
    let texts = names.into_iter().map(|name| (name, String::new()));
    let mut changes = compare(course, exercises, &runs, texts.collect())?;
    changes.retain(|change| matches!(change.found, Found::Missing | Found::Unneeded));
    Ok(changes)
}

/// What to do about these changes; `None` if they change nothing.
pub fn out_of_date(changes: &[Change]) -> Option<String> {
    let stale = changes.iter().filter(|it| it.found != Found::Same).count();
    let files = count(stale as u64, "file");
    (stale > 0).then(|| {
        format!(
            "Out of date: {files}. Run `cargo checker record`, check the changes, and commit them."
        )
    })
}

/// The implementations to build. The wrong ones of an exercise share a program, so it is all of them or none.
fn needed<'c>(
    course: &Course,
    exercises: &[&'c Exercise],
    runs: &Runs,
) -> Result<Vec<Variant<'c>>> {
    let mut variants = Vec::new();
    for &exercise in exercises {
        let places = || runs.iter().filter(|(run, _)| run.exercise == exercise.id);
        for design in BTreeSet::from_iter(places().filter_map(|(run, _)| run.design())) {
            variants.push(Variant::right(exercise, design)?);
        }

        let shown = || {
            places()
                .filter_map(|(run, place)| (place.is_recorded || place.is_played).then_some(run))
        };
        if shown().any(|shown| matches!(shown.run, Run::Right { .. } | Run::RightUnder { .. })) {
            variants.push(Variant::solution(course, exercise)?);
        }
        if shown().any(|run| run.slug().is_some())
            || mistakes::are_kept(exercise)
            || hunt::is_wanted(course, exercise)?
        {
            variants.extend(Variant::all_wrong(course, exercise)?);
        }
    }
    Ok(variants)
}

fn recordings(
    course: &Course,
    exercises: &[&Exercise],
    runs: &Runs,
    programs: &[&Program],
) -> Result<Texts> {
    let mut texts = traces::texts(runs, programs)?;
    texts.extend(hunt::texts(course, exercises, programs)?);
    texts.extend(debrief::texts(course, exercises)?);
    Ok(texts)
}

/// Compares the files with their texts, and finds the files that nothing shows any more.
fn compare(
    course: &Course,
    exercises: &[&Exercise],
    runs: &Runs,
    texts: Texts,
) -> Result<Vec<Change>> {
    let folders = match exercises.len() == course.exercises().count() {
        // This also finds what exercises have left behind.
        true => vec![FOLDER.to_owned()],
        false => exercises
            .iter()
            .map(|it| format!("{FOLDER}/{}", it.id))
            .collect(),
    };
    let mut there: Vec<String> = folders
        .iter()
        .flat_map(|it| files::recordings(&course.root, it))
        .collect();
    for exercise in exercises {
        there.extend([
            hunt::file(course, exercise),
            debrief::file(course, exercise),
        ]);
        if modules::played(runs, exercise).next().is_none() {
            there.extend([
                module_file(&exercise.id),
                modules::fingerprint_file(exercise),
            ]);
        }
    }
    there.retain(|name| !texts.contains_key(name) && course.root.join(name).exists());
    let wanted = texts
        .into_iter()
        .map(|(name, text)| Change::to(&course.root, name, text.into()));
    wanted
        .chain(there.into_iter().map(|name| Ok(Change::removal(name))))
        .collect()
}
