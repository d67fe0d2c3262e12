//! The pages that students get back.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::read_to_string;

use super::*;

/// The pages in the archive for the platform, by their paths.
fn uploads(office: &Office) -> BTreeMap<String, String> {
    let file = File::open(office.path("grades/feedback/ask-again.zip")).unwrap();
    let mut archive = zip::ZipArchive::new(file).unwrap();
    let page = |index| {
        let file = archive.by_index(index).ok()?;
        Some((
            file.name().unwrap().into_owned(),
            read_to_string(file).unwrap(),
        ))
    };
    (0..).map_while(page).collect()
}

#[test]
fn a_page_has_the_students_story_and_nothing_of_anyone_else() {
    let office = Office::new();
    office.write("1/marshbo_1002_50002_lib.rs", part());
    office.write(
        "1/quillada_1001_50001_<img src=x>.rs",
        broken("</pre><script>alert(1)</script>"),
    );
    office.ask("@1", 0);
    office.ask(
        "decide marshbo_1002 --points 1 --reason copied~from~quillada",
        0,
    );
    let pages = uploads(&office);
    let (bo, ada) = (
        &pages["marshbo_1002_50002_feedback.html"],
        &pages["quillada_1001_50001_feedback.html"],
    );
    assert_eq!(
        *bo,
        office.read("grades/feedback/ask-again/marshbo_1002.html")
    );
    assert_says(
        bo,
        "1 of 3 points</strong>, set by your instructor. The checker gave 2.",
    );
    assert_says(bo, "Promise");
    assert_says(ada, "&lt;/pre&gt;&lt;script&gt;");
    let secret = office.read("secret");
    let seeds = class::seal::Secret::read(&office.path("secret"))
        .unwrap()
        .seeds("ask-again", "marshbo_1002");
    for (page, other) in [(bo, "quill"), (ada, "marsh")] {
        for hidden in [other, secret.trim(), &seeds, "<script", "<img"] {
            assert!(!page.contains(hidden), "{hidden}: {page}");
        }
    }
}

#[test]
fn pages_are_named_for_each_platforms_upload() {
    let brightspace = "101-5001 - Ada Quill - Oct 1, 2026 902 AM";
    for (file, page) in [
        (
            "LATE_anon_Ab3xZ_50006_lib.rs",
            "LATE_anon_Ab3xZ_50006_feedback.html",
        ),
        (
            "Zoë Núñez_7_assignsubmission_file/lib.rs",
            "Zoë Núñez_7_assignsubmission_file/feedback.html",
        ),
        (
            "Li Wei_7_assignsubmission_file_lib.rs",
            "Li Wei_7_assignsubmission_file_/feedback.html",
        ),
        (
            &format!("{brightspace}/lib.rs"),
            &format!("{brightspace}/feedback.html"),
        ),
        (
            &format!("{brightspace} - lib.rs"),
            &format!("{brightspace} - feedback.html"),
        ),
        (
            "Abgaben/Team 3/Quill_Ada_aquill_101/lib.rs",
            "multi_feedback/Quill_Ada_aquill_101/feedback.html",
        ),
    ] {
        let office = Office::new();
        office.write("1.zip", zipped(&[(file, broken(""))]));
        office.ask("@1.zip", 0);
        assert!(uploads(&office).keys().eq([page]), "{file}");
    }
}

#[test]
fn a_page_for_a_group_has_no_members_name_or_override() {
    let office = Office::new();
    office.write("1/A_12_assignsubmission_file/lib.rs", broken(""));
    office.write(
        "1.csv",
        worksheet(&[
            "11,Ada Quill,a@example.edu,A",
            "12,Al Wren,al@example.edu,B",
            "13,Bo Marsh,b@example.edu,A",
        ]),
    );
    office.ask("@1 --roster @1.csv", 0);
    assert_eq!(office.imported("Grade"), ["0", "", "0"]);
    office.ask("@1", 5);
    assert_eq!(office.lines().len(), 3);
    office.ask("@1 --roster @1.csv", 0);
    office.ask("decide a@example.edu --points 1 --reason why", 0);
    let page = &uploads(&office)["A_12_assignsubmission_file/feedback.html"];
    assert_says(page, "0 of 3 points");
    assert!(
        !page.contains("Ada") && !page.contains("Bo Marsh"),
        "{page}"
    );
}

#[test]
fn a_page_has_a_table_without_prints_and_its_audit_ignores_the_order_of_a_hash_set() {
    let office = Office::new();
    let code = crate::grading::solved("request-reply")
        .replace(
            "if number < *last",
            "if { println!(\"my print\"); self.seen.extend(0..20); false }",
        )
        .replace(
            "struct Server {",
            "struct Server { seen: std::collections::HashSet<u8>,",
        );
    office.write("1/ada/lib.rs", code);
    office.grade("@1/ada --exercise request-reply --out @grades", 0);

    let page = office.read("grades/feedback/request-reply/ada.html");
    for words in ["seen gains", "Times are in ms", "Hint"] {
        assert_says(&page, words);
    }
    assert!(!page.contains("my print"), "{page}");
    office.grade("audit @1/ada --exercise request-reply --grades @grades", 0);
}
