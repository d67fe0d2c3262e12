//! Decisions about whose work is whose, and the owners tables that earlier releases had for that.

use std::fs;

use super::*;

#[test]
fn an_unknown_layout_is_held_until_its_parts_have_owners() {
    let nested = ["Lab/in/a/lib.rs", "Lab/in/b/c/lib.rs", "Lab/list.pdf"];
    for (paths, places) in [
        (
            ["lib.rs", "lib(1).rs", "notes.txt"],
            ["class/lib.rs", "class/lib(1).rs"],
        ),
        (nested, ["class/Lab/in/a", "class/Lab/in/b"]),
    ] {
        let office = Office::new();
        for (path, text) in paths.iter().zip([full(), part(), String::new()]) {
            office.write(&format!("class/{path}"), text);
        }
        let said = office.ask("@class", 5);
        assert_says(&said, "may be two students' work");
        assert_says(&said, "with a `path` such as `class/");
        assert_eq!(office.grades(), ["class,"]);

        office.write(
            "grades/decisions.csv",
            format!(
                "student,exercise,path,owner\n,ask-again,{},ada\n",
                places[0]
            ),
        );
        assert_says(
            &office.update(5),
            &format!("nothing says whose `{}` is", places[1]),
        );
        office.answer(places[1], "owner", "bo; cy");
        office.update(0);
        assert_eq!(office.grades(), ["ada,3", "bo,2", "cy,2"]);

        office.ask("@class", 0);
        assert_eq!(office.grades(), ["ada,3", "bo,2", "cy,2"]);
        let audit = "audit @class --grades @grades --exercise ask-again";
        assert_says(&office.grade(audit, 0), "3 with the same result");

        fs::remove_file(office.path("grades/decisions.csv")).unwrap();
        office.update(5);
        assert_eq!(office.grades(), ["class,"]);
    }
}

#[test]
fn a_new_owner_gets_the_result_and_the_old_one_gets_back_what_it_had_replaced() {
    let office = Office::new();
    office.write("mon/lee/lib.rs", part());
    office.write("tue/lee/lib.rs", full());
    office.ask("@mon/lee", 0);
    office.ask("@tue/lee", 0);
    assert_eq!(office.grades(), ["lee,3"]);
    fs::remove_dir_all(office.path("tue")).unwrap();

    assert_says(
        &office.ask("decide lee --owner lee2", 0),
        "a decision changes what counts",
    );
    assert_eq!(office.grades(), ["lee,"]);
    assert_says(&office.update(0), "Withdrawn: lee, ask-again: 3 points");
    assert_eq!(office.grades(), ["lee,2", "lee2,3"]);

    // Other work at the same path is not what the decision was about.
    office.ask("@mon/lee", 0);
    assert_eq!(office.grades(), ["lee,2", "lee2,3"]);

    office.edit("owner", |_| Some("-".to_owned()));
    office.update(0);
    assert_eq!(office.grades(), ["lee,2"]);
    assert_eq!(
        fs::read_dir(office.path("grades/feedback/ask-again"))
            .unwrap()
            .count(),
        1
    );
}

#[test]
fn an_owners_table_moves_into_the_decisions() {
    let office = Office::new();
    office.write("class/ada/lib.rs", full());
    office.write("class/bo/lib.rs", part());
    let command = "@class/ada @class/bo --owners @owners.csv";
    assert_says(&office.ask(command, 2), "Leave out `--owners`");
    office.write("owners.csv", "name,email\nAda,ada@example.edu\n");
    assert_says(
        &office.ask(command, 2),
        "no row has the headers `path` and `student`",
    );

    office.write(
        "owners.csv",
        "Note;Student;Path\nby mail;aquill;ada\n;bo;bo\n",
    );
    assert_says(&office.ask(command, 0), "you no longer need `--owners`");
    office.ask(command, 0);
    assert_eq!(office.table("grades/decisions.csv").len(), 2);

    office.ask("@class/ada @class/bo", 0);
    assert_eq!(office.grades(), ["aquill,3", "bo,2"]);
}

