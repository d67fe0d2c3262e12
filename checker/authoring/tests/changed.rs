//! `verify --changed` selects the exercises that a change can affect, and no others.

use authoring::variants::changed;
use testkit::Course;

fn affected(course: &Course, since: Option<&str>) -> String {
    let read = course::read(&course.path("")).unwrap();
    let exercises = changed(&read, since).unwrap();
    Vec::from_iter(exercises.iter().map(|it| it.id.as_str())).join(" ")
}

fn commit(course: &Course) {
    course.git(&["add", "."]);
    course.git(&["commit", "--quiet", "--allow-empty", "--message", "Change"]);
}

#[test]
fn a_file_affects_the_exercises_that_depend_on_it() {
    let course = Course::in_parts();
    course.git(&["init", "--quiet"]);
    let all = "doubling doubts tripling";
    let trace = "{{#trace doubts/small_numbers wrong=adds}}\n";
    for (file, text, expected) in [
        ("README.md", "", ""),
        ("checker/tests/new.rs", "", ""),
        ("book/src/glossary.md", "", ""),
        (
            "solutions/basics/doubts/wrong/é and more.patch",
            "",
            "doubts",
        ),
        (
            "exercises/basics/doubling/tests/more.rs",
            "",
            "doubling tripling",
        ),
        ("exercises/beyond/tripling/hunt.json", "", "tripling"),
        ("exercises/basics/quiz.toml", "", "doubling doubts"),
        ("book/src/basics/doubts.md", "", "doubts"),
        ("book/src/other.md", trace, "doubts"),
        ("book/traces/doubts/old.json", "", "doubts"),
        ("checker/simulator/src/lib.rs", "", all),
        (".cargo/config.toml", "", all),
        ("help/src/lib.rs", "", all),
    ] {
        commit(&course);
        course.write(file, text);
        assert_eq!(affected(&course, None), expected, "{file}");
    }
}

#[test]
fn changes_count_from_where_the_branch_began() {
    let course = Course::new();
    let mut told = vec![course.run(&["verify", "--changed"])];
    course.write(".gitignore", "/target\n");
    course.git(&["init", "--quiet", "--initial-branch", "main"]);
    commit(&course);
    told.push(course.run(&["verify", "--changed"]));
    told.push(course.run(&["verify", "--changed=mian"]));
    insta::assert_snapshot!("nothing-to-compare", told.join("\n"));

    course.git(&["branch", "--quiet", "--track", "work"]);
    course.write("solutions/beyond/tripling/right/new.rs", "");
    commit(&course);
    course.git(&["switch", "--quiet", "work"]);
    course.remove("solutions/basics/doubts/zero/nothing.rs");
    commit(&course);
    assert_eq!(affected(&course, None), "doubts");
    assert_eq!(affected(&course, Some("main")), "doubts");
    assert_eq!(affected(&course, Some("HEAD")), "");
}

#[test]
fn variables_can_say_where_the_repository_is() {
    let course = Course::new();
    course.write(".gitignore", "/target\n/elsewhere\n");
    course.git(&["init", "--quiet"]);
    commit(&course);
    let expected = course.run(&["verify", "--changed"]);

    std::fs::rename(course.path(".git"), course.path("elsewhere")).unwrap();
    let output = course
        .command(&["verify", "--changed"])
        .env("GIT_DIR", course.path("elsewhere"))
        .env("GIT_WORK_TREE", course.path(""))
        .output()
        .unwrap();
    assert_eq!(course.told(&output), expected);
}
