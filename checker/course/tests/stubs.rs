//! No helper that readers are given leads them into a borrow error.
//!
//! This reads the sources of the stubs, because a stub itself may hold a reader's code.

use std::fs;

use testkit::root;
use walkdir::WalkDir;

/// The signatures outside of solution regions that invite a borrow error, with the remedy.
fn traps(code: &str) -> Vec<String> {
    // A marker with a text becomes a `todo!`. A function that begins with one is the reader's task, not a helper.
    let code = code.replace("// BEGIN SOLUTION ", "todo! // BEGIN SOLUTION ");
    let parts = code.split("// END SOLUTION");
    let given: String = parts
        .filter_map(|part| part.split("// BEGIN SOLUTION").next())
        .collect();
    let lines = given.lines().filter_map(|line| line.split("//").next());
    let given = Vec::from_iter(lines.flat_map(str::split_whitespace)).join(" ");
    let traps = given.split("fn ").filter_map(|rest| {
        let signature = rest.split(['{', ';']).next()?;
        if rest[signature.len()..].starts_with("{ todo!") {
            return None;
        }
        let (before, after) = signature.split_once("ctx: &mut ")?;
        let sends = before.starts_with("send(") || before.starts_with("broadcast(");
        if after.contains(") ->") {
            Some(format!(
                "{signature}: act on `ctx` instead of returning a value"
            ))
        } else {
            (sends && before.contains("&mut self")).then(|| format!("{signature}: take `&self`"))
        }
    });
    traps.collect()
}

#[test]
fn the_rule_finds_both_kinds() {
    let wait = "fn wait(\n    ctx: &mut Context<A>,\n) -> Duration {}\n";
    assert_eq!(traps(wait).len(), 1);
    assert_eq!(traps("fn send(&mut self, ctx: &mut Ctx) {}").len(), 1);
    let task = "fn open(ctx: &mut Ctx) -> bool {\n// BEGIN SOLUTION decide\n// END SOLUTION\n}";
    assert!(traps(task).is_empty());
    assert_eq!(traps(&task.replace(" decide", "")).len(), 1);
    assert!(traps("fn majority(ctx: &Ctx) -> usize {}").is_empty());
    assert!(traps(&format!("// BEGIN SOLUTION\n{wait}// END SOLUTION")).is_empty());
}

#[test]
fn no_given_helper_invites_a_borrow_error() {
    let mut files = Vec::new();
    for exercise in course::read(&root()).unwrap().exercises() {
        // Its solution is not the source of a stub.
        if exercise.is_later_milestone() {
            continue;
        }
        files.push(exercise.given_file().unwrap_or(exercise.solution_file()));
        files.push(exercise.folder.join("src/api.rs"));
    }
    let templates = WalkDir::new(root().join("checker/authoring/templates"));
    let templates = templates.into_iter().map(|file| file.unwrap().into_path());
    files.extend(templates.filter(|file| {
        ["lib.rs", "api.rs", "given.rs"]
            .iter()
            .any(|name| file.ends_with(name))
    }));
    for file in files.iter().filter(|file| file.exists()) {
        let traps = traps(&fs::read_to_string(file).unwrap());
        assert!(traps.is_empty(), "{}: {traps:#?}", file.display());
    }
}
