//! `grade --dry-run`: shows who was found, and with which files.

use std::io::Write;

use super::summary::{UNCLEAR, say};
use crate::line::{Platform, Sender};
use crate::report::name;
use crate::submission::{Finder, Found, Submission, Taken};
use course::error::Result;
use course::exit::Exit;
use course::model::Exercise;
use course::text::{count, wrap};

pub fn dry_run(
    submissions: &[Submission],
    finder: &Finder<'_>,
    exercises: &[&Exercise],
    out: &mut dyn Write,
) -> Result<Exit> {
    let mut unclear = 0_u64;
    for submission in submissions {
        let about = submission.sender().map(about).unwrap_or_default();
        say(out, &format!("{}{about}", name(&submission.student)))?;
        let found = submission.take(finder);
        let is_unclear =
            |found: &Found| matches!(found.taken, Taken::Unclear(_) | Taken::Unreadable(_));
        unclear += u64::from(found.iter().any(is_unclear));
        if found.iter().all(Found::is_nothing) {
            let has_stub = found.iter().any(|found| found.is_stub);
            writeln!(
                out,
                "    {}",
                if has_stub {
                    "only untouched stubs"
                } else {
                    "no work found"
                }
            )?;
        }
        for (exercise, found) in exercises
            .iter()
            .zip(&found)
            .filter(|(_, found)| !found.is_nothing())
        {
            for (index, line) in wrap(&format!("{}: {}", exercise.id, words(found)), 74)
                .iter()
                .enumerate()
            {
                writeln!(out, "{}{line}", if index == 0 { "    " } else { "      " })?;
            }
        }
    }
    let students = count(submissions.len() as u64, "student");
    writeln!(
        out,
        "{students}, {unclear} unclear. Nothing was graded or written."
    )?;
    if unclear == 0 {
        return Ok(Exit::AllPassed);
    }
    writeln!(out, "{UNCLEAR}")?;
    Ok(Exit::NoVerdict)
}

fn about(sender: &Sender) -> String {
    let platform = match sender.platform {
        Platform::Classroom => "GitHub Classroom".to_owned(),
        other => format!("{other:?}"),
    };
    let mut words = vec![format!("{platform} id {}", name(&sender.id))];
    words.extend((sender.name != sender.id).then(|| name(&sender.name)));
    words.extend(
        sender
            .attempt
            .iter()
            .map(|attempt| format!("attempt {}", name(attempt))),
    );
    words.extend((sender.late == Some(true)).then(|| "late".to_owned()));
    format!(" ({})", words.join(", "))
}

fn words(found: &Found) -> String {
    let path = found.path.as_deref().filter(|path| !path.is_empty());
    let mut words = match &found.taken {
        Taken::Refused(reason) => format!("refused: {reason}"),
        Taken::Unclear(reason) | Taken::Unreadable(reason) => format!("unclear: {reason}"),
        _ => path.unwrap_or("the file itself").to_owned(),
    };
    if let Taken::Work(work) = &found.taken
        && !work.others.is_empty()
    {
        words += &format!(", with {}", count(work.others.len() as u64, "other file"));
    }
    if let Some(doubt) = &found.doubt {
        words += &format!("; unclear unless it gets all points, because {doubt}");
    }
    course::picture::escape::visible(&words)
}