#[test]
fn the_owners_that_a_gradebook_remembers_move_into_the_decisions() {
    let office = Office::new();
    office.write("laptop/lib.rs", broken(""));
    // As version 0.1.7 hashed a folder without a sender.
    let contents = sandbox::text::digest(format!("lib.rs\0{}\0", broken("")).as_bytes());
    let row = serde_json::json!({
        "path": "laptop",
        "digest": sandbox::text::digest(contents.as_bytes()),
        "students": ["bo", "cy"],
        "attempt": null,
        "time": "2026-10-02 12:00:00",
    });
    office.write(
        "grades/owners.json",
        format!(r#"{{"format": 1, "rows": [{row}]}}"#),
    );

    assert_says(&office.ask("@laptop --due 2026-10-01", 0), "Late: bo; cy");
    assert_eq!(office.grades(), ["bo,0", "cy,0"]);
    assert!(!office.path("grades/owners.json").exists());
    office.ask("@laptop", 0);
    assert_eq!(office.grades(), ["bo,0", "cy,0"]);
}

#[test]
fn a_row_of_a_table_does_not_apply_to_other_work_at_its_path() {
    let office = Office::new();
    office.write("submission.zip", zipped(&[(FILE, broken("tom"))]));
    office.write(
        "owners.csv",
        "path,student,checksum\nsubmission.zip,eva,x12345678\n",
    );
    assert_says(
        &office.ask("@submission.zip --owners @owners.csv", 0),
        "is other work now",
    );
    assert_eq!(office.grades(), ["submission,0"]);
}

#[test]
fn a_table_from_before_the_roster_does_not_join_namesakes() {
    let office = Office::new();
    office.write("1/Li Wei_2001_assignsubmission_file/lib.rs", broken("1"));
    office.write("1.csv", worksheet(&["2001,Li Wei,lwei@example.edu,"]));
    office.write("2/Li Wei_2102_assignsubmission_file/lib.rs", broken("2"));
    office.write("2.csv", worksheet(&["2102,Li Wei,lwei2@example.edu,"]));
    office.ask("@1 --roster @1.csv", 0);
    let week = "@2 --exercise or-set --out @grades --owners @owners.csv";
    office.write(
        "owners.csv",
        "path,student,match\nLi Wei_2102_assignsubmission_file,Li Wei,name alone: Li Wei\n",
    );
    office.grade(&format!("{week} --roster @2.csv"), 0);
    assert_eq!(office.grades(), ["Li Wei,0,", "Li Wei (2102),,0"]);
}

#[test]
fn a_table_is_read_however_a_spreadsheet_saved_it_or_the_cause_is_named() {
    let office = Office::new();
    let attempt = "Lab_znunez_attempt_2026-10-01-12-00-30_lib.rs";
    for path in [
        "0012/lib.rs",
        "1001/lib.rs",
        "Zoë/lib.rs",
        "=cy/lib.rs",
        attempt,
    ] {
        office.write(&format!("class/{path}"), full());
    }
    office.write(
        "roster.csv",
        "name,sid\nAda Quill,0012\nBo Marsh,1001\nDi Vance,0077\n",
    );
    let run = |code| {
        office.ask(
            "@class --roster @roster.csv --due 2026-10-01~12:00:15 --dry-run --owners @owners.csv",
            code,
        )
    };
    office.write(
        "owners.csv",
        format!(
            "path,student,time\n0012,0012,\n1001,1001,\n'=cy,'=cy,\nZoë,0077,\n\
             {attempt},znunez,2026-10-01 12:00:30\n"
        ),
    );
    let (text, expected) = (office.read("owners.csv"), run(5));
    assert_says(
        &expected,
        "Di Vance ask-again: lib.rs on the roster: Di Vance",
    );
    assert_says(&expected, "attempt 2026-10-01 12:00:30, late");
    let rows = office.table("owners.csv");
    let joined = |separator: &str| {
        rows.iter()
            .map(|row| row.join(separator) + "\r\n")
            .collect::<String>()
    };
    let time = "2026-10-01 12:00:30";
    let utf16 = format!("\u{feff}{}", joined("\t"))
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let texts = [
        format!("sep=;\n{}", joined(";")),
        text.replace("0012", "12").replace("0077", "77"),
        text.replace("1001", "1001.0").replace("0077", "77.0"),
        text.replace('ë', "e\u{308}"),
        text.replace(time, "10/1/2026 12:00"),
        text.replace(time, "01.10.2026 12:00"),
    ];
    let latin = joined(";").chars().map(|letter| letter as u8).collect();
    for bytes in texts
        .map(String::into_bytes)
        .into_iter()
        .chain([utf16, latin])
    {
        office.write("owners.csv", &bytes);
        assert_eq!(run(5), expected, "{}", String::from_utf8_lossy(&bytes));
    }
    for (before, after, cause) in [
        ("0077", "7.7E+01", "a spreadsheet has rounded"),
        ("Zoë,", "Zo?,", "an encoding error"),
        ("Zoë,", "ZoÃ«,", "an encoding error"),
        (time, "10/2/2026 12:00", "could be day-first or month-first"),
        ("0077", "Vance, Di, Dr.", "more cells than the header"),
    ] {
        office.write("owners.csv", text.replace(before, after));
        let said = run(2);
        assert!(
            said.contains("cannot use row ") && said.contains(cause),
            "{said}"
        );
    }
}

#[test]
fn a_student_with_a_changed_address_can_get_their_row_back() {
    let office = Office::new();
    for (week, address) in [(1, "tom@example.edu"), (2, "roy@example.edu")] {
        office.write(
            &format!("{week}/Tom Roy_{week}_assignsubmission_file/lib.rs"),
            broken(""),
        );
        office.write(
            &format!("{week}.csv"),
            worksheet(&[format!("{week},Tom Roy,{address},")]),
        );
    }
    office.ask("@1 --roster @1.csv", 0);
    office.grade("@2 --roster @2.csv --exercise or-set --out @grades", 0);
    office.grade(
        "decide roy@example.edu --owner Tom~Roy --exercise or-set --out @grades",
        0,
    );
    office.update(0);
    assert_eq!(office.grades(), ["Tom Roy,0,0"]);
    assert_eq!(office.imported("Grade"), ["0"]);
}

#[test]
fn a_student_who_is_called_like_a_backup_does_not_hide_the_class() {
    let office = Office::new();
    for (student, work) in [("elund", "same"), ("old", "other"), ("troy", "same")] {
        office.write(&format!("class/{student}/lib.rs"), broken(work));
    }
    assert_says(
        &office.ask("@class --dry-run", 5),
        "may be two students' work",
    );
}
