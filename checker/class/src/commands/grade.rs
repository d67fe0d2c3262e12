//! `grade`: grades a class.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal, Write};
use std::num::NonZero;
use std::thread;

use indicatif::{ProgressBar, ProgressStyle};

use super::dry_run::dry_run;
use super::isolation::isolated;
use super::summary::{say, summary};
use crate::audit::{self, Audit};
use crate::confine::Level;
use crate::gradebook::{self, Gradebook, Offer};
use crate::judge::Desk;
use crate::ledger::Ledger;
use crate::line::Line;
use crate::report::{About, name};
use crate::roster::Roster;
use crate::run::{Cache, Run};
use crate::seal::Secret;
use crate::submission::{Finder, Reading, Roll, Submission};
use crate::write::{self, GRADES};
use crate::{merge, shard};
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
pub fn grade(course: &Course, args: &GradeArgs, out: &mut dyn Write) -> Result<Exit> {
    match &args.command {
        Some(GradeCommand::Merge(args)) => join(course, args, out),
        Some(GradeCommand::Audit(args)) => again(course, args, out),
        None => everybody(course, args, out),
    }
}

fn everybody(course: &Course, args: &GradeArgs, out: &mut dyn Write) -> Result<Exit> {
    let mut exercises = chosen(course, &args.exercise)?;
    let mut finder = Finder::new(course, &exercises)?;
    let reading = Reading {
        one_each: args.one_student,
        due: args.due.as_deref(),
        out: Some(&args.out),
    };
    let Roll {
        mut submissions,
        notes,
    } = Roll::call(&args.submissions, &finder, reading)?;
    for note in notes {
        say(out, &note)?;
    }
    if submissions.is_empty() && !args.regrade {
        return Err(Error::Usage(
            "nobody was found to grade\nName a platform's download, or one folder or archive per student.".to_owned(),
        ));
    }
    submissions.retain(|submission| shard::has(args.shard, &submission.student));
    if args.roster.roster.is_some() && args.shard.of > 1 {
        return Err(Error::Usage(
            "a shard has only a part of the roster's students\nGive `--roster` to `grade merge` instead.".to_owned(),
        ));
    }
    let Some(secret) = args.course_secret.as_ref().filter(|_| !args.dry_run) else {
        let lines = merge::parse(&args.out.join(GRADES)).unwrap_or_default();
        seat(&mut submissions, lines.iter(), &exercises);
        finder.chosen = picks(args, &submissions)?;
        Roster::read(&args.roster, &exercises)?;
        return dry_run(&submissions, &finder, &exercises, out);
    };
    let secret = Secret::read(secret)?;
    isolated(args.isolation, out)?;
    let ledger = Ledger::open(&args.out, &secret)?;
    let mut book = Gradebook::open(&args.out, &secret)?;
    if submissions.is_empty() && args.submissions.is_empty() {
        exercises.retain(|exercise| book.lines().any(|line| line.exercise == exercise.id));
        if exercises.is_empty() {
            return Err(Error::Usage(format!(
                "`{}` has no results to grade again\nName the folder with the results with `--out`.",
                args.out.display()
            )));
        }
    }
    let roster = Roster::read(&args.roster, &exercises)?;
    seat(&mut submissions, book.lines(), &exercises);
    finder.chosen = picks(args, &submissions)?;
    let desk = Desk::new(course, &exercises, secret, args.isolation)?;
    let tasks = exercises.iter().map(|exercise| desk.task(exercise));
    let jobs = args.jobs.or_else(|| thread::available_parallelism().ok());
    let bar = bar(submissions.len() * exercises.len());
    let run = Run {
        desk: &desk,
        tasks: &tasks.collect::<Result<Vec<_>>>()?,
        ledger: &ledger,
        cache: if args.no_cache {
            Cache::Ignored
        } else {
            Cache::Used
        },
        jobs: jobs.unwrap_or(NonZero::<usize>::MIN),
        folder: &args.out,
        on_line: &|| bar.inc(1),
    };
    run.check(&book, &submissions, args.regrade)?;
    let offers = run.grade(&mut book, &submissions, &finder, args.regrade)?;
    bar.finish_and_clear();
    finish(
        course,
        book,
        &offers,
        &exercises,
        args.isolation,
        roster,
        out,
    )
}

