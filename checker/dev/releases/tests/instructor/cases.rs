//! Single situations of an instructor.

use std::fs;

use releases::{LAST_RELEASE, RELEASES, root, show};

use crate::folder::{Copy, Folder, copies};
use crate::term::{SUMMARY, add_page, question, route};
use crate::updater::Updater;

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in:\n{text}");
}

fn ids(folder: &Folder, chapter: &str) -> Vec<String> {
    let course = folder.course();
    let inside = course.exercises().filter(|it| it.chapter == chapter);
    inside.map(|it| it.id.clone()).collect()
}

#[test]
fn the_course_ships_the_outline_of_every_release() {
    for release in RELEASES {
        for name in ["course.toml", "book/book.toml", SUMMARY] {
            let file = name.rsplit('/').next().unwrap();
            let path = root().join(format!("checker/outlines/{release}/{file}.txt"));
            let shipped = fs::read_to_string(path).unwrap().replace("\r\n", "\n");
            assert_eq!(shipped, show(release, name), "{release}: {name}");
        }
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook; builds a released checker"]
fn an_exercise_that_was_added_to_0_1_2_keeps_its_place() {
    for updater in [Updater::Today, Updater::Of("b1a9991")] {
        let (_scratch, upstream, instructor) = copies("b1a9991", Copy::Clone);
        instructor.author("new replication/my-log --kind node --title Mine");
        let (line, after) = ("  - [Mine](replication/my-log.md)\n", "log-shipping.md)\n");
        instructor.replace(SUMMARY, line, "");
        instructor.replace(SUMMARY, after, &format!("{after}{line}"));
        instructor.replace("course.toml", ", \"my-log\"", "");
        instructor.replace(
            "course.toml",
            "\"log-shipping\"",
            "\"log-shipping\", \"my-log\"",
        );
        instructor.commit();

        let (code, text) = instructor.update(&upstream, updater);
        assert_eq!(code, 0, "{text}");
        let expected = upstream
            .read(SUMMARY)
            .replace(after, &format!("{after}{line}"));
        assert_eq!(instructor.read(SUMMARY), expected);
        let expected = upstream.read("course.toml");
        let expected = expected.replacen("\"log-shipping\"", "\"log-shipping\", \"my-log\"", 1);
        assert_eq!(instructor.read("course.toml"), expected);
        assert_eq!(instructor.git(&["status", "--short"]), "");
    }
}

#[test]
#[ignore = "needs git and the project's history"]
fn every_name_that_both_have_added_stops_the_update_until_it_is_changed() {
    for copy in [Copy::Clone, Copy::Zip] {
        let (_scratch, upstream, instructor) = copies(LAST_RELEASE, copy);
        for (folder, kind, chapter) in [
            (&instructor, "function", "cap"),
            (&upstream, "node", "replication"),
        ] {
            folder.author(&format!("new {chapter}/chain --kind {kind}"));
            folder.author(&format!(
                "new storage/{kind}-log --kind {kind} --new-chapter Storage"
            ));
            add_page(folder, "cap", "history", kind);
            folder.replace(SUMMARY, "[history]", &format!("[{kind}]"));
            folder.append(
                "course.toml",
                &route("short", &["chain", &format!("{kind}-log")]).replace("B.", kind),
            );
            folder.append(
                &format!("exercises/{chapter}/quiz.toml"),
                &question("twice").replace("Never", kind),
            );
            folder.commit();
        }

        let before = instructor.read("course.toml");
        let (code, text) = instructor.update(&upstream, Updater::Today);
        assert_eq!(
            (code, instructor.read("course.toml")),
            (2, before),
            "{text}"
        );
        for name in [
            "page `book/src/cap/history.md`",
            "route `short`",
            "question `twice`",
        ] {
            assert_has(&text, name);
        }
        let commands = text
            .lines()
            .filter_map(|it| it.strip_prefix("  cargo checker "));
        let commands: Vec<&str> = commands.collect();
        assert_eq!(
            commands,
            ["rename chain my-chain", "rename storage my-storage"]
        );

        commands
            .iter()
            .for_each(|command| drop(instructor.author(command)));
        instructor.replace("course.toml", "\"short\"", "\"my-short\"");
        instructor.replace("exercises/cap/quiz.toml", "\"twice\"", "\"my-twice\"");
        instructor.replace(SUMMARY, "cap/history.md", "cap/past.md");
        let page = |name| instructor.0.join(format!("book/src/cap/{name}.md"));
        fs::rename(page("history"), page("past")).unwrap();
        let (code, text) = instructor.update(&upstream, Updater::Today);
        assert_eq!(code, 0, "{text}");
        assert!(ids(&instructor, "cap").contains(&"my-chain".to_owned()));
        assert!(ids(&instructor, "replication").contains(&"chain".to_owned()));
        pages::check::check(&instructor.0).unwrap();
    }
}

#[test]
#[ignore = "needs git and the project's history"]
fn a_zip_from_between_two_releases_takes_a_page_that_was_retitled_since() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Zip);
    for folder in [&instructor, &upstream] {
        add_page(folder, "cap", "history", "First.\nSecond.\nThird.");
    }
    let page = "book/src/cap/history.md";
    upstream.replace(page, "# history", "# Origins");
    upstream.replace(SUMMARY, "[history]", "[Origins]");
    upstream.commit();

    let before = instructor.read(page);
    let (code, text) = instructor.update(&upstream, Updater::Today);
    assert_eq!(code, 0, "{text}");
    assert_eq!(instructor.read(page), upstream.read(page));
    let backup = format!(".faultline/backups/update-1/{page}");
    assert_eq!(instructor.read(&backup), before);
}

