//! Finds, in any text of the course, what names something that changes: paths, directives, commands, packages and so on.
//!
//! Only what cannot mean anything else is a reference. All other uses of an old name are mentions, which a person has to
//! read. So a name that is also an ordinary word, like `calls`, can be changed back.

use std::ops::Range;
use std::path::Path;

use super::change::{Change, Name};
use super::edits::line_around;
use super::reveals;
use course::rust_source::modules::{joined, relative};

/// A place that names something that changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The position in the text.
    pub span: Range<usize>,
    /// How it is named.
    pub kind: Kind,
    /// The text to write instead; `None` if what it names is removed, or if it is a mention.
    pub new: Option<String>,
}

/// How something is named.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A path to a file or folder that exists, as in links and attributes.
    Path,
    /// `#exercise_id`, the anchor of an exercise's box.
    Anchor,
    /// An argument of a directive on a page.
    Directive,
    /// The recorded run of a question.
    Question,
    /// `continues` in an `exercise.toml`.
    Continues,
    /// An argument of `cargo checker` or cargo.
    Command,
    /// The name of a package or a crate.
    Package,
    /// A cell of a table with nothing but ids of exercises.
    Table,
    /// An id in a `reveals:` comment.
    Reveals,
    /// Any other use of the name, which may be prose.
    Mention,
}

/// The folders that paths can start from, besides the folder of the file itself.
const BASES: [&str; 3] = ["", "book/src/", "exercises/"];

/// Everything in `text` that names something that changes. `file` is its path.
pub fn find(root: &Path, change: &Change, file: &str, text: &str) -> Vec<Found> {
    let folder = folder_of(file);
    let after = change.moved(file).unwrap_or_default();
    let moves = folder_of(&after) != folder;
    let stems: Vec<&str> = change.folders.iter().map(|(old, _)| stem(old)).collect();
    let crates = change.names.iter().map(|name| name.old.replace('-', "_"));
    let crates: Vec<String> = crates.collect();
    let names = |text: &str| {
        let mut names = stems
            .iter()
            .copied()
            .chain(crates.iter().map(String::as_str));
        names.any(|name| text.contains(name))
    };
    let mut found = Vec::new();
    if !moves && !names(text) {
        return found;
    }
    for token in runs(text, |byte| is_word(byte) || matches!(byte, b'.' | b'/')) {
        let path = text[token.clone()].trim_end_matches(['.', '/']);
        if !moves && !names(path) {
            continue;
        }
        let span = token.start..token.start + path.len();
        match leads(root, change, (folder, folder_of(&after)), path) {
            Leads::Nowhere => {
                for word in runs(path, is_word) {
                    let word = span.start + word.start..span.start + word.end;
                    found.extend(word_at(change, file, text, word));
                }
            }
            Leads::There => {}
            Leads::To(new) => found.push(Found {
                span,
                kind: Kind::Path,
                new,
            }),
        }
    }
    found
}

/// Where a path leads.
enum Leads {
    /// To nothing that exists.
    Nowhere,
    /// To where it should lead after the change, too.
    There,
    /// To something that another path leads to after the change, or nothing.
    To(Option<String>),
}

/// `folders` are those of the file that names the path, before and after the change.
fn leads(root: &Path, change: &Change, folders: (&str, &str), path: &str) -> Leads {
    if !path.contains(['/', '.']) {
        return Leads::Nowhere;
    }
    let there = |path: &String| !path.is_empty() && root.join(path).exists();
    if let Some(old) = joined(folders.0, path).filter(there) {
        let Some(new) = change.moved(&old) else {
            return Leads::To(None);
        };
        // The shortest path stays the shortest. Any other stays as it is, if it can.
        let shortest = relative(folders.1, &new);
        let can_stay = joined(folders.1, path).as_ref() == Some(&new);
        let is_odd = path != relative(folders.0, &old);
        return match path == shortest || (is_odd && can_stay) {
            true => Leads::There,
            false => Leads::To(Some(shortest)),
        };
    }
    for base in BASES {
        let old = format!("{base}{path}");
        if !path.starts_with(['.', '/']) && there(&old) {
            return match change.moved(&old) {
                Some(new) if new == old => Leads::There,
                new => Leads::To(new.map(|new| new[base.len()..].to_owned())),
            };
        }
    }
    Leads::Nowhere
}

