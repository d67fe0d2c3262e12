//! One program, handed in for several milestones.

use super::*;

const MILESTONES: [&str; 3] = ["database", "database-replicated", "database-sharded"];
const HOME: &str = "exercises/why-distribute/database";
const ROOT: &str = "pub mod api;\nmod node;\npub use node::Database;\n";

/// A program whose only module is this word.
fn program(main: &str, word: &str) -> Files {
    let module = Path::new(main).with_file_name("node.rs");
    files![main => ROOT, module.display() => word]
}

/// What `submit MILESTONE` packs.
fn packed(milestone: &str, word: &str) -> Files {
    let list = format!(r#"{{"format":1,"milestones":["{milestone}"]}}"#);
    let mut files = program(&format!("{HOME}/src/lib.rs"), word);
    files.extend(files![format!("{HOME}/milestones.json") => list]);
    files
}

/// The word of the program, with `?` if its milestone is only assumed.
fn word(found: &Found) -> String {
    assert_eq!(found.doubt, None);
    match &found.taken {
        _ if found.is_nothing() => "-".to_owned(),
        Taken::Work(work) if found.is_assumed() => format!("{}?", work.others["node.rs"]),
        Taken::Work(work) => work.others["node.rs"].clone(),
        other => format!("{other:?}"),
    }
}

fn words(files: &Files, finder: &Finder) -> Vec<String> {
    let found = found_at(written(files).path(), finder);
    found.iter().map(word).collect()
}

/// What counts for the only student in a folder.
fn taken(files: &Files, finder: &Finder) -> Vec<Found> {
    let folder = written(files);
    let paths = [folder.path().to_owned()];
    let class = Submissions::discover(&paths, finder, Reading::default()).unwrap();
    assert_eq!(class.submissions.len(), 1);
    class.submissions[0].take(finder)
}

#[test]
fn milestones_share_a_program_in_any_layout() {
    let (all, mixed) = (finder(&MILESTONES), finder(&[ID, MILESTONES[1]]));
    for main in [
        &format!("{HOME}/src/lib.rs"),
        "database/src/lib.rs",
        "My Database/lib.rs",
        "database.rs",
        "src/lib.rs",
        "lib.rs",
    ] {
        let files = program(main, "a");
        assert_eq!(words(&files, &all), ["a?", "a?", "a"], "{main}");
        assert_eq!(words(&files, &mixed), ["-", "a"], "{main}");
        for found in taken(&files, &all) {
            assert!(
                found.ignored.is_empty() && found.remarks.is_empty(),
                "{found:?}"
            );
        }
    }
}

#[test]
fn separate_folders_go_to_their_own_milestones() {
    let finder = finder(&MILESTONES);
    for [first, second] in [
        ["database", "Database_Replicated"],
        ["milestone-1", "Milestone 2"],
    ] {
        for main in ["lib.rs", &format!("{HOME}/src/lib.rs")] {
            let mut files = program(&format!("{first}/{main}"), "a");
            files.extend(program(&format!("{second}/{main}"), "b"));
            let found = Vec::from_iter(taken(&files, &finder).iter().map(word));
            assert_eq!(found, ["a", "b", "-"], "{second}/{main}");
        }
    }
}

#[test]
fn no_milestone_is_graded_unless_the_student_or_the_instructor_names_it() {
    let mut finder = finder(&MILESTONES);
    let named = packed(MILESTONES[1], "a");
    assert_eq!(words(&named, &finder), ["a?", "a", "a?"]);

    finder.assume_no_milestones();
    assert_eq!(words(&named, &finder), ["-", "a", "-"]);
    assert!(taken(&named, &finder)[1].ignored.is_empty());
    for unnamed in [program("database/lib.rs", "a"), packed("damaged\"", "a")] {
        let found = words(&unnamed, &finder);
        assert!(
            found.iter().all(|it| it.contains("`--exercise`")),
            "{found:?}"
        );
    }
}

#[test]
fn an_attempt_at_a_later_milestone_does_not_make_an_earlier_one_late() {
    let download = files![
        "quillada_1001_50001_submission.tar" => tarred(&packed(MILESTONES[0], "a")),
        "quillada_LATE_1001_50002_submission-1.tar" => tarred(&packed(MILESTONES[1], "b")),
    ];
    let found = taken(&download, &finder(&MILESTONES[..2]));
    assert_eq!((&*word(&found[0]), found[0].is_late()), ("a", false));
    assert_eq!((&*word(&found[1]), found[1].is_late()), ("b", true));
}

#[test]
fn the_instructor_can_overrule_the_student() {
    let finder = finder(&[MILESTONES[1]]);
    let files = packed(MILESTONES[0], "a");
    assert_eq!(words(&files, &finder), ["a?"]);
    let chosen = chosen_at(
        written(&files).path(),
        &finder,
        &format!("{HOME}/src/lib.rs"),
    );
    assert_eq!(word(&chosen), "a");
}

#[test]
fn an_old_archive_in_a_repository_is_not_a_rival_for_the_next_milestone() {
    let mut files = program(&format!("{HOME}/src/lib.rs"), "b");
    files.extend(files!["submission.zip" => zipped(&packed(MILESTONES[0], "a"))]);
    assert_eq!(words(&files, &finder(&[MILESTONES[1]])), ["b"]);
}

#[test]
fn a_project_and_an_exercise_do_not_take_each_others_files() {
    let both = finder(&[ID, MILESTONES[0]]);
    let module = files![
        FILE => solved(ID) + "mod database;\n",
        FILE.replace("lib.rs", "database.rs") => "struct Table;",
    ];
    assert!(taken(&module, &both)[1].is_nothing());

    let borrowed = files![format!("{HOME}/src/lib.rs") => solved(ID)];
    assert!(taken(&borrowed, &both)[0].is_nothing());

    let rewritten = files!["databases-101/lib.rs" => "pub mod api;\npub struct Server;"];
    assert!(matches!(found(&rewritten).taken, Taken::Work(_)));
}

#[test]
fn students_with_equal_main_files_are_told_apart_by_their_modules() {
    let folder = written(&[program("ada/lib.rs", "a"), program("bo/lib.rs", "b")].concat());
    let contents = Contents::at(folder.path(), "");
    assert!(shape::places(&contents, &finder(&MILESTONES), true).differ);
}

#[test]
fn submit_packs_the_program_once_and_only_the_contract_is_given() {
    let scratch = testkit::Course::new();
    let (first, later) = ("exercises/basics/doubling", "exercises/beyond/tripling");
    for folder in [first, later] {
        let manifest = format!("{folder}/exercise.toml");
        let text = scratch.read(&manifest) + "\n[milestone]\nproject = \"doubling\"\n";
        scratch.write(&manifest, text);
        scratch.write(&format!("{folder}/contract.md"), "");
    }
    scratch
        .replace(
            &format!("{later}/exercise.toml"),
            "page =",
            "continues = \"doubling\"\npage =",
        )
        .remove(&format!("{later}/src"))
        .write(&format!("{first}/src/lib.rs"), ROOT)
        .write(&format!("{first}/src/node.rs"), "a")
        .write(&format!("{first}/src/abandoned.rs"), "");
    let course = course::read(&scratch.path("")).unwrap();
    let milestones = ["doubling", "tripling"].map(|id| course::select(&course, id).unwrap());

    let given = sandbox::given::contract(&course, milestones[1]).unwrap();
    assert_eq!(Vec::from_iter(given.iter().map(|it| &it.0)), ["src/api.rs"]);

    let collect =
        |names: &[String]| checker::submission::Submission::collect(&course, names).unwrap();
    let unnamed = collect(&[]);
    assert_eq!((unnamed.exercises.len(), unnamed.files.len()), (1, 2));

    let named = Files::from_iter(collect(&["tripling".to_owned()]).files);
    let mut finder = Finder::new(&course, &milestones).unwrap();
    finder.assume_no_milestones();
    assert_eq!(words(&named, &finder), ["-", "a"]);
}
