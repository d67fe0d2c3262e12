//! After an update, the new checker says what is left for this user to do.

#![cfg(unix)]

mod updating;

use updating::{CHECKER, Folder, PROGRESS, World, answer, assert_has, told};

const READER: &str = "**If you work through the course**";
const OPERATOR: &str = "**If you run your database as a server**";
const INSTRUCTOR: &str = "**If you teach a class or write exercises**";

/// Marks which entries a test has been shown.
const TASK: &str = "Task-";

fn changelog(sections: &[&str]) -> String {
    let mut text = "# Changelog\n".to_owned();
    for section in sections {
        text += &format!(
            "\n## {section}\n\n\
             {READER}\n\n- {TASK}r{section}\n\n\
             {OPERATOR}\n\n- {TASK}o{section}\n\n\
             {INSTRUCTOR}\n\n- {TASK}i{section}\n\n\
             **Changes in behavior**\n\n- {TASK}nobody\n"
        );
    }
    text
}

/// A user's copy of a version, and the course that has come out since.
fn user_of(version: &str) -> (World, Folder) {
    let world = World::new();
    let package = format!("\n[workspace.package]\nversion = \"{version}\"\n");
    world.course.append("Cargo.toml", &package);
    if version == "0.1.5" {
        world.course.write("checker/runtime/src/wire.rs", "");
    }
    let user = world.unzip("user");

    let manifest = world.course.read("Cargo.toml").replace(version, "0.1.6");
    world.course.write("Cargo.toml", &manifest);
    world.course.write("checker/runtime/src/wire.rs", "");
    let sections = ["Unreleased", "0.1.5", "0.1.4", "0.1.3", "0.1.2"];
    world.course.write("CHANGELOG.md", &changelog(&sections));
    world.release();
    (world, user)
}

fn use_full_edition(course: &Folder, user: &Folder) {
    for folder in [course, user] {
        let text = folder.read("course.toml");
        folder.write("course.toml", &text.replace("edition = \"students\"\n", ""));
    }

    // Without its solution, an exercise would count as started.
    let solution = answer("// BEGIN SOLUTION second\n    42\n    // END SOLUTION");
    let mut stubs = course.files();
    stubs.retain(|name, _| name.ends_with("/src/lib.rs"));
    for name in stubs.keys() {
        course.write(&name.replace("exercises/", "solutions/"), &solution);
    }
}

/// Updates, and runs a shell command just before the new checker starts.
fn update(world: &World, user: &Folder, meanwhile: &str) -> String {
    let cargo = format!(
        "[ \"$1\" = run ] || exec '{}' \"$@\"\n{meanwhile}\nshift 5\nexec '{CHECKER}' \"$@\"",
        env!("CARGO")
    );
    let cargo = world.script("cargo", &cargo).join("cargo");
    let (code, text) = told(user.updater(&["--from", "../course"]).env("CARGO", cargo));
    assert_eq!(code, 0, "{text}");
    assert!(
        text.lines().all(|line| line.chars().count() <= 80),
        "{text}"
    );
    text
}

fn tasks(text: &str) -> Vec<&str> {
    let words = text.split_whitespace();
    words.filter_map(|word| word.strip_prefix(TASK)).collect()
}

#[test]
fn a_student_gets_the_readers_entries_of_every_newer_release_once() {
    let (world, student) = user_of("0.1.3");
    let text = update(&world, &student, "");
    assert_eq!(tasks(&text), ["r0.1.4", "r0.1.5", "rUnreleased"]);
    assert_has(&text, "does not show whether you run your database");
    assert_has(&text, "The rest is in CHANGELOG.md");
    assert!(!text.contains("teach"), "{text}");

    let (_, text) = told(&mut student.command(CHECKER, &["run", "--all"]));
    assert!(!text.contains("CHANGELOG"), "{text}");

    // Next week's export has the same version.
    world.course.write("README.md", "Third.\n");
    assert!(!update(&world, &student, "").contains("CHANGELOG"));
}

#[test]
fn the_version_is_known_even_if_an_earlier_release_runs_the_update() {
    // These turn the update's folder into what each release leaves there.
    let since_4 = "cd .faultline/update; rm -r previous";
    let since_3 = format!("{since_4}; sed -i.old 's/,\"carries_over\":true//' journal.json");
    let since_2 = format!("{since_3}; sed -i.old s/move-files/finish-update/ Cargo.toml");
    let all = ["r0.1.3", "r0.1.4", "r0.1.5", "rUnreleased"];

    let releases = [
        ("0.1.2", &*since_2),
        ("0.1.3", &since_3),
        ("0.1.4", since_4),
        ("0.1.5", since_4),
    ];
    for (index, (version, script)) in releases.into_iter().enumerate() {
        let (world, student) = user_of(version);
        let text = update(&world, &student, &format!("({script})"));
        assert_eq!(tasks(&text), all[index..], "from {version}");
    }
}

