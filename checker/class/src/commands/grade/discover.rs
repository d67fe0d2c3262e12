//! The first phase of `grade`: finds out who handed in what, and what the instructor has decided.
//!
//! It changes no result. The only file that it writes is the table of `--owners`, in a dry run.

use std::io::Write;

use crate::commands::print::say;
use crate::commands::term::{self, Term};
use crate::decisions::{Decisions, FULL_CAP};
use crate::line::Line;
use crate::roster::Roster;
use crate::shard;
use crate::submission::{Finder, Owners, Reading, Submission, Submissions};
use crate::time::{Moment, Round};
use checker::cli::{Count, GradeArgs};
use checker::submission::chosen;
use course::error::{Error, Result};
use course::model::{Course, Exercise};

/// What is to be graded.
pub struct Class<'a> {
    /// The exercises of this run.
    pub exercises: Vec<&'a Exercise>,
    /// Finds their files in a submission.
    pub finder: Finder<'a>,
    /// What the folder of results holds.
    pub term: Term<'a>,
    /// Whether the command line has added decisions to the term's, which are not saved yet.
    pub has_new_decisions: bool,
    /// The decisions without those.
    pub earlier_decisions: Decisions,
    /// The deadline of `--due`.
    pub due: Option<String>,
    /// The instructor's table of owners.
    pub owners: Owners,
    /// How many rows a dry run has added to that table.
    pub added_rows: Option<usize>,
    /// All hand-ins, and whose they are.
    pub discovered: Submissions,
    /// The submissions of this shard.
    pub submissions: Vec<Submission>,
}

impl Class<'_> {
    /// Whether a member of a group belongs to this run's shard.
    pub fn has_member(&self, row: &str, args: &GradeArgs) -> bool {
        let mut submissions = self.discovered.submissions.iter();
        let called = match submissions.find(|submission| submission.student == row) {
            Some(submission) => &submission.called,
            None => self.discovered.decisions.called(row).unwrap_or(row),
        };
        shard::has(args.shard, called)
    }
}

pub fn discover<'a>(
    course: &'a Course,
    args: &'a GradeArgs,
    out: &mut dyn Write,
) -> Result<Class<'a>> {
    let due = args
        .due
        .as_deref()
        .map(|due| Moment::read_new(due, Round::Up));
    let due = due
        .transpose()
        .map_err(Error::Usage)?
        .map(|it| it.to_string());

    let lines = term::lines(&args.out)?;
    let exercises = exercises(course, args, &lines)?;
    let mut finder = Finder::new(course, &exercises)?;
    if args.exercise.is_empty() {
        finder.assume_no_milestones();
    }
    let mut term = read_term(course, args, lines, &exercises)?;
    let mut owners = read_owners(args)?;

    let policy = Policy {
        due: due.as_deref(),
        count: args.count,
        safety_cap: args.safety_cap,
    };
    let earlier_decisions = term.decisions.clone();
    let mut has_new_decisions = false;
    for exercise in &exercises {
        has_new_decisions |= policy.record(&exercise.id, &mut term.decisions, course)?;
    }

    let find_owners = |owners: &Owners| {
        let reading = Reading {
            one_each: args.one_student,
            due: policy.due,
            out: Some(&args.out),
            lines: &term.lines,
            enrolled: Some(&term.enrolled),
            owners: Some(owners),
            decisions: Some(&term.decisions),
        };
        Submissions::discover(&args.submissions, &finder, reading)
    };
    let mut discovered = find_owners(&owners)?;
    let mut added_rows = None;
    if args.dry_run {
        added_rows = owners.complete(&discovered, &finder)?;
    }
    if added_rows > Some(0) {
        // The dry run shows what a real run would make of the completed table.
        discovered = find_owners(&owners)?;
    }

    for note in &discovered.notes {
        say(out, note)?;
    }
    if discovered.entries.is_empty() && !args.regrade {
        return Err(Error::Usage(NO_SUBMISSIONS.to_owned()));
    }

    let mut submissions = discovered.submissions.clone();
    submissions.retain(|submission| shard::has(args.shard, &submission.called));
    finder.chosen = taken_files(args, &submissions)?;
    Ok(Class {
        exercises,
        finder,
        term,
        has_new_decisions,
        earlier_decisions,
        due,
        owners,
        added_rows,
        discovered,
        submissions,
    })
}

const NO_SUBMISSIONS: &str = "\
no submissions were found
Name a platform's download, or one folder or archive per student.";

