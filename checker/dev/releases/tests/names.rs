//! The names that progress, gradebooks, questions and links store are still there.

use std::fs;

use course::book::links::PAGES;
use releases::{GRADING_SINCE, RELEASES, files, released, root, today};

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
