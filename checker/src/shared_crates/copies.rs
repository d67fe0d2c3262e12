//! Copies dependencies from one manifest into another.
//!
//! A comment marks all that is copied, so that it can be taken back while other entries stay.

use toml_edit::{Array, DocumentMut, InlineTable, Item, Table, Value};

use super::requirement::widened;

const TABLES: [&str; 2] = ["dependencies", "dev-dependencies"];

/// Marks an entry that is a copy.
const MARK: &str = "# copied from the first milestone";
/// Marks a milestone's own entry, and is followed by the features that were added to it.
const FEATURES_MARK: &str = " # features from the first milestone:";

/// The keys that say where a crate comes from.
const SOURCE: [&str; 7] = ["branch", "git", "package", "path", "registry", "rev", "tag"];

/// Whether this dependency was copied from the first milestone.
pub fn is_copy(entry: &Item) -> bool {
    comment(entry).contains(MARK)
}

/// Takes back all that was copied into a later milestone's manifest.
pub fn remove_copies(manifest: &mut DocumentMut) {
    replace_copies(&DocumentMut::new(), manifest, &[]);
}

/// Makes the copies in `manifest` follow `original`. `milestones` are the project's packages.
pub fn replace_copies(original: &DocumentMut, manifest: &mut DocumentMut, milestones: &[&str]) {
    let needed = named_by_features(manifest);
    let mut filled_tables = Vec::new();
    for table_name in TABLES {
        if let Some(table) = manifest.get_mut(table_name).and_then(Item::as_table_mut)
            && !table.is_empty()
        {
            filled_tables.push(table_name);
            table.retain(|name, entry| !is_copy(entry) || needed.iter().any(|known| known == name));
            remove_features(table);
        }
    }

    for table_name in TABLES {
        let entries = original.get(table_name).and_then(Item::as_table_like);
        for (name, entry) in entries.into_iter().flat_map(|table| table.iter()) {
            // Milestones that depend on each other would form a cycle.
            let package = entry.get("package").and_then(Item::as_str).unwrap_or(name);
            let is_milestone = entry.get("path").is_some() && milestones.contains(&package);

            if !is_milestone && !has_other_source(manifest, name, entry) {
                let table = manifest.entry(table_name).or_insert(toml_edit::table());
                if let Some(table) = table.as_table_mut() {
                    copy(name, entry, table);
                }
            }
        }
    }

    manifest.retain(|name, table| {
        !(filled_tables.contains(&name) && table.as_table().is_some_and(Table::is_empty))
    });
}

/// The dependencies without which cargo would reject the manifest's own `[features]`.
fn named_by_features(manifest: &DocumentMut) -> Vec<String> {
    let features = manifest.get("features").and_then(Item::as_table_like);
    let mut names = Vec::new();
    for (_, enabled) in features.into_iter().flat_map(|table| table.iter()) {
        for text in strings(enabled.as_value()) {
            let name = text.trim_start_matches("dep:").split(['/', '?']).next();
            names.extend(name.map(str::to_owned));
        }
    }
    names
}

/// Cargo rejects a manifest in which one name has two sources.
fn has_other_source(manifest: &DocumentMut, name: &str, entry: &Item) -> bool {
    let source = |entry: &Item| SOURCE.map(|key| entry.get(key)?.as_str().map(str::to_owned));
    let mut own_entries = manifest
        .iter()
        .filter(|(key, _)| key.ends_with("dependencies"))
        .filter_map(|(_, table)| table.get(name))
        .filter(|own| !is_copy(own));

    own_entries.any(|own| source(own) != source(entry))
}

fn copy(name: &str, entry: &Item, table: &mut Table) {
    let mut wanted = fields(entry);
    if let Some(own) = table.get(name).cloned() {
        return add_features(name, &wanted, &own, table);
    }

    // The reader can change the version of a crate in a folder at any time.
    if wanted.contains_key("path") || wanted.contains_key("git") {
        wanted.remove("version");
    } else if let Some(version) = series(&wanted) {
        wanted.insert("version", version.into());
    }
    insert(table, name, wanted, &format!(" {MARK}"));
}

/// The reader may have enabled a feature of a crate that every milestone lists.
fn add_features(name: &str, wanted: &InlineTable, own: &Item, table: &mut Table) {
    let mut entry = fields(own);
    let present = strings(entry.get("features"));
    let mut added = strings(wanted.get("features"));
    added.retain(|feature| !present.contains(feature));

    // Another series of the crate may not have these features.
    let is_other_series = series(wanted)
        .zip(series(&entry))
        .is_some_and(|(wanted, own)| wanted != own);
    if added.is_empty() || is_other_series {
        return;
    }

    let comment = format!("{}{FEATURES_MARK} {}", comment(own), added.join(" "));
    entry.insert(
        "features",
        Array::from_iter([present, added].concat()).into(),
    );
    insert(table, name, entry, &comment);
}

