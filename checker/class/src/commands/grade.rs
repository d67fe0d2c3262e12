//! `grade`: grades a class.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal, Write};
use std::num::NonZero;
use std::path::Path;
use std::thread;

use indicatif::{ProgressBar, ProgressStyle};

use super::isolation::isolated;
use crate::audit::{self, Audit};
use crate::confine::Level;
use crate::line::{Finding, Line};
use crate::merge;
use crate::report::{About, name};
use crate::run::{self, Cache, Order};
use crate::seal::Secret;
use crate::submission::Submission;
use crate::write;
use checker::cli::{AuditArgs, GradeArgs, GradeCommand, MergeArgs};
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use course::text::count;

/// Grades a class, merges the results of several machines, or grades a sample again.
///
/// # Errors
/// If something on the command line does not exist, the course does not build, the isolation is not available, or files
/// cannot be read or written.
pub fn grade(course: &Course, args: GradeArgs, out: &mut dyn Write) -> Result<Exit> {
    match &args.command {
        Some(GradeCommand::Merge(args)) => join(course, args, out),
        Some(GradeCommand::Audit(args)) => again(course, args, out),
        None => everybody(course, args, out),
    }
}

fn everybody(course: &Course, args: GradeArgs, out: &mut dyn Write) -> Result<Exit> {
    let Some(secret) = &args.course_secret else {
        return Err(Error::Usage("`--course-secret` is missing\nAdd `--course-secret FILE`, the file with the course's secret.".to_owned()));
    };
    let secret = Secret::read(secret)?;
    let submissions = Submission::all(&args.submissions)?;
    let exercises = chosen(course, &args.exercise)?;
    isolated(args.isolation, out)?;
    let jobs = args
        .jobs
        .or_else(|| thread::available_parallelism().ok())
        .unwrap_or(NonZero::<usize>::MIN);
    let bar = bar(submissions.len() * exercises.len());
    let order = Order {
        course,
        exercises: exercises.clone(),
        submissions,
        secret,
        level: args.isolation,
        jobs,
        shard: args.shard,
        out: args.out.clone(),
        cache: match args.no_cache {
            true => Cache::Ignored,
            false => Cache::Used,
        },
    };
    let lines = run::run(order, &|_| bar.inc(1))?;
    bar.finish_and_clear();
    finish(course, &lines, &exercises, args.isolation, &args.out, out)
}

fn chosen<'c>(course: &'c Course, names: &[String]) -> Result<Vec<&'c Exercise>> {
    if names.is_empty() {
        return Ok(course.exercises().collect());
    }
    let mut wanted = BTreeSet::new();
    for name in names {
        wanted.insert(course::select(course, name)?.id.as_str());
    }
    Ok(course
        .exercises()
        .filter(|exercise| wanted.contains(exercise.id.as_str()))
        .collect())
}

fn bar(length: usize) -> ProgressBar {
    if !io::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{bar:30} {pos} of {len}  {eta} left");
    let bar = ProgressBar::new(length as u64);
    match style {
        Ok(style) => bar.with_style(style),
        Err(_) => bar,
    }
}

fn join(course: &Course, args: &MergeArgs, out: &mut dyn Write) -> Result<Exit> {
    let secret = Secret::read(&args.course_secret)?;
    let lines = merge::merge(&args.parts, &secret)?;
    let exercises: Vec<&Exercise> = course
        .exercises()
        .filter(|exercise| lines.iter().any(|line| line.exercise == exercise.id))
        .collect();
    let Some(level) = lines.iter().map(|line| line.basis.level).min() else {
        return Err(Error::Usage("these parts have no results to merge\nGrade them first, with `cargo checker grade --shard K/N`.".to_owned()));
    };
    finish(course, &lines, &exercises, level, &args.out, out)
}

/// Writes all results and prints a summary.
fn finish(
    course: &Course,
    lines: &[Line],
    exercises: &[&Exercise],
    level: Level,
    folder: &Path,
    out: &mut dyn Write,
) -> Result<Exit> {
    let students: BTreeSet<&str> = lines.iter().map(|line| line.student.as_str()).collect();
    let about = About::new(course, exercises.iter().copied(), level, students.len());
    write::write(lines, &about.as_graded(lines), folder)?;
    let number = |wanted: fn(&Line) -> bool| lines.iter().filter(|line| wanted(line)).count();
    let rows = [
        ("all points", number(Line::is_full)),
        (
            "some points or none",
            number(|line| matches!(line.finding, Finding::Ran { .. }) && !line.is_full()),
        ),
        (
            "does not compile",
            number(|line| matches!(line.finding, Finding::DoesNotCompile { .. })),
        ),
        (
            "refused",
            number(|line| matches!(line.finding, Finding::Refused { .. })),
        ),
        (
            "not handed in",
            number(|line| matches!(line.finding, Finding::Missing)),
        ),
        (
            "no verdict",
            number(|line| matches!(line.finding, Finding::NoVerdict { .. })),
        ),
    ];
    writeln!(
        out,
        "{}, {}:",
        count(students.len() as u64, "student"),
        count(exercises.len() as u64, "exercise")
    )?;
    for (words, number) in rows.iter().filter(|(_, number)| *number > 0) {
        writeln!(out, "{number:>7}  {words}")?;
    }
    writeln!(
        out,
        "Results: {0}/grades.csv, {0}/class.html, {0}/junit.xml, {0}/gradescope/",
        folder.display()
    )?;
    let unjudged: Vec<&Line> = lines
        .iter()
        .filter(|line| matches!(line.finding, Finding::NoVerdict { .. }))
        .collect();
    if unjudged.is_empty() {
        return Ok(Exit::AllPassed);
    }
    for line in unjudged {
        if let Finding::NoVerdict { reason } = &line.finding {
            let reason = reason.lines().next().unwrap_or_default();
            writeln!(
                out,
                "No verdict: {}, {}: {}",
                name(&line.student),
                line.exercise,
                name(reason)
            )?;
        }
    }
    writeln!(out, "Run the same command again. It will grade only these.")?;
    Ok(Exit::NoVerdict)
}

fn again(course: &Course, args: &AuditArgs, out: &mut dyn Write) -> Result<Exit> {
    let secret = Secret::read(&args.course_secret)?;
    let lines = merge::read(&args.grades, &secret)?;
    writeln!(
        out,
        "{} of {} sealed with this secret.",
        lines.len(),
        count(lines.len() as u64, "line")
    )?;
    let submissions = Submission::all(&args.submissions)?;
    if let Some(level) = lines.iter().map(|line| line.basis.level).min() {
        isolated(level, out)?;
    }
    let Audit {
        again,
        differences,
        changed,
    } = audit::audit(course, &lines, &submissions, secret, args.sample)?;
    for (line, other) in &differences {
        writeln!(
            out,
            "✗ {}, {}: {} of {} points before, {} now",
            name(&line.student),
            line.exercise,
            line.points,
            line.possible,
            other.points
        )?;
    }
    for student in &changed {
        writeln!(
            out,
            "• {}: the file is missing, or has changed",
            name(student)
        )?;
    }
    let same = again - differences.len();
    writeln!(
        out,
        "{} graded again, {same} with the same result.",
        count(again as u64, "line")
    )?;
    match differences.is_empty() && changed.is_empty() {
        true => Ok(Exit::AllPassed),
        false => Ok(Exit::Broken),
    }
}
