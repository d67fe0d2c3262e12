//! Work is either graded or held, and one file takes all corrections.

use std::fs;

use super::*;

const ROSTER: &str = "--roster @roster.csv";
const KIOSK_STOPS: &str = "the_kiosk_stops_asking";

/// An office with these students' `lib.rs`, and a roster of them.
fn class(students: &[(&str, String)]) -> Office {
    let office = Office::new();
    let mut roster = "username\n".to_owned();
    for (student, code) in students {
        office.write(&format!("class/{student}/src/lib.rs"), code);
        roster += &format!("{student}\n");
    }
    office.write("roster.csv", roster);
    office
}

/// The name of the scenario that [`part`] fails.
fn failed_scenario() -> String {
    let course = course::read(&grading::root()).unwrap();
    let scenarios = course::select(&course, "ask-again")
        .unwrap()
        .scenarios
        .iter();
    let mut names = scenarios.map(|scenario| scenario.test.clone());
    names.find(|name| name.starts_with(KIOSK_STOPS)).unwrap()
}

#[test]
fn code_that_may_pass_at_home_is_held_and_code_that_compiles_nowhere_gets_zero() {
    let with = |code: &str| format!("{}\n{code}\n", full());
    let held = [
        ("assembly", "std::arch::global_asm!(\"\");"),
        ("contract", "pub use api::Added;"),
        ("crate", "use itertools::Itertools;"),
        (
            "environment",
            "pub const HOME: &str = env!(\"CARGO_MANIFEST_DIR\");",
        ),
        (
            "feature",
            "#[derive(serde::Serialize)] pub struct Shared(std::rc::Rc<u8>);",
        ),
        (
            "manifest",
            "#[cfg(not(feature = \"mine\"))] compile_error!(\"\");",
        ),
        ("windows", "pub use std::os::windows::fs::FileExt;"),
    ];
    let wrong = [
        ("import", "pub fn size() -> usize { mem::size_of::<u8>() }"),
        ("types", "pub fn one() -> u8 {}"),
    ];
    let students = held
        .iter()
        .chain(&wrong)
        .map(|(student, code)| (*student, with(code)));
    let office = class(&Vec::from_iter(students));
    office.write("class/contract/src/api.rs", "pub struct Added;");
    office.write(
        "class/manifest/Cargo.toml",
        "[features]\ndefault = [\"mine\"]\nmine = []\n",
    );

    let said = office.ask(&format!("@class {ROSTER}"), 5);
    let mut expected = vec![""; held.len()];
    expected.extend(["0", "0"]);
    assert_eq!(office.imported("ask-again"), expected, "{said}");
    assert_eq!(office.table("grades/decisions.csv").len(), 1 + held.len());
    assert_says(&office.read("grades/gradescope/crate.json"), "not graded");
    assert_says(
        &office.read("grades/feedback/ask-again/assembly.html"),
        "This is not a zero",
    );

    office.edit("hold", |_| Some("no".to_owned()));
    office.answer("assembly", "points", "3");
    office.update(0);
    assert_eq!(office.imported("ask-again")[..2], ["3", "0"]);
}

#[test]
fn an_empty_resubmission_replaces_no_result() {
    let office = class(&[("ada", full())]);
    office.ask(&format!("@class/ada {ROSTER}"), 0);
    office.write("late/ada/lib.rs", "");
    assert_says(&office.ask("@late/ada", 5), "`lib.rs` has no program in it");
    assert_eq!(office.imported("ask-again"), [""]);

    office.answer("ada", "hold", "no");
    office.update(0);
    assert_eq!(office.imported("ask-again"), ["3"]);
}

#[test]
fn a_file_is_chosen_without_the_download_and_the_choice_can_be_changed() {
    let office = Office::new();
    office.write("1/quillada_1001_50001_a.rs", full());
    office.write("1/quillada_1001_50002_b.rs", part());
    assert_says(&office.ask("@1", 5), "enter the `file` to grade");
    fs::remove_dir_all(office.path("1")).unwrap();

    for (file, code, grade) in [
        ("c.rs", 5, ""),
        ("`a.rs`", 0, "3"),
        ("b.rs", 0, "2"),
        ("", 5, ""),
    ] {
        office.answer("quillada", "file", file);
        office.update(code);
        assert_eq!(
            office.grades(),
            [format!("quillada_1001,{grade}")],
            "{file}"
        );
        assert_eq!(office.table("grades/decisions.csv").len(), 2, "{file}");
    }
}

