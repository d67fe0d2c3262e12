//! The names that progress, gradebooks, questions and links store are still there.

use std::fs;

use course::book::links::PAGES;
use releases::{GRADING_SINCE, LAST_RELEASE, RELEASES, files, released, root, show, today};
use serde_json::Value;

#[test]
fn every_list_of_releases_has_the_same_versions() {
    let text = |name| {
        fs::read_to_string(root().join(name))
            .unwrap()
            .replace('\r', "")
    };
    let listed: toml_edit::DocumentMut = text("releases.toml").parse().unwrap();
    let listed = listed["release"].as_array_of_tables().unwrap();
    assert_eq!(listed.len(), RELEASES.len());
    for (release, commit) in listed.iter().zip(RELEASES) {
        assert_eq!(release["commit"].as_str(), Some(commit));
        let version = release["version"].as_str().unwrap();
        let entry = format!("## {version}\n\nCommit `{commit}`,");
        assert!(
            text("CHANGELOG.md").contains(&entry),
            "the changelog lacks {entry}"
        );
    }
}

/// Its `update` parses the newer file to repeat a `rename` or a `remove`, and stops at an unknown key.
#[test]
fn the_last_release_knows_every_key_of_the_course_file() {
    let schema = show(LAST_RELEASE, "checker/schemas/course.json");
    let schema: Value = serde_json::from_str(&schema).unwrap();
    let text = fs::read_to_string(root().join("course.toml")).unwrap();
    let course: toml_edit::DocumentMut = text.parse().unwrap();

    assert_keys_are_known(course.as_table(), &schema);
}

fn assert_keys_are_known(table: &toml_edit::Table, schema: &Value) {
    for (key, item) in table {
        let schema = &schema["properties"][key];
        assert!(schema.is_object(), "the last release rejects `{key}`");

        if let Some(table) = item.as_table() {
            assert_keys_are_known(table, schema);
        }
        for table in item.as_array_of_tables().into_iter().flatten() {
            assert_keys_are_known(table, &schema["items"]);
        }
    }
}

#[test]
fn exercises_keep_their_folders_scenarios_and_points() {
    let now = today();
    let mut has_points = false;
    for release in RELEASES {
        has_points |= release == GRADING_SINCE;
        for then in released(release).1.exercises() {
            let id = &then.id;
            let mut all = now.exercises();
            let now = all.find(|now| (&now.chapter, &now.id) == (&then.chapter, id));
            let now = now.unwrap_or_else(|| panic!("{release} had `{}/{id}`", then.chapter));
            for scenario in &then.scenarios {
                let test = &scenario.test;
                assert!(
                    now.scenario(test).is_some(),
                    "`{id}` had `{test}` in {release}: add it to the scenario's `formerly`"
                );
            }
            if has_points {
                assert_eq!(now.points(), then.points(), "points of `{id}` in {release}");
            }
        }
    }
}

#[test]
fn pages_keep_their_addresses() {
    for release in RELEASES {
        for file in files(release, PAGES) {
            let is_kept = !file.ends_with(".md") || root().join(&file).exists();
            assert!(is_kept, "{release} had `{file}`");
        }
    }
}
