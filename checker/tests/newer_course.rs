//! `update` takes a newer course, and keeps the reader's work.

#![cfg(unix)]

mod updating;

use updating::{CHECKER, Folder, PROGRESS, World, answer, assert_has, code, file, told};

const UP_TO_DATE: &str = "The course is up to date";
const BACKUPS: &str = ".faultline/backups/update-1";
const FROM: &[&str] = &["--from", "../course"];

/// What `git status` shows of `Folder::work`.
const STATUS: &str = " M exercises/basics/half/src/lib.rs
 M exercises/basics/three/src/lib.rs
M  exercises/basics/two/src/lib.rs
?? exercises/basics/three/src/more.rs
?? notes.md
";

/// The files that only the first version has. Without a list or a history, nothing says that they are not the reader's.
fn left_over(world: &World) -> impl Iterator<Item = (String, String)> {
    let first = World::new().course.files().into_iter();
    first.filter(|(name, _)| !world.course.has(name))
}

#[test]
#[ignore = "needs git"]
fn committed_staged_and_uncommitted_work_stays_as_it_is() {
    let world = World::new();
    let reader = world.clone("reader");
    assert_has(&reader.update(&["--from", "origin"]), UP_TO_DATE);
    let work = reader.work();
    world.release();
    insta::assert_snapshot!(reader.update(&[]));
    reader.assert_is(&world.course, &work);
    let stub = reader.read(".faultline/new/half/src/lib.rs");
    assert_eq!(stub, world.course.read(&code("half")));
    assert_eq!(reader.git(&["status", "--short"]), STATUS);
    let committed = reader.git(&["show", &format!("HEAD:{}", code("one"))]);
    assert_eq!(committed, answer("42"));

    let head = reader.git(&["rev-parse", "HEAD"]);
    assert_has(&reader.update(&[]), UP_TO_DATE);
    assert_eq!(reader.git(&["rev-parse", "HEAD"]), head);
    world.course.exercise("idle", "third");
    world.course.commit();
    assert_has(&reader.update(&[]), "2 files changed");
    reader.assert_is(&world.course, &work);
    assert_eq!(reader.git(&["status", "--short"]), STATUS);
}

#[test]
#[ignore = "needs git"]
fn a_branch_without_commits_of_its_own_just_moves() {
    let world = World::new();
    let reader = world.clone("reader");
    reader.write(&code("one"), &answer("42"));
    world.release();
    reader.update(&["--from", "origin"]);
    let head = |folder: &Folder| folder.git(&["rev-parse", "HEAD"]);
    assert_eq!(head(&reader), head(&world.course));
    assert_eq!(
        reader.git(&["status", "-s"]),
        format!(" M {}\n", code("one"))
    );
}

#[test]
#[ignore = "needs git"]
fn a_zip_needs_no_git_and_remembers_where_it_was_updated_from() {
    let world = World::new();
    let reader = world.unzip("reader");
    let mut work = reader.work();
    let edited = reader.append("README.md", "Mine.\n");
    world.release();
    let text = told(reader.updater(FROM).env("PATH", world.script("true", ""))).1;
    assert_has(&text, "you may have edited");
    assert_eq!(reader.read(&format!("{BACKUPS}/README.md")), edited);
    work.extend(left_over(&world));
    reader.assert_is(&world.course, &work);

    world.course.write("README.md", "Third.\n");
    assert!(!reader.update(&[]).contains("edited"));
    reader.assert_is(&world.course, &work);
}

#[test]
#[ignore = "needs git"]
fn an_untouched_incident_gets_the_new_service() {
    let world = World::new();
    let course = &world.course;
    let publish = |service: &str| {
        course.write(&code("idle"), &answer(service));
        course.write("solutions/basics/idle/given.rs", &answer(service));
    };
    let manifest = file("idle", "exercise.toml");
    let incident = course.read(&manifest).replace("\"node\"", "\"incident\"");
    course.write(&manifest, &incident.replacen("points = 1", "points = 0", 1));
    course.write("solutions/basics/idle/src/lib.rs", &answer("42"));
    course.remove(&file("idle", "stub.rs"));
    publish("40");
    let reader = world.unzip("reader");
    publish("41");
    reader.update(FROM);
    assert_eq!(reader.read(&code("idle")), answer("41"));
}