#[test]
fn points_for_a_held_upload_lapse_when_the_student_hands_in_again() {
    let office = class(&[("ada", String::new())]);
    office.ask("@class/ada", 5);
    office.answer("ada", "points", "0");
    office.update(0);
    assert_eq!(office.grades(), ["ada,0"]);

    office.write("late/ada/lib.rs", full());
    office.ask("@late/ada", 0);
    assert_eq!(office.grades(), ["ada,3"]);
}

#[test]
fn a_question_goes_away_when_new_work_settles_it() {
    let office = class(&[("ada", String::new())]);
    office.ask("@class/ada", 5);
    office.write("late/ada/lib.rs", broken(""));
    office.ask("@late/ada", 0);
    assert_eq!(office.table("grades/decisions.csv").len(), 1);
}

#[test]
fn a_grade_can_be_held_back_even_if_it_has_an_override() {
    let office = class(&[("ada", broken("a")), ("bo", broken("b"))]);
    office.ask(&format!("@class {ROSTER}"), 0);
    office.ask("decide ada --points 1 --reason appeal", 0);
    office.ask("decide ada --hold yes --reason a~secret", 0);
    office.update(5);
    assert_eq!(office.imported("ask-again"), ["", "0"]);
    assert!(
        !office
            .read("grades/feedback/ask-again/ada.html")
            .contains("secret")
    );

    office.ask("decide ada --hold no", 0);
    assert_eq!(office.imported("ask-again"), ["1", "0"]);
}

#[test]
fn a_dropped_scenario_counts_for_nobody_until_its_row_is_deleted() {
    let office = class(&[
        ("ada", full()),
        ("bo", part()),
        ("cy", broken("")),
        ("di", broken("d")),
    ]);
    office.ask(&format!("@class {ROSTER} --out-of 100"), 0);
    office.ask("decide di --points 2 --reason appeal", 0);
    assert_says(&office.ask("decide --drop nothing", 2), KIOSK_STOPS);

    office.ask(&format!("decide --drop {}", failed_scenario()), 0);
    office.update(0);
    assert_eq!(office.imported("ask-again"), ["100", "100", "0", "66.67"]);
    assert_eq!(office.grades(), ["ada,2", "bo,2", "cy,0", "di,1.33"]);
    assert_says(&office.read("grades/grades.csv"), "(possible)\",2,2");

    // New points are out of the total that the reports show.
    office.ask("decide cy --points 1 --reason oral", 0);
    office.delete_decisions(KIOSK_STOPS);
    office.update(0);
    assert_eq!(
        office.imported("ask-again"),
        ["100", "66.67", "50", "66.67"]
    );
}

#[test]
fn an_override_keeps_its_share_when_the_total_changes() {
    let office = class(&[("ada", broken("a")), ("bo", broken("b"))]);
    office.ask(&format!("@class {ROSTER} --out-of 100"), 0);

    // Ada's points were given when the exercise had 7. Bo's are typed by hand.
    let rows =
        "student,exercise,points,out-of,reason\nada,ask-again,7,7,appeal\nbo,ask-again,1.5,,oral\n";
    office.write("grades/decisions.csv", rows);
    office.update(0);
    assert_eq!(office.imported("ask-again"), ["100", "50"]);
    assert_says(
        &office.read("grades/decisions.csv"),
        "bo,ask-again,1.5,3,oral",
    );
}

#[test]
fn a_reason_of_several_lines_does_not_lock_the_gradebook() {
    let office = class(&[("ada", broken(""))]);
    office.ask("@class/ada", 0);
    office.ask(
        "decide ada --points 2 --reason Granted.\nSee~the~email,~\"please.",
        0,
    );
    office.update(0);

    // Version 0.1.7 and spreadsheets write the line break itself.
    let rows = "student,exercise,points,due,count,group,reason\nada,ask-again,1,,,,\"Granted.\r\nSee the email.\"\n";
    office.write("grades/decisions.csv", rows);
    office.update(0);
    assert_eq!(office.grades(), ["ada,1"]);
}