fn remove_features(table: &mut Table) {
    for (name, own) in table.clone() {
        let Some((comment, added)) = comment(&own).split_once(FEATURES_MARK) else {
            continue;
        };

        let mut entry = fields(&own);
        let mut features = strings(entry.get("features"));
        features.retain(|feature| !added.split_whitespace().any(|added| added == feature));
        if features.is_empty() {
            entry.remove("features");
        } else {
            entry.insert("features", Array::from_iter(features).into());
        }
        insert(table, &name, entry, comment);
    }
}

/// An entry's keys, however it is written.
fn fields(entry: &Item) -> InlineTable {
    match entry.clone().into_value() {
        Ok(Value::InlineTable(table)) => table.into_iter().collect(),
        Ok(version) => InlineTable::from_iter([("version", version)]),
        Err(_) => InlineTable::new(),
    }
}

/// Writes an entry in its usual form, so that a manifest without copies is again as it was shipped.
fn insert(table: &mut Table, name: &str, mut entry: InlineTable, comment: &str) {
    entry.fmt();
    let only = |key| entry.get(key).filter(|_| entry.len() == 1).cloned();

    let item = if let Some(version) = only("version") {
        Item::Value(version.decorated(" ", comment))
    } else if only("workspace").is_some() && comment.is_empty() {
        let mut dotted = entry.into_table();
        dotted.set_dotted(true);
        Item::Table(dotted)
    } else {
        Item::Value(Value::from(entry).decorated(" ", comment))
    };
    table[name] = item;
}

fn series(entry: &InlineTable) -> Option<String> {
    entry.get("version")?.as_str().map(widened)
}

fn strings(list: Option<&Value>) -> Vec<String> {
    let values = list.and_then(Value::as_array).into_iter().flatten();
    values
        .filter_map(Value::as_str)
        .map(str::to_owned)
        .collect()
}

fn comment(entry: &Item) -> &str {
    let suffix = entry
        .as_value()
        .and_then(|value| value.decor().suffix()?.as_str());
    suffix.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    const GIVEN: &str = "[dependencies]\nserde.workspace = true\n";

    fn copied(original: &str, manifest: &str) -> String {
        let mut manifest = manifest.parse().unwrap();
        replace_copies(&original.parse().unwrap(), &mut manifest, &["later"]);
        manifest.to_string()
    }

    #[test]
    fn copies_follow_their_originals_and_other_entries_stay() {
        let later = format!("{GIVEN}own = '1'\n");
        let added =
            format!("{GIVEN}a.workspace = true\n[dependencies.b]\nversion = '=2.1.0' # b\n");

        let manifest = copied(&added, &later);
        assert_eq!(
            manifest,
            format!("{later}a = {{ workspace = true }} {MARK}\nb = \"2\" {MARK}\n")
        );
        assert_eq!(
            copied(&added.replace('2', "3"), &manifest),
            manifest.replace('2', "3")
        );
        assert_eq!(copied(GIVEN, &manifest), later);
    }

    #[test]
    fn all_that_is_copied_can_be_taken_back() {
        let later = format!("{GIVEN}# Above.\nown = '1' # Beside.\n\n[lints]\n");
        for original in [
            "dependencies.serde = { workspace = true, features = ['rc'], optional = true }",
            "dependencies.serde = { version = '1', features = ['rc'] }",
            "dependencies.own = { version = '1.2', features = ['rc'] }",
            "[dev-dependencies.a]\n# Why.\npath = 'a' # Here.\nfeatures = [\n'rc', # This.\n]",
        ] {
            let manifest = copied(original, &later);
            assert!(manifest.contains("rc"), "{manifest}");
            assert_eq!(copied(original, &manifest), manifest);
            assert_eq!(copied(GIVEN, &manifest), later);
        }
    }

    #[test]
    fn no_change_makes_a_manifest_invalid() {
        let later = format!(
            "{GIVEN}own = '1'\na = {{ version = '1', optional = true }} {MARK}\n[features]\nb = ['dep:a']\n"
        );
        for original in [
            "dependencies.later.path = '../later'",
            "dependencies.own = { version = '2', features = ['new'] }",
            "dev-dependencies.own.path = 'own'",
        ] {
            assert_eq!(copied(original, &later), later);
        }
    }
}
