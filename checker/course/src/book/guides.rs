//! Finds the pages that guide a reader through a project, such as `database/leader-2.md`.
//!
//! They have a folder of their own, which is not a chapter's. The folder belongs to a project if
//! the page of its milestone N links to a page there whose name ends in `-N.md`. Unlike the
//! folder's name, that link survives when the project is renamed.
//!
//! Pages without a number belong to the first milestone. An export withholds a guide with its
//! milestone. Guides add no hours to the map, so a milestone's minutes must include its guide.
//!
//! The terminal shows a milestone's guides after its page, and `list` adds the lessons that a guide
//! links to after `**Lessons.**` or `**Read now.**`. For the browser, an author links to the guides
//! and back by hand.

use std::collections::BTreeSet;
use std::path::Path;

use super::contents::{self, Entry};
use super::links;
use super::{page_source, sections};
use crate::model::{CONTRACT_FILE, Course, Exercise};

/// The start of the paragraph or list item in which a guide links to its lessons.
const LESSONS: &str = "**Lesson";

/// A page that helps with a milestone.
pub struct Guide<'c> {
    /// The page.
    pub page: Entry,
    /// The milestone whose number ends the page's name, or else the project's first.
    pub milestone: &'c Exercise,
}

impl Guide<'_> {
    /// Whether it is about its milestone alone, rather than about the whole project.
    pub fn is_numbered(&self) -> bool {
        milestone_index(&self.page).is_some()
    }

    /// The paths of the pages that it tells readers to read first.
    pub fn lessons(&self, root: &Path) -> Vec<String> {
        let Some(page) = page_source::source(root, &self.page.path) else {
            return Vec::new();
        };
        let Some(start) = page.text.find(LESSONS) else {
            return Vec::new();
        };

        let ends = ["\n\n", "\n- "].map(|end| page.text[start..].find(end));
        let length = ends.into_iter().flatten().min();
        let paragraph = start..length.map_or(page.text.len(), |length| start + length);
        let links = links::of_page(&self.page.path, &page).into_iter();
        links
            .filter(|link| paragraph.contains(&link.span.start))
            .map(|link| link.path)
            .collect()
    }

    /// The paths of the lessons that it sends readers to when a run breaks. None comes twice.
    pub fn read_during(&self, root: &Path) -> Vec<String> {
        let Some(page) = page_source::source(root, &self.page.path) else {
            return Vec::new();
        };

        let mut paths = Vec::new();
        for link in sections::requested(&self.page.path, &page) {
            if !paths.contains(&link.path) {
                paths.push(link.path);
            }
        }
        paths
    }
}

/// The guides of all projects. Those of one project are in the order of the table of contents.
pub fn read(course: &Course) -> Vec<Guide<'_>> {
    let all = contents::read(&course.root);
    let starts_project = |exercise: &&Exercise| {
        exercise.folder.join(CONTRACT_FILE).exists() && !exercise.is_later_milestone()
    };

    let mut guides = Vec::new();
    for first in course.exercises().filter(starts_project) {
        let milestones = course.sharing_code(first);
        let folders = folders(course, &milestones, &all);
        for page in &all {
            if folder(page).is_some_and(|folder| folders.contains(folder)) {
                let numbered = milestone_index(page).and_then(|index| milestones.get(index));
                guides.push(Guide {
                    page: page.clone(),
                    milestone: numbered.unwrap_or(&first),
                });
            }
        }
    }
    guides
}

/// The folders with guides to these milestones.
fn folders(course: &Course, milestones: &[&Exercise], all: &[Entry]) -> BTreeSet<String> {
    let mut folders = BTreeSet::new();
    for (index, milestone) in milestones.iter().enumerate() {
        let Some(path) = milestone.page.as_deref().and_then(Path::to_str) else {
            continue;
        };
        let linked = contents::linked_from(all, &course.root, path);
        let guides = linked
            .iter()
            .filter(|page| milestone_index(page) == Some(index));
        folders.extend(guides.filter_map(folder).map(str::to_owned));
    }

    folders.retain(|folder| course.chapters.iter().all(|chapter| chapter.id != *folder));
    folders
}

fn folder(page: &Entry) -> Option<&str> {
    Some(page.path.split_once('/')?.0)
}

fn milestone_index(page: &Entry) -> Option<usize> {
    let (_, number) = page.path.strip_suffix(".md")?.rsplit_once('-')?;
    number.parse::<usize>().ok()?.checked_sub(1)
}
