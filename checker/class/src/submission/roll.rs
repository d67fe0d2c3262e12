//! Turns the paths on the command line into one submission per student.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use unicode_normalization::UnicodeNormalization;

use super::clues::{Clues, is_rust};
use super::names::{identity, is_clutter, row, shown, stem, uncopied};
use super::parcel::{Parcel, Part};
use super::platform::{self, names};
use super::shape::{Shape, is_download, is_piece, shape};
use super::unpack::Contents;
use super::{Attempt, Finder, Submission, gradescope};
use crate::line::{Platform, Sender};
use course::error::{Error, Result};

/// How to read the paths.
#[derive(Clone, Copy, Default)]
pub struct Reading<'a> {
    /// Whether each path is one student's, whatever it looks like.
    pub one_each: bool,
    /// Attempts after this time are late.
    pub due: Option<&'a str>,
    /// The folder of results, which may lie among the submissions.
    pub out: Option<&'a Path>,
}

/// Who handed in.
#[derive(Default)]
pub struct Roll {
    /// The submissions, sorted by student.
    pub submissions: Vec<Submission>,
    /// What was skipped or guessed, in sentences.
    pub notes: Vec<String>,
}

/// A file or folder, and whose it is.
struct Item {
    /// The name of its row, if nothing else is known.
    plain: String,
    sender: Option<Sender>,
    part: Part,
}

impl Roll {
    /// The students at these paths: those of downloads and folders with a whole class, or else one per path.
    ///
    /// # Errors
    /// If a path does not exist, or if Gradescope's list of students cannot be read.
    pub fn call(paths: &[PathBuf], finder: &Finder<'_>, reading: Reading<'_>) -> Result<Roll> {
        let mut parts: Vec<Part> = paths.iter().map(|path| part(path)).collect::<Result<_>>()?;
        parts.retain(|part| !is_clutter(&part.name));
        let mut roll = Roll::default();
        let clues = Some(&finder.clues).filter(|_| parts.len() == 1);
        let mut class = |part: &Part| match shape(part, clues) {
            Shape::Download(name, parts) => Some((name, parts)),
            Shape::Class(name, parts) => {
                roll.notes.push(format!(
                    "`{name}` is taken for a class. If it is one student's, add `--one-student`."
                ));
                Some((name, parts))
            }
            Shape::Doubtful => {
                let name = &part.name;
                roll.notes.push(format!(
                    "`{name}` is taken for one student's, because it has work of its own. If it is a class, name its students, as in `class/*`."
                ));
                None
            }
            Shape::Student => None,
        };
        // Students name their own files, so one that looks like a download among other students' is not believed.
        let classes = parts
            .iter()
            .map(|part| (!reading.one_each).then(|| class(part))?);
        let classes: Option<Vec<_>> = classes.collect();
        let is_listed = classes.is_none();
        let folder = paths
            .first()
            .and_then(|path| Some(part(path.parent()?).ok()?.name));
        let mut items = Vec::new();
        for (folder, parts) in classes.unwrap_or_else(|| vec![(folder.unwrap_or_default(), parts)])
        {
            items.extend(roll.items(&folder, parts, &finder.clues, reading)?);
        }
        roll.gather(items, is_listed, reading.due);
        Ok(roll)
    }

    fn items(
        &mut self,
        folder: &str,
        parts: Vec<Part>,
        clues: &Clues<'_>,
        reading: Reading<'_>,
    ) -> Result<Vec<Item>> {
        let list = parts.iter().find(|part| part.name == gradescope::FILE);
        let listed = list.map(gradescope::senders).transpose().map_err(|error| {
            Error::Usage(format!(
                "`{}` cannot be read: {error}\nExport the submissions again, or remove that file to grade without names.",
                gradescope::FILE
            ))
        })?;
        let is_repository = |part: &Part| platform::classroom(folder, &part.name).is_some();
        let mut folders = parts.iter().filter(|part| part.parcel.is_folder());
        let is_classroom = folders.all(is_repository);
        let names = names(&parts);
        let is_alone = parts.len() == 1;
        let mut items = Vec::new();
        for (mut part, named) in parts.into_iter().zip(names) {
            let is_folder = part.parcel.is_folder();
            let plain = match is_folder {
                true => Some(part.name.strip_suffix(".zip").unwrap_or(&part.name)),
                false => part.name.strip_suffix(".zip").or(stem(&part.name)),
            };
            let plain = plain.filter(|plain| !plain.is_empty()).map(str::to_owned);
            let members = listed.as_ref().and_then(|listed| listed.get(&part.name));
            let senders: Vec<Option<Sender>> = if let Some(named) = &named {
                vec![Some(named.sender.clone())]
            } else if let Some(members) = members.filter(|members| !members.is_empty()) {
                members.iter().cloned().map(Some).collect()
            } else if part.name == gradescope::FILE {
                continue;
            } else if let Some(why) = nobodys(&part, clues, reading, is_alone) {
                self.notes.push(format!("Skipped: {}: {why}", part.name));
                continue;
            } else {
                vec![platform::classroom(folder, &part.name).filter(|_| is_classroom && is_folder)]
            };
            let mut plain = plain.unwrap_or_else(|| part.name.clone());
            // `ada-or-set.rs` and `ada-hash-ring.rs` are one student's.
            if let Some(id) = clues
                .named(&plain)
                .filter(|_| !is_folder && is_rust(&part.name))
            {
                let rest = plain.replace(id, "").replace(&id.replace('-', "_"), "");
                let rest = rest.trim_matches(['-', '_', '.', ' ']);
                plain = if rest.is_empty() {
                    plain
                } else {
                    rest.to_owned()
                };
            }
            part.name = match named {
                Some(named) if platform::is_receipt(&named) && !is_folder => {
                    "receipt.txt".to_owned()
                }
                Some(named) => named.file,
                None if is_folder || !is_rust(&part.name) => String::new(),
                None => part.name,
            };
            items.extend(senders.into_iter().map(|sender| Item {
                plain: plain.clone(),
                sender,
                part: part.clone(),
            }));
        }
        Ok(items)
    }

