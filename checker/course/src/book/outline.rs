//! What the map knows: the course, how long its pages take to read, and what its exercises build on.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::Path;

use pulldown_cmark::{Event, Tag};
use serde::{Deserialize, Serialize};

use crate::book::links::{self, SUMMARY, read_pages};
use crate::book::markdown::{events, names_in_comment};
use crate::book::sections;
use crate::diagnostics::problem::Problem;
use crate::diagnostics::source::Source;
use crate::model::{Course, Exercise, Route};

/// The start of the paragraph in which an exercise's page links to what it builds on.
const PREREQUISITES: &str = "**Prerequisites.**";
/// The start of a paragraph that says that readers can leave an exercise out.
const ELECTIVE: &str = "**Elective.**";
/// The start of the paragraph in which a chapter's opener links to the exercises that it introduces.
const INTRODUCES: &str = "**Exercise.**";
/// The start of the comment in which an opener names the routes on which it replaces the lessons.
const ENOUGH_FOR: &str = "enough for:";
/// The pace of a reader who also studies the drawings and answers the questions.
const WORDS_PER_MINUTE: usize = 90;

/// A course with its pages.
pub struct Outline {
    /// The course.
    pub course: Course,
    /// The pages in the folders of its chapters, in the order of the table of contents.
    pub pages: Vec<Page>,
}

/// A page of a chapter.
#[derive(Serialize, Deserialize)]
pub struct Page {
    /// Its path in the book.
    pub path: String,
    /// Its title in the table of contents, as Markdown.
    pub title: String,
    /// How long it takes to read. The minutes of an exercise include its page, unless the page states a time of its own.
    pub minutes: u32,
    /// Whether its text gives those minutes.
    pub states_minutes: bool,
    /// The id of its exercise, if it has one.
    pub exercise: Option<String>,
    /// The paths of the pages that its exercise builds on.
    needs: Vec<String>,
    /// The paths of the lessons that readers are sent to during its exercise, with the minutes for those sections.
    read_during: Vec<(String, u32)>,
    /// The paths of the exercises' pages that it introduces. `None` unless it is an opener.
    introduces: Option<Vec<String>>,
    /// The ids of the routes that read nothing else before those exercises.
    enough_for: Vec<String>,
    is_elective: bool,
}

impl Page {
    /// Whether it is a chapter's own page, and teaches the chapter's topic. The lessons assume that it has been read.
    pub fn is_opener(&self) -> bool {
        self.introduces.is_some()
    }

    /// Whether it says that readers can leave its exercise out.
    pub fn is_elective(&self) -> bool {
        self.is_elective
    }
}

/// The minutes that a part of the course takes.
#[derive(Clone, Copy, Debug)]
pub struct Time {
    /// For pages and quizzes.
    pub reading: u32,
    /// For exercises.
    pub solving: u32,
}

impl Time {
    /// Both together.
    pub fn total(self) -> u32 {
        self.reading + self.solving
    }
}

impl Outline {
    /// Reads the course in `root`. Pages and exercises that cannot be read are left out.
    ///
    /// # Errors
    /// The problems of `course.toml`.
    pub fn read(root: &Path) -> Result<Outline, Vec<Problem>> {
        Ok(Outline::of(crate::manifest::read::listed(root)?))
    }

    /// Reads the pages of a course.
    pub fn of(course: Course) -> Outline {
        let pages = pages(&course, &read_pages(&course.root, &mut Vec::new()));
        Outline { course, pages }
    }

    /// The page of an exercise.
    pub fn page(&self, exercise: &Exercise) -> Option<&Page> {
        let mut pages = self.pages.iter();
        pages.find(|page| page.exercise.as_ref() == Some(&exercise.id))
    }

    /// The pages that an exercise builds on, with and without exercises of their own.
    pub fn needs(&self, exercise: &Exercise) -> Vec<&Page> {
        let named = self.page(exercise).map_or(&[][..], |page| &page.needs);
        let is_continued =
            |page: &Page| page.exercise.is_some() && page.exercise == exercise.continues;
        let pages = self.pages.iter();
        pages
            .filter(|page| named.contains(&page.path) || is_continued(page))
            .collect()
    }

    /// The lessons that readers are sent to when a run breaks, each with the minutes for those of its sections.
    pub fn read_during(&self, exercise: &Exercise) -> Vec<(&Page, u32)> {
        let named = self
            .page(exercise)
            .map_or(&[][..], |page| &page.read_during);
        let with_page = |(path, minutes): &(String, u32)| {
            let page = self.pages.iter().find(|page| page.path == *path)?;
            Some((page, *minutes))
        };
        named.iter().filter_map(with_page).collect()
    }

    /// Whether the page of an exercise says that readers can leave it out.
    pub fn is_elective(&self, exercise: &Exercise) -> bool {
        self.page(exercise).is_some_and(|page| page.is_elective)
    }

