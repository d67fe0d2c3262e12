//! Tells the files that came with the course from those that the reader has edited or added.

use std::collections::BTreeSet;
use std::{fs, io};

use course::error::{Error, Result};
use formats::order::OrderBy;
use serde::{Deserialize, Serialize};

use super::finish::{FOLDER, hash};
use super::git::{Difference, Git};
use super::source::Fetched;
use super::tree::{Links, Stamps, Tree, code, split};

/// The file with the [`Record`].
pub const RECORD: &str = ".faultline/course.json";
const FORMAT: u32 = 1;

/// What `faultline init` or the last update brought. It makes git unnecessary for the next update.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Record {
    format: u32,
    /// Where the course came from.
    pub from: Option<String>,
    /// Whether it came from the installed program instead.
    pub installed: bool,
    /// The commit that it came from.
    pub commit: Option<String>,
    /// The digests of the versions that this folder has had before.
    earlier: BTreeSet<String>,
    files: Stamps,
}

impl Record {
    /// The record in this course. A damaged one counts as none, which only makes the update back up more.
    pub fn read(root: &std::path::Path) -> Result<Record> {
        let text = fs::read_to_string(root.join(RECORD)).unwrap_or_default();
        let text = text.trim_start_matches('\u{feff}');
        let json: serde_json::Value = serde_json::from_str(text).unwrap_or_default();
        if json["format"].as_u64() > Some(FORMAT.into()) {
            return Err(Error::Usage(format!(
                "`{RECORD}` was written by a newer checker\n\
                 Move it away, then run the command again. Your work is not stored in it."
            )));
        }
        Ok(serde_json::from_value(json).unwrap_or_default())
    }

    /// The text of the record after an update to `new`.
    pub fn next(&self, known: &Known, new: &Tree, fetched: &Fetched) -> io::Result<String> {
        let mut earlier = self.earlier.clone();
        earlier.extend(known.versions.first().map(digest));
        earlier.remove(&digest(&new.stamps));
        let record = Record {
            format: FORMAT,
            from: fetched.from.clone(),
            installed: fetched.from.is_none(),
            commit: fetched.commit.as_ref().map(|(_, commit)| commit.clone()),
            earlier,
            files: new.stamps.clone(),
        };
        Ok(serde_json::to_string_pretty(&record)? + "\n")
    }

    /// Whether an update has already replaced this version.
    pub fn has_replaced(&self, new: &Tree) -> bool {
        self.earlier.contains(&digest(&new.stamps))
    }
}

/// Identifies a version, whether its files are listed by an export or by a walk of its folder.
fn digest(files: &Stamps) -> String {
    let files = files.iter().filter(|(name, _)| *name != EXPORT);
    let lines: String = files.flat_map(|(name, stamp)| [&**name, stamp]).collect();
    hash(lines.as_bytes())
}

/// The versions of the course that the reader's folder may be a copy of.
pub struct Known<'t> {
    /// The one that fits best comes first.
    versions: Vec<Stamps>,
    own: &'t Tree,
    new: &'t Tree,
}