    /// Joins the items of each student.
    fn gather(&mut self, items: Vec<Item>, is_listed: bool, due: Option<&str>) {
        let mut people = BTreeMap::<(String, String), Vec<Item>>::new();
        for item in items {
            let id = item.sender.as_ref().map(|sender| sender.id.clone());
            let who = match &item.sender {
                Some(sender) => identity("", Some(sender)),
                None => item.plain.nfc().collect(),
            };
            people
                .entry((who, id.unwrap_or_default()))
                .or_default()
                .push(item);
        }
        // Hidden seeds and scripts depend on the names of folders and archives that are listed one per student.
        let is_simple = |items: &Vec<Item>| match &items[..] {
            [Item { part, sender, .. }] => {
                let is_zip = matches!(&part.parcel, Parcel::Disk(path) if path.extension().is_some_and(|ending| ending == "zip"));
                let is_gradescope = sender
                    .as_ref()
                    .is_some_and(|sender| sender.platform == Platform::Gradescope);
                (is_zip || part.parcel.is_folder()) && !is_gradescope
            }
            _ => false,
        };
        let keeps_names = is_listed && people.values().all(is_simple);
        let mut namesakes = BTreeMap::<String, usize>::new();
        for (who, _) in people.keys() {
            *namesakes.entry(who.clone()).or_default() += 1;
        }
        for ((who, id), items) in people {
            let student = match &items[0].sender {
                Some(sender) if !keeps_names && namesakes[&who] > 1 => {
                    format!("{} ({id})", row(sender))
                }
                Some(sender) if !keeps_names => row(sender),
                _ => items[0].plain.clone(),
            };
            let attempts = attempts(items, due);
            self.submissions.push(Submission { student, attempts });
        }
        self.submissions
            .sort_by(|first, second| first.student.cmp(&second.student));
    }
}

/// Why a part among the submissions is not one, if it is not.
fn nobodys(
    part: &Part,
    clues: &Clues<'_>,
    reading: Reading<'_>,
    is_alone: bool,
) -> Option<&'static str> {
    let contents = || Contents::of(std::slice::from_ref(part));
    let out = reading.out.and_then(|out| out.canonicalize().ok());
    if matches!(&part.parcel, Parcel::Disk(path) if out.is_some() && path.canonicalize().ok() == out)
    {
        Some("the results")
    } else if !part.parcel.is_folder() && stem(&part.name).is_none() && !contents().has_code() {
        Some("not a folder, an archive or Rust")
    } else if reading.one_each || is_alone {
        None
    } else if is_rust(&part.name)
        && is_piece(clues, &part.name)
        && contents().code().any(|text| clues.is_any_stub(text))
    {
        Some("an untouched stub")
    } else {
        is_download(part).then_some("a whole download; grade it by itself")
    }
}

fn part(path: &Path) -> Result<Part> {
    let absolute = fs::symlink_metadata(path).and_then(|_| match path.file_name() {
        Some(_) => Ok(path.to_owned()),
        None => path.canonicalize(),
    });
    let absolute = absolute.map_err(|error| {
        Error::Usage(format!(
            "`{}` cannot be graded: {error}\nName a platform's download, or one folder or archive per student.",
            path.display()
        ))
    })?;
    Ok(Part {
        name: shown(absolute.file_name().unwrap_or_default().as_encoded_bytes()),
        parcel: Parcel::Disk(absolute),
    })
}

/// A student's attempts, the latest first.
fn attempts(mut items: Vec<Item>, due: Option<&str>) -> Vec<Attempt> {
    items.sort_by_cached_key(|item| std::cmp::Reverse(item.sender.as_ref().map(Sender::order)));
    let mut attempts: Vec<Attempt> = Vec::new();
    for Item {
        mut sender, part, ..
    } in items
    {
        let is_canvas = sender
            .as_ref()
            .is_some_and(|sender| sender.platform == Platform::Canvas);
        if let (Some(sender), Some(due), false) = (&mut sender, due, is_canvas) {
            sender.late = sender.attempt.as_deref().map(|time| time > due);
        }
        // Canvas numbers each file, not each attempt. A file that has the name of another is a new version of it.
        let is_same = |attempt: &&mut Attempt| match is_canvas {
            true => attempt
                .parts
                .iter()
                .all(|other| uncopied(&other.name) != uncopied(&part.name)),
            false => attempt.sender == sender,
        };
        match attempts.iter_mut().find(is_same) {
            Some(attempt) => attempt.parts.push(part),
            None => attempts.push(Attempt {
                sender,
                parts: vec![part],
            }),
        }
    }
    attempts
}
