//! Reads the supplied files from the course's commits, which the reader's own may follow.

use std::cell::OnceCell;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::normalized;
use crate::git::ask;

/// Readers have no reason to change these, and almost every commit of the course does.
const AUTHORS_FOLDERS: [&str; 3] = ["book", "checker", "solutions"];

/// A commit of the course.
pub struct Commit {
    id: String,
    time: SystemTime,
    is_first: bool,
    /// Its files that the work tree lacks or has changed, one per line.
    changed: OnceCell<String>,
}

/// The latest commit that is the course's, not the reader's.
pub fn last_of_course(root: &Path) -> Option<Commit> {
    let by_authors = last_commit(root, &[&["--"], &AUTHORS_FOLDERS[..]].concat())?;

    // A commit that changes only exercises is the course's if the reader has fetched it.
    let fetched = last_fetched(root).filter(|id| {
        let is_later = ["merge-base", "--is-ancestor", &by_authors.id, id];
        *id != by_authors.id && ask(root, &is_later).is_some()
    });
    match fetched {
        Some(id) => last_commit(root, &[&id, "--"]),
        None => Some(by_authors),
    }
}

/// The latest commit in common with the upstream branch, unless the reader has pushed to that.
fn last_fetched(root: &Path) -> Option<String> {
    let common = ask(root, &["merge-base", "HEAD", "@{upstream}"])?;
    let reflog = log(root, &["-g", "--format=%gs", "@{upstream}", "--"]).unwrap_or_default();
    (!reflog.contains("update by push")).then(|| common.trim().to_owned())
}

fn last_commit(root: &Path, selection: &[&str]) -> Option<Commit> {
    let line = log(root, &[&["-1", "--format=%H %ct %P"], selection].concat())?;
    let mut words = line.split_whitespace();
    Some(Commit {
        id: words.next()?.to_owned(),
        time: UNIX_EPOCH.checked_add(Duration::from_secs(words.next()?.parse().ok()?))?,
        is_first: words.next().is_none(),
        changed: OnceCell::new(),
    })
}

impl Commit {
    pub fn short_id(&self) -> &str {
        self.id.get(..7).unwrap_or(&self.id)
    }

    /// Whether it has brought a newer course than the reader had at `time`. A first commit may be
    /// the reader's own, with all their changes so far.
    pub fn supersedes(&self, time: SystemTime) -> bool {
        !self.is_first && self.time > time
    }

    /// Whether it has this file, with another text than `current`.
    pub fn differs(&self, root: &Path, name: &str, current: Option<&str>) -> bool {
        // A suite has dozens of modules, and most of them are ruled out by this one call of git.
        let changed = self.changed.get_or_init(|| {
            let diff = ["diff-index", "--name-only", "--relative", &self.id];
            ask(root, &[&diff[..], &["--", "exercises"]].concat()).unwrap_or_default()
        });
        changed.lines().any(|it| it == name)
            && self
                .text(root, name)
                .is_some_and(|it| Some(&*it) != current)
    }

    pub fn text(&self, root: &Path, name: &str) -> Option<String> {
        text_in(root, &self.id, name)
    }
}

/// The committed versions of a file, from the latest.
pub fn versions(root: &Path, name: &str) -> impl Iterator<Item = String> {
    let commits = log(root, &["-50", "--format=%H", "--", name]).unwrap_or_default();
    let commits = Vec::from_iter(commits.lines().map(str::to_owned));
    commits
        .into_iter()
        .filter_map(move |commit| text_in(root, &commit, name))
}

fn text_in(root: &Path, commit: &str, name: &str) -> Option<String> {
    let text = ask(root, &["cat-file", "blob", &format!("{commit}:./{name}")])?;
    Some(normalized(text.as_bytes()))
}

fn log(root: &Path, arguments: &[&str]) -> Option<String> {
    ask(root, &[&["log", "--no-show-signature"], arguments].concat())
}
