//! Everything that scripts, links and gradebooks name is still there, and means the same.

use std::collections::BTreeSet;
use std::fs;

use course::book::check::anchors;
use course::book::expand::Expansion;
use course::book::links::{PAGES, read_pages};
use course::exit::Exit;
use course::model::{Course, Exercise};
use releases::{
    GRADING_SINCE, RELEASES, assert_accepted, commands, files, fixture, program, released, root,
    today,
};

#[test]
fn commands_flags_and_their_values_are_still_offered() {
    let now = commands::list(program("checker").get_program()).unwrap();
    let now: BTreeSet<&str> = now.lines().collect();
    for release in RELEASES {
        let then = fs::read_to_string(fixture(release, "commands.txt")).unwrap();
        let then: BTreeSet<&str> = then.lines().collect();
        let gone = then.difference(&now);
        let gone = gone
            .filter(|line| !line.contains(": requires"))
            .map(|line| line.to_string());
        let (defaults, gone): (Vec<_>, Vec<_>) =
            gone.partition(|line| line.contains(" defaults to "));
        assert_accepted(release, defaults);
        assert!(gone.is_empty(), "{release} offered {gone:#?}");
        for line in now.difference(&then) {
            if let Some((command, _)) = line.split_once(": requires") {
                let is_new = !then.contains(&*format!("{command}: exists"));
                assert!(is_new, "`{command}` requires more than in {release}");
            }
        }
    }
}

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
        for (file, entry) in [
            (
                "CHANGELOG.md",
                format!("## {version}\n\nCommit `{commit}`,"),
            ),
            (
                "docs/compatibility.md",
                format!("| {version} | `{commit}` |"),
            ),
        ] {
            assert!(text(file).contains(&entry), "{file} lacks {entry}");
        }
    }
}

#[test]
fn the_table_of_exceptions_is_closed() {
    let rows = |page: String| {
        let rows = page.lines().filter(|line| line.starts_with("| 0."));
        // The table of versions has only two columns.
        rows.filter(|row| row.matches('|').count() > 3).count()
    };
    let page = "docs/compatibility.md";
    let now = std::fs::read_to_string(releases::root().join(page)).unwrap();
    assert_eq!(rows(now), rows(releases::show("9b7d623", page)));
}

/// `sessions.rs` sees the program return the others.
#[test]
fn no_verdict_keeps_its_exit_code() {
    assert_eq!(Exit::NoVerdict.code(), 5);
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

/// What a name is looked up in.
#[derive(Clone, Debug, PartialEq)]
enum Among {
    Chapters,
    Exercises,
    Scenarios(String),
}

impl Among {
    fn all(course: &Course) -> Vec<Among> {
        let ids = course.exercises().map(|exercise| exercise.id.clone());
        let lists = [Among::Chapters, Among::Exercises].into_iter();
        lists.chain(ids.map(Among::Scenarios)).collect()
    }

    fn names<'c>(&self, course: &'c Course) -> Vec<&'c str> {
        match self {
            Among::Chapters => course.chapters.iter().map(|known| &*known.id).collect(),
            Among::Exercises => course.exercises().map(|known| &*known.id).collect(),
            Among::Scenarios(id) => {
                let its = course.exercises().filter(|exercise| exercise.id == *id);
                let scenarios = its.flat_map(|exercise| &exercise.scenarios);
                scenarios.map(|scenario| &*scenario.test).collect()
            }
        }
    }

    fn is_unique(&self, course: &Course, prefix: &str) -> bool {
        let names = self.names(course).into_iter();
        names.filter(|name| name.starts_with(prefix)).count() == 1
    }

    fn select(&self, course: &Course, name: &str) -> Result<String, String> {
        let selected = match self {
            Among::Chapters => course::select_chapter(course, name).map(|known| &known.id),
            Among::Exercises => course::select(course, name).map(|known| &known.id),
            Among::Scenarios(id) => {
                let exercise = course::select(course, id).unwrap();
                course::select_scenario(exercise, name).map(|known| &known.test)
            }
        };
        selected.cloned().map_err(|error| error.to_string())
    }
}

