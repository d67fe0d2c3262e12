//! Finds what is left over from exercises that someone renamed or removed by hand.

use std::collections::BTreeSet;

use formats::order::OrderBy;

use crate::book::directive::Directive;
use crate::book::links::PAGES;
use crate::book::play::recorded;
use crate::book::uses::{Use, uses};
use crate::manifest::read::{files, subfolders};
use crate::model::{Course, Edition};
use crate::recordings::reference::FOLDER;

/// Something that no exercise needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leftover {
    /// Its path, relative to the course's folder.
    pub path: String,
    /// Why it is left over: a sentence that begins with the path.
    pub why: String,
    /// What to do about it.
    pub remedy: String,
}

/// Everything that is left over. Exercises that `course.toml` does not list are not among it: they are errors, which
/// reading the course reports.
pub fn leftovers(course: &Course) -> Vec<Leftover> {
    // Students get only what was exported, and have nothing to repair it with.
    if course.edition == Edition::Students {
        return Vec::new();
    }
    let (uses, problems) = uses(course);
    let mut found = solutions(course);
    found.extend(uses.iter().filter_map(|place| page(course, place)));
    // A malformed page or quiz may show any of the runs.
    if problems.is_empty() {
        found.extend(recordings(course, &uses));
    }
    found.order_by(|one, other| one.path.cmp(&other.path));
    found
}

fn is_known(course: &Course, id: &str) -> bool {
    course.exercises().any(|exercise| exercise.id == id)
}

fn remove(name: &str) -> String {
    format!("run `cargo checker remove {name}`")
}

/// Solutions without an exercise.
fn solutions(course: &Course) -> Vec<Leftover> {
    let root = course.root.join("solutions");
    let mut found = Vec::new();
    for chapter in subfolders(&root) {
        for id in subfolders(&root.join(&chapter)) {
            let (why, remedy) = match course.exercises().find(|exercise| exercise.id == id) {
                Some(exercise) if exercise.chapter == chapter => continue,
                Some(exercise) => (
                    format!("belongs to an exercise in `{}`", exercise.chapter),
                    "move it there".to_owned(),
                ),
                None => (
                    "has no exercise".to_owned(),
                    remove(&format!("{chapter}/{id}")),
                ),
            };
            let path = format!("solutions/{chapter}/{id}");
            found.push(Leftover { path, why, remedy });
        }
    }
    found
}

/// The page, if it shows an exercise that does not exist.
fn page(course: &Course, place: &Use) -> Option<Leftover> {
    let Directive::Exercise { id } = &place.directive else {
        return None;
    };
    if is_known(course, id) {
        return None;
    }
    let page = place.source.name.strip_prefix(PAGES)?;
    let page = page.trim_start_matches('/').trim_end_matches(".md");
    Some(Leftover {
        path: place.source.name.to_string(),
        why: format!("shows the exercise `{id}`, which does not exist"),
        remedy: match page.split_once('/') {
            Some((_, name)) if name == id => remove(page),
            _ => "remove the directive".to_owned(),
        },
    })
}

/// Recorded runs that nothing shows.
fn recordings(course: &Course, uses: &[Use]) -> Vec<Leftover> {
    let shown = uses.iter().filter_map(|place| match &place.directive {
        Directive::Trace { run, board, .. } => Some(recorded(run, board.as_ref()).file()),
        _ => None,
    });
    let shown: BTreeSet<String> = shown.collect();
    let root = course.root.join(FOLDER);
    let mut found = Vec::new();
    for exercise in subfolders(&root) {
        let names = files(&root.join(&exercise)).into_iter();
        let paths = names.map(|name| format!("{FOLDER}/{exercise}/{name}"));
        found.extend(
            paths
                .filter(|path| path.ends_with(".json") && !shown.contains(path))
                .map(|path| Leftover {
                    path,
                    why: "is not shown by any page or question".to_owned(),
                    remedy: "delete it".to_owned(),
                }),
        );
    }
    found
}
