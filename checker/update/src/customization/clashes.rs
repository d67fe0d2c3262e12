//! Finds names that both the instructor and the new course have introduced. An update cannot know which of the two is meant.

use std::collections::{BTreeMap, BTreeSet};

use course::COURSE_FILE;
use toml_edit::{DocumentMut, Item};

use super::outline::{Outline, folder};
use super::{Ancestor, Own};
use crate::known::Known;
use crate::merge::toml::{QUESTIONS, is_same, tables_by_id};
use crate::merge::{SUMMARY, is_quiz, normalized, summary};
use crate::rename::change::Place;
use crate::successor::scenarios;

/// A name that both sides use.
#[derive(PartialEq, Eq)]
enum Clash {
    Exercise(Place),
    Chapter(String),
    Page(String),
    Route(String),
    Question { id: String, file: String },
}

/// The error that lists each clash with its remedy; `None` if there is none.
pub fn report(own: &Own, ancestor: &Ancestor, known: &Known) -> Option<String> {
    let search = Search {
        own,
        ancestor,
        known,
    };
    let mut clashes = search.in_outline().unwrap_or_default();
    let pages = search.pages(&clashes);
    clashes.extend(pages.unwrap_or_default());
    clashes.extend(search.routes().unwrap_or_default());
    clashes.extend(search.questions());
    if clashes.is_empty() {
        return None;
    }

    let remedies: String = clashes.iter().map(Clash::remedy).collect();
    Some(format!(
        "the new course uses names that you have used, too\n\
         Nothing was changed. Choose other names for yours, then update again.\n{remedies}"
    ))
}

impl Clash {
    fn remedy(&self) -> String {
        let rename = |id: &str| format!("cargo checker rename {id} my-{id}");
        let (what, how) = match self {
            Clash::Exercise(Place { id, .. }) => (format!("exercise `{id}`"), rename(id)),
            Clash::Chapter(id) => (format!("chapter `{id}`"), rename(id)),
            Clash::Page(path) => (
                format!("page `book/src/{path}`"),
                "rename the file, and change the links to it".to_owned(),
            ),
            Clash::Route(id) => (
                format!("route `{id}`"),
                format!("change its `id` in {COURSE_FILE}"),
            ),
            Clash::Question { id, file } => (
                format!("question `{id}`"),
                format!("change its `id` in {file}"),
            ),
        };
        format!("\nFor the {what}:\n  {how}")
    }

    /// Whether renaming this also renames the page.
    fn covers(&self, page: &str) -> bool {
        match self {
            Clash::Exercise(Place { chapter, id }) => page == format!("{chapter}/{id}.md"),
            Clash::Chapter(id) => page.starts_with(&format!("{id}/")),
            _ => false,
        }
    }
}

struct Search<'s> {
    own: &'s Own<'s>,
    ancestor: &'s Ancestor,
    known: &'s Known<'s>,
}