#[test]
#[ignore = "needs git and the project's history"]
fn a_zip_from_between_two_releases_takes_a_route_that_both_have_changed_since() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Zip);
    instructor.append("course.toml", &route("short", &["ask-again", "saga"]));
    instructor.author("rename saga trips");
    upstream.append(
        "course.toml",
        &route("short", &["ask-again", "saga", "outbox"]),
    );
    upstream.commit();

    let (code, text) = instructor.update(&upstream, Updater::Today);
    assert_eq!(code, 0, "{text}");
    let routes = instructor.course().routes;
    let short = routes.iter().find(|it| it.id == "short").unwrap();
    assert_eq!(short.exercises, ["ask-again", "outbox", "trips"]);
}

#[test]
#[ignore = "needs git and the project's history; builds a released checker"]
fn a_released_checker_that_replaces_an_exercise_does_not_succeed() {
    let (_scratch, upstream, instructor) = copies("b1a9991", Copy::Clone);
    instructor.author("new challenges/outbox --kind function");
    instructor.commit();
    let (code, text) = instructor.update(&upstream, Updater::Of("b1a9991"));
    assert_ne!(code, 0, "{text}");
    assert_has(&text, "cargo checker rename outbox my-outbox");
}

#[test]
#[ignore = "needs git and the project's history"]
fn exercises_that_an_earlier_update_has_unlisted_are_listed_again() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Clone);
    instructor.author("new cap/mine --kind function");
    instructor.author("new storage/my-log --kind function --new-chapter Storage");
    instructor.git(&["checkout", "--", "course.toml", SUMMARY]);
    instructor.commit();

    let (code, text) = instructor.update(&upstream, Updater::Today);
    assert_eq!(code, 0, "{text}");
    assert_eq!(ids(&instructor, "cap").last().unwrap(), "mine");
    assert_eq!(ids(&instructor, "storage"), ["my-log"]);
    pages::check::check(&instructor.0).unwrap();
}

#[test]
#[ignore = "needs git and the project's history"]
fn a_route_follows_the_exercises_that_the_course_renames_or_removes() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Clone);
    instructor.append(
        "course.toml",
        &route("mine", &["ask-again", "saga", "paxos"]),
    );
    upstream.author("rename saga compensation");
    upstream.author("remove paxos");
    upstream.commit();

    let (code, text) = instructor.update(&upstream, Updater::Today);
    assert_eq!(code, 0, "{text}");
    let routes = instructor.course().routes;
    assert_eq!(
        routes.last().unwrap().exercises,
        ["ask-again", "compensation"]
    );
    // The instructor had not committed the route.
    assert_eq!(instructor.git(&["status", "--short"]), " M course.toml\n");
}

#[test]
#[ignore = "needs git and the project's history"]
fn a_course_that_does_not_load_is_never_a_success() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Clone);
    instructor.author("new cap/mine --kind function");
    instructor.replace("exercises/cap/mine/exercise.toml", "minutes", "minuets");
    for _ in 0..2 {
        let (code, text) = instructor.update(&upstream, Updater::Today);
        assert_eq!(code, 4, "{text}");
        assert_has(&text, "does not load");
        assert!(
            !text.contains("work is kept") && !text.contains("up to date"),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs git and the project's history"]
fn a_renamed_exercise_is_updated_until_the_instructor_edits_it() {
    let (_scratch, upstream, instructor) = copies(LAST_RELEASE, Copy::Clone);
    instructor.author("rename saga trips");
    instructor.author("rename outbox orders");
    let suite = |id| format!("exercises/challenges/{id}/tests/grade.rs");
    instructor.append(&suite("orders"), "// Mine.\n");
    for id in ["saga", "outbox"] {
        upstream.append(&suite(id), "// Theirs.\n");
    }
    upstream.commit();

    let (code, text) = instructor.update(&upstream, Updater::Today);
    assert_eq!(code, 0, "{text}");
    assert!(instructor.read(&suite("trips")).ends_with("// Theirs.\n"));
    assert!(instructor.read(&suite("orders")).ends_with("// Mine.\n"));
}
