//! Notices a course that the reader probably does not want: an older one, or another one.

use std::collections::BTreeSet;

use course::COURSE_FILE;

use super::git::Git;
use super::known::Record;
use super::source::Fetched;
use super::tree::{Tree, id};

/// What is wrong with the new course, as the end of a sentence about it. `git` is the reader's repository.
pub fn objection(
    (own, new): (&Tree, &Tree),
    record: &Record,
    git: Option<&Git>,
    fetched: &Fetched,
) -> Option<String> {
    let is_for_students = |tree: &Tree| {
        let manifest = tree.toml(COURSE_FILE);
        manifest.get("edition").and_then(|it| it.as_str()) == Some(course::manifest::STUDENTS)
    };
    let ids = |tree: &Tree| -> BTreeSet<String> { tree.exercises().into_iter().map(id).collect() };
    let title = |tree: &Tree| Some(tree.toml(COURSE_FILE).get("title")?.as_str()?.to_owned());
    let (before, after) = (ids(own), ids(new));
    if title(new).is_none() || after.is_empty() {
        return Some(format!("has no exercises, or a damaged `{COURSE_FILE}`"));
    }
    if before.is_disjoint(&after) && !before.is_empty() {
        return Some("has none of your exercises".to_owned());
    }
    if title(own).is_some() && is_for_students(own) != is_for_students(new) {
        return Some("is another edition: only one of the two has solutions".to_owned());
    }
    let older = Some("is older than yours".to_owned());
    if let Some((holder, commit)) = &fetched.commit {
        let shared = |other: &str| git?.ask(&["merge-base", "HEAD", other]);
        let is_behind = |last: &String| last != commit && holder.leads_to(commit, last);
        // The reader's own remote is ahead by the reader's work, which does not make the course older.
        let is_newer_course = |pulled: &String| {
            let compare = ["diff-tree", "-r", "--quiet", commit, pulled, "--"];
            let parts = [COURSE_FILE, "book", "checker", "solutions"];
            is_behind(pulled) && holder.ask(&[&compare[..], &parts].concat()).is_none()
        };
        if record.commit.iter().any(is_behind) || shared("@{upstream}").iter().any(is_newer_course)
        {
            return older;
        }
        // History says that it is newer or already taken, so even an exercise that is gone is meant to be.
        let follows = |last: &String| holder.leads_to(last, commit);
        if record.commit.iter().any(follows)
            || shared(commit).is_some() && !record.has_replaced(new)
        {
            return None;
        }
    }
    let releases = |tree: &Tree| {
        let text = tree.text(course::releases::FILE).unwrap_or_default();
        text.matches("[[release]]").count()
    };
    let can_update = |tree: &Tree| tree.stamps.contains_key("checker/src/update/mod.rs");
    if record.has_replaced(new)
        || releases(new) < releases(own)
        || can_update(own) && !can_update(new)
    {
        return older;
    }
    let missing = before.difference(&after).next();
    let missing = missing.filter(|_| after.is_subset(&before))?;
    Some(format!(
        "looks older than yours: it lacks `{missing}`, and adds no exercise"
    ))
}