#[test]
#[ignore = "needs git"]
fn a_zip_is_recognized_in_the_history() {
    let world = World::new();
    world.course.init();
    let (plain, tracked) = (world.unzip("plain"), world.unzip("tracked"));
    tracked.init();
    world.release();
    for reader in [&plain, &tracked] {
        let work = reader.work();
        reader.update(&["--from", &world.course.url()]);
        reader.assert_is(&world.course, &work);
        assert!(!reader.has(".faultline/backups"));
    }
    assert_eq!(tracked.git(&["status", "--short"]), STATUS);
}

#[test]
#[ignore = "needs git"]
fn students_get_a_new_week_from_a_folder_or_an_unrelated_repository() {
    let world = World::new();
    world.course.list_export();
    let (zip, clone) = (world.unzip("zip"), world.clone("clone"));
    world.course.remove(".git");
    world.release();
    world.course.list_export();
    let work = zip.work();
    zip.update(FROM);
    zip.assert_is(&world.course, &work);
    world.course.init();
    let work = clone.work();
    clone.update(&["--from", "origin"]);
    clone.assert_is(&world.course, &work);
    assert_eq!(clone.git(&["status", "--short"]), STATUS);
    assert!(!zip.has(".faultline/backups") && !clone.has(".faultline/backups"));
}

#[test]
#[ignore = "needs git"]
fn work_in_the_readers_own_remote_is_not_taken_for_the_course() {
    let world = World::new();
    let fork = world.clone("fork");
    let mut work = fork.work();
    fork.commit();
    world.at("").git(&["clone", "-q", "fork", "reader"]);
    let reader = world.at("reader");
    assert_has(&told(&mut reader.updater(&[])).1, "is a reader's copy");
    world.release();
    world.course.remove(".git");
    reader.update(FROM);
    work.remove(PROGRESS);
    work.extend(left_over(&world));
    reader.assert_is(&world.course, &work);
}

#[test]
#[ignore = "needs git"]
fn edited_files_and_files_in_the_way_are_kept_or_backed_up() {
    let world = World::new();
    let (course, lock) = (
        &world.course,
        "version = 4\n\n[[package]]\nname = \"one\"\n",
    );
    course.write("Cargo.lock", lock);
    let reader = world.clone("reader");
    let mut work = reader.work();
    let mut edit = |name: &str, text| work.insert(name.to_owned(), reader.append(name, text));
    edit(&file("one", "Cargo.toml"), "dice.workspace = true\n");
    edit(
        &file("one", "src/api.rs"),
        "// The course leaves this alone.\n",
    );
    edit(".gitignore", "/mine\n");
    reader.write("guide.md", "");
    reader.write("pictures", "");
    let shared = "\n[workspace.dependencies]\ndice = \"1\"\n";
    let locked = "\n[[package]]\nname = \"dice\"\nversion = \"1.2.3\"\n";
    let replaced = [
        (file("two", "src/api.rs"), "// Mine.\n"),
        ("guide.md".into(), "Mine.\n"),
        ("pictures".into(), "Mine.\n"),
        ("Cargo.toml".into(), shared),
        ("Cargo.lock".into(), locked),
    ];
    let replaced = replaced.map(|(name, text)| (reader.append(&name, text), name));
    world.release();
    for name in [&file("one", "Cargo.toml"), ".gitignore"] {
        course.append(name, "# New.\n");
    }
    for name in ["guide.md", "pictures/a.svg", &file("three", "src/more.rs")] {
        course.write(name, "New.\n");
    }
    let manifest = course.append("Cargo.toml", "exclude = []\n");
    let lock = course.append("Cargo.lock", "\n[[package]]\nname = \"fresh\"\n");
    course.commit();

    let text = reader.update(&["--from", "origin"]);
    for (contents, name) in replaced {
        assert_eq!(reader.read(&format!("{BACKUPS}/{name}")), contents);
        assert_has(&text, &format!("\n  {name}\n"));
    }
    work.insert("Cargo.toml".into(), manifest + shared);
    work.insert("Cargo.lock".into(), lock + locked);
    reader.assert_is(course, &work);
    assert_eq!(reader.read(".faultline/new/three/src/more.rs"), "New.\n");
    assert_has(&text, ".faultline/new/one/Cargo.toml");
    assert_has(&reader.update(&[]), UP_TO_DATE);
}

