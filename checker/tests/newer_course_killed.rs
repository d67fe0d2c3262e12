//! An update that is killed at any point can be finished.

#![cfg(unix)]

mod updating;

use std::env;

use updating::{CHECKER, Folder, World, answer, assert_has, code, kill_before, told};

/// Lets `kill` end an update at its points 0, 1, …, until it says that there are no more. Returns their number.
fn survives(has_git: bool, kill: impl Fn(&World, usize, &Folder) -> bool) -> usize {
    let world = World::new();
    let before = if has_git {
        world.clone("before")
    } else {
        world.unzip("before")
    };
    before.update(&["--from", "../course"]);
    let work = before.work();
    let edited = before.append("README.md", "Mine.\n");
    world.release();
    let mut statuses = Vec::new();
    for point in 0.. {
        told(&mut world.at("").command("cp", &["-Rp", "before", "reader"]));
        let reader = world.at("reader");
        let was_killed = kill(&world, point, &reader);
        assert!(work.iter().all(|(name, text)| reader.read(name) == *text));
        reader.update(&[]);
        reader.assert_is(&world.course, &work);
        assert_eq!(reader.read(".faultline/backups/update-1/README.md"), edited);
        statuses.push(has_git.then(|| reader.git(&["status", "--short", "--branch"])));
        world.at("").remove("reader");
        if !was_killed {
            break;
        }
    }
    assert!(
        statuses.iter().all(|it| Some(it) == statuses.last()),
        "{statuses:#?}"
    );
    statuses.len()
}

#[test]
#[ignore = "needs git"]
fn killed_before_each_file() {
    assert!(survives(false, |_, step, reader| kill_before(step, reader, &[])) > 20);
}

#[test]
#[ignore = "needs git"]
fn killed_after_each_program_that_it_starts() {
    let path = env::var("PATH").unwrap();
    let points = survives(true, |world, point, reader| {
        // Only the commands that change the repository count, and grading.
        let calls = world.at("calls").0;
        let count = format!(
            "case \"$*\" in *fetch*|*update-index*|*commit-tree*|*update-ref*|*'run --all'*) echo >> {calls:?} ;; *) exit $code ;; esac\n\
             [ $(wc -l < {calls:?}) -gt {point} ] && kill -9 $PPID\nexit $code"
        );

        world.at("").write("calls", "");
        world.script("true", &format!("code=0\n{count}"));
        let bin = world.script(
            "git",
            &format!("PATH='{path}' git \"$@\"; code=$?\n{count}"),
        );
        let path = format!("{}:{path}", bin.display());
        told(reader.updater(&[]).env("PATH", path)).0 == -1
    });
    assert!(points > 6, "{points}");
}

#[test]
#[ignore = "needs git"]
fn cargo_checker_finishes_an_update_even_if_the_checker_does_not_compile() {
    let world = World::new();
    let reader = world.clone("reader");
    world.release();
    assert!(kill_before(2, &reader, &["--from", "origin"]));
    let cargo = |arguments: &[&str]| told(&mut reader.command(env!("CARGO"), arguments));
    assert_has(&cargo(&["build", "-p", "checker"]).1, "could not compile");
    assert_has(
        &cargo(&["checker", "list"]).1,
        "Run `cargo checker update` to finish",
    );
    assert_has(
        &told(&mut reader.command(CHECKER, &["doctor"])).1,
        "was interrupted",
    );
    // The plan took these for untouched.
    reader.write(&code("idle"), &answer("42"));
    reader.write("README.md", "Mine.\n");

    let (exit, text) = cargo(&["checker", "update"]);
    assert_has(&text, "Graded 1 exercise: 1 passed.");
    assert_eq!(exit, 0, "{text}");
    assert_eq!(
        reader.read(".faultline/backups/update-1/README.md"),
        "Mine.\n"
    );
    let work = [code("idle"), "Cargo.lock".into()].map(|it| (it.clone(), reader.read(&it)));
    assert_eq!(work[0].1, answer("42"));
    reader.assert_is(&world.course, &work.into());
}
