//! `course.toml`: the chapters in order, the routes, and the grading settings.

use std::ops::RangeInclusive;
use std::time::Duration;

use super::form::{Form, ID, Value, optional, required};
use super::id::check_id;
use super::route::{self, ROUTE, RouteManifest};
use super::table::{At, Keys, Reader, Table};
use super::unique::check_unique;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::diagnostics::source::Source;
use crate::model::{Edition, Grading};

/// The format of `course.toml` that this version reads.
pub const COURSE_FORMAT: u64 = 1;

const MIB: u64 = 1024 * 1024;
const PATIENCE: Duration = Duration::from_secs(3);
const MEMORY: u64 = 1024 * MIB;

const SEEDS: RangeInclusive<u64> = 1..=1_000_000_000;
const PATIENCE_SECONDS: RangeInclusive<u64> = 1..=600;
const MEMORY_MIB: RangeInclusive<u64> = 16..=1_048_576;

/// The value of `edition` in the students' edition.
pub const STUDENTS: &str = "students";
const EDITIONS: [(&str, Edition); 2] =
    [("authors", Edition::Authors), (STUDENTS, Edition::Students)];
const EDITION_NAMES: [&str; 2] = [EDITIONS[0].0, EDITIONS[1].0];

/// The keys of `course.toml`.
pub static COURSE: Form = Form {
    keys: &[
        required(
            "format",
            Value::Format(COURSE_FORMAT),
            "The format of this file.",
        ),
        required(
            "title",
            Value::Text,
            "The course's title, shown above the list of exercises.",
        ),
        optional(
            "edition",
            Value::Word(&EDITION_NAMES),
            "Who this folder is for: `authors` (the default), with solutions, or `students`, without them. \
             `cargo checker export` creates an edition for students.",
        ),
        optional(
            "grading",
            Value::Table(&GRADING),
            "The default settings for grading. The command line can override them.",
        ),
        required(
            "chapter",
            Value::Tables(1, &CHAPTER),
            "The chapters, in order.",
        ),
        optional(
            "route",
            Value::Tables(0, &ROUTE),
            "The routes: selections of exercises that a reader can follow.",
        ),
    ],
};

static GRADING: Form = Form {
    keys: &[
        optional(
            "seeds",
            Value::Number(SEEDS),
            "The number of random runs per scenario. Default: each scenario's own number.",
        ),
        optional(
            "patience-seconds",
            Value::Number(PATIENCE_SECONDS),
            "How many seconds a suite can be silent before it is investigated. Default: 3. It never determines \
             whether code is correct.",
        ),
        optional(
            "memory-mib",
            Value::Number(MEMORY_MIB),
            "How many MiB a suite can have allocated at once. Default: 1024.",
        ),
        optional(
            "unconfirmed",
            Value::Ids,
            "The exercises that `grade` grades although it cannot confirm their passes, so that points can be \
             forged. Default: none.",
        ),
    ],
};

static CHAPTER: Form = Form {
    keys: &[
        required(
            "id",
            Value::Like(ID),
            "The name of its folder in `exercises`, in kebab-case.",
        ),
        required("title", Value::Text, "Its title."),
        required(
            "exercises",
            Value::Ids,
            "The ids of its exercises, in order. Each is the name of a folder in `exercises/<chapter>`.",
        ),
    ],
};

/// The contents of `course.toml`. Whether its exercises exist has not been checked yet.
pub struct CourseManifest {
    /// Its title.
    pub title: String,
    /// The default settings for grading.
    pub grading: Grading,
    /// Who it is for.
    pub edition: Edition,
    /// The chapters, in order.
    pub chapters: Vec<ChapterManifest>,
    /// The routes.
    pub routes: Vec<RouteManifest>,
}

/// A `[[chapter]]`. Each id has the place where it is written.
pub struct ChapterManifest {
    /// Its folder's name.
    pub id: At<String>,
    /// Its title.
    pub title: String,
    /// The ids of its exercises, in order.
    pub exercises: Vec<At<String>>,
}

