//! `list`: the exercises and the reader's progress.

use std::io::Write;

use crate::cli::ListArgs;
use crate::origin::Origin;
use crate::progress::{self, Day, Progress};
use crate::quiz;
use crate::report::layout::WIDTH;
use crate::report::{Listing, RouteLessons, closing_page, hours};
use course::book::map::Outline;
use course::error::{Error, Result};
use course::exit::Exit;
use course::leftovers::{Leftover, leftovers};
use course::model::{Course, Edition, Route};
use course::quiz::{Quiz, load};
use runner::cache::{Entry, Key};
use serde::Serialize;
use serde::de::DeserializeOwned;
use story::text::{count, wrap};
use story::words::capitalized;

/// What `--route` takes to follow no route.
const ALL: &str = "all";

/// Prints the exercises of the reader's route, or all, with their state, points and minutes. With `--route`, follows that
/// route from now on.
///
/// # Errors
/// If there is no such route, or if progress cannot be read or written.
pub fn list(course: &Course, args: &ListArgs, out: &mut dyn Write) -> Result<Exit> {
    let progress = match &args.route {
        Some(name) => {
            let route = route_named(course, name)?;
            progress::update(&course.root, |progress| {
                progress.change_route(course, route)
            })?
            .0
        }
        None => progress::read(&course.root)?,
    };
    let current = progress.current(course);
    let key = book_key(course);
    let outline = outline(course, &key);
    let lessons = route_lessons(&outline, &progress, &key);
    let listing = Listing::with_lessons(course, &progress, current.as_slice(), &lessons);
    writeln!(out, "{}", listing.total)?;
    let is_begun = |it| !progress::is_untouched(course, it);
    if progress.exercises.is_empty() && course.exercises().any(is_begun) {
        writeln!(
            out,
            "To restore your progress from your code, run `cargo checker run --all`."
        )?;
    }
    if let Some(route) = progress.route(course) {
        writeln!(out, "{}", wrap(&route.summary, WIDTH).join("\n"))?;
    }
    for line in listing.lines(current.map_or("", |it| &it.id)) {
        writeln!(out, "{line}")?;
    }
    writeln!(out)?;
    for note in origin_notes(course)? {
        writeln!(out, "{}\n", wrap(&note, WIDTH).join("\n"))?;
    }
    if current.is_some() {
        let hours = hours(&outline, &progress);
        writeln!(out, "{}\n", wrap(&hours, WIDTH).join("\n"))?;
    }
    if let (Some(id), None) = (&progress.route, progress.route(course)) {
        let id = id.escape_debug();
        writeln!(
            out,
            "You were following the route `{id}`, which this course does not have."
        )?;
        writeln!(out, "To forget it, run `cargo checker list --route {ALL}`.")?;
    }
    if listing.passed_once > 0 {
        writeln!(
            out,
            "To see what passes now, run `cargo checker run --all`."
        )?;
    }
    match (current, current.and_then(|it| progress.after(course, it))) {
        (None, _) => writeln!(out, "There are no exercises yet. Add one to `course.toml`.")?,
        (Some(_), None) => {
            match course.edition {
                Edition::Authors => writeln!(
                    out,
                    "All passed. To see a solution, run `cargo checker solution`."
                )?,
                Edition::Students => writeln!(out, "All passed. Congratulations!")?,
            }
            if let Some(page) = closing_page(course) {
                writeln!(out, "The book ends with book/src/{page}.")?;
            }
        }
        (Some(current), Some(_)) => {
            let file = current.relative(&course.root, &current.learner_file());
            writeln!(out, "→ {file}\nContinue with `cargo checker`.")?;
        }
    }
    if let due @ 1.. = due(course, &progress)? {
        let questions = count(due as u64, "quiz question");
        writeln!(
            out,
            "Due for review: {questions}. Run `cargo checker quiz --review`."
        )?;
    }
    let leftovers =
        Entry::new(&course.root, "leftovers").read_or_write(&key, &|| leftovers_text(course));
    write!(out, "{leftovers}")?;
    Ok(Exit::AllPassed)
}

/// Says which programs and which passes build on one of the course's designs.
fn origin_notes(course: &Course) -> Result<Vec<String>> {
    let progress = progress::read(&course.root)?;
    let (mut notes, mut passes) = (Vec::new(), Vec::new());
    for exercise in course.exercises() {
        let id = exercise.id.as_str();
        if let Some(origin) = Origin::of(exercise)
            && !exercise.is_later_milestone()
        {
            notes.push(format!("Your program `{id}` started from {origin}."));
        }
        let origin = progress
            .milestones
            .get(id)
            .and_then(|it| it.passed_from.as_deref());
        passes.extend(origin.map(|origin| (id, origin)));
    }

    for group in passes.chunk_by(|(_, one), (_, other)| one == other) {
        let (_, origin) = group[0];
        let ids = Vec::from_iter(group.iter().map(|(id, _)| *id)).join("`, `");
        notes.push(format!(
            "You passed `{ids}` with code that started from {origin}."
        ));
    }
    Ok(notes)
}

/// Covers all that the outline, the guides and the leftovers depend on. For them, the whole book has to be parsed.
fn book_key(course: &Course) -> Key {
    let (mut key, root) = (Key::default(), &course.root);
    key.file(&root.join(course::COURSE_FILE))
        .folder(&root.join("book/src"), usize::MAX)
        .folder(&root.join("book/traces"), 2)
        .folder(&root.join("solutions"), 2)
        .folder(&root.join("exercises"), 2);
    for exercise in course.exercises() {
        key.file(&exercise.folder.join("exercise.toml"));
    }
    key
}

fn outline(course: &Course, key: &Key) -> Outline {
    let pages = cached(course, "outline", key, || Outline::of(course.clone()).pages);
    Outline {
        course: course.clone(),
        pages,
    }
}

fn route_lessons(outline: &Outline, progress: &Progress, key: &Key) -> RouteLessons {
    let Some(route) = progress.route(&outline.course) else {
        return RouteLessons::default();
    };
    cached(
        &outline.course,
        "route",
        key.clone().text(&route.id),
        || RouteLessons::of(outline, progress),
    )
}

fn cached<T>(course: &Course, name: &str, key: &Key, compute: impl Fn() -> T) -> T
where
    T: Serialize + DeserializeOwned,
{
    let as_json = || serde_json::to_string(&compute()).unwrap_or_default();
    let json = Entry::new(&course.root, name).read_or_write(key, &as_json);
    serde_json::from_str(&json).unwrap_or_else(|_| compute())
}

fn leftovers_text(course: &Course) -> String {
    let mut text = String::new();
    for Leftover { path, why, remedy } in leftovers(course) {
        if text.is_empty() {
            text += "\nLeft over from exercises that were renamed or removed by hand:\n";
        }
        let why = wrap(&format!("{path} {why}."), WIDTH - 4).join("\n    ");
        text += &format!("  {why}\n    {}.\n", capitalized(&remedy));
    }
    text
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

/// The route with this id or prefix; `None` for the whole course.
fn route_named<'c>(course: &'c Course, name: &str) -> Result<Option<&'c Route>> {
    if course.routes.is_empty() && name != ALL {
        return Err(Error::Usage(NO_ROUTES.to_owned()));
    }
    let ids = course.routes.iter().map(|route| route.id.as_str());
    let ids: Vec<&str> = ids.chain([ALL]).collect();
    let advice = format!("Choose one of: {}.", ids.join(", "));
    let index = course::find("route", name, &ids, &advice)?;
    Ok(course.routes.get(index))
}

const NO_ROUTES: &str = "\
this course has no routes
`cargo checker list` shows all its exercises.";
