//! Takes what is withheld out of the manifests that name it.

use toml_edit::{Array, DocumentMut, Item, TableLike, Value, value};

use super::workspace::rewrite_file;
use super::{Files, Withheld, folder};
use course::COURSE_FILE;
use course::diagnostics::problem::Problem;
use course::manifest::releases;
use course::model::Course;

/// Rewrites `course.toml`, `releases.toml`, `Cargo.toml`, and the manifests of exercises that continue a withheld one.
///
/// # Errors
/// If one of them is not valid TOML.
pub fn cut(course: &Course, withheld: &Withheld, files: &mut Files) -> Result<(), Problem> {
    rewrite_file(files, COURSE_FILE, &|manifest, _| {
        retain(manifest.get_mut("chapter"), |id| !withheld.chapter(id));
        for chapter in tables(manifest.get_mut("chapter")) {
            retain(chapter.get_mut("exercises"), |id| !withheld.exercise(id));
        }
        cut_routes(course, withheld, manifest);
    })?;
    rewrite_file(files, releases::FILE, &|releases, _| {
        for release in tables(releases.get_mut("release")) {
            retain(release.get_mut("exercises"), |id| !withheld.exercise(id));
        }
    })?;
    for exercise in course.exercises() {
        if exercise.continues.iter().any(|id| withheld.exercise(id)) {
            let name = format!("{}/exercise.toml", folder(exercise));
            rewrite_file(files, &name, &|manifest, _| {
                drop(manifest.remove("continues"))
            })?;
        }
    }
    rewrite_file(files, "Cargo.toml", &|manifest, files| {
        exclude(manifest, withheld, files)
    })
}

/// Shortens every route to the exercises that students get, and leaves it out if it has none of them. A shortened route
/// loses its summary, which may promise what is missing.
fn cut_routes(course: &Course, withheld: &Withheld, manifest: &mut DocumentMut) {
    let left = |id: &str| -> Vec<&str> {
        let its = course.routes.iter().filter(|route| route.id == id);
        let ids = its.flat_map(|route| &route.exercises).map(String::as_str);
        ids.filter(|id| !withheld.exercise(id)).collect()
    };
    retain(manifest.get_mut("route"), |id| !left(id).is_empty());
    for route in tables(manifest.get_mut("route")) {
        let id = route.get("id").and_then(Item::as_str).unwrap_or_default();
        let its = course.routes.iter().filter(|route| route.id == id);
        let all: usize = its.map(|route| route.exercises.len()).sum();
        let left = left(id);
        if left.len() < all
            && let Some(summary) = route.get_mut("summary")
        {
            *summary = value(format!(
                "A part of a longer route: this course has {} of its {all} exercises.",
                left.len()
            ));
        }
        // The list is written anew, because it need not name an exercise that a withheld one continues.
        if let Some(exercises) = route.get_mut("exercises") {
            *exercises = value(Array::from_iter(left));
        }
    }
}

/// A suite can need modules from the folder of a withheld exercise. Cargo must not look for a package there.
fn exclude(manifest: &mut DocumentMut, withheld: &Withheld, files: &Files) {
    for folder in withheld.exercises.iter().map(|exercise| folder(exercise)) {
        let inside = format!("{folder}/");
        if files.keys().any(|name| name.starts_with(&inside))
            && let Some(workspace) = manifest
                .get_mut("workspace")
                .and_then(Item::as_table_like_mut)
            && let Some(excluded) = workspace
                .entry("exclude")
                .or_insert(value(Array::new()))
                .as_array_mut()
        {
            excluded.push(folder);
        }
    }
}

/// Filters a list of ids, or of tables with an `id`.
fn retain(list: Option<&mut Item>, keep: impl Fn(&str) -> bool) {
    let keep_table =
        |table: &dyn TableLike| table.get("id").and_then(Item::as_str).is_none_or(&keep);
    match list {
        Some(Item::ArrayOfTables(tables)) => tables.retain(|table| keep_table(table)),
        Some(Item::Value(Value::Array(values))) => values.retain(|value| match value {
            Value::InlineTable(table) => keep_table(table),
            id => id.as_str().is_none_or(&keep),
        }),
        _ => {}
    }
}

/// The tables of a list, in either of the two ways to write them.
fn tables(list: Option<&mut Item>) -> Vec<&mut dyn TableLike> {
    match list {
        Some(Item::ArrayOfTables(tables)) => tables.iter_mut().map(|table| table as _).collect(),
        Some(Item::Value(Value::Array(values))) => {
            let tables = values.iter_mut().filter_map(Value::as_inline_table_mut);
            tables.map(|table| table as _).collect()
        }
        _ => Vec::new(),
    }
}