#[test]
fn the_folder_shows_the_roles() {
    let progress = "format = 1\n[exercise.one]\nattempts = 1\n";
    for (file, contents, expected) in [
        ("notes.md", "", &[][..]),
        (PROGRESS, progress, &["rUnreleased"]),
        ("data/0/node.json", "{}", &["oUnreleased"]),
        ("grades/grades.jsonl", "", &["iUnreleased"]),
        (
            "solutions/basics/one/wrong/mine.patch",
            "",
            &["iUnreleased"],
        ),
    ] {
        let (world, user) = user_of("0.1.5");
        use_full_edition(&world.course, &user);
        user.write(file, contents);

        let text = update(&world, &user, "");
        assert_eq!(tasks(&text), expected, "{file}");
        let unknown_roles = text.matches("does not show whether").count();
        assert_eq!(unknown_roles, 3 - expected.len(), "{text}");
    }
}

#[test]
fn an_unknown_version_is_not_guessed() {
    let (world, student) = user_of("fall-term");
    let text = update(&world, &student, "");
    assert_has(&text, "cannot tell which version you had");
    assert_eq!(tasks(&text), [""; 0]);
}

#[test]
fn marking_private_pages_is_an_instructors_first_step() {
    let (world, user) = user_of("0.1.3");
    use_full_edition(&world.course, &user);
    user.write("grades/grades.jsonl", "");
    let step = format!("{TASK}i0.1.5\n- {TASK}mark with [`<!-- private -->`](a.md).\n");
    let changelog = world.course.read("CHANGELOG.md");
    let changelog = changelog.replace(&format!("{TASK}i0.1.5\n"), &step);
    world.course.write("CHANGELOG.md", &changelog);

    let text = update(&world, &user, "");
    assert_eq!(tasks(&text), ["mark", "i0.1.4", "i0.1.5", "iUnreleased"]);
}

#[test]
fn a_mark_that_an_earlier_releases_update_has_dropped_is_named() {
    let (world, user) = user_of("0.1.5");
    world.course.write("book/src/locks.md", "# Locks\n");
    let backups = ".faultline/backups/update-1/book/src";
    let replaced = format!("mkdir -p {backups}; echo '<!-- private -->' > {backups}/locks.md");

    let text = update(&world, &user, &replaced);
    assert_has(&text, "lost their marks");
    assert_has(&text, "\n  book/src/locks.md\n");
}

const DESIGN: &str = "solutions/basics/two/right/mine.rs";
const SHARED: &str = "solutions/basics/one/src/store.rs";
const SHARED_BY_THAT: &str = "solutions/basics/one/right/other/log.rs";
const STORE: &str = "#[path = \"../right/other/log.rs\"]\nmod log;\n";
const SHARING: &str = "#[path = \"../../one/src/store.rs\"]\nmod store;\n";

/// An instructor's copy, with a design that shares two modules of the course.
fn user_who_shares(copy: fn(&World, &str) -> Folder) -> (World, Folder) {
    let (world, earlier) = user_of("0.1.5");
    use_full_edition(&world.course, &earlier);
    world.course.write(SHARED, STORE);
    world.course.write(SHARED_BY_THAT, "// Earlier.\n");
    world.course.init();

    let user = copy(&world, "instructor");
    user.write(DESIGN, SHARING);
    (world, user)
}

#[test]
fn a_design_gets_copies_of_the_shared_modules_that_have_changed() {
    let by_0_1_6 = "rm -r .faultline/update/previous/solutions";
    for (copy, meanwhile) in [
        (World::unzip as fn(&World, &str) -> Folder, ""),
        (World::clone, by_0_1_6),
    ] {
        let (world, user) = user_who_shares(copy);
        world.course.write("README.md", "Third.\n");
        world.course.commit();
        assert!(!update(&world, &user, meanwhile).contains("share"));
        assert_eq!(user.read(DESIGN), SHARING);

        world.course.write(SHARED_BY_THAT, "// Later.\n");
        world.course.commit();
        let text = update(&world, &user, meanwhile);
        let copies = "solutions/basics/two/src/from-0.1.6";
        assert_has(&text, &format!("these folders:\n  {copies}\n"));
        assert_eq!(
            user.read(DESIGN),
            "#[path = \"../src/from-0.1.6/basics/one/src/store.rs\"]\nmod store;\n"
        );
        let copy_of = |name: &str| user.read(&name.replace("solutions", copies));
        assert_eq!(copy_of(SHARED), STORE);
        assert_eq!(copy_of(SHARED_BY_THAT), "// Earlier.\n");
        assert_eq!(user.read(SHARED_BY_THAT), "// Later.\n");
    }
}

#[test]
fn a_design_whose_earlier_modules_are_unknown_is_named() {
    let (world, user) = user_who_shares(World::unzip);
    world.course.remove(SHARED);
    world.course.commit();

    let text = update(&world, &user, "find .faultline -name store.rs -delete");
    assert_has(&text, &format!("`#[path]` attributes:\n  {DESIGN}\n"));
    assert_eq!(user.read(DESIGN), SHARING);
}
