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
    let is_for_students = |tree: &Tree| tree.stamps.keys().any(|it| it.ends_with("/stub.rs"));
    let ids = |tree: &Tree| -> BTreeSet<String> { tree.exercises().into_iter().map(id).collect() };
    let title = |tree: &Tree| Some(tree.toml(COURSE_FILE).get("title")?.as_str()?.to_owned());
    let (before, after) = (ids(own), ids(new));
    if title(new).is_none() || after.is_empty() {
        return Some(format!("has no exercises, or a damaged `{COURSE_FILE}`"));
    }
    if before.is_disjoint(&after) && !before.is_empty() {
        return Some("has none of your exercises".to_owned());
    }
    if is_for_students(own) != is_for_students(new) {
        return Some("is another edition: only one of the two has solutions".to_owned());
    }
    let older = Some("is older than yours".to_owned());
    if let Some((holder, commit)) = &fetched.commit {
        let shared = git.and_then(|git| git.ask(&["merge-base", "HEAD", commit]));
        let theirs = git.and_then(|git| git.ask(&["rev-parse", "--verify", "@{upstream}"]));
        let taken = theirs.filter(|theirs| git.is_some_and(|git| git.leads_to(theirs, "HEAD")));
        let is_behind = |last: &String| last != commit && holder.leads_to(commit, last);
        // The reader's own remote is ahead of the course by the reader's work, so it counts only if files would go back.
        let goes_back = own.stamps.get(COURSE_FILE) != new.stamps.get(COURSE_FILE);
        if record.commit.iter().any(is_behind) || goes_back && taken.iter().any(is_behind) {
            return older;
        }
        let follows = |last: &String| holder.leads_to(last, commit);
        // History says that it is newer, so even an exercise that is gone is meant to be.
        if record.commit.iter().any(follows) || shared.is_some_and(|shared| shared != *commit) {
            return None;
        }
        if git.is_some_and(|git| git.leads_to(commit, "HEAD")) && !record.has_replaced(new) {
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
