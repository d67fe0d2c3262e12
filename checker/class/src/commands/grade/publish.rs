//! The last phase of `grade`: writes the gradebook and all reports, and tells the instructor what needs a look.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;

use super::discover::Class;
use super::judge::{Judged, progress_bar};
use crate::commands::advice::Advice;
use crate::commands::doubts::{doubts, newer_uploads};
use crate::commands::print::say;
use crate::commands::summary::summary;
use crate::commands::term::Finished;
use crate::commands::unmatched;
use crate::interview::Interviews;
use checker::cli::GradeArgs;
use course::error::Result;
use course::exit::Exit;
use course::model::Course;
use runner::pool;

/// Returns [`Exit::NoVerdict`] if a hand-in has no owner, or if work of this run has neither a verdict nor an override.
/// So it does if the gradebook has unmatched work, or if `--regrade` needs a download.
/// Failed work is still [`Exit::AllPassed`], because it was graded.
pub fn publish(
    course: &Course,
    args: &GradeArgs,
    mut class: Class,
    judged: Judged,
    out: &mut dyn Write,
) -> Result<Exit> {
    let mut warnings = Vec::new();
    let lacks_download = advise(args, &mut class, &judged, &mut warnings)?;

    let Class {
        exercises,
        mut term,
        owners,
        discovered,
        ..
    } = class;
    let Judged {
        ledger: _lock,
        book,
        mut archive,
        offers,
        notes,
        grader,
        tasks,
    } = judged;

    archive.save(&book, &grader.secret)?;
    owners.remember(&discovered.entries, &args.out)?;
    term.decisions = discovered.decisions.clone();
    term.ungraded = Vec::from_iter(discovered.unowned().map(|entry| entry.path().to_owned()));
    for submission in &class.submissions {
        let cell = |id: &str| (submission.student.clone(), id.to_owned());
        term.new_cells
            .extend(class.finder.ids().into_iter().map(cell));
    }

    // The students whom this run is about. `--regrade` without submissions is about all.
    let graded: BTreeSet<&str> = offers.iter().map(|offer| &*offer.line.student).collect();
    let students = (!args.submissions.is_empty()).then_some(&graded);

    // Every grade is written before anything is printed, because printing ends the program if nobody reads it.
    let mut about_reports = Vec::new();
    let Finished { lines, unmatched } = term.finish(
        course,
        book,
        &exercises,
        args.isolation,
        students,
        &mut about_reports,
    )?;

    let exit = summary(&offers, exercises.len(), &lines, &term, out)?;
    notes.iter().try_for_each(|note| say(out, note))?;
    out.write_all(&about_reports)?;
    newer_uploads(&class.submissions, &class.finder, out)?;
    let has_unowned_work = doubts(&discovered, &unmatched, out)?;
    out.write_all(&warnings)?;
    unmatched::print(&unmatched, discovered.has_table, out)?;

    if args.interviews {
        let interviews = Interviews {
            grader: &grader,
            tasks: &tasks,
            jobs: args.jobs.unwrap_or_else(pool::processors),
            folder: &args.out,
        };
        let report = interviews.write(&lines, students, &progress_bar)?;
        report.iter().try_for_each(|line| say(out, line))?;
    }

    Ok(
        if has_unowned_work || !unmatched.is_empty() || lacks_download {
            Exit::NoVerdict
        } else {
            exit
        },
    )
}

/// Prints the warnings about decisions, and keeps doubtful results out of the import.
/// Returns whether a regrade is incomplete without a download.
fn advise(
    args: &GradeArgs,
    class: &mut Class,
    judged: &Judged,
    out: &mut dyn Write,
) -> Result<bool> {
    let advice = Advice {
        book: &judged.book,
        archive: &judged.archive,
        decisions: &class.discovered.decisions,
        due: class.due.as_deref(),
        secret_file: args.course_secret.as_deref().unwrap_or(Path::new("FILE")),
        decisions_file: args.decisions.as_deref(),
        level: args.isolation,
    };
    let exercises = class.finder.ids();
    let needs = advice.print(&exercises, |row| class.has_member(row, args), out)?;
    class.term.doubts = advice.doubts(&exercises);

    if args.regrade {
        for exercise in exercises {
            advice.print_unverified(exercise, out)?;
        }
    }
    Ok(args.regrade && needs.download)
}
