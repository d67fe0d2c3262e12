//! Every public item of each release is still there, with a compatible signature.
//!
//! `api/COMMIT.rs` uses one item per line. For a new release, `checker/dev/releases/list-api COMMIT` writes that file. The only
//! edit that it ever gets is `// Gone: ` before a line that cannot be served, and for which the checker has advice.

mod compiler;

use std::fs;

use compiler::{OPTIONS, assert_none, errors, with_edits};
use releases::source::with_contracts;
use releases::{ALL_FIXTURES_SINCE, RELEASES, assert_accepted, fixture, root, since, values};

const GONE: &str = "// Gone: ";

/// The lines of all releases.
fn uses() -> String {
    let file = |release| root().join(format!("checker/dev/releases/api/{release}.rs"));
    let advice = |release| panic!("Run `checker/dev/releases/list-api {release}`.");
    let read = |release| fs::read_to_string(file(release)).unwrap_or_else(|_| advice(release));
    RELEASES.map(read).concat()
}

#[test]
fn released_items_are_still_there() {
    assert_none(&errors("api", &with_contracts(&root(), &uses())));
}

#[test]
fn the_edit_for_each_new_field_and_variant_compiles() {
    let uses = uses();
    let gone = uses.lines().filter_map(|line| line.strip_prefix(GONE));
    // These items have moved to another package. `programs.rs` tests their edits.
    let grown: Vec<&str> = gone
        .filter(|line| !line.contains("simulator::history::"))
        .collect();
    let source = with_contracts(&root(), &grown.join("\n"));
    let found = errors("grown", &source);
    assert_eq!(found.len(), grown.len());
    assert_none(&errors("grown_edited", &with_edits(&source, &found)));
}

#[test]
fn public_constants_and_defaults_keep_their_values() {
    let now = values::list(&root(), &uses(), &OPTIONS);
    for release in since(ALL_FIXTURES_SINCE) {
        let then = fs::read_to_string(fixture(release, "values.txt")).unwrap();
        assert!(then.contains("<simulator::Scope>::new() = Scope {"));
        let changed = then
            .lines()
            .filter(|then| !now.lines().any(|now| values::keeps(now, then)));
        assert_accepted(release, changed.map(str::to_owned).collect());
    }
}