/// Reads `course.toml`.
///
/// # Errors
/// All problems that can be found without reading other files.
pub fn parse(source: &Source) -> Result<CourseManifest, Vec<Problem>> {
    Reader::parse(source, Keys::Of(&COURSE), |top| {
        check_format(top, COURSE_FORMAT, "course")?;
        let title = top.text("title");
        let edition = edition(top);
        let grading = if top.has("grading") {
            top.table("grading", "[grading]", Keys::Of(&GRADING), |table| {
                Some(grading(table))
            })
        } else {
            Some(Grading {
                seeds: None,
                patience: PATIENCE,
                memory: MEMORY,
                unconfirmed: Vec::new(),
            })
        };
        let chapters = top.tables("chapter", "[[chapter]]", Keys::Of(&CHAPTER), chapter);
        if !top.has("chapter") {
            let problem = Problem::new(Code::MissingKey, "the course has no chapters");
            top.report(
                problem
                    .in_file(&*source.name)
                    .help("add a [[chapter]] with `id`, `title` and `exercises`"),
            );
        }
        check_duplicates(top, &chapters);
        let exercises = chapters.iter().flat_map(|chapter| &chapter.exercises);
        let exercises: Vec<&str> = exercises.map(|(id, _)| id.as_str()).collect();
        let routes = route::parse(top, &exercises);
        Some(CourseManifest {
            title: title?.0,
            grading: grading?,
            edition: edition?,
            chapters,
            routes,
        })
    })
}

/// `None` if a problem was reported.
fn edition(top: &Table) -> Option<Edition> {
    if !top.has("edition") {
        return Some(Edition::default());
    }
    let (written, span) = top.optional_text("edition")?;
    let known = EDITIONS.iter().find(|(name, _)| *name == written);
    if known.is_none() {
        let message = format!("unknown edition `{}`", written.escape_debug());
        let advice = did_you_mean(&written, EDITION_NAMES)
            .unwrap_or_else(|| "write `students`, or remove the line".to_owned());
        let problem = Problem::new(Code::BadValue, message);
        top.report(problem.at(top.source(), span, "").help(advice));
    }
    known.map(|(_, edition)| *edition)
}

fn grading(table: &Table) -> Grading {
    let number = |key, range| table.optional_number(key, range).map(|(number, _)| number);
    Grading {
        seeds: number("seeds", SEEDS),
        patience: number("patience-seconds", PATIENCE_SECONDS)
            .map_or(PATIENCE, Duration::from_secs),
        memory: number("memory-mib", MEMORY_MIB).map_or(MEMORY, |mib| mib * MIB),
        unconfirmed: Vec::from_iter(
            table
                .optional_texts("unconfirmed")
                .into_iter()
                .map(|(id, _)| id),
        ),
    }
}

fn chapter(table: &Table) -> Option<ChapterManifest> {
    let id = table
        .text("id")
        .and_then(|id| check_id(table, "a chapter", id));
    let title = table.text("title");
    let exercises = table.texts("exercises");
    let exercises = exercises?
        .into_iter()
        .filter_map(|id| check_id(table, "an exercise", id))
        .collect();
    Some(ChapterManifest {
        id: id?,
        title: title?.0,
        exercises,
    })
}

fn check_duplicates(top: &Table, chapters: &[ChapterManifest]) {
    let advice = "give one of them another id; ids must be unique in the whole course";
    let ids = chapters
        .iter()
        .map(|chapter| (chapter.id.0.as_str(), &chapter.id.1));
    check_unique(
        top,
        ids,
        |id| format!("a second chapter has the id `{id}`"),
        advice,
    );
    let ids = chapters.iter().flat_map(|chapter| &chapter.exercises);
    let ids = ids.map(|(id, span)| (id.as_str(), span));
    check_unique(
        top,
        ids,
        |id| format!("a second exercise has the id `{id}`"),
        advice,
    );
}

/// Reports a problem if `format` is missing or is not the one that this version reads.
pub fn check_format(top: &Table, supported: u64, what: &str) -> Option<()> {
    if !top.has("format") {
        let problem = Problem::new(
            Code::MissingKey,
            format!("the {what} does not specify its format"),
        );
        top.report(
            problem
                .at(top.source(), 0..0, "")
                .help(format!("add `format = {supported}` here")),
        );
        return None;
    }
    let (format, span) = top.optional_number("format", 0..=u64::MAX)?;
    let advice = match format.cmp(&supported) {
        std::cmp::Ordering::Equal => return Some(()),
        std::cmp::Ordering::Greater => {
            format!("update the checker: this {what} was written for a newer one")
        }
        std::cmp::Ordering::Less => {
            format!("update the {what}: it was written for an older checker")
        }
    };
    let message =
        format!("format {format} is not supported; this checker reads format {supported}");
    top.report(
        Problem::new(Code::Format, message)
            .at(top.source(), span, "")
            .help(advice),
    );
    None
}
