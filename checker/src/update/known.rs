//! Tells the files that came with the course from those that the reader has edited or added.

use std::collections::BTreeSet;
use std::{fs, io};

use formats::order::OrderBy;

use super::finish::{FOLDER, hash};
use super::git::{Difference, Git};
use super::record::Record;
use super::source::Fetched;
use super::tree::{EXPORT, Links, Stamps, Tree, code, split};
use super::version::{Version, last_update};

/// What the course is known to have shipped. It comes from lists and commits of the course, never from the reader's commits.
pub struct Known<'t> {
    /// The versions that the reader's folder is a copy of. The one that fits best comes first.
    versions: Vec<Stamps>,
    /// The reader's files that some commit of the course has, too.
    published: Stamps,
    /// The path and blob id of every file in those commits.
    blobs: BTreeSet<(String, String)>,
    /// Whether the reader's repository has already taken the new version.
    pub is_taken: bool,
    /// The files of that version that a later commit has deleted. They are not missing.
    pub deleted: BTreeSet<String>,
    own: &'t Tree,
    new: &'t Tree,
}

impl<'t> Known<'t> {
    /// Asks the course's history, the record and the export's list. `git` is the reader's repository.
    pub fn gather(
        (own, new): (&'t Tree, &'t Tree),
        record: &Record,
        git: Option<&Git>,
        fetched: &Fetched,
        may_go_back: bool,
    ) -> io::Result<Known<'t>> {
        let mut known = Known {
            versions: Vec::new(),
            published: Stamps::new(),
            blobs: BTreeSet::new(),
            is_taken: false,
            deleted: BTreeSet::new(),
            own,
            new,
        };
        let unpack = |git: &Git, commit: &str| {
            let folder = own.root.join(FOLDER).join(commit);
            git.unpack(commit, &folder)?;
            Tree::read(&folder, Links::Skip).map(|tree| tree.stamps)
        };
        let offered = fetched.version.as_ref().map(|it| it.commit.as_str());
        let holder = fetched.repository.as_ref().or(git);
        let taken = git.zip(offered).and_then(|(git, it)| taken(git, it));
        if let Some((git, commit)) = git.zip(taken.as_deref()) {
            known.versions.push(unpack(git, commit)?);
            // Whatever differs from that version is the reader's, or is later.
            known.is_taken = offered == Some(commit) && !may_go_back;
            if known.is_taken {
                let list = ["diff-tree", "-r", "-z", "--name-only", "--diff-filter=D"];
                let deleted = git.run(&[&list[..], &[commit, "HEAD", "--"]].concat())?;
                known.deleted = deleted.split('\0').map(str::to_owned).collect();
                return Ok(known);
            }
        }
        known.versions.push(exported(own));
        // A record from another source may list files that this course never had.
        let is_related = fetched.repository.is_some() && taken.is_some();
        let is_in_history = |it: &Version| {
            let history = fetched.history();
            history.is_some_and(|(git, last)| git.leads_to(&it.commit, last))
        };
        if !is_related || record.version().as_ref().is_some_and(is_in_history) {
            known.versions.push(record.files.clone());
        }
        if let Some((holder, zip)) = holder.zip(Version::of_archive(own).filter(is_in_history)) {
            known.versions.push(unpack(holder, &zip.commit)?);
        }
        known.versions.retain(|files| !files.is_empty());
        let last = match fetched.history() {
            Some((_, commit)) => Some(commit.to_owned()),
            None => git.and_then(|git| last_release(git, new)),
        };
        if let Some((holder, last)) = holder.zip(last) {
            let closest = known.read_history(holder, &last);
            if let Some(closest) = closest.filter(|_| known.is_blind())
                && fetched.repository.is_some()
            {
                known.versions.push(unpack(holder, &closest)?);
            }
        }
        let differences = |files: &Stamps| {
            let differs = |(name, stamp): &(_, _)| own.stamps.get(*name) != Some(*stamp);
            files.iter().filter(differs).count()
        };
        known.versions.order_by_key(differences);
        Ok(known)
    }

    /// Notes the files of the course's commits up to `last`. Returns the earlier commit that has the most files in common with
    /// the reader's folder, which may have come without its history.
    fn read_history(&mut self, git: &Git, last: &str) -> Option<String> {
        let own = self.own;
        let path = |name| format!("{}\n", own.root.join(name).display());
        let paths: String = own.stamps.keys().map(path).collect();
        let ids = git.feed(&["hash-object", "--no-filters", "--stdin-paths"], &paths);
        let ids = ids.ok()?;
        let names = own.stamps.keys().map(String::as_str);
        let files: BTreeSet<(&str, &str)> = names.zip(ids.lines()).collect();
        let options = "--first-parent -m --root --raw -z --no-renames --no-abbrev --format=%x01%H";
        let log = git.log(&options.split(' ').chain([last]).collect::<Vec<_>>())?;
        // The number of matches is counted relative to the newest commit's.
        let (mut matches, mut best) = (0, (i64::MIN, ""));
        for (commit, raw) in log.split('\u{1}').filter_map(|it| it.split_once('\0')) {
            if matches > best.0 {
                best = (matches, commit);
            }
            for file in Difference::all(raw) {
                matches += i64::from(files.contains(&(file.name, file.before)));
                if files.contains(&(file.name, file.after)) {
                    matches -= 1;
                    let stamp = own.stamps[file.name].clone();
                    self.published.insert(file.name.to_owned(), stamp);
                }
                self.blobs.insert((file.name.into(), file.after.into()));
            }
        }
        // Before the first commit nothing matches. A history that has only the new course says nothing about the old one.
        (best.1 != last).then(|| best.1.to_owned())
    }

    /// The files of the reader's version of the course.
    pub fn base(&self) -> Option<&Stamps> {
        self.versions.first()
    }

    /// Whether the reader's version is unknown.
    pub fn is_blind(&self) -> bool {
        self.versions.is_empty()
    }

    /// Whether the course had a file of this name.
    pub fn had(&self, name: &str) -> bool {
        self.lists().any(|files| files.contains_key(name))
    }

    /// Whether a commit of the course has the reader's file as it is.
    pub fn is_published(&self, name: &str) -> bool {
        self.published.contains_key(name)
    }

    /// Whether a commit of the course has this blob at this path.
    pub fn has_blob(&self, name: &str, id: &str) -> bool {
        self.blobs.contains(&(name.to_owned(), id.to_owned()))
    }

    fn lists(&self) -> impl Iterator<Item = &Stamps> {
        self.versions.iter().chain([&self.published])
    }

    /// Whether a file with this stamp is as the course had it.
    pub fn is_untouched(&self, name: &str, stamp: &String) -> bool {
        match self.stub_at(name) {
            // An exercise that the reader has written has a stub, too.
            Some(stub) => {
                let is_ours = self.had(name) || self.new.stamps.contains_key(name);
                stub == *stamp && (is_ours || self.is_blind())
            }
            None => self.lists().any(|files| files.get(name) == Some(stamp)),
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
        self.base()?.get(name)
    }

    /// Whether the new course has changed this file, or may have.
    pub fn has_changed(&self, name: &str) -> bool {
        let stub = self.stub_at(name);
        stub.as_ref().or(self.before(name)) != self.new.stamps.get(name)
    }

    /// The stamp of the old stub, if this is the file that the reader edits.
    fn stub_at(&self, name: &str) -> Option<String> {
        let (folder, file) = split(name)?;
        let is_code = file == "src/lib.rs" && folder.starts_with("exercises/");
        // A student may have worked in `stub.rs` by mistake.
        let copy = format!("{folder}/stub.rs");
        if !is_code || self.had(&copy) && !self.is_own_untouched(&copy) {
            return None;
        }
        self.own.stub(folder)
    }
}

/// The commit in the history of `offered` that the reader's repository has taken last, by git or by an update.
fn taken(git: &Git, offered: &str) -> Option<String> {
    let shared = git.ask(&["merge-base", "HEAD", offered]);
    let brought = || {
        let update = last_update(git, &["HEAD", &format!("^{offered}")])?;
        let commit = Version::brought_by(git, &update)?.commit;
        let is_last = shared.as_ref().is_none_or(|it| git.leads_to(it, &update));
        (is_last && git.leads_to(&commit, offered)).then_some(commit)
    };
    brought().or(shared)
}

/// The latest release that the new course lists and that is in the reader's history.
fn last_release(git: &Git, new: &Tree) -> Option<String> {
    let list = new.toml(course::manifest::releases::FILE);
    let releases = list.get("release")?.as_array_of_tables()?.iter();
    let commits = releases.filter_map(|release| release.get("commit")?.as_str());
    let commits: Vec<&str> = commits.collect();
    let is_id = |it: &&str| it.bytes().all(|digit| digit.is_ascii_hexdigit());
    let mut newest_first = commits.into_iter().rev().filter(is_id);
    newest_first
        .find(|commit| git.leads_to(commit, "HEAD"))
        .map(str::to_owned)
}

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
