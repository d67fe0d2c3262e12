//! Turns the paths on the command line into one submission per student.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::names::{identity, is_clutter, row, shown, stem, uncopied};
use super::parcel::{Parcel, Part};
use super::platform::{self, Named};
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
}

/// Who handed in.
#[derive(Default)]
pub struct Roll {
    /// The submissions, sorted by student.
    pub submissions: Vec<Submission>,
    /// What lay among them and is nobody's, each with the reason.
    pub skipped: Vec<String>,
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
        let parts: Vec<Part> = paths.iter().map(|path| part(path)).collect::<Result<_>>()?;
        let mut roll = Roll::default();
        let finder = Some(finder).filter(|_| parts.len() == 1);
        let classes = parts.iter().map(|part| class(part, finder));
        // Students name their own files, so one that looks like a download among other students' is not believed.
        let classes: Option<Vec<_>> = (!reading.one_each).then(|| classes.collect()).flatten();
        let mut items = Vec::new();
        let is_listed = classes.is_none();
        let folder = paths
            .first()
            .and_then(|path| Some(part(path.parent()?).ok()?.name));
        for (folder, parts) in classes.unwrap_or_else(|| vec![(folder.unwrap_or_default(), parts)])
        {
            items.extend(roll.items(&folder, parts, reading.one_each)?);
        }
        roll.gather(items, is_listed, reading.due);
        Ok(roll)
    }

    fn items(&mut self, folder: &str, parts: Vec<Part>, one_each: bool) -> Result<Vec<Item>> {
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
            } else if is_clutter(&part.name) || part.name == gradescope::FILE {
                continue;
            } else if plain.is_none() && !Contents::of(std::slice::from_ref(&part)).has_code() {
                self.skipped
                    .push(format!("{}: not a folder, an archive or Rust", part.name));
                continue;
            } else if !one_each && !is_alone && is_download(&part) {
                self.skipped.push(format!(
                    "{}: a whole download; grade it by itself",
                    part.name
                ));
                continue;
            } else {
                vec![platform::classroom(folder, &part.name).filter(|_| is_classroom && is_folder)]
            };
            let plain = plain.unwrap_or_else(|| part.name.clone());
            part.name = match named {
                Some(named) if platform::is_receipt(&named) && !is_folder => "receipt".to_owned(),
                Some(named) => named.file,
                None if is_folder || !super::clues::is_rust(&part.name) => String::new(),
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
            let who = item
                .sender
                .as_ref()
                .map_or(&item.plain, |sender| &sender.id);
            let who = match &item.sender {
                Some(sender) => identity(who, Some(sender)),
                None => unicode_normalization::UnicodeNormalization::nfc(who.as_str()).collect(),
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

fn part(path: &Path) -> Result<Part> {
    let absolute = fs::symlink_metadata(path).and_then(|_| match path.file_name() {
        Some(_) => Ok(path.to_owned()),
        None => path.canonicalize(),
    });
    let absolute = absolute.map_err(|error| {
        Error::Usage(format!(
            "`{}` cannot be graded: {error}\nName a platform's download, or one folder or archive per student, as in `class/*`.",
            path.display()
        ))
    })?;
    Ok(Part {
        name: shown(absolute.file_name().unwrap_or_default().as_encoded_bytes()),
        parcel: Parcel::Disk(absolute),
    })
}

/// What a platform says about each part, by its name.
fn names(parts: &[Part]) -> Vec<Option<Named>> {
    let mut names: Vec<Option<Named>> = parts
        .iter()
        .map(|part| platform::named(&part.name))
        .collect();
    let is_canvas = |named: &Named| named.sender.platform == Platform::Canvas;
    // `hw_1_1001_ada.zip` and `ada_2026_10_01.zip` only look like Canvas's names.
    let canvas = || names.iter().flatten().filter(|named| is_canvas(named));
    let people: BTreeSet<_> = canvas()
        .map(|named| (&named.sender.name, &named.sender.id))
        .collect();
    let ids: BTreeSet<_> = people.iter().map(|(_, id)| id).collect();
    let words: BTreeSet<_> = people.iter().map(|(name, _)| name).collect();
    let attachments: BTreeSet<_> = canvas()
        .filter_map(|named| named.sender.attempt.as_ref())
        .collect();
    let is_short = attachments
        .iter()
        .any(|number| number.len() < 3 || number.starts_with('0'));
    let archives =
        canvas().filter(|named| named.file.ends_with(".zip") || !named.file.contains('.'));
    let is_one_word =
        words.len() == 1 && canvas().count() > 1 && archives.count() == canvas().count();
    let is_anonymous = words.iter().any(|word| **word == "anon");
    if is_short || ids.len() < people.len() || (is_one_word && !is_anonymous) {
        for name in &mut names {
            name.take_if(|named| is_canvas(named));
        }
    }
    let receipts = parts.iter().zip(&names).filter_map(|(part, named)| {
        let start = part.name.strip_suffix(".txt")?;
        named.as_ref().filter(|named| platform::is_receipt(named))?;
        Some((start, platform::receipt(part)?))
    });
    let receipts: BTreeMap<&str, (String, String)> = receipts.collect();
    for (part, named) in parts.iter().zip(&mut names) {
        let before = receipts.range(..=part.name.as_str()).next_back();
        if let (Some(named), Some((start, (name, user)))) = (named, before)
            && part.name.starts_with(start)
        {
            (named.sender.name, named.sender.id) = (name.clone(), user.clone());
        }
    }
    names
}

/// Whether a zip archive or a folder is a platform's download with several students.
fn is_download(part: &Part) -> bool {
    let Some((_, parts)) = class(part, None) else {
        return false;
    };
    let names = names(&parts).into_iter().flatten();
    let people: BTreeSet<String> = names.map(|named| named.sender.id).collect();
    people.len() > 1 || parts.iter().any(|part| part.name == gradescope::FILE)
}

/// The name and the contents of the folder with a whole class, if `part` is or wraps one. A class without a platform is
/// recognized only with a `finder`.
fn class(part: &Part, finder: Option<&Finder<'_>>) -> Option<(String, Vec<Part>)> {
    let mut part = part.clone();
    for _ in 0..4 {
        if platform::named(&part.name).is_some() {
            return None;
        }
        let parts = part.parcel.children().ok()?;
        let name = stem(&part.name).unwrap_or(&part.name).to_owned();
        let is_repository = |part: &Part| platform::classroom(&name, &part.name).is_some();
        let named = names(&parts).iter().flatten().count();
        if named * 2 > parts.len()
            || parts.iter().any(|part| part.name == gradescope::FILE)
            || (name.ends_with("-submissions") && parts.iter().any(is_repository))
        {
            return Some((name, parts));
        }
        if let [only] = &parts[..] {
            part = only.clone();
            continue;
        }
        let finder = finder?;
        let is_of_one = |part: &Part| {
            let signs = ["Cargo.toml", "course.toml", "exercises", "lib.rs", "src"];
            signs.contains(&uncopied(&part.name).as_str())
                || signs.contains(&part.name.as_str())
                || finder.clues.is_topic(&part.name)
        };
        let has_work = |part: &&Part| Contents::of(std::slice::from_ref(part)).has_code();
        let is_class =
            !parts.iter().any(is_of_one) && parts.iter().filter(has_work).nth(1).is_some();
        return is_class.then_some((name, parts));
    }
    None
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
