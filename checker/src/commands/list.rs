//! `list`: the exercises and the reader's progress.

use std::io::Write;

use colored::Colorize;

use crate::progress::{self, Day, Progress, Standing};
use crate::quiz;
use course::error::Result;
use course::exit::Exit;
use course::hunt;
use course::leftovers::{Leftover, leftovers};
use course::model::{Course, Edition, Exercise};
use course::quiz::{Quiz, load};
use course::text::{count, fit, wrap};
use course::words::capitalized;

const WIDTH: usize = 80;
/// The columns around an exercise's id and title: `→ ✓ passed once `, ` 10/10 points`, ` 145 min`.
const BESIDE: usize = 16 + 2 + 13 + 8;

/// Prints every exercise with its state, points and minutes.
///
/// # Errors
/// If the progress file is malformed.
pub fn list(course: &Course, out: &mut dyn Write) -> Result<Exit> {
    let progress = progress::read(&course.root)?;
    let current = progress.current(course);
    let ids = course
        .exercises()
        .map(|exercise| exercise.id.chars().count())
        .max()
        .unwrap_or(0)
        .min(26);

    writeln!(out, "{}", header(course, &progress))?;
    for chapter in &course.chapters {
        writeln!(out, "\n{}", fit(&chapter.title, WIDTH).trim_end().bold())?;
        for exercise in &chapter.exercises {
            let marker = if current == Some(exercise) {
                "→"
            } else {
                " "
            };
            let standing = Standing::of(course, exercise, &progress.record(&exercise.id));
            writeln!(out, "{marker} {}", row(exercise, standing, &progress, ids))?;
            if let Standing::PassedOnce(why) = standing {
                writeln!(out, "{:18}{why}", "")?;
            }
            if let Some(games) = games(course, exercise, &progress) {
                writeln!(out, "{:18}{games}", "")?;
            }
        }
    }
    writeln!(out)?;
    match (current, progress.next(course)) {
        (None, _) => writeln!(out, "There are no exercises yet. Add one to `course.toml`.")?,
        (Some(_), None) => match course.edition {
            Edition::Authors => writeln!(
                out,
                "All passed. To see a solution, run `cargo checker solution`."
            )?,
            Edition::Students => writeln!(out, "All passed. Congratulations!")?,
        },
        (Some(current), Some(_)) => {
            writeln!(out, "→ {}", exercise_file(course, current))?;
            writeln!(out, "Continue with `cargo checker`.")?;
        }
    }
    if let due @ 1.. = due(course, &progress)? {
        let questions = count(due as u64, "quiz question");
        writeln!(
            out,
            "Due for review: {questions}. Run `cargo checker quiz --review`."
        )?;
    }
    let leftovers = leftovers(course);
    if !leftovers.is_empty() {
        writeln!(
            out,
            "\nLeft over from exercises that were renamed or removed by hand:"
        )?;
    }
    for Leftover { path, why, remedy } in leftovers {
        let why = wrap(&format!("{path} {why}."), WIDTH - 4).join("\n    ");
        writeln!(out, "  {why}\n    {}.", capitalized(&remedy))?;
    }
    Ok(Exit::AllPassed)
}

/// How many questions are due. Malformed quizzes count as empty.
fn due(course: &Course, progress: &Progress) -> Result<usize> {
    let today = Day::today()?;
    if !progress.quiz.values().any(|card| card.due <= today) {
        return Ok(0);
    }
    let loaded = load(course);
    let quizzes: Vec<&Quiz> = loaded.quizzes.iter().collect();
    Ok(quiz::select::due(&quizzes, progress, today))
}

fn header(course: &Course, progress: &Progress) -> String {
    let exercises: Vec<&Exercise> = course.exercises().collect();
    let passed = exercises
        .iter()
        .filter(|exercise| progress.record(&exercise.id).passed())
        .count();
    let earned: u32 = exercises
        .iter()
        .map(|exercise| best(exercise, progress))
        .sum();
    let points: u32 = exercises.iter().map(|exercise| exercise.points()).sum();
    let score = format!(
        "{passed} of {} passed · {earned}/{}",
        exercises.len(),
        count(points, "point")
    );
    let title = fit(&course.title, WIDTH - 2 - score.chars().count());
    format!("{}  {score}", title.bold())
}

/// The most points earned so far, capped in case the exercise is now worth fewer.
fn best(exercise: &Exercise, progress: &Progress) -> u32 {
    progress.record(&exercise.id).best.min(exercise.points())
}

fn row(exercise: &Exercise, standing: Standing, progress: &Progress, ids: usize) -> String {
    let state = match standing {
        Standing::Passes => fit("✓ passed", 14).green(),
        Standing::PassedOnce(_) => fit("• passed once", 14).yellow(),
        Standing::Started => fit("• started", 14).yellow(),
        Standing::New => fit("• new", 14).normal(),
    };
    let points = format!(
        "{}/{}",
        best(exercise, progress),
        count(exercise.points(), "point")
    );
    let minutes = format!("{} min", exercise.minutes);
    let title = fit(&exercise.title, WIDTH - BESIDE - ids);
    format!(
        "{state}{}  {title}{points:>13}{minutes:>8}",
        fit(&exercise.id, ids)
    )
}

/// The scores of hunt and sabotage, once there are any. A malformed hunt counts as empty.
fn games(course: &Course, exercise: &Exercise, progress: &Progress) -> Option<String> {
    let record = progress.record(&exercise.id);
    if record.hunted.is_empty() && record.sabotaged.is_empty() {
        return None;
    }
    let cases = hunt::read(&course.root, exercise).unwrap_or_default();
    let hunt = match cases.len() {
        0 => String::new(),
        all => format!("hunt {}/{all} · ", record.bugs_found(&cases)),
    };
    let done = record.scenarios_sabotaged(exercise);
    Some(format!(
        "{hunt}sabotage {done}/{}",
        exercise.scenarios.len()
    ))
}

fn exercise_file(course: &Course, exercise: &Exercise) -> String {
    exercise.relative(&course.root, &exercise.learner_file())
}