impl Search<'_> {
    fn in_outline(&self) -> Option<Vec<Clash>> {
        let listed = Outline::parse(&(self.own.edited)(COURSE_FILE)?)?;
        let new = Outline::parse(&self.known.new.text(COURSE_FILE)?)?;
        let shipped = self.ancestor.exercises();
        let is_added = |place: &Place| {
            shipped.iter().all(|it| it.id != place.id) && !self.known.had(&manifest(place))
        };

        let mut clashes = Vec::new();
        for place in listed.places().filter(is_added) {
            let is_taken = match new.place(&place.id) {
                Some(theirs) if self.is_same_exercise(&place, &theirs) => continue,
                Some(_) => true,
                None => self.is_package(&place.id),
            };

            let is_added_chapter = shipped.iter().all(|it| it.chapter != place.chapter);
            let chapter = Clash::Chapter(place.chapter.clone());
            if is_added_chapter
                && !shipped.is_empty()
                && new.has_chapter(&place.chapter)
                && !clashes.contains(&chapter)
            {
                clashes.push(chapter);
            }
            if is_taken {
                clashes.push(Clash::Exercise(place));
            }
        }
        Some(clashes)
    }

    /// Whether the instructor already has the new course's exercise. If their version is unknown, they may have an earlier
    /// form of it, which has most of the same scenarios.
    fn is_same_exercise(&self, own: &Place, new: &Place) -> bool {
        let Known { own: tree, .. } = self.known;
        let (own, new) = (manifest(own), manifest(new));
        if tree.stamps.get(&own) == self.known.new.stamps.get(&new) {
            return true;
        }

        let (own, new) = (tree.toml(&own), self.known.new.toml(&new));
        let (own, new) = (scenarios(&own), scenarios(&new));
        let (own, new) = (own.unwrap_or_default(), new.unwrap_or_default());
        let shared = own.iter().filter(|name| new.contains(name)).count();
        self.known.is_blind() && shared * 2 >= own.len()
    }

    /// Whether the new workspace has a package of this name, which cargo would confuse with the exercise.
    fn is_package(&self, id: &str) -> bool {
        let lock = self.known.new.toml("Cargo.lock");
        let packages = lock.get("package").and_then(Item::as_array_of_tables);
        packages.into_iter().flatten().any(|package| {
            package.get("name").and_then(Item::as_str) == Some(id)
                && !package.contains_key("source")
        })
    }

    fn pages(&self, others: &[Clash]) -> Option<Vec<Clash>> {
        let listed = summary::parse(&normalized(&(self.own.edited)(SUMMARY)?));
        let shipped = summary::parse(&self.ancestor.text(SUMMARY).unwrap_or_default());
        let new = summary::parse(&self.known.new.text(SUMMARY)?);

        let clashes = |entry: &summary::Entry| {
            let name = format!("book/src/{}", entry.key);
            let stamps = [self.known.own, self.known.new].map(|tree| tree.stamps.get(&name));
            let is_added = !self.known.had(&name) && shipped.iter().all(|it| it.key != entry.key);
            let has_same_title = new.iter().any(|it| it.text == entry.text);
            let may_be_ours = self.known.is_blind()
                && (shipped.is_empty() || has_same_title || self.shares_most_lines(&name));

            matches!(stamps, [Some(own), Some(new)] if own != new)
                && is_added
                && !may_be_ours
                && !others.iter().any(|other| other.covers(&entry.key))
        };
        let pages = listed.into_iter().filter(clashes);
        Some(pages.map(|entry| Clash::Page(entry.key)).collect())
    }

    /// Whether the new course's file has most lines of the instructor's. A copy from between two
    /// releases has pages of ours that no outline lists, and either side may have retitled them.
    fn shares_most_lines(&self, name: &str) -> bool {
        let own = self.known.own.text(name).unwrap_or_default();
        let new = self.known.new.text(name).unwrap_or_default();

        let [own, new] = [&own, &new].map(|text| {
            let lines = text.lines().map(str::trim);
            BTreeSet::from_iter(lines.filter(|line| !line.is_empty()))
        });
        own.intersection(&new).count() * 2 > own.len()
    }

    fn routes(&self) -> Option<Vec<Clash>> {
        let own = tables(&(self.own.edited)(COURSE_FILE)?, "route");
        let shipped = tables(&self.ancestor.text(COURSE_FILE)?, "route");
        let new = tables(&self.known.new.text(COURSE_FILE)?, "route");

        let added = own.into_iter().filter(|(id, _)| !shipped.contains_key(id));
        let clashing =
            added.filter(|(id, own)| new.get(id).is_some_and(|new| !is_same_route(own, new)));
        Some(clashing.map(|(id, _)| Clash::Route(id)).collect())
    }

    /// The ids of questions are unique in the whole course.
    fn questions(&self) -> Vec<Clash> {
        let Known { own, new, .. } = self.known;
        let files: BTreeSet<&String> = own.stamps.keys().chain(new.stamps.keys()).collect();
        let files: Vec<&String> = files.into_iter().filter(|name| is_quiz(name)).collect();
        let questions = |text: Option<String>| tables(&text.unwrap_or_default(), QUESTIONS);

        let new_quizzes = Vec::from_iter(files.iter().map(|file| questions(new.text(file))));
        let theirs: BTreeMap<&String, &Item> = new_quizzes.iter().flatten().collect();

        let mut shipped = BTreeSet::new();
        for file in &files {
            if let Some(text) = self.ancestor.text(file) {
                shipped.extend(tables(&text, QUESTIONS).into_keys());
                continue;
            }
            // The old file is unknown, and its chapter may be renamed. It was one of ours if they share several questions.
            let in_own = questions(own.text(file));
            for quiz in &new_quizzes {
                let shared = in_own.keys().filter(|id| quiz.contains_key(*id));
                let shared: Vec<String> = shared.cloned().collect();
                if shared.len() > 1 {
                    shipped.extend(shared);
                }
            }
        }

        let mut clashes = Vec::new();
        for file in files {
            for (id, own) in questions((self.own.edited)(file)) {
                if !shipped.contains(&id) && theirs.get(&id).is_some_and(|it| !is_same(&own, it)) {
                    let file = file.clone();
                    clashes.push(Clash::Question { id, file });
                }
            }
        }
        clashes
    }
}

/// Whether two routes with one id are forms of the same route. A copy from between two releases has
/// routes of ours that no outline lists, and a rename or a removal may have changed their exercises.
fn is_same_route(own: &Item, new: &Item) -> bool {
    let [own, new] = [own, new].map(|route| route.get("summary").and_then(Item::as_str));
    own == new
}

fn manifest(place: &Place) -> String {
    format!("{}/exercise.toml", folder(place))
}

/// The tables in the list `key` of a TOML file, by their ids. None if the file is malformed.
fn tables(text: &str, key: &str) -> BTreeMap<String, Item> {
    let document: DocumentMut = normalized(text).parse().unwrap_or_default();
    let tables = document.get(key).and_then(tables_by_id).unwrap_or_default();
    let as_item = |(id, table)| (id, Item::Table(table));
    tables.into_iter().map(as_item).collect()
}
