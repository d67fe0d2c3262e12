//! The reader's commands in a project, whose milestones grade one program.

use testkit::Course;

const FIRST: &str = "exercises/basics/doubling";
const LATER: &str = "exercises/beyond/tripling";
const CODE: &str = "exercises/basics/doubling/src/lib.rs";
const MODULE: &str = "exercises/basics/doubling/src/math.rs";
const PROGRESS: &str = ".faultline/progress.toml";

/// On the reader's route, `doubling` and `tripling` are milestones. The program passes only the first.
fn project() -> Course {
    let course = Course::with_lessons();
    for folder in [FIRST, LATER] {
        let manifest = format!("{folder}/exercise.toml");
        let table = "\n[milestone]\nproject = \"doubling\"\n";
        course
            .write(&manifest, course.read(&manifest) + table)
            .write(
                &format!("{folder}/contract.md"),
                "- Every number comes back multiplied.\n",
            )
            .write(&format!("{folder}/live.rs"), "");
    }

    let library = "[lib]\npath = \"../../basics/doubling/src/lib.rs\"";
    course
        .remove(&format!("{LATER}/src"))
        .replace(
            &format!("{LATER}/exercise.toml"),
            "page =",
            "continues = \"doubling\"\npage =",
        )
        .replace(&format!("{LATER}/Cargo.toml"), "[lib]", library)
        .write(CODE, "pub mod api;\nmod math;\npub use math::multiply;\n")
        .write(
            MODULE,
            "pub fn multiply(number: u64) -> u64 { number.wrapping_mul(2) }\n",
        )
        .write(PROGRESS, "format = 1\nroute = \"short\"\n");
    course
}

#[track_caller]
fn assert_says(course: &Course, command: &[&str], wanted: &[&str], unwanted: &[&str]) {
    let told = course.run(command).replace('\\', "/");
    for text in wanted {
        assert!(told.contains(text), "no {text:?} in:\n{told}");
    }
    for text in unwanted {
        assert!(!told.contains(text), "{text:?} in:\n{told}");
    }
}

#[test]
fn continue_changes_nothing_and_reset_backs_up_the_whole_program() {
    let course = project();
    let before = [CODE, MODULE].map(|it| course.read(it));
    for id in ["doubling", "tripling"] {
        assert_says(
            &course,
            &["continue", id, "--yes"],
            &["Nothing needs copying"],
            &[],
        );
    }

    assert_says(
        &course,
        &["reset", "tripling", "--yes"],
        &["whole program", "doubling, tripling"],
        &[],
    );
    let backup = |name| course.read(&format!(".faultline/backups/doubling-1/src/{name}"));
    assert_eq!(["lib.rs", "math.rs"].map(backup), before);
    assert!(course.read(CODE).contains("todo!"));
    assert!(!course.path(LATER).join("src").exists());
}

#[test]
fn the_path_of_the_program_means_the_current_milestone() {
    let course = project();
    course.write(PROGRESS, "format = 1\ncurrent = \"tripling\"\n");
    for name in [FIRST, CODE, MODULE] {
        let wanted = ["tripling/src/lib.rs", "tripling/right/", "src/math.rs"];
        assert_says(
            &course,
            &["solution", name, "--reveal", "--diff"],
            &wanted,
            &[],
        );
    }
    for name in ["doubling", &format!("{FIRST}/contract.md")] {
        assert_says(&course, &["hint", name], &["hint doubling"], &[]);
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow: builds a course"]
fn a_copy_of_a_built_course_grades_its_own_program() {
    let passes = |course: &Course| {
        course
            .command(&["run", "tripling"])
            .output()
            .unwrap()
            .status
            .success()
    };
    let (original, copy) = (project(), project());
    assert!(!passes(&original));

    let mut copying = std::process::Command::new("cp");
    copying.arg("-Rp").args([original.path("."), copy.path("")]);
    assert!(copying.status().unwrap().success());
    copy.replace(MODULE, "(2)", "(3)");
    assert!(passes(&copy));
}

#[test]
fn a_route_lists_its_lessons_and_their_sum() {
    let wanted = [
        "lesson      Summary",
        "5 min of lessons + 30 min of exercises",
        " 35 min\n",
    ];
    assert_says(&project(), &["list"], &wanted, &["started"]);
}

#[test]
#[ignore = "slow: builds a course"]
fn progress_follows_the_program_from_one_milestone_to_the_next() {
    let course = project();
    // First without any progress, and then with the first milestone's.
    for _ in 0..2 {
        assert_says(
            &course,
            &["run", "--all"],
            &["Graded 1 exercise: 1 passed"],
            &[],
        );
    }
    for _ in 0..2 {
        assert_says(
            &course,
            &["run", "tripling"],
            &["Goal", "contract.md"],
            &["checker continue"],
        );
    }

    course.replace(MODULE, "(2)", "(3)");
    assert_says(
        &course,
        &["run"],
        &["live tripling", "finished the route"],
        &["Goal"],
    );
    assert_says(
        &course,
        &["list"],
        &["✓ passed once", "2 of 2 passed"],
        &["run --all"],
    );

    course.run(&["run", "doubling"]);
    course.write(&format!("{LATER}/contract.md"), "- More.\n");
    assert_says(
        &course,
        &["list"],
        &["it fails now", "contract has changed"],
        &[],
    );
}

#[test]
#[ignore = "slow: builds a course"]
fn a_later_milestone_gets_added_crates_and_shows_clean_paths() {
    let course = project();
    let dependency = "[dependencies]\nmine = { path = \"mine\" }\n\n[lib]";
    course
        .replace(&format!("{FIRST}/Cargo.toml"), "[lib]", dependency)
        .write(
            &format!("{FIRST}/mine/Cargo.toml"),
            "[package]\nname = \"mine\"\nedition = \"2024\"\n",
        )
        .write(
            &format!("{FIRST}/mine/src/lib.rs"),
            "pub const FACTOR: u64 = 3;",
        )
        .replace(MODULE, "(2) }", "(mine::FACTOR) }\nfn unused() {}");
    assert_says(
        &course,
        &["run", "tripling"],
        &["9/9 points", "never used", MODULE],
        &["../"],
    );

    course.replace(MODULE, "FACTOR", "TYPO");
    assert_says(&course, &["run"], &["does not compile", MODULE], &["../"]);
}

#[test]
#[cfg(unix)]
#[ignore = "needs tmux"]
fn watch_mode_follows_the_program() {
    let course = project();
    let tmux = testkit::Tmux::small(&course.path(""), &[]);
    tmux.shows(&[], &["cargo checker live doubling"]);
    tmux.shows(&["n"], &["Goal", "tripling/contract.md", "0/9 points"]);

    course.replace(MODULE, "(2)", "(3)");
    tmux.shows(&[], &["cargo checker live tripling"]);

    course.replace(CODE, "pub use math::multiply;", "");
    let screen = tmux.shows(&[], &["Add `pub use math::multiply;` to lib.rs."]);
    assert!(!screen.contains("You saved"), "{screen}");
}
