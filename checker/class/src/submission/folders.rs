//! Platforms whose folders have names that anyone could have chosen, so that only their neighbors tell: ILIAS, GitHub
//! Classroom and Classroom 50.

use std::collections::BTreeSet;
use std::io::Read;

use super::hand_in::Author;
use super::parcel::Part;
use super::platform::IsKnown;
use crate::identity::{Kind, key};
use crate::sender::Platform;
use crate::sender::patterns::{FEEDBACK, is_number, sender};
use crate::table;

/// The list of students that Classroom 50 puts beside their repositories.
const SCORES: &str = "scores.csv";

/// The maximum number of bytes to read from it.
const LIMIT: u64 = 64 << 20;

/// The authors of each part of the folder with this name.
pub fn authors(folder: &str, parts: &[Part], is_known: IsKnown<'_>) -> Vec<Vec<Author>> {
    if let Some(authors) = ilias(folder, parts, is_known) {
        return authors;
    }
    let prefix = prefix(folder, parts, is_known).map(|(prefix, _)| prefix);
    let author = |part: &Part| {
        let user = part.name.strip_prefix(prefix.as_ref()?)?;
        let mut author = Author::new(sender(Platform::Classroom, user, user), None);
        // An earlier run may have named the row after the whole folder.
        author.identity = author.identity.with(Kind::Other, &part.name);
        part.parcel.is_folder().then_some(author)
    };
    parts
        .iter()
        .map(|part| author(part).into_iter().collect())
        .collect()
}

/// What is taken to come before the usernames of repositories, if that is a guess.
pub fn guessed_prefix(folder: &str, parts: &[Part], is_known: IsKnown<'_>) -> Option<String> {
    prefix(folder, parts, is_known).and_then(|(prefix, is_guess)| is_guess.then_some(prefix))
}

/// Whether a folder of repositories is surely a download, even with one student.
pub fn is_classroom(folder: &str, parts: &[Part]) -> bool {
    folder.ends_with("-submissions") || folder.contains("_submissions_") || scores(parts).is_some()
}

/// What comes before the username in each folder: `lab-1-` in `lab-1-submissions`, or `ds-lab-1-`; and whether that is a guess.
fn prefix(folder: &str, parts: &[Part], is_known: IsKnown<'_>) -> Option<(String, bool)> {
    let folders = parts.iter().filter(|part| part.parcel.is_folder());
    let names: Vec<&str> = folders.map(|part| part.name.as_str()).collect();
    let fits = |prefix: &str| {
        names
            .iter()
            .all(|name| name.len() > prefix.len() && name.starts_with(prefix))
    };
    let assignment = folder.split_once("_submissions_").map(|(start, _)| start);
    let named = format!(
        "{}-",
        assignment
            .or(folder.strip_suffix("-submissions"))
            .unwrap_or(folder)
    );
    if fits(&named) {
        return Some((named, false));
    }
    // The classroom, the assignment and the username can all have hyphens.
    let (listed, first) = (scores(parts)?, names.first()?);
    let prefixes = first
        .match_indices('-')
        .skip(1)
        .map(|(at, _)| &first[..=at]);
    let prefixes: Vec<&str> = prefixes.filter(|prefix| fits(prefix)).collect();
    let known = |prefix: &str| {
        let users = names.iter().map(|name| &name[prefix.len()..]);
        users
            .filter(|user| listed.contains(&key(user)) || is_known(user))
            .count()
    };
    let best = prefixes.iter().rev().max_by_key(|prefix| known(prefix));
    let best = best.filter(|prefix| known(prefix) > 0).or(prefixes.last());
    let is_listed = |prefix: &str| listed.contains(&key(&first[prefix.len()..]));
    best.map(|prefix| {
        (
            (*prefix).to_owned(),
            prefixes.len() > 1 && !is_listed(prefix) && known(prefix) < 2,
        )
    })
}

/// The usernames in Classroom 50's list, if it is there.
fn scores(parts: &[Part]) -> Option<BTreeSet<String>> {
    let list = parts.iter().find(|part| part.name == SCORES)?;
    let mut bytes = Vec::new();
    list.parcel
        .read()
        .ok()?
        .take(LIMIT)
        .read_to_end(&mut bytes)
        .ok()?;
    let rows = table::read(&bytes).ok()?;
    let mut users = rows.iter().filter_map(|row| row.first());
    (users.next()? == "username").then(|| users.map(|user| key(user)).collect())
}

/// `Quill_Ada_aquill_101`, or several of those in `Team 12`.
fn ilias(folder: &str, parts: &[Part], is_known: IsKnown<'_>) -> Option<Vec<Vec<Author>>> {
    let members = |part: &Part| match part.name.rsplit_once(' ') {
        Some((_, team)) if is_number(team) => {
            let members = part.parcel.children().ok()?;
            members
                .iter()
                .map(|member| ilias_user(member, is_known))
                .collect()
        }
        _ => Some(vec![ilias_user(part, is_known)?]),
    };
    let all: Vec<Vec<Author>> = parts
        .iter()
        .map(|part| members(part).unwrap_or_default())
        .collect();
    let authors = || all.iter().flatten();
    let ids: BTreeSet<_> = authors().map(|author| &author.sender.id).collect();
    let names: BTreeSet<_> = authors().map(|author| &author.sender.name).collect();
    let folders = parts.iter().filter(|part| part.parcel.is_folder()).count();
    // `Quill_Ada_lab_1` and `Marsh_Bo_lab_1` only look like these names.
    let is_sure = ids.len() > 1 || ["Abgaben", "Submissions"].contains(&folder);
    let are_most = all.iter().filter(|authors| !authors.is_empty()).count() * 2 > folders;
    (is_sure && are_most && ids.len() >= names.len()).then_some(all)
}

fn ilias_user(part: &Part, is_known: IsKnown<'_>) -> Option<Author> {
    let (who, id) = part.name.rsplit_once('_').filter(|(_, id)| is_number(id))?;
    let words: Vec<&str> = who.split('_').collect();
    let is_name =
        |word: &&str| word.contains(char::is_uppercase) && !word.contains(char::is_numeric);
    if words.len() < 3 || !words[..2].iter().any(is_name) || !part.parcel.is_folder() {
        return None;
    }
    // Names and usernames can have underscores, too. A name ends with a word that has a capital.
    let last = words[..words.len() - 1]
        .iter()
        .rposition(is_name)
        .unwrap_or(0)
        .max(1);
    let start = (2..=last)
        .find(|at| is_known(&words[*at..].join("_")))
        .unwrap_or(last + 1);
    let name = words[..start].join(" ");
    let feedback = format!("multi_feedback/{}/{FEEDBACK}", part.name);
    let mut author = Author::new(sender(Platform::Ilias, &name, id), Some(feedback));
    author.identity = author
        .identity
        .with(Kind::Username, &words[start..].join("_"));
    Some(author)
}
