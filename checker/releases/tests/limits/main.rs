//! The code keeps the limits and defaults that `limits.txt` lists.
//!
//! Most of them are private, and some take gigabytes or minutes to reach, so these tests read them from the sources.

mod code;
mod table;
mod value;

use std::fs;

use code::Definition;
use releases::{RELEASES, root, unpack};
use table::{TABLE, rows};

fn table() -> String {
    fs::read_to_string(root().join(TABLE)).unwrap()
}

/// One paragraph for each row that the code does not keep.
fn broken_rows(table: &str, code: &[Definition]) -> Vec<String> {
    let rows = rows(table);
    let mut failures = Vec::new();
    for row in &rows {
        let advice = match row.find(&rows, code) {
            Ok(definition) if row.allows(&definition.value) => continue,
            Ok(definition) => format!("{definition}.\n  Users rely on the row's value. Restore it."),
            Err(advice) => advice,
        };
        failures.push(format!("{}\n  {advice}\n", row.heading));
    }
    failures
}

#[test]
fn no_limit_is_lower_and_no_default_has_changed() {
    let failures = broken_rows(&table(), &code::in_project(&root()));
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// This notices a row that was edited along with the code, and a limit that a new release has raised.
#[test]
fn the_table_has_the_values_of_the_last_release() {
    let release = RELEASES[RELEASES.len() - 1];
    let project = tempfile::tempdir().unwrap();
    unpack(release, &code::FOLDERS, project.path());
    let (table, code) = (table(), code::in_project(project.path()));
    let rows = rows(&table);

    // A row that the release lacks is about a newer limit.
    let released = rows.iter().filter_map(|row| Some((row, row.find(&rows, &code).ok()?)));
    let released: Vec<_> = released.collect();
    assert!(released.len() > rows.len() / 2);

    let mut failures = String::new();
    for (row, definition) in released {
        if definition.value != row.value {
            let advice = "Put that value into the row.";
            failures += &format!("\n{}\n  In {release}, {definition}.\n  {advice}\n", row.heading);
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn a_number_may_move_or_be_renamed_but_must_follow_its_rule() {
    let table = "size | at least 4 KiB | a.rs LIMIT\nwait | exactly 2 s | a.rs wait";
    let passes = |a: &str, b: &str| {
        let code = [("a.rs", a), ("b.rs", b)].map(|(file, source)| code::in_file(file, source));
        broken_rows(table, &Vec::from_iter(code.into_iter().flatten())).is_empty()
    };
    let limit = |name: &str, value: &str| format!("const {name}: u64 = {value};\n");
    let (wait, same) = ("wait: secs(2),\n", limit("LIMIT", "4 << 10"));

    assert!(passes(&(same.clone() + wait), ""));
    assert!(passes(&(limit("LIMIT", "4_097") + wait), ""), "raised");
    assert!(passes(&(limit("SIZE", "4 * 1024") + wait), ""), "renamed");
    assert!(passes(wait, &same), "moved");

    assert!(!passes(&(limit("LIMIT", "4_095") + wait), ""), "lowered");
    assert!(!passes(&(same.clone() + "wait: secs(3),"), ""), "changed");
    assert!(!passes(wait, &limit("LIMIT", "4_095")), "moved and lowered");
    assert!(!passes(wait, &limit("LIMIT", "1 << 30")), "maybe another");
    assert!(!passes(wait, &same.repeat(2)), "ambiguous");
}
