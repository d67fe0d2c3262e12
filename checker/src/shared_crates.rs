//! Gives every milestone of a project the crates that the reader has added to the first.
//!
//! Each milestone is a package of its own, and cargo cannot inherit a list of dependencies. So they are copied before a build.
//! A comment marks each copy, so that it can follow its original, while all other entries stay.

use course::error::Result;
use course::model::{CONTRACT_FILE, Course, Exercise};
use course::rust_source::modules::relative;
use runner::scratch::document;
use toml_edit::{DocumentMut, Item, TableLike, Value};

use crate::own_files::{self, MAIN, MANIFEST};

const MARK: &str = "# copied from the first milestone";

/// Updates the manifests of all later milestones that share this exercise's code.
pub fn synchronize(course: &Course, exercise: &Exercise) -> Result<()> {
    // This runs on every save, so most exercises are ruled out without reading a file.
    if !exercise.folder.join(CONTRACT_FILE).exists() {
        return Ok(());
    }

    let first = course.code_owner(exercise);
    for later in course.sharing_code(exercise) {
        if later.id == first.id {
            continue;
        }
        // A malformed manifest is cargo's to report.
        let (Ok(original), Ok(mut manifest)) = (
            own_files::portable_tables(course, first, later),
            document(&later.folder.join(MANIFEST), course),
        ) else {
            continue;
        };

        let before = manifest.to_string();
        copy_dependencies(&original, &mut manifest);
        follow_moved_code(course, first, later, &mut manifest);
        let after = manifest.to_string();
        if after != before {
            own_files::write(
                &later.folder,
                &[(MANIFEST.to_owned(), after.into_bytes())].into(),
            )?;
        }
    }
    Ok(())
}

fn copy_dependencies(original: &DocumentMut, manifest: &mut DocumentMut) {
    let empty = toml_edit::Table::new();
    for name in ["dependencies", "dev-dependencies"] {
        let from = original
            .get(name)
            .and_then(Item::as_table_like)
            .unwrap_or(&empty);
        if !from.is_empty() {
            manifest.entry(name).or_insert(toml_edit::table());
        }
        if let Some(to) = manifest.get_mut(name).and_then(Item::as_table_mut) {
            to.retain(|_, entry| !is_copy(entry));
            for (name, entry) in from.iter() {
                if let Some(copy) = marked(entry) {
                    to.entry(name).or_insert(copy);
                }
            }
            add_features(from, to);
        }
    }
}

/// The reader may have enabled a feature of a crate that every milestone lists.
fn add_features(from: &dyn TableLike, to: &mut dyn TableLike) {
    let entries = from
        .iter()
        .filter(|(name, _)| !to.get(name).is_some_and(is_copy));
    let listed: toml_edit::Table = entries.map(|(name, entry)| (name, entry.clone())).collect();
    own_files::merge(&listed, to);
}

fn marked(entry: &Item) -> Option<Item> {
    let mut copy = entry.clone().into_value().ok()?;
    if let Value::InlineTable(table) = &mut copy {
        table.set_dotted(false);
    }
    Some(Item::Value(copy.decorated(" ", format!(" {MARK}"))))
}

fn is_copy(entry: &Item) -> bool {
    let comment = entry
        .as_value()
        .and_then(|it| it.decor().suffix()?.as_str());
    comment.is_some_and(|it| it.contains(MARK))
}

/// `update` keeps a manifest that has copies, even if the first milestone moves to another folder.
fn follow_moved_code(
    course: &Course,
    first: &Exercise,
    later: &Exercise,
    manifest: &mut DocumentMut,
) {
    let path = manifest.get("lib").and_then(|it| it.get("path")?.as_str());
    if path.is_some_and(|it| !later.folder.join(it).exists()) && first.learner_file().exists() {
        let [from, to] = [later, first].map(|it| it.relative(&course.root, &it.folder));
        manifest["lib"]["path"] = toml_edit::value(relative(&from, &format!("{to}/{MAIN}")));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn copied(original: &str, manifest: &str) -> String {
        let mut manifest = manifest.parse().unwrap();
        copy_dependencies(&original.parse().unwrap(), &mut manifest);
        manifest.to_string()
    }

    #[test]
    fn copies_follow_their_originals_and_other_entries_stay() {
        let given = "[dependencies]\nserde.workspace = true\n";
        let later = format!("{given}own = '1'\n");
        let added = format!("{given}a.workspace = true\n[dependencies.b]\nversion = '2'\n");

        let manifest = copied(&added, &later);
        assert_eq!(
            manifest,
            format!("{later}a = {{ workspace = true }} {MARK}\nb = {{ version = '2' }} {MARK}\n")
        );
        assert_eq!(copied(&added, &manifest), manifest);
        assert_eq!(
            copied(&added.replace('2', "3"), &manifest),
            manifest.replace('2', "3")
        );
        assert_eq!(copied(given, &manifest), later);
        assert!(copied(&format!("{given}serde.features = ['rc']"), &later).contains("'rc'"));
    }
}