/// The exercises of `--exercise`, or all. `--regrade` without submissions leaves out those that have no results.
fn exercises<'c>(
    course: &'c Course,
    args: &GradeArgs,
    lines: &[Line],
) -> Result<Vec<&'c Exercise>> {
    let mut exercises = chosen(course, &args.exercise)?;
    if !args.submissions.is_empty() {
        return Ok(exercises);
    }

    exercises.retain(|exercise| lines.iter().any(|line| line.exercise == exercise.id));
    if exercises.is_empty() {
        return Err(Error::Usage(format!(
            "`{}` has no results to regrade\nName the folder with the results with `--out`.",
            args.out.display()
        )));
    }
    Ok(exercises)
}

/// The folder of results. The file of `--decisions` takes the place of the folder's own.
fn read_term<'a>(
    course: &Course,
    args: &'a GradeArgs,
    lines: Vec<Line>,
    exercises: &[&Exercise],
) -> Result<Term<'a>> {
    let roster = Roster::read(&args.roster, exercises)?;
    let mut term = Term::read(course, &args.out, lines, roster)?;
    term.is_shard = args.shard.of > 1;

    if let Some(path) = &args.decisions {
        if !path.exists() {
            return Err(Error::Usage(format!(
                "`{}` does not exist\nName the `decisions.csv` that `grade decide` has written.",
                path.display()
            )));
        }
        term.decisions = Decisions::read(path, course)?;
    }
    Ok(term)
}

/// The table of owners. Only a dry run may name one that does not exist yet.
fn read_owners(args: &GradeArgs) -> Result<Owners> {
    let owners = Owners::read(args.owners.as_deref(), &args.out)?;
    if let Some(path) = &args.owners
        && owners.table().is_none()
        && !args.dry_run
    {
        return Err(Error::Usage(format!(
            "`{}` does not exist, or has no rows\nAdd `--dry-run` to write it.",
            path.display()
        )));
    }
    Ok(owners)
}

/// What the command line says about the whole class.
struct Policy<'p> {
    due: Option<&'p str>,
    count: Option<Count>,
    safety_cap: Option<u8>,
}

impl Policy<'_> {
    /// Adds to the decisions what later runs on this exercise must remember. Returns whether it has added anything.
    ///
    /// | option | is remembered if |
    /// |---|---|
    /// | `--count` | it differs from the one that applies; `--due` is remembered with it |
    /// | `--due` | it differs from the one that applies, and either `--count` is given or a deadline is remembered already |
    /// | `--safety-cap` | it differs from the one that applies |
    ///
    /// So `--due` alone, for an exercise without a remembered deadline, holds only for this run.
    fn record(&self, exercise: &str, decisions: &mut Decisions, course: &Course) -> Result<bool> {
        let before = decisions.deadline("", exercise, None);
        let changes_count = self
            .count
            .is_some_and(|it| (it == Count::OnTime) != before.is_strict);
        let remembers_due = self.count.is_some() || before.due.is_some();
        let changes_due = remembers_due && self.due.is_some() && self.due != before.due.as_deref();
        if changes_count || changes_due {
            let due = self.due.unwrap_or_default();
            let count = self.count.map(|it| it.to_string()).unwrap_or_default();
            decisions.add(["", exercise, "", due, &count, "", ""], course)?;
        }

        let cap_before = decisions.safety_cap("", exercise).unwrap_or(FULL_CAP);
        let new_cap = self.safety_cap.filter(|cap| *cap != cap_before);
        if let Some(cap) = new_cap {
            decisions.add_safety_cap("", exercise, cap, "", course)?;
        }
        Ok(changes_count || changes_due || new_cap.is_some())
    }
}

/// The students and files of `--take`. In a shard, an unknown student may be in another one.
fn taken_files(args: &GradeArgs, submissions: &[Submission]) -> Result<Vec<(String, String)>> {
    let mut taken = Vec::new();
    for option in &args.take {
        // A student's name can contain `=`, too.
        let found = submissions.iter().find_map(|Submission { student, .. }| {
            let file = option.strip_prefix(student)?.strip_prefix('=')?;
            Some((student.clone(), file.to_owned()))
        });
        if found.is_none() && args.shard.of == 1 {
            return Err(Error::Usage(format!(
                "`--take {option}` names none of these students\nWrite `--take STUDENT=FILE`, with the names that `--dry-run` shows."
            )));
        }
        taken.extend(found);
    }
    Ok(taken)
}