impl<'t> Known<'t> {
    /// Asks the record, the export's list and git. `git` is the reader's repository.
    pub fn gather(
        (own, new): (&'t Tree, &'t Tree),
        record: &Record,
        git: Option<&Git>,
        fetched: &Fetched,
        may_go_back: bool,
    ) -> io::Result<Known<'t>> {
        let mut versions = vec![record.files.clone(), exported(own)];
        versions.retain(|files| !files.is_empty());
        let unpack = |git: &Git, commit: &str| {
            let folder = own.root.join(FOLDER).join(commit);
            git.unpack(commit, &folder)?;
            Tree::read(&folder, Links::Skip)
        };
        let shared = |other: &str| git?.ask(&["merge-base", "HEAD", other]);
        if let Some((git, commit)) = &fetched.commit {
            let guess = || versions.is_empty().then(|| closest(git, commit, own))?;
            if let Some(base) = shared(commit).or_else(guess) {
                versions.push(unpack(git, &base)?.stamps);
            }
        }
        if let Some(git) = git.filter(|_| versions.is_empty() || may_go_back)
            && let Some(base) = shared("@{upstream}").or_else(|| shared("origin/HEAD"))
        {
            // The remote may be the reader's own, with the reader's work in it.
            let base = Some(unpack(git, &base)?).filter(Tree::is_pristine);
            versions.extend(base.map(|base| base.stamps));
        }
        let differences = |files: &Stamps| {
            let differs = |(name, stamp): &(_, _)| own.stamps.get(*name) != Some(*stamp);
            files.iter().filter(differs).count()
        };
        versions.order_by_key(differences);
        Ok(Known { versions, own, new })
    }

    /// Whether nothing is known but the stubs.
    pub fn is_blind(&self) -> bool {
        self.versions.is_empty()
    }

    /// Whether the course had a file of this name.
    pub fn had(&self, name: &str) -> bool {
        self.versions.iter().any(|files| files.contains_key(name))
    }

    /// Whether a file with this stamp is as the course had it.
    pub fn is_untouched(&self, name: &str, stamp: &String) -> bool {
        let is_there = |files: &Stamps| files.get(name) == Some(stamp);
        let is_known = self.versions.iter().any(is_there);
        match self.stub_at(name) {
            // A version from the reader's own repository has work in it. Only more work may replace that, never a stub.
            Some((folder, stub)) => {
                stub == *stamp || is_known && self.new.is_stub(folder) == Some(false)
            }
            None => is_known,
        }
    }

    /// Whether the reader's file is as the course had it.
    pub fn is_own_untouched(&self, name: &str) -> bool {
        let stamp = self.own.stamps.get(name);
        stamp.is_some_and(|stamp| self.is_untouched(name, stamp))
    }

    /// Whether the reader has edited the exercise's stub.
    pub fn is_started(&self, folder: &str) -> bool {
        let name = code(folder);
        self.own.stamps.contains_key(&name) && !self.is_own_untouched(&name)
    }

    /// The stamp that the file had in the reader's version of the course.
    pub fn before(&self, name: &str) -> Option<&String> {
        self.versions.first()?.get(name)
    }

    /// Whether the new course has changed this file, or may have.
    pub fn has_changed(&self, name: &str) -> bool {
        let stub = self.stub_at(name).map(|(_, stub)| stub);
        stub.as_ref().or(self.before(name)) != self.new.stamps.get(name)
    }

    /// The exercise and the stamp of its old stub, if this is the file that the reader edits.
    fn stub_at<'n>(&self, name: &'n str) -> Option<(&'n str, String)> {
        let (folder, file) = split(name)?;
        let is_code = file == "src/lib.rs" && folder.starts_with("exercises/");
        // A student may have worked in `stub.rs` by mistake.
        let copy = format!("{folder}/stub.rs");
        if !is_code || self.had(&copy) && !self.is_own_untouched(&copy) {
            return None;
        }
        Some((folder, self.own.stub(folder)?))
    }
}

/// The list that `export` writes into a students' edition.
const EXPORT: &str = ".faultline-export";

fn exported(own: &Tree) -> Stamps {
    let text = own.text(EXPORT).unwrap_or_default();
    let mut lines = text.trim_start_matches('\u{feff}').lines();
    if lines.next() != Some("faultline-export 1") {
        return Stamps::new();
    }
    let entries = lines.filter_map(|line| line.split_once(' '));
    let entry = |(listed, name): (&str, &str)| {
        // The list's hashes depend on line breaks, and stamps do not.
        let stamp = own.stamps.get(name).filter(|stamp| {
            *stamp == listed || fs::read(own.root.join(name)).is_ok_and(|it| hash(&it) == listed)
        });
        (name.to_owned(), stamp.map_or(listed, |it| it).to_owned())
    };
    let mut files: Stamps = entries.map(entry).collect();
    files.extend(own.stamps.get(EXPORT).map(|it| (EXPORT.into(), it.clone())));
    files
}

/// The commit before `commit` that has the most files in common with a folder that came without its history.
fn closest(git: &Git, commit: &str, own: &Tree) -> Option<String> {
    let path = |name| format!("{}\n", own.root.join(name).display());
    let paths: String = own.stamps.keys().map(path).collect();
    let ids = git.feed(&["hash-object", "--no-filters", "--stdin-paths"], &paths);
    let ids = ids.ok()?;
    let names = own.stamps.keys().map(String::as_str);
    let files: BTreeSet<(&str, &str)> = names.zip(ids.lines()).collect();
    let log = "log --first-parent -m --root --raw -z --no-renames --no-abbrev --format=%x01%H";
    let log = git.ask(&log.split(' ').chain([commit, "--"]).collect::<Vec<_>>())?;
    // The number of matches is counted relative to the newest commit's.
    let (mut matches, mut best) = (0, (i64::MIN, ""));
    for (commit, raw) in log.split('\u{1}').filter_map(|it| it.split_once('\0')) {
        if matches > best.0 {
            best = (matches, commit);
        }
        for file in Difference::all(raw) {
            matches += i64::from(files.contains(&(file.name, file.before)));
            matches -= i64::from(files.contains(&(file.name, file.after)));
        }
    }
    // Before the first commit nothing matches. A history that has only the new course says nothing about the old one.
    (best.1 != commit).then(|| best.1.to_owned())
}
