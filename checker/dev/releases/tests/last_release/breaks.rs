//! The changes that the last release's programs need.

use std::fs;

use releases::{LAST_RELEASE, root};

/// An upgrade step, as a replacement in the release's code and commands.
pub struct Break {
    /// What the changelog calls it, in a step under "Unreleased".
    name: &'static str,
    old: &'static str,
    new: &'static str,
}

/// Add a break only if users gain from it. The list starts empty with each release.
pub const BREAKS: &[Break] = &[];

/// What to do if one of these tests fails.
pub const ADVICE: &str = "\
This worked in the last release. Make it work again. If users gain from the break, add its upgrade
step to the changelog and to BREAKS, in checker/dev/releases/tests/last_release/breaks.rs.";

/// The release's code or command, after a user has followed the changelog.
pub fn upgraded(text: &str, breaks: &[Break]) -> String {
    let mut text = text.to_owned();
    for step in breaks {
        text = text.replace(step.old, step.new);
    }
    text
}

/// The names of the breaks that the changelog does not have above the last release.
fn unlisted(breaks: &[Break], changelog: &str) -> Vec<&'static str> {
    let start_of_release = format!("Commit `{LAST_RELEASE}`");
    let (unreleased, _) = changelog.split_once(&start_of_release).unwrap();
    let names = breaks.iter().map(|step| step.name);
    names.filter(|name| !unreleased.contains(name)).collect()
}

#[test]
fn the_changelog_names_each_break() {
    let changelog = fs::read_to_string(root().join("CHANGELOG.md")).unwrap();
    let unlisted = unlisted(BREAKS, &changelog);
    assert!(
        unlisted.is_empty(),
        "The changelog has no step under \"Unreleased\" for {unlisted:?}. Add one, or remove a \
         break that has been released from BREAKS."
    );
}

#[test]
fn only_an_unreleased_step_excuses_a_break() {
    let breaks = [Break {
        name: "`--fast`",
        old: "run --fast",
        new: "run --quick",
    }];
    let (step, release) = ("- Replace `--fast`.\n", format!("Commit `{LAST_RELEASE}`"));
    assert!(unlisted(&breaks, &format!("{step}{release}")).is_empty());
    assert_eq!(unlisted(&breaks, &format!("{release}{step}")), ["`--fast`"]);
    assert_eq!(upgraded("run --fast paxos", &breaks), "run --quick paxos");
}
