//! The code keeps the limits and defaults that `limits.txt` lists.
//!
//! Most of them are private, and some take gigabytes or minutes to reach, so these tests read them from the sources.

mod code;
mod table;
mod value;

use std::fs;
use std::sync::LazyLock;

use code::Definition;
use releases::{RELEASES, root, unpack};
use table::{TABLE, rows, unclaimed};

const LAST_RELEASE: &str = RELEASES[RELEASES.len() - 1];

static TODAY: LazyLock<Vec<Definition>> = LazyLock::new(|| code::in_project(&root()));
static RELEASED: LazyLock<Vec<Definition>> = LazyLock::new(|| {
    let project = tempfile::tempdir().unwrap();
    unpack(LAST_RELEASE, &code::FOLDERS, project.path());
    code::in_project(project.path())
});

fn table() -> String {
    fs::read_to_string(root().join(TABLE)).unwrap()
}

/// One paragraph for each row that today's code does not keep.
fn broken_rows(table: &str, today: &[Definition], released: &[Definition]) -> String {
    let rows = rows(table);
    let unclaimed = unclaimed(&rows, today, released);

    let mut failures = String::new();
    for row in &rows {
        let advice = match row.find(today, &unclaimed) {
            Ok(definition) if row.allows(&definition.value) => continue,
            Ok(definition) => {
                format!("{definition}.\n  Users rely on the row's value. Restore it.")
            }
            Err(advice) => advice,
        };
        failures += &format!("\n{}\n  {advice}\n", row.heading);
    }
    failures
}

#[test]
fn no_limit_is_lower_and_no_default_has_changed() {
    let failures = broken_rows(&table(), &TODAY, &RELEASED);
    assert!(failures.is_empty(), "{failures}");
}

/// This notices a row that was edited along with the code, and a limit that a new release has raised.
#[test]
fn the_table_has_the_values_of_the_last_release() {
    let table = table();
    let rows = rows(&table);
    let unclaimed = unclaimed(&rows, &RELEASED, &TODAY);

    let (mut found, mut failures) = (0, String::new());
    for row in &rows {
        // A row that the release lacks is about a newer limit.
        let Ok(definition) = row.find(&RELEASED, &unclaimed) else {
            continue;
        };
        found += 1;
        if definition.value != row.value {
            failures += &format!(
                "\n{}\n  In {LAST_RELEASE}, {definition}.\n  Put that value into the row.\n",
                row.heading
            );
        }
    }
    assert!(found > rows.len() / 2);
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn a_number_may_move_or_be_renamed_but_must_follow_its_rule() {
    let table = "size | at least 4 KiB | a.rs LIMIT\nwait | exactly 2 s | a.rs wait";
    let constant = |name: &str, value: &str| format!("const {name}: u64 = {value};\n");
    let (limit, wait) = (constant("LIMIT", "4 << 10"), "wait: secs(2),\n");
    let version = |a: &str, b: &str| {
        let files = [("a.rs", a), ("b.rs", b), ("unrelated.rs", &limit)];
        let definitions = files.map(|(file, source)| code::in_file(file, source));
        Vec::from_iter(definitions.into_iter().flatten())
    };
    let released = version(&(limit.clone() + wait), "");
    let passes = |a: &str, b: &str| broken_rows(table, &version(a, b), &released).is_empty();

    assert!(passes(&(constant("LIMIT", "4_097") + wait), ""), "raised");
    assert!(passes(&(constant("SIZE", "4_096") + wait), ""), "renamed");
    assert!(passes(wait, &limit), "moved");

    assert!(!passes(&(constant("LIMIT", "4_095") + wait), ""), "lowered");
    assert!(!passes(&(limit.clone() + "wait: secs(3),"), ""), "changed");
    assert!(!passes(wait, &constant("LIMIT", "1")), "moved and lowered");
    assert!(!passes(wait, &constant("LIMIT", "9_999")), "maybe another");
    assert!(!passes(wait, &limit.repeat(2)), "ambiguous");
}