/// Gives each student the row that they already have.
fn seat<'a>(
    submissions: &mut [Submission],
    lines: impl Iterator<Item = &'a Line>,
    exercises: &[&Exercise],
) {
    let students: Vec<_> = submissions
        .iter()
        .map(|one| (&*one.student, one.sender()))
        .collect();
    let exercises: Vec<&str> = exercises.iter().map(|exercise| &*exercise.id).collect();
    let rows = gradebook::rows(lines, &students, &exercises);
    for (submission, row) in submissions.iter_mut().zip(rows) {
        submission.student = row;
    }
}

/// The students and files of `--take`.
fn picks(args: &GradeArgs, submissions: &[Submission]) -> Result<Vec<(String, String)>> {
    let mut picks = Vec::new();
    for pick in &args.take {
        let mut students = submissions.iter().map(|submission| &submission.student);
        let found = students.find_map(|student| {
            let file = pick.strip_prefix(student)?.strip_prefix('=')?;
            Some((student.clone(), file.to_owned()))
        });
        if found.is_none() && args.shard.of == 1 {
            return Err(Error::Usage(format!(
                "`--take {pick}` names none of these students\nWrite `--take STUDENT=FILE`, with the names that `--dry-run` shows."
            )));
        }
        picks.extend(found);
    }
    Ok(picks)
}

/// The exercises with these names, in the course's order; without names, all.
pub fn chosen<'c>(course: &'c Course, names: &[String]) -> Result<Vec<&'c Exercise>> {
    let wanted = names.iter().map(|name| course::select(course, name));
    let wanted = wanted.collect::<Result<Vec<_>>>()?;
    let is_wanted = |exercise: &&Exercise| names.is_empty() || wanted.contains(exercise);
    Ok(course.exercises().filter(is_wanted).collect())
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
    let roster = Roster::read(&args.roster, &exercises)?;
    let _lock = Ledger::open(&args.out, &secret)?;
    let mut book = Gradebook::open(&args.out, &secret)?;
    let offers = merge::enter(&mut book, lines, &args.parts, &secret)?;
    finish(course, book, &offers, &exercises, level, roster, out)
}

/// Writes the gradebook and all reports, and prints what this run has found.
fn finish(
    course: &Course,
    book: Gradebook,
    offers: &[Offer],
    graded: &[&Exercise],
    level: Level,
    roster: Option<Roster>,
    out: &mut dyn Write,
) -> Result<Exit> {
    let folder = book.folder.clone();
    let lines = book.close()?;
    let students: BTreeSet<&str> = lines.iter().map(|line| line.student.as_str()).collect();
    let columns = course.exercises().filter(|exercise| {
        graded.contains(exercise) || lines.iter().any(|line| line.exercise == exercise.id)
    });
    let about = About::new(course, columns, level, students.len());
    let mut filled = Vec::new();
    if let Some(roster) = roster {
        roster.fill(&lines, &folder, &mut filled)?;
    }
    // Before anything is printed, which ends the program if nobody reads it.
    write::write(&lines, &about.as_graded(&lines), &folder)?;
    let exit = summary(offers, graded.len(), &lines, &folder, out)?;
    out.write_all(&filled)?;
    Ok(exit)
}

fn again(course: &Course, args: &AuditArgs, out: &mut dyn Write) -> Result<Exit> {
    let secret = Secret::read(&args.course_secret)?;
    let mut lines = merge::read(&args.grades, &secret)?;
    writeln!(
        out,
        "{} of {} sealed with this secret.",
        lines.len(),
        count(lines.len() as u64, "line")
    )?;
    let exercises = chosen(course, &args.exercise)?;
    let finder = Finder::new(course, &exercises)?;
    let mut submissions = Roll::call(&args.submissions, &finder, Reading::default())?.submissions;
    seat(&mut submissions, lines.iter(), &exercises);
    lines.retain(|line| {
        exercises
            .iter()
            .any(|exercise| exercise.id == line.exercise)
    });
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
