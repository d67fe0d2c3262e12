//! `update` in the repositories that readers have: forks, templates, second computers, and unusual settings of git.

#![cfg(unix)]

mod updating;

use updating::{Folder, PROGRESS, World, answer, assert_has, code, file, told};

const RECORD: &str = ".faultline/course.json";
const PAGE: &str = "book/old.md";

/// Asserts that the update fails with this code and advice, and changes no file and no commit.
#[track_caller]
fn assert_refused(reader: &Folder, arguments: &[&str], exit: i32, advice: &str) {
    let state = || (reader.files(), reader.try_git(&["rev-parse", "HEAD"]));
    let before = state();
    let (code, text) = told(&mut reader.updater(arguments));
    assert_has(&text, advice);
    assert_eq!(code, exit, "{text}");
    assert_eq!(state(), before);
}

fn push(reader: &Folder) {
    reader.commit();
    reader.git(&["push", "-q"]);
}

/// Adds notes, a setting and an exercise, and returns them.
fn write_notes(reader: &Folder) -> Vec<(String, String)> {
    reader.write("NOTES.md", "Mine.\n");
    reader.append(".gitignore", "/mine\n");
    reader.exercise("mine", "mine");
    let files = reader.files().into_iter();
    let is_new = |name: &str| name.contains("/mine/") || ["NOTES.md", ".gitignore"].contains(&name);
    files.filter(|(name, _)| is_new(name)).collect()
}

#[test]
#[ignore = "needs git"]
fn a_fork_or_a_template_is_never_the_source() {
    for make in [World::fork, World::template] {
        let world = World::new();
        let reader = make(&world, "reader");
        reader.write(&code("one"), &answer("42"));
        push(&reader);
        world.release();
        assert_refused(&reader, &[], 2, "cargo checker update --from URL");
        assert_refused(&reader, &["--force"], 2, "you have pushed to it");
        assert_refused(&reader, &["--from", "origin"], 2, "add `--force`");

        reader.update(&["--from", &world.course.url()]);
        reader.write(&code("fresh"), &answer("43"));
        let text = reader.update(&[]);
        assert_has(&text, &format!("Its source is {}", world.course.url()));
        assert_has(&text, "`git pull`");
        let work = [(code("one"), answer("42")), (code("fresh"), answer("43"))];
        reader.assert_is(&world.course, &work.into());
    }
}

#[test]
#[ignore = "needs git"]
fn notes_and_exercises_of_the_reader_stay_in_the_folder_and_in_git() {
    for source in ["upstream", "url", "zip"] {
        let world = World::new();
        let reader = world.fork("reader");
        let mut work = write_notes(&reader);
        work.push((PAGE.to_owned(), reader.append(PAGE, "A remark.\n")));
        push(&reader);
        assert_refused(&reader, &[], 2, "git pull");
        world.release();
        let url = world.course.url();
        match source {
            "upstream" => {
                reader.git(&["remote", "add", "upstream", &url]);
                reader.update(&[])
            }
            "url" => reader.update(&["--from", &url]),
            _ => reader.update(&["--from", world.unzip("zip").0.to_str().unwrap()]),
        };
        assert_eq!(reader.read("README.md"), "Second.\n");
        for (name, text) in work {
            assert_eq!(reader.read(&name), text);
            assert_eq!(reader.git(&["show", &format!("HEAD:{name}")]), text);
        }
        assert_eq!(reader.git(&["status", "--short"]), "");
    }
}

#[test]
#[ignore = "needs git"]
fn commits_from_another_computer_are_left_to_git_pull() {
    type Change = fn(&Folder);
    let changes: [(Change, &str); 4] = [
        (|first| drop(write_notes(first)), "cannot tell"),
        (|first| drop(first.append(PAGE, "Mine.\n")), "cannot tell"),
        (|first| first.write(&code("one"), "// Mine.\n"), "work on"),
        (
            |first| {
                first.write(".gitignore", "/target\nupdate.lock\n");
                first.write(PROGRESS, "format = 1\n");
            },
            "progress",
        ),
    ];
    for (change, why) in changes {
        let world = World::new();
        let first = world.fork("first");
        let second = world.second_computer("second");
        change(&first);
        push(&first);
        second.append(&code("two"), "// Also mine.\n");
        second.commit();
        assert_refused(&second, &[], 2, why);
        assert_refused(&second, &[], 2, "run `git pull`");
    }
}

