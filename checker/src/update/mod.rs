//! Takes a newer course without touching the reader's work.
//!
//! [`prepare`] fetches the course into `.faultline/update`, decides about every file, and writes a [`Journal`]. Only then
//! does anything else change, in steps that can be repeated. `docs/updating.md` has the rules.

mod carry;
pub mod conflicts;
mod finish;
mod git;
mod history;
mod installed;
mod journal;
mod known;
mod plan;
mod source;
mod summary;
mod suspect;
mod tree;

pub use journal::Journal;
pub use known::Record;

use std::fs::{self, File};
use std::io;
use std::path::Path;

use course::COURSE_FILE;
use course::error::{Error, Result};

use crate::cli::UpdateArgs;
use crate::program::meanwhile;
use git::Git;
use known::{Known, RECORD};
use plan::Plan;
use tree::{Links, Tree};

/// Keeps other updates out until the file is dropped.
///
/// # Errors
/// If another update is running, or the folder cannot be written to.
pub fn lock(root: &Path) -> Result<File> {
    finish::lock(root).map_err(|error| {
        let advice = "Wait for any other update, and check that you can write to the folder.";
        Error::system("start the update", error, advice)
    })
}

/// Fetches the newer course and plans the update.
///
/// # Errors
/// If there is no suitable course, if git is in the middle of something, or if the system fails. Nothing is changed then.
pub fn prepare(root: &Path, args: &UpdateArgs) -> Result<Journal> {
    Journal::clear(root).map_err(unchanged(PREPARE))?;
    let journal = try_to_prepare(root, args);
    if journal.is_err() {
        // The next update removes what this cannot.
        let _ = Journal::clear(root);
    }
    journal
}

fn try_to_prepare(root: &Path, args: &UpdateArgs) -> Result<Journal> {
    if let Some(advice) = conflicts::unfinished(root) {
        return Err(Error::Usage(advice));
    }
    let (git, record) = (Git::of(root), Record::read(root)?);
    let git = git.as_ref();
    let from = origin(args, git, &record)?;
    let name = from.as_deref().unwrap_or(installed::NAME);
    meanwhile(&format!("Fetching the course from {name}."));
    let failed = unchanged(PREPARE);
    let folder = root.join(finish::FOLDER);
    fs::create_dir_all(&folder).map_err(&failed)?;
    let (fetched, name) = match &from {
        Some(from) => (source::fetch(root, git, from)?, format!("`{from}`")),
        None => (installed::fetch(root)?, name.to_owned()),
    };
    let own = Tree::read(root, Links::Follow).map_err(&failed)?;
    let mut new = Tree::read(&folder.join(finish::NEW), Links::Skip).map_err(&failed)?;
    let objection = suspect::objection((&own, &new), &record, git, &fetched);
    if let Some(objection) = objection.filter(|_| !args.force) {
        return Err(Error::Usage(format!(
            "the course in {name}\n{objection}\n\
             Nothing was changed. To take it anyway, add `--force`. Your work is kept."
        )));
    }
    if let Some((git, (_, commit))) = git.zip(fetched.commit.as_ref())
        && !args.force
        && git.leads_to(commit, "HEAD")
    {
        // What a later commit has deleted is not missing.
        let deleted = [
            "diff-tree",
            "-r",
            "-z",
            "--name-only",
            "--diff-filter=D",
            commit,
            "HEAD",
        ];
        for name in git.run(&deleted).map_err(&failed)?.split('\0') {
            if !own.stamps.contains_key(name) {
                new.stamps.remove(name);
            }
        }
    }
    let decide = || {
        // A repository that holds only the reader's own files has nothing to learn from an update.
        let tracked = format!("HEAD:{COURSE_FILE}");
        let tracking = git.filter(|git| git.ask(&["cat-file", "-e", &tracked]).is_some());
        // This comes before the plan, which puts the reader's files among the new ones.
        let course = match (tracking, &fetched.commit) {
            (Some(git), Some((_, commit))) => Some((git, commit.clone())),
            (Some(git), None) => Some((git, history::store(git, &new.root)?)),
            (None, _) => None,
        };
        let known = Known::gather((&own, &new), &record, git, &fetched, args.force)?;
        let is_pristine = new.is_pristine();
        let mut plan = Plan::make(&own, &new, &known)?;
        let moved = course.map(|(git, id)| {
            history::prepare(root, git, (&id, fetched.commit.is_some()), &known, &plan)
        });
        // Otherwise the next update would take someone's work for files of the course.
        if is_pristine {
            let text = record.next(&known, &new, &fetched)?;
            plan::stage(&new, RECORD, text.as_bytes())?;
            let before = fs::read(root.join(RECORD)).unwrap_or_default();
            plan.put.insert(RECORD.to_owned(), finish::stamp(&before));
        }
        Journal::write(root, &new, plan, moved.transpose()?.flatten())
    };
    decide().map_err(&failed)
}

/// The remote, URL or folder to take the course from. `None` stands for the installed program.
fn origin(args: &UpdateArgs, git: Option<&Git>, record: &Record) -> Result<Option<String>> {
    // If an installed course has a remote, the reader has added it for their own work.
    if args.installed || args.from.is_none() && record.installed {
        return Ok(None);
    }
    let from = args.from.clone().or_else(|| source::remote(git?));
    let from = from.or_else(|| record.from.clone()).map(Some);
    from.ok_or_else(|| Error::Usage(NO_REMOTE.to_owned()))
}

/// Whether the course last came from the installed program.
pub fn is_installed(root: &Path) -> bool {
    Record::read(root).is_ok_and(|record| record.installed)
}

const PREPARE: &str = "prepare the update";

const NO_REMOTE: &str = "\
this course has no git remote to take a newer course from
Say where it is: `cargo checker update --from URL`, or `--from FOLDER`.
If `faultline init` wrote this course, run `cargo checker update --installed`.";

/// The error for a failure before the journal is written.
fn unchanged(doing: &str) -> impl Fn(io::Error) -> Error {
    let advice = "Nothing was changed. Check the permissions, and that the disk is not full.";
    move |error| Error::system(doing, error, advice)
}