/// The course with a rival for every name, which shares all its prefixes: `retry-backoff-storm`.
fn with_rivals(mut course: Course) -> Course {
    for chapter in &mut course.chapters {
        for exercise in &mut chapter.exercises {
            for mut rival in exercise.scenarios.clone() {
                rival.test.push_str("_storm");
                rival.formerly.clear();
                exercise.scenarios.push(rival);
            }
        }
    }
    for mut rival in course.chapters.clone() {
        rival.id.push_str("-storm");
        let rename = |exercise: &mut Exercise| exercise.id.push_str("-storm");
        rival.exercises.iter_mut().for_each(rename);
        course.chapters.push(rival);
    }
    course
}

#[test]
fn a_unique_prefix_keeps_its_meaning_whatever_is_added() {
    let (now, crowded) = (today(), with_rivals(today()));
    let courses = RELEASES.map(|release| released(release).1);
    for (index, then) in courses.iter().enumerate() {
        for among in Among::all(then) {
            for name in among.names(then) {
                let meaning = among.select(&now, name);
                // If two releases disagree, the later one wins.
                let is_taken = |prefix| {
                    let mut later = courses[index + 1..].iter();
                    later.any(|later| among.is_unique(later, prefix))
                };
                let prefixes: Vec<&str> = (1..=name.len())
                    .map(|length| &name[..length])
                    .filter(|prefix| among.is_unique(then, prefix) && !is_taken(prefix))
                    .collect();
                let release = RELEASES[index];
                for prefix in &prefixes {
                    assert_eq!(
                        among.select(&now, prefix),
                        meaning,
                        "`{prefix}` in {release}"
                    );
                }
                if let Some(shortest) = prefixes.first() {
                    let selected = among.select(&crowded, shortest);
                    assert_eq!(selected, meaning, "`{shortest}` in {release}");
                }
            }
        }
    }
}

#[test]
fn a_prefix_that_was_never_unique_is_refused() {
    let refused = Among::Exercises.select(&today(), "re").unwrap_err();
    assert!(refused.contains("`re` matches several"), "{refused}");
}

#[test]
fn links_to_the_sections_of_the_last_release_are_still_valid() {
    let pages = read_pages(&root(), &mut Vec::new());
    let (folder, _) = released(RELEASES[RELEASES.len() - 1]);
    let mut gone = Vec::new();
    for (path, then) in read_pages(folder.path(), &mut Vec::new()) {
        let missing = &anchors(&then.text) - &anchors(&pages[&path].text);
        gone.extend(missing.iter().map(|anchor| format!("{path}#{anchor}")));
    }
    assert!(gone.is_empty(), "keep or forward these: {gone:#?}");
}

#[test]
fn pages_keep_their_addresses_and_exercises_and_questions_their_anchors() {
    let root = root();
    let pages = read_pages(&root, &mut Vec::new());
    for release in RELEASES {
        for file in files(release, PAGES) {
            let is_kept = !file.ends_with(".md") || root.join(&file).exists();
            assert!(is_kept, "{release} had `{file}`");
        }
        let (folder, _) = released(release);
        for (path, then) in read_pages(folder.path(), &mut Vec::new()) {
            let lines = then.text.lines();
            let anchored = ["{{#exercise ", "{{#quiz "];
            for line in lines.filter(|line| anchored.iter().any(|start| line.starts_with(start))) {
                // A page that includes `moved.js` sends links to questions on to its chapter's summary.
                let has = |path: &str| pages[path].text.lines().any(|now| now == line);
                let (chapter, _) = path.split_once('/').unwrap_or_default();
                let is_sent_on = line.starts_with("{{#quiz ")
                    && pages[&path]
                        .text
                        .contains("<script data-to=\"summary.html\"");
                let is_kept = has(&path) || (is_sent_on && has(&format!("{chapter}/summary.md")));
                assert!(is_kept, "`{path}` had `{line}` in {release}");
            }
        }
    }
    let page = &pages["why-distribute/request-reply.md"];
    let html = Expansion::new(&root).page(page).unwrap();
    assert!(html.contains(" id=\"exercise_request-reply\""));
}