#[test]
#[ignore = "needs git"]
fn a_second_computer_knows_the_version_that_the_first_has_taken() {
    let world = World::new();
    let first = world.fork("first");
    let second = world.second_computer("second");
    first.write(&code("one"), &answer("42"));
    push(&first);
    world.release();
    let stale = world.clone("stale");
    world.course.write("book/third.md", "Soon gone.\n");
    world.course.commit();
    first.update(&["--from", &world.course.url()]);
    first.git(&["push", "-q"]);

    second.git(&["pull", "-q"]);
    assert_refused(&second, &["--from", &stale.url()], 2, "older than yours");
    world.course.remove("book/third.md");
    world.course.commit();
    second.update(&["--from", &world.course.url()]);
    second.assert_is(&world.course, &[(code("one"), answer("42"))].into());
    assert!(!second.has(".faultline/backups"));
}

#[test]
#[ignore = "needs git"]
fn a_remembered_export_does_not_undo_a_later_one_from_another_computer() {
    let world = World::new();
    let export = |week: &str| {
        world.course.write("README.md", week);
        world.course.list_export();
        world.unzip(week)
    };
    export("week1");
    let first = world.template("first");
    let second = world.second_computer("second");
    second.update(&["--from", "../week1"]);
    export("week2");
    first.update(&["--from", "../week2"]);
    first.git(&["push", "-q"]);
    second.git(&["pull", "-q"]);
    assert_refused(&second, &[], 2, "older than yours");
}

#[test]
#[ignore = "needs git"]
fn a_merge_is_recorded_only_if_it_has_both_sides() {
    for (name, parents) in [("NOTES.md", 2), ("README.md", 1), (&*code("one"), 1)] {
        let world = World::new();
        let reader = world.clone("reader");
        reader.write(name, "// Mine.\n");
        reader.commit();
        let own = reader.git(&["rev-parse", "HEAD"]);
        world.release();
        reader.update(&["--from", "origin"]);
        let found = reader.git(&["log", "-1", "--format=%P"]);
        assert_eq!(found.split(' ').count(), parents, "{name}");
        assert_has(&reader.git(&["log", "--format=%H", "--", name]), &own);
        assert_eq!(reader.git(&["status", "--short"]), "");
    }
}

#[test]
#[ignore = "needs git"]
fn a_damaged_record_is_named() {
    let world = World::new();
    let reader = world.fork("reader");
    reader.write(&code("one"), &answer("42"));
    push(&reader);
    reader.write(RECORD, "{\"format\": 1,");
    assert_refused(&reader, &[], 2, "course.json` is damaged");
}

#[test]
#[ignore = "needs git"]
fn the_source_is_remembered_by_its_address() {
    let world = World::new();
    let reader = world.clone("reader");
    assert_refused(&reader, &[], 2, "cargo checker update --from origin");
    reader.update(&["--from", "origin"]);
    world.fork("other");
    reader.git(&["remote", "set-url", "origin", &world.at("own.git").url()]);
    world.release();
    reader.update(&[]);
    reader.assert_is(&world.course, &[].into());
}

/// Version 0.1.2 recorded a fork as the course, and committed a downgrade to it.
#[test]
#[ignore = "needs git"]
fn the_damage_of_an_earlier_update_can_be_repaired() {
    let world = World::new();
    let reader = world.fork("reader");
    let work = write_notes(&reader);
    push(&reader);
    world.at("").git(&["clone", "-q", "reader", "scratch"]);
    let scratch = world.at("scratch");
    // The reader's exercise is not listed, so the course does not load.
    assert_eq!(told(&mut scratch.updater(&["--from", "origin"])).0, 4);
    let path = world.at("reader").0.display().to_string();
    reader.write(RECORD, &scratch.read(RECORD).replace(&path, "origin"));
    assert_has(&reader.read(RECORD), "NOTES.md");
    assert_has(&reader.read(RECORD), "\"from\": \"origin\"");
    world.release();
    let url = world.course.url();
    reader.git(&["pull", "-q", "--no-rebase", "--no-edit", &url]);
    reader.git(&["revert", "--no-edit", "-m", "1", "HEAD"]);

    reader.update(&["--from", &url, "--force"]);
    reader.assert_is(&world.course, &work.into_iter().collect());
    assert_eq!(reader.git(&["status", "--short"]), "");
}

