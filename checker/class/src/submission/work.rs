//! A student's work on one exercise: `src/lib.rs`, and the files that it names.

use std::collections::BTreeMap;

use sandbox::compile::Sources;
use serde::{Deserialize, Serialize};

use super::contents::{Contents, Entry};
use super::copies::{is_same_code, tokens};
use crate::file_names::{last, uncopied};
use course::rust_source::modules::{joined, named, relative};
use sandbox::text::digest;

/// The maximum number of other files.
pub(super) const FILES: usize = 64;

/// Where `src` lies in any course. Other files can be anywhere below `exercises`.
pub(super) const SOURCE: &str = "exercises/chapter/exercise/src";

/// A student's work on one exercise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Work {
    /// The contents of `src/lib.rs`.
    pub root: String,
    /// Its modules and the files that it includes, by their paths relative to `src`.
    pub others: BTreeMap<String, String>,
}

impl From<String> for Work {
    fn from(root: String) -> Work {
        let others = BTreeMap::new();
        Work { root, others }
    }
}

impl Work {
    /// The SHA-256 hash. For a single file, it is the hash of that file.
    pub fn digest(&self) -> String {
        let mut all = self.root.clone();
        for (path, text) in &self.others {
            all.extend(["\0", path, "\0", text]);
        }
        digest(all.as_bytes())
    }

    /// What the compiler gets.
    pub fn sources(&self) -> Sources<'_> {
        Sources {
            root: &self.root,
            others: &self.others,
        }
    }

    /// All files, one after the other.
    pub fn text(&self) -> String {
        let texts = [&self.root].into_iter().chain(self.others.values());
        texts.map(String::as_str).collect::<Vec<_>>().join("\n")
    }

    /// Whether it has a `todo!` outside its comments and strings.
    pub(super) fn is_unfinished(&self) -> bool {
        let mut texts = [&self.root].into_iter().chain(self.others.values());
        texts.any(|text| {
            tokens(text)
                .windows(3)
                .any(|words| words == ["todo", "!", "("])
        })
    }

    /// Whether another work has the same code in each of this one's files.
    pub(super) fn is_part_of(&self, whole: &Work) -> bool {
        let is_shared = |(path, text): (&String, &String)| {
            whole
                .others
                .get(path)
                .is_some_and(|other| is_same_code(text, other))
        };
        is_same_code(&self.root, &whole.root) && self.others.iter().all(is_shared)
    }

    /// The work whose main file is at `path`, and the paths of its files. `given` are the exercise's own files, relative to
    /// `src`. The result is only a guess of what the compiler will want: the rules judge what it really reads.
    pub fn at(contents: &Contents, path: &str, given: &[String]) -> Option<(Work, Vec<String>)> {
        let Entry::Text(root) = contents.entries.get(path)? else {
            return None;
        };
        let folder = path.rsplit_once('/').unwrap_or_default().0;
        let (mut work, mut paths) = (Work::from(root.clone()), vec![path.to_owned()]);
        let mut waiting = vec![(format!("{SOURCE}/lib.rs"), root, true)];
        while let Some((file, text, is_top)) = waiting.pop() {
            for (wanted, is_top) in named(&file, text, is_top) {
                let inside = relative(SOURCE, &wanted);
                let is_ours = inside == "lib.rs" || given.contains(&inside);
                let is_new = !work.others.contains_key(&inside) && work.others.len() < FILES;
                if !is_ours
                    && is_allowed(&wanted)
                    && is_new
                    && let Some((path, text)) = look_up(contents, folder, &inside)
                {
                    work.others.insert(inside, text.clone());
                    paths.push(path.clone());
                    waiting.push((wanted, text, is_top));
                }
            }
        }
        Some((work, paths))
    }
}

/// Whether a student's file may have this path in the course.
pub(super) fn is_allowed(path: &str) -> bool {
    path.starts_with("exercises/") && !path.contains("/tests/grade")
}

/// Finds a file as Windows and macOS do, in any case, and also if an upload has numbered it.
pub(super) fn look_up<'c>(
    contents: &'c Contents,
    folder: &str,
    inside: &str,
) -> Option<(&'c String, &'c String)> {
    let wanted = joined(folder, inside)?;
    let text = |(path, entry): (&'c String, &'c Entry)| match entry {
        Entry::Text(text) => Some((path, text)),
        _ => None,
    };
    let (name, parent) = (uncopied(last(&wanted)), wanted.rsplit_once('/'));
    let is_like = |path: &str| {
        let other = path.rsplit_once('/').unwrap_or_default().0;
        other.eq_ignore_ascii_case(parent.unwrap_or_default().0) && uncopied(last(path)) == name
    };
    let beside = contents.entries.range(folder.to_owned()..).take(1000);
    let mut like = beside.filter(|(path, _)| is_like(path));
    let exact = contents.entries.get_key_value(&wanted);
    exact.or_else(|| like.next()).and_then(text)
}