#[test]
#[ignore = "needs git"]
fn work_follows_a_renamed_exercise_and_outlives_a_removed_one() {
    let world = World::new();
    let (course, reader) = (&world.course, world.clone("reader"));
    let work = reader.work();
    let crates = "dice = \"1\"\n\n[dev-dependencies]\ncoin = \"1\"\n";
    reader.append(&file("three", "Cargo.toml"), crates);
    course.exercise("drei", "first");
    course.write(
        &file("drei", "exercise.toml"),
        &course.read(&file("three", "exercise.toml")),
    );
    for id in ["three", "half", "idle"] {
        course.remove(&file(id, ""));
    }
    course.list(&["one", "two", "drei", "crlf"]);
    course.commit();
    let text = reader.update(&["--from", "origin"]);
    assert_has(&text, "three is now drei");
    assert_has(&text, "Removed exercises:\n  half, idle\n");
    for name in ["src/lib.rs", "src/more.rs"] {
        assert_eq!(reader.read(&file("drei", name)), work[&file("three", name)]);
    }
    assert_has(&reader.read(&file("drei", "Cargo.toml")), crates);
    assert_eq!(
        reader.read(&format!("{BACKUPS}/{}", code("half"))),
        work[&code("half")]
    );
    assert!(
        ["three", "half", "idle"]
            .iter()
            .all(|id| !reader.has(&file(id, "")))
    );
    assert!(!reader.has(&format!("{BACKUPS}/{}", file("idle", ""))));
    let progress = checker::progress::read(&reader.0).unwrap();
    assert!(progress.record("drei").passed());
}

#[test]
#[ignore = "needs git"]
fn a_source_that_is_no_newer_course_changes_nothing() {
    let world = World::new();
    let (old_zip, old_clone) = (world.unzip("old"), world.clone("old-clone"));
    let reader = world.clone("reader");
    world.release();
    let zip = world.unzip("zip");
    reader.update(&["--from", "origin"]);
    reader.work();
    world.at("other").write("a.zip", "");
    world.at("other").init();
    let refused = |reader: &Folder, arguments: &[&str], code, advice| {
        let before = reader.files();
        let (exit, text) = told(&mut reader.updater(arguments));
        assert_has(&text, advice);
        assert_eq!(exit, code, "{text}");
        assert_eq!(reader.files(), before);
    };
    refused(&zip, &[], 2, "no git remote");
    refused(&zip, &["--from", "../old"], 2, "lacks `fresh`");
    for (from, code, advice) in [
        ("../nowhere", 2, "does not exist"),
        ("../other", 2, "is not a course"),
        (&world.at("other").url(), 2, "is not a course"),
        ("../other/a.zip", 2, "unpack it"),
        (".", 2, "the course that you are updating"),
        (&world.at("nowhere").url(), 5, "Check the address"),
        (&old_clone.url(), 2, "is older than yours"),
        ("../old", 2, "is older than yours"),
    ] {
        refused(&reader, &["--from", from], code, advice);
    }
    zip.update(&["--from", "../old", "--force"]);
    assert_eq!(zip.read("README.md"), old_zip.read("README.md"));
}

#[test]
#[ignore = "needs git"]
fn a_commit_that_the_reader_is_past_brings_nothing_back() {
    let world = World::new();
    let old = world.clone("old");
    world.release();
    let reader = world.clone("reader");
    let from = ["--from", &old.url()];
    assert_has(&reader.update(&from), UP_TO_DATE);
    reader.assert_is(&world.course, &[].into());
}

#[test]
#[ignore = "needs git"]
fn conflict_markers_get_advice_that_works() {
    let world = World::new();
    let reader = world.clone("reader");
    reader.write(&code("one"), &answer("42"));
    reader.list(&["two", "one", "three", "half", "idle", "crlf"]);
    reader.commit();
    world.release();
    let checker = |arguments: &[&str]| told(&mut reader.command(CHECKER, arguments));
    for (pull, what) in [("--no-rebase", "merge"), ("--rebase", "rebase")] {
        assert_ne!(reader.try_git(&["pull", pull]).0, 0);
        let advice = format!("undo it with `git {what} --abort`");
        let (exit, doctor) = checker(&["doctor"]);
        assert_eq!(exit, 4);
        assert_has(&doctor, &advice);
        assert_has(&doctor, &format!("{}:4", code("one")));
        assert_has(&checker(&["update"]).1, &advice);
        assert_has(
            &checker(&["list"]).1,
            "this file has git's conflict markers",
        );
        reader.write("course.toml", &world.course.read("course.toml"));
        assert_has(
            &checker(&["run", "one"]).1,
            "These are git's conflict markers.",
        );
        reader.git(&["add", "course.toml"]);
        reader.git(&[what, "--abort"]);
    }
    reader.update(&["--from", "origin"]);
    assert_eq!(reader.read(&code("one")), answer("42"));
    reader.write(PROGRESS, "format = 1\n<<<<<<< a\n=======\n>>>>>>> b\n");
    assert_has(
        &checker(&["list"]).1,
        "this file has git's conflict markers",
    );
}

