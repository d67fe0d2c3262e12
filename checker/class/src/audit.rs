//! Grades a sample again, to check that the results are the same.

use super::line::{Finding, Line};
use super::run::{prepare, submitted};
use super::seal::{Secret, digest};
use super::submission::Submission;
use checker::grading::fresh_secret;
use course::error::{Error, Result};
use course::model::{Course, Exercise};

/// The result of an audit.
pub struct Audit {
    /// How many lines were graded again.
    pub again: usize,
    /// The old and the new line, where they differ.
    pub differences: Vec<(Line, Line)>,
    /// Students whose submissions are missing or have changed.
    pub changed: Vec<String>,
}

/// Grades a random sample of `sample` lines again, at the same level of isolation.
///
/// # Errors
/// If nothing can be graded.
pub fn audit(
    course: &Course,
    lines: &[Line],
    submissions: &[Submission],
    secret: Secret,
    sample: usize,
) -> Result<Audit> {
    let mut chosen: Vec<&Line> = lines
        .iter()
        .filter(|line| !matches!(line.finding, Finding::NoVerdict { .. }))
        .collect();
    let lot = fresh_secret()?;
    chosen.sort_by_cached_key(|line| {
        digest(format!("{lot} {} {}", line.student, line.exercise).as_bytes())
    });
    chosen.truncate(sample);
    let Some(level) = chosen.iter().map(|line| line.basis.level).min() else {
        return Err(Error::Usage(
            "these results have no verdicts to audit\nGrade the class again first.".to_owned(),
        ));
    };
    // Include all exercises in the lines, so that a file is searched for in the same places as before.
    let exercises: Vec<&Exercise> = course
        .exercises()
        .filter(|exercise| lines.iter().any(|line| line.exercise == exercise.id))
        .collect();
    let (desk, tasks) = prepare(course, &exercises, secret, level)?;
    let mut found = Audit {
        again: 0,
        differences: Vec::new(),
        changed: Vec::new(),
    };
    for line in chosen {
        let of = |submission: &&Submission| submission.student == line.student;
        let Some(submission) = submissions.iter().find(of) else {
            found.changed.push(line.student.clone());
            continue;
        };
        let again = submitted(&desk, &tasks, submission, None)?
            .into_iter()
            .find(|again| again.exercise == line.exercise);
        match again {
            Some(again) if again.basis.file == line.basis.file => {
                found.again += 1;
                if !again.confirms(line) {
                    found.differences.push((line.clone(), again));
                }
            }
            _ => found.changed.push(line.student.clone()),
        }
    }
    Ok(found)
}
