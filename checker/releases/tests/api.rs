//! Every public item of each release is still there, with a compatible signature.
//!
//! `api/COMMIT.rs` uses one item per line. For a new release, `checker/releases/list-api COMMIT` writes that file. The only
//! edit that it ever gets is `// Gone: ` before a line that cannot be served, and for which the checker has advice.

mod compiler;

use std::fs;

use checker::outdated::HEADING;
use compiler::{assert_none, errors, exercises, inlined, module};
use releases::{RELEASES, root};

const GONE: &str = "// Gone: ";

/// The lines of all releases.
fn uses() -> String {
    let file = |release| root().join(format!("checker/releases/api/{release}.rs"));
    let advice = |release| panic!("Run `checker/releases/list-api {release}`.");
    let read = |release| fs::read_to_string(file(release)).unwrap_or_else(|_| advice(release));
    RELEASES.map(read).concat()
}

/// Today's contracts, as `contracts::request_reply::api` and so on.
fn contracts() -> String {
    let mut text = "extern crate self as contracts;\n".to_owned();
    for (name, folder) in exercises(&root()) {
        let api = inlined(&root().join("exercises").join(folder).join("src/api.rs"));
        text += &module(
            &name,
            &module("api", &api.replace("crate::", &format!("crate::{name}::"))),
        );
    }
    text
}

#[test]
fn released_items_are_still_there() {
    assert_none(&errors("api", &(uses() + &contracts())));
}

#[test]
fn the_checker_has_advice_for_each_item_that_is_gone() {
    let uses = uses();
    let gone: Vec<&str> = uses
        .lines()
        .filter_map(|line| line.strip_prefix(GONE))
        .collect();
    let errors = errors("gone", &(gone.join("\n") + "\n" + &contracts()));
    let is_advised = |line| {
        errors
            .iter()
            .any(|error| error.line == line && error.text.contains(HEADING))
    };
    let neglected = gone
        .iter()
        .enumerate()
        .filter(|(line, _)| !is_advised(*line));
    let neglected: Vec<&str> = neglected.map(|(_, text)| *text).collect();
    assert!(
        neglected.is_empty(),
        "Add advice to checker/src/outdated.rs, or remove `{GONE}` if the line compiles:\n{}",
        neglected.join("\n")
    );
}