    /// The exercises of a route.
    pub fn exercises(&self, route: &Route) -> Vec<&Exercise> {
        let all = self.course.exercises();
        all.filter(|it| route.exercises.contains(&it.id)).collect()
    }

    /// Whether this is a route through the whole course, which includes every page.
    pub fn is_whole(&self, route: &Route) -> bool {
        route.exercises.len() == self.course.exercises().count()
    }

    /// The exercises of a route, each with the pages to read before it. No page comes twice.
    pub fn steps(&self, route: &Route) -> Vec<(Vec<&Page>, &Exercise)> {
        let mut read = BTreeSet::new();
        let step = |exercise| {
            let mut pages = self.reading(route, exercise);
            pages.retain(|page| read.insert(&page.path));
            (pages, exercise)
        };
        self.exercises(route).into_iter().map(step).collect()
    }

    /// The pages that prepare for an exercise on a route. Each lesson comes after its chapter's opener.
    fn reading(&self, route: &Route, exercise: &Exercise) -> Vec<&Page> {
        if let Some(opener) = self.introduction(exercise)
            && opener.enough_for.contains(&route.id)
        {
            return vec![opener];
        }

        let mut pages = Vec::new();
        for lesson in self.needs(exercise) {
            if lesson.exercise.is_none() {
                let is_its = |opener: &&Page| chapter_of(&opener.path) == chapter_of(&lesson.path);
                pages.extend(self.openers().find(is_its));
                pages.push(lesson);
            }
        }
        pages
    }

    /// The openers of the chapters that have one, in order.
    pub fn openers(&self) -> impl Iterator<Item = &Page> {
        self.pages.iter().filter(|page| page.is_opener())
    }

    /// The opener that introduces an exercise.
    fn introduction(&self, exercise: &Exercise) -> Option<&Page> {
        let path = &self.page(exercise)?.path;
        let mut openers = self.openers();
        openers.find(|opener| opener.introduces.iter().flatten().any(|it| it == path))
    }

    /// Like [`Outline::steps`], but also with the lessons of which a route reads only sections.
    pub fn steps_with_all_lessons(&self, route: &Route) -> Vec<(Vec<&Page>, &Exercise)> {
        let mut steps = self.steps(route);
        for (pages, exercise) in &mut steps {
            pages.extend(self.read_during(exercise).iter().map(|(page, _)| page));
        }
        steps
    }

    /// The time for one exercise, with its own page, the sections that it asks for, and these other pages.
    pub fn time_of_step(&self, pages: &[&Page], exercise: &Exercise) -> Time {
        let pages = pages.iter().copied().chain(self.page(exercise));
        let mut time = time(pages, [exercise]);
        for (_, minutes) in self.read_during(exercise) {
            time.reading += minutes;
        }
        time
    }

    /// The time for a route.
    pub fn time_of_route(&self, route: &Route) -> Time {
        if self.is_whole(route) {
            return self.time();
        }
        let steps = self.steps(route).into_iter();
        let times = Vec::from_iter(steps.map(|(pages, it)| self.time_of_step(&pages, it)));
        Time {
            reading: times.iter().map(|time| time.reading).sum(),
            solving: times.iter().map(|time| time.solving).sum(),
        }
    }

    /// The time for the chapter with this id.
    pub fn time_of_chapter(&self, id: &str) -> Time {
        let pages = self.pages.iter();
        time(
            pages.filter(|page| chapter_of(&page.path) == id),
            self.course.exercises().filter(|it| it.chapter == id),
        )
    }

    /// The time for the whole course.
    pub fn time(&self) -> Time {
        time(&self.pages, self.course.exercises())
    }
}

fn time<'o>(
    pages: impl IntoIterator<Item = &'o Page>,
    exercises: impl IntoIterator<Item = &'o Exercise>,
) -> Time {
    Time {
        reading: pages.into_iter().map(|page| page.minutes).sum(),
        solving: exercises.into_iter().map(|it| it.minutes).sum(),
    }
}

/// The id of the chapter in whose folder a page is. Empty for a page at the top of the book.
pub fn chapter_of(path: &str) -> &str {
    path.split_once('/').map_or("", |(chapter, _)| chapter)
}