#[test]
#[ignore = "needs git"]
fn a_zip_knows_its_version_and_keeps_what_the_course_never_had() {
    let world = World::new();
    world.course.init();
    let reader = world.archive("reader");
    let mut work = write_notes(&reader);
    reader.write("checker/tests/mine.rs", "// Mine.\n");
    work.push(("checker/tests/mine.rs".into(), "// Mine.\n".into()));
    let zips = ["second", "third"].map(|name| {
        world.course.write("README.md", name);
        world.course.commit();
        world.archive(name)
    });
    assert_refused(&zips[1], &["--from", "../second"], 2, "older than yours");
    reader.update(&["--from", "../third"]);
    assert_refused(&reader, &["--from", "../second"], 2, "older than yours");
    reader.assert_is(&zips[1], &work.into_iter().collect());
}

#[test]
#[ignore = "needs git"]
fn unusual_repositories_are_updated() {
    let settings = [
        "core.autocrlf true",
        "core.splitIndex true",
        "color.ui always",
        "log.showSignature true",
        "user.useConfigOnly true",
    ];
    for kind in ["shallow", "detached", "settings", "hooks", "worktree"] {
        let world = World::new();
        world.course.append(".gitattributes", "* eol=lf\n");
        let mut reader = world.clone("reader");
        match kind {
            "shallow" => {
                world.course.write("README.md", "Not the first commit.\n");
                world.course.commit();
                let clone = ["clone", "-q", "--depth=1", &world.course.url(), kind];
                world.at("").git(&clone);
                reader = world.at(kind);
            }
            "detached" => drop(reader.git(&["checkout", "-q", "--detach"])),
            "worktree" => {
                reader.git(&["worktree", "add", "-q", "../worktree"]);
                reader = world.at(kind);
            }
            _ => {}
        }
        let work = reader.work();
        if kind == "settings" {
            for (key, value) in settings.map(|it| it.split_once(' ').unwrap()) {
                reader.git(&["config", key, value]);
            }
        } else if kind == "hooks" {
            let hooks = world.script("pre-commit", "false");
            reader.git(&["config", "core.hooksPath", hooks.to_str().unwrap()]);
        }
        world.release();
        reader.update(&["--from", "origin"]);
        reader.assert_is(&world.course, &work);
    }
}

#[test]
#[ignore = "needs git"]
fn another_hash_function_is_no_obstacle() {
    for has_repository in [false, true] {
        let world = World::new();
        world.course.init();
        let reader = world.unzip("reader");
        if has_repository {
            reader.git(&["init", "-q", "--object-format=sha256"]);
            reader.commit();
        }
        let work = reader.work();
        world.release();
        let mut update = reader.updater(&["--from", &world.course.url()]);
        let (exit, text) = told(update.env("GIT_DEFAULT_HASH", "sha256"));
        assert_eq!(exit, 0, "{text}");
        reader.assert_is(&world.course, &work);
    }
}

#[test]
#[ignore = "needs git"]
fn git_is_quoted_if_it_refuses_the_repository() {
    let world = World::new();
    let reader = world.clone("reader");
    let mut update = reader.updater(&[]);
    update.env("GIT_CONFIG_NOSYSTEM", "1").env("LC_ALL", "C");
    let (exit, text) = told(update.env("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1"));
    assert_has(&text, "dubious ownership");
    assert_has(&text, "safe.directory");
    assert_eq!(exit, 5);
}

#[test]
#[ignore = "needs git"]
fn the_commit_is_signed_if_git_signs_commits() {
    let world = World::new();
    let reader = world.clone("reader");
    reader.write(&file("one", "notes.md"), "Mine.\n");
    reader.commit();
    world.release();
    reader.git(&["config", "commit.gpgSign", "true"]);
    reader.git(&["config", "gpg.program", "false"]);
    assert_refused(
        &reader,
        &["--from", "origin"],
        5,
        "git config commit.gpgSign false",
    );

    let sign = "cat >/dev/null; printf '\\n[GNUPG:] SIG_CREATED \\n' >&2; echo a-signature";
    let program = world.script("sign", sign).join("sign");
    reader.git(&["config", "gpg.program", program.to_str().unwrap()]);
    reader.update(&["--from", "origin"]);
    assert_has(&reader.git(&["cat-file", "commit", "HEAD"]), "a-signature");
}