/// The reference or mention that a word is, if any.
fn word_at(change: &Change, file: &str, text: &str, span: Range<usize>) -> Option<Found> {
    let word = &text[span.clone()];
    let (before, after) = (&text[..span.start], &text[span.end..]);
    let found = |kind, new: Option<String>| {
        Some(Found {
            span: span.clone(),
            kind,
            new,
        })
    };
    for Name {
        is_exercise,
        old,
        new,
    } in &change.names
    {
        let with = |affixes: (&str, &str)| {
            let new = new.as_ref();
            new.map(|new| format!("{}{new}{}", affixes.0, affixes.1))
        };
        let library = old.replace('-', "_");
        if *is_exercise && word == format!("exercise_{old}") {
            return found(Kind::Anchor, with(("exercise_", "")));
        }
        if *is_exercise && word == format!("{old}-solution") {
            return found(Kind::Package, with(("", "-solution")));
        }
        // As in the name of a picture: `id-scenario.html`.
        let is_longer = word.strip_prefix(&format!("{old}-")).is_some();
        if is_longer && old.contains('-') && !change.exercises.iter().any(|id| id == word) {
            return found(Kind::Mention, None);
        }
        if word != old && (word != library || !is_exercise) {
            continue;
        }
        let is_quoted = before.ends_with(['"', '`', '\'']) && after.starts_with(['"', '`', '\'']);
        let is_manifest = file.ends_with("Cargo.toml") && is_quoted;
        let is_library = is_manifest && is_in_library(before);
        if *is_exercise && word == library && (is_library || is_crate(before, after)) {
            return found(Kind::Package, new.as_ref().map(|new| new.replace('-', "_")));
        }
        if word != old {
            return found(Kind::Mention, None);
        }
        let kind = match is_exercise {
            true if is_manifest || is_headline(before, after) => Kind::Package,
            true if ["costs", "exercise", "play", "trace"]
                .iter()
                .any(|name| opens(before, name)) =>
            {
                Kind::Directive
            }
            true if after.starts_with('/') && is_value(before, "trace") => Kind::Question,
            true if file.ends_with("exercise.toml") && is_value(before, "continues") => {
                Kind::Continues
            }
            // A project is named after the package of its first milestone.
            true if file.ends_with("exercise.toml") && is_value(before, "project") => Kind::Package,
            true if is_revealed(text, span.start) => Kind::Reveals,
            true if is_cell(change, file, text, span.start) => Kind::Table,
            false if opens(before, "quiz") => Kind::Directive,
            _ if is_argument(before) => Kind::Command,
            _ => Kind::Mention,
        };
        // An ordinary word means the exercise only where it is marked as code. `#…` is the anchor of something else.
        let is_code = before.ends_with('`') && after.starts_with('`');
        let is_ours = (old.contains('-') || is_code) && !before.ends_with('#');
        return match kind {
            Kind::Mention => is_ours.then(|| found(kind, None))?,
            kind => found(kind, new.clone()),
        };
    }
    None
}

/// Whether a word is the first part of a Rust path, or imported as a whole.
fn is_crate(before: &str, after: &str) -> bool {
    let line = before.rsplit('\n').next().unwrap_or(before).trim_start();
    let is_imported = ["use ", "pub use ", "extern crate "].contains(&line)
        && [";", " as "].iter().any(|end| after.starts_with(end));
    let is_first = !before.ends_with("::") && !before.ends_with('.');
    is_imported || (is_first && after.starts_with("::"))
}

/// Whether a place in a `Cargo.toml` is below `[lib]`, where hyphens are underscores.
fn is_in_library(before: &str) -> bool {
    let table = before.rsplit_once("\n[").map(|(_, table)| table);
    table.is_some_and(|table| table.starts_with("lib]"))
}

/// Whether a word is in the first line that `new` gives to every suite.
fn is_headline(before: &str, after: &str) -> bool {
    before == "//! How " && after.starts_with(" is graded.")
}

fn opens(before: &str, directive: &str) -> bool {
    let words = before.trim_end();
    words.len() < before.len() && words.ends_with(&format!("{{{{#{directive}"))
}

/// Whether a place is where the text of the key `name` begins.
pub(super) fn is_value(before: &str, name: &str) -> bool {
    let key = before.strip_suffix(['"', '\'']).map(str::trim_end);
    let key = key.and_then(|key| key.strip_suffix('='));
    key.is_some_and(|key| key.trim_end().ends_with(name))
}

/// Whether a word is the argument of a command, which can go on in the next line.
fn is_argument(before: &str) -> bool {
    const LONGEST: usize = 60;
    if !before.ends_with(char::is_whitespace) {
        return false;
    }
    let words = before.trim_end();
    let line = words.rsplit('\n').next().unwrap_or(words);
    let options = [" -p", " --package", " --exercise"];
    if line.contains("cargo ") && options.iter().any(|option| line.ends_with(option)) {
        return true;
    }
    let between = before.rsplit_once("cargo checker").map(|(_, words)| words);
    between.is_some_and(|words| {
        let is_plain =
            |char: char| char.is_ascii_lowercase() || char.is_whitespace() || char == '-';
        words.starts_with(char::is_whitespace)
            && !words.trim().is_empty()
            && words.len() < LONGEST
            && words.chars().all(is_plain)
    })
}

/// Whether the place is among the ids of a `reveals:` comment.
fn is_revealed(text: &str, at: usize) -> bool {
    let line = line_around(text, at);
    reveals::list(&text[line.clone()]).is_some_and(|ids| ids.contains(&(at - line.start)))
}

/// Whether the place is in a cell that lists exercises, in a table outside the book.
fn is_cell(change: &Change, file: &str, text: &str, at: usize) -> bool {
    let is_table = file.ends_with(".md") && !file.starts_with("book/");
    is_table
        && cell_around(text, at).is_some_and(|cell| {
            let mut ids = text[cell].split(',').map(str::trim);
            ids.all(|id| change.exercises.iter().any(|known| known == id))
        })
}

/// The cell of a table around `at`, without the bars.
pub fn cell_around(text: &str, at: usize) -> Option<Range<usize>> {
    let line = line_around(text, at);
    let start = text[line.start..at].rfind('|')? + line.start + 1;
    let end = text[at..line.end].find('|')? + at;
    text[line.clone()].starts_with('|').then_some(start..end)
}

fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_')
}

/// The longest pieces of a text in which every byte fits.
fn runs(text: &str, fits: impl Fn(u8) -> bool) -> impl Iterator<Item = Range<usize>> {
    let bytes = text.as_bytes();
    let mut at = 0;
    std::iter::from_fn(move || {
        let start = at + bytes[at..].iter().position(|byte| fits(*byte))?;
        let length = bytes[start..].iter().position(|byte| !fits(*byte));
        at = length.map_or(bytes.len(), |length| start + length);
        Some(start..at)
    })
}

/// The name of a folder, or of a page without its ending.
fn stem(path: &str) -> &str {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.trim_end_matches(".md")
}

fn folder_of(file: &str) -> &str {
    file.rsplit_once('/').map_or("", |(folder, _)| folder)
}