fn pages(course: &Course, sources: &BTreeMap<String, Source>) -> Vec<Page> {
    let mut pages: Vec<Page> = Vec::new();
    let Some(summary) = sources.get(SUMMARY) else {
        return pages;
    };
    for entry in links::of_page(SUMMARY, summary) {
        let is_its = |it: &&Exercise| it.page.as_deref() == Some(Path::new(&entry.path));
        let exercise = course.exercises().find(is_its);
        let chapter = chapter_of(&entry.path);
        let counts = exercise.is_some() || course.chapters.iter().any(|it| it.id == chapter);
        let Some(source) = sources.get(&entry.path).filter(|_| counts) else {
            continue;
        };
        let (minutes, needs) = match exercise {
            Some(_) => (0, needs(&entry.path, source, &pages)),
            None => (estimated(&source.text), Vec::new()),
        };
        let stated = stated(&source.text);
        let introduces = introduces(&entry.path, source);
        let enough_for = introduces.as_ref().and_then(|_| enough_for(source));
        pages.push(Page {
            title: entry.words(summary).to_owned(),
            minutes: stated.unwrap_or(minutes),
            states_minutes: stated.is_some(),
            exercise: exercise.map(|it| it.id.clone()),
            needs,
            read_during: exercise.map_or(Vec::new(), |exercise| {
                read_during(course, exercise, &entry.path, sources)
            }),
            introduces,
            enough_for: enough_for.unwrap_or_default(),
            is_elective: exercise.is_some() && paragraph(source, ELECTIVE).is_some(),
            path: entry.path,
        });
    }
    pages
}

/// Where the first paragraph with this start is.
fn paragraph(page: &Source, start: &str) -> Option<Range<usize>> {
    events(&page.text)
        .filter(|(event, _)| matches!(event, Event::Start(Tag::Paragraph)))
        .map(|(_, span)| span)
        .find(|span| page.text[span.clone()].starts_with(start))
}

/// The earlier pages that the paragraph of prerequisites links to; without that paragraph, those that the page links to.
fn needs(path: &str, page: &Source, earlier: &[Page]) -> Vec<String> {
    let within = paragraph(page, PREREQUISITES).unwrap_or(0..page.text.len());
    let links = links::of_page(path, page).into_iter();
    links
        .filter(|link| within.contains(&link.span.start))
        .map(|link| link.path)
        .filter(|path| earlier.iter().any(|page| page.path == *path))
        .collect()
}

/// The pages of the exercises that this page introduces. `None` unless it is an opener.
fn introduces(path: &str, page: &Source) -> Option<Vec<String>> {
    if !path.ends_with("/index.md") {
        return None;
    }

    let within = paragraph(page, INTRODUCES)?;
    let mut links = links::of_page(path, page);
    links.retain(|link| within.contains(&link.span.start));
    Some(links.into_iter().map(|link| link.path).collect())
}

/// The routes that an opener names in its comment.
fn enough_for(opener: &Source) -> Option<Vec<String>> {
    events(&opener.text).find_map(|(event, _)| match event {
        Event::Html(html) | Event::InlineHtml(html) => names_in_comment(&html, ENOUGH_FOR),
        _ => None,
    })
}

/// The lessons that the page of an exercise sends its readers to, and so does the first guide that it links to.
fn read_during(
    course: &Course,
    exercise: &Exercise,
    path: &str,
    sources: &BTreeMap<String, Source>,
) -> Vec<(String, u32)> {
    let mut links = sections::requested(path, &sources[path]);

    let milestones = course.sharing_code(exercise);
    let index = milestones.iter().position(|it| it.id == exercise.id);
    let ending = format!("-{}.md", index.unwrap_or(0) + 1);
    let mut linked = links::of_page(path, &sources[path]).into_iter();
    if let Some(guide) = linked.find(|link| link.path != path && link.path.ends_with(&ending))
        && let Some(source) = sources.get(&guide.path)
    {
        links.extend(sections::requested(&guide.path, source));
    }

    let mut lessons: Vec<(String, Vec<&str>)> = Vec::new();
    for link in links {
        let Some(lesson) = sources.get(&link.path) else {
            continue;
        };
        let section = sections::text(&lesson.text, &link);
        match lessons.iter_mut().find(|(path, _)| *path == link.path) {
            Some((_, texts)) if texts.contains(&section) => {}
            Some((_, texts)) => texts.push(section),
            None => lessons.push((link.path, vec![section])),
        }
    }
    let with_minutes = |(path, texts): (String, Vec<&str>)| (path, estimated(&texts.concat()));
    lessons.into_iter().map(with_minutes).collect()
}

/// The time that a page states before its first section, as `**20 minutes.**` or `20 minutes to read`.
fn stated(text: &str) -> Option<u32> {
    let opening = text.split("\n## ").next().unwrap_or(text);
    let words: Vec<&str> = opening.split_whitespace().collect();
    (0..words.len()).find_map(|at| match &words[at..] {
        [number, "minutes.**", ..]
        | [
            number,
            "minutes",
            "to",
            "read" | "read," | "read." | "read.*",
            ..,
        ] => {
            // A small type, so that no sum can overflow.
            number
                .trim_start_matches('*')
                .parse::<u16>()
                .ok()
                .map(u32::from)
        }
        _ => None,
    })
}

/// The time for a page that states none, in steps of five minutes.
fn estimated(text: &str) -> u32 {
    let steps = text
        .split_whitespace()
        .count()
        .div_ceil(5 * WORDS_PER_MINUTE);
    5 * steps as u32
}