#[test]
#[ignore = "needs git"]
fn an_installed_course_is_updated_from_the_installed_program() {
    let world = World::new();
    let reader = world.unzip("reader");
    let update = |arguments: &[&str], bin: &std::path::Path| {
        let path = format!("{}:{}", bin.display(), std::env::var("PATH").unwrap());
        // The reader's own `faultline` must not be found.
        let folders = std::env::split_paths(&path);
        let folders = folders.filter(|it| it == bin || !it.join("faultline").exists());
        let mut updater = reader.updater(arguments);
        updater.env("PATH", std::env::join_paths(folders).unwrap());
        told(updater.env("CARGO_HOME", &world.at("cargo").0))
    };
    let program = |name: &str, init: &str| {
        let script = format!("[ $1 = --version ] && echo '{name} 1.0.0' && exit\n{init}");
        world.script("faultline", &script)
    };
    let copy = format!(
        "cp -R {:?} \"$3\" && mkdir \"$3/.faultline\"",
        world.course.0
    );

    let before = reader.files();
    for (name, init, code, advice) in [
        ("faultline", &*copy, 2, "is not on your PATH"),
        (
            "faultline-course",
            "echo full >&2; exit 5",
            5,
            "says:\n  full",
        ),
    ] {
        let (exit, text) = update(&["--installed"], &program(name, init));
        assert_has(&text, advice);
        assert_eq!((exit, reader.files()), (code, before.clone()));
    }
    let bin = program("faultline-course", &copy);
    assert_has(&update(&["--installed"], &bin).1, "You already have");

    // The reader keeps their work in a repository of their own, and has the program only in cargo's folder.
    reader.init();
    world
        .at("")
        .git(&["clone", "-q", "--bare", "reader", "own.git"]);
    reader.git(&["remote", "add", "origin", "../own.git"]);
    let work = reader.work();
    world.at("cargo").write("config.toml", "");
    std::fs::rename(&bin, world.at("cargo/bin").0).unwrap();
    world.release();
    assert_has(&update(&[], &bin).1, "The course is updated");
    reader.assert_is(&world.course, &work);
    assert_eq!(reader.git(&["status", "--porcelain"]), STATUS);
    assert!(!reader.has(BACKUPS));

    // The program carries the solutions, which a students' edition does not take.
    let manifest = world.course.read("course.toml");
    let manifest = manifest.replace("edition = \"students\"\n", "");
    world.course.write("course.toml", &manifest);
    let before = reader.files();
    assert_has(&update(&[], &bin).1, "is another edition");
    assert_eq!(reader.files(), before);

    world
        .course
        .write("course.toml", &reader.read("course.toml"));
    assert_has(&reader.update(FROM), UP_TO_DATE);
}

#[test]
#[ignore = "needs git"]
fn a_changed_contract_of_a_milestone_is_reported() {
    let world = World::new();
    let contract = file("three", "contract.md");
    world.course.write(&contract, "- One promise.\n");
    let reader = world.clone("reader");
    let work = reader.work();

    world.course.append(&contract, "- Another.\n");
    world.course.commit();
    assert_has(&reader.update(FROM), "(read contract.md again):\n  three\n");
    assert_eq!(reader.read(&contract), world.course.read(&contract));
    for (name, text) in work {
        assert_eq!(reader.read(&name), text, "{name}");
    }
}

#[test]
#[ignore = "needs rustfmt"]
fn a_stub_that_cargo_fmt_has_changed_is_still_updated() {
    let world = World::new();
    let formatted = world.course.read(&code("idle"));
    for name in [code("idle"), file("idle", "stub.rs")] {
        world.course.write(&name, &formatted.replace("\n    ", " "));
    }
    world.course.list_export();

    let student = world.unzip("student");
    student.write(&code("idle"), &formatted);
    world.release();
    world.course.list_export();

    student.update(FROM);
    assert_eq!(
        student.read(&code("idle")),
        world.course.read(&code("idle"))
    );
}
